# SPDX-License-Identifier: GPL-3.0-or-later
"""Candidates whose list is given as «Sans étiquette» or the like. Sharing those words does not make them one list.

Spec: MAN-16
"""

from __future__ import annotations

import re
from collections import defaultdict
from collections.abc import Sequence
from typing import Final

from evote._core.encoding.text_decoding import name_key, plain_words
from evote._core.manifest.independent_names import means_independent
from evote.errors import ParameterError
from evote.office.readers.candidates.cells import Row, candidate_name, list_label, parse_rank
from evote.office.readers.candidates.targets import CandidateTarget
from evote.storage.tables.row_errors import BadLine

ALONE: Final = "alone"
TOGETHER: Final = "together"
_PLURAL: Final = re.compile("libres|independ[ae]nte?s")
_Cells = dict[str, str]


def separate_independents(
    rows: Sequence[Row], target: CandidateTarget, choice: str
) -> tuple[list[str], bool]:
    """Change the rows of a question's independents so that each is a list of one, unless they stand together.

    They do if `choice` says so or, without a choice, if the table ranks them 1, 2, 3 or names them in the plural.
    Return their names, unless the table can be read in only one way, and whether they were left together.
    """
    if choice not in ("", ALONE, TOGETHER):
        raise ParameterError("Independents stand 'alone' or 'together'.", check="MAN-16")
    groups = _independents_by_label(rows, has_lists=bool(target.kind))
    shared = [
        group for label, group in groups.items() if len(group) > 1 or _meets_earlier(label, group[0], target)
    ]
    if not shared:
        return [], False
    are_together = (
        choice == TOGETHER if choice else all(_is_ranked(group) or _is_plural(group) for group in shared)
    )
    independents = [row for group in groups.values() for row in group]
    if not are_together:
        for row in independents:
            if target.kind:
                row["affiliation"] = row["affiliation"] or list_label(row, has_lists=True)
                row["position"] = ""
            row["list"] = row["name"] = candidate_name(row)
    return list(map(candidate_name, independents)), are_together


def _independents_by_label(rows: Sequence[Row], *, has_lists: bool) -> dict[tuple[str, ...], list[_Cells]]:
    """Group the independents by the words in their cell. «Liste libre», or a list with a name of its own, is a list."""
    groups = defaultdict(list)
    for _, row in rows:
        label = list_label(row, has_lists=has_lists)
        if means_independent(label) and "liste" not in plain_words(label)[:1]:
            groups[name_key(label)].append(row)
    return {
        label: group
        for label, group in groups.items()
        if all(not row.get("name") or means_independent(row["name"]) for row in group)
    }


def _meets_earlier(label: tuple[str, ...], row: _Cells, target: CandidateTarget) -> bool:
    """Tell whether an independent would join others who are on the ballot already, or is there as a list of one."""
    staying = {name_key(name): set(map(name_key, people)) for name, people in target.staying.items()}
    own = name_key(candidate_name(row))
    return own in staying or (label in staying and own not in staying[label])


def _is_plural(group: Sequence[_Cells]) -> bool:
    """Tell whether the words are «Indépendants» or the like, which a list may well have as its name."""
    return len(group) > 1 and bool(
        _PLURAL.fullmatch(" ".join(plain_words(list_label(group[0], has_lists=True))))
    )


def _is_ranked(group: Sequence[_Cells]) -> bool:
    try:
        positions = sorted(parse_rank(row["position"]) for row in group if row["position"])
    except BadLine:
        return False
    return len(group) > 1 and positions == list(range(1, len(group) + 1))
