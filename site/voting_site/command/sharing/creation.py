# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the first server's folder: a new one, or one that a restore has unpacked.

SRV-30: `serve --postgresql` and `restore --postgresql` need an empty folder outside any shared one, and four
different, writable databases without tables.

Spec: SRV-30, SRV-31
"""

from __future__ import annotations

import os
import time
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from dataclasses import replace
from pathlib import Path
from typing import Final

from click import ClickException

from evote.cli.terminal.i18n import translated
from evote.errors import EvoteError
from evote.frontend.files import make_folder, remove_file, write_durably
from evote.standby import Lease, Mirror, SharedFolder
from evote.storage.files import is_file
from voting_site.backup.key import backup_key
from voting_site.backup.unpacking import change_settings
from voting_site.command.sharing.databases import verify_empty_databases
from voting_site.command.site_folder_creation import SetupOptions, is_empty, new_site

_CREATING: Final = ".server/creating"
_LEASE_SECONDS: Final = 10


def shared_site(site: Path) -> SharedFolder | None:
    """Return a site's folder if it is shared. Refuse one inside another, whose databases it would write to."""
    found = SharedFolder.find(site)
    if found and found != SharedFolder(site):
        raise ClickException(
            translated(
                "{site} lies inside the shared site {root}: name a folder outside it.",
                site=site,
                root=found.root,
            )
        )
    return found


def require_shared_site(site: Path) -> SharedFolder:
    """Return a site's folder, which must be shared."""
    if not (shared := shared_site(site)):
        raise ClickException(translated("{site} is not a shared site: see docs/standby.md.", site=site))
    return shared


def create_shared_site(site: Path, options: SetupOptions, service: str) -> None:
    """Make a shared site of an empty folder and four empty databases. Safe to repeat."""
    if shared := shared_site(site):
        if shared.conninfo("site") != f"service={service}_site":
            raise ClickException(
                translated("The site in {site} has other databases: leave out --postgresql.", site=site)
            )
    elif not is_empty(site):
        raise ClickException(
            translated(
                "{site} is not empty. To give a site a standby, back it up and run: evote-site restore FILE "
                "NEW_SITE --postgresql SERVICE",
                site=site,
            )
        )
    else:
        verify_empty_databases(service)
        with new_site(site, replace(options, postgresql=f"{service}_site")):
            if os.environ.get("PORT"):  # the port in the site's address is then the load balancer's
                change_settings(site, {"PORT": ""})
            backup_key(site)
            make_folder(SharedFolder(site).server, mode=0o700)
            write_durably(site / _CREATING, b"")
            SharedFolder.create(site, service)
    # A failure from here on keeps the folder, since only its key fits what the databases have received.
    finish_creation(site)


def finish_creation(site: Path) -> None:
    """Fill the databases of a new shared site, unless that is done."""
    if is_file(site / _CREATING):
        _fill_databases(SharedFolder(site))
        remove_file(site / _CREATING)


def _fill_databases(shared: SharedFolder) -> None:
    with closing(Mirror(shared.root)) as mirror, closing(Lease(shared)) as lease:
        mirror.upload()  # first: it refuses databases that another site has taken meanwhile
        lease.create_tables()


@contextmanager
def as_first_server(site: Path, service: str) -> Iterator[None]:
    """Share an unpacked backup, and be its active server during the block.

    The lease is not renewed, since no other server can join an unfinished restore.
    """
    if not (shared := shared_site(site)):
        make_folder(SharedFolder(site).server, mode=0o700)
        write_durably(site / _CREATING, b"")
        shared = SharedFolder.create(site, service)
    finish_creation(site)
    with closing(Lease(shared, _LEASE_SECONDS)) as lease:
        deadline = time.monotonic() + 2 * _LEASE_SECONDS  # a killed restore has left its lease
        while not (term := lease.acquire(force=True)):
            if time.monotonic() > deadline:
                raise ClickException(
                    translated("Another server is using these databases, so the restore has stopped.")
                )
            time.sleep(0.5)
        try:
            lease.fence(term)
            with closing(Mirror(shared.root)) as mirror:
                mirror.catch_up()
            shared.write_term(term)
            yield
        finally:
            with suppress(EvoteError):  # it expires anyway
                lease.release(term)
