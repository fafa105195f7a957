# SPDX-License-Identifier: GPL-3.0-or-later
"""Gives the site that runs in the test's process a database on PostgreSQL."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import patch

import pytest
from django.db import connection, connections

from support.postgres import Cluster, Servers


def create_service(servers: Servers, folder: Path, monkeypatch: pytest.MonkeyPatch) -> Cluster:
    """Start a server with an empty database, and name it as the service `site`."""
    cluster = servers.new("site")
    cluster.sql("CREATE ROLE site LOGIN PASSWORD 'its own'")
    cluster.sql("CREATE DATABASE site OWNER site")
    (services := folder / "services").write_text(
        f"[site]\nhost={cluster.address}\nport={cluster.port}\nuser=site\npassword=its own\ndbname=site\n"
    )
    monkeypatch.setenv("PGSERVICEFILE", str(services))
    return cluster


@contextmanager
def using_service() -> Iterator[None]:
    """Point Django at that database."""
    from voting_site.postgresql_settings import database_settings

    connections.close_all()
    sqlite = connections["default"]
    with patch.dict(connections.settings["default"], database_settings("site"), NAME="site"):
        del connections["default"]
        try:
            yield
        finally:
            connection.close()
            connection.close_pool()
            connections["default"] = sqlite
