# SPDX-License-Identifier: GPL-3.0-or-later
"""Repairing damaged log files from the box and the rest of the record, under the sequencer lock.

Spec: ANS-4
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from contextlib import suppress

from evote._core.crypto.merkle import EMPTY_ROOT, leaf_hash, tree_root
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record import log_tiles, paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry, Kind, LogPhase
from evote._internal.progress import with_progress
from evote.errors import REFUSALS, EncodingError, VerificationError, WrongFile
from evote.office.box.stores.encrypted_ballot_store import SealedBallots
from evote.phrases import Phrase
from evote.storage.election.file_repair import (
    damaged_file_error,
    read_intact_ballots,
    read_intact_entries,
    repair_acts,
    restore_signed_file,
)
from evote.storage.election.log_reader import LogReader, read_checkpoint
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.log_writer_state import STATE_FILE, LogState
from evote.storage.election.operations_journal import read_chain
from evote.storage.election.record_folder import ElectionFolder, RecordFolder
from evote.storage.election.spare_folder import copy_log_head
from evote.storage.file_location_type import Location
from evote.storage.files import checkpoint_lock, exists, read_bounded, read_document, remove_file


def repair_last_bundles(log: LogWriter, ballots: SealedBallots) -> None:
    """Repair the log's last, partly filled files of entries and ballots; raise `StateError` if impossible (ANS-4)."""
    if log.size % log_tiles.TILE_WIDTH:
        _repair_bundles(log, ballots, log.size // log_tiles.TILE_WIDTH)


def repair_log(log: LogWriter, ballots: SealedBallots) -> None:
    """Repair the public log's damaged files, and the files of signed acts and journal events.

    Raises `StateError` if a file of entries or ballots cannot be recovered (ANS-4).
    """
    repair_tiles(log.folder, log.signer)
    bundles = list(log_tiles.tile_widths(log.size))
    for number, _ in with_progress(Phrase("Checking the files of the log"), bundles, len(bundles)):
        _repair_bundles(log, ballots, number)
    repair_acts(log.folder.parent)
    logged = {entry.digest for entry in log.acts()}
    with suppress(*REFUSALS):  # a damaged journal is reported at the next operation
        for event, data in read_chain(ElectionFolder(log.folder.parent).private / paths.EVENTS):
            if event.digest() in logged:
                restore_signed_file(log.folder, paths.event_path(event.number), data)


def repair_tiles(record: Location, signer: NoteSigner) -> None:
    """Rebuild the log's Merkle hash files, and a damaged or outdated checkpoint, from the log's entries.

    Nothing is changed unless the entries give the root saved in the log's state.
    """
    private = ElectionFolder(record.parent).private
    with suppress(*REFUSALS):  # there is nothing reliable to repair from
        state = read_document(private / STATE_FILE, LogState)
        root, files = _rebuild_tiles(record, state.size)
        if root != state.root or not state.size:
            return
        with checkpoint_lock(private):
            try:
                head = read_checkpoint(record / log_tiles.CHECKPOINT, signer.note_key)
            except (EncodingError, WrongFile):
                head = Checkpoint(signer.name, 0, EMPTY_ROOT)
            nodes = log_tiles.tile_nodes(state.size, files.__getitem__)
            if head.size > state.size or tree_root(head.size, nodes) != head.root:
                return  # the state file is out of date
            for name, data in files.items():
                restore_signed_file(record, name, data)
            if head.size < state.size:
                copy_log_head(private)
                remove_file(record / log_tiles.CHECKPOINT)
                note = Checkpoint(signer.name, state.size, state.root).sign(signer)
                restore_signed_file(record, log_tiles.CHECKPOINT, note)


def _rebuild_tiles(record: Location, size: int) -> tuple[bytes, dict[str, bytes]]:
    """Hash the log's entries again; return the Merkle root, and the contents of each hash file (tile) by its path."""
    edge, tiles = log_tiles.TileEdge.load(0, lambda _: b""), list[log_tiles.Tile]()
    for number, width in log_tiles.tile_widths(size):
        bundle = read_bounded(
            record / log_tiles.entries_path(number, width), log_tiles.MAX_ENTRY_BUNDLE_BYTES
        )
        for line in log_tiles.unpack_entries(bundle, width):
            tiles += edge.add(leaf_hash(line))
    return edge.root(), {tile.path: tile.data for tile in (*tiles, *edge.partial_tiles())}


def _repair_bundles(log: LogWriter, ballots: SealedBallots, number: int) -> None:
    """Rewrite one file of log entries and its file of ballots, if they do not match the log's leaf hashes."""
    width = min(log_tiles.TILE_WIDTH, log.size - number * log_tiles.TILE_WIDTH)
    tile = log.folder / log_tiles.tile_path(0, number, width)
    leaves = log_tiles.split_hashes(read_bounded(tile, log_tiles.TILE_BYTES))
    if len(leaves) != width:
        raise damaged_file_error(tile)
    entries = read_intact_entries(log.folder, number, leaves)
    if entries is None:
        try:  # the tile may be what is damaged
            LogReader(log.folder, log.signer.note_key).inclusion_proof(number * log_tiles.TILE_WIDTH)
        except VerificationError:
            raise damaged_file_error(tile) from None
        entries = _rebuild_entries(log, ballots, number, leaves)
    if read_intact_ballots(log.folder, number, entries) is None:
        path = log.folder / log_tiles.ballots_path(number, width)
        if log.phase == LogPhase.ENDED and not exists(path):
            return  # ballots are withdrawn after the archive period
        bodies = [
            _stored_ballot(ballots, entry.digest, path) if entry.kind == Kind.BALLOT else b""
            for entry in entries
        ]
        restore_signed_file(
            log.folder, log_tiles.ballots_path(number, width), b"".join(map(log_tiles.pack_ballot, bodies))
        )


def _rebuild_entries(
    log: LogWriter, ballots: SealedBallots, number: int, leaves: Sequence[bytes]
) -> list[Entry]:
    """Rewrite a damaged file of log entries by finding the entry behind each leaf hash, and return the entries."""
    name, wanted = log_tiles.entries_path(number, len(leaves)), set(leaves)
    possible = _possible_entries(RecordFolder(log.folder), ballots)
    found = {leaf: entry for entry in possible if (leaf := leaf_hash(entry.to_bytes())) in wanted}
    if len(found) < len(wanted):
        raise damaged_file_error(log.folder / name)
    entries = [found[leaf] for leaf in leaves]
    restore_signed_file(log.folder, name, log_tiles.pack_entries([entry.to_bytes() for entry in entries]))
    return entries


def _possible_entries(record: RecordFolder, ballots: SealedBallots) -> Iterator[Entry]:
    """Yield every log entry that the stored ballots and the record's documents could have produced."""
    yield from (Entry(Kind.BALLOT, digest) for digest in ballots.store.digests())
    yield from (Entry(Kind.BALLOT, ballot.digest) for _, ballot in ballots.sealed())
    for name in record.files():
        if name.endswith(".json"):
            digest = hashlib.sha256(record.bytes_of(name)).digest()
            yield from (Entry(kind, digest) for kind in Kind)


def _stored_ballot(ballots: SealedBallots, digest: bytes, bundle: Location) -> bytes:
    """Return a ballot's bytes from the box; if they are missing or altered, report the log file `bundle` as damaged."""
    stored = ballots.get(digest)
    if stored is None or hashlib.sha256(stored.body).digest() != digest:
        raise damaged_file_error(bundle)
    return stored.body
