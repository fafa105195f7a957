# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's local copy of an election that lives on a server: its index, and updates that survive a crash.

Downloads wait in `.sync/incoming/`. To apply them, the copy's folders are moved to `.sync/work/`, changed there, and
moved back. So a command never reads half of an update: after a crash it finds an election at an earlier stage, or
none, and the next update repairs that.

Spec: RMT-20
"""

from __future__ import annotations

import hashlib
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import contextmanager
from typing import Annotated, ClassVar, Literal

from evote._core.crypto.signed_notes import NoteKey
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Digest, Field
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import CHECKPOINT, is_log_path, is_tile_path
from evote._core.record.signed_acts import Seal
from evote.errors import REFUSALS, BoardInconsistency, CouldNotCheck, EncodingError, StateError, WrongFile
from evote.office.remote_client.file_listing import ListedFile, is_exported_name
from evote.phrases import printable
from evote.storage.election.log_reader import LogReader
from evote.storage.election.received_copy import (
    COPIED,
    SYNC,
    SYNC_INDEX,
    is_copy_from_server,
    verify_no_links,
    verify_not_shared,
)
from evote.storage.election.record_folder import ElectionFolder, max_file_bytes
from evote.storage.election.trustee_inbox import INBOX
from evote.storage.file_location_type import Location, name_below
from evote.storage.files import (
    entries_of,
    exists,
    file_info,
    holds,
    is_file,
    is_folder,
    make_folder,
    move,
    read_bounded,
    read_document,
    remove_empty_folder,
    remove_file,
    remove_tree,
    storing,
    try_lock,
    walk_files,
    write_durably,
)


class IndexedFile(Part):
    """A file that the server has: its tag there ("" if it was only sent), and the SHA-256 of its content."""

    name: str
    tag: str
    digest: Digest


class CopyIndex(Document):
    """`.sync/index.json`: where a copy comes from, what it has received, and the history that the server has shown.

    Attributes:
        address: The link without its token.
        trustee: The id of the trustee whose link was last used; "" for a station's.
        seal: The latest seal in force, or empty.
        checkpoint: The latest signed checkpoint of that seal's log.
        is_opened: Whether the vote was opened under that seal, which can then never be replaced.
        replaced: The digests that trustees signed for earlier seals.
    """

    max_bytes: ClassVar[int] = 128 << 20

    type: Literal["evote/copy-index"] = "evote/copy-index"
    version: Literal[1] = 1
    address: str
    trustee: str = ""
    files: Annotated[tuple[IndexedFile, ...], Field(max_length=max_bytes)] = ()  # it grows with the roll
    seal: Bytes = b""
    checkpoint: Bytes = b""
    is_opened: bool = False
    replaced: tuple[Digest, ...] = ()


def is_trustees_own_copy(directory: Location) -> bool:
    """Tell whether a folder was filled through a trustee's own link; only the server says so, so no check uses it."""
    return is_copy_from_server(directory) and bool(_read_index(directory / SYNC / SYNC_INDEX).trustee)


def _read_index(path: Location) -> CopyIndex:
    try:
        return read_document(path, CopyIndex)
    except EncodingError:
        raise WrongFile(
            "{path} is damaged. Make a new copy in an empty folder.", path=printable(path), check="RMT-20"
        ) from None


@contextmanager
def updating_copy(folder: Location, address: str, trustee: str) -> Iterator[LocalCopy]:
    """Lock a copy for an update, creating it if needed, and undo what an interrupted update has left.

    Raises:
        StateError: The folder holds something else that an update would replace, or is being updated (RMT-20).
        WrongFile: It holds a symbolic link (EXC-4).
    """
    sync, index_path = folder / SYNC, folder / SYNC / SYNC_INDEX
    verify_not_shared(folder)
    verify_no_links(folder, (SYNC, *COPIED))
    is_foreign = not is_file(index_path) and any(exists(folder / top) for top in COPIED)
    if is_foreign or exists(ElectionFolder(folder).private):
        raise StateError(
            "{folder} holds another election; choose an empty folder.",
            folder=printable(folder),
            check="RMT-20",
        )
    with storing(folder):
        make_folder(sync)
    with try_lock(sync / "lock") as acquired:
        if not acquired:
            raise StateError("This copy is being updated in another window; try again.", check="RMT-20")
        index = _read_index(index_path) if is_file(index_path) else CopyIndex.make(address=address)
        if index.address != address:
            raise StateError(
                "{folder} is a copy from another address. Keep it, and choose an empty folder.",
                folder=printable(folder),
                check="RMT-20",
            )
        copy = LocalCopy(folder, index.replace(trustee=trustee))
        copy.save_index()
        copy.move_back()
        yield copy


class LocalCopy:
    """A copy that is locked for an update; see `updating_copy`.

    Attributes:
        digests: The SHA-256 of each file in the copy that an export may hold. Reading them all at every update means
            that a file which was damaged here is downloaded again.
    """

    def __init__(self, folder: Location, index: CopyIndex) -> None:
        self.folder, self._index = folder, index
        self._known = {file.name: file for file in index.files}
        self._work, self._incoming = folder / SYNC / "work", folder / SYNC / "incoming"
        self.digests: dict[str, bytes] = {}

    def save_index(self) -> None:
        """Write the index, if it has changed."""
        data = self._index.replace(files=[self._known[name] for name in sorted(self._known)]).to_bytes()
        if not holds(path := self.folder / SYNC / SYNC_INDEX, data):
            write_durably(path, data)

    def move_back(self) -> None:
        """Return what an interrupted update had moved away, unless it may be half changed, and read the copy."""
        if is_folder(self._work):
            # Only the inbox and a key that was dealt here cannot be downloaded again. The rest stays where it is, to
            # save downloads, until `apply` has made it whole.
            self._move_tops(self._work, self.folder, (INBOX, "ceremony"))
        self.digests = {
            name: hashlib.sha256(self.read(name)).digest()
            for top in COPIED
            for name in _names_below(self._home_of(top), top)
        }

    def _home_of(self, name: str) -> Location:
        return self._work if exists(self._work / name.partition("/")[0]) else self.folder

    def read(self, name: str) -> bytes:
        """Return the content of one of the copy's files."""
        return read_bounded(self._home_of(name) / name, max_file_bytes(name))

    # Files that were made here

    def is_new(self, name: str) -> bool:
        """Tell whether the copy has a file that it has neither received nor sent."""
        return name in self.digests and (
            name not in self._known or self._known[name].digest != self.digests[name]
        )

    def note_sent(self, name: str) -> None:
        """Remember that the server has accepted a file."""
        self._known[name] = IndexedFile.make(name=name, tag="", digest=self.digests[name])
        self.save_index()

    def set_aside(self, name: str) -> None:
        """Move a file that the server has refused to `.sync/refused/`, where no command takes it for valid."""
        write_durably(self.folder / SYNC / "refused" / name, self.read(name))
        remove_file(self._home_of(name) / name)
        del self.digests[name]

    # Files from the server

    def _is_current(self, name: str, listed: ListedFile) -> bool:
        known = self._known.get(name)
        return known is not None and (known.tag, known.digest) == (listed.tag, self.digests.get(name))

    def _incoming_path(self, name: str, listed: ListedFile) -> Location:
        return self._incoming / hashlib.sha256(f"{name} {listed.tag}".encode()).hexdigest()[:32]

    def lacks(self, name: str, listed: ListedFile) -> bool:
        """Tell whether a file must be downloaded: neither the copy nor an interrupted update has this version."""
        if self._is_current(name, listed):
            return False
        info = file_info(self._incoming_path(name, listed))
        return info is None or info.size != listed.size

    def receive(self, name: str, listed: ListedFile, data: bytes) -> None:
        """Keep a download until all are here."""
        write_durably(self._incoming_path(name, listed), data)

    def discard_downloads(self, listing: Mapping[str, ListedFile]) -> None:
        """Remove the downloads that are no longer listed, so that a server cannot fill the disk with versions."""
        wanted = {self._incoming_path(name, listed) for name, listed in listing.items()}
        for entry in entries_of(self._incoming, leftovers=True):
            if entry.path not in wanted:
                remove_file(entry.path)

    def _listed_bytes(self, name: str, listed: ListedFile) -> bytes:
        is_current = self._is_current(name, listed)
        return self.read(name) if is_current else read_bounded(self._incoming_path(name, listed), listed.size)

    def accept_history(self, listing: Mapping[str, ListedFile]) -> bool:
        """Check that the downloaded election continues the one that this copy has seen, and remember its log.

        Return False if the log's files do not fit together, as in the middle of a publication.

        Raises:
            BoardInconsistency: The seal was replaced against the rules (RMT-15), or the log rewritten (BRD-15).
        """
        try:
            return self._accept_history(listing)
        except REFUSALS as error:
            if error.check in ("RMT-15", "BRD-15"):
                raise
            return False

    def _accept_history(self, listing: Mapping[str, ListedFile]) -> bool:
        index = self._index
        files = {
            name.removeprefix("record/"): self._listed_bytes(name, listed)
            for name, listed in listing.items()
            if name in (f"record/{paths.SEAL}", f"record/{CHECKPOINT}")
            or (name.startswith("record/tile/") and not name.startswith("record/tile/entries/"))
        }
        if index.is_opened and not files:
            raise CouldNotCheck(
                "The server does not show the vote that this copy has seen open, so ballots may be lost. The copy was "
                "left as it is; keep it, and tell the other trustees.",
                check="RMT-20",
            )
        if paths.SEAL not in files or CHECKPOINT not in files:
            return not index.seal and paths.SEAL not in files
        seal = Seal.from_bytes(files[paths.SEAL])
        log = LogReader(files, key := NoteKey.from_text(seal.log_key))
        tiles = filter(is_tile_path, (name.removeprefix("record/") for name in listing))
        if not all(is_log_path(name, log.checkpoint.size) for name in tiles):
            return False
        if index.seal == files[paths.SEAL]:
            log.verify_extends(Checkpoint.from_note(index.checkpoint, key))
        elif index.seal:
            # One proposal gives several election ids, by who signs it; so seals are compared without their signatures.
            replaced = (*index.replaced, Seal.from_bytes(index.seal).signed_bytes())
            if index.is_opened or not seal.supersedes or seal.signed_bytes() in replaced:
                raise BoardInconsistency(
                    "The server shows an election that cannot follow the sealed one in this copy. The copy was left "
                    "as it is; keep it, and tell the other trustees.",
                    check="RMT-15",
                )
            index = index.replace(replaced=replaced)
        self._index = index.replace(
            seal=files[paths.SEAL],
            checkpoint=files[CHECKPOINT],
            is_opened=index.is_opened or f"record/{paths.OPEN}" in listing,
        )
        return True

    def apply(self, listing: Mapping[str, ListedFile], keep: Collection[str]) -> int:
        """Make the copy equal to the listing, apart from the files to `keep`; return how many files were written."""
        changed = [name for name in listing if name not in keep and not self._is_current(name, listing[name])]
        gone = [name for name in self.digests if name not in listing and name not in keep]
        if changed or gone:
            self._move_tops(self.folder, self._work, reversed(COPIED))
        for name in gone:
            remove_file(self._work / name)
            self._remove_empty_folders(name)
        for name in changed:
            source, target = self._incoming_path(name, listing[name]), self._work / name
            digest = hashlib.sha256(read_bounded(source, listing[name].size)).digest()
            self._known[name] = IndexedFile.make(name=name, tag=listing[name].tag, digest=digest)
            with storing(target):
                make_folder(target.parent)
                move(source, target)
        self._known = {name: file for name, file in self._known.items() if name in listing or name in keep}
        self.save_index()
        self._move_tops(self._work, self.folder, COPIED)
        remove_tree(self._work)
        remove_tree(self._incoming)
        return len(changed)

    def _remove_empty_folders(self, name: str) -> None:
        """Remove the folders that a removed file leaves empty: commands tell an election's stage by some of them."""
        while (name := name.rpartition("/")[0]) and not entries_of(self._work / name, leftovers=True):
            remove_empty_folder(self._work / name)

    @staticmethod
    def _move_tops(source: Location, target: Location, tops: Iterable[str]) -> None:
        for top in tops:
            if not exists(source / top):
                continue
            with storing(target / top):
                make_folder(target)
                if not is_folder(target / top):
                    move(source / top, target / top)
                    continue
                # A command has written there since an update was interrupted; its files are the newer ones.
                for name in _names_below(source, top):
                    if not exists(target / name):
                        make_folder((target / name).parent)
                        move(source / name, target / name)
            remove_tree(source / top)


def _names_below(folder: Location, top: str) -> list[str]:
    """Return the names of the files at or below `top` that an export may hold; others are never touched."""
    found = [name_below(folder, entry.path) for entry in walk_files(folder / top, leftovers=True)]
    return list(filter(is_exported_name, [top] if is_file(folder / top) else found))
