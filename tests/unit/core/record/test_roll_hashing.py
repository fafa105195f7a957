# SPDX-License-Identifier: GPL-3.0-or-later
"""Hashing a whole roll gives the same trees as the definitions for one voter."""

from __future__ import annotations

from dataclasses import replace

import pytest

from evote._core.crypto.merkle import root_of_entries
from evote._core.encoding.base64url import encode_base64url
from evote._core.record.attendance import unit_trees
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter, Roll, roll_weights
from evote._core.record.roll_hashing import hash_units
from evote.errors import VerificationError
from support.forgery import refused
from support.sealed_roll import SALT, line, plan

ELECTION = b"\x11" * 32


@pytest.mark.parametrize("key", [b"", b"k" * 32], ids=["plain", "voting codes"])
def test_one_pass_equals_definitions(key: bytes) -> None:
    election, lines, rows = plan(), [], []
    for number in range(20):
        minute, signature = (60, bytes([number]) * 64) if number % 2 else (0, b"")
        new = replace(
            line("zoé" * (1 + number)), weight=1 + number % 3, minute=minute, key=key, signature=signature
        )
        lines.append(new)
        rows.append(
            (new.contest, new.section, new.weight, new.voter, encode_base64url(key), "", minute, signature)
        )
        both, bare = hash_units(election, rows, SALT, ELECTION), hash_units(election, rows, SALT)
        for unit, trees in unit_trees(election, lines).items():
            found = both[unit]
            assert found.entries() == bare[unit].entries() == trees.entries
            assert (found.weights, dict(found.marked)) == (trees.weights, dict(trees.marked))
            assert root_of_entries(found.entries()) == trees.roll_root
            assert root_of_entries(found.marks()) == trees.attendance_root(ELECTION)


def test_roll_with_a_section_that_no_unit_counts_is_refused() -> None:
    roll = Roll((RegisteredVoter("ada", "Ada", (Slot("one", "removed", "one-all", 1),)),))
    with refused(VerificationError, "ATT-8"):
        roll.commitments(plan(), SALT)
    with refused(VerificationError, "ATT-8"):
        roll_weights(plan(), roll)
