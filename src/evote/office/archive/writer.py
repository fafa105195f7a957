# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing an election's archive: the public files in the clear, the roll and attendance encrypted.

Spec: ARC-1 to ARC-4
"""

from __future__ import annotations

import hashlib
import io
import secrets
import tarfile
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Final

from evote._core.crypto.password_encryption import (
    STANDARD_COST,
    TOY_COST,
    PasswordCost,
    encrypt_with_key,
    encrypt_with_password,
)
from evote._core.crypto.signed_notes import NoteSigner
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._core.record.archive import (
    ARCHIVE_README,
    CONTENTS,
    ISSUER_FILES,
    ROLL_DATA,
    ROLL_HEADER,
    Archive,
    ArchivedFile,
    EncryptedRollHeader,
    RollLock,
)
from evote._core.record.key_share import SealedSecret
from evote._internal.progress import with_progress
from evote.errors import REFUSALS, ParameterError, StateError, WrongFile, storage_error
from evote.keys.activation_codes import verify_new_code
from evote.office.box.attendance_and_turnout import export_attendance
from evote.office.box.election_phase import Phase
from evote.office.box.service_keys import REGISTER_KEY, load_service_key
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.render import render_documents
from evote.office.endings import end_of_voting, read_abandonment
from evote.office.setup.issuer_notes import received_notes
from evote.office.setup.voter_keys import stored_keys
from evote.office.trustee_file_checks import InboxValidator
from evote.phrases import Phrase, printable
from evote.storage.credentials.files import write_notes
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.election.manifest_draft_file import DRAFT_FILE
from evote.storage.election.outside_record import verify_outside_record
from evote.storage.election.record_folder import ElectionFolder, max_file_bytes
from evote.storage.election.trustee_inbox import CHECKED, DESTROYED
from evote.storage.election.unsealed_key_record_reader import CEREMONY_FILES
from evote.storage.file_location_type import Location, local_path, name_below, suffix_of
from evote.storage.files import (
    exists,
    is_file,
    is_folder,
    make_folder,
    move,
    paths_in,
    read_bounded,
    remove_file,
    remove_tree,
    walk_files,
    write_durably,
)
from evote.storage.folder import sync_descriptor
from evote.verify.audit import audit_record
from evote.verify.local_workers import local_engine, workers_for
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions

_KEY_BYTES: Final = 32
_README: Final = """\
This is what is kept of one election until two years after its closing.

record/      the public record: anybody can verify it (evote verify record)
documents/   the minutes as printed, if they were made
statements/  what the trustees signed of their key shares, if they had signed anything
operations/  the log of operations, with what came after the end of the record
election/    the election's folder as people edited it, and the key ceremony
sealed/      the roll with the attendance marks, under the codes of those whom sealed/roll.json names
contents.json  SHA-256 of every file, signed

To verify the count without a terminal, open evote's trustee.html in a browser, press "Verify an election's record",
and choose this archive. Get that page from somebody whom you trust and who did not run the vote.
evote archive verify BUNDLE compares every file with the list. evote purge BUNDLE says what must be destroyed when.

Ceci est ce qui est conserv\u00e9 d'une \u00e9lection pendant deux ans apr\u00e8s sa cl\u00f4ture. evote archive verify
compare chaque fichier \u00e0 la liste sign\u00e9e ; evote purge dit ce qui doit \u00eatre d\u00e9truit, et quand.
Pour v\u00e9rifier le d\u00e9pouillement sans terminal, ouvrez la page trustee.html d'evote dans un navigateur, et
donnez-lui cette archive. Demandez cette page \u00e0 une personne de confiance, qui n'a pas organis\u00e9 le vote.
"""


@dataclass(frozen=True, slots=True)
class RollKeeper:
    """A person who can decrypt the archived roll, and their secret code."""

    holder: str
    code: str

    def __repr__(self) -> str:
        return f"Lock({self.holder!r})"


@dataclass(frozen=True, slots=True)
class ArchiveSettings:
    """The settings for writing an election's archive.

    Attributes:
        reason: Why the roll and attendance are exported, for the log of operations.
        locks: The people who can decrypt the roll, each one alone.
        cost: The cost of deriving a key from a code, which slows down guessing.
        documents: Human-readable documents to include, by file name.
    """

    actor: str
    reason: str
    now: float
    locks: tuple[RollKeeper, ...]
    cost: PasswordCost
    documents: Mapping[str, bytes]

    @classmethod
    def of(
        cls,
        manifest: Manifest,
        keepers: Mapping[str, str],
        documents: Mapping[str, bytes],
        *,
        actor: str,
        reason: str,
        now: float,
    ) -> ArchiveSettings:
        """Return the settings for an election, given the keepers' codes by name."""
        locks = tuple(RollKeeper(name, code) for name, code in keepers.items())
        cost = TOY_COST if manifest.sizes.toy else STANDARD_COST
        return cls(actor, reason or "archive", now, locks, cost, documents)


def verify_name_is_free(out: Location) -> None:
    """Raise `WrongFile` if an archive would replace something (ARC-4)."""
    if exists(out):
        raise WrongFile("{path} already exists; choose another name.", path=printable(out), check="ARC-4")


@dataclass(frozen=True, slots=True)
class ArchiveSource:
    """An ended election, wherever it is kept.

    Attributes:
        closed: As `end_of_voting`.
        export_roll: Logs the export, and returns the attendance list and any of `ISSUER_FILES`, by name.
        files: Lists what is archived in the clear, by its name there. A `Location` is read only when it is copied.
        signer: Called once all is copied. It returns the name and key that sign the list of contents.
    """

    election: bytes
    closed: int
    export_roll: Callable[[], tuple[bytes, Mapping[str, bytes]]]
    files: Callable[[], Mapping[str, Location | bytes]]
    signer: Callable[[], tuple[str, NoteSigner | None]]


def unfinished_error() -> StateError:
    """Return the refusal to archive a vote that is neither counted, cancelled nor abandoned."""
    return StateError("The election has not ended yet; finish the tally first.", check="ARC-4")


def verify_request(manifest: Manifest, out: Location, keepers: Mapping[str, str]) -> None:
    """Refuse a wrong place or weak codes, before the record is verified and the export of the roll is logged."""
    verify_outside_record(out)
    verify_name_is_free(out)
    if suffix_of(out) == ".tar":
        local_path(out)
    for name, code in keepers.items():
        verify_new_code(code, (name,), rehearsed=manifest.mode == "TEST")
    if len(keepers) < 2:
        raise ParameterError(
            "Name at least two people who can open the roll: if one code is lost, the other still works.",
            check="ARC-2",
        )


def verify_for_archive(
    directory: Location, workers: int | None, progress: Progress, *, is_abandoned: bool
) -> tuple[dict[str, bytes], bool]:
    """Verify the record as far as it goes. Return the minutes and tables of a counted one, and the verdict."""
    record = ElectionFolder(directory).record
    if not (is_abandoned or record.is_cancelled()):
        return render_documents(directory, workers, progress)
    with local_engine(workers_for(directory, workers)) as engine:
        report = audit_record(
            record.path,
            until="sealed" if is_abandoned else "end",
            progress=progress,
            means=VerifyOptions(engine),
        )
    return {}, report.verified


def make_archive(directory: Location, out: Location, settings: ArchiveSettings) -> Archive:
    """Do `write_archive` for an election's folder. Its only change there is an event in the log of operations."""
    with BoxContext.open(directory, clock=lambda: settings.now) as context:
        has_ended = context.record.has(paths.SEAL) and context.phase in (Phase.TALLIED, Phase.CANCELLED)
        if not (has_ended or read_abandonment(directory)):
            raise unfinished_error()
        source = ArchiveSource(
            context.election.id,
            end_of_voting(directory),
            partial(_export_roll, context, settings),
            partial(_unencrypted_files, context),
            partial(_contents_signer, context),
        )
        return write_archive(source, out, settings)


def write_archive(source: ArchiveSource, out: Location, settings: ArchiveSettings) -> Archive:
    """Write an archive as a new folder or `.tar` file, one file at a time, and return its list of contents.

    Raises:
        ParameterError: A code for the roll is missing or too short (KEY-9).

    Spec: ARC-1 to ARC-4
    """
    verify_name_is_free(out)
    if not settings.locks:
        raise ParameterError("Specify who can open the sealed roll.", check="ARC-2")
    with _writing():
        make_folder(out.parent)
    sealed = _encrypt_roll(source, settings)
    # Listed after the export's event, and before the sink exists, since a failure here would leave it open.
    files = {
        **source.files(),
        **{f"documents/{name}": data for name, data in settings.documents.items()},
        **sealed,
        ARCHIVE_README: _README.encode(),
    }
    sink = (
        _TarSink(local_path(out), out.name.removesuffix(".tar"), source.closed)
        if suffix_of(out) == ".tar"
        else _FolderSink(out)
    )
    return _write_files(source, sink, files, settings)


def pack_record(directory: Location, out: Location) -> None:
    """Pack the public record of a closed vote into a tar file, replacing any earlier one.

    The file reveals nothing about the machine: it names no user, and every timestamp is the closing time.

    Spec: ARC-4
    """
    record = ElectionFolder(directory).record
    closed = end_of_voting(directory)
    sink = _TarSink(local_path(out), "record", closed)
    with _writing(sink.abort):
        for name, path in sorted(regular_files(record.path)):
            sink.add(name, read_bounded(path, max_file_bytes(name)))
        sink.finish()


def regular_files(top: Location) -> Iterator[tuple[str, Location]]:
    """Yield the relative name and path of each regular file, skipping leftovers of interrupted writes."""
    for entry in walk_files(top):
        if not entry.name.startswith(".") and entry.kind == "file":
            yield name_below(top, entry.path), entry.path


def _encrypt_roll(source: ArchiveSource, settings: ArchiveSettings) -> dict[str, bytes]:
    """Encrypt the list of who voted for the archive; return the data files and their header file, by name.

    The list is encrypted under a new key, and that key under each keeper's secret code.
    """
    election, key = source.election, secrets.token_bytes(_KEY_BYTES)
    locks = []
    for keeper in settings.locks:
        box = encrypt_with_password(
            key, keeper.code, EncryptedRollHeader.associated(election, "key"), cost=settings.cost
        )
        locks.append(RollLock.make(holder=keeper.holder, sealed=SealedSecret.of(box)))
    roll, issuer_files = source.export_roll()
    files = {
        ROLL_HEADER: EncryptedRollHeader.make(election=election, locks=tuple(locks)).to_bytes(),
        ROLL_DATA: encrypt_with_key(key, roll, EncryptedRollHeader.associated(election, "list")),
    }
    for name, data in issuer_files.items():
        files[ISSUER_FILES[name]] = encrypt_with_key(
            key, data, EncryptedRollHeader.associated(election, name)
        )
    return files


def _export_roll(context: BoxContext, settings: ArchiveSettings) -> tuple[bytes, dict[str, bytes]]:
    roll = export_attendance(context, actor=settings.actor, reason=settings.reason)
    if keys := stored_keys(context, context.manifest.issuer):  # the list cannot be checked without them
        notes = write_notes(received_notes(context.private, keys.issuer))
        return roll, {"keys.csv": keys.to_csv(), "notes.csv": notes}
    return roll, {}


def _unencrypted_files(context: BoxContext) -> dict[str, Location | bytes]:
    """Return the archive's unencrypted files, as source paths or bytes, by their name in the archive."""
    directory, found = context.directory, dict[str, Location | bytes]()
    tops = {"record": "record", "private/events": "operations"}
    tops |= {path.name: f"superseded/{path.name}" for path in paths_in(directory, "record-????????")}
    for top, name in tops.items():
        if is_folder(directory / top):
            found |= {f"{name}/{below}": path for below, path in regular_files(directory / top)}
    for name in (DRAFT_FILE, *(f"ceremony/{name}" for name in CEREMONY_FILES)):
        if is_file(directory / name):
            found[f"election/{name}"] = directory / name
    files = InboxValidator.of(directory)
    for trustee in context.election.keys.trustees:
        for name in (CHECKED, DESTROYED):
            statement = files.read_valid(directory, trustee.id, name)
            if statement is not None:
                found[f"statements/{trustee.id}/{name}"] = statement.to_bytes()
    return found


def _contents_signer(context: BoxContext) -> tuple[str, NoteSigner | None]:
    """Return the name and key that sign an archive's list of contents: the voter register's, else the log's.

    If both keys are lost, return ("nobody", None).
    """
    origin = context.manifest.origin
    for name, file in (("register", REGISTER_KEY), ("log", LOG_KEY)):
        with suppress(*REFUSALS):  # lost with the server; the list is still usable unsigned
            return name, load_service_key(context.private, file, origin)
    return "nobody", None


class _FolderSink:
    """Writes an archive as a folder, renamed into place once complete."""

    def __init__(self, out: Location) -> None:
        self._out, self._part = out, out.with_name(f".{out.name}.part")
        remove_tree(self._part)

    def add(self, name: str, data: bytes) -> None:
        write_durably(self._part / name, data)

    def finish(self) -> None:
        move(self._part, self._out)

    def abort(self) -> None:
        remove_tree(self._part)


def tar_member(name: str, size: int, time: int) -> tarfile.TarInfo:
    """Return a file's header, which says nothing of the machine."""
    member = tarfile.TarInfo(name)
    member.size = size
    member.mtime = time
    member.mode = 0o644
    return member


class _TarSink:
    """Writes an archive as a reproducible tar file, renamed into place once complete. It needs a disk."""

    def __init__(self, out: Path, top: str, time: int) -> None:
        self._out, self._part = out, out.with_name(f".{out.name}.part")
        self._top, self._time = top, time
        with _writing():
            make_folder(out.parent)
            self._file = self._part.open("wb")
        self._tar = tarfile.open(fileobj=self._file, mode="w", format=tarfile.USTAR_FORMAT)  # noqa: SIM115

    def add(self, name: str, data: bytes) -> None:
        self._tar.addfile(tar_member(f"{self._top}/{name}", len(data), self._time), io.BytesIO(data))

    def finish(self) -> None:
        self._tar.close()
        self._file.flush()
        sync_descriptor(self._file.fileno())
        self._file.close()
        move(self._part, self._out)

    def abort(self) -> None:
        self._file.close()
        remove_file(self._part)


def _write_files(
    source: ArchiveSource,
    sink: _FolderSink | _TarSink,
    files: Mapping[str, Location | bytes],
    settings: ArchiveSettings,
) -> Archive:
    """Write the files and then their signed list of contents to the archive, and return that list."""
    listed = []
    with _writing(sink.abort):
        for name, file in with_progress(Phrase("Copying the files"), sorted(files.items()), len(files)):
            data = file if isinstance(file, bytes) else read_bounded(file, max_file_bytes(name))
            listed.append(ArchivedFile.make(path=name, size=len(data), digest=hashlib.sha256(data).digest()))
            sink.add(name, data)
        name, signer = source.signer()
        archive = Archive.make(
            election=source.election,
            closed=source.closed,
            made=int(settings.now),
            files=tuple(listed),
            signer=name,
            signature=b"",
        )
        if signer is not None:
            archive = archive.replace(signature=signer.key.sign(archive.signed_bytes()))
        sink.add(CONTENTS, archive.to_bytes())
        sink.finish()
    return archive


@contextmanager
def _writing(abort: Callable[[], None] = lambda: None) -> Iterator[None]:
    """If writing fails, remove the partial output with `abort`; report an `OSError` as a `StorageError`."""
    try:
        yield
    except BaseException as error:
        abort()
        if not isinstance(error, OSError):
            raise
        raise storage_error(
            error, "The bundle cannot be written ({reason}); nothing was kept.", check="ARC-4"
        ) from None
