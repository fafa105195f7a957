# SPDX-License-Identifier: GPL-3.0-or-later
"""The check of an election's seal.

Spec: ACT-1, ACT-8
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from evote.crypto.signed_notes import NoteKey
from evote.errors import VerificationError
from evote.manifest.validation import issuer_key
from evote.record.signatures import verify_signed_act

if TYPE_CHECKING:
    from evote.record.sealed_election_data import PublicElection


def verify_seal(election: PublicElection, *, signed: bool = True) -> None:
    """Check an untrusted seal, the act that fixes an election's setup.

    This covers its keys, its reason if it replaces another seal and, if `signed`, the bureau's signatures.

    Raises:
        VerificationError: Misnamed or repeated keys, or a missing reason (ACT-1); no lawful quorum (ACT-8).
        InvalidSignature: A signature of a trustee does not verify (ACT-8).
        EncodingError: A key is not the text of a note key (BRD-5).

    Spec: ACT-1, ACT-8
    """
    seal, origin = election.seal, election.manifest.origin
    texts = (seal.log_key, seal.reference_key, seal.register_key)
    keys = [NoteKey.from_text(text) for text in texts]
    if [key.name for key in keys] != [origin, f"{origin}/reference", f"{origin}/register"]:
        raise VerificationError("The seal's keys are not named after the origin.", check="ACT-1")
    if len({key.public for key in keys}) != len(keys):
        raise VerificationError("The log, reference and register keys must all differ.", check="ACT-1")
    if (issuer := election.manifest.issuer) and issuer_key(issuer).public in {key.public for key in keys}:
        raise VerificationError("The issuer of the voting codes has a key of the service.", check="ELG-4")
    if bool(seal.supersedes) != bool(seal.reason):
        raise VerificationError("A seal that replaces another must name it and give a reason.", check="ACT-1")
    if signed:
        verify_signed_act(election.keys, seal, election.manifest.mode)
