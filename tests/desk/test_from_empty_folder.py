# SPDX-License-Identifier: GPL-3.0-or-later
"""Real elections from `evote-site serve` on an empty folder to published minutes, with no other command on the server.

The site runs behind Caddy. Its clock starts two days ago and is moved up to the present; the browsers keep the real time.
"""

from __future__ import annotations

import json
import shutil
import tarfile
import time
from collections.abc import Callable, Iterator
from contextlib import ExitStack, suppress
from io import BytesIO
from pathlib import Path

import pytest
from playwright.sync_api import Browser, Page

from evote import Choice, RecordFolder, Slot, encrypt_ballot, verify_record
from support import webdriver
from support.browser_trustee import BrowserTrustee, ChromiumTab, WebDriverTab
from support.command_line_trustee import CommandLineTrustee
from support.desk_data import text_of_pdf
from support.folders import DATA_ONLY
from support.form_client import Tab
from support.hosted_leftovers import Cast, trustees_secrets, verify_no_link, verify_no_secret
from support.hosted_preparation import TRUSTEES, VOTERS, Preparation, download_minutes, wait_for_stage
from support.new_server import NewServer, Screens, new_server
from support.second_verifier import second_report
from support.site_browser import LARGE, Person, keeping
from support.waiting import DEADLINE, wait_until

DAY = 86_400
WARNING = "The operator of this site can read individual votes."
SENT = "Your signature has been sent."
BROWSER = LARGE | {"ignore_https_errors": True}  # it does not know Caddy's authority; the other clients do

SHORT_SEARCH = "13"
"""With this nonce and the secrets below, the key meeting's first batch has a modulus. Any other nonce works too, but the
search then takes 16 batches on average, and fails once in 400 (DKG-8)."""
FIXED_IN_A_PAGE = """const [secret, random] = [arguments[0], window.crypto.getRandomValues.bind(window.crypto)];
let left = 2;
window.crypto.getRandomValues = (bytes) =>
  /Participant/.test(new Error().stack) && left ? bytes.fill(secret + left--) : random(bytes);"""
FIXED_IN_A_TERMINAL = """import runpy
from evote._core.crypto.signing import SigningKey
from evote.keys.dkg.participant import DkgParticipant
DkgParticipant.__init__.__defaults__ = (bytes([32]) * 32, SigningKey.from_seed(bytes([31]) * 32))
runpy.run_module("evote", run_name="__main__")"""


@pytest.fixture
def stack() -> Iterator[ExitStack]:
    with ExitStack() as made:
        yield made


class Organiser:
    """The first organiser of a new server, who has filled in its first page."""

    def __init__(
        self, stack: ExitStack, browser: Browser, root: Path, ago: int = 2 * DAY, **settings: str
    ) -> None:
        start = int(time.time()) // 60 * 60 - ago
        self.opens, self.closes = start + 3600, start + DAY
        self.server = stack.enter_context(new_server(root, starting_at=start, **settings))
        self.page = stack.enter_context(browser.new_context(**BROWSER)).new_page()
        self.page.set_default_timeout(DEADLINE * 1000)
        self.screens = Screens(self.page)
        self.server.set_up(self.page, "Ateliers de démonstration")
        self.prepare = Preparation(self.page, self.opens, self.closes, real=True)

    @property
    def election(self) -> Path:
        """The folder of the election whose name sorts last."""
        return max((self.server.folder / "elections").glob("*/manifest.json")).parent

    def leave_until(self, moment: int, file: str) -> None:
        """Close the tab and let time pass, until the server by itself has written a file of the election."""
        if "/elections/" in self.page.url:
            self._overview = self.page.url
            self.page.goto("about:blank")
        assert not (self.election / file).exists()
        self.server.move_clock_to(moment)
        wait_until((self.election / file).exists, lambda: f"{file}\n{self.server.said}")

    def come_back(self) -> None:
        self.server.sign_in_again(self.page, self._overview)

    def verified_download(self, folder: Path) -> Path:
        """Fetch the record from the public results page, and give it to both verifiers."""
        visitor = tab_of(self.server).visit(f"/e/{self.election.name}/results/")
        archive = visitor.http.get(visitor.page.select_one("a[href$='record.tar']")["href"]).content
        with tarfile.open(fileobj=BytesIO(archive)) as files:
            files.extractall(folder, **DATA_ONLY)
        (seal,) = folder.rglob("seal.json")
        verify_record(seal.parent)
        assert second_report(seal.parent).findings == []
        election = RecordFolder(seal.parent).election()
        assert (election.manifest.mode, election.key.parameters.modulus_bits) == ("REAL", 3072)
        return seal.parent


def tab_of(server: NewServer) -> Tab:
    tab = Tab(None, server.url)
    tab.http = server.http()
    return tab


def invitation(server: NewServer, voter: str) -> tuple[str, str]:
    """Return the vote's address and the voter ID, from the mail that the site sends by itself."""
    return server.in_mail(VOTERS[voter], r"(https://\S+/e/[\w-]+/).*voter ID is ([\w-]+)\.").groups()


def sign_in_code(server: NewServer, voter: str) -> str:
    return server.in_mail(VOTERS[voter], r"sign-in code for the vote: (\d+)")[1]


def vote_in_a_browser(page: Page, server: NewServer, voter: str, *choices: str) -> list[str]:
    """Cast every ballot; return the text of each ballot's page."""
    address, identifier = invitation(server, voter)
    person, shown = Person(page.context, None, "anna", "en"), []
    person.page.goto(f"{address}sign-in/")
    person.write("Voter ID", identifier)
    person.page.locator("[name=number]").fill(voter)
    person.click("Send me a sign-in code")
    person.write("Sign-in code", sign_in_code(server, voter))
    person.click("Sign in")
    person.list_ballots()
    links = person.page.locator("main a[href*='/scrutins/']").evaluate_all("all => all.map(one => one.href)")
    for ballot in dict.fromkeys(links):
        person.page.goto(ballot)
        shown.append(person.text("body"))
        for choice in choices:
            person.tick(choice)
        person.click("Continue")
        person.confirm()
    return shown


def vote_by_program(organiser: Organiser, voter: str, choose: Callable[[object], str]) -> list[Cast]:
    """Sign in on the pages, then encrypt in Python and cast through the web API."""
    server, election = organiser.server, RecordFolder(organiser.election / "record").election()
    address, identifier = invitation(server, voter)
    tab = tab_of(server).visit(f"{address}sign-in/")
    tab.fill(identifier=identifier, number=voter).press("Send me a sign-in code")
    tab.fill(code=sign_in_code(server, voter)).press("Sign in")
    api, casts = f"{address}vote/{election.id.hex()[:12]}/v1", []
    for contest in election.manifest.contests:
        slot = Slot(**tab.http.post(f"{api}/slot", json={"contest": contest.id}).raise_for_status().json())
        ballot = encrypt_ballot(election, slot, Choice.from_text(choose(contest), contest)).to_bytes()
        answer = tab.http.post(f"{api}/ballot", content=ballot, headers={"Content-Type": "application/json"})
        receipt = answer.raise_for_status().json()
        casts.append(Cast((VOTERS[voter], identifier), ballot, (receipt["reference"], receipt["code"])))
    return casts


def votes_in(record: Path) -> list[list[int]]:
    """Return the votes for the first two options of each question."""
    outcomes = (json.loads(file.read_bytes()) for file in sorted((record / "seats").iterdir()))
    return [question["votes"][:2] for outcome in outcomes for question in outcome["questions"]]


@pytest.mark.exhaustive
def test_general_meeting_with_server_held_key_takes_at_most_12_screens(
    stack: ExitStack, browser: Browser, tmp_path: Path
) -> None:
    organiser = Organiser(stack, browser, tmp_path)
    organiser.prepare.general_meeting()
    wait_for_stage(organiser.page, "scheduled")
    organiser.leave_until(organiser.opens + 60, "record/open.json")
    voter = stack.enter_context(browser.new_context(**BROWSER)).new_page()
    (ballot_page,) = vote_in_a_browser(voter, organiser.server, "1001", "yes", "ada-roy")
    assert WARNING in ballot_page
    vote_by_program(organiser, "1002", lambda _: "comptes=yes comite=bo-duc")
    vote_by_program(organiser, "1003", lambda _: "comptes=no comite=bo-duc")
    organiser.leave_until(int(time.time()), "published/record.tar")
    organiser.come_back()
    assert WARNING in text_of_pdf(download_minutes(organiser.page))
    assert votes_in(organiser.verified_download(tmp_path / "download")) == [[2, 1], [1, 2]]
    print(f"Screens of the organiser: {len(organiser.screens)}")
    assert len(organiser.screens) <= 12, organiser.screens


@pytest.mark.parametrize(
    "settings",
    [
        pytest.param({"INVITATION_NONCE": SHORT_SEARCH}, id="short-search", marks=pytest.mark.exhaustive),
        pytest.param({}, id="fresh-secrets", marks=pytest.mark.exhaustive),
    ],
)
def test_works_council_with_three_kinds_of_trustee_takes_few_screens_and_leaves_no_secret(
    stack: ExitStack,
    browser: Browser,
    tmp_path: Path,
    settings: dict[str, str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    root, is_seeded = tmp_path / "all", "INVITATION_NONCE" in settings
    if not is_seeded:
        monkeypatch.setattr("support.waiting.DEADLINE", 3600)
    organiser = Organiser(stack, browser, root, **settings)
    server = organiser.server
    organiser.prepare.works_council()
    links = [server.in_mail(address, r"https://\S+#[\w-]+")[0] for address in TRUSTEES.values()]

    with ExitStack() as computers:
        (root / "trustees" / "firefox").mkdir(parents=True)
        chromium = computers.enter_context(keeping(browser, root / "trustees" / "chromium", **BROWSER))
        firefox = computers.enter_context(
            webdriver.firefox(root / "trustees" / "firefox", any_certificate=True)
        )
        anne, paul = BrowserTrustee(ChromiumTab(chromium.new_page())), BrowserTrustee(WebDriverTab(firefox))
        trust = {"SSL_CERT_FILE": str(server.authority)}
        claire = computers.enter_context(
            CommandLineTrustee(links[2], root / "trustees" / "terminal", environment=trust)
        )

        # The key meeting, in own copies of the page (RMT-27). Anne and Claire sign the seal; Paul and Claire the opening.
        for trustee, link, secret, folder in (
            (anne, links[0], 10, "chromium"),
            (paul, links[1], 20, "firefox"),
        ):
            trustee.link = link
            trustee.save_own_copy(root / "trustees" / folder)
            trustee.open(trustee.own_copy.as_uri())
            if is_seeded:  # before the page has its link
                trustee.tab.run(FIXED_IN_A_PAGE, secret)
            trustee.paste_link()
        if is_seeded:
            claire.program = ("-c", FIXED_IN_A_TERMINAL)
        claire.start()
        anne.join()
        paul.join()
        assert len(anne.number().replace(" ", "")) == 9  # the only number that is read aloud
        paul.enter_number(anne.number())
        claire.hear_number(anne.number())
        for step in (BrowserTrustee.tick_names, BrowserTrustee.note_code, BrowserTrustee.prove_code):
            step(anne)
            step(paul)
        claire.has_shown(SENT)
        anne.sign_seal()
        claire.has_shown(SENT, 2)
        paul.sign_opening()
        claire.finish()
        assert anne.election_id() == paul.election_id()
        wait_for_stage(organiser.page, "scheduled")
        anne.leave()
        paul.leave()

        # The vote, with backups as the guide describes them.
        organiser.leave_until(organiser.opens + 60, "record/open.json")
        casts = []
        for number, voter in enumerate(VOTERS):
            chosen = "ensemble" if number % 3 else "avenir"
            casts += vote_by_program(organiser, voter, lambda _, chosen=chosen: chosen)
            if number % 4 == 3:
                backup = back_up(server.folder, root / "backups" / voter)
        slot_key = (organiser.election / "private" / "slot.key").read_bytes()
        organiser.leave_until(int(time.time()), "acts/close.json")

        # The count. Paul and Claire sign the closing and decrypt; all three sign the minutes.
        for trustee in (anne, paul):
            trustee.open()
            trustee.unlock()
        claire.start()
        of_anne, of_paul, of_claire = anne.fingerprint(), paul.fingerprint(), claire.fingerprint()
        anne.compare([of_paul, of_claire])
        paul.compare([of_anne, of_claire])
        claire.receive_fingerprint(of_anne)
        claire.has_shown(SENT)
        paul.decrypt()
        anne.sign_minutes()
        paul.sign_minutes()
        claire.finish()
        organiser.come_back()
        minutes = text_of_pdf(download_minutes(organiser.page))
        screens = [trustee.screens for trustee in (anne, paul, claire)]

    print(f"Screens of the organiser: {len(organiser.screens)}; of the trustees: {screens}")
    assert len(organiser.screens) <= 15, organiser.screens
    assert max(screens) <= 12
    assert WARNING not in minutes
    assert votes_in(organiser.verified_download(tmp_path / "download")) == [[8, 4], [8, 4]]

    shares = [stored_share(server, link) for link in links]
    secrets = trustees_secrets(organiser.election, shares, [anne.code, paul.code, claire.answers.code])
    verify_no_secret(root, organiser.election, secrets, [link.partition("#")[2] for link in links])
    verify_no_link(root, organiser.election, casts, slot_key, backup)


def stored_share(server: NewServer, link: str) -> bytes:
    base, _, token = link.partition("#")
    return server.http().get(f"{base}v1/share", headers={"Authorization": f"Bearer {token}"}).content


def back_up(site: Path, target: Path) -> Path:
    """Copy the running site's folder without the slot key. SQLite's side files may vanish meanwhile."""

    def copy(source: str, destination: str) -> None:
        with suppress(FileNotFoundError):
            shutil.copyfile(source, destination)

    return shutil.copytree(site, target, ignore=shutil.ignore_patterns("slot.key*"), copy_function=copy)
