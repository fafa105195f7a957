# SPDX-License-Identifier: GPL-3.0-or-later
"""LOT-7: the digest that is announced for the drawings of lots of several contests."""

from __future__ import annotations

import hashlib

from evote._core.manifest.lot_drawing_model import announcements_digest


def test_digests_of_drawings_of_lots_are_hashed_together_only_if_more_than_one() -> None:
    first, second = b"1" * 32, b"2" * 32
    assert announcements_digest([first]) == first
    domain = b"evote/v1/drawing-announcements"
    framed = b"".join(len(part).to_bytes(4, "big") + part for part in (first, second))
    expected = hashlib.sha256(len(domain).to_bytes(4, "big") + domain + b"\0\0\0\x02" + framed).digest()
    assert announcements_digest([first, second]) == expected
