# SPDX-License-Identifier: GPL-3.0-or-later
"""Reusing one drawn order of lists for all contests that have the same lists.

Spec: LOT-9
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.model import Election
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.setup.candidate_list_editing import apply_drawing, lists_to_draw
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.file_location_type import Location
from evote.verify.lot_drawing_summary import SAME_ORDER


def _lists(election: Election, subject: DrawingSubject) -> set[tuple[str, str]]:
    """Return the id and case-folded name of each candidate list in the contest for which lots are drawn."""
    return {(option.id, option.name.casefold()) for option in election.question(subject.contest)[1].options}


def is_untouched(table: DrawingTable) -> bool:
    """Tell whether a drawing of lots has not begun.

    One that has begun must be finished, or people could choose between orders.
    """
    state = table.state()
    return state.attempt == 1 and not state.committed and table.drawn() is None


def drawings_to_hold(election: Election, tables: Sequence[DrawingTable]) -> list[DrawingTable]:
    """Return the drawings of lots that must really be held; the others can copy their order of lists from these."""
    held = [table for table in tables if table.subject.purpose != "lists" or not is_untouched(table)]
    for table in sorted(tables, key=lambda table: -len(table.subject.items)):
        lists = _lists(election, table.subject)
        if not any(lists <= _lists(election, other.subject) for other in held):
            held.append(table)
    return [table for table in tables if table in held]


def copy_drawn_order(directory: Location, drawings: Iterable[Drawing]) -> list[Drawing]:
    """Reuse the drawn order of candidate lists in other contests with the same lists; return the copied drawings.

    A contest qualifies if its own drawing has not begun and all its lists are in one finished drawing.
    """
    draft, copies = read_draft(directory), []
    sources = [drawing for drawing in drawings if drawing.subject.purpose == "lists"]
    for subject in lists_to_draw(directory, ()) if sources else ():
        table, lists = DrawingTable(directory, subject), _lists(draft, subject)
        source = next((drawing for drawing in sources if lists <= _lists(draft, drawing.subject)), None)
        if source is None:
            continue
        order = [list_id for list_id in source.order if list_id in subject.items]
        people, remark = source.witnesses, source.remark
        if source.method != "by-hand":
            people = tuple(participant.name for participant in source.attempts[-1].participants)
            remark = SAME_ORDER + source.subject.contest
        if is_untouched(table):
            copies.append(table.draw_by_hand(order, people, remark))
        elif (
            (saved := table.drawn())
            and saved not in sources
            and (list(saved.order), saved.remark) == (order, remark)
        ):
            copies.append(saved)  # by a run that stopped before it wrote the draft
    apply_drawing(directory, *copies)
    return copies
