# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the points before and after each commit and file change of a site's worker, and holds it at one of them.

A test and the server talk through files in the folder FAULTS:

    plan          the point at which to hold; whoever gets there removes the file
    hold          the worker waits while this exists
    lose          the commit at that point then loses its answer
    full-NAME     the disk of the server NAME is full
    events        what happened, a line each
    key-HEX       a slot key that was used
    no-fence, no-catch-up    switch that protection off, to show that trials then fail
"""

import errno
import os
import re
import socket
import stat
import sys
import threading
import time
from collections import Counter
from contextlib import contextmanager, suppress
from functools import wraps
from pathlib import Path

import psycopg

from evote._core.protocol.slot_key import SlotKey
from evote.office.box import casting, scheduled_ballot_publishing, vote_opening_and_closing
from evote.office.remote import advance
from evote.standby import Lease
from evote.storage import shared_connections
from evote.storage.mirror.lookup import FileSystem
from evote.storage.mirror.names import is_mirrored
from evote.storage.mirror.storage import MirroredStorage
from voting_site.standby.server import ThisServer

_FOLDER, _SITE = Path(os.environ["FAULTS"]), Path(os.environ["EVOTE_SITE"])


class _Thread(threading.local):
    operation = change = plan = ""
    is_committing = was_held = False
    steps: Counter


_this = _Thread()


def _is_set(name: str) -> bool:
    return os.access(f"{_FOLDER}/{name}", os.F_OK)


def _tell(event: str, detail: object = "") -> None:
    with (_FOLDER / "events").open("a") as file:
        file.write(f"{event}\t{detail}\n")


def _around(owner: object, *names: str):
    """Replace functions by the decorated one, which gets the original as its first argument."""

    def replace(hook, name: str) -> None:
        real = getattr(owner, name)
        setattr(owner, name, wraps(real)(lambda *given, **named: hook(real, *given, **named)))

    return lambda hook: [replace(hook, name) for name in names]


def _plan() -> str:
    with suppress(FileNotFoundError):
        return (_FOLDER / "plan").read_text()
    return ""


def _begin(operation: str) -> None:
    if not _this.operation:
        _this.operation, _this.steps, _this.plan = operation, Counter(), _plan()


@contextmanager
def _ending():
    try:
        yield
        if _this.operation and _this.plan and _this.steps:
            _tell("completed", _this.operation)
    finally:
        if _this.was_held:
            _tell("ended")
        _this.operation, _this.was_held = "", False


def _numbered(step: str) -> str:
    _this.steps[step] += 1
    return f"{step} #{_this.steps[step]}"


def _file_step(verb: str, name: str) -> str:
    """Leave out the election's name, and numbers that depend on the log's length."""
    return _numbered(f"{verb} " + re.sub(r"[0-9a-f]{12,}|\d+", "N", name.split("/", 2)[-1]))


def _reach(place: str) -> bool:
    """Pass a point, and tell whether the commit there is to lose its answer."""
    _tell("point", point := f"{_this.operation}: {place}")
    if point != _this.plan:
        return False
    try:
        (_FOLDER / "plan").unlink()
    except FileNotFoundError:
        return False
    _this.was_held = True
    _tell("held", f"{_SITE.name} {os.getpid()}")
    while _is_set("hold"):
        time.sleep(0.02)  # noqa: TID251 - in the server
    return _is_set("lose")


def _watch_operations() -> None:
    @_around(casting, "cast_ballot")
    def _(real, *given):
        _begin("cast")
        with _ending():
            return real(*given)

    @_around(scheduled_ballot_publishing, "_is_due")
    def _(real, *given, **named):
        # At the last publication time, the closing must come first, or it would pass fewer points.
        if is_due := real(*given, **named) and not _plan().startswith("closing"):
            _begin("publication")
        return is_due

    @_around(vote_opening_and_closing, "propose_closing")
    def _(real, *given):
        _begin("closing")  # it goes on through the signature, to the end of close_vote
        return real(*given)

    def end(real, *given, **named):
        with _ending():
            return real(*given, **named)

    _around(scheduled_ballot_publishing, "publish_due")(end)
    _around(vote_opening_and_closing, "close_vote")(end)
    _around(advance.Advance, "run")(end)


def _commit_step(connection: psycopg.Connection) -> str:
    database = connection.info.dbname.rpartition("_")[2]
    if database == "files":  # its other transactions only read
        return _this.change if _this.is_committing else ""
    frame, box = sys._getframe(), str(Path(casting.__file__).parent)
    while not frame.f_code.co_filename.startswith(box) or frame.f_code.co_name.strip("_") in (
        "commit",
        "transaction",
        "write",
        "change",
    ):
        frame = frame.f_back
    return _numbered(f"{database}.{frame.f_code.co_name}")


def _watch_commits() -> None:
    def commit(real, connection, step: str):
        if _reach(f"before commit of {step}"):
            connection.pgconn.send_query(b"COMMIT")  # still under way when the worker goes on
            connection.pgconn.flush()
        else:
            result = yield from real(connection, b"COMMIT")
            if not _reach(f"after commit of {step}"):
                return result
        with socket.socket(fileno=os.dup(connection.fileno())) as line:
            line.shutdown(socket.SHUT_RDWR)
        _tell("lost")
        while True:
            connection.pgconn.consume_input()  # until libpq raises its own error

    @_around(psycopg.Connection, "_exec_command")
    def _(real, connection, command, *more, **named):
        if _this.operation and command == b"COMMIT" and (step := _commit_step(connection)):
            return commit(real, connection, step)
        return real(connection, command, *more, **named)


def _watch_files() -> None:
    @_around(MirroredStorage, "_commit")
    def _(real, storage, change, *more):
        if _this.operation:
            verb = "move" if change.target else "remove" if change.removed else "write"
            _this.change = _file_step(verb, change.removed or change.written[-1][0].name)
        _this.is_committing = True
        try:
            return real(storage, change, *more)
        finally:
            _this.is_committing = False

    @_around(MirroredStorage, "change")
    def _(real, *given):
        _this.change = ""
        real(*given)
        if _this.change:  # the point after its commit is also the one before the disk changes
            _reach(f"after {_this.change}")

    @_around(FileSystem, "write", "overwrite", "move", "remove", "remove_folder")
    def _(real, storage, name, *more, **named):
        if (
            not _this.operation
            or not Path(name).is_relative_to(_SITE)
            or is_mirrored(below := os.path.relpath(name, _SITE))
        ):
            return real(storage, name, *more, **named)
        _reach(f"before {(step := _file_step(real.__name__, below))}")  # a file that is not mirrored
        real(storage, name, *more, **named)
        _reach(f"after {step}")
        return None


def _watch_slot_keys() -> None:
    @_around(SlotKey, "__init__")
    def _(real, key, *given):
        real(key, *given)
        (_FOLDER / f"key-{key.key.hex()}").touch()


def _let_disk_fill() -> None:
    """A full disk takes no new file or folder, and syncs no file."""
    flag = f"full-{_SITE.name}"

    def refuse(path: str) -> None:
        if Path(path).is_relative_to(_SITE):
            _tell("refused")
            raise OSError(errno.ENOSPC, os.strerror(errno.ENOSPC))

    @_around(os, "open", "mkdir")
    def _(real, path, *more, dir_fd=None, **named):
        creates = real.__name__ == "mkdir" or more[0] & os.O_CREAT
        if creates and _is_set(flag) and not os.access(path, os.F_OK, dir_fd=dir_fd):
            refuse(os.fsdecode(path) if dir_fd is None else os.path.realpath(f"/proc/self/fd/{dir_fd}"))
        return real(path, *more, dir_fd=dir_fd, **named)

    @_around(os, "fsync")
    def _(real, descriptor):
        if _is_set(flag) and stat.S_ISREG(os.fstat(descriptor).st_mode):
            refuse(os.path.realpath(f"/proc/self/fd/{descriptor}"))
        real(descriptor)


def _let_protections_go() -> None:
    def unless(flag: str):
        return lambda real, *given: _is_set(flag) or real(*given)

    _around(ThisServer, "check_databases")(unless("no-fence"))  # or it would notice, and resign
    _around(Lease, "fence")(unless("no-fence"))
    _around(shared_connections, "_passes_fence")(unless("no-fence"))
    _around(MirroredStorage, "_finish_interrupted_write")(unless("no-catch-up"))


def install() -> None:
    """Put the hooks in place."""
    _watch_operations()
    _watch_commits()
    _watch_files()
    _watch_slot_keys()
    _let_disk_fill()
    _let_protections_go()
