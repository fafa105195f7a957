# SPDX-License-Identifier: GPL-3.0-or-later
"""Comparing a saved checkpoint with the published one, in a folder or over the web.

Spec: WIT-9, BRD-15
"""

from __future__ import annotations

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from functools import cache
from glob import escape
from itertools import count
from pathlib import Path

from evote.board.http_fetch import http_request
from evote.crypto.merkle import tree_consistency, tree_root, verify_consistency
from evote.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote.errors import BoardInconsistency, CouldNotCheck, EncodingError, InvalidSignature
from evote.phrases import Phrase, printable
from evote.record import layout
from evote.record.acts import Seal
from evote.record.checkpoint import Checkpoint
from evote.record.log_tiles import CHECKPOINT, TILE_BYTES, tile_nodes
from evote.storage.files import exists, holds, paths_in, read_bounded, remove_file, write_durably

_SECONDS = 10.0
_SHORTER = ".shorter-"
Fetch = Callable[[str, int], bytes]
"""(path in the record, size limit) -> bytes; raises StorageError."""


@dataclass(frozen=True, slots=True)
class CheckpointUpdate:
    """The previously saved checkpoint (None on the first run) and the published one that replaced it."""

    saved: Checkpoint | None
    current: Checkpoint


def record_fetcher(place: str) -> Fetch:
    """Return a function that reads a record's untrusted files from a folder or an http(s) address."""
    if not place.startswith(("http://", "https://")):
        return lambda path, limit: read_bounded(Path(place) / path, limit)
    base, asked = place.rstrip("/"), set[str]()

    def fetch(path: str, limit: int) -> bytes:
        past_caches = f"?{secrets.token_hex(8)}" if path == CHECKPOINT and path in asked else ""
        asked.add(path)
        answer = http_request(f"{base}/{path}{past_caches}", limit, _SECONDS)
        if answer.status != 200:
            raise CouldNotCheck(
                "{base}/{path}: status {status}.",
                base=printable(base),
                path=path,
                status=answer.status,
                subject=path,
            )
        return answer.body

    return fetch


def sealed_log_key(fetch: Fetch) -> NoteKey:
    """Return the log's key that the record's own seal names.

    Raises:
        StorageError: There is no seal.
        EncodingError: The seal is malformed (ENC), or names no valid key (BRD-5).
    """
    return NoteKey.from_text(Seal.from_bytes(fetch(layout.SEAL, Seal.max_bytes)).log_key)


def watch_log(fetch: Fetch, key: NoteKey, saved_file: Path) -> CheckpointUpdate:
    """Verify that the published log extends the saved checkpoint, then save the new one.

    On a conflict the saved file is unchanged, and the published note goes to `<file>.conflict`, `.conflict-2` and so
    on. A shorter checkpoint may be stale, so it is kept until it can be checked against a longer log.

    Args:
        fetch: From `record_fetcher`.
        key: The log's key, pinned by the caller.
        saved_file: Holds the checkpoint note of the last run; made at the first one.

    Raises:
        CouldNotCheck: A file cannot be read or written; the source does not answer, or shows a shorter log.
        EncodingError: Not a checkpoint (BRD-4, BRD-7).
        InvalidSignature: Either checkpoint is not signed by the log's key (BRD-6).
        BoardInconsistency: Another history (BRD-15), or tiles that do not match the published root, which is
            inconclusive (BRD-3, BRD-10).

    Spec: WIT-9
    """
    saved = _read_saved(saved_file, key) if exists(saved_file) else None
    for _ in range(2):
        note = fetch(CHECKPOINT, MAX_NOTE_BYTES)
        current = Checkpoint.from_note(note, key)
        if saved is None or current.size >= saved.size:
            break
        kept = saved_file.with_name(f"{saved_file.name}{_SHORTER}{current.size}-{current.root.hex()[:32]}")
        write_durably(kept, note)
    else:
        raise CouldNotCheck(
            "This source shows {now} entries, fewer than before; it may be a stale copy. Try again later, "
            "and report it if it persists; its checkpoint is kept in {path}.",
            now=current.size,
            path=printable(kept),
            check="WIT-9",
        )
    if saved is not None and not _continues(saved, current, fetch):
        raise _conflict(saved_file, saved.size, read_bounded(saved_file, MAX_NOTE_BYTES), note)
    write_durably(saved_file, note)
    for path in paths_in(saved_file.parent, f"{escape(saved_file.name)}{_SHORTER}*[0-9a-f]", leftovers=True):
        if (shorter := _read_saved(path, key)).size > current.size:
            continue
        if not _continues(shorter, current, fetch):
            raise _conflict(saved_file, shorter.size, note, read_bounded(path, MAX_NOTE_BYTES))
        remove_file(path)  # it was a stale copy
    return CheckpointUpdate(saved, current)


def _conflict(saved_file: Path, size: int, known: bytes, other: bytes) -> BoardInconsistency:
    """Save two conflicting notes under unique names and return the error."""
    names = (f"{saved_file.name}.conflict" + (f"-{number}" if number > 1 else "") for number in count(1))
    path = next(one for one in map(saved_file.with_name, names) if not exists(one) or holds(one, other))
    beside = path.with_name(f"{path.name}.saved")
    if not exists(path) or not exists(beside):
        write_durably(beside, known)
        write_durably(path, other)
    return BoardInconsistency(
        "{reason} The log's key has signed both checkpoints: keep {path} and {conflict}, they are the evidence.",
        reason=Phrase(
            "The published log has a different history: its first {before} entries differ.", before=size
        ),
        path=printable(beside),
        conflict=printable(path),
        check="BRD-15",
        subject=CHECKPOINT,
    )


def _read_saved(path: Path, key: NoteKey) -> Checkpoint:
    try:
        return Checkpoint.from_note(read_bounded(path, MAX_NOTE_BYTES), key)
    except (InvalidSignature, BoardInconsistency):
        raise InvalidSignature(
            "{path} was not signed by the key of this log: it is from another log, or the election was "
            "sealed again. Keep the file, and use another one for this log.",
            path=printable(path),
            check="BRD-6",
            subject=printable(path),
        ) from None
    except EncodingError:
        raise EncodingError(
            "{path} is not a checkpoint.", path=printable(path), check="BRD-7", subject=printable(path)
        ) from None


def _continues(saved: Checkpoint, current: Checkpoint, fetch: Fetch) -> bool:
    """Tell whether the log extends a checkpoint of at most its size."""
    root = current.root
    if current.size > saved.size:
        nodes = tile_nodes(current.size, cache(lambda path: fetch(path, TILE_BYTES)))
        root = tree_root(saved.size, nodes)
        proof = tree_consistency(saved.size, current.size, nodes)
        verify_consistency(saved.size, root, current.size, current.root, proof)
    return root == saved.root
