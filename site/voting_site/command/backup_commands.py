# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands `backup`, `backup-key` and `restore`. What needs Django is imported once a site's folder exists."""

from __future__ import annotations

import os
import shlex
import sys
from collections.abc import Callable
from contextlib import AbstractContextManager, ExitStack
from dataclasses import dataclass, replace
from datetime import UTC, datetime
from functools import partial
from pathlib import Path
from typing import IO, TYPE_CHECKING

import click

from evote._core.encoding.text_decoding import decode_text
from evote.errors import EvoteError
from evote.standby import SharedFolder
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.files import exists, is_file, open_plain
from evote.web._hosting.backup.file import SUFFIX, BackupError, read_header
from evote.web._hosting.backup.key import parse_key
from evote.web._hosting.backup.rehearsal import trial_folder
from voting_site.backup.index import WORK_FOLDER, Index
from voting_site.backup.key import (
    MAX_KEY_BYTES,
    backup_key,
    dry_run_passed,
    format_key,
    record_dry_run,
)
from voting_site.backup.old_site import OldSite
from voting_site.backup.other_files import OtherFiles
from voting_site.backup.unpacking import change_settings, is_unfinished, unpacked, verify_restorable
from voting_site.command.sharing.creation import as_first_server, shared_site
from voting_site.command.sharing.databases import verify_empty_databases
from voting_site.configuration import FILE
from voting_site.management.terminal_progress import showing_progress
from voting_site.standby.supervisor_lock import is_served

if TYPE_CHECKING:
    from voting_site.backup.restoring import Restoration

_SetUp = Callable[[Path], AbstractContextManager[None]]


@dataclass(frozen=True)
class RestoreOptions:
    """The options of `restore`. With `service`, the backup becomes a shared site."""

    spare: Path | None
    service: str
    assume_latest: tuple[str, ...]
    accept_loss: bool


def _command(*words: object) -> str:
    return shlex.join(["evote-site", *map(str, words)])


def _verify_user(site: Path) -> None:
    """Refuse root in another user's site, which could not read the key and the lock that root creates."""
    owned = site / FILE if is_file(site / FILE) else site
    if not os.geteuid() and exists(owned) and (owner := owned.stat().st_uid):
        raise BackupError(f"Run this as the owner of {site}, not as root: sudo -u '#{owner}' evote-site ...")


def print_key(site: Path) -> None:
    """Print the key alone, so that it can be piped into a password manager."""
    if not is_file(site / FILE):
        raise BackupError(f"{site} is not a site: it has no {FILE}.")
    _verify_user(site)
    click.echo(format_key(backup_key(site)))


def write_backup(site: Path, file: Path, *, restoring: bool = False) -> None:
    """Back up the site that Django is set up for; fail if an election could not be copied."""
    from django.conf import settings

    from voting_site.backup.spare import attach_spares
    from voting_site.backup.writing import back_up

    verify_outside_record(file)
    _verify_user(site)
    problems = attach_spares()  # first, since the backup must name each election's subfolder
    with showing_progress("Backing up"):
        made = back_up(file)
    click.echo(
        f"Wrote {made.file} ({made.size / 1e6:.1f} MB). Elections: {made.elections}. Ballots: {made.ballots}."
    )
    if not (settings.SPARE or shared_site(site)):
        click.echo(
            "SPARE is not set: if this machine is lost, this file cannot safely restore a vote under way."
        )
    if not dry_run_passed(site):
        click.echo(f"Keep its key away from this machine: {_command('backup-key', site)}")
        click.echo(f"Then test both: {_command('restore', made.file, site, '--dry-run')}")
    if problems and not restoring:
        raise BackupError("\n".join([*problems, *made.problems]))
    for problem in problems:
        click.echo(problem)
    if made.problems:
        raise BackupError("\n".join(made.problems))


def _ask_key(backup: IO[bytes]) -> bytes:
    read_header(backup)  # first, so that nobody fetches the key for the wrong file
    if sys.stdin.isatty():
        return parse_key(click.prompt("Backup key", hide_input=True))
    try:
        typed = decode_text(sys.stdin.buffer.read(MAX_KEY_BYTES))
    except ValueError:
        typed = ""
    return parse_key(typed.strip().partition("\n")[0])


def _introduce(index: Index) -> None:
    click.echo(f"Backup of {index.site}, made {datetime.fromtimestamp(index.time, UTC):%Y-%m-%d %H:%M} UTC.")


def _old_site(site: Path, index: Index, options: RestoreOptions, *, is_rehearsal: bool = False) -> OldSite:
    keeps_databases = not (options.service or index.is_shared)
    return OldSite(site, index, options.spare, is_rehearsal, keeps_databases, options.assume_latest)


def _restoration(old: OldSite, options: RestoreOptions) -> Restoration:
    """Return the steps that a restore and its dry run share. Django must be set up."""
    from voting_site.backup.restoring import Restoration
    from voting_site.backup.shared_restoring import SharedRestoration

    return (SharedRestoration if options.service else Restoration)(
        old.site, old.index, options.spare, click.echo, old, options.accept_loss
    )


def restore_site(file: Path, site: Path, set_up: _SetUp, options: RestoreOptions) -> None:
    """Restore a backup, say what becomes of each election, and back up again.

    Spec: BAK-17, BAK-30, SRV-31
    """
    spare, service = options.spare, options.service
    _verify_user(site)
    verify_restorable(site)
    if spare and is_served(SharedFolder(spare)):
        raise BackupError(
            f"The site in {spare} is still running, and two copies would split a vote. Stop both of its servers "
            "first or, to test the backup, add --dry-run."
        )
    if not shared_site(site) and service:
        verify_empty_databases(service)
    with open_plain(file) as backup, ExitStack() as django:
        key, old = _ask_key(backup), partial(_old_site, site, options=options)
        others = OtherFiles(file, key, _beside(site) if service else site / WORK_FOLDER)
        with unpacked(backup, key, site, lambda found: others.replace_damaged(old(found)), service) as index:
            _introduce(index)
            old(index).verify_stopped()
            if service:
                django.enter_context(as_first_server(site, service))
            django.enter_context(set_up(site))
            restoration = _restoration(old(index), options)
            restoration.load_databases()
            restoration.verify_latest(others)
            restoration.resume_elections()
            record_dry_run(site, key)
        click.echo(f"\nThe site is restored. Start it with: {_command('serve', site)}")
        if service:
            click.echo(f"Then add its standby: {_command('share', site, 'FILE')}")
        try:
            write_backup(
                site, file.with_name(f"restored-{datetime.now(UTC):%Y%m%d-%H%M%S}{SUFFIX}"), restoring=True
            )
        except EvoteError as error:
            again = _command("backup", site, "FILE")
            raise BackupError(f"{error}\nThe old file cannot serve a second time, so run: {again}") from None
    restoration.verify_votes_continue("The site is restored, but not every vote.")


def _beside(site: Path) -> Path | None:
    parent = site.resolve().parent
    return parent if os.access(parent, os.W_OK) else None


def _trial_parent(site: Path) -> Path | None:
    """Keep a dry run's secrets on the site's disk, but outside a shared folder, whose databases it would use."""
    if shared := shared_site(site):
        return _beside(shared.root)
    return site if is_file(site / FILE) else None


def try_backup(file: Path, site: Path, set_up: _SetUp, options: RestoreOptions) -> None:
    """Restore a backup into a temporary folder on SQLite, and say what a real restore would do.

    Spec: BAK-19
    """
    _verify_user(site)
    is_site = is_file(site / FILE) and not is_unfinished(site)
    if not is_site:
        verify_restorable(site)
    if options.service:
        verify_empty_databases(options.service)
    if is_site and shared_site(site) and not options.spare:  # its folder stands in for the standby's
        options = replace(options, spare=site, accept_loss=True)
    with open_plain(file) as backup, trial_folder(_trial_parent(site)) as trial:
        key, old = _ask_key(backup), partial(_old_site, trial, options=options, is_rehearsal=is_site)
        others = OtherFiles(file, key, trial / WORK_FOLDER)
        with unpacked(backup, key, trial, lambda found: others.replace_damaged(old(found))) as index:
            _introduce(index)
            change_settings(trial, {"SITE_POSTGRESQL": ""})
            os.environ.pop("SITE_POSTGRESQL", None)
            with set_up(trial):
                restoration = _restoration(old(index), options)
                restoration.load_databases(lambda _folder: ("", ""))
                restoration.preview_elections(others)
    restoration.verify_votes_continue("The dry run failed.")
    if is_site and not record_dry_run(site, key):
        raise BackupError(f"The site in {site} has another backup key: test one of its own backups.")
    click.echo(
        "\nThe dry run passed: the key opens this backup, and every vote could continue from it. Nothing was restored."
    )
    if is_site:
        click.echo(
            f"This test took {site} as lost. If that folder survives a failure, serve it and restore nothing: it also "
            "has the ballots cast since the backup."
        )
