# SPDX-License-Identifier: GPL-3.0-or-later
"""Vectors of a voter's check against the closing."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Any

from evote._core.crypto.merkle import EMPTY_ROOT
from evote._core.record.ballot_reference import sign_reference
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.signed_acts import BallotsHead
from evote.storage.election.log_writer import LogWriter
from evote.storage.election.record_folder import RecordFolder
from support.simulator import in_memory
from vectors.cases.ballots import PUBLISH_BY
from vectors.cases.elections import TOY
from vectors.cases.file import VectorFile
from vectors.library_outputs import bytes_of, plain, text_of


def _log(*ballots: bytes, closed: bool) -> dict[str, str]:
    """Return the files of a log that the server has signed."""
    folder = in_memory()
    lines: Sequence[tuple[Entry, bytes]] = [
        (Entry.of(Kind.SEAL, TOY.election.seal.to_bytes()), b""),
        (Entry.of(Kind.OPEN, TOY.opening.to_bytes()), b""),
        *((Entry.of(Kind.BALLOT, ballot), ballot) for ballot in ballots),
        *[(Entry.of(Kind.CLOSE, TOY.log[1].to_bytes()), b"")] * closed,
    ]
    with LogWriter.create(folder / "record", folder / "private", TOY.signers["log_key"]) as log:
        log.append(lines)
    record = RecordFolder(folder / "record")
    return {name: text_of(record.bytes_of(name)) for name in sorted(record.files())}


def _signed(**changes: Any) -> Any:
    return plain(TOY.registered(TOY.log[1].replace(signatures=(), **changes)))


def files() -> Iterator[VectorFile]:
    """Yield the file."""
    file = VectorFile(
        "confirmations",
        "A reference, the log that a voter is shown, and `close.json` if there is one; what the voter is told.",
        ("CKP-1", "ACT-3", "ACT-8", "ACT-10", "ENC-5"),
    )
    votes = sorted(TOY.votes, key=lambda vote: vote.made.leaf_hash)
    ballots = [vote.made.to_bytes() for vote in votes]
    first, last = (
        str(sign_reference(TOY.election, TOY.signers["reference_key"], contest, leaf, PUBLISH_BY))
        for contest, leaf in ((vote.slot.contest, vote.made.leaf_hash) for vote in (votes[0], votes[-1]))
    )
    closing, honest = plain(TOY.log[1]), _log(*ballots, closed=True)

    def accept(name: str, log: dict[str, str], reference: str = first, **more: Any) -> None:
        file.accept(name, election="toy-512", reference=reference, log=log, **more)

    accept("before the closing", _log(*ballots, closed=False))
    accept("the closing is withheld", honest)
    accept("a test's unsigned closing", honest, closing={**closing, "signatures": []})
    accept("read before the last ballots were published", _log(*ballots[:2], closed=False), closing=closing)
    file.reject("ACT-10", "that short log is closed", ["log"], _log(*ballots[:2], closed=True))
    accept("read before the closing was logged", _log(*ballots, closed=False), closing=closing)
    file.reject("ACT-10", "another log, which hides its closing", ["log"], _log(*ballots[::-1], closed=False))
    without = _log(*ballots[:-1], closed=False)
    shorter = BallotsHead.make(size=len(ballots) + 1, root=_root(ballots[:-1]))
    accept("closed without the ballot, which the log hides", without, last, closing=_signed(ballots=shorter))
    accept("closed", honest, last, closing=closing)
    file.reject("ACT-10", "the voter is shown another log", ["log"], _log(*ballots[::-1], closed=True))
    file.reject("ACT-10", "the ballot was added after the closing", ["closing"], _signed(ballots=shorter))
    empty = BallotsHead.make(size=0, root=EMPTY_ROOT)
    file.reject("ACT-10", "the trustees closed an empty box", ["closing"], _signed(ballots=empty))
    file.reject("ACT-8", "the root was changed after signing", ["closing", "ballots"], plain(shorter))
    file.reject("ACT-8", "no lawful quorum", ["closing", "signatures", 0])
    file.reject("ACT-3", "another election with these trustees", ["closing"], _signed(election=bytes(32)))
    file.reject("ENC-5", "it names no ballots", ["closing", "ballots"])
    yield file


def _root(ballots: Sequence[bytes]) -> bytes:
    """Return the root of the log that ends with these ballots."""
    files = {name: bytes_of(data) for name, data in _log(*ballots, closed=False).items()}
    return RecordFolder(files).log(TOY.election).checkpoint.root
