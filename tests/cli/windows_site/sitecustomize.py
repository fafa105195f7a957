# SPDX-License-Identifier: GPL-3.0-or-later
"""Take from every Python process that starts, workers too, what Windows lacks; see `cli.windows_machine`."""

import ctypes
import os
import select
import signal
import struct
import sys
from types import SimpleNamespace

for name in ("fcntl", "termios", "resource", "pwd", "grp"):
    sys.modules[name] = None
for name in ("fork", "pread", "pwrite", "sched_getaffinity"):
    vars(os).pop(name, None)
for name in ("SIGHUP", "SIGTSTP", "SIGCONT", "SIGQUIT", "pthread_sigmask"):
    vars(signal).pop(name, None)


class Kernel32:
    """The three console functions that evote calls, on a pseudo-terminal whose echo the test has turned off."""

    def FlushConsoleInputBuffer(self, handle) -> None:  # noqa: N802
        while select.select([handle.value], [], [], 0)[0] and os.read(handle.value, 4096):
            pass

    def WaitForSingleObject(self, handle, milliseconds: int) -> int:  # noqa: N802
        return 0 if select.select([handle.value], [], [], milliseconds / 1000)[0] else 0x102

    def ReadConsoleInputW(self, handle, events, most: int, count) -> bool:  # noqa: N802
        typed = os.read(handle.value, most // 2).decode().replace("\n", "\r")
        records = [
            struct.pack("<HxxiHHHHI", 1, down, 1, 0, 0, ord(key), 0) for key in typed for down in (1, 0)
        ]
        events.raw, count[0] = b"".join(records), len(records)
        return bool(typed)


if os.isatty(0):
    import getpass  # noqa: F401
    import subprocess  # noqa: F401 - loaded later, these would take `msvcrt` as a sign of Windows

    ctypes.WinDLL = lambda _: Kernel32()
    sys.modules["msvcrt"] = SimpleNamespace(get_osfhandle=int)
