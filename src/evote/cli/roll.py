# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for the electoral roll."""

from __future__ import annotations

from contextlib import nullcontext
from pathlib import Path
from typing import Any, Final

import click

from evote._core.manifest.draft import Draft
from evote._core.manifest.roll_commitment import roll_digest
from evote._core.manifest.voter_anonymity_check import ballots_to_cast
from evote._internal.clock import system_clock
from evote._internal.translatable_count_phrases import ballots_in_words, voters_in_words
from evote.cli.terminal.console import progress_bar, say, say_digest, say_each, say_json, spinner
from evote.cli.terminal.i18n import language_in_use, usage_error
from evote.cli.terminal.options import (
    FILE_PATH,
    OUT_FILE,
    OrderedGroup,
    actor_option,
    folder_argument,
    json_option,
)
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.table_options import number_options, reading_table, table_options
from evote.languages import display_zone
from evote.notices import collect_notices, notice
from evote.office.documents.formatting import LocaleFormatter
from evote.office.documents.posted_roll import posted_names, posted_roll_html
from evote.office.organiser_api import Office
from evote.office.readers.roll.eligibility_rules import EligibilityRules
from evote.office.readers.roll.prepared_roll import PreparedRoll
from evote.office.readers.roll.reading import MAX_ROLL_BYTES, read_roll
from evote.office.readers.roll.unknown_labels import UnknownLabelsError
from evote.office.setup.election_folder_creation import roll_commitments, voters_without_key
from evote.office.setup.roll_details import default_rules
from evote.office.wizard.label_questions import LabelQuestions
from evote.office.wizard.number_questions import with_earlier_numbers
from evote.office.wizard.table_questions import ask_open_questions
from evote.storage.credentials.files import MAX_FILE_BYTES, VoterKeys
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_key_dealt
from evote.storage.files import read_bounded, write_durably
from evote.storage.tables.open_questions import OpenQuestionError
from evote.storage.tables.reading import TableReader

_MAX_EXCLUDED_SHOWN: Final = 20


@click.group(cls=OrderedGroup)
def roll() -> None:
    """The electoral roll."""


@roll.command(name="import")
@folder_argument
@click.argument("voters", type=FILE_PATH)
@click.option("--rules", "rules_file", type=FILE_PATH,
              help="Table of eligibility rules. By default DIR/eligibility.csv, if it fits VOTERS.")  # fmt: skip
@click.option(
    "--excluded",
    type=OUT_FILE,
    help="Write those whom the rules exclude to this CSV file, with the reasons.",
)
@click.option(
    "--save", type=OUT_FILE, help="Write the resulting roll to this CSV file, for the committee's check."
)
@click.option(
    "--post",
    type=OUT_FILE,
    help="Write the roll to print and post to this HTML file: names only, by college.",
)
@click.option(
    "--keys", "keys_file", type=FILE_PATH, help="The issuer's keys.csv: voters then need their voting code."
)
@click.option(
    "--month-first/--day-first",
    default=None,
    help="How VOTERS writes the dates that the rules compare, such as 9/3/2026.",
)
@number_options
@click.option("--dry-run", is_flag=True, help="Show how the file is understood, and import nothing.")
@table_options
@actor_option
def import_(
    directory: Path,
    voters: Path,
    rules_file: Path | None,
    excluded: Path | None,
    save: Path | None,
    post: Path | None,
    keys_file: Path | None,
    actor: str,
    *,
    dry_run: bool,
    month_first: bool | None,
    numbers: dict[int, str],
    same_people: bool,
    **options: Any,
) -> None:
    """Import the roll from a CSV, .xlsx, .xls or .ods file, such as a personnel export.

    It reads the columns voter_id and name, under these or their usual headings. Who votes where comes from the rules,
    from a column college, or from a column contests of contest[:section[:weight]] items, separated by semicolons. If
    any line is invalid, nothing is imported.

    Example: evote roll import election voters.csv
    """
    inputs = {path.resolve() for path in (voters, rules_file, keys_file) if path}
    if any(path and path.resolve() in inputs for path in (excluded, save)):
        raise usage_error("--excluded and --save must not name a file that is read.")
    if post and (post.suffix.lower() != ".html" or post.resolve() in inputs):
        raise usage_error("--post writes a page to print. Give it a name of its own that ends in .html.")
    sealed, draft = ElectionFolder(directory).is_sealed, read_draft(directory)
    keys = VoterKeys.from_csv(read_bounded(keys_file, MAX_FILE_BYTES)) if keys_file else None
    with reading_table(voters, MAX_ROLL_BYTES, **options) as reader:
        rules = (
            EligibilityRules.read(rules_file, draft)
            if rules_file
            else default_rules(directory, reader, draft)
        )
        labels = LabelQuestions(rules, None if dry_run else directory, is_interactive())
        prepared = _read(reader, draft, labels, month_first=month_first)
    office = Office(directory, actor)
    prepared = with_earlier_numbers(office, prepared, numbers, asks=is_interactive(), are_same=same_people)
    _report(prepared, draft, names_excluded=excluded is None)
    with spinner("Writing the lists") if excluded or save or post else nullcontext():
        if excluded:
            write_durably(excluded, prepared.exclusions_csv(language_in_use()), mode=0o600)
        if save:
            write_durably(save, prepared.to_csv(), mode=0o600)
        if post:
            names = posted_names(draft, prepared.roll.entries, prepared.last_names)
            formatter = LocaleFormatter(draft.languages[0], display_zone())
            write_durably(post, posted_roll_html(draft, names, formatter, int(system_clock())), mode=0o600)
    for written in filter(None, (excluded, save, post)):
        say("Wrote {path}", path=written)
    if dry_run:
        say("Nothing was imported.")
        return
    with spinner("Saving the roll"):
        counted = office.import_roll(prepared, keys=keys)
        commitments = roll_commitments(directory)
        lacking = () if keys else voters_without_key(office.folder)
    ballots = ballots_in_words(ballots_to_cast(draft, commitments))
    say("{voters} imported, {ballots} to cast.", voters=voters_in_words(counted.voters), ballots=ballots)
    say_digest(roll_digest(commitments), "Digest of the roll:")
    if issuer := office.draft.issuer:
        say("Voters need a voting code from the issuer {issuer}", issuer=issuer)
    if lacking:
        say(
            "Voters without one: {number:,}. Have their letters made, then import again with --keys.",
            number=len(lacking),
        )
    elif sealed:
        say(
            'The roll now differs from the sealed one. Next: evote seal {directory} --reason "why"',
            directory=directory,
        )
    elif is_key_dealt(directory):
        say("Next: evote seal {directory} --check", directory=directory)
    else:
        say("Next: evote ceremony deal {directory} --out SHARES, on an offline machine", directory=directory)


def _read(
    reader: TableReader, draft: Draft, labels: LabelQuestions, *, month_first: bool | None
) -> PreparedRoll:
    """Read the table, and again after each round of answers on its unknown labels and its open questions."""
    while True:
        try:
            with collect_notices(alone=True) as notices, progress_bar("Reading the table") as progress:
                reader.progress = progress
                return read_roll(reader, draft, labels.rules, numbering=True, month_first=month_first)
        except OpenQuestionError:
            if not (labels.asks and ask_open_questions(reader)):
                raise
            notices.sentences.clear()
        except UnknownLabelsError as error:
            labels.settle(error)
            notices.sentences.clear()  # they may be about people whom the answers exclude
        finally:
            for remark in notices.sentences.values():
                notice("{remark}", remark=remark)


def _report(prepared: PreparedRoll, draft: Draft, *, names_excluded: bool) -> None:
    """Print the effect of a table: electors by college, weights and exclusions."""
    say_each((*prepared.describe_colleges(draft), *prepared.describe_exclusions()))
    for person in prepared.excluded[:_MAX_EXCLUDED_SHOWN] if names_excluded else ():
        say(
            "  line {line}, {name}: {reason}",
            line=person.line,
            name=person.name or person.voter,
            reason=person.reason,
        )
    if names_excluded and len(prepared.excluded) > _MAX_EXCLUDED_SHOWN:
        say("For all who are excluded, add: --excluded FILE")
    if weights := prepared.describe_weights():
        say(weights)
        say("To ignore a column of weights, add: --column weight=")


@roll.command()
@folder_argument
@json_option
def show(directory: Path, *, as_json: bool) -> None:
    """Show how many voters each counting unit has, and the digest of the roll that the seal fixes.

    Example: evote roll show election
    """
    with spinner("Computing the digest of the roll"):
        commitments = roll_commitments(directory)
    digest = roll_digest(commitments)
    if as_json:
        units = [
            {"unit": unit.unit, "voters": unit.voters, "weight": unit.weight, "root": unit.root.hex()}
            for unit in commitments
        ]
        say_json({"digest": digest.hex(), "units": units})
        return
    for unit in commitments:
        voters = voters_in_words(unit.voters)
        say("{unit}: {voters}, total weight {weight:,}", unit=unit.unit, voters=voters, weight=unit.weight)
    say_digest(digest, "Digest of the roll:")
