# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces the ids of contests and lists in the library's messages with their titles, for display on the desk."""

from __future__ import annotations

from typing import Any, Final

from evote._core.manifest.model import Election
from evote.phrases import Phrase
from evote.web._hosting.contest_titles import titles_of

_CONTEST_PLACEHOLDERS: Final = frozenset(
    {"contest", "contests", "unit", "units", "name", "source", "full", "where"}
)
_LIST_PLACEHOLDERS: Final = frozenset({"order", "lists", "items"})


def with_names(content: Any, election: Election) -> Any:
    """Replace the ids of contests and candidate lists with their titles in a message, or in a list of messages.

    A value that is not a message of the evote library is returned unchanged.
    """
    if isinstance(content, list | tuple):
        return [with_names(item, election) for item in content]
    phrase = getattr(content, "phrase", content)
    if not isinstance(phrase, Phrase):
        return content
    contests = titles_of(election)
    for contest in election.contests:
        for name, question in contest.by_name.items():
            contests[name] = question.title if len(contest.questions) > 1 else contests[contest.id]
    lists: dict[str, str] = {}
    for option in election.options:  # an id that means two lists stays
        lists[option.id] = option.name if lists.get(option.id, option.name) == option.name else option.id

    def named(key: str, text: str) -> str:
        names = contests if key in _CONTEST_PLACEHOLDERS else lists if key in _LIST_PLACEHOLDERS else {}
        ids = text.removesuffix(": ").split(", ")
        if not all(item_id in names for item_id in ids):
            return text
        return ", ".join(names[item_id] for item_id in ids) + ": " * text.endswith(": ")

    return phrase.reworded(named)
