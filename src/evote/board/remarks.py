# SPDX-License-Identifier: GPL-3.0-or-later
"""The lines that a board collects for its minutes: the committee's decisions, and everybody's remarks.

Spec: BBD-6, BBD-10, MIN-2
"""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.remarks import MAX_OWN_REMARKS_CHARACTERS, MAX_REMARKS_CHANGES, publishable_remarks
from evote._core.record.signed_acts import MinutesAct
from evote.board.context import Context
from evote.board.destruction import verify_can_be_signed_again
from evote.board.gaps import answer_lines
from evote.board.notes import commit_notes, read_notes
from evote.board.state import State
from evote.board.tables import NO_ROWS, Rows
from evote.errors import StateError

_DECISIONS: Final = "decisions"
_COMMITTEE: Final = "committee"


def _lines_in(board: Context, row: str) -> list[str]:
    return board.tables.private.get(row, b"").decode().splitlines()


def committee_lines(board: Context) -> list[str]:
    """Return the lines that the station has posted."""
    return _lines_in(board, _COMMITTEE)


def collected_remarks(board: Context) -> str:
    """Return the text that the minutes will have when they are first proposed."""
    return _text(board, read_notes(board).remarks, _lines_in(board, _DECISIONS))


def _text(board: Context, organiser: str, decisions: list[str]) -> str:
    return "\n".join(
        dict.fromkeys([*answer_lines(board, board.tables.state()), *organiser.splitlines(), *decisions])
    )


def decision_rows(board: Context, lines: Iterable[str]) -> Rows:
    """Return the private row that adds these lines to that text, each once; nothing if it has them all."""
    known = _lines_in(board, _DECISIONS)
    decisions = list(dict.fromkeys([*known, *lines]))
    if decisions == known:
        return NO_ROWS
    # Checked as a whole, or minutes that are too long could never be proposed.
    publishable_remarks(_text(board, read_notes(board).remarks, decisions))
    return {_DECISIONS: publishable_remarks("\n".join(decisions)).encode()}


def set_organiser_remarks(board: Context, state: State, labelled: str) -> None:
    """Replace the organiser's lines, before the minutes are proposed."""
    publishable_remarks(_text(board, labelled, _lines_in(board, _DECISIONS)))
    commit_notes(board, state, remarks=labelled)


def current_remarks(board: Context, state: State) -> str:
    """Return the remarks as they stand, before, while or after the minutes are signed."""
    if state.stage == "minutes":
        return board.pending_minutes(state).remarks
    if state.stage == "ended":
        return MinutesAct.from_bytes(board.tables.file(paths.MINUTES)).remarks
    return collected_remarks(board)


def lines_of(name: str, remarks: str) -> list[str]:
    """Return the lines that stand under a trustee's name, without it."""
    label = f"[{name}] "
    return [line.removeprefix(label) for line in remarks.splitlines() if line.startswith(label)]


def set_remarks(board: Context, state: State, author: str, name: str, text: str) -> None:
    """Take all of a participant's untrusted remarks, and add the new lines to the minutes. No line is ever removed.

    They stand under `name`. Without one, they are the committee's.
    """
    if state.stage == "cancelled":
        raise StateError(CANCELLED, check="CAN-4")

    # The text has all the earlier lines, or its author would believe that one is withdrawn (BBD-16).
    known = lines_of(name, current_remarks(board, state)) if name else committee_lines(board)
    given = dict.fromkeys(line.strip() for line in publishable_remarks(text).splitlines())
    if not given.keys() >= set(known):
        raise StateError(
            "In this election, no remark can be withdrawn or changed. Send your earlier lines again, and add to them.",
            check="MIN-2",
        )
    new = [line for line in given if line and line not in known]
    if not new:
        return

    # The limit is on all of one author's lines together.
    if len("\n".join(given)) > MAX_OWN_REMARKS_CHARACTERS:
        raise StateError(
            "Remarks may have {most} characters; put longer ones in an annex.",
            most=MAX_OWN_REMARKS_CHARACTERS,
            check="MIN-2",
        )

    if name:
        labelled = [f"[{name}] {line}" for line in new]
        rows = NO_ROWS
    else:  # no label tells the committee's lines from the others, so a row lists them
        labelled = new
        rows = {_COMMITTEE: "\n".join([*known, *new]).encode()}
    # With voting codes, a trustee may have to state a decision before signing the opening (RMT-23).
    if state.stage in ("close", "closed", "decrypt") or (
        state.stage == "open" and board.election.manifest.issuer
    ):
        board.tables.commit(state, private={**rows, **decision_rows(board, labelled)})
    elif state.is_counted:
        _add_to_proposed_minutes(board, state, author, labelled, rows)
    else:
        raise StateError("Remarks are taken once the vote has closed.", check="MIN-2")


def remarks_closed_error() -> StateError:
    """Return the refusal of a remark that comes too late."""
    return StateError("A quorum has signed the minutes, so no remark can be added.", check="MIN-2")


def _add_to_proposed_minutes(board: Context, state: State, author: str, lines: list[str], rows: Rows) -> None:
    # The act is fixed before any checkpoint over it is signed (BBD-15).
    if state.stage == "ended" or state.remarks_closed:
        raise remarks_closed_error()

    # A remark voids the signatures (BBD-15).
    act = board.pending_minutes(state)
    verify_can_be_signed_again(board, act, author)

    # So nobody may do that for ever.
    counter = f"changes/{author}"
    changes = int(board.tables.private.get(counter, b"0"))
    if changes >= MAX_REMARKS_CHANGES:
        raise StateError(
            "You have changed your remarks too often, and the minutes must now be signed. Put the rest in an annex.",
            check="MIN-2",
        )

    longer = publishable_remarks("\n".join([*act.remarks.splitlines(), *lines]))
    act = act.replace(remarks=longer, signatures=())
    board.propose(state, "minutes", act, private={**rows, counter: b"%d" % (changes + 1)})
