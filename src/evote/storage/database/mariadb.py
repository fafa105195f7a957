# SPDX-License-Identifier: GPL-3.0-or-later
"""MariaDB and MySQL: the options of an address, deadlines, and the settings that keep a commit.

Spec: BBD-11
"""

from __future__ import annotations

import math
import ssl
from collections.abc import Mapping
from typing import Any, Final

import sqlalchemy as sa
from sqlalchemy.util import asbool

NOW: Final = (
    "SELECT TIMESTAMPDIFF(MICROSECOND, '1970-01-01', UTC_TIMESTAMP(6)) / 1e6"  # whatever the time zone
)
TIMELINE: Final = "@@global.server_id"  # a replica must have another than its primary
_TLS_OPTIONS: Final = ("ssl_ca", "ssl_cert", "ssl_key", "ssl_verify_cert", "ssl_verify_identity")
OPTIONS: Final = ("charset", "connect_timeout", "unix_socket", "ssl_disabled", *_TLS_OPTIONS)
"""All that an address may have. Others could undo a deadline or a transaction, or silently weaken TLS."""
_CHARSET: Final = "utf8mb4"
_CONNECT_SECONDS: Final = "10"


class BadOption(Exception):
    """An option, which is the argument, has a value that cannot be used."""


def connect_arguments(url: sa.URL, *, silent_seconds: float) -> dict[str, Any]:
    """Return the arguments for PyMySQL that replace an address's options, to all of which it would say "true".

    The address has no option twice.
    """
    options = {name: value for name, (value,) in url.normalized_query.items()}
    if options.get("charset", _CHARSET) != _CHARSET:
        raise BadOption("charset")
    seconds = options.get("connect_timeout", _CONNECT_SECONDS)
    if not (seconds.isdecimal() and 0 < int(seconds) <= 3600):
        raise BadOption("connect_timeout")
    return {
        "password": (url.password or "").encode(),  # PyMySQL would choose Latin-1, and quote what that lacks
        "charset": _CHARSET,
        "unix_socket": options.get("unix_socket"),
        "connect_timeout": int(seconds),
        "read_timeout": silent_seconds,
        "write_timeout": silent_seconds,
        "ssl_disabled": _flag(options, "ssl_disabled", default=False),
        "ssl": _tls_context(options),
    }


def _tls_context(options: Mapping[str, str]) -> ssl.SSLContext | None:
    """Return a context if any option asks for TLS. It verifies all that no option waives."""
    if options.keys().isdisjoint(_TLS_OPTIONS):
        return None
    if _flag(options, "ssl_disabled", default=False):
        raise BadOption("ssl_disabled")
    verifies = _flag(options, "ssl_verify_cert", default=True)
    verifies_name = _flag(options, "ssl_verify_identity", default=verifies)
    if not verifies and (verifies_name or "ssl_ca" in options):
        raise BadOption("ssl_verify_cert")
    try:
        context = ssl.create_default_context(cafile=options.get("ssl_ca"))
    except (OSError, ValueError):  # the address names a file that is no usable certificate
        raise BadOption("ssl_ca") from None
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT  # the certificates that MySQL makes for itself fail it
    context.check_hostname = verifies_name
    context.verify_mode = ssl.CERT_REQUIRED if verifies else ssl.CERT_NONE
    if "ssl_cert" in options or "ssl_key" in options:
        try:  # with a password, OpenSSL does not ask for one on the terminal
            context.load_cert_chain(options.get("ssl_cert", ""), options.get("ssl_key"), password="")
        except (OSError, ValueError):  # likewise, or no usable key
            raise BadOption("ssl_cert") from None
    return context


def _flag(options: Mapping[str, str], name: str, *, default: bool) -> bool:
    try:
        return asbool(options.get(name, default))
    except ValueError:
        raise BadOption(name) from None


def begin_statement(dialect: sa.Dialect, *, idle_seconds: float, lock_seconds: float) -> str:
    """Return the first statement of a transaction, which sets its deadlines."""
    # MariaDB's two prevail over its `idle_transaction_timeout`. MySQL can only end any idle connection.
    is_mariadb = getattr(dialect, "is_mariadb", False)
    idle = (
        ("idle_write_transaction_timeout", "idle_readonly_transaction_timeout")
        if is_mariadb
        else ("wait_timeout",)
    )
    limits = dict.fromkeys((*idle, "net_read_timeout", "net_write_timeout"), idle_seconds)
    limits |= dict.fromkeys(("innodb_lock_wait_timeout", "lock_wait_timeout"), lock_seconds)
    return "SET SESSION " + ", ".join(f"{name} = {math.ceil(seconds)}" for name, seconds in limits.items())


def missing_settings(connection: sa.Connection) -> list[str]:
    """Return the settings that the server needs, and lacks, to keep its commits through a power cut."""
    flush, has_log, sync = connection.exec_driver_sql(
        "SELECT @@innodb_flush_log_at_trx_commit, @@log_bin, @@sync_binlog"
    ).one()
    missing = []
    if flush not in (1, 3):
        missing.append("innodb_flush_log_at_trx_commit = 1")
    if has_log and sync != 1:  # recovery rolls back what the binary log lacks
        missing.append("sync_binlog = 1")
    return missing
