# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a backup's log up to the lost machine's, if that logged only routine events since.

Spec: BAK-9
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import suppress
from pathlib import Path

from evote.board.log_writer import LogWriter
from evote.board.log_writer_state import LOG_KEY
from evote.board.operations_journal import Journal
from evote.board.record_folder import ElectionFolder
from evote.board.routine_events import is_routine
from evote.board.spare_folder import LogHead, read_log_head
from evote.crypto.merkle import leaf_hash, tree_root
from evote.crypto.signed_notes import NoteSigner
from evote.errors import REFUSALS
from evote.record import log_tiles, paths
from evote.record.log_entry import BALLOT_LINE, Entry, Kind
from evote.record.operations_audit_log import ChainHead, Event
from evote.storage.files import read_bounded, read_document, write_durably
from evote.storage.signing_key_files import load_key


class ReplayedLog:
    """The log of a restored folder, as it will be once the events that it lacks are replayed.

    It goes by the writer's state, since the checkpoint lags behind that if an append was interrupted.

    Attributes:
        events: Those that lead to the longest log of any source. There are none unless all of them were found.
    """

    def __init__(self, folder: ElectionFolder, sources: Sequence[Path]) -> None:
        self._folder, self._own = folder, read_log_head(folder.private)
        self.events: list[Event] = []
        heads = filter(None, map(read_log_head, sources))
        longest = max(heads, key=lambda head: head.size, default=None)
        if self._own and longest and longest.size > self._own.size:
            for source in sources:
                with suppress(*REFUSALS):  # a copy is missing or damaged
                    events = self._next_events(source, longest.size - self._own.size)
                    if self._root_with(events) == longest.root:
                        self.events = events
                        break

    @property
    def size(self) -> int:
        """The number of entries after the replay."""
        return self._own_size + len(self.events)

    @property
    def _own_size(self) -> int:
        return self._own.size if self._own else 0

    def extends(self, size: int, root: bytes) -> bool:
        """Tell whether the log had this root when it had `size` entries."""
        if not 0 < size <= self.size:
            return not size
        if size > self._own_size:
            return self._root_with(self.events[: size - self._own_size]) == root
        return tree_root(size, log_tiles.tile_nodes(self._own_size, self._read_tile)) == root

    def extends_head(self, head: LogHead) -> bool:
        """Tell whether the log holds everything that a spare or an old folder knows."""
        return self._own is not None and head.log == self._own.log and self.extends(head.size, head.root)

    def write(self) -> None:
        """Write the events into journal, record and log, and sign nothing. After a crash, start from a new object."""
        if not self.events:
            return
        record, private = self._folder.record.path, self._folder.private
        for event in self.events:
            write_durably(private / paths.event_path(event.number), event.to_bytes(), mode=0o600)
            write_durably(record / paths.event_path(event.number), event.to_bytes())
        with _UnsignedWriter(record, private, load_key(private / LOG_KEY, NoteSigner)) as log:
            log.extend([_entry(event) for event in self.events])

    def _next_events(self, source: Path, count: int) -> list[Event]:
        """Return up to `count` events that follow the logged ones: from the journal, then the source's routine ones."""
        logged, journal = self._count_logged_events(), list(Journal(self._folder.private).events())
        end = ChainHead()
        for event in journal:
            end = end.after(event)
        events = journal[logged : logged + count]
        while len(events) < count:
            event = read_document(source / paths.event_path(end.number + 1), Event)
            if not is_routine(event):
                break
            end = end.after(event)
            events.append(event)
        return events

    def _count_logged_events(self) -> int:
        count = 0
        for number, width in log_tiles.tile_widths(self._own_size):
            path = self._folder.record.path / log_tiles.entries_path(number, width)
            lines = log_tiles.unpack_entries(read_bounded(path, log_tiles.MAX_ENTRY_BUNDLE_BYTES), width)
            acts = (Entry.from_bytes(line) for line in lines if not line.startswith(BALLOT_LINE))
            count += sum(entry.kind == Kind.EVENT for entry in acts)
        return count

    def _root_with(self, events: Sequence[Event]) -> bytes:
        edge = log_tiles.TileEdge.load(self._own_size, self._read_tile)
        for event in events:
            list(edge.add(leaf_hash(_entry(event).to_bytes())))
        return edge.root()

    def _read_tile(self, name: str) -> bytes:
        return read_bounded(self._folder.record.path / name, log_tiles.TILE_BYTES)


def _entry(event: Event) -> Entry:
    return Entry.of(Kind.EVENT, event.to_bytes())


class _UnsignedWriter(LogWriter):
    """Takes only steps 1 and 2 of BRD-16. Since it signs nothing, it may write while the spare is ahead.

    The next ordinary writer compares the state with the spare (BAK-2), and then signs it.
    """

    def extend(self, entries: Sequence[Entry]) -> None:
        self._set_state(self._write_bundles([(entry, b"") for entry in entries]), self.phase)

    def _publish(self) -> None:
        pass
