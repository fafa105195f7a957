# SPDX-License-Identifier: GPL-3.0-or-later
"""Splitting a bundle of published ballots, each checked against its entry in the log.

Spec: BRD-12
"""

from __future__ import annotations

import hashlib
from collections.abc import Callable, Iterator, Sequence
from typing import LiteralString

from evote._core.record.log_tiles import BALLOT_LENGTH_BYTES, MAX_BALLOT_BYTES
from evote.errors import BoardInconsistency, EncodingError, EvoteError


def checked_ballots(
    read: Callable[[int], bytes], path: str, skip: int, digests: Sequence[bytes]
) -> Iterator[bytes]:
    """Yield the ballots of an untrusted bundle, and b"" for each other entry.

    Args:
        read: Returns the bundle's next bytes, at most as many as it is asked for.
        path: The bundle's name, for errors.
        skip: Number of leading entries to skip.
        digests: One per remaining entry; b"" if it is not a ballot.

    Raises:
        EncodingError: The bundle is malformed (BRD-12).
        BoardInconsistency: A ballot does not match its entry (BRD-12).
    """
    for _ in range(skip):
        _next_ballot(read, path)
    for digest in digests:
        ballot = _next_ballot(read, path)
        if not digest and ballot:
            raise bundle_error(path, "{path} holds bytes for an entry that is not a ballot.")
        if digest and (not ballot or hashlib.sha256(ballot).digest() != digest):
            raise bundle_error(path, "{path} holds a ballot that is not the one its entry names.")
        yield ballot
    if read(1):
        raise bundle_error(path, "{path} has bytes after its last ballot.", EncodingError)


def bundle_error(
    path: str, sentence: LiteralString, kind: type[EvoteError] = BoardInconsistency
) -> EvoteError:
    """Return the error for a damaged file of published ballots (BRD-12).

    The message template `sentence` names the file as `{path}`.
    """
    return kind(sentence, path=path, check="BRD-12", subject=path)


def _next_ballot(read: Callable[[int], bytes], path: str) -> bytes:
    head = read(BALLOT_LENGTH_BYTES)
    length = int.from_bytes(head, "big")
    if len(head) < BALLOT_LENGTH_BYTES or length > MAX_BALLOT_BYTES:
        raise bundle_error(path, "{path} is truncated or holds a ballot that is too long.", EncodingError)
    ballot = read(length)
    if len(ballot) < length:
        raise bundle_error(path, "{path} is truncated.", EncodingError)
    return ballot
