# SPDX-License-Identifier: GPL-3.0-or-later
"""Formatting a verification report as text or JSON."""

from __future__ import annotations

from rich.table import Table

from evote.cli.terminal.console import console
from evote.cli.terminal.i18n import spoken_text, visible
from evote.cli.terminal.prompts import tell
from evote.phrases import Phrase
from evote.verify import Report
from evote.verify.report import Finding, Stage

_STATES: dict[Stage, Phrase] = {
    "nothing": Phrase("Election {election}, state: nothing."),
    "sealed": Phrase("Election {election}, state: sealed."),
    "open": Phrase("Election {election}, state: open."),
    "closed": Phrase("Election {election}, state: closed."),
    "end": Phrase("Election {election}, state: end."),
}


def print_report(report: Report) -> None:
    """Print every step with counts and times, every finding with its place, and the verdict."""
    print_steps(report)
    tell("VERIFIED" if report.verified else "NOT VERIFIED")


def print_steps(report: Report) -> None:
    """Print a report without its verdict."""
    table = Table(show_edge=False, box=None, padding=(0, 2, 0, 0))
    table.add_column(justify="right")
    table.add_column(spoken_text("Check"))
    table.add_column(spoken_text("Rules"))
    table.add_column(spoken_text("Examined"), justify="right")
    table.add_column(spoken_text("Seconds"), justify="right")
    table.add_column(justify="right")
    for step in report.steps:
        failed = Phrase("{number} FAILED", "{number} FAILED", len(step.failures))
        table.add_row(
            str(step.number),
            spoken_text(step.title),
            step.checks,
            str(step.count),
            spoken_text("{seconds:.2f}", seconds=step.seconds),
            spoken_text(failed if step.failures else "ok"),
        )
    console.print(table)
    for step in report.steps:
        for finding in step.shortened:
            tell_finding(finding)
    for remark in report.remarks:
        tell("Note: {note}", note=remark)
    tell(_STATES[report.stage].filled(election=report.election or Phrase("unknown")))


def tell_finding(finding: Finding) -> None:
    """Print a finding with its location and rule."""
    where = "" if finding.subject in finding.detail else f"{finding.subject}: "
    detail = visible(spoken_text(finding.phrase))
    tell("FAILED {rule}  {where}{detail}", rule=finding.check, where=where, detail=detail)


def report_data(report: Report) -> dict[str, object]:
    """Return a report as JSON data."""
    return {
        "verified": report.verified,
        "stage": report.stage,
        "until": report.until,
        "election": report.election,
        "left_alone": report.left_alone,
        "notes": report.notes,
        "steps": [
            {
                "number": step.number,
                "title": step.title,
                "checks": step.checks.split(),
                "count": step.count,
                "seconds": round(step.seconds, 3),
            }
            for step in report.steps
        ],
        "failures": [
            {"check": one.check, "subject": one.subject, "detail": one.detail} for one in report.failures
        ],
    }
