# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from argparse import ArgumentParser
from pathlib import Path

from django.core.management.base import BaseCommand, CommandError

from voting_site.accounts.models import Account
from voting_site.accounts.table import Refused, hold, read_table


class Command(BaseCommand):
    """Makes the voters' accounts what a table says."""

    requires_system_checks = ()  # they would load the whole site
    help = (
        "Load accounts from CSV: voter, identifier, number, name, phone, email, openid, and rpps if there is one. "
        "Who is changed or no longer in the file is signed out at once."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Take the file, and what it is."""
        parser.add_argument("file", type=Path)
        whole = parser.add_mutually_exclusive_group()
        whole.add_argument("--add", action="store_true", help="who is not in the file keeps their account")
        whole.add_argument(
            "--all", action="store_true", help="who is not in the file shall not vote, however many they are"
        )

    def handle(self, *, file: Path, add: bool, all: bool, **_: object) -> None:
        """Load all, or nothing."""
        try:
            changed, gone = hold(read_table(file), partial=add, complete=all)
        except Refused as error:
            raise CommandError(f"{error} Nothing was loaded.") from error
        self.stdout.write(f"{Account.objects.exclude(identifier=None).count()} accounts.")
        if changed or gone:
            self.stdout.write(f"{changed} changed and {gone} no longer in the file: they are signed out.")
