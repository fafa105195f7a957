# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's one secret outside its data, `EVOTE_KEY`.

Spec: RMT-28
"""

from __future__ import annotations

import os
import re
from dataclasses import dataclass
from itertools import pairwise
from typing import Final

from evote._core.crypto.key_wrapping import WrappingKey
from evote.errors import ParameterError

VARIABLE: Final = "EVOTE_KEY"
_MIN_DISTINCT: Final = 18  # a random key has about 30


def key_from_text(text: str) -> bytes | None:
    """Read 64 hexadecimal digits as they are typed or pasted, in either case, with or without separators."""
    digits = re.sub(r"[\W_]", "", text)
    return bytes.fromhex(digits) if re.fullmatch("[0-9a-fA-F]{64}", digits) else None


def is_patterned(key: bytes) -> bool:
    """Tell whether a key repeats itself, counts, or is encoded text."""
    steps = {(second - first) % 256 for first, second in pairwise(key)}
    is_text = key.isascii() and key.decode().strip().isprintable()
    return is_text or min(len(set(key)), len(steps)) < _MIN_DISTINCT


@dataclass(frozen=True)
class HostKey:
    """What a host has given as its key.

    Attributes:
        keys: The newest first; none if it has given none.
        is_optional: Whether a real vote may do without, as on localhost.
    """

    keys: tuple[WrappingKey, ...] = ()
    is_optional: bool = False

    @classmethod
    def of(cls, given: object = None, *, is_optional: bool = False) -> HostKey:
        """Read one key or several between commas; for None, those of the environment.

        Keys are not stretched, so a password or a pattern raises `ParameterError`.
        """
        if isinstance(given, HostKey):
            return given
        if given is None and not (given := os.environ.get(VARIABLE)):
            return cls((), is_optional)
        keys = []
        for text in given.split(",") if isinstance(given, str) else [""]:
            key = key_from_text(text)
            if key is None or is_patterned(key):
                raise ParameterError(
                    "EVOTE_KEY, or the argument key, must be 64 random hexadecimal digits, or several such keys "
                    "between commas, the newest first. Make one with: openssl rand -hex 32",
                    argument="key",
                    check="RMT-28",
                )
            keys.append(WrappingKey(key))
        return cls(tuple(keys), is_optional)

    @property
    def is_missing(self) -> bool:
        """Whether the host needs a key for a real vote, and has none."""
        return not (self.keys or self.is_optional)

    def to_secret_text(self) -> str:
        """Return what `of` reads, or "" without a key."""
        return ",".join(key.secret.hex() for key in self.keys)
