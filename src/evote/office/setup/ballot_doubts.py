# SPDX-License-Identifier: GPL-3.0-or-later
"""Which doubts about a typed ballot outlast a change of it.

A form shows the ballot as it was read, and that text raises no doubt again. So the earlier ones must be carried over.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from evote._core.manifest.draft import Draft
from evote.office.readers.agenda.lines import words_of
from evote.office.setup.doubts import read_doubts, save_doubts
from evote.storage.file_location_type import Location


def update_ballot_doubts(
    directory: Location, before: Draft, after: Draft, doubts: Sequence[Mapping[str, str]]
) -> None:
    """Store the doubts of typed text that changed a draft, and keep the earlier ones about what did not change."""
    earlier = [doubt for doubt in read_doubts(directory, "ballots") if _still_applies(doubt, before, after)]
    save_doubts(directory, "ballots", [*earlier, *doubts])


def _still_applies(doubt: Mapping[str, str], before: Draft, after: Draft) -> bool:
    if subject := doubt.get("subject"):
        uses = _uses(subject, before)
        if uses != _uses(subject, after):
            return False
        if uses:
            return True
    # It is about nothing that is on the ballot, and holds until the whole agenda is replaced.
    titles = {question.title for question in before.questions.values()}
    return any(question.title in titles for question in after.questions.values())


def _uses(text: str, draft: Draft) -> set[tuple[str, ...]]:
    """Return what a text is on the ballots: an option, an office, or a motion with its answers."""
    words, found = words_of(text) or text, set[tuple[str, ...]]()
    for question in draft.questions.values():
        names = [option.name for option in question.options]
        if words in (question.title, words_of(question.title)) or question.title.startswith(f"{text} – "):
            found.add(("office",) if question.seats else ("motion", *names))
        names += [person.name for option in question.options for person in option.candidates]
        if words in (*names, *map(words_of, names)):
            found.add(("option",))
    return found
