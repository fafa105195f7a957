# SPDX-License-Identifier: GPL-3.0-or-later
"""The cost of `Elections` on a database's address, against a folder and against a larger roll."""

import sys
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[2] / "tests"))
