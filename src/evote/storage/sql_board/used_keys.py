# SPDX-License-Identifier: GPL-3.0-or-later
"""The election keys that a database has had. They outlast their boards: trustees would not count a second election.

Spec: RMT-22
"""

from __future__ import annotations

from evote._core.record.keys import KEY_ALREADY_USED, KeyRecord, modulus_name
from evote.errors import StateError
from evote.storage.sql_board.database import Database
from evote.storage.sql_board.table import SqlTable


def owner_of(database: Database, keys: KeyRecord) -> str:
    """Return the origin of the board that has used a key, or ""."""
    table = SqlTable(database, "", "keys")
    # Release 0.6.0 named a key after its record.
    return (table.get(modulus_name(keys)) or table.get(keys.digest().hex(), b"")).decode()


def claim_key(database: Database, keys: KeyRecord, origin: str) -> None:
    """List a key as this board's, in the caller's transaction. Of two at once, the primary key stops one."""
    owner = owner_of(database, keys)
    if not owner:
        SqlTable(database, "", "keys").insert(modulus_name(keys), origin.encode())
    elif owner != origin:
        raise StateError(KEY_ALREADY_USED, check="RMT-22")
