# SPDX-License-Identifier: GPL-3.0-or-later
"""With this folder in PYTHONPATH, a process's clock runs ahead by the seconds in the file that CLOCK_FILE names.

INVITATION_NONCE, a number, fixes the server's only random contribution to a key meeting.
"""

import os
import secrets
import sys
import time
from pathlib import Path

_real, _file = time.time_ns, Path(os.environ["CLOCK_FILE"])
time.time_ns = lambda: _real() + int(_file.read_bytes()) * 10**9
time.time = lambda: time.time_ns() / 10**9

if _nonce := os.environ.get("INVITATION_NONCE"):
    _random = secrets.token_bytes

    def _token_bytes(size=None):
        is_invitation = sys._getframe(1).f_code.co_qualname == "Invitation.of"
        return int(_nonce).to_bytes(32) if is_invitation else _random(size)

    secrets.token_bytes = _token_bytes
