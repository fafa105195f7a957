# SPDX-License-Identifier: GPL-3.0-or-later
"""A real vote on localhost is spared the guards of a real vote, so it is served under no other name."""

from __future__ import annotations

from typing import Final

from starlette.datastructures import Headers
from starlette.types import Scope

from evote.errors import StateError
from evote.office.remote.saved_problems import Problem
from evote.phrases import Phrase
from evote.web._hosting.trial_hosts import is_localhost
from evote.web.elections.mounted_election import MountedElection
from evote.web.elections.votes import Votes

_JOB: Final = "requests"
_REFUSED: Final = Problem(
    "host",
    Phrase(
        "This real vote was asked for under a public name, and refused, since the site's url is on localhost. Set the "
        "url to the public address, and restart every process."
    ),
    "REF-8",
)


class PublicRequests:
    """Refuses the requests under another name."""

    def __init__(self, votes: Votes) -> None:
        self._votes = votes
        # A `Sandbox` is served under any name that a test's client has.
        self._is_local = is_localhost(votes.settings.url) and not votes.settings.adapt_draft
        self._asked_for: set[str] = set()

    def verify_allowed(self, served: MountedElection, scope: Scope) -> None:
        """Raise `StateError` for such a request, and have `check` say so until a new process serves the vote."""
        if served.manifest.mode != "REAL":
            return
        name, is_refused = served.vote_name, self._is_local and _is_public(Headers(scope=scope))
        if is_refused or name not in self._asked_for:
            self._asked_for.add(name)
            self._votes.report(name, _JOB, [_REFUSED] if is_refused else [])
        if is_refused:
            raise StateError(_REFUSED.text, check=_REFUSED.check)


def _is_public(headers: Headers) -> bool:
    """A proxy may have replaced `Host`, but a browser's `Origin` comes with every ballot."""
    addresses = [f"//{headers[name]}" for name in ("host", "x-forwarded-host") if name in headers]
    if headers.get("origin", "null") != "null":
        addresses.append(headers["origin"])
    try:
        return not all(map(is_localhost, addresses))
    except ValueError:  # no name at all
        return True
