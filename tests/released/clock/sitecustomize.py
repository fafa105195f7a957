# SPDX-License-Identifier: GPL-3.0-or-later
"""With this folder in PYTHONPATH, Python's clock runs CLOCK_AHEAD seconds ahead (or behind), in every process alike."""

import os
import time

_real, _ahead = time.time, float(os.environ.get("CLOCK_AHEAD", "0"))
time.time = lambda: _real() + _ahead
