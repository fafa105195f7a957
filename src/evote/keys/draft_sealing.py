# SPDX-License-Identifier: GPL-3.0-or-later
"""Sealing an election without an office or a storage: a test in one call, a real one with the trustees' signatures.

Spec: ACT-1, ACT-8, DRL, WGT-4
"""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from dataclasses import replace
from types import NoneType
from typing import Final

from evote._core.manifest.candidate_ages import verify_ages, with_given_ages
from evote._core.manifest.draft import Draft
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.manifest.sealed_manifest import Manifest, Software
from evote._core.manifest.voter_anonymity_check import describe_turnout_risks
from evote._core.protocol.manifest_and_seal_building import (
    UNSPECIFIED_SOFTWARE,
    commit_to_roll,
    generate_service_keys,
    make_manifest,
    make_seal,
)
from evote._core.protocol.seal_verification import verify_proposed_seal, verify_sealed_circle
from evote._core.record.key_share import KeyShare, sign_act
from evote._core.record.key_verification import verify_key_record
from evote._core.record.keys import CircleRecord, Drill, KeyRecord
from evote._core.record.roll import Roll, verify_roll_keys
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.setup_verification import verify_setup
from evote._core.record.signatures import ActSignature
from evote.errors import ParameterError, verify_type
from evote.keys.dealer import Deal
from evote.keys.roll_slots import RollSlots
from evote.keys.sealed_election import SealedElection, dkg_record_of, slot_key_of, verify_attachments
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.notices import notice

_ROLL_SALT_BYTES: Final = 32


def seal_draft(draft: Draft, deal: Deal, voters: Roll | Iterable[str] | Mapping[str, int]) -> SealedElection:
    """Turn a draft of a test election into a sealed election that is ready for ballots, all in this process.

    This commits to the voter roll, runs the test decryption with all dealt key shares, makes the voting service's keys,
    and seals.

    Args:
        draft: In mode TEST. The trustees sign a real election's seal: see `propose_seal`.
        deal: From `deal_keys` for this draft.
        voters: Their ids, a mapping of id to weight, or a roll from `read_roll`.

    Raises:
        ParameterError: The draft is in mode REAL (ACT-8), or it or the roll breaks a rule (MAN, BOX-1).
        VerificationError: The key was dealt for another policy or parameter set (KEY).
    """
    verify_type("draft", draft, Draft)
    verify_type("deal", deal, Deal)
    if draft.mode == "REAL":
        raise ParameterError(
            "A real election is sealed by its committee; use propose_seal, or Office.", check="ACT-8"
        )
    # PAP-1. Without a record there is no paper act, and no share would ever decrypt.
    if draft.paper:
        raise ParameterError(
            "Paper votes need a published record; seal this election with Office.", check="PAP-1"
        )
    verify_key_record(deal.record, draft)
    return propose_seal(draft, deal.record, run_drill(deal), voters)


def propose_seal(
    draft: Draft,
    keys: KeyRecord,
    drill: Drill,
    voters: Roll | Iterable[str] | Mapping[str, int],
    circle: CircleRecord | None = None,
    *,
    attachments: Mapping[str, bytes] | None = None,
) -> SealedElection:
    """Commit to the voter roll, make the voting service's keys, and propose the seal that the trustees are to sign.

    The result is secret: give it to a `Board`, which collects the signatures. A notice names any contest that has too
    few voters to be decrypted, or that a real key would decrypt however few its ballots.

    Args:
        keys: The public record of the key, such as `Deal.record`.
        drill: From `run_drill`, or from `finish_drill` if the trustees already hold their shares apart.
        voters: Their ids, a mapping of id to weight, or a roll from `read_roll`.
        circle: The attestation, if the trustees made the key together.
        attachments: All the files that the draft names, such as manifestos, by file name. A board publishes them.

    Raises:
        ParameterError: The draft or the roll breaks a rule (MAN, WGT, BOX-1), or an attachment is wrong (REC-4).
        VerificationError: The key is invalid or was dealt for another draft (KEY, MOD), or `circle` is not its (DKG-9).

    Spec: ACT-1
    """
    verify_type("draft", draft, Draft)
    verify_type("keys", keys, KeyRecord)
    verify_type("drill", drill, Drill)
    verify_type("circle", circle, CircleRecord, NoneType)
    return propose_with_software(draft, keys, drill, voters, circle, attachments)


def propose_next_seal(
    secret: SealedElection,
    draft: Draft,
    roll: Roll,
    attachments: Mapping[str, bytes],
    former: bytes,
    reason: str,
    software: Software,
) -> SealedElection:
    """Propose another seal for a board that has not opened. It supersedes the election `former`, unless that is b"".

    The service's keys are new, since none may sign two logs. The slot key stays, for the shares that the board keeps.
    """
    keys, circle = secret.election.keys, dkg_record_of(secret)
    proposed = propose_with_software(
        draft,
        keys,
        secret.drill,
        roll,
        circle,
        attachments,
        software,
        supersedes=former,
        reason=reason if former else "",
    )
    return replace(proposed, _slot_key=slot_key_of(secret).key)


def propose_with_software(
    draft: Draft,
    keys: KeyRecord,
    drill: Drill,
    voters: Roll | Iterable[str] | Mapping[str, int],
    circle: CircleRecord | None,
    attachments: Mapping[str, bytes] | None,
    software: Software = UNSPECIFIED_SOFTWARE,
    *,
    supersedes: bytes = b"",
    reason: str = "",
) -> SealedElection:
    """Do as `propose_seal`, for `Elections`, which alone compares a sealed software with its own (BBD-34)."""
    verify_ages(with_given_ages(draft))
    files = {} if attachments is None else _checked_attachments(draft, attachments)
    roll = voters if isinstance(voters, Roll) else Roll.of(draft, voters)

    salt = secrets.token_bytes(_ROLL_SALT_BYTES)
    verify_roll_keys(draft, roll)
    planned, commitments = commit_to_roll(draft, roll, salt)
    manifest = make_manifest(complete_draft(planned), commitments, software)
    documents = {"manifest": manifest, "keys": keys, "drill": drill, "circle": circle}
    digests = {name: document.digest() for name, document in documents.items() if document is not None}
    signers = generate_service_keys(draft.origin)
    election = PublicElection(
        make_seal(digests, signers, supersedes=supersedes, reason=reason), manifest, keys
    )

    # The proposal must pass the checks of the trustees who are to sign it (ACT-1, DKG-9).
    verify_setup(election, signed=False)
    verify_sealed_circle(election, circle)
    _warn_of_small_counts(manifest)
    rights = (
        (voter.id, slot.contest, slot.section, slot.weight, slot.key)
        for voter in roll.entries
        for slot in voter.slots
    )
    slots = RollSlots(manifest, rights, salt)
    return SealedElection(election, drill, signers, slots, _dkg_record=circle, _attachments=files)


def _checked_attachments(draft: Draft, attachments: Mapping[str, bytes]) -> dict[str, bytes]:
    verify_type("attachments", attachments, Mapping)
    files = dict(attachments)
    for file, data in files.items():
        verify_type("attachments", file, str)
        verify_type("attachments", data, bytes)
    verify_attachments(draft, files)
    return files


def _warn_of_small_counts(manifest: Manifest) -> None:
    """Issue a notice for contests that cannot reach the minimum number of ballots, and for those that waive it."""
    if few := describe_turnout_risks(manifest, manifest.roll, manifest.counting.minimum):
        notice("Too few voters for their ballots to be decrypted: {few}.", few=few)
    contests = [contest.id for contest in manifest.contests if contest.accept_small]
    if contests and not manifest.sizes.toy:  # a real key suggests real votes
        notice(
            "The trustees will decrypt even a single ballot of {contests}, as in a test or with accept_small. "
            "For real votes, use real_draft.",
            contests=", ".join(contests),
        )


def sign_seal(
    election: PublicElection, drill: Drill, share: KeyShare, circle: CircleRecord | None = None
) -> ActSignature:
    """Verify a proposed seal with its key and test decryption, and return a trustee's signature on it.

    The checks cannot tell whether `election.manifest` is what the committee decided. Show the trustee its contests,
    times, key policy, roll sizes and weights, `counting.minimum` and any `accept_small` first.

    Args:
        election: Untrusted, like `drill` and `circle`.
        share: Secret.
        circle: Needed if the trustees made the key together.

    Raises:
        VerificationError: The seal, manifest, key, drill or circle is invalid (ACT-1, MAN, KEY, MOD, DRL, DKG-9).
        StateError: The share is of another key (KEY-8).

    Spec: ACT-1, ACT-8
    """
    verify_type("election", election, PublicElection)
    verify_type("drill", drill, Drill)
    verify_type("share", share, KeyShare)
    verify_type("circle", circle, CircleRecord, NoneType)
    verify_setup(election, signed=False)
    verify_proposed_seal(election, drill, circle)
    return sign_act(election.keys, election.seal, share)


def finish_seal(proposal: SealedElection, signatures: Iterable[ActSignature]) -> SealedElection:
    """Add the trustees' signatures to a proposed seal, and return the election, ready for ballots.

    The election id covers the signatures, so finish a proposal once, and announce that `election.id`.

    Args:
        proposal: From `propose_seal`.
        signatures: From `sign_seal`; untrusted.

    Raises:
        VerificationError: A signature is invalid or for another proposal, or the signers are no quorum (ACT-8).

    Spec: ACT-8
    """
    verify_type("proposal", proposal, SealedElection)
    proposed = proposal.election
    seal = proposed.seal
    verify_setup(proposed, signed=False)
    for signature in signatures:
        verify_type("signatures", signature, ActSignature)
        seal = seal.with_signatures(signature.verify(proposed.keys, seal))
    election = replace(proposed, seal=seal)
    verify_setup(election)
    return replace(proposal, election=election)


def run_drill(deal: Deal) -> Drill:
    """Run the whole test decryption on the dealer's machine, which shows that every required quorum can decrypt.

    It assumes that `deal` is from `deal_keys`. The errors are those of `finish_drill`.

    Spec: DRL-1 to DRL-5
    """
    verify_type("deal", deal, Deal)
    # A substitute has the same share as their delegate, and each position takes part once.
    by_position = {(share.position.group, share.position.member): share for share in deal.shares.values()}
    shares = [by_position[position] for position in deal.record.positions]
    contributions = [contribute_to_drill(deal.record, share) for share in shares]
    posted = [make_drill_shares(deal.record, share, contributions) for share in shares]
    return finish_drill(deal.record, contributions, posted)
