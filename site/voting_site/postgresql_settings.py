# SPDX-License-Identifier: GPL-3.0-or-later
"""Django database settings for PostgreSQL, from a service of `pg_service.conf` that may list a standby."""

from __future__ import annotations

from typing import Any

from evote.standby import SharedFolder, fenced_connection_class
from evote.storage.database.engine import pool_size
from evote.storage.postgresql_failover import POSTGRESQL_TIMEOUTS, postgresql_service_options


def database_settings(service: str | SharedFolder) -> dict[str, Any]:
    """Return Django's `DATABASES` entry for a PostgreSQL service or a shared folder, with a connection pool."""
    if isinstance(service, SharedFolder):
        # The class has the address, so that a connection made without the pool fails instead of missing the fence.
        return _pooled({"service": "evote-fenced-only"}, connection_class=fenced_connection_class(service))
    return _pooled({**POSTGRESQL_TIMEOUTS, **postgresql_service_options(service), "service": service})


def _pooled(options: dict[str, Any], **pool: Any) -> dict[str, Any]:
    return {
        "ENGINE": "django.db.backends.postgresql",
        "CONN_HEALTH_CHECKS": True,  # a standby may have taken over
        "OPTIONS": {
            **options,
            "pool": {
                **pool,
                "min_size": 1,
                "max_size": pool_size(),
                "timeout": 60,
                # Start afresh instead of doubling the pause, which would double the length of a failover.
                "reconnect_timeout": 3,
                "reconnect_failed": lambda pool: pool.check(),
            },
        },
    }
