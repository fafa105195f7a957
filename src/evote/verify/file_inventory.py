# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking a record's files: none is unknown, and the log, the seal or `end.json` commits to each one.

That is step 8 of verifying.md.

It also recognises the findings that come from an incomplete copy: one still being written, or with an empty file.

Spec: REC, ANS-1
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from typing import Final

from evote._core.record import paths
from evote._core.record.log_entry import Kind
from evote._core.record.log_tiles import CHECKPOINT, is_tile_path
from evote._core.record.sealed_election_data import PublicElection
from evote.errors import BoardInconsistency, CouldNotCheck, VerificationError, WrongFile
from evote.phrases import Phrase
from evote.storage.election.record_folder import MAX_FILE_BYTES, RecordFolder
from evote.storage.file_location_type import name_below
from evote.storage.files import digest_bounded, exists, holds, is_link, walk_files
from evote.verify.report import Finding, Report, Step

_SINGLE_FILES = {
    Kind.SEAL: paths.SEAL,
    Kind.OPEN: paths.OPEN,
    Kind.CLOSE: paths.CLOSE,
    Kind.END: paths.END,
}
_TALLY_FOLDERS = {Kind.SUM: "sums", Kind.SHARE: "shares", Kind.RESULT: "results"}
_COUNT_KINDS = (*_TALLY_FOLDERS, Kind.END)
_OUTCOME_FILES = ("seats", "lots", "minutes", paths.MINUTES, paths.DESTROYED, paths.END)
_FOLDERS = {**_TALLY_FOLDERS, Kind.EVENT: paths.EVENTS, Kind.AMEND: paths.AMENDMENTS, Kind.PAPER: paths.PAPER}
_UNEXPECTED_FILE_CHECKS: Final = ("REC-1", "BRD-14")
"""Rules broken by a file that should not exist."""


def file_digest(folder: RecordFolder, name: str) -> bytes:
    """Return the SHA-256 of a file of the public record; an unreadable file raises as in `RecordFolder.bytes_of`."""
    if name.startswith(f"{paths.PROFESSIONS}/"):
        with suppress(WrongFile):  # `bytes_of` then says what is wrong
            return digest_bounded(folder.path / name, MAX_FILE_BYTES)
    return hashlib.sha256(folder.bytes_of(name)).digest()


def verify_known_files(folder: RecordFolder, election: PublicElection, step: Step) -> None:
    """Report every file that does not belong in this record; `LogReader` checks the log's files.

    Spec: REC-1
    """
    known = {CHECKPOINT, *_possible_files(election)}
    for entry in walk_files(folder.path):
        name = name_below(folder.path, entry.path)
        of_log = name.startswith(("tile/", "ballots/"))
        possible = of_log or name in known or paths.is_numbered_path(name)
        if not possible or entry.kind != "file":
            with step.finding(name):
                raise VerificationError(
                    "This file does not belong in a record; if a copy or a crash left it here, remove it.",
                    check="REC-1",
                )


def is_known_file(election: PublicElection, name: str) -> bool:
    """Tell whether an untrusted file name can occur in this election's record, at any log size.

    Spec: REC-1
    """
    known = name == CHECKPOINT or is_tile_path(name) or paths.is_numbered_path(name)
    return known or name in _possible_files(election)


def _possible_files(election: PublicElection) -> Iterator[str]:
    """Yield the names that this election's record may hold, apart from log files and numbered files."""
    manifest = election.manifest
    yield from (*_SINGLE_FILES.values(), *paths.SET_UP_FILES)
    yield from (paths.README, paths.CLOSING_CHECKPOINT, paths.MINUTES)
    if election.keys.is_distributed:
        yield paths.CIRCLE
    if manifest.paper:
        yield from map(paths.paper_path, range(1, paths.MAX_PAPER_ACTS + 1))
    yield from (paths.destruction_path(trustee.id) for trustee in election.keys.trustees)
    for contest in manifest.contests:
        yield paths.seats_path(contest.id)
        yield paths.minutes_path(contest.id)
    yield from map(paths.lots_path, manifest.questions)
    yield from (paths.profession_path(file.file) for file in manifest.attachments)
    for name in election.sum_names:
        yield paths.sum_path(name)
        yield paths.result_path(name)
        yield from (paths.share_path(name, trustee.id) for trustee in election.keys.trustees)


def verify_entries(
    folder: RecordFolder, entries: Sequence[tuple[Kind, bytes]], step: Step, *, whole: bool
) -> None:
    """Check that the log's non-ballot entries and the record's files match one to one.

    The files of the tally and `end.json` are included only if `whole` is set.

    Spec: REC-3
    """
    for kind in Kind:
        if kind == Kind.BALLOT:  # step 5 has compared them with their entries
            continue
        if kind in _COUNT_KINDS and not whole:
            continue
        _verify_entries_of(kind, folder, entries, step)


def audit_count_entries(report: Report, folder: RecordFolder, entries: Sequence[tuple[Kind, bytes]]) -> None:
    """Check what `verify_entries` leaves out unless `whole` is set, for a count that has not ended (REC-3)."""
    with report.step("Every file of the count is committed", "REC-3") as step:
        for kind in _COUNT_KINDS:
            _verify_entries_of(kind, folder, entries, step)


def _verify_entries_of(
    kind: Kind, folder: RecordFolder, entries: Sequence[tuple[Kind, bytes]], step: Step
) -> None:
    # Every file is named by exactly one entry. Unknown files come last, to blame a copy and not its source.
    unknown = {finding.subject for finding in step.failures if finding.check == "REC-1"}
    named = Counter(digest for entry_kind, digest in entries if entry_kind == kind)
    for name in sorted(_files_of(folder, kind), key=unknown.__contains__):
        with step.finding(name):
            digest = file_digest(folder, name)
            if named[digest] != 1:
                raise BoardInconsistency("No single entry of the log names this file.", check="REC-3")
            del named[digest]

    # Every entry names a file.
    if named:
        with step.finding(kind.value):
            raise BoardInconsistency(
                "A log entry '{kind}' names a file that is missing or altered.",
                kind=kind.value,
                check="REC-3",
            )


def has_count_files(folder: RecordFolder) -> bool:
    """Tell whether a record has any of the files that only the verification of its count examines."""
    return any(exists(folder.path / name) for name in (*_TALLY_FOLDERS.values(), *_OUTCOME_FILES))


def _files_of(folder: RecordFolder, kind: Kind) -> list[str]:
    """Return the names of the record's files that log entries of this kind commit to."""
    if kind in _FOLDERS:
        return folder.names_in(_FOLDERS[kind])
    if kind in _SINGLE_FILES and folder.has(_SINGLE_FILES[kind]):
        return [_SINGLE_FILES[kind]]
    return []


def verify_attachments(folder: RecordFolder, election: PublicElection, step: Step) -> None:
    """Check the candidates' campaign statements against the manifest's digests, and the record's README.

    Spec: REC-4, REC-5
    """
    # REC-4: each statement is present, with the sealed digest.
    digests = {profession.file: profession.digest for profession in election.manifest.attachments}
    for file, digest in digests.items():
        name = paths.profession_path(file)
        with step.finding(name):
            if file_digest(folder, name) != digest:
                raise VerificationError("The file is not the one that was sealed.", check="REC-4")

    # REC-5: nobody has added their own words to the record.
    with step.finding(paths.README):
        if folder.bytes_of(paths.README) != paths.README_TEXT:
            raise VerificationError("The note to the reader was altered.", check="REC-5")


def verify_not_being_written(folder: RecordFolder, head: bytes, report: Report) -> None:
    """Raise CouldNotCheck if a record failed verification because it changed meanwhile or is still being published.

    `head` is its checkpoint from before the verification.
    """
    # ANS-1: the checkpoint changed or vanished while the record was read.
    if folder.head() != head:
        raise CouldNotCheck(
            "The record changed, or its medium was removed, during reading; verify a stable copy.",
            check="ANS-1",
        )

    # ANS-1: the office's own record fails only because of files from an unfinished publication.
    consequence = ("EVT-1", paths.EVENTS)  # follows from any event that is not logged yet
    causes = [finding for finding in report.failures if (finding.check, finding.subject) != consequence]
    if causes and all(_is_from_unfinished_publication(folder, finding) for finding in causes):
        raise folder.unfinished()


def _is_from_unfinished_publication(folder: RecordFolder, finding: Finding) -> bool:
    """Tell whether a failed check concerns a file that the office wrote but no log checkpoint covers yet."""
    private = folder.office_private
    name = finding.subject
    if finding.check not in ("BRD-14", "REC-3") or private is None or not folder.has(name):
        return False
    if name.startswith(f"{paths.EVENTS}/"):
        with suppress(VerificationError):
            return holds(private / name, folder.bytes_of(name))
    return is_tile_path(name) and not is_link(folder.path / name)


def report_empty_files(folder: RecordFolder, report: Report) -> None:
    """Reword a verification report's findings on empty files as copying faults, and drop the later failed steps.

    Those steps would blame the bureau.
    """
    message = Phrase("The file is empty, as can happen on a stick or in a cloud folder; get a complete copy.")
    for place, step in enumerate(report.steps, 1):
        for index, finding in enumerate(step.failures):
            if holds(folder.path / finding.subject, b"") and finding.check not in _UNEXPECTED_FILE_CHECKS:
                step.failures[index] = replace(finding, detail=str(message), phrase=message)
        if any(finding.phrase is message for finding in step.failures):
            report.steps[place:] = [later for later in report.steps[place:] if not later.failures]
            return
