# SPDX-License-Identifier: GPL-3.0-or-later
"""Stored digests, written out by hand, since writer and reader share their code.

They are what an archive signs and authenticates (ARC), and the name of a used key (RMT-22).
"""

import hashlib

from evote._core.record.archive import Archive, EncryptedRollHeader
from evote._core.record.keys import modulus_name
from support.simulator import dealt

ELECTION = b"e" * 32


def framed(domain: bytes, *parts: bytes) -> bytes:
    items = b"".join(len(part).to_bytes(4, "big") + part for part in parts)
    return hashlib.sha256(
        len(domain).to_bytes(4, "big") + domain + len(parts).to_bytes(4, "big") + items
    ).digest()


def test_signature_covers_the_contents_without_itself() -> None:
    unsigned = Archive.make(election=ELECTION, closed=1, made=2, files=(), signer="log", signature=b"")
    signed = unsigned.replace(signature=b"s" * 64)
    assert signed.signed_bytes() == framed(b"evote/v1/archive", unsigned.to_bytes())


def test_sealed_roll_is_bound_to_its_election_and_purpose() -> None:
    assert EncryptedRollHeader.associated(ELECTION, "key") == framed(
        b"evote/v1/sealed-roll", ELECTION, b"key"
    )


def test_used_key_is_named_by_the_digest_of_its_modulus_in_lower_case_hexadecimal() -> None:
    keys = dealt()[0].record.replace(modulus=bytes.fromhex("c0" + "ab" * 62 + "01"))
    assert modulus_name(keys) == "fe40ef34ff044fe223b4fcf8bfe12a0674b607adcd5b4f021fe101616e9408f6"
