# SPDX-License-Identifier: GPL-3.0-or-later
"""The subprocess that serves a test election on the desk's machine; `local_test_site` starts it."""

import os
import socket
import sys
import threading

import django
import uvicorn
from django.conf import settings
from django.core.management import call_command

from voting_site.desk.election_folders import DeskElection
from voting_site.desk.laptop.local_test_site import READY
from voting_site.desk.roll import voter_import


def _serve(descriptor: int) -> None:
    """Load a test election's voter accounts and serve the voting site on an inherited listening socket."""
    # Standard input closes when the desk ends, however it ends.
    threading.Thread(target=lambda: (sys.stdin.read(), os._exit(0)), daemon=True).start()
    django.setup()
    call_command("migrate", verbosity=0, skip_checks=True)
    from voting_site.asgi import application
    from voting_site.office.account_import import sync_accounts

    sync_accounts(voter_import.accounts_of(DeskElection(settings.ELECTIONS[0])), partial=False, complete=True)
    print(end=READY, flush=True)
    config = uvicorn.Config(application, http="h11", ws="none", access_log=False, log_level="error")
    uvicorn.Server(config).run([socket.socket(fileno=descriptor)])


if __name__ == "__main__":
    _serve(int(sys.argv[1]))
