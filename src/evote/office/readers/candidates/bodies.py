# SPDX-License-Identifier: GPL-3.0-or-later
"""Tables of candidates that name their contests by body, college and section, and the contests that they add.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final

from evote._core.manifest.contest_sections import short_body
from evote._core.params import MAX_CONTESTS
from evote.notices import notice
from evote.office.readers.body_names import ContestName, having, name_words
from evote.office.readers.candidates.cells import Row
from evote.office.readers.candidates.targets import FULL, CandidateTarget, TooManyContests, is_misspelt
from evote.phrases import Phrase
from evote.storage.tables.header import Header
from evote.storage.tables.row_errors import BadLine, NoneOf

_MAX_NAME: Final = 150
_LEVELS: Final = ("body", "college", "section", "list")


def contest_name_of(target: CandidateTarget) -> ContestName:
    """Return the body, college and section of a target."""
    if target.section:
        return ContestName(target.body.removesuffix(f" – {target.section}"), target.college, target.section)
    title = target.titles[0] if target.titles else str(target.new_title)
    return ContestName.parse(target.body or title, title, target.college)


def fill_down(rows: Sequence[Row], header: Header) -> None:
    """Fill in the columns that name a body, college, section or list only on its first line.

    A column that is mostly written on every line is left alone, since an empty cell is then an omission.
    """
    filled = []
    for depth, column in enumerate(_LEVELS):
        gaps, repeats = [], 0
        above: list[str] = []
        value = ""
        for _, row in rows:
            if (outer := [row[level] for level in _LEVELS[:depth]]) != above:
                above, value = outer, ""
            if row[column]:
                repeats += row[column] == value
                value = row[column]
            elif value:
                gaps.append((row, value))
        if len(gaps) > repeats:
            filled.append(header.heading_of(column))
            for row, value in gaps:
                row[column] = value
    if filled:
        notice("An empty cell was read as the one above it, under: {columns}.", columns=", ".join(filled))


class BodyFinder:
    """Matches a line's body, college and section to `targets`, to which it adds the contests to be made, if allowed."""

    def __init__(self, targets: Sequence[CandidateTarget], *, may_add: bool) -> None:
        self.targets = list(targets)
        self._names = [contest_name_of(target) for target in targets]
        # The hospital doctors' contests are fixed, so that any other name is a mistake.
        self._may_add = may_add and not any(name.is_hospital for name in self._names)
        self._given = set(self._names)

    def find(self, body: str, college: str, section: str) -> CandidateTarget:
        """Return the one target that a line's cells name, or raise `BadLine`."""
        if not body:
            raise BadLine("{column} is empty; fill it in on every line, without merged cells", column="body")
        if not (names := having("body", body, self._names)):
            known = [short_body(name.body) for name in self._names]
            return self._add(ContestName(body, college, section), NoneOf(Phrase("body"), body, known), body)
        body = names[0].body
        colleges = list(dict.fromkeys(name.college for name in names))
        kind = Phrase("college of {contest}", contest=short_body(body))
        if college or len(colleges) > 1:
            if not college:
                raise BadLine(
                    "the {kind} is missing; write one of {names}", kind=kind, names=", ".join(colleges)
                )
            if not (names := self._of_college(college, names)):
                if "" in colleges:
                    raise _on_some_lines(kind)
                return self._add(
                    ContestName(body, college, section), NoneOf(kind, college, colleges), college
                )
        elif colleges != [""] and names[0] not in self._given:
            raise _on_some_lines(kind)
        return self._of_section(section, names)

    def _of_college(self, cell: str, names: list[ContestName]) -> list[ContestName]:
        has_several = len({name.college for name in names}) > 1
        if (
            not has_several
            and name_words(cell) == {"unique"}
            and (names[0].is_hospital or not names[0].college)
        ):
            return names
        found = having("college", cell, names)
        is_number = "".join(name_words(cell)).isdigit()
        if found and is_number and has_several and found[0].is_hospital and found[0].section:
            notice(  # of the hospital doctors' bodies, only the CSPM numbers its colleges
                "In {contest}, {cell!r} was read as {college!r}.",
                contest=short_body(found[0].body),
                cell=cell,
                college=found[0].college,
            )
        return found

    def _of_section(self, cell: str, names: list[ContestName]) -> CandidateTarget:
        first, sections = names[0], [name.section for name in names if name.section]
        kind = Phrase("section of {contest}", contest=short_body(first.body))
        if not sections:
            if cell and first not in self._given:
                raise _on_some_lines(kind)
            found = names  # beside a contest without sections, a discipline is only the candidate's own
        elif not cell:
            raise BadLine("the {kind} is missing; write one of {names}", kind=kind, names=", ".join(sections))
        elif not (found := having("section", cell, names)):
            return self._add(first._replace(section=cell), NoneOf(kind, cell, sections), cell)
        if len(found) > 1:
            raise BadLine(
                "{cell!r} names no single question; write one of {names}",
                cell=first.body,
                names=", ".join(
                    target.name
                    for target, name in zip(self.targets, self._names, strict=True)
                    if name in found
                ),
            )
        return self.targets[self._names.index(found[0])]

    def _add(self, name: ContestName, unknown: BadLine, cell: str) -> CandidateTarget:
        if not self._may_add or not name_words(cell):
            raise unknown
        if len(self.targets) >= MAX_CONTESTS:
            raise TooManyContests
        if max(map(len, name)) > _MAX_NAME:
            raise BadLine("the name has more than {most} characters", most=_MAX_NAME)
        body = f"{name.body} – {name.section}" if name.section else name.body
        self._names.append(name)
        self.targets.append(CandidateTarget("", (), name.college, FULL, body=body, section=name.section))
        return self.targets[-1]

    def note_similar_names(self) -> None:
        """Issue a notice for each new contest whose name is very like an earlier one. It is slow, so it comes last."""
        for place, name in enumerate(self._names):
            if name in self._given:
                continue
            for other in self._names[:place]:
                different = [(own, near) for own, near in zip(name, other, strict=True) if own != near]
                # «Urologie» is as near to «Neurologie» as a misspelling is, so this refuses nothing.
                if len(different) == 1 and is_misspelt(*different[0]):
                    own, near = different[0]
                    notice(
                        "{name!r} is very like {near!r}, but was read as another contest.",
                        name=own,
                        near=near,
                    )
                    break  # one for each pair would bury the other notices


def _on_some_lines(kind: Phrase) -> BadLine:
    return BadLine("the {kind} is given on some lines only; give it on all, or on none", kind=kind)
