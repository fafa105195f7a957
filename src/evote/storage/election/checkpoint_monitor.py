# SPDX-License-Identifier: GPL-3.0-or-later
"""Monitoring a published log: checking that its checkpoint extends the one saved by the previous run.

Spec: WIT-9, BRD-15
"""

from __future__ import annotations

import secrets
from collections.abc import Callable
from dataclasses import dataclass
from glob import escape
from itertools import count
from pathlib import Path

from evote._core.crypto.merkle import tree_consistency, tree_root, verify_consistency
from evote._core.crypto.signed_notes import MAX_NOTE_BYTES, NoteKey
from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import CHECKPOINT, TILE_BYTES, tile_nodes
from evote._core.record.signed_acts import Seal
from evote.errors import BoardInconsistency, CouldNotCheck, EncodingError, InvalidSignature
from evote.phrases import Phrase, printable
from evote.storage.election.http_fetch import http_request
from evote.storage.files import exists, holds, paths_in, read_bounded, remove_file, write_durably

_TIMEOUT_SECONDS = 10.0
_SHORTER = ".shorter-"
Fetch = Callable[[str, int], bytes]
"""(path in the record, size limit) -> bytes; raises StorageError."""


@dataclass(frozen=True, slots=True)
class CheckpointUpdate:
    """The result of monitoring a log: the checkpoint saved before (None on the first run), and the current one."""

    saved: Checkpoint | None
    current: Checkpoint


def record_fetcher(source: str) -> Fetch:
    """Return a function that reads a record's untrusted files from a folder or an http(s) address."""
    if not source.startswith(("http://", "https://")):
        return lambda path, limit: read_bounded(Path(source) / path, limit)
    base, requested = source.rstrip("/"), set[str]()

    def fetch(path: str, limit: int) -> bytes:
        cache_buster = f"?{secrets.token_hex(8)}" if path == CHECKPOINT and path in requested else ""
        requested.add(path)
        response = http_request(f"{base}/{path}{cache_buster}", limit, _TIMEOUT_SECONDS)
        if response.status != 200:
            raise CouldNotCheck(
                "{base}/{path}: status {status}.",
                base=printable(base),
                path=path,
                status=response.status,
                subject=path,
            )
        return response.body

    return fetch


def sealed_log_key(fetch: Fetch) -> NoteKey:
    """Fetch an election's seal (the signed act that fixes its setup) and return the log's public key from it.

    The seal is not verified.

    Raises:
        StorageError: There is no seal.
        EncodingError: The seal is malformed (ENC), or names no valid key (BRD-5).
    """
    return NoteKey.from_text(Seal.from_bytes(fetch(paths.SEAL, Seal.max_bytes)).log_key)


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
    if saved is not None and not _log_extends(saved, current, fetch):
        raise _save_conflict(saved_file, saved.size, read_bounded(saved_file, MAX_NOTE_BYTES), note)
    write_durably(saved_file, note)
    for path in paths_in(saved_file.parent, f"{escape(saved_file.name)}{_SHORTER}*[0-9a-f]", leftovers=True):
        if (shorter := _read_saved(path, key)).size > current.size:
            continue
        if not _log_extends(shorter, current, fetch):
            raise _save_conflict(saved_file, shorter.size, note, read_bounded(path, MAX_NOTE_BYTES))
        remove_file(path)  # it was a stale copy
    return CheckpointUpdate(saved, current)


def _save_conflict(saved_file: Path, size: int, known: bytes, other: bytes) -> BoardInconsistency:
    """Save two conflicting signed checkpoints as evidence, and return the error that names their files."""
    names = (f"{saved_file.name}.conflict" + (f"-{number}" if number > 1 else "") for number in count(1))
    path = next(free for free in map(saved_file.with_name, names) if not exists(free) or holds(free, other))
    saved_copy = path.with_name(f"{path.name}.saved")
    if not exists(path) or not exists(saved_copy):
        write_durably(saved_copy, known)
        write_durably(path, other)
    return BoardInconsistency(
        "{reason} The log's key has signed both checkpoints: keep {path} and {conflict}, they are the evidence.",
        reason=Phrase(
            "The published log has a different history: its first {before} entries differ.", before=size
        ),
        path=printable(saved_copy),
        conflict=printable(path),
        check="BRD-15",
        subject=CHECKPOINT,
    )


def _read_saved(path: Path, key: NoteKey) -> Checkpoint:
    """Read and verify the log checkpoint that an earlier monitoring run saved; errors name the file."""
    name = printable(path)
    try:
        return Checkpoint.from_note(read_bounded(path, MAX_NOTE_BYTES), key)
    except (InvalidSignature, BoardInconsistency):
        raise InvalidSignature(
            "{path} was not signed by the key of this log: it is from another log, or the election was "
            "sealed again. Keep the file, and use another one for this log.",
            path=name,
            check="BRD-6",
            subject=name,
        ) from None
    except EncodingError:
        raise EncodingError("{path} is not a checkpoint.", path=name, check="BRD-7", subject=name) from None


def _log_extends(saved: Checkpoint, current: Checkpoint, fetch: Fetch) -> bool:
    """Tell whether the log at checkpoint `current` extends `saved`, which must not be larger."""
    root = current.root
    if current.size > saved.size:
        nodes = tile_nodes(current.size, lambda path: fetch(path, TILE_BYTES))
        root = tree_root(saved.size, nodes)
        proof = tree_consistency(saved.size, current.size, nodes)
        verify_consistency(saved.size, root, current.size, current.root, proof)
    return root == saved.root
