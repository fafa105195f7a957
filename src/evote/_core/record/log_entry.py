# SPDX-License-Identifier: GPL-3.0-or-later
"""Log entries and their permitted order.

Spec: BRD-8, BRD-9
"""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from enum import StrEnum
from typing import Final, Self

from evote._core.encoding.base64url import decode_base64url, encode_base64url
from evote.errors import EncodingError, EvoteError

_DIGEST_BYTES: Final = 32


class Kind(StrEnum):
    """The type of a log entry: a ballot, or one of the record's files. The value is the word in the entry's line."""

    BALLOT = "ballot"
    SEAL = "seal"
    OPEN = "open"
    AMEND = "amend"
    CLOSE = "close"
    PAPER = "paper"
    SUM = "sum"
    SHARE = "share"
    RESULT = "result"
    EVENT = "event"
    END = "end"


@dataclass(frozen=True, slots=True)
class Entry:
    """One line of the election's public log: the entry's kind, and the SHA-256 of a ballot or of a published file.

    Spec: BRD-8
    """

    kind: Kind
    digest: bytes

    def __post_init__(self) -> None:
        if len(self.digest) != _DIGEST_BYTES:
            raise EncodingError("An entry must hold a 32-byte digest.", check="BRD-8")

    @classmethod
    def of(cls, kind: Kind, data: bytes) -> Self:
        """Make the log entry that commits to the bytes of a ballot or of a published file."""
        return cls(kind, hashlib.sha256(data).digest())

    @property
    def ballot_digest(self) -> bytes:
        """The SHA-256 of the ballot that this log entry records; b"" if the entry is not a ballot."""
        return self.digest if self.kind == Kind.BALLOT else b""

    def to_bytes(self) -> bytes:
        """Serialize the log entry as one line of text, ending in a line feed."""
        return f"evote/{self.kind}/v1 {encode_base64url(self.digest)}\n".encode()

    @classmethod
    def from_bytes(cls, data: bytes) -> Self:
        """Parse a log entry from one untrusted line of the election's public log.

        Raises:
            EncodingError: Not the canonical line of a known kind (BRD-8).
        """
        head, _, digest = data.partition(b" ")
        try:
            entry = cls(_KINDS[head], decode_base64url(digest.removesuffix(b"\n").decode("ascii")))
        except (KeyError, ValueError):
            raise EncodingError("This is not a log entry.", check="BRD-8") from None
        if len(data) != len(head) + _REST_BYTES:
            raise EncodingError("This log entry is not canonical.", check="BRD-8")
        return entry


BALLOT_LINE: Final = f"evote/{Kind.BALLOT}/v1 ".encode()
"""The prefix of a ballot entry."""
_KINDS: Final = {f"evote/{kind}/v1".encode(): kind for kind in Kind}
_REST_BYTES: Final = 1 + 43 + 1  # space, digest, LF


class LogPhase(StrEnum):
    """The stage of the election that its public log has reached, which determines the entries that may follow.

    Spec: BRD-9
    """

    EMPTY = "empty"
    SEALED = "sealed"
    VOTING = "voting"
    CLOSED = "closed"
    ENDED = "ended"


_ADVANCES: Final = {
    (LogPhase.EMPTY, Kind.SEAL): LogPhase.SEALED,
    (LogPhase.SEALED, Kind.OPEN): LogPhase.VOTING,
    (LogPhase.VOTING, Kind.BALLOT): LogPhase.VOTING,
    (LogPhase.VOTING, Kind.CLOSE): LogPhase.CLOSED,
    (LogPhase.CLOSED, Kind.PAPER): LogPhase.CLOSED,
    (LogPhase.CLOSED, Kind.SUM): LogPhase.CLOSED,
    (LogPhase.CLOSED, Kind.SHARE): LogPhase.CLOSED,
    (LogPhase.CLOSED, Kind.RESULT): LogPhase.CLOSED,
    (LogPhase.CLOSED, Kind.END): LogPhase.ENDED,
}
_STEPS: Final = _ADVANCES | {
    (phase, kind): phase
    for phase in (LogPhase.SEALED, LogPhase.VOTING, LogPhase.CLOSED)
    for kind in (Kind.AMEND, Kind.EVENT)
}


def phase_after(phase: LogPhase, kind: Kind, *, failure: type[EvoteError]) -> LogPhase:
    """Return the election log's phase after one more entry, or raise `failure` if the entry is out of order.

    That is the caller's mistake when writing, but an inconsistency when reading.

    Spec: BRD-9
    """
    following = _STEPS.get((phase, kind))
    if following is None:
        raise failure(
            "An entry {kind} cannot come in a log that is {phase}.",
            kind=kind,
            phase=phase,
            check="BRD-9",
            subject=kind.value,
        )
    return following
