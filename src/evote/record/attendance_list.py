# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's attendance list as a file: CSV, written and read strictly.

Spec: ATT-7
"""

from __future__ import annotations

import csv
import io
from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Final, LiteralString

from evote.encoding import decode_base64url, encode_base64url
from evote.errors import EncodingError, ParameterError
from evote.phrases import Phrase
from evote.record.attendance import MAX_VOTER, AttendanceLine

MAX_LIST_BYTES: Final = 1 << 30
_COLUMNS: Final = ["voter_id", "name", "contest", "section", "weight", "minute", "salt"]
_MINUTE: Final = "%Y-%m-%dT%H:%MZ"
_SALT_BYTES: Final = 32
_MAX_DIGITS: Final = 15


def write_attendance_list(lines: Iterable[AttendanceLine]) -> bytes:
    """Return the file that holds these lines; secret.

    Spec: ATT-7
    """
    text = io.StringIO(newline="")
    writer = csv.writer(text, lineterminator="\n")
    writer.writerow(_COLUMNS)
    for line in lines:
        minute = datetime.fromtimestamp(line.minute, UTC).strftime(_MINUTE) if line.minute else ""
        salt = encode_base64url(line.salt)
        writer.writerow([line.voter, line.name, line.contest, line.section, line.weight, minute, salt])
    return text.getvalue().encode()


def read_attendance_list(data: bytes) -> tuple[AttendanceLine, ...]:
    """Parse an untrusted list: UTF-8 CSV of at most 1 GiB.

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
        if next(reader, []) != _COLUMNS:
            raise ParameterError("the first line must be {columns}", columns=",".join(_COLUMNS))
        return tuple(_read_row(row) for row in reader)
    except (ValueError, csv.Error) as error:
        raise _refuse(
            "Not an attendance list: line {line}: {error}.", line=max(reader.line_num, 1), error=error
        ) from None


def _refuse(sentence: LiteralString, /, **values: object) -> EncodingError:
    return EncodingError(sentence, check="ATT-7", subject="list", **values)


def _read_row(row: list[str]) -> AttendanceLine:
    """Read one line; a ParameterError says what is wrong with it."""
    if len(row) != len(_COLUMNS):
        raise ParameterError(
            Phrase(
                "{number} column instead of {expected}",
                "{number} columns instead of {expected}",
                len(row),
                expected=len(_COLUMNS),
            )
        )
    voter, name, contest, section, weight, minute, salt = row
    if not 0 < len(voter) <= MAX_VOTER:
        raise ParameterError("the voter id must have 1 to {limit} characters", limit=MAX_VOTER)
    if not (weight.isascii() and weight.isdigit() and len(weight) <= _MAX_DIGITS):
        raise ParameterError("the weight is not a number")
    return AttendanceLine(voter, name, contest, section, int(weight), _read_minute(minute), _read_salt(salt))


def _read_minute(text: str) -> int:
    if not text:
        return 0
    try:
        moment = datetime.strptime(text, _MINUTE).replace(tzinfo=UTC)
    except ValueError:
        raise ParameterError("the minute is not in the form 2024-06-11T09:34Z") from None
    if moment.strftime(_MINUTE) != text or moment.timestamp() <= 0:
        raise ParameterError("the minute is not in the form 2024-06-11T09:34Z")
    return int(moment.timestamp())


def _read_salt(text: str) -> bytes:
    salt = decode_base64url(text) if len(text) <= 2 * _SALT_BYTES else b""
    if len(salt) != _SALT_BYTES:
        raise ParameterError("the salt is not 32 bytes of base64url")
    return salt
