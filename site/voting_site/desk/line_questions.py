# SPDX-License-Identifier: GPL-3.0-or-later
"""The boxes by which an organiser says whether the doubtful lines of a table are people."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, Final, NamedTuple

from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.storage.tables.line_report import LineReason, NotedLine, format_lines, group_by_reason, parse_lines
from voting_site.form_validation import FormError, translated

_MOSTLY_PEOPLE: Final = frozenset({LineReason.UNLIKE, LineReason.NAMESAKE, LineReason.SEVERAL_ADDRESSES})


class Box(NamedTuple):
    """A box that leaves lines out: its field, its label, its lines, and whether it is ticked."""

    field: str
    label: str
    lines: list[int]
    is_ticked: bool


class Question(NamedTuple):
    """The lines that have one reason."""

    reason: str
    boxes: list[Box]


def questions(
    doubts: Sequence[NotedLine], *, skipped: Sequence[NotedLine], kept: Sequence[NotedLine]
) -> list[Question]:
    """Return the boxes for the lines that are in doubt, and for those already decided, which can be changed."""
    ticked = {noted.line for noted in (*doubts, *skipped) if noted.reason not in _MOSTLY_PEOPLE}
    lines = {noted.line: noted for noted in (*kept, *skipped, *doubts)}
    return [
        Question(translated(reason.describe(len(group))), list(_boxes(reason, group, ticked)))
        for reason, group in group_by_reason(lines.values()).items()
    ]


def _boxes(reason: LineReason, group: Sequence[NotedLine], ticked: set[int]) -> Iterator[Box]:
    is_whole = reason is LineReason.SECOND_TABLE and len(group) > 1
    for noted in group:
        if noted.text and not is_whole:
            label = _("Leave out %s") % translated(noted.phrase)
            yield Box(f"{noted.line}-remove", label, [noted.line], noted.line in ticked)
    for is_ticked in (True, False):
        rest = [
            noted for noted in group if (is_whole or not noted.text) and (noted.line in ticked) == is_ticked
        ]
        if lines := [noted.line for noted in rest]:
            label = _("Leave out lines %s") % format_lines(lines) + (
                f" ({rest[0].text}…)" if rest[0].text else ""
            )
            yield Box(f"{lines[0]}-remove", label, lines, is_ticked)


def decisions(asked: Sequence[Question], form: Mapping[str, Any]) -> dict[str, list[int]]:
    """Return the `skip_lines` and `keep_lines` that a submitted form stands for."""
    try:
        skipped = set(parse_lines(form.get("skip_lines", "")))
    except ParameterError as error:
        raise FormError(translated(error), "skip_lines") from None
    kept = set[int]()
    for question in asked:
        for box in question.boxes:
            (skipped if box.field in form else kept).update(box.lines)
    return {"skip_lines": sorted(skipped), "keep_lines": sorted(kept - skipped)}
