# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a table of candidates into a changed draft, without storing anything.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from evote._core.encoding.text_decoding import name_key
from evote._core.manifest.candidate_checks import (
    is_stand_in,
    namesake_warnings,
)
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import uses_ages
from evote._core.manifest.validation import verify_election
from evote._internal.clock import Clock, system_clock
from evote.errors import EncodingError, ParameterError
from evote.notices import notice
from evote.office.readers.candidates.ages import AgeColumn
from evote.office.readers.candidates.columns import MAX_CANDIDATES
from evote.office.readers.candidates.extra_columns import ages_of, columns_to_ignore
from evote.office.readers.candidates.list_merging import merge_lists
from evote.office.readers.candidates.new_contests import (
    set_seats,
    targets_of,
    with_contests,
    without_bonus,
    without_seats,
)
from evote.office.readers.candidates.profession_files import ProfessionFiles
from evote.office.readers.candidates.size import verify_can_be_sealed
from evote.office.readers.candidates.table import TableContest, read_all_lines
from evote.office.readers.candidates.targets import CandidateTarget
from evote.office.readers.doubts import collect_doubts
from evote.phrases import Phrase
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.open_questions import verify_answered
from evote.storage.tables.reading import TableReader
from evote.storage.tables.row_errors import WHOLE_TABLE, BadLine, Faults

_Entered = Mapping[str, TableContest]


@dataclass(frozen=True, slots=True)
class PreparedLists:
    """A table of candidates that was read without a fault, and can be saved.

    Attributes:
        before: The draft for which it was read.
        draft: That draft as it would become.
        entered: What the table says, by question name.
        questions: The questions that it gives lists, as they would become, by name.
        kept: For those questions, the lists that stay although the table omits them.
        doubts: As `collect_doubts` gives them.
    """

    before: Draft
    draft: Draft
    entered: _Entered
    questions: Mapping[str, Question]
    kept: Mapping[str, tuple[str, ...]]
    professions: ProfessionFiles | None
    doubts: tuple[Mapping[str, str], ...] = ()

    @property
    def independents(self) -> dict[str, bool]:
        """Those who may as well stand alone as together, and whether each was left on a common list."""
        contests = self.entered.values()
        return {name: contest.are_together for contest in contests for name in contest.independents}


def read_lists(
    data: bytes | TableReader,
    draft: Draft,
    *,
    second_round: bool = False,
    two_people: Callable[[Phrase], bool] = lambda _: False,
    add: bool | None = None,
    seats: Mapping[str, int] | None = None,
    bonus_seats: Mapping[str, int] | None = None,
    reserved: Mapping[str, Mapping[str, int]] | None = None,
    clock: Clock = system_clock,
    independents: str = "",
    professions: ProfessionFiles | None = None,
) -> PreparedLists:
    """Read a table of candidates, and change nothing. The arguments are those of `import_lists`."""
    add = second_round if add is None else add
    reader = data if isinstance(data, TableReader) else TableReader(data)
    verify_can_be_sealed(reader, _no_faults())
    ignored = (
        {"seats", "bonus_seats", "reserved"} if second_round else set()
    )  # these follow from the first round
    with collect_doubts() as column_doubts:
        if not (seats or bonus_seats or reserved):
            ignored |= columns_to_ignore(
                reader, draft, second_round=second_round, clock=clock, independents=independents
            )
    answers: dict[str, bool] = {}

    def are_two_people(twice: Phrase) -> bool:
        if str(twice) not in answers:
            answers[str(twice)] = two_people(twice)
        return answers[str(twice)]

    def read(files: ProfessionFiles | None) -> PreparedLists:
        faults = _no_faults()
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
            set_seats(table, seats or {}, bonus_seats or {}, reserved or {})
        if colleges := [target.college for target in without_seats(table) if not target.body]:
            reader.open_choices["seats"] = colleges[0]
        if asked := without_bonus(draft, table):
            reader.open_choices["bonus"] = _name_for_options(asked[0])
            faults.add(WHOLE_TABLE, _bonus_question(asked))
        changed, entered = with_contests(draft, table, faults)
        _check_unplaced(unplaced, draft, ages, files, faults)
        contests, kept = _merge_questions(changed, entered, ages, files, faults, second_round, add=add)
        for line, twice in _open_namesakes(contests, entered, reader):
            if not are_two_people(twice):
                faults.add(line, BadLine("{fault}", fault=twice))
                reader.open_choices["namesakes"] = ""
        faults.refuse_if_any()
        return PreparedLists(draft, changed, entered, contests, kept, professions)

    with collect_doubts() as reading_doubts:
        prepared = _read_with_files(read, reader, professions)
        if not independents:
            _note_independents(prepared.entered, reader)
    changed = prepared.draft
    for name, question in prepared.questions.items():
        changed = changed.with_question(name, question)
    verify_election(changed)
    verify_answered(reader.questions)
    return replace(prepared, draft=changed, doubts=(*column_doubts, *reading_doubts))


def _name_for_options(target: CandidateTarget) -> str:
    return target.new_id if target.body else target.college or target.new_id


def _bonus_question(targets: Iterable[CandidateTarget]) -> BadLine:
    return BadLine(
        "the bonus of these new contests is not known: {contests}; give it in a column 'bonus_seats', with 0 for none",
        contests=", ".join(dict.fromkeys(map(_name_for_options, targets))),
    )


def _no_faults() -> Faults:
    return Faults("The lists were not imported: {reason}.", "MAN-16", "lists")


def _read_with_files(
    read: Callable[[ProfessionFiles | None], PreparedLists],
    reader: TableReader,
    files: ProfessionFiles | None,
) -> PreparedLists:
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
    lenient = min(draft.questions.values(), key=lambda question: uses_ages(question.tie_rule))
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


def _note_independents(entered: _Entered, reader: TableReader) -> None:
    for name, contest in entered.items():
        names = ", ".join(contest.independents)
        if contest.are_together:
            notice(
                "In {contest}, these independents were read as one list: {names}.", contest=name, names=names
            )
            reader.open_choices["independents-alone"] = ""
        elif contest.independents:
            notice(
                "In {contest}, each of these independents was read as standing alone: {names}.",
                contest=name,
                names=names,
            )
            reader.open_choices["independents-together"] = ""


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
        except (EncodingError, ParameterError) as error:
            line = min(entered.line for entered in lists.values())
            faults.add(line, BadLine("{fault}", fault=error))
    return merged, {name: untouched for name, untouched in kept.items() if untouched}
