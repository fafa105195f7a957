# SPDX-License-Identifier: GPL-3.0-or-later
"""Emailing the proof of voting: its recipient, and mail server failures."""

from __future__ import annotations

from collections.abc import Callable
from unittest.mock import Mock

import pytest
from django.contrib.auth import get_user_model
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


def test_proof_of_voting_goes_only_to_the_address_of_the_account(anna: Stranger) -> None:
    assert "was sent to anna@example.org." in send(anna, OTHER)
    assert mail.outbox[-1].recipients() == ["anna@example.org"]
    assert not anna.site.mails_to(OTHER)
    assert "was sent to anna@example.org." in anna.visit("/scrutins/").press("Send the proof").text


def test_voter_without_an_address_is_offered_only_the_download(anna: Stranger) -> None:
    get_user_model().objects.update(email="")
    before, page = len(mail.outbox), anna.visit("/scrutins/").text
    assert ("Download my proof" in page, "Email my proof" in page) == (True, False)
    assert "Your account has no email address." in send(anna, OTHER)
    assert len(mail.outbox) == before


def test_bounced_proof_of_voting_is_reported(anna: Stranger, monkeypatch: pytest.MonkeyPatch) -> None:
    from voting_site.outbox.models import State

    monkeypatch.setattr("voting_site.pages.attendance_proof_views.send_and_wait", lambda *_: State.BOUNCED)
    assert "has not accepted the email" in send(anna, "anna@example.org")


@pytest.mark.parametrize(
    ("error", "words"), [(OSError, "is waiting to be sent to"), (TimeoutError, "has not accepted the email")]
)
def test_proof_of_voting_page_reports_mail_server_failure(
    anna: Stranger, monkeypatch: pytest.MonkeyPatch, error: type[Exception], words: str
) -> None:
    monkeypatch.setattr(mail.EmailMessage, "send", Mock(side_effect=error))
    assert words in send(anna, "anna@example.org")


def test_saved_email_passes_the_check_and_a_cut_one_gets_no_verdict(anna: Stranger) -> None:
    send(anna, "anna@example.org")
    saved = mail.outbox[-1].message().as_bytes()
    note = mail.outbox[-1].attachments[-1][1]

    def told_of(file: bytes) -> str:
        return Stranger(anna.site).visit("/attendance/").fill(file=("proof", file)).press("Check").text

    assert "the person below has voted" in told_of(saved)
    assert "the person below has voted" in told_of(f"{note}\nThe committee".encode("cp1252"))
    assert "could not be checked" in told_of(note[:-20].encode())
