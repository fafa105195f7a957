# SPDX-License-Identifier: GPL-3.0-or-later
"""Entering and correcting lots that were drawn on paper slips. One draw may serve several contests.

Spec: LOT-5, LOT-9
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from pathlib import Path

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, tidy_name
from evote._core.manifest.model import Election
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.lots.manual_drawing_correction import correct_drawing
from evote.office.wizard.prompts import BACK, MenuEntry, ask, choose, confirm, tell, tell_each
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.verify.lot_drawing_summary import drawing_title, is_copied_drawing, list_names


def election_of(directory: Path, subject: DrawingSubject) -> Election:
    """Return the manifest for a drawing of lots: the draft when ordering lists, the sealed one when breaking a tie."""
    if subject.purpose == "lists":
        return read_draft(directory)
    return ElectionFolder(directory).election().manifest


def ask_names(question: Phrase) -> list[str]:
    """Ask for the names of one or more people, separated by commas or semicolons."""
    while True:
        typed = re.split("[,;]", ask(question))
        names = list(dict.fromkeys(filter(None, map(tidy_name, typed))))
        if any(map(str.isdigit, names)):  # the answer to a menu would be published as a witness
            tell("Type names here, and no number.")
        elif names:
            return names


@dataclass(frozen=True, slots=True)
class _ManualDraw:
    """One drawing of lots by hand, with a paper slip per candidate list, for one or more contests.

    Lists of the same name share a slip.
    """

    election: Election
    subjects: Sequence[DrawingSubject]

    def slips_of(self, subject: DrawingSubject) -> dict[str, str]:
        """Map the id of each candidate list in a drawing of lots to the key that identifies its paper slip."""
        names = list_names(self.election, subject)
        is_clear = len({names[list_id].casefold() for list_id in subject.items}) == len(subject.items)
        return {
            list_id: names[list_id].casefold() if is_clear else f"{names[list_id]} ({list_id})"
            for list_id in subject.items
        }

    @property
    def slips(self) -> dict[str, Phrase]:
        """Map each paper slip in the drawing of lots to the label of its candidate list."""
        found: dict[str, Phrase] = {}
        for subject in self.subjects:
            for item, slip in self.slips_of(subject).items():
                found.setdefault(slip, _list_label(self.election, subject, item))
        return found

    def order_of(self, subject: DrawingSubject, drawn: Sequence[str]) -> list[str]:
        """Return the ids of one contest's candidate lists in the order in which their paper slips were drawn by lot."""
        slips = self.slips_of(subject)
        return sorted(slips, key=lambda key: drawn.index(slips[key]))

    def ask_order(self) -> list[str]:
        """Ask in which order the candidate lists' paper slips were drawn by lot, until the bureau confirms it."""
        slips = self.slips
        while True:
            order: list[str] = []
            while len(order) < len(slips) - 1:
                question = Phrase("Drawn in place {place}:", place=len(order) + 1)
                slip = list(slips)[choose(question, list(slips.values()))]
                if slip in order:
                    tell("This list was already entered; start again.")
                order = [] if slip in order else [*order, slip]
            order += [slip for slip in slips if slip not in order]
            if _confirm_entered_order(self.election, self.subjects, [slips[key] for key in order]):
                return order


def _list_label(election: Election, subject: DrawingSubject, item: str) -> Phrase:
    """Return a candidate list's name for display, adding its id on a terminal or if two lists have the same name."""
    names = list_names(election, subject)
    name = names.get(item, "?")
    with_id = current_ui().is_terminal or list(names.values()).count(name) > 1
    return Phrase("{text}", text=f"{name} ({printable(item)})" if with_id else name)


def titles_of(election: Election, subjects: Iterable[DrawingSubject]) -> str:
    """Return the titles of the contests or questions for which lots are drawn, separated by commas."""
    return ", ".join(drawing_title(election, subject) for subject in subjects)


def _confirm_entered_order(
    election: Election, subjects: Sequence[DrawingSubject], order: Sequence[Phrase]
) -> bool:
    tell("This order was entered for {contest}:", contest=titles_of(election, subjects))
    tell_each(f"({place}) {name}" for place, name in enumerate(order, 1))
    if subjects[0].purpose == "tie":
        tell("Of those that are tied, the one drawn first goes first.")
    return confirm("Is this what came out of the hat?")


def confirm_order(directory: Path, subject: DrawingSubject, order: Sequence[str]) -> bool:
    """Show the result of a drawing of lots as the bureau entered it, and ask whether that is the order drawn."""
    election = election_of(directory, subject)
    return _confirm_entered_order(election, [subject], [_list_label(election, subject, key) for key in order])


def _group_into_draws(
    election: Election, subjects: Sequence[DrawingSubject], *, together: bool
) -> list[_ManualDraw]:
    """Group drawings of lots into those that are drawn from the same hat of paper slips.

    With `together`, contests that have a candidate list in common share a hat; otherwise each has its own.
    """
    hats: list[_ManualDraw] = []
    for subject in subjects:
        own = _ManualDraw(election, [subject])
        joined = [draw for draw in hats if together and draw.slips.keys() & own.slips.keys()]
        members = [subject for draw in (*joined, own) for subject in draw.subjects]
        hats = [*(draw for draw in hats if draw not in joined), _ManualDraw(election, members)]
    return hats


def enter_manual_draw(directory: Path, tables: Sequence[DrawingTable], *, together: bool) -> None:
    """Ask for the witnesses and result of lots drawn by hand, and record them for every contest concerned."""
    names = ask_names(Phrase("Who drew and who watched (names, separated by commas):"))
    remark = ask("How it was done (published):")
    subjects = [table.subject for table in tables]
    hats = _group_into_draws(election_of(directory, subjects[0]), subjects, together=together)
    for hat in hats:
        if len(hats) > 1:
            tell("The hat for {contest}:", contest=titles_of(hat.election, hat.subjects))
        drawn = hat.ask_order()
        for table in (table for table in tables if table.subject in hat.subjects):
            table.draw_by_hand(hat.order_of(table.subject, drawn), names, remark)


def _recorded_draws(election: Election, drawings: Sequence[Drawing]) -> list[_ManualDraw]:
    """Group recorded drawings of lots that were drawn from the same hat: same witnesses and consistent orders."""
    by_subject = {drawing.subject: drawing for drawing in drawings}

    def is_one_draw(hat: _ManualDraw) -> bool:
        orders = [
            [hat.slips_of(subject)[item] for item in by_subject[subject].order] for subject in hat.subjects
        ]
        before = {
            (first, later) for order in orders for at, first in enumerate(order) for later in order[at + 1 :]
        }
        witnesses = {by_subject[subject].witnesses for subject in hat.subjects}
        return len(witnesses) == 1 and not any(pair[::-1] in before for pair in before)

    hats = _group_into_draws(election, list(by_subject), together=drawings[0].subject.purpose == "lists")
    return [
        draw
        for hat in hats
        for draw in ([hat] if is_one_draw(hat) else _group_into_draws(election, hat.subjects, together=False))
    ]


def correction_menu(directory: Path, subjects: Iterable[DrawingSubject], actor: str) -> list[MenuEntry]:
    """Return a menu entry for correcting the result of lots drawn by hand; no entry if none were drawn that way."""
    drawings = filter(None, (DrawingTable(directory, subject).drawn() for subject in subjects))
    by_hand = [
        drawing for drawing in drawings if drawing.method == "by-hand" and not is_copied_drawing(drawing)
    ]

    def correct() -> None:
        election = election_of(directory, by_hand[0].subject)
        hats = _recorded_draws(election, by_hand)
        entered = [Phrase("{text}", text=titles_of(election, draw.subjects)) for draw in hats]
        if (chosen := choose("Which one?", [*entered, BACK])) < len(hats):
            reason = ask("Reason for the correction (published, with the previous order):")
            drawn = hats[chosen].ask_order()
            for subject in hats[chosen].subjects:
                order = hats[chosen].order_of(subject, drawn)
                correct_drawing(
                    directory, subject, order, reason, actor=actor, language=current_ui().language
                )

    return [(Phrase("A draw from a hat was entered wrongly: correct it"), correct)] if by_hand else []
