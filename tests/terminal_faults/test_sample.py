# SPDX-License-Identifier: GPL-3.0-or-later
"""One of the elections of `./scripts/rehearse.sh`, with Ctrl-Z at every question and a sample of the other keys."""

from __future__ import annotations

from itertools import cycle

import pytest

from terminal_faults.elections import Story, hold


@pytest.mark.exhaustive  # always: tests/wizard/test_tutorial.py and tests/cli/test_ceremony_wizard.py
def test_wizard_election_with_user_mistakes_keeps_all_remarks_in_minutes(tmp_path) -> None:
    bureau = hold(
        Story("fr", one_folder=True, hat=True), tmp_path, set(), cycle([False] * 32 + [True]).__next__
    )
    assert len(bureau.said) > 5
