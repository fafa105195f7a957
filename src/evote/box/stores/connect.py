# SPDX-License-Identifier: GPL-3.0-or-later
"""Opening the two stores of an election.

Spec: BOX-2
"""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path

from sqlalchemy import Engine

from evote.box.stores.engines import connect, read_url, sqlite_url
from evote.box.stores.interfaces import BoxStore, RegisterStore
from evote.box.stores.locations import PLACES_FILE, Places, StoresFile
from evote.box.stores.sql_box import SqlBox
from evote.box.stores.sql_register import SqlRegister
from evote.errors import ParameterError
from evote.storage.files import is_file, read_document, write_durably


def save_places(private: Path, register: str, box: str, spare: str) -> None:
    """Save the locations of the stores; raise `ParameterError` for an unsupported URL.

    Spec: BOX-2
    """
    for url in filter(None, (register, box)):
        read_url(url)
    found = StoresFile.make(register_url=register, box_url=box, spare_folder=spare)
    write_durably(private / PLACES_FILE, found.to_bytes(), mode=0o600)


def read_places(private: Path, given: Places) -> Places:
    """Fill in missing locations from `stores.json`, or else with SQLite files in the private folder.

    Raises:
        ParameterError: A URL is not supported, or both are one database (BOX-2).
        EncodingError: `stores.json` is damaged (ENC-5).
    """
    path = private / PLACES_FILE
    if is_file(path):
        found = read_document(path, StoresFile)
        given = replace(
            given,
            register=given.register or found.register_url,
            box=given.box or found.box_url,
            spare=given.spare or found.spare_folder,
        )
    given = replace(
        given,
        register=given.register or connect(sqlite_url(private / "register.db")),
        box=given.box or connect(sqlite_url(private / "box.db")),
    )
    if (place := _database_of(given.register)) is not None and place == _database_of(given.box):
        raise ParameterError("The register and the box must be two databases.", check="BOX-2")
    return given


def _database_of(where: object) -> tuple[object, ...] | None:
    """Return a database's identity; None for an adapter, which must ensure separation itself."""
    url = where.url if isinstance(where, Engine) else read_url(where) if isinstance(where, str) else None
    if url is None:
        return None
    if url.get_backend_name() == "sqlite":
        return (Path(url.database or "").resolve(),)
    return url.host, url.port, tuple(sorted(url.query.items())), url.database


def _engine(where: str | Engine) -> Engine:
    if not isinstance(where, Engine):
        return connect(read_url(where))
    if where.echo:
        raise ParameterError("An engine that echoes its statements would log who voted how.", check="BOX-2")
    where.dispose()  # existing connections lack our settings
    return where


def open_register(where: str | Engine | RegisterStore, owner: str, *, create: bool) -> RegisterStore:
    """Open the register; an empty database is refused unless `create` is set (BOX-2)."""
    return SqlRegister(_engine(where), owner, create=create) if isinstance(where, str | Engine) else where


def open_box(where: str | Engine | BoxStore, owner: str, *, create: bool) -> BoxStore:
    """Open the box; an empty database is refused unless `create` is set (BOX-2)."""
    return SqlBox(_engine(where), owner, create=create) if isinstance(where, str | Engine) else where
