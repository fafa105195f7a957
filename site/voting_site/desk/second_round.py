# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates a second round on the desk. The library copies the roll; this copies contact details and desk notes."""

from __future__ import annotations

import secrets
from contextlib import suppress

from django.http import HttpRequest

from evote import Office
from evote._core.manifest.regime import SECOND_ROUND_SUFFIX, regime_of
from evote._core.seats.majority_and_motion_results import run_off_options
from evote._core.seats.undecided_questions import is_undecided
from evote.errors import EvoteError
from evote.frontend.files import make_folder
from evote.notices import collect_notices
from evote.office.documents.record_reader import QuestionResult, read_contest_result
from evote.office.readers.roll.second_round_rules import rules_for_second_round
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import hold_lock
from evote.web._hosting.result_publishing import is_published
from voting_site.desk import birth_dates
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection, free_folder, list_elections, write_json
from voting_site.desk.election_templates import advised_notes
from voting_site.desk.roll import voter_import, voter_upload
from voting_site.form_validation import translated


def vacant_seats(desk_election: DeskElection) -> int:
    """Return how many seats a counted first round left vacant; 0 for a rehearsal.

    After a second round, and under a regime that offers none, it is 0 too, unless the sealed rule calls for a run-off.
    """
    if not _may_be_followed(desk_election):
        return 0
    return sum(result.outcome.vacant for result in _results(desk_election))


def undecided_questions(desk_election: DeskElection) -> int:
    """Return how many questions without seats a second round would ask again; 0 where none is offered."""
    if not _may_be_followed(desk_election):
        return 0
    return sum(is_undecided(result.question, result.outcome) for result in _results(desk_election))


def _may_be_followed(desk_election: DeskElection) -> bool:
    manifest = ElectionFolder(desk_election.folder).record.election().manifest
    is_last = desk_election.is_second_round or not regime_of(manifest).offers_second_round
    return not desk_election.notes.rehearsal and (not is_last or needs_run_off(desk_election))


def _results(desk_election: DeskElection) -> list[QuestionResult]:
    record = ElectionFolder(desk_election.folder).record
    public = record.election()
    contests = (read_contest_result(record, public, contest) for contest in public.manifest.contests)
    return [result for contest in contests for result in contest.questions]


def needs_run_off(desk_election: DeskElection) -> bool:
    """Tell whether a counted election has a tie that its rule leaves to a run-off."""
    return any(run_off_options(result.question, result.outcome) for result in _results(desk_election))


def _with_origin(origin: str) -> DeskElection | None:
    """Return the organiser's most recently transferred folder of the election with this log origin, or None."""
    found = []
    for desk_election in list_elections():
        with suppress(EvoteError, OSError):  # the list of elections names an unreadable one
            if not desk_election.is_copy and desk_election.election.origin == origin:
                found.append((desk_election.notes.journey, desk_election))
    return max(found, key=lambda pair: pair[0])[1] if found else None


def second_round_of(first: DeskElection) -> DeskElection | None:
    """Return an election's second round, or None if the admin app has none for it."""
    found = _with_origin(first.election.origin + SECOND_ROUND_SUFFIX)
    return found if found and found.is_second_round else None


def other_round_of(desk_election: DeskElection) -> DeskElection | None:
    """Return a first round's second round, or a second round's first, if it is on this desk."""
    if desk_election.is_second_round:
        return _with_origin(desk_election.election.origin.removesuffix(SECOND_ROUND_SUFFIX))
    return second_round_of(desk_election)


def existing_or_new(request: HttpRequest, first: DeskElection) -> DeskElection | None:
    """Return an election's second round, creating it if need be; None unless its count left something undecided."""
    if first.is_copy or not is_published(first.folder):
        return None
    if not (vacant_seats(first) or undecided_questions(first)):
        return None
    make_folder(first.desk_path(""), mode=0o700)
    # The lock keeps a double click from making two.
    with hold_lock(first.desk_path("second-round.lock")), collect_notices() as noticed:
        second = second_round_of(first) or create(first)
    if noticed.sentences:  # the review, too, states the quorum and names candidates who are no electors
        backend().announce(request, " ".join(map(translated, noticed.sentences.values())))
    return second


def create(first: DeskElection) -> DeskElection:
    """Create the second round of a counted election; the organiser must still check its candidates and voting hours."""
    second = DeskElection(free_folder(f"{first.election.event[:30]} 2"))
    Office(first.folder).second_round(second.folder)
    second.update_notes(to_do=["ballots", "hours", "review"])
    _carry_over(first, second)
    return second


def complete_if_needed(desk_election: DeskElection) -> None:
    """Copy the voters' contact details and the admin app's metadata to a second round that still lacks them.

    That is one that was created on the command line, or whose creation was interrupted.
    """
    if desk_election.is_copy or desk_election.notes.id or desk_election.notes.rehearsal:
        return
    is_second = desk_election.election.origin.endswith(SECOND_ROUND_SUFFIX) and desk_election.is_second_round
    if is_second and (first := other_round_of(desk_election)):
        _carry_over(first, desk_election)


def discard_spent_birth_dates(desk_election: DeskElection) -> None:
    """Delete the candidates' dates of birth once the second round is sealed, or the result needs none."""
    if desk_election.is_copy or not (birth_dates.are_kept(desk_election) and desk_election.is_sealed):
        return
    if desk_election.is_second_round:
        if first := other_round_of(desk_election):
            birth_dates.discard(first)
        birth_dates.discard(desk_election)
    elif is_published(desk_election.folder) and not vacant_seats(desk_election):
        birth_dates.discard(desk_election)


def _carry_over(first: DeskElection, second: DeskElection) -> None:
    voter_import.carry_over(first, second)
    _carry_rules(first, second)
    birth_dates.keep(second, birth_dates.kept(first))
    notes = first.carried_notes | advised_notes(second.election)
    second.update_notes(id=secrets.token_hex(16), **notes)


def _carry_rules(first: DeskElection, second: DeskElection) -> None:
    """Keep the eligibility rules for whoever is added, by hand or with a new spreadsheet."""
    earlier, table = voter_import.imported_table(first), voter_import.imported_table(second)
    if earlier and table:
        rules = earlier.eligibility_rules
        narrowed = rules_for_second_round(rules, first.election, second.election).to_csv() if rules else None
        voter_upload.set_rules(second, narrowed)
        table.rules = voter_upload.rules(second)
        write_json(second.desk_path(voter_import.IMPORTED_FILE), table.to_json())
