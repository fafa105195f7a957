# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the drawing of lots that decides each tie in the count.

Spec: SEA-6, SEA-12
"""

from __future__ import annotations

from collections.abc import Sequence

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.protocol.record_building.count import decide
from evote._core.protocol.sum_verification import ContestCount
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import AnyOutcome
from evote.errors import StateError
from evote.office.count.provisional_results import save_provisional_results
from evote.office.lots.commit_reveal import DrawingTable, next_step
from evote.office.lots.in_progress_drawing_files import call_for_tie, called_tie
from evote.phrases import Joined, Phrase
from evote.storage.file_location_type import Location


def decide_contests(
    directory: Location, election: PublicElection, counts: Sequence[ContestCount]
) -> tuple[dict[str, AnyOutcome], dict[str, Drawing]]:
    """Decide every contest from its vote counts; return the outcomes, and the drawings of lots that broke ties.

    Ties that still need a drawing are recorded.

    Raises:
        StateError: A drawing is missing (SEA-6); `subject` names the lists in the first such tie.
        VerificationError: A drawing is invalid or has another subject (LOT).

    Spec: SEA-6, SEA-12
    """

    def find_drawing(_name: str, subject: DrawingSubject) -> Drawing | None:
        drawing = DrawingTable(directory, subject).drawn()
        if drawing is None or election.manifest.paper:  # a correction removes the calls
            call_for_tie(directory, subject)
        return drawing

    decided = decide(election, counts, find_drawing)
    if decided.ties:
        save_provisional_results(directory, election, counts, decided.drawings)
        raise _undecided_ties_error(
            directory, [DrawingTable(directory, tie) for tie in decided.ties.values()]
        )
    return {count.contest.id: decided.outcomes[count.contest.id] for count in counts}, decided.drawings


def open_ties(directory: Location, election: PublicElection) -> tuple[DrawingTable, ...]:
    """Return the unfinished drawings of lots that must break ties before the count can finish.

    Spec: SEA-12, BOX-18
    """
    tables = [DrawingTable(directory, subject) for subject in tie_subjects(directory, election).values()]
    return tuple(table for table in tables if table.drawn() is None)


def tie_subjects(directory: Location, election: PublicElection) -> dict[str, DrawingSubject]:
    """Return what each tie-breaking drawing of lots must decide (the tied lists), by question name.

    Spec: SEA-12
    """
    subjects = {name: called_tie(directory, name) for name in election.manifest.questions}
    return {name: tie for name, tie in subjects.items() if tie and tie.election == election.id}


def _undecided_ties_error(directory: Location, ties: Sequence[DrawingTable]) -> StateError:
    """Return the error that lists the ties that need a drawing of lots, and the command to run next (SEA-6)."""
    needs = [
        Phrase("{lists} in {contest}", lists=", ".join(tie.subject.items), contest=tie.subject.contest)
        for tie in ties
    ]
    return StateError(
        "There is a tie, and lots must be drawn: {needs}. In Python, use Office.open_ties and "
        "draw_by_hand. Next: {command}",
        needs=Joined("; ", needs),
        command=next_step(directory, ties[0]),
        check="SEA-6",
        subject=",".join(ties[0].subject.items),
    )
