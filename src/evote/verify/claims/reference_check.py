# SPDX-License-Identifier: GPL-3.0-or-later
"""A voter's check of their reference against a record.

Spec: REF-4, CKP-1
"""

from __future__ import annotations

from datetime import datetime

from evote._core.encoding.times import posix_seconds
from evote._core.record.ballot_reference import Reference
from evote._core.record.sealed_election_data import election_id
from evote.errors import ParameterError, VerificationError, verify_type
from evote.storage.election.ballot_lookup import check_reference_in
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.record_folder import RecordFolder
from evote.storage.election.reference_verdict import ReferenceVerdict
from evote.storage.file_location_type import RecordSource


def check_reference(
    record: RecordSource, reference: Reference | str, now: datetime | float, *, election: bytes | str
) -> ReferenceVerdict:
    """Check a ballot reference's signature, and look for its ballot in a record. It reads only what it needs.

    The verdict's `confirmed` says that the ballot is in the box that the trustees closed. Before the ballot is
    published, its `presence` is "pending", which vouches only for the signature.

    Args:
        record: As for `audit_record`, such as `Board.record`; untrusted.
        reference: `receipt.reference`, or its text; untrusted. A tracking code will not do.
        now: A datetime with a time zone, or POSIX seconds.
        election: The election id that the committee announced.

    Raises:
        VerificationError: The record is of another election (ACT-1), or its log is damaged.
        NoRecord: It is no record (ACT-1).
        CouldNotCheck: It keeps changing, or cannot be read.
    """
    verify_type("reference", reference, Reference, str)
    seconds = posix_seconds("now", now)
    announced = election_id(election)
    if not announced:
        raise ParameterError("Give the election id as 32 bytes or as 64 hexadecimal digits.", check="ACT-1")

    def look_up() -> ReferenceVerdict:
        # Opened afresh, since a publication renames the log's last files.
        folder = RecordFolder(open_if_packed(record))
        folder.verify_is_record()
        # ACT-1: the record is that of the announced election.
        found = folder.election()
        if found.id != announced:
            raise VerificationError("The record is not from the expected election.", check="ACT-1")
        return check_reference_in(folder, found, str(reference), seconds)

    return RecordFolder(open_if_packed(record)).while_still(look_up)
