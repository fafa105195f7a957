# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking what the unknown labels of a personnel export mean, and saving the answers in the election's rules."""

from __future__ import annotations

from dataclasses import dataclass

from evote.office.readers.roll.eligibility_rules import RULES_FILE, EligibilityRules
from evote.office.readers.roll.unknown_labels import UnknownLabelsError
from evote.office.setup.roll_details import save_rules
from evote.office.wizard.prompts import choose, tell, tell_each
from evote.phrases import Phrase, printable
from evote.storage.file_location_type import Location


@dataclass
class LabelQuestions:
    """The rules with which a roll is read, as the answers complete them.

    Attributes:
        folder: The election in which each answer is saved; None for a trial.
        asks: Whether a person is there to answer.
        is_created: Whether the election exists. Until then the answers stay in `rules`, for its creator to save.
    """

    rules: EligibilityRules | None
    folder: Location | None
    asks: bool
    is_created: bool = True

    def settle(self, error: UnknownLabelsError) -> None:
        """Ask once about each label. If any stays unknown, list those and raise the refusal."""
        left = list(error.labels)
        if self.asks and self.rules:
            if self.folder:
                tell(
                    "Your answers about the following labels will be saved in {path}.",
                    path=printable(self.folder / RULES_FILE),
                )
            else:
                tell("This is a trial, so your answers are not saved.")
            for label in error.labels:
                chosen = choose(label.question, [*label.choices.values(), Phrase("I do not know yet")])
                if chosen < len(label.choices):
                    before, self.rules = self.rules, label.answered(self.rules, list(label.choices)[chosen])
                    if self.folder and self.is_created:
                        save_rules(self.folder, self.rules, before)
                    left.remove(label)
        if left:
            tell("No rule covers these labels:")
            tell_each([label.summary for label in left])
            raise error.brief from None
