# SPDX-License-Identifier: GPL-3.0-or-later
"""What workers do before a term, and what the first of them does when it begins.

SRV-21: Before any worker serves, the server that gets the lease fences the databases, catches up, and acts on
reported losses. Sessions and rate limits carry over, but places in the waiting room do not.

Spec: SRV-21, SRV-24, SRV-38
"""

from __future__ import annotations

import fcntl
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from importlib import import_module
from pathlib import Path
from threading import Thread
from typing import Final

from django.conf import settings
from django.core.management import load_command_class
from django.db import connection
from django.db.migrations.loader import MigrationLoader
from django.template.loader import get_template
from django.urls import reverse

from evote.box import ProofProcesses
from evote.errors import REFUSALS
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.standby import record_takeover, restrict_after_losses
from voting_site import first_run
from voting_site.elections.registry import proof_pool
from voting_site.standby.emails import email_takeover, open_elections
from voting_site.standby.migration import migrate
from voting_site.standby.supervisor import FAILURES
from voting_site.standby.takeover_note import TakeoverNote

_ATTEMPTS: Final = 360  # an hour, with the usual lease


def preload() -> None:
    """Do what would delay the first ballot of a term. It reads no election, since those still change."""
    proofs = proof_pool().submit(bool, ProofProcesses)  # unpickling the class imports the verifier
    for module in ("psycopg_pool", "sqlalchemy.dialects.postgresql.psycopg"):
        import_module(module)
    load_command_class("django.core", "migrate")
    MigrationLoader(None)
    reverse("sign-in")
    for name in ("base.html", "dashboard.html", "vote.html"):
        get_template(name)
    proofs.result()


def begin_term() -> None:
    """Act on reported losses and migrate, unless another worker has in this term; then record the takeover."""
    settings.SHARED.term()  # from now on, this process can work in no other
    with _alone("migration.lock"):
        note = TakeoverNote.read(settings.SHARED)
        if note and not note.resumed:
            restrict_after_losses(settings.SHARED)
            migrate(settings.SHARED, note)
            with suppress(*FAILURES):  # a full log must not keep voters out
                first_run.announce(settings.SHARED.root, needs_set_up=first_run.is_pending())
            connection.close()
            note.resumed, note.elections = int(time.time()), open_elections()
            note.write(settings.SHARED)
    if note:
        Thread(target=report_takeover, name="takeover", daemon=True).start()


def report_takeover() -> None:
    """Record the outage in the votes that were open, and email it. If this worker dies, another goes on."""
    with suppress(OSError), _alone("takeover.lock"):
        if not (note := TakeoverNote.read(settings.SHARED)):
            return
        pending, told = note.elections, set[str]()
        for _attempt in range(_ATTEMPTS if pending else 0):
            pending = [folder for folder in pending if not _record(folder, note)]
            if email_takeover(note.elections, note.seconds, told) and not pending:
                break
            time.sleep(settings.LEASE_SECONDS)
        TakeoverNote.remove(settings.SHARED)


def _record(folder: Path, note: TakeoverNote) -> bool:
    try:
        record_takeover(folder, settings.SHARED.term().number, note.seconds, note.resumed)
    except FAILURES as error:
        log_for_operator(f"The takeover could not be recorded in {folder}: {error}")
        return isinstance(error, REFUSALS)  # repeating would not help
    return True


@contextmanager
def _alone(name: str) -> Iterator[None]:
    with (settings.SHARED.server / name).open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield
