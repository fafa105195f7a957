# SPDX-License-Identifier: GPL-3.0-or-later
"""A tally from ballots alone: their encrypted sums, the decrypted result, and its verification.

Spec: SUM, SHR, RES
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from types import MappingProxyType

from evote._core.crypto.merkle import leaf_hash, root_of
from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.questions import Question
from evote._core.protocol.ballot_verification import BallotAuditor, find_duplicates, invalid_ballot
from evote._core.protocol.encrypted_unit_totals import verify_ballots_fit_roll
from evote._core.protocol.sum_verification import (
    ClosingPoint,
    ContestCount,
    count_contests,
    expected_sums,
    find_invalid_shares,
    opened_group_sums,
    verify_counters,
    verify_quorum,
    verify_result,
)
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.sealed_election_data import PublicElection, verify_usable
from evote._core.record.tally import DecryptionShare, Result, Sum
from evote.errors import TallyMismatch, verify_type


@dataclass(frozen=True, init=False, repr=False, eq=False)
class VerifiedSums:
    """The encrypted sums of verified ballots, as `add_ballots` returns them.

    There is no way to make one from a ciphertext, so a key share never decrypts a value chosen by an attacker.

    Attributes:
        election: The ballots' election.
        point: The number of ballots, and the root that identifies them.
        sums: Every sum that the sealed plan opens, by name; read-only.
    """

    election: PublicElection
    point: ClosingPoint
    sums: Mapping[str, Sum]

    def __init__(self, election: PublicElection, ballots: Iterable[bytes]) -> None:
        """Verify the ballots, and add them homomorphically into encrypted sums, as `add_ballots` describes."""
        auditor = BallotAuditor(election)
        leaves = []
        # BAL-1 to BAL-3, SEL. Every ballot is valid: none is left out.
        for index, data in enumerate(ballots):
            verify_type("ballots", data, bytes)
            auditor.add(index, data)
            leaves.append(leaf_hash(Entry.of(Kind.BALLOT, data).to_bytes()))
        auditor.finish()
        # BAL-4. No two are alike.
        copies = find_duplicates(lambda: [bytes(auditor.squares)])
        findings = [*auditor.findings, *copies]
        if findings:
            # Findings are not in the order of the ballots: proofs are verified in batches, and copies are found last.
            first = min(findings, key=lambda finding: finding.index)
            error = invalid_ballot(first)
            error.subject = str(first.index)
            raise error
        # ACT-4. There is no closing to compare with, so the ballots must fit the roll.
        verify_ballots_fit_roll(election.manifest, auditor.tallies)
        # The root is computed here, never given: with a false one, other ballots would pass the usage log. It cannot
        # be the root of an election's log, which starts with the seal. Sorting makes the order irrelevant.
        point = ClosingPoint(len(leaves), root_of(sorted(leaves)), len(election.amendments))
        # SUM-1, SUM-2. Only the sums that the sealed plan opens.
        sums = MappingProxyType(expected_sums(election, point, auditor.tallies))
        vars(self).update(election=election, point=point, sums=sums)

    @property
    def root(self) -> bytes:
        """The digest of the ballots, which all trustees compare with the published ones before they decrypt."""
        return self.point.root


@dataclass(frozen=True, slots=True)
class TallyResult:
    """The decrypted counts, and the evidence from which `verify_tally` recomputes them.

    Attributes:
        counts: The votes of each contest, in the manifest's order.
        openings: For each sum, by name, its plaintext and the nonce that proves it.
        shares: The trustees' proved decryption shares.
    """

    counts: tuple[ContestCount, ...]
    openings: Mapping[str, Result] = field(repr=False)
    shares: tuple[DecryptionShare, ...] = field(repr=False)

    def __post_init__(self) -> None:
        verify_type("counts", self.counts, tuple)  # a list would compare as a wrong result
        verify_type("shares", self.shares, tuple)

    @classmethod
    def of(
        cls,
        election: PublicElection,
        sums: Mapping[str, Sum],
        openings: Mapping[str, Result],
        shares: Sequence[DecryptionShare],
    ) -> TallyResult:
        """Build the tally's result by adding up the verified decryptions of all encrypted sums.

        Raises `InvalidProof` if no valid ballots could have produced them (OPN-4).
        """
        verify_usable(election)
        for group in opened_group_sums(election, sums, openings):
            verify_counters(election, group, openings)
        return cls(tuple(count_contests(election, sums, openings)), openings, tuple(shares))

    @property
    def votes(self) -> dict[str, dict[str, int]]:
        """The decrypted vote counts, as question name -> option id -> votes.

        A contest with too few ballots to be decrypted is left out (SUM-2). So are rankings and judgments: see `tables`.
        """
        return {
            name: dict(zip(question.ids, count.votes, strict=True))
            for name, question, count in self._decrypted()
            if not question.preferential
        }

    @property
    def tables(self) -> dict[str, dict[str, dict[str, int]]]:
        """Decrypted rankings and judgments, as question name -> option id -> lower option's id, or grade -> votes."""
        return {
            name: {
                option: dict(zip(question.scale or question.ids, row, strict=True))
                for option, row in zip(question.ids, count.table, strict=True)
            }
            for name, question, count in self._decrypted()
            if question.preferential
        }

    def _decrypted(self) -> Iterator[tuple[str, Question, QuestionCount]]:
        for counted in self.counts:
            if not counted.withheld:
                yield from zip(
                    counted.contest.by_name, counted.contest.questions, counted.questions, strict=True
                )


def verify_shares(
    election: PublicElection, sums: Mapping[str, Sum], shares: Sequence[DecryptionShare]
) -> None:
    """Raise the `VerificationError` of the first invalid decryption share; its `subject` is "sum/trustee"."""
    for error in find_invalid_shares(election, sums, shares).values():
        raise error


def verify_tally(election: PublicElection, ballots: Iterable[bytes], result: TallyResult) -> None:
    """Check that an untrusted result is the tally of exactly these ballots, decrypted by a quorum of trustees.

    The election's seal, manifest and key are verified too. It says nothing of who cast the ballots;
    `verify_record` checks a whole election.

    Raises:
        InvalidBallot: As in `add_ballots`.
        VerificationError: A decryption share (SHR, DEC), the quorum (RES-3), an opening (RES-1, OPN) or a count
            (RES-2) is wrong; or the election is invalid, as `PublicElection` describes.
    """
    verify_type("result", result, TallyResult)
    # SUM-1, SUM-2. The sums are recomputed from the ballots, never taken from the result.
    sums = VerifiedSums(election, ballots).sums
    # SHR-1 to SHR-4, DEC. Every decryption share is valid.
    verify_shares(election, sums, result.shares)
    # RES-1. One opening for each sum, and no other.
    if result.openings.keys() != sums.keys():
        raise TallyMismatch("The result is for another sum.", check="RES-1")
    for name, total in sums.items():
        # RES-3. A quorum opened the sum.
        verify_quorum(election, total, result.shares)
        # RES-1, RES-2, OPN. The opening is right.
        verify_result(election, total, result.openings[name])
    # OPN-4, RES-4. The counters of each group fit together, and add up to the contests' counts.
    recomputed = TallyResult.of(election, sums, result.openings, result.shares)
    # RES-2. Those are the stated counts.
    if result.counts != recomputed.counts:
        raise TallyMismatch("The counts do not match the opening.", check="RES-2")


def add_ballots(election: PublicElection, ballots: Iterable[bytes]) -> VerifiedSums:
    """Verify ballots in batches, and add them homomorphically into the encrypted sums that may be decrypted.

    Counting units with fewer ballots than the plan's minimum are merged; a contest with too few gets no sum.

    Args:
        ballots: The untrusted bytes of all ballots, of all contests, in any order. They are read once.

    Raises:
        InvalidBallot: A ballot is invalid (BAL, SEL) or a copy (BAL-4); `subject` is its index, from 0.
        TallyMismatch: There are more ballots than voters on the roll (ACT-4).
        VerificationError: The election is invalid, as `PublicElection` describes.
    """
    return VerifiedSums(election, ballots)
