# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing candidate lists from a spreadsheet. Bad lines are reported and prevent the whole import.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field, replace
from itertools import chain, count
from typing import Final

from evote._internal.clock import Clock, system_clock
from evote.board.manifest_draft_file import read_draft, write_draft
from evote.documents.missing_font_check import missing_fonts, printed_texts
from evote.documents.question_text import seats_in_words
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
from evote.manifest.candidate_checks import (
    describe_overlong_list,
    is_stand_in,
    namesake_warnings,
    none_of_the_above_warnings,
    overlong_lists,
    removed_candidates,
    short_name,
    with_options,
    without_candidates,
)
from evote.manifest.questions import find_none_of_the_above, id_of
from evote.manifest.regime import council_contests
from evote.manifest.reserved_seats import reserved_seat_warnings, with_reserved_seats
from evote.notices import notice
from evote.office.setup.ages_to_tie_break_ranks import AgeColumn, rank_together
from evote.office.setup.candidate_extra_columns import columns_to_ignore, read_with_ages
from evote.office.setup.candidate_list_editing import in_drawn_order, verify_lists_editable
from evote.office.setup.candidate_table import TableContest, TableList
from evote.office.setup.candidate_targets import CandidateTarget
from evote.office.setup.candidates_on_roll import ineligibility_warnings
from evote.office.setup.contests_from_table import set_seats, targets_of, with_contests
from evote.office.setup.first_round_winners import follows_first_round, reelection_warnings
from evote.office.setup.list_balance import ListBalance
from evote.office.setup.works_council import WorksCouncil
from evote.phrases import Joined, Phrase
from evote.record.roll import RegisteredVoter
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.tables import BadLine, Faults, TableReader
from evote.tables.line_report import LineReason

_MAX_NAMESAKES_SHOWN: Final = 10
Removing = Callable[[Phrase], bool]
_Entered = Mapping[str, TableContest]


@dataclass(frozen=True, slots=True)
class ImportedLists:
    """The result of importing candidate lists: each contest's lists, what was removed or kept, and lots to draw.

    Attributes:
        contests: Contest id, or name of a question -> its lists, in their current order.
        to_draw: Contests whose list order must be drawn or redrawn.
        removed: Contest id, or name of a question -> the candidates removed from its ballot, if any.
        kept: Contest id, or name of a question -> the lists that were kept although the file omits them.
        balance: For a works council, whether each list has women and men as the law requires.
    """

    contests: Mapping[str, tuple[Option, ...]]
    to_draw: tuple[str, ...]
    removed: Mapping[str, tuple[str, ...]] = field(default_factory=dict, compare=False)
    kept: Mapping[str, tuple[str, ...]] = field(default_factory=dict, compare=False)
    balance: tuple[ListBalance, ...] = field(default=(), compare=False)


def import_lists(
    directory: LocationLike,
    data: bytes | TableReader,
    *,
    two_people: Callable[[Phrase], bool] = lambda _: False,
    removing: Removing | None = None,
    add: bool | None = None,
    seats: Mapping[str, int] | None = None,
    reserved: Mapping[str, Mapping[str, int]] | None = None,
    clock: Clock = system_clock,
    voters: Callable[[], Iterable[RegisteredVoter]] = tuple,
    independents: str = "",
) -> ImportedLists:
    """Import candidate lists from a spreadsheet into the draft manifest, for the contests that the file names.

    Lists keep their professions de foi and, if the list ids are unchanged, their drawn order.
    In a first round, contests are made for the colleges and kinds of seat that the draft lacks.

    Args:
        data: A table with the columns of `LIST_COLUMNS`, at most 16 MiB; untrusted.
        two_people: The `namesakes` of `Office.import_lists`, which also describes `removing`, `seats`, `reserved` and
            `independents`.
        add: Whether the lists that the file does not have stay. By default they do in a second round only, where the
            first round's lists are deemed maintained. A template's invented lists never stay in a first round.
            When adding, lines for an existing list are appended to it, unless they repeat one of its names.
        clock: Dates of birth lie before its time.
        voters: Returns the roll, on which a works council's candidates are looked for.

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
    second_round = follows_first_round(directory, draft)
    add = second_round if add is None else add
    reader = data if isinstance(data, TableReader) else TableReader(data)
    ignored = {"seats", "reserved"} if second_round else set()  # these follow from the first round
    if not (seats or reserved):
        ignored |= columns_to_ignore(
            reader, draft, second_round=second_round, clock=clock, independents=independents
        )
    targets = _targets(draft, add=add, second_round=second_round)
    table, ages = read_with_ages(
        reader, targets, faults, ignored, clock, may_add=not second_round, independents=independents
    )
    try:
        set_seats(table, seats or {}, reserved or {})
        changed, entered = with_contests(draft, table)
    except BadLine as fault:
        raise faults.error(fault.phrase) from None
    if not independents:
        _note_independents(entered)
    contests, kept = _merge_questions(changed, entered, ages, faults, second_round, add=add)
    for name, question in contests.items():
        changed = changed.with_question(name, question)
    verify_election(changed)
    if twice := [each for each in _open_namesakes(contests, entered, reader) if not two_people(each)]:
        named = Joined("; ", twice[:_MAX_NAMESAKES_SHOWN])
        raise faults.error(Phrase("{named}; if these are different people, add --namesakes", named=named))
    doubts = [*reelection_warnings(directory, changed), *missing_fonts(printed_texts(changed))]
    doubts += ineligibility_warnings(changed, voters)
    removed = _save_draft(directory, draft, changed, contests, removing)
    _save_sexes(directory, changed, entered)
    doubts += [*_contest_changes(draft, changed), *_left_waiting(changed, contests)]
    doubts += none_of_the_above_warnings(contests)
    for reading in _none_of_the_above_readings(contests):
        notice("{text}", text=reading)
    for doubt in (*doubts, *reserved_seat_warnings(contests)):
        notice("{doubt}.", doubt=doubt)
    options = {name: question.options for name, question in contests.items()}
    undrawn = (name for name, question in contests.items() if question.needs_drawing and not question.drawing)
    balance = WorksCouncil(directory).balance(changed)
    return ImportedLists(options, tuple(undrawn), removed, kept, tuple(balance))


def _targets(draft: Draft, *, add: bool, second_round: bool) -> list[CandidateTarget]:
    """Return the questions that can take candidates; when adding, each with the lists that it has."""
    return [
        replace(
            target,
            staying={
                option.name: [person.name for person in option.candidates]
                for option in draft.questions[target.name].options
                if add and not is_stand_in(option, second_round=second_round)
            },
        )
        for target in targets_of(draft)
    ]


def _note_independents(entered: _Entered) -> None:
    for name, contest in entered.items():
        if contest.are_together:
            notice(
                "In {contest}, these independents were read as one list: {names}. If each "
                "stands alone, add: --independents alone",
                contest=name,
                names=", ".join(contest.independents),
            )
        elif contest.independents:
            notice(
                "In {contest}, each of these independents was read as standing alone: {names}. If they stand together, "
                "add: --independents together",
                contest=name,
                names=", ".join(contest.independents),
            )


def _open_namesakes(
    questions: Mapping[str, Question], entered: _Entered, reader: TableReader
) -> Iterator[Phrase]:
    """Yield the names that a question has twice, unless the organiser has kept such a line as another person."""
    kept = {noted.line for noted in reader.lines.kept if noted.reason is LineReason.DOUBLE}
    for name, question in questions.items():
        settled = {name_key(person.name) for person in entered[name].candidates if person.line in kept}
        for warning in namesake_warnings({name: question}):
            if name_key(str(warning.values["name"])) not in settled:
                yield warning


def _merge_questions(
    draft: Draft, entered: _Entered, ages: AgeColumn, faults: Faults, second_round: bool, add: bool
) -> tuple[dict[str, Question], dict[str, tuple[str, ...]]]:
    """Return, by name, the questions that the table gives lists, and the lists that stay although it omits them."""
    merged, kept = {}, {}
    for name, lists in ((name, contest.lists) for name, contest in entered.items() if contest.lists):
        question = draft.questions[name]
        existing = question.options if add else ()
        staying = [option for option in existing if not is_stand_in(option, second_round=second_round)]
        merged[name], kept[name] = _merge_lists(name, question, staying, lists, ages, faults)
        faults.refuse_if_any()
    return merged, {name: untouched for name, untouched in kept.items() if untouched}


def _merge_lists(
    name: str,
    question: Question,
    staying: list[Option],
    lists: dict[str, TableList],
    ages: AgeColumn,
    faults: Faults,
) -> tuple[Question, tuple[str, ...]]:
    """Merge imported candidate lists with the existing ones in `staying`.

    Return the updated question, and the names of the lists that the import left unchanged.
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
    ranks = ages.ranks(name, question, list(people), unlisted) if people else {}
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
    merged = with_reserved_seats(_replace_lists(question, (*others, *built.values())), question.reserved)
    for option in overlong_lists(merged):
        if given := lists.get(growing.get(option.id, option.id)):
            faults.add(given.line, BadLine("{fault}", fault=describe_overlong_list(name, question, option)))
    return merged.with_none_of_the_above(none if none in merged.ids else None), untouched


def _none_of_the_above_readings(questions: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a sentence for each option that was taken to mean "None of the above", with the way to undo that."""
    for name, question in questions.items():
        for option in (option for option in question.options if option.id == question.none_of_the_above):
            yield Phrase(
                "In {contest}, '{name}' was read as a rejection of all the others: it never wins, and only those who "
                "come ahead of it can. To count it like the others: {command}",
                contest=name,
                name=option.name,
                command=f"evote lists rules DIRECTORY {name} --none-of-the-above ''",
            )


def declare_no_candidates(
    directory: LocationLike, contest: str, *, removing: Removing | None = None
) -> tuple[str, ...]:
    """Record that a contest has no candidates (carence); see `Office.declare_no_candidates`.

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
        if any(contest.id == name.partition(".")[0] for contest in draft.contests)
        and (gone := removed_candidates(draft.question(name)[1], question, invented=second_round))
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
    return option.replace(candidates=[*option.candidates, *more.candidates], **given)


def _save_sexes(directory: Location, draft: Draft, entered: _Entered) -> None:
    """Keep the sex of a works council's candidates, privately. No other election needs it."""
    sexes = {
        (name.partition(".")[0], person.name): person.sex
        for name, contest in entered.items()
        for person in contest.candidates
        if person.sex
    }
    if council_contests(draft):
        details = WorksCouncil(directory).details()
        WorksCouncil(directory).save(replace(details, sexes=details.sexes | sexes))


def _contest_changes(before: Draft, after: Draft) -> Iterator[Phrase]:
    """Yield a sentence for each contest that an import made or removed, or whose seats it changed."""
    old, new = before.questions, after.questions
    for contest in after.contests:
        for name, question in contest.by_name.items():
            seats = seats_in_words(question.seats)
            if name not in old:
                yield Phrase(
                    "The contest {contest} was made: {title}, {college}, {seats}",
                    contest=contest.id,
                    title=contest.title,
                    college=contest.college,
                    seats=seats,
                )
            elif old[name].seats != question.seats:
                yield Phrase("{contest} now has {seats}", contest=name, seats=seats)
    for name in (name for name in old if name not in new):
        yield Phrase("The template's contest {contest} was removed", contest=short_name(before, name))
    if old.keys() != new.keys():
        yield Phrase("The contests have changed: import the roll next, even if you did before")


def _left_waiting(draft: Draft, imported: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield a sentence for each college of which an import filled only one of the two contests."""
    for pair in draft.pairs.items():
        both = dict(map(draft.question, pair))
        for name, question in both.items():
            is_waiting = any(is_stand_in(option, second_round=False) for option in question.options)
            if is_waiting and name not in imported and both.keys() & imported.keys():
                yield Phrase(
                    "The file has nobody for {contest}; import its lists, or record that nobody stands "
                    "(evote lists none)",
                    contest=short_name(draft, name),
                )


def _build_lists(
    question: Question, lists: Mapping[str, TableList], ranks: Mapping[int, int], faults: Faults
) -> Iterator[Option]:
    """Yield the imported candidate lists as manifest objects, keeping their campaign statements.

    Errors are added to `faults`.
    """
    professions = {option.id: option.professions for option in question.options}
    for list_id, entered in lists.items():
        _, name, affiliation, _ = entered.texts.values()
        try:
            yield (Option if entered.is_proposal else CandidateList).make(
                id=list_id,
                name=name,
                affiliation=affiliation or name,
                unions=[Partner.make(name=union, parts=parts) for union, parts in entered.unions],
                candidates=tuple(
                    Candidate.make(
                        name=person.name, age_rank=ranks[person.line], category=person.category or None
                    )
                    for person in entered.candidates.values()
                    if not entered.is_proposal
                ),
                professions=professions.get(list_id, ()),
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
