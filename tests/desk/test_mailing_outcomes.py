# SPDX-License-Identifier: GPL-3.0-or-later
"""What the desk and the office say of each mailing, when a real mail server refuses it, defers it or stays silent."""

from __future__ import annotations

import logging
from collections.abc import Iterator
from importlib import import_module
from pathlib import Path

import pytest
from django.apps import apps

from desk.test_hosted_election import SUBMIT, prepare_meeting
from support.desk_client import Desk
from support.hosted_desk import CLOSES, OPENS, Site, hosting
from support.outbox import send_due
from support.smtp_server import ACCEPT, DROP_AFTER, STALL, SmtpServer, smtp_server
from support.waiting import wait_until

pytestmark = pytest.mark.e2e

SEND, RETRY, LIST = "Send to the voters", "Try again for any who did not get it", "/e/club/bureau/messages/"
NOBODY, UNTOLD = "Nobody is known to have got it", "extended, and the voters have not been told"
ENDED, MOST_FAILED = (
    "Sending has ended. Up to nine failures may be hidden.",
    "Most voters may not have got it",
)
EVERYBODY = [f"m{number}" for number in range(1, 8)]
UNKNOWN_USER, FILTERED, LATER = "550 5.1.1 No such user", "550 Mail rejete. ofr_506", "450 4.2.0 Later"
SMALLEST_TOTAL = "voting_site.mailings.progress.SMALLEST_TOTAL"
WAKE_SENDER = "voting_site.outbox.queue.wake_sender"
FAILURES = [UNKNOWN_USER, FILTERED, "554 5.7.1 Relay access denied", LATER, "421 4.3.0 Closing", STALL]


@pytest.fixture
def smtp(monkeypatch: pytest.MonkeyPatch) -> Iterator[SmtpServer]:
    """The mail server. Its failures are logged for the operator; any other error still fails the test."""
    expected = [lambda record: not record.getMessage().startswith("A message could not be sent")]
    monkeypatch.setattr(logging.getLogger("voting_site"), "filters", expected)
    with smtp_server() as server:
        yield server


@pytest.fixture
def site(tmp_path: Path, smtp: SmtpServer) -> Iterator[Site]:
    with hosting(tmp_path / "site", **smtp.environment) as running:
        yield running


def open_vote(site: Site) -> Desk:
    prepare_meeting(site.desk).step("hours/").save({"early_closing": True}).step("review/").press(SUBMIT)
    site.tick()
    return site.return_at(OPENS)


def deliver(site: Site, smtp: SmtpServer, answer: str = ACCEPT, to: list[str] = EVERYBODY) -> list[str]:
    """Let the site try every message, while the server gives these voters this answer; return who was confirmed."""
    from voting_site.outbox import status

    if answer == STALL and to != EVERYBODY:
        answer = DROP_AFTER  # the others' answers must not race with a short time-out
    smtp.accepted.clear()
    smtp.decide = lambda address, _attempt: answer if address.partition("@")[0] in to else ACCEPT
    with pytest.MonkeyPatch.context() as patch:
        if answer == STALL:
            patch.setattr("voting_site.providers.smtp.FINAL_ANSWER_SECONDS", 0.01)
        site.tick()
        for _ in EVERYBODY if answer else ():  # some failures pause the channel
            status.channels.resume("email")
            site.clock.shift(0.1)
            send_due()
    if answer == STALL:  # the site may have left before the server has read the last one
        wait_until(lambda: len(smtp.accepted) >= len(to))
    taken = (mail.recipient.partition("@")[0] for mail in smtp.accepted)
    return sorted(name for name in taken if name in EVERYBODY and not (answer and name in to))


def retry(site: Site, smtp: SmtpServer) -> list[str]:
    """Mend the server, and press the button; return who got a message."""
    smtp.accepted.clear()
    smtp.decide = lambda *_: ACCEPT
    site.desk.visit(LIST).press(RETRY)
    site.tick()
    return sorted(mail.recipient.partition("@")[0] for mail in smtp.accepted if mail.recipient[0] == "m")


def overview(site: Site) -> str:
    return site.desk.visit(LIST).follow("Club").text


def block(voter: str) -> None:
    from django.contrib.auth.models import User

    assert User.objects.filter(email=f"{voter}@example.org").update(is_active=False) == 1


def remove_address(voter: str) -> None:
    from django.contrib.auth.models import User

    assert User.objects.filter(email=f"{voter}@example.org").update(email="") == 1


def extend(site: Site, hour: str = "23:00") -> None:
    overview(site)
    site.desk.fill({"closes_hour": hour, "extend-reason": "A power cut"}).press("Extend the vote")
    site.look()


def order(site: Site, kind: str) -> None:
    """Do what an organiser does for this mailing to become due."""
    desk = site.desk
    if kind == "extension":
        extend(site)
    elif kind == "resumption":
        desk.fill({"suspend-reason": "A power cut"}).press("Suspend the vote")
        site.look().fill({"resume-reason": "Repaired"}).press("Resume the vote")
        site.look()
    elif kind == "results":
        site.cast(dict.fromkeys("12345", "comptes=yes comite=ada-roy"))
        site.return_at(CLOSES)
    if kind == "no-result":
        desk.fill({"cancel-reason": "A wrong roll"}).press("Cancel this vote")
    elif kind == "closing":
        site.cast(dict.fromkeys("12345", "comptes=yes comite=ada-roy"))
        site.look().fill({"close-early-reason": "Everybody has left"}).press("Close and publish")
    elif kind == "everybody":
        desk.visit(f"{LIST}reminder/").fill(to_everybody="1").press(SEND)
    else:
        desk.visit(f"{LIST}{kind}/").press(SEND)


@pytest.mark.exhaustive
def test_reminder_that_reached_nobody_is_among_what_comes_next(site: Site, smtp: SmtpServer) -> None:
    open_vote(site)
    order(site, "everybody")
    deliver(site, smtp, FILTERED)
    overview(site)
    assert "may have reached no voter" in site.desk.page.select_one("#next a[href='#voters']").text
    retry(site, smtp)
    assert "may have reached no voter" not in overview(site)


KINDS = ["everybody", "extension", "resumption", "results", "closing", "no-result"]


def cases(kinds: list[str], quick: set[tuple[str, str]]) -> list[object]:
    return [
        pytest.param(kind, answer, marks=() if (kind, answer) in quick else pytest.mark.exhaustive)
        for kind in kinds
        for answer in FAILURES
    ]


@pytest.mark.parametrize(
    ("kind", "answer"), cases(["reminder", *KINDS], {("reminder", UNKNOWN_USER), ("extension", LATER)})
)
def test_mailing_that_failed_for_everybody_says_so_and_is_retried_at_once(
    site: Site, smtp: SmtpServer, kind: str, answer: str
) -> None:
    desk = open_vote(site)
    order(site, kind)
    assert deliver(site, smtp, answer) == []
    assert NOBODY in overview(site)
    assert (UNTOLD in desk.text) == (kind == "extension")
    assert NOBODY in desk.visit(LIST).text
    assert retry(site, smtp) == EVERYBODY
    assert NOBODY not in overview(site)
    assert UNTOLD not in desk.text


@pytest.mark.parametrize(("kind", "answer"), cases(KINDS, {("extension", FILTERED)}))
def test_announcement_names_who_did_not_get_it_and_is_retried_for_them_alone(
    site: Site, smtp: SmtpServer, kind: str, answer: str
) -> None:
    desk = open_vote(site)
    block("m6")
    remove_address("m7")
    order(site, kind)
    assert deliver(site, smtp, answer, ["m2"]) == ["m1", "m3", "m4", "m5"]
    totals = "Sent 4 Refused, or not confirmed 1 Blocked, or without a working address 2"
    assert totals in overview(site)
    assert totals in desk.visit(LIST).text
    assert [name.text for name in desk.page.select("details li strong")] == ["M2", "M6", "M7"]
    assert retry(site, smtp) == ["m2"]
    assert "Sent 5 Blocked, or without a working address 2" in desk.visit(LIST).text


@pytest.mark.parametrize(
    "answer", [FILTERED, UNKNOWN_USER, pytest.param(LATER, marks=pytest.mark.exhaustive)]
)
def test_retry_of_a_reminder_does_not_show_whether_one_address_failed(
    site: Site, smtp: SmtpServer, answer: str
) -> None:
    desk = open_vote(site)
    order(site, "reminder")
    deliver(site, smtp, answer, ["m2", "m3"])
    shown = desk.visit(LIST).text
    assert "Voters concerned: 7" in shown
    assert ENDED in shown
    assert "M2" not in shown
    overview(site)
    site.cast({"3": "comptes=yes comite=ada-roy"})
    assert retry(site, smtp) == ["m2"]
    assert "put back in the queue" in desk.text
    assert desk.visit(LIST).text == shown


def test_reminder_that_failed_for_most_says_so_without_a_number(
    site: Site, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    desk = open_vote(site)
    order(site, "reminder")
    deliver(site, smtp, FILTERED, EVERYBODY[:6])
    assert MOST_FAILED in overview(site)
    shown = desk.visit(LIST).text
    assert MOST_FAILED in shown
    assert ENDED not in shown
    monkeypatch.setattr(WAKE_SENDER, lambda: None)

    def shown_once_failed_for(count: int) -> str:
        desk.visit(LIST).press(RETRY)
        deliver(site, smtp, FILTERED, EVERYBODY[:count])
        return desk.visit(LIST).text

    assert shown_once_failed_for(5) == shown
    few = shown_once_failed_for(4)  # so few could be addresses that the organiser knows to be bad
    assert ENDED in few
    assert shown_once_failed_for(0) == few


@pytest.mark.exhaustive
def test_retry_of_a_reminder_reaches_a_voter_who_could_not_be_written_to(
    site: Site, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    from django.contrib.auth.models import User

    monkeypatch.setattr(SMALLEST_TOTAL, 2)
    desk = open_vote(site)
    for voter in ("m5", "m6", "m7"):
        block(voter)
    order(site, "reminder")
    deliver(site, smtp)
    shown = desk.visit(LIST).text
    monkeypatch.setattr(WAKE_SENDER, lambda: None)
    assert desk.press(RETRY).visit(LIST).text == shown
    assert deliver(site, smtp) == []
    assert desk.visit(LIST).text == shown
    User.objects.filter(email="m6@example.org").update(is_active=True)
    assert retry(site, smtp) == ["m6"]
    assert desk.visit(LIST).text == shown


@pytest.mark.exhaustive
def test_retry_that_comes_too_late_says_that_it_did_nothing(site: Site, smtp: SmtpServer) -> None:
    from voting_site.outbox.models import Mailing

    desk = open_vote(site)
    order(site, "reminder")
    deliver(site, smtp, FILTERED, ["m2"])
    desk.visit(LIST)
    Mailing.objects.filter(kind="reminder").update(stage="stopped")
    assert "Nothing was sent again" in desk.press(RETRY).text
    assert deliver(site, smtp) == []


@pytest.mark.exhaustive
def test_reminder_with_many_failures_shows_that_its_retry_runs(
    site: Site, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(SMALLEST_TOTAL, 3)
    desk = open_vote(site)
    order(site, "reminder")
    deliver(site, smtp, FILTERED, EVERYBODY[:4])
    assert "Sent, but not to everybody." in desk.visit(LIST).text
    assert "Stop sending" not in desk.text
    monkeypatch.setattr(WAKE_SENDER, lambda: None)
    desk.press(RETRY)
    assert all(words in desk.text for words in ("still trying", "at least 3", "Stop sending"))
    assert deliver(site, smtp) == EVERYBODY[:4]
    assert ENDED in overview(site)


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("kind", "smallest", "is_shown"), [("everybody", 10, True), ("reminder", 7, True), ("reminder", 8, False)]
)
def test_mailing_that_nobody_got_gives_its_cause_unless_that_could_name_a_voter(
    site: Site, smtp: SmtpServer, monkeypatch: pytest.MonkeyPatch, kind: str, smallest: int, is_shown: bool
) -> None:
    monkeypatch.setattr(SMALLEST_TOTAL, smallest)
    desk = open_vote(site)
    order(site, kind)
    deliver(site, smtp, "550 5.7.1 Not allowed")
    for text in (desk.visit(LIST).text, overview(site)):
        assert ("Most frequent cause: 550 5.7.1." in text) == is_shown
        assert "provider checked. Settings" in text


@pytest.mark.exhaustive
def test_second_reminder_is_refused_with_the_time_of_the_first_and_the_rule(site: Site) -> None:
    from evote.web._hosting.screens.time_formatting import from_timestamp

    desk = open_vote(site)
    order(site, "reminder")
    order(site, "reminder")
    refusal = desk.text.partition("will not be sent: there is already one of this kind for ")[2]
    assert str(from_timestamp(OPENS).year) in refusal.partition("at least an hour from that one")[0]


def test_retry_does_not_write_twice_to_a_voter_whose_message_is_on_its_way(
    site: Site, smtp: SmtpServer
) -> None:
    from voting_site.mailings import retries
    from voting_site.outbox.models import Mailing, Message

    open_vote(site)
    order(site, "reminder")
    deliver(site, smtp, LATER)
    mailing = Mailing.objects.get(kind="reminder")
    on_its_way = Message.objects.filter(pk=mailing.messages.first().pk)
    on_its_way.update(state="sending")
    retries.retry(mailing)
    on_its_way.update(state="queued")
    site.clock.shift(10)
    assert deliver(site, smtp) == EVERYBODY


@pytest.mark.exhaustive
def test_reminder_that_nobody_got_can_be_reworded_at_once(site: Site, smtp: SmtpServer) -> None:
    desk = open_vote(site)
    order(site, "reminder")
    deliver(site, smtp, LATER)
    desk.visit(f"{LIST}reminder/").fill(text="Other words").press(SEND)
    site.clock.shift(10)
    assert deliver(site, smtp) == EVERYBODY
    assert "at least an hour from that one" in desk.visit(f"{LIST}reminder/").press(SEND).text


@pytest.mark.exhaustive
def test_each_extension_offers_its_mailing(site: Site, smtp: SmtpServer) -> None:
    desk = open_vote(site)
    assert "only once the vote has been extended" in desk.visit(f"{LIST}extension/").press(SEND).text
    for hour in ("22:00", "23:00"):
        extend(site, hour)
        assert deliver(site, smtp) == []
        assert UNTOLD in overview(site)
        desk.follow("Announce the extension").press(SEND)
        assert UNTOLD in overview(site)
        assert deliver(site, smtp) == EVERYBODY
        text = smtp.accepted[0].message.get_content()
        assert "The vote has been extended." in text
        assert hour in text
        assert UNTOLD not in overview(site)


@pytest.mark.exhaustive
def test_blocked_voter_who_was_never_invited_is_not_being_written_to(site: Site, smtp: SmtpServer) -> None:
    desk = prepare_meeting(site.desk).press(SUBMIT)
    deliver(site, smtp, LATER, ["m6"])
    assert "still trying" in overview(site)
    block("m6")
    site.clock.shift(10)
    deliver(site, smtp)
    assert "Invitations sent: 6 of 7. Blocked, and not invited: 1." in overview(site)
    assert not any(words in desk.text for words in ("sending", "Being sent", "still trying"))
    assert "Every voter’s invitation" not in desk.follow("Blocked, and not invited").text
    assert "M6" in desk.text


@pytest.mark.parametrize(("answer", "is_reminded"), [(FILTERED, True), (UNKNOWN_USER, False)])
def test_later_mailings_stop_only_for_an_address_that_is_shown_to_be_wrong(
    site: Site, smtp: SmtpServer, answer: str, is_reminded: bool
) -> None:
    prepare_meeting(site.desk).press(SUBMIT)
    deliver(site, smtp, answer, ["m2"])
    assert "Invitations sent: 6 of 7. Voters who have not been reached: 1." in site.return_at(OPENS).text
    order(site, "reminder")
    assert ("m2" in deliver(site, smtp)) == is_reminded


def test_upgrade_lifts_the_marks_that_rest_on_no_evidence(site: Site, smtp: SmtpServer) -> None:
    from voting_site.outbox.models import Message

    open_vote(site)
    statuses = ["5.2.0", "550", "", "soft_bounce", "550 5.1.1", "5.1.10", "undelivered 30005"]
    for voter, status in zip(EVERYBODY, statuses, strict=True):
        invitation = Message.objects.filter(account__user__email=f"{voter}@example.org")
        invitation.update(state="bounced", status=status)
    import_module("voting_site.outbox.migrations.0007_unblame_addresses").unblame_addresses(apps, None)
    order(site, "reminder")
    assert deliver(site, smtp) == EVERYBODY[:4]
