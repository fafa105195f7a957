# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a ballot in a log is in the box that the trustees closed.

The server alone signs the log, so it can show voters one log and the trustees another. Only the closing ties them.

Spec: CKP-1
"""

from __future__ import annotations

from dataclasses import dataclass
from typing import Literal

from evote.board.log_reader import LogReader
from evote.board.record_folder import RecordFolder
from evote.board.verified_log_cache import LogCache
from evote.errors import BoardInconsistency, VerificationError
from evote.phrases import Phrase
from evote.record import paths
from evote.record.log_entry import Kind
from evote.record.sealed_election_data import PublicElection
from evote.record.signatures import verify_signed_act
from evote.record.signed_acts import Closing

ClosingSigner = Literal["trustees", "server", "nobody"]
"""Who signs an election's closing: the server if it holds the key, and nobody if a test's closing is unsigned."""


@dataclass(frozen=True, slots=True)
class ClosedBox:
    """What the closing says about one log.

    Attributes:
        signer: Who signed the closing, or is to sign it.
        size: How many of the log's entries the closing covers; None while nothing is confirmed.
    """

    signer: ClosingSigner
    size: int | None = None

    def confirms(self, index: int) -> bool:
        """Tell whether the ballot at a log index is in the closed box; raise if it was added afterwards (ACT-10)."""
        if self.size is not None and index >= self.size:
            raise _other_log()
        return self.size is not None


def expected_signer(election: PublicElection) -> ClosingSigner:
    """Return who is to sign an election's closing."""
    return "server" if election.manifest.policy.is_server_held else "trustees"


def read_closed_box(
    folder: RecordFolder, election: PublicElection, log: LogReader, known: LogCache | None = None
) -> ClosedBox:
    """Check a record's `close.json`, if it has one, against the pinned election's trustees and against the log.

    Raises:
        EncodingError: It is not a closing (ENC).
        VerificationError: It is from another election (ACT-3), or no lawful quorum signed it (ACT-8).
        BoardInconsistency: It closes another log (ACT-10).
    """
    signer = expected_signer(election)
    closing = folder.read_if_present(paths.CLOSE, Closing)
    if closing is None:
        return ClosedBox(signer)
    if closing.election != election.id:
        raise VerificationError(
            "The closing belongs to another election.", check="ACT-3", subject=paths.CLOSE
        )
    verify_signed_act(election.keys, closing, election.manifest.mode)
    size = closing.ballots.size
    if size > log.checkpoint.size:
        if any(entry.kind == Kind.CLOSE for entry in (known or LogCache()).acts(log)):
            raise _other_log()
        return ClosedBox(signer)  # the log was read before its last ballots were published
    if log.root_at(size) != closing.ballots.root:
        raise _other_log()
    return ClosedBox(signer if closing.signatures else "nobody", size)


def _other_log() -> BoardInconsistency:
    return BoardInconsistency(
        "The ballots in the log do not match the closing.", check="ACT-10", subject=paths.CLOSE
    )


def describe_found(signer: ClosingSigner, *, confirmed: bool) -> Phrase:
    """Say where a ballot was found, and on whose word."""
    if not confirmed and signer == "server":
        return Phrase("The ballot was found in the server's list. Not yet confirmed by the closing.")
    if not confirmed:
        return Phrase("The ballot was found in the server's list. Not yet confirmed by the trustees.")
    if signer == "server":
        return Phrase("The ballot was found in the box that the server closed.")
    if signer == "nobody":
        return Phrase("The ballot was found in the closed box. This is a test, and its closing is unsigned.")
    return Phrase("The ballot was found in the box that the trustees closed.")
