# SPDX-License-Identifier: GPL-3.0-or-later
"""Officers, the help desk, the administrator's commands, and kiosks."""

from __future__ import annotations

import csv
import re
from base64 import b32decode
from collections.abc import Callable
from pathlib import Path
from unittest.mock import Mock
from urllib.parse import parse_qs, urlsplit

import pypdfium2
import pytest
from django.core.mail import EmailMessage
from django.core.management import CommandError
from playwright.sync_api import Browser, expect

from support.django_in_process import configured, site_environment
from support.local_site import LocalSite
from support.site_browser import PEOPLE, Person
from support.site_client import Stranger, changed, officer, signed_in
from support.site_stages import (
    PASSWORD,
    receipt_in,
)
from voting_site.demo import VOTERS


@pytest.fixture
def member(site: LocalSite) -> Stranger:
    return officer(site, "member")


@pytest.fixture
def helper(site: LocalSite) -> Stranger:
    return officer(site, "helper")


def signing_in(site: LocalSite, **fields: str) -> Stranger:
    return Stranger(site).visit("/office/").fill(fields).press("Sign in")


def test_initial_officer_password_is_single_use(site: LocalSite) -> None:
    made = site.manage("make_officer", "garnier", "--role", "bureau", "--password-alone")
    printed = re.search(r"first sign-in: (\S+)", made)[1]
    garnier = signing_in(site, username="garnier", password=printed)
    assert "Choose your own" in garnier.text
    assert signing_in(site, username="garnier", password=printed).path == "/office/sign-in/"
    assert (
        "too short"
        in garnier.fill(new_password1="short", new_password2="short").press("Save my password").text
    )
    assert (
        garnier.fill(new_password1=PASSWORD, new_password2=PASSWORD).press("Save my password").path
        == "/bureau/"
    )
    assert signing_in(site, username="garnier", password=PASSWORD).path == "/bureau/"


@pytest.mark.e2e
def test_recreated_officer_loses_session_password_and_former_role(site: LocalSite, member: Stranger) -> None:
    made = site.manage("make_officer", "member", "--role", "help-desk", "--password-alone")
    assert member.visit("/bureau/").path == "/office/sign-in/"
    assert signing_in(site, username="member", password=PASSWORD).path == "/office/sign-in/"
    anew = signing_in(site, username="member", password=re.search(r"first sign-in: (\S+)", made)[1])
    assert anew.visit("/bureau/").response.status_code == 403


@pytest.mark.parametrize("space", ["", " ", "\u202f"])
def test_officer_sign_in_requires_valid_totp_code(site: LocalSite, space: str) -> None:
    from django_otp.oath import TOTP

    made = site.manage("make_officer", "moreau", "--role", "help-desk")
    form = {"username": "moreau", "password": re.search(r"first sign-in: (\S+)", made)[1]}
    (secret,) = parse_qs(urlsplit(re.search(r"otpauth://\S+", made)[0]).query)["secret"]
    key = b32decode(secret)
    near = {TOTP(key, drift=drift).token() for drift in range(-1, 3)}
    for typed in ("", f"{min(set(range(5)) - near):06}"):
        assert signing_in(site, **form, code=typed).path == "/office/sign-in/"
        site.clock.shift(5)  # the authenticator rests after wrong codes, ever longer
    code = f"{TOTP(key).token():06}"
    assert signing_in(site, **form, code=code[:3] + space + code[3:]).path == "/office/"


def test_voter_and_officer_accounts_and_permissions_are_separate(
    site: LocalSite, member: Stranger, helper: Stranger, tmp_path: Path
) -> None:
    with pytest.raises(CommandError, match="is a voter"):
        site.manage("make_officer", "1001", "--role", "bureau")
    voters = tmp_path / "voters.csv"
    voters.write_text(f"{VOTERS}member,MEMB4P9T,56789,A Voter,,voter@example.org,,csn\n", encoding="utf-8")
    with pytest.raises(CommandError, match="member is an officer"):
        site.manage("load_accounts", voters)
    assert (helper.path, member.path) == ("/help-desk/", "/bureau/")
    assert helper.http.get("/bureau/").status_code == member.http.get("/help-desk/").status_code == 403
    assert member.post("/help-desk/identifiers/", account="1", deed="stopped").status_code == 403
    api, anna = f"/vote/{site.place}/v1", signed_in(site, PEOPLE["anna"])
    assert [one.http.get(f"{api}/turnout").status_code for one in (member, helper, anna)] == [200, 403, 403]
    assert [one.http.get(f"{api}/voter").status_code for one in (member, helper, anna)] == [401, 401, 200]
    assert "You are not on the roll" in member.visit("/scrutins/").text  # a voter of this name is
    for path in ("/office/", "/bureau/", "/help-desk/", "/help-desk/identifiers/"):
        assert anna.visit(path).path == "/office/sign-in/"


@pytest.mark.e2e
def test_site_cookies_use_host_prefix_without_domain(site: LocalSite) -> None:
    """Browsers take cookies with this prefix from the very host alone, by TLS."""
    cookies = "\n".join(signed_in(site, PEOPLE["anna"]).http.get("/sign-in/").headers.get_list("Set-Cookie"))
    assert re.findall(r"(?m)^(\S+?)=", cookies) == ["__Host-csrftoken", "__Host-sessionid"]
    assert cookies.count("Path=/;") == cookies.count("Secure") == 2
    assert "Domain" not in cookies


def test_help_desk_tracking_code_lookup_shows_no_voter_and_stores_nothing(
    start_site: Callable[..., LocalSite], caplog: pytest.LogCaptureFixture
) -> None:
    site = start_site("voted")
    helper, code = officer(site, "helper"), receipt_in(site.folder, "kept").code
    found = helper.fill(short_code=code.lower()).press("Search").response.text
    assert "A ballot with this tracking code was found" in found
    assert "In the server’s list. Not yet confirmed by the trustees." in found
    assert "Lemaire" not in found
    assert "mistyped" in helper.fill(short_code=changed(code, -1)).press("Search").text
    lost = receipt_in(site.folder, "lost").code
    assert (
        "No ballot in the public ballot box has this tracking code"
        in helper.fill(short_code=lost).press("Search").text
    )
    kept = [caplog.text.encode(), *(path.read_bytes() for path in site.folder.glob("site.db*"))]
    assert not any(code.encode() in data.upper() for data in kept)


@pytest.mark.e2e
def test_help_desk_resends_voter_id_to_registered_email(
    site: LocalSite, member: Stranger, helper: Stranger
) -> None:
    helper.follow("Voters’ accounts")
    assert "No voter has this number" in helper.fill(number="34568").press("Find the voter").text
    assert "Search for the RPPS or Ordre number" in helper.text
    page = helper.fill(number="75/34567").press("Find the voter").response.text
    answer = helper.press("Resend the voter ID").response.text
    (sent,) = site.mails_to("lina@example.org")
    assert "LINA8R3W" in sent.body
    noted = member.visit("/bureau/").response.text
    assert "Lina Garcia, voter ID sent again (helper)" in noted
    assert "Help desk actions on accounts" in noted
    assert "LINA8R3W" not in page + answer + noted


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("error", "words"),
    [(ConnectionRefusedError, "is waiting to be sent to"), (TimeoutError, "may or may not reach")],
)
def test_failed_voter_id_email_is_not_logged_as_sent(
    member: Stranger, helper: Stranger, monkeypatch: pytest.MonkeyPatch, error: type[Exception], words: str
) -> None:
    monkeypatch.setattr(EmailMessage, "send", Mock(side_effect=error))
    helper.follow("Voters’ accounts").fill(number="34567").press("Find the voter")
    assert f"{words} Lina Garcia" in helper.press("Resend the voter ID").text
    assert "Lina Garcia, voter ID requested again" in member.visit("/bureau/").text
    assert "sent again" not in member.text


def test_missing_site_setting_exits_with_one_line_error(tmp_path: Path) -> None:
    without = site_environment(tmp_path, SEND_TEXT="")
    with pytest.raises(SystemExit, match=r"^The setting SEND_TEXT is missing: .*\Z"), configured(without):
        pass


def test_account_import_reports_missing_column(site: LocalSite, tmp_path: Path) -> None:
    roll = tmp_path / "voters.csv"
    roll.write_text("voter_id,name,contests\n1001,Ada Martin,csn\n", encoding="utf-8")
    with pytest.raises(CommandError, match=r"has no column email / courriel .* Nothing was loaded\."):
        site.manage("load_accounts", roll)
    assert (site.folder / "site.db").stat().st_mode & 0o077 == 0


def test_mail_merge_file_lists_voter_ids_and_is_owner_only(site: LocalSite, tmp_path: Path) -> None:
    file = tmp_path / "letters.csv"
    site.manage("mail_merge", file)
    assert file.stat().st_mode & 0o777 == 0o600
    with file.open(encoding="utf-8", newline="") as lines:
        rows = {row["name"]: row["identifier"] for row in csv.DictReader(lines)}
    assert rows == {one["name"]: one["identifier"] for one in PEOPLE.values()}


@pytest.mark.e2e
def test_kiosk_mode_disables_passkeys_openid_and_downloads(start_site: Callable[..., LocalSite]) -> None:
    lina = signed_in(start_site("voted", KIOSK="1", OPENID="https://id.example.org"), PEOPLE["lina"])
    assert "Passkeys" not in lina.visit("/profile/").text
    for path in ("/sign-in/openid/", "/sign-in/passkey/options/", "/profile/passkeys/options/"):
        assert lina.post(path).status_code == 404
    assert "Download" not in lina.visit("/scrutins/").text
    assert lina.page.body["data-session"] == "120"
    assert lina.press("I have finished").path == "/"
    assert lina.response.history[0].headers["Clear-Site-Data"] == '"cache", "cookies", "storage"'
    assert not lina.is_signed_in()
    assert lina.visit("/sign-in/").press("Start again").path == "/"


@pytest.fixture
def kiosk(serve_site: Callable[..., LocalSite]) -> LocalSite:
    return serve_site(KIOSK="1")


@pytest.mark.e2e
def test_kiosk_session_ends_after_two_minutes_without_its_page(kiosk: LocalSite) -> None:
    anna = signed_in(kiosk, PEOPLE["anna"])
    kiosk.clock.shift(110)
    assert anna.visit("/scrutins/").path == "/scrutins/"
    kiosk.clock.shift(125)
    assert anna.visit("/scrutins/").path == "/sign-in/"


@pytest.mark.e2e
def test_kiosk_browser_keeps_no_voter_data_after_sign_out(kiosk: LocalSite, browser: Browser) -> None:
    with browser.new_context(locale="en-GB") as context:
        person = Person(context, kiosk, "lina", "en")
        page = person.page
        start = page.get_by_role("button", name="Start again")
        person.sign_in()
        page.get_by_role("button", name="A very large").click()
        person.click("Vote")
        assert page.locator("[target=_blank]:visible").count() == 0
        person.choose("blank")
        reference = person.confirm()
        assert page.locator("[target=_blank]:visible, .copy:visible, [download]:visible").count() == 0
        page.get_by_role("button", name="I have finished").click()
        person.reads("Have you printed or photographed your receipt?")
        person.click("Yes, sign out")
        expect(start).to_be_visible()
        assert page.evaluate("Object.keys(localStorage)") == ["evote:active:/"]
        assert not {"sessionid", "text"} & {cookie["name"] for cookie in context.cookies()}
        page.go_back()
        assert reference not in page.content()
        page.clock.install()
        person.sign_in()
        page.wait_for_load_state()
        page.clock.fast_forward(65_000)
        expect(person.find("Sign out")).to_be_visible()
        page.clock.fast_forward(60_000)
        person.reads("For your safety, the session ended after a while without activity.")
        page.wait_for_load_state()
        page.clock.fast_forward(130_000)
        expect(page).to_have_url(f"{kiosk.url}/")
        person.visit("/sign-in/")
        assert page.locator(".passkey").count() == 0
        person.write("Voter ID", "half typed")
        page.clock.fast_forward(130_000)
        expect(page).to_have_url(f"{kiosk.url}/")


@pytest.mark.e2e
def test_kiosk_asks_about_the_receipt_before_the_next_ballot(kiosk: LocalSite, browser: Browser) -> None:
    with browser.new_context(locale="en-GB") as context:
        anna = Person(context, kiosk, "anna", "en")
        anna.sign_in()
        anna.click("Vote")
        anna.choose("blank")
        reference, first = anna.confirm(), anna.page.url
        anna.page.get_by_role("link", name="Go to the next ballot").click()
        anna.reads("Have you printed or photographed your receipt?")
        assert anna.page.url == first
        anna.click("Yes, continue")
        expect(anna.page.locator("#choice")).to_be_visible()
        assert anna.page.url != first
        assert reference not in anna.page.content()


@pytest.mark.exhaustive
def test_kiosk_tells_a_delayed_outcome_without_its_receipt_after_idle_sign_out(
    kiosk: LocalSite, browser: Browser
) -> None:
    anna = Person(browser.new_context(locale="en-GB"), kiosk, "anna", "en")
    page, held = anna.page, []
    page.clock.install()
    anna.sign_in()
    anna.click("Vote")
    anna.choose("blank")
    page.context.route("**/v1/ballot", held.append)
    anna.click("Confirm my vote")
    anna.wait_for(lambda: held)
    answer = held[0].fetch()
    with page.expect_response("**/sign-out/"):
        page.clock.fast_forward(125_000)
    held[0].fulfill(response=answer)
    anna.reads("Your ballot is recorded. This device has checked its receipt.")
    anna.stays_for(60)
    assert page.locator("#receipt").is_hidden()
    assert anna.identity["name"] not in anna.text("body")
    page.clock.fast_forward(65_000)
    anna.reads("For your safety, the session ended")


def test_site_serves_only_sealed_list_statements(site: LocalSite) -> None:
    http = Stranger(site).http
    contest = re.search(r'href="(/lists/\w+/cspm-1/)"', http.get("/lists/").text)[1]
    addresses = re.findall(r'href="(/professions/[^"]+)"', http.get(contest).text)
    assert len(addresses) == 5
    page = pypdfium2.PdfDocument(http.get(addresses[0]).content)[0]
    assert "Profession de foi – démonstration" in page.get_textpage().get_text_range()
    (site.election / "record" / "professions" / "unsealed.pdf").write_bytes(b"%PDF")
    assert http.get(f"/professions/{site.place}/unsealed.pdf").status_code == 404
