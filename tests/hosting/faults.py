# SPDX-License-Identifier: GPL-3.0-or-later
"""What happens to a server's disks and databases. A context manager repairs its fault at the end."""

from __future__ import annotations

import os
import shutil
import signal
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from hosting.drivers.host import Host
from hosting.stores import Row
from support.disk_and_clock import fill
from support.postgres import Cluster


def lose_ballot(host: Host) -> None:
    table, name, _, rows = host.stores.ballots
    host.stores.sql(f"DELETE FROM {table} WHERE {name} = (SELECT {name} FROM {table} WHERE {rows} LIMIT 1)")


def alter_ballots(host: Host) -> None:
    """No count changes, so only an integrity check can find this."""
    table, _, data, rows = host.stores.ballots
    host.stores.sql(f"UPDATE {table} SET {data} = substr({data}, 2) WHERE {rows}")


@contextmanager
def swapped_ballots(host: Host) -> Iterator[None]:
    """Two rows hold each other's contents, so no count changes."""
    table, name, data, rows = host.stores.ballots

    def swap() -> None:
        first, second = host.stores.sql(
            f"SELECT {name}, {data} FROM {table} WHERE {rows} ORDER BY {name} LIMIT 2"
        )
        for one, other in ((first, second), (second, first)):
            host.stores.sql(f"UPDATE {table} SET {data} = ? WHERE {name} = ?", other[1], one[0])

    swap()
    yield
    swap()


def lose_machine(host: Host) -> None:
    """Leave only the spare and the backups of a stopped host."""
    host.stores.drop()
    shutil.rmtree(host.home)


@contextmanager
def replaced(file: Path | Row, data: bytes) -> Iterator[None]:
    original = file.read_bytes()
    file.write_bytes(data)
    yield
    file.write_bytes(original)


@contextmanager
def unmounted(folder: Path) -> Iterator[None]:
    away = folder.rename(folder.with_suffix(".away"))
    folder.mkdir()
    yield
    folder.rmdir()  # it fails if anything was written to the empty mount point
    away.rename(folder)


def resize(disk: Path, size: int) -> None:
    subprocess.run(["mount", "-o", f"remount,size={size}", disk], check=True)


@contextmanager
def filled(disk: Path) -> Iterator[None]:
    usage = shutil.disk_usage(disk)
    resize(disk, usage.used + (1 << 16))
    fill(disk / "filler", 0)
    try:
        yield
    finally:
        resize(disk, usage.total)


@contextmanager
def stopped(cluster: Cluster) -> Iterator[None]:
    cluster.stop()
    try:
        yield
    finally:
        cluster.start()


@contextmanager
def frozen(cluster: Cluster) -> Iterator[None]:
    processes = [cluster.process.pid, *(pid for (pid,) in cluster.sql("SELECT pid FROM pg_stat_activity"))]

    def send(number: signal.Signals) -> None:
        for process in processes:
            with suppress(ProcessLookupError):
                os.kill(process, number)

    send(signal.SIGSTOP)
    try:
        yield
    finally:
        send(signal.SIGCONT)
