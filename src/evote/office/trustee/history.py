# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's tool only goes forward: each record must continue the newest one that it has seen under the key.

Every earlier state of a log verifies, and so does an election that was replaced. Only memory can refuse them.

Spec: BRD-15, RMT-9, RMT-15, RMT-22, RES-5
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property
from typing import Literal

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import SignedAct
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck
from evote.office.trustee.memory import SeenRecord, TrusteeMemory
from evote.storage.election.acts_awaiting_signatures import ActsFolder
from evote.storage.election.log_reader import LogReader
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location

Purpose = Literal["decrypt", "cancel", "other"]


@dataclass(frozen=True)
class ShownRecord:
    """The record in which a duty has just been verified, as far as the tool's memory is compared with it."""

    folder: Location
    election: PublicElection

    def read_log(self) -> LogReader:
        """Open its log anew, since the office's own goes on growing while a task is open."""
        return ElectionFolder(self.folder).record.log(self.election)

    def summary(self, log: LogReader) -> SeenRecord:
        """Return what is remembered of it."""
        election = self.election
        return SeenRecord(
            election=election.id.hex(),
            seal=election.seal.signed_bytes().hex(),
            size=log.checkpoint.size,
            root=log.checkpoint.root.hex(),
            closing=self._closing_root(log),
            is_opened=ElectionFolder(self.folder).record.has(paths.OPEN),
            is_cancelled=election.cancellation is not None,
        )

    def _closing_root(self, log: LogReader) -> str:
        record = ElectionFolder(self.folder).record
        with suppress(*REFUSALS):  # there is none before the closing
            closing = record.closing_checkpoint(self.election)
            log.verify_extends(closing)
            return closing.root.hex()
        return ""

    def continues(self, seen: SeenRecord | None) -> bool:
        """Tell whether its log begins with the one that was seen of this election, if any."""
        if seen is None or seen.election != self.election.id.hex():
            return True
        log = self.read_log()
        if seen.size >= log.checkpoint.size:
            return (seen.size, seen.root) == (log.checkpoint.size, log.checkpoint.root.hex())
        return log.root_at(seen.size).hex() == seen.root

    @cached_property
    def paper_acts(self) -> tuple[SignedAct, ...]:
        """The paper acts that the log has. A file alone would not do, since the server could remove it later."""
        logged = {entry.digest for _, entry in self.read_log().entries() if entry.kind == Kind.PAPER}
        return tuple(act for act in ElectionFolder(self.folder).record.paper_acts() if act.digest() in logged)

    def is_proposed(self, name: str, act: SignedAct) -> bool:
        """Tell whether the server still presents an act as awaiting signatures."""
        with suppress(*REFUSALS):
            return ActsFolder(self.folder).is_still_pending(name, act)
        return False


def verify_continues(shown: ShownRecord, memory: TrusteeMemory, purpose: Purpose = "other") -> None:
    """Refuse a record that does not continue the one that a tool remembers.

    Raises:
        CouldNotCheck: The log is shorter, which an old copy explains.
        BoardInconsistency: It has another history, or is of an election that cannot follow the remembered one.
    """
    _newest(shown, memory, memory.seen, purpose)


def remember_record(shown: ShownRecord, memory: TrusteeMemory, purpose: Purpose = "other") -> None:
    """Remember a record if it is the newest; raise as `verify_continues` does."""
    seen = memory.seen
    replaced = [former.hex() for former in shown.election.seal.supersedes]
    if _newest(shown, memory, seen, purpose) != seen:  # compared again, while no other process can write
        memory.update_seen(lambda latest: _newest(shown, memory, latest, purpose))
    if seen and seen.election != shown.election.id.hex():
        replaced.append(seen.election)
    memory.add_replaced(replaced)


def _newest(
    shown: ShownRecord, memory: TrusteeMemory, seen: SeenRecord | None, purpose: Purpose
) -> SeenRecord:
    """Return what to remember after this record, or raise if it will not do for this purpose."""
    now = shown.summary(shown.read_log())
    if memory.is_replaced:
        raise _other_election("RMT-15")
    if seen is None:
        return now
    if seen.election != now.election:
        _verify_may_replace(shown, now, seen, memory)
        return now
    hides_cancellation = seen.is_cancelled and not now.is_cancelled
    if shown.continues(seen) and not hides_cancellation:
        return now.following(seen)
    # After a restore that has lost part of the log, cancelling is all that the bureau can still do.
    if purpose == "cancel":
        return seen
    if now.size >= seen.size and not hides_cancellation:
        raise BoardInconsistency(
            "This log's history differs from the one that this machine has seen. Keep both copies, sign nothing and "
            "tell the other trustees.",
            check="BRD-15",
        )
    # Nor must the count depend on a log that was lost after the closing. But if the shorter log hid a cancellation,
    # the server could read the result.
    if purpose == "decrypt" and seen.closing and seen.closing == now.closing and not seen.is_cancelled:
        return seen
    raise CouldNotCheck(
        "This copy of the record is older than one that this machine has seen. Get a newer copy. If there "
        "is none, sign nothing and tell the other trustees.",
        check="BRD-15",
    )


def _verify_may_replace(shown: ShownRecord, now: SeenRecord, seen: SeenRecord, memory: TrusteeMemory) -> None:
    if seen.seal == now.seal:  # the id depends on who signed the seal, so one seal could open twice
        raise _other_election("RMT-9")
    if seen.is_opened:
        raise _other_election("RMT-22")
    if not shown.election.seal.supersedes and memory.signed_seal != now.seal:
        raise _other_election("RMT-15")


def _other_election(rule: str) -> BoardInconsistency:
    return BoardInconsistency(
        "This election was replaced, or cannot follow the one that this machine has seen under the same key. Keep "
        "this copy, sign nothing and tell the other trustees.",
        check=rule,
    )
