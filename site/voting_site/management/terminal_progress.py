# SPDX-License-Identifier: GPL-3.0-or-later
"""Shows on a terminal that a slow command is working, and how far it is."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from voting_site.batches import Progress


@contextmanager
def showing_progress(title: str) -> Iterator[Progress]:
    """Show a bar on standard error if that is a terminal. It only moves to and fro until it is given a total."""
    if not sys.stderr.isatty():
        yield lambda _done, _total: None
        return
    from rich import console, progress  # slow to import

    columns = (
        progress.TextColumn(title),
        progress.BarColumn(),
        progress.TaskProgressColumn(),
        progress.TimeElapsedColumn(),
    )
    terminal = console.Console(stderr=True)
    with progress.Progress(*columns, console=terminal, transient=True, redirect_stdout=False) as display:
        task = display.add_task("", total=None)
        yield lambda done, total: display.update(task, completed=done, total=total)
