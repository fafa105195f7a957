# SPDX-License-Identifier: GPL-3.0-or-later
"""Archive formats: the list of contents, the header of the encrypted roll, and the record of destruction.

Spec: ARC
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Final, Literal

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Count, Digest, Field, Identifier, Remark, Text, Time
from evote._core.record.key_share import SealedSecret

CONTENTS: Final = "contents.json"
PURGE_FILE: Final = "purge.json"
ARCHIVE_README: Final = "README.txt"
ROLL_HEADER: Final = "sealed/roll.json"
ROLL_DATA: Final = "sealed/roll.bin"
ISSUER_FILES: Final = {"keys.csv": "sealed/keys.bin", "notes.csv": "sealed/notes.bin"}
"""With voting codes: where each is kept, encrypted like the roll, since it names voters."""
ArchivePath = Annotated[
    str, Field(pattern=r"^[A-Za-z0-9][A-Za-z0-9._-]*(?:/[A-Za-z0-9][A-Za-z0-9._-]*)*$", max_length=250)
]


class ArchivedFile(Part):
    """The path, size and SHA-256 of one file in an election's archive."""

    path: ArchivePath
    size: Count
    digest: Digest


class Archive(Document):
    """`contents.json`: the table of contents of an election's archive, which lists every other file in it.

    It is signed with one of the voting service's keys, if one is available.
    """

    max_bytes: ClassVar[int] = 256 << 20

    type: Literal["evote/archive"] = "evote/archive"
    version: Literal[1] = 1
    election: Digest
    closed: Time
    made: Time
    files: Annotated[tuple[ArchivedFile, ...], Field(max_length=1_000_000)]
    signer: Literal["register", "log", "nobody"]
    signature: Annotated[Bytes, Field(max_length=64)]

    def signed_bytes(self) -> bytes:
        """Return the message that is signed for the archive: a digest of its unsigned table of contents."""
        return framed_digest("evote/v1/archive", (self.replace(signature=b"").to_bytes(),))


class RollLock(Part):
    """The key that decrypts the archived voter roll, itself encrypted under one authorised person's password."""

    holder: Text
    sealed: SealedSecret


class EncryptedRollHeader(Document):
    """`sealed/roll.json`: the key to the archive's encrypted voter roll, encrypted for each person who may read it.

    The roll itself is `sealed/roll.bin`.
    """

    type: Literal["evote/sealed-roll"] = "evote/sealed-roll"
    version: Literal[1] = 1
    election: Digest
    locks: Annotated[tuple[RollLock, ...], Field(min_length=1, max_length=64)]

    @staticmethod
    def associated(election: bytes, what: str) -> bytes:
        """Return the AEAD associated data that binds the `key`, the `list` or one of `ISSUER_FILES` to an election."""
        return framed_digest("evote/v1/sealed-roll", (election, what.encode()))


class PurgeEntry(Part):
    """One item of personal data that was destroyed after the retention period: by whom, when and how."""

    item: Identifier
    time: Time
    by: Text
    how: Literal["deleted", "by-hand"]
    remark: Remark


class Purge(Document):
    """`purge.json`: when an election's personal data must be destroyed, what has been, and why any is kept longer."""

    type: Literal["evote/purge"] = "evote/purge"
    version: Literal[1] = 1
    election: Digest
    closed: Time
    due: Time
    hold: Remark
    done: Annotated[tuple[PurgeEntry, ...], Field(max_length=1000)]
