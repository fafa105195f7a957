# SPDX-License-Identifier: GPL-3.0-or-later
"""Probes all the PostgreSQL databases of a site, and reports each shortcoming once.

Spec: SRV-36
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from pathlib import Path
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from evote.errors import EvoteError
from evote.office.box.stores.connect import connect, read_url
from evote.office.box.stores.database_locations import STORES_FILE, StoresFile, has_stores_file
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import read_document
from evote.storage.shared_folder import SharedFolder, require_driver

if TYPE_CHECKING:
    from evote.storage.postgresql_requirements import Shortcoming

_STORE_FUNCTIONS: Final = ("pg_logical_emit_message",)
_FENCE_FUNCTIONS: Final = (*_STORE_FUNCTIONS, "pg_terminate_backend")


class ProbeReport(NamedTuple):
    """What a probe of PostgreSQL found, in English sentences for the operator that name the databases concerned.

    Attributes:
        problems: The requirements that are not met, or could not be checked.
        advice: The recommendations that are not followed.
    """

    problems: list[str]
    advice: list[str]


class _Database(NamedTuple):
    name: str
    address: str | Mapping[str, Any]
    functions: tuple[str, ...]


def probe_shared_databases(databases: Mapping[str, str]) -> ProbeReport:
    """Probe a shared folder's databases, given as libpq connection strings by name. They may still be empty."""
    return _probe([_Database(name, conninfo, _FENCE_FUNCTIONS) for name, conninfo in databases.items()])


def probe_own_databases(elections: Iterable[Path], site: str = "") -> ProbeReport:
    """Probe the databases of a single server. If none is in PostgreSQL, this needs no driver.

    Args:
        elections: Folders whose register and box are probed, unless those are SQLite files.
        site: The libpq connection string of the front end's own database, if it has one.
    """
    databases, unreadable = [_Database("site", site, ())] if site else [], []
    for folder in elections:
        try:
            databases += _stores_of(folder)
        except EvoteError as error:  # reported as "could not be checked"
            unreadable.append(f"The databases of {folder.name} could not be checked: {error}")
    report = _probe(databases)
    return ProbeReport([*unreadable, *report.problems], report.advice)


def election_shortcomings(folder: Path) -> dict[str, list[str]]:
    """Return the unmet requirements of one election's register and box, as sentences by `Shortcoming.kind`."""
    if shared := SharedFolder.find(folder):
        databases = [_Database(name, shared.conninfo(name), _FENCE_FUNCTIONS) for name in ("register", "box")]
    else:
        databases = list(_stores_of(folder))
    found: dict[str, list[str]] = {}
    for shortcoming, sentence in _shortcomings(databases):
        if not shortcoming.is_advice:
            found.setdefault(shortcoming.kind, []).append(sentence)
    return found


def _stores_of(folder: Path) -> Iterator[_Database]:
    private = ElectionFolder(folder).private
    if not has_stores_file(private):
        return
    for name, text in read_document(private / STORES_FILE, StoresFile).urls().items():
        if (url := read_url(text)).get_backend_name() == "postgresql":
            _, options = connect(url).dialect.create_connect_args(url)  # it makes no connection
            yield _Database(f"{name} of {folder.name}", options, _STORE_FUNCTIONS)


def _probe(databases: list[_Database]) -> ProbeReport:
    report = ProbeReport([], [])
    for shortcoming, sentence in _shortcomings(databases):
        (report.advice if shortcoming.is_advice else report.problems).append(sentence)
    return report


def _shortcomings(databases: list[_Database]) -> Iterator[tuple[Shortcoming, str]]:
    """Yield each shortcoming once, with a sentence that names the databases that have it."""
    if not databases:
        return
    require_driver()
    from evote.storage.postgresql_requirements import shortcomings

    concerned: dict[Shortcoming, list[str]] = {}
    for database in databases:
        for shortcoming in shortcomings(database.address, database.functions):
            concerned.setdefault(shortcoming, []).append(database.name)
    for shortcoming, names in concerned.items():
        yield shortcoming, f"PostgreSQL ({', '.join(names)}): {shortcoming.sentence}"
