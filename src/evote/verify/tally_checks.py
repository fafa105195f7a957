# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks of the files published after the closing: sums, decryption shares, results, seats, minutes and `end.json`.

These are steps 10 to 15 of verifying.md, in order.

Spec: SUM, SHR, RES, SEA, MIN, END, KEY-12
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from functools import partial

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.protocol.minutes_derivation import MinutesContext, derive_minutes, key_holders
from evote._core.protocol.outcome_derivation import counting_order, derive_outcome
from evote._core.protocol.record_building.acts import file_digests, minutes_digests
from evote._core.protocol.sum_verification import (
    ContestCount,
    count_contests,
    find_invalid_shares,
    opened_group_sums,
    verify_counters,
    verify_quorum,
    verify_result,
)
from evote._core.record import paths
from evote._core.record.key_share import ShareDestruction, verify_statement
from evote._core.record.minutes import KeyHolder, minutes_kind
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Closing, End, FileDigest, MinutesAct
from evote._core.record.tally import AnyOutcome, DecryptionShare, Result, Sum
from evote.errors import TallyMismatch, VerificationError
from evote.storage.election.record_folder import RecordFolder
from evote.verify.file_inventory import file_digest
from evote.verify.report import Step
from evote.verify.signed_acts import verify_bureau_signatures


def audit_sums(folder: RecordFolder, sums: Mapping[str, Sum], step: Step) -> None:
    """Compare the published encrypted sums with those recomputed from the ballots (SUM-3)."""
    published = folder.names_in("sums")
    expected = {paths.sum_path(unit): total for unit, total in sums.items()}
    for name in sorted({*published, *expected}):
        with step.finding(name):
            # SUM-3: there is no other file.
            if name not in expected:
                raise TallyMismatch("The sealed plan has no such sum.", check="SUM-3")
            # SUM-3: each sum has its file, and the whole object is the recomputed one.
            if folder.read(name, Sum) != expected[name]:
                raise TallyMismatch("The sum does not match the ballots.", check="SUM-3")


def audit_shares(
    folder: RecordFolder, election: PublicElection, sums: Mapping[str, Sum], step: Step
) -> tuple[KeyHolder, ...]:
    """Verify all published decryption shares in one batch, and return the trustees whose shares are valid.

    Every sum with ballots needs the shares of a lawful quorum, however it was opened.

    Spec: SHR-1 to SHR-4, RES-3
    """
    # SHR-1: each share is filed under its own sum and trustee.
    shares: list[DecryptionShare] = []
    for name in folder.names_in("shares"):
        with step.finding(name):
            share = folder.read(name, DecryptionShare)
            if paths.share_path(share.unit, share.trustee) != name:
                raise VerificationError("The share is filed under another name.", check="SHR-1")
            shares.append(share)

    # SHR-1 to SHR-4, DEC: it is for a recomputed sum, signed and proved, and alone at its position.
    invalid = find_invalid_shares(election, sums, shares)
    for error in invalid.values():
        step.fail(error)

    # RES-3: the valid shares of each sum come from a quorum.
    valid = [share for share in shares if (share.unit, share.trustee) not in invalid]
    for unit, total in sums.items():
        with step.finding(paths.sum_path(unit)):
            verify_quorum(election, total, valid)
    return key_holders(election, valid)


def audit_results(
    folder: RecordFolder, election: PublicElection, sums: Mapping[str, Sum], step: Step
) -> list[ContestCount]:
    """Verify the proof of every decrypted sum, and return the vote counts of each contest.

    A contest with a missing or refused result is left out, since its counts would lack those votes.

    Spec: RES-1, RES-2, RES-4
    """
    # RES-1, RES-2: each sum has a result, which opens it.
    results = {}
    for unit, total in sums.items():
        name = paths.result_path(unit)
        with step.finding(name):
            result = folder.read(name, Result)
            verify_result(election, total, result)
            results[unit] = result

    # OPN-4: for questions (version 2), it is checked last, over all sums of a group.
    refused = {total.contest for unit, total in sums.items() if unit not in results}
    for group in opened_group_sums(election, sums, results):
        if group.version > 1:
            earlier_findings = len(step.failures)
            with step.finding(paths.result_path(group.unit)):
                verify_counters(election, group, results)
            if len(step.failures) > earlier_findings:
                refused.add(group.contest)

    # RES-1: there is no other result.
    expected = {paths.result_path(unit) for unit in sums}
    for name in set(folder.names_in("results")) - expected:
        with step.finding(name):
            raise TallyMismatch("The result is for a sum that is not to be opened.", check="RES-1")

    # RES-4: a contest's counts are the totals of its groups.
    counts = count_contests(election, sums, results)
    return [counted for counted in counts if counted.contest.id not in refused]


def read_ties(folder: RecordFolder, contest: AnyContest) -> dict[str, Drawing]:
    """Return the untrusted drawings of lots that broke a contest's ties, by the name of the question concerned."""
    lots_paths = {name: paths.lots_path(name) for name in contest.by_name}
    return {name: folder.read(path, Drawing) for name, path in lots_paths.items() if folder.has(path)}


def audit_outcomes(
    folder: RecordFolder,
    election: PublicElection,
    counts: Sequence[ContestCount],
    course: MinutesContext | None,
    step: Step,
) -> tuple[dict[str, AnyOutcome], tuple[Drawing, ...]]:
    """Recompute seats and minutes and compare them with the record; return the outcomes and tie-breaking lots.

    Without `course`, the minutes are only read.

    Spec: SEA-9, SEA-12, MIN-1
    """
    ties: dict[str, Drawing] = {}
    outcomes: dict[str, AnyOutcome] = {}
    # SEA-19: `counting_order` reads `outcomes` as it fills, since substitutes depend on the full members.
    for counted in counting_order(counts, outcomes):
        contest = counted.contest

        # SEA-9: the seats follow from the counts, and from the lots that broke any tie.
        seats = None
        with step.finding(paths.seats_path(contest.id)):
            drawings = read_ties(folder, contest)
            seats = derive_outcome(election, counted, drawings, outcomes)
            outcomes[contest.id] = seats
            ties |= drawings
            if folder.read(paths.seats_path(contest.id), type(seats)) != seats:
                raise TallyMismatch("The seats do not match the counts.", check="SEA-9")

        # MIN-1: the minutes follow from the derived seats, never from the published ones.
        with step.finding(paths.minutes_path(contest.id)):
            minutes = folder.read(paths.minutes_path(contest.id), minutes_kind(contest))
            if seats is None or course is None:  # an earlier finding stands
                continue
            if minutes != derive_minutes(election, contest, course, seats):
                raise TallyMismatch("The minutes do not match the record.", check="MIN-1")

    # The digest that was read aloud for several drawings has them in the order of the contests (LOT-8).
    return outcomes, tuple(ties[name] for name in election.manifest.questions if name in ties)


def verify_minutes_act(
    folder: RecordFolder, election: PublicElection, closing: Closing, act: MinutesAct, *, signed: bool = True
) -> None:
    """Check that the untrusted signed act `minutes.json` adopts this record's minutes and is not dated before closing.

    `signed` is False for a proposal.

    Spec: MIN-2, ACT-8
    """
    # MIN-2: the act belongs to this election, and is not older than the closing.
    if act.election != election.id or act.time < closing.time:
        raise VerificationError(
            "The act adopting the minutes is from another election, or is older than the closing.",
            check="MIN-2",
        )
    # MIN-2: its digests are those of the files.
    if act.minutes != minutes_digests(election, partial(file_digest, folder)):
        raise TallyMismatch("The minutes that the act adopts differ from those in the record.", check="MIN-2")
    # ACT-8: a quorum of the bureau signed it.
    if signed:
        verify_bureau_signatures(election, act)


def committed_files(folder: RecordFolder) -> tuple[FileDigest, ...]:
    """Return path and digest of every file that `end.json` commits to: all but itself and the log.

    Spec: END-2
    """
    return file_digests(folder.files(), partial(file_digest, folder))


def audit_end(folder: RecordFolder, election: PublicElection, step: Step) -> None:
    """Check that `end.json` lists every file of the record with its digest, apart from itself and the log.

    Spec: END-2
    """
    with step.finding(paths.END):
        end = folder.read(paths.END, End)
        # END-2: it belongs to this election.
        if end.election != election.id:
            raise VerificationError("The record's end belongs to another election.", check="END-2")
        # END-2: it lists exactly the files in the folder.
        found = committed_files(folder)
        if end.files != found:
            unlisted = {file.path for file in found} - {file.path for file in end.files}
            raise VerificationError(
                "The files listed at the record's end do not match its contents.",
                check="END-2",
                subject=min(unlisted, default=""),
            )


def audit_destructions(folder: RecordFolder, election: PublicElection, step: Step) -> tuple[str, ...]:
    """Verify the published statements of key share destruction; return the names of the trustees with a valid one.

    Spec: KEY-12
    """
    names = []
    for name in folder.names_in(paths.DESTROYED):
        with step.finding(name):
            statement = folder.read(name, ShareDestruction)
            verify_statement(election.keys, election.id, statement, check="KEY-12")
            if paths.destruction_path(statement.trustee) != name:
                raise VerificationError("The statement is filed under another name.", check="KEY-12")
            _, trustee = election.keys.trustee(statement.trustee)
            names.append(trustee.name)
    return tuple(names)
