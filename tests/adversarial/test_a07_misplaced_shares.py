# SPDX-License-Identifier: GPL-3.0-or-later
"""A7: a trustee posts, signed, the share of another sum, of another trustee, or of another closing."""

from __future__ import annotations

import pytest

from evote._core.proofs.decryption import tally_context
from evote._core.protocol.sum_verification import find_invalid_shares, sum_context
from evote._core.record.key_share import prove_share
from evote._core.record.tally import DecryptionShare
from evote.errors import InvalidProof, VerificationError
from evote.office.trustee.share_usage import FileShareUsageLog
from evote.tally.decrypt import decrypt_sums
from support.simulator import CLOSES, World, small_world


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    made = small_world(
        tmp_path_factory.mktemp("a07") / "w", votes={"one-all": ["a", "b"], "two-x": ["c", "a"]}
    )
    made.close()
    return made


@pytest.fixture(scope="module")
def closing(world):
    return world.verify_closing()


@pytest.fixture(scope="module")
def posted(world, closing, tmp_path_factory) -> dict[tuple[str, str], DecryptionShare]:
    folder = tmp_path_factory.mktemp("served")
    return {
        (one.unit, name): one
        for name, share in world.shares.items()
        for one in decrypt_sums(closing, share, FileShareUsageLog((folder / name,)), CLOSES)
    }


def signed(world: World, share: DecryptionShare, **changes: object) -> DecryptionShare:
    """Return a share with changes, signed by the trustee it then names."""
    bare = share.replace(signature=b"", **changes)
    return bare.replace(signature=world.shares[bare.trustee].signing_key.sign(bare.signed_bytes()))


def verdicts(world, closing, *shares: DecryptionShare) -> dict[tuple[str, str], tuple[type, str, str]]:
    found = find_invalid_shares(world.election, closing.sums, shares)
    return {name: (type(error), error.check, error.subject) for name, error in found.items()}


def test_all_honest_decryption_shares_are_accepted(world, closing, posted) -> None:
    assert set(posted) == {(unit, name) for unit in ("one-all", "two-x") for name in world.shares}
    assert verdicts(world, closing, *posted.values()) == {}


def test_decryption_share_of_another_encrypted_sum_is_rejected_naming_trustee(world, closing, posted) -> None:
    moved = signed(world, posted["one-all", "moreau"], unit="two-x")
    honest = [share for name, share in posted.items() if name != ("two-x", "moreau")]
    assert verdicts(world, closing, *honest, moved) == {
        ("two-x", "moreau"): (InvalidProof, "DEC-3", "two-x/moreau")
    }


def test_decryption_share_copied_from_another_trustee_is_rejected_naming_copier(
    world, closing, posted
) -> None:
    stolen = signed(world, posted["one-all", "petit"], trustee="moreau")
    assert verdicts(world, closing, stolen, posted["one-all", "petit"]) == {
        ("one-all", "moreau"): (InvalidProof, "DEC-3", "one-all/moreau")
    }


def test_decryption_share_of_same_index_in_another_group_is_rejected(world, closing, posted) -> None:
    stolen = signed(world, posted["one-all", "lefevre"], trustee="moreau")  # 1.1 for 2.1
    assert verdicts(world, closing, stolen)["one-all", "moreau"][1] == "DEC-3"


def test_decryption_share_made_with_another_trustees_key_share_is_rejected(world, closing, posted) -> None:
    """The first equation holds for any exponent; the second knows whose it must be."""
    liar = world.shares["moreau"]
    foreign = type(liar)(liar.position, liar.trustee, world.shares["petit"].secret, liar.signing_key)
    proven = prove_share(world.election.keys, foreign, sum_context(world.election, closing.sums["one-all"]))
    share = signed(world, posted["one-all", "moreau"], proven=proven)
    assert verdicts(world, closing, share) == {
        ("one-all", "moreau"): (InvalidProof, "DEC-4", "one-all/moreau")
    }


@pytest.mark.parametrize(
    "change",
    [{"election": b"f" * 32}, {"closing_size": 1}, {"closing_root": b"r" * 32}],
    ids=lambda one: next(iter(one)),
)
def test_decryption_share_labelled_for_another_election_or_closing_is_rejected(
    world, closing, posted, change
) -> None:
    share = signed(world, posted["one-all", "moreau"], **change)
    assert verdicts(world, closing, share) == {
        ("one-all", "moreau"): (VerificationError, "SHR-1", "one-all/moreau")
    }


def test_relabelled_decryption_proof_from_another_closing_is_rejected(world, closing, posted) -> None:
    """The trustee changes the labels back: the proof still says where it was made."""
    total = closing.sums["one-all"]
    for change in (
        {"election": b"f" * 32},
        {"closing_size": 1},
        {"closing_root": b"r" * 32},
        {"unit": "two-x"},
    ):
        elsewhere = total.replace(**change)
        other_id = change.get("election", world.election.id)
        key = world.election.key
        context = tally_context(
            key,
            other_id,
            elsewhere.closing_size,
            elsewhere.closing_root,
            elsewhere.unit,
            key.read_ciphertext(total.ciphertext),
        )
        proven = prove_share(world.election.keys, world.shares["moreau"], context)
        share = signed(world, posted["one-all", "moreau"], proven=proven)
        assert verdicts(world, closing, share)["one-all", "moreau"] == (
            InvalidProof,
            "DEC-3",
            "one-all/moreau",
        )


def test_decryption_share_for_counting_unit_without_encrypted_sum_is_rejected(world, closing, posted) -> None:
    for unit in ("two-y", "nowhere"):
        share = signed(world, posted["one-all", "moreau"], unit=unit)
        assert verdicts(world, closing, share)[unit, "moreau"][:2] == (VerificationError, "SHR-1")
