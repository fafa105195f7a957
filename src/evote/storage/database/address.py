# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the address of a database. It may hold a password, so no parser's error is passed on.

Spec: BOX-2, BBD-11
"""

from __future__ import annotations

import re
from typing import Final

import sqlalchemy as sa

DRIVERS: Final = {"sqlite": "pysqlite", "postgresql": "psycopg", "mysql": "pymysql"}
"""The one driver of each kind of database: the deadlines and the guards of a commit depend on it."""
_SYNONYMS: Final = {"postgres": "postgresql", "mariadb": "mysql"}  # the dialect of MySQL recognises MariaDB
_POSTGRESQL_HOSTS: Final = re.compile(r"postgres[\w+]*://(?:[^:/]*(?::[^@]*)?@)?([^/?]*)")


def parse_address(address: str) -> sa.URL | None:
    """Return an address with the usual name of its kind, and that kind's driver unless it names another.

    It returns None for anything but an address of a known kind. It raises `ImportError` if it needs psycopg.
    """
    try:
        url = _parse(address)
    except (sa.exc.ArgumentError, ValueError):
        return None
    kind, _, driver = url.drivername.partition("+")
    kind = _SYNONYMS.get(kind, kind)
    if kind not in DRIVERS or "@" in (url.host or ""):  # such a host begins with the rest of a password
        return None
    return url.set(drivername=f"{kind}+{driver or DRIVERS[kind]}")


def has_usual_driver(url: sa.URL) -> bool:
    """Tell whether a parsed address names the driver that evote works with."""
    return url.get_driver_name() == DRIVERS[url.get_backend_name()]


def _parse(address: str) -> sa.URL:
    """Have libpq read a list of hosts or a socket's folder, which SQLAlchemy cannot.

    The rest is not for libpq: stored addresses have `host=NAME:PORT`, and it would take a password with a slash for a
    port, and quote it.
    """
    found = _POSTGRESQL_HOSTS.match(address)
    if not found or "@" in found[1] or not re.search("^%2[Ff]|,", found[1]):
        return sa.make_url(address)
    import psycopg

    try:
        hosts = psycopg.conninfo.conninfo_to_dict(f"postgresql://{found[1]}")
    except psycopg.Error:
        raise ValueError from None
    url = sa.make_url(address[: found.start(1)] + address[found.end(1) :])
    if not re.fullmatch("[0-9,]*", str(hosts.get("port", ""))):
        raise ValueError
    return url.set(query={**{name: str(value) for name, value in hosts.items()}, **url.query})
