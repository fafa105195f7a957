# SPDX-License-Identifier: GPL-3.0-or-later
"""Lots that are drawn by hand, in the terms of a form.

Spec: LOT-5, SEA-6
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.model import Election
from evote.errors import about_argument
from evote.office.lifecycle import ElectionStage
from evote.office.organiser_api import Office
from evote.office.remote.decisions import no_tie_error, verify_drawn_by_hand
from evote.office.remote.seat import advance_lock
from evote.office.remote.snapshot import Snapshot
from evote.storage.election.manifest_draft_file import is_frozen
from evote.storage.file_location_type import Location
from evote.web._hosting.slip_names import slip_names


@dataclass(frozen=True, slots=True)
class Tie:
    """Candidates, lists or answers that only lots can put in order.

    Attributes:
        id: What to pass to `Vote.draw_by_hand`.
        title: The title of the contest, and of the question if it has its own. Plain text, like the names.
        options: The name to write on each slip, by the option's id.
    """

    id: str
    title: str
    options: Mapping[str, str]


def open_ties(snapshot: Snapshot) -> tuple[Tie, ...]:
    """Return the ties that the count waits for."""
    tables = snapshot.open_ties if snapshot.stage is ElectionStage.TIE else ()
    return tuple(describe_tie(snapshot.election.manifest, table.subject) for table in tables)


def lists_to_draw(draft: Election) -> tuple[Tie, ...]:
    """Return the questions whose order on the ballot has yet to be drawn (MAN-14)."""
    return tuple(
        describe_tie(draft, question.order_drawing(draft.origin, name))
        for name, question in draft.questions.items()
        if question.needs_drawing and not question.drawing
    )


def describe_tie(election: Election, subject: DrawingSubject) -> Tie:
    """Return a drawing's subject in the terms of a form."""
    contest = election.contest(subject.contest.partition(".")[0])
    titles = dict.fromkeys(filter(None, (contest.title, election.question(subject.contest)[1].title)))
    return Tie(subject.contest, " – ".join(titles), slip_names(election, subject))


def draw_by_hand(
    office: Office[Location], contest: str, order: Sequence[str], witnesses: Sequence[str], remark: str
) -> Drawing:
    """Check what a form has sent, and record it; see `Vote.draw_by_hand`."""
    with advance_lock(office.folder):
        snapshot = Snapshot(office.folder, office.clock())
        with about_argument("contest"):
            name = snapshot.plan.question(contest)[0]
        if is_frozen(office.folder) and all(tie.id != name for tie in open_ties(snapshot)):
            raise no_tie_error(name)
        names = verify_drawn_by_hand(office.drawing(name).subject, order, witnesses, remark)
        return office.draw_by_hand(name, order, witnesses=names, remark=remark)
