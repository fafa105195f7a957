# SPDX-License-Identifier: GPL-3.0-or-later
"""One drawing of lots for all contests that have the same lists.

Spec: LOT-9
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from evote.board.draft_file import read_draft
from evote.manifest import Drawing, DrawingSubject, Election
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.setup.candidate_lists import apply_drawing, lists_to_draw
from evote.storage.location import Location
from evote.verify.lot_drawing_summary import SAME_ORDER


def _lists(election: Election, subject: DrawingSubject) -> set[tuple[str, str]]:
    return {(one.id, one.name.casefold()) for one in election.question(subject.contest)[1].options}


def is_untouched(table: DrawingTable) -> bool:
    """Tell whether a drawing has not begun; one that has must end by itself, or people could choose between orders."""
    state = table.state()
    return state.attempt == 1 and not state.committed and table.drawn() is None


def leading(election: Election, tables: Sequence[DrawingTable]) -> list[DrawingTable]:
    """Return the drawings that must be held; the lists of the others are all in one of these."""
    held = [one for one in tables if one.subject.purpose != "lists" or not is_untouched(one)]
    for table in sorted(tables, key=lambda one: -len(one.subject.items)):
        lists = _lists(election, table.subject)
        if not any(lists <= _lists(election, one.subject) for one in held):
            held.append(table)
    return [one for one in tables if one in held]


def share_order(directory: Location, drawings: Iterable[Drawing]) -> list[Drawing]:
    """Give the order of finished drawings to every undrawn contest whose lists are among theirs; return the copies."""
    draft, copies = read_draft(directory), []
    sources = [one for one in drawings if one.subject.purpose == "lists"]
    for subject in lists_to_draw(directory, ()) if sources else ():
        table, lists = DrawingTable(directory, subject), _lists(draft, subject)
        source = next((one for one in sources if lists <= _lists(draft, one.subject)), None)
        if source is None or not is_untouched(table):
            continue
        order = [one for one in source.order if one in subject.items]
        if source.method == "by-hand":
            copy = table.draw_by_hand(order, source.witnesses, source.remark)
        else:
            people = [one.name for one in source.attempts[-1].participants]
            copy = table.draw_by_hand(order, people, SAME_ORDER + source.subject.contest)
        apply_drawing(directory, copy)
        copies.append(copy)
    return copies
