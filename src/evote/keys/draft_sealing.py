# SPDX-License-Identifier: GPL-3.0-or-later
"""Sealing a test election in one call, without an office or a storage.

Spec: ACT-1, DRL, WGT-4
"""

from __future__ import annotations

import secrets
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Final

from evote.crypto.merkle import list_nodes, tree_inclusion
from evote.crypto.signed_notes import NoteSigner
from evote.encoding import encode_base64url
from evote.errors import NotEligible, ParameterError, verify_type
from evote.keys.dealer import Deal
from evote.keys.trial_decryption_drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.manifest import Draft, Manifest, Software, complete_draft
from evote.protocol.manifest_and_seal_building import ServiceKeys, commit_to_roll, make_manifest, make_seal
from evote.record.attendance import unit_trees
from evote.record.ballot import Slot
from evote.record.key_verification import verify_key_record
from evote.record.keys import Drill
from evote.record.roll import Roll, verify_roll_keys
from evote.record.sealed_election_data import PublicElection

_NO_SOFTWARE: Final = Software.make(name="unspecified", release="unspecified", digest=bytes(32))


@dataclass(frozen=True)
class SealedElection:
    """An election that is ready for ballots, with what its voting service needs.

    Attributes:
        election: The public part, from which ballots are encrypted and verified.
        drill: The public proof that every required quorum can decrypt.
        service_keys: The keys that sign references and checkpoints; secret.
        slots: (voter id, contest id) -> slot; each is private to its voter.
    """

    election: PublicElection = field(repr=False)
    drill: Drill = field(repr=False)
    service_keys: ServiceKeys = field(repr=False)
    slots: Mapping[tuple[str, str], Slot] = field(repr=False)

    def slot(self, voter: str, contest: str) -> Slot:
        """Return a voter's counting unit and vote weight in a contest, with the proof that `encrypt_ballot` needs.

        Raises `NotEligible` if the voter is not on that contest's roll (BOX-7).
        """
        if (slot := self.slots.get((voter, self.election.manifest.contest(contest).id))) is None:
            raise NotEligible(
                "This voter is not on the roll of {contest!r}.",
                contest=contest,
                check="BOX-7",
                subject=contest,
            )
        return slot


def seal_draft(draft: Draft, deal: Deal, voters: Roll | Iterable[str] | Mapping[str, int]) -> SealedElection:
    """Turn a draft of a test election into a sealed election that is ready for ballots, all in this process.

    This commits to the voter roll, runs the test decryption with all dealt key shares, makes the voting service's keys,
    and seals.

    Args:
        draft: In mode TEST. A real election's seal is signed by trustees who hold their shares apart: use `Office`.
        deal: From `deal_keys` for this draft.
        voters: A roll, or what `Roll.of` takes: ids, or id -> weight.

    Raises:
        ParameterError: The draft is in mode REAL (ACT-8), or it or the roll breaks a rule (MAN, BOX-1).
        VerificationError: The key was dealt for another policy or parameter set (KEY).
    """
    verify_type("draft", draft, Draft)
    verify_type("deal", deal, Deal)
    if draft.mode == "REAL":
        raise ParameterError("A real election is sealed by its bureau; use Office.", check="ACT-8")
    roll, salt = voters if isinstance(voters, Roll) else Roll.of(draft, voters), secrets.token_bytes(32)
    verify_roll_keys(draft, roll)
    planned, commitments = commit_to_roll(draft, roll, salt)
    manifest = make_manifest(complete_draft(planned), commitments, _NO_SOFTWARE)
    verify_key_record(deal.record, manifest)
    drill = _run_drill(deal)
    key_names = (draft.origin + suffix for suffix in ("", "/reference", "/register"))
    signers = ServiceKeys(*map(NoteSigner.generate, key_names))
    digests = {"manifest": manifest.digest(), "keys": deal.record.digest(), "drill": drill.digest()}
    election = PublicElection(make_seal(digests, signers), manifest, deal.record)
    return SealedElection(election, drill, signers, _proved_slots(manifest, roll, salt))


def _run_drill(deal: Deal) -> Drill:
    """Run the whole test decryption in this process, with every dealt key share."""
    # A substitute has the same share as their delegate, and each position takes part once.
    by_position = {(share.position.group, share.position.member): share for share in deal.shares.values()}
    shares = [by_position[position] for position in deal.record.positions]
    contributions = [contribute_to_drill(deal.record, share) for share in shares]
    posted = [make_drill_shares(deal.record, share, contributions) for share in shares]
    return finish_drill(deal.record, contributions, posted)


def _proved_slots(manifest: Manifest, roll: Roll, salt: bytes) -> dict[tuple[str, str], Slot]:
    """Return each voter's counting unit and weight, with a Merkle proof against the sealed roll.

    The result is keyed by (voter id, contest id).
    """
    slots = {}
    for unit, trees in unit_trees(manifest, roll.lines(salt)).items():
        nodes = list_nodes(trees.roll_leaves)
        for index, line in enumerate(trees.lines):
            path = tuple(map(encode_base64url, tree_inclusion(index, len(trees.lines), nodes)))
            proof = line.voter, encode_base64url(line.salt), index, path, encode_base64url(line.key)
            slots[line.voter, line.contest] = Slot(line.contest, line.section, unit, line.weight, *proof)
    return slots
