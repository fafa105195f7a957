# SPDX-License-Identifier: GPL-3.0-or-later
"""The characters allowed in text, independent of the Unicode version.

Spec: ENC-4
"""

from __future__ import annotations

import re
from typing import Final

HIDDEN: Final = (
    "0-1F 7F-9F AD 600-605 61C 6DD 70F 890-891 8E2 180E 200B-200F 2028-202E 2060-2064 2066-206F D800-F8FF FEFF "
    "FFF9-FFFB 110BD 110CD 13430-13438 1BCA0-1BCA3 1D173-1D17A E0001 E0020-E007F F0000-FFFFD 100000-10FFFD"
)
"""Controls, invisible formatting, surrogates, private use, line separators: from `scripts/make/characters.py`."""
SPACES: Final = "20 A0 1680 2000-200A 202F 205F 3000"
JOINING: Final = (
    "620-65F 66E-6D3 6D5 6EE-6EF 6FA-6FC 6FF 710-77F 8A0-8C9 900-963 971-9E3 9F0-9F1 A01-A5E A70-AE3 B01-B63 "
    "B71 B82-BD7 C00-C63 C80-CE3 D00-D57 D5F-D63 D7A-DDF DF2-DF3 1000-103F 1780-17B3 17B6-17D3"
)
"""The letters and signs, without digits, of the scripts whose spelling needs joiners."""
EMOJI: Final = "2194-2195 2600-2767 27A1 2B1B 1F300-1FAFF"


def character_class(table: str) -> re.Pattern[str]:
    """Return a regular expression that matches one character from a table of Unicode ranges."""
    ranges = (entry.partition("-") for entry in table.split())
    parts = (f"\\U{int(first, 16):08X}-\\U{int(last or first, 16):08X}" for first, _, last in ranges)
    return re.compile(f"[{''.join(parts)}]")


_HIDDEN: Final = character_class(HIDDEN)
_HIDDEN_OR_SPACE: Final = character_class(f"{HIDDEN} {SPACES}")
_LETTER: Final = character_class(JOINING).pattern
_EMOJI: Final = character_class(EMOJI).pattern
_JOINED: Final = re.compile(f"{_LETTER}[\u200c\u200d](?={_LETTER})|{_EMOJI}\ufe0f?\u200d(?={_EMOJI})")


def is_visible(text: str) -> bool:
    """Tell whether a text is free of hidden characters, which could disguise it or manipulate a terminal.

    Spec: ENC-4
    """
    return (text.isascii() and text.isprintable()) or _HIDDEN.search(text) is None  # the first is faster


def is_visible_title(text: str) -> bool:
    """Like `is_visible`, for a title or a candidate's name, which may hold joiners within some scripts and emoji.

    Spec: ENC-4
    """
    return is_visible(text) or is_visible(_JOINED.sub("", text))


def without_joiners(text: str) -> str:
    """Remove every zero-width joiner and non-joiner."""
    return text.replace("\u200c", "").replace("\u200d", "")


def is_one_word(text: str) -> bool:
    """Tell whether a text is free of hidden characters and spaces.

    Spec: BRD-5
    """
    return _HIDDEN_OR_SPACE.search(text) is None
