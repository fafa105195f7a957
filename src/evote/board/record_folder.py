# SPDX-License-Identifier: GPL-3.0-or-later
"""The record and the election folder on disk; every read is typed and bounded.

Spec: REC
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Generic, cast, overload

from typing_extensions import TypeVar

from evote.board.log_reader import LogReader, read_checkpoint
from evote.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote.encoding import Document
from evote.errors import (
    REFUSALS,
    CouldNotCheck,
    EncodingError,
    NoRecord,
    StateError,
    TooEarly,
    VerificationError,
    WrongFile,
    concerning,
)
from evote.manifest import Manifest
from evote.params import MAX_AMENDMENTS
from evote.phrases import Phrase, printable
from evote.record import layout
from evote.record.acts import Seal
from evote.record.amendments import Amendment
from evote.record.checkpoint import Checkpoint
from evote.record.election import PublicElection
from evote.record.keys import KeyRecord
from evote.record.log_tiles import CHECKPOINT, is_log_name, is_log_path
from evote.storage.files import (
    AnyDocument,
    exists,
    is_file,
    is_folder,
    is_link,
    read_bounded,
    walk_files,
    write_durably,
)
from evote.storage.location import Location, RecordSource, as_location, name_below

MAX_FILE_BYTES = 64 << 20
_ATTEMPTS, _PAUSE = 4, 0.05  # seconds
_COPIED = (
    *layout.SET_UP_FILES,
    layout.CIRCLE,
    layout.SEAL,
    layout.OPEN,
    layout.CLOSE,
    layout.MINUTES,
    layout.END,
)
T = TypeVar("T")
Location_co = TypeVar("Location_co", bound=Location, covariant=True, default=Location)


class RecordFolder(Generic[Location_co]):
    """A record on disk.

    Attributes:
        path: The folder; what it holds is untrusted.
    """

    @overload
    def __init__(self: RecordFolder[Path], path: Path | str) -> None: ...
    @overload
    def __init__(self, path: Location_co) -> None: ...
    @overload
    def __init__(self: RecordFolder[Location], path: RecordSource) -> None: ...
    def __init__(self, path: RecordSource) -> None:
        self.path: Location_co = cast("Location_co", as_location(path))

    @property
    def office_private(self) -> Location | None:
        """The private folder next to this record if it is the office's own; None for a copy."""
        home = ElectionFolder(self.path.parent)
        # A root is its own parent, and a folder `private` inside a record must not pass for the office's.
        return home.private if home.path != self.path and home.is_office else None

    def has(self, name: str) -> bool:
        """Tell whether a file exists."""
        return is_file(self.path / name)

    def bytes_of(self, name: str, limit: int = MAX_FILE_BYTES) -> bytes:
        """Read a file.

        Raises:
            VerificationError: It is missing, not a plain file or too long (REC-2).
            NoRecord: There is no such folder (REC-2).
            CouldNotCheck: It cannot be read.
        """
        try:
            return read_bounded(self.path / name, limit)
        except WrongFile:
            if not is_folder(self.path):
                raise NoRecord(self._why_not_sealed(), check="REC-2", subject=name) from None
            raise VerificationError(
                "{name} is missing, too long or not a regular file.",
                name=printable(name),
                check="REC-2",
                subject=name,
            ) from None

    def read(self, name: str, kind: type[AnyDocument]) -> AnyDocument:
        """Read a published object.

        Raises:
            VerificationError: See `bytes_of` (REC-2).
            EncodingError: Not the canonical bytes of this kind (ENC); `subject` is the file.
        """
        with concerning(name, EncodingError):
            return kind.from_bytes(self.bytes_of(name, kind.max_bytes))

    def write(self, name: str, document: Document) -> bytes:
        """Write a published object durably and return its bytes."""
        data = document.to_bytes()
        write_durably(self.path / name, data)
        return data

    def head(self) -> bytes:
        """Return the current text of the checkpoint, unverified; b"" if there is none."""
        try:
            return self.bytes_of(CHECKPOINT, MAX_NOTE_BYTES).partition(b"\n\n")[0]
        except VerificationError:
            return b""

    def while_still(self, read: Callable[[], T]) -> T:
        """Call `read`, retrying if it fails while a publication is replacing the log's files.

        Raises:
            CouldNotCheck: The publication is still running, or was interrupted.

        Spec: ANS-1
        """
        for attempt in range(_ATTEMPTS):
            time.sleep(attempt * _PAUSE)
            head = self.head()
            try:
                return read()
            except REFUSALS as error:
                if self.head() == head and not (
                    error.check == "BRD-14" and self._is_passing(error.subject, head)
                ):
                    raise
        raise self.unfinished()

    def unfinished(self) -> CouldNotCheck:
        """Return the error for an office's record that is in the middle of a publication."""
        return CouldNotCheck(
            "A publication is under way or was interrupted. Verify again after: evote status {folder}",
            folder=self.path.parent,
            check="ANS-1",
        )

    def _is_passing(self, name: str, head: bytes) -> bool:
        """Tell whether this is the office's record and the file belongs to its log at another size."""
        size = Checkpoint.from_text(head.decode() + "\n").size
        return is_log_name(name) and not is_log_path(name, size) and self.office_private is not None

    def files(self) -> Iterator[str]:
        """Yield the relative path of everything that is not a folder.

        Raises:
            StorageError: The folder cannot be read.
        """
        for entry in walk_files(self.path):
            yield name_below(self.path, entry.path)

    def names_in(self, folder: str) -> list[str]:
        """Return the relative paths of all files under a subfolder, sorted."""
        found = () if is_link(self.path / folder) else walk_files(self.path / folder)
        return sorted(name_below(self.path, entry.path) for entry in found)

    def election(self) -> PublicElection:
        """Read seal, manifest, keys and amendments.

        Raises:
            StateError: Nothing is sealed here (ACT-1).
            VerificationError: A file is missing, or the seal names others (REC-2, ACT-1).
            EncodingError: A file is not canonical (ENC).
        """
        if not self.has(layout.SEAL):
            raise StateError(self._why_not_sealed(), check="ACT-1")
        return PublicElection(
            self.read(layout.SEAL, Seal),
            self.read(layout.MANIFEST, Manifest),
            self.read(layout.KEYS, KeyRecord),
            tuple(self._amendments()),
        )

    def verify_is_record(self) -> None:
        """Refuse a path that nobody could take for a record. One that has only lost its seal passes.

        Raises:
            TooEarly: It is the record of an election that is not sealed yet (ACT-1).
            NoRecord: It holds no seal, keys or checkpoint (ACT-1).

        Spec: ANS-7
        """
        if not any(exists(self.path / name) for name in (layout.SEAL, layout.KEYS, CHECKPOINT)):
            kind = TooEarly if self._is_of_an_election() else NoRecord
            raise kind(self._why_not_sealed(), check="ACT-1")

    def _is_of_an_election(self) -> bool:
        """Tell whether this is where an election folder, or a trustee's copy of it, has its record."""
        home = ElectionFolder(self.path.parent)
        return home.record.path == self.path and (home.is_office or is_file(home.path / layout.MANIFEST))

    def _why_not_sealed(self) -> Phrase:
        where = printable(self.path)
        if is_file(self.path):
            return Phrase(
                "{path} is a file; a record is a folder. If it is packed, unpack it first.", path=where
            )
        if ElectionFolder(self.path).is_sealed:
            record = printable(ElectionFolder(self.path).record.path)
            return Phrase(
                "{folder} is an election folder; its record is {record}.", folder=where, record=record
            )
        if self._is_of_an_election():
            parent = printable(self.path.parent)
            return Phrase(
                "The election is not sealed yet; evote status {folder} says what comes next.", folder=parent
            )
        if exists(self.path):
            return Phrase(
                "{folder} holds no sealed election: there is no {file}.", folder=where, file=layout.SEAL
            )
        return Phrase("{folder} does not exist.", folder=where)

    def _amendments(self) -> Iterator[Amendment]:
        for number in range(1, MAX_AMENDMENTS + 1):
            name = layout.amendment_path(number)
            if not self.has(name):
                return
            yield self.read(name, Amendment)

    def log(self, election: PublicElection) -> LogReader:
        """Open the log under the key that the seal pins."""
        return LogReader(self.path, log_key(election))

    def closing_checkpoint(self, election: PublicElection) -> Checkpoint:
        """Read the closing checkpoint; its signature is checked, its place in the log is not."""
        return read_checkpoint(self.path / layout.CLOSING_CHECKPOINT, log_key(election))


class ElectionFolder(Generic[Location_co]):
    """The layout of an election folder, the office's or a trustee's copy.

    Attributes:
        private: Keys, stores and the state of the log; a copy has none.
        copies: A second copy of each act and proposal, under its path in the election folder.
        professions: The lists' statements, until they are sealed.
    """

    def __init__(self, path: Location_co) -> None:
        self.path = path
        self.record: RecordFolder[Location_co] = _OwnRecord(cast("Location_co", path / "record"))
        self.private = cast("Location_co", path / "private")
        self.copies = cast("Location_co", self.private / "copies")
        self.professions = cast("Location_co", path / "professions")

    @property
    def is_office(self) -> bool:
        """Whether this is the office's own folder."""
        return is_folder(self.private)

    @property
    def is_sealed(self) -> bool:
        """Whether the record holds a seal."""
        return self.record.has(layout.SEAL)

    def election(self) -> PublicElection:
        """Read the sealed election; see `RecordFolder.election`."""
        return self.record.election()

    def keep_copy(self, path: Location, data: bytes) -> None:
        """At the office, keep a copy of a file that is about to be written and cannot be made again without the bureau.

        Spec: ANS-4
        """
        if self.is_office:
            write_durably(self.copy_of(path), data, mode=0o600)

    def copy_of(self, path: Location) -> Location:
        """Return where the copy of a file of this folder is kept."""
        return self.copies / name_below(self.path, path)


class _OwnRecord(RecordFolder[Location_co]):
    """The record in an election folder."""

    def write(self, name: str, document: Document) -> bytes:
        """Write a published object durably and return its bytes; keep a copy of an act, or of what it seals."""
        if name in _COPIED or name.startswith(f"{layout.AMENDMENTS}/"):
            ElectionFolder(self.path.parent).keep_copy(self.path / name, document.to_bytes())
        return super().write(name, document)


def fallback_count_folder(directory: Location, manifest: Manifest) -> RecordFolder | None:
    """Return the folder of a count made while the log was unwritable; None until it is complete.

    Spec: RES-5
    """
    beside = RecordFolder(directory / layout.OPENED)
    return beside if beside.has(layout.minutes_path(manifest.contests[-1].id)) else None


def log_key(election: PublicElection) -> NoteKey:
    """Return the log key pinned by the seal; it must be named after the origin (ACT-1)."""
    key = NoteKey.from_text(election.seal.log_key)
    if key.name != election.manifest.origin:
        raise VerificationError(
            "The log's key is not named after the origin.", check="ACT-1", subject=layout.SEAL
        )
    return key
