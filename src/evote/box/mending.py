# SPDX-License-Identifier: GPL-3.0-or-later
"""Damaged bundles of the log are written again from the box and the record's other files; the caller sequences.

Spec: ANS-4
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from pathlib import Path

from evote.board import Entry, Kind, LogWriter
from evote.board.damage import damaged, sound_ballots, sound_entries, write_again
from evote.board.files import read_bounded
from evote.board.reader import LogReader
from evote.board.record_folder import RecordFolder
from evote.board.tiles import (
    TILE_BYTES,
    TILE_WIDTH,
    ballots_path,
    entries_path,
    pack_ballot,
    pack_entries,
    split_hashes,
    tile_path,
    tile_widths,
)
from evote.box.urn import Urn
from evote.crypto.merkle import leaf_hash
from evote.errors import VerificationError


def mend_end(log: LogWriter, urn: Urn) -> None:
    """Mend the bundles that the next entries are added to.

    Raises:
        StateError: The office does not have what one held (ANS-4).
    """
    if log.size % TILE_WIDTH:
        _mend(log, urn, log.size // TILE_WIDTH)


def mend_all(log: LogWriter, urn: Urn) -> None:
    """Mend every bundle.

    Raises:
        StateError: The office does not have what one held, or its tile of hashes is damaged (ANS-4).
    """
    for number, _ in tile_widths(log.size):
        _mend(log, urn, number)


def _mend(log: LogWriter, urn: Urn, number: int) -> None:
    width = min(TILE_WIDTH, log.size - number * TILE_WIDTH)
    tile = log.folder / tile_path(0, number, width)
    leaves = split_hashes(read_bounded(tile, TILE_BYTES))
    if len(leaves) != width:
        raise damaged(tile)
    entries = sound_entries(log.folder, number, leaves)
    if entries is None:
        try:  # the tile may be what is damaged
            LogReader(log.folder, log.signer.note_key).inclusion_proof(number * TILE_WIDTH)
        except VerificationError:
            raise damaged(tile) from None
        entries = _entries_again(log, urn, number, leaves)
    if sound_ballots(log.folder, number, entries) is None:
        path = log.folder / ballots_path(number, width)
        ballots = [
            _ballot(urn, entry.digest, path) if entry.kind == Kind.BALLOT else b"" for entry in entries
        ]
        write_again(path, b"".join(map(pack_ballot, ballots)))


def _entries_again(log: LogWriter, urn: Urn, number: int, leaves: Sequence[bytes]) -> list[Entry]:
    path, wanted = log.folder / entries_path(number, len(leaves)), set(leaves)
    possible = _possible_entries(RecordFolder(log.folder), urn)
    found = {leaf: entry for entry in possible if (leaf := leaf_hash(entry.to_bytes())) in wanted}
    if len(found) < len(wanted):
        raise damaged(path)
    write_again(path, pack_entries([found[leaf].to_bytes() for leaf in leaves]))
    return [found[leaf] for leaf in leaves]


def _possible_entries(record: RecordFolder, urn: Urn) -> Iterator[Entry]:
    yield from (Entry(Kind.BALLOT, digest) for digest in urn.store.digests())
    yield from (Entry(Kind.BALLOT, ballot.digest) for _, ballot in urn.sealed())
    for name in record.files():
        if name.endswith(".json"):
            digest = hashlib.sha256(record.bytes_of(name)).digest()
            yield from (Entry(kind, digest) for kind in Kind)


def _ballot(urn: Urn, digest: bytes, bundle: Path) -> bytes:
    stored = urn.get(digest)
    if stored is None or hashlib.sha256(stored.body).digest() != digest:
        raise damaged(bundle)
    return stored.body
