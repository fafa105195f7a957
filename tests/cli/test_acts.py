# SPDX-License-Identifier: GPL-3.0-or-later
"""Bureau acts on the command line: proposed, signed on the trustees' machines, then applied."""

from __future__ import annotations

import json
import shutil
import time
from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path

import pytest
import time_machine

from evote import Office
from evote._core import params
from evote._core.manifest.timetable import Publication
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.signed_acts import Closing, MinutesAct, UnitMarks, turnout_span
from evote.manifest import Timetable
from evote.office.box.service_keys import load_service_keys
from evote.office.setup import sealing
from evote.office.setup.validation import build_manifest
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.record_folder import RecordFolder
from support.honest_server import copy, set_up
from support.kills import SLOW, deaths
from support.simulator import CLOSES, OPENS, contest, draft, drawn, one_cell_each

from .conftest import run, succeed, write_codes, write_shares

LAWFUL = ("garnier", "moreau", "roux")
ROLL = "voter_id,name,contests\nada,Ada,one\nbea,Bea,one\ncyd,Cyd,one\n"


def refused(check: str, *arguments: object, status: int = 1) -> str:
    result = run(*arguments)
    assert result.exit_code == status, result.output
    assert f"[{check}]" in result.stderr, result.stderr
    assert result.stderr.count("\n") == 1
    return result.output


def sign(folder: Path, trustee: str, *more: object, shares: Path | None = None) -> str:
    shares = shares or folder / "shares"
    return succeed(
        "sign", folder, "--share", shares / f"{trustee}.share", "--code-file", shares / f"{trustee}.code", *more
    )  # fmt: skip


def sign_at_home(folder: Path, home: Path, trustees: tuple[str, ...] = LAWFUL) -> str:
    """Let trustees sign on machines of their own, from a medium that goes out and comes back."""
    shutil.rmtree(home, ignore_errors=True)
    succeed("export", folder, home)
    for trustee in trustees:
        said = sign(home, trustee, shares=folder / "shares")
        assert "Give " in said
    succeed("collect", folder, home)
    return said


def decrypt(folder: Path, *more: object) -> None:
    for trustee in LAWFUL:
        shares = folder / "shares"
        succeed(
            "tally", "decrypt", folder, "--share", shares / f"{trustee}.share",
            "--code-file", shares / f"{trustee}.code", *more,
        )  # fmt: skip


def waits(folder: Path) -> list[dict[str, object]]:
    return json.loads(succeed("status", folder, "--json"))["waits"]


@pytest.mark.e2e
def test_signed_test_election_needs_bureau_quorum_to_seal_open_close_and_finish(at, tmp_path) -> None:
    folder, home = at("ready"), tmp_path / "stick"
    said = refused("ACT-8", "seal", folder, "--signed")
    assert "the election 'Election of the tests, CSPM' is sealed, with a key of 512 bits." in said
    assert "This is a test election" in said
    assert "Still needed: 1 more of the president and the secretary" in said
    assert f"evote sign {folder} --share FILE" in said
    assert not (folder / "record").exists()
    assert waits(folder)[0]["kind"] == "signatures"
    sign_at_home(folder, home, LAWFUL[:2])
    said = refused("ACT-8", "seal", folder)
    assert "Still needed: 1 more of the delegates" in said
    status = succeed("status", folder)
    assert "signatures of the seal: 1 more of the delegates" in status
    assert f"evote sign {folder} --share FILE" in status
    sign_at_home(folder, home, LAWFUL[2:])
    assert f"evote seal {folder}" in succeed("status", folder)
    succeed("seal", folder)

    refused("ACT-8", "open", folder, "--signed")
    sign_at_home(folder, home)
    succeed("open", folder)
    for voter, choice in (("ada", "a"), ("bea", "b")):
        succeed("vote", folder, "--voter", voter, "--contest", "one", "--choice", choice)

    said = refused("ACT-8", "close", folder, "--signed")
    assert "Contest one: 2" in said
    assert "no ballot is accepted" in succeed("status", folder)
    late = run("vote", folder, "--voter", "cyd", "--contest", "one", "--choice", "a")
    assert (late.exit_code, "The vote is closed." in late.stderr) == (1, True)
    sign_at_home(folder, home)
    succeed("close", folder)

    succeed("tally", "start", folder)
    decrypt(folder)
    said = refused(
        "ACT-8", "tally", "finish", folder, "--signed", "--remarks", "A delegate came late.\nNothing else."
    )
    assert "one" in said  # the results come first
    assert "Still needed: " in said
    record = folder / "record"
    assert (record / "results" / "one-all.json").is_file()
    assert (record / "minutes" / "one.json").is_file()
    assert not (record / paths.MINUTES).exists()
    assert waits(folder)[0]["missing"]
    assert "signatures of the minutes: " in succeed("status", folder)
    told = sign_at_home(folder, home)
    assert "  A delegate came late.\n  Nothing else.\n" in told
    refused("ACT-8", "tally", "finish", folder, "--remarks", "Nothing.")  # somebody has signed other remarks
    succeed("tally", "finish", folder)
    act = RecordFolder(record).read(paths.MINUTES, MinutesAct)
    assert (act.signers, act.remarks) == (LAWFUL, "A delegate came late.\nNothing else.")
    report = json.loads(succeed("verify", record, "--json"))
    assert report["verified"]
    assert not any("not signed by the committee" in note for note in report["notes"])
    assert not list((folder / "acts").rglob("*.json"))
    assert not list((folder / "inbox").rglob("sign-*.json"))
    assert waits(folder) == []


def test_minutes_remarks_cannot_change_once_signed_unless_withdrawn(at, tmp_path) -> None:
    folder = at("quorum")
    refused("ACT-8", "tally", "finish", folder, "--signed", "--remarks", "One.")
    remarks = tmp_path / "remarks.txt"
    remarks.write_text("Two.\n\nÉté.\n")
    assert (
        "no longer in the minutes: One." in run("tally", "finish", folder, "--remarks-file", remarks).stderr
    )
    assert "Été." in sign(folder, "moreau")
    kept = (folder / "acts" / "minutes.json").read_bytes()
    said = refused("ACT-8", "tally", "finish", folder, "--remarks", "Three.")
    assert "evote withdraw" in said
    refused("ACT-8", "tally", "finish", folder)  # the same remarks
    assert (
        RecordFolder(folder / "acts").read("minutes.json", MinutesAct).replace(signatures=()).to_bytes()
        == kept
    )
    succeed("withdraw", folder, "minutes")
    assert (
        "no longer in the minutes: Two."
        in run("tally", "finish", folder, "--signed", "--remarks", "Three.").stderr
    )
    for trustee in LAWFUL:
        sign(folder, trustee)
    refused("ACT-8", "withdraw", folder, "minutes")
    succeed("tally", "finish", folder)
    assert RecordFolder(folder / "record").read(paths.MINUTES, MinutesAct).remarks == "Three."
    assert run("tally", "finish", folder, "--remarks", "x", "--remarks-file", remarks).exit_code == 2


@pytest.mark.e2e
def test_sign_command_signs_both_pending_amendment_and_pending_closing(at) -> None:
    folder = at("voted")
    succeed("amend", "reference-key", folder, "--cause", "lost", "--reason", "r")
    refused("ACT-8", "close", folder, "--signed")
    said = sign(folder, "moreau")
    assert said.index("Act: amendment 1") < said.index("Act: the vote is closed")
    assert said.count("Signed by Philippe Moreau (delegate)") == 2
    assert {path.name for path in (folder / "inbox" / "moreau").iterdir()} == {
        "sign-amend-1.json",
        "sign-close.json",
    }
    only = sign(folder, "roux", "--act", "close")
    assert "amendment" not in only


@pytest.mark.e2e
def test_sign_command_prints_box_fingerprint_and_election_id_in_groups_of_four(at) -> None:
    folder = at("voted")
    refused("ACT-8", "close", folder, "--signed")
    act = RecordFolder(folder / "acts").read("close.json", Closing)
    election = RecordFolder(folder / "record").election()
    said = sign(folder, "moreau")
    for digest in (bytes.fromhex(box_fingerprint(election.id, act.ballots)), election.id):
        groups = [digest.hex()[start : start + 4] for start in range(0, 64, 4)]
        lines = ["    " + "  ".join(groups[start : start + 4]) for start in range(0, 16, 4)]
        assert "\n".join(lines) in said
    assert said.index("Fingerprint of the ballot box") < said.index("Signed by")


def test_sign_command_rejects_missing_or_altered_document_and_wrong_credentials(at, tmp_path, stages) -> None:
    folder = at("voted")
    shares = folder / "shares"
    moreau = ("--share", shares / "moreau.share", "--code-file", shares / "moreau.code")
    refused("ACT-8", "sign", folder, *moreau)  # nothing waits
    refused("ACT-8", "close", folder, "--signed")
    refused("ACT-8", "sign", folder, *moreau, "--act", "open")
    refused("ACT-8", "sign", folder, *moreau, "--act", "recount")
    assert run("sign", folder / "record", *moreau).exit_code == 1
    refused("KEY-9", "sign", folder, "--share", shares / "moreau.share", "--code-file", shares / "roux.code")
    other = copy(stages["ready"], tmp_path / "other")
    shutil.rmtree(other / "shares")
    succeed(
        "ceremony",
        "deal",
        other,
        "--again",
        "--out",
        other / "shares",
        "--codes",
        write_codes(tmp_path / "codes"),
    )
    said = refused(
        "KEY-8",
        "sign",
        folder,
        "--share",
        other / "shares" / "moreau.share",
        "--code-file",
        shares / "moreau.code",
    )  # a share of another election
    assert "Fingerprint of the ballot box" in said
    act = folder / "acts" / "close.json"
    right = act.read_bytes()
    act.write_bytes(right.replace(b'"voters":1', b'"voters":2', 1))
    refused("ACT-3", "sign", folder, *moreau)
    act.write_bytes(right[:-1])
    refused("ENC-5", "sign", folder, *moreau)
    assert not (folder / "inbox").exists() or not list((folder / "inbox").rglob("sign-*.json"))
    act.write_bytes(right)
    shutil.copytree(stages["closed"] / "record", folder / "record", dirs_exist_ok=True)  # a later copy
    assert run("sign", folder, *moreau).exit_code == 1


def test_sign_command_reports_unwritable_output_folder_before_asking_for_activation_code(
    at, tmp_path
) -> None:
    folder = at("voted")
    refused("ACT-8", "close", folder, "--signed")
    (folder / "inbox").write_text("a file where a folder should be: as good as read-only")
    said = refused(
        "ACT-8", "sign", folder, "--share", folder / "shares" / "moreau.share", status=3
    )  # no code is asked for
    assert str(folder / "inbox" / "moreau") in said
    assert "--out FOLDER" in said
    said = sign(folder, "moreau", "--out", tmp_path / "stick")
    assert str(tmp_path / "stick" / "inbox" / "moreau" / "sign-close.json") in said
    (folder / "inbox").unlink()
    succeed("collect", folder, tmp_path / "stick")
    assert (folder / "inbox" / "moreau" / "sign-close.json").is_file()


@pytest.mark.e2e
def test_withdrawing_proposed_closing_lets_voting_resume(at) -> None:
    folder = at("voted")
    refused("ACT-8", "close", folder, "--signed")
    sign(folder, "moreau")
    succeed("withdraw", folder, "close", "--reason", "Somebody still waits", "--actor", "Anne")
    succeed("vote", folder, "--voter", "cyd", "--contest", "one", "--choice", "a")
    refused("ACT-8", "close", folder, "--signed")
    for trustee in LAWFUL:
        sign(folder, trustee)
    said = succeed("close", folder)
    assert "ballots 4" in said
    rows = json.loads(succeed("events", folder / "record", "--json"))["events"]
    taken = [
        (row["actor"], row["reason"], row["detail"][:10])
        for row in rows
        if row["operation"] == "act-withdrawn"
    ]
    assert taken == [("Anne", "Somebody still waits", "Act close,")]


@pytest.mark.sample("close-11")
@pytest.mark.resilience
@pytest.mark.parametrize("every", [11, SLOW])
@pytest.mark.parametrize("step", ["close", "seal", "open", "finish"])
def test_bureau_signed_operation_completes_on_rerun_after_kill_at_any_step(at, tmp_path, step, every) -> None:
    folder = at({"seal": "ready", "open": "sealed", "close": "voted", "finish": "quorum"}[step])
    command = ("tally", "finish") if step == "finish" else (step,)
    refused("ACT-8", *command, folder, "--signed")
    for trustee in LAWFUL:
        sign(folder, trustee)
    found = deaths(step, folder, tmp_path / "work", every)
    assert len(found) >= 3
    for one in found:
        assert (one["failures"], one["temporary"], one["signed"]) == ([], [], True), one
        assert len(one["operations"]) == len(set(one["operations"])), one


# A real election


@pytest.fixture
def clock() -> Iterator[time_machine.Traveller]:
    with time_machine.travel(OPENS + 60, tick=False) as traveller:
        yield traveller


@pytest.fixture(params=["toy-512", pytest.param("evote-2048", marks=pytest.mark.exhaustive)])
def real(request, clock, tmp_path, monkeypatch) -> Path:
    """A real election with one ballot, sealed and opened by signed acts; small keys are allowed in it."""
    monkeypatch.setitem(params._SETS, "toy-512", replace(params.parameter_set("toy-512"), toy=False))
    plan = draft(
        [drawn(contest("one"))],
        mode="REAL",
        parameters=request.param,
        timetable=Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES),
        publication=Publication.make(times=(OPENS + 61,), audience="bureau", delay=600),
    )
    folder = set_up(tmp_path / "election", plan, ROLL)
    write_shares(folder, request.param, "REAL")
    for command in ("seal", "open"):
        refused("ACT-8", command, folder)
        sign_at_home(folder, tmp_path / "stick")
        succeed(command, folder)
    succeed("vote", folder, "--voter", "ada", "--contest", "one", "--choice", "a")
    refused("ACT-3", "close", folder)
    return folder


def test_real_election_requires_bureau_signatures_from_seal_to_minutes(
    real, clock, tmp_path, monkeypatch
) -> None:
    folder, home = real, tmp_path / "stick"
    early = forged(copy(real, tmp_path / "forged"))
    with monkeypatch.context() as another:  # whoever has verified one history signs no other
        another.setenv("EVOTE_STATE_HOME", str(tmp_path / "observer"))
        found = json.loads(run("verify", early / "record", "--until", "closed", "--json").stdout)
        assert {"ACT-3", "ACT-8"} <= {one["check"] for one in found["failures"]}
        assert run("tally", "start", early).exit_code == 1
    clock.move_to(CLOSES - 1)
    refused("ACT-3", "close", folder)
    clock.move_to(CLOSES + 1)
    refused("ACT-8", "close", folder)
    sign_at_home(folder, home)
    succeed("close", folder)
    succeed("tally", "start", folder)
    shutil.rmtree(home)
    succeed("export", folder, home)
    share = folder / "shares" / LAWFUL[0]
    at_home = ("tally", "decrypt", home, "--share", f"{share}.share", "--code-file", f"{share}.code")
    stopped = run(*at_home)
    assert stopped.exit_code == 1
    assert "Fingerprint of the ballot box" in stopped.stdout
    assert "--compared-aloud" in stopped.stderr
    assert run(*at_home, "--common-machine").exit_code == 1
    assert not list(home.glob("inbox/*/one-*.json"))
    succeed(*at_home, "--compared-aloud")
    decrypt(folder, "--common-machine")
    refused("ACT-8", "tally", "finish", folder)
    sign_at_home(folder, home)
    succeed("tally", "finish", folder)
    report = json.loads(succeed("verify", folder / "record", "--json"))
    assert report["verified"]
    assert not any("test election" in note for note in report["notes"])


def forged(folder: Path) -> Path:
    """Close early as the server alone can, with all its keys."""
    record, private = RecordFolder(folder / "record"), folder / "private"
    election = record.election()
    keys = load_service_keys(private, election.manifest.origin)
    opened = json.loads((folder / "record" / paths.OPEN).read_bytes())["time"]
    hours = election.timetable
    moment = min(int(time.time()), hours.closes - 1)
    bare = Closing.make(
        election=election.id,
        time=moment,
        early=True,
        signatures=(),
        register_signature=b"",
        ballots=record.log(election).ballots_head(),
        marks=(UnitMarks.make(unit="one-all", voters=0, weight=0, root=b"r" * 32),),
        turnout=one_cell_each(
            election.manifest, {"one-all": 0}, turnout_span(opened, moment, hours.grace_ends)
        ),
    )
    act = bare.replace(register_signature=keys.register.key.sign(bare.register_bytes()))
    with LogWriter(record.path, private, keys.log) as log:
        log.append([(Entry.of(Kind.CLOSE, record.write(paths.CLOSE, act)), b"")])
        (record.path / paths.CLOSING_CHECKPOINT).parent.mkdir()
        (record.path / paths.CLOSING_CHECKPOINT).write_bytes(log.signed_checkpoint())
    return folder


def test_trustee_cannot_sign_seal_proposal_that_omits_voter_weights(at, monkeypatch) -> None:
    def of_version_1(roll):
        made = build_manifest(roll)
        return made.replace(version=1, roll=tuple(one.replace(weights=None) for one in made.roll))

    folder = at("ready")
    with monkeypatch.context() as patch:
        patch.setattr(sealing, "build_manifest", of_version_1)
        refused("ACT-8", "seal", folder, "--signed")
    share = folder / "shares" / "roux.share"
    said = refused("ACT-1", "sign", folder, "--share", share, "--code-file", share.with_suffix(".code"))
    assert "evote seal DIR" in said
    refused("ACT-8", "seal", folder)
    for trustee in LAWFUL:
        sign(folder, trustee)
    succeed("seal", folder)
    assert RecordFolder(folder / "record").election().manifest.seals_weights


@pytest.mark.e2e
def test_signing_seal_shows_secrecy_minimum_and_contests_that_may_reveal_votes(tmp_path) -> None:
    contests = (contest("one", accept_small=False), contest("two", sections=("x", "y")))
    folder = set_up(tmp_path / "election", draft(contests, minimum=3))
    write_shares(folder)
    refused("ACT-8", "seal", folder, "--signed")
    said = " ".join(sign(folder, "roux").split())
    assert "Minimum for a result to be opened: 3 ballots." in said
    assert "so the result may reveal how people voted: Contest two." in said
    assert "two-y, weight 3 (1 voter)" in said


def test_seal_warns_that_low_turnout_may_leave_no_result(tmp_path) -> None:
    contests = (contest("one", accept_small=False), contest("two", sections=("x", "y")))
    folder = set_up(tmp_path / "election", draft(contests, minimum=3))
    (tmp_path / "roll.csv").write_text(ROLL)
    assert "--check" in succeed("roll", "import", folder, tmp_path / "roll.csv")
    assert "POSSIBLY NO RESULT if fewer than 3 of these vote" in succeed("seal", folder)


def test_inspect_shows_the_digests_that_earlier_releases_compare(at) -> None:
    folder = at("closed")
    record = RecordFolder(folder / "record")
    signed = record.read("close.json", Closing).signed_bytes()
    assert f"What is signed: {signed.hex(' ', 2)}" in succeed("inspect", record.path / "close.json")
    root = Office(folder).start_count().root
    assert f"Root: {root.hex(' ', 2)}" in succeed("inspect", record.path / "checkpoints" / "close")


def test_opening_shows_the_seal_again_if_another_was_signed_here(at, tmp_path) -> None:
    folder = at("ready")
    other = tmp_path / "other"
    shutil.copytree(folder, other)
    manifest = other / "manifest.json"
    manifest.write_text(manifest.read_text().replace("Election of the tests", "Another election"))
    refused("ACT-8", "seal", other, "--signed")
    sign(other, "moreau", shares=folder / "shares")
    succeed("seal", folder)
    refused("ACT-8", "open", folder, "--signed")
    said = sign(folder, "moreau")
    assert "this seal is not the one that was signed on this machine" in said
    assert "the election 'Election of the tests, CSPM' is sealed" in said
