# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for candidate lists."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import click

from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote.cli.counting_rules import rules
from evote.cli.documents import print_lists
from evote.cli.terminal.console import say, say_digest, say_each
from evote.cli.terminal.i18n import usage_error
from evote.cli.terminal.options import (
    FILE_PATH,
    FOLDER_PATH,
    OrderedGroup,
    folder_argument,
    parse_assignments,
)
from evote.cli.terminal.prompts import confirm
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.table_options import reading_table, table_options
from evote.errors import ParameterError
from evote.notices import notice
from evote.office.documents.question_text import (
    candidate_label,
    chooses_proposals,
    describe_joint_list,
    describe_reservations,
)
from evote.office.organiser_api import Office
from evote.office.readers.candidates.cells import parse_bonus, parse_reserved_seats, parse_seats
from evote.office.readers.candidates.columns import MAX_LISTS_BYTES
from evote.office.readers.candidates.independents import ALONE, TOGETHER
from evote.office.readers.candidates.profession_files import ProfessionFiles
from evote.office.readers.candidates.reading import read_lists
from evote.office.setup.list_import import Removing
from evote.office.wizard.table_questions import answer_open_questions
from evote.phrases import Phrase
from evote.storage.tables.row_errors import BadLine

_yes_option = click.option(
    "--yes", "sure", is_flag=True, help="Take candidates off the ballot without asking."
)


def _removal_prompt(*, sure: bool) -> Removing | None:
    """Return a callback that asks before candidates are removed from a ballot; None with `--yes` or in a script."""
    if sure or not is_interactive():
        return None
    return lambda who: confirm(Phrase("{who} Go on?", who=who))


def _number_of_options(question: Question) -> Phrase:
    if chooses_proposals(question):
        return Phrase("{number} option", "{number} options", len(question.options))
    return Phrase("{number:,} candidate", "{number:,} candidates", len(question.contenders))


@click.group(cls=OrderedGroup)
def lists() -> None:
    """The lists of candidates."""


@lists.command(name="import", short_help="Import lists from a spreadsheet.")
@folder_argument
@click.argument("file", type=FILE_PATH)
@click.option(
    "--namesakes", is_flag=True, help="Candidates with the same name in a contest are different people."
)
@click.option(
    "--add/--replace",
    default=None,
    help="Keep, or take off, the lists that the file does not have. By default only a second round keeps them.",
)
@click.option(
    "--seats",
    multiple=True,
    metavar="COLLEGE=N",
    callback=parse_assignments,
    help="The seats of a college or a contest. May be repeated.",
)
@click.option(
    "--bonus-seats",
    multiple=True,
    metavar="COLLEGE=N",
    callback=parse_assignments,
    help="The bonus of a college or a contest, or 0 for none. May be repeated.",
)
@click.option(
    "--reserve",
    multiple=True,
    metavar="COLLEGE=CATEGORY:N",
    callback=parse_assignments,
    help="The reserved seats of a college or a contest; separate categories by semicolons.",
)
@click.option(
    "--independents",
    type=click.Choice([ALONE, TOGETHER]),
    help="Whether candidates whose list is 'Sans étiquette' or the like each stand alone, or form one list.",
)
@click.option(
    "--professions",
    type=FOLDER_PATH,
    metavar="FOLDER",
    help="Where the files of the column 'Profession de foi' are; by default beside FILE, or in 'professions' there.",
)
@_yes_option
@table_options
def import_(
    directory: Path,
    file: Path,
    *,
    namesakes: bool,
    add: bool | None,
    sure: bool,
    seats: dict[str, str],
    bonus_seats: dict[str, str],
    reserve: dict[str, str],
    independents: str | None,
    professions: Path | None,
    **options: Any,
) -> None:
    """Import lists from a CSV, .xlsx, .xls or .ods file with one candidate to a line.

    The columns are contest (or body, college and section), list and candidate; others may be position, affiliation,
    unions (as in 'A:70;B:30'), sex, category, profession de foi and born, of which only the order of age is kept.
    Contests that the election lacks are made, once you give their seats. If any line is invalid, nothing is imported.

    The file replaces the lists of every contest that it names; in a second round, it adds to them: new names go to the
    end of their list, unless the file repeats one of its names and so restates it. Whoever would be taken off a ballot
    is named, and at a terminal you are asked first.

    Example: evote lists import election lists.csv
    """

    def two_people(twice: Phrase) -> bool:
        return namesakes or (
            is_interactive() and confirm(Phrase("{twice}. Are these two people?", twice=twice))
        )

    try:
        numbers = {name: parse_seats(number) for name, number in seats.items()}
        bonuses = {name: parse_bonus(number) for name, number in bonus_seats.items()}
        reserved = {name: parse_reserved_seats(text) for name, text in reserve.items()}
    except BadLine as fault:
        raise ParameterError(
            "The lists were not imported: {reason}.", reason=fault.phrase, check="MAN-16"
        ) from None
    before = Office(directory).draft
    with reading_table(file, MAX_LISTS_BYTES, **options) as reader:
        if is_interactive():
            answer_open_questions(
                reader, lambda: read_lists(reader, before, seats=numbers, reserved=reserved)
            )
        found = Office(directory).import_lists(
            reader,
            namesakes=two_people,
            removing=_removal_prompt(sure=sure),
            add=add,
            seats=numbers,
            bonus_seats=bonuses,
            reserved=reserved,
            independents=independents or "",
            professions=professions or ProfessionFiles.beside(file),
        )
    ask_for_roll_again(before, after := Office(directory).draft)
    questions = after.questions
    for contest, entered in found.contests.items():
        if questions[contest].preferential:
            say("{contest}: {choices}.", contest=contest, choices=_number_of_options(questions[contest]))
            for each in questions[contest].options:
                say("  {id}: {name}", id=each.id, name=each.name)
        else:
            candidates = sum(len(candidate_list.candidates) for candidate_list in entered)
            say(
                "{contest}: {lists}, {candidates}.",
                contest=contest,
                lists=Phrase("{number} list", "{number} lists", len(entered)),
                candidates=Phrase("{number:,} candidate", "{number:,} candidates", candidates),
            )
        say_each(describe_reservations(questions[contest]))
        for option in entered:
            for person in (person for person in option.candidates if person.category):
                say("  {text}", text=candidate_label(person))
            for split in describe_joint_list(option):
                say("{list} – {split}", list=option.name, split=split)
        if questions[contest].drawing:
            say(
                "They keep the order that was drawn before: {order}.",
                order=", ".join(candidate_list.id for candidate_list in entered),
            )
    for balance in found.balance:
        say("{doubt}.", doubt=balance.describe())
    for contest in found.to_draw:
        say("The order of the lists of {contest} is not drawn yet. Next: evote draw commit {directory} "
"--contest {contest} --participant NAME", contest=contest, directory=directory)  # fmt: skip


def ask_for_roll_again(before: Draft, after: Draft) -> None:
    """Say that the roll must follow, if an import has made or removed contests."""
    if before.questions.keys() != after.questions.keys():
        notice(
            "{doubt}.",
            doubt=Phrase("The contests have changed: import the roll next, even if you did before"),
        )


@lists.command(short_help="Attach a list's profession de foi.")
@folder_argument
@click.argument("contest")
@click.argument("list_id", metavar="LIST")
@click.argument("file", type=FILE_PATH)
def profession(directory: Path, contest: str, list_id: str, file: Path) -> None:
    """Copy a list's profession de foi into the election folder; its digest is sealed with the manifest.

    Example: evote lists profession election cspm-1 list-a statement.pdf
    """
    made = Office(directory).add_profession(contest, list_id, file)
    say("{list} of {contest}: professions/{file}", list=list_id, contest=contest, file=made.file)
    say_digest(made.digest, "SHA-256:")


@lists.command(name="none", short_help="Record that a contest has no candidates.")
@folder_argument
@click.argument("contest")
@_yes_option
def none_(directory: Path, contest: str, *, sure: bool) -> None:
    """Record that nobody stands in a contest (carence).

    The contest keeps its roll and takes no ballot. The minutes say so. Its seats stay vacant, unless a second round
    fills them. Importing lists for it undoes this.

    Example: evote lists none election suppleants
    """
    Office(directory).declare_no_candidates(contest, removing=_removal_prompt(sure=sure))
    say("{contest} has no candidates: nobody votes in it, and its seats stay vacant.", contest=contest)


@lists.command(short_help="Attach the text of a motion.")
@folder_argument
@click.argument("question")
@click.argument("file", type=FILE_PATH, required=False)
@click.option("--paragraph", "paragraphs", multiple=True, help="Text to show on the ballot; may be repeated.")
def text(directory: Path, question: str, file: Path | None, paragraphs: tuple[str, ...]) -> None:
    """Give a question the text that is voted on: a file to which the ballot links, paragraphs, or both.

    The seal covers the paragraphs and the file's digest. Name the question as contest.question.

    Example: evote lists text election referendum.horaires agreement.pdf
    """
    if file is None and not paragraphs:
        raise usage_error("Give a file, or --paragraph.")
    asked = Office(directory).attach_text(question, file, details=paragraphs or None)
    say("{text}", text=asked.title)
    for paragraph in asked.details or ():
        say("  {text}", text=paragraph)
    if asked.attachment:
        say("Attached: professions/{file}", file=asked.attachment.file)
        say_digest(asked.attachment.digest, "SHA-256:")


lists.add_command(rules)
lists.add_command(print_lists)
