# SPDX-License-Identifier: GPL-3.0-or-later
"""The form that records lots drawn by hand: the order of the lists on the ballot, or a tie at the count (LOT-5).

The server never draws by itself, since nobody could check that it had not chosen the order.
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property, partial
from typing import Any, Final

from django.utils.translation import gettext as _

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.model import Election
from evote.errors import StateError
from evote.languages import translate
from evote.office.count.provisional_results import read_provisional_results
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.setup.candidate_list_editing import apply_drawing, drawing_tables
from evote.web._hosting.contest_titles import titles_of
from evote.web._hosting.screens.page_locale import language
from evote.web._hosting.slip_names import slip_names
from voting_site.desk.election_folders import DeskElection
from voting_site.form_validation import FormError, collect_errors, parse_name

_MAX_TITLES: Final = 8


@dataclass(frozen=True)
class Draw:
    """One draw of paper slips, which may serve several contests; lists of the same name share a slip (LOT-9)."""

    election: Election
    subjects: Sequence[DrawingSubject]

    @cached_property
    def slips(self) -> list[str]:
        """The names on the slips, in alphabetical order."""
        names = (name for subject in self.subjects for name in slip_names(self.election, subject).values())
        return [name for _key, name in sorted({name.casefold(): name for name in names}.items())]

    @property
    def title(self) -> str:
        """The titles of the contests that the draw serves, with that of the question where they have several."""
        if len(self.subjects) > _MAX_TITLES:
            return _("One draw serves %(count)s ballots.") % {"count": len(self.subjects)}
        titles, found = titles_of(self.election), []
        for subject in self.subjects:
            contest = self.election.contest(subject.contest.partition(".")[0])
            question = self.election.question(subject.contest)[1]
            found.append(titles[contest.id] + f" – {question.title}" * (len(contest.questions) > 1))
        return ", ".join(dict.fromkeys(found))

    def orders(self, drawn: Sequence[str]) -> dict[str, list[str]]:
        """Return each contest's list ids in the order in which their slips were drawn."""
        places = {name.casefold(): place for place, name in enumerate(drawn)}
        found = {}
        for subject in self.subjects:
            by_place = {
                places[name.casefold()]: list_id
                for list_id, name in slip_names(self.election, subject).items()
            }
            found[subject.contest] = [by_place[place] for place in sorted(by_place)]
        return found


def order_to_draw(desk_election: DeskElection) -> list[Draw]:
    """Return the draw that must order a real election's lists before it is sealed (MAN-14), if one is missing."""
    office = desk_election.office
    names = _without_order(office.draft)
    tables = drawing_tables(office.folder, names) if names else []
    subjects = [table.subject for table in tables if not table.drawn()]
    return [Draw(office.draft, subjects)] if subjects else []


def apply_earlier_orders(desk_election: DeskElection) -> None:
    """Give the lists an order that was drawn for them before but is not in the draft: nobody gets a second draw."""
    office = desk_election.office
    if names := _without_order(office.draft):
        apply_drawing(office.folder, *(table.finish() for table in drawing_tables(office.folder, names)))


def _without_order(draft: Election) -> list[str]:
    questions = draft.questions.items() if draft.mode == "REAL" else ()
    return [name for name, question in questions if question.needs_drawing and not question.drawing]


def ties_to_draw(desk_election: DeskElection) -> list[Draw]:
    """Return a draw for each tie that the count waits for."""
    return [Draw(desk_election.election, [table.subject]) for table in desk_election.office.open_ties()]


def provisional_results(desk_election: DeskElection) -> list[dict[str, Any]]:
    """Return the figures of the questions that await the draw."""
    results = read_provisional_results(desk_election.folder)
    return [
        {
            "title": result.title,
            "scores": [translate(language(), score) for score in result.scores],
            "sentences": [translate(language(), sentence) for sentence in result.sentences],
        }
        for result in results
        if result.awaits_lots
    ]


def correctable(desk_election: DeskElection) -> list[Draw]:
    """Return the draws by hand that were recorded: of the lists' order before the opening, and of ties after it."""
    election = desk_election.election
    if not desk_election.was_opened:
        orders = (drawing for question in election.questions.values() for drawing in question.drawing)
        subjects = [drawing.subject for drawing in orders if drawing.method == "by-hand"]
        return [Draw(election, subjects)] if subjects else []
    if Remarks(desk_election.folder).are_final():
        return []
    ties: list[Drawing] = []
    for name in election.questions:
        with suppress(StateError):  # it has no tie
            ties += filter(None, [desk_election.office.drawing(name).drawn()])
    return [Draw(election, [drawing.subject]) for drawing in ties if drawing.method == "by-hand"]


def record(desk_election: DeskElection, draws: Sequence[Draw], form: Mapping[str, Any]) -> None:
    """Validate the whole form, then record its draws."""
    if draws:
        orders, witnesses = collect_errors(partial(_orders, draws, form), partial(_witnesses, form))
        tables = drawing_tables(desk_election.folder, list(orders))
        drawings = [table.draw_by_hand(orders[table.subject.contest], witnesses, "") for table in tables]
        apply_drawing(desk_election.folder, *drawings)


def correct(desk_election: DeskElection, draws: Sequence[Draw], form: Mapping[str, Any], reason: str) -> None:
    """Validate the whole form, then correct its draws; the reason and the earlier order are published (LOT-6)."""
    for contest, order in _orders(draws, form).items():
        desk_election.office.correct_drawing(contest, order, reason=reason, language=language())


def _orders(draws: Sequence[Draw], form: Mapping[str, Any]) -> dict[str, list[str]]:
    found: dict[str, list[str]] = {}
    for number, draw in enumerate(draws):
        drawn = [form.get(f"lot-{number}-{place}", "") for place in range(len(draw.slips))]
        if sorted(drawn) != sorted(draw.slips):
            raise FormError(
                _("Enter the order in which the names were drawn, each name once."), f"lot-{number}-0"
            )
        found |= draw.orders(drawn)
    return found


def _witnesses(form: Mapping[str, Any]) -> list[str]:
    missing = _("Enter who drew the lots and who watched.")
    typed = [name for name in re.split("[,;]", form.get("witnesses", "")) if name.strip()] or [""]
    return list(dict.fromkeys(parse_name(name, "witnesses", missing=missing) for name in typed))
