# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the question that a line of candidates is for, or the contest that must be made for it.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from difflib import get_close_matches
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.contest_sections import short_body
from evote._core.manifest.ids_from_names import id_of
from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
from evote._core.manifest.questions import Question
from evote._core.params import MAX_CONTESTS
from evote.office.readers.body_names import name_words
from evote.office.readers.contest_names import find_college, id_from_cell
from evote.phrases import Phrase
from evote.storage.tables.row_errors import BadLine, UnknownName

FULL, SUBSTITUTES = "full", "substitutes"
PEOPLE, PROPOSALS = "people", "proposals"


class TooManyContests(Exception):
    """A table names more contests than an election can have, so the rest of it is not worth reading."""


_KINDS: Final = {
    "titulaire": FULL,
    "full": FULL,
    "suppleant": SUBSTITUTES,
    "suppleante": SUBSTITUTES,
    "substitute": SUBSTITUTES,
}
_ABBREVIATIONS: Final = {"t": FULL, "tit": FULL, "s": SUBSTITUTES, "sup": SUBSTITUTES, "supp": SUBSTITUTES}
_NOT_A_COLLEGE: Final = frozenset({*_KINDS, "membre", "member", "cse", "election", "du", "au", "e"})


@dataclass(frozen=True, slots=True, eq=False)
class CandidateTarget:
    """A question that can take candidates from a table.

    Attributes:
        name: Its name in the draft, if it has one.
        titles: Its contest's title and its own; none for a contest that the table adds.
        kind: Whether lists stand for "full" members' seats or for "substitutes"; "" where people stand without lists.
        options: In a ranking or a majority judgment, whether it has "people" or "proposals"; otherwise "".
        staying: The lists that it keeps unless the table restates them: their candidates, by the list's name.
        body: Its contest's body. A contest that the table adds has one only if the table names bodies.
        section: The section of its body that its contest elects, if any.
    """

    name: str
    titles: tuple[str, ...]
    college: str
    kind: str
    options: str = ""
    staying: Mapping[str, Sequence[str]] = field(default_factory=dict)
    body: str = ""
    section: str = ""

    @property
    def is_new(self) -> bool:
        """Whether its contest has yet to be made."""
        return not self.titles

    @property
    def new_title(self) -> Phrase:
        """The title for a contest that is made for it."""
        if not self.body:
            return Phrase("Substitute members") if self.kind == SUBSTITUTES else Phrase("Full members")
        detail = self.section or self.college
        return Phrase("{text}", text=f"{self._short_body}, {detail}" if detail else self.body)

    @property
    def new_id(self) -> str:
        """The id for a contest that is made for it, unless that is taken."""
        if self.body:
            college = id_of(self.college).removeprefix("college-")
            parts = (id_of(self._short_body), college, id_of(self.section))
            return "-".join(part[:18].rstrip("-") for part in parts if part) or "contest"
        kind = "suppleants" if self.kind == SUBSTITUTES else "titulaires"
        return id_of(f"{kind} {self.college}")[:50].rstrip("-")

    @property
    def _short_body(self) -> str:
        return short_body(self.body.removesuffix(f" – {self.section}"))


def option_kind(question: Question) -> str:
    """Return whether "people" or "proposals" are ranked or graded in a question; "" if nothing is."""
    if not isinstance(question.result, RankingRule | JudgmentRule):
        return ""
    return (
        PEOPLE if not question.options or any(option.candidates for option in question.options) else PROPOSALS
    )


def seat_kind(text: str) -> str:
    """Return "full" or "substitutes" if a title or a cell names one kind of seat, and otherwise ""."""
    kinds = {_KINDS[word] for word in name_words(text) if word in _KINDS}
    return kinds.pop() if len(kinds) == 1 else _ABBREVIATIONS.get(" ".join(plain_words(text)), "")


def college_in(cell: str) -> str:
    """Return what is left of «Titulaires (cadres)» without the kind of seat."""
    if " ".join(plain_words(cell)) in _ABBREVIATIONS:
        return ""
    words = []
    for word in cell.split():
        parts = word.replace("_", "-").replace("/", "-").split("-")
        kept = [part for part in parts if not name_words(part) or not name_words(part) <= _NOT_A_COLLEGE]
        words.append(word if kept == parts else "-".join(kept))
    rest = " ".join(filter(None, words)).strip(" -–—,:/")
    rest = rest[1:-1] if rest.startswith("(") and rest.endswith(")") else rest
    return rest[0].upper() + rest[1:] if name_words(rest) else ""


class TargetFinder:
    """Matches cells to `targets`, to which it adds the contests to be made, if that is allowed."""

    def __init__(self, targets: Sequence[CandidateTarget], *, may_add: bool) -> None:
        self.targets, self._given = list(targets), targets
        self._may_add = may_add and any(target.kind for target in targets)
        self._without_college = self._has_new_college = False

    def find(
        self, contest: str, college: str = "", kind: str = "", *, is_only_college: bool = False
    ) -> CandidateTarget:
        """Return the one target that a line's cells name, or raise `BadLine`.

        `is_only_college` says that all lines with this contest have this college, which so tells nothing apart.
        """
        if kind and not seat_kind(kind):
            raise BadLine("{cell!r} is not a kind of seat; write 'titulaire' or 'suppléant'", cell=kind)
        kinds = {seat_kind(contest), seat_kind(kind)} - {""}
        if len(kinds) > 1:
            raise BadLine("{one!r} and {other!r} disagree", one=contest, other=kind)
        wanted, rest = "".join(kinds), college_in(contest)
        named = [target for target in self._named(contest) if not kind or target.kind == wanted]
        if college and (self._college(college) or not is_only_college or (wanted and not rest)):
            named = [target for target in named if target.college == self._college(college)]
        self._without_college |= not college and not rest
        found = named[0] if len(named) == 1 else self._by_college(contest, college, wanted)
        if self._without_college and self._has_new_college:
            raise BadLine("some lines name a new college and others none; name the college on every line")
        return found

    def _college(self, cell: str) -> str | None:
        return find_college(cell, (target.college for target in self.targets))

    def _named(self, cell: str) -> list[CandidateTarget]:
        """Return the targets that a cell names by id, by title, or by some words of a title."""
        words, targets = set(plain_words(cell)), self._given
        prefix, dot, question = cell.rpartition(".")
        ids = {id_from_cell(cell), id_from_cell(prefix) + dot + id_from_cell(question)} - {""}
        by_id = [target for target in targets if ids & {target.name, target.name.partition(".")[0]}]
        titled = [
            target
            for target in targets
            if any(
                words == set(plain_words(f"{title} {more}"))
                for title in target.titles
                for more in ("", target.college)
            )
        ]
        # «Titulaires» is the title in every college, though only the first has it as its id.
        if by_id and (cell in ids or len(titled) < 2):
            return by_id
        if cell and (titled or seat_kind(cell)):
            return titled
        # «Cadres» is not short for «Non cadres».
        return [
            target
            for target in targets
            if words <= (own := set(plain_words(" ".join(target.titles))))
            and not (cell and "non" in own - words)
        ]

    def _by_college(self, contest: str, college: str, kind: str) -> CandidateTarget:
        rest, named = college_in(contest), self._named(contest)
        name = college or rest
        known = self._college(name) if name else None
        if rest and not named:
            if not (kind or self._college(rest)):
                raise self._unknown(contest)
            if college and not find_college(rest, [known or college]):
                raise BadLine("{one!r} and {other!r} disagree", one=contest, other=college)
        elif named and not college and not known:
            name = ""  # the cell is a title, and no college
        in_college = [
            target
            for target in (self.targets if name else self._given)
            if not name or target.college == known
        ]
        fitting = [target for target in in_college if kind in ("", target.kind)]
        if rest and named:
            fitting = [target for target in fitting if target in named or target.is_new]
        if len(fitting) == 1:
            return fitting[0]
        colleges = {target.college for target in in_college} or {name}
        if fitting or len(colleges) > 1 or (not kind and len(self._given) > 1):
            raise BadLine(
                "{cell!r} names no single question; write one of {names}",
                cell=contest or college,
                names=", ".join(map(_label, fitting or self._given)),
            )
        if not self._may_add or (rest and named and len(self._given) > 1):
            raise self._unknown(f"{contest} {college}".strip())
        return self._add(colleges.pop(), kind or FULL)

    def _unknown(self, cell: str) -> BadLine:
        prefix = f"{id_from_cell(cell.rpartition('.')[0])}."
        if names := ", ".join(target.name for target in self._given if target.name.startswith(prefix)):
            return BadLine("{cell!r} names no single question; write one of {names}", cell=cell, names=names)
        return UnknownName(
            Phrase("contest"), cell, [name for each in self._given for name in (each.name, *each.titles)]
        )

    def _add(self, college: str, kind: str) -> CandidateTarget:
        """Return the new target of this kind. A new college gets both kinds if the election has substitutes."""
        colleges, kinds = dict.fromkeys(target.college for target in self.targets), [kind]
        if college not in colleges:
            if len(self.targets) >= MAX_CONTESTS:
                raise TooManyContests
            if near := next((other for other in colleges if is_misspelt(college, other)), None):
                raise BadLine(
                    "the college {name!r} is very like {near!r}; spell them alike, or number them",
                    name=college,
                    near=near,
                )
            self._has_new_college = True
            kinds = [FULL, SUBSTITUTES] if any(each.kind == SUBSTITUTES for each in self._given) else kinds
        made = {target.kind: target for target in self.targets if target.is_new and target.college == college}
        for each in kinds:
            if each not in made:
                made[each] = CandidateTarget("", (), college, each)
                self.targets.append(made[each])
        return made[kind]


def _label(target: CandidateTarget) -> str:
    return target.name or " ".join((*target.titles[:1], target.college))


def is_misspelt(one: str, other: str) -> bool:
    """Tell whether the words in which two names differ are nearly the same."""
    first, second = name_words(one), name_words(other)
    own, others = (" ".join(sorted(words)) for words in (first - second, second - first))
    return not any(map(str.isdigit, own)) and bool(
        get_close_matches(own, [others, *(second - first)], 1, 0.75)
    )
