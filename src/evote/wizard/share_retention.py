# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council's key shares, which are kept after the count (code du travail, R2314-17)."""

from __future__ import annotations

from typing import Final

from evote.manifest import Election
from evote.phrases import Phrase
from evote.wizard.prompts import tell

RETENTION_ADVICE: Final = Phrase(
    "A works council's count must remain repeatable until any dispute is settled (code du travail, R2314-17). Each "
    "trustee keeps their share and activation code under seal. Ask the independent expert before destroying any."
)


def keeps_shares(election: Election) -> bool:
    """Tell whether the key shares must be kept after the count: in a works council, known by its strike-outs."""
    return any(question.strike for question in election.questions.values())


def warn_before_destroying(election: Election) -> None:
    """Warn against destroying key shares if the election is a works council's."""
    if keeps_shares(election):
        tell(RETENTION_ADVICE)
