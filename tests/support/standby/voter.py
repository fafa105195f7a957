# SPDX-License-Identifier: GPL-3.0-or-later
"""Voters who make the requests of the site's pages and scripts, and repeat only what those repeat."""

from __future__ import annotations

import json
import re
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from itertools import cycle
from threading import Event

import httpx
from benchmarks.first_hour.voter import _API_PAUSES, _PASSING, VoterError, _find, _token
from bs4 import BeautifulSoup

from evote._core.record.ballot import Slot
from evote._core.record.sealed_election_data import PublicElection
from evote.ballot import Choice, EncryptedBallot, encrypt_ballot
from support.standby.checks import Acknowledgement, Observations
from support.voter_client import check_receipt
from support.waiting import DEADLINE

_WAITING_PAGE_SECONDS = 5
_UNUSED_LINK = re.compile(r'id="no-link"[^>]* hidden')  # the page of a link that the site has not refused
_BALLOT_LINK = re.compile(r'href="([^"]*/scrutins/\w+/[\w-]+/)"')


class Voter:
    """One browser. Whatever a voter would see as an error is noted in `seen`, and raises VoterError.

    Attributes:
        pauses: Seconds between requests to the web API, as in the real client; shorten them for quicker trials.
        gives_up: Set it to end the repetitions.
    """

    TRANSPORT = httpx.HTTPTransport(limits=httpx.Limits(max_keepalive_connections=0))
    pauses: Sequence[float] = _API_PAUSES

    def __init__(self, number: str, link: str, election: PublicElection, seen: Observations) -> None:
        self.number, self.link, self._election, self._seen = number, link, election, seen
        self.gives_up, self.api = Event(), ""
        origin = link.partition("/e/")[0]
        self._http = httpx.Client(
            base_url=origin, headers={"Origin": origin}, transport=self.TRANSPORT, timeout=DEADLINE
        )

    def sign_in(self) -> None:
        address, _, key = self.link.partition("#key=")
        page = self.navigate(address)
        # The load balancer's own waiting page drops the form, and then the button must be pressed again.
        while _UNUSED_LINK.search(page):
            page = self.navigate(address, _token(page) | {"key": key})
        # Only the first request skips the list of ballots, and its answer may have been lost.
        if 'id="settings"' not in page and (ballot := _BALLOT_LINK.search(page)):
            page = self.navigate(ballot[1])
        if 'id="settings"' not in page:
            shown = BeautifulSoup(page, "html.parser").get_text(" ", strip=True)
            raise self._error(f"no ballot after signing in, but: {shown}")
        self.api = json.loads(_find(r'id="settings"[^>]*>(.*?)</script>', page))["api"]

    def prepare(self) -> EncryptedBallot:
        """Sign in if that was never done, and encrypt a ballot."""
        if not self.api:
            self.sign_in()
        contest = self._election.manifest.contests[0]
        slot = Slot(**self._call("slot", json.dumps({"contest": contest.id}).encode()).json())
        return encrypt_ballot(self._election, slot, Choice.list(contest.lists[int(self.number) % 3 == 0].id))

    def cast(self, ballot: EncryptedBallot | None = None, *, may_be_second: bool = False) -> bool:
        """Send a ballot until it has an answer; return False if one that may be the second is refused as such."""
        ballot = ballot or self.prepare()
        self.read_checkpoint()
        self._seen.sent[ballot.leaf_hash] = self.number
        answer = self._call("ballot", ballot.to_bytes(), "AlreadyVoted" if may_be_second else "")
        if answer.is_success:
            self._seen.receipts.append(
                Acknowledgement(self.number, check_receipt(ballot, answer), time.monotonic())
            )
        return answer.is_success

    def read_checkpoint(self) -> int:
        """Note the checkpoint that is served, and return its size."""
        self._seen.checkpoints.add(note := self._call("record/checkpoint").text)
        return int(note.splitlines()[1])

    def navigate(self, address: str, form: dict[str, str] | None = None) -> str:
        """Return a page, after any redirects and waiting pages."""
        end = time.monotonic() + DEADLINE
        while True:
            try:
                answer = self._http.request(
                    "POST" if form else "GET", address, data=form, headers={"Accept": "text/html"}
                )
            except httpx.TransportError as error:
                raise self._error(f"{type(error).__name__} at {address}") from error
            if answer.is_success:
                return answer.text
            if answer.is_redirect:
                address, form = answer.headers["location"], None
            elif (keeps_form := 'id="waiting"' in answer.text) or 'id="no-server"' in answer.text:
                self._wait(_WAITING_PAGE_SECONDS, "waiting page", end)
                form = form if keeps_form else None
            else:
                raise self._error(f"{answer.status_code} at {address}")

    def _call(self, path: str, body: bytes | None = None, allowed_refusal: str = "") -> httpx.Response:
        headers = {"Content-Type": "application/json", "Evote-Voter": self.number} if body else {"Cookie": ""}
        pauses, end = cycle(self.pauses), time.monotonic() + DEADLINE
        while True:
            with suppress(httpx.TransportError):
                answer = self._http.request(
                    "POST" if body else "GET", f"{self.api}/{path}", content=body, headers=headers, timeout=60
                )
                if answer.is_success or (allowed_refusal and allowed_refusal in answer.text):
                    return answer
                if answer.status_code == 401:
                    raise self._error("lost session")
                if answer.status_code not in _PASSING:
                    raise self._error(f"{answer.status_code} at {path}: {answer.text[:200]}")
            self._wait(next(pauses), path, end)

    def _wait(self, seconds: float, what: str, end: float) -> None:
        self._seen.repeats.append(what)
        if self.gives_up.wait(seconds) or time.monotonic() > end:
            raise self._error(f"gave up at {what}")

    def _error(self, text: str) -> VoterError:
        self._seen.errors.append(f"voter {self.number}: {text}")
        return VoterError(text)


@contextmanager
def voting(voters: Sequence[Voter], *, at_once: int = 4, pause: float = 0.2) -> Iterator[None]:
    """Let voters cast in the background. After the block, those who have begun finish, and errors are raised."""
    ended = Event()

    def vote(voter: Voter) -> None:
        if not ended.wait(pause):
            voter.cast()

    pool = ThreadPoolExecutor(at_once)
    outcomes = pool.map(vote, voters)
    try:
        yield
        ended.set()
        list(outcomes)
    except BaseException:
        ended.set()
        for voter in voters:
            voter.gives_up.set()
        raise
    finally:
        pool.shutdown(wait=False)
