# SPDX-License-Identifier: GPL-3.0-or-later
"""Giving each election in a shared folder a schema for its register and its box.

Spec: SRV-17
"""

from __future__ import annotations

import re
import secrets
from typing import Final

from evote.errors import CouldNotCheck, ParameterError
from evote.office.box.stores.database_locations import (
    STORES_FILE,
    StoreLocations,
    StoresFile,
    database_owner_id,
    has_database_owner,
    has_stores_file,
)
from evote.phrases import printable
from evote.storage.election.file_repair import damaged_file_error
from evote.storage.file_location_type import Location
from evote.storage.files import hold_lock, read_document, write_durably
from evote.storage.shared_folder import SharedFolder

_SCHEMA_URL: Final = re.compile(r"schema:(election_[0-9a-f]{32})")


def shared_schema(private: Location) -> str:
    """Return the name of an election's schema in the shared databases, or "" if it has none."""
    if (
        not has_stores_file(private)
        or (found := read_document(private / STORES_FILE, StoresFile)).version != 2
    ):
        return ""
    if found.register_url != found.box_url or not (match := _SCHEMA_URL.fullmatch(found.box_url)):
        raise damaged_file_error(private / STORES_FILE)
    return match[1]


def has_own_databases(private: Location) -> bool:
    """Tell whether an operator has to delete an election's databases by hand; give its private folder."""
    if not has_stores_file(private) or shared_schema(private):
        return False
    stores = read_document(private / STORES_FILE, StoresFile)
    return not stores.schemas or set(stores.schemas) != set(stores.urls())


def assign_schema(private: Location) -> None:
    """Choose an election's schema, unless it has one. The schema is created when the stores are first opened."""
    with hold_lock(private / "stores.lock"):
        if not shared_schema(private):
            url = f"schema:election_{secrets.token_hex(16)}"
            stores = StoresFile.make(version=2, register_url=url, box_url=url, spare_folder="")
            write_durably(private / STORES_FILE, stores.to_bytes(), mode=0o600)


def other_stores_refused() -> ParameterError:
    """Return the error for databases or a spare folder that nothing would fence."""
    return ParameterError(
        "An election in a shared folder uses the shared databases, and has no recovery folder.",
        check="SRV-17",
    )


def shared_locations(private: Location, given: StoreLocations) -> StoreLocations | None:
    """Return where an election in a shared folder has its stores, choosing a schema for a new one; otherwise None."""
    folder = SharedFolder.find(private)
    if folder:
        folder.term()
        if given != StoreLocations():
            raise other_stores_refused()
        if not has_database_owner(private):
            assign_schema(private)
    schema = shared_schema(private)
    if bool(folder) != bool(schema):
        raise CouldNotCheck(
            "Could not open {folder}: it was copied into or out of a shared folder, without its register and box. "
            "Move it with a backup instead.",
            folder=printable(private.parent),
            check="SRV-17",
        )
    return StoreLocations(shared=(folder, schema)) if folder else None


def prepare_shared_stores(private: Location) -> None:
    """If a new election is in a shared folder, mark it at once, so that earlier releases never give it SQLite files."""
    if SharedFolder.find(private):
        assign_schema(private)
        database_owner_id(private, create=True)
