# SPDX-License-Identifier: GPL-3.0-or-later
"""Password-based encryption of secrets at rest."""

from __future__ import annotations

from dataclasses import replace
from unittest.mock import Mock

import pytest

from evote._core.crypto.password_encryption import (
    STANDARD_COST,
    TOY_COST,
    PasswordCost,
    decrypt_with_password,
    encrypt_with_password,
)
from evote.errors import CouldNotCheck, ParameterError, StateError

CODE = "grand-chêne-42"
BOX = encrypt_with_password(b"share", CODE, b"header", cost=TOY_COST)


def test_password_encryption_round_trips_and_is_randomised() -> None:
    again = encrypt_with_password(b"share", CODE, b"header", cost=TOY_COST)
    assert decrypt_with_password(BOX, CODE, b"header") == b"share"
    assert again.salt != BOX.salt
    assert again.nonce != BOX.nonce
    assert again.ciphertext != BOX.ciphertext
    assert PasswordCost(262144, 3, 1) == STANDARD_COST


def test_password_is_normalised_before_decryption() -> None:
    assert decrypt_with_password(BOX, "  grand-che\u0302ne-42\n", b"header") == b"share"
    assert decrypt_with_password(BOX, "grand-chêne-\uff14\uff12", b"header") == b"share"


@pytest.mark.parametrize(
    ("box", "code", "associated"),
    [
        (BOX, "grand-chêne-43", b"header"),
        (BOX, "Grand-chêne-42", b"header"),
        (BOX, "", b"header"),
        (BOX, "\ud800" * 9, b"header"),
        (BOX, CODE, b"heading"),
        (replace(BOX, ciphertext=BOX.ciphertext[:-1] + bytes([BOX.ciphertext[-1] ^ 1])), CODE, b"header"),
        (replace(BOX, ciphertext=b""), CODE, b"header"),
        (replace(BOX, ciphertext=bytes(1 << 20)), CODE, b"header"),
        (replace(BOX, nonce=bytes(12)), CODE, b"header"),
        (replace(BOX, nonce=b""), CODE, b"header"),
        (replace(BOX, salt=bytes(16)), CODE, b"header"),
        (replace(BOX, salt=b""), CODE, b"header"),
        (replace(BOX, passes=2), CODE, b"header"),
        (replace(BOX, passes=0), CODE, b"header"),
        (replace(BOX, passes=17), CODE, b"header"),
        (replace(BOX, lanes=2), CODE, b"header"),
        (replace(BOX, lanes=0), CODE, b"header"),
        (replace(BOX, lanes=17), CODE, b"header"),
        (replace(BOX, memory_kib=8191), CODE, b"header"),
        (replace(BOX, memory_kib=(1 << 20) + 1), CODE, b"header"),
        (replace(BOX, memory_kib=1 << 60), CODE, b"header"),
    ],
)
def test_password_decryption_rejects_wrong_password_or_tampered_data(box, code, associated) -> None:
    with pytest.raises(StateError) as caught:
        decrypt_with_password(box, code, associated)
    assert caught.value.check == "KEY-9"


@pytest.mark.parametrize(
    ("secret", "code", "cost"),
    [
        (b"", "1234567", TOY_COST),
        (b"", "  1234567  ", TOY_COST),
        (b"", "a" * 2000, TOY_COST),
        (b"", "\ud800" * 9, TOY_COST),
        (bytes(65537), "12345678", TOY_COST),
        (b"", "12345678", PasswordCost(1024, 1, 1)),
    ],
)
def test_password_encryption_rejects_invalid_password_size_or_cost(secret, code, cost) -> None:
    assert (
        decrypt_with_password(encrypt_with_password(b"", "12345678", b"", cost=TOY_COST), "12345678", b"")
        == b""
    )
    with pytest.raises(ParameterError) as caught:
        encrypt_with_password(secret, code, b"", cost=cost)
    assert caught.value.check == "KEY-9"


def test_lack_of_memory_for_the_key_derivation_is_no_verdict_on_the_code(monkeypatch) -> None:
    monkeypatch.setattr("evote._core.crypto.password_encryption._derive_key", Mock(side_effect=MemoryError))
    with pytest.raises(CouldNotCheck):
        encrypt_with_password(b"share", CODE, b"header", cost=TOY_COST)
    with pytest.raises(CouldNotCheck):
        decrypt_with_password(BOX, CODE, b"header")
