# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `load_accounts`, which imports voter accounts from a spreadsheet."""

from __future__ import annotations

from argparse import ArgumentParser
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError
from django.utils.translation import override

from evote import Office
from evote.cli.terminal.i18n import language_in_use, translated
from evote.errors import EvoteError
from evote.notices import collect_notices
from evote.office.setup.roll_details import read_applied_rules
from evote.office.setup.voter_numbers import given_numbers, has_numbers
from evote.storage.files import read_bounded
from evote.storage.tables.flag_hints import flag_hints
from evote.storage.tables.line_report import parse_lines
from evote.storage.tables.reading import TableReader
from voting_site.accounts.models import voters_with_accounts
from voting_site.form_validation import as_sentence
from voting_site.management.terminal_progress import showing_progress
from voting_site.management.vote_option import VoteCommand, chosen_vote
from voting_site.office.account_import import ImportRefused, sync_accounts
from voting_site.office.account_moves import moves_by_person
from voting_site.office.account_table import MAX_BYTES, read_table, with_own_identifiers
from voting_site.office.import_batches import ImportOvertaken
from voting_site.office.roll_index import RollIndex
from voting_site.unfinished_work import unfinished_work
from voting_site.votes import current_vote, using_vote


class Command(VoteCommand):
    """Creates, updates and removes voter accounts to match a spreadsheet."""

    requires_system_checks = ()  # they would load the whole site
    help = (
        "Load accounts from CSV or a workbook: voter, identifier, number, name, phone, email, openid, and "
        "rpps if there is one. "
        "Who is changed or no longer in the file is signed out at once."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Declare the file argument and the options."""
        super().add_arguments(parser)
        parser.add_argument("file", type=Path)
        parser.add_argument(
            "--column", action="append", default=[], metavar="NAME=HEADING", help="read that column as NAME"
        )
        parser.add_argument("--sheet", default="", help="the workbook's sheet to read")
        parser.add_argument("--encoding", default="", help="the encoding of a CSV file, such as cp1250")
        parser.add_argument("--header-line", type=int, default=0, help="the line of the headings")
        parser.add_argument("--no-header", action="store_true", help="the first line is a person")
        parser.add_argument(
            "--skip-line", action="append", default=[], metavar="LINES", help="leave out these lines"
        )
        parser.add_argument(
            "--keep-line", action="append", default=[], metavar="LINES", help="read them as people"
        )
        parser.add_argument("--skip-hidden", action="store_true", help="leave out hidden or struck rows")
        parser.add_argument("--electors-only", action="store_true", help="leave out those who are on no roll")
        parser.add_argument(
            "--who",
            action="append",
            default=[],
            metavar="ID=EARLIER",
            help="if asked: the earlier id, or new",
        )
        whole = parser.add_mutually_exclusive_group()
        whole.add_argument("--add", action="store_true", help="who is not in the file keeps their account")
        whole.add_argument(
            "--all", action="store_true", help="who is not in the file shall not vote, however many they are"
        )

    def handle(self, *, file: Path, add: bool, all: bool, vote: str, **options: Any) -> None:
        """Import a vote's accounts, and report voters on the roll who have none."""
        with using_vote(chosen_vote(vote)), override(language_in_use()):
            self._load(file, options, partial=add, complete=all)

    def _load(self, file: Path, options: dict[str, Any], *, partial: bool, complete: bool) -> None:
        try:
            offices = [Office(folder) for folder in current_vote().folders]
            voters = [voter for office in offices for voter in office.voters()]
            given = (given_numbers(office.folder, voters) for office in offices if has_numbers(office.folder))
            roll = RollIndex(voters, next(given, None))
            rules = next(filter(None, (read_applied_rules(office.folder) for office in offices)), None)
            reader = _reader_of(file, options)
        except EvoteError as error:
            raise CommandError(translated("{error} Nothing was loaded.", error=error)) from error
        try:
            with showing_progress(translated("Loading the accounts")) as progress:
                with collect_notices() as noticed:
                    table = read_table(reader, roll, electors_only=options["electors_only"], rules=rules)
                who = dict(answer.partition("=")[::2] for answer in options["who"])
                is_on_desk = current_vote().desk_id  # which has asked who is who
                moves = {} if is_on_desk else moves_by_person(table, who, roll.names_without(table))
                if moves and "identifier" not in reader.header.positions:
                    table = with_own_identifiers(table, moves)
                interrupted = unfinished_work()
                changed, gone = sync_accounts(
                    table, partial=partial, complete=complete, moves=moves, progress=progress
                )
        except ImportOvertaken:
            raise CommandError(
                translated(
                    "These accounts are also being loaded or erased elsewhere. Wait for that, then run this again."
                )
            ) from None
        except (ImportRefused, EvoteError) as error:
            raise CommandError(
                " ".join(
                    [translated("{error} Nothing was loaded.", error=translated(error)), *_hints(reader)]
                )
            ) from error
        if interrupted and interrupted.voters:
            self.stdout.write(
                translated(
                    "An earlier loading had stopped after {done:,} of {total:,}. It is now complete.",
                    done=interrupted.done,
                    total=interrupted.total,
                )
            )
        accounts = voters_with_accounts()
        self.stdout.write(translated("{count:,} accounts.", count=len(accounts)))
        for sentence in (
            reader.describe_columns(),
            reader.lines.describe_people(),
            *noticed.sentences.values(),
            *_hints(reader),
        ):
            self.stderr.write(translated("Note: {sentence}", sentence=sentence))
        if by_letter := sum(not fields["email"] and not fields["phone"] for fields in table.values()):
            self.stderr.write(
                translated(
                    "Note: {by_letter:,} without phone or email are reached by letter; see mail-merge.",
                    by_letter=by_letter,
                )
            )
        if without := sorted(roll.voters - accounts):
            named = ", ".join(without[:10]) + ", …" * (len(without) > 10)
            self.stderr.write(
                translated(
                    "Note: {count:,} on the roll have no account and cannot sign in: {named}",
                    count=len(without),
                    named=named,
                )
            )
        if changed or gone:
            self.stdout.write(
                translated(
                    "{changed:,} changed and {gone:,} no longer in the file: they are signed out.",
                    changed=changed,
                    gone=gone,
                )
            )


def _reader_of(file: Path, options: dict[str, Any]) -> TableReader:
    """Return a reader with the options that `evote roll import` has too."""
    choices = (choice.partition("=") for choice in options["column"])
    return TableReader(
        read_bounded(file, MAX_BYTES),
        {name.strip(): heading.strip() for name, _, heading in choices},
        options["sheet"],
        header_line=options["header_line"],
        no_header=options["no_header"],
        skip_lines=parse_lines(",".join(options["skip_line"])),
        keep_lines=parse_lines(",".join(options["keep_line"])),
        skip_hidden=options["skip_hidden"],
        encoding=options["encoding"],
    )


def _hints(reader: TableReader) -> Iterator[str]:
    """Name the options that settle what is unclear in a table."""
    yield from map(as_sentence, flag_hints(reader))
    if "email" in reader.header.missing:
        yield translated("To reach everybody by letter, add: --column email=")
    if reader.hidden_rows and not reader.skip_hidden:
        yield translated("To leave hidden rows out, add: --skip-hidden")
