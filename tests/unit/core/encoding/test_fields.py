# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-2, ENC-4: numbers, texts, identifiers, times."""

from __future__ import annotations

from datetime import UTC, datetime
from typing import Annotated
from zoneinfo import ZoneInfo

import pytest
from pydantic import create_model

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import (
    Bytes,
    Count,
    Digest,
    Field,
    Identifier,
    LongRemark,
    PublicKeyBytes,
    Remark,
    SignatureBytes,
    Text,
    Time,
)
from evote._core.manifest.model import Mode
from evote.errors import EncodingError
from evote.office.archive.purge import two_years_after


class Fields(Part):
    count: Count = 0
    digest: Digest = bytes(32)
    id: Identifier = "a"
    key: PublicKeyBytes = bytes(32)
    remark: Remark = ""
    signature: SignatureBytes = bytes(64)
    text: Text = "a"
    time: Time = 0


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("count", 0),
        ("count", (1 << 53) - 1),
        ("id", "a"),
        ("id", "7"),
        ("id", "csn-ph-medecine"),
        ("id", "a--b"),
        ("id", "x" * 64),
        ("remark", ""),
        ("text", "Élection n° 1 – « été »"),
        ("text", "x" * 1000),
        ("text", "مرحبا 投票 🗳"),
        ("time", 0),
        ("time", 253_118_303_999),
    ],
)
def test_valid_document_field_values_are_accepted(field: str, value: object) -> None:
    assert getattr(Fields.make(**{field: value}), field) == value


@pytest.mark.parametrize(
    ("field", "value"),
    [
        ("count", -1),
        ("count", 1 << 53),
        ("count", 1.0),
        ("count", True),
        ("count", "1"),
        ("digest", bytes(31)),
        ("digest", bytes(33)),
        ("key", bytes(31)),
        ("signature", bytes(63)),
        ("signature", bytes(65)),
        ("id", ""),
        ("id", "-a"),
        ("id", "a-"),
        ("id", "A"),
        ("id", "a b"),
        ("id", "a\n"),
        ("id", "a/b"),
        ("id", "a.b"),
        ("id", ".."),
        ("id", "é"),
        ("id", "١"),
        ("id", "x" * 65),
        ("text", ""),
        ("text", "x" * 1001),
        ("text", "a\n"),
        ("text", "a\tb"),
        ("text", "a\0"),
        ("text", "\x1b[2J"),
        ("text", "left\u202eright"),
        ("text", "zero\u200bwidth"),
        ("text", "a\u2028b"),
        ("text", "a\ue000"),
        ("text", "a\ud800"),
        ("text", b"a"),
        ("remark", "a\u2066b"),
        ("remark", "x" * 1001),
        ("time", -1),
        ("time", 253_118_304_000),
        ("time", 1.5),
        ("time", True),
    ],
)
def test_invalid_document_field_values_raise_encoding_error(field: str, value: object) -> None:
    with pytest.raises(EncodingError) as caught:
        Fields.make(**{field: value})
    assert caught.value.check == "ENC-5"


def test_time_field_accepts_iso_8601_only_with_time_zone() -> None:
    assert Fields.make(time="2024-06-11T09:00:00+02:00").time == 1_718_089_200
    assert Fields.make(time="2024-06-11T07:00:00Z").time == 1_718_089_200
    for text in (
        "2024-06-11T09:00:00",
        "2024-06-11",
        "nine o'clock",
        "",
        "1718089200",
        "9990-12-31T23:59:59-01:00",
    ):
        with pytest.raises(EncodingError) as caught:
            Fields.make(time=text)
        assert caught.value.check == "ENC-5"


def test_maximum_timestamp_fits_datetime_in_any_zone_and_two_years_later() -> None:
    last = Fields.make(time=253_118_303_999).time
    assert datetime.fromtimestamp(last, ZoneInfo("Pacific/Kiritimati")).year == 9991
    assert datetime.fromtimestamp(two_years_after(last), UTC).year == 9992


def test_every_field_type_accepts_its_limit_and_rejects_values_beyond() -> None:
    for kind, last, beyond in (
        (Count, (1 << 53) - 1, 1 << 53),
        (Time, 253_118_303_999, 253_402_300_800),
        (Digest, bytes(32), bytes(33)),
        (PublicKeyBytes, bytes(32), bytes(33)),
        (SignatureBytes, bytes(64), bytes(65)),
        (Identifier, "x" * 64, "x" * 65),
        (Text, "x" * 1000, "x" * 1001),
        (Remark, "x" * 1000, "x" * 1001),
        (LongRemark, "x\n" * 49_999 + "xx", "x" * 100_001),
        (Annotated[Bytes, Field(max_length=2)], b"12", b"123"),
        (Mode, "REAL", "real"),
    ):
        part = create_model("One", __base__=Part, value=(kind, ...))
        assert part.from_edited_text(part.make(value=last).to_bytes()).value == last
        with pytest.raises(EncodingError) as caught:
            part.make(value=beyond)
        assert caught.value.check == "ENC-5"
