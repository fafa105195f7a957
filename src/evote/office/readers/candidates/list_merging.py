# SPDX-License-Identifier: GPL-3.0-or-later
"""Turning a table's lists into a question's options, beside those that stay.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from itertools import chain, count

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.ballot_options import Candidate, CandidateList, Option, Partner
from evote._core.manifest.candidate_checks import (
    describe_overlong_list,
    overlong_lists,
    with_options,
)
from evote._core.manifest.ids_from_names import id_of
from evote._core.manifest.questions import Question, find_none_of_the_above, in_drawn_order
from evote._core.manifest.reserved_seats import with_reserved_seats
from evote._core.manifest.result_rules import SeatsRule
from evote.errors import EncodingError
from evote.office.readers.candidates.ages import AgeColumn, rank_together
from evote.office.readers.candidates.profession_files import ProfessionFiles
from evote.office.readers.candidates.table import TableList
from evote.storage.tables.row_errors import BadLine, Faults


def merge_lists(
    name: str,
    question: Question,
    staying: list[Option],
    lists: dict[str, TableList],
    ages: AgeColumn,
    files: ProfessionFiles | None,
    faults: Faults,
    unplaced: int,
) -> tuple[Question, tuple[str, ...]]:
    """Merge imported candidate lists with the existing ones in `staying`.

    Return the updated question, and the names of the lists that the import left unchanged. Errors are added
    to `faults`. `unplaced` is the number of refused lines that may be this question's, and so count for its age ranks.
    """
    if any(entered.is_proposal for entered in lists.values()):
        lists = _proposals_by_id(question, lists)
    # An earlier one that stays keeps its meaning.
    named = {option.id: option.name for option in staying if option.id == question.none_of_the_above}
    named |= {key: entered.texts["name"] for key, entered in lists.items() if len(entered.candidates) == 1}
    none = find_none_of_the_above(question, named)
    if none and none in lists:  # it is nobody, and has no age
        lists = lists | {none: replace(lists[none], is_proposal=True, candidates={})}
    rows = {option.id: found for option in staying if (found := _id_in_file(option, lists))}
    growing = {
        option.id: rows[option.id]
        for option in staying
        if option.id in rows and _extends_list(question, option, lists[rows[option.id]])
    }
    others = [option for option in staying if option.id in growing or option.id not in rows]
    people = {line: who for entered in lists.values() for line, who in entered.people.items()}
    unlisted = sum(len(option.candidates) for option in others)
    ranks = ages.check(name, question, list(people), unlisted + unplaced) if people else {}
    untouched = tuple(option.name for option in others if option.id not in growing)
    if others and not faults.found:
        ranks, others = rank_together(name, question, others, people, ranks, ages.given_ranks(people))
    built = {option.id: option for option in _build_lists(question, lists, ranks, files, faults)}
    others = [
        _append_candidates(option, more, lists[more.id])
        if (more := built.pop(growing.get(option.id, ""), None))
        else option
        for option in others
    ]
    merged = with_reserved_seats(_replace_lists(question, (*others, *built.values())), question.reserved)
    for option in overlong_lists(merged):
        if given := lists.get(growing.get(option.id, option.id)):
            faults.add(given.line, BadLine("{fault}", fault=describe_overlong_list(name, question, option)))
    return merged.with_none_of_the_above(none if none in merged.ids else None), untouched


def _proposals_by_id(question: Question, proposals: Mapping[str, TableList]) -> dict[str, TableList]:
    """Give each proposal the id that its text has on the ballot, or a free one: «C» must not replace «C++»."""
    known = {option.name.casefold(): option.id for option in question.options}
    found: dict[str, TableList] = {}
    for entered in proposals.values():
        stem = id_of(entered.texts["list"])[:40].rstrip("-") or "option"
        ids = chain([stem], (f"{stem}-{number}" for number in count(2)))
        free = next(option_id for option_id in ids if option_id not in ("blank", *found, *question.ids))
        found[known.get(entered.texts["name"].casefold(), free)] = entered
    return found


def _id_in_file(option: Option, lists: Mapping[str, TableList]) -> str:
    """Return the id that an existing candidate list has in the imported file, by id or name; "" if it is absent."""
    named = (
        key for key, entered in lists.items() if entered.texts["name"].casefold() == option.name.casefold()
    )
    return option.id if option.id in lists else next(named, "")


def _extends_list(question: Question, option: Option, entered: TableList) -> bool:
    """Tell whether imported candidates are to be appended to an existing candidate list, rather than replace it.

    They replace it if they repeat one of its names.
    """
    standing = {name_key(candidate.name) for candidate in option.candidates}
    return isinstance(question.result, SeatsRule) and standing.isdisjoint(
        map(name_key, entered.people.values())
    )


def _append_candidates(option: Option, more: Option, entered: TableList) -> Option:
    """Return a candidate list with the imported candidates appended, and any imported affiliation or unions."""
    given = {field: getattr(more, field) for field in ("affiliation", "unions") if entered.texts[field]}
    professions = more.professions or option.professions
    return option.replace(candidates=[*option.candidates, *more.candidates], professions=professions, **given)


def _build_lists(
    question: Question,
    lists: Mapping[str, TableList],
    ranks: Mapping[int, int],
    files: ProfessionFiles | None,
    faults: Faults,
) -> Iterator[Option]:
    """Yield the imported candidate lists as manifest objects, keeping the campaign statements that no cell replaces.

    Errors are added to `faults`.
    """
    professions = {option.id: option.professions for option in question.options}
    for list_id, entered in lists.items():
        _, name, affiliation, _ = entered.texts.values()
        named = files.of_list(entered, faults) if files else None
        try:
            yield (Option if entered.is_proposal else CandidateList).make(
                id=list_id,
                name=name,
                affiliation=affiliation or name,
                unions=[Partner.make(name=union, parts=parts) for union, parts in entered.unions],
                candidates=tuple(
                    Candidate.make(
                        name=person.name, age_rank=ranks.get(person.line), category=person.category or None
                    )
                    for person in entered.candidates.values()
                    if not entered.is_proposal
                ),
                professions=(named,) if named else professions.get(list_id, ()),
            )
        except EncodingError as error:
            faults.add(entered.line, BadLine("list {list}: {problem}", list=list_id, problem=error))


def _replace_lists(question: Question, lists: Sequence[Option]) -> Question:
    """Return the question with these candidate lists, keeping the order drawn by lot if their ids are unchanged."""
    changed = with_options(question, tuple(lists))
    for drawing in question.drawing:
        if sorted(option.id for option in lists) == list(drawing.subject.items):
            return in_drawn_order(changed, drawing)
    return changed
