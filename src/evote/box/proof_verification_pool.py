# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a ballot's proof, in the casting thread or a worker process.

Spec: SEL, BAL-4
"""

from __future__ import annotations

import os
import time
from collections.abc import Callable
from concurrent.futures import BrokenExecutor, Executor, ProcessPoolExecutor
from dataclasses import dataclass, field
from functools import lru_cache, partial
from pathlib import Path
from typing import Final

from evote.board.record_folder import RecordFolder, UnverifiedRecord
from evote.box.stores.throttled_problem_logging import log_for_operator
from evote.crypto.fixed_base_exponentiation import adaptive_power
from evote.errors import CouldNotCheck, EncodingError, InvalidProof, ParameterError, VerificationError
from evote.phrases import Phrase
from evote.protocol.ballot_verification import verify_ballot_proof
from evote.record import paths
from evote.record.ballot import Ballot
from evote.record.sealed_election_data import PublicElection
from evote.verify.local_workers import RespawningPool

_Source = str | tuple[tuple[str, bytes], ...]
"""A record's path, or the names and contents of its sealed files."""
_TIMEOUT: Final = 30.0  # seconds; a proof takes some milliseconds
_START_TIMEOUT: Final = 180.0  # seconds; loading the library and the election is slow on a busy machine
_KILLED: Final = "A process that verifies ballots was killed, and replaced. Is memory short?"
_HUNG: Final = "A process that verifies ballots stopped answering, and was replaced."
_NOT_STARTED: Final = (
    "A process that verifies ballots did not start in time, and was replaced. Is the machine overloaded?"
)


@dataclass(frozen=True, slots=True)
class _Verdict:
    """A worker process's verdict on a ballot's proof, as plain data.

    Attributes:
        square: Digest of c^2 mod n^2, if the ballot is valid.
        check: The rule broken, if it is invalid.
        reason: Why it is invalid or could not be verified.
    """

    square: bytes = b""
    check: str = ""
    reason: Phrase = field(default_factory=lambda: Phrase(""))


class ProofProcesses(RespawningPool):
    """A pool of processes that verify ballot proofs. A killed process is replaced without voters noticing.

    Create the pool in each worker of a web server, after the fork. It ends with the worker. A process has three
    minutes to start, and then 30 seconds for each answer.

    Args:
        count: The number of processes.
        first: An existing pool to use first.
    """

    def __init__(self, count: int = 2, *, first: ProcessPoolExecutor | None = None) -> None:
        self._deadlines: dict[int, float] = {}  # by process id
        self._answered: set[int] = set()
        self._why_lost = _KILLED
        super().__init__(count, lost=self._log_loss, first=first)

    def _log_loss(self) -> None:
        """Log why the worker processes were replaced, and forget their deadlines."""
        log_for_operator(self._why_lost)
        self._deadlines, self._answered, self._why_lost = {}, set(), _KILLED

    def _run_with_timeout(self, call: Callable[[], _Verdict]) -> _Verdict:
        """Run a call in a worker process and wait for its result, replacing the processes if they hang."""
        answer = self.submit(_with_process_id, call)
        self._set_start_deadlines()
        while True:
            try:
                process, verdict = answer.result(_TIMEOUT)
            except TimeoutError:
                self._kill_unless_starting()
            else:
                self._mark_started(process)
                return verdict

    def _set_start_deadlines(self) -> None:
        """Give each new worker process its deadline for starting."""
        with self._lock:
            for process in self._running():
                self._deadlines.setdefault(process, time.monotonic() + _START_TIMEOUT)

    def _mark_started(self, process: int) -> None:
        """After a process's first result, give the calls queued behind its start-up the usual timeout."""
        with self._lock:
            if process not in self._answered and process in self._running():
                self._answered.add(process)
                self._deadlines[process] = time.monotonic() + _TIMEOUT

    def _kill_unless_starting(self) -> None:
        """Kill the worker processes, unless at least one is still within its deadline."""
        with self._lock:
            self._set_start_deadlines()
            if self._deadlines and time.monotonic() >= max(self._deadlines.values()):
                self._why_lost = _HUNG if self._answered else _NOT_STARTED
                self.kill()


def _with_process_id(call: Callable[[], _Verdict]) -> tuple[int, _Verdict]:
    return os.getpid(), call()


def with_restarts(proofs: Executor | None) -> Executor | None:
    """Wrap a `ProcessPoolExecutor` so that it survives the loss of a process; return other executors unchanged."""
    if isinstance(proofs, ProcessPoolExecutor):
        return ProofProcesses(getattr(proofs, "_max_workers", 2), first=proofs)
    return proofs


def verify_proof(
    record: RecordFolder, election: PublicElection, data: bytes, processes: Executor | None
) -> bytes:
    """Verify a ballot's proof; return the digest of its squared ciphertext (c^2 mod n^2), which identifies copies.

    Workers read the election from `record`. Without `processes`, this thread verifies the proof and holds the GIL for
    about 9 ms (3072 bits, 11 options).

    Raises:
        VerificationError, EncodingError: The ballot is invalid (BAL, SEL, PAR-3).
        StorageError: No verdict; the same ballot can be cast again.

    Spec: SEL, BAL-4
    """
    if processes is None:
        return _verify(election, data)
    source: _Source = str(record.path)
    if not isinstance(record.path, Path):  # another process can open only a folder
        source = tuple((name, record.bytes_of(name)) for name in (paths.SEAL, paths.MANIFEST, paths.KEYS))
    call = partial(_verify_in_worker, source, election.id, data)
    try:
        if isinstance(processes, ProofProcesses):  # this pool replaces a worker that hangs
            found = processes._run_with_timeout(call)  # noqa: SLF001 - not for the pool's users
        else:
            found = processes.submit(call).result()
    except (BrokenExecutor, OSError, RuntimeError):
        raise CouldNotCheck(
            "No process could verify the ballot; cast the same one again, or restart the service."
        ) from None
    if found.check:
        raise InvalidProof(found.reason, check=found.check)
    if not found.square:
        raise CouldNotCheck(
            "The ballot could not be verified ({reason}); cast the same one again.", reason=found.reason
        )
    return found.square


def _verify(election: PublicElection, data: bytes) -> bytes:
    return verify_ballot_proof(election, Ballot.from_bytes(data), adaptive_power(election.key))


@lru_cache(maxsize=2)
def _election(source: _Source, identifier: bytes) -> PublicElection:
    """Read an election's seal, manifest and keys, once in each worker process.

    The ballot box has verified the election with this id.
    """
    found = UnverifiedRecord(source if isinstance(source, str) else dict(source)).election()
    if found.id != identifier:
        raise CouldNotCheck("The record is from another election.", check="BAL-2")
    return found


def _verify_in_worker(source: _Source, identifier: bytes, data: bytes) -> _Verdict:
    """Verify a ballot in a worker process. A failure of the process is never blamed on the ballot."""
    try:
        election = _election(source, identifier)
    except Exception as error:  # noqa: BLE001 - whatever it is, the ballot was not looked at
        return _Verdict(reason=Phrase("{kind}", kind=type(error).__name__))
    try:
        return _Verdict(_verify(election, data))
    except (VerificationError, EncodingError, ParameterError) as error:
        return _Verdict(check=error.check or "SEL-4", reason=error.phrase)
    except Exception as error:  # noqa: BLE001 - no memory, for one
        return _Verdict(reason=Phrase("{kind}", kind=type(error).__name__))
