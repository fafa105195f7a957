# SPDX-License-Identifier: GPL-3.0-or-later
"""One large election on the server's desk, from the upload of its electors to the closed file."""

import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXAMPLE = ROOT / "examples" / "hospital"
sys.path.insert(0, str(ROOT / "tests"))
