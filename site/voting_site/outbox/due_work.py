# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the sender has anything to do. An idle site asks all day, so these queries bypass the ORM."""

from __future__ import annotations

from django.utils import timezone

from voting_site import sql
from voting_site.outbox.models import Mailing, State


def is_message_due() -> bool:
    """Tell whether a message must be sent, is under way, or has expired and must be given up or deleted."""
    now = timezone.now()
    return sql.exists(
        "SELECT 1 FROM outbox_message WHERE state = %s AND due <= %s "
        "UNION ALL SELECT 1 FROM outbox_message WHERE state = %s "
        "UNION ALL SELECT 1 FROM outbox_message WHERE expires < %s AND (state = %s OR account_id IS NULL)",
        State.QUEUED,
        now,
        State.SENDING,
        now,
        State.QUEUED,
    )


def is_mailing_due() -> bool:
    """Tell whether the date of a scheduled mailing has come."""
    query = "SELECT 1 FROM outbox_mailing WHERE stage = %s AND start <= %s"
    return sql.exists(query, Mailing.Stage.SCHEDULED, timezone.now())
