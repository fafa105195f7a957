# SPDX-License-Identifier: GPL-3.0-or-later
"""ANS-6: an encoding that nobody can confirm is not guessed, and only a character set can be named."""

from __future__ import annotations

import pytest

from evote._core.encoding.text_decoding import decode_text, encoding_name

CZECH = "Name\nJiří Dvořák\nAnna Černá\nVěra Kubíčková\nTomáš Růžička\n"


def test_text_in_a_guessed_encoding_is_refused_at_its_first_accent() -> None:
    assert decode_text(CZECH.encode()) == CZECH
    with pytest.raises(UnicodeDecodeError, match="save the file as UTF-8") as caught:
        decode_text(CZECH.encode("cp1250"))
    assert caught.value.start == CZECH.index("ř")


def test_character_set_gets_its_python_name() -> None:
    assert encoding_name(" Windows-1250 ") == "cp1250"


@pytest.mark.parametrize("typed", ["hex", "punycode", "unicode_escape", "utf-8\0"])
def test_name_of_no_character_set_is_refused(typed: str) -> None:
    with pytest.raises(LookupError):
        encoding_name(typed)
