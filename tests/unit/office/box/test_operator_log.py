# SPDX-License-Identifier: GPL-3.0-or-later
"""Rate limiting of the operator log."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from evote.office.box.stores import throttled_problem_logging


def test_operator_log_repeats_each_message_at_most_once_a_minute(
    caplog: pytest.LogCaptureFixture, monkeypatch: pytest.MonkeyPatch
) -> None:
    """BOX-20"""
    monkeypatch.setattr(throttled_problem_logging, "_logged_at", {})
    told = []
    for now, cause in (
        (0, "disk"),
        (1, "disk"),
        (1, "database"),
        (59, "disk"),
        (60, "disk"),
        (60, "database"),
    ):
        caplog.clear()
        monkeypatch.setattr(throttled_problem_logging, "time", SimpleNamespace(monotonic=lambda now=now: now))
        throttled_problem_logging.log_for_operator(cause)
        told += [(now, record.name, record.message) for record in caplog.records]
    assert told == [(0, "evote.box", "disk"), (1, "evote.box", "database"), (60, "evote.box", "disk")]
