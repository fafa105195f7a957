# SPDX-License-Identifier: GPL-3.0-or-later
"""What several commands say about paper voting."""

from __future__ import annotations

from evote._core.manifest.timetable import PaperVoting
from evote.cli.terminal.console import format_time, say


def say_paper_hours(paper: PaperVoting) -> None:
    """Print when any polling station opens, and when paper voting ends."""
    if "station" in paper.channels:
        say("The polling station opens {time}.", time=format_time(paper.opens))
    say("Paper voting ends {time}.", time=format_time(paper.ends))


def say_paper_steps(directory: object) -> None:
    """Print the commands that lead from the closing of the online vote to the paper count."""
    say("Next, print the sheets: evote paper {directory} --print sheets.pdf", directory=directory)
    say("Once the papers are counted: evote paper {directory} --sheet count.csv", directory=directory)
    say("Fill in that table, then: evote paper {directory} --enter count.csv", directory=directory)
