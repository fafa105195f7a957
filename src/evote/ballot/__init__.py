# SPDX-License-Identifier: GPL-3.0-or-later
"""One ballot: encrypting a choice, auditing and verifying it, and signing and checking its reference. No I/O.

>>> from evote import Choice, ballot, keys
>>> from evote.manifest import Contest, toy_draft
>>> draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
>>> sealed = keys.seal_draft(draft, keys.deal_keys(draft), voters=["v1"])
>>> cast = ballot.encrypt_ballot(sealed.election, sealed.slot("v1", "council"), Choice.list("blue"))  # the voter
>>> ballot.verify_ballot(sealed.election, cast.to_bytes()).contest  # the service, which cannot read the choice
'council'

Spec: BAL, CHK, REF
"""

from typing import TYPE_CHECKING

from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._internal.lazy_imports import lazy_exports
from evote.ballot.choice import Choice
from evote.ballot.encrypt import EncryptedBallot, encrypt_ballot

if TYPE_CHECKING:
    from evote._core.protocol.ballot_verification import verify_ballot
    from evote._core.record.ballot_reference import SignedReference, verify_reference
    from evote.ballot.audit_codes import without_label
    from evote.ballot.checker import AuditedBallot, BallotChecker
    from evote.ballot.prepare import PreparedBallot, prepare_ballot
    from evote.ballot.receipt import sign_receipt
    from evote.ballot.receipt_qr_code import verify_site_host


__all__ = [
    "AuditedBallot", "BallotChecker", "Choice", "EncryptedBallot", "PreparedBallot", "SignedReference", "base_table",
    "encrypt_ballot", "prepare_ballot", "sign_receipt", "verify_ballot", "verify_reference", "verify_site_host",
    "without_label",
]  # fmt: skip
_HOMES = {
    "evote.ballot.audit_codes": ["without_label"],
    "evote.ballot.checker": ["AuditedBallot", "BallotChecker"],
    "evote.ballot.prepare": ["PreparedBallot", "prepare_ballot"],
    "evote.ballot.receipt": ["sign_receipt"],
    "evote.ballot.receipt_qr_code": ["verify_site_host"],
    "evote._core.protocol.ballot_verification": ["verify_ballot"],
    "evote._core.record.ballot_reference": ["SignedReference", "verify_reference"],
}
__getattr__ = lazy_exports(__name__, _HOMES)
