# SPDX-License-Identifier: GPL-3.0-or-later
"""Email: the meaning of each failure, headers, TLS, signing in, limits and bounces."""

from __future__ import annotations

import base64
import imaplib
import time
from collections.abc import Iterator
from email import message_from_string, policy
from email.utils import formataddr
from random import Random
from smtplib import SMTPServerDisconnected
from unittest.mock import patch

import pytest
import time_machine
from django.core import mail

from fuzz.mutators import change
from support.provider_settings import provider_site
from support.scripted_mail import ScriptedSmtp, bounce, scripted_imap, scripted_smtp
from support.text_gateways import http_answer
from voting_site.command.provider_readiness_check import provider_advice, provider_problems
from voting_site.outbox.bounces import read_bounces
from voting_site.outbox.mail import MailConnection, mail_fingerprint, mail_limits
from voting_site.providers.bounces import NOT_UNDERSTOOD, examine
from voting_site.providers.oauth import uses_oauth
from voting_site.providers.outcomes import (
    Deferred,
    Limits,
    MessageRefused,
    NotAuthorised,
    OutcomeUnknown,
    Rejected,
    Report,
    Unavailable,
)

REFERENCE = "0123456789abcdef" * 2
OURS, UNREPORTED = (f"<{REFERENCE}.{mark}@vote.example.org>" for mark in ("evote", "evote-unreported"))
ACCOUNT = {"EMAIL_HOST": "smtp.example.org", "EMAIL_USER": "vote", "EMAIL_PASSWORD": "Été"}
OAUTH = ACCOUNT | {f"EMAIL_OAUTH_{name}": "x" for name in ("CLIENT", "SECRET", "TENANT", "REFRESH_TOKEN")}
OAUTH |= {"EMAIL_OAUTH_URL": "http://127.0.0.1:0/"}


@pytest.fixture(autouse=True)
def smtp() -> Iterator[ScriptedSmtp]:
    with provider_site(**ACCOUNT), scripted_smtp() as server:
        yield server


def send(connection: MailConnection | None = None, *, wants_report: bool = True, **fields: object) -> None:
    message = mail.EmailMessage(**{"subject": "Subject", "body": "Text", "to": ["a@example.org"]} | fields)
    (connection or MailConnection()).send(message, REFERENCE, wants_report=wants_report)


@pytest.mark.parametrize(
    ("stage", "answer", "error"),
    [
        *(
            (stage, "", Unavailable)
            for stage in ("GREETING", "EHLO", "STARTTLS", "AUTH", "MAIL", "RCPT", "DATA")
        ),
        *(
            (stage, "421 4.3.0 Closing", Unavailable)
            for stage in ("GREETING", "AUTH", "MAIL", "RCPT", "MESSAGE")
        ),
        ("STARTTLS", "454 4.7.0 Not now", Unavailable),
        ("AUTH", "535 5.7.139 Basic authentication is disabled", NotAuthorised),
        ("AUTH", "454 4.7.0 Try later", Unavailable),
        ("MAIL", "553 5.7.1 Not yours", NotAuthorised),
        ("MAIL", "550 5.4.5 Daily sending quota exceeded", Unavailable),
        ("RCPT", "450 4.2.0 Greylisted", Deferred),
        ("RCPT", "452 4.2.2 The account is over quota", Deferred),
        ("RCPT", "450 4.7.1 Too much mail from you", Unavailable),
        ("RCPT", "550 5.1.1 <sender@example.org>: User unknown in relay recipient table", Rejected),
        ("RCPT", "550 No such user rate.limit@example.org", MessageRefused),
        ("RCPT", "550 Mail rejete. ofr_506", MessageRefused),
        ("RCPT", "554 5.7.1 Relay access denied", Deferred),
        ("RCPT", "550 relay not permitted", MessageRefused),
        ("RCPT", "550 Authentication required", NotAuthorised),
        ("RCPT", "550 5.1.0 Sender address rejected: User unknown", NotAuthorised),
        ("RCPT", "552 5.2.2 Quota exceeded", MessageRefused),
        ("RCPT", "550 Quota exceeded", Unavailable),
        ("MESSAGE", "432 4.3.2 Concurrent connections limit exceeded", Unavailable),
        (
            "MESSAGE",
            "554 5.2.2 mailbox full; STOREDRV.Submission.Exception:QuotaExceededException",
            Unavailable,
        ),
        ("MESSAGE", "554 5.2.252 SendAsDenied", NotAuthorised),
        ("RCPT", "550 5.2.1 Account suspended", MessageRefused),
        ("MESSAGE", "552 5.2.2 Quota exceeded", Deferred),
        ("MESSAGE", "552 Message exceeds maximum limit", MessageRefused),
        *(
            (stage, "552 5.3.4 Message size exceeds fixed limit", MessageRefused)
            for stage in ("MAIL", "RCPT", "MESSAGE")
        ),
        ("MESSAGE", "552 5.2.3 Your message exceeded Google's message size limits", MessageRefused),
        ("RCPT", "550 Message too large", MessageRefused),
        ("MESSAGE", "550 Line length limit exceeded", MessageRefused),
        ("MESSAGE", "554 Too many hops", MessageRefused),
        ("MESSAGE", "552 5.2.2 Mailbox over quota", Deferred),
        ("RCPT", "550 SPF check failed", MessageRefused),
        ("RCPT", "550 Invalid HELO name", MessageRefused),
        ("MESSAGE", "550 Looks like spam", Deferred),
        ("MESSAGE", "", OutcomeUnknown),
        ("MESSAGE", "nonsense", OutcomeUnknown),
    ],
)
def test_failure_is_classified_by_stage(smtp: ScriptedSmtp, stage: str, answer: str, error: type) -> None:
    smtp.answers[stage], connection = answer, MailConnection()
    with pytest.raises(error, match=r"^([0-9. ]+|no connection|no answer)$"):
        send(connection)
    assert smtp.verbs.count("MESSAGE") == (stage == "MESSAGE")
    assert smtp.verbs.count("AUTH") <= 1
    send(connection)


@pytest.mark.parametrize("ending", ["", "421 4.4.2 Idle for too long"])
def test_connection_is_kept_until_the_server_ends_it(smtp: ScriptedSmtp, ending: str) -> None:
    send(connection := MailConnection())
    send(connection)
    assert {stage: wait for stage, wait in smtp.waits.items() if wait != 10} == {"MESSAGE": 120}
    smtp.answers["MAIL"] = ending
    send(connection)
    assert (smtp.connect.call_count, smtp.verbs.count("MESSAGE")) == (2, 3)


def test_changed_password_changes_fingerprint_and_connection(smtp: ScriptedSmtp) -> None:
    send(connection := MailConnection())
    before = mail_fingerprint()
    with provider_site(**ACCOUNT | {"EMAIL_PASSWORD": "Hiver"}):
        assert mail_fingerprint() != before
        send(connection)
    assert base64.b64decode(smtp.last["AUTH"].split()[1]) == b"\0vote\0Hiver"


@pytest.mark.parametrize(
    "name", ["", 'Dojo, "<b>" {{ x }}', "Comité d’établissement " * 3 + "Nord", "A\r\nBcc: b@example.org"]
)
def test_headers_name_organiser_and_reference(smtp: ScriptedSmtp, name: str) -> None:
    send(from_email=formataddr((name, "other@example.org")), subject="One\nBcc: b@example.org")
    message = message_from_string(smtp.last["MESSAGE"], policy=policy.default)
    (sender,) = message["From"].addresses
    assert (sender.display_name, sender.addr_spec) == (
        " ".join(name.split()) or "Club",
        "vote@vote.example.org",
    )
    assert (message["Message-ID"], message["Auto-Submitted"], message["Bcc"]) == (
        OURS,
        "auto-generated",
        None,
    )
    assert smtp.last["MAIL"] == "FROM:<vote@vote.example.org> RET=HDRS"


def test_no_report_is_asked_for_a_reminder(smtp: ScriptedSmtp) -> None:
    send(wants_report=False)
    assert UNREPORTED in smtp.last["MESSAGE"]
    assert smtp.last["RCPT"].endswith(" NOTIFY=NEVER")
    smtp.offers.remove("DSN")
    send(wants_report=False, to=["a@été.example"])
    assert smtp.last["RCPT"] == "TO:<a@xn--t-9fab.example>"


@pytest.mark.parametrize("address", ["", "é@example.org", "a@example.org\r\nDATA", "a@..org"])
def test_impossible_address_is_rejected(address: str) -> None:
    with pytest.raises(Rejected):
        send(to=[address])


def test_plain_relay_works_with_a_warning_only_if_tls_is_made_optional(smtp: ScriptedSmtp) -> None:
    with provider_site(EMAIL_HOST="relay.example.org", EMAIL_TLS="optional"):
        smtp.answers["STARTTLS"] = "454 4.7.0 No certificate"
        send()
        assert "STARTTLS" in smtp.verbs
        assert "unencrypted" in "".join(provider_problems())
    smtp.offers.remove("STARTTLS")
    for changed in (ACCOUNT | {"EMAIL_TLS": "optional"}, {"EMAIL_HOST": "relay.example.org"}):
        with provider_site(**changed):
            assert not list(provider_problems())
            with pytest.raises(NotAuthorised):
                send()
    assert "AUTH" not in smtp.verbs


def test_login_mechanism_takes_accented_password_on_port_465(smtp: ScriptedSmtp) -> None:
    user, password = (base64.b64encode(text.encode()).decode().upper() for text in ("vote", "Été"))
    smtp.offers, smtp.answers = ["AUTH LOGIN"], {"AUTH": "334 ", user: "334 ", password: "235 OK"}
    with provider_site(**ACCOUNT, EMAIL_PORT="465"):
        send()
    assert smtp.verbs[:5] == ["EHLO", "AUTH", user, password, "MAIL"]


@pytest.mark.parametrize(
    ("provider", "grant"), [("microsoft", "client_credentials"), ("google", "refresh_token")]
)
def test_oauth_token_is_kept_then_renewed(smtp: ScriptedSmtp, provider: str, grant: str) -> None:
    granted = http_answer(200, {"access_token": "abc", "expires_in": 3599})
    answers = [http_answer(500, {}), granted, http_answer(400, {"error": "invalid_grant"})]
    with (
        provider_site(**OAUTH, EMAIL_OAUTH=provider),
        patch("requests.Session.send", side_effect=answers) as post,
    ):
        with pytest.raises(Unavailable):
            send()
        send()
        send()
        assert not uses_oauth("elsewhere.example.org", "vote")
        with time_machine.travel(time.time() + 3500), pytest.raises(NotAuthorised, match="invalid_grant"):
            send()
    assert f"grant_type={grant}" in post.call_args.args[0].body
    assert base64.b64decode(smtp.last["AUTH"].removeprefix("XOAUTH2 ")) == b"user=vote\1auth=Bearer abc\1\1"


def test_another_backend_is_honoured() -> None:
    with (
        provider_site(EMAIL_BACKEND="django.core.mail.backends.locmem.EmailBackend"),
        patch.object(mail, "outbox", [], create=True),
    ):
        send()
        assert mail.outbox[0].from_email == "Club <vote@vote.example.org>"
        for effect, error in (
            (KeyError("a@b"), Unavailable),
            (SMTPServerDisconnected, OutcomeUnknown),
            ([0], Unavailable),
        ):
            with (
                patch.object(mail.EmailMessage, "send", side_effect=effect),
                pytest.raises(error, match=r"^[^@]+$"),
            ):
                send()


@pytest.mark.parametrize(
    ("changed", "limits"),
    [
        ({}, Limits(3)),
        ({"EMAIL_HOST": "SMTP.Office365.com"}, Limits(3, 30, 10_000)),
        ({"EMAIL_HOST": "smtp.gmail.com"}, Limits(3, 0, 2000)),
        ({"EMAIL_HOST": "smtp.gmail.com", "EMAIL_USER": "a@gmail.com"}, Limits(3, 0, 500)),
        ({"EMAIL_PROVIDER": "microsoft-365", "EMAIL_CONNECTIONS": "1", "EMAIL_PER_DAY": "0"}, Limits(1, 30)),
    ],
)
def test_limits_come_from_preset_unless_set(changed: dict[str, str], limits: Limits) -> None:
    with provider_site(**changed):
        assert mail_limits() == limits


def test_check_warns_of_copies_and_password_at_microsoft() -> None:
    with provider_site(**ACCOUNT, EMAIL_PROVIDER="microsoft-365"):
        assert not list(provider_problems())
        texts, copies, password = provider_advice()
    assert "SEND_TEXT is none" in texts
    assert "keeps sent emails" in copies
    assert "EMAIL_OAUTH" in password


def test_bounces_are_reported_once_and_those_of_reminders_deleted() -> None:
    assert not list(read_bounces())
    found = [
        bounce(OURS),
        bounce(OURS, "delayed"),
        bounce("<other@example.org>"),
        bounce(UNREPORTED, "delayed"),
    ]
    with provider_site(**ACCOUNT, BOUNCE_HOST="imap.example.org"), scripted_imap(found) as imap:
        next(interrupted := read_bounces())
        interrupted.close()
        assert list(read_bounces()) == [
            Report(REFERENCE, delivered=False, status="5.1.1", blames_address=True)
        ]
        changes = [
            call.args[:2] for call in imap.uid.call_args_list if call.args[0] not in ("SEARCH", "FETCH")
        ]
        assert changes == [("STORE", "1"), ("STORE", "4"), ("EXPUNGE", "4")]
        imap.uid.reset_mock()
        assert (list(read_bounces()), imap.uid.call_count) == ([], 1)
        for effect, error in ((imaplib.IMAP4.error, NotAuthorised), (imaplib.IMAP4.abort, Unavailable)):
            imap.authenticate.side_effect = effect
            with pytest.raises(error):
                list(read_bounces())


def failure_in(data: bytes) -> Report | None:
    report = examine(data).report
    return report if report and report.reference and report.status != NOT_UNDERSTOOD else None


def test_damaged_bounce_raises_nothing() -> None:
    whole = bounce(OURS, returned="message/rfc822")
    assert {failure_in(whole[:end] + b"\xff") for end in range(0, len(whole), 5)} == {
        None,
        Report(REFERENCE, delivered=False, status="5.1.1", blames_address=True),
    }
    assert not failure_in(b"Content-Type: message/rfc822\n\n" * 2000)


def test_fuzzed_bounce_gives_a_short_report_or_none() -> None:
    source, sample = Random(1), bounce(OURS)
    reports = [failure_in(change(change(sample, [sample], source), [sample], source)) for _ in range(500)]
    assert None in reports
    assert {(len(one.reference), one.delivered, len(one.status) < 8) for one in reports if one} == {
        (32, False, True)
    }
