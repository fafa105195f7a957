# SPDX-License-Identifier: GPL-3.0-or-later
"""What `evote-site check` says about the servers of a shared site, on either of them.

SRV-36: On either server, `check` fails if a database is unreachable or unsuitable, no server is active, no standby
could take over, the software differs, the clock is wrong, a file differs from the database, or an absent server holds
an erased key.

Spec: SRV-36
"""

from __future__ import annotations

import os
from collections.abc import Iterator
from contextlib import closing
from typing import Final

import click
import django
from django.conf import settings

from evote.cli.terminal.i18n import translated
from evote.errors import EvoteError
from evote.office.box.stores.postgresql_probe import probe_shared_databases
from evote.standby import DatabaseWatch, Lease, Mirror, NotActive, ServerStatus, SharedFolder
from voting_site.configuration import FOLDER

_SILENT_SECONDS: Final = 60
_CLOCK_SECONDS: Final = 2
_NAMES_SHOWN: Final = 5


def is_active(shared: SharedFolder) -> bool:
    """Tell whether commands may work on this server."""
    try:
        shared.require_active()
    except NotActive:
        return False
    return True


def server_problems(shared: SharedFolder) -> Iterator[str]:
    """Yield what would prevent a takeover, or lose something in one."""
    try:
        with closing(Lease(shared)) as lease, closing(Mirror(shared.root)) as mirror:
            status, servers, changed = lease.status(), mirror.servers(), mirror.differences()
    except EvoteError as error:
        yield translated(error)
        return
    if status.seconds_left <= 0:
        yield translated("No server is active. Start evote-site serve, or read what it has logged.")
    if abs(status.clock_offset) >= _CLOCK_SECONDS:
        yield translated(
            "This server's clock is {seconds:.0f} seconds off the database's: it cannot take over.",
            seconds=abs(status.clock_offset),
        )
    yield from _standby_problems(servers)
    if changed:
        names = ", ".join(changed[:_NAMES_SHOWN])
        yield translated(
            "Changes made by hand do not reach the other server, and a restart may undo them: {names}.",
            names=names,
        )


def server_advice(shared: SharedFolder) -> Iterator[str]:
    """Warn of a database without a standby. It is no fault, since a managed one may be copied out of our sight."""
    with closing(DatabaseWatch(shared)) as watch:
        statuses = watch.statuses().values()
    if any(one.is_reachable and not one.is_synchronous for one in statuses):
        yield (
            translated(
                "Warning: PostgreSQL reports no synchronous standby. Unless your host copies each commit by "
                "other means, losing the database's machine loses ballots."
            )
        )


def _standby_problems(servers: list[ServerStatus]) -> Iterator[str]:
    running = [server for server in servers if server.silent_seconds < _SILENT_SECONDS]
    if len(running) < 2:
        yield translated("No standby is running. Start it, or add one: see evote-site share --help")
    elif all(server.is_complete for server in running) and not any(
        server.can_take_over and server.silent_seconds < settings.LEASE_SECONDS for server in running
    ):
        yield translated(
            "No standby could take over now. If it has just started, try again in a minute; otherwise "
            "read its log."
        )
    if len({server.software for server in running}) > 1:
        yield translated("The servers run different versions of evote.")
    for server in servers:
        name = server.label or server.id
        if server in running and not server.is_complete:
            yield translated(
                "The server {name} has not received every key yet, so it cannot take over.", name=name
            )
        if server not in running and server.holds_erased_secret:
            yield (
                translated(
                    "The server {name} still holds a key that the site has erased. Start it, or destroy its disk "
                    "and run: evote-site forget-server SITE {id}",
                    name=name,
                    id=server.id,
                )
            )


def forget_server(shared: SharedFolder, name: str) -> None:
    """Remove a stopped server, given by its id or label, from the site's list."""
    with closing(Mirror(shared.root)) as mirror:
        stopped = [
            one for one in mirror.servers() if not one.is_self and one.silent_seconds >= _SILENT_SECONDS
        ]
        if len(named := [one for one in stopped if name in (one.id, one.label)]) != 1:
            known = ", ".join(f"{one.id} ({one.label})" for one in stopped) or translated("there is none")
            raise click.ClickException(
                translated("Name one other server that has been silent for a minute: {known}.", known=known)
            )
        mirror.forget_server(named[0].id)


def report_on_standby(shared: SharedFolder) -> bool:
    """Print what can be checked without the site's database, and return True if nothing is missing."""
    os.environ |= {FOLDER: str(shared.root), "DJANGO_SETTINGS_MODULE": "voting_site.settings"}
    django.setup()  # it refuses wrong settings, and makes no connection
    from voting_site.sign_in.openid_check import certificate_advice, certificate_problem

    probe = probe_shared_databases(shared.databases())
    missing = [*probe.problems, *server_problems(shared)]
    if problem := certificate_problem():
        missing.append(problem)
    if settings.BACKUP_TO and not os.access(f"{settings.BACKUP_TO}/.", os.W_OK):
        missing.append(
            translated(
                "BACKUP_TO: {folder} is not a folder that this user can write to.", folder=settings.BACKUP_TO
            )
        )
    click.echo(
        translated("Before a real election:")
        if missing
        else translated("Nothing is missing on this standby.")
    )
    for sentence in missing:
        click.echo(f"- {sentence}")
    for sentence in (*probe.advice, *server_advice(shared), *certificate_advice()):
        click.echo(sentence)
    click.echo(translated("This server is not the active one. Check the votes and send test messages there."))
    return not missing
