# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a signed-in browser page, in either language, from the server's "New election" page to a submitted election."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from datetime import datetime
from zoneinfo import ZoneInfo

from playwright.sync_api import Page, expect

from support.desk import upload
from support.desk_data import FIRST_NAMES, LAST_NAMES, TITLES, File, candidates_table
from support.waiting import DEADLINE

MEETING_TITLE, COUNCIL_TITLE = "Assemblée 2027", TITLES["works-council"]
VOTERS = {str(1001 + row): f"e{1001 + row}@example.org" for row in range(len(FIRST_NAMES))}
"""Each voter's number and address."""
TRUSTEES = {
    "Anne Marchal": "anne@home.example",
    "Paul Texier": "paul@home.example",
    "Claire Joubert": "claire@home.example",
}
"""Each trustee's name and address; the first is the chair."""


def electors_table() -> File:
    """The `VOTERS`, who are also the candidates of the works council."""
    people = zip(VOTERS.items(), FIRST_NAMES, LAST_NAMES, strict=True)
    rows = (f"{number};{last};{first};{address}\n" for (number, address), first, last in people)
    return ("électeurs.csv", f"Matricule;Nom;Prénom;E-mail\n{''.join(rows)}".encode())


@dataclass(frozen=True)
class Preparation:
    """Fills in the pages. Each method returns on the overview, and loads no page that an organiser would not.

    Attributes:
        opens: POSIX seconds, as is `closes`; both are cut to the minute. A past opening takes effect once it is signed.
        real: Whether the mode is REAL, with a key of 3072 bits. A practice run's size is the site's PARAMETERS.
        seen: Called with a name for each page, once it is filled in.
    """

    page: Page
    opens: float
    closes: float
    real: bool = True
    zone: str = "UTC"
    seen: Callable[[str], object] = lambda _name: None

    def general_meeting(self, proxies: dict[str, str] | None = None, *, with_trustees: bool = False) -> None:
        """A motion (`comptes`: `yes` or `no`) and one seat (`comite`: `ada-roy` or `bo-duc`).

        By default the server holds the key.
        """
        self._name("association", MEETING_TITLE)
        self._fill(
            {
                "b0-motions": "Comptes ?",
                "b0-1-title": "Comité",
                "b0-1-lines": "Ada Roy\nBo Duc",
                "b0-1-seats": "1",
            }
        )
        self._save("ballots")
        self._hours_and_electors()
        if with_trustees:
            self._name_trustees()
        else:
            self.page.locator("[name=key_holder][value=server]").check()
        self._save_key()
        if proxies:
            self.page.locator("a[href$='/proxies/']").click()
            self._fill({"limit": "2"})
            self.page.get_by_role("button", name="Save the limit").click()
            for giver, holder in proxies.items():
                self._fill({"giver": giver, "holder": holder})
                self.page.get_by_role("button", name="Add the proxy").click()
                self.page.locator(f"[name=revoke][value='{giver}']").wait_for(state="attached")
            self.page.get_by_role("link", name="Back to the review").click()
        self._submit()

    def works_council(self) -> None:
        """Two ballots, with the lists `ensemble` and `avenir` for three seats; two of `TRUSTEES` can decrypt."""
        self._name("works-council", COUNCIL_TITLE)
        self._fill({"b0-title": "Titulaires", "b1-title": "Suppléants"})
        self.page.locator("details:has(#table) > summary").click()
        self._drop(candidates_table("works-council"))
        self._fill({"b0-0-seats": "3", "b1-0-seats": "3"})
        self._save("ballots")
        self._hours_and_electors()
        self._name_trustees()
        self._save_key()
        if self.real:
            self.page.locator("#lot-0-0").select_option("Ensemble")
            self.page.locator("#lot-0-1").select_option("Avenir")
            self._fill({"witnesses": ", ".join(TRUSTEES)})
        self._submit()

    def _name_trustees(self) -> None:
        self.page.locator("[name=key_holder][value=trustees]").check()
        for row, (name, address) in enumerate(TRUSTEES.items()):
            self._fill({f"name-{row}": name, f"email-{row}": address})

    def copy_of_meeting(self, title: str) -> None:
        """From the page that copies a general meeting: allow early closing, replace `bo-duc` by `cy-lys`, and the roll."""
        self._fill({"title": title})
        self._fill_hours()
        for name in ("early_closing", "new_ballots", "new_electors"):
            self.page.locator(f"[name={name}]").check()
        self._save("copy")
        self._fill({"b0-1-lines": "Ada Roy\nCy Lys"})
        self._save("ballots")
        self._electors()
        self._submit()

    def _name(self, kind: str, title: str) -> None:
        self._fill({"title": title})
        self.page.locator(f"[name=example][value={kind}]").check()
        if not self.real:
            self.page.locator("details:has(#trial) > summary").click()
            self.page.locator("#trial").check()
        self._save("kind")

    def _fill_hours(self) -> None:
        self.page.locator("#zone").select_option(self.zone)
        for name, seconds in (("opens", self.opens), ("closes", self.closes)):
            moment = datetime.fromtimestamp(seconds, ZoneInfo(self.zone))
            self._fill({f"{name}_day": f"{moment:%Y-%m-%d}", f"{name}_hour": f"{moment:%H:%M}"})

    def _hours_and_electors(self) -> None:
        self._fill_hours()
        self._save("hours")
        self._electors()

    def _electors(self) -> None:
        self.seen("electors")
        self._drop(electors_table())

    def _save_key(self) -> None:
        self.page.locator("[name=small][value=publish]").check()
        self._save("bureau")

    def _submit(self) -> None:
        self._save("review")
        expect(self.page.locator("#next")).to_be_visible()

    def _fill(self, values: dict[str, str]) -> None:
        for field_id, value in values.items():
            self.page.locator(f"#{field_id}").fill(value)

    def _drop(self, file: File) -> None:
        with self.page.expect_navigation():
            self.page.locator("#table").set_input_files(upload(*file))

    def _save(self, name: str) -> None:
        self.seen(name)
        with self.page.expect_navigation():
            self.page.locator("main form button.button:not(.second):visible").last.click()
        assert self.page.locator("[role=alert]").all_inner_texts() == []


def wait_for_stage(page: Page, stage: str, seconds: float = DEADLINE) -> None:
    """Wait, without loading a page, until the overview has updated itself to a stage of `ExchangeStatus`."""
    page.locator(f"#heading[data-stage={stage}]").wait_for(timeout=seconds * 1000)


def download_minutes(page: Page, seconds: float = DEADLINE) -> bytes:
    """Wait until the overview offers the minutes, and return the PDF."""
    link = page.locator("#next a.button[href$='.pdf']")
    link.wait_for(timeout=seconds * 1000)
    with page.expect_download() as download:
        link.click()
    return download.value.path().read_bytes()


def download_archive(page: Page) -> None:
    """From the page "Close the file", make and download the archive, and come back."""
    here = page.url
    page.locator("#archive a").click()
    page.fill("#keeper-1", "Anne Marchal")
    page.fill("#keeper-2", "Paul Texier")
    page.locator("main form button").click()
    with page.expect_download() as download:
        page.locator("a[href$='.tar']").click()
    download.value.path()  # waits for its end
    page.goto(here)
