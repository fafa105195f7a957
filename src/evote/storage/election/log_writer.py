# SPDX-License-Identifier: GPL-3.0-or-later
"""Appending to the public log, one writer at a time. Every step is safe to repeat after a crash.

Safety depends on the order: tiles and bundles, then the state (compare and set), then the signature, then the
checkpoint, then the removal of partial tiles that the checkpoint no longer needs. A root is signed only after the state
that holds it is durable, so that no size is ever signed with two roots.

Spec: BRD-16, BRD-17, BRD-18
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, suppress
from typing import LiteralString, Self

from evote._core.crypto.merkle import EMPTY_ROOT, tree_root
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.protocol.record_building.log import extend_log
from evote._core.record import log_tiles
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import BALLOT_LINE, Entry, Kind, LogPhase, phase_after
from evote.errors import BoardInconsistency, ParameterError, StateError, WrongFile
from evote.phrases import Phrase
from evote.storage.election.file_repair import read_intact_bundles
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.log_reader import read_checkpoint
from evote.storage.election.log_writer_state import LOG_KEY, STATE_FILE, LogState, writer_lock
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_copies import copy_append, copy_step_files
from evote.storage.election.spare_folder import copy_log_head, verify_spare_not_ahead
from evote.storage.file_location_type import Location, LocationLike, as_location, name_below
from evote.storage.files import (
    checkpoint_lock,
    exists,
    read_bounded,
    read_document,
    remove_empty_folder,
    remove_file,
    remove_temporary_files,
    walk_files,
    write_durably,
)
from evote.storage.signing_key_files import load_key

LogLine = tuple[Entry, bytes]
"""An entry and, for a ballot, its bytes; b"" for every other entry."""


def _rollback_error(reason: LiteralString, /, **values: object) -> StateError:
    """Return the error for a log writer whose saved state is behind the published log, or conflicts with it."""
    return StateError(
        "The log refuses to sign: {reason}. Was a backup restored? Restore the latest state.",
        reason=Phrase(reason, **values),
        check="BRD-18",
    )


class LogWriter:
    """The sole writer of an election's public log. Use it as a context manager, which releases its lock.

    Attributes:
        folder: The record.
        signer: The log's key; secret.
    """

    def __init__(
        self, folder: LocationLike, private: LocationLike, signer: NoteSigner, *, witnessed_size: int = 0
    ) -> None:
        """Take the writer's lock, compare its state with the published log, and finish an interrupted append.

        Args:
            folder: The record.
            private: The folder of the writer's state and lock, which is never published.
            signer: The log's key; its name is the origin; secret.
            witnessed_size: The greatest size that any witness knows.

        Raises:
            StateError: Another process has the lock (BRD-17); there is no log yet, the state is older than what was
                published, or the tiles do not match the state (BRD-18).
            StorageError: A file cannot be read or written.
            EncodingError: State or checkpoint are damaged.
            InvalidSignature: The published checkpoint is not signed by this key (BRD-6).
        """
        folder, private = as_location(folder), as_location(private)
        self.folder = folder
        self.signer = signer
        self._state_path = private / STATE_FILE
        self._clean_at: int | None = None  # last size known to have no leftover files
        with ExitStack() as stack:
            stack.enter_context(writer_lock(private))
            self._state = self._read_state()
            self._published = self._verify_published(witnessed_size)
            self._edge = self._load_edge()
            remove_temporary_files(folder)
            self._publish()
            self._lock: ExitStack | None = stack.pop_all()

    @classmethod
    def create(cls, folder: LocationLike, private: LocationLike, signer: NoteSigner) -> Self:
        """Create an empty log, or reopen one that is still empty, and return its writer.

        Raises:
            StateError: There is a log already (BRD-18), or another process has the lock (BRD-17).
            StorageError: A file cannot be written.
        """
        folder, private = as_location(folder), as_location(private)
        with writer_lock(private):
            state = LogState.make(origin=signer.name, size=0, root=EMPTY_ROOT, phase=LogPhase.EMPTY.value)
            path = private / STATE_FILE
            if exists(path):
                if read_document(path, LogState) != state:
                    raise StateError("There is a log here already.", check="BRD-18")
            elif exists(folder / log_tiles.CHECKPOINT):
                raise StateError("There is a published log here, but its state is missing.", check="BRD-18")
            else:
                write_durably(path, state.to_bytes(), mode=0o600)
        return cls(folder, private, signer)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        self.close()

    def close(self) -> None:
        """Release the log writer's lock; nothing can be appended afterwards."""
        lock, self._lock = self._lock, None
        if lock is not None:
            lock.close()

    @property
    def size(self) -> int:
        """The number of entries in the log."""
        return self._state.size

    @property
    def phase(self) -> LogPhase:
        """The phase of the election that the log's entries have reached, such as voting or closed."""
        return LogPhase(self._state.phase)

    @property
    def checkpoint(self) -> Checkpoint:
        """The log's current origin, size and Merkle root, unsigned."""
        return Checkpoint(self.signer.name, self._state.size, self._state.root)

    def signed_checkpoint(self) -> bytes:
        """Return the log's current checkpoint (size and Merkle root) as a signed note.

        The state that it signs is already durable.
        """
        return self.checkpoint.sign(self.signer)

    def append(self, lines: Sequence[LogLine], *, at: int | None = None) -> Checkpoint:
        """Append entries to the log and publish the new checkpoint.

        With `at`, the call can be repeated after a crash: entries that are in the log already, at this
        index, are not appended again.

        Args:
            lines: Entries in order, each with its ballot's bytes or b"".
            at: The size of the log before the first of these entries, or None for wherever it ends.

        Returns:
            The checkpoint that is published now.

        Raises:
            ParameterError: A ballot does not match its entry or is too long (BRD-12).
            StateError: An entry cannot follow (BRD-9), other entries are at this index (BRD-16), or the
                state was changed by somebody else, or handed over (BRD-17); the last bundles are damaged (ANS-4).
            StorageError: A file cannot be written; open the log again.

        Spec: BRD-16
        """
        if self._lock is None:
            raise StateError("This log was closed; open it again.", check="BRD-17")
        for line in lines:
            _verify_line(line)
        new = self._not_yet_logged(lines, self.size if at is None else at)
        phase = self.phase
        for entry, _ in new:
            phase = phase_after(phase, entry.kind, failure=StateError)
        if new:
            self._prepare([entry for entry, _ in new])
            clean_at, self._clean_at = self._clean_at, None  # stays None if a write fails
            edge = self._write_bundles(new)
            self._set_state(edge, phase)
            self._clean_at = clean_at
        self._publish()
        return self.checkpoint

    def entries(self, start: int, end: int) -> Iterator[Entry]:
        """Yield the log's entries from index `start` up to, but not including, `end`.

        Raises:
            EncodingError: A bundle is damaged (BRD-8, BRD-11).
            StorageError: A bundle cannot be read.
        """
        for number in range(start // log_tiles.TILE_WIDTH, -(-end // log_tiles.TILE_WIDTH)):
            first = number * log_tiles.TILE_WIDTH
            lines = log_tiles.unpack_entries(*self._bundle(number))[max(start - first, 0) : end - first]
            yield from map(Entry.from_bytes, lines)

    def acts(self) -> Iterator[Entry]:
        """Yield every log entry that is not a ballot, skipping the files that contain only ballot entries.

        Raises:
            EncodingError: A bundle is damaged (BRD-8, BRD-11).
            StorageError: A bundle cannot be read.
        """
        for number in range(-(-self.size // log_tiles.TILE_WIDTH)):
            data, width = self._bundle(number)
            if data.count(BALLOT_LINE) < width:
                lines = log_tiles.unpack_entries(data, width)
                yield from (Entry.from_bytes(line) for line in lines if not line.startswith(BALLOT_LINE))

    def _bundle(self, number: int) -> tuple[bytes, int]:
        """Return the bytes of one file of log entries and the number of entries that it must hold."""
        width = log_tiles.width_at(0, number, self.size)
        return read_bounded(
            self.folder / log_tiles.entries_path(number, width), log_tiles.MAX_ENTRY_BUNDLE_BYTES
        ), width

    def _not_yet_logged(self, lines: Sequence[LogLine], at: int) -> Sequence[LogLine]:
        """Return those of the given entries that are not in the log yet; the first one belongs at index `at`."""
        if not 0 <= at <= self.size:
            raise StateError("The log has {size} entries, not {at}.", size=self.size, at=at, check="BRD-16")
        there = list(self.entries(at, min(self.size, at + len(lines))))
        if there != [entry for entry, _ in lines[: len(there)]]:
            raise StateError("The log holds different entries at {at}.", at=at, check="BRD-16")
        return lines[len(there) :]

    def _prepare(self, entries: Sequence[Entry]) -> None:
        """Refuse an outdated folder, and give the spare an append before it learns the new root (BAK-8)."""
        private = self._state_path.parent
        verify_not_handed_over(private)
        verify_spare_not_ahead(private)
        # Ballots change no file of a step, and `publish_events` knows whether events do.
        if any(entry.kind not in (Kind.BALLOT, Kind.EVENT) for entry in entries):
            copy_step_files(private)
        copy_append(private, self.size, self._state.root, entries)

    def _write_bundles(self, lines: Sequence[LogLine]) -> log_tiles.TileEdge:
        """Write the files of entries, ballots and Merkle hashes for new log entries; return the tree's right edge."""
        edge = self._edge.fork()
        number, width = divmod(edge.size, log_tiles.TILE_WIDTH)
        entries, ballots = read_intact_bundles(self.folder, number, edge.levels[0]) if width else (b"", b"")
        for path, data in extend_log(edge, entries, ballots, lines):
            self._write(path, data)
        return edge

    def _set_state(self, edge: log_tiles.TileEdge, phase: LogPhase) -> None:
        """Save the log's new size, root and phase, provided the state file still holds this writer's last state."""
        if self._read_state() != self._state:
            raise StateError("The state of the log was changed by somebody else.", check="BRD-17")
        state = self._state.replace(size=edge.size, root=edge.root(), phase=phase.value)
        write_durably(self._state_path, state.to_bytes(), mode=0o600)
        self._state, self._edge = state, edge

    def _publish(self) -> None:
        """Sign and publish the log's checkpoint, then remove the partial log files that it supersedes."""
        copy_log_head(self._state_path.parent)  # so that no restore signs this size with another root
        if self._published != self.checkpoint:
            with checkpoint_lock(self._state_path.parent):  # somebody may be adding cosignatures
                self._write(log_tiles.CHECKPOINT, self.signed_checkpoint())
            self._published = self.checkpoint
        for path in self._obsolete_files():
            remove_file(path)
            with suppress(OSError):  # the folder of partial tiles, when this was the last one
                remove_empty_folder(path.parent)
        self._clean_at = self.size

    def _obsolete_files(self) -> list[Location]:
        """Return the log's files that its current size does not need: older partial files, and those of a crash."""
        if self._clean_at is not None:
            replaced = {*log_tiles.partial_paths(self._clean_at)} - {*log_tiles.partial_paths(self.size)}
            return [self.folder / name for name in replaced]
        stored = (entry.path for name in log_tiles.LOG_FOLDERS for entry in walk_files(self.folder / name))
        return [
            path for path in stored if not log_tiles.is_log_path(name_below(self.folder, path), self.size)
        ]

    def _verify_published(self, witnessed_size: int) -> Checkpoint | None:
        """Return the log's published checkpoint, or None if there is none yet.

        Raises StateError if the writer's saved state is behind it or conflicts with it.
        """
        if witnessed_size > self.size:
            raise _rollback_error(
                "witnesses have seen {known} entries, but the state has {size}",
                known=witnessed_size,
                size=self.size,
            )
        if not exists(self.folder / log_tiles.CHECKPOINT):
            return None
        published = read_checkpoint(self.folder / log_tiles.CHECKPOINT, self.signer.note_key)
        if published.size > self.size:
            raise _rollback_error(
                "{published} entries are published, but the state has {size}",
                published=published.size,
                size=self.size,
            )
        try:
            root = tree_root(published.size, log_tiles.tile_nodes(self.size, self._read_tile))
        except (BoardInconsistency, WrongFile):
            raise _rollback_error("tiles of the published log are missing") from None
        if published.root != root:
            raise _rollback_error("the published checkpoint has a different history")
        return published

    def _load_edge(self) -> log_tiles.TileEdge:
        """Load the right edge of the log's Merkle tree from its files, and check it against the saved root."""
        try:
            edge = log_tiles.TileEdge.load(self.size, self._read_tile)
        except (BoardInconsistency, WrongFile):
            raise _rollback_error("tiles at the end of the log are missing") from None
        if edge.root() != self._state.root:
            raise _rollback_error("the tiles do not belong to the state")
        return edge

    def _read_state(self) -> LogState:
        try:
            state = read_document(self._state_path, LogState)
        except WrongFile:
            raise StateError("There is no log state here; create the log first.", check="BRD-18") from None
        if state.origin != self.signer.name:
            raise StateError("The state is from another log.", check="BRD-18", subject=state.origin)
        return state

    def _read_tile(self, path: str) -> bytes:
        return read_bounded(self.folder / path, log_tiles.TILE_BYTES)

    def _write(self, path: str, data: bytes) -> None:
        write_durably(self.folder / path, data)


def _verify_line(line: LogLine) -> None:
    """Raise ParameterError unless a new log entry comes with the ballot it names, or with none if it names none."""
    entry, ballot = line
    if entry.kind != Kind.BALLOT:
        if ballot:
            raise ParameterError("An entry of kind {kind} has no ballot.", kind=entry.kind, check="BRD-12")
    elif not 0 < len(ballot) <= log_tiles.MAX_BALLOT_BYTES or hashlib.sha256(ballot).digest() != entry.digest:
        raise ParameterError("A ballot is not the one that its entry names.", check="BRD-12")


def open_log(directory: Location) -> LogWriter:
    """Open the writer of an election folder's log, with the signing key in its private folder."""
    folder = ElectionFolder(directory)
    return LogWriter(folder.record.path, folder.private, load_key(folder.private / LOG_KEY, NoteSigner))
