# SPDX-License-Identifier: GPL-3.0-or-later
"""Ctrl-C on the command line: it waits while the program loads, ends a command, and is ignored after its verdict.

This is loaded first of all, and so imports next to nothing.

Spec: ANS-2
"""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
import sys


class Interrupts:
    """The interrupts of this process; a context in which they are heard.

    Attributes:
        came: Whether there was one. Libraries make all kinds of errors of it.
    """

    came = False
    _heard = False

    def hold(self) -> None:
        """Take over from Python, unless interrupts are ignored, as in a job in the background."""
        if _signal.getsignal(_signal.SIGINT) is _signal.default_int_handler:
            _signal.signal(_signal.SIGINT, self._take)
            sys.unraisablehook = self._lost

    def ignore(self) -> None:
        """Let none change the exit status any more."""
        _signal.signal(_signal.SIGINT, _signal.SIG_IGN)

    def __enter__(self) -> None:
        if self.came:
            raise KeyboardInterrupt
        self._heard = True

    def __exit__(self, *_: object) -> None:
        self._heard = False

    def _take(self, *_: object) -> None:
        self.came = True
        if self._heard:
            sys.modules["logging"].disable()  # libraries would log a traceback on the way out
            raise KeyboardInterrupt

    def _lost(self, lost: sys.UnraisableHookArgs) -> None:
        """Python drops an interrupt that meets a finaliser, and the command goes on; it prints no traceback for it."""
        if not self.came:
            sys.__unraisablehook__(lost)


interrupts = Interrupts()
