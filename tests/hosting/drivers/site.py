# SPDX-License-Identifier: GPL-3.0-or-later
"""Drives the voting site in this process: its desk, its voters' pages, its mail and `evote-site restore`."""

from __future__ import annotations

import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

import httpx
import time_machine
from django.core import mail

from evote.office import Exchange
from evote.web._hosting.backup.file import read_backup
from evote.web._hosting.vote_scheduler import VoteScheduler
from hosting.drivers.host import (
    BACKUP_KEY,
    GIVER,
    HOLDER,
    ORGANISER,
    PUBLISHES,
    VOTE,
    VOTERS,
    Browser,
    Host,
    Message,
    Refused,
)
from hosting.stores import Stores
from support.desk_client import Desk, server
from support.django_in_process import HOST, SECRET, messages_sent
from support.form_client import Tab
from support.hosted_desk import BUREAU, HOURS
from support.outbox import send_due
from support.site_commands import evote_site
from voting_site.configuration import FOLDER
from voting_site.serving_lock import marked_as_running

_SETTINGS = f"""
HOST = "{HOST}"
DESK = "elections"
SEND_TEXT = "none"
SITE_DATABASE = "site.db"
ALERTS_TO = "{ORGANISER}@example.org"
"""
_BACKUP_SETTINGS = 'SPARE = "../spare"\nBACKUP_TO = "../backups"\n'


class SiteHost(Host):
    def __init__(self, root: Path, *, has_backups: bool = True) -> None:
        super().__init__(root, has_backups=has_backups)
        settings = _SETTINGS + (_BACKUP_SETTINGS if has_backups else "")
        for name, text in {"settings.toml": settings, "secret": SECRET, "backup.key": BACKUP_KEY}.items():
            (self.home / name).write_text(text)

    @contextmanager
    def _serving(self) -> Iterator[None]:
        with (
            time_machine.travel(self.now, tick=False) as self._time,
            server(self.home, **{FOLDER: str(self.home)}) as self._desk,
        ):
            yield
            self._collect_mail()

    def new_scheduler(self) -> VoteScheduler:
        from voting_site.desk.hosted.scheduler import Scheduler

        return Scheduler()

    def set_time(self, now: float) -> None:
        super().set_time(now)
        self._time.move_to(now)

    def tick(self) -> None:

        from voting_site.mailings.announcements import announce_restores

        super().tick()
        if shutil.disk_usage(
            self.home
        ).free:  # the sender needs its database, and alerts must do without both
            announce_restores()
            send_due()

    def _collect_mail(self) -> None:
        messages_sent()
        while mail.outbox:
            sent = mail.outbox.pop(0)
            self.observed.messages += [Message(to.partition("@")[0], sent.body) for to in sent.recipients()]

    def messages(self, recipient: str = ORGANISER) -> list[str]:
        self._collect_mail()
        return super().messages(recipient)

    def _submit(self, vote: str, *, has_trustees: bool, stores: tuple[str, str] | None) -> None:
        desk = self._desk.begin("referendum", vote.title())
        if stores:
            desk.office.use_stores(*stores)
        desk.save({"b0-title": "Accounts", "b0-motions": "Approved?"}).save(HOURS | {"early_closing": True})
        rows = "".join(f"{voter};{name};{voter}@example.org\n" for voter, name in VOTERS.items())
        desk.read(f"Matricule;Nom;Mail\n{rows}".encode())
        key = BUREAU | {"key_holder": "laptop"} if has_trustees else {"key_holder": "server"}
        desk.choose(**key, small="publish", sign_in="link")
        office, draft = desk.office, desk.office.draft
        office.revise(draft.replace(proxy_limit=1, publication=draft.publication.replace(times=(PUBLISHES,))))
        office.add_proxy(GIVER, HOLDER)
        assert (desk.step("review/").press("Submit the election").alert, desk.name) == ("", vote)

    def exchange(self, vote: str = VOTE) -> Exchange:
        from voting_site.desk.election_folders import DeskElection

        return DeskElection(self.folder(vote)).exchange

    def _invitation(self, voter: str, vote: str) -> tuple[str, str]:
        """Return the vote's address, and the key of a voter's link."""
        return re.findall(rf"(https://\S+/{vote}/)\S*#key=(\S+)", "\n".join(self.messages(voter)))[-1]

    def visit(self, voter: str, vote: str = VOTE) -> Browser:
        address, key = self._invitation(voter, vote)
        tab = Tab(self._desk.application).visit(f"{address}sign-in/link/").fill(key=key)
        tab.http.follow_redirects = False  # which would open the ballot of a voter who has only one
        tab.press("Continue to the vote")
        election = self.exchange(vote).office.election.id.hex()[:12]
        return Browser(vote, voter, tab.http, f"{address}vote/{election}/v1")

    def page(self, path: str, vote: str = VOTE) -> httpx.Response:
        address, _key = self._invitation(HOLDER, vote)
        return Tab(self._desk.application).http.get(httpx.URL(address).join(path))

    def _restore_into(self, folder: Path, *options: str) -> str:
        newest = max(self.backup_files(), key=lambda file: file.stat().st_mtime_ns)
        with time_machine.travel(self.now, tick=False):
            try:
                return evote_site("restore", newest, folder, *options, typed=BACKUP_KEY)
            except AssertionError as error:  # its exit status
                raise Refused(error) from error

    def restore_at_once(self, *, accept_loss: bool = False) -> None:
        if accept_loss:  # the command overwrites neither a folder nor a database (BAK-16, BAK-17)
            Stores(self.folder()).drop()
            self.home.rename(self.root / "set-aside")
        self._restore_into(self.home)

    def restore_beside(self) -> None:
        # A process has one set of Django's settings, so only the lock stands for the running site.
        with self.stopped(), marked_as_running(self.home):
            self._restore_into(self.root / "beside")

    def rehearse(self) -> str:
        with self.stopped():
            return self._restore_into(self.home, "--dry-run")

    def _overview(self) -> Desk:
        desk = self._desk.go(f"elections/{VOTE}/")
        if desk.path == "/office/sign-in/":
            desk.fill(username="organiser", password="chosen at the first sign-in").press("Sign in")
        return desk

    def close_file(self) -> None:
        assert not self._overview().follow("Close the file").close_file().alert

    def close_file_without_archive(self) -> None:
        assert not self._overview().follow("Close the file").close_file_without_archive().alert

    def delete(self) -> None:
        from voting_site.desk.election_folders import DeskElection
        from voting_site.desk.hosted.backend import HostedBackend

        HostedBackend().delete(DeskElection(self.folder()))

    def decrypt(self, backup: Path) -> Iterator[tuple[str, bytes]]:
        with backup.open("rb") as file:
            yield from read_backup(file, bytes.fromhex(BACKUP_KEY))
