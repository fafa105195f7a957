# SPDX-License-Identifier: GPL-3.0-or-later
"""Giving a draft the contests and seats that a table of candidates calls for.

Spec: MAN-16
"""

from __future__ import annotations

from collections.abc import Mapping
from itertools import chain, count

from evote._core.manifest.candidate_checks import is_stand_in, placeholder_option
from evote._core.manifest.contests import AnyContest, Contest, Section
from evote._core.manifest.draft import Draft
from evote._core.manifest.questions import Question
from evote._core.manifest.reserved_seats import with_reserved_seats
from evote._core.manifest.result_rules import MostVotesRule, SeatsRule
from evote._core.manifest.substitute_contest_pairing import is_proportional, is_titled_substitutes
from evote._core.params import MAX_OPTIONS
from evote.languages import translate
from evote.office.readers.body_names import ContestName
from evote.office.readers.candidates.cells import MAX_SEATS, parse_bonus, parse_seats
from evote.office.readers.candidates.table import TableContest
from evote.office.readers.candidates.targets import FULL, SUBSTITUTES, CandidateTarget, option_kind
from evote.office.readers.contest_names import find_college
from evote.phrases import Phrase
from evote.storage.tables.row_errors import WHOLE_TABLE, BadLine, Faults, UnknownName

_Table = Mapping[CandidateTarget, TableContest]


def targets_of(draft: Draft) -> list[CandidateTarget]:
    """Return a target for each of a draft's questions."""
    targets, pairs = [], draft.pairs
    for contest in draft.contests:
        kind = SUBSTITUTES if contest.id in pairs or is_titled_substitutes(contest) else FULL
        for name, question in contest.by_name.items():
            titles = (contest.title, question.title)
            targets.append(
                CandidateTarget(
                    name,
                    titles,
                    contest.college,
                    kind if isinstance(question.result, SeatsRule) else "",
                    option_kind(question),
                    body=contest.body,
                    section=ContestName.of(contest).section,
                )
            )
    return targets


def set_seats(
    table: _Table,
    seats: Mapping[str, int],
    bonus_seats: Mapping[str, int],
    reserved: Mapping[str, Mapping[str, int]],
) -> None:
    """Give a table's contests these seats, bonuses and reserved seats, by college or contest id, or raise `BadLine`."""
    for name, number in seats.items():
        for contest in _named_in(table, name):
            contest.seats = parse_seats(str(number))
    for name, number in bonus_seats.items():
        for contest in _named_in(table, name):
            contest.bonus_seats = parse_bonus(str(number))
    for name, categories in reserved.items():
        for contest in _named_in(table, name):
            contest.reserved = dict(categories)


def _named_in(table: _Table, name: str) -> list[TableContest]:
    """Return a table's contest with this id, or its contests of this college; raise `BadLine` if there is none."""
    college = find_college(name, colleges := [target.college for target in table])
    found = [
        table[target]
        for target in table
        if name.lower() in (target.name, target.name.partition(".")[0], target.new_id)
    ]
    if not (found := found or [table[target] for target in table if target.college == college]):
        raise UnknownName(Phrase("college"), name, colleges)
    return found


def with_contests(draft: Draft, table: _Table, faults: Faults) -> tuple[Draft, dict[str, TableContest]]:
    """Return the draft with the table's new contests and seats, and the table by question name.

    Errors are added to `faults`; a contest that cannot be made is left out.
    """
    _require_seats(table, faults)
    gone = _template_contests(draft, table)
    contests = {contest.id: contest for contest in draft.contests if contest.id not in gone}
    units: list[object] = [unit for unit in draft.counting.units if unit.contest not in gone]
    by_name = {}
    for target, entered in table.items():
        name = target.name
        with faults.on_line(WHOLE_TABLE):
            if target.is_new:
                taken = {*contests, *gone, *(unit.id for unit in draft.counting.units)}
                ids = chain([target.new_id], (f"{target.new_id}-{number}" for number in count(2)))
                made = _new_contest(draft, target, next(each for each in ids if each not in taken))
                contests[made.id], (name,) = made, made.by_name
                units += Draft.usual({"contests": [made]})["counting"]["units"]
            contest, by_name[name] = contests[name.partition(".")[0]], entered
            contests[contest.id] = _with_seats(contest, name, entered)
    if not contests:
        faults.refuse_if_any()
    for contest in list(contests.values()):
        if contest.id not in (old.id for old in draft.contests) and is_titled_substitutes(contest):
            full = [
                each.id
                for each in contests.values()
                if each.college == contest.college and each is not contest and is_proportional(each)
            ]
            contests[contest.id] = contest.replace(substitutes_of=full[0] if len(full) == 1 else None)
    return draft.replace(
        contests=list(contests.values()), counting=draft.counting.replace(units=units)
    ), by_name


def without_seats(table: _Table) -> list[CandidateTarget]:
    """Return the contests that a table would make, but whose seats nobody has given."""
    return [target for target in table if target.is_new and not table[target].seats]


def without_bonus(draft: Draft, table: _Table) -> list[CandidateTarget]:
    """Return the contests that a table would make after one with a bonus, but whose own bonus nobody has given."""
    return [
        target
        for target in table
        if target.is_new and table[target].bonus_seats is None
        if (model := _model(draft, target)) and model.questions[0].bonus_seats
    ]


def _require_seats(table: _Table, faults: Faults) -> None:
    """Add a fault for the new contests without seats, and give them some, so that their lists can be checked too."""
    lacking = without_seats(table)
    for target in lacking:
        table[target].seats = MAX_SEATS
        if target.body:
            fault = BadLine(
                "this line begins a new contest; if that is right, give its seats in a column 'seats'"
            )
            faults.add(min((each.line for each in table[target].lists.values()), default=WHOLE_TABLE), fault)
    if colleges := [target.college for target in lacking if not target.body]:
        fault = BadLine(
            "it calls for new contests in {colleges}; if that is right, give their seats in a column 'seats'",
            colleges=", ".join(dict.fromkeys(colleges)),
        )
        faults.add(WHOLE_TABLE, fault)


def _template_contests(draft: Draft, table: _Table) -> set[str]:
    """Return the contests that the table's colleges replace: those of a template's only college, if still untouched."""
    colleges = {contest.college for contest in draft.contests}
    is_untouched = all(contest.has_candidates for contest in draft.contests) and all(
        is_stand_in(option, second_round=False) for option in draft.options
    )
    is_named = any(target.college in colleges and not (target.is_new and target.body) for target in table)
    is_replaced = is_untouched and len(colleges) == 1 and bool(table) and not is_named
    return {contest.id for contest in draft.contests if is_replaced}


def _model(draft: Draft, target: CandidateTarget) -> AnyContest | None:
    """Return the contest whose rules a new one takes: the first vote for lists of its body, or else of the draft."""
    body = target.body.removesuffix(f" – {target.section}")
    of_body = (contest for contest in draft.contests if ContestName.of(contest).body == body)
    return next(filter(is_proportional, chain(of_body, draft.contests)), None)


def _new_contest(draft: Draft, target: CandidateTarget, contest_id: str) -> AnyContest:
    """Return a contest that awaits its candidates, with its model's rules but no bonus, which depends on the seats."""
    model = _model(draft, target)
    if model is None:
        raise UnknownName(Phrase("college"), target.college, [contest.college for contest in draft.contests])
    title, waiting = (
        translate(draft.languages[0], words) for words in (target.new_title, Phrase("To be filled in"))
    )
    option = placeholder_option(waiting)
    question = with_reserved_seats(model.questions[0].replace(title=title, options=[option], drawing=()), {})
    college = target.college or translate(draft.languages[0], Phrase("Single college"))
    return _with_bonus(model.with_question(question), question, 0).replace(
        id=contest_id,
        title=title,
        body=target.body or model.body,
        college=college,
        sections=[Section.make(id="all", name=target.section or college)],
        substitutes_of=None,
    )


def _with_bonus(contest: AnyContest, question: Question, bonus: int) -> AnyContest:
    if bonus == question.bonus_seats:
        return contest
    if isinstance(contest, Contest):
        return contest.replace(bonus_seats=bonus or None)
    if not isinstance(question.result, SeatsRule):
        raise BadLine("only a vote for lists can have a bonus")
    return contest.with_question(question.replace(result=question.result.replace(bonus_seats=bonus or None)))


def _with_seats(contest: AnyContest, name: str, entered: TableContest) -> AnyContest:
    if entered.bonus_seats is not None:
        contest = _with_bonus(contest, contest.by_name[name], entered.bonus_seats)
    question = contest.by_name[name]
    if entered.reserved and not question.strike:
        raise BadLine("seats can be reserved only in a works council")
    if isinstance(contest, Contest):
        return contest.replace(seats=entered.seats or contest.seats)
    if option_kind(question) and entered.seats >= MAX_OPTIONS:
        raise BadLine("there are more seats than options")
    if entered.seats and question.seats:
        follows_seats = question.most == question.seats and isinstance(question.result, MostVotesRule)
        most = min(entered.seats, MAX_OPTIONS - 1) if follows_seats else question.most
        question = question.replace(result=question.result.replace(seats=entered.seats), most=most)
    return contest.with_question(with_reserved_seats(question, entered.reserved or question.reserved))
