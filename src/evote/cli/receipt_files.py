# SPDX-License-Identifier: GPL-3.0-or-later
"""The text of voters' receipts, from the files in which people keep them."""

from __future__ import annotations

import re
from contextlib import suppress
from email import message_from_bytes
from typing import Final

from evote._core.encoding.text_decoding import decode
from evote.cli.terminal.i18n import Misuse

_ENCODED_MAIL: Final = re.compile(rb"(?im)^Content-Transfer-Encoding: *(base64|quoted-printable)")


def receipt_text(data: bytes) -> str:
    """Return the text of a saved receipt or email, in any encoding; only its reference, in ASCII, matters."""
    if data.startswith(b"%PDF-"):
        raise Misuse("This is a PDF. Open it, and copy the receipt's reference from it.")
    if _ENCODED_MAIL.search(data):
        with suppress(RecursionError):  # parts nested without end
            parts = [
                part for part in message_from_bytes(data).walk() if part.get_content_type() == "text/plain"
            ]
            data = (
                b"\n".join(body for part in parts if isinstance(body := part.get_payload(decode=True), bytes))
                or data
            )
    try:
        return decode(data).text.strip()  # a guess does no harm: a reference is the same in every code page
    except UnicodeDecodeError:
        raise Misuse("This file is not text. Copy the receipt's reference, or save it as UTF-8.") from None
