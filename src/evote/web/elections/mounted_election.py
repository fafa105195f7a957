# SPDX-License-Identifier: GPL-3.0-or-later
"""What the pages of `Elections` ask of a sealed vote, in a folder or a database."""

from __future__ import annotations

import hmac
from abc import abstractmethod
from collections.abc import Mapping
from typing import BinaryIO, Final
from urllib.parse import quote

from fastapi import FastAPI
from starlette.requests import Request

from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.voter_contests import ballots_of
from evote.web.elections.proof_queue import ProofQueue
from evote.web.schemas import BallotState

VOTER: Final = "evote.voter"
"""The key, in a request's ASGI scope, of the signed-in member's id; "" for nobody."""
_PAGES: Final = {
    "vote": "ballot/{}/",
    "vote-by-proxy": "ballot/{}/{}/",
    "contest-lists": "lists/{}/",
    "profession": "attachments/{}",
    "revoke-proxy": "revoke-proxy",
    "cancelled-record": "published/record.tar",
    "attendance": "attendance/{}/",
}


class MountedElection(ShownElection):
    """A sealed vote below `url`.

    Attributes:
        vote_name: The name under which it was created.
        path: The path of its first page, with a final slash.
    """

    vote_name: str
    path: str

    @property
    @abstractmethod
    def _secret(self) -> bytes:
        """What `derive_secret` derives from."""

    @property
    @abstractmethod
    def names(self) -> Mapping[str, str]:
        """The names on the roll, by id."""

    @property
    @abstractmethod
    def proof_queue(self) -> ProofQueue:
        """The requests for a proof of voting."""

    @abstractmethod
    def web_api(self) -> FastAPI:
        """Return the election's web API."""

    @abstractmethod
    def open_published(self, name: str) -> BinaryIO:
        """Open one of `published_names`."""

    def note_visit(self, voter: str) -> None:
        """Remember that a member is here, if the closing may be brought forward."""

    def connect_near_closing(self, voter: str) -> None:
        """Admit a member to the grace period, unless asking the box for their status does that."""

    def ballot_states(self, voter: str) -> tuple[BallotState, ...]:
        """Return for the web API what the member's first page lists, or raise `NotEligible`."""
        if self.is_purged:
            return ()
        with one_page():
            self.connect_near_closing(voter)
            if not (ballots := list(ballots_of(voter, [self]))):
                self.box.status(voter)  # which tells a stranger from a member who has given a proxy
            return tuple(
                BallotState.make(
                    contest=one.contest.id,
                    state=one.state,
                    open=one.open,
                    voter=one.voter,
                    name=self.name_of(one.voter),
                    holder=one.holder,
                )
                for one in ballots
            )

    @property
    def api(self) -> str:
        """The URL prefix of this election's web API."""
        return f"{self.path}v1"

    @property
    def downloads(self) -> str:
        """The URL prefix of the files in `published`."""
        return f"{self.path}published"

    def url(self, page: str, *parts: str) -> str:
        """Return the address of one of this election's pages, or "" if there is no such page."""
        return self.path + _PAGES[page].format(*map(quote, parts)) if page in _PAGES else ""

    @property
    def storage_prefix(self) -> str:
        """Keeps the entries in the browser's storage apart from the host's own."""
        return "evote:"

    def derive_secret(self, purpose: str, owner: str) -> str:
        """Derive a secret from the election's own, so that the host need configure none."""
        return hmac.digest(self._secret, f"{purpose}\0{owner}".encode(), "sha256").hex()

    def name_of(self, voter: str) -> str:
        """Return a voter's name on the roll, or else their id."""
        return self.names.get(voter) or voter


async def signed_in_voter(request: Request) -> str:
    """Return the id that the host has given for a request."""
    voter: str = request.scope[VOTER]
    return voter
