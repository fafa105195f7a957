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
import struct
import sys
import threading
from abc import ABC, abstractmethod
from collections import deque
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from contextvars import ContextVar
from functools import partial
from importlib import import_module
from importlib.util import find_spec
from pathlib import Path
from typing import Any, Final

import click
from rich.cells import cell_len

from evote._internal.ctrl_c_handling import interrupts

Echo = Callable[[str], str]
"""Maps typed text to displayed text."""
_INPUT, _LOCAL, _CONTROLS = 0, 3, 6  # positions in the list of `termios.tcgetattr`
# Windows' INPUT_RECORD: type, key down, repeats, key, character.
_EVENT: Final = struct.Struct("<H2xiHH2x2s4x")
_KEY_EVENT, _ALT, _WAIT_TIMEOUT = 1, 0x12, 0x102
_PAUSE: Final = 0.25  # seconds without a key: longer than any gap in a paste
_CTRL_D: Final = "\x04"
_KEYS: Final = re.compile(r"\x1b(?:\[\[?[0-?]*[ -/]*[@-~]|O.)|\r\n|[^\x00-\x1f\x7f]+|.", re.DOTALL)
_PARTIAL_ESCAPE: Final = re.compile(r"\x1b(\[[0-?]*|O)?\Z")


class Keyboard(ABC):
    """A line editor that reads the terminal key by key; subclasses supply the keystrokes for each operating system."""

    def __init__(self, write: Callable[[str], object], encoding: str) -> None:
        """Set up the line editor: `write` shows text on the terminal, and `encoding` decodes the bytes from `_read`."""
        self._write = write
        self._decoder = codecs.getincrementaldecoder(encoding)("replace")
        self._keys = deque[str]()
        self._last_character = ""
        self._resumed = self._unsaved = False

    @abstractmethod
    def _reset(self, *, raw: bool) -> None:
        """Discard pending input; turn echo and line buffering off if `raw`, and otherwise restore them."""

    @abstractmethod
    def _read(self) -> bytes | None:
        """Return pending input, or None if there is none within `_PAUSE`; raise `EOFError` if the terminal is gone."""

    def _resume(self, *_: object) -> None:
        """Turn echo off again after Ctrl-Z and `fg`, since the shell has turned it on."""
        self._reset(raw=True)
        self._resumed = True

    @contextmanager
    def raw_mode(self) -> Iterator[None]:
        """Keep echo off, even after suspension to a shell, and always restore the terminal on exit."""
        with (
            signal_handler("SIGCONT", self._resume),
            # A core file would hold secrets.
            signal_handler("SIGQUIT", lambda *_: signal.raise_signal(signal.SIGINT)),
        ):
            try:
                self._reset(raw=True)
                yield
            finally:
                self._reset(raw=False)

    @contextmanager
    def released(self) -> Iterator[None]:
        """Restore the terminal's normal mode and Ctrl-C during the block, for another program such as an editor."""
        with signal_handler("SIGCONT", signal.SIG_DFL), signal_handler("SIGINT", lambda *_: None):
            try:
                self._reset(raw=False)
                yield
            finally:
                self._reset(raw=True)

    def line(self, prompt: str, shown: Echo) -> str:
        """Ask for a line, discarding type-ahead; raise `EOFError` on Ctrl-D or a closed terminal."""
        self._discard_input()
        lines = [""]
        self._edit_line(prompt, lines, shown, lambda: None)
        return lines[0]

    def text(self, prompt: str, keep: Callable[[str], None]) -> None:
        """Read several lines of typed or pasted text, until Ctrl-D or an empty line with no input after it.

        `keep` receives the whole text so far, before new input is echoed.
        """
        self._discard_input()
        lines = [""]

        def save() -> None:
            coming = [*lines]
            for key in self._keys:
                coming[-1:] = [coming[-1], ""] if key[0] in "\r\n" else [_apply_key(coming[-1], key)]
            keep("\n".join(coming))

        with suppress(EOFError):
            while self._edit_line(prompt, lines, str, save) or self._poll():
                lines.append("")

    def _discard_input(self) -> None:
        self._reset(raw=True)
        self._keys.clear()
        self._resumed = False

    def _edit_line(self, prompt: str, lines: list[str], shown: Echo, save: Callable[[], None]) -> str:
        """Read keystrokes into `lines[-1]` until Enter, and return that line; `shown` maps it to what is displayed."""
        self._write(prompt)
        while True:
            heard, before = self._poll(), shown(lines[-1])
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
            if self._unsaved:  # save before echoing: the window may close at any moment
                save()
                self._unsaved = False
            self._write(_redraw(before, shown(lines[-1])))

    def _poll(self) -> bool:
        """Queue the keystrokes that arrive within `_PAUSE` seconds, and tell whether any are queued."""
        typed = ""
        while not self._keys and (not typed or _PARTIAL_ESCAPE.search(typed)):
            if interrupts.received:  # Python may have dropped it
                raise KeyboardInterrupt
            if (data := self._read()) is None:
                break
            more = self._decoder.decode(data)
            typed += more.removeprefix("\n") if self._last_character == "\r" else more
            self._last_character = more[-1:]
        self._keys += _KEYS.findall(typed)
        self._unsaved |= bool(typed)
        return bool(self._keys)


class PosixKeyboard(Keyboard):
    """Reads keystrokes from a POSIX terminal, given by its file descriptor."""

    def __init__(self, descriptor: int, write: Callable[[str], object]) -> None:
        import termios

        super().__init__(write, sys.stdin.encoding)
        self._descriptor = descriptor
        self._original, raw = termios.tcgetattr(descriptor), termios.tcgetattr(descriptor)
        raw[_INPUT] &= ~(termios.ICRNL | termios.IXON)  # Ctrl-S would freeze the screen
        raw[_LOCAL] &= ~(termios.ECHO | termios.ICANON | termios.IEXTEN)
        raw[_CONTROLS][termios.VMIN], raw[_CONTROLS][termios.VTIME] = 1, 0
        self._raw = raw

    def _reset(self, *, raw: bool) -> None:
        import termios

        with suppress(termios.error):  # the terminal may be gone
            termios.tcsetattr(self._descriptor, termios.TCSAFLUSH, self._raw if raw else self._original)

    def _read(self) -> bytes | None:
        if not select.select([self._descriptor], [], [], _PAUSE)[0]:
            return None
        with suppress(OSError):  # the window was closed
            if data := os.read(self._descriptor, 1 << 16):
                return data
        raise EOFError


class WindowsKeyboard(Keyboard):
    """Reads keystrokes from a Windows console, as input events.

    A console echoes only while it reads a line, so never here.

    `msvcrt.getwch` would be shorter, but it reports an arrow key as "à" and a letter.
    """

    def __init__(self, descriptor: int, write: Callable[[str], object]) -> None:
        super().__init__(write, "utf-16-le")
        handle, self._ctypes = import_module("msvcrt").get_osfhandle(descriptor), import_module("ctypes")
        self._kernel = self._ctypes.WinDLL("kernel32")
        self._handle = self._ctypes.c_void_p(handle)

    def _reset(self, *, raw: bool) -> None:  # noqa: ARG002 - no mode needs changing
        self._kernel.FlushConsoleInputBuffer(self._handle)

    def _read(self) -> bytes | None:
        if self._kernel.WaitForSingleObject(self._handle, int(_PAUSE * 1000)) == _WAIT_TIMEOUT:
            return None
        events, count = self._ctypes.create_string_buffer(_EVENT.size * 1024), self._ctypes.c_ulong()
        if not self._kernel.ReadConsoleInputW(self._handle, events, 1024, self._ctypes.pointer(count)):
            raise EOFError
        return b"".join(
            character * max(repeats, 1)
            for kind, is_down, repeats, key, character in _EVENT.iter_unpack(
                events.raw[: _EVENT.size * count.value]
            )
            # A character that is pasted or entered by its number may arrive when Alt is released.
            if kind == _KEY_EVENT and any(character) and (is_down or key == _ALT)
        )


def _apply_key(line: str, key: str) -> str:
    """Apply a keystroke to the line being edited, ignoring arrows and other non-editing control keys."""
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
def signal_handler(name: str, handler: Any) -> Iterator[None]:
    """Install a handler for the named signal in the block; do nothing off the main thread or for an unknown signal."""
    with ExitStack() as stack:
        if (number := getattr(signal, name, None)) and threading.current_thread() is threading.main_thread():
            stack.callback(signal.signal, number, signal.signal(number, handler))
        yield


_active: Final = ContextVar[Keyboard | None]("keyboard", default=None)


@contextmanager
def keyboard(*, even_if_piped: bool = False) -> Iterator[Keyboard | None]:
    """Put the terminal into raw mode, unless it is already, and yield its keyboard; None without a terminal.

    With `even_if_piped`, use the controlling terminal when standard input is redirected.
    """
    with ExitStack() as stack:
        found = _active.get()
        if found is None and (found := _open_keyboard(stack, even_if_piped=even_if_piped)):
            stack.enter_context(found.raw_mode())
            stack.callback(_active.reset, _active.set(found))
        yield found


def _open_keyboard(stack: ExitStack, *, even_if_piped: bool) -> Keyboard | None:
    """Return a `Keyboard` for this process's terminal, or None if there is none; `stack` closes the files opened."""
    typed, encoding = sys.stdin.isatty(), sys.stdin.encoding
    if sys.stdin is not sys.__stdin__ or not (typed or even_if_piped):
        return None
    kind = PosixKeyboard if find_spec("termios") else WindowsKeyboard
    keys_name, screen_name = ("CONIN$", "CONOUT$") if os.name == "nt" else ("/dev/tty", "/dev/tty")
    try:
        screen = stack.enter_context(Path(screen_name).open("wb" if os.name == "nt" else "r+b", buffering=0))  # noqa: SIM115
        stack.callback(os.close, descriptor := os.dup(0) if typed else os.open(keys_name, os.O_RDWR))
    except OSError:  # no controlling terminal
        return kind(0, partial(click.echo, nl=False, err=True)) if typed else None
    encoding = "utf-8" if os.name == "nt" else encoding
    return kind(descriptor, lambda text: screen.write(text.encode(encoding, "replace")))


def is_interactive() -> bool:
    """Tell whether standard input and output are both terminals, so that a question can be answered."""
    return sys.stdin.isatty() and sys.stdout.isatty()
