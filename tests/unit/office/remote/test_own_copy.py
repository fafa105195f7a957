# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice that trustees use their own copy of the page belongs to one key (RMT-27)."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.manifest.regime import is_own_copy_advised
from evote._core.manifest.templates import small_list_election, works_council
from evote.errors import StateError
from evote.frontend.files import load_snapshot, snapshot_election, write_durably
from evote.office import Exchange
from support.hosted import OPENS, HostedElection
from support.hosted_stages import HostedAt


def test_own_copy_is_advised_for_every_real_election() -> None:
    council, club = works_council(OPENS), small_list_election(OPENS)
    drafts = (council.replace(mode="REAL"), council.replace(mode="TEST"), club.replace(mode="REAL"))
    assert list(map(is_own_copy_advised, drafts)) == [True, False, True]


def test_own_copy_cannot_be_chosen_for_a_key_that_exists(hosted_at: HostedAt) -> None:
    exchange = hosted_at("drill").exchange
    for _ in range(2):
        exchange.open_key_meeting(own_copy=True)
    assert exchange.uses_own_copy()
    exchange.cancel_key_meeting()
    assert (exchange.status().has_key, exchange.uses_own_copy()) == (True, False)

    opened = hosted_at("voting").exchange
    with pytest.raises(StateError):
        opened.open_key_meeting(own_copy=True)
    assert not opened.uses_own_copy()


def test_own_copy_outlasts_a_cancelled_meeting_and_a_backup_but_not_its_key(
    hosted_at: HostedAt, tmp_path: Path
) -> None:
    hosted = hosted_at("preparation")
    exchange = hosted.exchange
    exchange.open_key_meeting(own_copy=True)
    exchange.cancel_key_meeting()
    assert exchange.uses_own_copy()  # the trustees may already have their links
    hosted.deal_on_laptop(own_copy=True)
    exchange.open_key_meeting()
    exchange.cancel_key_meeting()
    assert exchange.uses_own_copy()

    files: dict[str, bytes] = {}
    snapshot_election(hosted.folder, lambda name, chunk: files.update({name: files.get(name, b"") + chunk}))
    for name, data in files.items():
        if not name.endswith("/"):
            write_durably(tmp_path / name, data)
    load_snapshot(tmp_path)
    assert Exchange(tmp_path).uses_own_copy()

    hosted.deal_on_laptop()
    assert not exchange.uses_own_copy()


def test_state_without_the_choice_is_stored_as_earlier_releases_did() -> None:
    hosted = HostedElection.create()
    hosted.exchange.open_key_meeting()
    assert b"own_copy" not in hosted.read("private/exchange/state.json")
