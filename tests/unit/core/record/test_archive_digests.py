# SPDX-License-Identifier: GPL-3.0-or-later
"""ARC: what is signed and authenticated in an archive, written out by hand. Writer and reader share that code."""

import hashlib

from evote._core.record.archive import Archive, EncryptedRollHeader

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
