# SPDX-License-Identifier: GPL-3.0-or-later
"""The command that shows and sets the counting rules which an organiser may have to choose."""

from __future__ import annotations

from pathlib import Path

import click

from evote.cli.terminal.console import say_each
from evote.cli.terminal.options import folder_argument
from evote.documents.question_text import describe_contest_quorum, describe_winning_rule
from evote.errors import ParameterError
from evote.manifest import AnswerRule, Question
from evote.office.organiser_api import Office
from evote.office.setup.validation import completed_draft
from evote.record.roll import weighted_contests


@click.command(short_help="Show or set a question's counting rules.")
@folder_argument
@click.argument("question")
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
    question: str,
    reserved_to: str | None,
    quorum_of: str | None,
    none_of_the_above: str | None,
) -> None:
    """Show how a question is decided, after making the changes that the options ask for.

    Name the question as contest.question, or by its contest if it is the only one there.

    Example: evote lists rules election assemblee.statuts --quorum-of people
    """
    office = Office(directory)
    draft = office.draft
    name, before = draft.question(question)
    changed = before
    if reserved_to:
        changed = _with_reserved_to(name, changed, reserved_to)
    if quorum_of:
        changed = _with_quorum_of(name, changed, quorum_of)
    if none_of_the_above is not None:
        changed = changed.with_none_of_the_above(none_of_the_above or None)
    contest = draft.contest(name.partition(".")[0])
    weighted = contest.id in weighted_contests(office.voters())
    draft = draft.with_question(name, changed)
    as_sealed = completed_draft(office.folder, draft).questions[name]
    if changed != before:
        office.revise(draft)
    say_each(describe_winning_rule(as_sealed, weighted=weighted))
    say_each(describe_contest_quorum(contest, weighted=weighted))


def _with_reserved_to(name: str, question: Question, reserved_to: str) -> Question:
    if not question.reserved:
        raise ParameterError("{question} reserves no seat.", question=name, check="QST-11")
    return question.replace(result=question.result.replace(reserved_to=reserved_to))


def _with_quorum_of(name: str, question: Question, quorum_of: str) -> Question:
    rule = question.result
    if not (isinstance(rule, AnswerRule) and rule.quorum.numerator):
        raise ParameterError("{question} is not a motion with a quorum.", question=name, check="QST-7")
    return question.replace(result=rule.replace(quorum_of=None if quorum_of == "votes" else quorum_of))
