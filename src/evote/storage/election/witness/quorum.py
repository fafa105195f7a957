# SPDX-License-Identifier: GPL-3.0-or-later
"""Counting a record's cosignatures against the manifest's quorum, and adding new ones to their checkpoints.

Spec: WIT-3, WIT-8, ACT-6
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass
from functools import partial

from evote._core.crypto.cosignatures import add_cosignatures, read_cosignatures, select_cosignatures
from evote._core.crypto.signed_notes import MAX_NOTE_BYTES, split_note
from evote._core.encoding.text_decoding import decode_text
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import CHECKPOINT
from evote._internal.translatable_count_phrases import entries_in_words
from evote.errors import EncodingError, InvalidSignature, VerificationError
from evote.phrases import Joined, Phrase
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import Location
from evote.storage.files import checkpoint_lock, write_durably

Store = Callable[[Sequence[str]], tuple[str, ...]]
"""Stores the `cosigned_notes` of some lines, in a folder or on a board, and returns their names."""


@dataclass(frozen=True, slots=True)
class Cosigned:
    """The witnesses that have and have not cosigned a checkpoint; true only if their quorum is reached.

    Attributes:
        present: Names of the manifest's witnesses that cosigned it, in order.
        missing: Names of the others.
        quorum: How many are needed; 0 where the manifest names no witnesses.
    """

    path: str
    present: tuple[str, ...]
    missing: tuple[str, ...]
    quorum: int

    def __bool__(self) -> bool:
        return self.complete

    @property
    def complete(self) -> bool:
        """Whether enough witnesses have cosigned to reach the quorum."""
        return len(self.present) >= self.quorum

    @property
    def phrase(self) -> Phrase:
        """A translatable summary: the number of cosignatures, the quorum and the missing witnesses."""
        missing = Phrase("; missing: {names}", names=", ".join(self.missing)) if self.missing else ""
        return Phrase(
            "{present} of {total} cosignatures on {path}, {quorum} are needed{missing}",
            present=len(self.present),
            total=len(self.present) + len(self.missing),
            path=self.path,
            quorum=self.quorum,
            missing=missing,
        )

    def __str__(self) -> str:
        return str(self.phrase)


def count_cosignatures(record: RecordFolder, manifest: Manifest, path: str) -> Cosigned:
    """Verify the witnesses' cosignatures in a log checkpoint file; return who has cosigned and who has not.

    Only the witnesses named in the manifest count.

    The log's own signature, size and root are verified elsewhere.

    Args:
        record: Untrusted.
        path: `checkpoint` or `checkpoints/close`.

    Raises:
        VerificationError: The file is missing (REC-2).
        EncodingError: Not a signed note (BRD-4).
        InvalidSignature: A witness's line is invalid or repeated (WIT-3).

    Spec: WIT-3
    """
    keys = manifest.witness_keys
    found = read_cosignatures(record.bytes_of(path, MAX_NOTE_BYTES), keys) if keys else {}
    return Cosigned(
        path,
        tuple(key.name for key in keys if key in found),
        tuple(key.name for key in keys if key not in found),
        manifest.witness_quorum,
    )


def verify_cosigned(record: RecordFolder, manifest: Manifest) -> None:
    """Raise VerificationError unless enough witnesses have cosigned the log checkpoint saved when the vote closed.

    The manifest sets their quorum.

    Also raises as `count_cosignatures` (REC-2, BRD-4, WIT-3).

    Spec: ACT-6
    """
    found = count_cosignatures(record, manifest, paths.CLOSING_CHECKPOINT)
    if not found.complete:
        raise VerificationError(
            "{found}. Run evote close DIR again, or import the cosignatures: evote board cosign DIR FILE",
            found=found,
            check="ACT-6",
            subject=paths.CLOSING_CHECKPOINT,
        )


def cosigned_notes(record: RecordFolder, manifest: Manifest, lines: Sequence[str]) -> dict[str, bytes]:
    """Return, by name, the checkpoint files to which witnesses' untrusted cosignature lines add anything.

    Each line is added to the checkpoint that it signs.

    Lines from unknown keys, over another text or from witnesses already present are ignored. Once the record has ended,
    `checkpoints/close` is committed to and never changes.

    Raises:
        VerificationError: A checkpoint cannot be read (REC-2), or carries an invalid cosignature (WIT-3).

    Spec: WIT-8
    """
    notes = read_checkpoints(record)
    merged = {path: add_cosignatures(note, lines, manifest.witness_keys) for path, note in notes.items()}
    return {path: note for path, note in merged.items() if note != notes[path]}


def merge_cosignatures(
    record: RecordFolder, manifest: Manifest, private: Location, lines: Iterable[str]
) -> tuple[str, ...]:
    """Write the `cosigned_notes` into the office's record, and return their names."""
    with checkpoint_lock(private):
        notes = cosigned_notes(record, manifest, list(lines))
        for path, note in notes.items():
            write_durably(record.path / path, note)
    return tuple(notes)


def read_checkpoints(record: RecordFolder) -> dict[str, bytes]:
    """Return the notes of `checkpoint_files`, in that order."""
    # First, so that it never follows a closing that was not seen: its witnesses could not go back to that.
    newest = record.bytes_of(CHECKPOINT, MAX_NOTE_BYTES)
    closing = {path: record.bytes_of(path, MAX_NOTE_BYTES) for path in checkpoint_files(record)[:-1]}
    return {**closing, CHECKPOINT: newest}


def checkpoint_files(record: RecordFolder) -> list[str]:
    """Return the names of the checkpoint files that may still be cosigned, the closing checkpoint first."""
    closed = record.has(paths.CLOSING_CHECKPOINT) and not record.has(paths.END)
    return [paths.CLOSING_CHECKPOINT, CHECKPOINT] if closed else [CHECKPOINT]


def import_cosignatures(
    record: RecordFolder, manifest: Manifest, private: Location, data: bytes
) -> tuple[str, ...]:
    """Do `import_file` for the office's record."""
    return import_file(record, manifest, partial(merge_cosignatures, record, manifest, private), data)


def import_file(record: RecordFolder, manifest: Manifest, store: Store, data: bytes) -> tuple[str, ...]:
    """Add the cosignatures in a witness's untrusted file to the record's checkpoints; return the files changed.

    Raises:
        EncodingError: Not text (BRD-4).
        InvalidSignature: No line is a known witness's cosignature of one of this record's checkpoints (WIT-8).
        VerificationError: As in `cosigned_notes`.

    Spec: WIT-8
    """
    try:
        lines = [line for line in decode_text(data).split("\n") if line.startswith("\u2014 ")]
    except UnicodeDecodeError:
        raise EncodingError(
            "This is not a file of cosignatures: it is not text. If it is one, save it as UTF-8.",
            check="BRD-4",
        ) from None
    if changed := store(lines):
        return changed
    sizes = []
    for path in checkpoint_files(record):
        text, _ = split_note(record.bytes_of(path, MAX_NOTE_BYTES))
        if select_cosignatures(text, lines, manifest.witness_keys):
            return ()  # they were imported before
        entries = entries_in_words(Checkpoint.from_text(text).size)
        sizes.append(Phrase("{path} ({entries})", path=path, entries=entries))
    raise InvalidSignature(
        "This file has no cosignature of {sizes} by a witness named in the manifest.",
        sizes=Joined(" and ", sizes),
        check="WIT-8",
    )
