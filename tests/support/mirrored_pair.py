# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers' copies of one shared folder, in this process."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import closing, contextmanager
from dataclasses import dataclass
from pathlib import Path

import pytest

from evote.standby import Mirror, SharedFolder
from evote.storage.mirror.lookup_cache import forget_lookups
from evote.storage.mirror.names import is_mirrored
from support.postgres import Cluster
from support.shared_folders import fresh_databases, sql, take_over


def contents(root: Path) -> dict[str, tuple[int, bytes | None]]:
    """Return the mode and bytes of all that is mirrored in a folder."""
    return {
        name: (path.stat().st_mode, None if path.is_dir() else path.read_bytes())
        for path in root.rglob("*")
        if is_mirrored(name := str(path.relative_to(root)), is_folder=path.is_dir())
    }


@dataclass
class Pair:
    """The active server's folder and mirror, and the standby's."""

    a: Path
    b: Path
    active: Mirror
    standby: Mirror

    def sql(self, statement: str) -> list[tuple]:
        """Run a statement in the mirror's database."""
        return sql(SharedFolder(self.a), "files", statement)

    def assert_identical(self) -> None:
        """Let the standby catch up, and compare both disks with the database."""
        self.standby.catch_up()
        assert contents(self.a) == contents(self.b)
        assert self.active.differences() == self.standby.differences() == []
        assert self.active.is_complete
        assert self.standby.is_complete


@contextmanager
def mirrored_pair(folder: Path, databases: dict[str, str]) -> Iterator[Pair]:
    """Share `folder/a`, with whatever it holds, and join `folder/b` to it."""
    first = SharedFolder.create(folder / "a", databases)
    second = SharedFolder.create(folder / "b", databases, first.site_key())
    sql(first, "files", "DROP TABLE IF EXISTS head, history, files, chunks, servers, reports, losses")
    with closing(Mirror(first.root)) as active, closing(Mirror(second.root)) as standby:
        active.upload()
        take_over(first)
        active.replace_delivery_key()
        standby.replace_delivery_key()
        yield Pair(first.root, second.root, active, standby)
    forget_lookups()


@pytest.fixture(scope="module")
def databases(postgres: Cluster) -> dict[str, str]:
    """Four databases for a module's tests."""
    return fresh_databases(postgres)


@pytest.fixture
def pair(tmp_path: Path, databases: dict[str, str]) -> Iterator[Pair]:
    """Two empty copies."""
    with mirrored_pair(tmp_path, databases) as made:
        yield made
