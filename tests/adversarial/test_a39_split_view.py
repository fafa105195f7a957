# SPDX-License-Identifier: GPL-3.0-or-later
"""A39: two disjoint quorums are shown the box and the box less one ballot.

A share remembers the one closing root that it served. A trustee whose machine lost that memory is not protected by
it: then only the closing root, read aloud, tells (see the limitations).
"""

from __future__ import annotations

import pytest

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote.errors import StateError, StorageError
from evote.office.count.decryption_shares import post_decryption_shares
from evote.office.trustee.share_usage import FileShareUsageLog
from support.simulator import CLOSES, World, small_world

FIRST, SECOND = ("garnier", "moreau", "roux"), ("lefevre", "petit", "fontaine")
VOTES = {"one-all": ["a", "b", "a"], "two-x": ["c"]}


@pytest.fixture
def views(tmp_path) -> tuple[World, World]:
    """The box, and the box less one ballot and its mark; each verifies by itself."""
    whole = small_world(tmp_path / "whole", votes=VOTES)
    less = whole.copy(tmp_path / "less")
    record = whole.record
    less.ballots = less.ballots[1:]
    less.carry_upwards(
        [
            (Kind.SEAL, record.bytes_of(paths.SEAL)),
            (Kind.OPEN, record.bytes_of(paths.OPEN)),
            *((Kind.BALLOT, one) for one in less.ballots),
        ]
    )
    whole.close()
    less.close()
    assert whole.verify_closing().point != less.verify_closing().point
    return whole, less


def open_with(world: World, trustee: str, *places) -> None:
    memory = FileShareUsageLog(places)
    post_decryption_shares(world.folder, world.verify_closing(), world.shares[trustee], memory, CLOSES + 1)


@pytest.mark.parametrize("trustee", FIRST + SECOND)
def test_trustee_refuses_to_decrypt_second_version_of_closed_log(views, tmp_path, trustee) -> None:
    whole, less = views
    open_with(whole, trustee, tmp_path / "served")
    with pytest.raises(StateError) as caught:
        open_with(less, trustee, tmp_path / "served")
    assert caught.value.check == "SHR-5"
    assert not (less.folder / "inbox").exists()
    open_with(whole, trustee, tmp_path / "served")  # the same box as often as needed


@pytest.mark.parametrize("kept", [0, 1])
def test_one_surviving_share_usage_log_blocks_decrypting_second_version_of_ballot_log(
    views, tmp_path, kept
) -> None:
    whole, less = views
    places = (tmp_path / "state" / "served", tmp_path / "usb" / "share.served")
    open_with(whole, "moreau", *places)
    places[1 - kept].unlink()
    with pytest.raises(StateError) as caught:
        open_with(less, "moreau", *places)
    assert caught.value.check == "SHR-5"


def test_decryption_is_refused_when_share_usage_log_is_unwritable(views, tmp_path) -> None:
    whole, _ = views
    blocked = tmp_path / "file"
    blocked.write_bytes(b"")
    with pytest.raises(StorageError) as caught:
        open_with(whole, "moreau", blocked / "served")
    assert caught.value.check == "SHR-5"
    assert not (whole.folder / "inbox").exists()


def test_split_views_of_log_have_different_merkle_roots_at_closing(views) -> None:
    whole, less = views
    assert whole.verify_closing().point.root != less.verify_closing().point.root
