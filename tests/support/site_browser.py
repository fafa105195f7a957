# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site in a process of its own, and people who use it, or a `LocalSite`, in a real browser.

Also for scripts/make/site_pictures.py.
"""

from __future__ import annotations

import atexit
import csv
import io
import os
import re
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from email import message_from_bytes, policy
from functools import cache
from pathlib import Path
from typing import Any

import httpx
import pytest
import zxingcpp
from babel.messages.mofile import read_mo
from PIL import Image
from playwright.sync_api import (
    Browser,
    BrowserContext,
    BrowserType,
    Locator,
    Page,
    Request,
    expect,
    sync_playwright,
)

from evote._core.manifest.hospital_election_drafts import invented_demonstration_draft
from evote._core.manifest.timetable import Publication
from evote.manifest import Draft, Timetable
from support.django_in_process import start_django
from support.folders import copy_folder
from support.ports import reserved_port
from support.screens import catalogue_files
from support.waiting import DEADLINE, wait_until
from voting_site.demo import VOTERS, make_election

FLAGS = ("--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync")
PEOPLE = {row["openid"]: row for row in csv.DictReader(io.StringIO(VOTERS))}
PHONE = {"viewport": {"width": 390, "height": 844}, "is_mobile": True, "has_touch": True, "locale": "fr-FR"}
LARGE = {"viewport": {"width": 1440, "height": 900}, "locale": "en-GB"}
PATIENCE = 300.0
"""Seconds after which a browser is taken to hang."""
STATES = {"Not voted yet": "not voted", "Started, not recorded": "in progress", "Voted": "voted"}
MENU = ("Sign out", "Start again", "My ballots")
QUICKLY = """import gc, runpy
gc.set_threshold(20_000)
from django.contrib.auth.hashers import PBKDF2PasswordHasher
PBKDF2PasswordHasher.iterations = 1000
runpy.run_module("{}", run_name="__main__")"""
"""Runs a module as `python -m` does, without half a second for every password."""
SPILLING = """return [...document.querySelectorAll("body *")]
  .filter((one) => one.checkVisibility() && !one.closest(".unseen, .skip, svg"))
  .filter((one) => one.getBoundingClientRect().right > arguments[0] + 1)
  .map((one) => one.outerHTML.slice(0, 80));"""
"""For `Person.run`: returns what reaches beyond a width."""
expect.set_options(timeout=PATIENCE * 1000)


@dataclass(frozen=True)
class VotingSite:
    """A running site.

    Attributes:
        url: Its address.
        folder: Where it keeps its things; `election` is the election folder.
        said: What it printed: text messages and mails too.
        process: Its number.
    """

    url: str
    folder: Path
    said: Path
    process: int = 0

    def now(self) -> int:
        """Return a place in what was printed."""
        return len(self.said.read_text(encoding="utf-8"))

    def wait_for(self, pattern: str, since: int) -> str:
        """Return the first group of what is printed after a place."""

        def printed() -> str:
            return self.said.read_text(encoding="utf-8")[since:]

        return wait_until(
            lambda: re.search(pattern, printed(), re.DOTALL), lambda: f"{pattern} in\n{printed()}"
        )[1]

    def manage(self, *words: str) -> str:
        """Run a Django command, and return what it prints."""
        return command(self.folder, *words)

    def count(self) -> None:
        """Let the bureau close the vote, count, and publish the results."""
        command = [sys.executable, "-m", "voting_site", "demo", str(self.folder), "--count"]
        subprocess.run(command, check=True)


def command(folder: Path, *words: str, **changed: str) -> str:
    """Run a Django command in a process of its own, and return what it prints."""
    settings = {
        "ELECTIONS": str(folder / "election"),
        "HOST": "localhost",
        "SECRET": "for this command alone",
        "SITE_DATABASE": str(folder / "site.db"),
        "SEND_TEXT": "voting_site.outbox.messaging.to_console",
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        **changed,
    }
    done = subprocess.run(
        [sys.executable, "-c", QUICKLY.format("django"), *words],
        env={**os.environ, **settings},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr
    return done.stdout


@contextmanager
def voting_site(
    folder: Path,
    *,
    opens_in: int = -60,
    logs: Path | None = None,
    quick: bool = True,
    clock: float | None = None,
    **settings: str,
) -> Iterator[VotingSite]:
    """Make an election with toy keys, and serve the site as an integrator who tries it does.

    A quick one hashes passwords cheaply, and its `time.time` can stand still at `clock`.
    """
    if not folder.exists():
        if opens_in > 0:
            make_election(folder / "election", "toy-512", opens_in=opens_in)
        else:
            copy_folder(open_election(), folder / "election")
        (folder / "voters.csv").write_text(VOTERS, encoding="utf-8")
    if not (folder / "site.db").exists():
        (folder / "site.db").touch(mode=0o600)
        (folder / "site.db").write_bytes(start_django())
    port = reserved_port()
    environment = {**os.environ, "PORT": str(port), "PROVIDER_PORT": str(reserved_port()), **settings}
    said = (logs or folder) / f"said-{port}.log"
    with said.open("wb") as log:
        stopped = f"import time; time.time = lambda: {clock}\n" if clock else ""
        program = ("-c", stopped + QUICKLY.format("voting_site")) if quick else ("-m", "voting_site")
        command = [sys.executable, *program, "demo", str(folder)]
        server = subprocess.Popen(command, env=environment, stdout=log, stderr=subprocess.STDOUT)
    url = f"http://localhost:{port}"
    try:
        _wait_until_served(url, server, said)
        yield VotingSite(url, folder, said, server.pid)
    finally:
        server.send_signal(signal.SIGINT)
        server.wait(DEADLINE)


def week_long_draft() -> Draft:
    """Return the demonstration's draft, open from now on for longer than any run of tests."""
    opens = (int(time.time()) // 60 - 1) * 60
    closes = opens + 7 * 86_400
    return invented_demonstration_draft(opens, "toy-512", 5).replace(
        event="Élections des praticiens hospitaliers",
        timetable=Timetable.make(opens=opens, closes=closes, grace_ends=closes + 1200),
        publication=Publication.make(times=(opens + 86_400,), audience="bureau", delay=600),
    )


@cache
def open_election() -> Path:
    """Return an election that is open by the real clock, made once in this process. Copy it."""
    folder = Path(tempfile.mkdtemp(prefix="evote-election-"))
    atexit.register(shutil.rmtree, folder, ignore_errors=True)
    make_election(folder / "election", "toy-512", draft=week_long_draft())
    return folder / "election"


def _wait_until_served(url: str, server: subprocess.Popen[bytes], said: Path) -> None:
    def answers() -> bool:
        assert server.poll() is None, said.read_text()
        try:
            httpx.get(url, timeout=DEADLINE).raise_for_status()
        except httpx.TransportError:
            return False
        return True

    wait_until(answers, said.read_text)


@contextmanager
def chromium() -> Iterator[Browser]:
    """Start the browser of this machine, without a window."""
    _headless_program()  # skip before Playwright starts
    with sync_playwright() as playwright:
        browser = launch(playwright.chromium)
        yield browser
        browser.close()


def launch(kind: BrowserType, *flags: str) -> Browser:
    return kind.launch(executable_path=_headless_program(), args=(*FLAGS, *flags))


def _headless_program() -> str:
    return (
        shutil.which("chromium-headless-shell") or _program()
    )  # the same engine, and far quicker to open a page


@pytest.fixture(
    scope="module"
)  # not longer: while it is there, this process cannot run an event loop of its own
def browser() -> Iterator[Browser]:
    with chromium() as started:
        yield started


def keeping(browser: Browser, folder: Path, **options: object) -> BrowserContext:
    """Start another one, which keeps its files in a folder as people's browsers do."""
    start = browser.browser_type.launch_persistent_context
    return start(folder, executable_path=_program(), args=FLAGS, **options)


def _program() -> str:
    program = shutil.which("chromium") or shutil.which("google-chrome")
    if program is None:
        missing = pytest.fail if "EVOTE_REQUIRE_BROWSER" in os.environ else pytest.skip
        missing("There is no Chromium here (Debian: apt-get install chromium).")
    return program


@cache
def _catalogue(language: str) -> dict[str, str]:
    catalogues = (read_mo(io.BytesIO(file.read_bytes())) for file in catalogue_files(language, ".mo"))
    texts = [message for catalogue in catalogues for message in catalogue if message.id]
    return dict(sorted((one.id, one.string) for one in texts if isinstance(one.id, str)))


def _beginning(text: str) -> re.Pattern[str]:
    """Return a pattern for names that begin with a text; browsers make one kind of space of all."""
    return re.compile("^" + r"\s+".join(map(re.escape, text.split())))


class Person:
    """Somebody in front of a device, who finds everything by what is written on it.

    Args:
        context: The browser.
        site: Where they vote.
        name: One of the demonstration's voters.
        language: They read the page in it; tests name texts in English.
    """

    def __init__(self, context: BrowserContext, site: VotingSite, name: str, language: str) -> None:
        self.site, self.language = site, language
        self.identity = PEOPLE[name]
        self.page: Page = context.new_page()
        self.page.set_default_timeout(PATIENCE * 1000)
        self.sent: list[Request] = []  # by the page and by its workers
        self.page.on("request", self.sent.append)
        self.page.on("dialog", lambda dialog: dialog.accept())  # leaving an acknowledgement

    def word(self, english: str) -> str:
        """Return a text of the site in this person's language, up to its first value; its beginning is enough to name it."""
        texts = _catalogue("fr" if self.language == "en" else self.language)
        if not any(one.startswith(english) for one in texts):
            raise AssertionError(f"The site never says «{english}»")
        found = english if english in texts else next(one for one in texts if one.startswith(english))
        return (found if self.language == "en" else texts[found]).partition("%(")[0]

    def visit(self, path: str = "/") -> None:
        """Type an address."""
        self.page.goto(self.site.url + path)

    def prefer(self, size: str) -> None:
        """Choose this person's language, and a size of text."""
        self.visit(f"/?lang={self.language}&text={size}")

    def find(self, english: str) -> Locator:
        """Return the button or link with a name."""
        name = _beginning(self.word(english))
        return self.page.get_by_role("link", name=name).or_(self.page.get_by_role("button", name=name)).first

    def click(self, english: str) -> None:
        """Click on a button or link; on a phone, some are in the menu."""
        if english in MENU:
            self.open_menu()
        self.find(english).click()

    def open_menu(self) -> None:
        """Open the menu, where it is closed."""
        self.page.wait_for_load_state()
        if self.page.locator("#menu").is_hidden():
            self.page.locator(".menu-button").click()

    def follow(self, selector: str) -> None:
        """Click on what has no words of the site's."""
        self.page.locator(selector).filter(visible=True).first.click()

    def open_profile(self) -> None:
        """Click on one's own name."""
        self.open_menu()
        self.follow("#menu a.named")
        self.heading("My profile")

    def open_ballot(self, contest: str) -> None:
        """Go to one of this person's ballots."""
        self.follow(f"main a[href$='/{contest}/']")

    def write(self, label: str, text: str) -> None:
        """Fill in a field."""
        self.field(label).fill(text)

    def tick(self, value: str) -> None:
        """Choose one of several."""
        self.page.locator(f"input[value='{value}']").check()

    def text(self, selector: str) -> str:
        """Return what is written in one place."""
        return self.page.locator(selector).inner_text()

    def run(self, script: str, *given: object) -> Any:
        """Run the body of a function in the page."""
        return self.page.evaluate(f"given => (function () {{ {script} }})(...given)", list(given))

    def wait_for(self, condition: Callable[[], object]) -> None:
        """Wait for something that a handler of Playwright's notes; those run only during a call to the browser."""

        def holds() -> object:
            self.page.context.cookies()
            return condition()

        wait_until(holds)

    def stays_for(self, seconds: int) -> None:
        """Let time pass on the page's installed clock, and check that the page does not begin to leave."""
        self.run(
            """window.stays = true;
            navigation.addEventListener("navigate", () => (stays = false));
            addEventListener("submit", () => (stays = false));"""
        )
        self.page.clock.fast_forward(1000 * seconds)
        assert self.run("return window.stays")

    def picture(self) -> bytes:
        """Return a screenshot of the whole page."""
        screen = self.page.viewport_size
        self.page.set_viewport_size(screen | {"height": self.run("return document.body.scrollHeight")})
        picture = self.page.screenshot(animations="disabled")
        self.page.set_viewport_size(screen)
        return picture

    def field(self, label: str) -> Locator:
        """Return the field with a label."""
        return self.page.get_by_label(_beginning(self.word(label)))

    def reads(self, english: str) -> None:
        """Check that a text is on the page for all to see."""
        expect(self.page.get_by_text(self.word(english)).filter(visible=True).first).to_be_visible()

    def heading(self, english: str) -> None:
        """Check the title of the page."""
        expect(self.page.get_by_role("heading", name=self.word(english)).first).to_be_visible()

    def sign_in(self, identifier: str = "") -> None:
        """Sign in with identifier, professional number and one-time code."""
        self.write("Sign-in code", self.ask_for_code(identifier))
        self.click("Sign in")
        self.list_ballots()

    def list_ballots(self) -> None:
        """Wait until the sign-in is over. From an only ballot, which it opens at once, go to the list."""
        self.page.wait_for_url(re.compile("/scrutins/"), wait_until="domcontentloaded")
        vote, _, ballot = self.page.url.partition("/scrutins/")
        if ballot:
            self.page.wait_for_load_state()
            self.page.goto(f"{vote}/scrutins/")
        self.heading("Hello")

    def ask_for_code(self, identifier: str = "") -> str:
        """Type identifier and professional number; return the code that comes."""
        self.visit("/sign-in/")
        self.write("Voter ID", identifier or self.identity["identifier"])
        number = self.identity["number"]
        self.write("RPPS number" if len(number) == 11 else "Ordre registration number", number)
        before = self.site.now()
        self.click("Send me a sign-in code")
        self.heading("Enter your sign-in code")
        return self.code_sent(before)

    def code_sent(self, since: int) -> str:
        """Read the text message on the phone."""
        return self.site.wait_for(rf"{re.escape(self.identity['phone'])}: \D*(\d{{8}})\n", since)

    def sign_in_by_identity(self) -> None:
        """Sign in by the OpenID provider, and with the professional number."""
        self.show_identity()
        self.write("Ordre registration number", self.identity["number"])
        self.click("Sign in")
        self.list_ballots()

    def show_identity(self) -> None:
        """Go to the OpenID provider, and come back."""
        self.visit("/sign-in/")
        self.click("Use %(name)s")
        self.follow(f"a[href$='subject={self.identity['openid']}']")
        self.heading("One last step")

    def choose(self, choice: str) -> None:
        """Choose a list, or `blank`, and go on to the recap."""
        self.tick(choice)
        self.click("Continue")
        self.heading("Review your choice")

    def confirm(self) -> str:
        """Confirm the choice; return the reference that is shown."""
        self.click("Confirm my vote")
        self.heading("You have voted!")
        return self.reference()

    def reference(self) -> str:
        """Return the reference of the receipt that is shown, without unfolding it."""
        self.heading("Your receipt")
        return self.run("return document.querySelector('#receipt .reference').textContent")

    def unfold_receipt(self) -> None:
        """Show the receipt's reference, its QR code and its other options."""
        self.heading("Your receipt")
        if not self.run("return document.querySelector('#receipt .evidence').open"):
            self.follow("#receipt .evidence > summary")

    def forget_shown_receipts(self) -> None:
        """Go on as in a new tab. This one would show its receipt again, once a ballot's page has loaded its scripts."""
        self.run("sessionStorage.clear()")

    def copy_reference(self) -> None:
        """Take the receipt along without a download."""
        self.unfold_receipt()
        self.click("Copy the reference")

    def states(self) -> list[str]:
        """Return the states beside this person's ballots, in the words of the source."""
        english = {self.word(words): state for words, state in STATES.items()}
        return [english[text] for text in self.page.locator("main .state").all_text_contents()]

    def mail(self, since: int, subject: str) -> str:
        """Return the body of a mail to this person, with attachments."""
        text = self.site.wait_for(r"(Content-Type: .*?\n)-{79}", since)
        text = re.sub(r"(?m)^Text message to .*\n", "", text)  # printed by another thread, in between
        message = message_from_bytes(text.encode(), policy=policy.default)
        assert message["To"] == self.identity["email"]
        assert message["Subject"].strip().removeprefix("[Test] ").startswith(self.word(subject))
        return "\n".join(
            part.get_content() for part in message.walk() if part.get_content_maintype() == "text"
        )


def scan(person: Person, place: str = "#receipt") -> str:
    """Read a QR code off the screen."""
    if place == "#receipt":
        person.unfold_receipt()
    with Image.open(io.BytesIO(person.page.locator(f"{place} .qr svg").screenshot())) as image:
        return zxingcpp.read_barcodes(image, formats=zxingcpp.BarcodeFormat.QRCode)[0].text
