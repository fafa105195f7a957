# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding the colleges, contests and sections that the cells of a table name. A name must fit exactly one."""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Final

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.contest_sections import short_body
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.model import Election
from evote.office.readers.body_names import ContestName, having, name_words, named_by
from evote.phrases import Phrase
from evote.storage.tables.row_errors import BadLine, NoneOf, UnknownName

_ID: Final = re.compile("[a-z0-9-]+")
_COMMA: Final = re.compile(",(?![0-9])")  # not that of a decimal weight


def id_from_cell(cell: str) -> str:
    """Turn a spreadsheet cell into an identifier: "Comité A" becomes `comite-a`."""
    return cell.strip() if _ID.fullmatch(cell.strip()) else "-".join(plain_words(cell))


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
        or _only_contest_of_body(name, election)
    )


def _contests_of_body(name: str, election: Election) -> list[AnyContest]:
    """Return the contests of a body, or of one of its colleges, as in «CSN, praticiens hospitaliers»."""
    names = named_by(name, [ContestName.of(contest) for contest in election.contests])
    return [contest for contest in election.contests if ContestName.of(contest) in names]


def _only_contest_of_body(name: str, election: Election) -> list[AnyContest]:
    """Return the one contest of a body or of its college, unless a person's section has yet to agree with it."""
    found = _contests_of_body(name, election)
    if len(found) != 1:
        return []
    sections = ContestName.of(found[0]).spellings("section")
    return found if not sections or any(words <= name_words(name) for words in sections) else []


def split_names(cell: str, election: Election) -> list[str]:
    """Split a cell at semicolons, and at commas that are not part of a college's or a contest's name."""
    items = (
        [item]
        if "," not in item
        or (":" not in item and (find_contests(item, election) or _contests_of_body(item, election)))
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
        raise NoneOf(kind, wanted, [section.id for section in sections]).at("section")
    return found[0]


def contest_family(name: str, election: Election) -> list[AnyContest]:
    """Return the contests among which a person's section picks.

    They are those of a body or of its college, or those whose ids continue the name, as `cd-biologie` does `cd`.
    """
    of_body = _contests_of_body(name, election)
    if of_body and all(ContestName.of(contest).section for contest in of_body):
        return of_body
    return [contest for contest in election.contests if contest.id.startswith(f"{id_from_cell(name)}-")]


def find_in_family(name: str, section: str, family: Sequence[AnyContest]) -> AnyContest:
    """Return the contest of a family that is for this section: by its name, its id, or the words of its title."""
    names, prefix = list(map(ContestName.of, family)), f"{id_from_cell(name)}-"
    colleges = list(dict.fromkeys(contest.college for contest in family))
    shared = frozenset.intersection(*(name_words(contest.title) for contest in family))
    named = having("section", section, [each for each in names if each.section])
    by_id = [contest for contest in family if contest.id == prefix + id_from_cell(section)]
    found = (
        by_id
        or [contest for contest in family if ContestName.of(contest) in named]
        or [contest for contest in family if name_words(contest.title) - shared == name_words(section)]
    )
    is_found = bool(section) and len(found) == 1
    # That only one college has somebody's section does not put them in that college.
    lacks_college = not is_found or (not by_id and any(each.section for each in names))
    if len(colleges) > 1 and len({each.body for each in names}) == 1 and lacks_college:
        raise BadLine(
            "{contest} has several colleges; write one after it, as in {example!r}",
            contest=name,
            example=f"{name} {colleges[0]}",
        ).at("contests", unknown=name)
    if is_found:
        return found[0]
    if not section:
        raise BadLine(
            "{contest} has several sections; name one in a column 'Section' or 'Discipline'", contest=name
        ).at("section", unknown="")
    known = [
        each.section or contest.id.removeprefix(prefix) for each, contest in zip(names, family, strict=True)
    ]
    raise NoneOf(Phrase("section of {contest}", contest=name), section, known).at("section", unknown=section)


def of_own_section(contests: Sequence[AnyContest], section: str) -> list[AnyContest]:
    """Return the contests of a college for somebody of this section: one for each body that is elected by section."""
    families: dict[object, list[AnyContest]] = {}
    for contest in contests:
        name = ContestName.of(contest)
        families.setdefault((name.body, name.college) if name.section else contest.id, []).append(contest)
    found = []
    for family in families.values():
        name = ContestName.of(family[0])
        is_picked = name.section and (section or len(family) > 1)
        found.append(find_in_family(short_body(name.body), section, family) if is_picked else family[0])
    return found


def contests_of_person(
    name: str, section: str, election: Election, *, colleges_first: bool
) -> list[AnyContest]:
    """Return the contests that a name gives to somebody of this section; none if the name is unknown."""
    contests = find_contests(name, election, colleges_first=colleges_first)
    if not contests:
        family = contest_family(name, election)
        return [find_in_family(name, section, family)] if family else []
    is_college = len(contests) > 1 or find_college(name.strip(), [contests[0].college])
    return of_own_section(contests, section) if is_college else contests
