# SPDX-License-Identifier: GPL-3.0-or-later
"""The attendance trees of a closing, built once for a given content of the register.

A closing is proposed, signed and then applied. Each step reads every row again, and reuses the trees only under the
digest of those rows, the salt and the election id. A process keeps one closing's counts and salted hashes, and no id.

Spec: ACT-3, ATT-3, BOX-3
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Final

from evote._core.crypto.merkle import HASH_BYTES, root_of_entries
from evote._core.record.roll_hashing import RollRow, has_voted
from evote.office.box.register_rows import RegisterRows
from evote.office.box.shared_box_resources import BoxContext

_MAX_KEPT_BYTES: Final = 32 << 20


@dataclass(frozen=True, slots=True)
class MarkTree:
    """A counting unit's number of marks of each weight, their root, and all its salted marks end to end."""

    weights: tuple[tuple[int, int], ...]
    root: bytes
    marks: bytes = field(repr=False)

    @property
    def marked(self) -> Counter[int]:
        """The number of marks of each weight, as a copy."""
        return Counter(dict(self.weights))


@dataclass(frozen=True, slots=True)
class ClosingMarks:
    """What a closing needs from one reading of the register.

    Attributes:
        trees: By counting unit, in the plan's order.
        voted: The rows of those who voted, if the election has signatures to check or proxies to count.
        salt: The roll salt.
    """

    trees: Mapping[str, MarkTree]
    voted: list[RollRow] = field(repr=False)
    salt: bytes = field(repr=False)


_latest: Final[dict[bytes, tuple[bytes, dict[str, MarkTree]]]] = {}  # election id -> digest and trees


def read_closing_marks(context: BoxContext) -> ClosingMarks:
    """Read the whole register; raise `StateError` if its roll is not the sealed one (ATT-3)."""
    election, register = context.election, RegisterRows(context)
    known, trees = _latest.get(election.id, (b"", {}))
    if (digest := register.digest()) != known:
        trees = {}
        for unit, hashes in register.verified_hashes(marks=True).items():
            marks, weights = hashes.marks(), tuple(sorted(hashes.marked.items()))
            trees[unit] = MarkTree(weights, root_of_entries(marks), b"".join(marks))
        _latest.clear()
        if len(register.rows) * HASH_BYTES <= _MAX_KEPT_BYTES:
            _latest[election.id] = digest, trees
    needs_rows = election.manifest.issuer or election.manifest.proxy_limit
    voted = list(filter(has_voted, register.rows)) if needs_rows else []
    return ClosingMarks(dict(trees), voted, register.salt)


def pop_kept_marks(election_id: bytes) -> dict[bytes, bytes]:
    """Forget the trees of an election's closing, and return their marks by root."""
    _, trees = _latest.pop(election_id, (b"", {}))
    return {tree.root: tree.marks for tree in trees.values()}
