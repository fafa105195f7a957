# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding a proof of voting in a file that a voter saved: bare, within other text, or in a mail message.

Spec: ATT-12, ANS-1
"""

from __future__ import annotations

import email
import re
from codecs import BOM_UTF8
from contextlib import suppress
from email.message import Message
from typing import Final

from evote._core.encoding.text_decoding import decode
from evote._core.record.attendance import ATTENDANCE_NOTE_HEADER

MAX_SAVED_BYTES: Final = 16 << 20
"""The size limit of such a file. A mail may carry pictures and a PDF."""
# Anybody can send a site such a file, and the parser's time grows with the square of a header, and with the nesting.
_MAX_HEADER_LENGTH: Final = 500
_MAX_TYPED_PARTS: Final = 50
_MAX_TEXTS: Final = 10
# Mail programs wrap the signature's long line at its spaces.
_NOTE: Final = re.compile(
    rf"({ATTENDANCE_NOTE_HEADER}\n(?:\S++\n){{3}}[^\n\ufffd]{{1,1000}}+\n[0-9]++\n\n)—\s++(\S++)\s++([A-Za-z0-9+/]{{91}}=)"
)


def saved_texts(data: bytes) -> list[str]:
    """Return an untrusted file's parts that mention a proof; U+FFFD stands for a letter that is unsure.

    A file that is no mail message has one part.
    """
    try:
        parts = _parts(data)
    except (RecursionError, TypeError, ValueError):  # the parser's answers to malformed messages
        return []
    # Guessing an encoding is slow, so pictures are passed over. UTF-16 puts zeros between these letters.
    parts = [part for part in parts if b"evote/attendance" in part[0].replace(b"\0", b"")]
    texts = []
    for content, charset in parts[:_MAX_TEXTS]:
        with suppress(LookupError, ValueError):
            text, _encoding, is_guess = decode(content, charset)
            # A wrong guess would make a genuine signature fail. Keep what all code pages of Windows agree on.
            texts.append(
                re.sub("[^\0-\x7f—]", "\ufffd", decode(content, "cp1252").text) if is_guess else text
            )
    return texts


class _ShortHeaders(Message):
    def set_raw(self, name: str, value: str) -> None:
        super().set_raw(name, value[:_MAX_HEADER_LENGTH])


def _parts(data: bytes) -> list[tuple[bytes, str]]:
    """Return the content and the declared character set of each part."""
    if data.lower().count(b"\ncontent-type:") > _MAX_TYPED_PARTS:
        return []
    message = email.message_from_bytes(data.removeprefix(BOM_UTF8), _ShortHeaders)
    if "Content-Type" not in message:  # no MIME: what looks like a header, such as a line of JSON, is content
        return [(data, "")]
    parts = ((part.get_payload(decode=True), part.get_content_charset("")) for part in message.walk())
    return [(content, charset) for content, charset in parts if isinstance(content, bytes)]


def find_note(texts: list[str]) -> bytes | None:
    """Return the first attendance note in these texts, unverified.

    What has lost the shape of a note is none: a mail program may have cut or reformatted it, so it gets no verdict.
    """
    for text in texts:
        if found := _NOTE.search(text):
            return f"{found[1]}— {found[2]} {found[3]}\n".encode()
    return None
