# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import itertools

import pytest

from evote._core.protocol.sum_verification import verify_result
from evote._core.record.tally import DecryptionShare
from evote.errors import ParameterError, ProtocolError, StateError, TallyMismatch
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.tally import combine
from evote.tally.combine import open_sum
from evote.tally.decrypt import decrypt_sums
from support.simulator import CLOSES, World, dealt, small_world


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    made = small_world(tmp_path_factory.mktemp("o") / "w", votes={"one-all": ["a", "b", "blank", "a"]})
    made.close()
    return made


@pytest.fixture(scope="module")
def shares(world, tmp_path_factory) -> dict[str, DecryptionShare]:
    folder, closing = tmp_path_factory.mktemp("served"), world.verify_closing()
    return {
        trustee: decrypt_sums(closing, share, FileShareUsageLog((folder / trustee,)), CLOSES)[0]
        for trustee, share in world.shares.items()
    }


BUREAU, DELEGATES = ("lefevre", "garnier"), ("moreau", "petit", "roux", "fontaine")


@pytest.mark.parametrize(
    ("given", "missing"),
    [
        ((), {"bureau": 1, "delegates": 2}),
        (("garnier",), {"delegates": 2}),
        (BUREAU, {"delegates": 2}),
        (("moreau",), {"bureau": 1, "delegates": 1}),
        (DELEGATES, {"bureau": 1}),
        (("moreau", "moreau", "garnier"), {"delegates": 1}),
        (("lefevre", "petit", "fontaine"), {}),
        (BUREAU + DELEGATES, {}),
    ],
)
def test_key_record_counts_trustees_missing_for_quorum_per_group(given, missing) -> None:
    assert dealt()[0].record.still_needed(given) == missing


def test_counting_trustees_missing_for_quorum_rejects_unknown_trustee() -> None:
    with pytest.raises(ParameterError) as caught:
        dealt()[0].record.still_needed(["nobody"])
    assert caught.value.check == "KEY-8"


def test_every_valid_quorum_decrypts_sum_to_same_result(world, shares) -> None:
    total = world.verify_closing().sums["one-all"]
    opened = {
        open_sum(world.election, total, [shares[one], *(shares[name] for name in pair)])
        for one in BUREAU
        for pair in itertools.combinations(DELEGATES, 2)
    }
    assert len(opened) == 1
    result = opened.pop()
    assert result.counts == (1, 2, 1, 0)
    verify_result(world.election, total, result)
    assert open_sum(world.election, total, list(shares.values())) == result


@pytest.mark.parametrize("given", [("lefevre", "garnier", "moreau"), ("moreau", "petit", "roux"), ()])
def test_decrypting_sum_without_quorum_raises_state_error(world, shares, given) -> None:
    total = world.verify_closing().sums["one-all"]
    with pytest.raises(StateError) as caught:
        open_sum(world.election, total, [shares[name] for name in given])
    assert (caught.value.check, caught.value.subject) == ("RES-3", "one-all")


def test_encrypted_sum_without_ballots_decrypts_to_zero_without_decryption_shares(world) -> None:
    total = world.verify_closing().sums["two-x"]
    assert total.ballots == 0
    result = open_sum(world.election, total, [])
    assert result.counts == (0, 0, 0, 0)
    assert int.from_bytes(result.nonce, "big") == 1
    verify_result(world.election, total, result)


def test_sum_that_the_plan_does_not_have_is_not_opened(world, shares) -> None:
    total = world.verify_closing().sums["one-all"].replace(unit="other")
    with pytest.raises(TallyMismatch) as caught:
        open_sum(world.election, total, list(shares.values()))
    assert caught.value.check == "RES-1"


def test_combining_invalid_decryption_share_raises_protocol_error(world, shares) -> None:
    total = world.verify_closing().sums["one-all"]
    wrong = shares["moreau"].replace(proven=shares["petit"].proven)
    with pytest.raises(ProtocolError) as caught:
        open_sum(world.election, total, [shares["garnier"], wrong, shares["roux"]])
    assert caught.value.check == "OPN-2"


@pytest.mark.parametrize("wrong", [("lefevre",), ("moreau",), ("petit",), ("lefevre", "moreau", "roux")])
def test_sum_opens_with_another_quorum_if_the_first_has_wrong_shares(world, shares, wrong) -> None:
    total = world.verify_closing().sums["one-all"]
    given = {name: shares[name] for name in (*BUREAU, *DELEGATES)}
    right = open_sum(world.election, total, list(given.values()))
    given |= {name: shares[name].replace(proven=shares["fontaine"].proven) for name in wrong}
    assert open_sum(world.election, total, list(given.values())) == right


def test_each_quorum_is_tried_once_and_no_more_than_the_bound(world, shares, monkeypatch) -> None:
    total = world.verify_closing().sums["one-all"]
    tried = []

    def combine_wrongly(quorum, *_):
        tried.append(tuple((g, tuple(members)) for g, members in quorum.items()))
        return 1

    monkeypatch.setattr(combine, "combine_shares", combine_wrongly)
    for bound, expected in ((combine.MAX_QUORUMS, 2 * 6), (5, 5)):
        tried.clear()
        monkeypatch.setattr(combine, "MAX_QUORUMS", bound)
        with pytest.raises(ProtocolError) as caught:
            open_sum(world.election, total, list(shares.values()))
        assert (caught.value.check, caught.value.subject) == ("OPN-2", "one-all")
        assert len(tried) == len(set(tried)) == expected


def test_verify_result_rejects_tampered_or_mismatched_result(world, shares) -> None:
    sums = world.verify_closing().sums
    result = open_sum(world.election, sums["one-all"], list(shares.values()))
    number, width = int.from_bytes(result.value, "big"), len(result.value)
    one_more = (number + 1).to_bytes(width, "big")
    moved = (number + 1 - (1 << world.election.manifest.digit_bits("one"))).to_bytes(width, "big")
    for other, check in (
        (result.replace(election=b"o" * 32), "RES-1"),
        (result.replace(contest="two"), "RES-1"),
        (result.replace(unit="two-x"), "RES-1"),
        (result.replace(counts=(2, 1, 1, 0)), "RES-2"),
        (result.replace(value=result.nonce), "OPN-3"),
        (result.replace(value=moved), "OPN-2"),
        (result.replace(value=one_more), "OPN-4"),
        (result.replace(nonce=result.value), "OPN-2"),
        (result.replace(nonce=bytes(len(result.nonce))), "OPN-1"),
    ):
        with pytest.raises(Exception) as caught:
            verify_result(world.election, sums["one-all"], other)
        assert caught.value.check == check
