# SPDX-License-Identifier: GPL-3.0-or-later
"""Recomputing the encrypted sums, verifying their decryption shares and results, and adding the results into votes.

Spec: SUM, SHR, RES, OPN-4
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32, u64
from evote._core.crypto.signing import verify_signature
from evote._core.manifest.ballot_encoding_plan import BallotPlan, QuestionCount
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.counting_plan import Unit
from evote._core.manifest.plan_builder import Label
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.small_unit_merging import merge_small_units
from evote._core.proofs.decrypted_sum_verification import OpeningStatement, verify_opening
from evote._core.proofs.decryption import (
    DecryptionContext,
    DecryptionItem,
    Position,
    find_invalid_decryptions,
    tally_context,
)
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.protocol.encrypted_unit_totals import UnitTally
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, Opening
from evote._core.record.tally import DecryptionShare, Result, Sum
from evote.errors import (
    REFUSALS,
    InvalidProof,
    ParameterError,
    StateError,
    TallyMismatch,
    VerificationError,
    concerning,
)


@dataclass(frozen=True, slots=True)
class ClosingPoint:
    """The state of the public log just after voting was closed: its size, Merkle root and number of amendments."""

    size: int
    root: bytes
    amendments: int


class _Markable:
    """Holds the mark of `mark_verified`. It is no dataclass field, so copying, pickling and `replace` drop it."""

    __slots__ = ("_mark",)


@dataclass(frozen=True, slots=True)
class VerifiedClosing(_Markable):
    """An election record verified up to the close of voting, with the encrypted sums of ballots to be decrypted.

    Take it from `verify_closing` in this process. One that was built, copied, changed or unpickled no longer counts as
    verified, because its sums could be a single voter's ballot: see `decrypt_sums`.

    Attributes:
        election: The election.
        point: The closing checkpoint.
        opening: The opening act.
        closing: The closing act.
        sums: Every sum that the sealed plan opens, by name of the group of units.
        paper: The committee's paper count and its corrections, if any; the last one counts.
    """

    election: PublicElection
    point: ClosingPoint
    opening: Opening
    closing: Closing
    sums: dict[str, Sum]
    paper: tuple[PaperAct, ...] = ()

    @property
    def root(self) -> bytes:
        """The log's Merkle root at the close of voting, which everybody compares before decrypting."""
        return self.point.root

    @property
    def fingerprint(self) -> str:
        """The ballot box's fingerprint, which trustees send each other before decrypting: 64 hex digits (RMT-11)."""
        return box_fingerprint(self.election.id, self.closing.ballots)


def _contents_digest(closing: VerifiedClosing) -> bytes:
    """Hash everything in a closing that decides what a trustee decrypts, and when."""
    election = closing.election
    point = closing.point
    acts = (*election.amendments, closing.opening, closing.closing, *closing.paper)
    items = [election.id, u64(point.size), point.root, u32(point.amendments), *(act.digest() for act in acts)]
    for name, total in closing.sums.items():
        items += (name.encode(), total.digest())
    return framed_digest("evote/v1/verified-closing", items)


def mark_verified(closing: VerifiedClosing) -> VerifiedClosing:
    """Mark a closing whose sums this process has just recomputed from a verified record, and return it."""
    object.__setattr__(closing, "_mark", _contents_digest(closing))
    return closing


def is_marked(closing: VerifiedClosing) -> bool:
    """Tell whether `verify_closing` returned this very object, and it has not been changed since."""
    mark = getattr(closing, "_mark", None)
    return mark is not None and mark == _contents_digest(closing)


def verify_paper_counted(election: PublicElection, acts: tuple[PaperAct, ...]) -> None:
    """Refuse to count electronic ballots first: whoever counts paper would know how many votes they need (PAP-3)."""
    if election.manifest.paper and not acts:
        raise StateError(
            "The paper count must be entered and signed before the electronic ballots are counted.",
            check="PAP-3",
        )


def opened_groups(
    manifest: Manifest, contest: str, tallies: Mapping[str, UnitTally]
) -> tuple[tuple[Unit, ...], ...]:
    """Return the groups of a contest's counting units whose sums are decrypted; none if it has too few ballots.

    Spec: SUM-2, WGT-6
    """
    found = {unit.id: tallies[unit.id] for unit in manifest.units_of(contest)}
    # WGT-6. Where weights are sealed, a rare weight makes a group too small as well.
    if manifest.seals_weights:
        return merge_small_units(manifest, contest, {unit: tally.weights for unit, tally in found.items()})
    return merge_small_units(manifest, contest, {unit: tally.ballots for unit, tally in found.items()})


def expected_sums(
    election: PublicElection, closing: ClosingPoint, tallies: Mapping[str, UnitTally]
) -> dict[str, Sum]:
    """Return the encrypted sums of verified ballots that the sealed counting plan allows to be decrypted, by name.

    Spec: SUM-1, SUM-2
    """
    key = election.key
    sums = {}
    for contest in election.manifest.contests:
        for group in opened_groups(election.manifest, contest.id, tallies):
            plan = election.plan(contest.id)
            whole = UnitTally()
            for unit in group:
                whole.add(tallies[unit.id], key.square)
            for name, planned in plan.sums_of(group[0].id).items():
                sums[name] = Sum.make(
                    version=plan.version,
                    election=election.id,
                    closing_size=closing.size,
                    closing_root=closing.root,
                    contest=contest.id,
                    unit=name,
                    units=tuple(unit.id for unit in group),
                    ballots=whole.ballots,
                    weight=whole.weight,
                    ciphertext=key.ciphertext_bytes(whole.encrypted(planned.form, key.square)),
                )
    return sums


def sum_context(election: PublicElection, total: Sum) -> DecryptionContext:
    """Return the context that binds decryption proofs to one encrypted sum of ballots (FS-4)."""
    key = election.key
    ciphertext = key.read_ciphertext(total.ciphertext)
    return tally_context(key, election.id, total.closing_size, total.closing_root, total.unit, ciphertext)


def needs_opening(total: Sum) -> bool:
    """Tell whether an encrypted sum holds any ballot, and so needs the trustees to decrypt it.

    A sum without ballots is known to have the plaintext 0 and the nonce 1.
    """
    return total.ballots > 0


def share_item(election: PublicElection, total: Sum, posted: DecryptionShare) -> DecryptionItem:
    """Check an untrusted decryption share except for its proof, and return the statement and proof to verify.

    Raises:
        VerificationError: SHR-1 another election, closing or sum; SHR-2 an unknown trustee.
        InvalidSignature: The trustee's signature does not verify (SHR-3).
        EncodingError: A number has the wrong width (PAR-3).

    Spec: SHR-1 to SHR-3
    """
    name = posted.trustee
    # SHR-1. Made for this election, closing and sum.
    made_for = (posted.election, posted.closing_size, posted.closing_root, posted.unit, posted.version)
    if made_for != (election.id, total.closing_size, total.closing_root, total.unit, total.version):
        raise VerificationError("The share was made for another sum.", check="SHR-1", subject=name)
    # SHR-2. By a trustee of the committee.
    try:
        position, trustee = election.keys.trustee(name)
    except ParameterError:
        raise VerificationError("The share is not from a trustee.", check="SHR-2", subject=name) from None
    # SHR-3. Signed by that trustee.
    verify_signature(trustee.key, posted.signed_bytes(), posted.signature, check="SHR-3", subject=name)
    # SHR-1. The statement comes from the recomputed sum and the keys, never from the share.
    return posted.proven.item(election.keys, position, sum_context(election, total))


def find_invalid_shares(
    election: PublicElection, sums: Mapping[str, Sum], posted: Iterable[DecryptionShare]
) -> dict[tuple[str, str], VerificationError]:
    """Verify untrusted decryption shares, and return (counting unit, trustee) -> error for the invalid ones.

    Spec: SHR-1 to SHR-4, DEC-5
    """
    invalid: dict[tuple[str, str], VerificationError] = {}
    names: list[tuple[str, str]] = []
    items: list[DecryptionItem] = []
    for share in posted:
        name = (share.unit, share.trustee)
        try:
            # SHR-1. There are no shares for other sums, nor for empty ones.
            if share.unit not in sums or not needs_opening(sums[share.unit]):
                raise VerificationError("The share is for a sum that is not to be opened.", check="SHR-1")
            items.append(share_item(election, sums[share.unit], share))
            names.append(name)
        except VerificationError as error:
            invalid[name] = error
        except REFUSALS as error:
            invalid[name] = VerificationError(error.phrase, check=error.check or "SHR-1")
    # DEC-1 to DEC-4. The proofs hold; they are tested in one batch (DEC-5).
    unproved = find_invalid_decryptions(items)
    invalid |= {names[index]: error for index, error in unproved.items()}
    # SHR-4. Only valid shares count as duplicates, so an invalid one cannot displace another.
    proved = (
        (name, statement.position)
        for index, (name, (statement, _)) in enumerate(zip(names, items, strict=True))
        if index not in unproved
    )
    invalid |= _repeated_positions(proved)
    for (unit, trustee), failure in invalid.items():
        failure.subject = f"{unit}/{trustee}"
    return invalid


def _repeated_positions(
    shares: Iterable[tuple[tuple[str, str], Position]],
) -> dict[tuple[str, str], VerificationError]:
    """Return (counting unit, trustee) -> error for each share whose position an earlier share of that sum has taken.

    A delegate and their substitutes hold the same key share.

    Spec: SHR-4
    """
    repeated: dict[tuple[str, str], VerificationError] = {}
    taken: dict[tuple[str, int, int], str] = {}
    for (unit, trustee), position in shares:
        place = (unit, position.group, position.member)
        if place in taken:
            repeated[unit, trustee] = VerificationError(
                "{trustee} and {other} hold the same share: it counts once.",
                trustee=trustee,
                other=taken[place],
                check="SHR-4",
            )
        taken.setdefault(place, trustee)
    return repeated


def verify_quorum(election: PublicElection, total: Sum, shares: Iterable[DecryptionShare]) -> None:
    """Raise `VerificationError` unless a quorum of trustees gave valid decryption shares of a sum (RES-3).

    A sum without ballots needs none.
    """
    trustees = [share.trustee for share in shares if share.unit == total.unit]
    if needs_opening(total) and election.keys.still_needed(trustees):
        raise VerificationError("The valid shares of this sum do not make a lawful quorum.", check="RES-3")


def opening_statement(election: PublicElection, total: Sum) -> OpeningStatement:
    """Return the public inputs against which the decryption of an encrypted sum of ballots is verified."""
    plan = election.plan(total.contest)
    planned = plan.sums_of(total.units[0]).get(total.unit)
    # RES-1. The plan has a sum of this name.
    if planned is None:
        raise TallyMismatch("The result is for another sum.", check="RES-1", subject=total.unit)
    # OPN-4. Only in a contest of lists do one sum's counters add up to the weight. For questions, `verify_counters`
    # checks all sums of the group together.
    weight = total.weight if isinstance(plan.contest, Contest) else None
    return OpeningStatement(
        key=election.key,
        ciphertext=election.key.read_ciphertext(total.ciphertext),
        options=len(planned.labels),
        digit_bits=plan.clauses.digit_bits,
        weight=weight,
    )


def verify_result(election: PublicElection, total: Sum, result: Result) -> None:
    """Verify an untrusted published result, its decryption and vote counts, against the encrypted sum of ballots.

    Raises:
        TallyMismatch: Another sum (RES-1), or counts other than the opening's (RES-2).
        InvalidProof: OPN-1 to OPN-4.

    Spec: RES-1, RES-2, OPN
    """
    # RES-1. The result is for this sum.
    made_for = (result.election, result.contest, result.unit, result.version)
    if made_for != (election.id, total.contest, total.unit, total.version):
        raise TallyMismatch("The result is for another sum.", check="RES-1", subject=total.unit)
    key = election.key
    # OPN-1 to OPN-4. Its plaintext and nonce open the recomputed ciphertext.
    with concerning(total.unit, InvalidProof):
        statement = opening_statement(election, total)
        counts = verify_opening(statement, key.read_number(result.value), key.read_number(result.nonce))
    # RES-2. The stated counts are the digits of that plaintext.
    if counts != result.counts:
        raise TallyMismatch("The counts do not match the opening.", check="RES-2", subject=total.unit)


@dataclass(frozen=True, slots=True)
class ContestCount:
    """A contest's vote counts over all its counting units; all 0 if it is `withheld` for having too few ballots.

    `registered` is the roll's weight. `ballots` is the number of ballots counted, which a quorum of people needs.
    After `add_paper`, `questions` and `ballots` are totals, and `electronic` has the former `questions`.
    """

    contest: AnyContest
    questions: tuple[QuestionCount, ...]
    registered: int
    withheld: bool
    ballots: int | None = None
    electronic: tuple[QuestionCount, ...] = ()


def opened_group_sums(
    election: PublicElection, sums: Mapping[str, Sum], results: Mapping[str, Result]
) -> list[Sum]:
    """Return the first encrypted sum of each group of counting units whose sums have all been decrypted."""
    opened = []
    for total in sums.values():
        # SUM-1. A group's first sum is named after its first unit.
        if total.unit != total.units[0]:
            continue
        planned = election.plan(total.contest).sums_of(total.unit)
        if planned.keys() <= results.keys():
            opened.append(total)
    return opened


def _count_questions(
    plan: BallotPlan, groups: Iterable[Sum], results: Mapping[str, Result]
) -> tuple[QuestionCount, ...]:
    """Add up the decrypted counters of these groups of counting units, and decode them into each question's votes."""
    counters: Counter[Label] = Counter()
    weight = 0
    for group in groups:
        weight += group.weight
        for name, planned in plan.sums_of(group.unit).items():
            for label, number in zip(planned.labels, results[name].counts, strict=True):
                counters[label] += number
    return plan.count(counters, weight)


def verify_counters(election: PublicElection, group: Sum, results: Mapping[str, Result]) -> None:
    """Check that valid ballots could have produced the decrypted counters of a group of counting units.

    All of the group's sums are checked together. Raises `InvalidProof` otherwise (OPN-4).
    """
    plan = election.plan(group.contest)
    counts = zip(_count_questions(plan, [group], results), plan.contest.questions, strict=True)
    # OPN-4. The counters are digits in base 2^digit_bits. With a total weight of that base or more, one counter could
    # have carried into the next.
    may_have_carried = group.weight >> plan.clauses.digit_bits != 0
    if may_have_carried or not all(count.adds_up(question) for count, question in counts):
        raise InvalidProof(
            "The counters do not add up to the weight of the ballots.", check="OPN-4", subject=group.unit
        )


def count_contests(
    election: PublicElection, sums: Mapping[str, Sum], results: Mapping[str, Result]
) -> list[ContestCount]:
    """Add up the verified results of the counting units into the vote counts of each contest.

    Spec: RES-4
    """
    manifest = election.manifest
    opened = {total.contest for total in sums.values()}
    groups: dict[str, list[Sum]] = {contest.id: [] for contest in manifest.contests}
    for group in opened_group_sums(election, sums, results):
        groups[group.contest].append(group)
    return [
        ContestCount(
            contest=contest,
            questions=_count_questions(election.plan(contest.id), groups[contest.id], results),
            registered=manifest.weight_of(contest.id),
            withheld=contest.id not in opened,
            ballots=sum(group.ballots for group in groups[contest.id]),
        )
        for contest in manifest.contests
    ]
