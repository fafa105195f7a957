# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing lots in a guided session, by commit and reveal or from a hat."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

from evote._core.manifest.lot_drawing_model import Drawing, announcements_digest, tidy_name
from evote._core.manifest.model import Election
from evote.errors import ParameterError
from evote.office.lots.commit_reveal import DrawingTable
from evote.office.lots.same_order_across_contests import copy_drawn_order, drawings_to_hold
from evote.office.setup.candidate_list_editing import apply_drawing
from evote.office.wizard.manual_lots import ask_names, election_of, enter_manual_draw, titles_of
from evote.office.wizard.prompts import (
    MenuEntry,
    ask,
    confirm,
    offer,
    show_failure,
    show_fingerprint,
    tell,
    tell_each,
)
from evote.office.wizard.runner import QUIT_ENTRY
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase
from evote.verify.lot_drawing_summary import drawing_title, list_names

_TRIES: Final = 3
"""After so many, the menu returns, so that somebody who has forgotten their words can void the attempt."""


def run_drawings(directory: Path, tables: Sequence[DrawingTable], others: Sequence[MenuEntry] = ()) -> None:
    """Guide the bureau through drawings of lots until all are finished.

    When the ballot order is drawn, contests with the same candidate lists get the same order (LOT-9).
    Every menu also offers `others`.
    """
    if not tables:
        return
    election, ordering = election_of(directory, tables[0].subject), tables[0].subject.purpose == "lists"
    for table in tables:
        if table.drawn():
            tell(
                "These lots were already drawn for {contest}; that order stands.",
                contest=drawing_title(election, table.subject),
            )
    session = _DrawingSession(directory, election, together=ordering, others=others)
    while True:
        if session.together:
            copy_drawn_order(directory, [*election.drawings, *_finished(tables)])
        if not (left := [table for table in tables if table.drawn() is None]):
            break
        session.advance(left)
    by_order: dict[tuple[str, ...], list[Drawing]] = {}
    finished = _finished(tables)
    apply_drawing(directory, *finished)
    for drawing in finished:
        names = list_names(election, drawing.subject)
        by_order.setdefault(tuple(names[list_id] for list_id in drawing.order), []).append(drawing)
    for order, drawings in by_order.items():
        titles = titles_of(election, (drawing.subject for drawing in drawings))
        tell("The order drawn by lot for {contest}:", contest=titles)
        tell_each(f"{place}. {name}" for place, name in enumerate(order, 1))
    if ordering:
        tell(
            "Everybody notes these names in this order, beside any fingerprint read aloud, to compare with the seal."
        )


def _finished(tables: Sequence[DrawingTable]) -> list[Drawing]:
    return [drawing for table in tables if (drawing := table.drawn())]


@dataclass(slots=True)
class _DrawingSession:
    """The dialogue for drawing lots; with `together`, contests with the same candidate lists get the same order."""

    directory: Path
    election: Election
    together: bool
    others: Sequence[MenuEntry]

    def advance(self, left: Sequence[DrawingTable]) -> None:
        """Take the next step of the first unfinished drawing of lots, and of all others that are in the same state."""
        held = drawings_to_hold(self.election, left) if self.together else left
        state = held[0].state()
        tables = [table for table in held if table.state() == state]
        self._show_subjects(left if self.together else tables)
        if state.announced:
            _offer_reveals(tables, state.missing, self.others)
            return
        in_turn = Phrase("Each participant types secret words, in turn")
        entries: list[MenuEntry] = [(in_turn, partial(_commit_and_reveal_in_turn, tables))]
        if state.committed:
            tell("Committed so far: {names}.", names=", ".join(state.committed))
            commits = Phrase("Somebody commits to secret words")
            entries = [(commits, lambda: _commit(tables, tidy_name(ask("Participant's name:"))))]
        if len(state.committed) > 1:
            announce = Phrase("Everyone has committed: read the commitments aloud")
            entries.append((announce, partial(_announce, tables)))
        in_the_hat = [table for table in left if table in tables or table not in held]
        by_hand = partial(enter_manual_draw, self.directory, in_the_hat, together=self.together)
        entries.append((Phrase("Lots were drawn by hand, from a hat: enter what was drawn"), by_hand))
        if self.together and len(left) > 1 and not state.committed:
            tell("One draw serves all ballots that have the same lists.")
            entries.append((Phrase("Draw a separate order for each ballot instead"), self._separate))
        offer("How are lots drawn?", [*entries, *self.others, QUIT_ENTRY])

    def _separate(self) -> None:
        self.together = False

    def _show_subjects(self, tables: Sequence[DrawingTable]) -> None:
        by_lists: dict[str, list[DrawingTable]] = {}
        for table in tables:
            names = list_names(self.election, table.subject)
            items = ", ".join(names[list_id] for list_id in table.subject.items)
            by_lists.setdefault(items, []).append(table)
        for items, found in by_lists.items():
            titles = titles_of(self.election, (table.subject for table in found))
            tell("Lots decide between: {items}, in {contest}.", items=items, contest=titles)


def _commit_and_reveal_in_turn(tables: Sequence[DrawingTable]) -> None:
    """Draw lots by asking each participant in turn to commit to a secret, and then each to reveal it.

    There are no menus on the way; they return after an error.
    """
    names = ask_names(Phrase("Who takes part (two names or more, separated by commas):"))
    for name in names:
        _commit(tables, name)
    if len(names) > 1:
        _announce(tables)
        for name in names:
            if not _reveal_secret(tables, name):
                return
        _offer_reveals(tables, ())


def _commit(tables: Sequence[DrawingTable], name: str) -> None:
    for table in tables:
        table.verify_open(name)
    words = current_ui().ask_new_secret(
        Phrase("Any words chosen by {name}, to be typed again later (hidden; may be empty):", name=name)
    )
    for table in tables:
        table.commit(name, tidy_name(words))
    tell("{name} has committed.", name=name)


def _announce(tables: Sequence[DrawingTable]) -> None:
    """Close the commitments of a drawing of lots, and show their fingerprint to note before any secret is revealed."""
    announced = [table.announce()[0].announced_digest() for table in tables]
    show_fingerprint(
        "All commitments together",
        announcements_digest(announced),
        "Everybody writes it down. From now on nobody can change their secret, and nobody knows the outcome.",
    )


def _offer_reveals(
    tables: Sequence[DrawingTable], missing: Sequence[str], others: Sequence[MenuEntry] = ()
) -> None:
    """Ask who reveals their secret next in the drawings of lots, or finish the drawings if everybody has revealed."""
    if not missing:
        for table in tables:
            table.finish()
        return
    never = Phrase("Somebody will not reveal: this attempt is void, and a new one begins")
    entries = [
        (Phrase("{name} reveals", name=name), partial(_reveal_secret, tables, name)) for name in missing
    ]
    offer(
        "Who reveals next?",
        [*entries, (never, partial(_void_attempt, tables, ", ".join(missing))), *others, QUIT_ENTRY],
    )


def _reveal_secret(tables: Sequence[DrawingTable], name: str) -> bool:
    """Ask for a participant's secret words, and again if they are mistyped; return whether they were revealed."""
    for _ in range(_TRIES):
        words = current_ui().ask_hidden(Phrase("Secret words of {name} (hidden):", name=name))
        try:
            for table in tables:
                table.reveal(name, tidy_name(words))
        except ParameterError as error:
            if error.check != "LOT-3":
                raise
            show_failure(error)
        else:
            tell("{name} has revealed their secret.", name=name)
            return True
    return False


def _void_attempt(tables: Sequence[DrawingTable], names: str) -> None:
    if confirm(Phrase("The record will say that {names} did not reveal. Void this attempt?", names=names)):
        for table in tables:
            table.declare_void()
        tell("Void: {names} did not reveal. This stays on record.", names=names)
