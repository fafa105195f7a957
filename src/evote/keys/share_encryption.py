# SPDX-License-Identifier: GPL-3.0-or-later
"""Key shares at rest: one file per trustee, encrypted under an activation code.

Spec: KEY-5, KEY-9
"""

from __future__ import annotations

from evote._core.crypto.big_integer_arithmetic import encode_number, secret_power
from evote._core.crypto.paillier_public_key import verification_base
from evote._core.crypto.password_encryption import (
    STANDARD_COST,
    TOY_COST,
    PasswordCost,
    encrypt_with_password,
)
from evote._core.record.key_share import (
    KeyShare,
    KeyShareFile,
    KeyShareHeader,
    KeyShareSecret,
    SealedSecret,
    verify_own_share,
)
from evote._core.record.keys import KeyRecord
from evote.errors import EncodingError, FaultyTrustee, ParameterError
from evote.keys.activation_codes import decrypt_with_code


def encrypt_share(keys: KeyRecord, share: KeyShare, code: str) -> bytes:
    """Return the contents of a trustee's share file: their key share, encrypted under their secret activation code.

    Raises:
        ParameterError: The code has fewer than 8 characters (KEY-9).
        StateError: The share belongs to another key (KEY-8).
    """
    secret = secret_of_share(keys, share)
    cost = TOY_COST if keys.public_key.parameters.toy else STANDARD_COST
    return seal_key_share(keys, share.trustee.id, secret, code, cost).to_bytes()


def secret_of_share(keys: KeyRecord, share: KeyShare) -> KeyShareSecret:
    """Return what a share file encrypts; raise `StateError` if the share belongs to another key (KEY-8)."""
    verify_own_share(keys, share)
    return KeyShareSecret.make(
        key_share=encode_number(share.secret, (keys.share_bits + 7) // 8),
        signing_seed=share.signing_key.seed_bytes(),
    )


def decrypt_share(keys: KeyRecord, data: bytes, code: str) -> KeyShare:
    """Decrypt a trustee's untrusted key share file, and check the share against the election key's commitments.

    It assumes that `keys` has passed `verify_key_record`.

    Raises:
        EncodingError: The bytes are no share file (ENC).
        ParameterError: The file belongs to another key (KEY-8).
        StateError: The code is wrong, or the file was altered (KEY-9).
        FaultyTrustee: The share does not match its commitment (KEY-5).
    """
    return open_key_share(keys, KeyShareFile.from_bytes(data), code)


def seal_key_share(
    keys: KeyRecord, trustee_id: str, secret: KeyShareSecret, code: str, cost: PasswordCost
) -> KeyShareFile:
    """Encrypt a trustee's key share under their secret activation code, and return the share file.

    Raises `ParameterError` if the code has fewer than 8 characters.

    Spec: KEY-9
    """
    position, trustee = keys.trustee(trustee_id)
    header = KeyShareHeader.make(
        keys=keys.digest(),
        trustee=trustee.id,
        name=trustee.name,
        role=trustee.role,
        group=position.group,
        member=position.member,
    )
    # The header is associated data: the secret does not decrypt under another key's or trustee's header.
    box = encrypt_with_password(secret.to_bytes(), code, header.to_bytes(), cost=cost)
    return KeyShareFile.make(header=header, sealed=SealedSecret.of(box))


def open_key_share(keys: KeyRecord, file: KeyShareFile, code: str) -> KeyShare:
    """Decrypt an untrusted key share file with its activation code, and check the share against its commitment.

    The caller is responsible for verifying `keys`.

    Raises:
        ParameterError: The file belongs to another key or an unknown trustee (KEY-8).
        StateError: The code is wrong, or the file was altered (KEY-9).
        FaultyTrustee: The share does not match its commitment; the dealer or the file is at fault (KEY-5).

    Spec: KEY-5, KEY-9
    """
    header = file.header
    position, trustee = keys.trustee(header.trustee)

    # KEY-8. The header names this key, and the trustee as the key record does.
    expected = (keys.digest(), trustee.name, trustee.role, position.group, position.member)
    if (header.keys, header.name, header.role, header.group, header.member) != expected:
        raise ParameterError(
            "The share file of {trustee} belongs to another key; use the one dealt for this election.",
            trustee=trustee.id,
            check="KEY-8",
            subject=trustee.id,
        )

    # KEY-9. The code opens the file, and the header is the one that was encrypted with it.
    data = decrypt_with_code(file.sealed.box, code, header.to_bytes())

    # KEY-5. The share has its width, which bounds it, and matches the commitments.
    try:
        share = KeyShare.of(keys, trustee.id, KeyShareSecret.from_bytes(data))
    except EncodingError:
        raise FaultyTrustee("The share file holds no key share.", check="KEY-5", subject=trustee.id) from None
    verify_key_share(keys, share)
    return share


def verify_key_share(keys: KeyRecord, share: KeyShare) -> None:
    """Raise `FaultyTrustee` unless a trustee's key share and signing key match what the key record publishes.

    Spec: KEY-5
    """
    key = keys.public_key
    committed = secret_power(verification_base(key, keys.clearing), share.secret, key.n)
    if committed != share.position.verification_key or share.signing_key.public != share.trustee.key:
        raise FaultyTrustee(
            "The share of {name} does not match the published commitments; a new deal is needed.",
            name=share.trustee.name,
            check="KEY-5",
            subject=share.trustee.id,
        )
