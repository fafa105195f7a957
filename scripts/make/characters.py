# SPDX-License-Identifier: GPL-3.0-or-later
"""Characters that no text may hold (ENC-4), and spaces, which no key's name may (BRD-5), by one version of Unicode.

    python scripts/make/characters.py

prints both tables as they stand in the specification, the library, the browser client and the second verifier.
Python 3.11 has that version of Unicode; others are refused.
"""

from __future__ import annotations

import sys
import unicodedata
from itertools import groupby

VERSION = "14.0.0"
HIDDEN = ("Cc", "Cf", "Cs", "Co", "Zl", "Zp")
SPACES = ("Zs",)


def table(categories: tuple[str, ...]) -> str:
    """Return the ranges of all characters of these categories, in hexadecimal."""
    held = [code for code in range(sys.maxunicode + 1) if unicodedata.category(chr(code)) in categories]
    ranges = [[code for _, code in run] for _, run in groupby(enumerate(held), lambda one: one[1] - one[0])]
    return " ".join(f"{run[0]:X}-{run[-1]:X}" if len(run) > 1 else f"{run[0]:X}" for run in ranges)


if __name__ == "__main__":
    if unicodedata.unidata_version != VERSION:
        raise SystemExit(f"This Python has Unicode {unicodedata.unidata_version}; take one with {VERSION}.")
    print(table(HIDDEN))
    print(table(SPACES))
