# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the files that hold a log's ballots, from a storage or from a web server.

Spec: BRD-12
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from functools import partial
from http.client import HTTPException
from typing import BinaryIO, Final, cast
from urllib.request import urlopen

from evote._core.record.ballot_bundles import bundle_error, checked_ballots
from evote._core.record.log_tiles import ballots_path
from evote.errors import CouldNotCheck, WrongFile
from evote.storage.file_location_type import Location, as_location
from evote.storage.files import open_plain

_TIMEOUT_SECONDS: Final = 60  # timeout for a silent web server


def open_file(source: Location | str, path: str) -> BinaryIO:
    """Open a file of an election's public record for reading, from a folder or from an http(s) address."""
    if not isinstance(source, str) or not source.startswith(("http://", "https://")):
        return open_plain(as_location(source) / path)
    address = source.rstrip("/")
    try:
        return cast("BinaryIO", urlopen(f"{address}/{path}", timeout=_TIMEOUT_SECONDS))  # noqa: S310 - checked above
    except (OSError, ValueError, HTTPException) as error:
        raise CouldNotCheck(
            "{address}/{path} cannot be read ({error}).",
            address=address,
            path=path,
            error=error,
            subject=path,
        ) from None


def read_ballots(
    source: Location | str, number: int, width: int, skip: int, digests: Sequence[bytes]
) -> Iterator[bytes]:
    """Yield the ballots stored in one file of the public log, each checked against the digest in its log entry.

    Args:
        source: The record's folder or address; untrusted.
        width: Number of entries in the bundle.
        skip: Number of leading entries to skip.
        digests: One per remaining entry; b"" if it is not a ballot.

    Raises:
        EncodingError: The bundle is malformed (BRD-12).
        BoardInconsistency: It is missing, or a ballot does not match its entry (BRD-12).

    Spec: BRD-12
    """
    path = ballots_path(number, width)
    try:
        file = open_file(source, path)
    except WrongFile:
        raise bundle_error(path, "{path} is missing or not a regular file.") from None
    with file:
        yield from checked_ballots(partial(_read, file, path=path), path, skip, digests)


def _read(file: BinaryIO, count: int, path: str) -> bytes:
    try:
        return file.read(count)
    except (OSError, HTTPException) as error:
        raise CouldNotCheck(
            "{path} cannot be read ({error}).", path=path, error=error, subject=path
        ) from None
