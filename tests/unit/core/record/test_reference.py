# SPDX-License-Identifier: GPL-3.0-or-later
"""REF: compact form, signature, short code (A11, A18)."""

from __future__ import annotations

import dataclasses

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.record.ballot_reference import (
    Reference,
    is_incomplete,
    parse_code,
    short_code,
    sign_reference,
    signed_references,
    verify_reference,
)
from evote.errors import EncodingError, InvalidSignature, ParameterError, VerificationError
from support.simulator import small_world

LEAF = b"l" * 32


@pytest.fixture(scope="module")
def world(tmp_path_factory):
    return small_world(tmp_path_factory.mktemp("reference") / "world", votes={"one-all": ["a"]})


def test_signed_ballot_reference_round_trips_and_verifies(world) -> None:
    reference = sign_reference(world.election, world.reference_signer, "two", LEAF, 1_700_000_000)
    text = str(reference)
    assert len(reference.to_bytes()) == 119
    assert Reference.parse(text) == reference
    signed = verify_reference(world.election, reference)
    assert (signed.contest, signed.key) == ("two", world.election.reference_keys[0])
    assert not signed.key.withdrawn
    again = sign_reference(world.election, world.reference_signer, "two", LEAF, 1_700_000_000)
    assert again == reference


def test_a18_ballot_reference_parses_from_wrapped_text_or_qr_url(world) -> None:
    reference = sign_reference(world.election, world.reference_signer, "one", LEAF, 1)
    text = str(reference)
    assert Reference.parse(f" {text[:40]}\n{text[40:90]}\r\n\t{text[90:]} ") == reference
    assert Reference.parse(f"https://vote.example.org/r#{text}") == reference
    for wrong in (
        text[:-1],
        text[1:],
        text[:50] + "!" + text[51:],
        "",
        "https://vote.example.org/r",
        "A" * 159,
    ):
        with pytest.raises(EncodingError) as caught:
            Reference.parse(wrong)
        assert caught.value.check == "REF-1"


@pytest.mark.parametrize(
    "pasted",
    [
        "Reference: {}",
        "Référence du bulletin\u00a0:\n{}",
        "http://localhost:8000/r#{}",
        "https://relay.example/?url=https%3A%2F%2Fvote.example.org%2Fr%23{}&data=05",
        "Élection\nCSPM – collège 2\nCode\nDJJK-XMZX-XEQE\nRéférence du bulletin\n{}\nhttps://vote.example.org/proof/\n",
    ],
)
def test_ballot_reference_is_extracted_from_surrounding_pasted_text(world, pasted: str) -> None:
    reference = sign_reference(world.election, world.reference_signer, "one", LEAF, 1_700_000_000)
    text = pasted.format(reference)
    assert Reference.parse(text) == reference
    lines = "\n> ".join(text[start : start + 72] for start in range(0, len(text), 72))  # as a mail is quoted
    assert Reference.parse(f"> {lines}") == reference


def test_truncated_ballot_reference_is_distinguished_from_invalid_one(world) -> None:
    text = str(sign_reference(world.election, world.reference_signer, "one", LEAF, 1_700_000_000))
    for cut in (text[:-1], f"Reference: {text[:100]}", f"http://localhost:8000/r#{text[:40]}"):
        assert is_incomplete(cut)
    for other in (text, "?", f"Reference: {text[:100]}!"):
        assert not is_incomplete(other)


@pytest.mark.parametrize(
    ("field", "value", "check"),
    [
        ("key_id", b"k" * 4, "REF-2"),
        ("election_prefix", b"e" * 8, "REF-2"),
        ("contest_number", 9, "REF-2"),
        ("contest_number", 0, "REF-3"),
        ("leaf_hash", b"m" * 32, "REF-3"),
        ("publish_by", 2, "REF-3"),
        ("signature", b"s" * 64, "REF-3"),
    ],
)
def test_a11_ballot_reference_with_any_altered_field_is_rejected(world, field, value, check) -> None:
    reference = sign_reference(world.election, world.reference_signer, "two", LEAF, 1)
    with pytest.raises(VerificationError) as caught:
        verify_reference(world.election, dataclasses.replace(reference, **{field: value}))
    assert caught.value.check == check
    assert isinstance(caught.value, InvalidSignature) == (check == "REF-3")


@given(st.binary(min_size=32, max_size=32))
def test_tracking_code_parsing_tolerates_case_spacing_and_lookalikes(leaf: bytes) -> None:
    code = short_code(b"e" * 32, leaf)
    assert len(code) == 14
    assert parse_code(code) == code
    written = code.lower().replace("-", " ").replace("0", "o").replace("1", "l")
    assert parse_code(written) == code
    assert parse_code(f"Code\u00a0: {code}.") == code
    assert parse_code(" ".join(code)) == code


def test_tracking_code_checksum_detects_every_substitution_and_swap() -> None:
    alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
    symbols = list(short_code(b"e" * 32, LEAF).replace("-", ""))

    def refused(changed: list[str]) -> None:
        with pytest.raises(ParameterError) as caught:
            parse_code("".join(changed))
        assert caught.value.check == "REF-5"

    for place in range(12):
        for symbol in set(alphabet) - {symbols[place]}:
            refused([*symbols[:place], symbol, *symbols[place + 1 :]])
        for other in range(place + 1, 12):
            if symbols[place] != symbols[other]:
                swapped = list(symbols)
                swapped[place], swapped[other] = swapped[other], swapped[place]
                refused(swapped)
    refused(symbols[:11])
    refused([*symbols, "0"])
    refused([*symbols[:11], "U"])


def test_only_signed_references_are_taken_from_a_text(world) -> None:
    reference = sign_reference(world.election, world.reference_signer, "one", LEAF, 1)
    forged = dataclasses.replace(reference, leaf_hash=b"f" * 32)
    assert signed_references(world.election, f"{reference} and {forged}") == [reference]
