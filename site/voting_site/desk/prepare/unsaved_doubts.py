# SPDX-License-Identifier: GPL-3.0-or-later
"""The doubts of the tables that have filled the ballots' form.

They travel in a signed field, and are stored only with the form. So a table that is read and then abandoned neither
adds a warning to the review, nor removes one that is still true of the draft.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

from django.core import signing

from evote.manifest import Draft
from evote.office.setup.doubts import save_doubts
from evote.office.setup.open_questions import candidates_by_question, settle_candidate_questions


def with_table(
    field: str, doubts: Sequence[Mapping[str, str]], about: Iterable[str], present: Iterable[str]
) -> str:
    """Return the field with one more table. The other arguments are those of `save_doubts`."""
    names = set(about)
    tables = [table for table in _tables_in(field) if not names.issuperset(table["about"])]
    tables.append({"doubts": list(doubts), "about": sorted(names), "present": sorted(set(present) - names)})
    return signing.dumps(tables, salt=__name__, compress=True)


def save(folder: Path, draft: Draft, field: str) -> None:
    """Store the doubts that a saved form has carried, for the review.

    The desk has asked its tables' questions, so those that an earlier release left open on the same people are settled.
    """
    standing = candidates_by_question(draft)
    for table in _tables_in(field):
        save_doubts(folder, "candidates", table["doubts"], about=table["about"], present=table["present"])
        read = set(table["about"])
        settle_candidate_questions(folder, draft, (each for each in standing if each[1] in read))


def _tables_in(field: str) -> list[dict[str, Any]]:
    try:
        return list(signing.loads(field, salt=__name__))
    except signing.BadSignature:  # no table was read
        return []
