# SPDX-License-Identifier: GPL-3.0-or-later
"""Detecting and repairing damage to the office's own record files, by comparing them with its signed log.

ANS-4: Nothing is built on a damaged file of the office's own record: it is rebuilt only from bytes whose digest the
log has signed, or else the step refuses and names the file, so that a good copy can be put back. A file that was
replaced because it was altered is kept in `private/evidence`, and raises an alert for as long as it is there.

Spec: ANS-4
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator, Sequence
from contextlib import suppress
from typing import Final

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.protocol.record_building.log import checked_entries
from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.log_tiles import (
    MAX_BALLOT_BUNDLE_BYTES,
    MAX_ENTRY_BUNDLE_BYTES,
    ballots_path,
    entries_path,
    pack_ballot,
    pack_entries,
)
from evote._core.record.signed_acts import End, Seal
from evote.errors import REFUSALS, StateError, WrongFile
from evote.notices import notice
from evote.phrases import printable
from evote.storage.election.ballot_bundle_reader import read_ballots
from evote.storage.election.log_reader import LogReader
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.election.record_folder import MAX_FILE_BYTES, ElectionFolder, RecordFolder
from evote.storage.file_location_type import Location, name_below
from evote.storage.files import file_info, read_bounded, walk_files, write_durably
from evote.storage.signing_key_files import load_key

EVIDENCE: Final = "evidence"
"""Folder under `private` that keeps the contents of damaged files."""


def damaged_file_error(path: Location) -> StateError:
    """Return the StateError for a record file that is damaged or missing (ANS-4)."""
    name = printable(path)
    return StateError(
        "{path} is damaged or missing, so nothing can be added; replace it with a good copy.",
        path=name,
        check="ANS-4",
        subject=name,
    )


def restore_signed_file(record: Location, name: str, data: bytes) -> None:
    """Rewrite a record file with the bytes that the log signed and tell the user; keep altered bytes as evidence."""
    path, found = record / name, b""
    with suppress(WrongFile):
        found = read_bounded(path, MAX_BALLOT_BUNDLE_BYTES)
    if found == data:
        return
    if not data.startswith(found):
        kept = f"{name.replace('/', '-')}.{hashlib.sha256(found).hexdigest()[:8]}"
        write_durably(ElectionFolder(record.parent).private / EVIDENCE / kept, found, mode=0o600)
    write_durably(path, data)
    notice(
        "{path} was damaged or missing; it has been rewritten to match the signed log.", path=printable(path)
    )


def read_intact_entries(folder: Location, number: int, leaves: Sequence[bytes]) -> list[Entry] | None:
    """Return the log entries stored in one file; None if it is missing or they lack the expected leaf hashes."""
    with suppress(*REFUSALS):
        data = read_bounded(folder / entries_path(number, len(leaves)), MAX_ENTRY_BUNDLE_BYTES)
        return checked_entries(data, leaves)
    return None


def read_intact_ballots(folder: Location, number: int, entries: Sequence[Entry]) -> list[bytes] | None:
    """Return the ballots stored in one file of the log; None if it is missing or they do not match their entries."""
    digests = [entry.ballot_digest for entry in entries]
    with suppress(*REFUSALS):
        return list(read_ballots(folder, number, len(entries), 0, digests))
    return None


def read_intact_bundles(folder: Location, number: int, leaves: Sequence[bytes]) -> tuple[bytes, bytes]:
    """Return the bytes of a file of log entries and of its file of ballots; raise StateError on damage (ANS-4)."""
    if (entries := read_intact_entries(folder, number, leaves)) is None:
        raise damaged_file_error(folder / entries_path(number, len(leaves)))
    if (ballots := read_intact_ballots(folder, number, entries)) is None:
        raise damaged_file_error(folder / ballots_path(number, len(leaves)))
    return pack_entries([entry.to_bytes() for entry in entries]), b"".join(map(pack_ballot, ballots))


def repair_acts(directory: Location) -> None:
    """Restore truncated files of signed acts (seal, opening, closing and so on) from their backups.

    A file in the public record is restored only if the signed log names the backup's digest.

    An altered file is left as it is, for the verifier to report.
    """
    election_folder = ElectionFolder(directory)
    record = election_folder.record.path
    for path, data in _truncated_files(election_folder):
        if name_below(directory, path).partition("/")[0] != record.name:
            write_durably(path, data)
            notice(
                "{path} was incomplete; it has been restored from the office's copy.", path=printable(path)
            )
            continue
        with suppress(*REFUSALS):  # the step that needs the file names it
            if hashlib.sha256(data).digest() in _signed_digests(election_folder):
                restore_signed_file(record, name_below(record, path), data)


def _truncated_files(election_folder: ElectionFolder) -> Iterator[tuple[Location, bytes]]:
    """Yield each file that is empty or a proper prefix of its backup, with the backup's bytes."""
    backups = []
    with suppress(OSError):  # another user may read the record, but not the private folder
        backups = list(walk_files(election_folder.copies, leftovers=True))
    for backup in backups:
        path = election_folder.path / name_below(election_folder.copies, backup.path)
        with suppress(WrongFile):  # the step that needs the file reports that it is missing
            found, saved = file_info(path), file_info(backup.path)
            is_shorter = found and saved and found.size < saved.size
            data = read_bounded(backup.path, MAX_FILE_BYTES) if is_shorter else b""
            if data and data.startswith(read_bounded(path, MAX_FILE_BYTES)):
                yield path, data


def _signed_digests(election_folder: ElectionFolder) -> set[bytes]:
    """Return the file digests that the signed log commits to, directly or through the seal and `end.json`."""
    record = election_folder.record
    log = LogReader(record.path, load_key(election_folder.private / LOG_KEY, NoteSigner).note_key)
    digests = {entry.digest for _, entry in log.entries() if entry.kind != Kind.BALLOT}
    for folder in (record, RecordFolder(election_folder.backup_path(record.path))):
        with suppress(*REFUSALS):
            if (seal := folder.read(paths.SEAL, Seal)).digest() in digests:
                digests |= {seal.manifest, seal.keys, seal.drill, seal.circle or b""}
        with suppress(*REFUSALS):
            if (end := folder.read(paths.END, End)).digest() in digests:
                digests |= {file.digest for file in end.files}
    return digests
