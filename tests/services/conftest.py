# SPDX-License-Identifier: GPL-3.0-or-later
"""Fixtures that run a test on both SQLite and PostgreSQL."""

from __future__ import annotations

import pytest


@pytest.fixture(params=["sqlite", pytest.param("postgresql", marks=pytest.mark.resilience)])
def stores(request: pytest.FixtureRequest) -> tuple[str, str]:
    """URLs of an empty register and an empty box; "" for SQLite files in the election's folder."""
    if request.param == "sqlite":
        return "", ""
    return request.getfixturevalue("postgres").fresh_urls()
