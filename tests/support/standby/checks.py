# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares what voters were told with the final record."""

from __future__ import annotations

from collections import Counter
from dataclasses import dataclass, field
from itertools import pairwise
from pathlib import Path

from evote import Receipt, RecordFolder
from evote._core.crypto.merkle import leaf_hash, root_of
from evote._core.record.checkpoint import Checkpoint
from evote.verify import audit_record
from support.second_verifier import second_report


@dataclass(frozen=True)
class Acknowledgement:
    voter: str
    receipt: Receipt
    time: float


@dataclass
class Observations:
    """What voters saw in a vote with one contest. Any thread may add to it.

    Attributes:
        sent: The voter of each ballot that was sent, answered or not, by leaf hash.
        receipts: With the time by `time.monotonic`.
        checkpoints: As they were served.
        errors: Error pages, refusals and lost sessions.
        repeats: What had to be asked again.
    """

    sent: dict[bytes, str] = field(default_factory=dict)
    receipts: list[Acknowledgement] = field(default_factory=list)
    checkpoints: set[str] = field(default_factory=set)
    errors: list[str] = field(default_factory=list)
    repeats: list[str] = field(default_factory=list)

    @property
    def longest_gap(self) -> float:
        """Seconds between two receipts."""
        return max(
            (later - earlier for earlier, later in pairwise(sorted(one.time for one in self.receipts))),
            default=0,
        )


def violations(record: Path, seen: Observations) -> dict[str, list]:
    """Return the evidence for each promise that was broken; nothing if all were kept."""
    first, second = audit_record(record), second_report(record)
    found = {
        "error shown": seen.errors,
        "first verifier": [] if first else [str(first)],
        "second verifier": [second.unchecked] if second.unchecked else list(second.findings),
    }
    folder = RecordFolder(record)
    entries = [entry for _, entry in folder.log(folder.election()).entries()]
    leaves = [leaf_hash(entry.to_bytes()) for entry in entries]
    logged = set(leaves)
    ballots = [leaf for leaf, entry in zip(leaves, entries, strict=True) if entry.ballot_digest]
    votes = Counter(seen.sent[leaf] for leaf in ballots if leaf in seen.sent)
    served = (Checkpoint.from_text(note.partition("\n\n")[0] + "\n") for note in seen.checkpoints)
    found |= {
        "lost ballot": [one.voter for one in seen.receipts if one.receipt.reference.leaf_hash not in logged],
        "double vote": [voter for voter, count in votes.items() if count > 1],
        "unknown ballot": [leaf for leaf in ballots if leaf not in seen.sent],
        "forked log": [
            one for one in served if one.size > len(leaves) or one.root != root_of(leaves[: one.size])
        ],
    }
    return {promise: evidence for promise, evidence in found.items() if evidence}
