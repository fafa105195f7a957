# SPDX-License-Identifier: GPL-3.0-or-later
"""Emailing the proof of voting: recipient validation, rate limit and mail server failures."""

from __future__ import annotations

from collections.abc import Callable
from unittest.mock import Mock

import pytest
from django.core import mail

from support.local_site import LocalSite
from support.site_browser import PEOPLE
from support.site_client import Stranger, signed_in, words

OTHER = "personnel@hopital.example"


@pytest.fixture
def anna(start_site: Callable[..., LocalSite], monkeypatch: pytest.MonkeyPatch) -> Stranger:
    site = start_site("voted")
    monkeypatch.setattr("voting_site.pages.attendance_proof_views.as_pdf", lambda _: b"%PDF")  # it is slow
    return signed_in(site, PEOPLE["anna"])


def send(voter: Stranger, recipient: str) -> str:
    return words(voter.post(f"/scrutins/{voter.site.place}/cspm-1/attendance/", recipient=recipient))


@pytest.mark.e2e
def test_proof_of_voting_email_to_other_addresses_is_limited_to_ten(anna: Stranger) -> None:
    send(anna, f" {OTHER} ")
    (sent,) = anna.site.mails_to(OTHER)
    assert sent.recipients() == [OTHER]
    assert f"{anna.site.url}/attendance/?proof=" in sent.body
    assert anna.visit("/scrutins/").field("Email address")["value"] == "anna@example.org"
    assert f"was sent to {OTHER}." in anna.fill(recipient=OTHER).press("Send the proof").text
    assert ["was sent" in send(anna, f"{n}@hopital.example") for n in range(9)] == [True] * 8 + [False]
    assert "was sent" in send(anna, "Anna@example.org")


def test_invalid_proof_of_voting_recipient_is_escaped_and_gets_no_email(anna: Stranger) -> None:
    before = len(mail.outbox)
    for typed in (
        "",
        "anna",
        f"{OTHER}, anna@example.org",
        f"{OTHER}\nBcc: anna@example.org",
        f"Anna <{OTHER}>",
        '"<b>"@hopital.example',
        "anna@localhost",
        f"{'a' * 250}@hopital.example",
    ):
        assert (
            "Nothing was sent." in anna.visit("/scrutins/").fill(recipient=typed).press("Send the proof").text
        )
        assert not anna.page.select("main b")
        assert anna.field("recipient")["value"] == typed[:254]
    assert len(mail.outbox) == before


@pytest.mark.parametrize(
    ("error", "words"), [(OSError, "is waiting to be sent to"), (TimeoutError, "has not accepted the email")]
)
def test_proof_of_voting_page_reports_mail_server_failure(
    anna: Stranger, monkeypatch: pytest.MonkeyPatch, error: type[Exception], words: str
) -> None:
    monkeypatch.setattr(mail.EmailMessage, "send", Mock(side_effect=error))
    assert words in send(anna, "anna@example.org")
