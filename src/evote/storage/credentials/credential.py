# SPDX-License-Identifier: GPL-3.0-or-later
"""A voting code, and the key with which its owner signs that they vote.

Spec: ELG-1, ELG-2, ELG-6, ELG-7
"""

from __future__ import annotations

import hashlib
import secrets
from typing import Final, Self

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.crypto.signing import SigningKey
from evote._core.encoding.base64url import decode_base64url
from evote._core.manifest.validation import issuer_key
from evote._core.protocol.roll_inclusion_check import slot_entry, verify_slot
from evote._core.record.attendance import mark_message
from evote._core.record.ballot import Slot
from evote._core.record.ballot_reference import format_code, parse_code
from evote._core.record.issuer_note import current_key
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote.errors import NotEligible, ParameterError, verify_type

# The server knows the public keys, so it can guess offline. The rounds add 17 bits to the code's 55.
_ROUNDS: Final = 200_000
_MAX_TYPED: Final = 200


def new_voting_code() -> str:
    """Return a new secret voting code, `XXXX-XXXX-XXXX` (ELG-1)."""
    return format_code(secrets.token_bytes(7))


def stretch_code(code: str, origin: str, voter: str) -> bytes:
    """Return K of ELG-2, given the issuer's origin; raise `ParameterError` for a mistyped code (ELG-1)."""
    try:
        symbols = parse_code(code if len(code) <= _MAX_TYPED else "").replace("-", "")
    except ParameterError:
        raise ParameterError("This voting code is mistyped.", check="ELG-1") from None
    # A salt for each voter, so that one guess cannot be tried against all keys.
    salt = framed_digest("evote/v1/letter", (origin.encode(), voter.encode()))
    return hashlib.pbkdf2_hmac("sha256", symbols.encode(), salt, _ROUNDS)


class Credential:
    """A voter's secret key. It signs nothing but their presence at a place of the sealed roll.

    Attributes:
        public: The public key, 32 bytes.
        access: An independent secret, for a front end that makes the letter one factor of its sign-in.
    """

    __slots__ = ("_key", "access", "public")

    def __init__(self, secret: bytes) -> None:
        """Make the credential from the stretched code, K of ELG-2. Voters use `derive`."""
        self._key = SigningKey.from_seed(framed_digest("evote/v1/letter-key", [secret]))
        self.public: bytes = self._key.public
        self.access: bytes = framed_digest("evote/v1/letter-access", [secret])

    @classmethod
    def derive(cls, code: str, issuer: str, voter: str) -> Self:
        """Derive a voter's credential from their code, which is slow on purpose.

        Args:
            code: As typed; secret.
            issuer: The manifest's `issuer`.
            voter: The id of the letter's addressee; a proxy holder gives their own.

        Raises:
            ParameterError: The code is mistyped (ELG-1), or `issuer` is no issuer's key (ELG-4).
        """
        for name, value in (("code", code), ("issuer", issuer), ("voter", voter)):
            verify_type(name, value, str)
        return cls(stretch_code(code, issuer_key(issuer).name.removesuffix("/issuer"), voter))

    def verify_slot(self, election: PublicElection, slot: Slot) -> None:
        """Check that the service's untrusted slot is a place of the sealed roll at which this key signs.

        A proxy holder's key signs at several, so the caller checks that `slot.voter` is the one intended.

        Raises:
            VerificationError: The service misstates the place (WGT-4) or the issuer's note (ELG-9).
            NotEligible: The code is somebody else's, or was replaced (ELG-6).
            ParameterError: The election has no voting codes (ELG-4).
        """
        verify_usable(election)
        if not election.manifest.issuer:
            raise ParameterError("This election uses no voting codes.", check="ELG-4")
        verify_slot(election, slot)
        letter = slot.letter.encode(errors="replace")
        if current_key(election.manifest, slot.voter, decode_base64url(slot.key), letter) != self.public:
            raise NotEligible(
                "This voting code is not yours, or was replaced. Use your newest letter.", check="ELG-6"
            )

    def sign_mark(self, election: PublicElection, slot: Slot) -> bytes:
        """Run `verify_slot`, and return the `signature` for `BallotBox.cast`.

        Call it only once the voter has confirmed, and do not store it: whoever has it can fill this place (ELG-7).
        """
        self.verify_slot(election, slot)
        return self._key.sign(mark_message(election.id, slot_entry(slot)))
