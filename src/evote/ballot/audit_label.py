# SPDX-License-Identifier: GPL-3.0-or-later
"""The label of a ballot: the name of the person whose vote it is, which an audit shows.

Spec: CHK-1
"""

from __future__ import annotations

import re
from itertools import count
from typing import Final
from unicodedata import normalize

from evote._core.crypto.fiat_shamir_transcript import framed_digest
from evote._core.encoding.allowed_characters import HIDDEN, SPACES, character_class

_WHITE_SPACE: Final = character_class(f"9-D 85 2028-2029 {SPACES}")
_INVISIBLE: Final = character_class(
    f"{HIDDEN} 34F 115F-1160 17B4-17B5 180B-180F 2065 2800 3164 FE00-FE0F FFA0 FFF0-FFF8 E0000-E0FFF"
)
_PUNCTUATION: Final = character_class(
    "21-26 28-2C 2E-2F 3A-40 5B-60 7B-7E "  # all of ASCII but ' and -
    "2024-2027 2044 2215 3002 FE50-FE6B FF01-FF06 FF08-FF0C FF0E-FF20 FF3B-FF40 FF5B-FF65"  # look-alikes, and digits
)
_MAX_DIGITS: Final = 4
_MAX_CHARACTERS: Final = 60


def label_for(name: str) -> str:
    """Return the label for a name; empty if nothing is left of it. No name is refused."""
    return clean_label(normalize("NFC", name))


def clean_label(text: str) -> str:
    """Reduce a text to a label, by fixed tables: the page and the checker may know different versions of Unicode.

    The checker shows a label, but the page writes it. So addresses and telephone numbers are made hard to write.
    """
    # The steps are those of CHK-1.
    # 1. All white space becomes the plain space.
    text = _WHITE_SPACE.sub(" ", text)

    # 2. Nothing invisible stays.
    text = _INVISIBLE.sub("", text)

    # 3. No punctuation stays, and only the first digits.
    text = _PUNCTUATION.sub(" ", text)
    digits = count()
    text = re.sub("[0-9]", lambda digit: digit[0] if next(digits) < _MAX_DIGITS else "", text)

    # 4. The cut can leave a space at the end, so the text is trimmed twice.
    text = re.sub(" +", " ", text).strip(" ")
    return text[:_MAX_CHARACTERS].strip(" ")


def stream_seed(seed: bytes, label: str) -> bytes:
    """Return the seed of a ballot's stream. It depends on the label, so that two names never open one ballot."""
    if not label:
        return seed
    return framed_digest("evote/v1/ballot-label", [seed, label.encode()])
