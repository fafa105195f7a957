# SPDX-License-Identifier: GPL-3.0-or-later
"""The file that takes an election from the laptop to the server, encrypted because it holds the roll.

A server makes no such file. Earlier releases carried an election back and forth, so both desks still receive one that
they have had, if it continues their own copy. A draft travels without service keys; the server makes its own.

The file is `MAGIC`, then `encrypted_frames`, each after its length as u32be.

- The first frame is the header, in JSON: `id` (32 hexadecimal digits, the same on every journey), `journey` (from 1,
  one more at each hand-over) and `lock`.
- `lock` is the file's random key of 32 bytes, encrypted as in KEY-9: `salt`, `nonce` and `ciphertext` in hexadecimal,
  and `memory_kib`, `passes` and `lanes`. The password, in capitals and without spaces and hyphens, takes the place of
  the activation code. The associated data is `MAGIC`.
- Each later frame, numbered from 0, is a random nonce of 12 bytes, then ChaCha20-Poly1305 of a chunk under the file's
  key. The associated data is SHA-256 of the header, then the number as u64be.
- A chunk is a file's path, a zero byte, and at most the next 2^20 bytes of that file. An empty chunk ends the transfer
  file. If it is missing, nothing is kept.
- A path matches `_NAME`. Those that match `_EXCLUDED` are neither written nor accepted.
"""

from __future__ import annotations

import base64
import json
import os
import re
import secrets
import sqlite3
import tempfile
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from pathlib import Path
from typing import IO, Any, Final

from django.conf import settings
from django.utils.translation import gettext as _

from evote._core.crypto.password_encryption import (
    STANDARD_COST,
    TOY_COST,
    PasswordBox,
    decrypt_with_password,
    encrypt_with_password,
)
from evote.errors import REFUSALS, EvoteError, StateError
from evote.frontend.files import drop_shared_stores, make_folder, move, remove_tree
from evote.languages import describe_error
from evote.office.box.stores.database_locations import STORES_FILE
from evote.office.move_between_machines import verify_continues
from evote.standby import SharedFolder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import file_names, is_file, open_plain, try_lock
from evote.web._hosting.backup.encrypted_frames import (
    CHUNK_BYTES,
    TRANSFER_MAGIC,
    DamagedFrame,
    decrypted_chunks,
    encrypted_frame,
    framed,
    read_frame,
)
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection, desk_file, free_folder, list_elections
from voting_site.form_validation import FormError, translated

MAGIC: Final = TRANSFER_MAGIC
_NAME: Final = re.compile(r"(?:[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}/){0,12}[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}")
_EXCLUDED: Final = re.compile(
    rf"shares/.*|.*(\.share|\.lock|-wal|-shm|-journal)|ceremony/shares-(folders|locations|unsaved)"
    rf"|private/({STORES_FILE}|handed-over)"
)
_EXCLUDED_FROM_DRAFT: Final = re.compile(
    r"private/([^/]*\.key|(proposed|copies)/.*)|acts/.*|inbox/.*/sign-.*"
)
"""The service's keys, and any seal that was proposed with them."""
_BINARY_FIELDS: Final = ("salt", "nonce", "ciphertext")


def password_of(desk_election: DeskElection) -> str:
    """Return the password that encrypts the files in which an election is transferred between machines.

    It has 100 bits, in groups of four characters.
    """
    letters = base64.b32encode(desk_election.secret("parcel")).decode()[:20]
    return " ".join(re.findall("....", letters.translate(str.maketrans("IO", "89"))))


def _normal_password(password: str) -> str:
    return re.sub(r"[\s-]", "", password).upper()


def mark_transferred(desk_election: DeskElection) -> None:
    """Mark an election as handed over to another machine, which freezes it here and lets it be exported as a file."""
    if is_file(ElectionFolder(desk_election.folder).private / STORES_FILE):
        raise FormError(_("This election is kept in PostgreSQL, so it cannot be transferred as a file."))
    notes = desk_election.notes
    desk_election.update_notes(id=notes.id or secrets.token_hex(16), journey=notes.journey + 1, away=True)
    desk_election.office.hand_over()


def undo_transfer(desk_election: DeskElection) -> None:
    """Let work go on in an election that was marked as handed over."""
    desk_election.office.take_back()
    journey = desk_election.notes.journey - 1
    desk_election.update_notes(away=False, journey=journey, **_key_holder_on_server())


def _key_holder_on_server() -> dict[str, str]:
    """Return the note that makes a server wait for the bureau's laptop; none on the laptop itself."""
    return {"key_holder": "laptop"} if backend().keeps_elections else {}


def pack(desk_election: DeskElection) -> Iterator[bytes]:
    """Yield the bytes of the encrypted file that carries an election's folder to another machine.

    The election must have been frozen by `mark_transferred`.
    """
    key, notes = secrets.token_bytes(32), desk_election.notes
    cost = TOY_COST if desk_election.election.sizes.toy else STANDARD_COST
    wrapped_key = encrypt_with_password(key, _normal_password(password_of(desk_election)), MAGIC, cost=cost)
    sealed = {name: getattr(wrapped_key, name) for name in wrapped_key.__slots__}
    sealed |= {name: sealed[name].hex() for name in _BINARY_FIELDS}
    header = json.dumps({"id": notes.id, "journey": notes.journey, "lock": sealed}).encode()
    yield MAGIC + framed(header)
    for number, chunk in enumerate(_chunks(desk_election.folder)):
        yield encrypted_frame(key, header, number, chunk)


def _chunks(folder: Path) -> Iterator[bytes]:
    is_draft = not ElectionFolder(folder).is_sealed
    for name in file_names(folder):
        excluded = _EXCLUDED.fullmatch(name) or (is_draft and _EXCLUDED_FROM_DRAFT.fullmatch(name))
        if _NAME.fullmatch(name) and not excluded:
            with _open_snapshot(folder / name) as file:
                yield f"{name}\0".encode() + file.read(CHUNK_BYTES)
                while chunk := file.read(CHUNK_BYTES):
                    yield f"{name}\0".encode() + chunk
    yield b""


@contextmanager
def _open_snapshot(path: Path) -> Iterator[IO[bytes]]:
    """Open a file for reading; a SQLite database is first copied by its backup API, since the site may have it open."""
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


def can_receive() -> bool:
    """Tell whether elections may arrive here. They bring SQLite stores, which would never reach a standby server."""
    return SharedFolder.find(settings.DESK) is None


def receive(file: IO[bytes], password: str) -> DeskElection:
    """Decrypt and unpack an election transferred from another machine into a new folder, atomically; return it.

    An election that was on this machine before needs no password, unless an earlier release has sealed it again.
    """
    if not can_receive():
        raise FormError(
            _("A site with a standby server cannot receive an election as a file: prepare it on this site.")
        )
    make_folder(desk_file(""), mode=0o700)
    with try_lock(desk_file("arriving.lock")) as locked:
        if not locked:
            raise FormError(_("Another election is arriving. Try again in a moment."))
        header, metadata, wrapped_key = _read_header(file)
        known = [copy for copy in list_elections() if copy.notes.id == metadata["id"]]
        _verify_later(known, metadata["journey"])
        latest = max(known, key=lambda copy: copy.notes.journey, default=None)
        key = _decrypt_key(wrapped_key, password_of(latest) if latest and not password.strip() else password)
        arriving = DeskElection(desk_file("arriving"))
        remove_tree(arriving.folder)
        try:
            _unpack(file, key, header, arriving.folder)
            arriving.update_notes(id=metadata["id"], journey=metadata["journey"], away=False)
            _take_over(arriving, latest)
            folder = free_folder(arriving.election.event)
            os.sync()
            move(arriving.folder, folder)
        except DamagedFrame:
            raise _damaged() from None
        finally:
            remove_tree(arriving.folder)  # if it was refused; it holds secrets
    return DeskElection(folder)


def _take_over(arriving: DeskElection, latest: DeskElection | None) -> None:
    """Check an unpacked election against this desk's copies, and make it ready for work here.

    The numbers in the file's header prove nothing: whoever has the password can write any.
    """
    if latest is None and arriving.is_sealed and _has_sealed_election(arriving.office.election.id):
        raise _already_here()
    try:
        arriving.office.take_over(latest.folder if latest and latest.notes.away else None)
    except REFUSALS as error:
        words = _("This file was refused, and nothing was changed. %(reason)s")
        raise FormError(words % {"reason": translated(describe_error(error))}, "parcel") from None
    arriving.update_notes(**_key_holder_on_server())
    if backend().keeps_elections and not arriving.is_sealed:
        arriving.mark_step("review", done=False)  # where the organiser submits it to the bureau


def _has_sealed_election(election_id: bytes) -> bool:
    """Tell whether this desk has the office's folder of the sealed election with this id."""
    for desk_election in list_elections():
        with suppress(*REFUSALS):  # not sealed, or damaged
            if not desk_election.is_copy and desk_election.office.election.id == election_id:
                return True
    return False


def _damaged() -> FormError:
    return FormError(
        _("This file is incomplete or damaged. Download it again from the other desk."), "parcel"
    )


def _read_header(file: IO[bytes]) -> tuple[bytes, dict[str, Any], PasswordBox]:
    if file.read(len(MAGIC)) != MAGIC:
        raise FormError(
            _("This file was not handed over by a desk. Its name should end in .evote."), "parcel"
        )
    try:
        header = read_frame(file)
        metadata = json.loads(header)
        wrapped_key = PasswordBox(
            **metadata["lock"] | {name: bytes.fromhex(metadata["lock"][name]) for name in _BINARY_FIELDS}
        )
        numbers = (metadata["journey"], wrapped_key.memory_kib, wrapped_key.passes, wrapped_key.lanes)
        if re.fullmatch("[0-9a-f]{32}", metadata["id"]) and all(
            type(number) is int and 0 < number < 1 << 30 for number in numbers
        ):
            return header, metadata, wrapped_key
    except (DamagedFrame, ValueError, LookupError, TypeError, RecursionError):
        pass
    raise _damaged()


def _verify_later(known: list[DeskElection], journey: int) -> None:
    """Raise a FormError unless an election arriving from another machine is newer than every copy of it held here."""
    latest = max((copy.notes for copy in known), key=lambda notes: notes.journey, default=None)
    if latest and not latest.away and (backend().keeps_elections or journey <= latest.journey + 1):
        raise _already_here()
    if latest and journey <= latest.journey:
        raise _already_here()


def _already_here() -> FormError:
    return FormError(
        _("This desk already has this election, as it is in the file or later. Nothing was changed."),
        "parcel",
    )


def _decrypt_key(wrapped_key: PasswordBox, password: str) -> bytes:
    try:
        key = decrypt_with_password(wrapped_key, _normal_password(password), MAGIC)
    except StateError:
        raise FormError(_("Enter the transport password that the other desk shows."), "password") from None
    if len(key) != 32:
        raise _damaged()
    return key


def _unpack(file: IO[bytes], key: bytes, header: bytes, folder: Path) -> None:
    make_folder(ElectionFolder(folder).private, mode=0o700)
    make_folder(ElectionFolder(folder).professions)
    for start, data in decrypted_chunks(file, key, header):
        name = start.decode("latin-1")
        if not _NAME.fullmatch(name) or _EXCLUDED.fullmatch(name):
            raise _damaged()
        private = name.startswith("private/")
        make_folder((folder / name).parent, mode=0o700 if private else 0o755)
        (folder / name).touch(0o600 if private else 0o644)
        with (folder / name).open("ab") as out:
            out.write(data)


def superseded(found: list[DeskElection]) -> list[DeskElection]:
    """Return the election folders that are outdated because a newer copy has arrived from another machine."""
    notes = {copy: copy.notes for copy in found}
    latest = {own.id: own.journey for own in sorted(notes.values(), key=lambda own: own.journey)}
    return [copy for copy, own in notes.items() if own.id and own.journey < latest[own.id]]


def is_superseded(desk_election: DeskElection) -> bool:
    """Tell whether a newer copy of this election has arrived from another machine."""
    return desk_election in superseded(_with_readable_notes())


def _with_readable_notes() -> list[DeskElection]:
    found = []
    for desk_election in list_elections():
        with suppress(EvoteError, OSError):  # the list of elections names an unreadable one
            found += [desk_election] if desk_election.notes.id else []
    return found


def remove_superseded_folders() -> None:
    """Remove each handed-over folder whose whole log and ballots are in a newer copy; it may hold an old slot key.

    One is kept while the site serves it, or if it holds trustees' key share files.
    """
    found = _with_readable_notes()
    for old in superseded(found):
        with suppress(EvoteError, OSError):  # the newer copy lacks something, or another request was quicker
            served = backend().vote_of(old.folder)
            if served or not old.notes.away or any(map(is_file, old.folder.rglob("*.share"))):
                continue
            copies = (copy for copy in found if copy.notes.id == old.notes.id)
            verify_continues(max(copies, key=lambda copy: copy.notes.journey).folder, old.folder)
            discard(old.folder)


def discard(folder: Path) -> None:
    """Remove an election's folder, renaming it first so that a half-deleted one is never listed."""
    gone = desk_file("discarded")
    make_folder(gone, mode=0o700)
    move(folder, gone / secrets.token_hex(8))
    drop_shared_stores(gone)  # also those that an interrupted removal left
    remove_tree(gone)
