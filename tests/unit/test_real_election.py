# SPDX-License-Identifier: GPL-3.0-or-later
"""A real election with the core alone: a signed seal, the closing time and the minimum (ACT-8, SHR-5, SUM-2)."""

from __future__ import annotations

from functools import cache

import pytest

from evote import Choice, ballot, errors, keys, tally, verify
from evote._core.record.key_share import sign_act
from evote.manifest import Question, QuestionContest, real_draft, toy_draft
from evote.notices import collect_notices
from records.dkg_keys import made_in_a_circle
from records.honest import small_bureau
from support.forgery import refused
from support.simulator import CLOSES, OPENS, dealt

MOTION = QuestionContest.of_questions("Meeting", [Question.of_motion("Budget")])
SETTINGS = {
    "title": "Vote",
    "origin": "vote.example.org/real",
    "opens": OPENS,
    "closes": CLOSES,
    "policy": small_bureau(),
}
REAL = real_draft(MOTION, **SETTINGS).replace(parameters="evote-2048")
VOTERS = [f"voter-{number}" for number in range(10)]
QUORUM = ("garnier", "noel")


def propose(draft, voters=VOTERS) -> tuple[keys.SealedElection, list[keys.KeyShare]]:
    deal, shares, drill = dealt(draft.parameters, draft.policy, draft.mode)
    return keys.propose_seal(draft, deal.record, drill, voters), [shares[name] for name in QUORUM]


def encrypt(sealed: keys.SealedElection, voter: str) -> bytes:
    slot, powers = sealed.slot(voter, "meeting"), ballot.base_table(sealed.election.key)
    return ballot.encrypt_ballot(sealed.election, slot, Choice.list("yes"), powers=powers).to_bytes()


@cache
def voted() -> tuple[keys.SealedElection, list[keys.KeyShare], list[bytes]]:
    proposal, shares = propose(REAL)
    # Not by `sign_seal`, which is tried with a toy key below: it would verify the drill for each trustee.
    signatures = [sign_act(proposal.election.keys, proposal.election.seal, share) for share in shares]
    sealed = keys.finish_seal(proposal, signatures)
    return sealed, shares, [encrypt(sealed, voter) for voter in VOTERS]


def test_real_draft_has_a_real_key_and_keeps_the_minimum() -> None:
    draft = real_draft(MOTION, **SETTINGS)
    assert (draft.mode, draft.parameters, draft.counting.minimum) == ("REAL", "evote-3072", 10)
    with collect_notices() as noticed:
        propose(REAL, VOTERS)
    assert not noticed.sentences
    with refused(errors.ParameterError, "SUM-2"):
        propose(REAL, VOTERS[:9])
    with refused(errors.ParameterError, "MAN-2"):
        real_draft(MOTION, **SETTINGS | {"closes": OPENS})


def test_real_election_takes_no_ballot_until_a_quorum_has_signed_this_proposal() -> None:
    proposal, shares = propose(REAL)
    with refused(errors.VerificationError, "ACT-8"):
        encrypt(proposal, VOTERS[0])
    own, other = (
        [sign_act(one.election.keys, one.election.seal, share) for share in shares]
        for one in (proposal, voted()[0])
    )
    for signatures in ([], own[:1], own[:1] * 2, other):
        with refused(errors.VerificationError, "ACT-8"):
            keys.finish_seal(proposal, signatures)
    with refused(errors.InvalidSignature, "ACT-8"):
        keys.finish_seal(proposal, [own[0], own[1].replace(signature=own[0].signature)])


def test_trustees_refuse_an_early_count_and_a_small_box_and_then_count_the_whole_box() -> None:
    sealed, shares, ballots = voted()
    sums, usage = tally.add_ballots(sealed.election, ballots), tally.MemoryUsageLog()
    with refused(errors.StateError, "SHR-5"):
        tally.decrypt_sums(sums, shares[0], usage, CLOSES - 1)
    for no_time in (None, float("nan"), OPENS * 1000):
        with refused(errors.ParameterError, "SHR-5"):
            tally.decrypt_sums(sums, shares[0], usage, no_time)
    for size in (1, 9):
        with refused(errors.StateError, "SHR-5"):
            tally.decrypt_sums(tally.add_ballots(sealed.election, ballots[:size]), shares[0], usage, CLOSES)
    result = tally.open_sums(sums, [tally.decrypt_sums(sums, share, usage, CLOSES) for share in shares])
    verify.verify_tally(sealed.election, ballots, result)
    assert result.votes == {"meeting.budget": {"yes": 10, "no": 0}}


def test_trustee_signs_only_a_proposal_whose_drill_is_valid_and_whose_key_is_theirs() -> None:
    draft = REAL.replace(mode="TEST", parameters="toy-512")
    deal = keys.deal_keys(draft)
    drill, shares = keys.run_drill(deal), [deal.shares[name] for name in QUORUM]
    proposal = keys.propose_seal(draft, deal.record, drill, VOTERS)
    sealed = keys.finish_seal(proposal, [keys.sign_seal(proposal.election, drill, share) for share in shares])
    assert sealed.election.seal.signers == QUORUM
    false = drill.replace(roots=drill.roots[::-1])
    with refused(errors.VerificationError, "ACT-1"):
        keys.sign_seal(proposal.election, false, shares[0])
    with refused(errors.InvalidProof, "DRL-4"):
        keys.sign_seal(keys.propose_seal(draft, deal.record, false, VOTERS).election, false, shares[0])
    with refused(errors.StateError, "KEY-8"):
        keys.sign_seal(proposal.election, drill, propose(draft)[1][0])


def test_seal_of_a_distributed_key_is_neither_proposed_nor_signed_without_its_attestation() -> None:
    draft, made = REAL.replace(mode="TEST", parameters="toy-512"), made_in_a_circle(small_bureau())
    (record, shares, drill), circle = made.keyed, made.finished.circle
    with refused(errors.VerificationError, "DKG-9"):
        keys.propose_seal(draft, record, drill, VOTERS)
    proposal = keys.propose_seal(draft, record, drill, VOTERS, circle)
    with refused(errors.VerificationError, "DKG-9"):
        keys.sign_seal(proposal.election, drill, shares["noel"])
    assert keys.sign_seal(proposal.election, drill, shares["noel"], circle).trustee == "noel"


@pytest.mark.parametrize(
    ("changes", "notices"),
    [({}, 0), ({"parameters": "evote-2048"}, 1), ({"parameters": "evote-2048", "mode": "REAL"}, 0)],
)
def test_toy_draft_with_a_real_key_issues_a_notice_while_it_is_a_test(changes, notices) -> None:
    with collect_notices() as noticed:
        propose(toy_draft(MOTION).replace(policy=small_bureau(), **changes))
    assert len(noticed.sentences) == notices
