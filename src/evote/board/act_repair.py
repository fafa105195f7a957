# SPDX-License-Identifier: GPL-3.0-or-later
"""Repairing emptied or truncated files of signed acts and proposals from the office's backups.

Spec: ANS-4
"""

from __future__ import annotations

import hashlib
from collections.abc import Iterator
from contextlib import suppress

from evote.board.damage_check import restore_signed_file
from evote.board.log_reader import LogReader
from evote.board.log_state import LOG_KEY
from evote.board.record_folder import MAX_FILE_BYTES, ElectionFolder, RecordFolder
from evote.crypto.signed_notes import NoteSigner
from evote.errors import REFUSALS, WrongFile
from evote.notices import notice
from evote.phrases import printable
from evote.record import layout
from evote.record.acts import End, Seal
from evote.record.log_entry import Kind
from evote.storage.files import file_info, read_bounded, walk_files, write_durably
from evote.storage.key_files import load_key
from evote.storage.location import Location, name_below


def repair_acts(directory: Location) -> None:
    """Restore each truncated act from its backup; in the record, only if the signed log names the backup's digest.

    An altered file is left as it is, for the verifier to report.
    """
    election_folder = ElectionFolder(directory)
    for path, data in _truncated_files(election_folder):
        if name_below(directory, path).partition("/")[0] != election_folder.record.path.name:
            write_durably(path, data)
            notice(
                "{path} was incomplete; it has been restored from the office's copy.", path=printable(path)
            )
            continue
        with suppress(*REFUSALS):  # the step that needs the file names it
            if hashlib.sha256(data).digest() in _signed_digests(election_folder):
                restore_signed_file(
                    election_folder.record.path, name_below(election_folder.record.path, path), data
                )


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
    log = LogReader(
        election_folder.record.path, load_key(election_folder.private / LOG_KEY, NoteSigner).note_key
    )
    digests = {entry.digest for _, entry in log.entries() if entry.kind != Kind.BALLOT}
    for folder in (
        election_folder.record,
        RecordFolder(election_folder.backup_path(election_folder.record.path)),
    ):
        with suppress(*REFUSALS):
            if (seal := folder.read(layout.SEAL, Seal)).digest() in digests:
                digests |= {seal.manifest, seal.keys, seal.drill, seal.circle or b""}
        with suppress(*REFUSALS):
            if (end := folder.read(layout.END, End)).digest() in digests:
                digests |= {file.digest for file in end.files}
    return digests
