# SPDX-License-Identifier: GPL-3.0-or-later
"""Bringing a backup's log up to the lost machine's, from the copies in the spare.

Spec: BAK-9
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from itertools import islice
from pathlib import Path

from evote._core.crypto.merkle import leaf_hash, tree_root
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record import log_tiles, paths
from evote._core.record.log_entry import BALLOT_LINE, Entry, Kind
from evote._core.record.operations_audit_log import ChainHead, Event
from evote.errors import REFUSALS
from evote.office.file_replay import ReplayedFiles
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.election.operations_journal import Journal
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.routine_events import is_replayable, is_routine
from evote.storage.election.spare_copies import read_append
from evote.storage.election.spare_folder import LogHead, read_log_head
from evote.storage.files import read_bounded, read_document, write_durably
from evote.storage.signing_key_files import load_key


class ReplayedLog:
    """The log of a restored folder, as it will be once what it lacks is replayed.

    It goes by the writer's state, since the checkpoint lags behind that if an append was interrupted.

    Attributes:
        entries: Those that lead to the longest log of any source. There are none unless all of them were found.
        events: The events among them.
        files: What the steps have changed besides the log.
    """

    def __init__(self, folder: ElectionFolder, sources: Sequence[Path]) -> None:
        self._folder, self._own = folder, read_log_head(folder.private)
        self._appends: list[list[Entry]] = []
        self.entries: list[Entry] = []
        self.events: list[Event] = []
        self.files = ReplayedFiles(folder, sources)
        heads = filter(None, map(read_log_head, sources))
        longest = max(heads, key=lambda head: head.size, default=None)
        if self._own and longest and longest.size > self._own.size and self.files.are_usable:
            for source in sources:
                with suppress(*REFUSALS):  # an event's copy is missing or damaged
                    if self._follow(source, longest):
                        break

    def _follow(self, source: Path, head: LogHead) -> bool:
        """Take a source's appends if they lead to this head, and tell whether they do."""
        edge, appends, events = self._own_edge(), list[list[Entry]](), list[Event]()
        coming = self._next_events(source)
        while edge.size < head.size:
            if append := read_append(self._folder.private, source, edge.size, edge.root()):
                entries, allows = append.entries, is_replayable
                logged = [entry for entry in entries if entry.kind == Kind.EVENT]
                taken = list(islice(coming, len(logged)))
                if append.files_number > self.files.number or [_entry(event) for event, _ in taken] != logged:
                    return False
            else:  # an old folder, or an earlier release's spare: nothing authenticates its events
                taken, allows = [next(coming)], is_routine
                entries = [_entry(event) for event, _ in taken]
            if not all(is_in_backup or allows(event) for event, is_in_backup in taken):
                return False
            _extend(edge, entries)
            appends.append(entries)
            events += (event for event, _ in taken)
        entries = [entry for append_entries in appends for entry in append_entries]
        if (edge.size, edge.root()) != (head.size, head.root) or not self.files.hold_all(entries):
            return False
        self._appends, self.entries, self.events = appends, entries, events
        return True

    @property
    def size(self) -> int:
        """The number of entries after the replay."""
        return self._own_size + len(self.entries)

    @property
    def _own_size(self) -> int:
        return self._own.size if self._own else 0

    def extends(self, size: int, root: bytes) -> bool:
        """Tell whether the log had this root when it had `size` entries."""
        if not 0 < size <= self.size:
            return not size
        if size > self._own_size:
            _extend(edge := self._own_edge(), self.entries[: size - self._own_size])
            return edge.root() == root
        return tree_root(size, log_tiles.tile_nodes(self._own_size, self._read_tile)) == root

    def extends_head(self, head: LogHead) -> bool:
        """Tell whether the log holds everything that a spare or an old folder knows."""
        return self._own is not None and head.log == self._own.log and self.extends(head.size, head.root)

    def write(self, read_ballot: Callable[[bytes], bytes]) -> None:
        """Write the files, the journal and the log, and sign nothing. After a crash, start from a new object.

        `read_ballot` returns the ballot that has a digest.
        """
        self.files.write()
        if not self.entries:
            return
        record, private = self._folder.record.path, self._folder.private
        for event in self.events:
            write_durably(private / paths.event_path(event.number), event.to_bytes(), mode=0o600)
            write_durably(record / paths.event_path(event.number), event.to_bytes())
        with _UnsignedWriter(record, private, load_key(private / LOG_KEY, NoteSigner)) as log:
            for entries in self._appends:
                log.append(
                    [
                        (entry, read_ballot(entry.digest) if entry.kind == Kind.BALLOT else b"")
                        for entry in entries
                    ]
                )

    def _next_events(self, source: Path) -> Iterator[tuple[Event, bool]]:
        """Yield the events after the logged ones, and whether the backup's journal has each; raise after the last."""
        logged, end = self._count_logged_events(), ChainHead()
        for event in Journal(self._folder.private).events():
            end = end.after(event)
            if event.number > logged:
                yield event, True
        while True:
            event = read_document(source / paths.event_path(end.number + 1), Event)
            end = end.after(event)
            yield event, False

    def all_entries(self) -> Iterator[Entry]:
        """Yield the backup's entries, and then the replayed ones."""
        yield from map(Entry.from_bytes, self._own_lines())
        yield from self.entries

    def _count_logged_events(self) -> int:
        acts = (Entry.from_bytes(line) for line in self._own_lines() if not line.startswith(BALLOT_LINE))
        return sum(entry.kind == Kind.EVENT for entry in acts)

    def _own_lines(self) -> Iterator[bytes]:
        for number, width in log_tiles.tile_widths(self._own_size):
            path = self._folder.record.path / log_tiles.entries_path(number, width)
            yield from log_tiles.unpack_entries(read_bounded(path, log_tiles.MAX_ENTRY_BUNDLE_BYTES), width)

    def _own_edge(self) -> log_tiles.TileEdge:
        return log_tiles.TileEdge.load(self._own_size, self._read_tile)

    def _read_tile(self, name: str) -> bytes:
        return read_bounded(self._folder.record.path / name, log_tiles.TILE_BYTES)


def _extend(edge: log_tiles.TileEdge, entries: Sequence[Entry]) -> None:
    for entry in entries:
        list(edge.add(leaf_hash(entry.to_bytes())))


def _entry(event: Event) -> Entry:
    return Entry.of(Kind.EVENT, event.to_bytes())


class _UnsignedWriter(LogWriter):
    """Takes only steps 1 and 2 of BRD-16. Since it signs nothing, it may write while the spare is ahead.

    The next ordinary writer compares the state with the spare (BAK-2), and then signs it.
    """

    def _prepare(self, entries: Sequence[Entry]) -> None:
        pass

    def _publish(self) -> None:
        pass
