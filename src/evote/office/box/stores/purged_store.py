# SPDX-License-Identifier: GPL-3.0-or-later
"""Stands in for a database that was purged, so that a ballot box can still answer from the public record.

Spec: ARC-6
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NoReturn

from evote.errors import StateError
from evote.office.box.stores.interfaces import BoxStore, RegisterStore


class PurgedStore:
    """A register or ballot store of which every method but `close` raises `StateError`."""

    def close(self) -> None:
        """Do nothing."""

    def __getattr__(self, name: str) -> Callable[..., NoReturn]:
        if not (hasattr(RegisterStore, name) or hasattr(BoxStore, name)):  # it has no optional interface
            raise AttributeError(name)
        return refuse_as_purged


def refuse_as_purged(*_arguments: object, **_options: object) -> NoReturn:
    """Raise the error for whatever needs the voters' data."""
    raise StateError("The file of this election is closed, and the voters' data was erased.", check="ARC-6")
