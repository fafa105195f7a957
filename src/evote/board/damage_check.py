# SPDX-License-Identifier: GPL-3.0-or-later
"""Detecting and repairing damage to the office's own record files, by comparing them with its signed log.

Spec: ANS-4
"""

from __future__ import annotations

import hashlib
from collections.abc import Sequence
from contextlib import suppress
from typing import Final

from evote.board.ballot_bundles import read_ballots
from evote.board.record_folder import ElectionFolder
from evote.crypto.merkle import leaf_hash
from evote.errors import REFUSALS, StateError, WrongFile
from evote.notices import notice
from evote.phrases import printable
from evote.record.log_entry import Entry
from evote.record.log_tiles import (
    MAX_BALLOT_BUNDLE_BYTES,
    MAX_ENTRY_BUNDLE_BYTES,
    ballots_path,
    entries_path,
    pack_ballot,
    pack_entries,
    unpack_entries,
)
from evote.storage.files import read_bounded, write_durably
from evote.storage.location import Location

EVIDENCE: Final = "evidence"
"""Folder under `private` that keeps the contents of damaged files."""


def damaged_file_error(path: Location) -> StateError:
    """Return the StateError for a record file that is damaged or missing (ANS-4)."""
    name = printable(path)
    return StateError(
        "{path} is damaged or missing, so nothing can be added; replace it with a good copy.",
        path=name,
        check="ANS-4",
        subject=name,
    )


def restore_signed_file(record: Location, name: str, data: bytes) -> None:
    """Rewrite a record file with the bytes that the log signed and tell the user; keep altered bytes as evidence."""
    path, found = record / name, b""
    with suppress(WrongFile):
        found = read_bounded(path, MAX_BALLOT_BUNDLE_BYTES)
    if found == data:
        return
    if not data.startswith(found):
        kept = f"{name.replace('/', '-')}.{hashlib.sha256(found).hexdigest()[:8]}"
        write_durably(ElectionFolder(record.parent).private / EVIDENCE / kept, found, mode=0o600)
    write_durably(path, data)
    notice(
        "{path} was damaged or missing; it has been rewritten to match the signed log.", path=printable(path)
    )


def read_intact_entries(folder: Location, number: int, leaves: Sequence[bytes]) -> list[Entry] | None:
    """Return the entries of a bundle file; None if it is missing or they do not have these leaf hashes."""
    with suppress(*REFUSALS):
        data = read_bounded(folder / entries_path(number, len(leaves)), MAX_ENTRY_BUNDLE_BYTES)
        lines = unpack_entries(data, len(leaves))
        if list(map(leaf_hash, lines)) == list(leaves):
            return list(map(Entry.from_bytes, lines))
    return None


def read_intact_ballots(folder: Location, number: int, entries: Sequence[Entry]) -> list[bytes] | None:
    """Return the ballots of a bundle file; None if it is missing or they do not match these entries."""
    digests = [entry.ballot_digest for entry in entries]
    with suppress(*REFUSALS):
        return list(read_ballots(folder, number, len(entries), 0, digests))
    return None


def read_intact_bundles(folder: Location, number: int, leaves: Sequence[bytes]) -> tuple[bytes, bytes]:
    """Return the bytes of an entry bundle and its ballot bundle; raise StateError if either is damaged (ANS-4)."""
    if (entries := read_intact_entries(folder, number, leaves)) is None:
        raise damaged_file_error(folder / entries_path(number, len(leaves)))
    if (ballots := read_intact_ballots(folder, number, entries)) is None:
        raise damaged_file_error(folder / ballots_path(number, len(leaves)))
    return pack_entries([entry.to_bytes() for entry in entries]), b"".join(map(pack_ballot, ballots))
