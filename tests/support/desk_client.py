# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the laptop's or the server's desk in the test process, with a client without JavaScript.

Django has one set of settings, so only one desk runs at a time.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from io import StringIO
from pathlib import Path
from typing import Self
from unittest.mock import patch

from bs4 import BeautifulSoup
from django.conf import settings
from django.template import engines
from starlette.types import ASGIApp

from evote import Office
from evote.manifest import Draft
from support.desk_data import HOLDERS, File
from support.django_in_process import HOST, LAPTOP, configured, site_application, site_environment
from support.form_client import Tab, text_of
from support.waiting import DEADLINE
from voting_site.desk.laptop import start
from voting_site.desk.laptop.middleware import new_entry_path

ADDRESS, HOME = "127.0.0.1:4321", "/0123abcd"
"""Where the laptop's desk believes that it is. No socket is involved."""
NOW = 4_070_941_200
"""The opening time of drafts whose hours do not matter: 1 January 2099."""
SAVE = "Save and continue"
_ENGINES: dict[str, object] = {}  # or every test would compile the laptop's templates again


class Desk(Tab):
    """An organiser's tab. It has what `Room` needs of a browser."""

    language = "en"

    def __init__(self, application: ASGIApp, origin: str, home: str) -> None:
        super().__init__(application, origin)
        self.application, self.home, self.folder = application, home, settings.DESK

    @property
    def name(self) -> str:
        """The election of the current page."""
        return self.path.partition("/elections/")[2].partition("/")[0]

    @property
    def office(self) -> Office:
        return Office(self.folder / self.name)

    @property
    def alert(self) -> str:
        return " ".join(map(text_of, self.page.find_all(role="alert")))

    @property
    def elections(self) -> list[str]:
        return sorted(one.name for one in self.folder.glob("[!.]*"))

    def go(self, path: str = "") -> Self:
        return self.visit(f"{self.home}/{path}")

    def step(self, path: str = "") -> Self:
        """Open another page of the current election."""
        return self.go(f"elections/{self.name}/{path}")

    def post(self, path: str, **data: str) -> Self:
        """Send a form that the current election's page does not offer, as a page left open would."""
        data["csrfmiddlewaretoken"] = self.http.cookies[settings.CSRF_COOKIE_NAME]
        address = f"{self.home}/elections/{self.name}/{path}"
        return self._show(self.http.post(address, data=data, headers={"Origin": self._origin}))

    def begin(self, example: str, title: str = "Essai", **more: object) -> Self:
        """Fill in the first page, for a practice run unless `trial` is False."""
        return self.go("new/").save({"title": title, "example": example, "trial": True} | more)

    def open(self, name: str, draft: Draft) -> Office:
        """Show an election that was made in a terminal."""
        office = Office.create(self.folder / name, draft)
        self.go(f"elections/{name}/")
        return office

    def save(self, values: dict[str, object] | None = None) -> Self:
        return self.fill(values).press(SAVE)

    def choose(self, **options: object) -> Self:
        """Change what is asked with the key, such as the sign-in, and return to the review."""
        return self.step("bureau/").save(options)

    def word_invitation(self, **fields: object) -> Self:
        """Change the page of the invitation, and return to the review."""
        return self.step("invitation/").save(fields)

    def read(self, table: File | bytes) -> Self:
        return self.fill(table=("table.csv", table) if isinstance(table, bytes) else table).press(
            "Read the file"
        )

    def name_the_bureau(self, more: dict[str, object] | None = None) -> Self:
        return self.save({f"name-{at}": name for at, name in enumerate(HOLDERS)} | (more or {}))

    def download(self, link: str) -> bytes:
        return (
            self.http.get(self._address(self._named("a[href]", link)[0]["href"])).raise_for_status().content
        )

    def _make_archive(self) -> None:
        self.follow("Get the archive").fill({"keeper-1": "Ada", "keeper-2": "Bea"}).press("Make the archive")

    def fetch_archive(self) -> tuple[bytes, list[str]]:
        """Make and download the archive that this page offers, and come back; return it and its codes."""
        here = self.path
        self._make_archive()
        codes = [code.text for code in self.page.select("#archive-codes dd")]
        archive = self.download("Download the archive")
        self.visit(here)
        return archive, codes

    def close_file(self) -> Self:
        """On the page "Close the file", download the archive if it is asked for, and close."""
        if "First download the archive" in self.text:
            self.fetch_archive()
        return self.fill(confirm=True).press("Close the file for good")

    def close_file_without_archive(self) -> Self:
        """On the page "Close the file", try to make the archive, which must fail, and give it up."""
        here = self.path
        self._make_archive()
        return self.visit(here).fill(confirm=True, without_archive=True).press("Close the file for good")

    def hand_over(self, button: str) -> tuple[bytes, str]:
        """Return the parcel and its password."""
        self.press(button)
        return self.download("Download the file"), self.page.find(id="password").text

    def receive(self, parcel: bytes, password: str = "") -> Self:
        self.fill({"parcel": ("election.evote", parcel)} | ({"password": password} if password else {}))
        return self.press("Receive the election")

    def wait(self) -> Self:
        """Wait until the machine has finished its work, as the page's script does."""
        while work := self.page.find(id="work"):
            while self.http.get(work["data-from"]).json()["busy"]:
                pass
            self.visit(self.path)
        return self

    def reply(self, button: str, **fields: str) -> Self:
        """Answer a session's question by the first button that a selector finds."""
        return self.fill(fields).press(self.page.find(id="question").select_one(button))

    def give_share(self, file: File) -> Self:
        return self.fill(file=file).press("Use this file")

    def press_enter(self) -> Self:
        return self.press(self.page.main.select_one("button.unseen"))

    def document(self) -> BeautifulSoup:
        return self.page

    def look(self, name: str) -> None:
        """Only a real browser takes pictures."""


class Laptop(Desk):
    """The tab that `evote-site desk` opens."""

    def __init__(self, machine: Path) -> None:
        self.machine, self.sticks, self.entry = machine, machine / "sticks", settings.DESK / ".desk" / "entry"
        super().__init__(start.application(ADDRESS, HOME, self.entry), f"http://{ADDRESS}", HOME)
        self.visit(new_entry_path(self.entry))

    def plug_in(self, *labels: str) -> None:
        for label in labels:
            (self.sticks / label).mkdir()


class NoProcess:
    """Stands in for the process of the trial site."""

    url, is_running = "http://localhost:4322/", True

    def __init__(self, dossier: object) -> None:
        self.messages = deque[list[str]]()

    def stop(self) -> None:
        self.is_running = False


@contextmanager
def laptop(machine: Path) -> Iterator[Laptop]:
    """Run the desk of a machine whose home folder is given. A request returns once its session asks or ends."""
    for folder in ("Elections/.desk", "sticks", "Downloads"):
        (machine / folder).mkdir(parents=True, exist_ok=True)
    own = {"HOME": str(machine), "EVOTE_STATE_HOME": str(machine / "state"), "PARAMETERS": "toy-512"}
    with configured(start.environment(machine / "Elections", machine / "sticks", HOME) | own, LAPTOP):
        from voting_site.desk.laptop import local_test_site, wizard_thread

        with (
            patch.object(engines, "_engines", _ENGINES),
            patch.object(wizard_thread, "_PROMPT_WAIT_SECONDS", DEADLINE),
            patch.object(local_test_site, "LocalSite", NoProcess),
            patch("os.sync"),  # it would wait for the writes of all other tests
        ):
            try:
                yield Laptop(machine)
            finally:
                for talk in list(wizard_thread.wizards.values()):
                    talk.leave()


@contextmanager
def server(folder: Path, role: str = "organiser", **more: str) -> Iterator[Desk]:
    """Run a site that has a desk, with any `more` settings, and sign an officer in."""
    (folder / "elections").mkdir(parents=True, exist_ok=True)
    given = {
        "ELECTIONS": "",
        "DESK": str(folder / "elections"),
        "ORGANISER": "Ateliers",
        "PARAMETERS": "toy-512",
    }
    with (
        configured(site_environment(folder, **given | more)),
        patch("os.sync"),
    ):
        from django.contrib.auth.models import User
        from django.core.management import call_command
        from django.utils import timezone

        if not User.objects.filter(username=role).exists():
            call_command(
                "make_officer", role, role=role, all_votes=True, password_alone=True, stdout=StringIO()
            )
            officer = User.objects.get(username=role)
            officer.set_password("chosen at the first sign-in")
            officer.email = f"{role}@ateliers.example"
            officer.last_login = timezone.now()
            officer.save()
        desk = Desk(site_application(), f"https://{HOST}", "/office/desk")
        desk.visit("/office/sign-in/").fill(username=role, password="chosen at the first sign-in")
        with patch.object(desk.http, "follow_redirects", False):  # they end at a page that no test reads
            desk.press("Sign in")
        yield desk.go()
