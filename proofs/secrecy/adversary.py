# SPDX-License-Identifier: GPL-3.0-or-later
"""A scripted adversary. It learns nothing, but uses those freedoms of the game that make the simulation hard."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from random import Random
from typing import Final, NamedTuple

from evote import Choice
from evote._core.crypto.big_integer_arithmetic import mpz, power
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.crypto.signing import SigningKey
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.explicit_rule_defaults import complete_draft
from evote._core.proofs.ballot_validity import SelectionWitness, encrypt_selection, prove_selection
from evote._core.protocol.drill_verification import drill_contexts, drill_seed
from evote._core.protocol.manifest_and_seal_building import (
    UNSPECIFIED_SOFTWARE,
    ServiceKeys,
    commit_to_roll,
    make_manifest,
    make_seal,
)
from evote._core.record.ballot import Ballot
from evote._core.record.keys import DrillContribution, KeyRecord
from evote._core.record.roll import Roll
from evote._core.record.sealed_election_data import PublicElection
from evote.manifest import toy_draft

from .game import BallotRequest, Box, Coalition, KeyView

FOREIGN_BALLOTS: Final = 2  # in each contest


class Target(NamedTuple):
    """A contest, and the two answers that the adversary wants to tell apart."""

    contest: AnyContest
    answers: tuple[Choice, Choice]


@dataclass(frozen=True)
class ScriptedAdversary:
    """Lets one voter exchange answers with others of the same total weight, and adds ballots of its own.

    Attributes:
        targets: Chooses the contests, after seeing the key.
        weight: That of the one voter, whose ballot comes first in each contest. The others have the weight 1.
        twist: An element of small order modulo n^2, by which it multiplies its own ciphertexts. SEL-4 allows that, so
            their roots need not be powers of h.
        drills: How many it asks for.
        balanced: If false, the others do not change their answer, so that the result shows beta.
    """

    coalition: Coalition
    targets: Callable[[KeyRecord], Sequence[Target]]
    weight: int = 1
    twist: int = -1
    drills: int = 1
    balanced: bool = True

    def request_drills(self, record: KeyRecord) -> list[list[DrillContribution]]:
        """Move 2. Choose contributions by the values that they give, so the oracle must answer before any drill."""
        digest = record.digest()
        coins = Random(digest)
        tried = [
            [
                DrillContribution.make(keys=digest, group=g, member=i, value=coins.randbytes(32))
                for g, i in sorted(record.positions)
            ]
            for _ in range(self.drills + 1)
        ]
        tried.sort(key=lambda given: drill_contexts(record, drill_seed(record, given))[0].value)
        return tried[: self.drills]

    def fill_box(self, view: KeyView, vote: Callable[[BallotRequest], Ballot]) -> Box:
        """Moves 3 and 4. Mix honest and foreign ballots, and see an honest ballot for a seal that is never counted."""
        targets, coins = self.targets(view.record), Random(view.record.digest())
        election, decoy = self._seal(view, targets, coins), self._seal(view, targets, coins)
        units = {unit.contest: unit.id for unit in election.manifest.counting.units}
        ballots = []
        for contest, (left, right) in targets:
            request = BallotRequest(election, contest.id, units[contest.id], 1, (left, right))
            ballots.append(vote(replace(request, weight=self.weight)))
            ballots += self._foreign_ballots(request, vote(replace(request, election=decoy)))
            exchanged = replace(request, answers=(right, left if self.balanced else right))
            ballots += [vote(exchanged) for _ in range(self.weight)]
        return Box(election, ballots)

    def _foreign_ballots(self, request: BallotRequest, last: Ballot) -> list[Ballot]:
        """Derive each ballot from the one before, and discard about half.

        A new challenge thus changes all later ballots, and may remove its own: lemma 1 must fork at each, and retry.
        """
        kept: list[Ballot] = []
        while len(kept) < FOREIGN_BALLOTS:
            last = self._foreign_ballot(request, Random(last.digest()))
            if last.digest()[0] % 2:
                kept.append(last)
        return kept

    def _foreign_ballot(self, request: BallotRequest, coins: Random) -> Ballot:
        """Encrypt one of the two answers with the library's prover, and with nonces that the reduction never sees."""
        key, plan = request.election.key, request.election.plan(request.contest)

        def draw(bits: int) -> mpz:
            return mpz(coins.getrandbits(bits))

        def powers(exponent: mpz) -> mpz:
            return power(key.base, exponent, key.square)

        picks = plan.picks(coins.choice(request.answers).answers_to(plan.contest))
        witness = SelectionWitness(
            picks, tuple(draw(key.parameters.nonce_bits) for _ in range(plan.clauses.ciphertexts))
        )
        twisted = (c * self.twist % key.square for c in encrypt_selection(key, plan.clauses, witness, powers))
        statement = request.election.statement(request.contest, request.unit, request.weight, *twisted)
        return Ballot.of(statement, prove_selection(statement, witness, powers, draw), plan.version)

    def _seal(self, view: KeyView, targets: Sequence[Target], coins: Random) -> PublicElection:
        """Seal as `propose_seal` does, but with seeded salt and service keys, so that a run can be replayed."""
        draft = toy_draft(*(target.contest for target in targets))
        draft = draft.replace(policy=self.coalition.policy, parameters=view.record.parameters)
        voters = {"first": self.weight} | {f"other-{i}": 1 for i in range(self.weight + FOREIGN_BALLOTS + 5)}
        planned, roll = commit_to_roll(draft, Roll.of(draft, voters), coins.randbytes(32))
        manifest = make_manifest(complete_draft(planned), roll, UNSPECIFIED_SOFTWARE)
        signers = [
            NoteSigner(draft.origin + suffix, SigningKey.from_seed(coins.randbytes(32)))
            for suffix in ("", "/reference", "/register")
        ]
        digests = {
            "manifest": manifest.digest(),
            "keys": view.record.digest(),
            "drill": view.drills[-1].digest(),
        }
        return PublicElection(make_seal(digests, ServiceKeys(*signers)), manifest, view.record)
