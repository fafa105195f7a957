# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's attendance list as CSV.

Spec: ATT-7, ELG-10
"""

from __future__ import annotations

import csv
import io
import re
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import UTC, datetime
from functools import lru_cache
from typing import Final, LiteralString

from evote._core.crypto.signing import KEY_BYTES, SIGNATURE_BYTES
from evote._core.encoding.base64url import decode_base64url
from evote._core.encoding.csv_writing import unescape_cell, write_table
from evote._core.manifest.model import Election
from evote._core.record.attendance import MAX_VOTER_ID_LENGTH, AttendanceLine
from evote.errors import EncodingError, ParameterError
from evote.phrases import Phrase

MAX_LIST_BYTES: Final = 1 << 30
_COLUMNS: Final = ["voter_id", "name", "contest", "section", "weight", "minute", "salt"]
_CREDENTIAL_COLUMNS: Final = [*_COLUMNS, "key", "number", "signature"]
_OPTIONAL_COLUMNS: Final = ("holder", "last_name")
_MINUTE: Final = "%Y-%m-%dT%H:%MZ"
_SALT_BYTES: Final = 32
_MAX_DIGITS: Final = 15


def in_list_order(election: Election, lines: Iterable[AttendanceLine]) -> list[AttendanceLine]:
    """Sort lines by the manifest's order of contests, and then by voter."""
    order = {contest.id: place for place, contest in enumerate(election.contests)}
    return sorted(lines, key=lambda line: (order[line.contest], line.voter))


def write_attendance_list(lines: Iterable[AttendanceLine]) -> bytes:
    """Serialize the attendance list as CSV; the result is secret.

    Spec: ATT-7
    """
    return write_table(_rows(list(lines)), newline="\n")


def _rows(lines: list[AttendanceLine]) -> Iterator[Iterable[object]]:
    has_keys = any(line.key for line in lines)
    optional = [name for name in _OPTIONAL_COLUMNS if any(getattr(line, name) for line in lines)]
    yield (_CREDENTIAL_COLUMNS if has_keys else _COLUMNS) + optional
    for line in lines:
        minute = datetime.fromtimestamp(line.minute, UTC).strftime(_MINUTE) if line.minute else ""
        # As bytes, base64url gets no apostrophe. Trustees keep their page for as long as the key, and older pages
        # would refuse a salt that has one.
        row = [line.voter, line.name, line.contest, line.section, line.weight, minute, line.salt]
        if has_keys:
            row += [line.key, line.number, line.signature]
        yield row + [getattr(line, name) for name in optional]


def read_attendance_list(data: bytes) -> tuple[AttendanceLine, ...]:
    """Parse an untrusted attendance list, which says who has voted, from UTF-8 CSV of at most 1 GiB.

    Raises:
        EncodingError: Not an attendance list; the message names the first bad line (ATT-7).

    Spec: ATT-7
    """
    if len(data) > MAX_LIST_BYTES:
        raise _refuse(
            "Not an attendance list: the file exceeds the limit of {limit} MiB.", limit=MAX_LIST_BYTES >> 20
        )
    try:
        text = data.decode("utf-8-sig")
    except UnicodeDecodeError as error:
        line = data.count(b"\n", 0, error.start) + 1
        raise _refuse("Not an attendance list: line {line}: not UTF-8.", line=line) from None
    reader = csv.reader(io.StringIO(text, newline=""), strict=True)
    try:
        header = next(reader, [])
        optional = [name for name in _OPTIONAL_COLUMNS if name in header]
        if header not in (_COLUMNS + optional, _CREDENTIAL_COLUMNS + optional):
            raise ParameterError("the first line must be {columns}", columns=",".join(_COLUMNS))
        kept: dict[str, str] = {}  # ids and names recur on many lines, which share one copy
        return tuple(_read_row([*map(unescape_cell, row)], header, kept) for row in reader)
    except (ValueError, csv.Error) as error:
        raise _refuse(
            "Not an attendance list: line {line}: {error}.", line=max(reader.line_num, 1), error=error
        ) from None


def _refuse(sentence: LiteralString, /, **values: object) -> EncodingError:
    """Build the `EncodingError` for a malformed attendance list."""
    return EncodingError(sentence, check="ATT-7", subject="list", **values)


def _read_row(row: list[str], header: list[str], kept: dict[str, str]) -> AttendanceLine:
    """Parse one CSV row of the attendance list; raise `ParameterError` with the reason if it is malformed."""
    if len(row) != len(header):
        raise ParameterError(
            Phrase(
                "{number} column instead of {expected}",
                "{number} columns instead of {expected}",
                len(row),
                expected=len(header),
            )
        )
    voter, name, contest, section = (kept.setdefault(text, text) for text in row[:4])
    weight, minute, salt, *rest = row[4:]
    last_name = rest.pop() if "last_name" in header else ""
    holder = rest.pop() if "holder" in header else ""
    if not 0 < len(voter) <= MAX_VOTER_ID_LENGTH:
        raise ParameterError("the voter id must have 1 to {limit} characters", limit=MAX_VOTER_ID_LENGTH)
    if not (weight.isascii() and weight.isdigit() and len(weight) <= _MAX_DIGITS):
        raise ParameterError("the weight is not a number")
    credential = _read_credential(*rest, voted=bool(minute)) if rest else (b"", 1, b"")
    return AttendanceLine(
        voter,
        name,
        contest,
        section,
        int(weight),
        _read_minute(minute),
        _read_salt(salt),
        *credential,
        holder,
        last_name,
    )


def _read_credential(key: str, number: str, signature: str, *, voted: bool) -> tuple[bytes, int, bytes]:
    """Parse the cells that voting codes add to a row (ELG-10)."""
    public = decode_base64url(key)
    signed = decode_base64url(signature)
    if len(public) != KEY_BYTES or not re.fullmatch("[1-9][0-9]{0,5}", number):
        raise ParameterError("the key or its number is malformed")
    if len(signed) != SIGNATURE_BYTES * voted:
        raise ParameterError("a voter who has voted must have a signature, and nobody else")
    return public, int(number), signed


@lru_cache(maxsize=1 << 14)  # `strptime` is slow, and a week has ten thousand minutes
def _read_minute(text: str) -> int:
    """Parse a voting time such as 2024-06-11T09:34Z into POSIX seconds; 0 if the cell is empty."""
    if not text:
        return 0
    with suppress(ValueError):
        moment = datetime.strptime(text, _MINUTE).replace(tzinfo=UTC)
        if moment.strftime(_MINUTE) == text and moment.timestamp() > 0:  # strptime accepts unpadded numbers
            return int(moment.timestamp())
    raise ParameterError("the minute is not in the form 2024-06-11T09:34Z")


def _read_salt(text: str) -> bytes:
    """Decode a voter's 32-byte salt from base64url."""
    salt = decode_base64url(text) if len(text) <= 2 * _SALT_BYTES else b""
    if len(salt) != _SALT_BYTES:
        raise ParameterError("the salt is not 32 bytes of base64url")
    return salt
