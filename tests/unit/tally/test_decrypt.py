# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import copy
import pickle
from dataclasses import replace
from functools import partial

import pytest

from evote._core.protocol.sum_verification import find_invalid_shares, is_marked, mark_verified
from evote._core.record.amendments import Amendment, CancelChange, HoursChange
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import ParameterError, StateError
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.tally import MemoryUsageLog
from evote.tally.decrypt import decrypt_sums
from evote.verify import VerifiedClosing
from support.simulator import CLOSES, LAWFUL, World, signed_by, small_world


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    made = small_world(tmp_path_factory.mktemp("s") / "w", votes={"one-all": ["a", "b"], "two-y": ["c"]})
    made.close()
    return made


@pytest.fixture
def closing(world) -> VerifiedClosing:
    return world.verify_closing()


def as_real(closing: VerifiedClosing) -> VerifiedClosing:
    """Return the closing of the same election in mode REAL, which toy keys cannot have."""
    manifest = closing.election.manifest.replace(mode="REAL")
    seal = closing.election.seal.replace(manifest=manifest.digest())
    return replace(closing, election=PublicElection(seal, manifest, closing.election.keys))


def extended(election: PublicElection, world: World) -> PublicElection:
    """Return the election with an amendment that closes it ten minutes later."""
    change = HoursChange.make(closes=CLOSES + 600, grace_ends=CLOSES + 1800)
    act = Amendment.make(
        election=election.id, number=1, time=CLOSES - 1, reason="no network", change=change, signatures=()
    )
    return replace(election, amendments=(signed_by(act, election.keys, world.shares, LAWFUL),))


def test_trustee_makes_one_valid_decryption_share_per_non_empty_sum(world, closing, tmp_path) -> None:
    made = decrypt_sums(closing, world.shares["roux"], FileShareUsageLog((tmp_path / "m",)), 0)
    assert {one.unit for one in made} == {unit for unit, total in closing.sums.items() if total.ballots}
    assert {one.trustee for one in made} == {"roux"}
    assert find_invalid_shares(world.election, closing.sums, made) == {}


def test_decryption_share_is_deterministic_and_proof_is_randomized(world, closing, tmp_path) -> None:
    memory = FileShareUsageLog((tmp_path / "m",))
    first, second = (decrypt_sums(closing, world.shares["roux"], memory, 0)[0] for _ in range(2))
    assert first.proven.share == second.proven.share
    assert first.proven.value_commitment != second.proven.value_commitment


@pytest.mark.parametrize(("now", "refused"), [(CLOSES - 1, True), (CLOSES, False), (CLOSES + 1, False)])
@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_trustee_cannot_decrypt_real_election_before_closing_time(
    world, closing, tmp_path, now, refused
) -> None:
    memory = FileShareUsageLog((tmp_path / "m",))
    if refused:
        with pytest.raises(StateError) as caught:
            decrypt_sums(mark_verified(as_real(closing)), world.shares["roux"], memory, now)
        assert caught.value.check == "SHR-5"
        assert not (tmp_path / "m").exists()
    else:
        assert decrypt_sums(mark_verified(as_real(closing)), world.shares["roux"], memory, now)


@pytest.mark.parametrize(("now", "refused"), [(CLOSES, True), (CLOSES + 599, True), (CLOSES + 600, False)])
@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_trustee_cannot_decrypt_before_extended_closing_time(world, closing, tmp_path, now, refused) -> None:
    real = as_real(closing)
    later, memory = (
        mark_verified(replace(real, election=extended(real.election, world))),
        FileShareUsageLog((tmp_path / "m",)),
    )
    if refused:
        with pytest.raises(StateError) as caught:
            decrypt_sums(later, world.shares["roux"], memory, now)
        assert caught.value.check == "SHR-5"
    else:
        assert decrypt_sums(later, world.shares["roux"], memory, now)


def test_decryption_share_for_sum_without_ballots_is_invalid(world, closing, tmp_path) -> None:
    share = decrypt_sums(closing, world.shares["roux"], FileShareUsageLog((tmp_path / "m",)), 0)[0]
    empty = closing.sums[share.unit].replace(ballots=0)
    invalid = find_invalid_shares(world.election, {**closing.sums, share.unit: empty}, [share])
    assert [error.check for error in invalid.values()] == ["SHR-1"]


def test_decryption_share_with_altered_shared_machine_flag_is_rejected(closing, world, tmp_path) -> None:
    made = decrypt_sums(closing, world.shares["roux"], FileShareUsageLog((tmp_path / "m",)), CLOSES, "common")
    assert {one.machine for one in made} == {"common"}
    assert not find_invalid_shares(closing.election, closing.sums, made)
    lied = [one.replace(machine="own") for one in made]
    assert {error.check for error in find_invalid_shares(closing.election, closing.sums, lied).values()} == {
        "SHR-3"
    }


def with_changed_sum(closing: VerifiedClosing) -> VerifiedClosing:
    name, total = next(iter(closing.sums.items()))
    closing.sums[name] = total.replace(ballots=total.ballots + 1)
    return closing


UNMARKED = {
    "built": lambda one: VerifiedClosing(one.election, one.point, one.opening, one.closing, one.sums),
    "replaced": replace,
    "copied": copy.copy,
    "deep-copied": copy.deepcopy,
    "unpickled": lambda one: pickle.loads(pickle.dumps(one)),
    "changed": with_changed_sum,
}


@pytest.mark.parametrize("derive", UNMARKED.values(), ids=UNMARKED)
def test_only_the_unchanged_result_of_verify_closing_is_marked(closing, derive) -> None:
    assert is_marked(closing)
    assert not is_marked(derive(closing))


def test_closing_changed_in_place_loses_its_mark(world, closing) -> None:
    election, point = closing.election, closing.point
    for field, changed in (
        ("election", replace(election, seal=election.seal.replace(drill=bytes(32)))),
        ("election", extended(election, world)),
        ("point", replace(point, size=point.size + 1)),
        ("point", replace(point, root=bytes(32))),
        ("point", replace(point, amendments=1)),
        ("opening", closing.opening.replace(time=closing.opening.time + 1)),
        ("closing", closing.closing.replace(time=closing.closing.time + 1)),
        ("sums", {f"{name}-2": total for name, total in closing.sums.items()}),
    ):
        verified = getattr(closing, field)
        object.__setattr__(closing, field, changed)
        assert not is_marked(closing), field
        object.__setattr__(closing, field, verified)
        assert is_marked(closing)


@pytest.mark.parametrize("derive", UNMARKED.values(), ids=UNMARKED)
def test_unmarked_closing_is_refused_and_leaves_the_share_unused(world, closing, derive, tmp_path) -> None:
    share = world.shares["roux"]
    assert closing.election.manifest.version <= 3
    with pytest.raises(StateError) as caught:
        decrypt_sums(derive(closing), share, FileShareUsageLog((tmp_path / "m",)))
    assert caught.value.check == "SHR-5"
    assert not (tmp_path / "m").exists()


def test_cancelled_vote_is_decrypted_only_in_dispute(world, closing) -> None:
    election = closing.election
    act = Amendment.make(
        version=4,
        election=election.id,
        number=1,
        time=CLOSES,
        reason="An error",
        change=CancelChange.make(),
        signatures=(),
    )
    cancelled = replace(election, amendments=(signed_by(act, election.keys, world.shares, LAWFUL),))
    sums, usage = mark_verified(replace(closing, election=cancelled)), MemoryUsageLog()
    with pytest.raises(StateError) as refused:
        decrypt_sums(sums, world.shares["roux"], usage)
    assert refused.value.check == "CAN-2"
    assert decrypt_sums(sums, world.shares["roux"], usage, dispute=True)


@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_real_election_is_decrypted_only_after_its_checking_period(world, closing, tmp_path) -> None:
    manifest = closing.election.manifest.model_copy(update={"mode": "REAL", "checking_minutes": 15})
    election = PublicElection(
        closing.election.seal.replace(manifest=manifest.digest()), manifest, closing.election.keys
    )
    late = closing.closing.replace(time=CLOSES + 3600)
    sums, floor = mark_verified(replace(closing, election=election, closing=late)), CLOSES + 3600 + 900
    decrypt = partial(decrypt_sums, sums, world.shares["roux"], FileShareUsageLog((tmp_path / "m",)))
    for now, deadline in (
        (floor - 1, None),
        (floor, None),
        (floor - 1, CLOSES + 900),
        (floor + 59, floor + 60),
    ):
        with pytest.raises(StateError) as early:
            decrypt(now, deadline=deadline)
        assert early.value.check == "CKP-5"
    for deadline in (CLOSES + 899, 1000 * floor, float("nan")):
        with pytest.raises(ParameterError):
            decrypt(floor, deadline=deadline)
    assert not (tmp_path / "m").exists()
    assert decrypt(floor, deadline=floor)
