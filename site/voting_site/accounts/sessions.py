# SPDX-License-Identifier: GPL-3.0-or-later
"""Sessions in the database, and the end of everything that tells when a voter was here."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from django.contrib.sessions.backends.db import SessionStore as DatabaseSessions
from django.db import connection
from django.utils import timezone

from voting_site.accounts.models import Code, Trial
from voting_site.accounts.rate_limits import this_hour
from voting_site.accounts.sign_in_codes import LIFE

EVERY = 60
log = logging.getLogger("voting_site")


class SessionStore(DatabaseSessions):
    """Django's own; `clearsessions` deletes codes and counted trials with them."""

    @classmethod
    def clear_expired(cls) -> None:
        """Delete what is over, from the files of SQLite too."""
        super().clear_expired()
        Code.objects.filter(made__lt=timezone.now() - LIFE).delete()
        Trial.objects.filter(hour__lt=this_hour()).delete()
        if connection.vendor == "sqlite":
            with connection.cursor() as cursor:
                cursor.execute("PRAGMA busy_timeout = 0")  # if somebody reads, the next time will do
                cursor.execute("PRAGMA wal_checkpoint(TRUNCATE)")


@asynccontextmanager
async def forgetting() -> AsyncIterator[None]:
    """Delete what is over as long as the site runs."""
    task = asyncio.create_task(_forget())
    yield
    task.cancel()


async def _forget() -> None:
    while True:
        await asyncio.to_thread(_clear)
        await asyncio.sleep(EVERY)


def _clear() -> None:
    try:
        SessionStore.clear_expired()
    except Exception as error:  # noqa: BLE001 - the database may be away for a while
        log.error("Old sessions could not be deleted: %s", type(error).__name__)  # noqa: TRY400 - no traceback
    finally:
        connection.close()
