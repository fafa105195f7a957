# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

from django.contrib.auth import get_user_model
from django.contrib.sessions.models import Session
from django.core.management.base import BaseCommand
from django.db import connection, transaction

from voting_site.accounts.models import Account, Code, Passkey, Trial
from voting_site.models import Help, Look, Report


class Command(BaseCommand):
    """Deletes all that the site knows of voters."""

    help = (
        "Once everything is destroyed: delete accounts of voters, their codes and all sessions. "
        "Officers stay, and sign in again."
    )

    def handle(self, **_: object) -> None:
        """Delete, and write the database anew, so that nothing stays in its free pages."""
        with transaction.atomic():
            for model in (Help, Look, Report, Passkey, Code, Trial, Session, Account):
                model.objects.all().delete()
            get_user_model().objects.filter(is_staff=False).delete()
        with connection.cursor() as cursor:
            cursor.execute("VACUUM FULL" if connection.vendor == "postgresql" else "VACUUM")
            if connection.vendor == "sqlite":
                cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        self.stdout.write("No account of a voter is left. Tell evote: evote purge DIR --done site")
