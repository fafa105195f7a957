# SPDX-License-Identifier: GPL-3.0-or-later
"""The typed contents of a record, and the result of verifying it. Documents use nothing else.

Spec: DOC-4
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.ballot_options import Option
from evote._core.manifest.contest_quorum import QuorumCount, count_quorum
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import SeatsRule
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.key_share import ShareDestruction
from evote._core.record.keys import CircleRecord
from evote._core.record.minutes import AnyMinutes, minutes_kind
from evote._core.record.operations_audit_log import Event
from evote._core.record.paper import PaperEntry
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._core.record.signed_acts import Closing, MinutesAct, Opening
from evote._core.record.tally import AnyOutcome, ListOutcome, QuestionOutcome
from evote._core.seats.elected_candidates import elected_names, elected_places, order_names
from evote.errors import EncodingError, StateError, VerificationError
from evote.office.documents.outcome_text import (
    describe_quorum_count,
    describe_verdict,
    quorum_needed,
    votes_to_win,
)
from evote.phrases import Phrase
from evote.storage.election.operations_journal import read_chain
from evote.storage.election.record_folder import RecordFolder, fallback_count_folder
from evote.storage.file_location_type import Location
from evote.verify import Report, VerifyOptions, audit_record
from evote.verify.audit import audit_count, run_audit
from evote.verify.file_inventory import audit_count_entries, report_empty_files
from evote.verify.log_audit import Progress
from evote.verify.paper import add_paper_verdict, audit_unlogged_paper
from evote.verify.report import raise_first_finding
from evote.verify.tally_checks import read_ties


@dataclass(frozen=True, slots=True)
class QuestionResult:
    """A ballot question together with its counted outcome, as documents show it.

    If its `ContestResult` `is_withheld`, nothing was counted, and every option reads as zero votes.

    Attributes:
        drawing: The drawing of lots that broke a tie, if any.
        registered: The total weight of the contest's roll; without weights, the number of registered voters.
        ballots: How many people voted, of the `electors` on the roll.
        has_paper: Whether the figures include paper ballots, so that the outcome's `blank` includes void ones.
        is_void: Whether its contest missed the quorum that holds for all its questions (SEA-26).
        ineligible: The names of the full members, if a seat that they leave passes on to another list (SEA-29).
    """

    question: Question
    outcome: QuestionOutcome
    drawing: Drawing | None
    registered: int
    ballots: int = 0
    electors: int = 0
    has_paper: bool = False
    is_void: bool = False
    ineligible: frozenset[str] = frozenset()

    @property
    def verdict(self) -> tuple[Phrase, ...]:
        """The sentences that state the result: adopted or rejected, who is elected, which seats are vacant."""
        return tuple(describe_verdict(self.question, self.outcome, self.registered, is_void=self.is_void))

    @property
    def lists(self) -> tuple[tuple[Option, ListOutcome], ...]:
        """Each candidate list with its votes and seats, in ballot order; empty unless seats are shared among lists."""
        return tuple(zip(self.question.options, self.outcome.lists, strict=False))

    def number_of(self, option: str) -> int:
        """Return the position on the ballot, from 1, of the option with this id."""
        return self.question.ids.index(option) + 1

    def name_of(self, option: str) -> str:
        """Return the position and name of the option with this id, as in "2. Avenir"."""
        number = self.number_of(option)
        return f"{number}. {self.question.options[number - 1].name}"

    def struck(self, index: int) -> tuple[int, ...]:
        """Return how often each candidate of the list at `index` (from 0) was struck out."""
        if self.outcome.struck:
            return self.outcome.struck[index]
        return (0,) * len(self.question.options[index].candidates)

    def order(self, index: int) -> tuple[int, ...]:
        """Return the positions (from 0) of a list's candidates, in the order in which they take seats (SEA-14).

        Voters can change that order by striking out names.
        """
        rule = self.question.result
        return order_names(
            self.struck(index), self.outcome.votes[index], rule.struck if isinstance(rule, SeatsRule) else ""
        )

    def elected_places(self, index: int) -> tuple[int, ...]:
        """Return the positions (from 0) of the elected candidates of the list at `index`."""
        return elected_places(self.question, self.outcome, index)

    def seats_won(self, index: int) -> int:
        """Return how many seats the list or candidate at ballot position `index` (from 0) has won."""
        if self.outcome.lists:
            return self.outcome.lists[index].seats
        return int(bool(self.question.seats) and self.question.ids[index] in self.outcome.winners)

    def elected(self, index: int) -> tuple[str, ...]:
        """Return the names of the elected candidates of the option at `index` (from 0)."""
        if self.outcome.lists:
            return self.outcome.lists[index].elected
        return tuple(
            candidate.name for candidate in self.question.options[index].candidates if self.seats_won(index)
        )

    def substitutes(self, index: int) -> tuple[str, ...]:
        """Return the names of the substitutes from the list at `index` (from 0), in list order; it may have none."""
        return (self.outcome.lists[index].substitutes or ()) if self.outcome.lists else ()

    def is_valid_vote(self, option: str) -> bool:
        """Tell whether votes for the option with this id are valid votes, that is, not abstentions."""
        return option not in self.question.abstentions

    @property
    def quorum(self) -> int:
        """The fewest votes, or people if the rule counts them, that reach the question's own quorum (SEA-15).

        It is 0 if there is none, or if the result `is_void`, so that it played no part.
        """
        if self.is_void:
            return 0
        return quorum_needed(
            self.question, self.electors if self.question.quorum_counts_people else self.registered
        )

    @property
    def needed(self) -> int:
        """The fewest votes that reach the required majority; 0 if none is required (SEA-16)."""
        return votes_to_win(self.question, self.outcome, self.registered)


@dataclass(frozen=True, slots=True)
class ContestResult:
    """A contest together with its published result, as documents show it.

    Check `is_withheld` first: a withheld result was never decrypted, and reads as zero votes for everybody.

    Attributes:
        minutes: Its published minutes, with the numbers of registered and actual voters.
        drawings: The drawings of lots that broke ties, by the name of their question.
        registered: The total weight of its roll.
        ineligible: As in `QuestionResult`.
    """

    contest: AnyContest
    minutes: AnyMinutes
    drawings: Mapping[str, Drawing]
    registered: int
    ineligible: frozenset[str] = frozenset()

    @property
    def outcome(self) -> AnyOutcome:
        """The contest's votes and winners."""
        return self.minutes.outcome

    @property
    def electronic_ballots(self) -> int:
        """How many ballots were cast online."""
        return self.minutes.paper.ballots if self.minutes.paper else self.minutes.voters

    @property
    def is_weighted(self) -> bool:
        """Whether some voter has more than one vote."""
        return self.registered > self.minutes.registered

    @property
    def is_withheld(self) -> bool:
        """Whether the contest had candidates, but too few ballots to be decrypted."""
        return self.outcome.withheld and self.contest.has_candidates

    @property
    def quorum_count(self) -> QuorumCount | None:
        """The turnout against the quorum that holds for all the questions; None without one (SEA-26)."""
        minutes = self.minutes
        return count_quorum(
            self.contest,
            voters=minutes.voters,
            electors=minutes.registered,
            weight=minutes.weight,
            registered=self.registered,
        )

    @property
    def is_void(self) -> bool:
        """Whether the contest missed the quorum that holds for all its questions (SEA-26)."""
        count = self.quorum_count
        return count is not None and not count.is_reached

    @property
    def quorum_verdict(self) -> tuple[Phrase, ...]:
        """The sentences on the contest's quorum, if any, with the number needed; also for a withheld result."""
        return tuple(describe_quorum_count(self.contest, self.quorum_count, weighted=self.is_weighted))

    @property
    def questions(self) -> tuple[QuestionResult, ...]:
        """The result of each of the contest's questions, in ballot order; a vote for lists is one question."""
        both = zip(self.contest.by_name.items(), self.outcome.questions, strict=True)
        return tuple(
            QuestionResult(
                question,
                outcome,
                self.drawings.get(name),
                self.registered,
                self.minutes.voters,
                self.minutes.registered,
                self.minutes.paper is not None,
                self.is_void,
                self.ineligible,
            )
            for (name, question), outcome in both
        )


@dataclass(frozen=True, slots=True)
class RecordContents:
    """The parts of a published election record that the minutes and result files are made from.

    Attributes:
        checkpoint: The log's checkpoint at the closing.
        contests: In manifest order.
        destroyed: The trustees' signed declarations that their key shares were destroyed.
        proposed_remarks: For a draft, the remarks of the minutes that await signatures.
        circle: Who generated the key together; None if a dealer made it, or if that file cannot be read.
    """

    election: PublicElection
    report: Report
    opening: Opening
    closing: Closing
    checkpoint: Checkpoint
    contests: tuple[ContestResult, ...]
    events: tuple[Event, ...]
    act: MinutesAct | None
    destroyed: tuple[ShareDestruction, ...]
    ended: bool
    proposed_remarks: str | None = None
    circle: CircleRecord | None = None

    @property
    def box_fingerprint(self) -> bytes:
        """The fingerprint of the closed ballot box, which the trustees compared before they decrypted (RMT-11)."""
        return bytes.fromhex(box_fingerprint(self.election.id, self.closing.ballots))

    @property
    def remarks(self) -> str | None:
        """The remarks of the adopted or proposed minutes; None if there are no such minutes."""
        return self.proposed_remarks if self.act is None else self.act.remarks

    @property
    def is_server_held(self) -> bool:
        """Whether the voting server held the key, so that there was no bureau (RMT-21)."""
        return self.election.manifest.policy.is_server_held

    @property
    def opened(self) -> int:
        """When the vote really opened, in POSIX seconds.

        An opening act may be signed in advance and take effect later than its date; only the log then says when.
        """
        logged = next((event.time for event in self.events if event.operation == "opened"), 0)
        return max(self.opening.time, min(logged, self.closing.time))

    @property
    def closed(self) -> int:
        """The official closing time, in POSIX seconds; the closing act may follow it by the grace period or more."""
        return min(self.closing.time, self.election.timetable.closes)

    @property
    def paper_entries(self) -> tuple[PaperEntry, ...]:
        """The paper acts as one contest's minutes give them; all but `count` is the same in every contest."""
        return next((counted.minutes.paper.acts for counted in self.contests if counted.minutes.paper), ())

    @property
    def all_closed(self) -> int:
        """When voting ended in every channel, in POSIX seconds."""
        return max([self.closed, *(entry.closed for entry in self.paper_entries[-1:])])

    def represented_online(self, contest_id: str) -> int:
        """Return how many electronic ballots of a contest were cast by proxy."""
        return sum(each.represented or 0 for each in self.closing.turnout if each.contest == contest_id)

    @property
    def outcomes(self) -> dict[str, AnyOutcome]:
        """Every contest's outcome, by id."""
        return {contest.contest.id: contest.outcome for contest in self.contests}

    def contest(self, contest_id: str) -> ContestResult:
        """Return the result of the contest with this id; raise `ParameterError` if there is no such contest (MAN-1)."""
        place = self.election.manifest.contests.index(self.election.manifest.contest(contest_id))
        return self.contests[place]


def verify_so_far(path: Location, progress: Progress, means: VerifyOptions) -> Report:
    """Verify an untrusted election record: in full if final, otherwise up to the closing plus any published count.

    Spec: DOC-4
    """
    if RecordFolder(path).has(paths.END):
        return audit_record(path, progress=progress, means=means)
    report, state = run_audit(path, "closed", means, progress)
    if state is None:
        return report
    state.folder = _folder_with_count(state.folder, state.election)
    is_in_record = state.folder.path == path
    if not is_in_record:
        report.note(
            "The log could not be ended; the count is next to the record, in {folder}.", folder=paths.OPENED
        )
    if not state.is_log_intact:  # honest files would disagree with a damaged log
        return report
    if is_in_record:
        audit_count_entries(report, state.folder, state.entries)
    else:
        audit_unlogged_paper(report, state)
    audit_count(report, state)
    add_paper_verdict(report, state, counted=True)
    report_empty_files(state.folder, report)
    return report


def _folder_with_count(record: RecordFolder, election: PublicElection) -> RecordFolder:
    """Return the folder that holds the results: the record, or a folder beside it if the log was unwritable (RES-5)."""
    if record.has(paths.minutes_path(election.manifest.contests[0].id)):
        return record
    return fallback_count_folder(record.path.parent, election.manifest) or record


def read_record(path: Location, report: Report) -> RecordContents:
    """Read an untrusted election record for documents, strictly and within size limits; attach its verification report.

    Raises:
        StateError: The count is not finished (DOC-4).
        VerificationError: A file is missing or belongs to another record.
        EncodingError: A file is malformed.

    Spec: DOC-4
    """
    folder = RecordFolder(path)
    election = folder.election()
    contests, counted = election.manifest.contests, _folder_with_count(folder, election)
    if missing := [contest.id for contest in contests if not counted.has(paths.minutes_path(contest.id))]:
        if folder.is_cancelled():
            raise StateError(CANCELLED, check="DOC-4")
        if folder.has(paths.END):  # the count is finished, so the file has been lost
            raise_first_finding(report)
        raise StateError(
            "There are no minutes for {contest} yet; they are produced when the count is finished. "
            "For the next step, run evote status.",
            contest=missing[0],
            check="DOC-4",
        )
    return RecordContents(
        election=election,
        report=report,
        opening=folder.read(paths.OPEN, Opening),
        closing=folder.read(paths.CLOSE, Closing),
        checkpoint=folder.closing_checkpoint(election),
        contests=tuple(read_contest_result(counted, election, contest) for contest in contests),
        events=tuple(event for event, _ in read_chain(path / paths.EVENTS)),
        act=folder.read(paths.MINUTES, MinutesAct) if folder.has(paths.MINUTES) else None,
        destroyed=tuple(_read_destructions(folder, election)),
        ended=folder.has(paths.END),
        circle=_read_circle(folder) if election.keys.is_distributed else None,
    )


def _read_circle(folder: RecordFolder) -> CircleRecord | None:
    """Return None for a missing or damaged file: the verification reports that, and the minutes are still printed."""
    try:
        return folder.read(paths.CIRCLE, CircleRecord)
    except (EncodingError, VerificationError):
        return None


def read_contest_result(folder: RecordFolder, election: PublicElection, contest: AnyContest) -> ContestResult:
    """Read a contest's result from a counted record, without verifying the record.

    A withheld result reads as zero votes, so check `is_withheld`.

    Raises:
        StateError: The minutes belong to another election or contest (DOC-4).
        VerificationError: The contest has no minutes yet (REC-2).
    """
    verify_usable(election)
    name = paths.minutes_path(contest.id)
    minutes: AnyMinutes = folder.read(name, minutes_kind(contest))
    outcomes = minutes.outcome.questions
    fits = len(outcomes) == len(contest.questions) and all(map(_outcome_fits, contest.questions, outcomes))
    fits &= _paper_fits(election, contest, minutes)
    drawings = read_ties(folder, contest)
    fits &= all(_drawing_fits(drawing, contest.by_name[name]) for name, drawing in drawings.items())
    if (minutes.election, minutes.contest) != (election.id, contest.id) or not fits:
        raise StateError("These minutes are not from this election.", check="DOC-4", subject=name)
    ineligible: list[str] = []
    if contest.passes_on and contest.substitutes_of:
        full = read_contest_result(folder, election, election.manifest.contest(contest.substitutes_of))
        ineligible = elected_names(full.outcome)
    registered = election.manifest.weight_of(contest.id)
    return ContestResult(contest, minutes, drawings, registered, frozenset(ineligible))


def _paper_fits(election: PublicElection, contest: AnyContest, minutes: AnyMinutes) -> bool:
    """Tell whether minutes have paper figures exactly if they should, and in the shape of their outcome."""
    is_expected = election.manifest.paper is not None and contest.has_candidates
    if minutes.paper is None:
        return not is_expected
    shape = [(len(each.votes), *map(len, each.struck)) for each in minutes.outcome.questions]
    return is_expected and all(
        [(len(each.votes), *map(len, each.struck)) for each in questions] == shape
        for questions in (minutes.paper.electronic, *(entry.count.questions for entry in minutes.paper.acts))
    )


def _drawing_fits(drawing: Drawing, question: Question) -> bool:
    """Tell whether a tie-breaking drawing of lots names only this question's options and has enough data to print."""
    return set(drawing.order) <= set(question.ids) and (drawing.method == "by-hand" or bool(drawing.attempts))


def _outcome_fits(question: Question, outcome: QuestionOutcome) -> bool:
    """Tell whether a published outcome has this question's shape and names only its options, so it can be printed."""
    named = {*outcome.winners, *outcome.tied, *outcome.median}
    named.update(option_id for step in outcome.steps for option_id in (step.winner, *step.tied))
    return (
        (outcome.question, len(outcome.votes)) == (question.id, len(question.options))
        and outcome.vacant + sum(party.seats for party in outcome.lists) <= question.seats
        and all(len(party.elected) == party.seats for party in outcome.lists)
        and _table_fits(question, outcome)
        and named <= set(question.ids)
        and tuple(party.list for party in outcome.lists)
        == (question.ids if isinstance(question.result, SeatsRule) else ())
        and list(map(len, outcome.struck))
        == [len(option.candidates) for option in question.options if question.strike]
    )


def _table_fits(question: Question, outcome: QuestionOutcome) -> bool:
    """Tell whether a ranking or judgment has a possible table and orders each option once; others have neither."""
    table, order = outcome.table, outcome.order
    if not question.preferential:
        return table is None and order is None
    return (
        table is not None
        and order is not None
        and list(map(len, table)) == [len(question.scale or question.ids)] * len(question.ids)
        and QuestionCount(outcome.blank, outcome.votes_cast, outcome.votes, table=table).adds_up(question)
        and all(order)
        and sorted(option_id for tier in order for option_id in tier) == sorted(question.ids)
    )


def _read_destructions(folder: RecordFolder, election: PublicElection) -> Iterator[ShareDestruction]:
    for _, member in election.manifest.policy.members:
        name = paths.destruction_path(member.id)
        if folder.has(name):
            yield folder.read(name, ShareDestruction)
