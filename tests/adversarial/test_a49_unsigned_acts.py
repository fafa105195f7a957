# SPDX-License-Identifier: GPL-3.0-or-later
"""A49: the server alone, with all keys of the service, seals, opens, closes early, or writes the minutes.

It can write what it likes into record and log. The verifier refuses every act that no lawful quorum has signed.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

import pytest

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.templates import sample_key_policy
from evote._core.record import paths
from evote._core.record.key_share import sign_act
from evote._core.record.log_entry import Kind
from evote._core.record.setup_verification import verify_seal
from evote._core.record.signatures import SignedAct, TrusteeSignature, verify_signed_act
from evote._core.record.signed_acts import Closing, MinutesAct, Opening, Seal
from evote.errors import InvalidSignature, StateError, VerificationError
from evote.office.trustee.proposal import verify_pending_act
from evote.storage.election.log_writer import LogWriter
from evote.verify.claims.proposed_acts import verify_proposed_closing
from evote.verify.signed_acts import verify_closing_form, verify_opening_act
from records.honest import small_bureau
from support.forgery import refused
from support.simulator import (
    CLOSES,
    LAWFUL,
    OPENS,
    World,
    contest,
    dealt,
    drawn,
    post_signatures,
    signed_by,
    small_world,
)

VOTES = {"one-all": ["a", "b", "a", "blank"]}
ACTS = {
    paths.SEAL: Seal,
    paths.OPEN: Opening,
    paths.CLOSE: Closing,
    paths.MINUTES: MinutesAct,
}


def findings(world: World, until: str = "end") -> set[tuple[str, str]]:
    """Return (check, file) of everything that is wrong."""
    return {(one.check, one.subject) for one in world.audit(until=until).failures}


def made(folder, signers: Sequence[str] = LAWFUL, **options: object) -> World:
    return small_world(folder, votes=VOTES, contests=(drawn(contest("one")),), signers=signers, **options)


# A real election, with keys that are no toys

REAL = {"mode": "REAL", "parameters": "evote-2048", "policy": small_bureau()}
QUORUM = ("garnier", "moreau")


@pytest.fixture(scope="module")
def real(tmp_path_factory) -> World:
    """A real election with its votes, everything signed so far."""
    return made(tmp_path_factory.mktemp("a49") / "real", QUORUM, **REAL)


def ended(world: World, signers: Sequence[str], tmp_path) -> World:
    """Close and count a copy; from now on these sign."""
    copy = world.copy(tmp_path / "copy")
    copy.signers = tuple(signers)
    copy.close()
    return copy


@pytest.mark.exhaustive  # always: the right record «real» in tests/records/test_hostile.py
def test_real_election_signed_by_bureau_verifies(tmp_path) -> None:
    world = ended(made(tmp_path / "full", mode="REAL", parameters="evote-2048"), LAWFUL, tmp_path)
    assert world.tally().ended
    report = world.audit()
    assert report.verified, report.failures
    assert not any("sign" in str(note) for note in report.notes)


def test_audit_rejects_unsigned_closing_of_real_election(real, tmp_path) -> None:
    world = ended(real, (), tmp_path)
    assert findings(world, "closed") == {("ACT-8", paths.CLOSE)}


def test_audit_rejects_early_unsigned_closing_by_server(real, tmp_path) -> None:
    world = real.copy(tmp_path / "copy")
    world.signers = ()
    world.close(time=CLOSES - 3600)
    assert {("ACT-8", paths.CLOSE), ("ACT-3", paths.CLOSE)} <= findings(world, "closed")


def test_audit_rejects_ballots_replaced_after_bureau_signed_closing(tmp_path) -> None:
    world = made(tmp_path / "w")
    world.close()
    assert findings(world, "closed") == set()
    seal, opening, closing = (
        (kind, world.record.bytes_of(name))
        for kind, name in (
            (Kind.SEAL, paths.SEAL),
            (Kind.OPEN, paths.OPEN),
            (Kind.CLOSE, paths.CLOSE),
        )
    )
    others = [(Kind.BALLOT, world.encrypt("one-all", "b")) for _ in world.ballots]
    world.carry_upwards([seal, opening, *others, closing])
    assert findings(world, "closed") == {("ACT-10", paths.CLOSE)}


def test_audit_rejects_unsigned_seal_and_opening_of_real_election(tmp_path) -> None:
    world = made(tmp_path / "w", (), **REAL)
    assert findings(world, "open") == {("ACT-8", paths.SEAL), ("ACT-8", paths.OPEN)}


def test_real_election_tally_cannot_end_with_unsigned_minutes(real, tmp_path) -> None:
    world = ended(real, QUORUM, tmp_path)
    world.signers = ()
    outcome = world.tally(QUORUM)
    assert (outcome.ended, outcome.unsigned.check) == (False, "ACT-8")
    waiting = world.folder / "acts" / "minutes.json"
    world.write(paths.MINUTES, waiting.read_bytes())  # past the tool that would refuse
    with refused(VerificationError, "ACT-8"):
        world.tally(QUORUM)


# The same with toys, in a rehearsal that is signed: what the verifier refuses does not depend on the mode


@pytest.fixture(scope="module")
def rehearsal(tmp_path_factory) -> World:
    world = made(tmp_path_factory.mktemp("a49") / "test")
    world.close()
    world.tally()
    assert findings(world) == set()
    return world


def signed_anew(world: World, name: str, signatures: Sequence[TrusteeSignature]) -> SignedAct:
    """Return an act of a record with other signatures."""
    return world.record.read(name, ACTS[name]).replace(signatures=tuple(signatures))


def reasons(world: World, act: SignedAct) -> None:
    verify_signed_act(world.election.keys, act, "TEST")


@pytest.mark.parametrize("name", ACTS)
@pytest.mark.parametrize(
    "trustees",
    [("garnier",), ("moreau", "roux"), ("garnier", "moreau"), ("garnier", "lefevre")],
    ids="-".join,
)
def test_bureau_act_signed_by_less_than_quorum_is_rejected(rehearsal, name, trustees) -> None:
    act = signed_by(signed_anew(rehearsal, name, ()), rehearsal.election.keys, rehearsal.shares, trustees)
    with refused(VerificationError, "ACT-8"):
        reasons(rehearsal, act)


@pytest.mark.parametrize("name", ACTS)
@pytest.mark.parametrize("other", ACTS)
def test_signatures_copied_from_another_bureau_act_are_rejected(rehearsal, name, other) -> None:
    act = signed_anew(rehearsal, name, rehearsal.record.read(other, ACTS[other]).signatures)
    if name == other:
        reasons(rehearsal, act)
        return
    with refused(InvalidSignature, "ACT-8", "garnier"):
        reasons(rehearsal, act)


@pytest.mark.parametrize("name", ACTS)
def test_bureau_act_signatures_copied_from_another_election_are_rejected(rehearsal, tmp_path, name) -> None:
    other = made(tmp_path / "other")
    if name in (paths.CLOSE, paths.MINUTES):
        other.close()
    if name == paths.MINUTES:
        other.tally()
    act = signed_anew(rehearsal, name, other.record.read(name, ACTS[name]).signatures)
    with refused(InvalidSignature, "ACT-8", "garnier"):
        reasons(rehearsal, act)


@pytest.mark.parametrize("name", ACTS)
def test_bureau_act_signed_with_server_keys_instead_of_trustee_keys_is_rejected(rehearsal, name) -> None:
    bare = signed_anew(rehearsal, name, ())
    keys = (rehearsal.log_signer, rehearsal.register_signer, rehearsal.reference_signer)
    forged = [
        TrusteeSignature.make(trustee=who, signature=signer.key.sign(bare.signed_bytes()))
        for who, signer in zip(LAWFUL, keys, strict=True)
    ]
    with refused(InvalidSignature, "ACT-8", "garnier"):
        reasons(rehearsal, bare.replace(signatures=tuple(forged)))


@pytest.mark.parametrize("name", ACTS)
def test_duplicated_reordered_or_renamed_trustee_signatures_are_rejected(rehearsal, name) -> None:
    act = rehearsal.record.read(name, ACTS[name])
    first, second, _ = act.signatures
    with refused(VerificationError, "ACT-8"):
        reasons(rehearsal, act.replace(signatures=(first, second, second)))
    with refused(VerificationError, "ACT-8"):  # the same signatures would give a seal a second election id
        reasons(rehearsal, act.replace(signatures=act.signatures[::-1]))
    for who, kind in (("petit", InvalidSignature), ("nobody", VerificationError)):
        renamed = TrusteeSignature.make(trustee=who, signature=second.signature)
        with refused(kind, "ACT-8", who):
            reasons(rehearsal, act.replace(signatures=(*act.signatures, renamed)))


def test_delegate_and_substitute_count_once_in_signing_quorum(tmp_path) -> None:
    policy = sample_key_policy()
    bureau, delegates = policy.groups
    moreau = next(one for one in delegates.members if one.id == "moreau")
    stand_in = moreau.replace(id="noel", name="Jean Noël", role="substitute")
    with_substitute = policy.replace(
        groups=(bureau, delegates.replace(members=(*delegates.members, stand_in)))
    )
    both = ("garnier", "moreau", "noel")
    world = made(tmp_path / "w", policy=with_substitute, signers=both)
    assert findings(world, "open") == {("ACT-8", paths.SEAL), ("ACT-8", paths.OPEN)}
    right = made(tmp_path / "right", policy=with_substitute, signers=(*both, "roux"))
    assert findings(right, "open") == set()
    alone = made(tmp_path / "alone", policy=with_substitute, signers=("garnier", "noel", "roux"))
    assert findings(alone, "open") == set()


@pytest.mark.parametrize("name", ACTS)
def test_audit_rejects_bureau_act_changed_after_signing(rehearsal, tmp_path, name) -> None:
    world = rehearsal.copy(tmp_path / "w")
    act = world.record.read(name, ACTS[name])
    other_key = NoteSigner.generate(world.reference_signer.name).note_key
    changed = {
        paths.SEAL: lambda: act.replace(reference_key=other_key.to_text()),
        paths.OPEN: lambda: act.replace(time=act.time + 1),
        paths.CLOSE: lambda: act.replace(time=act.time + 1),
        paths.MINUTES: lambda: act.replace(remarks="Nothing was wrong."),
    }[name]()
    assert changed != act
    world.record.write(name, changed)
    # The register's signature on an opening or a closing breaks too; the bureau's must be refused by itself.
    assert ("ACT-8", "garnier") in findings(world)


def test_standalone_seal_and_opening_checks_reject_unsigned_acts(real) -> None:
    """Not only the audit: whoever relies on one act, as a voter's attendance proof does."""
    election, record = real.election, real.record
    opening = record.read(paths.OPEN, Opening)
    verify_seal(election)
    verify_opening_act(election, opening)
    unsigned = replace(election, seal=election.seal.replace(signatures=()))
    with refused(VerificationError, "ACT-8"):
        verify_seal(unsigned)
    with refused(VerificationError, "ACT-8"):
        verify_opening_act(election, opening.replace(signatures=()))


def test_standalone_closing_check_rejects_unsigned_closing(real, tmp_path) -> None:
    world = ended(real, (), tmp_path)
    with refused(VerificationError, "ACT-8"):
        verify_closing_form(world.election, world.record.read(paths.CLOSE, Closing))


# The trustees' tool signs nothing that the server made up


def proposed_closing(world: World, tmp_path, **changes: object) -> tuple[World, Closing]:
    """Let a closing wait that agrees with the ballots but for `changes`, signed by the register's key."""
    copy = world.copy(tmp_path / "proposed")
    copy.signers = ()
    other = copy.copy(tmp_path / "closed")
    other.close()
    act = other.record.read(paths.CLOSE, Closing).replace(**changes)
    act = act.replace(register_signature=copy.register_signer.key.sign(act.register_bytes()))
    path = copy.folder / "acts" / "close.json"
    path.parent.mkdir()
    path.write_bytes(act.to_bytes())
    return copy, act


@pytest.fixture(scope="module")
def open_vote(tmp_path_factory) -> World:
    return made(tmp_path_factory.mktemp("a49") / "open")


def test_trustee_accepts_proposed_closing_that_matches_record(open_vote, tmp_path) -> None:
    world, act = proposed_closing(open_vote, tmp_path)
    post_signatures(world.folder, "close", world.shares)
    assert verify_proposed_closing(world.record.path, act).id == world.election.id


@pytest.mark.parametrize(
    ("change", "check"),
    [
        (lambda act: {"marks": (act.marks[0].replace(voters=3, weight=3),)}, "ACT-9"),
        (lambda act: {"election": b"e" * 32}, "ACT-3"),
        (lambda act: {"time": OPENS - 60, "early": True}, "ACT-3"),
    ],
    ids=["other counts", "another election", "before the opening"],
)
def test_trustee_rejects_proposed_closing_that_contradicts_record(open_vote, tmp_path, change, check) -> None:
    _, act = proposed_closing(open_vote, tmp_path / "first")
    world, _ = proposed_closing(open_vote, tmp_path / "second", **change(act))
    with pytest.raises(VerificationError) as caught:
        verify_pending_act(_acts(world), "close", CLOSES)
    assert caught.value.check == check


def test_trustee_rejects_proposed_closing_when_ballot_bundle_is_truncated(open_vote, tmp_path) -> None:
    world, _ = proposed_closing(open_vote, tmp_path)
    bundle = next((world.record.path / "ballots").rglob("*.p/*"))
    bundle.write_bytes(bundle.read_bytes()[:-1])
    with pytest.raises(VerificationError) as caught:
        verify_pending_act(_acts(world), "close", CLOSES)
    assert caught.value.check.startswith("BRD-")


def test_trustee_refuses_to_sign_closing_already_in_log(open_vote, tmp_path) -> None:
    world, act = proposed_closing(open_vote, tmp_path)
    world.append(Kind.CLOSE, world.record.write(paths.CLOSE, act))
    with refused(StateError, "ACT-8", "close"):
        verify_pending_act(_acts(world), "close", CLOSES)
    (world.record.path / paths.CLOSE).unlink()  # the file is held back, the log has it
    with pytest.raises((StateError, VerificationError)):
        verify_pending_act(_acts(world), "close", CLOSES)


def test_signing_bureau_act_with_key_share_of_another_key_is_rejected(open_vote, tmp_path) -> None:
    world, act = proposed_closing(open_vote, tmp_path)
    stranger = dealt(mode="REAL")[1]["moreau"]  # the same place in the same bureau, dealt anew
    with refused(StateError, "KEY-8", "moreau"):
        sign_act(world.election.keys, act, stranger)


def _acts(world: World):
    from evote.storage.election.acts_awaiting_signatures import ActsFolder

    return ActsFolder(world.folder)


def test_log_accepts_closing_without_quorum_but_audit_rejects_it(open_vote, tmp_path) -> None:
    """The log is the server's own: that it holds an act shows nothing. The verifier looks at the signatures."""
    world = open_vote.copy(tmp_path / "w")
    world.signers = ("garnier",)
    world.close()
    with LogWriter(world.record.path, world.private, world.log_signer) as log:
        assert log.size == 2 + 4 + 1
    assert findings(world, "closed") == {("ACT-8", paths.CLOSE)}
