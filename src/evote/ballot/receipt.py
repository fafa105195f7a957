# SPDX-License-Identifier: GPL-3.0-or-later
"""Signing the receipt of a valid ballot.

Spec: REF-1
"""

from __future__ import annotations

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.protocol.ballot_verification import is_verified, verify_ballot
from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import Receipt, current_reference_key, make_receipt
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote.errors import ParameterError, verify_type


def sign_receipt(
    election: PublicElection, signer: NoteSigner, ballot: Ballot, publication_time: int | None = None
) -> Receipt:
    """Sign a ballot's reference: the service's promise to publish it. Sign only once the ballot is safely stored.

    The same arguments give the same receipt again.

    Args:
        signer: The election's reference key; secret.
        ballot: Verified here, unless it is the object that `verify_ballot` returned.
        publication_time: One of `election.publication_times`; by default the last.

    Raises:
        ParameterError: The voter's device would refuse the receipt: the ballot is of another election (BAL-2), or the
            key or time is not this election's (REF-6).
        InvalidBallot: As in `verify_ballot`. Publishing such a ballot would make the count fail.

    Spec: REF-1
    """
    verify_usable(election)
    verify_type("ballot", ballot, Ballot)

    # BAL-2. The ballot is of this election.
    if ballot.election != election.id:
        raise ParameterError("The ballot belongs to another election.", check="BAL-2")

    # REF-6. The voter's device will accept the key and the time.
    due = election.publication_times[-1] if publication_time is None else publication_time
    if signer.note_key != current_reference_key(election) or due not in election.publication_times:
        raise ParameterError(
            "Give this election's reference key and one of its publication times.", check="REF-6"
        )

    # A receipt promises publication, and a published invalid ballot would make the count fail.
    if not is_verified(ballot):
        verify_ballot(election, ballot.to_bytes())
    return make_receipt(election, signer, ballot, due)
