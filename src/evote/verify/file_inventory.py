# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking that a record has no unknown file, and that the log, the seal or `end.json` commits to each one.

Spec: REC
"""

from __future__ import annotations

import hashlib
from collections import Counter
from collections.abc import Iterator, Sequence

from evote.board.record_folder import RecordFolder
from evote.errors import BoardInconsistency, VerificationError
from evote.record import paths
from evote.record.election import PublicElection
from evote.record.log_entry import Kind
from evote.record.log_tiles import CHECKPOINT, is_tile_path
from evote.storage.files import walk_files
from evote.storage.location import name_below
from evote.verify.report import Step

_SINGLE_FILES = {
    Kind.SEAL: paths.SEAL,
    Kind.OPEN: paths.OPEN,
    Kind.CLOSE: paths.CLOSE,
    Kind.END: paths.END,
}
_TALLY_FOLDERS = {Kind.SUM: "sums", Kind.SHARE: "shares", Kind.RESULT: "results"}
_FOLDERS = {**_TALLY_FOLDERS, Kind.EVENT: paths.EVENTS, Kind.AMEND: paths.AMENDMENTS}


def file_digest(folder: RecordFolder, name: str) -> bytes:
    """Return the SHA-256 of a file of the record; raises as `RecordFolder.bytes_of`."""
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
    yield from (paths.SEAL, *paths.SET_UP_FILES, paths.README, paths.OPEN, paths.CLOSE, paths.END)
    yield from (paths.CLOSING_CHECKPOINT, paths.MINUTES, *[paths.CIRCLE] * election.keys.is_distributed)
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
    """Check that non-ballot entries and files match one to one; `whole` includes the tally and the end.

    Spec: REC-3
    """
    unknown = {finding.subject for finding in step.failures if finding.check == "REC-1"}
    for kind in Kind:
        if kind == Kind.BALLOT or (not whole and kind in (*_TALLY_FOLDERS, Kind.END)):
            continue
        named = Counter(digest for entry_kind, digest in entries if entry_kind == kind)
        for name in sorted(_files_of(folder, kind), key=unknown.__contains__):  # blame a copy, not its source
            with step.finding(name):
                digest = file_digest(folder, name)
                if named[digest] != 1:
                    raise BoardInconsistency("No single entry of the log names this file.", check="REC-3")
                del named[digest]
        if named:
            with step.finding(kind.value):
                raise BoardInconsistency(
                    "A log entry '{kind}' names a missing file.", kind=kind.value, check="REC-3"
                )


def _files_of(folder: RecordFolder, kind: Kind) -> list[str]:
    """Return the names of the record's files that log entries of this kind commit to."""
    if kind in _FOLDERS:
        return folder.names_in(_FOLDERS[kind])
    name = _SINGLE_FILES.get(kind, "")
    return [name] if name and folder.has(name) else []


def verify_attachments(folder: RecordFolder, election: PublicElection, step: Step) -> None:
    """Check the candidates' campaign statements against the manifest's digests, and the record's README.

    Spec: REC-4, REC-5
    """
    professions = {
        paths.profession_path(profession.file): profession.digest
        for profession in election.manifest.attachments
    }
    for name, digest in professions.items():
        with step.finding(name):
            if file_digest(folder, name) != digest:
                raise VerificationError("The file is not the one that was sealed.", check="REC-4")
    with step.finding(paths.README):
        if folder.bytes_of(paths.README) != paths.README_TEXT:
            raise VerificationError("The note to the reader was altered.", check="REC-5")
