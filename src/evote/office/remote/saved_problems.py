# SPDX-License-Identifier: GPL-3.0-or-later
"""The files in which the scheduler's jobs leave their problems, so that every process can show them as alerts.

Each job has its own file, so writing one needs no further lock.

Spec: RMT-15
"""

from __future__ import annotations

import json
from contextlib import suppress
from typing import Final, NamedTuple

from evote.errors import EvoteError
from evote.languages import translate
from evote.phrases import Phrase, Translated
from evote.storage.file_location_type import Location
from evote.storage.files import is_folder, paths_in, read_bounded, remove_file, write_durably

_MAX_BYTES: Final = 1 << 20


class Problem(NamedTuple):
    """Something that is wrong with a served vote.

    Attributes:
        kind: As for `Alert`. The organiser is told once of each kind, whichever jobs find it.
        text: A sentence that trustees read too, so it names no file or server.
        check: The rule concerned, if any.
        cause: What only the organiser and the operator may read.
    """

    kind: str
    text: Phrase
    check: str = ""
    cause: Phrase | None = None


class JobProblems(NamedTuple):
    """What is known from one job.

    Attributes:
        found: What it last reported.
        failure: Why its last run did not finish, if so.
        retry_at: The POSIX time before which no process runs it again.
    """

    found: tuple[Problem, ...] = ()
    failure: Problem | None = None
    retry_at: float = 0

    @property
    def problems(self) -> tuple[Problem, ...]:
        """The findings, and then the failure."""
        return (*self.found, self.failure) if self.failure else self.found

    def to_bytes(self) -> bytes:
        """Return the contents of the job's file."""
        failure = self.failure and _to_row(self.failure)
        return json.dumps([[*map(_to_row, self.found)], failure, float(self.retry_at)]).encode()

    @classmethod
    def from_bytes(cls, data: bytes) -> JobProblems:
        """Read those contents."""
        found, failure, retry_at = json.loads(data)
        return cls(tuple(map(_from_row, found)), _from_row(failure) if failure else None, float(retry_at))


def _to_row(problem: Problem) -> list[str]:
    words = (translate(code, text) for text in (problem.text, problem.cause or "") for code in ("en", "fr"))
    return [problem.kind, problem.check, *words]


def _from_row(row: list[object]) -> Problem:
    kind, check, english, french, *cause = map(str, row)
    return Problem(kind, Translated(english, french), check, Translated(*cause) or None)


def read_problems(directory: Location) -> dict[str, JobProblems]:
    """Return the saved problems by job. A file that cannot be read is left out, and its job will write it again."""
    saved = {}
    with suppress(EvoteError, OSError):  # the jobs fail on such a folder, and say so
        for path in paths_in(directory / "private" / "problems", "*.json", leftovers=True):
            with suppress(EvoteError, OSError, ValueError, TypeError, RecursionError):  # damaged
                saved[path.name.removesuffix(".json")] = JobProblems.from_bytes(
                    read_bounded(path, _MAX_BYTES)
                )
    return saved


def save_problems(directory: Location, job: str, known: JobProblems) -> bool:
    """Replace a job's saved problems, and tell whether that was possible."""
    path = directory / "private" / "problems" / f"{job}.json"
    try:
        if not known.problems:
            remove_file(path)
        elif is_folder(directory / "private"):  # a deleted vote must not come back
            write_durably(path, known.to_bytes(), mode=0o600)
        else:
            return False
    except (EvoteError, OSError):  # the caller keeps them in memory
        return False
    return True
