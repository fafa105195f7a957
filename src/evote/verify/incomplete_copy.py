# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising findings that come from an incomplete copy of a record: one still being written, or with an empty file.

Spec: ANS-1
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace
from typing import Final

from evote.board.record_folder import RecordFolder
from evote.errors import CouldNotCheck, VerificationError
from evote.phrases import Phrase
from evote.record import paths
from evote.record.log_tiles import is_tile_path
from evote.storage.files import holds, is_link
from evote.verify.report import Finding, Report

_UNEXPECTED_FILE_CHECKS: Final = ("REC-1", "BRD-14")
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
    causes = [
        finding for finding in report.failures if (finding.check, finding.subject) != ("EVT-1", paths.EVENTS)
    ]
    if causes and all(_is_from_unfinished_publication(folder, finding) for finding in causes):
        raise folder.unfinished()


def _is_from_unfinished_publication(folder: RecordFolder, finding: Finding) -> bool:
    """Tell whether a finding concerns a file that the office has written but not yet covered by a checkpoint."""
    private, name = folder.office_private, finding.subject
    if finding.check not in ("BRD-14", "REC-3") or private is None or not folder.has(name):
        return False
    if name.startswith(f"{paths.EVENTS}/"):
        with suppress(VerificationError):
            return holds(private / name, folder.bytes_of(name))
    return is_tile_path(name) and not is_link(folder.path / name)


def report_empty_files(folder: RecordFolder, report: Report) -> None:
    """Reword findings on empty files as copying faults, and drop later failed steps, which would blame the bureau."""
    for step in report.steps:
        if empty := {
            finding.subject for finding in step.failures if holds(folder.path / finding.subject, b"")
        }:
            message = Phrase(
                "The file is empty, as can happen on a stick or in a cloud folder; get a complete copy."
            )
            step.failures = [
                replace(finding, detail=str(message), phrase=message)
                if finding.subject in empty and finding.check not in _UNEXPECTED_FILE_CHECKS
                else finding
                for finding in step.failures
            ]
            if any(finding.phrase is message for finding in step.failures):
                report.steps[step.number :] = [
                    later for later in report.steps[step.number :] if not later.failures
                ]
                return
