# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying the paper acts of a record.

Spec: PAP-3 to PAP-5, BRD-9
"""

from __future__ import annotations

from evote._core.protocol.paper_count import verify_paper_act
from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.paper import PaperAct
from evote.errors import BoardInconsistency
from evote.storage.election.acts_awaiting_signatures import paper_name
from evote.verify.endings import COUNTED
from evote.verify.event_chain_check import verify_not_withdrawn
from evote.verify.options_and_state import AuditState
from evote.verify.paper_text import (
    describe_paper_notes,
    describe_paper_trust,
    describe_small_paper_changes,
    describe_small_paper_counts,
)
from evote.verify.report import Report


def audit_paper(report: Report, state: AuditState) -> None:
    """Verify every paper act, and set `state.paper` if all are valid; this completes step 7 of verifying.md."""
    if not state.election.manifest.paper or state.closing is None or not state.has_hours:
        return
    logged = state.digests(Kind.PAPER)
    acts = []
    count_began_first = not {Kind.SUM, *COUNTED}.isdisjoint(state.kinds_before(Kind.PAPER))
    if not logged and not count_began_first:
        return
    with report.step("The paper figures are the committee's, and are consistent", "PAP") as step:
        # BRD-9: the first `paper` comes before any `sum`, `share`, `result` or `end`.
        if count_began_first:
            step.fail(
                BoardInconsistency(
                    "The electronic count began before the paper count was logged.", check="BRD-9"
                ),
                paths.PAPER,
            )
        # One entry beyond the limit is enough to refuse a log that has too many.
        for number, digest in enumerate(logged[: paths.MAX_PAPER_ACTS + 1], 1):
            path = paths.paper_path(number)
            with step.finding(path):
                # PAP-3, "numbered": the n-th entry names the n-th file.
                act = state.folder.read_if_present(path, PaperAct)
                if act is None or act.digest() != digest:
                    raise BoardInconsistency(
                        "The paper counts, or their order, do not match the log.", check="PAP-3"
                    )
                # PAP-3, PAP-4, ACT-8: the act is of this vote, consistent and signed.
                verify_paper_act(state.election, state.closing, act, number)
                # ACT-11: it was not withdrawn before its entry.
                verify_not_withdrawn(paper_name(number), act, state.withdrawn_before(Kind.PAPER, digest))
                acts.append(act)
    if not step.failures:
        state.paper = tuple(acts)


def audit_unlogged_paper(report: Report, state: AuditState) -> None:
    """Verify the next paper act, if a count beside the record has one, and add it to `state.paper` (RES-5)."""
    number = len(state.paper) + 1
    path = paths.paper_path(number)
    if not state.election.manifest.paper or state.closing is None or not state.has_hours:
        return
    if state.paper and not state.folder.has(path):  # the first act is required, and a correction is not
        return
    with (
        report.step("The paper figures are the committee's, and are consistent", "PAP") as step,
        step.finding(path),
    ):
        act = state.folder.read(path, PaperAct)
        verify_paper_act(state.election, state.closing, act, number)
        verify_not_withdrawn(paper_name(number), act, state.withdrawn)
        state.paper = (*state.paper, act)
    if step.failures:  # the seats must not be judged by the figures that this act would have corrected
        state.paper = ()


def add_paper_verdict(report: Report, state: AuditState, *, counted: bool = False) -> None:
    """Say what a verified record proves of its paper ballots, and what it does not, in place of any earlier verdict.

    `counted` says that the count was verified although the record has not ended.
    """
    report.paper = []
    if not state.paper or state.closing is None or report.failures:
        return
    election = state.election
    acts = state.paper
    report.paper_ballots = sum(count.envelopes for count in acts[-1].contests)
    report.paper += describe_paper_trust(
        election, state.closing, acts, counted=counted or report.stage == "end"
    )
    report.paper += describe_paper_notes(election.manifest, acts)
    warnings = list(describe_small_paper_counts(election.manifest, acts[-1]))
    for index, act in enumerate(acts):
        warnings += describe_small_paper_changes(election.manifest, act.contests, acts[:index])
    for warning in warnings:
        if str(warning) not in map(str, report.remarks):
            report.remarks.append(warning)
