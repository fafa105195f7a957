# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site's pages for the election office, its results, and the proof of vote that needs no network."""

from __future__ import annotations

import csv
import re
import tarfile
import time
from base64 import b32decode
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from urllib.parse import parse_qs, urlsplit

import httpx
import pypdfium2
import pytest
from playwright.sync_api import Browser, Page, expect

from evote.box import BallotBox
from evote.record.reference import Receipt
from evote.trial.bureau import hold_tally
from evote.verify import audit_record
from support import honest_server as office
from support.browsing import Person, VotingSite, command, voting_site
from support.postgres import wait_until
from voting_site.demo import VOTERS, make_election

CONTEST = "cspm-1"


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


def cast(folder: Path, voter: str, contest: str = CONTEST, choice: str = "blank") -> Receipt:
    """Vote, and publish the ballot."""
    with BallotBox.open(folder) as box:
        receipt = box.cast(voter, office.encrypt(box, voter, contest, choice).to_bytes())
        box.publish(forced=True)
    return receipt


class Visitor(httpx.Client):
    """Somebody with a browser that runs no programs."""

    def __init__(self, site: VotingSite) -> None:
        super().__init__(
            base_url=site.url, headers={"Accept-Language": "en"}, follow_redirects=True, timeout=60
        )

    def send(self, *given: object, **options: object) -> httpx.Response:
        answer = super().send(*given, **options)
        assert answer.status_code < 500, answer.text
        return answer

    def fill(self, path: str, **fields: str) -> httpx.Response:
        """Fill in a form and send it."""
        if "csrftoken" not in self.cookies:
            self.get("/sign-in/")
        return self.post(path, data=fields | {"csrfmiddlewaretoken": self.cookies["csrftoken"]})


@dataclass(frozen=True)
class Counted:
    """An election whose record is ended.

    Attributes:
        site: Its site.
        kept: Receipt of a ballot that is in the log.
        lost: Receipt of one that the log lacks: it was cast into a copy of the box.
        early: The proof page as it was saved during the vote.
        nothing: The page of results at that time.
        refused: What `publish_results` said before the count.
        unpublished: The page of results after the count, before `publish_results`.
    """

    site: VotingSite
    kept: Receipt
    lost: Receipt
    early: bytes
    nothing: str
    refused: str
    unpublished: str


def cells(page: str, heading: str) -> list[str]:
    """Return the cells beside a heading of a row, or the value after a term."""
    row = re.search(
        rf"<(?:th|dt)[^>]*>{re.escape(heading)}</(?:th|dt)>(.*?)(?:</tr>|<dt>|</dl>)", page, re.DOTALL
    )
    return re.findall(r"<(?:td|dd)>([^<]*)", row[1])


def changed(text: str, place: int) -> str:
    """Return a text with another letter at a place."""
    letters = list(text)
    letters[place] = "B" if letters[place] == "A" else "A"
    return "".join(letters)


PASSWORD = "one that she chose herself"


def new_password(site: VotingSite, name: str, role: str) -> str:
    """Make an officer without an authenticator."""
    made = command(site, "make_officer", name, "--role", role, "--password-alone")
    return re.search(r"first sign-in: (\S+)", made.stdout)[1]


@pytest.fixture(scope="module")
def member(site: VotingSite) -> Iterator[Visitor]:
    """A member of the bureau, signed in."""
    yield from signed_in(site, "member", "bureau")


@pytest.fixture(scope="module")
def helper(site: VotingSite) -> Iterator[Visitor]:
    """Somebody of the help desk, signed in."""
    yield from signed_in(site, "helper", "help-desk")


def signed_in(site: VotingSite, name: str, role: str) -> Iterator[Visitor]:
    with Visitor(site) as visitor:
        visitor.fill("/office/sign-in/", username=name, password=new_password(site, name, role))
        visitor.fill("/office/", new_password1=PASSWORD, new_password2=PASSWORD)
        yield visitor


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


def test_the_bureau_sees_turnout_and_checks_integrity(site: VotingSite, member: Visitor) -> None:
    folder = site.folder / "election"
    assert cells(member.get("/bureau/").text, "CSN, Médecine")[:3] == ["3", "0", "0.0"]
    cast(folder, "1001", "csn")
    assert cells(member.get("/bureau/").text, "CSN, Médecine")[:3] == ["3", "1", "33.3"]
    assert "found nothing wrong" in member.fill("/bureau/").text
    key = folder / "private" / "register.key"
    key.rename(folder / "away")
    assert "Restore it" in member.fill("/bureau/").text
    (folder / "away").rename(key)
    assert "found nothing wrong" in member.fill("/bureau/").text


def test_hours_are_told_from_ten_voters_on(site: VotingSite, member: Visitor) -> None:
    folder = site.folder / "election"
    for voter in CROWD[:9]:
        cast(folder, voter, "cd")
    assert "<details>" not in member.get("/bureau/").text
    for voter in CROWD[9:]:
        cast(folder, voter, "cd")
    hours = re.findall(r"<li>[^<]* \d\d:00: (\d+)</li>", member.get("/bureau/").text)
    assert 10 <= sum(map(int, hours)) <= 20  # a new hour may have begun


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
    assert "helper: Lina Garcia" in noted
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
        page.get_by_role("button", name="A++").click()
        person.click("Vote")
        assert page.locator("[target=_blank]:visible").count() == 0
        person.choose("blank")
        reference = person.confirm()
        assert page.locator("[target=_blank]:visible, .copy:visible").count() == 0
        page.get_by_role("button", name="I have finished").click()
        expect(start).to_be_visible()
        assert page.evaluate("[localStorage.length, sessionStorage.getItem('size')]") == [0, None]
        assert "sessionid" not in {cookie["name"] for cookie in context.cookies()}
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


@pytest.fixture(scope="module")
def counted(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Counted]:
    """An election that is voted on, closed and counted while its site runs."""
    folder = tmp_path_factory.mktemp("site") / "counted"
    with voting_site(folder) as site, Visitor(site) as visitor:
        election = folder / "election"
        kept = cast(election, "1001")
        cast(election, "1003", "cspm-3", "cmh-inph-snam")
        lost = cast(office.copy(election, folder / "copy"), "1002", "csn")
        early, nothing = visitor.get("/proof/offline.html"), visitor.get("/results/").text
        with BallotBox.open(election) as box:
            box.close_vote()
        refused = command(site, "publish_results")
        hold_tally(election, workers=1)
        yield Counted(site, kept, lost, early.content, nothing, refused.stderr, visitor.get("/results/").text)


def test_results_are_shown_after_the_end_of_the_record(counted: Counted) -> None:
    assert "once the votes have been counted" in counted.nothing
    assert "The record is not ended" in counted.refused
    with Visitor(counted.site) as visitor:
        assert 'href="/results/"' in visitor.get("/").text
        page = visitor.get("/results/").text
        assert "1 of 1 registered voters" in page
        assert cells(page, "Blank votes") == ["1"]
        votes, seats, elected = cells(page[page.index("CSPM, collège 3") :], "CMH – INPH – SNAM-HP")
        assert (votes, seats, len(elected.split(", "))) == ("1", "5", 5)
        assert 'record.tar"' not in counted.unpublished


def test_minutes_and_record_can_be_downloaded_and_verified(counted: Counted, tmp_path: Path) -> None:
    made = command(counted.site, "publish_results")
    assert made.returncode == 0, made.stderr
    with Visitor(counted.site) as visitor:
        files = re.findall(r'href="(/published/[^"]+)"', visitor.get("/results/").text)
        names = {address.rpartition("/")[2]: address for address in files}
        assert {"minutes-fr.pdf", "results.csv", "record.tar"} <= set(names)
        minutes = pypdfium2.PdfDocument(visitor.get(names["minutes-fr.pdf"]).content)
        assert "CSN, Médecine" in minutes[0].get_textpage().get_text_range()
        (tmp_path / "record.tar").write_bytes(visitor.get(names["record.tar"]).content)
    with tarfile.open(tmp_path / "record.tar") as archive:
        archive.extractall(tmp_path, filter="data")
    assert audit_record(tmp_path / "record").verified


SIGNED = "The signature is valid"


def test_a_saved_page_checks_references_without_a_network(
    counted: Counted, browser: Browser, tmp_path: Path
) -> None:
    with Visitor(counted.site) as visitor:
        late = visitor.get("/proof/offline.html").content
    kept, lost = counted.kept, counted.lost
    reference = str(kept.reference)
    wrong = changed(reference, -9)
    page = opened(browser, tmp_path / "early.html", counted.early)
    assert_verdict(page, reference, SIGNED, "This page was saved before voting closed")
    assert_verdict(page, wrong, "This reference is incomplete")
    page = opened(browser, tmp_path / "late.html", late)
    assert_verdict(page, reference, SIGNED, "The ballot was found in the box")
    assert_verdict(page, str(lost.reference), SIGNED, "This ballot is missing")
    assert_verdict(page, wrong, "This reference is incomplete")
    assert_verdict(page, kept.code, "A ballot with this tracking code is in the ballot box")
    assert_verdict(page, lost.code, "No published ballot has this tracking code")


def opened(browser: Browser, file: Path, data: bytes) -> Page:
    """Open a saved page without a network."""
    file.write_bytes(data)
    context = browser.new_context(offline=True)
    page = context.new_page()
    page.on("pageerror", lambda error: pytest.fail(str(error)))
    page.goto(file.as_uri())
    return page


def assert_verdict(page: Page, typed: str, *texts: str) -> None:
    page.locator("#reference").fill(typed)
    page.get_by_role("button", name="Check").click()
    for text in texts:
        expect(page.locator("#verdict")).to_contain_text(text, timeout=60_000)
