# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing and parsing of the attendance note that a voter receives after voting."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.crypto.signed_notes import sign_note
from evote._core.record.attendance import AttendanceNote
from evote.errors import InvalidSignature, VerificationError
from support.forgery import refused
from support.simulator import OPENS, World, small_world

NOTE = AttendanceNote.make(contest="one", voter="ada", minute=OPENS)


@pytest.fixture
def world(tmp_path: Path) -> World:
    return small_world(tmp_path / "here", votes={})


def test_attendance_note_verifies_only_for_its_own_election(world: World, tmp_path: Path) -> None:
    note = NOTE.sign(world.election, world.register_signer)
    assert AttendanceNote.from_note(note, world.election) == NOTE
    other = small_world(tmp_path / "there", votes={})
    with refused(InvalidSignature, "BRD-6"):
        AttendanceNote.from_note(note, other.election)


@pytest.mark.parametrize(
    "change",
    [
        lambda text: text + "and more\n",
        lambda text: text.replace("attendance", "absence"),
        lambda text: text.replace("\nada\n", "\n"),
        lambda text: text.replace(str(OPENS), f"0{OPENS}"),
        lambda text: text.replace(str(OPENS), "soon"),
        lambda text: text.replace(str(OPENS), "0"),
        lambda text: text.replace(str(OPENS), "9" * 5000),
        lambda text: text.replace("\none\n", "\nten\n"),
        lambda text: text.replace("\nada\n", "\n\x9b2Jada\n"),
    ],
)
def test_signed_but_malformed_attendance_note_is_rejected(world: World, change) -> None:
    text = change(NOTE.to_text(world.election))
    assert text != NOTE.to_text(world.election)
    with refused(VerificationError, "ATT-12"):
        AttendanceNote.from_note(sign_note(text, [world.register_signer]), world.election)
