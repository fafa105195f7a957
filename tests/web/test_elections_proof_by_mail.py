# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter asks `Elections` for their proof of voting, in a folder and in a database (ATT-12)."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

import httpx
import pytest

from evote import Choice, KeyPolicy
from evote._core.record.attendance import AttendanceNote
from evote.testing import Sandbox
from evote.web import Notification
from evote.web.elections.database.votes import DatabaseVotes
from evote.web.elections.folder_votes import FolderVotes
from evote.web.elections.proof_by_mail import request_proof
from evote.web.elections.proof_queue import ProofFile
from support.embedded import Host, page_of
from support.hosted import hosted_draft

ADA, BO, CY = "ada.roy", "bo.duc", "cy.li"
MEMBERS = {ADA: "Ada Roy", BO: "Bo Duc", CY: "Cy Li"}
DRAFT = hosted_draft(KeyPolicy.server_held("The club"))
KEY = "5c1f7a09e3b8d2466f0a91c7be3d58124a6e0f93d7b1c58e2f4a8d60b97c3e15"


class Club:
    """An open vote in which Ada and Bo have voted.

    Attributes:
        offered: Each proof with which `notify` was called.
        on_offer: Called with it then.
    """

    def __init__(self, place: Path | str) -> None:
        self.offered: list[Notification] = []
        self.on_offer: Callable[[Notification], object] = lambda _: None
        self.host = Host(place, notify=self._notify, key=KEY)
        self.votes, self.sandbox = self.host.votes, Sandbox(self.host.votes)

    def _notify(self, notification: Notification) -> None:
        if notification.kind == "proof-of-voting":
            self.offered.append(notification)
            self.on_offer(notification)

    def open(self) -> None:
        self.votes.create("agm", DRAFT, voters=MEMBERS)
        self.sandbox.open("agm")
        self.receipts = [self.sandbox.cast("agm", one, Choice.list("together")) for one in (ADA, BO)]

    def token(self, member: str) -> str:
        page = page_of(self.host.browser(member).get("agm/ballot/council/"))
        return page.select_one(".attendance form [name=csrfmiddlewaretoken]")["value"]

    def ask(self, member: str, contest: str = "council", token: str = "") -> httpx.Response:
        form = {"csrfmiddlewaretoken": token or self.token(member)}
        return self.host.browser(member).post(f"agm/attendance/{contest}/", data=form)

    def wait(self, **duration: int) -> None:
        self.sandbox.move_to(self.sandbox.now + timedelta(**duration))

    def stored(self) -> bytes:
        """Return the queue as it lies on the disk."""
        if (file := self.sandbox.folder / "votes.db").exists():
            with closing(sqlite3.connect(file)) as database:
                rows = database.execute(
                    "SELECT name, data FROM evote_board WHERE name LIKE 'proof/%'"
                ).fetchall()
            return b"".join(name.encode() + data for name, data in rows)
        return b"".join(file.read_bytes().rstrip(b"\0") for file in self.sandbox.folder.glob("proofs/*"))

    def second_scheduler(self) -> FolderVotes | DatabaseVotes:
        first = self.votes._votes
        if isinstance(first, DatabaseVotes):
            return DatabaseVotes(first.address, first.settings)
        return FolderVotes(first.settings)


@pytest.fixture(params=["folder", "database"])
def club(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[Club]:
    club = Club(tmp_path if request.param == "folder" else f"sqlite:///{tmp_path}/votes.db")
    with club.sandbox:
        club.open()
        yield club


def test_proof_is_sent_once_an_hour_and_leaves_nothing(club: Club) -> None:
    form = page_of(club.host.browser(ADA).get("agm/")).select_one(".attendance form")
    assert form["action"] == "/votes/agm/attendance/council/"
    for _ in range(2):
        answer = club.ask(ADA)
        assert answer.status_code == 202
        assert "will be sent" in page_of(answer).find(id="mailing").text
    waiting = club.stored()
    assert waiting
    assert not [
        text
        for text in (ADA, "council")
        if text.encode() in waiting or text.encode().hex().encode() in waiting
    ]
    assert not club.offered
    club.votes.tick()
    club.votes.tick()

    (proof,) = club.offered
    assert (proof.audience, proof.recipients, proof.accounts) == ("voters", (ADA,), (ADA,))
    served = club.votes._votes.sealed("agm")
    signed = served.box.attendance_note(ADA, "council")
    assert AttendanceNote.from_note(signed, served.public).voter == ADA
    assert all(part in proof.text for part in (signed.decode(), "Name: Ada Roy", "evote attendance check"))
    assert club.receipts[0].code not in proof.text
    assert 0 < len(club.stored()) < len(waiting) / 4

    club.wait(minutes=59)
    assert club.ask(ADA).status_code == 429
    club.wait(minutes=1)
    assert not club.stored()
    assert club.ask(ADA).status_code == 202
    club.votes.tick()
    assert len({one.id for one in club.offered}) == 2


def test_only_a_voters_own_form_for_a_cast_ballot_is_queued(club: Club) -> None:
    assert not page_of(club.host.browser(CY).get("agm/")).select(".attendance")
    assert club.ask(CY).status_code == 409
    assert club.ask(ADA, "other").status_code == 409
    assert club.ask(ADA, token=club.token(BO)).status_code == 403
    # A link, since no form may lead to a sign-in on another origin.
    signed_out = club.ask("", token=club.token(BO))
    assert signed_out.status_code == 401
    assert 'href="/login?next=/votes/agm/"' in signed_out.text
    assert (
        club.host.browser(ADA).get("agm/attendance/council/?lang=fr").headers["Location"]
        == "/votes/agm/?lang=fr"
    )
    assert not club.stored()


def test_failing_proof_is_repeated_delays_no_other_and_is_logged_without_its_voter(
    club: Club, caplog
) -> None:
    def refuse_ada(proof: Notification) -> None:
        if proof.recipients == (ADA,):
            raise ConnectionError(*proof.recipients)

    club.on_offer = refuse_ada
    club.ask(ADA)
    club.ask(BO)
    club.votes.tick()
    assert sorted(one.recipients for one in club.offered) == [(ADA,), (BO,)]
    assert "notify raised ConnectionError" in caplog.text
    assert ADA not in caplog.text + str(club.votes.check())

    club.on_offer = lambda _: None
    with closing(club.second_scheduler()) as second:
        second.tick()
    club.votes.tick()
    first, again = (one for one in club.offered if one.recipients == (ADA,))
    assert (first, len(club.offered)) == (again, 3)
    assert "could not be sent" not in str(club.votes.check())


def test_second_scheduler_leaves_a_proof_to_the_one_that_is_sending_it(club: Club) -> None:
    with closing(club.second_scheduler()) as second:
        club.on_offer = lambda _: second.tick()
        club.ask(ADA)
        club.votes.tick()
        second.tick()
    assert len(club.offered) == 1


def test_running_scheduler_pauses_only_the_proof_that_has_failed(club: Club) -> None:
    scheduler = club.votes._votes.scheduler

    def recipients_after_a_look() -> list[str]:
        for thread in scheduler.start_due():
            thread.join()
        return [one.recipients[0] for one in club.offered]

    club.on_offer = lambda _: 1 / 0
    club.ask(ADA)
    assert recipients_after_a_look() == recipients_after_a_look() == [ADA]
    club.on_offer = lambda _: None
    club.ask(BO)
    assert recipients_after_a_look() == [ADA, BO]
    club.sandbox._now += 30
    assert recipients_after_a_look() == [ADA, BO, ADA]


def test_proof_is_sent_after_the_count_until_the_file_is_closed(club: Club) -> None:
    club.sandbox.count("agm")
    club.wait(days=1)
    assert club.ask(ADA).status_code == 202
    club.votes.tick()
    assert len(club.offered) == 1

    token = club.token(BO)
    assert club.ask(BO).status_code == 202
    club.votes["agm"].close_file(by="The chair")
    assert not club.stored()
    assert club.ask(BO, token=token).status_code == 404
    club.votes.tick()
    assert len(club.offered) == 1


def test_deleting_a_vote_erases_its_requests(club: Club) -> None:
    club.ask(ADA)
    club.votes.delete("agm")
    assert not club.stored()


def test_nothing_is_offered_without_notify(tmp_path: Path) -> None:
    host = Host(tmp_path)
    with Sandbox(host.votes) as sandbox:
        host.votes.create("agm", DRAFT, voters=MEMBERS)
        sandbox.open("agm")
        assert not page_of(host.browser(ADA).get("agm/ballot/council/")).select(".attendance")
        assert host.browser(ADA).post("agm/attendance/council/").status_code == 404


def test_holder_of_a_proxy_gets_no_proof_for_the_giver(tmp_path: Path) -> None:
    def give_proxy(vote) -> None:
        vote.office.allow_proxies(1)
        vote.office.add_proxy(ADA, BO)

    club = Club(tmp_path)
    with club.sandbox:
        club.votes.create("agm", DRAFT, voters=MEMBERS, prepare=give_proxy)
        club.sandbox.open("agm")
        club.sandbox.cast("agm", ADA, Choice.list("together"), holder=BO)
        assert not page_of(club.host.browser(BO).get("agm/")).select(".attendance")
        assert club.ask(BO).status_code == 409


def test_torn_line_of_the_file_loses_no_other_entry(tmp_path: Path) -> None:
    queue = ProofFile(tmp_path / "agm", tmp_path / "lock")
    queue.file.write_bytes(b"proof/0a 123\nproof/0b 12\n\xff\nproof/0c 12")
    assert queue.read() == {"proof/0b": b"\x12"}
    queue.erase()
    assert not queue.file.exists()


def test_backlog_rewrites_the_queue_a_bounded_number_of_times(tmp_path: Path) -> None:
    club = Club(tmp_path)
    members = [f"m{number}" for number in range(30)]
    with club.sandbox:
        club.votes.create("agm", DRAFT, voters=dict.fromkeys(members, ""))
        club.sandbox.open("agm")
        for member in members:
            club.sandbox.cast("agm", member, Choice.list("together"))
            assert request_proof(club.votes._votes.sealed("agm"), member, "council") == "queued"
        with patch.object(ProofFile, "_write", autospec=True, side_effect=ProofFile._write) as write:
            club.votes.tick()
            club.second_scheduler().tick()
    assert sorted(proof.recipients[0] for proof in club.offered) == sorted(members)
    assert write.call_count <= 20
