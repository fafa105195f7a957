# SPDX-License-Identifier: GPL-3.0-or-later
# ruff: noqa: PTH100, PTH123 - a hook must not call what it watches
"""Loaded by every interpreter that `airgap.py` starts: what a machine apart cannot do is refused, and attempts are noted."""

import errno
import os
import sys

ATTEMPTS = os.environ["APART_ATTEMPTS"]
READ_ONLY = [one for one in os.environ.get("APART_READ_ONLY", "").split(os.pathsep) if one]
PULLED = os.environ.get("APART_PULLED", "")
LEFT = [int(os.environ.get("APART_READS", "0"))]
WRITES = os.O_WRONLY | os.O_RDWR | os.O_CREAT | os.O_TRUNC
CHANGES = (
    "os.mkdir",
    "os.rename",
    "os.remove",
    "os.rmdir",
    "os.link",
    "os.symlink",
    "os.truncate",
    "os.chmod",
)


def refuse(number, path):
    raise OSError(number, os.strerror(number), path)


def watch(event, arguments):
    if event.startswith("socket.") and event not in ("socket.__new__", "socket.gethostname"):
        with open(ATTEMPTS, "a") as file:
            file.write(f"{event} {arguments!r}\n")
        raise OSError(errno.ENETUNREACH, os.strerror(errno.ENETUNREACH))
    if event == "open" and isinstance(arguments[0], (str, bytes)):
        path, flags = os.path.abspath(os.fsdecode(arguments[0])), arguments[2] or 0
        if flags & WRITES and any(path.startswith(one) for one in READ_ONLY):
            refuse(errno.EROFS, path)
        if PULLED and path.startswith(PULLED):
            LEFT[0] -= 1
            if LEFT[0] < 0:
                refuse(errno.EIO, path)
    if event in CHANGES and isinstance(arguments[0], (str, bytes)):
        path = os.path.abspath(os.fsdecode(arguments[0]))
        if any(path.startswith(one) for one in READ_ONLY):
            refuse(errno.EROFS, path)


sys.addaudithook(watch)
