# SPDX-License-Identifier: GPL-3.0-or-later
"""Activation codes: the strength of new ones, random ones for sealed envelopes, and how typed ones are read.

The strength estimate needs no dictionary: every run of letters is treated as one word. So one or two runs of letters,
with a year and up to three symbols, are refused in any language, but a well-known phrase is accepted. The check applies
only to a new code, and never to one that is entered to open a share.

Spec: KEY-13
"""

from __future__ import annotations

import re
import secrets
import textwrap
import unicodedata
from collections.abc import Iterable
from contextlib import suppress
from typing import Final

from evote._core.crypto.password_encryption import PasswordBox, decrypt_with_password
from evote.errors import ParameterError, StateError
from evote.phrases import Phrase

MIN_NEW_CODE_LENGTH: Final = 15
_MIN_REHEARSED_LENGTH: Final = 12
_MIN_EFFECTIVE_LENGTH: Final = 12
_MIN_REMAINING: Final = 8
_MIN_DISTINCT: Final = 6
_MIN_DIGITS_ALONE: Final = 2 * _MIN_REMAINING
_MAX_CHECKED: Final = 100
_COMMON_WORDS: Final = (
    "activation", "bonjour", "bureau", "code", "delegate", "delegue", "election", "evote", "hello", "letmein",
    "mot", "motdepasse", "passe", "password", "president", "secret", "secretaire", "secretary", "suppleant", "vote",
)  # fmt: skip
_ALPHABET: Final = "bcdefghjknprstuvxy"
_GROUPS: Final = 4
_GROUP_LENGTH: Final = 4


def verify_new_code(
    code: str, holder: Iterable[str], *, around: Iterable[str] = (), rehearsed: bool = False
) -> None:
    """Raise `ParameterError` if a new activation code, the password of a trustee's key share, is short or guessable.

    Names, roles, common words, repeated or consecutive characters and keyboard rows do not count towards its length,
    and a run of letters counts as four characters at most.

    Args:
        code: Secret; it never appears in a message.
        holder: The trustee's id, name and role.
        around: Texts describing the rest of the bureau and the election.
        rehearsed: For scripted codes in TEST mode: 12 characters are enough, and words count in full.

    Spec: KEY-13
    """
    text = _normalize(code)[:_MAX_CHECKED]

    # It is long enough.
    least = _MIN_REHEARSED_LENGTH if rehearsed else MIN_NEW_CODE_LENGTH
    if len(text) < least:
        raise ParameterError(
            "This code is too short: use at least {least} characters, ideally four unrelated words.",
            least=least,
            check="KEY-13",
        )

    # Enough is left without the words that an attacker would try first.
    known = set(re.findall(r"\w{3,}", _normalize(" ".join((*holder, *around, *_COMMON_WORDS)))))
    left = _alphanumeric(_without_words(text, known))
    if left != _alphanumeric(text) and _is_weak(left):
        raise _weak_code_error(Phrase("it is mostly a name, a role or a common word"))

    # Enough is left without repetitions and sequences too. Digits have less variety, so more of them are needed.
    left = without_runs(left)
    if _is_weak(left):
        raise _weak_code_error(Phrase("it is mostly repeated or consecutive characters"))
    if left.isdigit() and len(left) < _MIN_DIGITS_ALONE:
        raise _weak_code_error(Phrase("it has only digits, like a date or a telephone number"))

    # It is more than one or two words. Capitals are kept here, since they can separate words.
    rest = _without_words(_without_accents(code)[:_MAX_CHECKED], known)
    if not rehearsed and count_beyond_words(rest) < _MIN_EFFECTIVE_LENGTH:
        raise _weak_code_error(
            Phrase("it needs more words or groups of characters, with spaces between them")
        )


def random_code() -> str:
    """Generate a random 66-bit activation code, the password of a trustee's key share.

    It avoids letters that look alike or move between French and English keyboards.

    Spec: KEY-13
    """
    while True:
        groups = ("".join(secrets.choice(_ALPHABET) for _ in range(_GROUP_LENGTH)) for _ in range(_GROUPS))
        code = " ".join(groups)
        with suppress(ParameterError):  # one in a thousand fails the strength check
            verify_new_code(code, ())
            return code


def readings_of(typed: str) -> list[str]:
    """Return the codes that somebody may have meant. In a random code, spaces, hyphens and capitals do not matter.

    What was typed is always among them, since a code that its holder chose may have sixteen letters too.

    Spec: KEY-13
    """
    letters = re.sub(r"[\s-]", "", typed.lower())
    if not re.fullmatch(f"[a-z]{{{_GROUPS * _GROUP_LENGTH}}}", letters):
        return [typed]
    as_shown = " ".join(textwrap.wrap(letters, _GROUP_LENGTH))
    return list(dict.fromkeys((as_shown, typed)))


def as_new_code(typed: str) -> str:
    """Return a new code in the form in which it is stored: a random one as it was shown, and any other as typed."""
    as_shown = readings_of(typed)[0]
    return as_shown if set(as_shown) <= set(f"{_ALPHABET} ") else typed


def decrypt_with_code(box: PasswordBox, typed: str, associated: bytes) -> bytes:
    """Decrypt a secret with a code as somebody has typed it; raise as `decrypt_with_password` does."""
    *others, last = readings_of(typed)
    for code in others:
        with suppress(StateError):
            return decrypt_with_password(box, code, associated)
    return decrypt_with_password(box, last, associated)


def _weak_code_error(reason: Phrase) -> ParameterError:
    """Build the error that refuses an activation code as easy to guess."""
    return ParameterError(
        "This code is easy to guess: {reason}; choose another.", reason=reason, check="KEY-13"
    )


def _normalize(text: str) -> str:
    """Return a text without case, accents and outer white space."""
    return _without_accents(text).casefold()


def _without_accents(text: str) -> str:
    """Strip accents and outer white space from a text."""
    decomposed = unicodedata.normalize("NFKD", text.strip())
    return "".join(char for char in decomposed if not unicodedata.combining(char))


def _without_words(text: str, words: Iterable[str]) -> str:
    """Replace each of the given words in a text by a space, longest word first and ignoring case."""
    for word in sorted(words, key=len, reverse=True):
        text = re.sub(re.escape(word), " ", text, flags=re.IGNORECASE)
    return text


def _alphanumeric(text: str) -> str:
    """Keep only the letters and digits of a text."""
    return "".join(char for char in text if char.isalnum())


def _is_weak(left: str) -> bool:
    """Tell whether an activation code, stripped of its guessable parts, is too short or too repetitive."""
    return len(left) < _MIN_REMAINING or len(set(left)) < _MIN_DISTINCT


_MAX_PER_WORD: Final = 4
_SHORTEST_RUN: Final = 3
_SEQUENCES: Final = (
    "abcdefghijklmnopqrstuvwxyz", "0123456789", "azertyuiop", "qsdfghjklm", "wxcvbn",
    "qwertyuiop", "asdfghjkl", "zxcvbnm", "qwertzuiop", "1234567890",
)  # fmt: skip
_NEXT_WORD: Final = re.compile(r"(?<=[a-z]{2})(?=[A-Z])")
_SUBSTITUTES: Final = str.maketrans("0134578@$", "oieastbas")
_YEAR: Final = re.compile(r"(?<!\d)(?:19|20)\d\d(?!\d)")
_SUBSTITUTED: Final = re.compile(  # within a word, and not between two
    r"(?<=[a-z])(?<![a-z]{4})[0134578@$]{1,2}(?=[a-z])|(?<=[a-z])[0134578@$]{1,2}(?=[a-z]{1,3}(?![a-z]))"
)


def count_beyond_words(text: str) -> int:
    """Return an activation code's effective length as a password, discounting words and other guessable parts.

    The code's accents must have been removed.

    A number or a run of letters (even with digits replacing some) counts as four at most. A capital after two
    lower-case letters starts a new run. Years, white space and repeated parts do not count.

    Spec: KEY-13
    """
    text = _NEXT_WORD.sub(" ", text).casefold()
    text = _SUBSTITUTED.sub(lambda found: found[0].translate(_SUBSTITUTES), _YEAR.sub(" ", text))
    parts = dict.fromkeys(re.findall(r"\d+|[^\W\d_]+|[^\w\s]|_", text))
    return sum(min(len(without_runs(part)), _MAX_PER_WORD) for part in parts)


def without_runs(text: str) -> str:
    """Collapse a password's guessable runs: repetitions, and sequences or keyboard rows in either direction.

    A sequence or keyboard row is reduced to one character.
    """
    text = re.sub(r"(.+?)\1+", r"\1", text)
    kept = ""
    while text:
        kept += text[0]
        text = text[_run_length(text) :]
    return kept


def _run_length(text: str) -> int:
    """Return the length of the guessable run, such as `abc` or `qwer`, that starts a text; 1 if there is none."""
    longest = 1
    for row in (*_SEQUENCES, *(row[::-1] for row in _SEQUENCES)):
        length = 1
        while length < len(text) and text[: length + 1] in row:
            length += 1
        longest = max(longest, length)
    return longest if longest >= _SHORTEST_RUN else 1
