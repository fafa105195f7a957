# SPDX-License-Identifier: GPL-3.0-or-later
"""Which emails are bounces, and whose fault they report. The messages are written in each server's form."""

from __future__ import annotations

import base64
from pathlib import Path

import pytest

from support.scripted_mail import bounce
from voting_site.providers import bounces
from voting_site.providers.outcomes import Report

REFERENCE = "3e" * 16
OURS = f"<{REFERENCE}.evote@example.org>"
ORIGINAL = f"Message-ID: {OURS}\nSubject: Vote\n\nThe vote is delayed. Look in your spam folder, or call 550 5.7.1.\n"
DAEMON = "From: MAILER-DAEMON@example.net\n"
PERSON = f"From: a@example.net\nIn-Reply-To: {OURS}\n"
AWAY = f"{PERSON}Return-Path: <>\nAuto-Submitted: auto-replied\n"


def email(headers: str, subject: str, text: str) -> bytes:
    return f"{headers}Subject: {subject}\n\n{text}\n\n{ORIGINAL}".replace("\n", "\r\n").encode()


def sample(name: str) -> bytes:
    return (Path(__file__).parent / "bounces" / f"bounce-{name}.eml").read_bytes()


def exim(reason: str) -> bytes:
    return email(
        f"{DAEMON}X-Failed-Recipients: a@example.net\n",
        "Mail delivery failed: returning message to sender",
        "A message that you sent could not be delivered to one or more of its\nrecipients. This is a permanent "
        f"error. The following address(es) failed:\n\n  a@example.net\n    host mx.example.net [5.7.1.9]\n    {reason}",
    )


FAILURES = {
    "plain": (sample("plain-text-with-failed-recipients"), "5.1.1"),
    "attached": (sample("original-attached-no-status-part"), "5.1.1"),
    "exim": (exim("Unrouteable address"), ""),
    "qmail": (
        email(
            DAEMON,
            "failure notice",
            "Hi. This is the qmail-send program at example.net.\nI'm afraid I wasn't able to deliver your message to the "
            "following addresses.\nThis is a permanent error; I've given up.\n\n"
            "<a@example.net>:\nSorry, no mailbox here by that name. (#5.1.1)",
        ),
        "5.1.1",
    ),
    "postfix": (
        email(
            DAEMON,
            "Undelivered Mail Returned to Sender",
            "I'm sorry to have to inform you that your message could not\nbe delivered to one or more recipients.\n\n"
            "<a@example.net>: host mx said: 550 5.1.1 User unknown in relay recipient table",
        ),
        "5.1.1",
    ),
    "exchange": (
        email(
            "From: System Administrator <admin@example.net>\n",
            "Undeliverable: Vote delayed",
            "Delivery has failed to these recipients or groups:\n\na@example.net\n"
            "Remote Server returned '550 5.1.10 RESOLVER.ADR.RecipientNotFound'",
        ),
        "5.1.10",
    ),
    "exchange-html": (
        b"From: postmaster@example.net\nContent-Type: text/html\nContent-Transfer-Encoding: base64\n\n"
        + base64.encodebytes(f"<p>550 5.4.1 Access denied</p>Message-ID: &lt;{OURS[1:-1]}&gt;".encode()),
        "5.4.1",
    ),
    "gmail": (
        email(
            "From: mailer-daemon@googlemail.com\n",
            "Delivery Status Notification (Failure)",
            "Delivery to the following recipient failed permanently:\n\n  a@example.net\n\n"
            "550-5.1.1 The email account that you tried to reach does not exist.",
        ),
        "5.1.1",
    ),
    "yahoo": (
        email(
            "From: MAILER-DAEMON@yahoo.com\n",
            "Failure Notice",
            "Sorry, we were unable to deliver your message to the following address.\n\n<a@example.net>:\n"
            "554: delivery error: dd This user doesn't have a yahoo.com account",
        ),
        "554",
    ),
    "smail": (
        email(
            DAEMON,
            "Notice",
            "|--- Failed addresses follow: ---|\n a@example.net ... unknown host\n|--- Message text follows: ---|",
        ),
        "",
    ),
}
OTHERS = {
    "plain": sample("only-a-delay-must-stay-ignored"),
    "exim": email(DAEMON, "Warning: message 1a delayed 24 hours", "It has not yet been delivered."),
    "postfix": email(DAEMON, "Delayed Mail (still being retried)", "It could not be delivered for 4 hours."),
    "exchange": email(DAEMON, "=?utf-8?q?Remise_retard=C3=A9e?= : Vote", "400 4.4.7"),
    "gmail": email(
        DAEMON, "Notification", "Gmail will retry. You'll be notified if the delivery fails permanently."
    ),
    "delivered": bounce(OURS, "delivered"),
    "away": email(AWAY, "Re: Vote", "You cannot reach me until Monday. Call 550 12 34."),
    "unreachable": email(AWAY, "I am not reachable this week", "Back on Monday."),
    "retrying": email(DAEMON, "Delayed Mail", "It will be retried for 5 days before giving up."),
    "postmaster-away": email(
        "From: postmaster@example.net\n", "Réponse automatique : Vote", "Poste 550 ou 551."
    ),
    "reply": email(PERSON, "Re: Vote", "My colleague's was not delivered: 550 5.1.1"),
}


@pytest.mark.parametrize("name", FAILURES)
def test_bounce_without_a_status_part_is_recognised(name: str) -> None:
    data, status = FAILURES[name]
    expected = Report(REFERENCE, delivered=False, status=status, blames_address=status.startswith("5.1."))
    assert bounces.examine(data).report == expected


@pytest.mark.parametrize("name", OTHERS)
def test_delay_or_reply_is_neither_a_bounce_nor_counted(name: str) -> None:
    assert bounces.examine(OTHERS[name]).report is None


@pytest.mark.parametrize(
    ("reason", "blames_address"),
    [
        ("5.1.1 Spam or not, there is nobody here", True),
        ("5.1.2 Host not found", True),
        ("5.1.10 Null MX", True),
        ("5.1.0 Unknown address error", False),
        ("5.1.7 Bad syntax", False),
        ("5.1.8 Access denied", False),
        ("4.1.1 Unverified address", False),
        ("5.2.0 Mail rejete. ofr_506 [506]", False),
        ("5.0.0 This account has reached its limit, and the mail was not sent.", False),
        ("5.4.316 Message expired, connection refused", False),
        ("5.0.0 554 Transaction failed", False),
        ("5.2.2 Mailbox size limit exceeded", False),
        ("5.7.1 No such user", False),
        ("5.4.4 Host not found", False),
        ("5.3.4 Too big", False),
        ("5.7.26 Not accepted", False),
        ("5.1.1 Sender address rejected: User unknown", False),
        ("5.0.0 Listed at a blocklist", False),
        ("4.4.1 Connection timed out", False),
    ],
)
def test_bounce_blames_the_address_only_on_the_evidence_of_its_status(
    reason: str, blames_address: bool
) -> None:
    for data in (exim(reason), bounce(OURS).replace(b"5.1.1", reason.encode())):
        report = bounces.examine(data).report
        assert (report.delivered, report.blames_address) == (False, blames_address)


def test_only_a_machines_answer_to_a_reminder_is_deleted() -> None:
    own = f"Auto-Submitted: auto-generated\n{ORIGINAL}".encode()
    for data, is_unwanted in (
        (exim(""), True),
        (FAILURES["exchange"][0], True),
        (OTHERS["away"], True),
        (OTHERS["reply"], False),
        (own, False),
    ):
        mail = bounces.examine(data.replace(b".evote@", b".evote-unreported@"))
        assert (mail.report, mail.is_unwanted) == (None, is_unwanted)
