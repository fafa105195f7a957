# SPDX-License-Identifier: GPL-3.0-or-later
"""Measure the browser client in headless Chromium: a ballot with its proof against the naive way in the same page.

python -m benchmarks.browser             # ten lists and blank at 3072 bits
"""

from __future__ import annotations

import json
import shutil
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import TYPE_CHECKING

from evote import PublicElection
from evote._core.encoding.base64url import encode_base64url
from evote._core.manifest.contests import AnyContest
from evote.testing.demo.crypto_benchmarks import Bench

if TYPE_CHECKING:
    from playwright.sync_api import Browser

CLIENT = Path(__file__).resolve().parent.parent / "clients" / "js"
_PATIENCE = 120_000  # milliseconds
_FLAGS = ("--disable-quic", "--disable-background-networking", "--disable-component-update", "--disable-sync")


@dataclass(frozen=True, slots=True)
class BrowserFigures:
    """What a page measured; milliseconds.

    Attributes:
        options: Lists and blank.
        bits: Length of the modulus.
        table: To make the table, once, while the voter reads the lists.
        vote: To encrypt and prove a choice.
        naive: The same by one full power for every power.
        blocked: Longest time that the page did not answer meanwhile.
    """

    options: int
    bits: int
    table: float
    vote: float
    naive: float
    blocked: float

    @property
    def times(self) -> float:
        """How many times the naive way takes as long."""
        return self.naive / self.vote


def bench_election(parameters: str, lists: int | AnyContest, voters: int = 1000) -> PublicElection:
    """Return an election with a throwaway key."""
    return Bench(parameters, lists, voters).election


def election_files(election: PublicElection) -> dict[str, str]:
    """Return the three files of an election in base64url."""
    return {
        name: encode_base64url(getattr(election, name).to_bytes()) for name in ("seal", "manifest", "keys")
    }


def chromium() -> str | None:
    """Return the browser of this machine."""
    return shutil.which("chromium") or shutil.which("google-chrome")


class _Pages(SimpleHTTPRequestHandler):
    """Serves the client's folder, and the election beside the page."""

    def __init__(self, election: bytes, *given: object) -> None:
        self._election = election
        super().__init__(*given, directory=str(CLIENT))  # type: ignore[arg-type]

    def do_GET(self) -> None:
        if self.path != "/bench/election.json":
            super().do_GET()
            return
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(self._election)

    def log_message(self, *_: object) -> None:
        """Say nothing."""


@contextmanager
def served(election: PublicElection) -> Iterator[str]:
    """Serve the client with an election, and yield the address of its `bench` folder."""
    files = json.dumps(election_files(election)).encode()
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Pages, files)) as server:
        Thread(target=server.serve_forever).start()
        yield f"http://127.0.0.1:{server.server_port}/bench/"
        server.shutdown()


@contextmanager
def open_browser() -> Iterator[Browser]:
    """Start Chromium without a window."""
    from playwright.sync_api import sync_playwright

    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=chromium(), args=_FLAGS)
        yield browser
        browser.close()


def measure_browser(parameters: str = "evote-3072", lists: int = 10) -> BrowserFigures:
    """Open the page in Chromium, and return what it shows."""
    with served(bench_election(parameters, lists)) as address, open_browser() as browser:
        page = browser.new_page()
        page.goto(address)
        page.wait_for_function("document.querySelector('#figures').textContent.length > 9", timeout=_PATIENCE)
        figures = json.loads(page.inner_text("#figures"))
    return BrowserFigures(**figures)


def main() -> None:
    """Measure and print."""
    found = measure_browser()
    sys.stdout.write(
        f"{found.options} options at {found.bits} bits: {found.vote:.0f} ms\n"
        f"a table, made once before that: {found.table:.0f} ms\n"
        f"the naive way: {found.naive:.0f} ms, {found.times:.1f} times as long\n"
        f"longest time that the page did not answer: {found.blocked:.0f} ms\n"
    )


if __name__ == "__main__":
    main()
