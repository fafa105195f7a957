# SPDX-License-Identifier: GPL-3.0-or-later
"""With this folder in PYTHONPATH, a process's clock runs ahead by the seconds in the file that CLOCK_FILE names."""

import os
import time
from pathlib import Path

_real, _file = time.time_ns, Path(os.environ["CLOCK_FILE"])
time.time_ns = lambda: _real() + int(_file.read_bytes()) * 10**9
time.time = lambda: time.time_ns() / 10**9
