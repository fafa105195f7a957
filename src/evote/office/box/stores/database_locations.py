# SPDX-License-Identifier: GPL-3.0-or-later
"""The locations of an election's two stores, and checks of the private folder that holds them by default.

In PostgreSQL, an election uses the connection's default schema if its tables are already there, if its role cannot
create a schema, or if no other election is there and it is not a vote of `Elections`.

Spec: BOX-2, BOX-12
"""

from __future__ import annotations

import re
import secrets
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Field
from evote.errors import StateError
from evote.storage.election.file_repair import damaged_file_error
from evote.storage.file_location_type import Location
from evote.storage.files import exists, is_file, read_bounded, write_durably
from evote.storage.shared_folder import SharedFolder

if TYPE_CHECKING:  # commands that open no database need not load SQLAlchemy
    from sqlalchemy import Engine

STORES_FILE: Final = "stores.json"
"""The file in `private/` that holds the databases' URLs; absent if they are SQLite files."""
_OWNER_FILE: Final = "place"
_OWN_SCHEMAS_FILE: Final = "own-schemas"
OWN_SCHEMAS_PREFIX: Final = "s"
"""Begins the identifier of an election that wants schemas of its own even in empty databases."""
_MAX_URL: Final = 2000


class StoresFile(Document):
    """`private/stores.json`: the secret locations of the voter register and ballot store, if not the default files."""

    type: Literal["evote/stores"] = "evote/stores"
    version: Literal[1, 2, 3] = 1  # 2 names a schema of the shared databases (SRV-17); 3 has `schemas`
    register_url: Annotated[str, Field(max_length=_MAX_URL)]
    box_url: Annotated[str, Field(max_length=_MAX_URL)]
    spare_folder: Annotated[str, Field(max_length=_MAX_URL)]
    # The stores that have a schema of their own in PostgreSQL, which is dropped with the election.
    schemas: Annotated[tuple[Literal["register", "box"], ...], Field(max_length=2)] | None = None

    def urls(self) -> dict[str, str]:
        """Return the URL of "register" and of "box", each unless it is the default file."""
        return {kind: url for kind, url in (("register", self.register_url), ("box", self.box_url)) if url}


@dataclass(frozen=True, slots=True)
class StoreLocations:
    """The locations of the register and the ballot store; secret if a URL contains a password.

    Attributes:
        register: Database URL, or an engine for this database alone; "" for the configured one.
        box: The same for the ballots.
        spare: A folder on another disk for a second copy of the slot key; "" for none.
        shared: Instead of these, a shared folder and the election's schema there. The library sets it.
    """

    register: str | Engine = ""
    box: str | Engine = ""
    spare: str = ""
    shared: tuple[SharedFolder, str] | None = None


def has_stores_file(private: Location) -> bool:
    """Tell whether the election has a `stores.json`, the file that says where its databases are."""
    return is_file(private / STORES_FILE)


def has_database_owner(private: Location) -> bool:
    """Tell whether databases may have been created for this election."""
    return exists(private / _OWNER_FILE)


def prefer_own_schemas(private: Location) -> None:
    """Keep a new election out of PostgreSQL's default schema, from which its tables could never be dropped."""
    write_durably(private / _OWN_SCHEMAS_FILE, b"", mode=0o600)


def database_owner_id(private: Location, *, create: bool) -> str:
    """Return the identifier that ties the databases to this election; it is created with them."""
    path = private / _OWNER_FILE
    if not exists(path):
        if not create:
            raise StateError(
                "private/{file} is missing; restore it.", file=_OWNER_FILE, check="BOX-2", subject=_OWNER_FILE
            )
        owner = secrets.token_hex(16)
        if exists(private / _OWN_SCHEMAS_FILE):
            owner = OWN_SCHEMAS_PREFIX + owner[1:]
        write_durably(path, owner.encode(), mode=0o600)
    if not re.fullmatch(rb"[0-9a-fs][0-9a-f]{31}", mark := read_bounded(path, 64)):
        raise damaged_file_error(path)
    return mark.decode()
