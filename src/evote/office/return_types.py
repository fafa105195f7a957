# SPDX-License-Identifier: GPL-3.0-or-later
"""Tuples that `Office` returns. A plain one would be true in an `if` whatever it says.

Spec: ANS-2
"""

from __future__ import annotations

from typing import NamedTuple

from evote.office.setup.checklist import CheckItem
from evote.record.archive import Archive


class CheckList(tuple[CheckItem, ...]):
    """The items of the check list, in the order in which the bureau reads them out; true only if all are right."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return len(self) > 0 and all(item.right for item in self)


class Archived(NamedTuple):
    """An archive that was written; true only if its record verified.

    Attributes:
        contents: The list of its files.
        verified: Whether the record verified.
    """

    contents: Archive
    verified: bool

    def __bool__(self) -> bool:
        return self.verified
