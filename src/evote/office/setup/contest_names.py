# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the colleges, contests and sections that the cells of a table name. A name must fit exactly one."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Final

from evote.encoding.text_decoding import plain_words
from evote.manifest import AnyContest, Election
from evote.phrases import Phrase
from evote.tables import BadLine, UnknownName

_ID: Final = re.compile("[a-z0-9-]+")
_ORDINAL: Final = re.compile("0*([0-9]+)(er|ere|re|e|eme|nd|nde|st|rd|th)?")
_NUMBERS: Final = {
    "premier": "1",
    "first": "1",
    "deuxieme": "2",
    "second": "2",
    "troisieme": "3",
    "third": "3",
}
_FILLERS: Final = frozenset({"college", "et", "and", "de", "n", "no"})
_COMMA: Final = re.compile(",(?![0-9])")  # not that of a decimal weight


def id_from_cell(cell: str) -> str:
    """Turn a spreadsheet cell into an identifier: "Comité A" becomes `comite-a`."""
    return cell.strip() if _ID.fullmatch(cell.strip()) else "-".join(plain_words(cell))


def name_words(text: str) -> frozenset[str]:
    """Return the words that tell a college or a contest from the others: in the singular, with ordinals as digits."""
    words = (found[1] if (found := _ORDINAL.fullmatch(word)) else word for word in plain_words(text))
    return frozenset(_NUMBERS.get(word, word.removesuffix("s") or word) for word in words) - _FILLERS


def find_college(cell: str, colleges: Iterable[str]) -> str | None:
    """Return the one college that a cell names: «2», «cadre» and «Deuxième collège» all name «2e collège (cadres)»."""
    wanted, known = name_words(cell), {college: name_words(college) for college in colleges}
    if cell in known:
        return cell
    found = [college for college, words in known.items() if words == wanted] or [
        college
        for college, words in known.items()
        if wanted in (numbers := frozenset(filter(str.isdigit, words)), words - numbers)
    ]
    return found[0] if wanted and len(found) == 1 else None


def find_contests(name: str, election: Election, *, colleges_first: bool = False) -> list[AnyContest]:
    """Return the contest with this id or title, or the contests of this college; none if the name is unclear."""
    contests, words = election.contests, name_words(name)
    by_id = [contest for contest in contests if contest.id == id_from_cell(name)]
    if by_id and not colleges_first:
        return by_id
    college = find_college(name.strip(), (contest.college for contest in contests))
    titled = [
        contest
        for contest in contests
        if words in map(name_words, (contest.title, f"{contest.title} {contest.college}"))
    ]
    return (
        [contest for contest in contests if contest.college == college]
        or by_id
        or titled * (len(titled) == 1)
    )


def split_names(cell: str, election: Election) -> list[str]:
    """Split a cell at semicolons, and at commas that are not part of a college's or a contest's name."""
    items = (
        [item]
        if "," not in item or (":" not in item and find_contests(item, election))
        else _COMMA.split(item)
        for item in cell.split(";")
    )
    return [name.strip() for names in items for name in names if name.strip()]


def unknown_contest(name: str, election: Election) -> BadLine:
    """Return the error for a cell that names no contest."""
    return UnknownName(Phrase("contest"), name.strip(), [contest.id for contest in election.contests])


def find_section(cell: str, contest: AnyContest) -> str:
    """Return the id of the section that a cell names by id or name, or raise `BadLine`. A single one needs no name."""
    sections, wanted = contest.sections, id_from_cell(cell)
    if not cell.strip():
        if len(sections) > 1:
            raise BadLine("{contest} has several sections; specify one", contest=contest.id).at("section")
        return sections[0].id
    found = [section.id for section in sections if section.id == wanted] or [
        section.id for section in sections if id_from_cell(section.name) == wanted
    ]
    if len(found) != 1:
        kind = Phrase("section of {contest}", contest=contest.id)
        raise UnknownName(kind, wanted, [section.id for section in sections]).at("section")
    return found[0]


def contest_family(name: str, election: Election) -> list[AnyContest]:
    """Return the contests whose ids continue a name, as `cd-biologie` and `cd-pharmacie` continue `cd`."""
    return [contest for contest in election.contests if contest.id.startswith(f"{id_from_cell(name)}-")]


def find_in_family(name: str, section: str, election: Election) -> AnyContest:
    """Return the contest of a family that is for this section, by its id or by the words that only its title has."""
    if not section:
        raise BadLine("{contest} has several sections; specify one", contest=name).at("section", unknown="")
    family, prefix = contest_family(name, election), f"{id_from_cell(name)}-"
    shared = frozenset.intersection(*(name_words(contest.title) for contest in family))
    found = [contest for contest in family if contest.id == prefix + id_from_cell(section)] or [
        contest for contest in family if name_words(contest.title) - shared == name_words(section)
    ]
    if len(found) != 1:
        known = [contest.id.removeprefix(prefix) for contest in family]
        raise UnknownName(Phrase("section of {contest}", contest=name), section, known).at(
            "section", unknown=section
        )
    return found[0]
