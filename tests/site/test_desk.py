# SPDX-License-Identifier: GPL-3.0-or-later
"""Whole elections on the desk, in a real browser, with no command typed after the start."""

from __future__ import annotations

from pathlib import Path

import pytest
from playwright.sync_api import Browser

from support.desk_election import CHOICES, hold_election


def test_a_works_council_from_the_spreadsheets_to_the_minutes(browser: Browser, tmp_path: Path) -> None:
    hold_election(browser, tmp_path, "works-council", real=False)


@pytest.mark.exhaustive
@pytest.mark.parametrize("kind", CHOICES)
def test_real_elections_at_full_size(browser: Browser, tmp_path: Path, kind: str) -> None:
    """A real vote closes at its hour, so each of these lasts some ten minutes."""
    hold_election(browser, tmp_path, kind, real=True, minutes=9)
