# SPDX-License-Identifier: GPL-3.0-or-later
"""Results of `Office` methods that are false on failure; a plain non-empty tuple would always be true.

Spec: ANS-2
"""

from __future__ import annotations

from typing import NamedTuple

from evote.office.setup.checklist import CheckItem
from evote.record.archive import Archive


class CheckList(tuple[CheckItem, ...]):
    """The results of the checks before sealing, in reading order; true only if every check passed."""

    __slots__ = ()

    def __bool__(self) -> bool:
        return len(self) > 0 and all(item.right for item in self)


class Archived(NamedTuple):
    """The result of `Office.archive`; true only if the archived record passed verification.

    Attributes:
        contents: The list of the archive's files, with their digests.
        verified: Whether the record verified.
    """

    contents: Archive
    verified: bool

    def __bool__(self) -> bool:
        return self.verified
