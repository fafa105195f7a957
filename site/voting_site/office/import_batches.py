# SPDX-License-Identifier: GPL-3.0-or-later
"""Divides an import of accounts into transactions, and marks the vote as half loaded between the first and the last."""

from __future__ import annotations

import secrets
from collections import defaultdict
from collections.abc import Collection, Hashable, Iterator, Mapping
from typing import Final

from voting_site import batches
from voting_site.models import UnfinishedWork
from voting_site.unfinished_work import unfinished_work

_ROWS_PER_CHANGE: Final = 20
"""Changing an account takes as long as inserting this many."""


class ImportOvertaken(Exception):
    """Another import or an erasure has written to the vote's accounts since this import read them."""


def plan_batches(claims: Mapping[str, Collection[Hashable]], existing: Collection[str]) -> list[list[str]]:
    """Divide voters into batches; there is always one.

    Args:
        claims: For each voter, the identifiers and the like that they have now or are to get. Voters who share one
            stay together, however many they are: apart, one would have none, or the other's, between two batches.
        existing: The voters who have an account already.
    """
    planned, size = [list[str]()], 0
    for group in _linked_groups(claims):
        rows = sum(_ROWS_PER_CHANGE if voter in existing else 1 for voter in group)
        if size and size + rows > batches.BATCH_SIZE:
            planned.append([])
            size = 0
        planned[-1] += group
        size += rows
    return planned


def _linked_groups(claims: Mapping[str, Collection[Hashable]]) -> Iterator[list[str]]:
    claimants = defaultdict[Hashable, list[str]](list)
    for voter, values in claims.items():
        for value in values:
            claimants[value].append(voter)
    seen = set[str]()
    for first in claims:
        if first in seen:
            continue
        seen.add(first)
        group = [first]
        for voter in group:  # which grows meanwhile
            for value in claims[voter]:
                others = [other for other in claimants.pop(value, ()) if other not in seen]
                seen.update(others)
                group += others
        yield group


def record_batch(before: UnfinishedWork | None, after: UnfinishedWork) -> UnfinishedWork:
    """Within a batch's transaction, replace the vote's mark, or remove it if the import is complete. Return `after`.

    Raises:
        ImportOvertaken: The mark is no longer `before`. Of two imports at once, only one goes on.
    """
    found = unfinished_work()
    if (found and found.revision) != (before and before.revision):
        raise ImportOvertaken
    after.revision = secrets.token_hex(8)
    if after.done < after.total:
        after.save()
    elif found:
        found.delete()
    return after
