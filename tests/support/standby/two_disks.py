# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers of a site over one plain PostgreSQL, and the comparison of their disks."""

from __future__ import annotations

import re
from contextlib import closing, suppress
from hashlib import sha256
from pathlib import Path
from types import SimpleNamespace

from evote.standby import Mirror
from support.postgres import Cluster
from support.shared_folders import fresh_databases
from support.standby.balancer import Balancer
from support.standby.sandbox import Sandbox
from support.standby.site import Site

# Not the product's list, so that a name which is wrongly added there makes a difference here.
_OWN = re.compile(
    r"\.server(/.*)?|settings\.toml|backups?\.\w+|.*[./]lock|.*/ballots\.most"
    r"|Caddyfile|nginx\.conf|evote-site\.service"
)
_WITHIN_A_SESSION = 300


def two_servers(sandbox: Sandbox, cluster: Cluster) -> Site:
    """Return a site that is set up, with `a` active. This process can reach its databases too."""
    services = (f"[evote_{name}] {address} " for name, address in fresh_databases(cluster).items())
    file = sandbox.write("pg_service.conf", "".join(services).replace(" ", "\n"))
    site = Site(sandbox, Balancer(sandbox), SimpleNamespace(service_file=file))
    site.serve_pair()
    return site


def stay_signed_in_until(site: Site, moment: int) -> None:
    while site.now() < moment:
        site.desk.go()
        site.move_clock_to(min(moment, site.now() + _WITHIN_A_SESSION))
    site.desk.go()


def _contents(root: Path) -> set[tuple[str, int, bytes]]:
    return {
        (name, path.stat().st_mode, sha256(path.read_bytes()).digest() if path.is_file() else b"")
        for path in root.rglob("*")
        if not _OWN.fullmatch(name := path.relative_to(root).as_posix())
    }


def differences(site: Site) -> set[str]:
    """Return the names of the files and folders whose presence, mode or contents differ between the disks."""
    while True:
        with suppress(FileNotFoundError):  # a server is at work
            return {name for name, *_ in _contents(site.folder("a")) ^ _contents(site.folder("b"))}


def _catch_up(site: Site, name: str) -> int:
    with closing(Mirror(site.folder(name))) as mirror:
        return mirror.catch_up()


def wait_for_equal_disks(site: Site) -> None:
    """Fail as soon as the disks differ although both have the latest version and no file is being written."""

    def are_equal() -> bool:
        version, _ = _catch_up(site, "b"), _catch_up(site, "a")
        found = differences(site)
        lasting = {name for name in found if not name.endswith((".tmp", ".part"))}
        assert not lasting or _catch_up(site, "a") != version, sorted(found)
        return not found

    site.sandbox.wait_until(are_equal)
