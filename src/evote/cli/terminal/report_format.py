# SPDX-License-Identifier: GPL-3.0-or-later
"""Formatting a verification report as text or JSON."""

from __future__ import annotations

from rich.table import Table

from evote.cli.terminal.console import console
from evote.cli.terminal.i18n import escape_controls, translated
from evote.cli.terminal.prompts import tell
from evote.phrases import Phrase
from evote.verify import Finding, Report
from evote.verify.report import NOT_CHECKED, Stage, Step, describe_minutes_digest

_STATES: dict[Stage, Phrase] = {
    "nothing": Phrase("Election {election}, state: not sealed."),
    "sealed": Phrase("Election {election}, state: sealed."),
    "open": Phrase("Election {election}, state: open."),
    "closed": Phrase("Election {election}, state: closed."),
    "end": Phrase("Election {election}, state: ended."),
}


def print_report(report: Report) -> None:
    """Print a verification report: its steps with counts and times, its findings, and the verdict."""
    print_steps(report)
    for sentence in report.verdict:
        tell(sentence)


def print_steps(report: Report) -> None:
    """Print a verification report's table of steps, its findings and its notes, but no verdict."""
    table = Table(show_edge=False, box=None, padding=(0, 2, 0, 0))
    table.add_column(justify="right")
    table.add_column(translated("Check"))
    table.add_column(translated("Rules"))
    table.add_column(translated("Examined"), justify="right")
    table.add_column(translated("Seconds"), justify="right")
    table.add_column(justify="right")
    for step in report.steps:
        table.add_row(
            str(step.number),
            translated(step.title),
            step.checks,
            str(step.count),
            translated("{seconds:.2f}", seconds=step.seconds),
            _result_of(step),
        )
    console.print(table)
    for step in report.steps:
        for finding in step.shortened:
            print_finding(finding)
    for remark in report.remarks:
        tell("Note: {note}", note=remark)
    tell(_STATES[report.stage].filled(election=report.election or Phrase("unknown")))
    if report.minutes:
        tell(describe_minutes_digest(report))


def _result_of(step: Step) -> str:
    if step.failures:
        return translated(Phrase("{number} FAILED", "{number} FAILED", len(step.failures)))
    return translated("ok" if step.is_checked else NOT_CHECKED)


def print_finding(finding: Finding) -> None:
    """Print a failed check of a record's verification, with the id of the broken rule and the file concerned."""
    tell(describe_finding(finding))


def describe_finding(finding: Finding) -> Phrase:
    """Return the line that `print_finding` prints."""
    where = "" if finding.subject in finding.detail else f"{finding.subject}: "
    detail = escape_controls(translated(finding.phrase))
    return Phrase("FAILED {rule}  {where}{detail}", rule=finding.check, where=where, detail=detail)


def report_data(report: Report) -> dict[str, object]:
    """Return the report of a record's verification as JSON data."""
    return {
        "verified": report.verified,
        "stage": report.stage,
        "until": report.until,
        "election": report.election,
        "minutes": report.minutes,
        "cancelled": report.cancelled,
        "abandoned": report.abandoned,
        "paper_ballots": report.paper_ballots if report.verified else None,
        "paper": [str(sentence) for sentence in report.paper if report.verified],
        "left_alone": report.left_alone,
        "notes": report.notes,
        "steps": [
            {
                "number": step.number,
                "title": step.title,
                "checks": step.checks.split(),
                "checked": step.is_checked,
                "count": step.count,
                "seconds": round(step.seconds, 3),
            }
            for step in report.steps
        ],
        "failures": [
            {"check": finding.check, "subject": finding.subject, "detail": finding.detail}
            for finding in report.failures
        ],
    }
