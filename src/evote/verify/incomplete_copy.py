# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings caused by a bad copy: one that is still being written, or has an empty file.

Spec: ANS-1
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import Final

from evote.board.record_folder import RecordFolder
from evote.errors import CouldNotCheck, VerificationError
from evote.phrases import Phrase
from evote.record import layout
from evote.record.log_tiles import is_log_name
from evote.storage.files import holds, is_link
from evote.verify.report import Finding, Report

_STRANGE: Final = ("REC-1", "BRD-14")
"""Rules broken by a file that should not exist."""


def verify_not_being_written(folder: RecordFolder, head: bytes, report: Report) -> None:
    """Raise CouldNotCheck if a record failed because it changed or the office is still publishing it.

    `head` is its checkpoint from before the verification.
    """
    if folder.head() != head:
        raise CouldNotCheck(
            "The record changed, or its medium was removed, during reading; verify a stable copy.",
            check="ANS-1",
        )
    causes = [one for one in report.failures if (one.check, one.subject) != ("EVT-1", layout.EVENTS)]
    if causes and all(_is_unfinished(folder, one) for one in causes):
        raise folder.unfinished()


def _is_unfinished(folder: RecordFolder, finding: Finding) -> bool:
    private, name = folder.office_private, finding.subject
    if finding.check not in ("BRD-14", "REC-3") or private is None or not folder.has(name):
        return False
    if name.startswith(f"{layout.EVENTS}/"):
        with suppress(VerificationError):
            return holds(private / name, folder.bytes_of(name))
    return is_log_name(name) and not is_link(folder.path / name)


def report_empty_files(folder: RecordFolder, report: Report) -> None:
    """Report an empty file as such, and drop later failed steps, which would wrongly blame the bureau."""
    for step in report.steps:
        if empty := {one.subject for one in step.failures if holds(folder.path / one.subject, b"")}:
            said = Phrase(
                "The file is empty, as can happen on a stick or in a cloud folder; get a complete copy."
            )
            step.failures = [
                replace(one, detail=str(said), phrase=said)
                if one.subject in empty and one.check not in _STRANGE
                else one
                for one in step.failures
            ]
            if any(one.phrase is said for one in step.failures):
                report.steps[step.number :] = [one for one in report.steps[step.number :] if not one.failures]
                return
