# SPDX-License-Identifier: GPL-3.0-or-later
"""The one reader of text that people write, as their editors save it.

Spec: ANS-6
"""

from __future__ import annotations

from codecs import BOM_UTF16_BE, BOM_UTF16_LE

from evote.errors import ParameterError


def decode_text(data: bytes) -> str:
    """Return a text without byte order mark, with one kind of line end.

    Raises:
        UnicodeDecodeError: It is neither UTF-8 nor UTF-16.
    """
    return data.decode(_encoding(data)).lstrip("\ufeff").replace("\r\n", "\n").replace("\r", "\n")


def text_of(data: bytes, name: str, check: str) -> str:
    """Return the text of a file.

    Args:
        data: Untrusted.
        name: What messages call the file.
        check: The rule that asks for it.

    Raises:
        ParameterError: It is neither UTF-8 nor UTF-16.
    """
    try:
        return decode_text(data)
    except UnicodeDecodeError as error:
        raise ParameterError(
            "{path} is not UTF-8 text (line {line}); in the editor, save it with the encoding UTF-8.",
            path=name,
            line=data.count(b"\n", 0, error.start) + 1,
            check=check,
        ) from None


def _encoding(data: bytes) -> str:
    """Without a mark, UTF-16 shows in the zeros beside its first letters."""
    if data.startswith((BOM_UTF16_BE, BOM_UTF16_LE)):
        return "utf-16"
    even, odd = data[0:4:2], data[1:4:2]
    if odd == b"\0\0" and all(even):
        return "utf-16-le"
    return "utf-16-be" if even == b"\0\0" and all(odd) else "utf-8"
