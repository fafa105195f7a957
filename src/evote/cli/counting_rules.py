# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that shows and sets the counting rules which an organiser may have to choose."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

import click

from evote._core.manifest.candidate_ages import missing_ages
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule
from evote._core.record.roll import weighted_contests
from evote.cli.terminal.console import say, say_each
from evote.cli.terminal.i18n import usage_error
from evote.cli.terminal.options import folder_argument
from evote.errors import ParameterError
from evote.office.documents.list_rule_text import describe_sharing
from evote.office.documents.question_text import (
    describe_contest_quorum,
    describe_tie_rule,
    describe_winning_rule,
)
from evote.office.organiser_api import Office
from evote.office.setup.body_rules import body_rules, contests_of_body, describe_body_rules, with_body_rules
from evote.office.setup.list_composition import list_length_warnings
from evote.office.setup.validation import completed_draft
from evote.storage.election.record_folder import ElectionFolder


@click.command(short_help="Show or set the counting rules of a body or a question.")
@folder_argument
@click.argument("question", required=False, metavar="[QUESTION]")
@click.option("--seats", type=int, help="The seats in each contest of lists.")
@click.option("--substitutes", type=int, help="Substitutes from the same list, for each seat; 0 for none.")
@click.option(
    "--ties",
    help="The tie rule's steps, with commas between them: most-votes, most-candidates, oldest-candidate, "
    "youngest-candidate, lot.",
)
@click.option(
    "--reserved-to",
    type=click.Choice(["oldest-candidate", "most-votes"]),
    help="Who takes a reserved seat that several lists could fill.",
)
@click.option("--quorum-of", type=click.Choice(["votes", "people"]), help="What a motion's quorum counts.")
@click.option(
    "--none-of-the-above", metavar="ID", help="The option that a winner must come ahead of; empty for none."
)
def rules(
    directory: Path,
    question: str | None,
    seats: int | None,
    substitutes: int | None,
    ties: str | None,
    reserved_to: str | None,
    quorum_of: str | None,
    none_of_the_above: str | None,
) -> None:
    """Show how a question is decided, after making the changes that the options ask for.

    Name the question as contest.question, or by its contest if it is the only one there. In a civil service election,
    you can name a whole body instead. Without a name, all the rules are shown.

    The other rules stand in manifest.json, such as the method, threshold and bonus_seats of a vote for lists.
    A contest's quorum has a numerator and a denominator. Set its field strict
    to true if that fraction must be exceeded. For a fixed number, give minimum, with a numerator of 0. In a motion's
    result, adopting and abstentions say what its answers mean.

    Example: evote lists rules election CSN --substitutes 1 --ties most-votes,lot
    """
    office = Office(directory)
    before = draft = office.draft
    changes_seats = (seats, substitutes, ties) != (None, None, None)
    changes_question = (reserved_to, quorum_of, none_of_the_above) != (None, None, None)
    if question is None and len(draft.questions) > 1 and (changes_seats or changes_question):
        raise usage_error("Name the body or the question whose rules are to change.")
    names = _named_questions(draft, question)
    if changes_seats:
        contests = [name.partition(".")[0] for name in names]
        steps = None if ties is None else ties.replace(",", " ").split()
        draft = with_body_rules(draft, contests, seats=seats, substitutes=substitutes, ties=steps)
    if changes_question:
        for name in names:
            changed = draft.questions[name]
            if reserved_to:
                changed = _with_reserved_to(name, changed, reserved_to)
            if quorum_of:
                changed = _with_quorum_of(name, changed, quorum_of)
            if none_of_the_above is not None:
                changed = changed.with_none_of_the_above(none_of_the_above or None)
            draft = draft.with_question(name, changed)
    as_sealed = completed_draft(office.folder, draft)
    if draft != before:
        office.revise(draft)
    _show(office, as_sealed, names)
    if changes_seats:
        for warning in list_length_warnings(draft):
            say("{doubt}.", doubt=warning)
        for fault in missing_ages({name: draft.questions[name] for name in names}):
            say(fault)
    if draft != before and ElectionFolder(directory).is_sealed:
        say("The election was sealed before: any change needs a new seal.")


def _named_questions(draft: Draft, text: str | None) -> list[str]:
    """Return the names of one question, of those of a body, or of all."""
    if text is None:
        return list(draft.questions)
    try:
        return [draft.question(text)[0]]
    except ParameterError:
        if not (contests := contests_of_body(draft, text)):
            raise
        return [draft.question(contest)[0] for contest in contests]


def _show(office: Office[Path], draft: Draft, names: Collection[str]) -> None:
    contests = {name.partition(".")[0] for name in names}
    table = [body for body in body_rules(draft) if not contests.isdisjoint(body.contests)]
    for line in describe_body_rules(table):
        say(line)
    in_table, weighted = (
        {each for body in table for each in body.contests},
        weighted_contests(office.voters()),
    )
    for name in names:
        contest, (_, question) = draft.contest(name.partition(".")[0]), draft.question(name)
        if contest.id in in_table:
            continue
        if len(names) > 1:
            say("{text}", text=name)
        say_each(describe_winning_rule(question, weighted=contest.id in weighted))
        say_each(describe_sharing(question))
        say_each(describe_tie_rule(question))
        say_each(describe_contest_quorum(contest, weighted=contest.id in weighted))


def _with_reserved_to(name: str, question: Question, reserved_to: str) -> Question:
    if not question.reserved:
        raise ParameterError("{question} reserves no seat.", question=name, check="QST-11")
    return question.replace(result=question.result.replace(reserved_to=reserved_to))


def _with_quorum_of(name: str, question: Question, quorum_of: str) -> Question:
    rule = question.result
    if not isinstance(rule, AnswerRule) or rule.quorum.is_zero:
        raise ParameterError("{question} is not a motion with a quorum.", question=name, check="QST-7")
    return question.replace(result=rule.replace(quorum_of=None if quorum_of == "votes" else quorum_of))
