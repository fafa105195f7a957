# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `mail_merge`, which exports voter identifiers for printed letters."""

from __future__ import annotations

from argparse import ArgumentParser
from pathlib import Path

from django.core.management.base import CommandError

from evote._core.encoding.csv_writing import write_table
from evote.errors import ParameterError, StorageError
from evote.frontend.files import write_durably
from evote.storage.election.outside_record import verify_outside_record
from voting_site.accounts.models import active_accounts, by_last_name
from voting_site.accounts.voter_usernames import voter_id
from voting_site.management.vote_option import VoteCommand, chosen_vote
from voting_site.models import HelpDeskAction
from voting_site.sign_in.codes import letter_password
from voting_site.unfinished_work import unfinished_notice
from voting_site.votes import using_vote


class Command(VoteCommand):
    """Writes the identifiers for the letters to voters."""

    requires_system_checks = ()  # they would load the whole site
    help = "Write a table for letters: voter, name, identifier, password. It is secret; delete it after printing."

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Declare the output file and the CSV format options."""
        super().add_arguments(parser)
        parser.add_argument("file", type=Path)
        parser.add_argument(
            "--excel", action="store_true", help="with semicolons, for a spreadsheet in French"
        )

    def handle(self, *, file: Path, excel: bool, vote: str, **_: object) -> None:
        """Write every voter's id, name and identifier to a CSV file that only its owner can read."""
        with using_vote(chosen_vote(vote)) as chosen:
            if notice := unfinished_notice(language="en"):
                raise CommandError(notice)
            accounts = by_last_name(active_accounts())
        rows = [["voter", "name", "identifier", "password"]]
        for account in accounts:
            identifier, password = account.identifier or "", letter_password(account)
            rows.append([voter_id(account.user, chosen), account.user.get_full_name(), identifier, password])
        table = write_table(rows, separator=";" if excel else ",", mark=True)
        try:
            verify_outside_record(file)
            write_durably(file, table, mode=0o600)
        except (ParameterError, StorageError) as error:
            raise CommandError(str(error)) from error
        HelpDeskAction.objects.create(
            vote=chosen.key, deed=HelpDeskAction.Kind.EXPORTED, detail=str(len(accounts))
        )
