# SPDX-License-Identifier: GPL-3.0-or-later
"""Make this process kill itself at its n-th durable step, or halfway through a file."""

from __future__ import annotations

import os
import re
import signal
import threading
from collections.abc import Callable
from itertools import count
from pathlib import Path

from sqlalchemy.engine.default import DefaultDialect

from evote.storage import folder as folder_storage


def die_halfway(place: int, containing: bytes = b"") -> None:
    """Die halfway through the n-th file that is created, counting only those that contain these bytes."""
    create, created = folder_storage.create_file, count(1)

    def dying(path: Path, data: bytes, *, mode: int) -> None:
        if containing in data and next(created) == place:
            create(path, data[: len(data) // 2], mode=mode)
            os.kill(os.getpid(), signal.SIGKILL)
        create(path, data, mode=mode)

    folder_storage.create_file = dying


class Dying:
    """Counts the steps of this process and kills it at one of them, after saying which one it was."""

    def __init__(self, place: int, pipe: int, only: str) -> None:
        self._left, self._pipe, self._only = place, pipe, only

    def step(self, what: str, last: Callable[[], object] | None = None) -> None:
        """Be at a step; `last` is done only by who dies here."""
        self._left -= what == self._only or not self._only
        if self._left == 0:
            if last is not None:
                last()
            self._die(what)

    def _die(self, what: str) -> None:
        os.write(self._pipe, what.encode())
        os.kill(os.getpid(), signal.SIGKILL)

    def watch(self, assign: Callable[[object, str, object], None] = setattr) -> None:
        """Count from now on; pass `monkeypatch.setattr` to undo it later."""
        assign(folder_storage, "create_file", self._around(folder_storage.create_file, "create"))
        for what in ("replace", "rename", "unlink", "fsync"):
            assign(os, what, self._around(getattr(os, what), what))
        commit = DefaultDialect.do_commit

        def dying_commit(dialect: DefaultDialect, connection: object) -> None:
            self.step("before commit")
            if dialect.name == "postgresql":
                self.step("commit sent", lambda: _send_commit(connection))
            commit(dialect, connection)
            self.step("after commit")

        assign(DefaultDialect, "do_commit", dying_commit)

    def _around(self, function: Callable[..., object], what: str) -> Callable[..., object]:
        def dying(*arguments: object, **options: object) -> object:
            where = _file_name(arguments[what == "replace"])
            self.step(f"before {what}{where}")
            result = function(*arguments, **options)
            self.step(f"after {what}{where}")
            return result

        return dying


class Died(BaseException):
    """Takes the place of a kill."""


class SimulatedDying(Dying):
    """Raises `Died` instead of killing, and again at every later step: no clean-up reaches a file or a database.

    Attributes:
        died_at: The step; "" while it is not reached.
    """

    def __init__(self, place: int, only: str) -> None:
        super().__init__(place, -1, only)
        self.died_at = ""

    def watch(self, assign: Callable[[object, str, object], None] = setattr) -> None:
        """Count from now on. The threads of a killed process end without a word, too."""
        super().watch(assign)
        report = threading.excepthook

        def report_unless_dead(raised: threading.ExceptHookArgs) -> None:
            if raised.exc_type is not Died:
                report(raised)

        assign(threading, "excepthook", report_unless_dead)

    def step(self, what: str, last: Callable[[], object] | None = None) -> None:
        if self.died_at:
            raise Died
        super().step(what, last)

    def _die(self, what: str) -> None:
        self.died_at = what
        raise Died


def _file_name(path: object) -> str:
    """Return a file's name, that of a temporary file without its random part."""
    return (
        "" if isinstance(path, int) else " " + re.sub(r"^\.(.*)\.[0-9a-f]{16}\.tmp$", r"\1", Path(path).name)
    )


def _send_commit(connection: object) -> None:
    connection.pgconn.send_query(b"COMMIT")
    connection.pgconn.flush()
