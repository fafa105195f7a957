# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's tool only goes forward: each record must continue the newest one that it has seen under the key.

Every earlier state of a log verifies, and so does an election that was replaced. Only memory can refuse them.

Spec: BRD-15, RMT-9, RMT-15, RMT-22, RES-5
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass
from functools import cached_property

from evote.board.acts_awaiting_signatures import ActsFolder
from evote.board.log_reader import LogReader, read_checkpoint
from evote.board.record_folder import ElectionFolder
from evote.crypto.signed_notes import NoteKey
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck
from evote.office.trustee.memory import SeenRecord, TrusteeMemory
from evote.record import paths
from evote.record.log_entry import Kind
from evote.record.sealed_election_data import PublicElection
from evote.record.signatures import SignedAct
from evote.storage.file_location_type import Location


@dataclass(frozen=True)
class ShownRecord:
    """The record in which a duty has just been verified, as far as the tool's memory is compared with it."""

    folder: Location
    election: PublicElection

    @cached_property
    def log(self) -> LogReader:
        """Its log, whose checkpoint is signed."""
        return ElectionFolder(self.folder).record.log(self.election)

    @cached_property
    def summary(self) -> SeenRecord:
        """What is remembered of it."""
        election, checkpoint = self.election, self.log.checkpoint
        return SeenRecord(
            election=election.id.hex(),
            seal=election.seal.signed_bytes().hex(),
            size=checkpoint.size,
            root=checkpoint.root.hex(),
            closing=self._closing_root(),
            is_opened=ElectionFolder(self.folder).record.has(paths.OPEN),
            is_cancelled=election.cancellation is not None,
        )

    def _closing_root(self) -> str:
        file = ElectionFolder(self.folder).record.path / paths.CLOSING_CHECKPOINT
        with suppress(*REFUSALS):  # there is none before the closing
            closing = read_checkpoint(file, NoteKey.from_text(self.election.seal.log_key))
            self.log.verify_extends(closing)
            return closing.root.hex()
        return ""

    @cached_property
    def paper_acts(self) -> tuple[SignedAct, ...]:
        """The paper acts that the log has. A file alone would not do, since the server could remove it later."""
        logged = {entry.digest for _, entry in self.log.entries() if entry.kind == Kind.PAPER}
        return tuple(act for act in ElectionFolder(self.folder).record.paper_acts() if act.digest() in logged)

    def is_proposed(self, name: str, act: SignedAct) -> bool:
        """Tell whether the server still presents an act as awaiting signatures."""
        with suppress(*REFUSALS):
            return ActsFolder(self.folder).is_still_pending(name, act)
        return False


def verify_continues(shown: ShownRecord, memory: TrusteeMemory, *, to_decrypt: bool = False) -> None:
    """Refuse a record that does not continue the one that a tool remembers.

    Raises:
        CouldNotCheck: The log is shorter, which an old copy explains.
        BoardInconsistency: It has another history, or is of an election that cannot follow the remembered one.
    """
    _compare(shown, memory, memory.seen, to_decrypt=to_decrypt)


def remember_record(shown: ShownRecord, memory: TrusteeMemory, *, to_decrypt: bool = False) -> None:
    """Remember a record if it is the newest; raise as `verify_continues` does."""
    now, replaced = shown.summary, [former.hex() for former in shown.election.seal.supersedes]

    def newest(seen: SeenRecord | None) -> SeenRecord:
        _compare(shown, memory, seen, to_decrypt=to_decrypt)
        if seen is None:
            return now
        if seen.election != now.election:
            replaced.append(seen.election)
            return now
        return now.following(seen) if now.size >= seen.size else seen

    seen = memory.seen
    if newest(seen) != seen:
        memory.update_seen(newest)  # compares again, while no other process can write
    memory.add_replaced(replaced)


def _compare(shown: ShownRecord, memory: TrusteeMemory, seen: SeenRecord | None, *, to_decrypt: bool) -> None:
    now = shown.summary
    if memory.is_replaced:
        raise _other_election("RMT-15")
    if seen is None:
        return
    if seen.election != now.election:
        _verify_may_replace(shown, seen, memory)
    elif now.size < seen.size or (seen.is_cancelled and not now.is_cancelled):
        # The count must not depend on a log that was lost after the closing. But a shorter log could hide a
        # cancellation, and the server could then read the result.
        is_same_box = bool(seen.closing) and seen.closing == now.closing
        if not (to_decrypt and is_same_box and not seen.is_cancelled):
            raise CouldNotCheck(
                "This copy of the record is older than one that this machine has seen. Get a newer copy. If there "
                "is none, sign nothing and tell the other trustees.",
                check="BRD-15",
            )
    elif shown.log.root_at(seen.size).hex() != seen.root:
        raise BoardInconsistency(
            "This log's history differs from the one that this machine has seen. Keep both copies, sign nothing and "
            "tell the other trustees.",
            check="BRD-15",
        )


def _verify_may_replace(shown: ShownRecord, seen: SeenRecord, memory: TrusteeMemory) -> None:
    now = shown.summary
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
