# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-3: base64url has one canonical encoding for each byte string."""

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.encoding.base64url import encode_base64url
from evote.encoding import decode_base64url
from evote.errors import EncodingError


@given(st.binary(max_size=100))
def test_base64url_round_trips_any_bytes(data: bytes) -> None:
    text = encode_base64url(data)
    assert decode_base64url(text) == data
    assert set(text) <= set("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_")


@pytest.mark.parametrize(
    "text",
    [
        "QQ==",
        "QR",
        "QQ=",
        "Q",
        "Q Q",
        "QQ\n",
        " QQ",
        "+A",
        "/A",
        "Q\u00e9",
        "QQ\0",
        "\u0661\u0662",
        "Q.",
        "QQA=",
        "QUJ",
    ],
)
def test_non_canonical_base64url_is_rejected(text: str) -> None:
    assert decode_base64url("QQ") == b"A"
    with pytest.raises(EncodingError) as caught:
        decode_base64url(text)
    assert caught.value.check == "ENC-3"


@given(st.text(max_size=12))
def test_accepted_base64url_reencodes_to_same_text(text: str) -> None:
    try:
        data = decode_base64url(text)
    except EncodingError:
        return
    assert encode_base64url(data) == text
