# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of a vote for lists: votes, strike-outs, the allocation of seats, ties, the elected, unions' shares.

Spec: DOC-5
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from typing import Final

from evote._core.manifest.lot_drawing_model import Drawing
from evote._core.manifest.result_rules import SeatsRule
from evote._core.record.tally import SeatStep
from evote._core.seats.allocation import admitted_votes
from evote._core.seats.elected_candidates import is_demoted
from evote._core.seats.trade_union_vote_shares import union_parts, votes_of_unions
from evote.office.documents.building_blocks import (
    Approximation,
    Bar,
    BarChart,
    Block,
    Cell,
    Column,
    Fingerprint,
    Fraction,
    Item,
    Items,
    Paragraph,
    Ratio,
    SeatChart,
    Section,
    Strong,
    Table,
    exact_votes,
    number_columns,
    prose,
)
from evote.office.documents.identifier_display_names import (
    DECISIONS,
    METHOD_NAMES,
    STRIKE_OUT_RULES,
    comma_separated,
    display_name,
)
from evote.office.documents.list_rule_text import describe_base, describe_excluded_lists, has_tied_lead
from evote.office.documents.outcome_text import describe_tied_candidates, describe_vacancies
from evote.office.documents.question_text import (
    candidate_label,
    describe_joint_list,
    describe_threshold_and_bonus,
    describe_tie_rule,
    join_sentences,
    seats_in_words,
)
from evote.office.documents.record_reader import QuestionResult
from evote.office.documents.substitutes_text import describe_missing_substitutes, describe_substitutes_rule
from evote.office.documents.too_few_candidates_text import describe_short_lists, has_no_candidate_left
from evote.phrases import Phrase

_PEOPLE: Final = (
    Column(Phrase("Name"), width=4),
    Column(Phrase("Place on the list")),
    Column(Phrase("List"), width=6),
)


def list_sections(
    result: QuestionResult, rule: SeatsRule, mandates: Sequence[Block], full_members: Collection[str]
) -> Iterator[Section]:
    """Yield the sections of the minutes for a vote that shares seats among candidate lists.

    `mandates` are notes, such as on people elected twice, to print after the table of the elected.
    `full_members` are those elected in the contest whose substitutes this one elects.
    """
    yield Section(_title(result), tuple(_vote_blocks(result, rule)))
    if result.question.strike:
        yield Section(Phrase("Strike-outs"), tuple(_strike_out_blocks(result, rule)))
    if result.outcome.quorum:
        yield Section(Phrase("Allocation of the seats"), tuple(seat_blocks(result, rule, full_members)))
    yield Section(Phrase("Elected"), tuple(_elected_blocks(result, mandates)))
    if result.question.strike or any(party.unions for party, _ in result.lists):
        yield Section(Phrase("Votes by union"), tuple(_union_blocks(result)))


def _strike_out_blocks(result: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    yield prose(
        "A candidate's votes are the list's ballots minus the times that the name was struck out. A list wins seats "
        "with the mean of its candidates' votes."
    )
    means: list[tuple[Cell, ...]] = []
    for index, (party, outcome) in enumerate(result.lists):
        names, struck = len(party.candidates), sum(result.struck(index))
        total = names * outcome.votes - struck
        means.append(
            (result.name_of(party.id), outcome.votes, struck, total, names, Strong(Ratio(total, names)))
        )
    figures = (
        Phrase("Ballots"),
        Phrase("Strike-outs"),
        Phrase("Votes"),
        Phrase("Candidates"),
        Phrase("Mean"),
    )
    columns = (Column(Phrase("List"), width=1), *number_columns(*figures))
    yield Table(Phrase("Mean votes of each list"), columns, means)
    yield Paragraph(STRIKE_OUT_RULES[rule.struck])
    yield from (_candidates_table(result, index) for index in range(len(result.lists)))


def _candidates_table(result: QuestionResult, index: int) -> Table:
    party, ballots, order = result.question.options[index], result.outcome.votes[index], result.order(index)
    rows = [
        (
            str(place + 1),
            candidate_label(candidate),
            struck,
            ballots - struck,
            Phrase("yes") if is_demoted(struck, ballots) else "–",
            str(order.index(place) + 1),
        )
        for place, (candidate, struck) in enumerate(zip(party.candidates, result.struck(index), strict=True))
    ]
    figures = (Phrase("Strike-outs"), Phrase("Votes"), Phrase("A tenth or more"), Phrase("Final rank"))
    columns = (Column(Phrase("No.")), Column(Phrase("Candidate"), width=1), *number_columns(*figures))
    return Table(Phrase("Candidates of list {list}", list=result.name_of(party.id)), columns, rows)


def _title(result: QuestionResult) -> Phrase:
    """Return the title of the table of results per list: "Ballots by list" with strike-outs, else "Votes by list"."""
    return Phrase("Ballots by list") if result.question.strike else Phrase("Votes by list")


def _vote_blocks(result: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    limits = (rule.threshold.fraction,) if rule.threshold else ()
    total = result.outcome.votes_cast
    rows: list[tuple[Cell, ...]] = []
    bars = []
    for number, (party, outcome) in enumerate(result.lists, 1):
        name = party.name if party.affiliation == party.name else f"{party.name} ({party.affiliation})"
        share = Approximation(outcome.votes, total, percent=True, thresholds=limits)
        rows.append((str(number), name, outcome.votes, Fraction(outcome.votes, total), share))
        bars.append(Bar(number, party.name, outcome.votes, share, seats=bool(outcome.seats)))
    rows.append(
        ("", Phrase("Valid votes"), total, Fraction(total, total), Approximation(total, total, percent=True))
    )
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("List"), width=1),
        Column(Phrase("Ballots") if result.question.strike else Phrase("Votes"), number=True),
        *number_columns(Phrase("Exact share"), Phrase("Percentage")),
    )
    in_order = Phrase("Votes for each list, in the sealed order of the lists")
    yield Table(_title(result) if result.question.strike else in_order, columns, rows, total=True)
    yield BarChart(_title(result), tuple(bars))


def _elected_blocks(result: QuestionResult, mandates: Sequence[Block]) -> Iterator[Block]:
    rows: list[tuple[Cell, ...]] = []
    for index, (party, outcome) in enumerate(result.lists):
        places = zip(outcome.elected, result.elected_places(index), strict=False)
        rows += [(name, str(place + 1), result.name_of(party.id)) for name, place in places]
    if not rows:
        yield prose("Nobody is elected.")
    elif result.question.substitutes_per_seat:
        yield Table(Phrase("Full members"), _PEOPLE, rows)
        yield from _substitute_blocks(result)
    else:
        yield Table(Phrase("Elected"), _PEOPLE, rows)
    yield from mandates
    if rows:
        yield _seat_chart(result)
    if result.outcome.vacant:
        yield Paragraph(describe_vacancies(result.question, result.outcome.vacant))


def _substitute_blocks(result: QuestionResult) -> Iterator[Block]:
    yield from map(Paragraph, describe_substitutes_rule(result.question))
    rows = [
        (name, str(place), result.name_of(party.id))
        for party, outcome in result.lists
        for place, name in enumerate(outcome.substitutes or (), outcome.seats + 1)
    ]
    if rows:
        yield Table(Phrase("Substitute members"), _PEOPLE, rows)
    if missing := list(describe_missing_substitutes(result.question, result.outcome)):
        check = Phrase(
            "The organiser must check whether the applicable rules let such a list keep all its seats."
        )
        yield Paragraph(join_sentences([*missing, check]), kind="warning")


def _seat_chart(result: QuestionResult) -> SeatChart:
    seats, words = list[int](), list[Phrase]()
    for number, (_, outcome) in enumerate(result.lists, 1):
        if outcome.seats:
            seats += [number] * outcome.seats
            words.append(Phrase("list {list}: {number}", list=str(number), number=outcome.seats))
    if result.outcome.vacant:
        seats += [0] * result.outcome.vacant
        words.append(Phrase("vacant: {number}", number=result.outcome.vacant))
    return SeatChart(
        Phrase("The seats, each with the number of its list"), tuple(seats), comma_separated(words)
    )


def _union_blocks(result: QuestionResult) -> Iterator[Block]:
    if result.outcome.struck:
        yield prose("A union's votes are the ballots for its lists, whatever names were struck out.")
    for party in result.question.options:
        yield from (
            prose("{list} – {split}", list=party.name, split=split) for split in describe_joint_list(party)
        )
    if shared := result.question.shared_affiliations:
        yield prose("Separate lists of one affiliation are not added up: {unions}.", unions=", ".join(shared))
    columns = (Column(Phrase("Union"), width=1), *number_columns(Phrase("Votes"), Phrase("Percentage")))
    found = votes_of_unions(list(zip(result.outcome.votes, union_parts(result.question), strict=True)))
    rows = tuple(
        (
            union,
            exact_votes(votes),
            Approximation(votes.numerator, votes.denominator * result.outcome.votes_cast, percent=True),
        )
        for union, votes in found.items()
    )
    yield Table(Phrase("Votes by union"), columns, rows)


_STEPS_A_TABLE: Final = 3
_MOST_CELLS: Final = 400
"""Above this many averages, only the winning one is printed for each seat."""


def seat_blocks(
    result: QuestionResult, rule: SeatsRule, full_members: Collection[str] = ()
) -> Iterator[Block]:
    """Yield the paragraphs and tables of the minutes that show how seats were allocated among candidate lists.

    Spec: DOC-5
    """
    outcome = result.outcome
    if rule.threshold or rule.bonus_seats or rule.method == "sainte-lague":
        if not outcome.votes_cast:
            yield prose("There are no valid votes.")
            return
        yield from _rule_blocks(result, rule)
    else:
        yield prose(
            "{seats} to be filled, {method}. The quotient is valid votes divided by seats: {quotient}. "
            "It is never rounded.",
            seats=seats_in_words(rule.seats),
            method=METHOD_NAMES[rule.method],
            quotient=Ratio(outcome.votes_cast, rule.seats),
        )
    if has_tied_lead(rule, outcome) or (
        rule.threshold and not any(admitted_votes(outcome.votes, rule.threshold))
    ):
        return
    yield _summary_table(result, rule)
    if short := list(describe_short_lists(result)):
        yield Paragraph(join_sentences(short))
    if outcome.steps:
        yield from _step_tables(result, rule)
    yield from _tie_blocks(result)
    yield from map(Paragraph, describe_tied_candidates(result.question, outcome, full_members))
    if result.drawing is not None:
        yield from lots_blocks(result, result.drawing)


def _rule_blocks(result: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    """Yield the rules, and each figure that follows from them, so that a reader can allocate the seats again."""
    question = result.question
    outcome = result.outcome
    filling = Phrase(
        "{seats} to be filled, {method}.", seats=seats_in_words(rule.seats), method=METHOD_NAMES[rule.method]
    )
    yield Paragraph(join_sentences([filling, *describe_threshold_and_bonus(question), *describe_base(rule)]))
    figures = list(describe_excluded_lists(question, outcome))
    if rule.threshold:
        needed = rule.threshold.quorum_needed(outcome.votes_cast)
        figures.insert(
            0,
            Phrase(
                "Votes needed to reach the threshold: {needed} of {valid}.",
                needed=needed,
                valid=outcome.votes_cast,
            ),
        )
    figures += [
        Phrase("The bonus goes to “{list}”.", list=party.name) for party, won in result.lists if won.by_bonus
    ]
    if figures:
        yield Paragraph(join_sentences(figures))
    votes = sum(admitted_votes(outcome.votes, rule.threshold))
    shared = rule.seats - (rule.bonus_seats or 0)
    if not votes or not shared or has_tied_lead(rule, outcome):
        return
    if rule.method == "sainte-lague":
        yield prose(
            "Each seat in turn goes to the highest average. A list's average is its votes divided by 1 before its "
            "first seat, by 3 before its second, by 5 before its third, and so on."
        )
        return
    yield prose(
        "The quotient is the votes of the admitted lists, divided by the seats that are shared: {quotient}. It is "
        "never rounded. Each list wins a seat for each whole quotient in its votes.",
        quotient=Ratio(votes, shared),
    )
    if rule.method == "largest-remainder":
        yield prose(
            "A list's remainder is its votes minus those quotients. The seats that are left go to the largest "
            "remainders, one to a list."
        )
    elif rule.bonus_seats:
        yield prose(
            "A list's average is its votes divided by one more than the seats it has so far, without the bonus."
        )
    else:
        yield prose("A list's average is its votes divided by one more than the seats it has so far.")


def _summary_table(result: QuestionResult, rule: SeatsRule) -> Table:
    outcomes = result.outcome.lists
    figures = [(Phrase("Candidates"), [len(party.candidates) for party in result.question.options])]
    if rule.bonus_seats:
        figures.append((Phrase("Bonus"), [got.by_bonus or 0 for got in outcomes]))
    if rule.method != "sainte-lague":
        figures.append((Phrase("By quotient"), [got.by_quotient for got in outcomes]))
        figures.append(
            (Phrase("Added"), [got.won - got.by_quotient - (got.by_bonus or 0) for got in outcomes])
        )
    figures.append((Phrase("Won"), [got.won for got in outcomes]))
    rows: list[tuple[Cell, ...]] = [
        (str(index + 1), party.name, *(column[index] for _, column in figures), Strong(got.seats))
        for index, (party, got) in enumerate(result.lists)
    ]
    totals = [sum(column) for _, column in figures]
    rows.append(("", Phrase("All lists"), *totals, sum(got.seats for got in outcomes)))
    columns = (
        Column(Phrase("No.")),
        Column(Phrase("List"), width=1),
        *number_columns(*(heading for heading, _ in figures), Phrase("Filled")),
    )
    return Table(Phrase("Seats of each list"), columns, rows, total=True)


def _step_tables(result: QuestionResult, rule: SeatsRule) -> Iterator[Block]:
    steps = result.outcome.steps
    remainders = rule.method == "largest-remainder"
    if len(steps) * len(result.lists) > _MOST_CELLS:
        yield _condensed_table(result, rule)
        return
    is_admitted = [
        bool(votes or not rule.threshold) for votes in admitted_votes(result.outcome.votes, rule.threshold)
    ]
    for start in range(0, len(steps), _STEPS_A_TABLE):
        part = steps[start : start + _STEPS_A_TABLE]
        columns = (
            Column(Phrase("No.")),
            Column(Phrase("List"), width=1),
            *(Column(Phrase("Seat {seat}", seat=step.seat), number=True) for step in part),
        )
        rows: list[tuple[Cell, ...]] = [
            (
                str(number),
                party.name,
                *(
                    _step_cell(result, number - 1, step)
                    if is_admitted[number - 1]
                    else Phrase("not admitted")
                    for step in part
                ),
            )
            for number, (party, _) in enumerate(result.lists, 1)
        ]
        rows.append(("", Phrase("The seat goes to"), *(_label(result, step.winner) for step in part)))
        first, last = part[0].seat, part[-1].seat
        about = {
            (False, False): Phrase("Averages for seat {first}", first=first),
            (False, True): Phrase("Averages for seats {first} to {last}", first=first, last=last),
            (True, False): Phrase("Remainders for seat {first}", first=first),
            (True, True): Phrase("Remainders for seats {first} to {last}", first=first, last=last),
        }
        yield Table(about[remainders, len(part) > 1], columns, rows, total=True)


def _step_cell(result: QuestionResult, index: int, step: SeatStep) -> Cell:
    if has_no_candidate_left(result, index, step.seat):
        return Phrase("no candidate left")
    return _claim_cell(step, result.question.ids[index])


def _claim_cell(step: SeatStep, party: str) -> Cell:
    for claim in step.claims:
        if claim.list == party:
            ratio = Ratio(claim.numerator, claim.denominator)
            return Strong(ratio) if step.winner == party else ratio
    return "–"


def _condensed_table(result: QuestionResult, rule: SeatsRule) -> Table:
    rows = tuple(
        (
            step.seat,
            result.name_of(step.winner),
            _claim_cell(step, step.winner),
            display_name(DECISIONS, step.decided_by),
        )
        for step in result.outcome.steps
    )
    columns = (
        Column(Phrase("Seat"), number=True),
        Column(Phrase("Goes to"), width=2),
        Column(Phrase("Average or remainder"), number=True),
        Column(Phrase("Decided by"), width=1),
    )
    if rule.method == "sainte-lague":
        return Table(Phrase("Seats in turn; all averages are in the record"), columns, rows)
    return Table(Phrase("Seats after the quotient; all averages are in the record"), columns, rows)


def _tie_blocks(result: QuestionResult) -> Iterator[Block]:
    tied = [step for step in result.outcome.steps if step.tied]
    if not tied:
        yield prose("No lists were tied for any seat.")
        return
    rows = tuple(
        (
            step.seat,
            _describe_order(result, step.tied),
            result.name_of(step.winner),
            display_name(DECISIONS, step.decided_by),
        )
        for step in tied
    )
    columns = (
        Column(Phrase("Seat")),
        Column(Phrase("Tied lists"), width=2),
        Column(Phrase("Goes to"), width=3),
        Column(Phrase("Decided by"), width=2),
    )
    yield from map(Paragraph, describe_tie_rule(result.question))
    yield Table(Phrase("Ties and how they were broken"), columns, rows)


def lots_blocks(result: QuestionResult, drawing: Drawing) -> Iterator[Block]:
    """Yield the paragraphs that say how lots were drawn to break a tie, and with what result."""
    if drawing.method == "by-hand":
        yield prose(
            "Lots were drawn by hand. Order drawn: {order}. Drawn and witnessed by: {people}. {remark}",
            order=_describe_order(result, drawing.order),
            people=", ".join(drawing.witnesses),
            remark=drawing.remark,
        )
    else:
        yield prose(
            "Lots were drawn from the secrets of several people: each committed to theirs before any was "
            "revealed, and the order follows from all of them. Order drawn: {order}. Read aloud before they "
            "revealed: {digest}",
            order=_describe_order(result, drawing.order),
            digest=Fingerprint(drawing.announced_digests()[-1]),
        )
        yield Items(tuple(Item(who.name) for who in drawing.attempts[-1].participants))


def _describe_order(result: QuestionResult, order: Sequence[str]) -> Phrase:
    return comma_separated([_label(result, party) for party in order])


def _label(result: QuestionResult, party: str) -> Phrase | str:
    if not result.lists:
        return result.name_of(party)
    return Phrase("list {number}", number=str(result.number_of(party)))
