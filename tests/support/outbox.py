# SPDX-License-Identifier: GPL-3.0-or-later
"""The outbox of a site in the test's process: the real dispatchers, run whenever something is queued."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from concurrent.futures import Future
from contextlib import contextmanager
from itertools import count
from smtplib import SMTPRecipientsRefused
from threading import Lock
from unittest.mock import patch

from django.core.mail import EmailMessage
from django.db import connection

from support.django_in_process import messages_sent
from support.waiting import DEADLINE

_draining = Lock()


def at_once(job: Callable) -> Future:
    from voting_site.sending.sender import run_job

    future = Future()
    future.set_result(run_job(job))
    return future


def drain() -> None:
    """Try everything that may be sent now, one message after another and without pacing."""
    from voting_site.outbox.models import Message
    from voting_site.sending.dispatcher import Dispatcher

    with _draining:
        dispatchers = [
            Dispatcher(channel, at_once, count(step=0.001).__next__) for channel in ("text", "email")
        ]
        while Message.objects.filter(state__in=("queued", "sending")).exists():
            # Twice, since a message may just have moved to the other channel.
            if all(dispatcher.step() is None for dispatcher in dispatchers * 2):
                break
        for dispatcher in dispatchers:
            dispatcher.close_idle(0)
        connection.close()


def send_due() -> None:
    """Do what the sender does by the clock: start mailings, and try again."""
    from voting_site.mailings.proxy_notices import announce_proxy_changes
    from voting_site.mailings.scheduling import start_due_mailings

    start_due_mailings()
    messages_sent()
    drain()
    announce_proxy_changes()
    messages_sent()


@contextmanager
def sending_on_demand(submit: Callable) -> Iterator[None]:
    """Replace the sending thread. In a site that is served, it still starts mailings."""
    from voting_site.mailings.scheduling import start_due_mailings

    with (
        patch("voting_site.sending.sender._lead", lambda _stopping: start_due_mailings()),
        patch("voting_site.outbox.queue.wake_sender", lambda: submit(drain)),
        patch.multiple(
            "voting_site.outbox.messaging", PAGE_WAIT_SECONDS=DEADLINE, ALERT_WAIT_SECONDS=DEADLINE
        ),
        patch("voting_site.providers.texts._function_deadline", _patient()),
    ):
        yield


def _patient() -> object:
    from voting_site.providers.deadline import Deadline

    return Deadline(DEADLINE)


@contextmanager
def refusing(*addresses: str, error: Exception | None = None) -> Iterator[None]:
    """Have the mail server fail for these recipients, by default as for a mailbox that does not exist."""
    send = EmailMessage.send

    def refuse(message: EmailMessage) -> int:
        if message.to[0] in addresses:
            raise error or SMTPRecipientsRefused({message.to[0]: (550, b"5.1.1 No such user")})
        return send(message)

    with patch.object(EmailMessage, "send", refuse):
        yield
