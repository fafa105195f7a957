# SPDX-License-Identifier: GPL-3.0-or-later
"""Guided sessions do not take the mode from the server."""

from __future__ import annotations

from dataclasses import replace
from pathlib import Path
from unittest.mock import MagicMock

import pytest

from evote.office import RemoteElection
from evote.office.wizard.remote.session import run_remote_session
from evote.office.wizard.runner import QuitSession
from evote.office.wizard.ui import WizardUI
from support.hosted import HostedElection
from support.remote_in_process import answering, asgi_server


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
