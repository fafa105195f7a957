# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits writes that grow with the roll into short transactions, since all votes share the site's database."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Final, TypeVar

from django.db import connection
from django.db.models import Exists, OuterRef, QuerySet

from voting_site.sqlite_checkpoints import LARGE_LOG_BYTES, empty_log

BATCH_SIZE: Final = 500
"""Rows that one transaction inserts or deletes."""
_WORK_SECONDS: Final = 0.3
_PAUSE_SECONDS: Final = 0.11
"""SQLite has no queue of writers: those who wait try again every 0.1 s."""
_Item = TypeVar("_Item")
Progress = Callable[[int, int], object]
"""Is told how many items are done, and how many there are."""


def paced(items: Iterable[_Item]) -> Iterator[_Item]:
    """Yield items that each get a transaction, with pauses in which other writers have their turn."""
    since = time.monotonic()
    for item in items:
        if time.monotonic() - since > _WORK_SECONDS:
            pause_for_writers()
            since = time.monotonic()
        yield item


def pause_for_writers() -> None:
    """Leave SQLite's only write lock free until everybody who waits for it has tried again."""
    if connection.vendor == "sqlite" and not connection.in_atomic_block:
        empty_log(above=LARGE_LOG_BYTES)  # a command may run while no server does this
        time.sleep(_PAUSE_SECONDS)


def in_batches(items: Sequence[_Item]) -> Iterator[Sequence[_Item]]:
    """Yield the items in paced batches."""
    return paced(items[start : start + BATCH_SIZE] for start in range(0, len(items), BATCH_SIZE))


def rows_in_batches(rows: QuerySet[Any]) -> Iterator[QuerySet[Any]]:
    """Yield paced batches of the rows that a query finds now. A row that no longer matches is left out of its batch."""
    for keys in in_batches(sorted(rows.order_by().values_list("pk", flat=True))):
        # As one condition, SQLite would go through all the query's rows for every batch.
        yield rows.model.objects.filter(Exists(rows.filter(pk=OuterRef("pk"))), pk__in=keys)


def delete_in_batches(rows: QuerySet[Any]) -> None:
    """Delete the rows that a query finds now."""
    for batch in rows_in_batches(rows):
        batch.delete()
