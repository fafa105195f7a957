# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import csv
import io
from argparse import ArgumentParser
from pathlib import Path

from django.core.management.base import BaseCommand

from evote.board.files import write_durably
from voting_site.accounts.models import Account


class Command(BaseCommand):
    """Writes the identifiers for the letters to voters."""

    requires_system_checks = ()  # they would load the whole site
    help = (
        "Write a table for letters: voter, name, identifier. It is secret; delete it once they are printed."
    )

    def add_arguments(self, parser: ArgumentParser) -> None:
        """Take the file."""
        parser.add_argument("file", type=Path)

    def handle(self, *, file: Path, **_: object) -> None:
        """Write all accounts; nobody else on this machine can read the file."""
        table = io.StringIO()
        writer = csv.writer(table)
        writer.writerow(("voter", "name", "identifier"))
        accounts = Account.objects.exclude(identifier=None).select_related("user")
        for account in accounts.order_by("user__last_name", "pk"):
            writer.writerow((account.user.get_username(), account.user.get_full_name(), account.identifier))
        write_durably(file, table.getvalue().encode(), mode=0o600)
