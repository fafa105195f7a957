# SPDX-License-Identifier: GPL-3.0-or-later
"""Importing candidate lists from a spreadsheet. Bad lines are reported and prevent the whole import.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from evote._internal.clock import Clock, system_clock
from evote.board.manifest_draft_file import read_draft, write_draft
from evote.board.record_folder import ElectionFolder
from evote.documents.missing_font_check import missing_fonts, printed_texts
from evote.documents.question_text import seats_in_words
from evote.encoding.text_decoding import name_key
from evote.errors import EncodingError, ParameterError
from evote.manifest import (
    Contest,
    Draft,
    Option,
    Question,
    SeatsRule,
    verify_election,
)
from evote.manifest.candidate_checks import (
    is_stand_in,
    namesake_warnings,
    none_of_the_above_warnings,
    removed_candidates,
    short_name,
    without_candidates,
)
from evote.manifest.contests import title_with_college
from evote.manifest.hospital_election_drafts import known_body
from evote.manifest.regime import council_contests
from evote.manifest.reserved_seats import reserved_seat_warnings
from evote.notices import notice, unlogged_notice
from evote.office.setup.ages_to_tie_break_ranks import AgeColumn
from evote.office.setup.candidate_columns import MAX_CANDIDATES
from evote.office.setup.candidate_extra_columns import ages_of, columns_to_ignore
from evote.office.setup.candidate_list_editing import verify_lists_editable
from evote.office.setup.candidate_table import TableContest, read_all_lines
from evote.office.setup.candidate_targets import CandidateTarget
from evote.office.setup.candidates_on_roll import ineligibility_warnings
from evote.office.setup.contests_from_table import set_seats, targets_of, with_contests
from evote.office.setup.doubts import collect_doubts, save_doubts
from evote.office.setup.first_round_winners import follows_first_round, reelection_warnings
from evote.office.setup.import_changes import report_list_changes
from evote.office.setup.list_balance import ListBalance
from evote.office.setup.list_composition import import_warnings
from evote.office.setup.list_details import ListDetails
from evote.office.setup.list_merging import merge_lists
from evote.office.setup.profession_files import ProfessionFiles
from evote.office.setup.works_council import WorksCouncil
from evote.phrases import Joined, Phrase
from evote.record.roll import RegisteredVoter
from evote.storage.file_location_type import Location, LocationLike, as_location
from evote.storage.files import write_durably
from evote.tables import BadLine, Faults, TableReader
from evote.tables.line_report import LineReason
from evote.tables.row_errors import WHOLE_TABLE

Removing = Callable[[Phrase], bool]
_Entered = Mapping[str, TableContest]

IMPORT_ROLL_NEXT = Phrase("The contests have changed: import the roll next, even if you did before")
"""The notice that follows an import which made or removed contests."""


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
    professions: ProfessionFiles | None = None,
) -> ImportedLists:
    """Import candidate lists from a spreadsheet into the draft manifest, for the contests that the file names.

    Lists keep their professions de foi and, if the list ids are unchanged, their drawn order.
    In a first round, contests are made for the bodies, colleges, sections and kinds of seat that the draft lacks.

    Args:
        data: A table with the columns of `LIST_COLUMNS`, at most 16 MiB; untrusted.
        two_people: The `namesakes` of `Office.import_lists`, which also describes `removing`, `seats`, `reserved` and
            `independents`.
        add: Whether the lists that the file does not have stay. By default they do in a second round only, where the
            first round's lists are deemed maintained. A template's invented lists never stay in a first round.
            When adding, lines for an existing list are appended to it, unless they repeat one of its names.
        clock: Dates of birth lie before its time.
        voters: Returns the roll, on which a works council's candidates are looked for.
        professions: The files that the column «Profession de foi» names; without them it is not read.

    Raises:
        ParameterError: There are bad lines, which are all named (MAN-16), `removing` said no (MAN-16), or
            the resulting draft is invalid (MAN); nothing is imported.
        StateError: The vote was opened (BOX-3).

    Spec: MAN-16
    """
    directory = as_location(directory)
    verify_lists_editable(directory)
    draft = read_draft(directory)
    second_round = follows_first_round(directory, draft)
    add = second_round if add is None else add
    reader = data if isinstance(data, TableReader) else TableReader(data)
    ignored = {"seats", "reserved"} if second_round else set()  # these follow from the first round
    with collect_doubts() as column_doubts:
        if not (seats or reserved):
            ignored |= columns_to_ignore(
                reader, draft, second_round=second_round, clock=clock, independents=independents
            )
    answers: dict[str, bool] = {}

    def are_two_people(twice: Phrase) -> bool:
        if str(twice) not in answers:
            answers[str(twice)] = two_people(twice)
        return answers[str(twice)]

    def read(files: ProfessionFiles | None) -> _Reading:
        faults = Faults("The lists were not imported: {reason}.", "MAN-16", "lists")
        table, unplaced = read_all_lines(
            reader,
            _targets(draft, add=add, second_round=second_round),
            faults,
            may_add=not second_round,
            ignored=ignored if files else {*ignored, "profession_de_foi"},
            clock=clock,
            independents=independents,
        )
        ages = ages_of([*table.values(), *unplaced], faults, clock)
        with faults.on_line(WHOLE_TABLE):
            set_seats(table, seats or {}, reserved or {})
        changed, entered = with_contests(draft, table, faults)
        _check_unplaced(unplaced, draft, ages, files, faults)
        contests, kept = _merge_questions(changed, entered, ages, files, faults, second_round, add=add)
        for line, twice in _open_namesakes(contests, entered, reader):
            if not are_two_people(twice):
                faults.add(
                    line, BadLine("{named}; if these are different people, add --namesakes", named=twice)
                )
        faults.refuse_if_any()
        return _Reading(changed, entered, contests, kept, ages)

    with collect_doubts() as reading_doubts:
        changed, entered, contests, kept, ages = _read_with_files(read, reader, professions)
        if not independents:
            _note_independents(entered)
    for name, question in contests.items():
        changed = changed.with_question(name, question)
    verify_election(changed)
    doubts = [*reelection_warnings(directory, changed), *missing_fonts(printed_texts(changed))]
    ineligible = list(ineligibility_warnings(changed, voters))
    removed = _save_draft(directory, draft, changed, contests, removing, professions)
    save_doubts(
        directory,
        "candidates",
        [*column_doubts, *reading_doubts],
        about=(person.name for each in entered.values() for person in each.candidates),
        present=(
            person.name
            for question in changed.questions.values()
            for option in question.options
            for person in option.candidates
        ),
    )
    _save_sexes(directory, changed, entered)
    _save_list_details(directory, changed, entered, ages)
    doubts += import_warnings(directory, changed)
    report_list_changes(draft, changed, contests, kept, second_round=second_round)
    doubts += [*_contest_changes(draft, changed), *_left_waiting(changed, contests)]
    doubts += none_of_the_above_warnings(contests)
    for reading in _none_of_the_above_readings(contests):
        notice("{text}", text=reading)
    for doubt in ineligible:  # they tell of the roll, and the review repeats them
        unlogged_notice(Phrase("{doubt}.", doubt=doubt))
    for doubt in (*doubts, *reserved_seat_warnings(contests)):
        notice("{doubt}.", doubt=doubt)
    options = {name: question.options for name, question in contests.items()}
    undrawn = (name for name, question in contests.items() if question.needs_drawing and not question.drawing)
    balance = WorksCouncil(directory).balance(changed)
    return ImportedLists(options, tuple(undrawn), removed, kept, tuple(balance))


class _Reading(NamedTuple):
    """A table without faults: the draft with its contests, and by question name what was entered, merged and kept."""

    draft: Draft
    entered: _Entered
    questions: dict[str, Question]
    kept: dict[str, tuple[str, ...]]
    ages: AgeColumn


def _read_with_files(
    read: Callable[[ProfessionFiles | None], _Reading], reader: TableReader, files: ProfessionFiles | None
) -> _Reading:
    """Read a table with its professions de foi, or without them if they are all that is wrong and were not asked for.

    A table that names its contests by id or college may use that column for anything, such as «reçue le 3 mai».
    """
    try:
        return read(files)
    except ParameterError as error:
        heading, by_body = reader.header.heading_of("profession_de_foi"), "body" in reader.header.positions
        if not files or files.is_required or by_body or not heading:
            raise
        try:
            reading = read(None)
        except ParameterError:
            raise error from None
        fault = error.phrase.values.get("reason", error.phrase)
        notice("The column {heading!r} could not be used: {fault}.", heading=heading, fault=fault)
        return reading


def _check_unplaced(
    unplaced: Iterable[TableContest],
    draft: Draft,
    ages: AgeColumn,
    files: ProfessionFiles | None,
    faults: Faults,
) -> None:
    """Add the faults that the lines of an unknown contest would have in any of the draft's contests."""
    lenient = min(draft.questions.values(), key=lambda question: "oldest-candidate" in question.tie_rule)
    for contest in unplaced:
        if lines := [person.line for person in contest.candidates if person.age]:
            ages.check("?", lenient, lines, MAX_CANDIDATES)
        if files:
            for entered in contest.lists.values():
                files.of_list(entered, faults)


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
) -> Iterator[tuple[int, Phrase]]:
    """Yield the line of each name that a question has twice, unless the organiser has kept it as another person."""
    kept = {noted.line for noted in reader.lines.kept if noted.reason is LineReason.DOUBLE}
    for name, question in questions.items():
        settled = {name_key(person.name) for person in entered[name].candidates if person.line in kept}
        lines = {name_key(person.name): person.line for person in entered[name].candidates}
        for warning in namesake_warnings({name: question}):
            if (key := name_key(str(warning.values["name"]))) not in settled:
                yield lines.get(key, WHOLE_TABLE), warning


def _merge_questions(
    draft: Draft,
    entered: _Entered,
    ages: AgeColumn,
    files: ProfessionFiles | None,
    faults: Faults,
    second_round: bool,
    add: bool,
) -> tuple[dict[str, Question], dict[str, tuple[str, ...]]]:
    """Return, by name, the questions that the table gives lists, and the lists that stay although it omits them."""
    merged, kept = {}, {}
    unplaced = len(
        faults.bad_lines - {person.line for each in entered.values() for person in each.candidates}
    )
    for name, lists in ((name, contest.lists) for name, contest in entered.items() if contest.lists):
        question = draft.questions[name]
        existing = question.options if add else ()
        staying = [option for option in existing if not is_stand_in(option, second_round=second_round)]
        try:
            merged[name], kept[name] = merge_lists(
                name, question, staying, lists, ages, files, faults, unplaced
            )
        except EncodingError as error:
            line = min(entered.line for entered in lists.values())
            faults.add(line, BadLine("{fault}", fault=error))
    return merged, {name: untouched for name, untouched in kept.items() if untouched}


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
    files: ProfessionFiles | None = None,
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
    if files:
        for file in {*changed.attachments} & files.found:
            write_durably(ElectionFolder(directory).professions / file.file, files.contents(file))
    write_draft(directory, changed)
    if removed and not removing:
        notice("Taken off the ballot: {who}.", who=who)
    return removed


def _save_list_details(directory: Location, draft: Draft, entered: _Entered, ages: AgeColumn) -> None:
    """Keep what a later change of the tie rule and the check of women and men need to know (MAN-25)."""
    details = ListDetails(directory)
    for name, contest in entered.items():
        _, question = draft.question(name)
        if not isinstance(question.result, SeatsRule):
            continue
        lines = [person.line for person in contest.candidates]
        if len(lines) == sum(len(option.candidates) for option in question.options) and ages.orders(lines):
            details.add_ages(question)
        if known_body(draft.contest(name.partition(".")[0]).body):
            sexes = {person.name: person.sex for person in contest.candidates}
            for option in question.options:
                details.add_sexes(option, sexes)
    details.save()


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
                    "The contest {contest} was made: {title}, {seats}",
                    contest=contest.id,
                    title=title_with_college(contest.title, contest.college),
                    seats=seats,
                )
            elif old[name].seats != question.seats:
                yield Phrase("{contest} now has {seats}", contest=name, seats=seats)
    for name in (name for name in old if name not in new):
        yield Phrase("The template's contest {contest} was removed", contest=short_name(before, name))
    if old.keys() != new.keys():
        yield IMPORT_ROLL_NEXT


def _left_waiting(draft: Draft, imported: Mapping[str, Question]) -> Iterator[Phrase]:
    """Yield sentences on the contests that an import left with a template's lists, or without any."""
    paired = {contest for pair in draft.pairs.items() for contest in pair}
    waiting = [
        contest.id
        for contest in draft.contests
        if isinstance(contest, Contest)
        and contest.id not in (*paired, *imported)
        and any(is_stand_in(option, second_round=False) for option in contest.lists)
    ]
    if waiting:
        yield Phrase(
            "These contests have no real candidates yet: {contests}. Import their lists, or record that nobody "
            "stands (evote lists none)",
            contests=", ".join(waiting),
        )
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
