# SPDX-License-Identifier: GPL-3.0-or-later
"""Sign-in in Chromium against a real OpenID provider, set up as docs/providers.md says."""

from __future__ import annotations

import re
from pathlib import Path

import pytest
from playwright.sync_api import Browser, expect

from support.django_in_process import configured, site_environment
from support.lemonldap import SECRET, lemonldap
from support.ports import reserved_port
from support.site_browser import LARGE, Person, voting_site
from voting_site.demo import VOTERS

pytestmark = pytest.mark.e2e
BY_SUBJECT = VOTERS.replace(",anna,", ",rtyler,").replace(",hugo,", ",dwho,")
BY_EMAIL = (
    re.sub("org,[a-z]+,", "org,,", VOTERS)
    .replace("anna@example.org", "RTyler@badwolf.org")
    .replace("hugo@example.org", "dwho@badwolf.org")
)


def authenticate(person: Person, user: str) -> None:
    person.visit("/sign-in/")
    person.click("Use %(name)s")
    person.page.locator("input[name=user]").fill(user)
    person.page.locator("input[name=password]").fill(user)
    person.page.locator("#lform button[type=submit]").click()


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    ("accounts", "settings"),
    [(BY_SUBJECT, {}), (BY_EMAIL, {"OPENID_CLAIM": "email"})],
    ids=["subject", "email"],
)
def test_two_voters_sign_in_and_out_in_one_browser_and_an_outsider_does_not(
    tmp_path: Path, browser: Browser, accounts: str, settings: dict[str, str]
) -> None:
    port = reserved_port()
    settings = settings | {"OPENID": f"http://127.0.0.1:{port}/", "OPENID_SECRET": SECRET}
    (tmp_path / "accounts.csv").write_text(accounts, encoding="utf-8")
    with (
        voting_site(tmp_path / "site", **settings) as site,
        lemonldap(tmp_path / "provider", port, site.url),
        browser.new_context(**LARGE) as context,
    ):
        site.manage("load_accounts", str(tmp_path / "accounts.csv"))
        with configured(site_environment(tmp_path, **settings)):
            from voting_site.sign_in.openid_check import openid_problems

            assert list(openid_problems()) == []
        for name, user in (("anna", "rtyler"), ("hugo", "dwho")):
            voter = Person(context, site, name, "en")
            authenticate(voter, user)
            voter.heading("One last step")
            voter.write("Ordre registration number", voter.identity["number"])
            voter.click("Sign in")
            expect(voter.page.locator("h1")).to_contain_text(f"Hello {voter.identity['name']}")
            voter.click("Sign out")
            voter.heading("You are signed out")
            assert "lemonldap" not in {cookie["name"] for cookie in context.cookies()}
        authenticate(voter, "msmith")
        expect(voter.page.get_by_text("could not be matched to a voter")).to_be_visible()
