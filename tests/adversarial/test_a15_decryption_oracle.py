# SPDX-License-Identifier: GPL-3.0-or-later
"""A15: trustees cannot be used as a decryption oracle for single ballots, forged sums or an open vote."""

from __future__ import annotations

import inspect
import json

import pytest

from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.protocol.sum_verification import find_invalid_shares
from evote._core.record import paths
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Kind
from evote._core.record.tally import DecryptionShare, Sum
from evote.errors import TooEarly, VerificationError
from evote.office.count.decryption_shares import post_decryption_shares
from evote.office.count.pipeline import start_tally
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.storage.election.trustee_inbox import inbox_folder
from evote.tally.decrypt import decrypt_sums
from evote.verify import VerifiedClosing
from support.simulator import CLOSES, LAWFUL, World, small_world

VOTES = {"one-all": ["a", "b", "a"], "two-x": ["c", "c"]}


def product(world: World, ballots: list[bytes]) -> bytes:
    key, total = world.election.key, 1
    for data in ballots:
        total = total * Ballot.from_bytes(data).numbers(key)[0] % key.square
    return key.ciphertext_bytes(total)


def ballots_of(world: World, unit: str) -> list[bytes]:
    return [one for one in world.ballots if json.loads(one)["unit"] == unit]


@pytest.mark.parametrize("stage", ["open", "voted"])
def test_tally_and_decryption_are_rejected_before_closing(tmp_path, stage) -> None:
    world = small_world(tmp_path / "w", votes=VOTES if stage == "voted" else {})
    for ask in (
        world.start_tally,
        world.verify_closing,
        world.decrypt,
    ):
        with pytest.raises(TooEarly) as caught:
            ask()
        assert caught.value.check == "END-1"
    assert not (world.folder / "inbox").exists()
    world.close()
    world.decrypt()
    assert (world.folder / "inbox").exists() == (stage == "voted")


def test_trustee_decryption_api_has_no_ciphertext_parameter() -> None:
    assert list(inspect.signature(decrypt_sums).parameters) == [
        "sums",
        "share",
        "usage",
        "now",
        "machine",
        "dispute",
        "deadline",
    ]
    assert list(inspect.signature(post_decryption_shares).parameters) == [
        "directory",
        "closing",
        "share",
        "usage_log",
        "now",
        "common",
        "out",
        "dispute",
        "deadline",
    ]
    assert list(VerifiedClosing.__dataclass_fields__) == [
        "election",
        "point",
        "opening",
        "closing",
        "sums",
        "paper",
    ]


FORGERIES = {
    "a single ballot": ("one-all", lambda ballots: ballots[:1]),
    "the sum less one ballot": ("one-all", lambda ballots: ballots[:-1]),
    "one ballot twice": ("one-all", lambda ballots: [*ballots, ballots[0]]),
    "another unit": ("two-y", lambda ballots: ballots[:1]),
}


@pytest.mark.parametrize("forgery", FORGERIES)
@pytest.mark.parametrize("logged", [False, True])
def test_trustee_decrypts_recomputed_sum_not_forged_sum_in_record(tmp_path, forgery, logged) -> None:
    unit, chosen = FORGERIES[forgery]
    world = small_world(tmp_path / "w", votes=VOTES)
    world.close()
    honest = start_tally(world.copy(tmp_path / "honest").folder, lambda *_: None).sums
    forged = honest[unit] if unit in honest else honest["one-all"].replace(unit=unit, units=(unit,))
    picked = chosen(ballots_of(world, "one-all"))
    forged = forged.replace(ballots=len(picked), weight=len(picked), ciphertext=product(world, picked))
    data = world.record.write(paths.sum_path(unit), forged)
    if logged:  # the log's own key signs the forgery
        world.append(Kind.SUM, data)
        assert Sum.from_bytes(world.record.bytes_of(paths.sum_path(unit))) == forged

    world.decrypt()
    closing = world.verify_closing()
    assert closing.sums == honest
    posted = [
        DecryptionShare.from_bytes(path.read_bytes())
        for trustee in LAWFUL
        for path in sorted(inbox_folder(world.folder, trustee).iterdir())
    ]
    assert {one.unit for one in posted} == {"one-all", "two-x"}
    assert find_invalid_shares(world.election, honest, posted) == {}
    if unit in honest:
        bad = find_invalid_shares(world.election, {**honest, unit: forged}, posted)
        assert set(bad) == {(unit, trustee) for trustee in LAWFUL}
        assert {error.check for error in bad.values()} == {"DEC-3"}
    world.finish_tally()
    checks = {one.check for one in world.audit().failures}
    assert ("SUM-3" in checks) == logged  # what the log does not hold is written anew
    assert bool(checks) == logged


def test_trustee_refuses_to_decrypt_log_with_one_ballot_removed(tmp_path) -> None:
    """To open the sum less one ballot the board must close without it: then ballots and marks differ."""
    world = small_world(tmp_path / "w", votes=VOTES)
    less = world.copy(tmp_path / "less")
    less.carry_upwards(
        [
            (Kind.SEAL, world.record.bytes_of(paths.SEAL)),
            (Kind.OPEN, world.record.bytes_of(paths.OPEN)),
            *((Kind.BALLOT, one) for one in world.ballots[1:]),
        ]
    )
    less.close(world.count_ballots())
    with pytest.raises(VerificationError) as caught:
        less.decrypt()
    assert caught.value.check == "ACT-4"


def test_trustee_refuses_to_decrypt_log_containing_unproven_ciphertext(tmp_path) -> None:
    """A ciphertext the attacker wants opened cannot be published as a ballot: it lacks a proof."""
    world = small_world(tmp_path / "w", votes=VOTES)
    target = json.loads(world.ballots[0])
    raised = pow(
        Ballot.from_bytes(world.ballots[0]).numbers(world.election.key)[0], 2, world.election.key.square
    )
    target["ciphertext"] = encode_base64url(world.election.key.ciphertext_bytes(raised))
    data = canonical_json(target)
    world.publish([data])
    world.close()
    with pytest.raises(VerificationError) as caught:
        world.decrypt()
    assert caught.value.check == "SEL-3"


def test_key_share_usage_is_recorded_before_decryption_starts(tmp_path, monkeypatch) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    world.close()
    closing, memory = world.verify_closing(), FileShareUsageLog((tmp_path / "served",))

    def fail(*_: object) -> None:
        raise RuntimeError("the power fails here")

    monkeypatch.setattr("evote.tally.decrypt.prove_share", fail)
    with pytest.raises(RuntimeError):
        decrypt_sums(closing, world.shares["moreau"], memory, CLOSES)
    assert (tmp_path / "served").exists()
