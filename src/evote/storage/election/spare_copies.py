# SPDX-License-Identifier: GPL-3.0-or-later
"""The spare's copies of the log's appends, and of the files that steps change. They hold no ballot and no mark.

A restore signs what it replays, so each copy is encrypted and authenticated under a key that derives from the log's.
Every backup has that key, and the spare has not.

`appends/<size>` holds the entries that follow this size, and the number of the last copy in `files/`. Only the last
`files/<number>` is kept. Each is a 12-byte nonce, then JSON under ChaCha20-Poly1305, bound to the file's name and, for
an append, to the root before it.

Spec: BAK-8
"""

from __future__ import annotations

import hmac
import json
import re
from base64 import b64decode, b64encode
from collections.abc import Iterator, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any, Final, NamedTuple

from evote._core.crypto.password_encryption import decrypt_with_key, encrypt_with_key
from evote._core.record.log_entry import Entry
from evote.errors import REFUSALS, WrongFile
from evote.storage.election.log_writer_state import LOG_KEY
from evote.storage.election.spare_folder import writable_spare
from evote.storage.file_location_type import Location, name_below
from evote.storage.files import (
    is_file,
    is_folder,
    paths_in,
    read_bounded,
    remove_file,
    walk_files,
    write_durably,
)

HOSTING_STATE: Final = "private/exchange/state.json"
STAGED_DESTRUCTION: Final = "private/exchange/server-key/destroyed.json"
_FILES: Final = (
    *(f"record/{act}.json" for act in ("open", "close", "minutes", "end")),
    "private/paper-sheets",
    "private/reference.key.new",  # a pending amendment may name it
    "private/exchange/organiser-remarks.txt",
    HOSTING_STATE,
    STAGED_DESTRUCTION,
)
_FOLDERS: Final = (
    *(f"record/{name}" for name in ("amendments", "checkpoints", "paper", "sums", "shares")),
    *(f"record/{name}" for name in ("results", "seats", "lots", "minutes", "destroyed")),
    "acts",
    "draws",
    "inbox",
    "private/draws",
    "private/remarks",
)
_LEFT_OUT: Final = re.compile(r".*/\.[^/]*|.*\.lock|acts/proposed/.*|acts/seal\.json|.*/sign-seal\.json")
"""Temporary files, locks, and a new seal, whose keys only a backup has."""
_POSTED_SHARE: Final = re.compile(r"inbox/[^/]+/(?!sign-|destroyed\.json).*")
_NUMBER_FILE: Final = "spare-copy"
"""In `private/`: the number of the last copy of the files. It tells whether a backup or that copy is the later."""
_MAX_BYTES: Final = 1 << 30


class Append(NamedTuple):
    """The entries of one append, and the number of the last copy of the files before it."""

    entries: list[Entry]
    files_number: int


def copy_append(private: Location, size: int, root: bytes, entries: Sequence[Entry]) -> None:
    """Give the spare the entries that follow this size and root. The caller holds the writer's lock."""
    if spare := writable_spare(private):
        lines = [entry.to_bytes().decode() for entry in entries]
        _write(private, spare, f"appends/{size}", root, [lines, latest_files_number(spare)])


def read_append(private: Location, spare: Path, size: int, root: bytes) -> Append | None:
    """Return the append that followed this size and root; None if its copy is missing or damaged."""
    with suppress(*REFUSALS):
        lines, files_number = _read(private, spare, f"appends/{size}", root)
        return Append([Entry.from_bytes(line.encode()) for line in lines], files_number)
    return None


def copy_step_files(private: Location) -> None:
    """Replace the spare's copy of the files that steps change. The caller holds the sequencer lock."""
    if not (spare := writable_spare(private)):
        return
    number, files = max(own_files_number(private), latest_files_number(spare)) + 1, {}
    for name in step_files(private.parent):
        with suppress(WrongFile):  # removed meanwhile
            files[name] = b64encode(read_bounded(private.parent / name, _MAX_BYTES)).decode()
    set_own_files_number(private, number)  # first, so that no later backup looks older than this copy
    _write(private, spare, f"files/{number}", b"", files)
    for path in paths_in(spare / "files", leftovers=True):
        if path.name != str(number):
            remove_file(path)


def read_step_files(private: Location, spare: Path, number: int) -> Mapping[str, bytes]:
    """Return a copy's files by their paths in the election's folder; raise a refusal if it is damaged."""
    return {name: b64decode(data) for name, data in _read(private, spare, f"files/{number}", b"").items()}


def step_files(directory: Location) -> Iterator[str]:
    """Yield the paths of the files that a copy of this election would hold."""
    yield from (name for name in _FILES if is_file(directory / name))
    # An interrupted publication of the decryption shares reads the posted ones again.
    are_shares_public = is_folder(directory / "record/shares")
    for folder in _FOLDERS:
        for entry in walk_files(directory / folder, leftovers=True):
            name = name_below(directory, entry.path)
            if not _LEFT_OUT.fullmatch(name) and (are_shares_public or not _POSTED_SHARE.fullmatch(name)):
                yield name


def latest_files_number(spare: Path) -> int:
    """Return the number of a spare's copy of the files; 0 if it has none."""
    return max((_number(path.name) for path in paths_in(spare / "files", leftovers=True)), default=0)


def own_files_number(private: Location) -> int:
    """Return the number of the last copy that this folder has made or replayed."""
    path = private / _NUMBER_FILE
    return _number(read_bounded(path, 4096).decode(errors="replace")) if is_file(path) else 0


def set_own_files_number(private: Location, number: int) -> None:
    """Note that this folder is at least as recent as that copy."""
    write_durably(private / _NUMBER_FILE, b"%d" % number, mode=0o600)


def _number(text: str) -> int:
    return int(text) if re.fullmatch("[0-9]{1,18}", text) else 0


def _key(private: Location) -> bytes:
    return hmac.digest(read_bounded(private / LOG_KEY, 4096), b"evote/spare-copy/1", "sha256")


def _write(private: Location, spare: Path, name: str, root: bytes, value: object) -> None:
    encrypted = encrypt_with_key(_key(private), json.dumps(value).encode(), name.encode() + root)
    write_durably(spare / name, encrypted, mode=0o600)


def _read(private: Location, spare: Path, name: str, root: bytes) -> Any:
    encrypted = read_bounded(spare / name, _MAX_BYTES)
    return json.loads(decrypt_with_key(_key(private), encrypted, name.encode() + root))
