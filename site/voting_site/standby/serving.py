# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site serve` on a shared folder: the supervisor's loop, its threads and its signals.

Spec: SRV-20, SRV-23
"""

from __future__ import annotations

import signal
from collections.abc import Callable
from contextlib import suppress
from queue import Empty, SimpleQueue
from threading import Event, Thread

import click
from django.conf import settings

from evote.cli.terminal.i18n import translated
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.standby import SharedFolder
from voting_site.backup_state import delete_outdated_backups
from voting_site.configuration import Configuration
from voting_site.health.server import health_port
from voting_site.standby.monitor import Monitor
from voting_site.standby.server import ThisServer
from voting_site.standby.supervisor import FAILURES, Role, Supervisor
from voting_site.standby.supervisor_lock import only_supervisor


def supervise(folder: SharedFolder, *, force: bool) -> None:
    """Stand by or serve until SIGTERM, and then hand over."""
    seconds, signals, stopping = settings.LEASE_SECONDS, SimpleQueue[int](), Event()
    with only_supervisor(folder), health_port(Configuration(), always=True) as health:
        for number in (signal.SIGTERM, signal.SIGINT, signal.SIGHUP):
            signal.signal(number, lambda received, _frame: signals.put(received))
        server = ThisServer(folder, seconds, health.conditions["workers"], force=force)
        supervisor = Supervisor(server, seconds)
        monitor = Monitor(server, supervisor)
        health.conditions["lease"] = lambda: supervisor.holds_lease() and not stopping.is_set()
        health.gauges.append(monitor.gauges)
        tasks: dict[Callable[[], None], float] = {
            lambda: server.follow(can_take_over=supervisor.can_take_over()): seconds / 5,
            server.replace_delivery_key: 6 * seconds,
            server.check_databases: seconds / 2,
            server.check_disk: seconds / 2,
            server.check_losses: seconds / 2,
            monitor.send_emails: seconds,
            lambda: delete_outdated_backups(folder.root): seconds,
        }
        for task, pause in tasks.items():  # any of them may hang, and none may delay the lease
            Thread(target=_repeat, args=(task, pause, min(pause, seconds), stopping), daemon=True).start()
        click.echo(translated("This server starts as a standby, and takes over if no other is active."))
        try:
            _run(server, supervisor, signals)
            stopping.set()
            if supervisor.role is Role.ACTIVE:
                server.workers.finish(seconds / 4)
        finally:
            stopping.set()
            server.resign()


def _run(server: ThisServer, supervisor: Supervisor, signals: SimpleQueue[int]) -> None:
    while True:
        before = supervisor.role
        server.keep_workers()
        supervisor.step()
        if supervisor.role is Role.ACTIVE and before is not Role.ACTIVE:
            with suppress(OSError):  # the log's disk may be full
                click.echo(translated("This server is active, in term {term}.", term=server.latest_term))
        with suppress(Empty):
            if signals.get(timeout=supervisor.pause) != signal.SIGHUP:
                return
            server.reload()


def _repeat(task: Callable[[], None], pause: float, pause_after_failure: float, stopping: Event) -> None:
    while not stopping.is_set():
        try:
            task()
        except Exception as error:  # noqa: BLE001 - it must run again; an unknown error's text may hold anything
            log_for_operator(
                error if isinstance(error, FAILURES) else f"{task.__name__}: {type(error).__name__}"
            )
            stopping.wait(pause_after_failure)
        else:
            stopping.wait(pause)
