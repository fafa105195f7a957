# SPDX-License-Identifier: GPL-3.0-or-later
"""A guided session waits for the server through a failure of the network."""

from __future__ import annotations

from types import SimpleNamespace
from unittest.mock import MagicMock, Mock

from evote.errors import CouldNotCheck
from evote.office.wizard.remote.polling import wait_for_change
from evote.office.wizard.ui import WizardUI, using_ui


def test_waiting_shows_a_network_failure_and_goes_on_until_the_state_changes() -> None:
    before = SimpleNamespace(revision="1", awaited=(), trustees={})
    answers = [before, CouldNotCheck("No answer."), before, SimpleNamespace(revision="2")]
    ui = MagicMock(spec=WizardUI)
    with using_ui(ui):
        wait_for_change(Mock(state=Mock(side_effect=answers)), before)
    shown = [str(call.args[0]) for call in ui.waiting.call_args_list]
    assert shown == ["Waiting for the server", "No answer.", "Waiting for the server"]
