# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the sender has anything to do. An idle site asks all day, so these queries bypass the ORM."""

from __future__ import annotations

from django.db import connection
from django.utils import timezone

from voting_site.outbox.models import Mailing, State


def is_message_due() -> bool:
    """Tell whether a message must be sent, is under way, or has expired and must be given up or deleted."""
    return _finds_row(
        "SELECT 1 FROM outbox_message WHERE state = %s AND due <= %s "
        "UNION ALL SELECT 1 FROM outbox_message WHERE state = %s "
        "UNION ALL SELECT 1 FROM outbox_message WHERE expires < %s AND (state = %s OR account_id IS NULL) LIMIT 1",
        [State.QUEUED.value, now := _now(), State.SENDING.value, now, State.QUEUED.value],
    )


def is_mailing_due() -> bool:
    """Tell whether the date of a scheduled mailing has come."""
    query = "SELECT 1 FROM outbox_mailing WHERE stage = %s AND start <= %s LIMIT 1"
    return _finds_row(query, [Mailing.Stage.SCHEDULED.value, _now()])


def _now() -> str | None:
    return connection.ops.adapt_datetimefield_value(timezone.now())


def _finds_row(query: str, values: list[str | None]) -> bool:
    with connection.cursor() as cursor:
        cursor.execute(query, values)
        return cursor.fetchone() is not None
