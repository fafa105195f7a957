# SPDX-License-Identifier: GPL-3.0-or-later
"""The legal hold, during which no tool destroys an election's data or a trustee's key share.

A folder has it in `purge.json`. A vote in a database has it in a private row, which needs neither key nor board.

Spec: ARC-5, BBD-35
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Final

from evote._core.record.archive import PURGE_FILE, Purge
from evote.errors import REFUSALS, ParameterError, StateError
from evote.phrases import Phrase
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

HOLD_ROW: Final = "legal-hold"
REQUEST_ROW: Final = "destruction-request"
"""The private row that asks the trustees to destroy their shares, until a hold withdraws it. It is a random name."""
KEEP_SHARES: Final = Phrase("The election is challenged, so nothing may be destroyed. Keep your share.")


def read_hold(folder: Location) -> str:
    """Return the reason for the hold on an election's folder, or "" if there is none."""
    path = folder / PURGE_FILE
    if not is_file(path):
        return ""
    return read_document(path, Purge).hold


def hold_in(private: Mapping[str, bytes]) -> str:
    """Return the same from a vote's private table."""
    return private.get(HOLD_ROW, b"").decode(errors="replace")


def verify_no_hold(folder: Location) -> None:
    """Raise `StateError` if the folder is on hold (ARC-5)."""
    _refuse(read_hold(folder))


def verify_no_hold_in(private: Mapping[str, bytes]) -> None:
    """Do the same for a vote's private table."""
    _refuse(hold_in(private))


def _refuse(reason: str) -> None:
    if reason:
        raise StateError("Nothing can be destroyed during a hold: {reason}", reason=reason, check="ARC-5")


def verify_hold_reason(reason: str) -> None:
    """Refuse a reason that is blank, or that `purge.json` could not hold. "" lifts a hold."""
    try:
        Purge.make(election=bytes(32), closed=0, due=0, hold=reason, done=())
    except REFUSALS:
        raise ParameterError(
            "Give the reason for the hold in one short line.", argument="reason", check="ARC-5"
        ) from None
    if reason.isspace():
        raise ParameterError("Give a reason for the hold.", argument="reason", check="ARC-5")
