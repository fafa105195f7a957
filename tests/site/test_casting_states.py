# SPDX-License-Identifier: GPL-3.0-or-later
"""The state machine of the ballot page, on its own under Node."""

from __future__ import annotations

from pathlib import Path

import pytest

from support.node import run


@pytest.mark.smoke
def test_ballot_page_state_machine_passes_node_tests() -> None:
    assert "# fail 0" in run("node", "--test-reporter=tap", Path(__file__).with_name("casting.test.js"))
