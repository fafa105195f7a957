# SPDX-License-Identifier: GPL-3.0-or-later
"""Key shares that stay open between the two acts of a pair, on a machine that several trustees use.

The pairs are the seal and the opening, and the closing and the decryption. The second act exists only once a quorum
has signed the first, so nobody can be shown both before they type their code. Python cannot wipe a number: to close a
share is to drop the last reference to it.
"""

from __future__ import annotations

import time
from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass
from threading import Timer
from typing import Final

from evote._core.record.keys import TrusteeRecord
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT
from evote.office.trustee.task import Task, facts_of
from evote.storage.election.acts_awaiting_signatures import CLOSE, OPEN, SEAL

OPEN_MINUTES: Final = 15
"""How long a share stays open at most, so that a machine that is left alone cannot act for a trustee."""


@dataclass(frozen=True, slots=True)
class _Purpose:
    """The one duty for which a share may be used again.

    Attributes:
        seal: What was signed of the seal. The election id also covers the signatures, and so is not known before.
        box: The fingerprint of the ballot box, or "" for the opening.
    """

    duty: str
    seal: bytes
    box: str

    @classmethod
    def of(cls, duty: str, task: Task) -> _Purpose:
        return cls(duty, task.election.seal.signed_bytes(), task.fingerprint)


@dataclass(frozen=True, slots=True)
class _OpenShare:
    trustee: Trustee
    purpose: _Purpose
    deadline: float
    timer: Timer


_shares: Final = ContextVar[dict[str, _OpenShare] | None]("open_shares", default=None)


@contextmanager
def keeping_shares_open() -> Iterator[None]:
    """Let shares stay open in this block, and close them however it ends."""
    token = _shares.set({})
    try:
        yield
    finally:
        close_shares()
        _shares.reset(token)


def second_duty(task: Task) -> str:
    """Return the duty for which a share stays open after it has signed this act, or "" if none follows at once."""
    facts = facts_of(task)
    manifest = task.election.manifest
    # The makers of a key without a dealer have chosen that no machine ever holds a quorum's shares at once.
    if _shares.get() is None or task.election.keys.is_distributed:
        return ""
    if facts.name == SEAL:
        opens_early = manifest.mode == "TEST" and facts.place == "office"
        if opens_early or facts.clock() >= manifest.timetable.opens:
            return OPEN
    if facts.name == CLOSE and not manifest.checking_minutes and not manifest.paper:
        return DECRYPT
    return ""


def keep_open(trustee: Trustee, signed: Task) -> None:
    """Keep a share that has just signed the first act of a pair; after any other act, do nothing."""
    shares = _shares.get()
    duty = second_duty(signed)
    if shares is None or not duty:
        return
    seconds = OPEN_MINUTES * 60
    timer = Timer(seconds, shares.pop, (trustee.person.id, None))
    timer.daemon = True
    shares[trustee.person.id] = _OpenShare(trustee, _Purpose.of(duty, signed), time.time() + seconds, timer)
    timer.start()


def with_open_share(task: Task) -> list[TrusteeRecord]:
    """Return the trustees whose share is open for this task; the last to sign is first, since their stick is in."""
    purpose = _Purpose.of(facts_of(task).name, task)
    shares = list((_shares.get() or {}).values())
    return [share.trustee.person for share in reversed(shares) if _serves(share, purpose)]


def take_share(trustee: TrusteeRecord, task: Task) -> Trustee | None:
    """Hand over a trustee's open share for this task, once; return None if it has been closed meanwhile."""
    share = (_shares.get() or {}).pop(trustee.id, None)
    if share is None:
        return None
    share.timer.cancel()
    if not _serves(share, _Purpose.of(facts_of(task).name, task)):
        return None
    return share.trustee


def close_shares() -> None:
    """Close every open share, so that its trustee must type their code again."""
    shares = _shares.get() or {}
    for share in list(shares.values()):
        share.timer.cancel()
    shares.clear()


def _serves(share: _OpenShare, purpose: _Purpose) -> bool:
    # The timer stands still while a laptop sleeps; the clock does not.
    return share.purpose == purpose and time.time() < share.deadline
