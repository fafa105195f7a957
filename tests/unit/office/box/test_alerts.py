# SPDX-License-Identifier: GPL-3.0-or-later
"""Typed alerts: what a program can act on, and what enters the log of operations (BOX-13)."""

from __future__ import annotations

import re
from pathlib import Path

from evote.office.box.integrity_problem_types import Alert, AlertKind, IntegrityReport
from evote.phrases import Phrase

PAGE = Path(__file__).parents[4] / "spec" / "server.md"


def test_integrity_report_passes_only_without_alerts() -> None:
    alert = Alert(AlertKind.BALLOT_LOST, "box.db", Phrase("The log holds 1 ballot that the box does not."))
    assert IntegrityReport(7).sound
    assert not IntegrityReport(7, (alert,)).sound


def test_specification_lists_every_alert_kind() -> None:
    section = PAGE.read_text(encoding="utf-8").split("**BOX-13", 1)[1].split("## ", 1)[0]
    assert re.findall(r"(?m)^\| `([a-z-]+)`", section) == [kind.value for kind in AlertKind]
