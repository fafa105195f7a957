# SPDX-License-Identifier: GPL-3.0-or-later
"""One attempt to send one message, through a connection that is kept for the next."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable
from functools import partial
from typing import Final

from django.conf import settings
from django.db import Error as DatabaseError
from django.db import connection

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from voting_site import sql
from voting_site.mailings.recipients import Skipped, route_when_due
from voting_site.outbox import channels, outcomes
from voting_site.outbox.content import Route
from voting_site.outbox.mail import MailConnection
from voting_site.outbox.models import EMAIL, NOT_WRITTEN, Message, Priority, State
from voting_site.providers.outcomes import (
    Deferred,
    DeliveryError,
    MessageRefused,
    NotAuthorised,
    Rejected,
    Unavailable,
)
from voting_site.providers.texts import TextConnection

RECORDING_ATTEMPTS: Final = 300
log = logging.getLogger("voting_site")


class Connection:
    """One connection to a channel's provider."""

    def __init__(self, channel: str) -> None:
        self._provider = MailConnection() if channel == EMAIL else TextConnection()

    def close(self) -> None:
        """Close it until the next message."""
        self._provider.close()

    def deliver(self, message: Message, *, is_probe: bool) -> bool:
        """Try to send a message and record the outcome; return whether the provider was asked.

        `is_probe` says that the channel has been failing, which a success ends.
        """
        if not (route := _route_of(message)):
            return False
        try:
            self._send(message, route)
        except DeliveryError as error:
            _failed(message, error, is_probe=is_probe)
            return True
        _record(partial(outcomes.finish, message, State.SENT))
        if is_probe:
            channels.resume(message.channel)
        return True

    def _send(self, message: Message, route: Route) -> None:
        claim = partial(_claim, message)
        if isinstance(self._provider, MailConnection):
            # Any other bounce would tell the sender's mailbox who has signed in, or who has not voted.
            wants_report = bool(message.account_id) or message.priority == Priority.BUREAU
            self._provider.send(
                route.to_mail(), message.reference, wants_report=wants_report, before_handover=claim
            )
        else:
            wants_report = bool(message.account_id) or message.priority == Priority.CODE
            url = f"{settings.SITE_ADDRESS}/delivery-reports/{message.reference}" if wants_report else ""
            claim()
            self._provider.send(route.to[0], route.body, url)


def _route_of(message: Message) -> Route | None:
    """Return what to send; or None, after recording why there is nothing."""
    content = outcomes.content_of(message)
    try:
        if content.routes or content.account:
            return content.routes[0] if content.routes else route_when_due(message, content.account)
        outcomes.finish(message, State.FAILED, "the site's secret has changed")
    except Skipped as skipped:
        outcomes.skip(message, skipped.state, skipped.status)
    except Exception as error:  # noqa: BLE001 - one vote's fault must not hold up the others' messages
        log_for_operator(f"A mailing's message could not be written: {type(error).__name__}")
        outcomes.record_failure(message, Deferred(NOT_WRITTEN))
    finally:
        release_database()
    return None


def _failed(message: Message, error: DeliveryError, *, is_probe: bool) -> None:
    # If others have left since it failed in this way, the message is at fault, and must not halt the channel again.
    if isinstance(error, Unavailable | NotAuthorised) and not is_probe and message.status == str(error):
        error = Deferred(message.status)
    # A mailing's refusal could point to one known address.
    if not (isinstance(error, Rejected | MessageRefused | Deferred) and message.mailing_id):
        log.error("A message could not be sent: %s", error)
    _record(partial(outcomes.record_failure, message, error))


def _claim(message: Message) -> None:
    """Record durably that a message is about to leave. If the process dies after this, its outcome is unknown."""
    try:
        if connection.vendor == "sqlite" and message.priority == Priority.BULK:
            with connection.cursor() as cursor:
                cursor.execute("PRAGMA synchronous = FULL")  # or a power cut would repeat the last ones
        if not sql.change(
            "UPDATE outbox_message SET state = %s WHERE reference = %s AND state = %s",
            State.SENDING,
            message.reference,
            State.QUEUED,
        ):
            raise Deferred("withdrawn")
        channels.count_message(message.channel)
    except DatabaseError:
        raise Deferred("the site's database failed") from None
    finally:
        release_database()


def _record(change: Callable[[], None]) -> None:
    """Store an outcome, outlasting a restart of the database: only this thread knows it."""
    for _ in range(RECORDING_ATTEMPTS):
        try:
            return change()
        except DatabaseError:
            connection.close()
            time.sleep(1)
    return change()


def release_database() -> None:
    """Return this thread's connection to PostgreSQL's small pool before a wait. SQLite's is costly to open again."""
    if connection.vendor != "sqlite":
        connection.close()
