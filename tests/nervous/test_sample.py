# SPDX-License-Identifier: GPL-3.0-or-later
"""One of the elections of `./scripts/rehearse.sh`, with Ctrl-Z at every question and a sample of the other keys."""

from __future__ import annotations

from itertools import cycle

import pytest

from nervous.elections import Story, hold


@pytest.mark.exhaustive  # always: tests/session/test_tutorial.py and tests/cli/test_ceremony_session.py
def test_a_nervous_bureau_ends_with_minutes_that_hold_all_that_was_said(tmp_path) -> None:
    bureau = hold(
        Story("fr", one_folder=True, hat=True), tmp_path, set(), cycle([False] * 32 + [True]).__next__
    )
    assert len(bureau.said) > 5
