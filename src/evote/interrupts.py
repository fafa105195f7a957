# SPDX-License-Identifier: GPL-3.0-or-later
"""Ctrl-C handling: deferred while the program loads, fatal during a command, ignored after its verdict.

This module is loaded first, so it imports almost nothing.

Spec: ANS-2
"""

from __future__ import annotations

import _signal  # type: ignore[import-not-found]
import sys


class Interrupts:
    """A context in which Ctrl-C raises `KeyboardInterrupt`.

    `came` records that an interrupt arrived, because libraries turn it into all kinds of other errors.
    """

    came = False
    _heard = False

    def hold(self) -> None:
        """Install the handler, unless interrupts are ignored, as in a background job."""
        if _signal.getsignal(_signal.SIGINT) is _signal.default_int_handler:
            _signal.signal(_signal.SIGINT, self._take)
            sys.unraisablehook = self._lost

    def ignore(self) -> None:
        """Ignore further interrupts, so that they cannot change the exit status."""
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
        """Hide the traceback of an interrupt raised in a finaliser; Python drops it and the command continues."""
        if not self.came:
            sys.__unraisablehook__(lost)


interrupts = Interrupts()
