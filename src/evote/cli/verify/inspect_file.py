# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote inspect`: any file of a record in plain words."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Callable, Iterator
from contextlib import suppress
from pathlib import Path
from typing import Final

import click

from evote._core.crypto.signed_notes import parse_signature, split_note
from evote._core.encoding.base64url import decode_base64url
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_entry import Entry
from evote._core.record.log_tiles import (
    BALLOT_LENGTH_BYTES,
    CHECKPOINT,
    MAX_BALLOT_BUNDLE_BYTES,
    TILE_WIDTH,
    parse_tile_path,
    split_hashes,
    unpack_entries,
)
from evote._core.record.signatures import SignedAct
from evote._core.record.signed_acts import Closing, Opening, Seal
from evote._internal.translatable_count_phrases import entries_in_words
from evote.cli.terminal.console import console, format_digest, format_time, say
from evote.cli.terminal.i18n import escape_controls, translated
from evote.cli.terminal.options import FILE_PATH
from evote.errors import EncodingError, EvoteError, ParameterError
from evote.phrases import Phrase
from evote.storage.election.record_folder import MAX_FILE_BYTES
from evote.storage.files import read_bounded

_KINDS: Final = {
    "evote/seal": Phrase("The seal: what was fixed before the vote. Its SHA-256 is the election id (ACT-1)."),
    "evote/manifest": Phrase("The manifest: contests, lists, times, committee and counting plan (MAN)."),
    "evote/keys": Phrase("The public key, and how it is shared among the committee (KEY)."),
    "evote/drill": Phrase("The drill: the key was opened with every required quorum before the seal (DRL)."),
    "evote/open": Phrase("The act that opened the vote (ACT-2)."),
    "evote/close": Phrase("The act that closed the vote, with the attendance marks of each unit (ACT-3)."),
    "evote/amend": Phrase("An amendment: something that the committee changed after the seal (AMD)."),
    "evote/paper": Phrase("The committee's count of the paper ballots, which rests on its signatures (PAP)."),
    "evote/ballot": Phrase("An encrypted ballot, with the proof that it holds one vote (BAL, SEL)."),
    "evote/sum": Phrase(
        "The product of all encrypted ballots of a group of units: their encrypted sum (SUM)."
    ),
    "evote/share": Phrase("A trustee's decryption share of one sum, with its proof (SHR, DEC)."),
    "evote/result": Phrase("The opening of a sum, and the counts that it proves (OPN, RES)."),
    "evote/seats": Phrase("The seats of a contest, with every step of their allocation (SEA)."),
    "evote/minutes": Phrase("The minutes of a contest, as data (MIN-1)."),
    "evote/minutes-act": Phrase("The act by which the committee adopted the minutes (MIN-2)."),
    "evote/drawing": Phrase("A drawing of lots, with what everybody needs to repeat it (LOT)."),
    "evote/share-destruction": Phrase("A trustee's statement that a key share was destroyed (KEY-12)."),
    "evote/event": Phrase("An operation on the system: who, when, why (EVT)."),
    "evote/end": Phrase("The end of the record: every file with its SHA-256 (END)."),
}
_ACTS: Final[dict[str, type[SignedAct]]] = {"evote/seal": Seal, "evote/open": Opening, "evote/close": Closing}
_TIMES: Final = {"time", "times", "opens", "closes", "grace_ends", "opened", "closed", "start", "end", "ends"}
_MAX_ITEMS: Final = 6
_SHORT_BYTES: Final = 16
_INDENT: Final = "  "


@click.command()
@click.argument("file", type=FILE_PATH)
@click.option("--all", "everything", is_flag=True, help="Show long lists in full.")
def inspect(file: Path, *, everything: bool) -> None:
    """Show any file of a record in plain words. Nothing is verified: use evote verify for that.

    Example: evote inspect election/record/results/cspm-2-france.json
    """
    data = read_bounded(file, max(MAX_FILE_BYTES, MAX_BALLOT_BUNDLE_BYTES))
    say("SHA-256: {digest}", digest=format_digest(hashlib.sha256(data).digest()))
    most = len(data) if everything else _MAX_ITEMS
    for line in _formatter_for(file)(file, data, most):
        console.print(line, markup=False)


_Formatter = Callable[[Path, bytes, int], Iterator[str]]


def _formatter_for(file: Path) -> _Formatter:
    parts = file.absolute().parts
    if "ballots" in parts and file.suffix != ".json":
        return _format_ballot_bundle
    if "tile" in parts:
        return _format_entry_bundle if "entries" in parts else _format_hash_tile
    if file.suffix == ".json":
        return _format_document
    return _format_checkpoint if file.name == CHECKPOINT or "checkpoints" in parts else _format_text


def _format_document(file: Path, data: bytes, most: int) -> Iterator[str]:
    value = _parse_json(file, data)
    kind = str(value.get("type")) if isinstance(value, dict) else ""
    yield translated(_KINDS.get(kind) or "A file of another kind.")
    if kind in _ACTS:
        with suppress(EvoteError):  # a damaged act is still shown
            signed = _ACTS[kind].from_bytes(data).signed_bytes()
            yield translated("What is signed: {digest}", digest=format_digest(signed))
    yield from _format_json("", value, most)


def _format_json(name: str, value: object, most: int, depth: int = 0) -> Iterator[str]:
    """Format a JSON value with one line per field or flat list, expanding nested lists item by item."""
    margin = _INDENT * depth
    if isinstance(value, dict):
        if name:
            yield f"{margin}{name}:"
        for key, inner in value.items():
            yield from _format_json(escape_controls(key), inner, most, depth + bool(name))
    elif isinstance(value, list) and any(isinstance(item, dict | list) for item in value):
        for place, item in enumerate(value[:most], 1):
            yield from _format_json(f"{name} {place}", item, most, depth)
        yield from _omitted_line(margin, len(value) - most)
    elif isinstance(value, list):
        said = ", ".join(_format_scalar(name, item) for item in value[:most])
        yield f"{margin}{name}: {said or '–'}"
        yield from _omitted_line(margin, len(value) - most)
    else:
        yield f"{margin}{name}: {_format_scalar(name, value)}"


def _omitted_line(margin: str, number: int) -> Iterator[str]:
    """Yield a line that says how many items were left out of a shortened listing, if any were."""
    if number > 0:
        yield margin + translated("… and {number} more (--all shows them)", number=number)


def _format_scalar(name: str, value: object) -> str:
    """Format a JSON value that is neither list nor object, with times in words and bytes in hexadecimal."""
    if isinstance(value, int) and not isinstance(value, bool) and name in _TIMES and value:
        return format_time(value)
    if not isinstance(value, str):
        return json.dumps(value)
    if value != value.lower():  # random base64 almost always has a capital letter
        try:
            found = decode_base64url(value)
        except EncodingError:
            found = b""
        if len(found) >= _SHORT_BYTES:
            return _format_bytes(found)
    return escape_controls(value) or "–"


def _format_bytes(data: bytes) -> str:
    """Format bytes in hexadecimal; if there are more than 32, show only their count, start and end."""
    if len(data) <= 2 * _SHORT_BYTES:
        return format_digest(data)
    return translated(
        "{size} bytes, {start} … {end}",
        size=len(data),
        start=format_digest(data[: _SHORT_BYTES // 2]),
        end=format_digest(data[-_SHORT_BYTES // 2 :]),
    )


def _format_checkpoint(_file: Path, data: bytes, _most: int) -> Iterator[str]:
    text, signatures = split_note(data)
    yield translated(
        "A checkpoint of the log: its name, how many entries it has, their root, signatures (BRD-7)."
    )
    yield from map(escape_controls, text.splitlines())
    with suppress(EvoteError):  # a damaged checkpoint is still shown
        yield translated("Root: {digest}", digest=format_digest(Checkpoint.from_text(text).root))
    for line in signatures:
        name, key_id, _ = parse_signature(line)
        yield translated("signed by {name}, key {key}", name=escape_controls(name), key=key_id.hex())


def _format_hash_tile(file: Path, data: bytes, most: int) -> Iterator[str]:
    level, number, width = parse_tile_path(file.as_posix())
    yield translated(
        "A tile: {number} hash of level {level} of the log's tree (BRD-10).",
        "A tile: {number} hashes of level {level} of the log's tree (BRD-10).",
        width,
        level=level,
    )
    for place, digest in enumerate(split_hashes(data)[:most], number * TILE_WIDTH):
        yield f"{place}: {format_digest(digest)}"
    yield from _omitted_line("", width - most)


def _format_entry_bundle(file: Path, data: bytes, most: int) -> Iterator[str]:
    _, number, width = parse_tile_path(file.as_posix())
    yield translated("A bundle of {entries} of the log (BRD-11).", entries=entries_in_words(width))
    for place, line in enumerate(unpack_entries(data, width)[:most], number * TILE_WIDTH):
        entry = Entry.from_bytes(line)
        yield f"{place}: {entry.kind} {format_digest(entry.digest)}"
    yield from _omitted_line("", width - most)


def _format_ballot_bundle(file: Path, data: bytes, most: int) -> Iterator[str]:
    _, number, width = parse_tile_path(file.as_posix())
    yield translated(
        "A bundle of the ballots named in {entries} of the log (BRD-12).", entries=entries_in_words(width)
    )
    position, shown = 0, 0
    for place in range(number * TILE_WIDTH, number * TILE_WIDTH + width):
        start = position + BALLOT_LENGTH_BYTES
        position = start + int.from_bytes(data[position:start], "big")
        if position > start and shown < most:
            shown += 1
            yield from _format_json(
                translated("ballot {place}", place=place), _parse_json(file, data[start:position]), most
            )


def _parse_json(file: Path, data: bytes) -> object:
    """Parse untrusted JSON; raise `EncodingError` if it is malformed or would take too much memory."""
    # Each object or array takes up to 200 bytes of memory.
    if data.count(b"{") + data.count(b"[") > len(data) // 12 + 100_000:
        raise EncodingError(
            "{file} is no file of an election: it has too many parts.", file=file, check="ENC-6"
        )
    try:
        return json.loads(data)
    except (ValueError, RecursionError):
        raise EncodingError("{file} is not JSON.", file=file, check="ENC-1") from None


def _format_text(_file: Path, data: bytes, _most: int) -> Iterator[str]:
    """Format a text file with its control characters escaped; raise `ParameterError` if it is not UTF-8."""
    try:
        yield from map(escape_controls, data.decode().splitlines())
    except UnicodeDecodeError:
        raise ParameterError("This is not text.") from None
