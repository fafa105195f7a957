# SPDX-License-Identifier: GPL-3.0-or-later
"""Tiles and bundles of a C2SP tlog-tiles log: their names, their bytes, and the hashes at the right edge.

Spec: BRD-10, BRD-11, BRD-12
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final, Self

from evote._core.crypto.merkle import EMPTY_ROOT, HASH_BYTES, NodeSource, node_hash, root_of
from evote._core.record.ballot import Ballot
from evote.errors import BoardInconsistency, EncodingError, ParameterError

TILE_WIDTH: Final = 256
TILE_BYTES: Final = TILE_WIDTH * HASH_BYTES
_TILE_HEIGHT: Final = 8
MAX_ENTRY_BYTES: Final = (1 << 16) - 1
MAX_ENTRY_BUNDLE_BYTES: Final = TILE_WIDTH * (2 + MAX_ENTRY_BYTES)
MAX_BALLOT_BYTES: Final = Ballot.max_bytes
BALLOT_LENGTH_BYTES: Final = 4
MAX_BALLOT_BUNDLE_BYTES: Final = TILE_WIDTH * (BALLOT_LENGTH_BYTES + MAX_BALLOT_BYTES)
CHECKPOINT: Final = "checkpoint"
LOG_FOLDERS: Final = ("tile", "ballots")
_PATH: Final = re.compile(
    r"(tile/entries|tile/([0-9])|ballots)/((?:x[0-9]{3}/){0,5}[0-9]{3})(?:\.p/([0-9]{1,3}))?", re.ASCII
)


def _numbered_path(folder: str, number: int, width: int) -> str:
    """Return the path of a numbered log file: `folder/x001/x234/067`, plus `.p/<width>` for a partial tile."""
    groups = [f"{number % 1000:03}"]
    while number := number // 1000:
        groups.insert(0, f"x{number % 1000:03}")
    partial = "" if width == TILE_WIDTH else f".p/{width}"
    return f"{folder}/{'/'.join(groups)}{partial}"


def tile_path(level: int, number: int, width: int = TILE_WIDTH) -> str:
    """Return the path of a hash tile, a file that holds up to 256 hashes of the log's Merkle tree.

    Spec: BRD-10
    """
    return _numbered_path(f"tile/{level}", number, width)


def entries_path(number: int, width: int = TILE_WIDTH) -> str:
    """Return the path of an entry bundle, a file that holds up to 256 consecutive entries of the public log.

    Spec: BRD-11
    """
    return _numbered_path("tile/entries", number, width)


def ballots_path(number: int, width: int = TILE_WIDTH) -> str:
    """Return the path of a ballot bundle, the file that holds the ballots of up to 256 consecutive log entries.

    Spec: BRD-12
    """
    return _numbered_path("ballots", number, width)


def tile_widths(count: int, start: int = 0) -> Iterator[tuple[int, int]]:
    """Yield (number, width) of the log tiles, files of up to 256 hashes, that hold `count` hashes.

    Tiles before number `start` are skipped.

    Only the last one may be partial.
    """
    full, rest = divmod(count, TILE_WIDTH)
    yield from ((number, TILE_WIDTH) for number in range(start, full))
    if rest:
        yield full, rest


def width_at(level: int, number: int, size: int) -> int:
    """Return how many hashes, at most 256, a given tile (file of Merkle hashes) holds in a log of `size` entries."""
    return min(TILE_WIDTH, (size >> _TILE_HEIGHT * level) - number * TILE_WIDTH)


def log_paths(size: int) -> Iterator[str]:
    """Yield the path of every file in a log of `size` entries.

    Spec: BRD-14
    """
    yield CHECKPOINT
    yield from _tile_paths(size, partial_only=False)


def partial_paths(size: int) -> Iterator[str]:
    """Yield the paths of the files (tiles and bundles) that are not yet full in a log of `size` entries.

    Spec: BRD-14
    """
    return _tile_paths(size, partial_only=True)


def _tile_paths(size: int, *, partial_only: bool) -> Iterator[str]:
    """Yield the paths of a log's files: its bundles of entries and ballots, then its hash tiles from the leaves up."""
    for number, width in tile_widths(size, size // TILE_WIDTH if partial_only else 0):
        yield entries_path(number, width)
        yield ballots_path(number, width)
    level = 0
    while count := size >> _TILE_HEIGHT * level:
        for number, width in tile_widths(count, count // TILE_WIDTH if partial_only else 0):
            yield tile_path(level, number, width)
        level += 1


def is_tile_path(path: str) -> bool:
    """Tell whether a path names a log file (a hash tile, or a bundle of entries or ballots), for any log size."""
    return _PATH.fullmatch(path) is not None


def parse_tile_path(path: str) -> tuple[int, int, int]:
    """Parse the path of a log's tile or bundle file into tree level, number and width.

    Raises ParameterError if the path does not end in them (BRD-14).
    """
    match = re.search(rf"(?:^|/){_PATH.pattern}\Z", path, re.ASCII)
    if not match:
        raise ParameterError("{path} is not the path of a tile or bundle.", path=path, check="BRD-14")
    _, level, groups, width = match.groups()
    return int(level or 0), int(groups.replace("x", "").replace("/", "")), int(width or TILE_WIDTH)


def is_log_path(path: str, size: int) -> bool:
    """Tell whether a path in the log's folders (`LOG_FOLDERS`) names a file of a log of `size` entries.

    Spec: BRD-14
    """
    match = _PATH.fullmatch(path)
    if not match:
        return False
    folder, level, groups, _ = match.groups()
    number = int(groups.replace("x", "").replace("/", ""))
    width = width_at(int(level or 0), number, size)
    # Rebuilding the path refuses a wrong width, and other spellings of the same number such as `x000/001`.
    return width > 0 and path == _numbered_path(folder, number, width)


def count_paths(size: int) -> int:
    """Return how many tile and bundle files, those under `LOG_FOLDERS`, a log of `size` entries has."""
    # Every tile of leaves has two bundles beside it, one of entries and one of ballots.
    count = 2 * -(-size // TILE_WIDTH)
    while size:
        count += -(-size // TILE_WIDTH)
        size >>= _TILE_HEIGHT
    return count


@dataclass(frozen=True, slots=True)
class Tile:
    """A hash tile, one file of the log's Merkle tree: its level, its number in that level, and its 32-byte hashes."""

    level: int
    number: int
    data: bytes

    @property
    def path(self) -> str:
        """The path of this file of Merkle hashes within the election's public record."""
        return tile_path(self.level, self.number, len(self.data) // HASH_BYTES)


def split_hashes(data: bytes) -> list[bytes]:
    """Split the bytes of a Merkle tree tile into its 32-byte hashes."""
    return [data[i : i + HASH_BYTES] for i in range(0, len(data), HASH_BYTES)]


def _read_hashes(read: Callable[[str], bytes], level: int, number: int, size: int) -> list[bytes]:
    """Read the hashes of one tile (file of Merkle hashes) of a log of `size` entries."""
    width = width_at(level, number, size)
    path = tile_path(level, number, width)
    data = read(path)
    if len(data) != width * HASH_BYTES:
        raise BoardInconsistency("{path} has the wrong size.", path=path, check="BRD-10", subject=path)
    return split_hashes(data)


@dataclass(slots=True)
class TileEdge:
    """The right edge of a growing log's Merkle tree: at each level, the hashes that do not yet fill a tile of 256.

    Reader and writer share it: the writer writes the tiles that it yields, the reader compares them.

    Spec: BRD-10
    """

    size: int = 0
    levels: list[list[bytes]] = field(default_factory=list)

    @classmethod
    def load(cls, size: int, read: Callable[[str], bytes], within: int = 0) -> Self:
        """Read the right edge of the Merkle tree of a log of `size` entries from its tile files.

        If the log has grown since, the caller must check the edge's root.

        Args:
            size: From a state that is trusted, or from a checkpoint.
            within: The size of the log whose tiles are read, if it has grown since.

        Raises:
            BoardInconsistency: A tile has the wrong size (BRD-10).
        """
        edge = cls(size)
        while count := size >> _TILE_HEIGHT * len(edge.levels):
            level = len(edge.levels)
            number, width = divmod(count, TILE_WIDTH)
            edge.levels.append(_read_hashes(read, level, number, max(size, within))[:width] if width else [])
        return edge

    def fork(self) -> TileEdge:
        """Return an independent copy of these hashes at the right edge of the log's Merkle tree."""
        return TileEdge(self.size, [list(hashes) for hashes in self.levels])

    def add(self, leaf: bytes) -> Iterator[Tile]:
        """Append a leaf hash to the log's Merkle tree, and yield the tiles (files of 256 hashes) that it fills.

        The iterator must be exhausted.
        """
        self.size += 1
        carried = leaf
        count = self.size
        for level in range(len(self.levels) + 1):
            if level == len(self.levels):
                self.levels.append([])
            hashes = self.levels[level]
            hashes.append(carried)
            if len(hashes) < TILE_WIDTH:
                return
            yield Tile(level, count // TILE_WIDTH - 1, b"".join(hashes))
            carried = root_of(hashes)
            count //= TILE_WIDTH
            hashes.clear()

    def partial_tiles(self) -> Iterator[Tile]:
        """Yield the log's tiles of Merkle hashes that are not yet full."""
        for level, hashes in enumerate(self.levels):
            if hashes:
                yield Tile(level, self.size >> _TILE_HEIGHT * (level + 1), b"".join(hashes))

    def root(self) -> bytes:
        """Return the current root hash of the log's Merkle tree.

        Spec: BRD-1
        """
        right: bytes | None = None
        for hashes in self.levels:
            end = len(hashes)
            while end:  # complete subtrees from the right: the lowest set bit first
                start = end - (end & -end)
                peak = root_of(hashes[start:end])
                right = peak if right is None else node_hash(peak, right)
                end = start
        return EMPTY_ROOT if right is None else right


def tile_nodes(size: int, read: Callable[[str], bytes]) -> NodeSource:
    """Return a function that looks up Merkle tree nodes in the tile files of a log of `size` entries.

    The function refuses tiles of the wrong size (BRD-10).
    """
    tile = lru_cache(16)(lambda level, number: _read_hashes(read, level, number, size))

    def node(height: int, index: int) -> bytes:
        level, rise = divmod(height, _TILE_HEIGHT)
        number, offset = divmod(index << rise, TILE_WIDTH)
        return root_of(tile(level, number)[offset : offset + (1 << rise)])

    return node


def pack_entries(lines: Sequence[bytes]) -> bytes:
    """Encode log entries as one file (an entry bundle): each entry preceded by its length as 2 big-endian bytes.

    Spec: BRD-11
    """
    return b"".join(len(line).to_bytes(2, "big") + line for line in lines)


def unpack_entries(data: bytes, width: int) -> list[bytes]:
    """Split an untrusted file of log entries (a bundle); raise EncodingError unless it has exactly `width` entries.

    Spec: BRD-11
    """
    lines: list[bytes] = []
    position = 0
    while position < len(data) and len(lines) < width:
        start = position + 2
        position = start + int.from_bytes(data[position:start], "big")
        lines.append(data[start:position])
    if position != len(data) or len(lines) != width:
        raise EncodingError(
            "An entry bundle does not hold exactly {width} entries.", width=width, check="BRD-11"
        )
    return lines


def pack_ballot(ballot: bytes) -> bytes:
    """Encode a ballot for the log's ballot files: its length as 4 big-endian bytes, then the ballot.

    The ballot is empty for a log entry of another kind.

    Spec: BRD-12
    """
    return len(ballot).to_bytes(BALLOT_LENGTH_BYTES, "big") + ballot


def widen_path(path: str, size: int) -> str:
    """Return the path of the file that replaces a partial tile or entry bundle once the log has `size` entries.

    Other paths are returned unchanged.

    Spec: BRD-14
    """
    match = _PATH.fullmatch(path)
    if not match or match[1] == "ballots":
        return path
    level, number, width = parse_tile_path(path)
    now = width_at(level, number, size)
    has_grown = 0 < width < now and path == _numbered_path(match[1], number, width)
    return _numbered_path(match[1], number, now) if has_grown else path


def narrow_tile(data: bytes, wide: str, path: str) -> bytes:
    """Recover the log's earlier partial tile or entry bundle `path` from the bytes of its later, longer version."""
    width = parse_tile_path(path)[2]
    if path.startswith("tile/entries/"):
        return pack_entries(unpack_entries(data, parse_tile_path(wide)[2])[:width])
    return data[: width * HASH_BYTES]
