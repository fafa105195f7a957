# SPDX-License-Identifier: GPL-3.0-or-later
"""A real PgBouncer on loopback, in front of a test's own PostgreSQL server."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterable, Iterator
from contextlib import contextmanager

import pytest
from psycopg.conninfo import conninfo_to_dict

from support.ports import reserved_port
from support.postgres import Cluster, Servers, end_with_the_tests
from support.waiting import DEADLINE, wait_until


@contextmanager
def pgbouncer(servers: Servers, cluster: Cluster, conninfos: Iterable[str], **settings: str) -> Iterator[int]:
    """Run one for the roles of these connection strings, and give its port."""
    if not (program := shutil.which("pgbouncer", path=f"{os.environ['PATH']}:/usr/sbin")):
        is_required = os.environ.get("CI") or os.environ.get("EVOTE_REQUIRE_BROWSER")
        (pytest.fail if is_required else pytest.skip)("NO PGBOUNCER: on Debian, apt-get install pgbouncer")
    port = reserved_port()
    folder = servers.make_folder(f"pgbouncer-{port}")
    users, configuration, log = folder / "users", folder / "pgbouncer.ini", folder / "log"
    users.write_text(
        "".join(f'"{one["user"]}" "{one["password"]}"\n' for one in map(conninfo_to_dict, conninfos))
    )
    settings |= {"listen_addr": "127.0.0.1", "listen_port": str(port), "unix_socket_dir": ""}
    settings |= {"auth_type": "scram-sha-256", "auth_file": str(users)}
    configuration.write_text(
        f"[databases]\n* = host={cluster.address} port={cluster.port}\n[pgbouncer]\n"
        + "".join(f"{name} = {value}\n" for name, value in settings.items())
    )
    for file in (users, configuration):
        file.chmod(0o644)  # it refuses root, as PostgreSQL does
    with log.open("wb") as output:
        process = subprocess.Popen(
            **servers.command(program, configuration),
            stdout=output,
            stderr=output,
            preexec_fn=end_with_the_tests,  # noqa: PLW1509 - one system call
        )
    try:
        wait_until(lambda: "process up" in log.read_text(), log.read_text)
        yield port
    finally:
        process.kill()
        process.wait(DEADLINE)
