# SPDX-License-Identifier: GPL-3.0-or-later
"""Ctrl-C handling: deferred during imports, fatal during a command, ignored once the exit status is decided.

This module is loaded first, so it imports almost nothing.

Spec: ANS-2
"""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
import sys


class Interrupts:
    """A context in which Ctrl-C raises `KeyboardInterrupt`.

    `received` records that an interrupt arrived, because libraries turn it into all kinds of other errors.
    """

    received = False
    _raising = False

    def install(self) -> None:
        """Install the SIGINT handler, unless interrupts are ignored, as in a background job."""
        if _signal.getsignal(_signal.SIGINT) is _signal.default_int_handler:
            _signal.signal(_signal.SIGINT, self._on_interrupt)
            sys.unraisablehook = self._on_unraisable

    def ignore(self) -> None:
        """Ignore Ctrl-C from now on, so that it cannot change the exit status."""
        _signal.signal(_signal.SIGINT, _signal.SIG_IGN)

    def __enter__(self) -> None:
        if self.received:
            raise KeyboardInterrupt
        self._raising = True

    def __exit__(self, *_: object) -> None:
        self._raising = False

    def _on_interrupt(self, *_: object) -> None:
        """Record a Ctrl-C, and raise `KeyboardInterrupt` if a command is running."""
        self.received = True
        if self._raising:
            sys.modules["logging"].disable()  # libraries would log a traceback on the way out
            raise KeyboardInterrupt

    def _on_unraisable(self, unraisable: sys.UnraisableHookArgs) -> None:
        """Hide the traceback of an interrupt raised in a finaliser; Python drops it and the command continues."""
        if not self.received:
            sys.__unraisablehook__(unraisable)


interrupts = Interrupts()
