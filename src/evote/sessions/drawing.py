# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawing lots in a guided session, by commit and reveal or from a hat."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from functools import partial
from pathlib import Path

from evote.board.record_folder import ElectionFolder
from evote.disk import printable
from evote.manifest import DrawingSubject
from evote.manifest.draft import read_draft
from evote.manifest.drawing import announcements_digest, tidy_name
from evote.office.corrections import correct_drawing
from evote.office.lists import apply_drawing
from evote.phrases import Phrase
from evote.sessions.dialogue import (
    BACK,
    Way,
    ask,
    choose,
    confirm,
    offer,
    read_aloud,
    tell,
    tell_each,
)
from evote.sessions.front import front
from evote.sessions.guide import LATER, leave
from evote.tally.draws import DrawingTable


def hold_drawings(directory: Path, tables: Sequence[DrawingTable]) -> None:
    """Run or resume drawings until all are finished; those in the same state advance together."""
    for table in tables:
        if table.drawn():
            tell(
                "Lots were already drawn between these same lists of {contest}; that order stands.",
                contest=table.subject.contest,
            )
    while left := [table for table in tables if table.drawn() is None]:
        state = left[0].state()
        _go_on(directory, [table for table in left if table.state() == state])
    for drawing in filter(None, (table.drawn() for table in tables)):
        apply_drawing(directory, drawing)
        tell("The order drawn by lot for {contest}:", contest=drawing.subject.contest)
        tell_each(f"{place}. {name}" for place, name in enumerate(drawing.order, 1))


def _say_subject(table: DrawingTable) -> None:
    tell("Lots decide between: {items}, in {contest}.", items=", ".join(table.subject.items),
         contest=table.subject.contest)  # fmt: skip


def _go_on(directory: Path, tables: Sequence[DrawingTable]) -> None:
    """Take the next step of drawings that are in the same state."""
    for table in tables:
        _say_subject(table)
    state = tables[0].state()
    if state.announced:
        _reveal(tables, state.missing)
        return
    if state.committed:
        tell("Committed so far: {names}.", names=", ".join(state.committed))
    another = Phrase("Somebody commits to secret words")
    announce = Phrase("Everyone has committed: read the commitments aloud")
    by_hand = Phrase("Lots were drawn by hand, from a hat: enter what was drawn")
    ways: list[Way] = [(another, partial(_commit, tables))]
    if len(state.committed) > 1:
        ways.append((announce, partial(_announce, tables)))
    offer("How are lots drawn?", [*ways, (by_hand, partial(_enter, directory, tables)), (LATER, leave)])


def _commit(tables: Sequence[DrawingTable]) -> None:
    name = tidy_name(ask("Participant's name:"))
    for table in tables:
        table.verify_open(name)
    words = front().ask_new_secret(
        Phrase("Any words chosen by {name}, to be typed again later (hidden; may be empty):", name=name)
    )
    for table in tables:
        table.commit(name, tidy_name(words))
    tell("{name} has committed.", name=name)


def _announce(tables: Sequence[DrawingTable]) -> None:
    announced = [table.announce()[0].announced_digest() for table in tables]
    read_aloud(
        "All commitments together",
        announcements_digest(announced),
        "Everybody writes it down. From now on nobody can change their secret, and nobody knows the outcome.",
    )


def _reveal(tables: Sequence[DrawingTable], missing: Sequence[str]) -> None:
    if not missing:
        for table in tables:
            table.finish()
        return
    never = Phrase("Somebody will not reveal: this attempt is void, and a new one begins")
    ways = [(Phrase("{name} reveals", name=name), partial(_reveal_one, tables, name)) for name in missing]
    offer("Who reveals next?", [*ways, (never, partial(_void, tables, ", ".join(missing))), (LATER, leave)])


def _reveal_one(tables: Sequence[DrawingTable], name: str) -> None:
    words = front().ask_hidden(Phrase("Secret words of {name} (hidden):", name=name))
    for table in tables:
        table.reveal(name, tidy_name(words))
    tell("{name} has revealed their secret.", name=name)


def _void(tables: Sequence[DrawingTable], names: str) -> None:
    if confirm(Phrase("The record will say that {names} did not reveal. Void this attempt?", names=names)):
        for table in tables:
            table.declare_void()
        tell("Void: {names} did not reveal. This stays on record.", names=names)


def _enter(directory: Path, tables: Sequence[DrawingTable]) -> None:
    names: list[str] = []
    while not names:
        typed = ask("Who drew and who watched (names, separated by commas):")
        names = list(dict.fromkeys(filter(None, map(tidy_name, re.split("[,;]", typed)))))
    remark = ask("How it was done (published):")
    for table in tables:
        if len(tables) > 1:
            _say_subject(table)
        table.draw_by_hand(_ask_order(directory, table.subject), names, remark)


def _named(directory: Path, subject: DrawingSubject, items: Iterable[str]) -> list[Phrase]:
    """Return the lists' names, as written on the slips in the hat."""
    election = (
        read_draft(directory) if subject.purpose == "lists" else ElectionFolder(directory).election().manifest
    )
    names = {one.id: one.name for one in election.question(subject.contest)[1].options}
    return [Phrase("{text}", text=f"{names.get(item, '?')} ({printable(item)})") for item in items]


def _ask_order(directory: Path, subject: DrawingSubject) -> list[str]:
    """Ask what came out of the hat, until the bureau confirms it. A list keeps its number from question to question."""
    lists = _named(directory, subject, subject.items)
    while True:
        order: list[str] = []
        while len(order) < len(lists) - 1:
            item = subject.items[choose(Phrase("Drawn in place {place}:", place=len(order) + 1), lists)]
            if item in order:
                tell("This list was already entered; start again.")
            order = [] if item in order else [*order, item]
        order += [item for item in subject.items if item not in order]
        if confirm_order(directory, subject, order):
            return order


def confirm_order(directory: Path, subject: DrawingSubject, order: Sequence[str]) -> bool:
    """Show an order as it was entered, and ask whether it is the one that was drawn."""
    tell("This order was entered for {contest}:", contest=subject.contest)
    tell_each(f"({place}) {name}" for place, name in enumerate(_named(directory, subject, order), 1))
    if subject.purpose == "tie":
        tell("Where lists are tied, the seat goes to the one drawn first.")
    return confirm("Is this what came out of the hat?")


def corrections(directory: Path, subjects: Iterable[DrawingSubject], actor: str) -> list[Way]:
    """Return a menu entry for correcting a drawing by hand, if there is such a drawing."""
    drawings = filter(None, (DrawingTable(directory, subject).drawn() for subject in subjects))
    by_hand = [one for one in drawings if one.method == "by-hand"]

    def correct() -> None:
        entered = [
            Phrase("{text}", text=f"{one.subject.contest} ({', '.join(one.order)})") for one in by_hand
        ]
        if (chosen := choose("Which one?", [*entered, BACK])) < len(by_hand):
            subject = by_hand[chosen].subject
            reason = ask("Reason for the correction (published, with the previous order):")
            order = _ask_order(directory, subject)
            correct_drawing(directory, subject, order, reason, actor=actor, language=front().language)

    return [(Phrase("A draw from a hat was entered wrongly: correct it"), correct)] if by_hand else []
