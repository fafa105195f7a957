# SPDX-License-Identifier: GPL-3.0-or-later
"""Paths and encoding of log tiles and bundles."""

from __future__ import annotations

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from evote._core.crypto.merkle import leaf_hash, root_of, tree_root
from evote._core.record import log_tiles
from evote._core.record.log_tiles import TileEdge
from evote.errors import BoardInconsistency, EncodingError, ParameterError
from support.properties import examples


def test_tile_and_bundle_paths_have_specified_format() -> None:
    assert log_tiles.tile_path(0, 1234067) == "tile/0/x001/x234/067"
    assert log_tiles.tile_path(2, 0, 5) == "tile/2/000.p/5"
    assert log_tiles.entries_path(273) == "tile/entries/273"
    assert log_tiles.ballots_path(1000, 255) == "ballots/x001/000.p/255"


def test_log_paths_lists_expected_tiles_for_log_size() -> None:
    assert list(log_tiles.log_paths(0)) == ["checkpoint"]
    assert set(log_tiles.log_paths(256)) == {
        "checkpoint", "tile/entries/000", "ballots/000", "tile/0/000", "tile/1/000.p/1",
    }  # fmt: skip
    assert "tile/1/000.p/1" in set(log_tiles.log_paths(257))
    assert "tile/2/000.p/1" in set(log_tiles.log_paths(70000))
    assert "tile/1/001.p/17" in set(log_tiles.log_paths(70000))


@settings(max_examples=examples(50))
@given(st.integers(0, 80000))
def test_log_path_listing_count_and_predicate_agree(size: int) -> None:
    paths = set(log_tiles.log_paths(size)) - {"checkpoint"}
    assert len(paths) == log_tiles.count_paths(size)
    assert all(log_tiles.is_log_path(path, size) for path in paths)
    for other in {size - 1, size + 1, size * 2, size + 256} - {-1, size}:
        others = set(log_tiles.log_paths(other)) - {"checkpoint"} - paths
        assert not any(log_tiles.is_log_path(path, size) for path in others)


@pytest.mark.parametrize(
    "path",
    [
        "tile/0/00", "tile/0/0000", "tile/0/x000/000", "tile/00/000", "tile/x/000", "tile/0/001", "tile/9/000",
        "tile/0/000.p/256", "tile/0/000.p/0", "tile/0/000.p/044", "tile/0/000.p/1", "tile/0/000/", "tile",
        "tile/0/\u0660\u0660\u0660", "entries/000", "ballots/0/000", "tile/entries/000.p", "tile/../tile/0/000",
        "checkpoint", "tile/0/x999/x999/x999/x999/x999/999",
    ],
)  # fmt: skip
def test_is_log_path_rejects_malformed_or_out_of_range_path(path: str) -> None:
    assert log_tiles.is_log_path("tile/0/000", 300)
    assert not log_tiles.is_log_path(path, 300)


def test_tile_path_is_parsed_into_level_index_and_width() -> None:
    assert log_tiles.parse_tile_path("tile/1/x001/002.p/7") == (1, 1002, 7)
    assert log_tiles.parse_tile_path("/copy.p/of/tile/0/003") == (0, 3, 256)
    for path in ("tile/0/003\n", "tile/0/03", "subtile/0/003"):
        with pytest.raises(ParameterError) as caught:
            log_tiles.parse_tile_path(path)
        assert caught.value.check == "BRD-14"


def build(size: int) -> tuple[TileEdge, dict[str, bytes], list[bytes]]:
    edge, store = TileEdge(), {}
    leaves = [leaf_hash(b"%d" % i) for i in range(size)]
    for leaf in leaves:
        store.update({tile.path: tile.data for tile in edge.add(leaf)})
    store.update({tile.path: tile.data for tile in edge.partial_tiles()})
    return edge, store, leaves


@pytest.mark.parametrize(
    "size",
    [
        0,
        1,
        2,
        3,
        255,
        256,
        257,
        511,
        512,
        513,
        1000,
        pytest.param(65536, marks=pytest.mark.e2e),
        65536 + 256 + 3,
    ],
)
def test_incrementally_built_log_tiles_give_correct_merkle_root(size: int) -> None:
    edge, store, leaves = build(size)
    assert edge.root() == root_of(leaves)
    assert set(store) == {
        path for path in log_tiles.log_paths(size) if path.startswith(("tile/0", "tile/1", "tile/2"))
    }
    again = TileEdge.load(size, store.__getitem__)
    assert (again.root(), again.levels) == (edge.root(), edge.levels)
    for earlier in {0, 1, size // 3, size // 2, size - 1, size} & set(range(size + 1)):
        assert tree_root(earlier, log_tiles.tile_nodes(size, store.__getitem__)) == root_of(leaves[:earlier])


def test_tile_of_wrong_length_raises_board_inconsistency() -> None:
    _, store, _ = build(300)
    for broken in (b"", bytes(32), bytes(44 * 32 + 1)):
        changed = {**store, "tile/0/001.p/44": broken}
        with pytest.raises(BoardInconsistency) as caught:
            TileEdge.load(300, changed.__getitem__)
        assert caught.value.check == "BRD-10"
        with pytest.raises(BoardInconsistency) as caught:
            tree_root(300, log_tiles.tile_nodes(300, changed.__getitem__))
        assert caught.value.check == "BRD-10"


def test_entry_bundle_round_trips_and_rejects_wrong_length() -> None:
    lines = [b"a\n", b"", b"bc\n"]
    data = log_tiles.pack_entries(lines)
    assert data == b"\0\2a\n\0\0\0\3bc\n"
    assert log_tiles.unpack_entries(data, 3) == lines
    for changed, width in (
        (data, 2),
        (data, 4),
        (data[:-1], 3),
        (data + b"\0", 3),
        (data + b"\0\0", 3),
        (b"", 1),
    ):
        with pytest.raises(EncodingError) as caught:
            log_tiles.unpack_entries(changed, width)
        assert caught.value.check == "BRD-11"


def test_packed_ballot_has_four_byte_length_prefix() -> None:
    assert log_tiles.pack_ballot(b"") == bytes(4)
    assert log_tiles.pack_ballot(b"ab") == b"\0\0\0\2ab"
