# SPDX-License-Identifier: GPL-3.0-or-later
"""What an import cannot tell by itself, and a person must answer before the sealing.

Spec: BOX-24
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Literal

from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

QuestionKind = Literal["columns", "encoding", "bonus", "damaged"]


@dataclass(frozen=True, slots=True)
class OpenQuestion:
    """Something that an import could not tell. It is answered by an argument of the same import, made again.

    Attributes:
        kind: What is asked about.
        text: The question, in whole sentences that name no argument or option. It may hold people's names.
        how: The sentence that names the argument, and the command's option, for each answer. It may hold names too.
        columns: For "columns": a name for `TableReader.choices` -> the indices at which that column may be.
        values: For "encoding", the guess. For "bonus", the contests that lack one.
        spellings: For "encoding": some names, as each encoding that gives another text reads them. It is not stored.

    Spec: BOX-24
    """

    kind: QuestionKind
    text: Phrase
    how: Phrase
    columns: Mapping[str, tuple[int, ...]] = field(default_factory=dict)
    values: tuple[str, ...] = ()
    spellings: Mapping[str, str] = field(default_factory=dict)

    def describe(self) -> Phrase:
        """Return the question, and how to answer it."""
        return Joined(" ", [self.text, self.how])


def verify_answered(questions: Iterable[OpenQuestion], subject: str = "") -> None:
    """Raise `ParameterError` if there is a question; the message has them all (BOX-24)."""
    if texts := [question.describe() for question in questions]:
        raise ParameterError("{text}", text=Joined(" ", texts), check="BOX-24", subject=subject)
