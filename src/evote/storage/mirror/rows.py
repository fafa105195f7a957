# SPDX-License-Identifier: GPL-3.0-or-later
"""The mirror's tables, and the encryption of their rows.

`head` has the latest version, and in `erased` the last one that removed a secret; `history` has every version. An
`entry` of `files` is a `Row` as JSON. `servers`, `reports` and `losses` have each server's public delivery key, its
status, and its heartbeat with any report of a loss.

An encrypted value is a 12-byte nonce, then ChaCha20-Poly1305 with `_context` as associated data. Chunks are encrypted
under a content key that is new for each write, and all other values under the site key. Old rows survive in the
write-ahead log, so a secret's content key is encrypted to short-lived delivery keys: the site key cannot recover it.

Spec: SRV-2, SRV-6
"""

from __future__ import annotations

import json
import os
import secrets
from collections.abc import Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import asdict, dataclass, field, replace
from hashlib import sha256
from pathlib import Path
from typing import Any, Final, Literal, NamedTuple

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.crypto.password_encryption import decrypt_with_key, encrypt_with_key
from evote.errors import CouldNotCheck, StateError
from evote.storage.mirror.names import is_guessable, is_valid

_CHUNK_BYTES: Final = 1 << 20
_PADDING_BYTES: Final = 4096
_DELIVERY_SECONDS: Final = 3600
_TABLES: Final = (
    (
        "head (one boolean PRIMARY KEY DEFAULT true CHECK (one), version bigint NOT NULL, id text NOT NULL,"
        " erased bigint NOT NULL DEFAULT 0)"
    ),
    "history (version bigint PRIMARY KEY, id text NOT NULL)",
    "files (name bytea PRIMARY KEY, version bigint NOT NULL, entry bytea NOT NULL)",
    "chunks (name bytea, number integer, content bytea NOT NULL, PRIMARY KEY (name, number))",
    "servers (id text PRIMARY KEY, content bytea NOT NULL)",
    "reports (id text PRIMARY KEY, content bytea NOT NULL)",  # apart, because writers lock `servers`
)
ServerTable = Literal["servers", "reports", "losses"]


class Head(NamedTuple):
    """A version of the folder. Its id is random, since a database that loses commits issues a number twice."""

    version: int
    id: str

    def next(self) -> Head:
        """Return a new version to follow this one."""
        return Head(self.version + 1, secrets.token_hex(16))


@dataclass(frozen=True, slots=True)
class Row:
    """A decrypted row of `files`. Bytes are in hexadecimal.

    Attributes:
        key: The key of the chunks; for a secret, the sender's public key instead.
        deliveries: For a secret, the key of the chunks, encrypted to each delivery key.
    """

    name: str
    kind: Literal["file", "folder", "deleted"]
    mode: int = 0
    is_secret: bool = False
    version: int = 0
    digest: str = ""
    chunks: int = 0
    key: str = field(default="", repr=False)
    deliveries: dict[str, str] = field(default_factory=dict)

    def content_key(self, delivery_keys: Iterable[EncryptionKey]) -> bytes | None:
        """Return the key of the chunks, or None for a secret that was not delivered to these keys."""
        if not self.is_secret:
            return bytes.fromhex(self.key)
        for own in delivery_keys:
            if sealed := self.deliveries.get(own.public.hex()):
                context = _context("delivery", self.name, self.version)
                return own.decrypt(bytes.fromhex(self.key), bytes.fromhex(sealed), context, own.public)
        return None


def _context(*parts: str | int) -> bytes:
    return framed_digest("evote/v1/mirror", tuple(os.fsencode(str(part)) for part in parts))


def _decrypt(key: bytes, sealed: bytes, *context: str | int) -> bytes:
    try:
        return decrypt_with_key(key, sealed, _context(*context))
    except StateError:
        raise _altered() from None


def _altered() -> CouldNotCheck:
    return CouldNotCheck(
        "A row of the shared folder's database was altered, or belongs to another site.", check="SRV-2"
    )


def _parse(entry: bytes) -> Row:
    """Read a decrypted row. Even with the site key, nobody may write outside the mirrored names."""
    with suppress(ValueError, TypeError):
        row = Row(**json.loads(entry))
        if row.kind in ("file", "folder", "deleted") and is_valid(row.name, is_folder=row.kind != "file"):
            return row
    raise _altered()


class Tables:
    """The mirror's tables, through a psycopg connection."""

    def __init__(self, connection: Any, site_key: bytes) -> None:
        self._connection, self._site_key = connection, site_key

    def _run(self, statement: str, *values: object) -> Any:
        return self._connection.execute(statement, values or None, binary=True)

    def create(self, first: Head) -> None:
        """Create the tables, unless they exist."""
        for table in _TABLES:
            self._run(f"CREATE TABLE IF NOT EXISTS {table}")
        self._run("CREATE INDEX IF NOT EXISTS files_by_version ON files (version)")
        self._run("INSERT INTO head (version, id) VALUES (%s, %s) ON CONFLICT DO NOTHING", *first)
        self._run("INSERT INTO history VALUES (%s, %s) ON CONFLICT DO NOTHING", *first)
        self.create_losses()

    def create_losses(self) -> None:
        """Create the table of SRV-37, which the databases of earlier releases lack."""
        self._run(
            "CREATE TABLE IF NOT EXISTS losses (id text PRIMARY KEY, content bytea NOT NULL, heartbeat bigint NOT NULL)"
        )

    def begin_snapshot(self) -> None:
        """Make all of this transaction's queries see the same state."""
        self._run("SET TRANSACTION ISOLATION LEVEL REPEATABLE READ")

    def head(self, *, wait: bool = False) -> Head:
        """Return the latest version; with `wait`, after any commit that is under way."""
        query = "SELECT version, id FROM head FOR SHARE" if wait else "SELECT version, id FROM head"
        return Head(*self._run(query).fetchone())

    def knows(self, head: Head) -> bool:
        """Tell whether a version was committed."""
        return bool(self._run("SELECT 1 FROM history WHERE version = %s AND id = %s", *head).fetchone())

    def write_wal_marker(self) -> None:
        """Make the commit wait until the database's standby has everything that was read."""
        self._run("SELECT pg_logical_emit_message(true, 'evote', '')::text")

    def advance(self, old: Head, new: Head) -> bool:
        """Begin a new version; return False unless `old` is the latest."""
        # A writer that is cut off must not block the others until TCP gives up.
        self._run("SET LOCAL idle_in_transaction_session_timeout = '15s'")
        if not self._run("UPDATE head SET version = %s, id = %s WHERE id = %s", *new, old.id).rowcount:
            return False
        self._run("INSERT INTO history VALUES (%s, %s)", *new)
        return True

    def note_erasure(self) -> None:
        """Record that this version removes a secret."""
        self._run("UPDATE head SET erased = version")

    def last_erasure(self) -> int:
        """Return the latest version that removed a secret."""
        return int(self._run("SELECT erased FROM head").fetchone()[0])

    def _rows(self, condition: str, *values: object) -> list[Row]:
        query = f"SELECT name, version, entry FROM files WHERE {condition} ORDER BY name"  # noqa: S608 - our own text
        return [
            _parse(_decrypt(self._site_key, entry, "files", os.fsdecode(name), version))
            for name, version, entry in self._run(query, *values)
        ]

    def newer_than(self, version: int) -> list[Row]:
        """Return the rows written after a version, each folder before its contents."""
        return self._rows("version > %s", version)

    def named(self, names: Iterable[str]) -> dict[str, Row]:
        """Return the rows of those of these names that exist."""
        rows = self._rows("name = ANY(%s)", [os.fsencode(name) for name in names])
        return {row.name: row for row in rows if row.kind != "deleted"}

    def tree(self, name: str) -> dict[str, Row]:
        """Return the rows of what exists at a name or below it."""
        top = os.fsencode(name)
        rows = self._rows("name = %s OR (name > %s AND name < %s)", top, top + b"/", top + b"0")
        return {row.name: row for row in rows if row.kind != "deleted"}

    def put(self, row: Row, source: Path | None = None, recipients: Sequence[bytes] = ()) -> None:
        """Write a row; for a file, with the contents of `source`."""
        name = os.fsencode(row.name)
        self._run("DELETE FROM chunks WHERE name = %s", name)
        if source and row.kind == "file":
            row = self._put_chunks(row, source, recipients)
        context = _context("files", row.name, row.version)
        self._run(
            "INSERT INTO files VALUES (%s, %s, %s)"
            " ON CONFLICT (name) DO UPDATE SET version = excluded.version, entry = excluded.entry",
            name,
            row.version,
            encrypt_with_key(self._site_key, json.dumps(asdict(row)).encode(), context),
        )

    def _put_chunks(self, row: Row, source: Path, recipients: Sequence[bytes]) -> Row:
        key, digest, count = secrets.token_bytes(32), sha256(), 0
        with source.open("rb") as file:
            while chunk := file.read(_CHUNK_BYTES):
                digest.update(chunk)
                if row.is_secret:  # growth would give the length of a voter's id
                    chunk += b"\x80" + bytes(-(len(chunk) + 1) % _PADDING_BYTES)
                sealed = encrypt_with_key(key, chunk, _context("chunks", count))
                self._run("INSERT INTO chunks VALUES (%s, %s, %s)", os.fsencode(row.name), count, sealed)
                count += 1
        row = replace(row, chunks=count, digest="" if is_guessable(row.name) else digest.hexdigest())
        if not row.is_secret:
            return replace(row, key=key.hex())
        sender, context = EncryptionKey(secrets.token_bytes(32)), _context("delivery", row.name, row.version)
        deliveries = {
            public.hex(): sender.encrypt(public, key, context, public).hex() for public in recipients
        }
        return replace(row, key=sender.public.hex(), deliveries=deliveries)

    def contents(self, row: Row, key: bytes) -> Iterator[bytes]:
        """Yield a file's contents, one chunk at a time."""
        for number in range(row.chunks):
            query = "SELECT content FROM chunks WHERE name = %s AND number = %s"
            (sealed,) = self._run(query, os.fsencode(row.name), number).fetchone() or (b"",)
            chunk = _decrypt(key, sealed, "chunks", number)
            yield chunk.rstrip(b"\0")[:-1] if row.is_secret else chunk

    def _now(self) -> float:
        return float(self._run("SELECT extract(epoch FROM clock_timestamp())").fetchone()[0])

    def announce(self, table: ServerTable, server: str, **values: object) -> None:
        """Replace a server's row. The time is encrypted with it, so that an old row cannot pass for a new one."""
        self._run(
            f"INSERT INTO {table} VALUES (%s, %s) ON CONFLICT (id) DO UPDATE SET content = excluded.content",  # noqa: S608
            server,
            self._dated_content(table, server, values),
        )

    def announce_heartbeat(self, server: str, heartbeat: int, report: str) -> None:
        """Replace a server's row of `losses`. A statement that the network has delayed cannot lower the heartbeat."""
        self._run(
            "INSERT INTO losses VALUES (%s, %s, %s) ON CONFLICT (id) DO UPDATE"
            " SET content = excluded.content, heartbeat = excluded.heartbeat"
            " WHERE losses.heartbeat <= excluded.heartbeat",
            server,
            self._dated_content("losses", server, {"heartbeat": heartbeat, "report": report}),
            heartbeat,
        )

    def _dated_content(self, table: ServerTable, server: str, values: dict[str, object]) -> bytes:
        content = json.dumps({**values, "time": self._now()}).encode()
        return encrypt_with_key(self._site_key, content, _context(table, server))

    def announced(self, table: ServerTable, *, lock: bool = False) -> dict[str, dict[str, Any]]:
        """Return each server's row, with its `age` in seconds."""
        query = f"SELECT id, content FROM {table} ORDER BY id{' FOR SHARE' if lock else ''}"  # noqa: S608
        found = {}
        for server, content in self._run(query):
            with suppress(
                CouldNotCheck
            ):  # a server of a former site, started by mistake, must not stop this one
                found[server] = json.loads(_decrypt(self._site_key, content, table, server))
        now = self._now()
        return {server: {**values, "age": max(0.0, now - values["time"])} for server, values in found.items()}

    def delivery_keys(self, *, lock: bool) -> dict[str, bytes]:
        """Return the recent public delivery keys, by server; with `lock`, none changes until the commit."""
        found = self.announced("servers", lock=lock).items()
        return {server: bytes.fromhex(row["key"]) for server, row in found if row["age"] < _DELIVERY_SECONDS}

    def forget(self, server: str) -> None:
        """Remove a server's rows."""
        self.withdraw_delivery_key(server)
        self._run("DELETE FROM reports WHERE id = %s", server)

    def withdraw_delivery_key(self, server: str) -> None:
        """Have no more secrets sent to a server."""
        self._run("DELETE FROM servers WHERE id = %s", server)
