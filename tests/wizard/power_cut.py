# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote`, until the power fails: SIGKILL when the eighth decryption share that this process writes is half written."""

from __future__ import annotations

import support.clock  # noqa: F401 - before everything that reads it

# isort: split

from evote.cli import main
from support.dying import die_halfway

die_halfway(8, containing=b'"type":"evote/share"')
main()
