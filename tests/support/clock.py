# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote` on a machine whose clock shows the hour in CLOCK, in seconds since 1970. Import it before any other module."""

from __future__ import annotations

import os
import time

SHOWN = float(os.environ["CLOCK"])
time.time = lambda: SHOWN

if __name__ == "__main__":
    from evote.cli import main

    main()
