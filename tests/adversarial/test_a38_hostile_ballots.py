# SPDX-License-Identifier: GPL-3.0-or-later
"""A38: oversized, deeply nested or arbitrary bytes cast as ballots are rejected cheaply."""

from __future__ import annotations

import tracemalloc

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.record.ballot import Ballot
from evote.errors import InvalidBallot, NotEligible
from support.honest_server import encrypt, enter, open_office


@pytest.fixture(scope="module")
def box(tmp_path_factory):
    with enter(open_office(tmp_path_factory.mktemp("a38") / "e")) as found:
        yield found


def refused(box, data: bytes) -> str:
    with pytest.raises((InvalidBallot, NotEligible)) as caught:
        box.cast("ada", data)
    assert box.turnout() == {"one": 0, "two": 0}
    return caught.value.check


def test_ten_megabyte_ballot_is_rejected_without_parsing(box) -> None:
    data = b"x" * (10 << 20)
    assert len(data) > Ballot.max_bytes
    tracemalloc.start()
    assert refused(box, data) == "ENC-6"
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 1 << 20


@given(st.binary(max_size=300))
def test_casting_arbitrary_bytes_fails_an_encoding_check(box, data) -> None:
    assert refused(box, data).startswith("ENC-")


@given(st.data())
def test_box_rejects_ballot_with_randomly_changed_bytes(box, data) -> None:
    good = bytearray(_ballot(box))
    for _ in range(data.draw(st.integers(1, 4))):
        place = data.draw(st.integers(0, len(good) - 1))
        good[place] ^= data.draw(st.integers(1, 255))
    if bytes(good) != _ballot(box):
        assert refused(box, bytes(good)).split("-")[0] in {"ENC", "BAL", "SEL", "PAR"} or (
            refused(box, bytes(good)) == "BOX-7"  # of a contest that there is not
        )


_MADE: list[bytes] = []


def _ballot(box) -> bytes:
    if not _MADE:
        _MADE.append(encrypt(box, "ada", "one", "a").to_bytes())
    return _MADE[0]


@pytest.mark.parametrize(
    "data",
    [
        b'{"proof":{"a":[' + b'"=",' * 200_000 + b'"="]}}',
        b"{" + b",".join(b'"%x":0' % number for number in range(100_000)) + b"}",
    ],
    ids=["wrong items", "unknown keys"],
)
def test_ballot_with_many_schema_errors_is_rejected_in_bounded_memory(box, data) -> None:
    """Python objects for each of them would take hundreds of megabytes and seconds."""
    assert len(data) < Ballot.max_bytes
    tracemalloc.start()
    assert refused(box, data) == "ENC-5"
    peak = tracemalloc.get_traced_memory()[1]
    tracemalloc.stop()
    assert peak < 20 * len(data)
