# SPDX-License-Identifier: GPL-3.0-or-later
"""The sheets of a paper vote (PAP-2, DOC-11): what is checked, what they show, and that online voting is then over."""

from __future__ import annotations

import re
from dataclasses import replace

import pypdfium2
import pytest
from click.testing import CliRunner

from evote import BallotBox, KeyPolicy, Office
from evote._core.record.attendance import AttendanceLine
from evote._core.record.attendance_list import read_attendance_list, write_attendance_list
from evote.cli import main
from evote.errors import REFUSALS, CouldNotCheck, NotOpen, StateError, VerificationError
from evote.office.remote.snapshot import RemoteDuty
from evote.office.remote_client.server_state import parse_state
from evote.office.spare import attach_spare
from evote.office.trustee.paper_sheets import prepare_paper_sheets
from evote.storage import MemoryStorage, StoragePath
from support.hosted import CLOSES, GRACE_ENDS, HostedElection
from support.paper import COUNT, PAPER, paper_at, paper_draft
from support.restores import back_up, restore

__all__ = ["paper_at"]


def copy_of(hosted, alter=lambda _name, data: data):
    seat = hosted.seat("alice")
    return StoragePath(MemoryStorage({name: alter(name, seat.read_file(name)) for name in seat.files()}))


def closed_early(hosted):
    """Two have voted, and the closing is proposed at a time when the others still could."""
    hosted.cast(["a", "b"])
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        box.propose_closing()
    return hosted


def test_one_trustee_prints_from_a_proposed_closing(paper_at):
    hosted = paper_at("paper")
    client = hosted.client("alice")
    assert parse_state(client.get("state").content, str).duties == (("print", ""),)
    sheets = prepare_paper_sheets(
        copy_of(hosted), lambda: client.post("attendance").content, clock=hosted.clock
    )
    html = sheets.render("en").decode()
    assert sheets.digest == hosted.office.paper_status().closing.signed_bytes()
    assert sheets.digest.hex(" ", 2) in html
    rows = re.findall(r"<span>Voter (\d+)</span>(.*)", html)
    assert sorted(int(voter) for voter, _ in rows) == list(range(1, 121))
    assert all(("Voted online" in row) == (int(voter) <= 52) != ("By post" in row) for voter, row in rows)
    assert "Struck out: C4" in html
    assert "every name is struck out" in html
    assert "signature on the outer envelope, set aside unopened" in html
    assert "Annex the blank and void ballots, and the empty envelopes, to the minutes." in html
    assert "The names come from the server" in html
    state = parse_state(hosted.client("bruno").get("state").content, str)
    assert (state.duties, state.sheets_fetched) == ((), True)
    files = hosted.seat("alice").files()
    assert client.post("attendance").status_code == 200
    assert hosted.seat("alice").files() == files  # logged once
    hosted.at(PAPER.ends)
    hosted.exchange.enter_paper([COUNT])
    hosted.run_until("decryption", players=("alice", "bruno"))
    assert hosted.office.paper_status().latest.closing == sheets.digest


def test_list_keeps_holders_beside_voting_codes():
    lines = (AttendanceLine("1", "Ada", "council", "all", 1, 60, bytes(32), bytes(32), 1, bytes(64), "2"),)
    assert read_attendance_list(write_attendance_list(lines)) == lines


def test_no_list_leaves_while_people_vote(paper_at):
    hosted = paper_at("voting")
    hosted.clock.now = CLOSES
    assert hosted.client("alice").post("attendance").status_code == 409
    with pytest.raises(StateError, match="once the closing"):
        hosted.office.paper_sheets()
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box, pytest.raises(StateError, match="is open"):
        box.export_attendance(actor="office", reason="early")


def test_falsified_list_or_record_is_refused(paper_at):
    hosted = closed_early(paper_at("voting"))
    copy = copy_of(hosted)
    lines = read_attendance_list(hosted.seat("alice").export_attendance())
    voted, free, *rest = lines
    roll = "\n".join(
        ["voter_id,name,contests", *(f"{line.voter},{line.name},council" for line in lines)]
    ).encode()

    def prepare(given):
        return prepare_paper_sheets(copy, lambda: write_attendance_list(given), roll=roll, clock=hosted.clock)

    assert b"The names were checked" in prepare(lines).render("en")
    for check, first in [
        ("ATT-8", [voted]),
        ("ATT-9", [replace(voted, minute=0), replace(free, minute=voted.minute)]),
        ("ATT-10", [replace(voted, name=free.name), replace(free, name=voted.name)]),
        ("PRX-4", [voted, replace(free, holder=voted.voter)]),
    ]:
        with pytest.raises(VerificationError) as refusal:
            prepare([*first, *rest])
        assert refusal.value.check == check
    with pytest.raises(CouldNotCheck, match="lacks the committee's list"):
        prepare_paper_sheets(copy, clock=hosted.clock)
    altered = copy_of(hosted, lambda name, data: data[:-9] + b"0" * 9 if "ballots/" in name else data)
    with pytest.raises(REFUSALS):
        prepare_paper_sheets(altered, lambda: pytest.fail("fetched before verifying"), clock=hosted.clock)


def test_closing_is_final_once_the_list_has_left(paper_at):
    hosted = closed_early(paper_at("voting"))
    hosted.office.withdraw("close")
    hosted.cast(["a"], first=3)
    hosted.at(CLOSES)
    hosted.office.paper_sheets()
    with pytest.raises(StateError, match="cannot be withdrawn"):
        hosted.office.withdraw("close")

    hosted.clock.now = CLOSES - 3600  # the clock was wrong, so no trustee would sign that closing
    hosted.office.withdraw("close")
    with pytest.raises(NotOpen) as refusal:
        hosted.cast(["a"], first=4)
    assert refusal.value.check == "PAP-2"
    hosted.at(GRACE_ENDS)
    assert hosted.exchange.status().duties["alice"] == (RemoteDuty("print"),)


@pytest.mark.parametrize("backup", ["earlier", "later"])
def test_no_backup_reopens_the_vote_once_the_list_has_left(backup, paper_at, tmp_path):
    hosted = paper_at("voting")
    (spare := tmp_path / "spare").mkdir()
    attach_spare(hosted.folder, spare)
    earlier = back_up(hosted, tmp_path / "earlier")
    assert restore(earlier, dry_run=True) == "halted"
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        box.propose_closing()  # no ballot waits, so this leaves the log as it is
    hosted.seat("alice").export_attendance()
    restored = earlier if backup == "earlier" else back_up(hosted, tmp_path / "later")
    assert restore(restored) == "closed"
    with pytest.raises(StateError, match="cannot be withdrawn"):
        restored.office.withdraw("close")


def test_every_page_has_the_digest_and_its_number(paper_at):
    office = paper_at("paper").office
    with pypdfium2.PdfDocument(office.paper_sheets(language="en", pdf=True)) as document:
        pages = [page.get_textpage().get_text_range() for page in document]
    digest = office.paper_status().closing.signed_bytes().hex(" ", 2)
    for number, text in enumerate(pages, 1):
        assert digest in text
        assert f"page {number} of {len(pages)}" in text
    assert "".join(pages[1:]).count("Voted online") == 52


def test_sheets_and_ordinary_list_after_the_closing(paper_at, tmp_path):
    hosted = paper_at("decryption")
    sheets = prepare_paper_sheets(hosted.folder, clock=hosted.clock)
    assert sheets.digest == hosted.office.paper_status().latest.closing
    html = hosted.office.attendance_list(reason="to sign", language="en").decode()
    assert "This covers online votes only." in html
    assert html.count("Did not vote online") == 68
    with BallotBox.open(hosted.folder, clock=hosted.clock) as box:
        (proof := tmp_path / "proof.json").write_bytes(box.prove_attendance("99", "council").to_bytes())
    checked = CliRunner().invoke(
        main, ["attendance", "check", str(proof), "--record", str(hosted.folder / "record")]
    )
    assert "This covers online votes only." in checked.output


def test_each_elector_appears_once_with_their_contests_and_holder():
    (model,) = paper_draft().contests
    contests = [model.replace(id=f"c{number}", title=f"Contest {number}") for number in range(7)]
    hosted = HostedElection(StoragePath(MemoryStorage()))
    office = Office.create(
        hosted.folder,
        paper_draft(KeyPolicy.server_held("Server"), contests=contests, proxy_limit=1),
        clock=hosted.clock,
    )
    electors = {
        "Zoé": "c0;c1",
        "<b>Fanny": "c0",
        "Émile": "c0;c1",
        "eva": "c1",
        "Yann": "c2;c3;c4;c5",
        "Ali": "c5;c6",
    }
    office.import_roll(
        {"voter_id": number, "name": name, "contests": own}
        for number, (name, own) in enumerate(electors.items(), 1)
    )
    office.import_proxies([{"giver": "3", "holder": "1"}])
    hosted.run_until("paper", votes=["a"])
    html = office.paper_sheets(language="en").decode()
    tables = re.findall(r'<table class="form tall".*?</table>', html, re.DOTALL)
    rows = [[re.findall(r">([^<\n]+)<", row) for row in table.split("<tbody>")[1:]] for table in tables]
    free, other = "□ By post", "Not an elector"
    assert rows == [
        [
            ["&lt;b&gt;Fanny", "2", free, other],
            ["Émile", "Proxy held by Zoé (1)", "3", free, free],
            ["eva", "4", other, free],
            ["Zoé", "1", "Voted online", free],
        ],
        [
            ["Ali", "6", "Contest 5", free, "Contest 6", free],
            ["Yann", "5", "Contest 2", free, "Contest 3", free, "Contest 4", free, "Contest 5", free],
        ],
    ]
    assert html.count(">Count sheet<") == 7


@pytest.mark.e2e
def test_lists_of_one_name_get_the_rule_on_strike_outs(tmp_path):
    (contest,) = paper_draft().contests
    (question,) = contest.questions
    lists = [option.replace(candidates=option.candidates[:1]) for option in question.options]
    draft = paper_draft(contests=[contest.replace(questions=[question.replace(options=lists)])])
    hosted = HostedElection.create(tmp_path, draft).run_until("paper", votes=["a"])
    assert b"every name is struck out" in hosted.office.paper_sheets(language="en")


@pytest.mark.e2e
def test_postal_vote_alone_needs_no_hour_of_opening(tmp_path):
    draft = paper_draft(paper=PAPER.replace(channels=["post"], opens=PAPER.ends))
    hosted = HostedElection.create(tmp_path, draft).run_until("paper", votes=["a"])
    hosted.at(PAPER.ends + 60)
    for closed in (PAPER.ends - 60, PAPER.ends + 60):
        assert hosted.exchange.enter_paper([COUNT.replace(station=0)], closed=closed).opened == closed
