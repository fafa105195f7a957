# SPDX-License-Identifier: GPL-3.0-or-later
"""A hostile mail, which anybody can upload to a site, raises nothing and costs little."""

from __future__ import annotations

import time

import pytest

from evote.verify.claims.saved_attendance import find_note, saved_texts

NESTED = b"".join(b"multipart/mixed; boundary=b%d\n\n--b%d\nContent-Type: " % (n, n) for n in range(300))
CONTENT_TYPES = {
    "mixed continuations": b"text/plain; charset*0=a; charset*=b",
    "zero in a character set": b"multipart/mixed; boundary*=a\0b''x",
    "long continuation": b"text/plain; charset*" + b"9" * 5000 + b"=a",
    "open quotation": b'text/plain; a="' + b";" * 100_000,
    "many parts": b"multipart/mixed; boundary=b\n\n" + b"--b\n\nevote/attendance\xe9\xe8\n" * 10_000,
    "deep parts": NESTED + b"\n" * 100_000,
}


@pytest.mark.parametrize("kind", CONTENT_TYPES)
def test_hostile_mail_holds_no_note(kind: str) -> None:
    start = time.process_time()
    assert find_note(saved_texts(b"Content-Type: " + CONTENT_TYPES[kind] + b"\n\nevote/attendance")) is None
    assert time.process_time() - start < 3
