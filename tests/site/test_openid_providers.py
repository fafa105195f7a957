# SPDX-License-Identifier: GPL-3.0-or-later
"""The profiles of OpenID providers, the matching of accounts, the log, and `evote-site check`."""

from __future__ import annotations

import re
from collections.abc import Callable
from pathlib import Path

import httpx
import pytest
import requests

from support.django_in_process import configured, site_environment
from support.local_site import LocalSite
from support.openid_provider import ISSUER, Crooked, begin, onward, show_identity
from support.site_browser import PEOPLE
from support.site_client import Stranger
from support.site_commands import evote_site, requests_answered_by
from voting_site.configuration import SettingError
from voting_site.demo import VOTERS

ANNA, HUGO = PEOPLE["anna"], PEOPLE["hugo"]
SETTINGS = {"OPENID": ISSUER, "OPENID_SECRET": "of this test"}
WITHOUT_SUBJECTS = re.sub("org,[a-z]+,", "org,,", VOTERS)
EMAIL = {"email": "Anna@Example.ORG"}
VERIFIED = EMAIL | {"email_verified": True}


class Trial:
    """A site and its provider."""

    def __init__(self, start: Callable[..., LocalSite], provider: Crooked, browser: httpx.Client) -> None:
        self._start, self.provider, self.browser = start, provider, browser

    def start(self, accounts: str = WITHOUT_SUBJECTS, **settings: str) -> dict[str, str]:
        """Start the site, and return the parameters of its authorization request."""
        self.site = self._start(**SETTINGS | settings)
        self.sends_code = settings.get("OPENID_PROFILE") in ("google", "proconnect")
        self.load(accounts)
        return dict(httpx.URL(begin(Stranger(self.site))).params)

    def load(self, accounts: str) -> None:
        self.provider.voters.write_text(accounts, encoding="utf-8")
        self.site.manage("load_accounts", self.provider.voters)

    def admits(self, claims: dict[str, object], voter: dict[str, str] = ANNA) -> bool:
        self.provider.changes = claims
        self.tab = show_identity(Stranger(self.site), self.browser, "opaque")
        if self.tab.path == "/sign-in/":
            return False
        self.tab.fill(number=voter["number"])
        if self.sends_code:
            self.tab.press("Send me a sign-in code").fill(code=self.site.texts_to(voter["phone"])[-1])
        return self.tab.press("Sign in").text.startswith("Hello")


@pytest.fixture
def trial(start_site: Callable[..., LocalSite], provider: Crooked, at_provider: httpx.Client) -> Trial:
    return Trial(start_site, provider, at_provider)


def test_accounts_without_subjects_match_by_verified_email(
    trial: Trial, caplog: pytest.LogCaptureFixture
) -> None:
    asked = trial.start(OPENID_PROFILE="keycloak")
    assert (asked["scope"], asked["max_age"], asked["code_challenge_method"]) == ("openid email", "0", "S256")
    assert trial.admits(VERIFIED)
    assert not trial.admits(VERIFIED, HUGO)
    for verified in (None, False, "false"):
        assert not trial.admits(EMAIL | {"email_verified": verified})
    for address in ("", [ANNA["email"]], f"{ANNA['email']}\0", "ann_@example.org"):
        assert not trial.admits(VERIFIED | {"email": address})
    assert "could not be matched to a voter" in trial.tab.text
    assert "does not report the email address as verified" in caplog.text
    assert "@" not in caplog.text


def test_email_does_not_match_if_shared_or_if_the_vote_lists_subjects(trial: Trial) -> None:
    trial.start(WITHOUT_SUBJECTS.replace("hugo@", "ANNA@"))
    assert not trial.admits(VERIFIED)
    assert not trial.admits(VERIFIED, HUGO)
    trial.load(re.sub("1002,.*\n", "", WITHOUT_SUBJECTS))  # a removed voter's address stays on file
    assert trial.admits(VERIFIED)
    trial.load(VOTERS.replace(",anna,", ",,"))
    assert not trial.admits(VERIFIED)


def test_correcting_an_address_voids_a_sign_in_begun_with_it(trial: Trial) -> None:
    trial.start()
    trial.provider.changes = VERIFIED
    tab = show_identity(Stranger(trial.site), trial.browser)
    trial.load(WITHOUT_SUBJECTS.replace("anna@", "lemaire@"))
    assert "does not match the identity" in tab.fill(number=ANNA["number"]).press("Sign in").text


def test_email_claim_ignores_case_and_refuses_an_address_reported_as_unverified(trial: Trial) -> None:
    trial.provider.userinfo = {"sub": "opaque"}
    trial.start(VOTERS.replace(",anna,", ",anna@example.org,"), OPENID_CLAIM="email")
    assert not trial.admits({"email": ANNA["email"], "email_verified": False})
    assert trial.admits(EMAIL)
    trial.provider.userinfo |= EMAIL | {"email_verified": False}
    assert not trial.admits(EMAIL)


def test_userinfo_verifies_only_its_own_address(trial: Trial) -> None:
    trial.provider.userinfo = {"sub": "opaque"} | VERIFIED
    trial.start()
    assert trial.admits(EMAIL)
    assert not trial.admits({"email": HUGO["email"]}, HUGO)


def test_entra_id_matches_by_object_id_or_by_an_address_in_a_verified_domain(trial: Trial) -> None:
    asked = trial.start(OPENID_PROFILE="entra-id")
    assert (asked["scope"], asked["prompt"], "max_age" in asked) == ("openid profile email", "login", False)
    assert trial.admits(EMAIL | {"xms_edov": True})
    assert not trial.admits(EMAIL | {"xms_edov": False})
    assert not trial.admits(EMAIL)
    trial.load(VOTERS)
    assert trial.admits({"oid": "anna"})
    assert not trial.admits({"oid": "anna", "auth_time": None})


def test_google_needs_no_auth_time_and_vouches_only_for_addresses_that_it_hosts(trial: Trial) -> None:
    trial.provider.metadata = {"end_session_endpoint": None}
    asked = trial.start(
        WITHOUT_SUBJECTS.replace("hugo@example.org", "hugo@gmail.com"), OPENID_PROFILE="google"
    )
    assert (asked["prompt"], "max_age" in asked) == ("select_account", False)
    claims = VERIFIED | {"auth_time": None}
    assert not trial.admits(claims)
    assert not trial.admits(claims | {"hd": "example.org", "email_verified": False})
    assert trial.admits(claims | {"hd": "example.org"})
    assert trial.admits(claims | {"email": "hugo@gmail.com", "iss": "accounts.google.com"}, HUGO)
    assert trial.tab.press("Sign out").path == "/signed-out/"


@pytest.mark.e2e
def test_proconnect_gets_only_its_listed_parameters_and_long_states(trial: Trial) -> None:
    trial.provider.userinfo = {"sub": "opaque", "iss": ISSUER, "aud": "voting-site"} | EMAIL
    asked = trial.start(OPENID_PROFILE="proconnect")
    assert set(asked) == {"response_type", "client_id", "redirect_uri", "scope", "state", "nonce", "prompt"}
    assert trial.admits({})
    leaving = httpx.URL(onward(trial.tab.press("Sign out")))
    assert min(map(len, (asked["state"], asked["nonce"], leaving.params["state"]))) >= 32
    assert trial.tab.visit(trial.browser.get(leaving).headers["Location"]).path == "/signed-out/"


@pytest.mark.e2e
@pytest.mark.parametrize(("ours", "theirs"), [("/", "/"), ("/", "")])
def test_issuer_may_end_in_a_slash(trial: Trial, ours: str, theirs: str) -> None:
    trial.provider.metadata = {"issuer": ISSUER + theirs}
    trial.start(OPENID=ISSUER + ours)
    assert trial.admits(VERIFIED | {"iss": ISSUER + theirs})


def test_provider_errors_are_logged_without_their_free_text(
    trial: Trial, caplog: pytest.LogCaptureFixture
) -> None:
    trial.start()
    tab, described = Stranger(trial.site), "error_description=AADSTS50105:+anna@example.org"
    for answer, logged in (
        (f"error=access_denied&{described}", "access_denied AADSTS50105"),
        ("error=one%0Atwo", "no standard error code"),
        ("code=unknown", "OAuthError, invalid_grant"),
    ):
        state = httpx.URL(begin(tab)).params["state"]
        assert "was not confirmed" in tab.visit(f"/sign-in/openid/back/?state={state}&{answer}").text
        assert caplog.messages[-1] == f"The identity provider: {logged}"


def problems(folder: Path, **settings: str) -> list[str]:
    with configured(site_environment(folder, **SETTINGS | settings)):
        from voting_site.sign_in.openid_check import openid_problems

        return list(openid_problems())


@pytest.mark.usefixtures("at_provider")
@pytest.mark.parametrize(
    ("metadata", "settings", "expected"),
    [
        ({"issuer": f"{ISSUER}/{{tenantid}}"}, {}, "{tenantid}, which differs from OPENID"),
        ({"token_endpoint": None}, {}, "no URL for token_endpoint"),
        ({"end_session_endpoint": "javascript:0"}, {}, "no URL for end_session_endpoint"),
        ({"token_endpoint": "http://localhost.example.org/"}, {}, "without TLS"),
        ({"jwks_uri": f"{ISSUER}/none"}, {}, "/none failed with HTTP status 404"),
        ({"padding": " " * 2**20}, {}, "larger than 1 MiB"),
        ({"response_types_supported": ["id_token"]}, {}, "code flow"),
        ({"code_challenge_methods_supported": ["plain"]}, {}, "PKCE"),
        ({"token_endpoint_auth_methods_supported": ["client_secret_post"]}, {}, "OPENID_AUTH"),
        ({}, {"OPENID_DISCOVERY": f"{ISSUER}/authorize"}, "not a JSON object"),
        ({}, {"OPENID_SECRET": ""}, "OPENID_SECRET"),
        ({}, {"OPENID_SCOPE": "email"}, "OPENID_SCOPE"),
    ],
)
def test_check_names_exactly_the_one_problem(
    tmp_path: Path, provider: Crooked, metadata: dict[str, object], settings: dict[str, str], expected: str
) -> None:
    provider.metadata = metadata
    (problem,) = problems(tmp_path, **settings)
    assert expected in problem


def test_check_command_says_that_an_unreachable_provider_could_not_be_checked(tmp_path: Path) -> None:
    def refuse(_: httpx.Request) -> httpx.Response:
        raise requests.ConnectionError

    (tmp_path / "settings.toml").touch()
    settings = site_environment(tmp_path, **SETTINGS, ELECTIONS="", DESK=str(tmp_path))
    with requests_answered_by(refuse):
        assert "provider could not be checked" in evote_site("check", tmp_path, status=1, **settings)
        assert problems(tmp_path, OPENID="") == []


def test_profile_without_an_issuer_is_refused(tmp_path: Path) -> None:
    with pytest.raises(SettingError, match="needs the setting OPENID"):
        problems(tmp_path, OPENID="", OPENID_PROFILE="entra-id")


@pytest.mark.parametrize("headers", [{"Accept-Language": "fr-FR,en"}, {"Cookie": "django_language=fr"}])
def test_stand_in_speaks_the_voters_language(at_provider: httpx.Client, headers: dict[str, str]) -> None:
    assert "Qui êtes-vous" in at_provider.get(f"{ISSUER}/authorize", headers=headers).text
