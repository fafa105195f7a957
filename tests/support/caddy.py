# SPDX-License-Identifier: GPL-3.0-or-later
"""A real Caddy on this machine, with the Caddyfile that the site ships and Caddy's internal certificate authority."""

from __future__ import annotations

import os
import shutil
import ssl
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from socket import create_connection

import pytest

from support.waiting import wait_until
from voting_site.serving.asset_digests import PACKAGE

# Loopback only, no port 80, and no change to this machine's trust store.
_FOR_A_TEST = "admin off\n\tdefault_bind 127.0.0.1\n\tauto_https disable_redirects\n\tskip_install_trust"


@contextmanager
def caddy(folder: Path, port: int, behind: str) -> Iterator[Path]:
    """Serve `https://localhost:<port>` before the server at `behind`; yield the authority's certificate."""
    if (program := shutil.which("caddy")) is None:
        missing = pytest.fail if "EVOTE_REQUIRE_BROWSER" in os.environ else pytest.skip
        missing("There is no Caddy here (Debian: apt-get install caddy).")
    folder.mkdir(exist_ok=True)
    shipped = (PACKAGE / "deployment" / "Caddyfile").read_text(encoding="utf-8")
    assert "admin off" in shipped
    (folder / "Caddyfile").write_text(shipped.replace("admin off", _FOR_A_TEST), encoding="utf-8")
    environment = dict.fromkeys(("HOME", "XDG_DATA_HOME", "XDG_CONFIG_HOME"), str(folder))
    environment |= {"VOTE_HOST": f"localhost:{port}", "VOTE_SITE": behind}
    authority = folder / "caddy" / "pki" / "authorities" / "local" / "root.crt"

    def answers() -> bool:
        assert server.poll() is None, (folder / "caddy.log").read_text()
        try:
            context = ssl.create_default_context(cafile=authority)
            with create_connection(("127.0.0.1", port)) as plain:
                context.wrap_socket(plain, server_hostname="localhost").close()
        except OSError:
            return False
        return True

    with (folder / "caddy.log").open("wb") as log:
        server = subprocess.Popen([program, "run"], cwd=folder, env=environment, stdout=log, stderr=log)
    try:
        wait_until(answers, "Caddy")
        yield authority
    finally:
        server.kill()
        server.wait()
