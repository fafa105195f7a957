# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs `evote` with its clock set to the Unix time in CLOCK. Import it before any other module."""

from __future__ import annotations

import os
import time

SHOWN = float(os.environ["CLOCK"])
time.time = lambda: SHOWN

if __name__ == "__main__":
    from evote.cli import main

    main()
