# SPDX-License-Identifier: GPL-3.0-or-later
"""A backup that is copied back while people vote stops the box, before the next ballot is taken.

Spec: BOX-4
"""

from __future__ import annotations

import time
from collections.abc import Callable
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from threading import Thread
from typing import TYPE_CHECKING, Final, Protocol, runtime_checkable

from evote.board.entries import LogPhase
from evote.box.alerts import Alert, AlertKind
from evote.errors import StateError

if TYPE_CHECKING:  # it imports this module
    from evote.box.premises import Premises

_SECONDS: Final = 10.0
_SECONDS_BETWEEN_ALERTS: Final = 60.0
_SECONDS_TO_WAIT: Final = 0.03
_COUNTED_MEANWHILE: Final = 10_000  # ballots
Count = Callable[[], int]


@dataclass(slots=True)
class Recount:
    """What a process remembers of counting marks and ballots.

    Attributes:
        at: When it last did, on a clock that nobody sets.
        thread: That last did so beside the casts.
        short: Whether there were fewer than there had been.
        alerted_at: When that was last told.
    """

    at: float = float("-inf")
    thread: Thread | None = None
    short: bool = False
    alerted_at: float = float("-inf")


@runtime_checkable
class GuardedStore(Protocol):
    """What a store may offer besides: it notices that others may have written its database."""

    def guard(self, verify: Callable[[Count], None]) -> None:
        """Before the next change after that, call `verify` with what counts the marks or ballots; let it raise."""


def guard_stores(premises: Premises) -> None:
    """Let each store that can notice a restored database have its ballots counted before it goes on."""
    for store in (premises.register, premises.urn.store):
        if isinstance(store, GuardedStore):
            store.guard(partial(_verify, premises))


def verify_kept(premises: Premises, *, at_once: bool = False) -> None:
    """Count marks and ballots, for stores that notice nothing by themselves.

    Args:
        premises: The service.
        at_once: By default every ten seconds is enough, and nobody waits for a count of very many.

    Raises:
        StateError: There are fewer than there were (BOX-4).

    Spec: BOX-4
    """
    recount = premises.recount
    if not at_once and time.monotonic() - recount.at > _SECONDS and not _notice_everything(premises):
        recount.at = time.monotonic()  # one voter's cast sees to it, and others go on
        counting = Thread(target=_look, args=(premises,), daemon=True)
        counting.start()
        recount.thread = counting
        counting.join(_SECONDS_TO_WAIT if premises.high_water.read() < _COUNTED_MEANWHILE else 0)
    if at_once or recount.short:
        _count(premises)


def _notice_everything(premises: Premises) -> bool:
    """Tell whether both stores are guarded files: any foreign write shows, and a count would hold up their writers."""
    return all(
        isinstance(one, GuardedStore) and not one.role() for one in (premises.register, premises.urn.store)
    )


def _look(premises: Premises) -> None:
    """Count; who casts next is told if there are fewer."""
    with suppress(Exception):  # a store that does not answer now is counted later
        _count(premises)


def _count(premises: Premises) -> None:
    try:
        _verify(premises, premises.register.confirmed)
        _verify(premises, premises.urn.store.count)
    except StateError:
        premises.recount.short = True
        raise
    premises.recount.short = False
    premises.recount.at = time.monotonic()


def _verify(premises: Premises, count: Count) -> None:
    from evote.box.phase import log_phase

    if log_phase(premises.private) != LogPhase.VOTING:
        return
    try:
        premises.high_water.verify(count)
    except StateError as error:
        if time.monotonic() - premises.recount.alerted_at > _SECONDS_BETWEEN_ALERTS:  # every cast meets it
            premises.recount.alerted_at = time.monotonic()
            premises.alert(Alert(AlertKind.BALLOT_LOST, error.subject, error.phrase))
        raise
