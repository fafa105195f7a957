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


def _character_class(table: str) -> re.Pattern[str]:
    """Return a regular expression that matches one character from a table of Unicode ranges."""
    ranges = (entry.partition("-") for entry in table.split())
    parts = (f"\\U{int(first, 16):08X}-\\U{int(last or first, 16):08X}" for first, _, last in ranges)
    return re.compile(f"[{''.join(parts)}]")


_HIDDEN: Final = _character_class(HIDDEN)
_HIDDEN_OR_SPACE: Final = _character_class(f"{HIDDEN} {SPACES}")


def is_visible(text: str) -> bool:
    """Tell whether a text is free of hidden characters, which could disguise it or manipulate a terminal.

    Spec: ENC-4
    """
    return (text.isascii() and text.isprintable()) or _HIDDEN.search(text) is None  # the first is faster


def is_one_word(text: str) -> bool:
    """Tell whether a text is free of hidden characters and spaces.

    Spec: BRD-5
    """
    return _HIDDEN_OR_SPACE.search(text) is None
