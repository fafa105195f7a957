# SPDX-License-Identifier: GPL-3.0-or-later
"""Proxies: who may give one, who then casts which ballot, and what the closing and the documents state (PRX)."""

from __future__ import annotations

from collections import Counter
from contextlib import nullcontext, suppress
from pathlib import Path

import pytest
from bs4 import BeautifulSoup

from cli.conftest import run, succeed
from clients.test_trustee_verification import verdicts_of, visit
from evote import BallotBox, Choice, KeyPolicy, Office, audit_record, encrypt_ballot
from evote.board import proxies
from evote.errors import AlreadyVoted, EncodingError, NotEligible, NotOpen, ParameterError, StateError
from evote.manifest import Contest, Manifest, toy_draft
from evote.office.box import casting
from evote.office.box.proxy_connections import connected_voters
from evote.office.documents.proxy_text import describe_proxies
from evote.office.readers.proxies.table import MAX_PROXIES_BYTES
from evote.storage import MemoryStorage
from evote.verify import signed_acts
from support.folders import copy_folder
from support.form_client import text_of
from support.hosted import OPENS, HostedElection, hosted_draft
from support.second_verifier import second_report
from support.shared import built_once

CONTESTS = [
    Contest.of_lists(title, {"A": ["First"], "B": ["Second"]}, seats=1) for title in ("Council", "Board")
]
ROLL = "id,name,contests,weight\n" + "".join(
    f"{number},{name},{'council' if number == 6 else 'council;board'},{3 if number == 2 else 1}\n"
    for number, name in enumerate(("Ada <b>Roy</b>", "Bo Duc", "Cy Lee", "Same", "Same", "Other"), 1)
)


@pytest.fixture
def office() -> Office:
    made = Office.create(MemoryStorage(), toy_draft(*CONTESTS))
    made.import_roll(ROLL)
    made.allow_proxies(1)
    made.add_proxy("DUC Bo", "1")
    return made


@pytest.fixture
def voting(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> HostedElection:
    """An open vote in which voter 1 holds the proxy of voter 2, who has three votes."""

    def build(root: Path) -> None:
        hosted = HostedElection.create(
            root, hosted_draft(KeyPolicy.server_held("Server"), contests=CONTESTS, proxy_limit=1)
        )
        hosted.office.import_roll(ROLL)
        hosted.run_until("scheduled").office.add_proxy("2", "1")
        hosted.run_until("voting")

    return HostedElection(
        copy_folder(built_once(tmp_path_factory, "proxies", build), tmp_path / "own"), OPENS
    )


def ballot_of(
    box: BallotBox, voter: str, contest: str, choice: str = "a", holder: str | None = None
) -> bytes:
    return encrypt_ballot(box.public, box.slot(voter, contest, holder=holder), Choice.list(choice)).to_bytes()


@pytest.mark.parametrize(
    ("row", "cause"),
    [
        ("9,3", "'9' is not on the roll"),
        ("Same,3", "several electors"),
        ("3,3", "both give and hold"),
        ("1,3", "both give and hold"),
        ("3,2", r"Bo Duc \(2\) cannot both"),
        ("2,3", "already given"),
        ("3,1", "limit of 1"),
        ("3,6", "no elector in board"),
        ("3,", "holder is empty"),
    ],
)
def test_unlawful_proxy_is_refused_and_nothing_is_added(office: Office, row: str, cause: str) -> None:
    with pytest.raises(ParameterError, match=f"line 3: .*{cause}") as refused:
        office.import_proxies(f"Mandant,Mandataire\n4,5\n{row}\n", keep_others=True)
    assert (refused.value.check, office.proxies()) == ("PRX-2", {"2": "1"})


def test_proxies_must_still_fit_after_a_change_of_limit_or_roll(office: Office) -> None:
    with pytest.raises(StateError, match=r"Revoke the proxy given by Bo Duc \(2\)"):
        office.allow_proxies(0)
    office.import_roll("id,name,contests\n2,Bo,council;board\n3,Cy,council;board\n")
    assert "PRX-2" in [item.failure.check for item in office.check_list() if item.failure]
    office.revoke_proxy("2")
    office.allow_proxies(0)
    with pytest.raises(StateError) as refused:
        office.add_proxy("2", "3")
    assert refused.value.check == "PRX-1"
    with pytest.raises(ParameterError, match="exceeds the limit"):
        office.import_proxies(bytes(MAX_PROXIES_BYTES + 1))


def test_limit_near_the_minimum_of_a_sum_is_warned_of() -> None:
    draft = hosted_draft()
    draft = draft.replace(counting=draft.counting.replace(minimum=10))
    assert [len(list(describe_proxies(draft.replace(proxy_limit=limit)))) for limit in (None, 4, 5)] == [
        0,
        1,
        2,
    ]


def test_holder_casts_a_separate_ballot_until_the_proxy_is_revoked(
    voting: HostedElection, tmp_path: Path
) -> None:
    office = voting.office
    with pytest.raises(StateError, match="has opened"):
        office.add_proxy("4", "5")
    with BallotBox.open(voting.folder, clock=voting.clock) as box:
        assert (box.slot("1", "council").weight, box.slot("2", "council", holder="1").weight) == (1, 3)
        box.cast("1", ballot_of(box, "1", "council"))
        by_proxy, late = (ballot_of(box, "2", contest, "b", "1") for contest in ("council", "board"))
        for voter, holder in (("2", None), ("2", "3"), ("1", "2"), ("9", "1"), ("3", "")):
            with pytest.raises(NotEligible) as refused:
                box.cast(voter, by_proxy, holder=holder)
            assert refused.value.check == "PRX-3"
        receipt = box.cast("2", by_proxy, holder="1")
        with pytest.raises(AlreadyVoted):
            box.cast("2", ballot_of(box, "2", "council", holder="1"), holder="1")
        box.revoke_proxy("2")
        assert box.cast("2", by_proxy, holder="1") == receipt
        with pytest.raises(NotEligible):
            box.cast("2", late, holder="1")
        box.cast("2", ballot_of(box, "2", "board"))
        box.revoke_proxy("2")  # again, which must not count the giver's own ballot as the holder's
    voting.run_until("ended", votes=())
    assert office.write_minutes(tmp_path / "minutes.html", language="en")
    assert second_report(office.record).findings == []
    minutes = text_of(BeautifulSoup((tmp_path / "minutes.html").read_bytes(), "html.parser"))
    assert (
        "themselves) 1 Represented (proxies, at most 1 for one holder) 1 Present or represented 2" in minutes
    )
    assert "one holder) 0 Present or represented 1" in minutes
    succeed(
        "attendance",
        "print",
        voting.folder,
        "--out",
        tmp_path / "list.html",
        "--reason",
        "To sign",
        "--lang",
        "en",
    )
    listed = text_of(BeautifulSoup((tmp_path / "list.html").read_bytes(), "html.parser"))
    assert all(
        row in listed
        for row in ("2 Bo Duc 3 Represented by Ada <b>Roy</b> (1)", "2 Bo Duc 3 Present", "Cy Lee 1 Did not")
    )
    (voting.folder / "private" / "proxies.json").unlink()
    with pytest.raises(StateError, match="not those of the closing"):
        office.attendance_list(reason="To sign")
    with pytest.raises(EncodingError):
        Manifest.from_bytes(office.election.manifest.to_bytes().replace(b'"version":3', b'"version":2'))


def test_revocation_while_the_proof_is_verified_stops_the_cast(voting: HostedElection, monkeypatch) -> None:
    verify = casting.verify_proof
    monkeypatch.setattr(
        casting, "verify_proof", lambda *given: voting.office.revoke_proxy("2") or verify(*given)
    )
    with BallotBox.open(voting.folder, clock=voting.clock) as box:
        with pytest.raises(NotEligible):
            box.cast("2", ballot_of(box, "2", "council", holder="1"), holder="1")
        assert box.turnout()["council"] == 0


@pytest.mark.sample("4-3-checks0", "1-2-checks2")
@pytest.mark.e2e
@pytest.mark.parametrize(
    ("ballots", "claimed", "checks"), [(4, 3, []), (4, 4, ["PRX-4"]), (1, 2, ["PRX-4"]), (1, None, ["PRX-4"])]
)
def test_all_verifiers_bound_the_ballots_cast_by_proxy(
    voting: HostedElection, monkeypatch, ballots, claimed, checks
) -> None:
    voting.cast("a" * ballots, first=3)
    with monkeypatch.context() as patch:
        patch.setattr(proxies, "count_represented", lambda *_: Counter({"council": claimed}))
        patch.setattr(signed_acts, "_verify_represented", lambda *_: None)
        record = voting.run_until("ended", votes=()).office.record
    assert [finding.check for finding in audit_record(record).failures][:1] == checks
    assert [finding[0] for finding in second_report(record).findings][:1] == checks
    assert verdicts_of(visit(record, "closing"))[0].split()[1:2] == checks


def test_commands_allow_import_show_and_revoke_proxies(tmp_path: Path) -> None:
    Office.create(folder := tmp_path / "election", toy_draft(*CONTESTS)).import_roll(ROLL)
    (table := tmp_path / "proxies.csv").write_text("De;À\n2;1\n3;1\n", encoding="utf-8")
    assert "up to 2 proxies" in succeed("proxies", "allow", folder, "--limit", "2")
    assert "--column giver=" in run("proxies", "import", folder, table).stderr
    succeed("proxies", "import", folder, table, "--column", "giver=A", "--column", "holder=B")
    succeed("proxies", "revoke", folder, "--giver", "2")
    assert "in force: 1.\n  1 votes for 3" in succeed("proxies", "show", folder)


def test_proxy_does_not_follow_its_numbers_to_other_people(office: Office) -> None:
    office.import_roll(ROLL.replace("Bo Duc", "Newcomer"))
    assert any("no longer that of Bo Duc" in str(item.failure) for item in office.check_list())


@pytest.mark.parametrize(
    ("steps", "may_finish"),
    [
        ("holder revoke close giver", False),
        ("holder close giver revoke", False),
        ("holder revoke giver close", True),
        ("giver holder close revoke", True),
        ("giver revoke close", True),
        ("holder delete giver close", True),
        ("holder delete close giver", False),
    ],
)
def test_giver_has_the_grace_period_only_after_connecting_in_person(
    voting: HostedElection, steps: str, may_finish: bool
) -> None:
    now = OPENS + 60
    with BallotBox.open(voting.folder, clock=lambda: now) as box:
        for step in steps.split():
            if step == "close":
                now = box.public.timetable.closes + 1
            elif step == "delete":  # as the issuer's new letter does
                (voting.folder / "private" / "proxies.json").unlink()
            elif step == "revoke":
                box.revoke_proxy("2")
            else:
                with suppress(NotEligible):
                    box.slot("2", "council", holder="1" if step == "holder" else None)
        assert box.status("2")["council"] == ("in progress" if may_finish else "not voted")
        assert connected_voters(voting.office.folder) == may_finish
        with nullcontext() if may_finish else pytest.raises(NotOpen, match="connected before"):
            box.cast("2", ballot_of(box, "2", "council"))
        assert connected_voters(voting.office.folder) == 0
