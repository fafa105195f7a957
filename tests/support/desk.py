# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the desk in a subprocess and drives it in a real browser.

Also for scripts/make/desk_pictures.py.
"""

from __future__ import annotations

import os
import re
import signal
import subprocess
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from datetime import UTC, datetime, timedelta
from email import message_from_string, policy
from pathlib import Path
from zoneinfo import ZoneInfo

from bs4 import BeautifulSoup
from playwright.sync_api import BrowserContext, Locator, expect

from support.desk_data import HOLDERS, PDF, TITLES, File, candidates_table, electors_table
from support.ports import reserved_port
from support.site_browser import QUICKLY, Person, VotingSite, _wait_until_served
from support.site_commands import evote_site
from support.waiting import DEADLINE, wait_until


def upload(name: str, data: bytes) -> dict:
    return {"name": name, "mimeType": "application/octet-stream", "buffer": data}


class Laptop:
    """A machine with the desk's folder, and a stick for each holder."""

    def __init__(self, home: Path, **environment: str) -> None:
        self.home, self.folder, self.sticks = home, home / "Elections", home / "sticks"
        self.said = home / "said.log"
        own = {"HOME": str(home), "TMPDIR": str(home / "tmp"), "EVOTE_STATE_HOME": str(home / "state")}
        self.environment = os.environ | {"PARAMETERS": "toy-512", "LANGUAGE": "en"} | own | environment
        self.process: subprocess.Popen | None = None
        for folder in (self.sticks, home / "tmp", home / "Downloads"):
            folder.mkdir(parents=True, exist_ok=True)

    def plug_in(self, *labels: str) -> None:
        for label in labels:
            (self.sticks / label).mkdir(exist_ok=True)

    def start(self) -> str:
        """Start the program, which may be running already; return the address that it prints."""
        command = [sys.executable, "-m", "voting_site", "desk", "--no-browser", "--sticks", str(self.sticks)]
        since = self.said.stat().st_size if self.said.exists() else 0
        with self.said.open("ab") as log:
            started = subprocess.Popen(
                command, env=self.environment, stdout=log, stderr=log, start_new_session=True
            )

        def address() -> re.Match[bytes] | None:
            assert not started.poll(), self.said.read_text()
            return re.search(rb"(http://\S+)\n", self.said.read_bytes()[since:])

        found = wait_until(address, self.said.read_text)
        if self.process is None:
            self.process = started
        else:
            assert started.wait(DEADLINE) == 0
        return found[1].decode()

    def stop(self, number: int = signal.SIGKILL) -> None:
        """End the program and all that it has started."""
        if self.process:
            os.killpg(self.process.pid, number)
            self.process.wait(DEADLINE)
            self.process = None


@contextmanager
def laptop(home: Path, **environment: str) -> Iterator[Laptop]:
    machine = Laptop(home, **environment)
    try:
        yield machine
    finally:
        machine.stop()


@contextmanager
def server(folder: Path) -> Iterator[tuple[VotingSite, str]]:
    """Set up a site without an election, as its administrator does once; yield it and an organiser's first password."""
    port, site = reserved_port(), folder / "site"
    environment = os.environ | {
        "EMAIL_BACKEND": "django.core.mail.backends.console.EmailBackend",
        "PROOFS_AT_ONCE": "1",
    }
    evote_site(
        *("setup", site, "--desk", "--support-email", "vote@ateliers.example", "--host", f"localhost:{port}"),
        *("--without-tls", "--organiser", "Ateliers de démonstration"),
    )
    officer = ["make_officer", "secretariat", "--role", "organiser", "--password-alone"]
    settings = {"EVOTE_SITE": str(site), "DJANGO_SETTINGS_MODULE": "voting_site.settings"}
    # In a process of its own, since this one hashes passwords in a way that a real server refuses.
    password = subprocess.check_output(
        [sys.executable, "-c", QUICKLY.format("django"), *officer], env=environment | settings, text=True
    ).split()[-1]
    with (said := folder / "site.log").open("wb") as log:
        serve = [sys.executable, "-m", "voting_site", "serve", site]
        process = subprocess.Popen(serve, env=environment, stdout=log, stderr=log, start_new_session=True)
    try:
        _wait_until_served(f"http://localhost:{port}", process, said)
        yield VotingSite(f"http://localhost:{port}", site, said, process.pid), password
    finally:
        with suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()


class Organiser(Person):
    """Somebody at the desk. `seen` is called with a name for every page that they stop at."""

    def __init__(
        self,
        context: BrowserContext,
        language: str = "en",
        seen: Callable[[Organiser, str], object] = lambda *_: None,
    ) -> None:
        super().__init__(context, None, "anna", language)
        self.page.set_default_timeout(DEADLINE * 1000)
        self.look = lambda name: seen(self, name)
        self.broken: list[str] = []
        self.page.on("pageerror", lambda error: self.broken.append(str(error)))

    def press(self, button: str | Locator) -> None:
        """Press a button or link, and wait for the next page."""
        with self.page.expect_navigation():
            (self.find(button) if isinstance(button, str) else button).click()

    def drop(self, field: str, file: File) -> None:
        """Choose a file that is read at once."""
        with self.page.expect_navigation():
            self.page.locator(field).set_input_files(upload(*file))

    def prepare(self, kind: str, *, real: bool = False, minutes: int = 600) -> None:
        """Fill in every page of a new election."""
        self.look("start")
        self.press("New election")
        self.name(kind, real=real)
        self.ballots(kind)
        self.hours(minutes)
        self.electors(kind)
        self.tick("publish")
        self.bureau()
        self.look("review")
        self.press("This is correct")

    def name(self, kind: str, *, real: bool = False) -> None:
        self.write("Name of the election", TITLES.get(kind, kind))
        self.tick(kind)
        self.look("kind")
        if not real:
            self.page.get_by_text(self.word("Is this a test election?")).click()
            self.page.locator("#trial").check()
        self.press("Save and continue")

    def ballots(self, kind: str) -> None:
        if kind == "referendum":
            self.write("Motions, one to a line", "Approuvez-vous l’accord sur le télétravail ?")
            self.page.locator("#b0-lines").fill("Oui\nNon")
        else:
            for at, title in enumerate(("Titulaires", "Suppléants") if kind == "works-council" else ()):
                self.page.locator(f"#b{at}-title").fill(title)
            self.page.get_by_text(self.word("Read the candidates from a spreadsheet")).click()
            self.drop("#table", candidates_table(kind))
            for seats in self.field("Seats to fill").all():
                seats.fill("3")
            self.page.locator("#b0-0-0-file").set_input_files(upload("Profession de foi.pdf", PDF))
        self.look("ballots")
        self.press("Save and continue")

    def hours(self, minutes: int = 600) -> None:
        now = datetime.now(ZoneInfo("Europe/Paris"))
        length = timedelta(minutes=minutes)
        if (now - timedelta(hours=2)).dst() != (now + length + timedelta(hours=2)).dst():
            now = now.astimezone(UTC)  # the desk refuses an hour at which the clocks change
            self.page.locator("#zone").select_option("UTC")
        for name, moment in (("opens", now), ("closes", now + length)):
            self.page.locator(f"#{name}_day").fill(f"{moment:%Y-%m-%d}")
            self.page.locator(f"#{name}_hour").fill(f"{moment:%H:%M}")
        self.look("hours")
        self.press("Save and continue")

    def electors(self, kind: str) -> None:
        self.drop("#table", electors_table(kind))
        self.mend()

    def mend(self) -> None:
        expect(self.page.locator(".faults > li")).to_have_count(2)
        self.look("electors")
        for field_, value in zip(
            self.page.locator(".marked input").all(), ("e1005@example.org", "1010"), strict=True
        ):
            field_.fill(value)
        self.press("Save the corrections")
        self.look("roll")
        self.press("Continue")

    def bureau(self) -> None:
        for at, name in enumerate(HOLDERS):
            self.page.locator(f"#name-{at}").fill(name)
        self.look("bureau")
        self.press("Save and continue")

    def wait(self) -> None:
        """Wait until the machine has finished its work."""
        self.page.locator("main:not(:has(#work))").wait_for()
        self.page.wait_for_load_state()

    def document(self) -> BeautifulSoup:
        return BeautifulSoup(self.page.content(), "html.parser")

    def reply(self, button: str, **fields: str) -> None:
        """Answer a session's question by the first button that a selector finds."""
        for name, value in fields.items():
            self.page.locator(f"#question #{name}").fill(value)
        self.press(self.page.locator(f"#question {button}").first)

    def download(self, link: str) -> bytes:
        with self.page.expect_download() as download:
            self.click(link)
        return download.value.path().read_bytes()

    def give_share(self, file: File) -> None:
        self.drop("#file", file)

    def hand_over(self, button: str, folder: Path) -> tuple[Path, str]:
        """Press one button; return the file that the browser saves, and the password on the page."""
        with self.page.expect_download() as download:
            self.find(button).click()
        download.value.save_as(file := folder / download.value.suggested_filename)
        self.look("hand-over")
        return file, self.page.locator("#password").text_content()

    def receive(self, link: str, file: Path, password: str = "") -> None:
        self.press(link)
        self.page.locator("#parcel").set_input_files(file)
        if password:
            self.write("Transport password", password.lower())
        self.look("receive")
        self.press("Receive the election")
        expect(self.page.locator("#next")).to_be_visible()

    def sign_in_to_office(self, site: VotingSite, password: str) -> None:
        self.page.goto(f"{site.url}/office/desk/")
        self.page.locator("[name=username]").fill("secretariat")
        self.page.locator("[name=password]").fill(password)
        self.press(self.page.locator("main button"))
        for field_ in self.page.locator("[type=password]").all():
            field_.fill("un nouveau mot de passe")
        self.press(self.page.locator("main button"))
        self.heading("My elections")


def vote(
    context: BrowserContext,
    address: str,
    identifier: str,
    number: str,
    code: Callable[[], str],
    choice: str,
    language: str = "en",
) -> None:
    """Sign in to a site, and cast every ballot for one option; where names can be struck out, strike the first."""
    voter = Person(context, None, "anna", language)
    voter.page.goto(address.rstrip("/") + "/sign-in/")
    voter.write("Voter ID", identifier)
    voter.page.locator("[name=number]").fill(number)
    voter.click("Send me a sign-in code")
    voter.write("Sign-in code", code())
    voter.click("Sign in")
    voter.list_ballots()
    ballots = voter.page.locator("main a[href*='/scrutins/']").evaluate_all("all => all.map(one => one.href)")
    assert ballots
    for ballot in dict.fromkeys(ballots):
        voter.page.goto(ballot)
        voter.tick(choice)
        for box in voter.page.locator(".strike:visible [value='1']").all():
            box.check()
        voter.click("Continue")
        voter.heading("Review your choice")
        voter.confirm()
    voter.page.close()


def vote_on_the_laptop(at: Organiser, row: int, choice: str) -> None:
    """Vote on the trial site with what the desk's page shows."""
    _, identifier, number = at.page.locator(".voters tbody tr").nth(row).locator("td").all_inner_texts()
    address = at.find("Open the voting site").get_attribute("href")

    def code() -> str:
        message = at.page.locator(
            ".messages li", has_text=re.compile(rf"{number}@.*\d{{8}}", re.DOTALL)
        ).first
        return re.search(r"\d{8}", message.inner_text())[0]

    with at.page.context.browser.new_context(locale=at.language) as context:
        vote(context, address, identifier, number, code, choice, at.language)


def mail_to(site: VotingSite, address: str, pattern: str) -> str:
    """Wait for an email to somebody, and return the first group of a pattern in it."""

    def find() -> str | None:
        # A message and the line that ends it are written apart, so another sender's message can come between them.
        written = site.said.read_text(encoding="utf-8").rpartition("-" * 79)[0]
        for text in re.split("(?=Content-Type:)", written)[1:]:
            mail = message_from_string(text.partition("-" * 79)[0], policy=policy.default)
            if mail["To"] == address and (found := re.search(pattern, mail.get_payload())):
                return found[1]
        return None

    return wait_until(find, site.said.read_text)
