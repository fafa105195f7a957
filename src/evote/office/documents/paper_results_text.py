# SPDX-License-Identifier: GPL-3.0-or-later
"""A result that includes paper ballots, for documents and web pages: figures by channel, notes and corrections.

Spec: DOC-12
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from itertools import pairwise

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.record.paper import PaperContest, PaperQuestion
from evote._core.seats.majority_and_motion_results import abstention_votes
from evote.office.documents.outcome_text import valid_votes_label
from evote.office.documents.question_text import contest_name
from evote.office.documents.record_reader import ContestResult
from evote.phrases import Joined, Phrase

_Figure = tuple[Phrase, int]


@dataclass(frozen=True, slots=True)
class ChannelTable:
    """Figures of a question by channel. Each row has a label, the electronic figure, the paper one, and their sum."""

    caption: Phrase
    rows: tuple[tuple[Phrase, int, int, int], ...]


def channel_tables(counted: ContestResult) -> Iterator[ChannelTable]:
    """Yield the votes, then any strike-outs, of each question by channel; nothing without paper voting."""
    paper = counted.minutes.paper
    if paper is None:
        return
    contest, count = counted.contest, paper.last.count
    for question, online, on_paper in zip(contest.questions, paper.electronic, count.questions, strict=True):
        yield _table(
            _of_question(contest, question, Phrase("Electronic and paper votes")),
            _vote_figures(question, online, paper.ballots),
            _vote_figures(question, on_paper, count.envelopes),
        )
        if question.strike:
            yield _table(
                _of_question(contest, question, Phrase("Electronic and paper strike-outs")),
                _strike_outs(question, online),
                _strike_outs(question, on_paper),
            )


def _table(caption: Phrase, electronic: Iterator[_Figure], paper: Iterator[_Figure]) -> ChannelTable:
    both = zip(electronic, paper, strict=True)
    return ChannelTable(caption, tuple((label, one, other, one + other) for (label, one), (_, other) in both))


def _of_question(contest: AnyContest, question: Question, text: Phrase) -> Phrase:
    return Joined(" – ", (question.title, text)) if len(contest.questions) > 1 else text


def _valid_votes(question: Question, figures: PaperQuestion, ballots: int) -> int:
    """Return how many of one channel's ballots are valid votes in a question."""
    return ballots - figures.blank - figures.void - abstention_votes(question, figures.votes)


def _vote_figures(question: Question, figures: PaperQuestion, ballots: int) -> Iterator[_Figure]:
    yield Phrase("Voters"), ballots
    yield from _blank_and_void(question, figures)
    yield valid_votes_label(question), _valid_votes(question, figures, ballots)
    yield from _option_votes(question, figures)


def _blank_and_void(question: Question, figures: PaperQuestion) -> Iterator[_Figure]:
    if question.least:  # an envelope can be empty even where the screen offers no blank vote
        yield Phrase("Blank votes"), figures.blank
    yield Phrase("Void votes"), figures.void


def _option_votes(question: Question, figures: PaperQuestion) -> Iterator[_Figure]:
    for option, votes in zip(question.options, figures.votes, strict=True):
        yield Phrase("{text}", text=option.name), votes


def _strike_outs(question: Question, figures: PaperQuestion) -> Iterator[_Figure]:
    for option, row in zip(question.options, figures.struck, strict=question.strike):
        for candidate, struck in zip(option.candidates, row, strict=True):
            yield Phrase("{text}", text=f"{candidate.name} ({option.name})"), struck


def describe_paper_basis(election: Election) -> Iterator[Phrase]:
    """Yield what a result with paper ballots rests on; nothing without paper voting."""
    if election.paper is None:
        return
    yield Phrase(
        "The totals include the paper ballots, which were counted by hand. Only the electronic count can be proved. "
        "That the paper figures are true, and that nobody voted both online and on paper, rests on the organiser's "
        "word alone."
        if election.policy.is_server_held
        else "The totals include the paper ballots, which were counted by hand. Only the electronic count can be "
        "proved. That the paper figures are true, and that nobody voted both online and on paper, rests on the "
        "committee's signatures."
    )


def describe_paper_remarks(election: Election, contests: Sequence[ContestResult]) -> Iterator[Phrase]:
    """Yield a paragraph for each of these contests whose paper count has a note, then one for each correction."""

    def named(counted: ContestResult, text: Phrase) -> Phrase:
        return (
            Joined(" – ", (contest_name(election, counted.contest.id), text)) if len(contests) > 1 else text
        )

    corrections: dict[tuple[int, str], list[Phrase]] = {}
    for counted in contests:
        if (paper := counted.minutes.paper) is None:
            continue
        if said := list(_describe_differences(counted, paper.last.count)):
            yield named(counted, Joined(" ", said))
        for former, entry in pairwise(paper.acts):
            changes = corrections.setdefault((entry.number, entry.reason), [])
            if said := list(_describe_changes(counted.contest, former.count, entry.count)):
                changes.append(named(counted, Joined(" ", said)))
    for (_, reason), changes in corrections.items():
        corrected = Phrase(
            "The paper count was corrected when the electronic result could already be known. Reason: “{reason}”",
            reason=reason,
        )
        yield Joined(" ", [corrected, *(changes or [Phrase("No figure shown here was changed.")])])


def _describe_differences(counted: ContestResult, count: PaperContest) -> Iterator[Phrase]:
    if count.envelopes != count.station + count.post:
        yield Phrase(
            "The number of envelopes ({envelopes}) differs from the number of paper voters on the attendance list "
            "({signatures}). Every envelope was counted.",
            envelopes=count.envelopes,
            signatures=count.station + count.post,
        )
    if counted.minutes.voters > counted.minutes.registered:
        yield Phrase(
            "There are more electronic ballots and envelopes ({voters}) than registered voters ({registered}).",
            voters=counted.minutes.voters,
            registered=counted.minutes.registered,
        )
    if count.note.strip(" "):
        yield Phrase("Note on the paper count: “{note}”", note=count.note)


def _describe_changes(contest: AnyContest, former: PaperContest, count: PaperContest) -> Iterator[Phrase]:
    both = zip(_entered_figures(contest, former), _entered_figures(contest, count), strict=True)
    for (label, before), (_, after) in both:
        if before != after:
            yield Phrase("{name}: {after} instead of {before}.", name=label, after=after, before=before)
    if former.note != count.note and former.note.strip(" "):
        yield Phrase("Former note: “{note}”", note=former.note)


def _entered_figures(contest: AnyContest, count: PaperContest) -> Iterator[_Figure]:
    yield Phrase("Signatures at the polling station"), count.station
    yield Phrase("Postal votes accepted"), count.post
    yield Phrase("Paper votes by proxy"), count.represented or 0
    yield Phrase("Postal envelopes set aside unopened"), count.set_aside
    yield Phrase("Envelopes counted"), count.envelopes
    for question, figures in zip(contest.questions, count.questions, strict=True):
        struck = (
            (Phrase("Strike-outs of {name}", name=name), number)
            for name, number in _strike_outs(question, figures)
        )
        for label, number in (
            *_blank_and_void(question, figures),
            *_option_votes(question, figures),
            *struck,
        ):
            yield _of_question(contest, question, label), number
