# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to the files of a published record and of an election folder; every read is typed and size-limited.

Spec: REC
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import takewhile
from pathlib import Path
from typing import Generic, cast, overload

from typing_extensions import TypeVar

from evote._core.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote._core.encoding.canonical_document_base import Document
from evote._core.manifest.sealed_manifest import LaterFormat, Manifest
from evote._core.params import MAX_AMENDMENTS
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.keys import KeyRecord
from evote._core.record.log_tiles import (
    CHECKPOINT,
    MAX_BALLOT_BUNDLE_BYTES,
    entries_path,
    is_log_path,
    is_tile_path,
    tile_path,
    tile_widths,
)
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection, verify_digests
from evote._core.record.setup_verification import verify_setup
from evote._core.record.signed_acts import Seal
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
from evote.phrases import Phrase, printable
from evote.storage.election.log_reader import LogReader, read_checkpoint
from evote.storage.file_location_type import Location, RecordSource, as_location, name_below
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

MAX_FILE_BYTES = 64 << 20
_ATTEMPTS = 4
_PAUSE_SECONDS = 0.05
_BACKED_UP = (
    *paths.SET_UP_FILES,
    paths.CIRCLE,
    paths.SEAL,
    paths.OPEN,
    paths.CLOSE,
    paths.MINUTES,
    paths.END,
)
T = TypeVar("T")
Location_co = TypeVar("Location_co", bound=Location, covariant=True, default=Location)


def max_file_bytes(name: str) -> int:
    """Return the size limit of a file by its path in an election, an archive or a record; bundles have their own."""
    return MAX_BALLOT_BUNDLE_BYTES if "ballots" in name.split("/")[:-1] else MAX_FILE_BYTES


class RecordFolder(Generic[Location_co]):
    """The published files of an election, in a folder of any storage.

    Args:
        path: A path, a storage, a `StoragePath`, or a mapping of relative names to contents, which is never changed.

    Attributes:
        path: The folder, whose contents are untrusted; a `Path` if a path was given.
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
        """The `private` folder next to this public record if it is the election office's own; None for a copy."""
        election_folder = ElectionFolder(self.path.parent)
        # A root is its own parent, and a folder `private` inside a record must not pass for the office's.
        is_beside = election_folder.path != self.path
        return election_folder.private if is_beside and election_folder.is_office else None

    def has(self, name: str) -> bool:
        """Tell whether the record has a regular file of this relative name."""
        return is_file(self.path / name)

    def bytes_of(self, name: str, limit: int = MAX_FILE_BYTES) -> bytes:
        """Return the contents of one of the record's files, which may have at most `limit` bytes.

        Raises:
            VerificationError: It is missing, not a plain file or too long (REC-2).
            NoRecord: There is no such folder (REC-2).
            CouldNotCheck: It cannot be read.
        """
        try:
            return read_bounded(self.path / name, limit)
        except WrongFile:
            if not is_folder(self.path):
                raise NoRecord(self._explain_missing_seal(), check="REC-2", subject=name) from None
            raise VerificationError(
                "{name} is missing, too long or not a regular file.",
                name=printable(name),
                check="REC-2",
                subject=name,
            ) from None

    def read(self, name: str, kind: type[AnyDocument]) -> AnyDocument:
        """Read one of the record's files and parse it as a document of class `kind`.

        Raises:
            VerificationError: See `bytes_of` (REC-2).
            EncodingError: Not the canonical bytes of this kind (ENC); `subject` is the file.
        """
        with concerning(name, EncodingError):
            return kind.from_bytes(self.bytes_of(name, kind.max_bytes))

    def read_if_present(self, name: str, kind: type[AnyDocument]) -> AnyDocument | None:
        """Read and parse one of the record's documents; return None if the record has no such file."""
        return self.read(name, kind) if self.has(name) else None

    def write(self, name: str, document: Document) -> bytes:
        """Write a document into the record, atomically and durably, and return its bytes."""
        data = document.to_bytes()
        write_durably(self.path / name, data)
        return data

    def head(self) -> bytes:
        """Return the text of the log's current checkpoint without its signatures, unverified; b"" if there is none."""
        try:
            return self.bytes_of(CHECKPOINT, MAX_NOTE_BYTES).partition(b"\n\n")[0]
        except (NoRecord, VerificationError):
            return b""

    def while_still(self, read: Callable[[], T]) -> T:
        """Return `read()`, retrying if it fails while a publication is replacing the log's files.

        Raises:
            CouldNotCheck: The publication is still running, or was interrupted.

        Spec: ANS-1
        """
        for attempt in range(_ATTEMPTS):
            time.sleep(attempt * _PAUSE_SECONDS)
            head = self.head()
            try:
                return read()
            except REFUSALS as error:
                if self.head() == head and not (
                    error.check == "BRD-14" and self._is_from_other_log_size(error.subject, head)
                ):
                    raise
        raise self.unfinished()

    def unfinished(self) -> CouldNotCheck:
        """Return the `CouldNotCheck` error for an office's record that is in the middle of a publication."""
        return CouldNotCheck(
            "A publication is under way or was interrupted. Verify again after: evote status {folder}",
            folder=self.path.parent,
            check="ANS-1",
        )

    def _is_from_other_log_size(self, name: str, head: bytes) -> bool:
        """Tell whether a file in the election office's own record is a log file for another size of the log."""
        size = Checkpoint.from_text(head.decode() + "\n").size
        return is_tile_path(name) and not is_log_path(name, size) and self.office_private is not None

    def files(self) -> Iterator[str]:
        """Yield the relative name of every file in the record, including links and special files.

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
        """Read the record's seal, manifest, keys and amendments, and return them as a `PublicElection`.

        Seal, manifest and key are verified, once in each process; the seal's signatures only when the election is used.

        Raises:
            StateError: Nothing is sealed here (ACT-1).
            VerificationError: A file is missing (REC-2), or the seal (ACT-1), manifest (MAN) or key (KEY, MOD) is
                invalid.
            EncodingError: A file is not canonical (ENC).
        """
        if not self.has(paths.SEAL):
            raise StateError(self._explain_missing_seal(), check="ACT-1")
        try:
            seal = self.read(paths.SEAL, Seal)
        except EncodingError:
            with suppress(*REFUSALS):  # a later manifest would explain it, and raises `LaterFormat`
                self.read(paths.MANIFEST, Manifest)
            raise
        election = PublicElection(
            seal,
            self._manifest(seal),
            self.read(paths.KEYS, KeyRecord),
            tuple(self._amendments()),
        )
        self._verify_setup(election, signed=False)
        return election

    def _manifest(self, seal: Seal, /) -> Manifest:
        try:
            return self.read(paths.MANIFEST, Manifest)
        except LaterFormat:
            if self.office_private is not None:  # the office's own seal gives the election id
                verify_digests(seal.digest(), seal.to_bytes(), self.bytes_of(paths.MANIFEST))
            raise

    def _verify_setup(self, election: PublicElection, *, signed: bool = True) -> None:
        verify_setup(election, signed=signed)

    def verify_is_record(self) -> None:
        """Raise an error if the folder is clearly not an election's public record; a missing `seal.json` is allowed.

        Raises:
            TooEarly: It is the record of an election that is not sealed yet (ACT-1).
            NoRecord: It holds no seal, keys or checkpoint (ACT-1).

        Spec: ANS-7
        """
        if not any(exists(self.path / name) for name in (paths.SEAL, paths.KEYS, CHECKPOINT)):
            kind = TooEarly if self._is_in_election_folder() else NoRecord
            raise kind(self._explain_missing_seal(), check="ACT-1")

    def _is_in_election_folder(self) -> bool:
        """Tell whether this is the `record` subfolder of an election folder, or of a trustee's copy of one."""
        election_folder = ElectionFolder(self.path.parent)
        return election_folder.record.path == self.path and (
            election_folder.is_office or is_file(election_folder.path / paths.MANIFEST)
        )

    def _explain_missing_seal(self) -> Phrase:
        """Return the error message for a path that holds no sealed election, with the likeliest cause."""
        where = printable(self.path)
        if is_file(self.path):
            return Phrase("{path} is a file; give the record's folder.", path=where)
        if ElectionFolder(self.path).is_sealed:
            record = printable(ElectionFolder(self.path).record.path)
            return Phrase(
                "{folder} is an election folder; its record is {record}.", folder=where, record=record
            )
        if self._is_in_election_folder():
            parent = printable(self.path.parent)
            return Phrase(
                "The election is not sealed yet; evote status {folder} says what comes next.", folder=parent
            )
        if exists(self.path):
            return Phrase(
                "{folder} holds no sealed election: there is no {file}.", folder=where, file=paths.SEAL
            )
        return Phrase("{folder} does not exist.", folder=where)

    def is_cancelled(self) -> bool:
        """Tell cheaply whether the last amendment is a cancellation; `PublicElection.cancellation` verifies it."""
        last = 0
        while self.has(paths.amendment_path(last + 1)):
            last += 1
        with suppress(*REFUSALS):  # whoever reads the election names the damaged file
            return bool(last) and self.read(paths.amendment_path(last), Amendment).change.what == "cancel"
        return False

    def paper_acts(self) -> tuple[PaperAct, ...]:
        """Read the committee's paper count and its corrections, unverified; the last one counts."""
        names = takewhile(self.has, map(paths.paper_path, range(1, paths.MAX_PAPER_ACTS + 1)))
        return tuple(self.read(name, PaperAct) for name in names)

    def _amendments(self) -> Iterator[Amendment]:
        for number in range(1, MAX_AMENDMENTS + 1):
            if (amendment := self.read_if_present(paths.amendment_path(number), Amendment)) is None:
                return
            yield amendment

    def log(self, election: PublicElection) -> LogReader:
        """Open a reader of the election's public log, verifying its checkpoint with the key fixed at sealing."""
        self._verify_setup(election)
        return LogReader(self.path, log_key(election))

    def log_files(self, election: PublicElection) -> Iterator[tuple[str, bytes]]:
        """Yield the name and contents of the files in which a client looks up a ballot.

        These are the checkpoint, the tiles of leaf hashes and of entries that it covers, and any closing with its
        witnesses' cosignatures (CKP-1).
        """
        self._verify_setup(election)
        yield CHECKPOINT, (note := self.bytes_of(CHECKPOINT))
        for number, width in tile_widths(Checkpoint.from_note(note, log_key(election)).size):
            for name in (tile_path(0, number, width), entries_path(number, width)):
                yield name, self.bytes_of(name)
        if self.has(paths.CLOSE):
            yield paths.CLOSE, self.bytes_of(paths.CLOSE)
        if election.manifest.witnesses and self.has(paths.CLOSING_CHECKPOINT):
            yield paths.CLOSING_CHECKPOINT, self.bytes_of(paths.CLOSING_CHECKPOINT)

    def closing_checkpoint(self, election: PublicElection) -> Checkpoint:
        """Read the log checkpoint saved when the vote closed; verify its signature, but not that the log extends it."""
        self._verify_setup(election)
        return read_checkpoint(self.path / paths.CLOSING_CHECKPOINT, log_key(election))


class UnverifiedRecord(RecordFolder[Location]):
    """A record whose election is checked by somebody else: by `audit_record` in steps, or by a worker's parent."""

    def _verify_setup(self, election: PublicElection, *, signed: bool = True) -> None:
        """Check nothing."""

    def _manifest(self, _seal: Seal, /) -> Manifest:
        return self.read(paths.MANIFEST, Manifest)


class ElectionFolder(Generic[Location_co]):
    """The file layout of an election folder, whether it is the election office's own or a trustee's copy.

    Attributes:
        private: Keys, stores and the state of the log; a copy has none.
        copies: A backup of each act and proposal, under its path in the election folder.
        professions: The candidate lists' campaign statements, until they are sealed.
    """

    def __init__(self, path: Location_co) -> None:
        self.path = path
        self.record: RecordFolder[Location_co] = _BackedUpRecord(cast("Location_co", path / "record"))
        self.private = cast("Location_co", path / "private")
        self.copies = cast("Location_co", self.private / "copies")
        self.professions = cast("Location_co", path / "professions")

    @property
    def hosting_state(self) -> Location:
        """The file in which a server keeps what it must remember about an election that it runs."""
        return self.private / "exchange" / "state.json"

    @property
    def accounts_loading(self) -> Location:
        """A file that exists while a site has loaded only some of the voters' accounts; the vote cannot open then."""
        return self.private / "accounts-loading"

    @property
    def is_hosted(self) -> bool:
        """Whether a server runs this election through an `Exchange`; never true of a trustee's copy."""
        return is_file(self.hosting_state)

    @property
    def is_office(self) -> bool:
        """Whether this is the election office's own folder, with its `private` subfolder, and not a copy."""
        return is_folder(self.private)

    @property
    def is_sealed(self) -> bool:
        """Whether the election is sealed: its public record holds the signed act that fixes its setup."""
        return self.record.has(paths.SEAL)

    def election(self) -> PublicElection:
        """Read the sealed election's seal, manifest, keys and amendments from the folder's public record."""
        return self.record.election()

    def back_up(self, path: Location, data: bytes) -> None:
        """In the office's folder, back up a file about to be written, which only the committee could sign again.

        Spec: ANS-4
        """
        if self.is_office:
            write_durably(self.backup_path(path), data, mode=0o600)

    def backup_path(self, path: Location) -> Location:
        """Return the location of the backup of one of this election folder's files."""
        return self.copies / name_below(self.path, path)


class _BackedUpRecord(RecordFolder[Location_co]):
    """The public record inside an election folder, which backs up signed acts before it writes them."""

    def write(self, name: str, document: Document) -> bytes:
        """Write a document durably and return its bytes, first backing it up if it is a signed act or sealed file."""
        if name in _BACKED_UP or name.startswith((f"{paths.AMENDMENTS}/", f"{paths.PAPER}/")):
            ElectionFolder(self.path.parent).back_up(self.path / name, document.to_bytes())
        return super().write(name, document)


def fallback_count_folder(directory: Location, manifest: Manifest) -> RecordFolder | None:
    """Return the folder of a vote count made while the public log was unwritable; None without a complete one.

    Spec: RES-5
    """
    fallback = RecordFolder(directory / paths.OPENED)
    return fallback if fallback.has(paths.minutes_path(manifest.contests[-1].id)) else None


def log_key(election: PublicElection) -> NoteKey:
    """Return the log's public key as fixed at sealing.

    Raises VerificationError unless the key is named after the manifest's origin (ACT-1).
    """
    key = NoteKey.from_text(election.seal.log_key)
    if key.name != election.manifest.origin:
        raise VerificationError(
            "The log's key is not named after the origin.", check="ACT-1", subject=paths.SEAL
        )
    return key
