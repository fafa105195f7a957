# SPDX-License-Identifier: GPL-3.0-or-later
"""The outbox: order, pace, limits, failures and what it stores. Real sockets and kills are in test_outbox_served.py."""

from __future__ import annotations

import re
from concurrent.futures import Future
from smtplib import SMTPAuthenticationError, SMTPDataError
from unittest.mock import Mock

import pytest
import time_machine
from django.core import mail
from django.test import override_settings

from support.django_in_process import start_django
from support.outbox import drain, refusing
from support.site_browser import PEOPLE
from support.site_client import Stranger, officer
from support.text_gateways import gateway_in_process
from voting_site.providers.outcomes import Deferred, Limits, NotAuthorised, OutcomeUnknown, Unavailable

start_django()

from voting_site.outbox import channels, queue, status  # noqa: E402
from voting_site.outbox.content import Content, Route  # noqa: E402
from voting_site.outbox.models import Message, Priority  # noqa: E402
from voting_site.sending.dispatcher import Dispatcher  # noqa: E402

ANNA = PEOPLE["anna"]


@pytest.fixture
def clock(django_alone):
    with time_machine.travel(1_900_000_800, tick=False) as clock:
        yield clock


def put(name: str, priority: int = Priority.BULK, **fields: object) -> str:
    content = Content([Route("email", [f"{name}@example.org"], "the secret text", name)]).encrypt()
    return Message.objects.create(channel="email", priority=priority, content=content, **fields).reference


def sent() -> list[str]:
    drain()
    return [message.subject for message in mail.outbox]


def failing(monkeypatch, error) -> Mock:
    monkeypatch.setattr(mail.EmailMessage, "send", sending := Mock(side_effect=error))
    return sending


class Stalling:
    """Stands in for the threads: jobs start, and never end."""

    def __init__(self) -> None:
        self.started, self.now = [], 0.0
        self.dispatcher = Dispatcher("email", self._submit, lambda: self.now)

    def _submit(self, job) -> Future:
        self.started.append(job.args[0].priority)
        return Future()

    def at(self, now: float) -> list[int]:
        self.now = now
        while self.dispatcher.step() == 0:
            pass
        return self.started


def test_codes_leave_before_notices_and_notices_before_bulk(clock) -> None:
    for name, priority in (
        ("a", Priority.BULK),
        ("b", Priority.NOTICE),
        ("c", Priority.CODE),
        ("d", Priority.CODE),
    ):
        put(name, priority)
    assert sent() == ["c", "d", "b", "a"]


def test_queued_message_is_encrypted_and_erased_once_sent(clock, tmp_path) -> None:
    from django.db import connection

    put("untracked")
    put("tracked", is_tracked=True)
    ciphertexts = [text.encode() for text in Message.objects.values_list("content", flat=True)]

    def stored() -> bytes:
        connection.close()
        return b"".join(file.read_bytes() for file in tmp_path.glob("site.db*"))

    assert [part in stored() for part in (*ciphertexts, b"secret text", b"@example")] == [
        True,
        True,
        False,
        False,
    ]
    assert len(sent()) == 2
    assert list(Message.objects.values_list("state", "content")) == [("sent", "")]
    assert not any(part in stored() for part in ciphertexts)


def test_stalled_bulk_leaves_a_connection_for_codes_and_no_more_are_opened(clock) -> None:
    site = Stalling()
    for name in "abcd":
        put(name)
    assert site.at(0) == [Priority.BULK] * 2
    for name in "ef":
        put(name, Priority.CODE)
    assert site.at(100) == [Priority.BULK, Priority.BULK, Priority.CODE]


def test_messages_are_paced_from_the_start_of_a_new_sender(clock) -> None:
    for name in "abc":
        put(name, Priority.CODE)
    with override_settings(EMAIL_PER_MINUTE=30):
        site = Stalling()
        assert [len(site.at(second)) for second in (0, 2, 2.3, 4.4, 4.6)] == [0, 0, 1, 1, 2]


@pytest.mark.parametrize("rate", [2, 3, 10, 30, 3000])
def test_a_minute_holds_no_more_than_the_rate_even_if_every_connection_stalled(clock, rate: int) -> None:
    with override_settings(EMAIL_PER_MINUTE=rate, EMAIL_CONNECTIONS=16):
        limits: Limits = channels.limits_of("email")
    assert 60 // channels.interval(limits) + 1 + limits.connections <= rate


def test_emails_are_printed_one_at_a_time(clock) -> None:
    with override_settings(EMAIL_BACKEND="django.core.mail.backends.console.EmailBackend"):
        assert channels.limits_of("email").connections == 1


def test_bulk_leaves_part_of_the_daily_limit_to_codes(clock) -> None:
    with override_settings(EMAIL_PER_DAY=10, EMAIL_CONNECTIONS=1):
        for _ in range(8):
            put("bulk")
        assert len(sent()) == 6
        assert "mailings wait" in next(status.problems())
        for _ in range(5):
            put("code", Priority.CODE)
        assert sent()[6:] == ["code"] * 4
        clock.shift(24 * 3600)
        assert len(sent()) == 10
        clock.shift(3600)
        assert sent()[10:] == ["code", "bulk", "bulk"]


@pytest.mark.e2e
def test_provider_that_is_down_is_tried_less_and_less_often(clock, monkeypatch) -> None:
    for name in "abc":
        put(name)
    sending, calls = failing(monkeypatch, Unavailable("421")), []
    for _ in range(8):
        drain()
        calls.append(sending.call_count)
        clock.shift(1)
    assert calls == [1, 2, 2, 3, 3, 3, 3, 4]
    monkeypatch.undo()
    clock.shift(8)
    assert (sorted(sent()), list(status.problems())) == (["a", "b", "c"], [])


@pytest.mark.e2e
def test_deferred_recipient_delays_nobody_and_is_given_up_at_last(clock, monkeypatch) -> None:
    first, second = (put(name, is_tracked=True) for name in "ab")
    sending = failing(monkeypatch, [Deferred("450"), 1, *[Deferred("450")] * 99])
    drain()
    assert [*map(queue.state_of, (first, second))] == ["queued", "sent"]
    for _ in range(18):
        clock.shift(3600)
        drain()
    assert (queue.state_of(first), sending.call_count) == ("failed", 18)


def test_refused_password_stops_sending_until_the_settings_change(clock, monkeypatch) -> None:
    for name in "abc":
        put(name)
    sending = failing(monkeypatch, SMTPAuthenticationError(535, b"5.7.3 No"))
    for _ in range(3):
        drain()
        clock.shift(3600)
    assert sending.call_count == 1
    assert "refuses the site’s account (535 5.7.3)" in next(status.problems())
    monkeypatch.undo()
    with override_settings(EMAIL_HOST_PASSWORD="corrected"):
        assert sorted(sent()) == ["a", "b", "c"]


@pytest.mark.parametrize(
    ("priority", "attempts"), [(Priority.BULK, 1), (Priority.NOTICE, 1), (Priority.CODE, 2)]
)
def test_only_a_code_is_repeated_when_its_outcome_is_unknown(clock, monkeypatch, priority, attempts) -> None:
    reference, sending = (
        put("a", priority, is_tracked=True),
        failing(monkeypatch, [OutcomeUnknown(status) for status in ("502", "504") * 4]),
    )
    for _ in range(4):
        drain()
        clock.shift(60)
    assert (queue.state_of(reference), sending.call_count) == ("unknown", attempts)


@pytest.mark.e2e
@pytest.mark.parametrize("error", [NotAuthorised("550 5.7.1"), Unavailable("552 5.2.2")])
def test_one_recipient_halts_the_channel_only_once(clock, error) -> None:
    put("bad")
    with refusing("bad@example.org", error=error):
        drain()
        for count in (1, 2, 3):
            clock.shift(10)
            put("code", Priority.CODE)
            assert (sent(), list(status.problems())) == (["code"] * count, [])


def test_oversized_email_fails_alone_and_blames_no_address(clock) -> None:
    reference = put("big", is_tracked=True)
    with refusing("big@example.org", error=SMTPDataError(552, b"5.3.4 Message size exceeds fixed limit")):
        drain()
        put("code", Priority.CODE)
        assert (sent(), queue.state_of(reference)) == (["code"], "failed")


@pytest.mark.parametrize("error", [KeyError(), SMTPDataError(550, b"Some limit was exceeded")])
def test_lone_message_that_keeps_failing_stops_pausing_the_channel(clock, error) -> None:
    put("bad")
    with refusing("bad@example.org", error=error):
        for _ in range(3):
            clock.shift(2)
            drain()
        put("code", Priority.CODE)
        assert sent() == ["code"]
    clock.shift(60)
    assert sent() == ["code", "bad"]


def test_message_that_a_dead_process_was_sending_becomes_unknown(clock) -> None:
    reference = put("a", state="sending", is_tracked=True)
    put("b")
    assert (sent(), queue.state_of(reference)) == (["b"], "unknown")


def test_message_from_before_a_new_secret_fails_without_blocking_others(clock) -> None:
    reference = put("a", is_tracked=True)
    with override_settings(SECRET_KEY="another"):
        put("b")
        assert (sent(), queue.state_of(reference)) == (["b"], "failed")


@pytest.mark.e2e
def test_code_that_waited_works_for_fifteen_minutes_after_it_leaves(start_site, monkeypatch) -> None:
    site = start_site(SEND_TEXT="none")
    anna = Stranger(site)
    failing(monkeypatch, ConnectionRefusedError)
    anna.ask(ANNA["identifier"], ANNA["number"])
    monkeypatch.undo()
    site.clock.shift(600)
    drain()
    site.clock.shift(890)
    assert "could not be sent" not in anna.visit("/sign-in/code/").text
    assert anna.enters(re.search(r"\d{8}", mail.outbox[0].body)[0])


@pytest.mark.e2e
def test_refused_code_does_not_count_against_the_rate_limit(start_site, monkeypatch) -> None:
    monkeypatch.setattr("voting_site.sign_in.views.MAX_CODES", 1)
    anna = Stranger(start_site(SEND_TEXT="none"))
    with refusing(ANNA["email"]):
        anna.ask(ANNA["identifier"], ANNA["number"])
    anna.ask(ANNA["identifier"], ANNA["number"])
    assert re.search(r"\d{8}", mail.outbox[0].body)  # not the long code


def test_code_page_tells_the_wait_whether_or_not_the_voter_exists(start_site, monkeypatch) -> None:
    site = start_site(SEND_TEXT="none", EMAIL_PER_MINUTE="3")
    monkeypatch.setattr(queue, "wake_sender", Mock())
    for name in "abc":
        put(name, Priority.CODE)
    assert "may take about 3 minutes" in Stranger(site).ask("NOBODY", ANNA["number"]).text
    assert "now waits for about 3 minutes" in officer(site, "member").text
    monkeypatch.undo()


@pytest.mark.parametrize("name", ["brevo", "twilio"])
def test_code_that_the_gateway_reports_as_lost_is_followed_by_an_email(start_site, monkeypatch, name) -> None:
    with gateway_in_process(name) as gateway:
        site = start_site(**gateway.environment, TEXT_PER_MINUTE="0")
        anna, helper = Stranger(site), officer(site, "helper")
        anna.ask(ANNA["identifier"], ANNA["number"])
        (text,) = gateway.accepted
        body, headers = gateway.report(text, delivered=False)
        for content, answer in ((b"{", 400), (body, 204), (body, 204)):
            assert (
                Stranger(site).http.post(text.report_url, content=content, headers=headers).status_code
                == answer
            )
        assert "did not reach your phone" in anna.visit("/sign-in/code/?news").text
        anna.ask(ANNA["identifier"], ANNA["number"])
        assert anna.enters(re.search(r"\d{8}", mail.outbox[0].body)[0])
    assert (
        "by country" not in helper.visit("/help-desk/identifiers/").text
    )  # among four, it shows who signed in
    monkeypatch.setattr("voting_site.office.voter_list.SMALLEST_COUNTRY", 4)
    assert "+33 Delivered (0) · Bounced (1)" in helper.visit("/help-desk/identifiers/").text
