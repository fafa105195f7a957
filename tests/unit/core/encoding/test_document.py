# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC: exactly one byte string for each object; everything else is refused (A32, A38)."""

from __future__ import annotations

import binascii
import json
from typing import Literal

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import Document, canonical_json
from evote._core.encoding.fields import Count, Digest, Identifier, Text, Time
from evote._core.manifest.templates import small_list_election
from evote.encoding import decode_base64url
from evote.errors import EncodingError, ParameterError
from evote.manifest import Draft


class Sample(Document):
    max_bytes = 1000
    type: Literal["sample"] = "sample"
    version: Literal[1] = 1
    count: Count
    digests: tuple[Digest, ...]
    id: Identifier
    name: Text
    open: bool


GOOD = Sample.make(count=12, digests=(b"d" * 32,), id="abc-1", name="Élise «1»", open=True)


def refused(data: bytes, check: str) -> None:
    with pytest.raises(EncodingError) as caught:
        Sample.from_bytes(data)
    assert caught.value.check == check


@given(st.integers(0, 2**53 - 1), st.lists(st.binary(min_size=32, max_size=32), max_size=3), st.booleans())
def test_document_round_trips_through_bytes(count: int, digests: list[bytes], flag: bool) -> None:
    sample = Sample.make(count=count, digests=tuple(digests), id="a", name="n", open=flag)
    assert Sample.from_bytes(sample.to_bytes()) == sample
    assert json.loads(sample.to_bytes())["count"] == count


def test_a32_non_canonical_document_bytes_are_rejected() -> None:
    data = GOOD.to_bytes()
    assert Sample.from_bytes(data) == GOOD
    assert data.startswith(b'{"count":12,"digests":["ZGRk')
    for wrong, check in [
        (data + b"\n", "ENC-1"),
        (data.replace(b'"count":12', b'"count": 12'), "ENC-1"),
        (data.replace(b'"count":12', b'"count":12.0'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":1_2'), "ENC-5"),
        (data.replace(b'"count":12', '"count":١٢'.encode()), "ENC-5"),
        (data.replace(b'"count":12', b'"count":012'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":"12"'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":NaN'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":null'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":-1'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":9007199254740992'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":true'), "ENC-5"),
        (data.replace(b'"count":12', b'"count":11,"count":12'), "ENC-1"),
        (data.replace(b"true", b"1"), "ENC-5"),
        (data.replace(b'"open"', b'"opem"'), "ENC-5"),
        (data.replace(b"{", b'{"a":0,', 1), "ENC-5"),
        (data.replace(b'"version":1', b'"version":2'), "ENC-5"),
        (data.replace(b'ZGQ"', b'ZGR"'), "ENC-5"),
        (data.replace(b'ZGQ"', b'ZGQ="'), "ENC-5"),
        (data.replace(b'ZGQ"', b'ZG"'), "ENC-5"),
        (data.replace(b"abc-1", b"ABC"), "ENC-5"),
        (data.replace(b"abc-1", b"-abc"), "ENC-5"),
        (data.replace("É".encode(), b"\\u00c9"), "ENC-1"),
        (data.replace("É".encode(), b"\\u202e"), "ENC-5"),
        (data.replace("É".encode(), b"\\ud800"), "ENC-5"),
        (data.replace("É".encode(), b"\\u0007"), "ENC-5"),
        (data.replace("É".encode(), b"\xc3"), "ENC-5"),
        (b"[" * 900, "ENC-5"),
        (b"", "ENC-5"),
        (data + b" " * 1000, "ENC-6"),
    ]:
        refused(wrong, check)


@given(st.binary(max_size=200))
def test_parsing_random_bytes_raises_only_encoding_error(data: bytes) -> None:
    with pytest.raises(EncodingError):
        Sample.from_bytes(data)


def test_parse_error_names_field_without_leaking_value() -> None:
    with pytest.raises(EncodingError) as caught:
        Sample.from_bytes(GOOD.to_bytes().replace(b'["ZGRk', b'["secretZGRk'))
    assert "'digests' 1" in str(caught.value)
    assert "secret" not in str(caught.value)


def test_edited_json_allows_whitespace_but_not_duplicate_or_unknown_keys() -> None:
    text = json.dumps(json.loads(GOOD.to_bytes()), indent=2).encode()
    assert Sample.from_edited_text(text) == GOOD
    for wrong in (
        text.replace(b'"count": 12', b'"count": 1, "count": 12'),
        text.replace(b"open", b"opem"),
        b"{",
    ):
        with pytest.raises(EncodingError) as caught:
            Sample.from_edited_text(wrong)
        assert caught.value.check == "ENC-5"


class Hours(Document):
    type: Literal["hours"] = "hours"
    version: Literal[1] = 1
    at: Time


def test_iso_8601_times_are_accepted_only_in_edited_json() -> None:
    text = b'{"type":"hours","version":1,"at":"2024-06-11T09:00:00+02:00"}'
    assert Hours.from_edited_text(text).at == 1718089200
    with pytest.raises(EncodingError) as caught:
        Hours.from_bytes(canonical_json({"type": "hours", "version": 1, "at": "2024-06-11T09:00:00+02:00"}))
    assert caught.value.check == "ENC-1"
    for wrong in (b"2024-06-11T09:00:00", b"tomorrow"):
        with pytest.raises(EncodingError):
            Hours.from_edited_text(text.replace(b"2024-06-11T09:00:00+02:00", wrong))


@given(st.binary(max_size=40))
def test_base64url_rejects_padding_whitespace_and_plus(data: bytes) -> None:
    text = encode_base64url(data)
    assert decode_base64url(text) == data
    for wrong in (text + "=", text + " ", "+" + text, text + "\n"):
        with pytest.raises(EncodingError) as caught:
            decode_base64url(wrong)
        assert caught.value.check == "ENC-3"


def test_a32_base64url_rejects_nonzero_padding_bits_and_bad_length() -> None:
    assert decode_base64url("QQ") == b"A"
    for wrong in ("QR", "QQ==", "Q", "QQQQQ"):
        with pytest.raises(EncodingError):
            decode_base64url(wrong)


def test_parse_error_names_unknown_key_before_missing_key() -> None:
    with pytest.raises(EncodingError) as caught:
        Sample.from_edited_text(GOOD.to_bytes().replace(b'"name"', b'"nam"'))
    assert str(caught.value) == "'nam': unknown key; 'name': missing."


def test_draft_parse_error_gives_readable_field_location() -> None:
    """ENC-5: and a list of which every item is wrong is not called too short."""
    text = small_list_election(1_718_690_400).to_bytes().replace(b'"id":"liste-b"', b'"id":"Liste B"')
    with pytest.raises(EncodingError) as caught:
        Draft.from_edited_text(text)
    said = str(caught.value)
    assert said.startswith("contest 1, list 2, 'id': lower-case letters")
    assert ";" not in said
    assert "Draft" not in said


@pytest.mark.parametrize("trouble", [KeyboardInterrupt, MemoryError])
def test_parsing_propagates_keyboard_interrupt_and_memory_error(monkeypatch, trouble) -> None:
    data, write = GOOD.to_bytes(), binascii.b2a_base64

    def troubled(value: bytes, **options: bool) -> bytes:
        if value == GOOD.digests[0]:
            raise trouble
        return write(value, **options)

    monkeypatch.setattr(binascii, "b2a_base64", troubled)
    with pytest.raises(trouble):
        Sample.from_bytes(data)


def test_document_constructor_refuses_unknown_key():
    with pytest.raises(ParameterError, match="'titel': unknown key") as caught:
        Draft(titel="Board")
    assert caught.value.check == "ENC-5"
    assert Sample(count=12, digests=[b"d" * 32], id="abc-1", name="Élise «1»", open=True) == GOOD


def test_parsing_does_not_apply_constructor_defaults():
    fields = json.loads(small_list_election(1_718_690_400).to_bytes())
    del fields["witnesses"]
    with pytest.raises(EncodingError, match="'witnesses': missing"):
        Draft.from_bytes(canonical_json(fields))


def test_mutating_frozen_document_raises_error_suggesting_replace():
    with pytest.raises(ParameterError, match=r"replace\(count="):
        GOOD.count = 1
    with pytest.raises(ParameterError):
        del GOOD.count


def test_from_bytes_given_str_raises_parameter_error():
    with pytest.raises(ParameterError, match="as bytes, not as str"):
        Sample.from_bytes(GOOD.to_bytes().decode())
