# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing candidate lists from a spreadsheet. Bad lines are reported and prevent the whole import.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from typing import Final

from evote.board.manifest_draft_file import read_draft, write_draft
from evote.clock import Clock, system_clock
from evote.documents.missing_font_check import missing_fonts, printed_texts
from evote.encoding.text_decoding import name_key
from evote.errors import EncodingError, ParameterError
from evote.manifest import (
    Candidate,
    CandidateList,
    Draft,
    Option,
    Partner,
    Question,
    SeatsRule,
    verify_election,
)
from evote.manifest.ballot_options import MAX_UNION_PARTS
from evote.manifest.candidate_checks import (
    describe_overlong_list,
    is_stand_in,
    namesake_warnings,
    overlong_lists,
    removed_candidates,
    with_options,
    without_candidates,
)
from evote.notices import notice
from evote.office.setup.ages_to_tie_break_ranks import AgeColumn, rank_together
from evote.office.setup.candidate_list_editing import in_drawn_order, verify_lists_editable
from evote.office.setup.contest_names import id_from_cell
from evote.office.setup.first_round_winners import follows_first_round, reelection_warnings
from evote.phrases import Joined, Phrase
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.tables import (
    FIRST_NAME,
    BadLine,
    Column,
    Faults,
    TableReader,
    UnknownName,
    read_rows,
    whole_number,
)
from evote.tables.birth_date_parsing import contains_date, parse_birth_date

MAX_LISTS_BYTES: Final = 16 << 20
"""The size limit of a table of candidates."""
LIST_COLUMNS: Final = (
    Column("contest", ("scrutin",), filled=True),
    Column("list", ("liste",), filled=True),
    Column("name", ("list name", "nom de la liste"), optional=True),
    Column("affiliation", ("appartenance",), optional=True),
    Column("unions", ("syndicats",), optional=True),
    Column("candidate", ("last name", "nom", "candidat"), filled=True),
    FIRST_NAME,
    Column("position", ("rank", "order", "ordre", "rang"), optional=True, filled=True),
    Column("age", ("age rank", "rang d'âge"), optional=True),
    Column(
        "born", ("date of birth", "birth date", "naissance", "né(e) le", "date de naissance"), optional=True
    ),
)
"""The columns of a table of candidates, for `evote.tables.read_rows`."""
_LIST_COLUMNS: Final = ("list", "name", "affiliation", "unions")
_MAX_NAMESAKES_SHOWN: Final = 10
Removing = Callable[[Phrase], bool]


@dataclass(slots=True)
class _ParsedList:
    """A candidate list as read from the file: its first line number, its fields, and its candidates by line."""

    line: int
    texts: dict[str, str]
    people: dict[int, str] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class ImportedLists:
    """The result of importing candidate lists: each contest's lists, what was removed or kept, and lots to draw.

    Attributes:
        contests: Contest id, or name of a question -> its lists, in their current order.
        to_draw: Contests whose list order must be drawn or redrawn.
        removed: Contest id, or name of a question -> the candidates removed from its ballot, if any.
        kept: Contest id, or name of a question -> the lists that were kept although the file omits them.
    """

    contests: Mapping[str, tuple[Option, ...]]
    to_draw: tuple[str, ...]
    removed: Mapping[str, tuple[str, ...]] = field(default_factory=dict, compare=False)
    kept: Mapping[str, tuple[str, ...]] = field(default_factory=dict, compare=False)


def import_lists(
    directory: LocationLike,
    data: bytes | TableReader,
    *,
    two_people: Callable[[Phrase], bool] = lambda _: False,
    removing: Removing | None = None,
    add: bool | None = None,
    clock: Clock = system_clock,
) -> ImportedLists:
    """Import candidate lists from a spreadsheet into the draft manifest, for the contests that the file names.

    Lists keep their professions de foi and, if the list ids are unchanged, their drawn order.

    Args:
        data: CSV or `.xlsx` with the columns of `LIST_COLUMNS`, at most 16 MiB; untrusted.
        two_people: Called for a name that appears twice in a contest; returns whether these are different people.
        removing: Called with a sentence that names who would be taken off a ballot; returns whether to go on. Without
            it they are taken off, and named in a notice.
        add: Whether the lists that the file does not have stay. By default they do in a second round only, where the
            first round's lists are deemed maintained. A template's invented lists never stay in a first round.
            When adding, lines for an existing list are appended to it, unless they repeat one of its names.
        clock: Dates of birth lie before its time.

    Raises:
        ParameterError: There are bad lines, of which up to ten are named (MAN-16), `removing` said no (MAN-16), or
            the resulting draft is invalid (MAN); nothing is imported.
        StateError: The vote was opened (BOX-3).

    Spec: MAN-16
    """
    directory = as_location(directory)
    verify_lists_editable(directory)
    draft = read_draft(directory)
    faults = Faults("The lists were not imported: {reason}.", "MAN-16", "lists")
    entered, ages = _parse_lists(data, draft, faults, clock)
    second_round = follows_first_round(directory, draft)
    add = second_round if add is None else add
    changed, contests, kept = draft, {}, {}
    for name, lists in entered.items():
        question = draft.questions[name]
        staying = [
            option
            for option in question.options
            if add and not is_stand_in(option, second_round=second_round)
        ]
        contests[name], untouched = _merge_lists(name, question, staying, lists, ages, faults)
        if untouched:
            kept[name] = untouched
        faults.refuse_if_any()
    for name, question in contests.items():
        changed = changed.with_question(name, question)
    verify_election(changed)
    if twice := [namesake for namesake in namesake_warnings(contests) if not two_people(namesake)]:
        named = Joined("; ", twice[:_MAX_NAMESAKES_SHOWN])
        raise faults.error(Phrase("{named}; if these are different people, add --namesakes", named=named))
    doubts = [*reelection_warnings(directory, changed), *missing_fonts(printed_texts(changed))]
    removed = _save_draft(directory, draft, changed, contests, removing)
    for doubt in doubts:
        notice("{doubt}.", doubt=doubt)
    undrawn = tuple(
        name for name, question in contests.items() if question.needs_drawing and not question.drawing
    )
    return ImportedLists(
        {name: question.options for name, question in contests.items()}, undrawn, removed, kept
    )


def _merge_lists(
    name: str,
    question: Question,
    staying: list[Option],
    lists: dict[str, _ParsedList],
    ages: AgeColumn,
    faults: Faults,
) -> tuple[Question, tuple[str, ...]]:
    """Merge imported candidate lists with the existing ones in `staying`.

    Return the updated question, and the names of the lists that the import left unchanged.
    """
    rows = {option.id: found for option in staying if (found := _id_in_file(option, lists))}
    growing = {
        option.id: rows[option.id]
        for option in staying
        if option.id in rows and _extends_list(question, option, lists[rows[option.id]])
    }
    others = [option for option in staying if option.id in growing or option.id not in rows]
    people = {line: who for entered in lists.values() for line, who in entered.people.items()}
    ranks = ages.ranks(name, question, list(people), sum(len(option.candidates) for option in others))
    untouched = tuple(option.name for option in others if option.id not in growing)
    if others:
        ranks, others = rank_together(name, question, others, people, ranks, ages.given_ranks(people))
    built = {option.id: option for option in _build_lists(question, lists, ranks, faults)}
    others = [
        _append_candidates(option, more, lists[more.id])
        if (more := built.pop(growing.get(option.id, ""), None))
        else option
        for option in others
    ]
    merged = _replace_lists(question, (*others, *built.values()))
    for option in overlong_lists(merged):
        if given := lists.get(growing.get(option.id, option.id)):
            faults.add(given.line, BadLine("{fault}", fault=describe_overlong_list(name, question, option)))
    return merged, untouched


def declare_no_candidates(
    directory: LocationLike, contest: str, *, removing: Removing | None = None
) -> tuple[str, ...]:
    """Record that a contest has no candidates (carence), and return the names removed from its ballot.

    The contest keeps its roll and takes no ballot; its seats stay vacant. Importing lists undoes this. `removing` is
    as for `import_lists`.

    Raises:
        ParameterError: The contest is unknown (MAN-1); it has several questions or no seats, or `removing` said no
            (MAN-16).
        StateError: The vote was opened (BOX-3).

    Spec: MAN-16
    """
    directory = as_location(directory)
    verify_lists_editable(directory)
    draft = read_draft(directory)
    empty = without_candidates(draft.contest(contest))
    changed = draft.replace(
        contests=[empty if existing.id == contest else existing for existing in draft.contests]
    )
    verify_election(changed)
    return _save_draft(directory, draft, changed, {contest: empty.questions[0]}, removing).get(contest, ())


def _save_draft(
    directory: Location,
    draft: Draft,
    changed: Draft,
    questions: Mapping[str, Question],
    removing: Removing | None,
) -> dict[str, tuple[str, ...]]:
    """Save the changed draft manifest, and return the candidates that it removes, by question name.

    If the callback `removing` declines their removal, raise `ParameterError` and save nothing.
    """
    second_round = follows_first_round(directory, draft)
    removed = {
        name: gone
        for name, question in questions.items()
        if (gone := removed_candidates(draft.question(name)[1], question, invented=second_round))
    }
    parts = (
        Phrase("{names} ({contest})", names=", ".join(gone), contest=name) for name, gone in removed.items()
    )
    who = Joined("; ", parts)
    if removed and removing and not removing(Phrase("This takes off the ballot: {who}.", who=who)):
        raise ParameterError("Nothing was changed. Still on the ballot: {who}.", who=who, check="MAN-16")
    write_draft(directory, changed)
    if removed and not removing:
        notice("Taken off the ballot: {who}.", who=who)
    return removed


def _id_in_file(option: Option, lists: Mapping[str, _ParsedList]) -> str:
    """Return the id that an existing candidate list has in the imported file, by id or name; "" if it is absent."""
    named = (
        key for key, entered in lists.items() if entered.texts["name"].casefold() == option.name.casefold()
    )
    return option.id if option.id in lists else next(named, "")


def _extends_list(question: Question, option: Option, entered: _ParsedList) -> bool:
    """Tell whether imported candidates are to be appended to an existing candidate list, rather than replace it.

    They replace it if they repeat one of its names.
    """
    standing = {name_key(candidate.name) for candidate in option.candidates}
    return isinstance(question.result, SeatsRule) and standing.isdisjoint(
        map(name_key, entered.people.values())
    )


def _append_candidates(option: Option, more: Option, entered: _ParsedList) -> Option:
    """Return a candidate list with the imported candidates appended, and any imported affiliation or unions."""
    given = {field: getattr(more, field) for field in ("affiliation", "unions") if entered.texts[field]}
    return option.replace(candidates=[*option.candidates, *more.candidates], **given)


def _parse_lists(
    data: bytes | TableReader, draft: Draft, faults: Faults, clock: Clock
) -> tuple[dict[str, dict[str, _ParsedList]], AgeColumn]:
    """Parse a spreadsheet of candidates; return its lists, by question name and list id, and the candidates' ages.

    The lists keep their order in the file.
    """
    found: dict[str, dict[str, _ParsedList]] = {}
    cells = {}
    without_lists = {
        name for name, question in draft.questions.items() if not isinstance(question.result, SeatsRule)
    }
    columns = [
        replace(column, optional=True, filled=False)
        if without_lists and column is LIST_COLUMNS[1]
        else column
        for column in LIST_COLUMNS
    ]
    for line, row in read_rows(data, columns, faults, MAX_LISTS_BYTES):
        try:
            name = _find_question(draft, row["contest"])
            if name in without_lists and not row["list"]:  # a candidate who stands alone
                row["list"] = f"{row['first_name']} {row['candidate']}".strip()
            _add_row(found.setdefault(name, {}), line, row, clock)
            cells[line] = row["born"] or row["age"]
        except BadLine as fault:
            faults.add(line, fault)
    ages = AgeColumn(cells, faults, clock)
    faults.refuse_if_any()
    if not found:
        raise faults.error(Phrase("it names no candidate"))
    return found, ages


def _find_question(draft: Draft, cell: str) -> str:
    """Return the name of the question that a spreadsheet cell refers to, or raise `BadLine`.

    The cell holds `contest.question`, or the name of a contest that has only one question.
    """
    prefix, dot, question = cell.rpartition(".")
    if dot and (name := f"{id_from_cell(prefix)}.{id_from_cell(question)}") in draft.questions:
        return name
    with suppress(ParameterError):
        return draft.question(id_from_cell(cell))[0]
    for contest in draft.contests:
        if contest.id == id_from_cell(prefix or cell) and len(contest.questions) > 1:
            raise BadLine(
                "{cell!r} names no single question; write one of {names}",
                cell=cell.strip(),
                names=", ".join(contest.by_name),
            )
    raise UnknownName(Phrase("contest"), cell.strip(), list(draft.questions))


def _add_row(lists: dict[str, _ParsedList], line: int, row: dict[str, str], clock: Clock) -> None:
    """Add the candidate in one spreadsheet row to their candidate list, or raise `BadLine`."""
    row.setdefault("name", row["list"])
    list_id, name = id_from_cell(row["list"]), f"{row['first_name']} {row['candidate']}".strip()
    entered = lists.setdefault(list_id, _ParsedList(line, {column: row[column] for column in _LIST_COLUMNS}))
    for column, before in entered.texts.items():
        if row[column].casefold() not in ("", before.casefold()):
            raise BadLine(
                "the {column} of list {list} differs from line {line}",
                column=column,
                list=list_id,
                line=entered.line,
            )
    if contains_date(name, clock) or any(
        parse_birth_date(row[column], clock=clock) for column in ("candidate", "affiliation", "unions")
    ):
        raise BadLine("a name contains a date, which would be published; dates belong in the age column")
    entered.people[line] = name
    if row["position"] and whole_number(row["position"]) != len(entered.people):
        raise BadLine(
            "this is candidate {place} of list {list}, but its position says {position!r}; sort the lines by position",
            place=len(entered.people),
            list=list_id,
            position=row["position"],
        )


def _build_lists(
    question: Question, lists: Mapping[str, _ParsedList], ranks: Mapping[int, int], faults: Faults
) -> Iterator[CandidateList]:
    """Yield the imported candidate lists as manifest objects, keeping their campaign statements.

    Errors are added to `faults`.
    """
    professions = {option.id: option.professions for option in question.options}
    for list_id, entered in lists.items():
        _, name, affiliation, unions = entered.texts.values()
        try:
            yield CandidateList.make(
                id=list_id,
                name=name,
                affiliation=affiliation or name,
                unions=_parse_unions(unions),
                candidates=tuple(
                    Candidate.make(name=who, age_rank=ranks[line]) for line, who in entered.people.items()
                ),
                professions=professions.get(list_id, ()),
            )
        except EncodingError as error:
            faults.add(entered.line, BadLine("list {list}: {problem}", list=list_id, problem=error))
        except BadLine as fault:
            faults.add(entered.line, fault)


def _parse_unions(text: str) -> tuple[Partner, ...]:
    """Parse the trade unions behind a candidate list, written `name[:parts]` and separated by semicolons.

    `parts` is a union's relative share of the list's votes, by default 1.
    """
    if not text:
        return ()
    found = []
    for item in filter(str.strip, text.split(";")):
        name, colon, parts = item.strip().rpartition(":")
        digits = parts.strip()
        if not colon:
            name, digits = digits, "1"
        if not (digits.isascii() and digits.isdigit() and 1 <= int(digits[:9]) <= MAX_UNION_PARTS):
            raise BadLine("{item!r} is not in the form union:parts", item=item.strip())
        found.append(Partner.make(name=name.strip(), parts=int(digits)))
    return tuple(found)


def _replace_lists(question: Question, lists: Sequence[Option]) -> Question:
    """Return the question with these candidate lists, keeping the order drawn by lot if their ids are unchanged."""
    changed = with_options(question, tuple(lists))
    for drawing in question.drawing:
        if sorted(option.id for option in lists) == list(drawing.subject.items):
            return in_drawn_order(changed, drawing)
    return changed
