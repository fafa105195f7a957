# SPDX-License-Identifier: GPL-3.0-or-later
"""Guided sessions remember the ballot box between runs (RMT-11), and do not take the mode from the server."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock, Mock

import pytest

from evote.errors import CouldNotCheck, StateError
from evote.office import RemoteElection
from evote.protocol.ballot_box_fingerprint import verify_same_box
from evote.wizard import QuitSession, WizardUI, run_remote_session
from evote.wizard.ballot_box_comparison import comparing_boxes
from evote.wizard.ui import using_ui
from support.hosted import HostedElection
from support.remote_in_process import answering, asgi_server

OURS, OTHER = "a" * 64, "b" * 64
KEYS, OTHER_KEYS = (Mock(digest=Mock(return_value=bytes([number]) * 32)) for number in (1, 2))


@pytest.fixture
def ui() -> Iterator[Mock]:
    with using_ui(mock := Mock(spec=WizardUI)):
        yield mock


def compare(own: str, pasted: str, keys: Mock = KEYS) -> None:
    with comparing_boxes(keys, own):
        verify_same_box(own, pasted)


def test_second_box_for_a_key_is_refused_and_never_shown(ui: Mock) -> None:
    compare(OURS, OURS)
    with pytest.raises(StateError, match="already shown a different"):
        compare(OTHER, OTHER)
    assert OTHER not in str(ui.mock_calls)
    compare(OURS, OURS)
    compare(OTHER, OTHER, OTHER_KEYS)


def test_difference_stands_until_it_is_declared_a_mistake(ui: Mock) -> None:
    with pytest.raises(StateError, match="Another trustee"):
        compare(OURS, OTHER)
    ui.confirm.return_value = False
    with pytest.raises(StateError, match="stays stopped"):
        compare(OURS, OURS)
    ui.confirm.return_value = True
    compare(OURS, OURS)
    compare(OURS, OURS)
    assert ui.confirm.call_count == 2


def test_damaged_memory_gives_no_verdict(ui: Mock, tmp_path: Path) -> None:
    compare(OURS, OURS)
    (tmp_path / "state/boxes" / KEYS.digest().hex()).write_bytes(b"a")
    with pytest.raises(CouldNotCheck):
        compare(OURS, OURS)


def test_unwritable_state_folder_is_reported_and_hides_no_difference(ui: Mock, tmp_path: Path) -> None:
    (tmp_path / "state").write_bytes(b"")
    with pytest.raises(StateError, match="Another trustee"):
        compare(OURS, OTHER)
    assert "will not be remembered" in str(ui.mock_calls)


@pytest.mark.parametrize("stage", ["drill", pytest.param("opening", marks=pytest.mark.e2e)])
def test_station_banner_ignores_mode_that_server_claims(stage: str, tmp_path: Path, monkeypatch) -> None:
    hosted = HostedElection.create().run_until(stage)
    sync = RemoteElection.sync

    def claiming_real(*arguments, **options):
        synced = sync(*arguments, **options)
        return replace(synced, state=replace(synced.state, mode="REAL"))

    monkeypatch.setattr(RemoteElection, "sync", claiming_real)
    ui = MagicMock(spec=WizardUI)
    ui.begin_step.side_effect = QuitSession
    with asgi_server(hosted.app) as server, answering(server), pytest.raises(QuitSession):
        run_remote_session(
            RemoteElection(f"https://vote.test/#{hosted.token('station')}"), tmp_path / "copy", ui
        )
    assert ui.begin_step.call_args.args[2] == "TEST"
