# SPDX-License-Identifier: GPL-3.0-or-later
"""Showing the text with which a trustee announces the end; for commands and sessions.

Spec: RMT-25
"""

from __future__ import annotations

from pathlib import Path

from evote.office.trustee.announcement import announce_end
from evote.office.wizard.prompts import progress_bar, tell, tell_each


def show_announcement(directory: Path, workers: int | None = None) -> None:
    """Verify an ended record against this machine's memory, and show what to send to the electors."""
    with progress_bar("Verifying the finished record") as progress:
        announcement = announce_end(directory, workers=workers, progress=progress)
    if not announcement.has_memory:
        tell(
            "This machine remembers no part in this count, so it cannot tell whether an act that you signed is "
            "missing. If you can, announce from the machine on which you signed."
        )
    if announcement.lacking:
        tell(
            "This record lacks something that was signed or tested on this machine. Tell the other trustees too."
        )
    tell(
        "Each trustee sends this to the electors, on the committee's own channel and not through the voting site:"
    )
    tell_each(announcement.text.splitlines())
