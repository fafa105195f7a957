# SPDX-License-Identifier: GPL-3.0-or-later
"""Restoring emptied or truncated acts and proposals from the office's copies.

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
    """Restore each file that is only the beginning of its copy; in the record, only if the log vouches for the copy.

    An altered file is left as it is, for the verifier to report.
    """
    home = ElectionFolder(directory)
    for path, data in _truncated(home):
        if name_below(directory, path).partition("/")[0] != home.record.path.name:
            write_durably(path, data)
            notice(
                "{path} was incomplete; it has been restored from the office's copy.", path=printable(path)
            )
            continue
        with suppress(*REFUSALS):  # the step that needs the file names it
            if hashlib.sha256(data).digest() in _signed_digests(home):
                restore_signed_file(home.record.path, name_below(home.record.path, path), data)


def _truncated(home: ElectionFolder) -> Iterator[tuple[Location, bytes]]:
    """Yield each emptied or truncated file, with its copy's bytes."""
    copies = []
    with suppress(OSError):  # another user may read the record, but not the private folder
        copies = list(walk_files(home.copies, leftovers=True))
    for copy in copies:
        path = home.path / name_below(home.copies, copy.path)
        with suppress(WrongFile):  # the step that needs the file reports that it is missing
            found, kept = file_info(path), file_info(copy.path)
            is_shorter = found and kept and found.size < kept.size
            data = read_bounded(copy.path, MAX_FILE_BYTES) if is_shorter else b""
            if data and data.startswith(read_bounded(path, MAX_FILE_BYTES)):
                yield path, data


def _signed_digests(home: ElectionFolder) -> set[bytes]:
    """Return the digests that the log has signed: its own entries, and what its seal and its end name."""
    log = LogReader(home.record.path, load_key(home.private / LOG_KEY, NoteSigner).note_key)
    digests = {entry.digest for _, entry in log.entries() if entry.kind != Kind.BALLOT}
    for folder in (home.record, RecordFolder(home.copy_of(home.record.path))):
        with suppress(*REFUSALS):
            if (seal := folder.read(layout.SEAL, Seal)).digest() in digests:
                digests |= {seal.manifest, seal.keys, seal.drill, seal.circle or b""}
        with suppress(*REFUSALS):
            if (end := folder.read(layout.END, End)).digest() in digests:
                digests |= {file.digest for file in end.files}
    return digests
