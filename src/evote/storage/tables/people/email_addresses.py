# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading an email address from a cell, and masking it for display."""

from __future__ import annotations

import re
from typing import Final

_LONGEST: Final = 254
_AROUND: Final = re.compile(r"^mailto:|^[^<@]*<(.*)>$")
_ATOM: Final = r"[-!#$%&'*+/=?^_`{}|~0-9A-Za-z]+"
_QUOTED: Final = r'"(?:[!#-\[\]-~]|\\[ -~])*"'
_LETTER: Final = r"[^\x00-,./:-@\[-`{-\xa0]"  # also digits, the hyphen, and international domains' letters
_ADDRESS: Final = re.compile(
    rf"(?:{_ATOM}(?:\.{_ATOM})*|{_QUOTED})@(?:localhost|\[[0-9A-Fa-f:.]+\]"
    rf"|(?:(?!-){_LETTER}{{1,63}}+(?<!-)\.)+(?!-)(?:(?i:xn--)|(?!.*[0-9])){_LETTER}{{2,63}}(?<!-))"
)


def mail_address(cell: str) -> str:
    """Return a cell's email address, without a display name or `mailto:`; raise `ValueError` if it is none."""
    address = _AROUND.sub(r"\1", cell) if ":" in cell or "<" in cell else cell
    if len(address) > _LONGEST or not _ADDRESS.fullmatch(address):
        raise ValueError(cell)
    return address


def masked_email(address: str) -> str:
    """Return enough of an email address for its owner to recognise it."""
    name, at, domain = address.rpartition("@")
    return address and f"{name[: min(2, len(name) // 2)]}•••{at}{domain}"
