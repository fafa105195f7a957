# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a ballot's proof, in the casting thread or a worker process.

Spec: SEL, BAL-4
"""

from __future__ import annotations

import time
from collections.abc import Callable
from concurrent.futures import BrokenExecutor, Executor, ProcessPoolExecutor
from contextlib import suppress
from dataclasses import dataclass, field
from functools import lru_cache, partial
from pathlib import Path
from typing import Final, TypeVar

from evote._core.crypto.fixed_base_exponentiation import adaptive_power
from evote._core.protocol.ballot_verification import verify_ballot_proof
from evote._core.record import paths
from evote._core.record.ballot import Ballot
from evote._core.record.sealed_election_data import PublicElection
from evote._internal import worker_process
from evote._internal.host_process import can_start_python
from evote._internal.process_pool import RespawningPool
from evote._internal.worker_process import Loss
from evote.errors import CouldNotCheck, EncodingError, InvalidProof, ParameterError, VerificationError
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.phrases import Phrase
from evote.storage.election.record_folder import RecordFolder, UnverifiedRecord

_Source = str | tuple[tuple[str, bytes], ...]
"""A record's path, or the names and contents of its sealed files."""
_LOSSES: Final = {
    Loss.KILLED: "A process that verifies ballots was killed, and replaced. Is memory short?",
    Loss.HUNG: "A process that verifies ballots stopped answering, and was replaced.",
    Loss.NOT_STARTED: (
        "A process that verifies ballots did not start in time, and was replaced. Is the machine overloaded?"
    ),
}
T = TypeVar("T")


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

    Each worker of a web server gets processes of its own, which end with it. A process has three minutes for its
    first answer, and then 30 seconds for each. Where no Python can be started, as under uWSGI, a thread verifies the
    proof.

    Args:
        count: The number of processes.
        first: An existing pool to use until it loses a process, or takes three minutes for an answer.
    """

    def __init__(self, count: int = 2, *, first: ProcessPoolExecutor | None = None) -> None:
        super().__init__(count, may_take_long=False)
        self._first, self._created_at = first, time.monotonic()

    def _on_loss(self, loss: Loss) -> None:
        log_for_operator(_LOSSES[loss])

    def _run(self, call: Callable[[], T]) -> T:
        if first := self._first:
            try:
                return first.submit(call).result(worker_process.START_TIMEOUT)
            except TimeoutError:
                self._on_loss(Loss.HUNG)
            except BrokenExecutor:
                self._on_loss(Loss.KILLED)
            self._kill_first()
        return super()._run(call) if can_start_python() else call()

    def _kill_first(self) -> None:
        """Stop using the caller's pool. Kill its processes, since one that hangs would block the program's exit."""
        first, self._first = self._first, None
        for process in list((getattr(first, "_processes", None) or {}).values()):  # no public way leads there
            with suppress(ValueError):  # the pool has closed it
                process.kill()

    def kill(self, older: float = 0.0) -> None:
        """Kill the processes that are at least `older` seconds old; their calls are retried."""
        if self._first and time.monotonic() - self._created_at >= older:
            self._kill_first()
        super().kill(older)

    def shutdown(self, wait: bool = True, *, cancel_futures: bool = False) -> None:
        """Stop the processes once their calls are done; see `Executor.shutdown`."""
        super().shutdown(wait, cancel_futures=cancel_futures)
        if wait and self._first:  # without `wait`, a thread comes here later
            self._first.shutdown()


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
