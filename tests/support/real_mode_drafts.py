# SPDX-License-Identifier: GPL-3.0-or-later
"""Renames a template's example candidates so that the draft is accepted in mode REAL."""

from __future__ import annotations

from evote.manifest import Draft


def renamed(draft: Draft) -> Draft:
    """Return a draft with its candidates in capitals, so that they are no longer the template's invented ones."""
    for name, question in draft.questions.items():
        options = [
            one.replace(candidates=[each.replace(name=each.name.upper()) for each in one.candidates])
            for one in question.options
        ]
        draft = draft.with_question(name, question.replace(options=options))
    return draft
