# SPDX-License-Identifier: GPL-3.0-or-later
"""What `evote-site check` says about backups and the spare folder."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress

from django.conf import settings

from evote.cli.terminal.i18n import translated
from evote.standby import SharedFolder
from voting_site.backup.key import dry_run_passed
from voting_site.backup.spare import attach_spares, leftover_key_warnings
from voting_site.backup.unit import schedule_problems
from voting_site.configuration import site_folder


def backup_problems() -> Iterator[str]:
    """Yield what would prevent a restore. A site that sets neither folder passes, as it did before they existed."""
    if not ((settings.SPARE or settings.BACKUP_TO) and (site := site_folder())):
        return
    yield from schedule_problems()
    yield from attach_spares()
    if not dry_run_passed(site):
        yield (
            translated(
                "No backup has been tested with your copy of the key. Save what evote-site backup-key prints, "
                "then run: evote-site restore FILE SITE --dry-run"
            )
        )


def backup_advice() -> Iterator[str]:
    """Yield warnings that do not fail the check."""
    if not settings.BACKUP_TO and SharedFolder.find(site_folder()):
        yield translated("If the databases are lost, so are the votes. Set BACKUP_TO: see docs/standby.md.")
    elif not (settings.SPARE or settings.BACKUP_TO):
        yield translated(
            "If this machine is lost, so are its votes. Set BACKUP_TO and SPARE: see docs/backup.md."
        )
    yield from leftover_key_warnings()
    for name, folder in (("BACKUP_TO", settings.BACKUP_TO), ("SPARE", settings.SPARE)):
        with suppress(OSError):
            if folder and (site := site_folder()) and folder.stat().st_dev == site.stat().st_dev:
                yield translated(
                    "{name} is on the same disk as the site, and would be lost with it.", name=name
                )
