# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing the receipt of an accepted ballot.

Spec: REF-1
"""

from __future__ import annotations

from evote.crypto.merkle import leaf_hash
from evote.crypto.signed_notes import NoteSigner
from evote.errors import verify_type
from evote.record.ballot import Ballot
from evote.record.election import PublicElection
from evote.record.log_entry import Entry, Kind
from evote.record.reference import Receipt, short_code, sign_reference


def sign_receipt(
    election: PublicElection, signer: NoteSigner, ballot: Ballot, publication_time: int | None = None
) -> Receipt:
    """Sign a ballot's reference: the service's promise to publish it. Sign only once the ballot is safely stored.

    The same arguments give the same receipt again.

    Args:
        signer: The election's reference key; secret.
        ballot: From `verify_ballot`.
        publication_time: One of `election.publication_times`; by default the last.

    Spec: REF-1
    """
    verify_type("ballot", ballot, Ballot)
    leaf = leaf_hash(Entry.of(Kind.BALLOT, ballot.to_bytes()).to_bytes())
    due = election.timetable.grace_ends if publication_time is None else publication_time
    reference = sign_reference(
        election, signer, ballot.contest, leaf, due + election.manifest.publication.delay
    )
    return Receipt(reference, short_code(election.id, leaf))
