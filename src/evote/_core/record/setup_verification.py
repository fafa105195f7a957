# SPDX-License-Identifier: GPL-3.0-or-later
"""The check that every use of an election begins with: its seal, manifest and key.

`verify_record` calls the same functions, step by step. It also checks the files that a
`PublicElection` does not hold: the test decryption, and the attestation of distributed key generation.

Spec: ACT-1, ACT-8, KEY, MAN, MOD
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, Final

from evote._core.crypto.signed_notes import NoteKey
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.validation import issuer_key, verify_manifest
from evote._core.record import paths
from evote._core.record.key_verification import verify_key_record
from evote._core.record.signatures import verify_signed_act
from evote._core.record.verified_digests import VerifiedDigests
from evote.errors import EncodingError, ParameterError, VerificationError, concerning

if TYPE_CHECKING:
    from evote._core.record.sealed_election_data import PublicElection

_valid_manifests: Final = VerifiedDigests()
_valid_proposals: Final = VerifiedDigests()
_valid_seals: Final = VerifiedDigests()


def verify_setup(election: PublicElection, *, signed: bool = True) -> None:
    """Check an untrusted election's seal, manifest and key, unless this process has already done so.

    The election id is the digest of the seal, which holds those of the manifest and the key. So a repeated check is
    one look-up, and no copy of an election can carry a verdict over to other contents.

    Args:
        signed: False accepts a proposed seal, which the trustees have yet to sign.

    Raises:
        VerificationError: The seal (ACT-1, ELG-4), manifest (MAN) or key (KEY, MOD) is invalid, or the signatures on
            the seal are (ACT-8); `subject` is the file.
        EncodingError: A key or number is malformed (BRD-5, PAR-3).
    """
    if election.id in _valid_seals:
        return
    if election.id not in _valid_proposals:
        with _judging(paths.SEAL):
            verify_seal(election, signed=False)
            verify_sealed_ceremony(election)
        if election.seal.manifest not in _valid_manifests:
            with _judging(paths.MANIFEST):
                verify_manifest(Manifest.from_bytes(election.manifest.to_bytes()))  # as a verifier reads it
            _valid_manifests.add(election.seal.manifest)
        with _judging(paths.KEYS):
            verify_key_record(election.keys, election.manifest)
        _valid_proposals.add(election.id)
    if signed:
        with _judging(paths.SEAL):
            verify_signed_act(election.keys, election.seal, election.manifest.mode)
        _valid_seals.add(election.id)


@contextmanager
def _judging(file: str) -> Iterator[None]:
    """Blame a file for the errors of the block: a rule that sealed data breaks is no mistake of the caller."""
    try:
        with concerning(file, VerificationError, EncodingError):
            yield
    except ParameterError as error:
        raise VerificationError(error.phrase, check=error.check, subject=file) from None


def verify_sealed_ceremony(election: PublicElection) -> None:
    """Check that the seal does not present a dealer's key as one that the trustees made together (ACT-1)."""
    if election.seal.circle is not None and not election.keys.is_distributed:
        raise VerificationError("The seal names a circle.json, but a dealer made the key.", check="ACT-1")


def verify_seal(election: PublicElection, *, signed: bool = True) -> None:
    """Check an untrusted seal, the act that fixes an election's setup.

    This covers its keys, its reason if it replaces another seal and, if `signed`, the bureau's signatures.

    Raises:
        VerificationError: Misnamed or repeated keys, or a missing reason (ACT-1); no lawful quorum (ACT-8).
        InvalidSignature: A signature of a trustee does not verify (ACT-8).
        EncodingError: A key is not the text of a note key (BRD-5).

    Spec: ACT-1, ACT-8
    """
    seal = election.seal
    origin = election.manifest.origin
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
