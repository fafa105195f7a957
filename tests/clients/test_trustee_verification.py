# SPDX-License-Identifier: GPL-3.0-or-later
"""What the trustee's page verifies before it signs or decrypts (RMT-9 to RMT-12), against records made by Python."""

from __future__ import annotations

import dataclasses
import json
import re
import shutil
from collections import Counter
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import pytest
from benchmarks.synthetic import BallotFactory

from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.manifest.roll_commitment import roll_digest
from evote._core.record.amendments import HoursChange
from evote._core.record.log_entry import Kind
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.signed_acts import Closing, Opening
from evote.encoding import decode_base64url
from evote.record import Seal
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.verify import verify_closing
from records.selftest_archive import unpacked
from support.hosted import HostedElection, hosted_draft
from support.node import CLIENT, FRUGAL, ROOT, run
from support.simulator import (
    CLOSES,
    LAWFUL,
    OPENS,
    PLAN,
    People,
    World,
    load_json,
    sealed_manifest,
    signed_by,
    write_bytes,
)

LATE = 4_000_000_000
UNIT = "one-all"
Outcome = dict[str, Any]


def visit(folder: Path, call: str, *, now: float = LATE, browser: str = "") -> dict[str, Any]:
    """Describe one call of the verifier. Visits with the same `browser` share its storage."""
    prefix = "record/" if (folder / "keys.json").exists() else ""
    return {"folder": str(folder), "prefix": prefix, "call": call, "now": now, "browser": browser}


def outcomes_of(*visits: dict[str, Any]) -> list[Outcome]:
    return json.loads(run("node", "test/verify/visit.js", given=json.dumps(visits)))


def verdict(outcome: Outcome) -> str:
    return " ".join(filter(None, (outcome["outcome"], outcome.get("check"), outcome.get("code"))))


def verdicts_of(*visits: dict[str, Any]) -> list[str]:
    return [verdict(outcome) for outcome in outcomes_of(*visits)]


def run_node_tests(name: str, *options: str) -> int:
    file = CLIENT / "test" / "verify" / f"{name}.test.js"
    report = run("node", *options, "--test", "--test-reporter=tap", file)
    return int(re.findall(r"^# pass (\d+)$", report, re.MULTILINE)[0])


@pytest.mark.smoke
def test_verifier_passes_vectors_batch_tests_and_fuzzing() -> None:
    assert run_node_tests("vectors", *FRUGAL) > 110


@pytest.mark.smoke
def test_page_passes_the_vectors_of_duties_and_fails_one_without_any_check() -> None:
    """CKP-2, CKP-3, RMT-10, RMT-11, RMT-22, SHR-5."""
    assert run_node_tests("duties", *FRUGAL) > 90


@pytest.mark.smoke
def test_page_passes_the_vectors_of_seats() -> None:
    assert run_node_tests("seats") > 100


@pytest.mark.smoke
def test_format_of_a_later_release_gives_no_verdict() -> None:
    """RMT-13."""
    assert run_node_tests("later-release") > 20


@pytest.mark.parametrize("mutations", [1, pytest.param(12, marks=pytest.mark.exhaustive)])
@pytest.mark.e2e
def test_failing_reads_give_no_verdict_and_mutated_files_are_refused(mutations: int, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_MUTATIONS", str(mutations))
    assert run_node_tests("record") == 15


# Whole records


def assert_agrees_with_record(record: Path, closing: Outcome, adoption: Outcome) -> None:
    """Compare the sums and counts that the page computed with those that Python published."""
    assert (verdict(closing), verdict(adoption)) == ("right", "right"), record.name
    published = {one["unit"]: one for one in map(load_json, record.glob("sums/*")) if one["ballots"]}
    assert {one["name"]: (one["units"], int(one["ciphertext"], 16)) for one in closing["result"]["sums"]} == {
        name: (one["units"], int.from_bytes(decode_base64url(one["ciphertext"])))
        for name, one in published.items()
    }
    for contest in closing["result"]["box"]["contests"]:
        opened = [one["ballots"] for one in published.values() if one["contest"] == contest["contest"]]
        assert bool(opened) <= contest["fewest"] <= min(opened, default=0)
    results = adoption["result"]["results"]
    assert len(results) == len(list(record.glob("seats/*")))
    for result in results:
        seats = load_json(record / "seats" / f"{result['contest']}.json")
        stated = seats.get("questions") or [
            {**seats, "votes": [one["votes"] for one in seats["lists"]], "struck": []}
        ]
        if paper := load_json(record / "minutes" / f"{result['contest']}.json").get("paper"):
            stated = paper["electronic"]  # the seats have totals, which the page has compared itself
        assert result["withheld"] == seats["withheld"]
        assert [(one["blank"], one["votes"], one["struck"]) for one in result["questions"]] == [
            (one["blank"], one["votes"], one["struck"]) for one in stated if not seats["withheld"]
        ]
        for counted, outcome in zip(result["questions"], stated, strict=False):
            assert counted.get("table") == outcome.get("table")
    assert adoption["bundles"] == []


def assert_records_are_accepted(records: Sequence[Path]) -> None:
    calls = ("closing", "adoption")
    found = outcomes_of(*(visit(one, call, browser=str(one)) for one in records for call in calls))
    for record, closing, adoption in zip(records, found[::2], found[1::2], strict=True):
        assert verdict(adoption) == "right", record
        assert_agrees_with_record(record, closing, adoption)


@pytest.fixture(scope="module")
def selftest() -> tuple[Path, list]:
    folder, specimens = unpacked()
    return folder, list(specimens.values())


@pytest.mark.e2e
def test_honest_records_give_pythons_sums_and_counts(selftest) -> None:
    folder, specimens = selftest
    records = [
        folder / one.name for one in specimens if one.right and one.until == "end" and one.name != "real"
    ]
    cancelled = [one for one in records if one.name.startswith("cancelled")]
    endings = outcomes_of(*(visit(one, "ending") for one in (*cancelled, folder / "abandoned")))
    assert [one["result"]["ending"] for one in endings] == ["cancelled", "cancelled", "abandoned"]
    assert_records_are_accepted(
        [*(one for one in records if one not in cancelled), ROOT / "examples" / "record-circle"]
    )


@pytest.mark.e2e
def test_abandonment_of_an_earlier_seal_is_ignored(tmp_path) -> None:
    hosted = HostedElection.create(tmp_path).run_until("opening")
    hosted.at(late := hosted.office.election.timetable.closes + 3600)
    hosted.exchange.abandon_vote(reason="Nobody answers.")
    hosted.exchange.unfreeze()
    hosted.office.revise(hosted_draft(opens=late + 3600))
    hosted.exchange.submit(reason="The trustees are back.")
    assert hosted.run_until("ended").office.verify()
    assert_records_are_accepted([hosted.office.record])


@pytest.mark.exhaustive
def test_honest_records_with_real_keys_give_pythons_sums_and_counts(selftest) -> None:
    examples = [ROOT / "examples" / "record", ROOT / "tests" / "released" / "example-record"]
    assert_records_are_accepted([selftest[0] / "real", *examples])


LEFT_OUT = dict.fromkeys(("forged-destruction", "unfinished"), "the fault comes after the last act")
"""The forged records of the self-test that the page accepts, with the reason (RMT-9)."""

OF_THE_COUNT = re.compile(r"(SUM|DEC|SHR|RES|OPN|SEA|MIN|END|KEY-12|LOT).*")
OTHER_RULE = {
    "link": "REC-4",  # the server lists no link, so the file is missing
    "another-election": "RMT-22",  # the page knows the announced election from an earlier visit
    "abstention-wins": "RES-4",  # the number of valid votes is wrong too
    "other-table": "RES-4",  # the table is compared with the counts
    "endless-minutes": "MIN-1",  # the minutes are compared without being parsed
    # The totals are compared before the seats are derived.
    **dict.fromkeys(("paper-not-added", "paper-former-figures", "paper-void-as-valid"), "PAP-6"),
}


@pytest.mark.e2e
def test_forged_records_are_refused_apart_from_the_stated_exceptions(selftest) -> None:
    folder, specimens = selftest
    forged = [one for one in specimens if not one.right]

    def call_for(specimen) -> str:
        """Whatever precedes the closing must stop the decryption."""
        is_later = specimen.name != "invented-drill" and all(map(OF_THE_COUNT.match, specimen.checks))
        if is_later or "minutes" in specimen.name:
            return "adoption"
        return "election" if specimen.until == "sealed" else "closing"

    announced, *found = outcomes_of(
        visit(folder / "plain", "election", browser="announced"),
        *(
            visit(folder / one.name, call_for(one), browser="announced" * bool(one.election))
            for one in forged
        ),
    )
    assert verdict(announced) == "right"
    judged = list(zip(forged, found, strict=True))
    assert {one.name for one, outcome in judged if outcome["outcome"] == "right"} == {*LEFT_OUT}
    assert not {
        one.name: verdict(outcome)
        for one, outcome in judged
        if one.name not in LEFT_OUT and outcome["check"] not in (*one.checks, OTHER_RULE.get(one.name))
    }


# An election on a server


def snapshot(hosted: HostedElection, folder: Path) -> Path:
    """Save the files that the server shows a trustee."""
    seat = hosted.seat("alice")
    for name in seat.files():
        write_bytes(folder / name, seat.read_file(name))
    return folder


@pytest.mark.e2e
def test_each_act_of_a_hosted_election_is_verified_and_no_ballot_twice(tmp_path: Path) -> None:
    """RMT-9, RMT-10, RMT-12."""
    hosted, visits, digests = HostedElection.create(), [], []
    calls = {
        "seal": "seal",
        "opening": "open",
        "closing": "close",
        "decryption": "closing",
        "minutes": "minutes",
    }
    for stage, call in calls.items():
        hosted.run_until(stage).exchange.advance()
        folder = snapshot(hosted, tmp_path / stage)
        visits.append(visit(folder, call, now=hosted.clock.now, browser="alice"))
        if call != "closing":
            digests.append(ActsFolder(folder).read_any(call).signed_bytes().hex())
    *found, preview, in_force, absent, unclosed, reused = outcomes_of(
        *visits,
        visit(tmp_path / "closing", "preview"),
        visit(tmp_path / "minutes", "close"),
        visit(tmp_path / "closing", "minutes"),
        visit(tmp_path / "closing", "closing"),
        visits[0],
    )
    assert [verdict(one) for one in found] == ["right"] * 5
    seal, opening, closing, closed, minutes = (one["result"] for one in found)
    assert [act["digest"] for act in (seal, opening, closing, minutes)] == digests
    assert seal["rollDigest"] == roll_digest(hosted.office.election.manifest.roll).hex()
    assert opening["election"]["id"] == closed["electionId"] == hosted.office.election.id.hex()
    assert [len(one["bundles"]) for one in found] == [0, 0, 1, 0, 0]
    assert len({one["closing"]["fingerprint"] for one in (preview["result"], closing, closed)}) == 1
    (expected,) = verify_closing(tmp_path / "decryption" / "record").sums.values()
    assert [int(one["ciphertext"], 16) for one in closed["sums"]] == [int.from_bytes(expected.ciphertext)]
    assert (closed["size"], closed["root"]) == (expected.closing_size, expected.closing_root.hex())
    assert [(one["blank"], one["votes"]) for one in minutes["results"][0]["questions"]] == [(0, [2, 1])]
    assert [verdict(one) for one in (in_force, absent, unclosed, reused)] == [
        "NotDue ACT-8 in-force",
        "NotDue ACT-8 no-proposal",
        "NotDue END-1 not-closed",
        "Wrong RMT-22 key-reused",
    ]


# A server that lies


def sealed(folder: Path, voters: int = 9, **fields: object) -> World:
    return World(folder, sealed_manifest(PLAN, {UNIT: (voters, voters)}), LAWFUL, **fields)


def proposing(world: World, name: str, **options: Any) -> Path:
    """Return a copy of the election in which its opening or closing is proposed, and not in force."""
    serial = len(list(world.folder.parent.iterdir()))
    ahead, copy = (world.copy(world.folder.parent / f"{kind}-{serial}") for kind in ("ahead", "proposing"))
    getattr(ahead, name)(**options)
    act = ahead.record.read(f"{name}.json", Opening if name == "open" else Closing)
    ActsFolder(copy.folder).propose(name, act.replace(signatures=()))
    return copy.folder


@pytest.fixture
def voting(tmp_path: Path) -> World:
    world = sealed(tmp_path / "voting")
    world.open()
    world.publish([world.encrypt(UNIT, choice) for choice in "aab"])
    return world


@pytest.mark.e2e
def test_second_box_and_other_history_are_refused(voting: World, tmp_path: Path) -> None:
    first, second = voting.copy(tmp_path / "first"), voting.copy(tmp_path / "second")
    first.publish([first.encrypt(UNIT, "c")])
    second.note()
    for world in (first, second):
        world.close()
    found = outcomes_of(
        visit(voting.folder, "election", browser="a"),
        visit(first.folder, "closing", browser="a"),
        visit(second.folder, "closing", browser="a"),
        visit(voting.folder, "election", browser="a"),
        visit(second.folder, "closing", browser="b"),
    )
    assert [verdict(one) for one in found] == [
        "right",
        "right",
        "Wrong BRD-15 other-history",
        "Unchecked log-behind",
        "right",
    ]
    assert found[1]["result"]["closing"]["fingerprint"] != found[4]["result"]["closing"]["fingerprint"]


@pytest.mark.e2e
def test_saved_progress_does_not_cover_a_ballot_added_later(voting: World, tmp_path: Path) -> None:
    before = proposing(voting, "close")
    copied, forged = voting.copy(tmp_path / "copied"), voting.copy(tmp_path / "forged")
    copied.publish(voting.ballots[:1])
    ballot = json.loads(voting.encrypt(UNIT, "a"))
    ballot["proof"]["z"].reverse()
    forged.publish([canonical_json(ballot)])
    assert verdicts_of(
        visit(before, "close", browser="a"),
        visit(proposing(copied, "close"), "close", browser="a"),
        visit(before, "close", browser="b"),
        visit(proposing(forged, "close"), "close", browser="b"),
    ) == ["right", "Wrong BAL-4 invalid", "right", "Wrong SEL-4 invalid"]


@pytest.mark.e2e
def test_interrupted_verification_resumes_and_finds_copies_across_bundles(tmp_path: Path) -> None:
    world = sealed(tmp_path / "long", 400)
    world.open()
    factory = BallotFactory(world.election)
    world.publish([factory.ballot(UNIT, number % 4) for number in range(300)])
    whole = proposing(world, "close")
    damaged = shutil.copytree(whole, tmp_path / "damaged")
    last = damaged / "record" / "ballots" / "001.p" / "46"
    last.write_bytes(last.read_bytes()[::-1])
    world.publish([next(item.ballot for item in world.reader().items() if item.ballot)])
    stopped, resumed, copied = outcomes_of(
        visit(damaged, "close", browser="a"),
        visit(whole, "close", browser="a"),
        visit(proposing(world, "close"), "close", browser="a"),
    )
    assert (verdict(stopped), verdict(copied)) == ("Wrong BRD-12 invalid", "Wrong BAL-4 invalid")
    assert resumed["bundles"] == ["record/ballots/001.p/46"]


@pytest.mark.e2e
def test_proposed_closing_must_match_ballots_clock_and_withdrawals(voting: World, tmp_path: Path) -> None:
    honest, withdrawing = proposing(voting, "close"), voting.copy(tmp_path / "withdrawing")
    act = ActsFolder(honest).read("close", Closing)
    withdrawing.note("act-withdrawn", detail=withdrawal("close", act))
    longer = voting.copy(tmp_path / "longer")
    longer.publish([longer.encrypt(UNIT, "c")])
    for world in (withdrawing, longer):
        ActsFolder(world.folder).propose("close", act)
    assert verdicts_of(
        visit(honest, "close", now=CLOSES),
        visit(honest, "close", now=CLOSES - 1),
        visit(proposing(voting, "close", time=CLOSES + 301), "close", now=CLOSES),
        visit(proposing(voting, "close", marks={UNIT: (2, 2)}), "close"),
        visit(longer.folder, "close"),
        visit(withdrawing.folder, "close"),
    ) == [
        "right",
        "NotDue RMT-10 too-early",
        "NotDue ACT-12 dated-ahead",
        "Wrong ACT-4 invalid",
        "Wrong ACT-10 invalid",
        "NotDue ACT-11 no-proposal",
    ]


@pytest.mark.e2e
def test_extension_is_signed_in_time_and_postpones_the_count(voting: World, tmp_path: Path) -> None:
    later = CLOSES + 3600
    act = voting.act(HoursChange.make(closes=later, grace_ends=later))
    pending, shortened = voting.copy(tmp_path / "pending"), voting.copy(tmp_path / "shortened")
    ActsFolder(pending.folder).propose("amend-1", act.replace(signatures=()))
    earlier = HoursChange.make(closes=CLOSES - 60, grace_ends=CLOSES + 1200)
    ActsFolder(shortened.folder).propose("amend-1", voting.act(earlier, ()))
    closed = pending.copy(tmp_path / "closed")
    closed.close()
    voting.amend(act)
    voting.close(time=later, hours=voting.election.timetable)
    assert verdicts_of(
        visit(pending.folder, "amend-1", now=OPENS),
        visit(pending.folder, "amend-1", now=CLOSES),
        visit(shortened.folder, "amend-1", now=OPENS),
        visit(closed.folder, "amend-1", now=OPENS),
        visit(voting.folder, "closing", now=later - 1),
        visit(voting.folder, "closing", now=later),
    ) == [
        "right",
        "NotDue AMD-1 too-late",
        "Wrong AMD-1 invalid",
        "NotDue AMD-4 in-force",
        "NotDue SHR-5 too-early",
        "right",
    ]


@pytest.mark.e2e
def test_second_opening_and_replaced_election_are_refused(tmp_path: Path) -> None:
    first = sealed(tmp_path / "first")
    twin, known = first.copy(tmp_path / "twin"), first.election
    everybody = sorted({*LAWFUL, "lefevre"})
    seal = signed_by(known.seal.replace(signatures=()), known.keys, first.shares, everybody)
    twin.election = dataclasses.replace(known, seal=seal)
    twin.carry_upwards([(Kind.SEAL, twin.record.write("seal.json", seal))])
    resealed = sealed(tmp_path / "resealed", 10, supersedes=(known.id,), reason="One more voter.")
    opening = proposing(first, "open")
    first.open()
    first.close()
    assert verdicts_of(
        visit(opening, "open", now=OPENS - 86_400, browser="a"),
        visit(proposing(twin, "open"), "open", browser="a"),
        visit(proposing(sealed(tmp_path / "unrelated"), "open"), "open", browser="a"),
        visit(proposing(resealed, "open"), "open", now=OPENS - 86_400, browser="a"),
        visit(first.folder, "closing", browser="a"),
    ) == [
        "right",
        "Wrong RMT-9 second-opening",
        "Wrong RMT-15 other-election",
        "right",
        "Wrong RMT-15 other-election",
    ]


@pytest.mark.e2e
def test_proposed_seal_replaces_exactly_the_unopened_seal_in_force(tmp_path: Path) -> None:
    def proposing_seal(name: str, former: World | None, people: People, **fields: object) -> Path:
        new = World(tmp_path / f"{name}-new", sealed_manifest(PLAN, {UNIT: people}), **fields)
        folder = former.copy(tmp_path / name).folder if former else tmp_path / name
        for file in ("manifest.json", "keys.json", "drill.json"):
            write_bytes(folder / "acts" / "proposed" / file, new.record.bytes_of(file))
        ActsFolder(folder).propose("seal", new.record.read("seal.json", Seal))
        return folder

    former, roll = sealed(tmp_path / "former"), Counter({1: 9})
    replacing = {"supersedes": (former.election.id,), "reason": "A list was missing."}
    folders = [
        proposing_seal("replacing", former, roll, **replacing),
        proposing_seal("beside", former, roll),
        proposing_seal("nothing-to-replace", None, roll, **replacing),
        proposing_seal("unsealed-weights", None, (9, 9)),
    ]
    former.open()
    folders.append(proposing_seal("opened", former, roll, **replacing))
    assert verdicts_of(*(visit(folder, "seal") for folder in folders)) == [
        "right",
        *["Wrong ACT-1 invalid"] * 3,
        "NotDue ACT-1 in-force",
    ]
