# SPDX-License-Identifier: GPL-3.0-or-later
"""The voters of another election on the same site, who vote one after another while the large one is held."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from itertools import chain, repeat
from pathlib import Path
from threading import Event, Thread

import httpx

from evote import Choice, Office, Slot, encrypt_ballot

DOMAIN, VOTERS = "club.example", 60
_PAUSE_SECONDS, _PAGES_PER_VOTER, _TIMEOUT_SECONDS = 1, 20, 60


@dataclass(frozen=True)
class Answer:
    """What a voter got. `error` is empty if it was what they asked for."""

    asked_at: float
    seconds: float
    error: str


class _RefusedError(Exception):
    """A voter got an error, and gives up."""


class OtherVoters:
    """Makes one request a second: each voter signs in by link, casts a ballot, and reloads the list of ballots.

    Nobody repeats a request that failed.
    """

    def __init__(self, folder: Path, links: list[str]) -> None:
        self.answers: list[Answer] = []
        self.ballots = 0
        self._election, self._links, self._stopping = Office(folder).election, links, Event()

    @contextmanager
    def voting(self) -> Iterator[None]:
        thread = Thread(target=self._run)
        thread.start()
        try:
            yield
        finally:
            self._stopping.set()
            thread.join()

    def _run(self) -> None:
        # If a run outlasts the voters, the last one stays to reload.
        for turn, link in enumerate(chain(self._links, repeat(self._links[-1]))):
            if self._stopping.is_set():
                return
            address, _, key = link.partition("#key=")
            origin = re.match(r"http://[^/]+", address)[0]
            headers = {"Origin": origin, "Accept": "text/html"}
            with httpx.Client(
                base_url=origin, headers=headers, timeout=_TIMEOUT_SECONDS, follow_redirects=True
            ) as browser:
                try:
                    self._visit(browser, address, key, casts=turn < len(self._links))
                except _RefusedError:
                    continue
                except Exception as error:  # noqa: BLE001 - a page that lacks something is an error too
                    self.answers.append(Answer(time.monotonic(), 0, repr(error)))

    def _visit(self, browser: httpx.Client, address: str, key: str, *, casts: bool) -> None:
        token = re.search(r'name="csrfmiddlewaretoken" value="(\w+)"', self._ask(browser, address).text)[1]
        page = self._ask(browser, address, data={"csrfmiddlewaretoken": token, "key": key})
        if casts:
            settings = json.loads(re.search(r'id="settings"[^>]*>(.*?)</script>', page.text)[1])
            contest = self._election.manifest.contests[0].id
            headers = {"Evote-Voter": settings["voter"], "Content-Type": "application/json"}
            slot = self._ask(browser, f"{settings['api']}/slot", json={"contest": contest}, headers=headers)
            own = Slot.from_answer(slot.json(), contest=contest, voter=settings["voter"])
            ballot = encrypt_ballot(self._election, own, Choice.blank())
            self._ask(browser, f"{settings['api']}/ballot", content=ballot.to_bytes(), headers=headers)
            self.ballots += 1
        for _ in range(_PAGES_PER_VOTER):
            if not self._stopping.is_set():
                self._ask(browser, re.match(r"/e/[^/]+/", page.url.path)[0] + "scrutins/")

    def _ask(self, browser: httpx.Client, address: str, **body: object) -> httpx.Response:
        self._stopping.wait(_PAUSE_SECONDS)
        start = time.monotonic()
        try:
            answer = browser.request("POST" if body else "GET", address, **body)
            is_signed_out = answer.history and "/sign-in/" in answer.url.path
            error = (
                "signed out"
                if is_signed_out
                else ""
                if answer.status_code == 200
                else str(answer.status_code)
            )
        except httpx.HTTPError as failure:
            error = type(failure).__name__
        self.answers.append(Answer(start, time.monotonic() - start, error))
        if error:
            raise _RefusedError
        return answer
