# SPDX-License-Identifier: GPL-3.0-or-later
"""Attendance proofs after the closing, and export of the attendance list, which is refused during the vote."""

from __future__ import annotations

import sqlite3
from collections.abc import Callable
from pathlib import Path

import pytest

from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.signed_acts import Closing
from evote.box import BallotBox
from evote.errors import EvoteError, NotEligible, ParameterError, StateError, VerificationError
from evote.office.box.attendance_and_turnout import export_attendance, prove_attendance, verify_roll_file
from evote.office.box.shared_box_resources import BoxContext
from evote.office.readers.roll.reading import parse_roll
from evote.office.setup import election_folder_creation
from evote.storage.election.operations_journal import Journal
from evote.verify.claims.attendance_proof_checks import (
    read_closing,
    verify_attendance,
    verify_attendance_list,
    verify_roll,
)
from support.small_election import CLOSES, OPENS, ROLL, World, encrypt, make_draft

VOTED = {("bea", "council"), ("cyd", "council"), ("ada-lovelace", "board")}
REASON = {"actor": "anne", "reason": "check of the closing"}


def _exports(context: BoxContext) -> list[tuple[str, str]]:
    """Return who exported a list and why, from the journal."""
    events = Journal(context.private).events()
    return [(event.actor, event.reason) for event in events if event.operation == "attendance-exported"]


def _close(world: World) -> tuple[BallotBox, Closing, BoxContext]:
    box = world.enter()
    for voter, contest in sorted(VOTED):
        box.cast(voter, encrypt(box, voter, contest).to_bytes())
    world.clock.now = CLOSES
    return box, box.close_vote(), world.context()


def _refused(kind: type[EvoteError], check: str, call: Callable[[], object]) -> None:
    with pytest.raises(kind) as caught:
        call()
    assert caught.value.check == check


def test_every_voter_gets_valid_attendance_proof_for_each_eligible_contest(world: World) -> None:
    box, act, context = _close(world)
    assert read_closing(context.record, box.public) == act
    rights = {(voter.id, slot.contest) for voter in context.roll(box.public.manifest).entries for slot in voter.slots}  # fmt: skip
    assert len(rights) == 7
    for voter, contest in rights:
        proof = prove_attendance(context, voter, contest)
        verify_attendance(box.public, act, proof)
        assert proof.present == ((voter, contest) in VOTED)


def test_attendance_proof_for_ineligible_voter_raises_not_eligible(world: World) -> None:
    _, _, context = _close(world)
    for voter, contest in (("eve", "board"), ("zoe", "council"), ("\ud800", "board")):
        _refused(NotEligible, "BOX-7", lambda v=voter, c=contest: prove_attendance(context, v, c))


def test_proving_attendance_before_closing_raises_state_error(world: World) -> None:
    _refused(StateError, "ATT-11", lambda: prove_attendance(world.context(), "bea", "council"))


def _change(world: World, statement: str) -> None:
    with sqlite3.connect(world.directory / "private" / "register.db") as changed:
        assert changed.execute(statement).rowcount
    changed.close()


@pytest.mark.on_disk
def test_proving_attendance_fails_if_mark_was_erased_after_closing(world: World) -> None:
    box, act, context = _close(world)
    _change(world, "UPDATE entitlements SET state = 0, voted_at = 0 WHERE voter = 'bea'")
    _refused(VerificationError, "ATT-6", lambda: prove_attendance(context, "bea", "council"))
    verify_attendance(box.public, act, prove_attendance(context, "eve", "council"))


@pytest.mark.on_disk
def test_proving_attendance_fails_if_roll_entry_changed_after_closing(world: World) -> None:
    box, act, context = _close(world)
    _change(world, "UPDATE entitlements SET weight = 4 WHERE voter = 'bea'")
    _change(world, "DELETE FROM entitlements WHERE voter = 'eve'")
    _refused(StateError, "ATT-3", lambda: prove_attendance(context, "bea", "council"))
    _refused(NotEligible, "BOX-7", lambda: prove_attendance(context, "eve", "council"))
    verify_attendance(box.public, act, prove_attendance(context, "cyd", "council"))


def test_exported_attendance_list_covers_roll_and_verifies_against_closing(world: World) -> None:
    box, act, context = _close(world)
    lines = read_attendance_list(export_attendance(context, **REASON))
    assert _exports(context) == [(REASON["actor"], REASON["reason"])]
    assert [(line.contest, line.voter) for line in lines] == [
        *(("council", voter) for voter in ("ada-lovelace", "bea", "cyd", "dan", "eve")),
        *(("board", voter) for voter in ("ada-lovelace", "bea")),
    ]
    assert {(line.voter, line.contest) for line in lines if line.voted} == VOTED
    assert {line.minute for line in lines} == {0, OPENS + 60}
    verify_attendance_list(box.public, act, lines)
    verify_roll_file(lines, parse_roll(ROLL.encode(), make_draft()))


@pytest.mark.parametrize(
    ("old", "new"),
    [
        ("eve,Eve,council:north\n", ""),
        ("eve,Eve,council:north\n", "eve,Eve,council:north\nfay,Fay,board\n"),
        ("eve,Eve", "eve,Eva"),
        ("cyd,Cyd,council:south:2", "cyd,Cyd,council:south:3"),
        ("dan,Dan,council:south", "dan,Dan,council:north"),
        ("dan,Dan,council:south", "dan,Dan,council:south;board"),
    ],
)
def test_attendance_list_differing_from_roll_file_fails_verification(
    world_of: Callable[[Path], World], sealed: Path, old: str, new: str
) -> None:
    lines = read_attendance_list(export_attendance(world_of(sealed).context(), **REASON))
    assert old in ROLL
    roll = parse_roll(ROLL.replace(old, new).encode(), make_draft())
    _refused(VerificationError, "ATT-10", lambda: verify_roll_file(lines, roll))


def test_attendance_export_before_opening_is_roll_without_marks(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    context = world.context()
    lines = read_attendance_list(export_attendance(context, **REASON))
    verify_roll(context.manifest, lines)
    assert not any(line.voted for line in lines)
    election_folder_creation.import_roll(world.directory, ROLL.encode())  # a new salt
    _refused(StateError, "ATT-3", lambda: export_attendance(context, **REASON))


def test_attendance_export_is_rejected_before_sealing_and_during_vote(
    world_of: Callable[[Path], World], drafted: Path, opened: Path
) -> None:
    for source, now, check in (
        (drafted, OPENS, "ACT-1"),
        (opened, OPENS + 60, "ATT-11"),
        (opened, CLOSES, "ATT-11"),
    ):
        world = world_of(source)
        world.clock.now = now
        context = world.context()
        _refused(StateError, check, lambda p=context: export_attendance(p, **REASON))
        assert _exports(context) == []


@pytest.mark.on_disk
def test_attendance_export_is_rejected_without_reason_or_with_damaged_journal(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    context = world_of(sealed).context()
    _refused(ParameterError, "ATT-7", lambda: export_attendance(context, actor="a", reason=" "))
    assert _exports(context) == []
    last = max((context.private / "events").iterdir(), key=lambda path: int(path.stem))
    last.write_bytes(b"{}")  # a journal that is damaged takes no event
    _refused(StateError, "EVT-1", lambda: export_attendance(context, **REASON))
