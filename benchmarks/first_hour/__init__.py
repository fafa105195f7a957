# SPDX-License-Identifier: GPL-3.0-or-later
"""The first hour of a vote: a crowd signs in and casts prepared ballots, behind nginx and on PostgreSQL."""

import os
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
CHECKOUT_VARIABLE = "FIRST_HOUR_CHECKOUT"
"""Names the checkout under test, if it is another: only its own test helpers fit its product."""
sys.path.insert(0, str(Path(os.environ.get(CHECKOUT_VARIABLE, ROOT), "tests")))
