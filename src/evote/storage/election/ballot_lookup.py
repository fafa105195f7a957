# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding a voter's ballot in a record, offline, by signed reference or by tracking code.

A found ballot is proven by inclusion under the signed checkpoint. A missing one is stated only after the whole
log was read and verified.

Spec: REF-4, REF-5, CKP-1
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from functools import partial
from typing import BinaryIO, Final

from evote._core.crypto.merkle import leaf_hash
from evote._core.record import log_tiles, paths
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_bundles import bundle_error
from evote._core.record.ballot_reference import (
    Reference,
    SignedReference,
    bits_of_code,
    code_bits,
    is_incomplete,
    parse_code,
    read_reference,
    short_code,
    verify_reference,
)
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import Event
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import BoardInconsistency, EncodingError, VerificationError, WrongFile
from evote.storage.election.closed_box import (
    ClosedBox,
    ClosingSigner,
    expected_signer,
    read_closed_box,
)
from evote.storage.election.log_reader import LogReader
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.reference_verdict import (
    ForeignVerdict,
    IncompleteVerdict,
    Presence,
    ReferenceVerdict,
    UnwitnessedVerdict,
)
from evote.storage.election.verified_log_cache import LogCache, indices_of
from evote.storage.files import open_plain, read_bounded, unreadable

_DAMAGED: Final = (EncodingError, BoardInconsistency)
"""Errors of a log that fails as a whole. Single entries may still be provable, since ballots can be withdrawn."""


@dataclass(frozen=True, slots=True)
class FoundBallot:
    """A ballot that was found in the public log: its index, contest and counting unit.

    Attributes:
        index: Index in the log.
        contest: Contest id.
        unit: Counting unit id.
        college: College of the contest.
        section: Names of the sections that the unit counts.
        confirmed: Whether it is in the box that the closing fixes (CKP-1).
        closing_signer: As in `ReferenceVerdict`.
        closing_unread: As in `ReferenceVerdict`.
    """

    index: int
    contest: str
    unit: str
    college: str
    section: str
    confirmed: bool = False
    closing_signer: ClosingSigner = "trustees"
    closing_unread: bool = False


def check_reference_in(
    folder: RecordFolder, election: PublicElection, text: str, now: float, known: LogCache | None = None
) -> ReferenceVerdict:
    """Verify the signature of a voter's ballot reference, and look for its ballot in a record's log.

    Args:
        folder: The record; untrusted.
        election: Checked against the election id that the voter was given.
        text: The reference as pasted; untrusted.
        now: POSIX seconds; tells pending from missing.
        known: A cache, for checking several references.

    Raises:
        StorageError: There is no log here, or it cannot be read.
        EncodingError, VerificationError: The log is damaged, an amendment is invalid (ACT-7), or the closing is
            invalid or closes another log (CKP-1).

    Spec: REF-1 to REF-4, REF-7, CKP-1
    """
    _ = election.reference_keys  # blame invalid amendments on the record, not the reference
    try:
        reference = read_reference(election, text)
    except EncodingError:
        unread = IncompleteVerdict if is_incomplete(text) else ReferenceVerdict
        return unread(signature=False, presence="unknown")
    if reference.election_prefix != election.id[:8]:
        return ForeignVerdict(signature=False, presence="unknown")
    found = _verified_reference(folder, election, reference, known)
    if found is None:
        return ReferenceVerdict(signature=False, presence="unknown")
    log = folder.log(election)
    contest = election.manifest.contest(found.contest)
    index = _index_of(log, reference.leaf_hash, known)
    presence: Presence = "found"
    section = ""
    is_due = now > reference.publish_by
    box = ClosedBox(expected_signer(election))
    if index >= 0:
        section = _ballot_at(log, election, index, reference.leaf_hash).section
        box = read_closed_box(folder, election, log, known)
    else:  # verify the log before reporting a missing ballot; nothing is pending after the closing
        acts = _verify_log_and_amendments(log, election, known)
        closed = any(entry.kind == Kind.CLOSE for entry in acts)
        if not closed:
            closed = read_closed_box(folder, election, log, known).size is not None
        late = closed or (is_due and _latest_event_time(folder, acts) > reference.publish_by)
        presence = "missing" if late else "pending"
        if found.key.withdrawn == "stolen":  # the thief could have forged it
            presence = "unknown"
        if election.cancellation and not closed:  # the waiting ballots were made unreadable
            presence = "unknown"
    awaits_witnesses = bool(election.manifest.witnesses) and not box.confirms(index)
    return (UnwitnessedVerdict if awaits_witnesses else ReferenceVerdict)(
        signature=True,
        presence=presence,
        event=election.manifest.event,
        college=contest.college,
        contest=contest.title,
        section=section,
        code=short_code(election.id, reference.leaf_hash),
        publish_by=reference.publish_by,
        index=index,
        withdrawn=bool(found.key.withdrawn),
        overdue=presence == "pending" and is_due,
        confirmed=box.confirms(index),
        closing_signer=box.signer,
        closing_unread=box.unread,
        cancelled=bool(election.cancellation),
    )


def _latest_event_time(folder: RecordFolder, acts: list[Entry]) -> int:
    """Return the time of the latest journal event in the log, which the service has signed as having passed."""
    events = [entry.digest for entry in acts if entry.kind == Kind.EVENT]
    if not events:
        return 0
    name = paths.event_path(len(events))
    newest = folder.read(name, Event)
    if newest.digest() != events[-1]:
        raise BoardInconsistency("No single entry of the log names this file.", check="REC-3", subject=name)
    return newest.time


def _verified_reference(
    folder: RecordFolder, election: PublicElection, reference: Reference, known: LogCache | None
) -> SignedReference | None:
    """Return the ballot reference with its signature verified, or None if no key of this election signed it."""
    try:
        return verify_reference(election, reference)
    except VerificationError:
        if reference.key_id not in {entry.key.id for entry in election.reference_keys}:
            # Its key may have been withheld.
            _verify_log_and_amendments(folder.log(election), election, known)
        return None


def _verify_log_and_amendments(
    log: LogReader, election: PublicElection, known: LogCache | None
) -> list[Entry]:
    """Verify the whole log and its list of amendments (ACT-7), and return its non-ballot entries."""
    acts = (known or LogCache()).acts(log)
    amended = [entry.digest for entry in acts if entry.kind == Kind.AMEND]
    if amended != [amendment.digest() for amendment in election.amendments]:
        raise BoardInconsistency(
            "The log and the record list different amendments; get a complete copy.", check="ACT-7"
        )
    return acts


def find_code_in(
    folder: RecordFolder, election: PublicElection, code: str, known: LogCache | None = None
) -> tuple[FoundBallot, ...]:
    """Return every published ballot with this tracking code. A code is a label, never evidence.

    Args:
        folder: The record; untrusted.
        code: As typed.
        known: A cache, for several searches.

    Raises:
        ParameterError: Not a code (REF-5).
        StorageError: There is no log here, or it cannot be read.
        EncodingError, VerificationError: The log is damaged, or the closing is invalid or closes another log (CKP-1).

    Spec: REF-5, CKP-1
    """
    wanted = bits_of_code(parse_code(code))
    code_of = partial(code_bits, election.id)
    log = folder.log(election)
    found = [
        _ballot_at(log, election, index, leaf)
        for index, leaf in _entries_with_code(log, wanted, code_of, known)
        if log.entry_at(index).kind == Kind.BALLOT
    ]
    if not found:
        return ()
    box = read_closed_box(folder, election, log, known)
    return tuple(
        replace(
            ballot, confirmed=box.confirms(ballot.index), closing_signer=box.signer, closing_unread=box.unread
        )
        for ballot in found
    )


def _entries_with_code(
    log: LogReader, code: bytes, code_of: Callable[[bytes], bytes], known: LogCache | None
) -> list[tuple[int, bytes]]:
    """Return the index and leaf hash of every log entry with this tracking code."""
    if known:
        with suppress(*_DAMAGED):
            return known.find_code(log, code, code_of)
    leaves = (
        pair for first, tile in _leaf_tiles(log) for pair in enumerate(log_tiles.split_hashes(tile), first)
    )
    return [(index, leaf) for index, leaf in leaves if code_of(leaf) == code]


def _index_of(log: LogReader, leaf: bytes, known: LogCache | None) -> int:
    """Return the log index of the entry with this leaf hash, or -1."""
    if known:
        with suppress(*_DAMAGED):
            return known.find(log, leaf)
    return next((first + offset for first, tile in _leaf_tiles(log) for offset in indices_of(leaf, tile)), -1)


def _leaf_tiles(log: LogReader) -> Iterator[tuple[int, bytes]]:
    """Yield the first log index and the leaf hashes of each Merkle tile; unverified, for searching only."""
    for number, width in log_tiles.tile_widths(log.checkpoint.size):
        yield (
            number * log_tiles.TILE_WIDTH,
            read_bounded(log.folder / log_tiles.tile_path(0, number, width), log_tiles.TILE_BYTES),
        )


def _ballot_at(log: LogReader, election: PublicElection, index: int, leaf: bytes) -> FoundBallot:
    """Describe the published ballot at a log index, after checking its bytes against its entry."""
    entry = log.entry_at(index)
    number, offset = divmod(index, log_tiles.TILE_WIDTH)
    width = log_tiles.width_at(0, number, log.checkpoint.size)
    if leaf_hash(entry.to_bytes()) != leaf:  # the tile has changed since it was searched
        tile = log_tiles.tile_path(0, number, width)
        raise BoardInconsistency(
            "{file} has hashes that do not match the entries.", file=tile, check="BRD-10", subject=tile
        )
    path = log_tiles.ballots_path(number, width)
    try:
        bundle = open_plain(log.folder / path)
    except WrongFile:  # ballots are withdrawn when the archive period ends; the entry stays
        return FoundBallot(index, "", "", "", "")
    try:
        with bundle:
            is_empty = not bundle.read(1)
            data = _nth_ballot(bundle, offset)
    except OSError as error:
        raise unreadable(log.folder / path, error) from None
    if is_empty:
        raise BoardInconsistency(
            "{kind}: it is empty; get a complete copy.", kind=path, check="BRD-12", subject=path
        )
    if entry.kind != Kind.BALLOT or hashlib.sha256(data).digest() != entry.digest:
        raise bundle_error(path, "{path} holds a ballot that is not the one its entry names.")
    ballot = Ballot.from_bytes(data)
    contest = election.manifest.contest(ballot.contest)
    return FoundBallot(index, contest.id, ballot.unit, contest.college, section_names(election, ballot))


def section_names(election: PublicElection, ballot: Ballot) -> str:
    """Return the names of the sections that a ballot's unit counts."""
    counted = election.manifest.unit(ballot.unit).sections
    sections = election.manifest.contest(ballot.contest).sections
    return ", ".join(section.name for section in sections if section.id in counted)


def _nth_ballot(bundle: BinaryIO, offset: int) -> bytes:
    """Read only the n-th ballot of a bundle, which can have 256 MiB; the caller compares its digest."""
    position = 0
    for _ in range(offset + 1):
        bundle.seek(position)
        # The stored length is untrusted, so it is limited to that of the largest ballot (BRD-12).
        length = min(
            int.from_bytes(bundle.read(log_tiles.BALLOT_LENGTH_BYTES), "big"), log_tiles.MAX_BALLOT_BYTES
        )
        position += log_tiles.BALLOT_LENGTH_BYTES + length
    return bundle.read(length)
