# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures that the French State's forms for works council elections ask for (Cerfa 15822 and 15823).

The forms exist in French only, and so does this table.

Spec: DOC-9
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from fractions import Fraction

from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.ballot_options import Option
from evote._core.manifest.regime import elects_council, regime_of
from evote._core.manifest.result_rules import SeatsRule
from evote._core.record.tally import SeatStep
from evote._core.seats.elected_candidates import passed_over_places
from evote._core.seats.list_election import with_seats_due
from evote._core.seats.trade_union_vote_shares import union_audience
from evote.errors import StateError
from evote.languages import display_zone, translate, zone_in_words
from evote.office.documents.building_blocks import DateTime
from evote.office.documents.formatting import LocaleFormatter, rounded_percent
from evote.office.documents.minutes import cautions
from evote.office.documents.outcome_text import quorum_needed
from evote.office.documents.paper_results_text import describe_paper_basis, describe_paper_remarks
from evote.office.documents.question_text import describe_second_round
from evote.office.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.office.documents.too_few_candidates_text import describe_short_lists, has_no_candidate_left
from evote.office.documents.works_council_details import is_free_list
from evote.office.documents.works_council_results_text import (
    audience_title,
    describe_audience_basis,
    describe_mandates,
    full_members_of,
)
from evote.phrases import Phrase

_Row = tuple[object, ...]


def cerfa_csv(reading: RecordContents) -> bytes:
    """Return the figures for the French works council election forms (Cerfa), as CSV for a French spreadsheet.

    There is one block for each vote in which candidates' names can be struck out.

    Raises:
        StateError: No such vote was opened (DOC-9).
    """
    manifest = reading.election.manifest
    has_form = regime_of(manifest).has_council_forms
    found = [
        (counted, result)
        for counted in reading.contests
        for result in counted.questions
        if elects_council(manifest, result.question) or (has_form and not counted.contest.has_candidates)
    ]
    if all(counted.is_withheld for counted, _ in found):
        raise StateError(
            "This election has no opened vote for lists with strike-outs, which the form is for.",
            check="DOC-9",
        )
    rows: list[_Row] = [(reading.election.manifest.event, reading.election.manifest.title)]
    rows += [
        (translate("fr", caution.stamp), translate("fr", caution.sentence)) for caution in cautions(reading)
    ]
    rows += _french_rows(describe_second_round(manifest))
    rows += _french_rows(describe_paper_basis(manifest))
    rows.append(("Fuseau horaire", translate("fr", zone_in_words(display_zone()))))
    for counted, each in found:
        rows += [(), ("Scrutin", each.question.title), ("Collège", counted.contest.college)]
        rows += [
            ("Ouverture du scrutin", _format_time(reading.opened)),
            ("Clôture du scrutin", _format_time(reading.all_closed)),
        ]
        rows.append(("Électeurs inscrits (A)", counted.minutes.registered))
        rows += (
            _figure_rows(counted, each, full_members_of(counted.contest, reading.outcomes))
            if counted.contest.has_candidates
            else _rows_without_candidates(each)
        )
        rows += _french_rows(describe_mandates(manifest, reading.outcomes, counted.contest.id))
        rows += _french_rows(describe_paper_remarks(manifest, [counted]))
    rows += _audience_rows(reading)
    return write_table(rows, separator=";", mark=True)


def _french_rows(sentences: Iterable[Phrase]) -> list[_Row]:
    """Translate each sentence into French, and return it as a CSV row of one cell."""
    return [(translate("fr", sentence),) for sentence in sentences]


def _rows_without_candidates(result: QuestionResult) -> Iterator[_Row]:
    yield "Carence", "oui"
    yield "Listes présentées", 0
    yield "Sièges à pourvoir (P)", result.question.seats
    yield "Sièges restés vacants", result.outcome.vacant


def _audience_rows(reading: RecordContents) -> Iterator[_Row]:
    manifest = reading.election.manifest
    audience = union_audience(manifest, reading.outcomes)
    if audience is None:
        return
    yield ()
    yield from _french_rows([audience_title(), describe_audience_basis(manifest, audience)])
    if audience.valid:
        yield (
            "Organisation syndicale", "Suffrages", "Audience (%)", "Au moins 10 %", "Poids (%)",
            "Plus de 30 %", "Plus de 50 %",
        )  # fmt: skip
    for union in audience.unions if audience.valid else ():
        share, weight = (
            f"{rounded_percent(part):f}".replace(".", ",") for part in (union.share, union.weight)
        )
        ten, *others = (
            "oui" if is_so else "non" for is_so in (union.reaches_10, union.exceeds_30, union.exceeds_50)
        )
        yield union.union, form_decimal(union.votes), share, ten, weight if union.reaches_10 else "", *others


def _format_time(seconds: int) -> str:
    return LocaleFormatter("fr", display_zone()).write(DateTime(seconds))


def form_decimal(value: Fraction) -> str:
    """Format a fraction with a comma and two decimals, truncated as in the official example of the Cerfa form.

    The allocation of seats never depends on this.
    """
    whole, hundredths = divmod(int(100 * value), 100)
    return f"{whole},{hundredths:02}"


def _figure_rows(
    contest: ContestResult, result: QuestionResult, full_members: Collection[str]
) -> Iterator[_Row]:
    outcome, rule = result.outcome, result.question.result
    yield "Votants (B)", contest.minutes.voters
    if contest.is_withheld:
        yield ("Urne non dépouillée : trop peu de bulletins",)
        return
    yield "Bulletins blancs ou nuls (C)", outcome.blank
    yield "Suffrages valablement exprimés (D = B − C)", outcome.votes_cast
    if isinstance(rule, SeatsRule) and rule.quorum.numerator:
        yield (
            f"Quorum (A × {rule.quorum.fraction})",
            form_decimal(rule.quorum.fraction * contest.minutes.registered),
        )
        yield "Suffrages requis pour le quorum", quorum_needed(result.question, result.registered)
        yield "Quorum atteint", "oui" if outcome.quorum else "non"
    yield "Listes présentées", len(result.lists)
    yield "Sièges à pourvoir (P)", result.question.seats
    yield "Quotient électoral (G = D / P)", form_decimal(Fraction(outcome.votes_cast, result.question.seats))
    yield "Sièges restés vacants", outcome.vacant
    yield ()
    yield (
        "Candidat", "Liste", "Organisation syndicale d'affiliation", "Bulletins valables de la liste",
        "Voix du candidat", "Total des voix (T)", "Nombre de candidats (N)", "Moyenne des voix (V = T / N)",
        "Sièges au quotient (K = V / G)", *(f"Moyenne pour le siège {step.seat}" for step in outcome.steps),
        "Élu", "Élus de la liste",
    )  # fmt: skip
    for index in range(len(result.lists)):
        yield from _candidate_rows(result, index, full_members)
    if not outcome.quorum:
        yield (translate("fr", Phrase("The quorum is not reached: no seats are allocated.")),)
    yield from _french_rows(describe_short_lists(result))


def average_cell(result: QuestionResult, index: int, step: SeatStep) -> str:
    """Return a list's average for one of the seats that the quotient left, or why it has none."""
    for claim in step.claims:
        if claim.list == result.question.ids[index]:
            return form_decimal(Fraction(claim.numerator, claim.denominator))
    exhausted = has_no_candidate_left(result, index, step.seat)
    return translate("fr", Phrase("no candidate left")) if exhausted else ""


def _candidate_rows(result: QuestionResult, index: int, full_members: Collection[str]) -> Iterator[_Row]:
    """Yield a Cerfa form row for each candidate of a list; the first row also has the figures of the whole list."""
    party, won = result.lists[index]
    votes = [won.votes - struck for struck in result.struck(index)]
    averages = [average_cell(result, index, step) for step in result.outcome.steps]
    by_quotient = won.by_quotient if result.outcome.quorum else ""
    before = (party.name, affiliation_cell(party), won.votes)
    after = (sum(votes), len(votes), form_decimal(Fraction(sum(votes), len(votes))), by_quotient, *averages)
    due = with_seats_due(result.question, result.outcome, result.ineligible)
    passed_over = passed_over_places(result.question, due, index, full_members)
    marks = dict.fromkeys(passed_over, "non (élu(e) titulaire)")
    marks |= dict.fromkeys(result.elected_places(index), "élu(e)")
    for place, candidate in enumerate(party.candidates):
        elected = marks.get(place, "")
        if place:
            yield candidate.name, *[""] * len(before), votes[place], *[""] * len(after), elected, ""
        else:
            yield candidate.name, *before, votes[place], *after, elected, won.seats


def affiliation_cell(party: Option) -> str:
    """Return a list's union, or a joint list's unions and shares; "" for a list that says that it has none."""
    # A list that declares no affiliation has its own name there, which is mostly a union's.
    if not party.unions:
        return "" if is_free_list(party) else party.affiliation
    parts = sum(union.parts for union in party.unions)
    return ", ".join(
        f"{union.name} ({form_decimal(Fraction(100 * union.parts, parts))} %)" for union in party.unions
    )
