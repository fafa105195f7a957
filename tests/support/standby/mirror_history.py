# SPDX-License-Identifier: GPL-3.0-or-later
"""Every row that the mirror ever wrote, as somebody has it who keeps the write-ahead log and steals the site key."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator, Sequence

from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote.standby import SharedFolder
from evote.storage.mirror.rows import Row, _decrypt
from support.shared_folders import sql

_KEEP = """
CREATE TABLE old_{table} AS SELECT 0::bigint AS written, * FROM {table};
CREATE FUNCTION keep_{table}() RETURNS trigger LANGUAGE plpgsql AS
  'BEGIN INSERT INTO old_{table} SELECT txid_current(), NEW.*; RETURN NULL; END';
CREATE TRIGGER keep AFTER INSERT OR UPDATE ON {table} FOR EACH ROW EXECUTE FUNCTION keep_{table}();
"""
_VERSIONS = """
SELECT name, version, entry,
  ARRAY(SELECT content FROM old_chunks c WHERE (c.written, c.name) = (f.written, f.name) ORDER BY number)
FROM old_files f ORDER BY version
"""


class MirrorHistory:
    """Triggers copy the rows from now on, which is simpler than parsing the log."""

    def __init__(self, folder: SharedFolder) -> None:
        self._folder = folder
        for table in ("chunks", "files"):
            sql(folder, "files", _KEEP.format(table=table))

    def versions(self, delivery_keys: Sequence[EncryptionKey]) -> Iterator[tuple[Row, bytes, bytes | None]]:
        """Yield each file's row, the row's plain bytes, and its padded contents if these keys open them."""
        site_key = self._folder.site_key()
        for name, version, entry, chunks in sql(self._folder, "files", _VERSIONS):
            plain = _decrypt(site_key, entry, "files", os.fsdecode(name), version)
            if (row := Row(**json.loads(plain))).kind == "file":
                assert len(chunks) == row.chunks
                key = row.content_key(delivery_keys)
                opened = (_decrypt(key, chunk, "chunks", number) for number, chunk in enumerate(chunks))
                yield row, plain, key and b"".join(opened)
