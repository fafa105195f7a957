# SPDX-License-Identifier: GPL-3.0-or-later
"""Files that record which election and closing root a key share has decrypted for, so that it serves no other.

Spec: SHR-5
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Final, Literal

from evote._core.encoding.canonical_document_base import Document
from evote._core.encoding.fields import Digest
from evote.errors import CouldNotCheck, EncodingError, StateError, WrongFile
from evote.storage.file_location_type import Location
from evote.storage.files import exists, hold_lock, make_folder, read_document, write_durably
from evote.storage.folder import FolderStorage
from evote.verify.parallel.cache import state_folder

NO_BOX: Final = bytes(32)
"""The root to which signing a cancellation binds a share. No box has it, so earlier releases refuse too (CAN-3)."""


class ShareUsage(Document):
    """A record of which ballots a key share has decrypted: the election, and the log's root hash at the closing."""

    type: Literal["evote/served"] = "evote/served"
    version: Literal[1] = 1
    keys: Digest
    election: Digest
    closing_root: Digest


class FileShareUsageLog:
    """Remembers in redundant files which set of ballots a key share has decrypted, so that it decrypts no other.

    It implements `ShareUsageLog`. All files are checked, and one successful write is enough.
    """

    def __init__(self, files: Sequence[Location]) -> None:
        self._files = tuple(files)

    @classmethod
    def of_share_file(cls, share_file: Location, trustee: str, keys_digest: bytes) -> FileShareUsageLog:
        """Return the usage history of a key share file, which is kept in a file beside it.

        For a share on a disk, a second copy is kept in the user's state folder.
        """
        key = keys_digest.hex()[:16]
        beside = share_file.with_name(f"{share_file.name}.{key}.served")
        is_on_disk = isinstance(share_file, Path) or type(share_file.storage) is FolderStorage
        if not is_on_disk:  # a share in another storage leaves nothing on this machine
            return cls((beside,))
        return cls((state_folder() / "served" / f"{key}-{trustee}.json", beside))

    def has_decrypted(self) -> bool:
        """Tell whether the key share has been used for any election's count, or to sign a cancellation."""
        return any(map(exists, self._files))

    def bind(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Durably restrict a key share to one set of ballots, before it decrypts anything.

        The set is identified by `closing_root`, the public log's root hash at the closing of the vote.

        Raises:
            StateError: The share was used for another election or closing root.
            StorageError: No copy of the history can be written.

        Spec: SHR-5
        """
        data = ShareUsage.make(keys=keys, election=election, closing_root=closing_root).to_bytes()
        with ExitStack() as locks:
            for path in self._files:  # two concurrent runs must not decrypt two sets of ballots
                with suppress(OSError):  # one of the folders may be read-only
                    make_folder(path.parent)
                    locks.enter_context(hold_lock(path.with_name(f"{path.name}.lock")))
            self.verify_allows(keys, election, closing_root)
            if not [path for path in self._files if _try_write(path, data)]:
                raise CouldNotCheck(
                    "Neither the state folder nor the share's folder is writable, so the share cannot be bound; "
                    "nothing was computed. Make one of them writable.",
                    check="SHR-5",
                )

    def verify_allows(self, keys: bytes, election: bytes, closing_root: bytes) -> None:
        """Raise `StateError` if `bind` would refuse this set of ballots; write nothing."""
        wanted = ShareUsage.make(keys=keys, election=election, closing_root=closing_root)
        for path in self._files:
            known = _read_usage(path)
            if known is not None and known.closing_root != closing_root:
                _verify_one_ending(known.closing_root, closing_root)
            if known is not None and known != wanted:
                raise StateError(
                    "This key share was used for another box (see {place}); it opens one box only. Compare "
                    "the fingerprint of the ballot box aloud with the committee.",
                    place=path,
                    check="SHR-5",
                )
        existing = [path for path in self._files if exists(path)]
        if existing and not any(map(_read_usage, existing)):
            raise StateError(
                "This share's usage history cannot be read: {place} is damaged. Compare the fingerprint of the "
                "ballot box aloud with the committee; if it is the same, remove that file and run the command again.",
                place=existing[0],
                check="SHR-5",
            )


def _verify_one_ending(known: bytes, wanted: bytes) -> None:
    """Refuse to both cancel and decrypt: the server could see the result, and then choose which to publish."""
    if known == NO_BOX:
        raise StateError("This key share has signed a cancellation, so it never decrypts.", check="CAN-3")
    if wanted == NO_BOX:
        raise StateError("This key share has decrypted, so it cannot sign a cancellation.", check="CAN-3")


def _read_usage(path: Location) -> ShareUsage | None:
    """Read the file that says which ballots a key share has decrypted; return None if it is missing or damaged."""
    try:
        return read_document(path, ShareUsage)
    except (WrongFile, EncodingError):
        return None


def _try_write(path: Location, data: bytes) -> bool:
    """Write a file of a key share's usage history, and tell whether that succeeded."""
    try:
        write_durably(path, data)
    except OSError:  # the other folder may be writable
        return False
    return True
