# SPDX-License-Identifier: GPL-3.0-or-later
"""The Django command `forget_voters`, which erases a vote's voter data after its election."""

from __future__ import annotations

from django.contrib.sessions.models import Session
from django.db import connection, transaction

from voting_site.accounts.models import Account, RateLimitCounter, SignInCode
from voting_site.management.vote_option import VoteCommand, chosen_vote
from voting_site.vote_removal import delete_vote_data


class Command(VoteCommand):
    """Deletes a vote's accounts, sessions and audit logs from the site's database."""

    help = (
        "Once everything is destroyed: delete the accounts of a vote's voters, their codes and sessions. "
        "Officers stay."
    )

    def handle(self, *, vote: str, **_: object) -> None:
        """Delete the rows, then vacuum the database so that nothing remains in its free pages."""
        chosen = chosen_vote(vote)
        with transaction.atomic():
            delete_vote_data(chosen)
            if is_last := not Account.objects.exists():  # these rows do not say which vote they belong to
                for model in (SignInCode, RateLimitCounter, Session):
                    model.objects.all().delete()
        with connection.cursor() as cursor:
            cursor.execute("VACUUM FULL" if connection.vendor == "postgresql" else "VACUUM")
            if connection.vendor == "sqlite":
                cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")
        where = "" if is_last else f" in the vote at {chosen.path}"
        self.stdout.write(f"No account of a voter is left{where}. Tell evote: evote purge DIR --done site")
