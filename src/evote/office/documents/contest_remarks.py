# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the contests that each observation names.

Observations are signed as one free text. So this only says where to repeat a line, and never drops one.

Spec: DOC-5
"""

from __future__ import annotations

from collections import defaultdict

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.model import Election
from evote.office.documents.question_text import contest_name


def remarks_by_contest(election: Election, remarks: str) -> dict[str, list[str]]:
    """Return the lines that name each contest, by its id. Case, accents and punctuation are ignored."""
    names: dict[tuple[str, ...], set[str]] = defaultdict(set)
    for contest in election.contests:
        spellings = [contest.title, contest_name(election, contest.id)]
        if "-" in contest.id:  # an id of one word may be an ordinary word
            spellings.append(contest.id)
        for spelling in spellings:
            names[tuple(plain_words(spelling))].add(contest.id)
    # The longest name wins: a title with its college names only one of the contests that share the title.
    lengths = sorted({len(name) for name in names if name}, reverse=True)
    found: dict[str, list[str]] = {contest.id: [] for contest in election.contests}
    for line in remarks.splitlines():
        words, named = tuple(plain_words(line)), set[str]()
        for start in range(len(words)):
            runs = (words[start : start + length] for length in lengths)
            named.update(next((names[run] for run in runs if run in names), ()))
        for contest_id in named:
            found[contest_id].append(line)
    return found
