# SPDX-License-Identifier: GPL-3.0-or-later
"""A20: wrong, missing and duplicate decryption shares in the inbox and in the record."""

from __future__ import annotations

import shutil

import pytest

from evote._core.encoding.base64url import encode_base64url
from evote._core.manifest.templates import sample_key_policy
from evote._core.protocol.sum_verification import find_invalid_shares
from evote._core.record.log_entry import Kind
from evote._core.record.tally import DecryptionShare
from evote.encoding import decode_base64url
from evote.errors import StateError
from evote.manifest import KeyPolicy, Member
from evote.storage.election.trustee_inbox import inbox_folder
from support.simulator import (
    LAWFUL,
    World,
    contest,
    dealt,
    draft,
    load_json,
    save_json,
    sealed_manifest,
    small_world,
)

VOTES = {"one-all": ["a", "b", "a"], "two-x": ["c", "c"]}


@pytest.fixture(scope="module")
def base(tmp_path_factory) -> World:
    """A closed election in which one more than a quorum has posted."""
    made = small_world(tmp_path_factory.mktemp("a20") / "w", votes=VOTES)
    made.close()
    made.start_tally()
    made.decrypt((*LAWFUL, "petit"))
    honest = made.copy(tmp_path_factory.mktemp("a20") / "honest")
    assert honest.finish_tally().refused == []
    assert honest.audit().verified
    return made


@pytest.fixture
def world(base, tmp_path) -> World:
    return base.copy(tmp_path / "w")


def post(world: World, trustee: str, unit: str = "one-all"):
    return inbox_folder(world.folder, trustee) / f"{unit}.json"


def resign(world: World, path, trustee: str, **changes) -> None:
    """Write a share with changes, signed by its trustee: a trustee who lies."""
    bare = DecryptionShare.from_bytes(path.read_bytes()).replace(signature=b"", **changes)
    signed = bare.replace(signature=world.shares[trustee].signing_key.sign(bare.signed_bytes()))
    path.write_bytes(signed.to_bytes())


def wrong_value(world: World, path) -> object:
    """Return the proven share with another number in it."""
    proven = DecryptionShare.from_bytes(path.read_bytes()).proven
    key = world.election.key
    value = int.from_bytes(proven.share, "big") * 4 % key.n
    return proven.replace(share=key.number_bytes(min(value, key.n - value)))


def flipped(text: str) -> str:
    data = bytearray(decode_base64url(text))
    data[-1] ^= 1
    return encode_base64url(bytes(data))


def spoil_value(world, path):
    resign(world, path, "petit", proven=wrong_value(world, path))


def spoil_response(world, path):
    proven = DecryptionShare.from_bytes(path.read_bytes()).proven
    resign(
        world,
        path,
        "petit",
        proven=proven.replace(response=decode_base64url(flipped(encode_base64url(proven.response)))),
    )


def spoil_signature(world, path):
    save_json(path, {**load_json(path), "signature": flipped(load_json(path)["signature"])})


def spoil_election(world, path):
    resign(world, path, "petit", election=b"o" * 32)


def spoil_closing(world, path):
    resign(world, path, "petit", closing_size=1)


def spoil_file(world, path):
    path.write_bytes(path.read_bytes()[:-1])


def spoil_name(world, path):
    shutil.copy(post(world, "roux"), path)


def spoil_holder(world, path):
    """Another trustee's share under one's own name, signed anew."""
    theirs = DecryptionShare.from_bytes(post(world, "roux").read_bytes())
    resign(world, path, "petit", proven=theirs.proven)


def spoil_unit(world, path):
    other = DecryptionShare.from_bytes(post(world, "petit", "two-x").read_bytes())
    resign(world, path, "petit", proven=other.proven)


WRONG = [
    (spoil_value, "DEC-3"),
    (spoil_response, "DEC-3"),
    (spoil_signature, "SHR-3"),
    (spoil_election, "SHR-1"),
    (spoil_closing, "SHR-1"),
    (spoil_file, "ENC-5"),
    (spoil_name, "SHR-1"),
    (spoil_holder, "DEC-3"),
    (spoil_unit, "DEC-3"),
]


@pytest.mark.parametrize(("spoil", "check"), WRONG)
def test_tally_with_quorum_succeeds_and_names_trustee_with_wrong_share(world, spoil, check) -> None:
    spoil(world, post(world, "petit"))
    outcome = world.finish_tally()
    assert len(outcome.refused) == 1
    assert str(outcome.refused[0]).startswith("Claire Petit, one-all: ")
    assert f"({check})" in str(outcome.refused[0])
    assert outcome.results["one-all"].counts == (0, 2, 1, 0)
    assert "shares/one-all/petit.json" not in world.record.names_in("shares")
    assert world.audit().verified


@pytest.mark.parametrize(("spoil", "check"), WRONG)
def test_tally_fails_naming_trustee_whose_wrong_share_breaks_quorum(world, spoil, check) -> None:
    spoil(world, post(world, "petit"))
    shutil.rmtree(inbox_folder(world.folder, "roux"))
    with pytest.raises(StateError) as caught:
        world.finish_tally()
    assert caught.value.check == "RES-3"
    assert "Claire Petit" in str(caught.value)
    assert check in str(caught.value)
    assert world.record.names_in("shares") == []


@pytest.mark.parametrize(
    "absent", [("garnier",), ("moreau", "roux"), ("moreau", "petit"), ("garnier", "moreau", "roux", "petit")]
)
def test_tally_without_quorum_raises_and_writes_no_results(world, absent) -> None:
    for trustee in absent:
        shutil.rmtree(inbox_folder(world.folder, trustee))
    with pytest.raises(StateError) as caught:
        world.finish_tally()
    assert caught.value.check == "RES-3"
    assert world.record.names_in("results") == []


def test_tally_fails_if_one_sum_lacks_quorum(world) -> None:
    for trustee in ("moreau", "roux"):
        post(world, trustee, "two-x").unlink()
    with pytest.raises(StateError) as caught:
        world.finish_tally()
    assert (caught.value.check, caught.value.subject) == ("RES-3", "two-x")


def test_audit_names_trustee_of_wrong_decryption_share_in_record(world) -> None:
    world.finish_tally()
    path = world.record.path / "shares/one-all/petit.json"
    resign(world, path, "petit", proven=wrong_value(world, path))
    found = [one for one in world.audit().failures if one.check.startswith("DEC")]
    assert [(one.check, one.subject) for one in found] == [("DEC-3", "one-all/petit")]


def test_audit_detects_decryption_share_deleted_from_record(world) -> None:
    world.finish_tally()
    (world.record.path / "shares/one-all/petit.json").unlink()
    assert {"REC-3", "END-2"} <= {one.check for one in world.audit().failures}


# A delegate and their substitute hold one share


def policy_with_substitute() -> KeyPolicy:
    """Return the bureau's policy with a substitute for the first delegate."""
    policy = sample_key_policy()
    delegates = policy.groups[1]
    substitute = Member.make(index=1, id="vasseur", name="Odile Vasseur", role="substitute")
    return policy.replace(
        groups=(policy.groups[0], delegates.replace(members=(*delegates.members, substitute)))
    )


@pytest.fixture(scope="module")
def with_substitute(tmp_path_factory) -> World:
    plan = draft((contest("one"),), policy=policy_with_substitute())
    made = World(tmp_path_factory.mktemp("a20s") / "w", sealed_manifest(plan, {"one-all": (5, 5)}))
    made.open()
    made.publish([made.encrypt("one-all", choice) for choice in ("a", "b", "blank")])
    made.close()
    made.start_tally()
    made.decrypt(("garnier", "moreau", "roux", "vasseur"))
    return made


def only(world: World, *trustees: str) -> World:
    for folder in (world.folder / "inbox").iterdir():
        if folder.name not in trustees:
            shutil.rmtree(folder)
    return world


def test_substitute_trustee_has_same_key_share_as_delegate_but_own_signing_key(with_substitute) -> None:
    assert dealt("toy-512", policy_with_substitute())[1] is with_substitute.shares
    assert with_substitute.shares["vasseur"].secret == with_substitute.shares["moreau"].secret
    assert (
        with_substitute.shares["vasseur"].signing_key.public
        != with_substitute.shares["moreau"].signing_key.public
    )


@pytest.mark.parametrize("holder", ["moreau", "vasseur"])
def test_either_delegate_or_substitute_completes_tally_quorum(with_substitute, tmp_path, holder) -> None:
    world = only(with_substitute.copy(tmp_path / "w"), "garnier", "roux", holder)
    assert world.finish_tally().refused == []
    assert world.audit().verified


def test_delegate_and_substitute_count_once_in_tally_quorum(with_substitute, tmp_path) -> None:
    world = only(with_substitute.copy(tmp_path / "w"), "garnier", "moreau", "vasseur")
    with pytest.raises(StateError) as caught:
        world.finish_tally()
    assert caught.value.check == "RES-3"
    assert "SHR-4" in str(caught.value)


def test_tally_ignores_decryption_share_of_substitute_if_delegate_also_posted_one(
    with_substitute, tmp_path
) -> None:
    world = with_substitute.copy(tmp_path / "w")
    outcome = world.finish_tally()
    assert len(outcome.refused) == 1
    assert str(outcome.refused[0]).startswith("Odile Vasseur, one-all: ")
    assert "(SHR-4)" in str(outcome.refused[0])
    assert world.audit().verified


def test_tally_uses_substitute_trustee_if_decryption_share_of_delegate_is_invalid(
    with_substitute, tmp_path
) -> None:
    world = with_substitute.copy(tmp_path / "w")
    path = post(world, "moreau")
    resign(world, path, "moreau", proven=wrong_value(world, path))
    outcome = world.finish_tally()
    assert len(outcome.refused) == 1
    assert str(outcome.refused[0]).startswith("Philippe Moreau, one-all: ")
    assert "(DEC-3)" in str(outcome.refused[0])
    assert world.record.has("shares/one-all/vasseur.json")
    assert world.audit().verified


def test_audit_rejects_decryption_shares_of_both_delegate_and_substitute(with_substitute, tmp_path) -> None:
    world = with_substitute.copy(tmp_path / "w")
    closing = world.verify_closing()
    paths = [post(world, trustee) for trustee in ("garnier", "moreau", "roux", "vasseur")]
    posted = [DecryptionShare.from_bytes(path.read_bytes()) for path in paths]
    assert find_invalid_shares(world.election, closing.sums, posted[:3]) == {}
    for order in (posted, posted[::-1]):
        invalid = find_invalid_shares(world.election, closing.sums, order)
        assert [error.check for error in invalid.values()] == ["SHR-4"]
    world.finish_tally()
    world.write("shares/one-all/vasseur.json", paths[3].read_bytes())
    assert "SHR-4" in {one.check for one in world.audit().failures}


def test_decryption_share_posted_twice_is_rejected(world) -> None:
    closing = world.verify_closing()
    share = DecryptionShare.from_bytes(post(world, "petit").read_bytes())
    invalid = find_invalid_shares(world.election, closing.sums, [share, share])
    assert [error.check for error in invalid.values()] == ["SHR-4"]


def test_decryption_share_of_unknown_trustee_is_rejected(world) -> None:
    closing = world.verify_closing()
    share = DecryptionShare.from_bytes(post(world, "petit").read_bytes()).replace(trustee="nobody")
    invalid = find_invalid_shares(world.election, closing.sums, [share])
    assert [error.check for error in invalid.values()] == ["SHR-2"]


def test_tally_rerun_uses_logged_decryption_shares_after_inbox_is_deleted(world) -> None:
    world.finish_tally()
    shutil.rmtree(world.folder / "inbox")
    assert world.finish_tally().ended
    assert [one.entry.kind for one in world.reader().items()].count(Kind.SHARE) == 8
