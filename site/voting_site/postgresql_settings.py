# SPDX-License-Identifier: GPL-3.0-or-later
"""Django database settings for PostgreSQL, from a service of `pg_service.conf` that may list a standby."""

from __future__ import annotations

import os
from typing import Any

from psycopg import pq

from evote.box.stores import POSTGRESQL_TIMEOUTS, postgresql_pool_size
from evote.standby import SharedFolder, fenced_connection_class


def database_settings(service: str | SharedFolder) -> dict[str, Any]:
    """Return Django's `DATABASES` entry for a PostgreSQL service or a shared folder, with a connection pool."""
    if isinstance(service, SharedFolder):
        # The class has the address, so that a connection made without the pool fails instead of missing the fence.
        return _pooled({"service": "evote-fenced-only"}, connection_class=fenced_connection_class(service))
    return _pooled({**POSTGRESQL_TIMEOUTS, **_service_options(service), "service": service})


def _pooled(options: dict[str, Any], **pool: Any) -> dict[str, Any]:
    return {
        "ENGINE": "django.db.backends.postgresql",
        "CONN_HEALTH_CHECKS": True,  # a standby may have taken over
        "OPTIONS": {
            **options,
            "pool": {
                **pool,
                "min_size": 1,
                "max_size": postgresql_pool_size(),
                "timeout": 60,
                # Start afresh instead of doubling the pause, which would double the length of a failover.
                "reconnect_timeout": 3,
                "reconnect_failed": lambda pool: pool.check(),
            },
        },
    }


def _service_options(service: str) -> dict[str, str]:
    """Return the hosts, ports and timeouts of a PostgreSQL service in `pg_service.conf`.

    psycopg needs them explicitly in order to try the next host.
    """
    before = os.environ.get("PGSERVICE")
    os.environ["PGSERVICE"] = service
    try:
        found = {text.keyword.decode(): text.val.decode() for text in pq.Conninfo.get_defaults() if text.val}
    finally:
        del os.environ["PGSERVICE"]
        if before is not None:
            os.environ["PGSERVICE"] = before
    return {name: found[name] for name in ("host", "port", *POSTGRESQL_TIMEOUTS) if name in found}
