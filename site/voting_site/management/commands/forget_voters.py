# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `forget_voters`, which erases all voter data after an election."""

from __future__ import annotations

from django.contrib.auth import get_user_model
from django.contrib.sessions.models import Session
from django.core.management.base import BaseCommand
from django.db import connection, transaction

from voting_site.accounts.models import Account, Passkey, RateLimitCounter, SignInCode
from voting_site.models import AttendanceLookup, HelpDeskAction, IntegrityReport


class Command(BaseCommand):
    """Deletes all voter accounts, sessions and audit logs from the site's database."""

    help = (
        "Once everything is destroyed: delete accounts of voters, their codes and all sessions. "
        "Officers stay, and sign in again."
    )

    def handle(self, **_: object) -> None:
        """Delete the rows, then vacuum the database so that nothing remains in its free pages."""
        with transaction.atomic():
            for model in (
                HelpDeskAction,
                AttendanceLookup,
                IntegrityReport,
                Passkey,
                SignInCode,
                RateLimitCounter,
                Session,
                Account,
            ):
                model.objects.all().delete()
            get_user_model().objects.filter(is_staff=False).delete()
        with connection.cursor() as cursor:
            cursor.execute("VACUUM FULL" if connection.vendor == "postgresql" else "VACUUM")
            if connection.vendor == "sqlite":
                cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        self.stdout.write("No account of a voter is left. Tell evote: evote purge DIR --done site")
