# SPDX-License-Identifier: GPL-3.0-or-later
"""A web worker, which answers each line of its standard input with one figure. It is called through WSGI."""

from __future__ import annotations

import itertools
import json
import os
import re
import sys
import time
from collections.abc import Callable, Iterator
from io import BytesIO
from pathlib import Path
from typing import Final
from urllib.parse import urljoin
from wsgiref.util import setup_testing_defaults

from evote import Choice, PublicElection, Slot, encrypt_ballot
from evote.storage.folder_or_address import is_address
from evote.web import Elections

URL: Final = "https://example.org/votes"
EACH: Final = 20
CONTEST: Final = "council"


def memory(field: str) -> float:
    """Return this process's `VmRSS` or `VmHWM`, in MB."""
    found = re.findall(rf"{field}:\s*(\d+)", Path("/proc/self/status").read_text())
    return int(found[0]) / 1024


class Worker:
    """One process of a site whose header `Member` says who is signed in."""

    def __init__(self, where: str) -> None:
        votes = Elections(where, url=URL, sign_in="/")
        self._app = votes.wsgi(
            lambda *_: [],
            authenticate=lambda environ: environ["HTTP_MEMBER"],
            may_organise=(lambda *_: True) if is_address(where) else None,
        )
        self._voters = map(str, itertools.count())

    def _chunks(self, path: str, member: str = "", body: bytes | None = None) -> Iterator[bytes]:
        environ: dict[str, object] = {"PATH_INFO": urljoin("/votes/agm/", path), "HTTP_MEMBER": member}
        if body is not None:
            environ |= {"REQUEST_METHOD": "POST", "CONTENT_TYPE": "application/json"}
            environ |= {"CONTENT_LENGTH": str(len(body)), "wsgi.input": BytesIO(body)}
        setup_testing_defaults(environ)

        def start_response(status: str, *_: object) -> Callable[[bytes], object]:
            if not status.startswith("200"):
                sys.exit(f"{path} answered {status}.")
            return len

        return iter(self._app(environ, start_response))

    def _ask(self, path: str, member: str = "", body: bytes | None = None) -> bytes:
        return b"".join(self._chunks(path, member, body))

    def cast(self) -> float:
        """Return the processor seconds of a cast."""
        election = PublicElection.from_bytes(
            *(self._ask(f"v1/{name}.json") for name in ("seal", "manifest", "keys"))
        )
        ballots = {}
        for voter in itertools.islice(self._voters, EACH):
            answer = json.loads(self._ask("v1/slot", voter, json.dumps({"contest": CONTEST}).encode()))
            slot = Slot.from_answer(answer, contest=CONTEST, voter=voter)
            ballots[voter] = encrypt_ballot(election, slot, Choice.list("blue")).to_bytes()
        started = time.process_time()
        for voter, ballot in ballots.items():
            self._ask("v1/ballot", voter, ballot)
        return (time.process_time() - started) / EACH

    def page(self) -> float:
        """Return the processor seconds of a ballot's page."""
        started = time.process_time()
        for voter in itertools.islice(self._voters, EACH):
            self._ask(f"ballot/{CONTEST}/", voter)
        return (time.process_time() - started) / EACH

    def overview(self) -> float:
        """Return the processor seconds of the organiser's page."""
        started = time.process_time()
        for _ in range(EACH):
            self._ask("../_organiser/agm/")
        return (time.process_time() - started) / EACH

    def peak(self) -> float:
        """Return the most memory that this process has had, in MB."""
        return memory("VmHWM")

    def download(self, path: str) -> float:
        """Return the most MB that a download adds."""
        before = memory("VmRSS")
        return max(memory("VmRSS") for _ in self._chunks(path)) - before


if __name__ == "__main__":
    worker = Worker(os.environ["EVOTE_DATABASE"])
    for line in sys.stdin:
        command, *arguments = line.split()
        print(getattr(worker, command)(*arguments), flush=True)  # noqa: T201
