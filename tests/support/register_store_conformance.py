# SPDX-License-Identifier: GPL-3.0-or-later
"""Conformance tests for a `RegisterStore`.

Spec: BOX-3, BOX-6, BOX-7
"""

from __future__ import annotations

from functools import partial
from typing import Final

import pytest

from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter, Roll
from evote.board.turnout import MarkCount
from evote.errors import StateError
from evote.manifest import Unit
from evote.office.box.stores.interfaces import (
    Attendance,
    Attendee,
    InFlight,
    RegisterStore,
)
from evote.testing.assertions import require, require_equal, run_concurrently

_SALT: Final = bytes(range(32))
_TICKET, _OTHER_TICKET = b"\x01" * 32, b"\x02" * 32
_MINUTE: Final = 60
_HOUR: Final = 3600


def _voter(name: str, *contests: str, weight: int = 1) -> RegisteredVoter:
    return RegisteredVoter(
        name, name.title(), tuple(Slot(contest, "north", f"{contest}-unit", weight) for contest in contests)
    )


_ROLL: Final = (
    _voter("zoé", "council", "board"),
    _voter("Bea", "council", weight=3),
    _voter("ada", "council", "board"),
    _voter("'; DROP TABLE voters; --", "board"),
)


def _contents(voters: list[RegisteredVoter]) -> list[tuple[str, list[Slot]]]:
    """Return each voter's name and slots (contest, section, counting unit, weight), ignoring the slots' order."""
    return [(voter.name, sorted(voter.slots, key=lambda slot: slot.contest)) for voter in voters]


def require_refusal(action, error, check):
    with pytest.raises(error) as refusal:
        action()
    require_equal(refusal.value.check, check, "The refusal must name its check.")


class RegisterStoreSuite:
    """Conformance tests for an implementation of the voter register, `RegisterStore`.

    Subclass it and provide a `register` fixture that returns an empty store.

    Spec: BOX-3
    """

    def test_new_register_is_empty(self, register: RegisterStore) -> None:
        """A new voter register has no roll salt, voters or attendance marks."""
        require_equal(register.roll_salt(), b"", "A new register must have no salt.")
        require_equal(list(register.voters()), [], "A new register must have no voters.")
        require_equal(register.rights("ada"), {}, "A new register must have no entitlements.")
        require(register.untouched(), "A new register must be untouched.")
        require_equal(register.marks(), [], "A new register must have no marks.")

    def test_roll_is_returned_in_code_point_order(self, register: RegisterStore) -> None:
        """Voters are returned in the order of their ids, with their names, sections, counting units and weights."""
        register.import_roll(_ROLL, _SALT)
        require_equal(register.roll_salt(), _SALT, "roll_salt must return the imported salt.")
        expected = sorted(_ROLL, key=lambda voter: voter.id)
        found = list(register.voters())
        ids = [voter.id for voter in found]
        require_equal(
            ids, [voter.id for voter in expected], "voters must be in code point order of their ids."
        )
        require_equal(_contents(found), _contents(expected), "voters must return names and slots unchanged.")

    def test_only_the_named_voters_are_returned(self, register: RegisterStore) -> None:
        """`voters_among` returns each named voter once, and skips an unknown id."""
        register.import_roll(_ROLL, _SALT)
        found = list(register.voters_among(["zoé", "nobody", "zoé"]))
        require_equal(_contents(found), _contents(_ROLL[:1]), "voters_among must return the named voters.")

    def test_import_replaces_previous_roll(self, register: RegisterStore) -> None:
        """`import_roll` removes the previous voters, entitlements and salt."""
        register.import_roll(_ROLL, _SALT)
        register.import_roll(_ROLL[:1], bytes(32))
        require_equal(
            [voter.id for voter in register.voters()], ["zoé"], "import_roll must remove the previous voters."
        )
        require_equal(register.rights("ada"), {}, "import_roll must remove the previous entitlements.")
        require_equal(register.roll_salt(), bytes(32), "import_roll must replace the salt.")

    def test_import_is_rejected_after_voter_connected(self, register: RegisterStore) -> None:
        """Once a voter has connected, `import_roll` raises `StateError` and changes nothing."""
        register.import_roll(_ROLL, _SALT)
        register.connect("ada", "board", _MINUTE)
        require_refusal(lambda: register.import_roll(_ROLL[:1], bytes(32)), StateError, "BOX-3")
        require_equal(register.roll_salt(), _SALT, "A rejected import must change nothing.")
        require(not register.untouched(), "untouched must be False after a voter has connected.")

    def test_units_are_assigned_by_section(self, register: RegisterStore) -> None:
        """`assign_units` sets the counting unit of the named sections, and of no other contest."""
        register.import_roll(_ROLL, _SALT)
        register.assign_units(
            [Unit.make(id="new", contest="board", sections=("north", "south"), merge_into="")]
        )
        units = {contest: right.slot.unit for contest, right in register.rights("ada").items()}
        require_equal(
            units,
            {"board": "new", "council": "council-unit"},
            "assign_units must change only the named contest.",
        )

    def test_connected_voter_is_in_progress(self, register: RegisterStore) -> None:
        """`connect` moves a voter to IN_PROGRESS; repeated calls and unknown ids have no effect."""
        register.import_roll(_ROLL, _SALT)
        register.connect("ada", "board", _MINUTE)
        register.connect("ada", "board", 2 * _MINUTE)
        register.connect("ada", "senate", _MINUTE)
        register.connect("nobody", "board", _MINUTE)
        states = {contest: right.state for contest, right in register.rights("ada").items()}
        require_equal(
            states,
            {"board": Attendance.IN_PROGRESS, "council": Attendance.NONE},
            "connect must change only the named contest.",
        )
        require_equal(register.connected(), 1, "connected must count each entitlement once.")

    def test_confirmed_mark_is_final(self, register: RegisterStore) -> None:
        """Only its own ticket confirms a cast; after that, the voter's attendance mark cannot be undone."""
        register.import_roll(_ROLL, _SALT)
        require(
            register.reserve("Bea", "council", _TICKET, 2 * _MINUTE),
            "reserve must mark a voter who has not voted.",
        )
        require(
            not register.reserve("Bea", "council", _OTHER_TICKET, 3 * _MINUTE),
            "reserve must reject a voter who is already marked.",
        )
        require_equal(
            register.in_flight(), [InFlight("Bea", "council", _TICKET)], "in_flight must list the ticket."
        )
        require(register.rights("Bea")["council"].in_flight, "rights must report the unfinished cast.")
        register.confirm("Bea", "council", _OTHER_TICKET)
        register.release("Bea", "council", _OTHER_TICKET)
        require_equal(len(register.in_flight()), 1, "confirm and release must ignore another ticket.")
        register.confirm("Bea", "council", _TICKET)
        register.confirm("Bea", "council", _TICKET)
        register.release("Bea", "council", _TICKET)
        right = register.rights("Bea")["council"]
        require_equal(
            (right.state, right.in_flight, right.voted_at),
            (Attendance.VOTED, False, 2 * _MINUTE),
            "release must not undo a confirmed mark.",
        )
        require(
            not register.reserve("Bea", "council", _TICKET, 4 * _MINUTE),
            "reserve must reject a voter who has voted.",
        )
        require_equal(register.in_flight(), [], "confirm must erase the ticket.")

    def test_released_voter_stays_connected(self, register: RegisterStore) -> None:
        """After `release` undoes a cast, the voter is not marked as having voted and can still vote."""
        register.import_roll(_ROLL, _SALT)
        register.reserve("ada", "board", _TICKET, _MINUTE)
        register.release("ada", "board", _TICKET)
        right = register.rights("ada")["board"]
        require_equal(
            (right.state, right.in_flight, right.voted_at),
            (Attendance.IN_PROGRESS, False, 0),
            "release must leave the voter in progress, without a ticket or a time.",
        )
        require_equal(register.marks(), [], "marks must not count a released mark.")
        require(
            register.reserve("ada", "board", _OTHER_TICKET, _MINUTE), "reserve must accept a released voter."
        )

    def test_signature_and_letter_go_with_the_mark(self, register: RegisterStore) -> None:
        """A register keeps keys, sets and erases a signature with its mark, and keeps a mark's letter."""
        roll = Roll(_ROLL[2:3]).with_keys({"ada": _SALT}, {"ada": "second"}).entries
        register.import_roll(roll, _SALT)
        require_equal(
            _contents(list(register.voters())), _contents(list(roll)), "voters must give keys and letters."
        )
        for contest in ("board", "council"):
            require(
                register.reserve_signed("ada", contest, _TICKET, _MINUTE, b"own"), "reserve_signed must mark."
            )
        register.release("ada", "board", _TICKET)
        register.confirm("ada", "council", _TICKET)
        register.reserve_signed("ada", "council", _OTHER_TICKET, _MINUTE, b"other")
        register.set_letters({"ada": "third"})
        register.rebuild()
        require_equal(
            {
                contest: (right.slot.letter, right.signature)
                for contest, right in register.rights("ada").items()
            },
            {"board": ("third", b""), "council": ("second", b"own")},
            "A mark must keep its letter and signature, and release must erase the signature.",
        )
        require_equal(
            register.attendance("council")[0].signature, b"own", "attendance must give the signature."
        )

    def test_reserve_matches_ids_exactly(self, register: RegisterStore) -> None:
        """`reserve` matches voter ids exactly, whatever characters they contain."""
        register.import_roll(_ROLL, _SALT)
        hostile = _ROLL[3].id
        require(
            register.reserve(hostile, "board", _TICKET, _MINUTE),
            "reserve must accept an id that contains SQL.",
        )
        for voter, contest in (("ADA", "board"), ("ada ", "board"), ("ada", "Board"), ("nobody", "board")):
            require(
                not register.reserve(voter, contest, _TICKET, _MINUTE),
                f"reserve must reject the unknown {voter!r} in {contest!r}.",
            )
        require_equal(
            [cast.voter for cast in register.in_flight()], [hostile], "Only the named voter must be marked."
        )

    def test_only_one_concurrent_reservation_succeeds(self, register: RegisterStore) -> None:
        """Of eight threads that try to mark the same voter as having voted, exactly one succeeds."""
        register.import_roll(_ROLL, _SALT)
        tries = [partial(register.reserve, "ada", "council", bytes([i]) * 32, _MINUTE) for i in range(8)]
        require_equal(sum(run_concurrently(tries)), 1, "Exactly one concurrent reserve must succeed.")
        require_equal(len(register.in_flight()), 1, "Exactly one ticket must be stored.")

    def test_marks_are_counted_by_contest_unit_and_hour(self, register: RegisterStore) -> None:
        """Attendance marks are counted with their summed weights, including those of unfinished casts."""
        register.import_roll(_ROLL, _SALT)
        for voter, minute in (("ada", _MINUTE), ("Bea", _HOUR - _MINUTE), ("zoé", _HOUR)):
            register.reserve(voter, "council", _TICKET, minute)
        register.confirm("ada", "council", _TICKET)
        register.reserve("ada", "board", _TICKET, _HOUR)
        require_equal(register.confirmed(), 1, "confirmed must count only marks without a ticket.")
        require_equal(
            sorted(register.marks(), key=lambda count: (count.contest, count.unit, count.hour)),
            [
                MarkCount("board", "board-unit", _HOUR, 1, 1),
                MarkCount("council", "council-unit", 0, 2, 4),
                MarkCount("council", "council-unit", _HOUR, 1, 1),
            ],
            "marks must count by contest, unit and hour.",
        )
        require_equal(
            register.attendance("council"),
            [
                Attendee("Bea", "Bea", _HOUR - _MINUTE),
                Attendee("ada", "Ada", _MINUTE),
                Attendee("zoé", "Zoé", _HOUR),
            ],
            "attendance must be in the order of voter ids.",
        )

    def test_rebuild_keeps_roll_and_marks(self, register: RegisterStore) -> None:
        """After `rebuild` the roll is unchanged, and attendance marks still prevent a second vote."""
        register.import_roll(_ROLL, _SALT)
        register.reserve("ada", "council", _TICKET, _MINUTE)
        register.confirm("ada", "council", _TICKET)
        register.connect("zoé", "council", _MINUTE)
        before = register.marks(), register.attendance("council"), list(register.voters())
        register.rebuild()
        after = register.marks(), register.attendance("council"), list(register.voters())
        require_equal(after, before, "rebuild must keep the roll and the marks.")
        require(
            not register.reserve("ada", "council", _OTHER_TICKET, _MINUTE),
            "Marks must still prevent a second vote.",
        )
        require_equal(register.roll_salt(), _SALT, "rebuild must keep the salt.")

    def test_exclusive_lock_can_be_taken_repeatedly(self, register: RegisterStore) -> None:
        """The lock that `alone` takes is released at the end of its block."""
        for _ in range(3):
            with register.alone():
                require(register.untouched(), "The register must be usable while `alone` is held.")
