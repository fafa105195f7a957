# SPDX-License-Identifier: GPL-3.0-or-later
"""The database session store, and periodic deletion of expired rows that would show when a voter visited."""

from __future__ import annotations

import asyncio
import logging
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from typing import Any

from django.contrib.sessions.backends.base import UpdateError
from django.contrib.sessions.backends.db import SessionStore as DatabaseSessions
from django.db import connection
from django.utils import timezone

from voting_site import sql
from voting_site.accounts.models import RateLimitCounter, SignInCode
from voting_site.accounts.rate_limits import this_hour
from voting_site.models import OrganiserLink
from voting_site.sign_in.codes import CODE_LIFETIME
from voting_site.sqlite_checkpoints import LARGE_LOG_BYTES, empty_log

CLEANUP_SECONDS = 60
_CHECKPOINT_SECONDS = 2
log = logging.getLogger("voting_site")


class SessionStore(DatabaseSessions):
    """Django's database session store, whose clean-up also deletes old sign-in codes and rate-limit counters."""

    def load(self) -> dict[str, Any]:
        """Return the session's data. Nearly every request does this, and the ORM would take longer than the query."""
        with connection.cursor() as cursor:
            cursor.execute(
                "SELECT session_data FROM django_session WHERE session_key = %s AND expire_date > %s",
                [self.session_key, connection.ops.adapt_datetimefield_value(timezone.now())],
            )
            if row := cursor.fetchone():
                return self.decode(row[0])
        self._session_key = None
        return {}

    def save(self, must_create: bool = False) -> None:
        """Store the session. Django would report a database that is away as a sign-out, with status 400."""
        data = {} if must_create else dict(self.items())  # first: loading drops a key that has expired
        if must_create or self.session_key is None:
            super().save(must_create)
            return
        if not sql.change(
            "UPDATE django_session SET session_data = %s, expire_date = %s WHERE session_key = %s",
            self.encode(data),
            self.get_expiry_date(),
            self.session_key,
        ):
            raise UpdateError

    def exists(self, session_key: str) -> bool:
        """Tell whether a session has this key."""
        return sql.exists("SELECT 1 FROM django_session WHERE session_key = %s", session_key)

    @classmethod
    def clear_expired(cls) -> None:
        """Delete expired sessions, codes, links and rate-limit counters, and truncate SQLite's write-ahead log."""
        super().clear_expired()
        SignInCode.objects.filter(made__lt=timezone.now() - CODE_LIFETIME).delete()
        OrganiserLink.objects.filter(expires__lt=timezone.now()).delete()
        RateLimitCounter.objects.filter(hour__lt=this_hour()).delete()
        empty_log()  # if it is in use, the next run retries


@asynccontextmanager
async def periodic_cleanup() -> AsyncIterator[None]:
    """Regularly delete expired sessions, sign-in codes and rate-limit counters while this context is open."""
    task = asyncio.create_task(_cleanup_loop())
    yield
    task.cancel()


async def _cleanup_loop() -> None:
    while True:
        await asyncio.to_thread(_clear_expired)
        for _ in range(CLEANUP_SECONDS // _CHECKPOINT_SECONDS):
            await asyncio.sleep(_CHECKPOINT_SECONDS)
            with suppress(Exception):  # the next clean-up reports a failure that lasts
                await asyncio.to_thread(empty_log, above=LARGE_LOG_BYTES)


def _clear_expired() -> None:
    try:
        SessionStore.clear_expired()
    except Exception as error:  # noqa: BLE001 - the database may be away for a while
        log.error("Old sessions could not be deleted: %s", type(error).__name__)  # noqa: TRY400 - no traceback
    finally:
        connection.close()
