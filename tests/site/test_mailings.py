# SPDX-License-Identifier: GPL-3.0-or-later
"""Invitations, reminders and announcements of results."""

from __future__ import annotations

import re
from datetime import timedelta
from email import message_from_bytes, policy
from smtplib import SMTPAuthenticationError
from unittest.mock import Mock, patch

import pypdfium2
import pytest
from django.core import mail

from support import site_stages
from support.django_in_process import start_django, texts
from support.outbox import at_once, refusing, send_due
from support.site_browser import LARGE, PEOPLE
from support.site_client import Stranger, officer
from voting_site.providers.outcomes import Deferred

ANNA, HUGO, LINA, PAUL = PEOPLE.values()
SEND, LIST = "Send to the voters", "/bureau/messages/"
MARKUP = '<b>&amp; {{ 7|add:7 }} {% now "Y" %} %(link)s {0} #pagebreak() *a* $x$'


def writing(site, kind: str, **fields: str) -> Stranger:
    return officer(site, "member").visit(f"{LIST}{kind}/").fill(fields)


def recipients() -> list[str]:
    """Return whom the site emails now."""
    send_due()
    found = sorted(message.to[0].partition("@")[0] for message in mail.outbox)
    mail.outbox.clear()
    return found


def test_invitation_is_previewed_tested_and_sent_once_at_its_date(start_site) -> None:
    site = start_site("sealed")
    page = officer(site, "member").follow("Invitation, reminders").follow("Write the invitation")
    page.fill(text="Dear colleague,", start="2026-03-16T10:05").press("Update the preview")
    assert "Dear colleague,\n\nYour voter ID is" in page.visit(f"{page.path}?lang=en").page.pre.text
    assert "Nothing was sent" in page.fill(recipient="me").press("Send me a test").text
    assert (
        "The test was sent to me@example.org"
        in page.fill(recipient="me@example.org").press("Send me a test").text
    )
    assert mail.outbox[0].body == page.page.pre.text
    page.fill(recipient="06 12 34 56 78").press("Send me a test")
    assert "#id=XXXXXXXXXX" in texts.pop()[1]
    assert "Scheduled for Monday 16 March 2026 at 10:05" in page.press(SEND).text
    assert recipients() == ["me"]
    site.clock.shift(300)
    send_due()
    link = re.search(r"https://\S+#\S+", site.mails_to(ANNA["email"])[0].body)[0]
    assert link == f"{site.url}/sign-in/#id={ANNA['identifier']}"
    assert not Stranger(site).visit(link).is_signed_in()
    assert (recipients(), texts) == (["anna", "hugo", "lina", "paul"], [])
    assert "Sent 4" in page.visit(LIST).text
    page.follow("Write the invitation").press(SEND)
    assert recipients() == []


@pytest.mark.e2e
def test_personal_link_fills_in_the_identifier_and_leaves_the_address_bar(served, browser) -> None:
    page = browser.new_context(**LARGE).new_page()
    page.goto(f"{served.url}/sign-in/#id={ANNA['identifier']}")
    page.wait_for_url(f"{served.url}/sign-in/")
    assert page.get_by_label("Voter ID").input_value() == ANNA["identifier"]
    assert page.evaluate("document.activeElement.name") == "number"


def test_organisers_text_stays_text_in_headers_bodies_pages_and_letters(start_site) -> None:
    from voting_site.mailings import individual

    site = start_site(ORGANISER='Club "É", <boss@example.com>')
    subject = f"{MARKUP}\r\nBcc: spy@example.com =?utf-8?q?=0A?="
    page = writing(site, "invitation", subject=subject, text=f"{MARKUP}\n.\nTo: x</textarea></pre>")
    page.press("Only save the text").follow("Write the invitation")
    assert (MARKUP in page.page.pre.text, page.page.select("main b"), recipients()) == (True, [], [])
    page.press(SEND)
    send_due()
    received = message_from_bytes(mail.outbox[0].message().as_bytes(), policy=policy.default)
    assert received["Subject"].strip() == f"[Test] {MARKUP} Bcc: spy@example.com = ?utf-8?q?=0A?="
    assert (received["Bcc"], received.get_content_type()) == (None, "text/plain")
    (sender,) = received["From"].addresses
    assert (sender.display_name, sender.domain) == ('Club "É", <boss@example.com>', "vote.example.org")
    assert f"{MARKUP}\n.\nTo: x</textarea></pre>" in received.get_content()
    (letter,) = pypdfium2.PdfDocument(individual.letters_of(individual.letter_accounts(everybody=True)[:1]))
    assert MARKUP in letter.get_textpage().get_text_bounded()


@pytest.mark.e2e
def test_reminder_goes_to_those_who_have_not_voted_when_its_turn_comes(site) -> None:
    from voting_site.mailings.scheduling import start_due_mailings
    from voting_site.outbox.models import Message

    site_stages.cast(site.election, LINA["voter"], "cspm-3")
    page = writing(site, "reminder").press(SEND)
    with patch("voting_site.outbox.queue.wake_sender"):
        start_due_mailings()
    assert list(Message.objects.values_list("account", "provider")) == [(None, "")] * 4
    for voter, contest in ((ANNA, "cspm-1"), (ANNA, "csn"), (PAUL, "csn")):
        site_stages.cast(site.election, voter["voter"], contest)
    send_due()
    assert "#id=" not in mail.outbox[0].body  # their identifiers came another way
    assert recipients() == ["hugo", "paul"]
    assert "Voters concerned: 2" in page.visit(LIST).text
    assert "at least an hour from that one" in page.follow("Write a reminder").press(SEND).text


@pytest.mark.e2e
def test_reminder_that_bounces_shows_no_voter_and_leaves_no_trace_after_a_day(site, caplog) -> None:
    from django.contrib.auth.models import User

    from voting_site.outbox.models import Message
    from voting_site.sending.dispatcher import Dispatcher

    page, helper = writing(site, "invitation").press(SEND), officer(site, "helper")
    recipients()
    User.objects.filter(username=PAUL["voter"]).update(is_active=False)

    def traces() -> tuple:
        return (
            helper.visit("/help-desk/identifiers/").text,
            page.visit("/bureau/").text,
            list(Message.objects.exclude(mailing__kind="reminder").values()),
        )

    before = traces()
    page.visit(f"{LIST}reminder/").press(SEND)
    with refusing(HUGO["email"]):
        assert recipients() == ["anna", "lina"]
    assert (traces(), [record for record in caplog.records if record.name == "voting_site"]) == (before, [])
    assert "Voters concerned: 4" in page.visit(LIST).text
    assert "did not confirm" not in page.text
    kept = Message.objects.filter(mailing__kind="reminder")
    assert list(kept.values_list("account", "provider")) == [(None, "")] * 2
    site.clock.shift(24 * 3600 + 1)
    Dispatcher("email", at_once).tidy()
    assert list(Message.objects.values()) == before[2]


@pytest.mark.e2e
def test_reminder_to_everybody_is_queued_once_despite_an_interruption(site, monkeypatch) -> None:
    from voting_site.mailings import scheduling

    site_stages.cast(site.election, LINA["voter"], "cspm-3")
    writing(site, "reminder", to_everybody="1").press(SEND)
    monkeypatch.setattr("voting_site.batches.BATCH_SIZE", 3)
    with (
        patch("voting_site.outbox.queue.wake_sender", side_effect=KeyboardInterrupt),
        pytest.raises(KeyboardInterrupt),
    ):
        scheduling.start_due_mailings()
    assert recipients() == ["anna", "hugo", "lina", "paul"]


@pytest.mark.e2e
def test_only_the_latest_of_two_overdue_reminders_is_sent(site) -> None:
    with patch("voting_site.mailings.control.LEAST_APART", timedelta()):
        for subject in ("First", "Second"):
            writing(site, "reminder", subject=subject).press(SEND)
    send_due()
    assert [message.subject for message in mail.outbox] == ["[Test] Second"] * 4


def test_reminder_needs_a_date_within_the_vote_and_can_be_cancelled(start_site) -> None:
    site = start_site("sealed")
    page = writing(site, "reminder", text="Kept")
    for start, words in (
        ("", "after the vote opens"),
        ("2026-03-17T11:00", "before the vote closes"),
        ("2026-03-01T10:00", "already passed"),
        ("0001-01-01T00:00", "Enter a day"),
    ):
        assert words in page.fill(start=start).press(SEND).text
    assert "Kept" in page.field("text").text
    assert "40 lines" in page.fill(text="a\n" * 41, start="2026-03-17T10:30").press(SEND).text
    assert "Cancelled" in page.fill(text="").press(SEND).press("Stop sending").text


@pytest.mark.e2e
def test_reminder_is_not_sent_after_the_closing_and_results_wait_for_the_count(start_site) -> None:
    site = start_site("voted")
    assert "Waiting for the results" in writing(site, "results").press(SEND).text
    assert recipients() == []
    assert writing(site, "results", text="Corrected").press(SEND).text.count("Waiting for the results") == 1
    assert "Corrected" in writing(site, "results").field("text").text
    writing(site, "reminder").press(SEND)
    site_stages.count(site.folder)
    send_due()
    assert [f"{site.url}/results/" in message.body for message in mail.outbox] == [True] * 4


def test_office_sees_why_sending_stopped_and_repeats_only_unconfirmed_invitations(site) -> None:
    page = writing(site, "invitation").press(SEND)
    with refusing(ANNA["email"], error=SMTPAuthenticationError(535, b"5.7.3 No")):
        assert recipients() == []
    assert "(535 5.7.3), so sending has stopped" in page.visit(LIST).text
    page.press("Try again now")
    with refusing(PAUL["email"], error=TimeoutError()), refusing(HUGO["email"]):
        assert recipients() == ["anna", "lina"]
    site.clock.shift(60)
    assert "Bounced 1 Unknown whether sent 1 Sent 2" in page.visit(LIST).text
    page.press("Try those again")
    assert recipients() == ["paul"]
    page.press("Send again to the addresses that bounced")
    assert recipients() == ["hugo"]


def test_reminder_is_tried_again_only_for_who_did_not_get_it(site) -> None:
    page = writing(site, "reminder", to_everybody="1").press(SEND)
    with refusing(HUGO["email"]):
        assert recipients() == ["anna", "lina", "paul"]
    page.visit(LIST).press("Try again for any who did not get it")
    assert recipients() == ["hugo"]


@pytest.mark.e2e
def test_retries_for_one_address_do_not_show_in_a_reminders_status(site) -> None:
    page = writing(site, "reminder").press(SEND)
    with refusing(LINA["email"], error=Deferred("450 4.1.2")):
        recipients()
    assert "Voters concerned: 4" in (shown := page.visit(LIST).text)
    assert "Stop sending" not in shown
    site_stages.cast(site.election, LINA["voter"], "cspm-3")
    site.clock.shift(2)
    assert (recipients(), page.visit(LIST).text) == ([], shown)


def test_invitation_that_is_still_refused_is_shown_and_fails_at_the_closing(site) -> None:
    page = writing(site, "invitation").press(SEND)
    with patch("voting_site.mailings.wording.routes_for", side_effect=OSError):
        assert (recipients(), "could not write some messages" in page.visit(LIST).text) == ([], True)
    with refusing(LINA["email"], error=Deferred("450 4.1.2")):
        for _ in range(4):
            site.clock.shift(30)
            send_due()
    assert "still being tried 1 Sent 3" in page.visit(LIST).text
    site.clock.move_to(site_stages.CLOSES)
    send_due()
    assert "Could not be sent 1 Sent 3" in officer(site, "member").visit(LIST).text


def test_extension_is_not_news_again_when_one_of_its_elections_closes(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    start_django()
    from voting_site.mailings import scheduling

    def extended(digest: bytes) -> Mock:
        act = Mock(change=Mock(spec=scheduling.HoursChange), **{"digest.return_value": digest})
        return Mock(public=Mock(amendments=[act]), phase="open", closed_early=None)

    first, second = extended(b"1"), extended(b"2")
    monkeypatch.setattr(scheduling, "served_elections", lambda: [first, second])
    monkeypatch.setattr(scheduling, "vote_status_of", lambda served: served)
    told = scheduling.last_extension()
    first.phase = "closed"
    assert scheduling.last_extension() == told != ""
    second.phase = "closed"
    assert scheduling.last_extension() == ""
