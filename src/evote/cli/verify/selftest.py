# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote selftest`: testing this installation, or another verifier, on valid and forged records."""

from __future__ import annotations

import os
import shlex
import subprocess
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

import click

from evote.cli.terminal.console import say, say_json
from evote.cli.terminal.i18n import Refusal
from evote.cli.terminal.options import OUT_FILE_OR_FOLDER, json_option
from evote.cli.verify.selftest_evidence import EVIDENCE, EVIDENCE_SENTENCES, verify_evidence
from evote.cli.verify.selftest_sentences import SENTENCES
from evote.cli.verify.selftest_specimens import Specimen, read_index, unpack
from evote.errors import REFUSALS, reason_of
from evote.phrases import Phrase, printable
from evote.verify import audit_record

_SECONDS: Final = 600
_VERDICTS: Final = {0: True, 1: False}
"""A verifier's exit status -> whether it accepts the record."""


@dataclass(frozen=True, slots=True)
class Judgement:
    """A verifier's answer for one sample election record of the self-test.

    Attributes:
        verified: The verdict, or None if it gave none.
        checks: The failed checks, if known.
        complaint: The last line of its error output, if it gave no verdict.
    """

    verified: bool | None
    checks: tuple[str, ...] = ()
    complaint: str = ""


def run_own_verifier(folder: Path, specimen: Specimen) -> Judgement:
    """Verify one sample record of the self-test with this installation's own verifier."""
    report = audit_record(
        folder / specimen.name, until=specimen.until, election=bytes.fromhex(specimen.election)
    )
    return Judgement(report.verified, tuple(dict.fromkeys(finding.check for finding in report.failures)))


def run_evidence_check(folder: Path, specimen: Specimen) -> Judgement:
    """Judge one sample attendance list or ballot audit of the self-test with this installation."""
    try:
        verify_evidence(folder / specimen.name)
    except REFUSALS as refusal:
        return Judgement(verified=False, checks=(refusal.check,))
    return Judgement(verified=True)


def run_external_verifier(command: Sequence[str], folder: Path, specimen: Specimen) -> Judgement:
    """Run an external verifier on one sample record of the self-test; raise `Refusal` if it cannot be started.

    It is given the same options as `evote verify`.
    """
    options = ["--until", specimen.until] if specimen.until != "end" else []
    options += ["--election", specimen.election] if specimen.election else []
    try:
        run = subprocess.run(
            [*command, *options, str(folder / specimen.name)],
            capture_output=True,
            check=False,
            timeout=_SECONDS,
        )
    except subprocess.TimeoutExpired:
        return Judgement(None)
    except OSError as error:  # no record was judged
        raise Refusal(
            "{command} cannot be run: {reason}.", command=printable(command[0]), reason=reason_of(error)
        ) from error
    verdict, said = _VERDICTS.get(run.returncode), run.stderr.decode(errors="replace").splitlines()
    return Judgement(verdict, complaint=printable(said[-1]) if verdict is None and said else "")


def is_judged_correctly(specimen: Specimen, answer: Judgement) -> bool:
    """Tell whether a verifier gave the expected verdict on a self-test record.

    If the verifier names the checks that failed, at least one of them must be an expected one.
    """
    if answer.verified is not specimen.right:
        return False
    return not answer.checks or not set(answer.checks).isdisjoint(specimen.checks)


def _judge_all(command: Sequence[str], folder: Path) -> Iterator[tuple[Specimen, Judgement]]:
    """Unpack and judge the cases one by one. An external verifier is asked only about records."""
    judge = partial(run_external_verifier, command) if command else run_own_verifier
    for specimen in unpack(folder):
        yield specimen, judge(folder, specimen)
    if not command:
        for specimen in read_index(folder / EVIDENCE):
            yield specimen, run_evidence_check(folder / EVIDENCE, specimen)


@contextmanager
def _work_folder(out: Path | None) -> Iterator[Path]:
    """Yield an empty folder for the test records: `out`, which is kept, or else a temporary one."""
    if out is None:
        with tempfile.TemporaryDirectory(prefix="evote-selftest-") as folder:
            yield Path(folder)
        return
    try:
        out.mkdir(parents=True)
    except FileExistsError:
        raise Refusal("{folder} already exists; choose a new folder.", folder=printable(out)) from None
    yield out


@click.command()
@click.option("--out", type=OUT_FILE_OR_FOLDER, metavar="FOLDER",
              help="Unpack the records into this new folder, and keep them.")  # fmt: skip
@click.option("--verifier", metavar="COMMAND",
              help="Test this verifier instead. It is called like evote verify: options, then the record's "
"folder; its exit status must be 0 for a valid record and 1 for an invalid one.")  # fmt: skip
@json_option
def selftest(out: Path | None, verifier: str | None, *, as_json: bool) -> None:
    """Test whether this installation tells valid election records from forged ones.

    It comes with small election records. Some are valid and must be verified. In each of the others somebody lied once
    and covered it up as well as they could; it must be refused, and for the right reason. Exit status 0 only if every
    record is judged correctly.

    Example: evote selftest --verifier "python3 -I tools/verify_record.py"
    """
    # On Windows a backslash separates folders, and escapes nothing.
    command = shlex.split((verifier or "").replace("\\", "\\\\") if os.name == "nt" else verifier or "")
    wrong, answers = 0, []
    with _work_folder(out) as folder:
        for specimen, answer in _judge_all(command, folder):
            rightly = is_judged_correctly(specimen, answer)
            wrong += not rightly
            answers.append(_as_dict(specimen, answer, rightly=rightly))
            if not as_json:
                _say_judgement(specimen, answer, rightly=rightly)
    if as_json:
        say_json({"passed": not wrong, "records": answers})
    elif wrong:
        say("FAILED: {wrong} of {records} records were judged wrongly. Do not rely on this verifier.",
            wrong=wrong, records=len(answers))  # fmt: skip
    else:
        say("PASSED: all {records} records were judged correctly.", records=len(answers))
    raise SystemExit(1 if wrong else 0)


def _say_judgement(specimen: Specimen, answer: Judgement, *, rightly: bool) -> None:
    named = [check for check in answer.checks if check in specimen.checks] or answer.checks
    verdict = {
        True: Phrase("Verified."),
        False: Phrase("Refused by {check}.", check=named[0]) if named else Phrase("Refused."),
        None: Phrase("No verdict: {complaint}", complaint=answer.complaint)
        if answer.complaint
        else Phrase("No verdict."),
    }[answer.verified]
    due = Phrase("")
    if not rightly and specimen.right:
        due = Phrase(" It must be verified.")
    elif not rightly:
        due = Phrase(" It must be refused by {checks}.", checks=", ".join(specimen.checks))
    say(
        "{mark}  {name}: {sentence} {verdict}{due}",
        mark=Phrase("ok   ") if rightly else Phrase("WRONG"),
        name=specimen.name,
        sentence={**SENTENCES, **EVIDENCE_SENTENCES}.get(specimen.name, specimen.sentence),
        verdict=verdict,
        due=due,
    )


def _as_dict(specimen: Specimen, answer: Judgement, *, rightly: bool) -> dict[str, object]:
    return {
        "name": specimen.name,
        "right": specimen.right,
        "sentence": specimen.sentence,
        "attack": specimen.attack,
        "expected": list(specimen.checks),
        "verified": answer.verified,
        "checks": list(answer.checks),
        "judged_rightly": rightly,
    }
