# SPDX-License-Identifier: GPL-3.0-or-later
"""Terminal output: translated lines, JSON, digests, times, progress bars and spinners.

LNG-7: On a terminal, no meaning is conveyed by colour, position or movement alone. Progress is shown only on a
terminal, on standard error, and `NO_COLOR` and `TERM=dumb` are honoured.
"""

from __future__ import annotations

import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from typing import Any, LiteralString

from rich.console import Console

from evote._core.record import paths
from evote._internal.progress import watching_progress
from evote.cli.terminal.i18n import translated
from evote.errors import ParameterError
from evote.languages import hour_in_words
from evote.phrases import Phrase, printable
from evote.storage.files import is_file


class _Console(Console):
    """A rich console that survives Ctrl-C, and raises `BrokenPipeError` when its output pipe is closed."""

    def print(self, *objects: Any, **options: Any) -> None:
        """Print text."""
        with self._leaving_buffer():
            super().print(*objects, **options)

    def control(self, *control: Any) -> None:
        """Send control codes, such as those that clear the screen."""
        with self._leaving_buffer():
            super().control(*control)

    @contextmanager
    def _leaving_buffer(self) -> Iterator[None]:
        """Interrupted as it leaves its buffer, rich would hold back all later output, such as how to resume."""
        try:
            yield
        except KeyboardInterrupt:
            self._buffer_index = 0
            raise

    def on_broken_pipe(self) -> None:
        """Raise `BrokenPipeError` instead of exiting, so that the command chooses the exit status."""
        raise BrokenPipeError


console = _Console(highlight=False, soft_wrap=True, emoji=False)
_GROUPS_PER_LINE = 4


def say(
    text: LiteralString | Phrase = "", plural: LiteralString = "", number: int = 1, /, **values: object
) -> None:
    """Translate a message template with its values, and print it on one line without wrapping."""
    console.print(translated(text, plural, number, **values), markup=False)


def say_each(sentences: Iterable[Phrase]) -> None:
    """Print each sentence on its own line, as `say` does."""
    for sentence in sentences:
        say(sentence)


def say_json(answer: Mapping[str, object]) -> None:
    """Print a mapping as one line of JSON, which is the same in every language."""
    escape = not console.encoding.startswith("utf")  # a code page would replace some characters by "?"
    console.print(json.dumps(answer, sort_keys=True, ensure_ascii=escape, default=str), markup=False)


def format_digest(digest: bytes) -> str:
    """Format a digest as groups of four hexadecimal digits, for reading aloud."""
    return digest.hex(" ", -2)


def say_digest(digest: bytes, title: LiteralString = "", **values: object) -> None:
    """Print a title, if given, and a digest for reading aloud, in lines of four groups of four hexadecimal digits."""
    if title:
        say(title, **values)
    groups = format_digest(digest).split()
    for start in range(0, len(groups), _GROUPS_PER_LINE):
        console.print("    " + "  ".join(groups[start : start + _GROUPS_PER_LINE]), markup=False)


def format_time(seconds: int) -> str:
    """Format POSIX seconds as a date and time in words, in the output language."""
    return translated(hour_in_words(seconds))


def verify_not_a_record(directory: Path) -> None:
    """Raise `ParameterError` if the user gave a published record's folder instead of the election folder."""
    if is_file(directory / paths.SEAL):
        raise ParameterError(
            "{directory} is a record; give the folder that contains it.", directory=printable(directory)
        )


@contextmanager
def progress_bar(title: LiteralString | Phrase) -> Iterator[Callable[[str, int, int], None]]:
    """Show on a terminal that work goes on, and yield a callback (what, done, total) that adds a bar.

    Each pass that the library makes meanwhile gets a line of its own. A dumb terminal gets only the title.

    Spec: LNG-7
    """
    terminal = Console(stderr=True)
    if terminal.is_dumb_terminal:
        terminal.print(translated(title), markup=False)
    if terminal.is_dumb_terminal or not terminal.is_terminal:
        yield lambda *_: None
        return
    from evote.cli.terminal.progress_display import ProgressDisplay  # slow to import

    with ProgressDisplay(terminal, translated(title)) as display, watching_progress(display.showing_pass):
        yield display.show_count


@contextmanager
def spinner(title: LiteralString | Phrase) -> Iterator[None]:
    """Like `progress_bar`, for work that takes no callback."""
    with progress_bar(title):
        yield
