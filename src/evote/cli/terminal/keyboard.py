# SPDX-License-Identifier: GPL-3.0-or-later
"""Key-by-key input, with terminal echo off and no limit on line length.

A code therefore stays hidden even if typed too early or after Ctrl-Z, and interrupts are noticed at any time.
"""

from __future__ import annotations

import codecs
import os
import re
import select
import signal
import sys
import threading
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from pathlib import Path
from typing import Any, Final

import click
from rich.cells import cell_len

from evote.interrupts import interrupts

Echo = Callable[[str], str]
"""Maps typed text to displayed text."""
_INPUT, _LOCAL, _CONTROLS = 0, 3, 6
_PAUSE: Final = 0.25  # seconds without a key: longer than any gap in a paste
_CTRL_D: Final = "\x04"
_KEYS: Final = re.compile(r"\x1b(?:\[\[?[0-?]*[ -/]*[@-~]|O.)|\r\n|[^\x00-\x1f\x7f]+|.", re.DOTALL)
_PARTIAL_ESCAPE: Final = re.compile(r"\x1b(\[[0-?]*|O)?\Z")


class Keyboard:
    """A terminal that this process has taken over."""

    def __init__(self, descriptor: int, write: Callable[[str], object]) -> None:
        import termios  # POSIX only, and not needed to read a record

        self._descriptor, self._write = descriptor, write
        self._theirs, ours = termios.tcgetattr(descriptor), termios.tcgetattr(descriptor)
        ours[_INPUT] &= ~(termios.ICRNL | termios.IXON)  # Ctrl-S would freeze the screen
        ours[_LOCAL] &= ~(termios.ECHO | termios.ICANON | termios.IEXTEN)
        ours[_CONTROLS][termios.VMIN], ours[_CONTROLS][termios.VTIME] = 1, 0
        self._ours = ours
        self._decoder = codecs.getincrementaldecoder(sys.stdin.encoding)("replace")
        self._keys = deque[str]()
        self._last = ""
        self._resumed = self._fresh = False

    def _set(self, modes: list[Any]) -> None:
        """Set the terminal modes and discard pending input."""
        import termios

        with suppress(termios.error):  # it may be gone
            termios.tcsetattr(self._descriptor, termios.TCSAFLUSH, modes)

    def _resume(self, *_: object) -> None:
        self._set(self._ours)
        self._resumed = True

    @contextmanager
    def taken(self) -> Iterator[None]:
        """Keep echo off, even after suspension to a shell, and always restore the terminal on exit."""
        with (
            signal_handler(signal.SIGCONT, self._resume),
            signal_handler(
                signal.SIGQUIT, lambda *_: signal.raise_signal(signal.SIGINT)
            ),  # a core file would hold secrets
        ):
            try:
                self._set(self._ours)
                yield
            finally:
                self._set(self._theirs)

    @contextmanager
    def lent(self) -> Iterator[None]:
        """Leave the terminal, and Ctrl-C, to another program."""
        with signal_handler(signal.SIGCONT, signal.SIG_DFL), signal_handler(signal.SIGINT, lambda *_: None):
            try:
                self._set(self._theirs)
                yield
            finally:
                self._set(self._ours)

    def line(self, prompt: str, shown: Echo) -> str:
        """Ask for a line, discarding type-ahead; raise `EOFError` on Ctrl-D or a closed terminal."""
        self._begin()
        lines = [""]
        self._type(prompt, lines, shown, lambda: None)
        return lines[0]

    def text(self, prompt: str, keep: Callable[[str], None]) -> None:
        """Read lines until Ctrl-D, or an empty line with no input after it.

        `keep` receives the whole text so far, before new input is echoed.
        """
        self._begin()
        lines = [""]

        def save() -> None:
            coming = [*lines]
            for key in self._keys:
                coming[-1:] = [coming[-1], ""] if key[0] in "\r\n" else [_apply_key(coming[-1], key)]
            keep("\n".join(coming))

        with suppress(EOFError):
            while self._type(prompt, lines, str, save) or self._listen():
                lines.append("")

    def _begin(self) -> None:
        self._set(self._ours)
        self._keys.clear()
        self._resumed = False

    def _type(self, prompt: str, lines: list[str], shown: Echo, save: Callable[[], None]) -> str:
        """Read keys into `lines[-1]` until Enter."""
        self._write(prompt)
        while True:
            heard, before = self._listen(), shown(lines[-1])
            if self._resumed:
                self._resumed = False
                if before != lines[-1]:  # hidden input restarts: the user cannot see where they stopped
                    lines[-1] = before = ""
                self._write(f"\n{prompt}{before}")
            if not heard:
                continue
            key = self._keys.popleft()
            if key[0] in "\r\n" or key == _CTRL_D:
                self._write("\n")
                if key == _CTRL_D:
                    raise EOFError
                return lines[-1]
            lines[-1] = _apply_key(lines[-1], key)
            if self._fresh:  # save before echoing: the window may close at any moment
                save()
                self._fresh = False
            self._write(_redraw(before, shown(lines[-1])))

    def _listen(self) -> bool:
        """Wait a moment for keys; tell whether there are any."""
        typed = ""
        while not self._keys and (not typed or _PARTIAL_ESCAPE.search(typed)):
            if interrupts.received:  # Python may have dropped it
                raise KeyboardInterrupt
            if not select.select([self._descriptor], [], [], _PAUSE)[0]:
                break
            more = self._decoder.decode(self._read())
            typed += more.removeprefix("\n") if self._last == "\r" else more
            self._last = more[-1:]
        self._keys += _KEYS.findall(typed)
        self._fresh |= bool(typed)
        return bool(self._keys)

    def _read(self) -> bytes:
        with suppress(OSError):  # the window was closed
            if data := os.read(self._descriptor, 1 << 16):
                return data
        raise EOFError


def _apply_key(line: str, key: str) -> str:
    """Apply a key to a line, ignoring arrows and other non-editing control keys."""
    if key in ("\x7f", "\b"):
        return line[:-1]
    if key == "\x17":  # Ctrl-W
        return line[: line.rstrip().rfind(" ") + 1]
    if key == "\x15":  # Ctrl-U
        return ""
    if key in ("\v", "\f"):
        return line + " "
    return line + key if key >= " " or key == "\t" else line


def _redraw(before: str, after: str) -> str:
    """Return the output that changes the displayed line from `before` to `after`."""
    same = next(
        (at for at, pair in enumerate(zip(before, after, strict=False)) if pair[0] != pair[1]),
        min(len(before), len(after)),
    )
    gone, added = (
        "".join(character if character.isprintable() else " " for character in text[same:])
        for text in (before, after)
    )
    return "\b \b" * cell_len(gone) + added


@contextmanager
def signal_handler(number: int, handler: Any) -> Iterator[None]:
    """Install a signal handler for this block; do nothing outside the main thread."""
    with ExitStack() as stack:
        if threading.current_thread() is threading.main_thread():
            stack.callback(signal.signal, number, signal.signal(number, handler))
        yield


_active: Final = ContextVar[Keyboard | None]("keyboard", default=None)


@contextmanager
def keyboard(*, even_if_piped: bool = False) -> Iterator[Keyboard | None]:
    """Take over the terminal, if not already taken, and yield it; yield None if there is no terminal.

    With `even_if_piped`, use the controlling terminal when standard input is redirected.
    """
    with ExitStack() as stack:
        found = _active.get()
        if found is None and (found := _open_keyboard(stack, even_if_piped=even_if_piped)):
            stack.enter_context(found.taken())
            stack.callback(_active.reset, _active.set(found))
        yield found


def _open_keyboard(stack: ExitStack, *, even_if_piped: bool) -> Keyboard | None:
    typed, encoding = sys.stdin.isatty(), sys.stdin.encoding
    if sys.stdin is not sys.__stdin__ or not (typed or even_if_piped):
        return None
    try:
        screen = stack.enter_context(Path("/dev/tty").open("r+b", buffering=0))  # noqa: SIM115
    except OSError:  # no controlling terminal
        return Keyboard(0, partial(click.echo, nl=False, err=True)) if typed else None
    descriptor = 0 if typed else screen.fileno()
    return Keyboard(descriptor, lambda text: screen.write(text.encode(encoding, "replace")))


def is_interactive() -> bool:
    """Tell whether somebody sees a question and can answer it."""
    return sys.stdin.isatty() and sys.stdout.isatty()
