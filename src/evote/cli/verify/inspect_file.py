# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote inspect`: any file of a record in plain words."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Final

import click

from evote.board.record_folder import MAX_FILE_BYTES
from evote.cli.terminal.console import console, moment, say, spoken
from evote.cli.terminal.i18n import spoken_text, visible
from evote.cli.terminal.options import A_FILE
from evote.crypto.signed_notes import parse_signature, split_note
from evote.encoding import decode_base64url
from evote.errors import EncodingError, ParameterError
from evote.phrases import Phrase
from evote.plurals import entries_in_words
from evote.record.log_entry import Entry
from evote.record.log_tiles import (
    BALLOT_LENGTH_BYTES,
    CHECKPOINT,
    MAX_BALLOT_BUNDLE_BYTES,
    TILE_WIDTH,
    place_of,
    split_hashes,
    unpack_entries,
)
from evote.storage.files import read_bounded

_KINDS: Final = {
    "evote/seal": Phrase("The seal: what was fixed before the vote. Its SHA-256 is the election id (ACT-1)."),
    "evote/manifest": Phrase("The manifest: contests, lists, times, bureau and counting plan (MAN)."),
    "evote/keys": Phrase("The public key, and how it is shared among the bureau (KEY)."),
    "evote/drill": Phrase("The drill: the key was opened with every required quorum before the seal (DRL)."),
    "evote/open": Phrase("The act that opened the vote (ACT-2)."),
    "evote/close": Phrase("The act that closed the vote, with the attendance marks of each unit (ACT-3)."),
    "evote/amend": Phrase("An amendment: something that the bureau changed after the seal (AMD)."),
    "evote/ballot": Phrase("An encrypted ballot, with the proof that it holds one vote (BAL, SEL)."),
    "evote/sum": Phrase(
        "The product of all encrypted ballots of a group of units: their encrypted sum (SUM)."
    ),
    "evote/share": Phrase("A trustee's decryption share of one sum, with its proof (SHR, DEC)."),
    "evote/result": Phrase("The opening of a sum, and the counts that it proves (OPN, RES)."),
    "evote/seats": Phrase("The seats of a contest, with every step of their allocation (SEA)."),
    "evote/minutes": Phrase("The minutes of a contest, as data (MIN-1)."),
    "evote/minutes-act": Phrase("The act by which the bureau adopted the minutes (MIN-2)."),
    "evote/drawing": Phrase("A drawing of lots, with what everybody needs to repeat it (LOT)."),
    "evote/share-destruction": Phrase("A trustee's statement that a key share was destroyed (KEY-12)."),
    "evote/event": Phrase("An operation on the system: who, when, why (EVT)."),
    "evote/end": Phrase("The end of the record: every file with its SHA-256 (END)."),
}
_TIMES: Final = {"time", "times", "opens", "closes", "grace_ends", "opened", "closed", "start", "end"}
_MANY: Final = 6
_SHORT_BYTES: Final = 16
_INDENT: Final = "  "


@click.command()
@click.argument("file", type=A_FILE)
@click.option("--all", "everything", is_flag=True, help="Show long lists in full.")
def inspect(file: Path, *, everything: bool) -> None:
    """Show any file of a record in plain words. Nothing is verified: use evote verify for that.

    Example: evote inspect election/record/results/cspm-2-france.json
    """
    data = read_bounded(file, max(MAX_FILE_BYTES, MAX_BALLOT_BUNDLE_BYTES))
    say("SHA-256: {digest}", digest=spoken(hashlib.sha256(data).digest()))
    most = len(data) if everything else _MANY
    for line in _reader_of(file)(file, data, most):
        console.print(line, markup=False)


_Reader = Callable[[Path, bytes, int], Iterator[str]]


def _reader_of(file: Path) -> _Reader:
    parts = file.absolute().parts
    if "ballots" in parts and file.suffix != ".json":
        return _ballots
    if "tile" in parts:
        return _entries if "entries" in parts else _hashes
    if file.suffix == ".json":
        return _document
    return _note if file.name == CHECKPOINT or "checkpoints" in parts else _text


def _document(file: Path, data: bytes, most: int) -> Iterator[str]:
    value = _json(file, data)
    kind = _KINDS.get(str(value.get("type"))) if isinstance(value, dict) else None
    yield spoken_text(kind or "A file of another kind.")
    yield from _lines("", value, most)


def _lines(name: str, value: object, most: int, depth: int = 0) -> Iterator[str]:
    """Format a JSON value with one line per field or flat list, expanding nested lists item by item."""
    margin = _INDENT * depth
    if isinstance(value, dict):
        if name:
            yield f"{margin}{name}:"
        for key, inner in value.items():
            yield from _lines(visible(key), inner, most, depth + bool(name))
    elif isinstance(value, list) and any(isinstance(one, dict | list) for one in value):
        for place, one in enumerate(value[:most], 1):
            yield from _lines(f"{name} {place}", one, most, depth)
        yield from _more(margin, len(value) - most)
    elif isinstance(value, list):
        said = ", ".join(_said(name, one) for one in value[:most])
        yield f"{margin}{name}: {said or '–'}"
        yield from _more(margin, len(value) - most)
    else:
        yield f"{margin}{name}: {_said(name, value)}"


def _more(margin: str, number: int) -> Iterator[str]:
    if number > 0:
        yield margin + spoken_text("… and {number} more (--all shows them)", number=number)


def _said(name: str, value: object) -> str:
    """Format a value, with times in words and bytes in hexadecimal."""
    if isinstance(value, int) and not isinstance(value, bool) and name in _TIMES and value:
        return moment(value)
    if not isinstance(value, str):
        return json.dumps(value)
    if value != value.lower():  # random base64 almost always has a capital letter
        try:
            found = decode_base64url(value)
        except EncodingError:
            found = b""
        if len(found) >= _SHORT_BYTES:
            return _bytes(found)
    return visible(value) or "–"


def _bytes(data: bytes) -> str:
    if len(data) <= 2 * _SHORT_BYTES:
        return spoken(data)
    return spoken_text(
        "{size} bytes, {start} … {end}",
        size=len(data),
        start=spoken(data[: _SHORT_BYTES // 2]),
        end=spoken(data[-_SHORT_BYTES // 2 :]),
    )


def _note(_file: Path, data: bytes, _most: int) -> Iterator[str]:
    text, signatures = split_note(data)
    yield spoken_text(
        "A checkpoint of the log: its name, how many entries it has, their root, signatures (BRD-7)."
    )
    yield from map(visible, text.splitlines())
    for line in signatures:
        name, key_id, _ = parse_signature(line)
        yield spoken_text("signed by {name}, key {key}", name=visible(name), key=key_id.hex())


def _hashes(file: Path, data: bytes, most: int) -> Iterator[str]:
    level, number, width = place_of(file.as_posix())
    yield spoken_text(
        "A tile: {number} hash of level {level} of the log's tree (BRD-10).",
        "A tile: {number} hashes of level {level} of the log's tree (BRD-10).",
        width,
        level=level,
    )
    for place, one in enumerate(split_hashes(data)[:most], number * TILE_WIDTH):
        yield f"{place}: {spoken(one)}"
    yield from _more("", width - most)


def _entries(file: Path, data: bytes, most: int) -> Iterator[str]:
    _, number, width = place_of(file.as_posix())
    yield spoken_text("A bundle of {entries} of the log (BRD-11).", entries=entries_in_words(width))
    for place, line in enumerate(unpack_entries(data, width)[:most], number * TILE_WIDTH):
        entry = Entry.from_bytes(line)
        yield f"{place}: {entry.kind} {spoken(entry.digest)}"
    yield from _more("", width - most)


def _ballots(file: Path, data: bytes, most: int) -> Iterator[str]:
    _, number, width = place_of(file.as_posix())
    yield spoken_text(
        "A bundle of the ballots named in {entries} of the log (BRD-12).", entries=entries_in_words(width)
    )
    position, shown = 0, 0
    for place in range(number * TILE_WIDTH, number * TILE_WIDTH + width):
        start = position + BALLOT_LENGTH_BYTES
        position = start + int.from_bytes(data[position:start], "big")
        if position > start and shown < most:
            shown += 1
            yield from _lines(
                spoken_text("ballot {place}", place=place), _json(file, data[start:position]), most
            )


def _json(file: Path, data: bytes) -> object:
    if (
        data.count(b"{") + data.count(b"[") > len(data) // 12 + 100_000
    ):  # each takes up to 200 bytes of memory
        raise EncodingError(
            "{file} is no file of an election: it has too many parts.", file=file, check="ENC-6"
        )
    try:
        return json.loads(data)
    except (ValueError, RecursionError):
        raise EncodingError("{file} is not JSON.", file=file, check="ENC-1") from None


def _text(_file: Path, data: bytes, _most: int) -> Iterator[str]:
    try:
        yield from map(visible, data.decode().splitlines())
    except UnicodeDecodeError:
        raise ParameterError("This is not text.") from None
