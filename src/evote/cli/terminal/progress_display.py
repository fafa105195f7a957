# SPDX-License-Identifier: GPL-3.0-or-later
"""What a terminal shows during long work: a line for the work, and one for each pass that is running."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from datetime import timedelta

from rich.console import Console, RenderableType
from rich.progress import Progress, ProgressColumn, SpinnerColumn, Task, TextColumn
from rich.progress_bar import ProgressBar
from rich.table import Table

from evote.cli.terminal.i18n import translated
from evote.phrases import Phrase


class ProgressDisplay(Progress):
    """The lines of one piece of work, which are erased when it ends."""

    def __init__(self, terminal: Console, title: str) -> None:
        super().__init__(
            SpinnerColumn("line" if terminal.options.ascii_only else "dots"),
            TextColumn("{task.description}", markup=False),
            _CountColumn(),
            console=terminal,
            transient=True,
            refresh_per_second=4,  # drawing takes processor time from the work
        )
        self._work = self.add_task(title, total=None)

    def show_count(self, _what: str, done: int, total: int) -> None:
        """Give the work a bar, and remove it once it is full, since the work may go on."""
        if done < total:
            self.update(self._work, completed=done, total=total)
        else:
            self.tasks[0].total = None  # `update` cannot remove a total
            self.update(self._work, completed=0)

    @contextmanager
    def showing_pass(self, title: Phrase, total: int | None) -> Iterator[Callable[[int], None]]:
        """Show a line for a pass while it lasts."""
        task = self.add_task(translated(title), total=total)
        try:
            yield lambda done: self.update(task, completed=done)
        finally:
            self.remove_task(task)


class _CountColumn(ProgressColumn):
    """A bar and the time left; without a total, the time spent and any count."""

    def render(self, task: Task) -> RenderableType:
        if not task.total:
            return f"{_duration(task.elapsed)} {task.completed or ''}"
        row, count = Table.grid(), f" {task.completed}/{task.total} {_duration(task.time_remaining)}"
        row.add_row(ProgressBar(task.total, task.completed, width=16), count)
        return row


def _duration(seconds: float | None) -> str:
    return "" if seconds is None else str(timedelta(seconds=int(seconds)))
