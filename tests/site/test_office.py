# SPDX-License-Identifier: GPL-3.0-or-later
"""Officers, the help desk, the administrator's commands, and kiosks."""

from __future__ import annotations

import csv
import re
import time
from base64 import b32decode
from collections.abc import Iterator
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import pypdfium2
import pytest
from playwright.sync_api import Browser, expect

from support.browsing import Person, VotingSite, command, voting_site
from support.postgres import wait_until
from support.visitors import CONTEST, PASSWORD, Visitor, cast, changed, new_password, signed_in
from voting_site.demo import VOTERS, make_election

CROWD = [f"v{number}" for number in range(20)]


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VotingSite]:
    folder = tmp_path_factory.mktemp("site") / "open"
    rows = (
        f"{voter},{voter},{5000 + place},A {voter},,{voter}@example.org,{voter},cd\n"
        for place, voter in enumerate(CROWD)
    )
    voters = VOTERS + "".join(rows)
    make_election(folder / "election", "toy-512", voters + "member,,,A Voter,,,,cspm-3\n")
    (folder / "voters.csv").write_text(voters, encoding="utf-8")
    with voting_site(folder) as served:
        yield served


@pytest.fixture(scope="module")
def member(site: VotingSite) -> Iterator[Visitor]:
    """A member of the bureau, signed in."""
    yield from signed_in(site, "member", "bureau")


@pytest.fixture(scope="module")
def helper(site: VotingSite) -> Iterator[Visitor]:
    """Somebody of the help desk, signed in."""
    yield from signed_in(site, "helper", "help-desk")


def test_a_password_that_was_printed_is_good_once(site: VotingSite) -> None:
    printed = new_password(site, "garnier", "bureau")
    with Visitor(site) as officer, Visitor(site) as thief:
        first = officer.fill("/office/sign-in/", username="garnier", password=printed)
        assert "Choose your own" in first.text
        assert "Election office" in thief.fill("/office/sign-in/", username="garnier", password=printed).text
        assert "too short" in officer.fill("/office/", new_password1="short", new_password2="short").text
        assert officer.fill("/office/", new_password1=PASSWORD, new_password2=PASSWORD).url.path == "/bureau/"
        assert thief.fill("/office/sign-in/", username="garnier", password=PASSWORD).url.path == "/bureau/"


def test_an_authenticator_is_asked_for_its_code(site: VotingSite) -> None:
    from django_otp.oath import TOTP

    made = command(site, "make_officer", "moreau", "--role", "help-desk").stdout
    password = re.search(r"first sign-in: (\S+)", made)[1]
    (secret,) = parse_qs(urlsplit(re.search(r"otpauth://\S+", made)[0]).query)["secret"]
    code = TOTP(b32decode(secret)).token()
    form = {"username": "moreau", "password": password}
    with Visitor(site) as visitor:
        for typed in ("", f"{(code + 1) % 10**6:06}"):
            refused = visitor.fill("/office/sign-in/", **form, code=typed)
            assert refused.url.path == "/office/sign-in/"
        time.sleep(2.5)  # the authenticator rests after wrong codes, ever longer
        code = TOTP(b32decode(secret)).token()
        assert visitor.fill("/office/sign-in/", **form, code=f"{code:06}").url.path == "/office/"


def test_voters_and_officers_stay_apart(
    site: VotingSite, member: Visitor, helper: Visitor, tmp_path: Path
) -> None:
    assert "is a voter" in command(site, "make_officer", "1001", "--role", "bureau").stderr
    voters = tmp_path / "voters.csv"
    voters.write_text(f"{VOTERS}member,MEMB4P9T,56789,A Voter,,voter@example.org,,csn\n", encoding="utf-8")
    assert "member is an officer" in command(site, "load_accounts", str(voters)).stderr
    assert helper.get("/help-desk/").url.path == "/help-desk/"
    assert member.get("/bureau/").url.path == "/bureau/"
    assert helper.get("/bureau/").status_code == member.get("/help-desk/").status_code == 403
    api = re.search(r'"api": "([^"]+)"', member.get("/proof/").text)[1]
    assert member.get(f"{api}/turnout").status_code == 200
    assert helper.get(f"{api}/turnout").status_code == 403
    assert member.get(f"{api}/voter").status_code == helper.get(f"{api}/voter").status_code == 401


def test_neighbours_of_the_same_domain_plant_no_cookie(site: VotingSite) -> None:
    """Browsers take cookies with this prefix from the very host alone, by TLS."""
    ask = (
        "from django.contrib.auth.models import User; from django.test import Client; "
        "voter = Client(headers={'host': 'localhost'}); voter.force_login(User.objects.get(username='1001')); "
        "voter.get('/sign-in/', secure=True); print(voter.cookies.output())"
    )
    cookies = command(site, "shell", "--command", ask).stdout
    assert re.findall(r"Set-Cookie: (\S+?)=", cookies) == ["__Host-csrftoken", "__Host-sessionid"]
    assert cookies.count("Path=/;") == cookies.count("Secure") == 2
    assert "Domain" not in cookies


def test_the_help_desk_finds_codes_without_names_and_keeps_none(site: VotingSite, helper: Visitor) -> None:
    code = cast(site.folder / "election", "1002", "cspm-2").code
    found = helper.fill("/help-desk/", short_code=code.lower()).text
    assert "A ballot with this tracking code is in the ballot box" in found
    assert "Perrin" not in found
    assert "mistyped" in helper.fill("/help-desk/", short_code=changed(code, -1)).text
    kept = [path.read_bytes() for path in (site.said, *site.folder.glob("site.db*"))]
    assert not any(code.encode() in data.upper() for data in kept)


def test_an_identifier_is_sent_again_to_the_address_that_is_known(
    site: VotingSite, member: Visitor, helper: Visitor
) -> None:
    assert "No voter has this number" in helper.fill("/help-desk/identifiers/", number="34568").text
    page = helper.fill("/help-desk/identifiers/", number="75/34567").text
    account = re.search(r'name="account" value="(\d+)"', page)[1]
    since = site.now()
    answer = helper.fill("/help-desk/identifiers/", account=account).text
    assert "LINA8R3W" in site.wait_for(r"To: lina@example.org(.+?)\n---", since)
    noted = member.get("/bureau/").text
    assert "Lina Garcia, identifier sent again (helper)" in noted
    assert "Help desk actions on accounts" in noted
    assert "LINA8R3W" not in page + answer + noted


def test_what_is_missing_is_named_in_one_line(site: VotingSite, tmp_path: Path) -> None:
    without = command(site, "check", SEND_TEXT="")
    assert re.fullmatch(r"The setting SEND_TEXT is missing: .*\n", without.stderr)
    roll = tmp_path / "voters.csv"
    roll.write_text("voter_id,name,contests\n1001,Ada Martin,csn\n", encoding="utf-8")
    wrong = command(site, "load_accounts", str(roll))
    assert "has no column identifier / identifiant. Nothing was loaded." in wrong.stderr
    assert (site.folder / "site.db").stat().st_mode & 0o077 == 0


def test_letters_are_made_from_a_file_that_nobody_else_reads(site: VotingSite, tmp_path: Path) -> None:
    file = tmp_path / "letters.csv"
    assert command(site, "mail_merge", str(file)).returncode == 0
    assert file.stat().st_mode & 0o777 == 0o600
    with file.open(encoding="utf-8", newline="") as lines:
        rows = {row["name"]: row["identifier"] for row in csv.DictReader(lines)}
    assert len(rows) == 4 + len(CROWD)
    assert rows["Anna Lemaire"] == "ANNA7K2M"


@pytest.fixture(scope="module")
def kiosk(tmp_path_factory: pytest.TempPathFactory) -> Iterator[VotingSite]:
    with voting_site(tmp_path_factory.mktemp("site") / "kiosk", KIOSK="1") as served:
        yield served


def test_nothing_stays_at_a_kiosk(kiosk: VotingSite, browser: Browser) -> None:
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
        expect(start).to_be_visible()
        assert page.evaluate("localStorage.length") == 0
        assert not {"sessionid", "text"} & {cookie["name"] for cookie in context.cookies()}
        page.go_back()
        assert reference not in page.content()
        page.clock.install()
        person.sign_in()
        page.wait_for_load_state()
        page.clock.fast_forward(65_000)
        expect(person.find("Sign out")).to_be_visible()
        page.clock.fast_forward(60_000)
        expect(start).to_be_visible()
        person.visit("/sign-in/")
        assert page.locator(".passkey").count() == 0
        person.write("Voting identifier", "half typed")
        page.clock.fast_forward(130_000)
        expect(page).to_have_url(f"{kiosk.url}/")


def test_a_late_acknowledgement_stays_its_time_at_a_kiosk(kiosk: VotingSite, browser: Browser) -> None:
    anna = Person(browser.new_context(locale="en-GB"), kiosk, "anna", "en")
    page, held = anna.page, []
    page.clock.install()
    anna.sign_in()
    anna.click("Vote")
    anna.choose("blank")
    page.context.route("**/v1/ballot", held.append)
    anna.click("Confirm my vote")
    wait_until(lambda: page.wait_for_timeout(50) or held, "the ballot")
    answer = held[0].fetch()
    with page.expect_response("**/sign-out/"):
        page.clock.fast_forward(125_000)
    held[0].fulfill(response=answer)
    anna.heading("You have voted!")
    page.clock.fast_forward(60_000)
    page.wait_for_timeout(500)  # a page that leaves would be gone
    anna.heading("You have voted!")
    assert anna.identity["name"] not in anna.text("body")
    page.clock.fast_forward(65_000)
    expect(page).to_have_url(f"{kiosk.url}/")


def test_lists_have_a_profession_de_foi(site: VotingSite) -> None:
    with Visitor(site) as visitor:
        contest = re.search(rf'href="(/lists/\w+/{CONTEST}/)"', visitor.get("/lists/").text)[1]
        addresses = re.findall(r'href="(/professions/[^"]+)"', visitor.get(contest).text)
        assert len(addresses) == 5
        page = pypdfium2.PdfDocument(visitor.get(addresses[0]).content)[0]
        assert "Profession de foi – démonstration" in page.get_textpage().get_text_range()
