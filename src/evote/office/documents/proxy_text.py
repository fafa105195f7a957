# SPDX-License-Identifier: GPL-3.0-or-later
"""Sentences on an election's rule for proxies."""

from __future__ import annotations

from collections.abc import Iterator

from evote._core.manifest.model import Election
from evote.phrases import Phrase


def describe_proxies(election: Election) -> Iterator[Phrase]:
    """State the limit on proxies, if any are allowed; warn if one holder could cast most ballots of a sum (PRX-1)."""
    if not (limit := election.proxy_limit):
        return
    yield Phrase("An elector may hold {number} proxy.", "An elector may hold up to {number} proxies.", limit)
    if 2 * (limit + 1) > election.counting.minimum:
        yield Phrase(
            "With so many, a holder may work out from the result how the others voted, if they are few."
        )
