# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page verifies the proofs of decryption shares in batches (DEC-5), and remembers only what passed."""

from __future__ import annotations

from pathlib import Path

import pytest

from clients.test_trustee_verification import Outcome, outcomes_of, visit
from evote._core.crypto.big_integer_arithmetic import mpz
from evote._core.crypto.paillier_public_key import verification_base
from evote._core.proofs.decryption import DecryptionProof, DecryptionStatement, decryption_challenge
from evote._core.protocol.sum_verification import sum_context
from evote._core.record import paths
from evote._core.record.keys import ProvenShare
from evote.record import DecryptionShare, Sum
from support.simulator import LAWFUL, World, contest, small_world

pytestmark = pytest.mark.smoke

FIRST, SECOND, THIRD, FOURTH = UNITS = [f"c{index}-all" for index in range(4)]
"""Two workers verify these, so each batch holds the six shares of two sums."""
MASK = mpz(3) ** 200


@pytest.fixture(scope="module")
def counted(tmp_path_factory: pytest.TempPathFactory) -> World:
    contests = [contest(unit.removesuffix("-all")) for unit in UNITS]
    votes = dict.fromkeys(UNITS, ("a", "b", "a"))
    world = small_world(tmp_path_factory.mktemp("counted"), votes=votes, signers=LAWFUL, contests=contests)
    world.close()
    world.tally()
    return world


def forge(world: World, unit: str, trustee: str, *, share: int = 0, t1: int = 0, t2: int = 0) -> None:
    """Replace a share by one that is signed and logged, but whose numbers are off by these powers of 4."""
    keys, holder, name = world.election.keys, world.shares[trustee], paths.share_path(unit, trustee)
    key, honest = keys.public_key, world.record.read(name, DecryptionShare)
    context = sum_context(world.election, world.record.read(paths.sum_path(unit), Sum))
    value = honest.proven.numbers(keys)[0] * pow(4, share, key.n) % key.n
    value = min(value, key.n - value)
    commitments = (
        pow(context.value, 4 * keys.clearing * MASK, key.n) * pow(4, t1, key.n) % key.n,
        pow(verification_base(key, keys.clearing), MASK, key.n) * pow(4, t2, key.n) % key.n,
    )
    statement = DecryptionStatement(key, keys.clearing, keys.share_bits, holder.position, context, value)
    response = MASK + decryption_challenge(statement, *commitments) * holder.secret
    publish(world, unit, trustee, ProvenShare.of(keys, value, DecryptionProof(*commitments, response)))


def publish(world: World, unit: str, trustee: str, proven: ProvenShare) -> None:
    name, items = paths.share_path(unit, trustee), world.items()
    former = world.record.read(name, DecryptionShare)
    bare = former.replace(proven=proven)
    forged = bare.replace(signature=world.shares[trustee].signing_key.sign(bare.signed_bytes())).to_bytes()
    world.write(name, forged)
    world.carry_upwards([(kind, forged if data == former.to_bytes() else data) for kind, data in items])


def adoptions(*worlds: World, browser: str = "") -> list[Outcome]:
    return outcomes_of(*(visit(world.record.path, "adoption", browser=browser) for world in worlds))


def fault(outcome: Outcome) -> tuple[str, ...]:
    return outcome["outcome"], outcome.get("check"), outcome.get("subject")


def blaming(world: World, check: str, trustee: str) -> tuple[str, ...]:
    position = world.shares[trustee].position
    return "Wrong", check, f"{position.group}.{position.member}"


def test_right_shares_of_several_sums_pass_in_one_batch_and_are_remembered(counted, tmp_path: Path) -> None:
    world = counted.copy(tmp_path / "copy")
    forge(world, FIRST, "moreau")  # without an error, so the other tests' forgeries have no other fault
    first, second = adoptions(world, world, browser="one")
    assert (first["outcome"], first["batches"]) == ("right", [6, 6])
    assert (second["outcome"], second["batches"]) == ("right", [])


def test_one_wrong_share_in_a_batch_is_named_wherever_it_stands(counted, tmp_path: Path) -> None:
    places = [(FIRST, "garnier"), (SECOND, "moreau"), (FOURTH, "roux")]
    worlds = [counted.copy(tmp_path / unit) for unit, _ in places]
    for world, (unit, trustee) in zip(worlds, places, strict=True):
        forge(world, unit, trustee, share=1)
    assert [*map(fault, adoptions(*worlds))] == [blaming(counted, "DEC-3", trustee) for _, trustee in places]


def test_no_share_of_a_failed_batch_is_remembered(counted, tmp_path: Path) -> None:
    world = counted.copy(tmp_path / "copy")
    forge(world, SECOND, "moreau", share=1)
    first, second = adoptions(world, world, browser="one")
    assert fault(first) == fault(second) == blaming(world, "DEC-3", "moreau")
    assert set(second["batches"]) == {6}


def test_errors_that_cancel_without_random_exponents_are_refused(counted, tmp_path: Path) -> None:
    two_sums, two_trustees, one_proof = (counted.copy(tmp_path / name) for name in "abc")
    forge(two_sums, FIRST, "roux", t1=1)
    forge(two_sums, SECOND, "garnier", t1=-1)
    forge(two_trustees, FIRST, "moreau", t2=1)
    forge(two_trustees, FIRST, "roux", t2=-1)
    forge(one_proof, THIRD, "garnier", t1=1, t2=-1)
    assert [*map(fault, adoptions(two_sums, two_trustees, one_proof))] == [
        blaming(counted, "DEC-3", "roux"),
        blaming(counted, "DEC-4", "moreau"),
        blaming(counted, "DEC-3", "garnier"),
    ]


def test_first_fault_is_named_although_equations_are_checked_last(counted, tmp_path: Path) -> None:
    then_range, then_result, after_result = worlds = [counted.copy(tmp_path / name) for name in "abc"]
    forge(then_range, FIRST, "moreau", share=1)
    proven = counted.record.read(paths.share_path(SECOND, "roux"), DecryptionShare).proven
    publish(then_range, SECOND, "roux", proven.replace(share=bytes(len(proven.share))))
    forge(then_result, FIRST, "moreau", share=1)
    forge(after_result, SECOND, "moreau", share=1)
    for world in (then_result, after_result):
        world.write(paths.result_path(FIRST), world.record.bytes_of(paths.result_path(SECOND)))
    assert [*map(fault, adoptions(*worlds))] == [
        blaming(counted, "DEC-3", "moreau"),
        blaming(counted, "DEC-3", "moreau"),
        ("Wrong", "RES-1", f"record/{paths.result_path(FIRST)}"),
    ]
