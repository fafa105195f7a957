# SPDX-License-Identifier: GPL-3.0-or-later
"""View models for the results page: the outcome of each contest and question, ready for its templates."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass
from fractions import Fraction
from functools import cached_property
from itertools import cycle
from math import ceil
from typing import Any

from evote._core.manifest.ballot_options import Option
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.regime import audience_contests
from evote._core.manifest.result_rules import AnswerRule, Base, MostVotesRule
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.substitute_contest_pairing import is_proportional
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.tally import AnyOutcome, ListOutcome, QuestionOutcome
from evote._core.seats.majority_and_motion_results import majority_of, motion_result
from evote._core.seats.trade_union_vote_shares import union_audience
from evote.office.documents.body_totals import contests_by_body, totals_tables, totals_title
from evote.office.documents.list_rule_text import describe_excluded_lists
from evote.office.documents.outcome_text import (
    decision_thresholds,
    describe_candidate_tie,
    describe_list_ties,
    describe_quorum_count,
    describe_tied_candidates,
    describe_valid_votes,
    describe_verdict,
    describe_weighting,
    turnout_thresholds,
    valid_votes_label,
    winning_options,
)
from evote.office.documents.paper_results_text import (
    channel_tables,
    describe_paper_basis,
    describe_paper_remarks,
)
from evote.office.documents.question_text import (
    contest_name,
    describe_strike_out_rule,
    describe_threshold_and_bonus,
    fills_seats,
    join_sentences,
    percent_in_words,
)
from evote.office.documents.record_reader import ContestResult, QuestionResult, read_contest_result
from evote.office.documents.substitutes_text import describe_missing_substitutes
from evote.office.documents.works_council_results_text import (
    audience_title,
    describe_audience_basis,
    describe_mandates,
    full_members_of,
)
from evote.phrases import Phrase
from evote.storage.election.record_folder import RecordFolder
from evote.storage.tables.header import column_letter
from evote.web._hosting.screens.number_formatting import hundredths, number, percent_of
from evote.web._hosting.screens.page_locale import gettext as _
from evote.web._hosting.screens.page_locale import ngettext, translated
from evote.web._hosting.screens.question_text import QuestionText, question_texts
from evote.web._hosting.screens.result_preferences import preference_context
from evote.web._hosting.screens.seat_chart import draw_seat_chart

SHADES = ("first", "second", "third", "fourth")


def _translated(sentences: Iterable[Phrase]) -> list[str]:
    return [translated(sentence) for sentence in sentences]


@dataclass(frozen=True)
class CandidateResult:
    """The result of one candidate on a list from which voters could strike names: strikes, votes, and if elected."""

    name: str
    struck: int
    votes: int
    elected: bool


@dataclass(frozen=True)
class OptionResult:
    """The line of one candidate list, candidate or answer on the results page.

    A list also has its seats in `won`, their colour in `shade`, and perhaps its candidates' results in `names`.

    `share` is the formatted percentage of the valid votes, preceded by that of the majority's base if it differs. It
    is empty for an abstention.
    """

    option: Option
    votes: int
    share: str
    wins: bool = False
    won: ListOutcome | None = None
    shade: str = ""
    names: tuple[CandidateResult, ...] = ()

    @property
    def mean(self) -> Fraction:
        """The mean number of votes per candidate of this candidate list (SEA-13)."""
        return Fraction(sum(candidate.votes for candidate in self.names), len(self.names))


@dataclass(frozen=True)
class DisplayedResult:
    """The view model of one ballot question's result: a question that was counted, or that had no candidates."""

    text: QuestionText
    reading: QuestionResult
    full_members: tuple[str, ...] = ()

    @property
    def outcome(self) -> QuestionOutcome:
        """The question's vote counts and seats."""
        return self.reading.outcome

    @property
    def level(self) -> int:
        """The HTML heading level (3 or 4) for the names of candidate lists in this question's result."""
        return 4 if self.text.title else 3

    @property
    def verdict(self) -> list[str]:
        """The sentences that state a ballot question's result, such as who is elected or whether a motion passed."""
        result = self.reading
        return _translated(
            describe_verdict(result.question, result.outcome, result.registered, is_void=result.is_void)
        )

    @property
    def decided(self) -> bool:
        """Whether this ballot question was decided: somebody was elected, or a motion adopted or rejected."""
        if self.reading.question.preferential:
            return bool(self.outcome.winners)
        motion = motion_result(self.reading.question, self.outcome, self.reading.registered)
        if motion is None:
            return any(row.wins for row in self.rows)
        return motion.quorum and bool(motion.votes_for or motion.votes_against)

    @property
    def rules(self) -> str:
        """The sentences that explain the counting rules by which the question's result follows from the votes."""
        question = self.reading.question
        notes = join_sentences([*describe_strike_out_rule(question), *describe_valid_votes(question)])
        return f"{self.text.rules} {translated(notes)}".strip()

    @property
    def valid_label(self) -> str:
        """The label for the number of valid votes, which says so if they include blank votes or abstentions."""
        return translated(valid_votes_label(self.reading.question))

    @property
    def _majority_base(self) -> Base:
        rule = self.reading.question.result
        return rule.of if isinstance(rule, AnswerRule | MostVotesRule) and self.majority else "valid"

    @cached_property
    def base(self) -> int:
        """The total against which the majority is measured: valid votes, all who voted, or the whole electorate.

        A full bar in the results chart stands for this number.
        """
        if self._majority_base == "valid":
            return self.outcome.votes_cast
        return majority_of(self.reading.question, self.outcome, self.reading.registered).base

    @property
    def quorum(self) -> int:
        """The smallest number of votes, or people, that meets the question's quorum; 0 if no quorum is required."""
        return self.reading.quorum

    @property
    def quorum_text(self) -> str:
        """The quorum, with its unit where votes and people differ."""
        if not self.text.weighted:
            return number(self.quorum)
        if self.reading.question.quorum_counts_people:
            words = ngettext("%(number)s person", "%(number)s people", self.quorum)
        else:
            words = ngettext("%(number)s vote", "%(number)s votes", self.quorum)
        return words % {"number": number(self.quorum)}

    @property
    def majority(self) -> int:
        """The smallest number of votes that reaches the question's required majority; 0 if none is required."""
        return self.reading.needed

    @property
    def ties(self) -> list[str]:
        """The sentences that explain a threshold, a bonus, and how ties were broken; they stand below the figures."""
        question = self.reading.question
        is_shared = self.outcome.quorum and self.outcome.votes_cast
        of_lists = [
            *(describe_threshold_and_bonus(question) if is_shared else ()),
            *describe_excluded_lists(question, self.outcome),
            *describe_list_ties(question, self.outcome),
        ]
        people = describe_tied_candidates(question, self.outcome, self.full_members)
        return _translated([*of_lists, *people, *describe_candidate_tie(question, self.outcome)])

    @property
    def missing_substitutes(self) -> list[str]:
        """The sentences that name the lists which are too short to provide all their substitutes."""
        return _translated(describe_missing_substitutes(self.reading.question, self.outcome))

    @property
    def vacant(self) -> int:
        """The number of vacant seats; proposals and prizes fill none."""
        return self.outcome.vacant if fills_seats(self.reading.question) else 0

    @cached_property
    def preferences(self) -> dict[str, Any]:
        """The order and table of a ranking or judgment, which are shown instead of `rows`."""
        return preference_context(self.reading)

    @cached_property
    def rows(self) -> list[OptionResult]:
        """The result of each list, candidate or answer: by votes if the top candidates win, else in ballot order."""
        if self.reading.lists:
            shades = cycle(SHADES)
            return [
                OptionResult(
                    option,
                    won.votes,
                    self._share(option, won.votes),
                    won.seats > 0,
                    won,
                    next(shades) if won.seats else "",
                    self._candidate_results(index),
                )
                for index, (option, won) in enumerate(self.reading.lists)
            ]
        question = self.reading.question
        marked = (*winning_options(question, self.outcome), *self.outcome.median)
        both = zip(question.options, self.outcome.votes, strict=True)
        rows = [OptionResult(one, votes, self._share(one, votes), one.id in marked) for one, votes in both]
        return sorted(rows, key=lambda row: (-row.votes, not row.wins)) if question.seats else rows

    @staticmethod
    def letter(position: int) -> str:
        """Return the label of a row in the seat chart. A number would be taken for a rank."""
        return column_letter(position)

    @cached_property
    def seat_chart(self) -> str:
        """The SVG chart of the seats won by each candidate list; empty unless seats were apportioned among lists."""
        if not self.reading.lists or not self.outcome.quorum:
            return ""
        won = [
            (position, row, row.won.seats) for position, row in enumerate(self.rows) if row.won and row.wins
        ]
        seats = [(self.letter(position), row.shade) for position, row, count in won for _seat in range(count)]
        seats += [("–", "vacant")] * self.outcome.vacant
        noun = ngettext("seat", "seats", len(seats))
        parts = ", ".join(f"{row.option.name} ({count})" for _position, row, count in won)
        return draw_seat_chart(seats, f"{len(seats)} {noun}. {parts}", noun)

    def _share(self, option: Option, votes: int) -> str:
        if not self.reading.is_valid_vote(option.id):
            return ""
        limits = decision_thresholds(self.reading.question)
        shares = {
            "valid": percent_of(votes, self.outcome.votes_cast, limits),
            "share": percent_of(votes, self.base, limits),
        }
        if self._majority_base == "registered" and self.text.weighted:
            return _("%(share)s of the electorate’s votes (%(valid)s of the valid votes)") % shares
        if self._majority_base == "voters" and self.text.weighted:
            return _("%(share)s of the voters’ votes (%(valid)s of the valid votes)") % shares
        if self._majority_base == "registered":
            return _("%(share)s of the electorate (%(valid)s of the valid votes)") % shares
        if self._majority_base == "voters":
            return _("%(share)s of all who voted (%(valid)s of the valid votes)") % shares
        return shares["valid"]

    def _candidate_results(self, index: int) -> tuple[CandidateResult, ...]:
        if not self.reading.question.strike:
            return ()
        ballots, elected = self.outcome.votes[index], self.reading.elected_places(index)
        both = zip(self.reading.question.options[index].candidates, self.reading.struck(index), strict=True)
        return tuple(
            CandidateResult(candidate.name, struck, ballots - struck, position in elected)
            for position, (candidate, struck) in enumerate(both)
        )


def contest_context(
    record: RecordFolder, election: PublicElection, contest: AnyContest, suffix: str = ""
) -> dict[str, Any]:
    """Return the template context that shows a contest's result; `suffix` is appended to its HTML anchor."""
    reading = read_contest_result(record, election, contest)
    outcomes = _outcomes(record, election, _same_college(election.manifest, contest))
    outcomes[contest.id] = reading.outcome
    full_members = tuple(full_members_of(contest, outcomes))
    both = zip(question_texts(contest, reading.is_weighted), reading.questions, strict=True)
    questions = (
        [] if reading.is_withheld else [DisplayedResult(text, result, full_members) for text, result in both]
    )
    quorums = turnout_thresholds(contest)
    quorum = describe_quorum_count(contest, reading.quorum_count, weighted=reading.is_weighted)
    return {
        "anchor": contest.id + suffix,
        "contest": contest,
        "name": contest_name(election.manifest, contest.id),
        "minutes": reading.minutes,
        "turnout": percent_of(reading.minutes.voters, reading.minutes.registered, quorums),
        "turnout_in_votes": percent_of(reading.minutes.weight, reading.registered, quorums),
        "weighting": translated(describe_weighting()) if reading.is_weighted else "",
        "quorum": " ".join(_translated(quorum)),
        "is_void": reading.is_void,
        "questions": questions,
        "paper": _paper_context(election.manifest, reading),
        "mandates": _translated(describe_mandates(election.manifest, outcomes, contest.id, ties=False))
        if questions
        else [],
    }


def _paper_context(manifest: Manifest, reading: ContestResult) -> dict[str, Any]:
    if reading.minutes.paper is None:
        return {}
    return {
        "basis": translated(join_sentences(describe_paper_basis(manifest))),
        "remarks": _translated(describe_paper_remarks(manifest, [reading])),
        "tables": [
            (translated(table.caption), [(translated(label), figures) for label, *figures in table.rows])
            for table in channel_tables(reading)
        ],
    }


def _same_college(manifest: Manifest, contest: AnyContest) -> list[AnyContest]:
    """Return the other contests of the same electoral college, where a winner of this one could win a second seat."""
    paired = {other for pair in manifest.pairs.items() if contest.id in pair for other in pair}
    return [
        other
        for other in manifest.contests
        if other is not contest
        and is_proportional(other)
        and (other.id in paired or (other.body, other.college) == (contest.body, contest.college))
    ]


def _outcomes(
    record: RecordFolder, election: PublicElection, contests: Iterable[AnyContest]
) -> dict[str, AnyOutcome]:
    return {contest.id: read_contest_result(record, election, contest).outcome for contest in contests}


def audience_context(record: RecordFolder, election: PublicElection) -> dict[str, Any]:
    """Return the template context that shows each trade union's share of the votes.

    It is empty except in the first round of a works council election.
    """
    manifest = election.manifest
    audience = union_audience(manifest, _outcomes(record, election, audience_contests(manifest)))
    if audience is None:
        return {}
    title, basis = _translated([audience_title(), describe_audience_basis(manifest, audience)])
    unions = [
        {
            "audience": union,
            "votes": _votes_text(union.votes),
            "count": ceil(union.votes),  # for the plural
            "share": translated(percent_in_words(union.share)),
            "weight": translated(percent_in_words(union.weight)),
        }
        for union in audience.unions
        if audience.valid
    ]
    return {"title": title, "basis": basis, "unions": unions}


def totals_context(record: RecordFolder, election: PublicElection) -> dict[str, Any]:
    """Return the template context that shows votes and seats by body; empty if there is nothing to add up."""
    contests = (contest for body in contests_by_body(election.manifest).values() for contest in body)
    tables = [
        {
            "caption": translated(table.caption),
            "heading": translated(table.heading),
            "notes": _translated(table.notes),
            "rows": [
                {
                    "name": total.name,
                    "votes": _votes_text(total.votes),
                    "share": percent_of(total.votes.numerator, total.votes.denominator * table.valid),
                    "seats": translated(total.seats_text),
                }
                for total in table.rows
            ],
        }
        for table in totals_tables(election.manifest, _outcomes(record, election, contests))
    ]
    return {"title": translated(totals_title()), "tables": tables} if tables else {}


def _votes_text(votes: Fraction) -> str:
    return number(int(votes)) if votes.denominator == 1 else hundredths(votes)
