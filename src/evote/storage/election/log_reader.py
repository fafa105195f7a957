# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading and verifying an untrusted append-only log, one bundle of entries at a time.

Spec: BRD
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import LiteralString

from evote._core.crypto.merkle import (
    EMPTY_ROOT,
    NodeSource,
    leaf_hash,
    tree_consistency,
    tree_inclusion,
    tree_root,
    verify_consistency,
    verify_inclusion,
)
from evote._core.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry, Kind, LogPhase, phase_after
from evote._core.record.log_tiles import (
    CHECKPOINT,
    LOG_FOLDERS,
    MAX_ENTRY_BUNDLE_BYTES,
    TILE_BYTES,
    TILE_WIDTH,
    Tile,
    TileEdge,
    count_paths,
    entries_path,
    is_log_path,
    is_tile_path,
    log_paths,
    tile_nodes,
    tile_widths,
    unpack_entries,
    width_at,
)
from evote._core.record.signed_acts import BallotsHead
from evote._internal.progress import reporting_pass
from evote.errors import BoardInconsistency, EncodingError, ParameterError, WrongFile, concerning
from evote.phrases import Phrase, printable
from evote.storage.election.ballot_bundle_reader import read_ballots
from evote.storage.file_location_type import Location, LocationLike, RecordSource, as_location, name_below
from evote.storage.files import FolderEntry, exists, is_file, is_folder, is_link, read_bounded, walk_files


@dataclass(frozen=True, slots=True)
class LogItem:
    """A log entry with its index and, if it is a ballot's entry, the ballot's bytes."""

    index: int
    entry: Entry
    ballot: bytes = field(repr=False)


@dataclass(frozen=True, slots=True)
class Bundle:
    """The consecutive log entries that are stored in one file.

    Attributes:
        width: How many entries the file holds.
        first: Index in the log of the first one in `entries`.
        entries: The requested entries of the file.
        leaves: Their leaf hashes.
        root: Root of the log up to the last of them.
        phase: The log's phase after the last of them.
    """

    number: int
    width: int
    first: int
    entries: list[Entry]
    leaves: list[bytes]
    root: bytes
    phase: LogPhase

    @property
    def end(self) -> int:
        """The log index that follows the last entry in this file of log entries."""
        return self.first + len(self.entries)

    @property
    def digests(self) -> tuple[bytes, ...]:
        """The ballot digest of each log entry in this file; b"" for an entry that is not a ballot."""
        return tuple(entry.ballot_digest for entry in self.entries)


@dataclass(frozen=True, slots=True)
class LogPrefix:
    """The size, root and phase of an already verified prefix of a log."""

    size: int = 0
    root: bytes = EMPTY_ROOT
    phase: LogPhase = LogPhase.EMPTY


def _inconsistency(check: str, file: str, sentence: LiteralString, /, **values: object) -> BoardInconsistency:
    return BoardInconsistency(sentence, file=file, check=check, subject=file, **values)


def _not_extending(file: str) -> BoardInconsistency:
    return _inconsistency("BRD-3", file, "{file} does not extend the log that was verified before.")


def _read_file(folder: Location, path: str, limit: int, check: str) -> bytes:
    try:
        return read_bounded(folder / path, limit)
    except WrongFile:
        raise _inconsistency(check, path, "{file} is missing, too long or not a regular file.") from None


def read_checkpoint(path: LocationLike, key: NoteKey) -> Checkpoint:
    """Read a checkpoint file and verify the log's signature on it.

    Args:
        path: The file; untrusted.
        key: The log's key, pinned by the seal.

    Raises:
        StorageError: The file cannot be read.
        EncodingError: Not a checkpoint (BRD-4, BRD-7).
        InvalidSignature: Not signed by the log (BRD-6).
        BoardInconsistency: From another log (BRD-7).
    """
    path = as_location(path)
    if not (note := read_bounded(path, MAX_NOTE_BYTES)):
        raise EncodingError("{kind}: it is empty; get a complete copy.", kind=printable(path), check="BRD-4")
    return Checkpoint.from_note(note, key)


class LogReader:
    """A verifying reader of an election's public log, as of the checkpoint found when it was opened.

    `entries` and `items` verify as they go, so their output can be trusted only once they are
    exhausted. Roots and proofs are checked against the checkpoint before they are returned.

    Attributes:
        folder: The record.
        checkpoint: Verified under the log's key.
    """

    def __init__(self, folder: RecordSource, key: NoteKey) -> None:
        """Open a log by reading and verifying its checkpoint.

        Args:
            folder: The record: a path, a storage, a `StoragePath` or a mapping of names to bytes; untrusted.
            key: The log's key, pinned by the seal.

        Raises:
            StorageError: The checkpoint cannot be read.
            EncodingError: The checkpoint is malformed (BRD-4, BRD-7).
            InvalidSignature: It is not signed by the log (BRD-6).
            BoardInconsistency: It is from another log (BRD-7).
        """
        self.folder = as_location(folder)
        self.checkpoint = read_checkpoint(self.folder / CHECKPOINT, key)

    def entries(self) -> Iterator[tuple[int, Entry]]:
        """Yield every log entry with its index, without reading ballots.

        Raises:
            EncodingError: A bundle or an entry is malformed (BRD-8, BRD-11).
            BoardInconsistency: Order (BRD-9), a tile (BRD-10), the root (BRD-13) or the set of files
                (BRD-14) is wrong.
        """
        for bundle in self._bundles_with_progress():
            yield from enumerate(bundle.entries, bundle.first)

    def items(self) -> Iterator[LogItem]:
        """Yield every log entry with its index and its ballot.

        Raises:
            EncodingError: A bundle or an entry is malformed (BRD-8, BRD-11, BRD-12).
            BoardInconsistency: As `entries`; or a ballot does not match its entry (BRD-12).
        """
        for bundle in self._bundles_with_progress():
            ballots = read_ballots(self.folder, bundle.number, bundle.width, 0, bundle.digests)
            for index, (entry, ballot) in enumerate(zip(bundle.entries, ballots, strict=True), bundle.first):
                yield LogItem(index, entry, ballot)

    def _bundles_with_progress(self) -> Iterator[Bundle]:
        with reporting_pass(Phrase("Reading the log"), self.checkpoint.size) as report:
            for bundle in self.bundles():
                yield bundle
                report(bundle.end)

    def verify_log(self) -> None:
        """Verify everything about the log that does not require parsing a ballot.

        Raises:
            EncodingError: See `items`.
            BoardInconsistency: See `items`.
        """
        for _ in self.items():
            pass

    def bundles(self, prefix: LogPrefix = LogPrefix()) -> Iterator[Bundle]:
        """Yield the log's entries one file at a time, without ballots; then verify the Merkle root and file set.

        Args:
            prefix: The part of the log that is already verified; only later entries are read.

        Raises:
            EncodingError: A bundle or an entry is malformed (BRD-8, BRD-11).
            BoardInconsistency: The log does not begin with the prefix (BRD-3); or as `entries`.
        """
        size = self.checkpoint.size
        phase = prefix.phase
        self._verify_not_shorter(prefix.size)
        # The stored tiles are untrusted: those of the prefix must give its root, and later ones are recomputed.
        edge = TileEdge.load(prefix.size, self._read_tile, size)
        if edge.root() != prefix.root:
            raise _not_extending(CHECKPOINT)
        for number, width in tile_widths(size, prefix.size // TILE_WIDTH):
            path = entries_path(number, width)
            lines = self._read_lines(number, width)
            first = max(prefix.size, number * TILE_WIDTH)
            leaves = [leaf_hash(line) for line in lines]
            known = first - number * TILE_WIDTH
            # The prefix can end inside this bundle. Its entries there must match the leaves that gave its root.
            if leaves[:known] != (edge.levels[0] if known else []):
                raise _not_extending(path)
            entries = [Entry.from_bytes(line) for line in lines[known:]]
            for leaf, entry in zip(leaves[known:], entries, strict=True):
                phase = phase_after(phase, entry.kind, failure=BoardInconsistency)
                for tile in edge.add(leaf):
                    self._verify_tile(tile)
            if entries:
                yield Bundle(number, width, first, entries, leaves[known:], edge.root(), phase)
        for tile in edge.partial_tiles():
            self._verify_tile(tile)
        if edge.root() != self.checkpoint.root:
            raise _inconsistency("BRD-13", CHECKPOINT, "{file} has a root that does not match the entries.")
        self.verify_files()

    def _verify_not_shorter(self, before: int) -> None:
        if before > self.checkpoint.size:
            raise _inconsistency(
                "BRD-15", CHECKPOINT, "{file} has lost entries: there were {before} before.", before=before
            )

    def _read_lines(self, number: int, width: int) -> list[bytes]:
        path = entries_path(number, width)
        with concerning(path, EncodingError):
            return unpack_entries(_read_file(self.folder, path, MAX_ENTRY_BUNDLE_BYTES, "BRD-11"), width)

    def _read_tile(self, path: str) -> bytes:
        return _read_file(self.folder, path, TILE_BYTES, "BRD-10")

    def _verify_tile(self, tile: Tile) -> None:
        if self._read_tile(tile.path) != tile.data:
            raise _inconsistency("BRD-10", tile.path, "{file} has hashes that do not match the entries.")

    def paths(self) -> Iterator[str]:
        """Yield the relative path of every file that the log consists of.

        Spec: BRD-14
        """
        return log_paths(self.checkpoint.size)

    def verify_files(self) -> None:
        """Verify that the log's folders hold exactly the files of a log of this size.

        Raises:
            BoardInconsistency: A file is missing, unknown, or left from a smaller size (BRD-14).

        Spec: BRD-14
        """
        count = 0
        for found in self._stored_files():
            path = name_below(self.folder, found.path)
            belongs = is_log_path(path, self.checkpoint.size)
            if not belongs and is_tile_path(path):
                raise _inconsistency(
                    "BRD-14",
                    path,
                    "{file} is from a log of a different size, as in a copy made during a publication; get "
                    "a fresh copy.",
                )
            if not belongs or found.kind != "file":
                raise _inconsistency(
                    "BRD-14",
                    printable(path),
                    "{file} does not belong to the log; if a copy or a crash left it here, remove it.",
                )
            count += 1
        # Every file counted belongs to the log, so a different count means that one is missing.
        if count != count_paths(self.checkpoint.size):
            missing = next(path for path in self.paths() if not is_file(self.folder / path))
            raise _inconsistency("BRD-14", missing, "{file} is missing.")

    def _stored_files(self) -> Iterator[FolderEntry[Location]]:
        """Yield everything stored in the log's folders; refuse a link or a file in place of such a folder."""
        for name in LOG_FOLDERS:
            folder = self.folder / name
            if is_link(folder) or (exists(folder) and not is_folder(folder)):
                raise _inconsistency("BRD-14", name, "{file} is not a folder.")
            yield from walk_files(folder)

    def _nodes(self) -> NodeSource:
        return tile_nodes(self.checkpoint.size, self._read_tile)

    def root_at(self, size: int) -> bytes:
        """Return the Merkle root that this log had at an earlier size, proven against the checkpoint.

        Raises:
            ParameterError: More entries than the log has (BRD-3).
            BoardInconsistency: The tiles do not lead to the checkpoint (BRD-3, BRD-10).

        Spec: BRD-3
        """
        proof = self.consistency_proof(size)
        root = tree_root(size, self._nodes())
        verify_consistency(size, root, self.checkpoint.size, self.checkpoint.root, proof)
        return root

    def consistency_proof(self, old: int, new: int | None = None) -> list[bytes]:
        """Return the Merkle proof that the log at size `new` (by default its full size) extends the log at size `old`.

        Raises:
            ParameterError: Not 0 <= old <= new <= size of the log (BRD-3).
            BoardInconsistency: A tile is missing or has a wrong size (BRD-10).

        Spec: BRD-3
        """
        newer = self.checkpoint.size if new is None else new
        if not 0 <= old <= newer <= self.checkpoint.size:
            raise ParameterError("The log has only {size} entries.", size=self.checkpoint.size, check="BRD-3")
        return tree_consistency(old, newer, self._nodes())

    def inclusion_proof(self, index: int) -> list[bytes]:
        """Return the Merkle proof that the entry at `index` is in the log, checked against the checkpoint.

        Raises:
            ParameterError: No such entry (BRD-2).
            BoardInconsistency: The tiles do not lead to the checkpoint (BRD-2, BRD-10).

        Spec: BRD-2
        """
        size = self.checkpoint.size
        nodes = self._nodes()
        proof = tree_inclusion(index, size, nodes)
        verify_inclusion(index, size, nodes(0, index), proof, self.checkpoint.root)
        return proof

    def entry_at(self, index: int) -> Entry:
        """Return the entry at an index, proven against the checkpoint; raise as `inclusion_proof`."""
        proof = self.inclusion_proof(index)
        number, offset = divmod(index, TILE_WIDTH)
        width = width_at(0, number, self.checkpoint.size)
        line = self._read_lines(number, width)[offset]
        try:
            verify_inclusion(index, self.checkpoint.size, leaf_hash(line), proof, self.checkpoint.root)
        except BoardInconsistency:
            path = entries_path(number, width)
            raise BoardInconsistency(
                "{path} does not belong to its tile.", path=path, check="BRD-10", subject=path
            ) from None
        return Entry.from_bytes(line)

    def ballots_head(self) -> BallotsHead:
        """Return the size and Merkle root that this log had right after its last ballot; size 0 if it has none.

        Raises:
            EncodingError: A bundle or an entry is malformed (BRD-8, BRD-11).
            BoardInconsistency: The tiles do not lead to the checkpoint (BRD-3, BRD-10).

        Spec: ACT-10
        """
        size = 0
        for number, width in reversed(list(tile_widths(self.checkpoint.size))):
            kinds = [entry.kind for entry in map(Entry.from_bytes, self._read_lines(number, width))]
            if Kind.BALLOT in kinds:
                size = number * TILE_WIDTH + width - kinds[::-1].index(Kind.BALLOT)
                break
        return BallotsHead.make(size=size, root=self.root_at(size))

    def verify_extends(self, earlier: Checkpoint) -> None:
        """Verify that this log extends an earlier checkpoint.

        Args:
            earlier: A checkpoint with a verified signature of the same log.

        Raises:
            BoardInconsistency: A different log, a truncated log or a second history (BRD-15).

        Spec: BRD-15
        """
        if earlier.origin != self.checkpoint.origin:
            raise _inconsistency(
                "BRD-15", CHECKPOINT, "{file} and the earlier checkpoint are from different logs."
            )
        self._verify_not_shorter(earlier.size)
        if self.root_at(earlier.size) != earlier.root:
            raise _inconsistency(
                "BRD-15", CHECKPOINT, "{file} has a different history from the earlier checkpoint."
            )
