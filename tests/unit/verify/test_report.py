# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from evote.errors import InvalidProof, TooEarly, VerificationError, WrongFile
from evote.verify.report import STAGES, Finding, Report, raise_first_finding


def test_empty_audit_report_is_not_verified() -> None:
    assert not Report("nothing").verified
    assert not Report("end").verified


@pytest.mark.parametrize("until", STAGES)
@pytest.mark.parametrize("stage", STAGES)
def test_audit_report_is_verified_once_requested_stage_is_reached(stage, until) -> None:
    report = Report(until)
    with report.step("A step", "REC"):
        pass
    report.stage = stage
    assert report.verified == (STAGES.index(stage) >= STAGES.index(until))


def test_single_finding_makes_audit_report_unverified() -> None:
    report = Report("nothing")
    with report.step("A step", "REC") as step:
        step.fail(VerificationError("Wrong.", check="REC-1", subject="a file"))
    assert not report.verified
    assert report.failures == [Finding("REC-1", "a file", "Wrong.")]


def test_audit_finding_takes_rule_id_and_subject_from_error_before_defaults() -> None:
    report = Report("nothing")
    with report.step("A step", "REC") as step:
        with step.finding("file", "REC-9"):
            raise InvalidProof("A.", check="SEL-3", subject="ballot 7")
        with step.finding("file", "REC-9"):
            raise WrongFile("B.")
        with step.finding("file"):
            raise WrongFile("C.")
    assert [(one.check, one.subject) for one in report.failures] == [
        ("SEL-3", "ballot 7"),
        ("REC-9", "file"),
        ("REC-2", "file"),
    ]
    assert step.count == 3


def test_audit_step_propagates_non_library_exceptions() -> None:
    report = Report("nothing")
    with pytest.raises(ZeroDivisionError), report.step("A step", "REC") as step, step.finding("file"):
        raise ZeroDivisionError
    assert report.steps[0].seconds >= 0


def test_audit_steps_are_numbered_and_findings_follow_step_order() -> None:
    report = Report("nothing")
    with report.step("First", "A") as first, report.step("Second", "B") as second:
        second.fail(VerificationError("2", check="B-1"))
        first.fail(VerificationError("1", check="A-1"))
    assert [step.number for step in report.steps] == [1, 2]
    assert [one.check for one in report.failures] == ["A-1", "B-1"]


def test_audit_report_shows_ten_findings_per_rule_and_counts_rest() -> None:
    report = Report("nothing")
    with report.step("A step", "REC") as step:
        for number in range(1000):
            step.fail(VerificationError("Wrong.", check="REC-1", subject=f"file {number}"))
        step.fail(VerificationError("Wrong.", check="REC-3", subject="another"))
    told = list(step.shortened)
    assert [one.subject for one in told] == [*(f"file {i}" for i in range(10)), "another", ""]
    assert told[-1] == Finding("REC-1", "", "and 990 more")
    assert len(report.failures) == 1001  # a program has them all


@pytest.mark.parametrize(
    ("reasons", "said"),
    [
        ({}, "not closed yet"),
        ({"abandoned": "Codes are lost."}, "abandoned"),
        ({"abandoned": "Codes are lost.", "cancelled": "No quorum is left."}, "Cancelled"),
    ],
)
def test_unfinished_record_raises_the_reason_why_it_is_unfinished(reasons, said) -> None:
    with pytest.raises(TooEarly, match=said):
        raise_first_finding(Report("closed", "open", **reasons))
