# SPDX-License-Identifier: GPL-3.0-or-later
"""What the remarks of the minutes may hold, and the file in which a trustee's decisions travel to them.

Spec: MIN-2, EXC-2
"""

from __future__ import annotations

from typing import Final

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote.errors import EncodingError

MAX_REMARKS_CHARACTERS: Final = 100_000
MAX_OWN_REMARKS_CHARACTERS: Final = 10_000  # for one participant, so that nobody can fill the minutes alone
MAX_REMARKS_CHANGES: Final = (
    10  # to proposed minutes: each voids the signatures, so no limit would mean a veto
)
MAX_DECISIONS_BYTES: Final = 32 << 10


def tidy_remarks(text: str) -> tuple[str, list[int]]:
    """Replace unpublishable characters with spaces; return the text and the numbers of the lines affected."""
    lines = strip_invisible_marks(text).replace("\t", " ").splitlines()
    faulty = [number for number, line in enumerate(lines, 1) if not is_visible(line)]
    for number in faulty:
        lines[number - 1] = "".join(
            character if is_visible(character) else " " for character in lines[number - 1]
        )
    return "\n".join(lines), faulty


def publishable_remarks(text: str) -> str:
    """Tidy the remarks for the minutes; raise `EncodingError` if too long or with a control character (ENC-5)."""
    tidy, faulty = tidy_remarks(text)
    if faulty:
        raise EncodingError(
            "Line {line} of the observations holds a control character.", line=faulty[0], check="ENC-5"
        )
    if len(tidy) > MAX_REMARKS_CHARACTERS:
        raise EncodingError(
            "The observations have {number} characters (limit {most}); put the longest in a paper annex.",
            number=len(tidy),
            most=MAX_REMARKS_CHARACTERS,
            check="ENC-5",
        )
    return tidy


def decisions_name(election_id: bytes) -> str:
    """Return the name of the file of decisions. It has the election id, since none applies to another seal."""
    return f"decisions-{election_id.hex()[:16]}.txt"
