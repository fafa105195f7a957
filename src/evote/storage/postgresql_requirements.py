# SPDX-License-Identifier: GPL-3.0-or-later
"""What evote requires of a PostgreSQL database, and the probe that tests it. The probe changes no data.

This module needs psycopg, so others import it only when they connect.

Spec: SRV-36
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from contextlib import closing
from typing import Any, Final, Literal, NamedTuple

import psycopg
from psycopg.conninfo import conninfo_to_dict

from evote.storage.postgresql_failover import DURABLE_SETTINGS, HAS_OWN_STORAGE, note_answer
from evote.storage.shared_connections import SharedConnection, primary_options

_TIMEOUT: Final = 10  # seconds
_OLDEST_VERSION: Final = 14
_SESSION_ROUNDS: Final = 5
_LOSES: Final = "a crash can lose or damage confirmed data"
_LOGS: Final = "its log can link voters to ballots"


class Shortcoming(NamedTuple):
    """An unmet requirement, with its remedy. One that is only advice stops nothing."""

    sentence: str
    is_advice: bool = False
    kind: Literal["setting", "pooler", "unchecked"] = "setting"


class _Setting(NamedTuple):
    allowed: tuple[str, ...]  # the first is the one to recommend
    risk: str
    is_advice: bool = False


_SETTINGS: Final = {
    **dict.fromkeys(DURABLE_SETTINGS, _Setting(("on",), _LOSES)),
    "synchronous_commit": _Setting(("on", "remote_apply"), _LOSES),
    "log_statement": _Setting(("none",), _LOGS),
    "log_min_duration_statement": _Setting(("-1",), _LOGS),
    "log_min_duration_sample": _Setting(("-1",), _LOGS),
    "log_transaction_sample_rate": _Setting(("0",), _LOGS),
    "log_duration": _Setting(("off",), _LOGS),
    "log_error_verbosity": _Setting(("terse",), _LOGS),
    "log_min_error_statement": _Setting(("panic",), _LOGS),
    "log_parameter_max_length": _Setting(("0",), _LOGS),
    "log_parameter_max_length_on_error": _Setting(("0",), _LOGS),
    # These two exist only where their extension is loaded.
    "auto_explain.log_min_duration": _Setting(("-1",), _LOGS),
    "pgaudit.log": _Setting(("none", ""), _LOGS),
    "track_commit_timestamp": _Setting(("off",), "it records when each voter voted and each ballot arrived"),
    # Old segments link nothing without the slot key, and a managed service may not offer this setting.
    "wal_recycle": _Setting(("off",), "old write-ahead log segments stay on the disk", is_advice=True),
}
_CALLS: Final = {
    # Outside a transaction, this message does not wait for a standby that is away.
    "pg_logical_emit_message": "SELECT pg_logical_emit_message(false, 'evote', '')",
    # The privilege is checked although no row matches.
    "pg_terminate_backend": "SELECT pg_terminate_backend(pid) FROM pg_locks WHERE pid < 0",
}


def shortcomings(address: str | Mapping[str, Any], functions: Iterable[str]) -> Iterator[Shortcoming]:
    """Yield what a database lacks, and last, if the probe could not finish, that it could not be checked.

    Args:
        address: A libpq connection string, or its options; secret if it holds a password.
        functions: The names of those that the role must be allowed to call.
    """
    try:
        with closing(_connect(address)) as connection:
            yield from _setting_shortcomings(connection)
            for function in functions:
                yield from _function_shortcomings(connection, function)
            with closing(_connect(address)) as other:
                if not _have_own_sessions(connection, other):
                    yield Shortcoming(
                        "a pooler shares sessions between connections, so locks do not keep writers apart; "
                        "set its pool_mode to session, or connect directly.",
                        kind="pooler",
                    )
    except psycopg.Error as error:
        reason = " ".join(str(error).split()).rstrip(".")
        yield Shortcoming(f"could not be checked ({reason}).", kind="unchecked")


def _connect(address: str | Mapping[str, Any]) -> SharedConnection:
    options = primary_options(conninfo_to_dict(address) if isinstance(address, str) else address)
    # A prepared statement would fail behind the very pooler that is to be named.
    connection = SharedConnection.connect(autocommit=True, prepare_threshold=None, **options)
    note_answer(connection)
    connection.timeout = _TIMEOUT
    return connection


def _setting_shortcomings(connection: SharedConnection) -> Iterator[Shortcoming]:
    """Read the settings in this role's own session, since a role or a database can override the server's."""
    if (version := connection.info.server_version // 10_000) < _OLDEST_VERSION:
        yield Shortcoming(f"version {version} is too old; upgrade to {_OLDEST_VERSION} or later.")
    query = "SELECT name, setting FROM pg_settings WHERE name = ANY(%s) ORDER BY name"
    ((has_own_storage,),) = connection.execute(HAS_OWN_STORAGE)
    names = [name for name in _SETTINGS if not (has_own_storage and name in DURABLE_SETTINGS)]
    for name, value in connection.execute(query, [names]).fetchall():
        setting = _SETTINGS[name]
        if value.lower() not in setting.allowed:
            sentence = f"{name} is {value}, so {setting.risk}; set it to {setting.allowed[0]}."
            yield Shortcoming(sentence, setting.is_advice)


def _function_shortcomings(connection: SharedConnection, function: str) -> Iterator[Shortcoming]:
    try:
        connection.execute(_CALLS[function])
    except psycopg.errors.InsufficientPrivilege:
        yield Shortcoming(
            f"the role may not call {function}, which evote needs; grant it EXECUTE on that function, "
            "in its own database."
        )


def _have_own_sessions(first: SharedConnection, second: SharedConnection) -> bool:
    """Tell whether each of two connections keeps one server process to itself.

    A pooler in transaction mode gives both the process that was last free, or else each process in turn. Asking
    each connection twice in a row shows both, also if the pool has exactly two.
    """
    processes: dict[SharedConnection, set[int]] = {first: set(), second: set()}
    for connection in (first, first, second, second) * _SESSION_ROUNDS:
        ((process,),) = connection.execute("SELECT pg_backend_pid()")
        processes[connection].add(process)
    return len(processes[first]) == len(processes[second]) == 1 and processes[first] != processes[second]
