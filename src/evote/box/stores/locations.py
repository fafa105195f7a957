# SPDX-License-Identifier: GPL-3.0-or-later
"""The locations of an election's two stores.

Spec: BOX-2
"""

from __future__ import annotations

import re
import secrets
from dataclasses import dataclass
from typing import TYPE_CHECKING, Annotated, Final, Literal

from evote.board.damage_check import damaged_file_error
from evote.board.record_folder import ElectionFolder
from evote.box.stores.interfaces import BoxStore, RegisterStore
from evote.box.stores.network_disk_check import warn_if_remote
from evote.encoding import Document, Field
from evote.errors import StateError
from evote.phrases import printable
from evote.storage.files import exists, is_file, is_folder, read_bounded, write_durably
from evote.storage.location import Location
from evote.storage.permissions import protect

if TYPE_CHECKING:  # commands that open no database need not load SQLAlchemy
    from sqlalchemy import Engine

STORES_FILE: Final = "stores.json"
_OWNER_FILE: Final = "place"
_MAX_URL: Final = 2000


class StoresFile(Document):
    """`private/stores.json`: the locations of register and box, if not the default SQLite files; secret."""

    type: Literal["evote/stores"] = "evote/stores"
    version: Literal[1] = 1
    register_url: Annotated[str, Field(max_length=_MAX_URL)]
    box_url: Annotated[str, Field(max_length=_MAX_URL)]
    spare_folder: Annotated[str, Field(max_length=_MAX_URL)]


@dataclass(frozen=True, slots=True)
class StoreLocations:
    """The locations of the register and the ballot store; secret if a URL contains a password.

    Attributes:
        register: Database URL, an engine for this database alone, or an adapter; "" for the configured one.
        box: The same for the ballots.
        spare: A folder on another disk for a second copy of the slot key; "" for none.
    """

    register: str | Engine | RegisterStore = ""
    box: str | Engine | BoxStore = ""
    spare: str = ""


def has_stores_file(private: Location) -> bool:
    """Tell whether the election has a `stores.json`."""
    return is_file(private / STORES_FILE)


def private_folder(directory: Location) -> Location:
    """Return the office's private folder, restricted to its owner.

    Raises `StateError` if there is none, as for a record, a trustee's copy or a mistyped path (BOX-12).

    Spec: ANS-5
    """
    private = ElectionFolder(directory).private
    if not is_folder(private):
        raise StateError(
            "{directory} is not the office's election folder: it has no private/. Nothing was written.",
            directory=printable(directory),
            check="BOX-12",
        )
    protect(private)
    warn_if_remote(private)
    return private


def database_owner_id(private: Location, *, create: bool) -> str:
    """Return the identifier that ties the databases to this election; it is created with them."""
    path = private / _OWNER_FILE
    if not exists(path):
        if not create:
            raise StateError(
                "private/{file} is missing; restore it.", file=_OWNER_FILE, check="BOX-2", subject=_OWNER_FILE
            )
        write_durably(path, secrets.token_hex(16).encode(), mode=0o600)
    if not re.fullmatch(rb"[0-9a-f]{32}", mark := read_bounded(path, 64)):
        raise damaged_file_error(path)
    return mark.decode()
