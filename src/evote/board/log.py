# SPDX-License-Identifier: GPL-3.0-or-later
"""The log in a board's public table: the rows that extend it, and its published ballots.

Whatever is read back is first checked against the checkpoint in the private table, so nothing is built on damage.

Spec: BRD-10 to BRD-14, ANS-4
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from io import BytesIO

from evote._core.crypto.merkle import EMPTY_ROOT
from evote._core.encoding.canonical_document_base import Document
from evote._core.protocol.record_building.log import checked_entries, extend_log
from evote._core.record import log_tiles
from evote._core.record.ballot_bundles import checked_ballots
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.signed_acts import BallotsHead
from evote.board.context import Context
from evote.board.operations import due_events
from evote.board.state import State
from evote.board.tables import RECORD, Rows, damaged_row
from evote.errors import BoardInconsistency, EncodingError

_Line = tuple[Entry, bytes]


def head_of(board: Context, state: State) -> Checkpoint:
    """Return the size and root of the log."""
    signer = board.secret.service_keys.log
    if not state.checkpoint:
        return Checkpoint(signer.name, 0, EMPTY_ROOT)
    return Checkpoint.from_note(state.checkpoint, signer.note_key)


def record_rows(documents: Mapping[str, Document]) -> Rows:
    """Return the public rows that hold these files of the record."""
    return {RECORD + name: document.to_bytes() for name, document in documents.items()}


def log_documents(board: Context, state: State, documents: Mapping[Kind, Mapping[str, Document]]) -> Rows:
    """Return the public rows that add files to the record, and an entry for each to the log.

    The events that are due go first, unless the caller places some.
    """
    if Kind.EVENT not in documents:
        documents = {Kind.EVENT: due_events(board, state), **documents}
    lines = [
        (Entry(kind, document.digest()), b"")
        for kind, files in documents.items()
        for document in files.values()
    ]
    files = {name: document for of_kind in documents.values() for name, document in of_kind.items()}
    return {**record_rows(files), **_append(board, state, lines)}


def log_ballots(board: Context, state: State, ballots: Sequence[bytes]) -> Rows:
    """Return the public rows that add ballots to the log, after the events that are due."""
    events = due_events(board, state)
    lines = [(Entry(Kind.EVENT, event.digest()), b"") for event in events.values()]
    lines += [(Entry.of(Kind.BALLOT, ballot), ballot) for ballot in ballots]
    return {**record_rows(events), **_append(board, state, lines)}


def _append(board: Context, state: State, lines: Sequence[_Line]) -> Rows:
    """Return the changed tiles and bundles, and the new checkpoint. Only the log's right edge is read."""
    if not lines:
        return {}

    # The edge has the root of the board's own checkpoint (ANS-4).
    head = head_of(board, state)
    try:
        edge = log_tiles.TileEdge.load(head.size, board.tables.file)
    except BoardInconsistency as error:
        raise damaged_row(RECORD + error.subject) from None
    if edge.root() != head.root:
        raise damaged_row(f"{RECORD}tile/")

    # The last tile and bundle are replaced by longer ones, so a partial bundle is checked and written again.
    number, width = divmod(head.size, log_tiles.TILE_WIDTH)
    last = _read_bundle(board, number, edge.levels[0]) if width else []
    entries = log_tiles.pack_entries([entry.to_bytes() for entry, _ in last])
    ballots = b"".join(log_tiles.pack_ballot(ballot) for _, ballot in last)
    files: dict[str, bytes | None] = dict.fromkeys(log_tiles.partial_paths(head.size))
    files.update(extend_log(edge, entries, ballots, lines))
    checkpoint = Checkpoint(head.origin, edge.size, edge.root())
    files[log_tiles.CHECKPOINT] = checkpoint.sign(board.secret.service_keys.log)
    return {RECORD + name: data for name, data in files.items()}


def published_ballots(board: Context, state: State) -> Iterator[bytes]:
    """Yield the ballots of the log, in its order. They are known to be intact only once all have been yielded."""
    head = head_of(board, state)
    edge = log_tiles.TileEdge()
    for number, width in log_tiles.tile_widths(head.size):
        leaves = log_tiles.split_hashes(board.tables.file(log_tiles.tile_path(0, number, width)))
        for leaf in leaves:
            list(edge.add(leaf))
        yield from (ballot for _, ballot in _read_bundle(board, number, leaves) if ballot)
    if edge.root() != head.root:
        raise damaged_row(f"{RECORD}tile/")


def ballots_head(board: Context, state: State) -> BallotsHead:
    """Return the size and root of the log at its last ballot, which extensions may follow (ACT-10)."""
    size = head_of(board, state).size
    leaves: list[bytes] = []
    end = 0
    for number, width in log_tiles.tile_widths(size):
        tile = log_tiles.split_hashes(board.tables.file(log_tiles.tile_path(0, number, width)))
        for leaf, entry in zip(tile, _read_entries(board, number, tile), strict=True):
            leaves.append(leaf)
            if entry.kind == Kind.BALLOT:
                end = len(leaves)
    edge = log_tiles.TileEdge()
    for leaf in leaves[:end]:
        list(edge.add(leaf))
    return BallotsHead.make(size=end, root=edge.root() if end else EMPTY_ROOT)


def _read_entries(board: Context, number: int, leaves: Sequence[bytes]) -> list[Entry]:
    """Return the entries that have these leaf hashes."""
    path = log_tiles.entries_path(number, len(leaves))
    try:
        return checked_entries(board.tables.file(path), leaves)
    except (EncodingError, BoardInconsistency):
        raise damaged_row(RECORD + path) from None


def _read_bundle(board: Context, number: int, leaves: Sequence[bytes]) -> list[_Line]:
    """Return the entries that have these leaf hashes, each with its ballot or b""."""
    entries = _read_entries(board, number, leaves)
    path = log_tiles.ballots_path(number, len(leaves))
    digests = [entry.ballot_digest for entry in entries]
    try:
        ballots = list(checked_ballots(BytesIO(board.tables.file(path)).read, path, 0, digests))
    except (EncodingError, BoardInconsistency):
        raise damaged_row(RECORD + path) from None
    return list(zip(entries, ballots, strict=True))
