# SPDX-License-Identifier: GPL-3.0-or-later
"""One voter with an empty cache, who makes the requests of pages and scripts, and repeats only what they do."""

from __future__ import annotations

import asyncio
import html
import json
import re
import time
from collections import Counter
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from itertools import cycle
from pathlib import Path
from urllib.parse import urlencode

from benchmarks.first_hour.connection import Answer, Connection

TYPING_SECONDS, CHOOSING_SECONDS = 3, 5
CODE_SECONDS = 120
_PASSING = (408, 429, 500, 502, 503, 504)  # errors.js
_API_PAUSES = (0.75, 2.25, 6.75, 10)  # service.js, then controller.js
_CODE_PAGE_POLLS = (2, 5, 10, 15, 25, 40, 70, 120)  # sign-in.js
_RESOURCES = (r'src="(/[^"]+)"', r'<link [^>]*href="(/[^"]+)"', r'url\("?(/static/[^")]+)')


class VoterError(Exception):
    """The voter saw an error page, or a page that does not work."""


class Voter:
    """Goes from the home page to the receipt.

    Attributes:
        waits: Seconds spent waiting, by what for.
        repeats: How often a script had to repeat a request.
        announced: The wait in seconds that the first waiting page told, if there was one.
        codes_requested: How many sign-in codes the voter asked for.
        receipt: The answer to the ballot.
    """

    def __init__(self, number: int, ballot: bytes, port: int, phones: Path) -> None:
        self.number, self.ballot = number, ballot
        self.connection = Connection(port, f"127.1.{number // 250}.{number % 250 + 1}")
        self.waits = Counter[str]()
        self.repeats = self.announced = self.codes_requested = 0
        self.receipt: dict[str, str] = {}
        self._phone = phones / str(number)
        self._cached_until: dict[str, float] = {}

    async def vote(self, contest: str) -> None:
        """Sign in and cast the ballot."""
        with closing(self.connection):
            await self._navigate("/")
            page = await self._sign_in()
            if 'id="settings"' not in page:  # an only ballot opens at once
                page = await self._navigate(_find(rf'"(/scrutins/\w+/{contest}/)"', page))
            api = json.loads(_find(r'id="settings"[^>]*>(.*?)</script>', page))["api"]
            with self._waiting("pages"):
                for name in ("seal.json", "manifest.json", "keys.json", "election"):
                    await self._call(f"{api}/{name}")
            await asyncio.sleep(CHOOSING_SECONDS)
            question = json.dumps({"contest": contest}).encode()
            with self._waiting("pages"):
                await self._call(f"{api}/slot", question)
            with self._waiting("receipt"):
                await self._call(f"{api}/record/checkpoint", expected=403)  # the log is not public yet
                self.receipt = json.loads((await self._call(f"{api}/ballot", self.ballot)).text)

    async def _sign_in(self) -> str:
        """Return the page that follows. If no code comes, ask once for another, as the page advises."""
        while self.codes_requested < 2:
            self.codes_requested += 1
            page = await self._navigate("/sign-in/")
            await asyncio.sleep(TYPING_SECONDS)
            typed = {"identifier": f"VOTER{self.number}", "number": str(10_000 + self.number)}
            page = await self._navigate("/sign-in/", _token(page) | typed)
            if code := await self._read_code():
                return await self._navigate("/sign-in/code/", _token(page) | {"code": code})
        raise VoterError("no sign-in code")

    async def _navigate(self, path: str, form: dict[str, str] | None = None) -> str:
        """Load a page with its resources, following redirects and waiting pages."""
        while True:
            headers = {"Accept": "text/html"} | (
                {"Content-Type": "application/x-www-form-urlencoded"} if form else {}
            )
            with self._waiting("pages"):
                answer = await self.connection.request(
                    path, headers, urlencode(form).encode() if form else None
                )
                await self._load_resources(answer.text)
            if answer.status == 200:
                return answer.text
            if answer.status == 302:
                path, form = answer.headers["location"], None
            elif 'id="waiting"' in answer.text:
                with self._waiting("waiting page"):
                    await self._wait_for_turn(answer.text)
                kept = re.findall(r'type="hidden" name="(.*?)" value="(.*?)"', answer.text)
                form = {name: html.unescape(value) for name, value in kept}
            else:
                raise VoterError(f"{answer.status} at {path}")

    async def _load_resources(self, page: str) -> None:
        for path in (path for pattern in _RESOURCES for path in re.findall(pattern, page)):
            if self._cached_until.get(path, 0) < time.monotonic():
                answer = await self.connection.request(path, {})
                if answer.status != 200:
                    raise VoterError(f"{answer.status} at {path}")
                self._cached_until[path] = time.monotonic() + int(
                    _find(r"max-age=(\d+)", answer.headers["cache-control"])
                )

    async def _wait_for_turn(self, page: str) -> None:
        """Do what waiting.js does."""
        path, pause = _find('data-poll="(.*?)"', page), int(_find(r'data-pause="(\d+)"', page))
        self.announced = self.announced or int(_find(r'data-seconds="(\d+)"', page))
        while True:
            await asyncio.sleep(pause)
            with suppress(OSError, EOFError):
                answer = await self.connection.request(path, {})
                while answer.status == 302:
                    answer = await self.connection.request(answer.headers["location"], {})
                if answer.status == 200:
                    return
                if answer.status == 202:
                    pause = json.loads(answer.text)["pause"]

    async def _read_code(self) -> str:
        """Wait for the text message and type it, while the page asks what became of it."""
        start, polls, code, typed_at = time.monotonic(), list(_CODE_PAGE_POLLS), [], float(CODE_SECONDS)
        while (elapsed := time.monotonic() - start) < typed_at:
            if not code and self._phone.exists() and (code := self._phone.read_text().split()):
                typed_at = elapsed + TYPING_SECONDS
            if polls and polls[0] <= elapsed:
                del polls[0]
                with suppress(OSError, EOFError):
                    await self.connection.request("/sign-in/code/?news", {})
            await asyncio.sleep(0.25)
        self.waits["sign-in code"] += typed_at - TYPING_SECONDS * bool(code)
        return code[-1] if code else ""

    async def _call(self, path: str, body: bytes | None = None, expected: int = 200) -> Answer:
        """Call the web API as the ballot page does."""
        headers = {"Content-Type": "application/json", "Evote-Voter": str(self.number)} if body else {}
        pauses = cycle(_API_PAUSES)
        while True:
            with suppress(OSError, EOFError):
                async with asyncio.timeout(60):
                    answer = await self.connection.request(path, headers, body, cookies=bool(body))
                if answer.status == expected:
                    return answer
                if answer.status not in _PASSING:
                    raise VoterError(f"{answer.status} at {path}")
            self.repeats += 1
            await asyncio.sleep(next(pauses))

    @contextmanager
    def _waiting(self, what: str) -> Iterator[None]:
        start = time.monotonic()
        yield
        self.waits[what] += time.monotonic() - start


def _token(page: str) -> dict[str, str]:
    return {"csrfmiddlewaretoken": _find(r'name="csrfmiddlewaretoken" value="(\w+)"', page)}


def _find(pattern: str, page: str) -> str:
    if found := re.search(pattern, page):
        return found[1]
    raise VoterError(f"a page without {pattern}")
