# SPDX-License-Identifier: GPL-3.0-or-later
"""Three real witnesses of a vote in a database. Their client's requests are calls, so no socket is opened."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote import Draft
from evote._core.crypto.signed_notes import NoteKey
from evote.board.api import context_of
from evote.errors import CouldNotCheck
from evote.storage.election.http_fetch import HttpResponse
from evote.storage.election.witness import client
from evote.storage.election.witness.server import Witness
from evote.web import Elections
from support.witnesses import name_witnesses

URLS = [f"https://witness.invalid/{number}" for number in range(3)]


class Witnesses:
    """They are known by their numbers.

    Attributes:
        down: Those who do not answer.
        forged: What some answer instead.
        asked: Who has had each request.
        meanwhile: Called during each request.
    """

    def __init__(self, folder: Path) -> None:
        self._folder = folder
        self._named = name_witnesses(folder, URLS)
        self._logs: list[NoteKey] = []
        self.down: set[int] = set()
        self.forged: dict[int, HttpResponse] = {}
        self.asked: list[int] = []
        self.meanwhile: Callable[[], object] = lambda: None

    def named_in(self, draft: Draft, *, offline: tuple[int, ...] = ()) -> Draft:
        """Return the draft with all three, and a quorum of two."""
        named = [one.replace(url="") if number in offline else one for number, one in enumerate(self._named)]
        return draft.replace(witnesses=named, witness_quorum=2)

    def follow(self, votes: Elections, name: str = "agm") -> None:
        """Give them the key of a sealed vote's log."""
        self._logs.append(context_of(votes._votes.stage(name).board).secret.service_keys.log.note_key)

    def __getitem__(self, number: int) -> Witness:
        return Witness(self._folder / f"w{number}", self._logs)

    def request(self, url: str, _limit: int, _seconds: float, body: bytes) -> HttpResponse:
        number = URLS.index(url.removesuffix("/add-checkpoint"))
        self.asked.append(number)
        self.meanwhile()
        if number in self.down:
            raise CouldNotCheck("It is down.")
        if number in self.forged:
            return self.forged[number]
        answer = self[number].add_checkpoint(body)
        return HttpResponse(status=answer.status, body=answer.body.encode(), content_type=answer.content_type)


@pytest.fixture
def witnesses(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Witnesses:
    made = Witnesses(tmp_path / "witnesses")
    monkeypatch.setattr(client, "http_request", made.request)
    return made
