# SPDX-License-Identifier: GPL-3.0-or-later
"""The club's votes in a folder, with all that needs one: once with a server-held key, and once with trustees.

The host is the Django example, with a last route that takes everything. Each step states all the mail that it causes.
"""

from __future__ import annotations

import json
import re
import shutil
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from fractions import Fraction
from hashlib import sha256
from pathlib import Path
from types import ModuleType

import pytest
import time_machine
from django.contrib import auth
from django.test import Client

from evote import Choice, Slot, StateError, TooEarly, encrypt_ballot, verify_record
from evote.manifest import Contest, Question, QuestionContest
from evote.storage.election.time_note import skip_to
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web import Notification, Vote
from support.club_example import close_boxes, club_in_django, copy_of_club, imported_voting
from support.guide_blocks import DOCS, block
from support.hosted import OPENS
from support.passing_time import outlast_last_pass

pytestmark = pytest.mark.e2e
GUIDE = DOCS / "embed.md"
PAST_THE_GRACE = timedelta(minutes=21)
EVERYBODY = ("1", "2", "3", "4", "5", "6")
# What the three trustees are told. Each item stands for one notification to each of them.
MAKING_THE_KEY = ["link", "join", "drill"]
SEALING = ["sign", "sign"]  # the seal, and the opening
COUNTING = ["sign", "decrypt"]  # the closing, and the sums
HOURS = tuple(datetime.fromtimestamp(OPENS, UTC) + timedelta(days=days) for days in (3, 10))


def meeting(*candidates: str) -> QuestionContest:
    return QuestionContest.of_questions(
        "General meeting", [Question.of_candidates("Board", candidates, seats=1)]
    )


class Reader:
    """Acts for the organiser, as the scheduler, the members and the trustees do their part."""

    def __init__(self, voting: ModuleType, holder: str, folder: Path, clock, capsys) -> None:
        self.voting, self.votes, self.names = voting, voting.votes, {"votes": voting.votes}
        self.has_trustees, self._trustees = holder == "trustees", SimulatedTrustees(folder / "trustees")
        self._clock, self._capsys, self._mail = clock, capsys, ""
        self._told: list[Notification] = []
        self.votes._votes.host._notify = self._notify

    def _notify(self, notification: Notification) -> None:
        self._told.append(notification)
        self.voting.notify(notification)

    def run(self, words: str) -> str:
        """Run the guide's block with these words, and return what it printed."""
        self._mail += self._capsys.readouterr().out
        exec(block(GUIDE, words), self.names)
        return self._capsys.readouterr().out

    def create(self, name: str, contest: Contest | QuestionContest, **options) -> Vote:
        draft = self.voting.make_draft(name, contest, *HOURS)
        self.names["vote"] = self.votes.create(name, draft, voters=self.voting.club.names_by_id(), **options)
        return self.names["vote"]

    def wait(self, until: datetime | None = None) -> None:
        """Let the scheduler and the trustees do what is due, now and at a later moment."""
        self.votes.tick()
        while sum(self._trustees.act(self.votes[name]) for name in self.votes):
            self.votes.tick()
        if until:
            self._clock.move_to(until.timestamp())
            for name in self.votes:  # a scheduler has run meanwhile
                skip_to(self.votes[name].office.folder, until.timestamp())
            self.wait()

    def expect(self, *others: tuple, trustees: list[str] = ()) -> str:
        """Compare all notifications since the last call with those given, and return the mail that they became."""
        to_trustees = [(one.kind, *one.accounts) for one in self._told if one.audience == "trustees"]
        expected = [(kind, trustee) for kind in trustees for trustee in "123"] if self.has_trustees else []
        assert to_trustees == expected
        assert [(one.kind, *one.accounts) for one in self._told if one.audience != "trustees"] == [*others]
        mail, self._mail = self._mail + self._capsys.readouterr().out, ""
        assert all(f"To {member}: {one.text}" in mail for one in self._told for member in one.accounts or "1")
        self._told.clear()
        return mail

    def try_links(self, name: str, mail: str) -> None:
        """Open each link of the mail, through the host's routes."""
        links = re.findall(rf"To (\d): .*\n\n.*\nhttp://localhost:8000(/votes/{name}/trustee/)#(.*)", mail)
        assert len(links) == 3 * self.has_trustees
        for trustee, page, token in links:
            state = Client().get(f"{page}v1/state", headers={"Authorization": f"Bearer {token}"}).json()
            assert (state["you"]["id"], state["event"]) == (trustee, self.votes[name].title)

    def browser(self, member: str) -> Client:
        (client := Client()).post("/login", {"member": member})
        return client

    def post(self, member: str, address: str, data: bytes):
        return self.browser(member).post(address, data=data, content_type="application/json")

    def cast(self, name: str, member: str, **answers: list[str]) -> None:
        public = self.votes.box(name).public
        asked = json.dumps({"contest": public.manifest.contests[0].id}).encode()
        slot = Slot(**self.post(member, f"/votes/{name}/v1/slot", asked).json())
        ballot = encrypt_ballot(public, slot, Choice.answers(answers))
        assert ballot.code in self.post(member, f"/votes/{name}/v1/ballot", ballot.to_bytes()).text


@pytest.fixture(params=["server", "trustees"])
def holder(request) -> str:
    return request.param


@pytest.fixture
def reader(request, holder: str, tmp_path, capsys, monkeypatch) -> Iterator[Reader]:
    """A reader who has set up backups, and created a first vote."""
    monkeypatch.setattr("os.sync", lambda: None)
    environment = {"VOTES_BACKUP_KEY": sha256(b"a backup key").hexdigest()}
    for name in ("VOTES_BACKUP_TO", "VOTES_SPARE"):
        (tmp_path / name).mkdir()
        environment[name] = str(tmp_path / name)
    database, mode = getattr(request, "param", "sqlite-trial").split("-")
    if database == "postgresql":
        register, box = request.getfixturevalue("postgres").fresh_urls()
        environment |= {"VOTES_REGISTER_URL": register, "VOTES_BOX_URL": box}
    with (
        time_machine.travel(OPENS + 0.5, tick=False) as clock,
        imported_voting(tmp_path, "folder", copy_of_club(tmp_path, holder), **environment) as voting,
        club_in_django(tmp_path),
    ):
        make_draft = voting.make_draft
        trial = {"mode": "TEST", "parameters": "toy-512"} if mode == "trial" else {}
        # These tasks need only a ballot or two.
        voting.make_draft = lambda name, contest, *hours: make_draft(
            name, contest.replace(accept_small=True), *hours
        ).replace(**trial)
        reader = Reader(voting, holder, tmp_path, clock, capsys)
        reader.create("agm", meeting("Anne", "Ben", "Cat"))
        yield reader


@pytest.mark.parametrize(("holder", "reader"), [("trustees", "sqlite-real")], indirect=["reader"])
def test_trustees_get_instructions_for_their_own_copy(reader: Reader) -> None:
    reader.votes.tick()
    assert "Use your own copy" in Client().get("/votes/agm/trustee/").text


def pass_username_on(giver: str, taker: str) -> None:
    users = auth.get_user_model().objects
    freed = users.get(pk=giver).username
    users.filter(pk=giver).update(username="a new name")
    users.filter(pk=taker).update(username=freed)


@pytest.mark.sample("trustees-postgresql-trial")
@pytest.mark.parametrize(
    "reader", ["postgresql-trial", pytest.param("sqlite-real", marks=pytest.mark.exhaustive)], indirect=True
)
@pytest.mark.merge
def test_vote_is_corrected_extended_settled_exported_and_deleted(reader: Reader) -> None:
    vote = reader.votes["agm"]
    reader.wait()
    mail = reader.expect(trustees=MAKING_THE_KEY + SEALING)
    first_id, first_closing, key = vote.election_id, vote.closes, vote.office.election.keys
    corrected = reader.voting.make_draft("agm", meeting("Ann", "Ben", "Cat"), vote.opens, vote.closes)
    vote.change(draft=corrected, voters=reader.voting.club.names_by_id(), reason="A name was misspelt.")
    with pytest.raises(TooEarly):
        _ = vote.election_id
    reader.wait(vote.opens)
    reader.expect(trustees=SEALING)
    assert vote.election_id != first_id
    assert (vote.office.election.keys, vote.status().server_held) == (key, not reader.has_trustees)
    reader.try_links("agm", mail)

    reader.cast("agm", "1", board=["ann"])
    assert vote.yet_to_vote() == list(EVERYBODY[1:])
    assert "Please vote" in reader.browser("2").get("/").text
    pass_username_on("2", "1")
    assert "You have voted." in reader.browser("1").get("/").text
    assert reader.browser("1").get("/votes/agm/v1/voter").json()["contests"] == {"general-meeting": "voted"}
    assert (reader.votes.restore("agm", dry_run=True), reader.run("votes.check()")) == ("halted", "")
    vote.extend_vote(vote.closes + timedelta(days=1), reason="A power cut.")
    reader.wait(first_closing + PAST_THE_GRACE)
    reader.expect(trustees=["sign"])
    reader.cast("agm", "2", board=["ben"])

    reader.wait(vote.closes + PAST_THE_GRACE)
    reader.expect(("tie",), trustees=COUNTING)
    assert reader.run("open_ties") == "{'ann': 'Ann', 'ben': 'Ben'}\n"
    reader.wait()
    assert "Results of agm: {" in reader.expect(("result",), trustees=["sign"])
    assert reader.run('meeting["withheld"]') == "Ann 1 False\nBen 1 True\nCat 0 False\n"
    record = Path(reader.voting.club.VOTES_PLACE).with_name("record.tar")
    record.write_bytes(Client().get("/votes/agm/published/record.tar").getvalue())
    verify_record(record, election=bytes.fromhex(vote.election_id))

    if vote.draft.mode == "REAL":
        with pytest.raises(StateError):
            reader.run("close_file")
    reader.wait(vote.closes + timedelta(days=16))
    reader.expect()
    reader.run("close_file")
    reader.wait()
    reader.expect(trustees=["destroy"])
    assert not any(vote.status().duties.values())
    reader.votes.delete("agm")
    reader.wait()
    reader.expect()
    assert (list(reader.votes), reader.run("votes.check()")) == ([], "")


@pytest.mark.sample("trustees")
def test_open_vote_is_restored_after_the_loss_of_its_folder(reader: Reader) -> None:
    vote = reader.votes["agm"]
    reader.wait(vote.opens)
    mail = reader.expect(trustees=MAKING_THE_KEY + SEALING)
    reader.cast("agm", "1", board=["ben"])
    reader.wait(vote.opens + timedelta(minutes=11))
    reader.cast("agm", "2", board=["ben"])
    close_boxes(reader.voting)
    shutil.rmtree(reader.voting.club.VOTES_PLACE)
    outlast_last_pass(reader.votes._votes.settings.spare)

    assert "agm" in reader.run("votes.check()")
    reader.run("votes.restore(")
    reader.wait()
    reader.expect(
        *[("halted",)] * reader.has_trustees, *[("loss", one) for one in EVERYBODY], trustees=["sign"]
    )
    reader.try_links("agm", mail)
    assert vote.yet_to_vote() == list(EVERYBODY[1:])
    reader.cast("agm", "2", board=["ben"])
    reader.wait(vote.closes + PAST_THE_GRACE)
    reader.expect(("result",), trustees=[*COUNTING, "sign"])
    assert "Ben 2 True" in reader.run('meeting["withheld"]')


@pytest.mark.exhaustive
def test_missed_quorum_leads_to_a_second_round(reader: Reader) -> None:
    reader.votes.delete("agm")
    motion = Question.of_motion("New statutes", majority=Fraction(2, 3))
    special = QuestionContest.of_questions("Special meeting", [motion]).replace(quorum=Fraction(1, 2))
    vote = reader.create("statutes", special)
    reader.wait(vote.opens)
    reader.cast("statutes", "1", **{"new-statutes": ["yes"]})
    reader.wait(vote.closes + PAST_THE_GRACE)
    reader.expect(("result",), trustees=[*MAKING_THE_KEY, *SEALING, *COUNTING, "sign"])
    (contest,) = vote.export_results()["contests"]
    assert (contest["quorum_needed"], contest["quorum_reached"]) == (3, False)
    assert not contest["questions"][0]["motion"]["adopted"]

    next_week = vote.closes + timedelta(days=7)
    second = vote.second_round("statutes-2", opens=next_week, closes=next_week + timedelta(days=7))
    without_quorum = second.draft.replace(contests=[second.draft.contests[0].replace(quorum=None)])
    second.change(draft=without_quorum, reason="No quorum.")
    reader.wait(second.opens - timedelta(days=1))
    reader.wait(second.opens)
    reader.try_links("statutes-2", reader.expect(trustees=[*MAKING_THE_KEY, *SEALING, "check"]))
    assert (second.state_of(1), second.status().server_held) == ("can-vote", not reader.has_trustees)
    second.cancel_vote(reason="Withdrawn.")
    reader.wait()
    reader.expect(*[("cancelled", one) for one in EVERYBODY], trustees=["sign"])


@pytest.mark.sample("server")
def test_lists_and_proxies(reader: Reader) -> None:
    reader.votes.delete("agm")
    council = Contest.of_lists("Council", {"Blue": ["Ann", "Ben"], "Green": ["Cat", "Dan"]}, seats=2)
    reader.create("council", council, prepare=lambda vote: vote.allow_proxies(2)).add_proxy(4, 1)
    reader.wait(reader.votes["council"].opens)
    proxies = [("proxy-recorded", "1"), ("proxy-recorded", "4")]
    reader.expect(*proxies, trustees=MAKING_THE_KEY + SEALING)
    assert "You have given a proxy." in reader.browser("4").get("/").text
    reader.votes["council"].revoke_proxy(4)
    reader.wait()
    reader.expect(*[("proxy-revoked", member) for _, member in proxies])
