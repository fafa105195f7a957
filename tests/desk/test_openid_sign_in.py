# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters of an election that was made on the desk sign in through the site's OpenID provider."""

from __future__ import annotations

import re
from pathlib import Path

import httpx
import pytest
from django.core import mail

from desk.test_hosted_election import SUBMIT
from desk.test_sign_in_by_link import without_numbers
from support.django_in_process import messages_sent
from support.form_client import Tab
from support.hosted_desk import hosting
from support.openid_provider import ISSUER, Crooked, onward


@pytest.mark.e2e
def test_voter_without_a_number_signs_in_by_verified_email(
    tmp_path: Path,
    provider: Crooked,
    at_provider: httpx.Client,
) -> None:
    provider.changes = {"email": "M5@example.org", "email_verified": True}
    with hosting(tmp_path / "site", OPENID=ISSUER, OPENID_SECRET="of this test") as site:
        without_numbers(site).press(SUBMIT)
        address = site.look().page.find(id="address").text
        voter = Tab(site.desk.application).visit(f"{address}sign-in/").press("Use ")
        voter.visit(at_provider.get(f"{onward(voter)}&subject=opaque").headers["Location"])
        assert "Hello M5" in voter.text


@pytest.mark.e2e
def test_voter_without_a_number_needs_the_sign_in_code_after_proconnect(
    tmp_path: Path, provider: Crooked, at_provider: httpx.Client
) -> None:
    provider.changes = {"email": "m5@example.org"}
    with hosting(
        tmp_path / "site", OPENID=ISSUER, OPENID_SECRET="of this test", OPENID_PROFILE="proconnect"
    ) as site:
        without_numbers(site).press(SUBMIT)
        address = site.look().page.find(id="address").text
        voter = Tab(site.desk.application).visit(f"{address}sign-in/").press("Use ")
        voter.visit(at_provider.get(f"{onward(voter)}&subject=opaque").headers["Location"])
        assert "Enter your sign-in code" in voter.text
        assert "M5" not in voter.text
        messages_sent()
        (sent,) = (one for one in mail.outbox if "Your sign-in code" in one.subject)
        assert sent.to == ["m5@example.org"]
        assert "Hello M5" in voter.fill(code=re.search("[0-9]{8}", sent.body)[0]).press("Sign in").text
