# SPDX-License-Identifier: GPL-3.0-or-later
"""The notes of a verification report: facts that the reader should know and that are not failures.

Spec: REC-6, LOT-8, QST-13, SEA-22
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from itertools import pairwise
from math import ceil
from typing import Final

from evote._core.manifest.candidate_checks import undeclared_none_of_the_above
from evote._core.manifest.motion_answer_recognition import abstention_options
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.manifest.voter_anonymity_check import FEW, describe_exposed_voters
from evote._core.params import LEGACY_PARAMETERS
from evote._core.record import paths
from evote._core.record.exposed_key import KeyState, exposed_key_notice
from evote._core.record.reseal_and_amendment_incidents import Incident, incidents
from evote._core.record.tally import AnyOutcome, Result
from evote._core.seats.elected_candidates import double_mandates
from evote._core.seats.list_election import describe_seats_not_passed_on
from evote.phrases import Phrase, printable_prose, utc
from evote.verify.lot_drawing_summary import describe_drawings
from evote.verify.options_and_state import AuditState
from evote.verify.report import Report

_COUNTS_NOTHING: Final = ()  # the label of such a counter in a ballot plan (QST-13)
_INCIDENTS: Final = {
    "resealed": Phrase("The seal replaces an earlier one. Reason: {reason}"),
    "reference-key": Phrase("Amendment {amendment}: the ballot reference key was {cause}. Reason: {reason}"),
    "restore": Phrase(
        "Amendment {amendment}: the vote continues from a backup, with a new ballot reference key. Reason: {reason}"
    ),
    "hours": Phrase(
        "Amendment {amendment}: the vote closes at {after} instead of {before}. Reason: {reason}"
    ),
    "cancel": Phrase("Amendment {amendment}: the vote is cancelled. Reason: {reason}"),
    "software": Phrase("Amendment {amendment}: other software. Reason: {reason}"),
    "suspend": Phrase("Amendment {amendment}: suspended {contests}. Reason: {reason}"),
    "resume": Phrase("Amendment {amendment}: resumed {contests}. Reason: {reason}"),
}


def add_notes(report: Report, state: AuditState) -> None:
    """Add notes on test settings, weak ballot secrecy and incidents to a verification report.

    The manifest and keys must be verified.

    Spec: REC-6, LOT-8
    """
    election = state.election
    opening = state.opening
    closing = state.closing
    manifest = election.manifest
    if manifest.mode == "TEST":
        report.note("This is a test election: it binds nobody.")
    if manifest.parameters in LEGACY_PARAMETERS:
        report.note("{parameters} is not recommended beyond 2030.", parameters=manifest.parameters)
    if manifest.sizes.toy:
        report.note("{parameters} protects nothing: for tests only.", parameters=manifest.parameters)
    _note_exposed_key(report, state)
    if any(act is not None and act.early for act in (opening, closing)):
        report.note("The vote was opened or closed before the sealed time (mode TEST).")
    acts = (election.seal, opening, closing, state.minutes, *election.amendments, *state.paper)
    if any(act is not None and not act.signatures for act in acts):
        report.note("Acts of this test election are not signed by the committee (mode TEST).")
    if closing is not None and closing.time > election.timetable.grace_ends:
        minutes = ceil((closing.time - election.timetable.grace_ends) / 60)
        report.note(
            "The vote was closed {delay} after the grace period had ended.",
            delay=Phrase("{number} minute", "{number} minutes", minutes),
        )
    if manifest.issuer is not None:
        report.note(
            "Voters sign their attendance with a voting code. These signatures are not in the record: only the "
            "committee can check them, with the attendance list and the issuer's files."
        )
    if manifest.checking_minutes:
        report.note(
            "This vote has a checking period. The record cannot prove that the trustees waited for its end."
        )
    if state.destroyed and manifest.policy.is_server_held:
        report.note("The server has declared its key destroyed.")
    elif state.destroyed:
        report.note("Declared destroyed: the key shares of {names}.", names=", ".join(state.destroyed))
    report.remarks += map(_describe_incident, incidents(election))
    _note_time_inversions(report, state)
    has_all_ballots = state.ballots is not None  # after a fault, the tallies may lack some
    if state.point is not None and has_all_ballots and not election.cancellation:
        _note_small_contests(report, state)
    if report.stage == "end" and not report.failures:
        _note_stray_strike_outs(report, state)
    _note_small_groups(report, manifest)
    report.remarks += outdated_rule_notes(manifest, state.outcomes)
    for drawings in (manifest.drawings, state.ties):
        report.remarks += describe_drawings(drawings, manifest)


def _note_exposed_key(report: Report, state: AuditState) -> None:
    """Add the notice for an exposed key (KEY-15). A record with a fault never leads to advice to destroy shares."""
    election = state.election
    key_state: KeyState = "in-use" if state.folder.has(paths.OPEN) else "sealed"
    if state.folder.has(paths.END) or election.cancellation or report.abandoned:
        key_state = "finished"
    has_fault = any(finding.check != "END-1" for finding in report.failures)
    if notice := exposed_key_notice(election.keys, election.manifest, key_state, must_keep=has_fault):
        report.note(notice)


def _note_small_groups(report: Report, manifest: Manifest) -> None:
    """Add a note on groups of voters so small that published results could reveal their votes.

    Spec: WGT
    """
    if manifest.counting.minimum < FEW:
        report.note(
            Phrase(
                "A result of {number} ballot may be opened: it can reveal how people voted.",
                "A result of {number} ballots may be opened: it can reveal how people voted.",
                manifest.counting.minimum,
            )
        )
    if few := describe_exposed_voters(manifest):
        report.note(
            "These electors are few. Anyone can see whether they voted, and the result may reveal how: {few}.",
            few=few,
        )
    if not manifest.seals_weights and any(roll.weight > roll.voters for roll in manifest.roll):
        report.note(
            "Some or all voters have a weight above 1, and the seal does not say how many have which "
            "weight: whoever ran the service could tell votes apart by assigning unique weights."
        )


def _note_stray_strike_outs(report: Report, state: AuditState) -> None:
    """Add a note if ballots struck out candidates who do not exist; the results must be verified.

    Spec: QST-13
    """
    election = state.election
    for contest in election.manifest.contests:
        stray = 0
        for unit in election.manifest.units_of(contest.id):
            for name, planned in election.plan(contest.id).sums_of(unit.id).items():
                path = paths.result_path(name)
                if _COUNTS_NOTHING in planned.labels and state.folder.has(path):
                    counters = zip(planned.labels, state.folder.read(path, Result).counts, strict=True)
                    stray += sum(count for label, count in counters if label == _COUNTS_NOTHING)
        if stray:
            report.note(
                "{contest}: ballots struck out names that do not exist ({number} in all). This changes no "
                "result, but only a modified client does it, and it can prove to somebody how one voted.",
                contest=contest.id,
                number=stray,
            )


def _note_time_inversions(report: Report, state: AuditState) -> None:
    """Note amendments and closings whose times contradict their order in the log (ACT-12)."""
    times = [amendment.time for amendment in state.election.amendments]
    if state.point is not None and state.closing is not None:
        times.insert(state.point.amendments, state.closing.time)
    for stated, following in pairwise(times):
        if stated > following:
            report.note(
                "An act dated {stated} is logged before one dated {following}: a clock was wrong, or a "
                "closing waited for its signatures.",
                stated=utc(stated),
                following=utc(following),
            )


def _describe_incident(incident: Incident) -> Phrase:
    return _INCIDENTS["restore" if incident.is_restore else incident.what].filled(
        amendment=incident.number,
        reason=printable_prose(incident.reason),
        contests=", ".join(incident.contests),
        cause=Phrase("stolen") if incident.cause == "stolen" else Phrase("lost"),
        before=utc(incident.hours_before.closes) if incident.hours_before else "",
        after=utc(incident.hours_after.closes) if incident.hours_after else "",
    )


def _note_small_contests(report: Report, state: AuditState) -> None:
    """Add a note to the report on each contest with fewer ballots than the sealed minimum for ballot secrecy."""
    manifest = state.election.manifest
    for contest in manifest.contests:
        ballots = sum(state.tallies[unit.id].ballots for unit in manifest.units_of(contest.id))
        if 0 < ballots < manifest.counting.minimum:
            in_words = Phrase("{number} ballot", "{number} ballots", ballots)
            if manifest.paper:
                in_words = Phrase("{number} electronic ballot", "{number} electronic ballots", ballots)
            report.note(
                "{contest}: only {ballots}. With fewer than {minimum}, a result can reveal how people voted.",
                minimum=manifest.counting.minimum,
                contest=contest.id,
                ballots=in_words,
            )


def outdated_rule_notes(manifest: Manifest, outcomes: Mapping[str, AnyOutcome]) -> Iterator[Phrase]:
    """Yield a note for each election result that today's counting rules would change; `outcomes` are by contest id.

    Spec: SEA-22
    """
    for mandate in double_mandates(manifest, outcomes):
        yield Phrase(
            "{name} is elected in both {first} and {second}, which were counted separately. Today's rule keeps the "
            "full member's seat, and gives the substitute's seat to the next on that list.",
            name=mandate.name,
            first=mandate.contests[0],
            second=mandate.contests[1],
        )
    yield from describe_seats_not_passed_on(manifest, outcomes)
    for name, question in manifest.questions.items():
        if question.empty_ballots_raise_majority:
            yield Phrase(
                "{question}: empty ballots count as valid votes and raise the majority. Today's rule counts them "
                "apart.",
                question=name,
            )
        if not question.abstentions and abstention_options(question):
            yield Phrase(
                "{question}: abstentions count as valid votes, like any other answer. Today's rule counts them apart, "
                "and they never win.",
                question=name,
            )
        for option in undeclared_none_of_the_above(question):
            yield Phrase(
                "{question}: under the sealed rule, '{name}' can win like any other option.",
                question=name,
                name=option.name,
            )
        if manifest.version < 3 and question.shared_affiliations:
            yield Phrase(
                "{question}: the record adds up the votes of separate lists of {unions}. Today's rule keeps them "
                "apart.",
                question=name,
                unions=", ".join(question.shared_affiliations),
            )
