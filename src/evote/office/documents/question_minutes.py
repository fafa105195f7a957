# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of one question: quorum, majority, the votes of each option, ties, and the verdict.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Iterator
from itertools import accumulate
from typing import Final

from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule, CountsRule, MostVotesRule
from evote._core.record import paths
from evote._core.seats.majority_and_motion_results import abstention_votes, majority_of, run_off_options
from evote.office.documents.building_blocks import (
    Approximation,
    Bar,
    BarChart,
    Block,
    Cell,
    Column,
    Fingerprint,
    Fraction,
    Lines,
    Paragraph,
    Ratio,
    Strong,
    Table,
    prose,
)
from evote.office.documents.identifier_display_names import comma_separated
from evote.office.documents.list_vote_minutes import lots_blocks
from evote.office.documents.outcome_text import (
    decision_thresholds,
    describe_tied,
    describe_valid_votes,
    valid_votes_label,
    winning_options,
)
from evote.office.documents.preference_minutes import preference_blocks
from evote.office.documents.question_text import (
    describe_tie_rule,
    describe_winning_rule,
    join_sentences,
    option_label,
)
from evote.office.documents.record_reader import QuestionResult
from evote.phrases import Phrase

_OTHER_BASES: Final = {"voters": Phrase("% of the voters"), "registered": Phrase("% of the electorate")}
_WEIGHTED_BASES: Final = {
    "voters": Phrase("% of the voters' votes"),
    "registered": Phrase("% of the electorate's votes"),
}


def text_blocks(question: Question) -> Iterator[Block]:
    """Yield the paragraphs of the text that is voted on, and the name and fingerprint of any attached file."""
    yield from (Paragraph(paragraph, kind="quote") for paragraph in question.details or ())
    if text := question.attachment:
        yield prose(
            "Attached text: file {file} of the public record. Its fingerprint (SHA-256): {digest}",
            file=paths.profession_path(text.file),
            digest=Fingerprint(text.digest),
        )


def question_blocks(result: QuestionResult, *, weighted: bool) -> Iterator[Block]:
    """Yield the part of the minutes with a question's text, winning rule, figures and result.

    If seats are shared among candidate lists, their results are left to separate sections.
    """
    yield from text_blocks(result.question)
    question = result.question
    if rules := [
        *describe_winning_rule(question, weighted=weighted),
        *describe_tie_rule(question),
        *describe_valid_votes(question),
    ]:
        yield Paragraph(join_sentences(rules))
    columns = (Column(Phrase("Figure"), width=1), Column(Phrase("Number"), number=True))
    yield Table(Phrase("Votes and thresholds"), columns, list(_threshold_rows(result, weighted=weighted)))
    if result.lists:
        if not result.outcome.quorum:
            yield prose("The quorum is not reached: no seats are allocated.")
        return
    yield from preference_blocks(result) if question.preferential else _vote_blocks(result, weighted=weighted)
    if result.outcome.tied and not run_off_options(question, result.outcome):
        tied = comma_separated([result.name_of(option) for option in result.outcome.tied])
        yield Paragraph(describe_tied(question, tied))
        yield from (
            lots_blocks(result, result.drawing)
            if result.drawing
            else [prose("The oldest candidate goes first.")]
        )
    if decided := result.verdict:
        yield Paragraph(Lines(decided), kind="strong")


def _threshold_rows(result: QuestionResult, *, weighted: bool) -> Iterator[tuple[Cell, Cell]]:
    question, outcome = result.question, result.outcome
    rule, apart = question.result, abstention_votes(question, outcome.votes)
    base = rule.of if isinstance(rule, AnswerRule | MostVotesRule) and result.needed else ""
    of_people = result.quorum and weighted and question.quorum_counts_people
    of_votes = result.quorum and not of_people
    if of_votes or base == "registered":
        yield Phrase("Votes of the electorate" if weighted else "Registered voters"), result.registered
    if base == "voters" or (of_votes and isinstance(rule, AnswerRule)):
        label = Phrase("Votes of those who voted" if weighted else "Voters")
        yield label, outcome.blank + apart + outcome.votes_cast
    if question.blank or result.has_paper:
        yield Phrase("Blank and void votes" if result.has_paper else "Blank votes"), outcome.blank
    if result.lists and not result.has_paper:
        yield Phrase("Void votes"), 0
    if question.abstentions:
        yield Phrase("Abstentions"), apart
    yield valid_votes_label(question), Strong(outcome.votes_cast)
    if of_people:
        yield Phrase("Registered voters"), result.electors
        yield Phrase("Voters"), result.ballots
    if result.quorum:
        yield Phrase("Voters needed for the quorum" if of_people else "Needed for the quorum"), result.quorum
        yield Phrase("Quorum reached"), Phrase("yes") if outcome.quorum else Phrase("no")
    if result.needed:
        yield Phrase("Needed for the majority"), result.needed


def _vote_blocks(result: QuestionResult, *, weighted: bool) -> Iterator[Block]:
    question, outcome, total = result.question, result.outcome, result.outcome.votes_cast
    rule, limits = question.result, decision_thresholds(question)
    grades = isinstance(rule, CountsRule) and rule.grades
    # A share of the valid votes alone would look like a majority that was not reached.
    other = (
        (_WEIGHTED_BASES if weighted else _OTHER_BASES).get(rule.of)
        if isinstance(rule, AnswerRule | MostVotesRule) and result.needed
        else None
    )
    base = majority_of(question, outcome, result.registered).base
    rows: list[tuple[Cell, ...]] = []
    bars = []
    figures = zip(question.options, outcome.votes, accumulate(outcome.votes), strict=True)
    for number, (option, votes, reached) in enumerate(figures, 1):
        name, share = option_label(option), Approximation(votes, total, percent=True, thresholds=limits)
        shown = Strong(name) if option.id in (*winning_options(question, outcome), *outcome.median) else name
        shares: list[Cell] = ["–", "–"]
        if result.is_valid_vote(option.id):
            shares = (
                [share, Approximation(reached, total, percent=True)]
                if grades
                else [Fraction(votes, total), share]
            )
            bars.append(Bar(number, option.name, votes, share))
        if other:
            shares.append(Ratio(votes, base, percent=True, thresholds=limits))
        rows.append((str(number), shown, votes, *shares))
    of_valid = Phrase("% of the valid votes")
    titles = [of_valid, Phrase("This grade or better")] if grades else [Phrase("Exact share"), of_valid]
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("Choice"), width=1),
        *(Column(title, number=True) for title in (Phrase("Votes"), *titles, other) if title),
    )
    yield Table(Phrase("Votes, in the order of the ballot"), columns, rows)
    if question.most > 1:
        yield Paragraph(
            Phrase("Voters could mark several choices, so the shares need not add up to 100%."), kind="note"
        )
    yield BarChart(Phrase("Shares of the valid votes"), tuple(bars))
