# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the schema that holds an election's tables, in a PostgreSQL database that an operator chose.

Spec: BOX-2
"""

from __future__ import annotations

from hashlib import sha256
from typing import Final

import sqlalchemy as sa

from evote.office.box.stores.database_locations import OWN_SCHEMAS_PREFIX

_FACTS: Final = sa.text(
    """SELECT to_regnamespace(:own) IS NOT NULL AS has_own,
        EXISTS (SELECT FROM pg_namespace WHERE nspname = :other AND pg_get_userbyid(nspowner) = current_user)
            AS has_other,
        has_table_privilege(to_regclass('evote_store'), 'SELECT') AS may_read_default,
        has_database_privilege(current_database(), 'CREATE') AS may_create"""
)


def schema_name(kind: str, owner: str) -> str:
    """Return the name of the schema for an election's "register" or "box"; `owner` identifies its folder."""
    return f"{kind}_{owner}"


def schema_lock(schema: str) -> int:
    """Return the advisory lock of a schema's election. It is even, so that the next number is the election's too."""
    return int.from_bytes(sha256(schema.encode()).digest()[:7]) * 2


def find_schema(connection: sa.Connection, kind: str, owner: str) -> str:
    """Return the schema of an election's store, which may not exist yet; "" for the connection's default schema.

    A database's first election gets the default schema, where operators' own SQL has always found it, unless it prefers
    its own. A role that cannot create a schema has no other.
    """
    own, other = schema_name(kind, owner), schema_name("box" if kind == "register" else "register", owner)
    facts = connection.execute(_FACTS, {"own": own, "other": other}).one()
    if facts.has_own:
        return own
    if facts.has_other:  # the two URLs were swapped, and the caller will refuse the store that it finds there
        return other
    if facts.may_read_default and owner in connection.scalars(sa.text("SELECT owner FROM evote_store")).all():
        return ""
    is_default_free = facts.may_read_default is None  # there is no such table
    if not facts.may_create or (is_default_free and not owner.startswith(OWN_SCHEMAS_PREFIX)):
        return ""
    return own
