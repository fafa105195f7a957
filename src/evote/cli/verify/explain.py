# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote verify --explain`: printing a rule of the specification, and the values that it compares in a record."""

from __future__ import annotations

from contextlib import suppress
from pathlib import Path

from evote.cli.terminal.console import console, progress_bar, say, say_json
from evote.cli.terminal.i18n import escape_controls, translated
from evote.cli.terminal.report_format import print_finding
from evote.errors import REFUSALS
from evote.phrases import Phrase
from evote.verify import VerifyOptions
from evote.verify.audit import run_audit
from evote.verify.equation_examples import equation_values
from evote.verify.local_workers import local_engine
from evote.verify.report import Report, Stage
from evote.verify.rule_lookup import rule_text

_SHOWN_DIGITS = 24


def explain(rule: str, record: Path | None, until: Stage, workers: int | None, *, as_json: bool) -> int:
    """Print a rule and, given a record, the values that it compares; return the exit status of `evote verify`.

    `rule` is an id (`SEL-4`) or a family (`SEL`), in either case. JSON output gives numbers in full.

    Spec: REC-6
    """
    rule = rule.upper()
    text, values, report = rule_text(rule), [], Report(until)
    if record is not None:
        with local_engine(workers) as engine, progress_bar("Verifying") as progress:
            report, state = run_audit(record, until, VerifyOptions(engine), progress)
        with suppress(*REFUSALS):  # the example itself is wrong; the finding says how
            values = list(equation_values(rule, report, state)) if state is not None else []
    wrong = [
        finding for finding in report.failures if rule in (finding.check, finding.check.partition("-")[0])
    ]
    if as_json:
        say_json(
            {
                "rule": rule,
                "text": text,
                "values": [{"name": name, "value": _as_hex(value)} for name, value in values],
                "failures": [{"subject": finding.subject, "detail": finding.detail} for finding in wrong],
            }
        )
        return int(record is not None and not report.verified)
    console.print(text, markup=False)
    if record is not None:
        say()
        say("In this record:" if values else "This check has no values of its own to show in this record.")
        for name, value in values:
            console.print(f"  {name} = {_abbreviated(value)}", markup=False)
        for finding in wrong:
            print_finding(finding)
        if not wrong:
            say("No violation of {rule} was found.", rule=rule)
        if others := {finding.check for finding in report.failures if finding not in wrong}:
            say("The record fails other checks: {checks}.", checks=", ".join(sorted(others)))
    return int(record is not None and not report.verified)


def _as_hex(value: object) -> object:
    """Format a number or digest as whole hexadecimal bytes; leave text unchanged."""
    if isinstance(value, str):
        return value
    digits = value.hex() if isinstance(value, bytes) else f"{value:x}"
    return digits.zfill(len(digits) + len(digits) % 2)


def _abbreviated(value: object) -> str:
    """Abbreviate a long number to its first and last digits and its bit length."""
    if isinstance(value, int):
        return str(value)
    text = str(_as_hex(value))
    if isinstance(value, str) or len(text) <= 2 * _SHOWN_DIGITS + 16:
        return escape_controls(text)
    shown = f"{text[:_SHOWN_DIGITS]}…{text[-_SHOWN_DIGITS:]}"
    return translated(Phrase("{shown} ({bits} bits)", shown=shown, bits=int(text, 16).bit_length()))
