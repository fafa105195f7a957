# SPDX-License-Identifier: GPL-3.0-or-later
"""The voting site on the desk's own machine, for an election that does not count.

It runs in a process of its own, which ends with the desk. It sends nothing: its messages to voters appear on the desk.
"""

from __future__ import annotations

import json
import os
import secrets
import socket
import subprocess
import sys
import threading
from collections import deque
from collections.abc import Iterable, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Final

from django.core.mail import EmailMessage
from django.core.mail.backends.base import BaseEmailBackend
from django.utils.translation import gettext as _

from evote.errors import CouldNotCheck
from evote.languages import own_zone
from evote.storage.files import make_folder, remove_tree
from voting_site.configuration import FOLDER, NAMES
from voting_site.desk import voter_import
from voting_site.desk.elections import Dossier, desk_file

_READY: Final = "ready\n"
_MODULE: Final = "voting_site.desk.local_test_site"


class TrialSite:
    """A running site.

    Attributes:
        messages: Recipient and text of what it would have sent, the latest first; secret.
    """

    def __init__(self, dossier: Dossier) -> None:
        self.dossier, self.messages = dossier, deque[list[str]](maxlen=10)
        folder = desk_file("site")
        if folder.exists():
            remove_tree(folder)
        make_folder(folder, mode=0o700)
        with socket.create_server(("127.0.0.1", 0)) as listening:
            host = f"localhost:{listening.getsockname()[1]}"  # not the desk's name, so it gets none of its cookies
            self.url = f"http://{host}/"
            self._process = subprocess.Popen(
                [sys.executable, "-m", _MODULE, str(listening.fileno())],
                env=_environment(dossier, host, folder),
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                pass_fds=[listening.fileno()],
                text=True,
            )
        said = self._process.stdout or ()
        if _READY not in said:
            self.stop()
            raise CouldNotCheck("{text}", text=_("The voting site did not start."))
        threading.Thread(target=lambda: self._listen(said), daemon=True).start()

    def _listen(self, said: Iterable[str]) -> None:
        for line in said:
            with suppress(ValueError):
                self.messages.appendleft(json.loads(line))

    @property
    def is_running(self) -> bool:
        """Whether its process is still there."""
        return self._process.poll() is None

    def stop(self) -> None:
        """End it. A cast under way is completed or undone when the box is next used."""
        self._process.kill()
        self._process.wait()


_sites: dict[Dossier, TrialSite] = {}


def site_of(dossier: Dossier) -> TrialSite | None:
    """Return the site that serves an election, if one does."""
    found = _sites.get(dossier)
    return found if found and found.is_running else None


def start(dossier: Dossier) -> None:
    """Serve an election instead of any other."""
    stop()
    _sites[dossier] = TrialSite(dossier)


def stop(dossier: Dossier | None = None) -> None:
    """End the site, or only if it serves this election."""
    for served in [one for one in _sites if dossier in (None, one)]:
        _sites.pop(served).stop()


def _environment(dossier: Dossier, host: str, folder: Path) -> dict[str, str]:
    return {name: value for name, value in os.environ.items() if name not in (*NAMES, FOLDER)} | {
        "DJANGO_SETTINGS_MODULE": "voting_site.settings",
        "ELECTIONS": str(dossier.folder),
        "HOST": host,
        "SECRET": secrets.token_hex(32),
        "SITE_DATABASE": str(folder / "site.db"),
        "WITHOUT_TLS": "1",
        "CHECK_MINUTES": "0",
        "PROOFS_AT_ONCE": "1",
        "ORGANISER": dossier.notes.organiser,
        "NUMBER_NAME": voter_import.number_name(dossier),
        "TIME_ZONE": own_zone().key,
        "SEND_TEXT": f"{_MODULE}.to_desk",
        "EMAIL_BACKEND": f"{_MODULE}.MailToDesk",
    }


def to_desk(recipient: str, text: str) -> None:
    """Show a message on the desk instead of sending it."""
    sys.stdout.write(json.dumps([recipient, text]) + "\n")
    sys.stdout.flush()


class MailToDesk(BaseEmailBackend):
    """Shows emails on the desk, without their signature."""

    def send_messages(self, email_messages: Sequence[EmailMessage]) -> int:
        """Pass them on."""
        for mail in email_messages:
            to_desk(", ".join(mail.to), str(mail.body).partition("\n\n-- ")[0])
        return len(email_messages)


def _serve(descriptor: int) -> None:
    import django
    import uvicorn
    from django.conf import settings
    from django.core.management import call_command

    threading.Thread(target=lambda: (sys.stdin.read(), os._exit(0)), daemon=True).start()
    django.setup()
    call_command("migrate", verbosity=0, skip_checks=True)
    from voting_site.accounts.account_import import hold
    from voting_site.asgi import application

    hold(voter_import.accounts_of(Dossier(settings.ELECTIONS[0])), partial=False, complete=True)
    print(end=_READY, flush=True)
    config = uvicorn.Config(application, ws="none", access_log=False, log_level="error")
    uvicorn.Server(config).run([socket.socket(fileno=descriptor)])


if __name__ == "__main__":
    _serve(int(sys.argv[1]))
