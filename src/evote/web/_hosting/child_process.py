# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a job's module in a process of its own, which slows no page and can be stopped."""

from __future__ import annotations

import re
import subprocess
import sys
from typing import Final

from evote.office.box.stores.throttled_problem_logging import log_for_operator

_SAFE_TO_LOG: Final = re.compile(
    r"""^\ \ File\ "[^"\n]+",\ line\ \d+ | No\ module\ named\ \S+ | ^[\w.]*(?:Error|Exception)\b""",
    re.MULTILINE | re.VERBOSE,
)
"""Where a traceback points, and the kind of its error. The error's text may hold a key or a voter's data."""
_MAX_LOGGED: Final = 8


def run_module(module: str, *arguments: str, seconds: float, secret: bytes = b"") -> bytes:
    """Return what a module prints, given `secret` as its input. If it fails, log why, and return nothing."""
    command = [sys.executable, "-P", "-m", module, *arguments]  # -P: no import from the working directory
    try:
        return subprocess.run(command, input=secret, capture_output=True, check=True, timeout=seconds).stdout
    except subprocess.CalledProcessError as error:
        trace = _SAFE_TO_LOG.findall((error.stderr or b"").decode(errors="replace"))[-_MAX_LOGGED:]
        cause = "; ".join([f"exit status {error.returncode}", *map(str.strip, trace)])
    except subprocess.TimeoutExpired:
        cause = f"stopped after {seconds:g} seconds"
    except OSError as error:  # the caller reports that the process did not finish
        cause = str(error)
    log_for_operator(f"The process {module} has failed: {cause}")
    return b""
