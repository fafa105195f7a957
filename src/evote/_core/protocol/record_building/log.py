# SPDX-License-Identifier: GPL-3.0-or-later
"""When and in which order ballots enter the log, and the files that new entries change.

Spec: BOX-9, BRD-10 to BRD-12
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote._core.crypto.merkle import leaf_hash
from evote._core.record import log_tiles
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import EncodingError


def publication_slot(election: PublicElection, now: float, closed_until: int) -> int:
    """Return when a ballot cast now will be published: at the next scheduled time, or else at the last one.

    Scheduled times up to `closed_until` are skipped.

    Spec: BOX-9
    """
    for moment in election.manifest.publication.times:
        if moment >= now and moment > closed_until:
            return moment
    return election.publication_times[-1]


def last_slot(election: PublicElection, now: float) -> int:
    """Return the latest time for publishing ballots that has passed, or -1 if none has.

    A postponed end of grace counts as one.

    Spec: AMD-4
    """
    return max((moment for moment in election.publication_times if moment <= now), default=-1)


def publication_order(digest: bytes) -> bytes:
    """Return the key by which a ballot with this SHA-256 is sorted among those published with it: its leaf hash.

    That makes the order in the log independent of the order of arrival.

    Spec: BOX-9
    """
    return leaf_hash(Entry(Kind.BALLOT, digest).to_bytes())


def checked_entries(data: bytes, leaves: Sequence[bytes]) -> list[Entry]:
    """Split a bundle of entries; raise `EncodingError` unless they have these leaf hashes (BRD-11)."""
    lines = log_tiles.unpack_entries(data, len(leaves))
    if list(map(leaf_hash, lines)) != list(leaves):
        raise EncodingError("An entry bundle does not match its tile.", check="BRD-11")
    return list(map(Entry.from_bytes, lines))


def extend_log(
    edge: log_tiles.TileEdge, entries: bytes, ballots: bytes, lines: Sequence[tuple[Entry, bytes]]
) -> Iterator[tuple[str, bytes]]:
    """Yield the path and contents of each tile and bundle that new lines change, and add the lines to `edge`.

    Args:
        edge: The right edge of the log so far.
        entries: The log's last bundle of entries, or b"" if that is full; `ballots` is its bundle of ballots.
        lines: Each new entry, with its ballot or b"".
    """
    number, width = divmod(edge.size, log_tiles.TILE_WIDTH)
    while lines:
        room = log_tiles.TILE_WIDTH - width
        chunk = lines[:room]
        lines = lines[room:]
        written = [entry.to_bytes() for entry, _ in chunk]
        entries += log_tiles.pack_entries(written)
        ballots += b"".join(log_tiles.pack_ballot(ballot) for _, ballot in chunk)
        width += len(chunk)
        yield log_tiles.entries_path(number, width), entries
        yield log_tiles.ballots_path(number, width), ballots
        for line in written:
            for tile in edge.add(leaf_hash(line)):
                yield tile.path, tile.data
        number += 1
        width = 0
        entries = b""
        ballots = b""
    for tile in edge.partial_tiles():
        yield tile.path, tile.data
