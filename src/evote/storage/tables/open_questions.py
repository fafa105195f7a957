# SPDX-License-Identifier: GPL-3.0-or-later
"""What an import cannot tell by itself, and a person must answer.

BOX-24: An import is refused while a question is open on its encoding, on its hidden rows, or on an unread column that
could decide a seat. Nothing is sealed or submitted while a folder holds a question that an earlier release stored.

Spec: BOX-24
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Final, Literal

from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

_NOTHING: Final = Joined("", [])


@dataclass(frozen=True, slots=True)
class OpenQuestion:
    """Something that an import could not tell. It is answered by an argument of the same import, made again.

    Only `samples` and `spellings` hold cells. They are for the screen, and go into no error.

    Attributes:
        kind: What is asked about.
        text: The question, in whole sentences that name no argument or option.
        for_programs: How to answer it in Python.
        for_commands: How to answer it by options.
        columns: A name for `TableReader.choices` -> the indices at which that column may be.
        samples: The index of each column that is asked about -> a few of its values.
        otherwise: What to do about a column that decides something, but can neither be read nor has groups.
        has_hidden_rows: Whether the hidden rows are asked about.
        spellings: Some names, as each encoding that gives another text reads them; the guess comes first.

    Spec: BOX-24
    """

    kind: Literal["columns", "encoding"]
    text: Phrase
    for_programs: Phrase
    for_commands: Phrase
    columns: Mapping[str, Sequence[int]] = field(default_factory=dict)
    samples: Mapping[int, Phrase] = field(default_factory=dict, repr=False)
    otherwise: Phrase = _NOTHING
    has_hidden_rows: bool = False
    spellings: Mapping[str, str] = field(default_factory=dict, repr=False)


class OpenQuestionError(ParameterError):
    """An import has a question. `for_commands` is the message with options in place of arguments (BOX-24)."""

    for_commands: Phrase


def verify_answered(questions: Sequence[OpenQuestion]) -> None:
    """Raise `OpenQuestionError` if there is a question; the message has them all (BOX-24)."""
    if not questions:
        return
    refusal = Phrase("The table was not imported. {questions}", questions="")
    for_programs = Joined(" ", (part for each in questions for part in (each.text, each.for_programs)))
    for_commands = Joined(" ", (part for each in questions for part in (each.text, each.for_commands)))
    error = OpenQuestionError(refusal.filled(questions=for_programs), check="BOX-24")
    error.for_commands = refusal.filled(questions=for_commands)
    raise error
