# SPDX-License-Identifier: GPL-3.0-or-later
"""A site in this process whose machine can be lost, and restored with `evote-site backup` and `restore`."""

from __future__ import annotations

import shutil
import time
from contextlib import ExitStack
from pathlib import Path
from typing import Self

import httpx
import time_machine
from django.core import mail

from support.desk_client import Desk
from support.django_in_process import HOST, SECRET
from support.hosted_desk import START, Site, hosting
from support.openid_provider import ISSUER, Crooked
from support.outbox import send_due
from support.passing_time import outlast_last_pass
from support.site_commands import evote_site

_BACKUP_KEY = "5" * 64
OpenId = tuple[Crooked, httpx.Client]
"""An identity provider, and a browser at it."""


class Server:
    """Starts a site in `root/site`, with its spare folder beside it.

    Attributes:
        site: The running site; a restore replaces it.
    """

    site: Site

    def __init__(self, root: Path, openid: OpenId | None) -> None:
        self._folder, self._backup, self._running = root / "site", root / "backup", ExitStack()
        self.openid, self._settings = openid, {"SPARE": str(root / "spare")}
        if openid:
            self._settings |= {"OPENID": ISSUER, "OPENID_SECRET": "of this test"}
        for folder in (self._folder / "elections", root / "spare"):
            folder.mkdir(parents=True)
        lines = f'HOST = "{HOST}"\nDESK = "elections"\nSEND_TEXT = "none"\nSITE_DATABASE = "site.db"\nSPARE = "../spare"'
        for name, text in {"settings.toml": lines, "secret": SECRET, "backup.key": _BACKUP_KEY}.items():
            (self._folder / name).write_text(text)

    def __enter__(self) -> Self:
        self.site = self._running.enter_context(hosting(self._folder, START, **self._settings))
        return self

    def __exit__(self, *_: object) -> None:
        self._running.close()

    def tick(self) -> None:
        """Run the scheduler, and all that the sender does by the clock."""
        from voting_site.mailings.announcements import announce_restores

        self.site.tick()
        announce_restores()
        send_due()

    def overview(self, election: str) -> Desk:
        """Show the organiser an election's page, without running the scheduler."""
        desk = self.site.desk.go(f"elections/{election}/")
        if desk.path == "/office/sign-in/":
            desk.fill(username="organiser", password="chosen at the first sign-in").press("Sign in")
        return desk

    def back_up(self) -> None:
        self._backup.unlink(missing_ok=True)
        evote_site("backup", self._folder, self._backup)

    def lose_and_restore(self) -> str:
        """Return what the command said. Mail that was sent before stays in its mailboxes."""
        now, sent = time.time(), mail.outbox
        self._running.close()
        shutil.rmtree(self._folder)
        outlast_last_pass(self._folder.parent)
        with time_machine.travel(now, tick=False):
            said = evote_site("restore", self._backup, self._folder, typed=_BACKUP_KEY)
        self.site = self._running.enter_context(hosting(self._folder, now, **self._settings))
        mail.outbox[:0] = sent
        return said
