# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote selftest`: testing this installation, or another verifier, on valid and forged records."""

from __future__ import annotations

import io
import json
import lzma
import os
import shlex
import subprocess
import tarfile
import tempfile
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

import click

from evote.cli.terminal.console import say, say_json
from evote.cli.terminal.i18n import Refusal
from evote.cli.terminal.options import json_option
from evote.cli.verify.selftest_records import SENTENCES
from evote.errors import CouldNotCheck, reason_of
from evote.phrases import Phrase, printable
from evote.storage.files import read_bounded
from evote.verify import audit_record
from evote.verify.report import Stage

ARCHIVE: Final = Path(__file__).parents[2] / "testing" / "records.tar.xz"
INDEX: Final = "index.json"
_MAX_ARCHIVE_BYTES: Final = 16 << 20
_SECONDS: Final = 600
_VERDICTS: Final = {0: True, 1: False}
"""A verifier's exit status -> whether it accepts the record."""


@dataclass(frozen=True, slots=True)
class Specimen:
    """A valid or forged test record from the self-test archive.

    Attributes:
        name: Its folder.
        right: Whether it is valid.
        sentence: Its description, in English.
        attack: The attack it illustrates, or "" if it is valid.
        checks: At least one of these must reject it.
        until: The last stage to verify.
        election: The expected election id in hexadecimal, or "" for any.
        links: Its symbolic links: path -> target.
    """

    name: str
    right: bool
    sentence: str
    attack: str
    checks: Sequence[str]
    until: Stage
    election: str
    links: dict[str, str]


@dataclass(frozen=True, slots=True)
class Judgement:
    """A verifier's result for one test record.

    Attributes:
        verified: The verdict, or None if it gave none.
        checks: The failed checks, if known.
        complaint: The last line of its error output, if it gave no verdict.
    """

    verified: bool | None
    checks: tuple[str, ...] = ()
    complaint: str = ""


def unpack(folder: Path, source: Path = ARCHIVE) -> list[Specimen]:
    """Unpack the self-test records into an existing empty folder, and return them in index order.

    The archive is trusted like the installed code. Its checksum detects damage before anything is written.
    """
    try:
        data = lzma.decompress(read_bounded(source, _MAX_ARCHIVE_BYTES), lzma.FORMAT_XZ)
    except lzma.LZMAError:
        raise CouldNotCheck(
            "The records shipped with this installation are damaged; reinstall evote."
        ) from None
    with tarfile.open(fileobj=io.BytesIO(data), mode="r:") as archive:
        for member in archive:
            path, content = folder / member.name, archive.extractfile(member)
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(content.read() if content else b"")
    specimens = [Specimen(**entry) for entry in json.loads((folder / INDEX).read_bytes())]
    if os.name == "nt":  # creating a symbolic link needs a privilege there
        specimens = [specimen for specimen in specimens if not specimen.links]
    for specimen in specimens:
        for name, target in specimen.links.items():
            path = folder / specimen.name / name
            path.parent.mkdir(parents=True, exist_ok=True)
            path.symlink_to(target)
    return specimens


def run_own_verifier(folder: Path, specimen: Specimen) -> Judgement:
    """Verify a test record with this installation."""
    report = audit_record(
        folder / specimen.name, until=specimen.until, election=bytes.fromhex(specimen.election)
    )
    return Judgement(report.verified, tuple(dict.fromkeys(finding.check for finding in report.failures)))


def run_external_verifier(command: Sequence[str], folder: Path, specimen: Specimen) -> Judgement:
    """Run another verifier with the options of `evote verify`; raise `Refusal` if it cannot be started."""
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
    """Tell whether a verifier's verdict is the expected one and, if it names checks, by an expected check."""
    if answer.verified is not specimen.right:
        return False
    return not answer.checks or not set(answer.checks).isdisjoint(specimen.checks)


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
@click.option("--out", type=click.Path(path_type=Path), metavar="FOLDER",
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

    Example: evote selftest --verifier "python3 tools/verify_record.py"
    """
    # On Windows a backslash separates folders, and escapes nothing.
    command = shlex.split((verifier or "").replace("\\", "\\\\") if os.name == "nt" else verifier or "")
    wrong, answers = 0, []
    with _work_folder(out) as folder:
        for specimen in unpack(folder):
            answer = (
                run_external_verifier(command, folder, specimen)
                if command
                else run_own_verifier(folder, specimen)
            )
            rightly = is_judged_correctly(specimen, answer)
            wrong += not rightly
            answers.append(_as_dict(specimen, answer, rightly=rightly))
            if not as_json:
                _say_judgement(specimen, answer, rightly=rightly)
    if as_json:
        say_json({"passed": not wrong, "records": answers})
    else:
        _say_summary(len(answers), wrong)
    raise SystemExit(1 if wrong else 0)


def _say_judgement(specimen: Specimen, answer: Judgement, *, rightly: bool) -> None:
    """Print one test record's description and verdict, and the expected verdict if that differs."""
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
        sentence=SENTENCES.get(specimen.name, specimen.sentence),
        verdict=verdict,
        due=due,
    )


def _say_summary(records: int, wrong: int) -> None:
    """Print whether the self-test passed, and how many records were judged wrongly."""
    if wrong:
        say("FAILED: {wrong} of {records} records were judged wrongly. Do not rely on this verifier.",
            wrong=wrong, records=records)  # fmt: skip
    else:
        say("PASSED: all {records} records were judged correctly.", records=records)


def _as_dict(specimen: Specimen, answer: Judgement, *, rightly: bool) -> dict[str, object]:
    """Return one test record's result as the object that `--json` prints."""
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
