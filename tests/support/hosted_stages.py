# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies of one hosted toy election at each of its stages, each built once per run."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from support.hosted import HostedElection, hosted_draft
from support.shared import built_once

STAGES = (
    "preparation", "drill", "ready", "seal", "opening", "scheduled", "voting", "closing", "decryption", "minutes", "ended",
)  # fmt: skip
HostedAt = Callable[[str], HostedElection]


def _built(factory: pytest.TempPathFactory, stage: str) -> HostedElection:
    def build(root: Path) -> None:
        if stage == STAGES[0]:
            hosted = HostedElection.create(root)
        else:
            hosted = _built(factory, STAGES[STAGES.index(stage) - 1]).copy_to(root).run_until(stage)
        (root / "now").write_text(str(hosted.clock.now))

    root = built_once(factory, f"hosted-{stage}", build)
    return HostedElection(root, float((root / "now").read_text()))


@pytest.fixture
def hosted_at(tmp_path_factory: pytest.TempPathFactory) -> HostedAt:
    """Gives a new copy of the election at a stage. Its key was dealt on a laptop, and the server stores the shares."""
    return lambda stage: _built(tmp_path_factory, stage).copy_to(tmp_path_factory.mktemp("hosted"))


def _built_with_endings(factory: pytest.TempPathFactory, stage: str) -> HostedElection:
    def build(root: Path) -> None:
        if stage == "voting":
            hosted = HostedElection.create(root, hosted_draft(checking_minutes=15, early_closing=True))
        else:
            hosted = _built_with_endings(factory, STAGES[STAGES.index(stage) - 1]).copy_to(root)
        (root / "now").write_text(str(hosted.run_until(stage).clock.now))

    root = built_once(factory, f"hosted-endings-{stage}", build)
    return HostedElection(root, float((root / "now").read_text()))


@pytest.fixture
def with_endings_at(tmp_path_factory: pytest.TempPathFactory) -> HostedAt:
    """Like `hosted_at`, from `voting` on, for an election that may close early and has 15 minutes for checking."""
    return lambda stage: _built_with_endings(tmp_path_factory, stage).copy_to(
        tmp_path_factory.mktemp("hosted")
    )
