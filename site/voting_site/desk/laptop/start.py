# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site desk`: serve the desk on this machine's loopback address, and open it in the browser."""

from __future__ import annotations

import os
import resource
import secrets
import socket
import threading
import webbrowser
from pathlib import Path
from typing import Any

import django
import uvicorn
from a2wsgi import WSGIMiddleware
from django.core.wsgi import get_wsgi_application
from django.utils.translation import gettext as _
from django.utils.translation import override
from starlette.routing import Mount, Router
from starlette.staticfiles import StaticFiles

from evote.languages import language_of_locale
from evote.storage.files import make_folder, remove_tree, try_lock, write_durably
from voting_site.asset_digests import FOLDERS
from voting_site.desk.laptop.middleware import Door, new_entry

_LEFTOVERS = ("passing", "rehearsing", "arriving", "discarded", "site")


def environment(folder: Path, sticks: Path | None, home: str) -> dict[str, str]:
    """Return what the laptop's settings read; `home` is the path below which the pages lie."""
    return {
        "DJANGO_SETTINGS_MODULE": "voting_site.desk.laptop.settings",
        "EVOTE_DESK": str(folder),
        "EVOTE_DESK_PATH": home,
        "EVOTE_STICKS": str(sticks.absolute()) if sticks else "",
    }


def application(host: str, home: str, entry: Path) -> Door:
    """Return the desk's pages and files behind their `Door`, which describes the arguments."""
    pages: Any = WSGIMiddleware(get_wsgi_application())  # type: ignore[arg-type]
    routes = [Mount("/static/site", StaticFiles(directory=FOLDERS["site"])), Mount(home, pages)]
    return Door(Router(routes), host, home, entry)


def run(folder: Path, sticks: Path | None, *, browse: bool) -> None:
    """Serve a folder's desk until Ctrl-C. If it is served already, only open it again."""
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # a core file would hold the key
    own, home = folder / ".desk", f"/{secrets.token_hex(12)}"
    make_folder(folder, mode=0o700)
    make_folder(own, mode=0o700)
    os.environ |= environment(folder, sticks, home)
    django.setup(set_prefix=False)
    with try_lock(own / "lock") as alone, override(language_of_locale()):
        if not alone:
            _open((own / "host").read_text(encoding="ascii"), own, browse=browse)
            return
        for leftover in (own / name for name in _LEFTOVERS if (own / name).exists()):
            remove_tree(leftover)
        listening = socket.create_server(("127.0.0.1", 0))
        host = f"127.0.0.1:{listening.getsockname()[1]}"
        write_durably(own / "host", host.encode())
        door = application(host, home, own / "entry")
        print(
            _(
                "Your elections are kept in %(folder)s. Leave this window open while you work. "
                "To come back, run the same command again."
            )
            % {"folder": folder}
        )
        _open(host, own, browse=browse)
        config = uvicorn.Config(
            door,
            ws="none",
            lifespan="off",
            proxy_headers=False,
            access_log=False,
            log_level="critical",
            timeout_graceful_shutdown=2,
        )
        uvicorn.Server(config).run([listening])


def _open(host: str, own: Path, *, browse: bool) -> None:
    address = f"http://{host}{new_entry(own / 'entry')}"
    print(
        _("If no page opens, copy this address into your browser. It works once:"),
        address,
        sep="\n",
        flush=True,
    )
    if browse:  # some browsers return only when they are closed
        threading.Thread(target=webbrowser.open, args=(address,)).start()
