# SPDX-License-Identifier: GPL-3.0-or-later
"""What a voter is told of a proxy that they gave or lost."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from evote.web._hosting.screens.shown_election import ShownElection
from evote.web._hosting.screens.vote_status import vote_status_of


class ProxyNotice(NamedTuple):
    """A proxy that the voter gave, or that they held until it was revoked.

    Attributes:
        other: The name of the other elector.
        cast: For the giver, the titles of the ballots that the holder has cast.
        needs_letter: Whether only a new letter from the issuer revokes it (ELG-12).
    """

    served: ShownElection
    other: str
    is_given: bool
    is_revoked: bool
    cast: list[str]
    may_revoke: bool
    needs_letter: bool


def proxy_notices(voter: str, elections: Iterable[ShownElection]) -> Iterator[ProxyNotice]:
    """Yield a notice for each such proxy of a voter."""
    for served in elections:
        for proxy in () if served.ending else served.proxies(voter):
            is_given = proxy.giver == voter
            if not (is_given or proxy.revoked):
                continue
            other, states = (proxy.holder, served.box.status(voter)) if is_given else (proxy.giver, {})
            cast = [
                served.contest(name).title
                for name, state in states.items()
                if state == "voted" and proxy.covers(name)
            ]
            may_revoke = (
                not proxy.revoked
                and len(cast) < len(states)
                and vote_status_of(served).phase in ("before", "open")
            )
            name, needs_letter = served.name_of(other), served.manifest.issuer is not None
            yield ProxyNotice(served, name, is_given, proxy.revoked, cast, may_revoke, needs_letter)
