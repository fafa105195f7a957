# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `load_accounts`, which imports voter accounts from a spreadsheet."""

from __future__ import annotations

from argparse import ArgumentParser
from pathlib import Path
from typing import Any

from django.core.management.base import CommandError
from django.utils.translation import override

from evote import Office
from evote.errors import EvoteError
from evote.frontend.files import read_bounded
from evote.frontend.tables import TableReader
from evote.frontend.text import collect_notices
from voting_site.accounts.models import voters_with_accounts
from voting_site.management.vote_option import VoteCommand, chosen_vote
from voting_site.office.account_import import ImportRefused, sync_accounts
from voting_site.office.account_table import MAX_BYTES, RollIndex, read_table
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
        parser.add_argument("--electors-only", action="store_true", help="leave out those who are on no roll")
        whole = parser.add_mutually_exclusive_group()
        whole.add_argument("--add", action="store_true", help="who is not in the file keeps their account")
        whole.add_argument(
            "--all", action="store_true", help="who is not in the file shall not vote, however many they are"
        )

    def handle(self, *, file: Path, add: bool, all: bool, vote: str, **options: Any) -> None:
        """Import a vote's accounts atomically, and report voters on the roll who have none."""
        with using_vote(chosen_vote(vote)), override("en"):
            self._load(file, options, partial=add, complete=all)

    def _load(self, file: Path, options: dict[str, Any], *, partial: bool, complete: bool) -> None:
        try:
            roll = RollIndex(
                voter.id for folder in current_vote().folders for voter in Office(folder).voters()
            )
            choices = {
                name: heading for name, _, heading in (choice.partition("=") for choice in options["column"])
            }
            reader = TableReader(read_bounded(file, MAX_BYTES), choices, options["sheet"])
            with collect_notices() as noticed:
                table = read_table(reader, roll, electors_only=options["electors_only"])
            changed, gone = sync_accounts(table, partial=partial, complete=complete)
        except (ImportRefused, EvoteError) as error:
            raise CommandError(f"{error} Nothing was loaded.") from error
        accounts = voters_with_accounts()
        self.stdout.write(f"{len(accounts)} accounts.")
        for sentence in (reader.describe_columns(), *noticed.sentences):
            self.stderr.write(f"Note: {sentence}")
        if by_letter := sum(not fields["email"] and not fields["phone"] for fields in table.values()):
            self.stderr.write(
                f"Note: {by_letter} without phone or email are reached by letter; see mail-merge."
            )
        if without := sorted(roll.voters - accounts):
            named = ", ".join(without[:10]) + ", …" * (len(without) > 10)
            self.stderr.write(f"Note: {len(without)} on the roll have no account and cannot sign in: {named}")
        if changed or gone:
            self.stdout.write(f"{changed} changed and {gone} no longer in the file: they are signed out.")
