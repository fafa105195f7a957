# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the four databases of a shared site, before it is created or joined.

Spec: SRV-30, SRV-36
"""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Final

from click import ClickException

from evote.cli.terminal.i18n import translated
from evote.office.box.stores.postgresql_probe import probe_shared_databases

_DATABASES: Final = ("site", "register", "box", "files")
_QUERY: Final = """
    SELECT EXISTS (SELECT FROM pg_tables WHERE schemaname NOT IN ('pg_catalog', 'information_schema')),
           has_database_privilege(current_database(), 'CREATE') AND NOT pg_is_in_recovery(),
           current_database(), pg_postmaster_start_time()
"""


def verify_empty_databases(prefix: str) -> None:
    """Refuse unless the services `PREFIX_site` and so on are four different, empty, writable databases.

    They must also pass `verify_requirements`.
    """
    import psycopg

    if not re.fullmatch(r"[A-Za-z0-9_.-]{1,50}", prefix):
        raise ClickException(
            translated(
                "--postgresql takes what the names of four services in ~/.pg_service.conf begin with: evote "
                "for evote_site, evote_register, evote_box and evote_files."
            )
        )
    seen: dict[tuple[object, ...], str] = {}
    for service in (f"{prefix}_{name}" for name in _DATABASES):
        try:
            with psycopg.connect(service=service, connect_timeout=10) as connection:
                ((has_tables, is_writable, *identity),) = connection.execute(_QUERY)
        except psycopg.Error as error:
            raise ClickException(
                translated(
                    "The service {service}: {error}", service=service, error=" ".join(str(error).split())
                )
            ) from None
        if has_tables:
            raise ClickException(
                translated(
                    "The database of the service {service} is not empty, and was left alone. Name four empty ones "
                    "or, to add a server to their site, use: evote-site serve SITE --join FILE",
                    service=service,
                )
            )
        if not is_writable:
            raise ClickException(
                translated(
                    "The service {service} must connect to the primary, as the database's owner.",
                    service=service,
                )
            )
        if (other := seen.setdefault(tuple(identity), service)) != service:
            raise ClickException(
                translated(
                    "The services {other} and {service} must name different databases.",
                    other=other,
                    service=service,
                )
            )
    verify_requirements({name: f"service={prefix}_{name}" for name in _DATABASES})


def verify_requirements(databases: Mapping[str, str]) -> None:
    """Refuse unless PostgreSQL is set up as the manual demands, as seen through these connection strings."""
    if problems := probe_shared_databases(databases).problems:
        listed = "".join(f"\n- {sentence}" for sentence in problems)
        raise ClickException(
            translated(
                "Correct this, then repeat the command (see docs/standby.md):{listed}",
                listed=listed,
            )
        )
