# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets a test move the clock of a running site without causing a gap in its real votes (GAP-1)."""

from __future__ import annotations

from pathlib import Path

from evote.storage.election.time_note import skip_to


def skip_votes_to(site_folder: Path, moment: float) -> None:
    """Note that the scheduler has run until a moment. Call it before the clock moves, or the scheduler sees a gap."""
    for election in site_folder.glob("elections/[!.]*"):
        skip_to(election, moment)


def outlast_last_pass(root: Path) -> None:
    """Let a restore follow the loss of a machine at once, as if the two minutes that it waits for had passed."""
    for trace in root.rglob("last-pass"):
        trace.unlink()
