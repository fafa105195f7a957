# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a ballot's proof, in the casting thread or a worker process.

Spec: SEL, BAL-4
"""

from __future__ import annotations

from concurrent.futures import BrokenExecutor, Executor, ProcessPoolExecutor
from dataclasses import dataclass, field
from functools import lru_cache
from typing import Final

from evote.board.record_folder import RecordFolder
from evote.box.stores.troubles import tell_operator
from evote.crypto.fixed_base import service_power
from evote.errors import (
    CouldNotCheck,
    EncodingError,
    InvalidProof,
    ParameterError,
    VerificationError,
)
from evote.phrases import Phrase
from evote.proofs.selection import verify_selections
from evote.record.ballot import Ballot
from evote.record.election import PublicElection
from evote.verify.work.ballots import square_digest
from evote.verify.work.processes import Processes

_PATIENCE: Final = 30.0  # seconds; a proof takes some milliseconds, a new process some seconds to start


class ProofProcesses(Processes):
    """A pool of processes that verify ballot proofs. A killed process is replaced without voters noticing.

    Create the pool in each worker of a web server, after the fork. It ends with the worker.

    Args:
        count: The number of processes.
        first: An existing pool to use first.
    """

    def __init__(self, count: int = 2, *, first: ProcessPoolExecutor | None = None) -> None:
        super().__init__(count, lost=_tell_loss, first=first)


def _tell_loss() -> None:
    tell_operator("A process that verifies ballots was killed, and replaced. Is memory short?")


def lasting(proofs: Executor | None) -> Executor | None:
    """Wrap a `ProcessPoolExecutor` so that it survives the loss of a process; return other executors unchanged."""
    if isinstance(proofs, ProcessPoolExecutor):
        return ProofProcesses(getattr(proofs, "_max_workers", 2), first=proofs)
    return proofs


@dataclass(frozen=True, slots=True)
class _Verdict:
    """A worker process's result, as plain data.

    Attributes:
        square: Digest of c^2 mod n^2, if the ballot is valid.
        check: The rule broken, if it is invalid.
        reason: Why it is invalid or could not be verified.
    """

    square: bytes = b""
    check: str = ""
    reason: Phrase = field(default_factory=lambda: Phrase(""))


def verify_proof(
    record: RecordFolder, election: PublicElection, data: bytes, processes: Executor | None
) -> bytes:
    """Verify a ballot's proof; return the digest of its c^2 mod n^2.

    Workers read the election from `record`. Without `processes`, this thread verifies the proof and holds the GIL for
    about 9 ms (3072 bits, 11 options).

    Raises:
        VerificationError, EncodingError: The ballot is invalid (BAL, SEL, PAR-3).
        StorageError: No verdict; the same ballot can be cast again.

    Spec: SEL, BAL-4
    """
    if processes is None:
        return _verify(election, data)
    try:
        found = _ask(processes, str(record.path), election.id, data)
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


def _ask(processes: Executor, path: str, identifier: bytes, data: bytes) -> _Verdict:
    """Submit a ballot to a worker, killing a hung one if the pool allows it."""
    answer = processes.submit(_verify_elsewhere, path, identifier, data)
    while isinstance(processes, Processes):
        try:
            return answer.result(_PATIENCE)
        except TimeoutError:
            processes.kill(_PATIENCE)
    return answer.result()


def _verify(election: PublicElection, data: bytes) -> bytes:
    item = election.selection_item(Ballot.from_bytes(data))
    verify_selections([item], powers=service_power(election.key))
    return square_digest(election, item[0].ciphertext)


@lru_cache(maxsize=2)
def _election(path: str, identifier: bytes) -> PublicElection:
    """Read an election once per process."""
    found = RecordFolder(path).election()
    if found.id != identifier:
        raise CouldNotCheck("The record is from another election.", check="BAL-2")
    return found


def _verify_elsewhere(path: str, identifier: bytes, data: bytes) -> _Verdict:
    """Verify in a worker process. A failure of the process is never blamed on the ballot."""
    try:
        election = _election(path, identifier)
    except Exception as error:  # noqa: BLE001 - whatever it is, the ballot was not looked at
        return _Verdict(reason=Phrase("{kind}", kind=type(error).__name__))
    try:
        return _Verdict(_verify(election, data))
    except (VerificationError, EncodingError, ParameterError) as error:
        return _Verdict(check=error.check or "SEL-4", reason=error.phrase)
    except Exception as error:  # noqa: BLE001 - no memory, for one
        return _Verdict(reason=Phrase("{kind}", kind=type(error).__name__))
