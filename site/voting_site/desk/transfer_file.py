# SPDX-License-Identifier: GPL-3.0-or-later
"""An election on its way between two desks: one file, encrypted because it holds the roll and the service's keys.

Only one desk works on an election at a time. The one that hands it over stops, and takes back only a later parcel.

A parcel is `MAGIC`, then frames of a four-byte length and its bytes. The first is a header in JSON, with the key sealed
under the password. Each other one is sealed under that key and bound to the header and its own number; it holds a
file's name, a zero byte and a piece of the file. An empty one ends the parcel.
"""

from __future__ import annotations

import base64
import hashlib
import json
import os
import re
import secrets
import sqlite3
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager
from itertools import count
from pathlib import Path
from typing import IO, Any, Final

from django.conf import settings
from django.utils.translation import gettext as _

from evote.board.record_folder import ElectionFolder
from evote.box.stores.locations import STORES_FILE, has_stores_file
from evote.crypto.password_encryption import (
    STANDARD_COST,
    TOY_COST,
    SealedBox,
    decrypt_with_key,
    encrypt_with_key,
    seal,
    unseal,
)
from evote.errors import REFUSALS, StateError
from evote.storage.files import is_file, make_folder, open_plain, paths_in, remove_tree, try_lock, walk_files
from evote.storage.folder import sync_folder
from evote.storage.location import name_below
from voting_site.desk.elections import Dossier, desk_file, dossiers, slug, unique
from voting_site.desk.form_errors import Wrong

MAGIC: Final = b"evote-site/parcel/1\n"
_PIECE: Final = 1 << 20
_LONGEST: Final = _PIECE + 4096
_NAME: Final = re.compile(r"(?:[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}/){0,12}[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}")
_STAYS: Final = re.compile(
    rf"shares/.*|.*(\.share|\.lock|-wal|-shm|-journal)|ceremony/shares-folders|private/{STORES_FILE}"
)
_BINARY: Final = ("salt", "nonce", "ciphertext")


def password_of(dossier: Dossier) -> str:
    """Return the password of an election's parcels: 100 bits, in groups."""
    letters = base64.b32encode(dossier.secret("parcel")).decode()[:20].translate(str.maketrans("IO", "89"))
    return " ".join(re.findall("....", letters))


def _plain(password: str) -> str:
    return re.sub(r"[\s-]", "", password).upper()


def send_away(dossier: Dossier) -> None:
    """Stop working on an election here; from now on its parcel can be downloaded."""
    if has_stores_file(ElectionFolder(dossier.folder).private):
        raise Wrong(_("This election is kept in PostgreSQL, so it cannot travel as a file."))
    notes = dossier.notes
    dossier.note(id=notes.id or secrets.token_hex(16), journey=notes.journey + 1, away=True)


def pack(dossier: Dossier) -> Iterator[bytes]:
    """Yield the parcel of an election that is away, and so no longer changes."""
    key, notes = secrets.token_bytes(32), dossier.notes
    cost = TOY_COST if dossier.election.sizes.toy else STANDARD_COST
    lock = seal(key, _plain(password_of(dossier)), MAGIC, cost=cost)
    sealed = {name: getattr(lock, name) for name in lock.__slots__}
    sealed |= {name: sealed[name].hex() for name in _BINARY}
    header = json.dumps({"id": notes.id, "journey": notes.journey, "lock": sealed}).encode()
    yield MAGIC + _framed(header)
    for number, piece in enumerate(_pieces(dossier.folder)):
        yield _framed(encrypt_with_key(key, piece, _binding(header, number)))


def _framed(data: bytes) -> bytes:
    return len(data).to_bytes(4) + data


def _binding(header: bytes, number: int) -> bytes:
    return hashlib.sha256(header).digest() + number.to_bytes(8)


def _pieces(folder: Path) -> Iterator[bytes]:
    for entry in walk_files(folder):
        name = name_below(folder, entry.path)
        if _NAME.fullmatch(name) and not _STAYS.fullmatch(name) and entry.kind == "file":
            with _opened(folder / name) as file:
                yield f"{name}\0".encode() + file.read(_PIECE)
                while piece := file.read(_PIECE):
                    yield f"{name}\0".encode() + piece
    yield b""


@contextmanager
def _opened(path: Path) -> Iterator[IO[bytes]]:
    """Open a file. SQLite copies a database itself, since the site may have it open."""
    if path.suffix != ".db":
        with open_plain(path) as file:
            yield file
        return
    with tempfile.TemporaryDirectory(prefix=".copy-", dir=path.parent) as temporary:
        copy = Path(temporary, path.name)
        with closing(sqlite3.connect(path)) as source, closing(sqlite3.connect(copy)) as target:
            source.backup(target)
        with open_plain(copy) as file:
            yield file


def receive(file: IO[bytes], password: str) -> Dossier:
    """Unpack a parcel into a new folder, whole or not at all. An election that was here before needs no password."""
    make_folder(desk_file(""), mode=0o700)
    with try_lock(desk_file("arriving.lock")) as alone:
        if not alone:
            raise Wrong(_("Another election is arriving. Try again in a moment."))
        header, about, lock = _header(file)
        known = [one for one in dossiers() if one.notes.id == about["id"]]
        _verify_later(known, about["journey"])
        key = _key(lock, password_of(known[0]) if known else password)
        arriving = Dossier(desk_file("arriving"))
        if arriving.folder.exists():
            remove_tree(arriving.folder)
        _unpack(file, key, header, arriving.folder)
        arriving.note(id=about["id"], journey=about["journey"], away=False)
        name = f"{slug(arriving.election.event) or 'election'}-{about['journey']}"
        folder = settings.DESK / unique(name, {one.name for one in paths_in(settings.DESK)})
        os.sync()
        arriving.folder.rename(folder)
        sync_folder(settings.DESK)
    return Dossier(folder)


def _frame(file: IO[bytes]) -> bytes:
    size = int.from_bytes(start := file.read(4))
    if len(start) < 4 or size > _LONGEST or len(data := file.read(size)) < size:
        raise _damaged()
    return data


def _damaged() -> Wrong:
    return Wrong(_("This file is incomplete or damaged. Download it again from the other desk."), "parcel")


def _header(file: IO[bytes]) -> tuple[bytes, dict[str, Any], SealedBox]:
    if file.read(len(MAGIC)) != MAGIC:
        raise Wrong(_("This file was not handed over by a desk. Its name should end in .evote."), "parcel")
    header = _frame(file)
    try:
        about = json.loads(header)
        lock = SealedBox(**about["lock"] | {name: bytes.fromhex(about["lock"][name]) for name in _BINARY})
        numbers = (about["journey"], lock.memory_kib, lock.passes, lock.lanes)
        if re.fullmatch("[0-9a-f]{32}", about["id"]) and all(
            type(one) is int and 0 < one < 1 << 30 for one in numbers
        ):
            return header, about, lock
    except (ValueError, LookupError, TypeError, RecursionError):
        pass
    raise _damaged()


def _verify_later(known: list[Dossier], journey: int) -> None:
    latest = max((one.notes for one in known), key=lambda one: one.journey, default=None)
    if latest and not (
        (latest.away or settings.DESK_IS_LOCAL) and journey > latest.journey + (not latest.away)
    ):
        raise Wrong(
            _("This desk already has this election, as it is in the file or later. Nothing was changed."),
            "parcel",
        )


def _key(lock: SealedBox, password: str) -> bytes:
    try:
        key = unseal(lock, _plain(password), MAGIC)
    except StateError:
        raise Wrong(_("Enter the transport password that the other desk shows."), "password") from None
    if len(key) != 32:
        raise _damaged()
    return key


def _unpack(file: IO[bytes], key: bytes, header: bytes, folder: Path) -> None:
    make_folder(ElectionFolder(folder).private, mode=0o700)
    make_folder(ElectionFolder(folder).professions)
    for number in count():
        try:
            piece = decrypt_with_key(key, _frame(file), _binding(header, number))
        except REFUSALS:
            raise _damaged() from None
        if not piece:
            return
        start, _zero, data = piece.partition(b"\0")
        name = start.decode("latin-1")
        if not _NAME.fullmatch(name) or _STAYS.fullmatch(name):
            raise _damaged()
        private = name.startswith("private/")
        make_folder((folder / name).parent, mode=0o700 if private else 0o755)
        (folder / name).touch(0o600 if private else 0o644)
        with (folder / name).open("ab") as out:
            out.write(data)


def superseded(found: list[Dossier]) -> list[Dossier]:
    """Return the folders that stayed behind when an election left, now that it is back in another."""
    notes = {one: one.notes for one in found}
    latest = {one.id: one.journey for one in sorted(notes.values(), key=lambda one: one.journey)}
    return [one for one, its in notes.items() if its.id and its.journey < latest[its.id]]


def remove_superseded(dossier: Dossier) -> None:
    """Remove such a folder, unless the desk has gone on working there, or somebody has put share files there."""
    if dossier.notes.away and not any(is_file(one) for one in dossier.folder.rglob("*.share")):
        discard(dossier.folder)


def discard(folder: Path) -> None:
    """Remove an election's folder, so that no half of it is ever listed."""
    gone = desk_file("discarded")
    make_folder(gone, mode=0o700)
    folder.rename(gone / secrets.token_hex(8))
    remove_tree(gone)
