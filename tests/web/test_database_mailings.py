# SPDX-License-Identifier: GPL-3.0-or-later
"""The invitation, the reminders and the result for the voters of a vote in a database (BBD-36)."""

from __future__ import annotations

import json
from collections.abc import Callable
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import ParameterError, StateError
from evote.testing import Sandbox
from evote.web import Mailing, Notification
from evote.web.elections.database import mailings
from support import proxy_votes
from support.coded_vote import CodedVote
from support.embedded import MEMBERS, URL, hosting
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft
from support.paper_on_board import station_draft

HOUR = 3600
MANY = {f"member-{number:02}": f"Member {number}" for number in range(40)}


class Site(DatabaseHost):
    """Its `notify` first runs `before`, which may raise."""

    def __init__(self, address: str, **options) -> None:
        self.before: Callable[[Notification], object] = lambda _notification: None
        super().__init__(address, **{"notify": self._notify} | options)

    def _notify(self, notification: Notification) -> None:
        if notification.audience == "voters":
            self.before(notification)
        self.told.append(notification)

    def sealed(self, members: dict = MEMBERS, **draft):
        vote = self.create(draft=hosted_draft(SERVER_HELD, **draft), members=members)
        self.at(START)
        return vote

    def at_call(self, number: int, kind: str, step: Callable[[], object]) -> None:
        self.before = lambda _notification: len(got(self, kind)) + 1 == number and step()


@pytest.fixture
def host(tmp_path: Path) -> Site:
    return Site(f"sqlite:///{tmp_path}/votes.db")


def mails(host: DatabaseHost, kind: str) -> dict[str, Notification]:
    return {one.accounts[0]: one for one in host.told if one.kind == kind}


def got(host: DatabaseHost, kind: str) -> list[str]:
    return sorted(one.accounts[0] for one in host.told if one.kind == kind)


def allowed(vote) -> list[str]:
    return [name for name, mailing in vote.mailings().items() if mailing.can_send]


def refuse(notification: Notification) -> None:
    raise ConnectionError(f"550 {notification.accounts[0]}@example.org")


def test_each_mailing_is_allowed_in_its_time_and_sent_only_if_asked(host) -> None:
    vote = host.create()
    assert vote.mailings() == dict.fromkeys(("invitation", "reminder", "result"), Mailing(False, None, ""))
    with pytest.raises(StateError, match="not sealed"):
        vote.invite()
    host.at(START)
    assert allowed(vote) == ["invitation"]
    with pytest.raises(StateError, match="only once the vote is open"):
        vote.remind()
    host.at(OPENS)
    assert allowed(vote) == ["invitation", "reminder"]
    with pytest.raises(StateError, match="not published"):
        vote.announce_result()
    host.cast("1", "together")
    host.count()
    host.votes.tick()
    assert (allowed(vote), host.kinds("voters")) == (["result"], [])
    with pytest.raises(StateError, match="is over"):
        vote.invite()

    assert host.stage().rows.current_entry().is_settled
    assert vote.announce_result()
    host.votes.tick()
    assert (got(host, "result-for-voters"), vote.mailings()["result"].state) == (list(MEMBERS), "sent")
    assert f"{URL}/agm/results/" in mails(host, "result-for-voters")["1"].text
    assert host.kinds("organiser") == ["result"]

    vote.close_file(by="Ada")
    assert set(vote.mailings().values()) == {Mailing()}
    with pytest.raises(StateError, match="is closed"):
        vote.announce_result()


def test_invitation_goes_once_to_each_whoever_asks_and_delivers(host) -> None:
    vote, other = host.sealed(), host.another()
    assert (vote.invite(), vote.invite(), other.votes["agm"].invite()) == (True, False, False)
    mailing = vote.mailings()["invitation"]
    assert (mailing.can_send, mailing.asked.timestamp(), mailing.state) == (False, START, "sending")
    assert not host.kinds("voters")
    host.at_call(2, "invitation", other.votes.tick)
    host.votes.tick()
    assert not vote.invite()
    other.votes.tick()
    assert (got(host, "invitation"), other.kinds("voters")) == (list(MEMBERS), [])
    assert vote.mailings()["invitation"].state == "sent"
    mail = mails(host, "invitation")["1"]
    assert (mail.subject, mail.language) == ("Vote: Council election", "en")
    for part in ("not binding", "For Ada Roy", "You are invited", vote.url, vote.election_id):
        assert part in mail.text
    assert "replaces" not in mail.text


def test_worker_that_is_overtaken_asks_for_no_second_reminder(host) -> None:
    vote, other, read = host.open(), host.another(), mailings.mailings_of

    def overtaken(stage):
        found = read(stage)
        with patch.object(mailings, "mailings_of", read):
            assert other.votes["agm"].remind()
        return found

    with patch.object(mailings, "mailings_of", overtaken):
        assert not vote.remind()


def test_new_member_stops_the_invitation_and_the_next_gives_everybody_the_new_id(host) -> None:
    vote = host.sealed()
    vote.invite()
    host.at_call(2, "invitation", lambda: vote.change(voters={"0": "New"} | MEMBERS, reason="One more."))
    for _ in range(3):
        host.votes.tick()
    assert (len(got(host, "invitation")), vote.mailings()["invitation"].state) == (2, "")
    host.told.clear()
    host.at_call(0, "invitation", list)
    assert vote.invite()
    host.votes.tick()
    assert got(host, "invitation") == ["0", *MEMBERS]
    assert all(vote.election_id in one.text and "replaces" in one.text for one in host.told)
    assert host.votes.check() == []


def test_corrected_and_reordered_names_repeat_no_invitation(host) -> None:
    vote = host.sealed(MANY)
    vote.invite()
    corrected = {member: f"{MANY[member]} Jr" for member in reversed(MANY)}
    host.at_call(7, "invitation", lambda: vote.change(voters=corrected, reason="Names."))
    host.votes.tick()
    host.votes.tick()
    assert got(host, "invitation") == list(MANY)
    assert sum(" Jr" in one.text for one in host.told) == len(MANY) - 7
    assert not vote.invite()


def test_reminder_skips_whoever_has_voted_by_their_turn_and_the_next_waits_four_hours(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    vote.remind()
    host.before = lambda mail: [host.cast(one, "renewal") for one in {"2", "3", "4"} - {*mail.accounts}]
    host.votes.tick()
    (last,) = got(host, "reminder")
    assert (vote.yet_to_vote(), vote.mailings()["reminder"].state) == ([last], "sent")
    host.at_call(0, "reminder", list)
    host.at(OPENS + 4 * HOUR - 1)
    assert not vote.remind()
    host.at(OPENS + 4 * HOUR)
    assert vote.remind()
    host.votes.tick()
    assert got(host, "reminder") == [last, last]
    assert len({one.id for one in host.told}) == len(host.told)


def test_holder_is_reminded_in_place_of_the_giver(host) -> None:
    vote = proxy_votes.opened(host)
    ((giver, holder),) = vote.proxies().items()
    host.cast(holder, "together")
    vote.invite()
    vote.remind()
    host.votes.tick()
    assert got(host, "reminder") == vote.yet_to_vote()
    assert "You also vote in place of" in mails(host, "reminder")[holder].text
    assert "holds your proxy" in mails(host, "invitation")[giver].text
    assert mails(host, "proxy-recorded")[giver].subject.endswith("Proxy recorded")


def test_reminder_waits_during_a_suspension_and_repeats_nothing(host) -> None:
    vote = host.open(members=MANY)
    vote.remind()
    host.at_call(5, "reminder", lambda: vote.suspend(reason="A fault."))
    host.votes.tick()
    host.votes.tick()
    assert (len(got(host, "reminder")), vote.mailings()["reminder"].state) == (5, "sending")
    with pytest.raises(StateError, match="suspended"):
        vote.invite()
    vote.resume(reason="Mended.")
    host.votes.tick()
    assert got(host, "reminder") == list(MANY)


@pytest.mark.parametrize("end", ["closing", "cancellation"])
def test_reminder_stops_at_the_end(host, end: str) -> None:
    vote = host.open(members=MANY)
    host.at(CLOSES - 60)
    vote.remind()
    steps = {
        "closing": lambda: setattr(host.clock, "now", CLOSES),
        "cancellation": lambda: vote.cancel_vote(reason="A fault."),
    }
    host.at_call(5, "reminder", steps[end])
    host.votes.tick()
    host.at_call(0, "reminder", list)
    host.votes.tick()
    assert (len(got(host, "reminder")), vote.mailings()["reminder"].state, allowed(vote)) == (5, "", [])
    with pytest.raises(StateError, match=r"is over|cancelled"):
        vote.remind()


def test_failed_reminders_are_repeated_and_nothing_kept_names_their_recipients(host, caplog) -> None:
    vote, failing, ids = host.open(members=MANY), sorted(MANY)[:8], set()
    host.before = lambda mail: mail.accounts[0] in failing and (ids.add(mail.id) or refuse(mail))
    vote.remind()
    host.votes.tick()
    assert vote.mailings()["reminder"].state == "failing"
    assert "ConnectionError" in caplog.text
    said = caplog.text + str(host.votes.check()) + str(vote.status().alerts) + str(dump(host.address))
    assert "member-" not in said
    _, entries = json.loads(host.stage().rows.plain["notified"])
    (places,) = (entry[-1][1] for key, entry in entries.items() if "reminder" in key)
    assert len(places) == len(failing)
    assert places != list(range(len(failing)))

    host.at_call(0, "reminder", list)
    host.at(OPENS + HOUR)
    assert (got(host, "reminder"), vote.mailings()["reminder"].state) == (list(MANY), "sent")
    assert ids == {mails(host, "reminder")[member].id for member in failing}
    assert host.votes.check() == []


@pytest.mark.parametrize("end", ["next reminder", "closing"])
def test_place_of_a_failed_reminder_is_not_kept_once_nobody_will_try_again(host, end: str) -> None:
    def places() -> list[int]:
        _, entries = json.loads(host.stage().rows.plain["notified"])
        return [place for entry in entries.values() if entry[4:] for place in entry[-1][1]]

    vote = host.open()
    host.before = lambda mail: mail.accounts == ("2",) and refuse(mail)
    vote.remind()
    host.at(OPENS + 4 * HOUR)
    assert len(places()) == 1
    if end == "closing":
        host.at(GRACE_ENDS)
        host.votes.tick()
    else:
        host.cast("2", "together")
        assert vote.remind()
        host.votes.tick()
    assert (places(), vote.mailings()["reminder"].state) == ([], "" if end == "closing" else "sent")


def test_killed_scheduler_repeats_only_its_last_calls_and_under_their_ids(host) -> None:
    class Killed(BaseException):
        pass

    def send_slowly(_mail: Notification) -> None:
        host.clock.now += 0.2
        if len(got(host, "invitation")) == 33:
            raise Killed

    vote = host.sealed(MANY)
    vote.invite()
    host.before = send_slowly
    with pytest.raises(Killed):
        host.votes.tick()
    other = host.another()
    other.votes.tick()
    first, second = mails(host, "invitation"), mails(other, "invitation")
    assert sorted(first | second) == list(MANY)
    assert [first[member].id == second[member].id for member in first.keys() & second] == [True] * 3


def test_mail_server_that_is_down_is_left_alone_although_most_are_skipped(host) -> None:
    vote, calls = host.open(members=MANY), []
    for member in list(MANY)[::2]:
        host.cast(member, "together")
    host.before = lambda mail: calls.append(mail) or refuse(mail)
    vote.remind()
    host.votes.tick()
    assert len(calls) == 10


def test_mailing_needs_notify_and_is_not_sent_without_it(tmp_path) -> None:
    host = Site(f"sqlite:///{tmp_path}/votes.db", notify=None)
    vote = host.sealed()
    assert allowed(vote) == []
    with pytest.raises(StateError, match="no notify"):
        vote.invite()
    host.another().votes["agm"].invite()
    host.at(START + HOUR)
    host.at(START + 2 * HOUR)
    assert vote.mailings()["invitation"].state == "failing"
    assert "no notify" in str(host.votes.check())


@pytest.mark.usefixtures("as_if_real")
def test_copy_sends_nothing_even_after_the_end(host, tmp_path) -> None:
    vote = host.open()
    host.cast("1", "together")
    host.count()
    host.at(GRACE_ENDS + HOUR)
    vote.announce_result()
    copy = Site(
        load(f"sqlite:///{tmp_path}/copy.db", dump(host.address)), url="https://staging.example.org/votes"
    )
    copy.clock.now = host.clock.now
    copy.votes.tick()
    assert copy.kinds("voters") == []
    with pytest.raises(StateError, match="Only the site at"):
        copy.votes["agm"].announce_result()


@pytest.mark.usefixtures("as_if_real")
def test_restore_does_not_repeat_a_reminder(host) -> None:
    vote = host.open()
    vote.remind()
    backup = dump(host.address)
    host.at(OPENS + HOUR)
    load(host.address, backup)
    restored = host.another()
    with patch.dict(restored.votes._votes.scheduler.jobs) as jobs:
        for job in set(jobs) - {"mailings"}:  # which may be the first to run
            del jobs[job]
        restored.votes.tick()
    vote = restored.votes["agm"]
    with pytest.raises(StateError, match="gap"):
        vote.invite()
    vote.continue_vote(reason="A restore.", restored=True)
    restored.votes.tick()
    assert (got(restored, "reminder"), vote.mailings()["reminder"].state) == ([], "")


def test_request_lapses_after_three_days_and_a_new_one_reaches_only_the_rest(host) -> None:
    vote = host.sealed()
    host.before = lambda mail: mail.accounts == ("2",) and refuse(mail)
    vote.invite()
    host.votes.tick()
    host.at_call(0, "invitation", list)
    host.at(START + 72 * HOUR)
    assert (got(host, "invitation"), host.votes.check()) == (["1", "3", "4"], [])
    assert vote.invite()
    host.votes.tick()
    assert got(host, "invitation") == list(MEMBERS)


def test_voters_and_trustees_get_their_own_language(tmp_path, caplog) -> None:
    wishes = {"1": "fr-CA", "2": "DE_at", "3": "it", "alice": "fr", "bruno": "de"}
    host = Site(
        f"sqlite:///{tmp_path}/votes.db", languages=["en", "fr", "de"], language_of=wishes.__getitem__
    )
    vote = host.open()
    vote.invite()
    host.votes.tick()
    vote.cancel_vote(reason="A fault.")
    host.create("other", hosted_draft(opens=CLOSES, origin="vote.example.org/other"))
    host.votes.tick()
    for kind in ("invitation", "cancelled"):
        own = [mails(host, kind)[member] for member in MEMBERS]
        assert [one.language for one in own] == ["fr", "de", "en", "en"]
        assert len({one.subject for one in own}) == 3
    assert "Pour voter" in mails(host, "invitation")["1"].text
    assert {who: one.language for who, one in mails(host, "join").items()} == {
        "alice": "fr",
        "bruno": "en",
        "chloe": "en",
    }
    assert "Ouvrez" in mails(host, "join")["alice"].text
    assert "language_of raised KeyError" in caplog.text
    with pytest.raises(ParameterError, match="language_of"):
        host.another(language_of="fr")


def test_mailings_tell_of_paper_votes(host) -> None:
    vote = host.open(draft=station_draft(SERVER_HELD))
    vote.invite()
    vote.remind()
    host.votes.tick()
    for kind in ("invitation", "reminder"):
        assert "can vote on paper" in mails(host, kind)["1"].text
        assert "voting code" not in mails(host, kind)["1"].text


def test_mailings_tell_of_voting_codes(host) -> None:
    vote = CodedVote(host).open().vote
    vote.invite()
    vote.remind()
    host.votes.tick()
    for kind in ("invitation", "reminder"):
        assert "You also need the voting code" in mails(host, kind)["1"].text


def test_sandbox_delivers_a_mailing(host) -> None:
    with Sandbox(host.votes) as sandbox:
        vote = host.create()
        sandbox.open("agm")
        vote.remind()
        host.votes.tick()
    assert got(host, "reminder") == list(MEMBERS)


def test_vote_in_a_folder_refuses(tmp_path) -> None:
    with hosting(tmp_path) as host:
        vote = host.create()
        for member in (vote.invite, vote.mailings):
            with pytest.raises(StateError, match="in a database"):
                member()
