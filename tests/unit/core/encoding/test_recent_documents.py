# SPDX-License-Identifier: GPL-3.0-or-later
"""The cache of parsed set-up files holds the largest manifest, and is bounded in bytes."""

from evote._core.encoding.recent_documents import parsed_once
from evote.manifest import Manifest


def parse(_data: bytes) -> object:
    return object()


def test_largest_manifest_is_parsed_once_until_others_take_its_room() -> None:
    first, *others = (bytes([number]) * Manifest.max_bytes for number in range(7))
    parsed = parsed_once(parse, first)
    assert parsed_once(parse, first) is parsed
    for data in others:
        parsed_once(parse, data)
    assert parsed_once(parse, first) is not parsed
