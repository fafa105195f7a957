# SPDX-License-Identifier: GPL-3.0-or-later
"""Accounts and sessions in PostgreSQL: a service of `pg_service.conf`, with a standby if it names several hosts."""

from __future__ import annotations

import os
from typing import Any

from psycopg import pq

from evote.box.stores.postgresql import TIMEOUT_OPTIONS, pool_size


def database_of(service: str) -> dict[str, Any]:
    """Return Django's settings of the database."""
    return {
        "ENGINE": "django.db.backends.postgresql",
        "CONN_HEALTH_CHECKS": True,  # a standby may have taken over
        "OPTIONS": {
            **TIMEOUT_OPTIONS,
            **_settings_of(service),
            "service": service,
            "pool": {"min_size": 1, "max_size": pool_size(), "timeout": 60},
        },
    }


def _settings_of(service: str) -> dict[str, str]:
    """Return the timeouts that a service names, and its hosts and ports: psycopg goes on to the next by them."""
    before = os.environ.get("PGSERVICE")
    os.environ["PGSERVICE"] = service
    try:
        found = {one.keyword.decode(): one.val.decode() for one in pq.Conninfo.get_defaults() if one.val}
    finally:
        del os.environ["PGSERVICE"]
        if before is not None:
            os.environ["PGSERVICE"] = before
    return {name: found[name] for name in ("host", "port", *TIMEOUT_OPTIONS) if name in found}
