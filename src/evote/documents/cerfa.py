# SPDX-License-Identifier: GPL-3.0-or-later
"""The figures that the French State's forms for works council elections ask for (Cerfa 15822 and 15823).

The forms exist in French only, and so does this table.

Spec: DOC-9
"""

from __future__ import annotations

from collections.abc import Iterator
from fractions import Fraction

from evote.documents.blocks import Moment
from evote.documents.minutes import cautions
from evote.documents.reading import ContestReading, QuestionReading, Reading
from evote.documents.wording import Wording
from evote.errors import StateError
from evote.languages import own_zone, say_in, zone_in_words
from evote.manifest import Option, SeatsRule
from evote.tables import write_table

_Row = tuple[object, ...]


def cerfa_csv(reading: Reading) -> bytes:
    """Return a block of figures for each vote with strike-outs, as CSV for a spreadsheet in French.

    Raises:
        StateError: No such vote was opened (DOC-9).
    """
    found = [(one, each) for one in reading.contests for each in one.questions if each.question.strike]
    if all(one.outcome.withheld for one, _ in found):
        raise StateError(
            "This election has no opened vote for lists with strike-outs, which the form is for.",
            check="DOC-9",
        )
    rows: list[_Row] = [(reading.election.manifest.event, reading.election.manifest.title)]
    rows += [(say_in("fr", one.stamp), say_in("fr", one.sentence)) for one in cautions(reading)]
    rows.append(("Fuseau horaire", say_in("fr", zone_in_words(own_zone()))))
    for one, each in found:
        rows += [(), ("Scrutin", each.question.title), ("Collège", one.contest.college)]
        rows += [
            ("Ouverture du scrutin", _hour(one.minutes.opened)),
            ("Clôture du scrutin", _hour(one.minutes.closed)),
        ]
        rows += [("Électeurs inscrits (A)", one.minutes.registered), ("Votants (B)", one.minutes.voters)]
        rows += (
            [("Urne non dépouillée : trop peu de bulletins",)]
            if one.outcome.withheld
            else _figures(one, each)
        )
    return write_table(rows, separator=";", mark=True)


def _hour(seconds: int) -> str:
    return Wording("fr", own_zone()).write(Moment(seconds))


def _decimal(value: Fraction) -> str:
    """Write two decimals, cut off as in the State's own example; the seats never depend on this."""
    whole, hundredths = divmod(int(100 * value), 100)
    return f"{whole},{hundredths:02}"


def _figures(contest: ContestReading, one: QuestionReading) -> Iterator[_Row]:
    outcome, rule = one.outcome, one.question.result
    yield "Bulletins blancs ou nuls (C)", outcome.blank
    yield "Suffrages valablement exprimés (D = B − C)", outcome.votes_cast
    if isinstance(rule, SeatsRule) and rule.quorum.numerator:
        yield (
            f"Quorum (A × {rule.quorum.fraction})",
            _decimal(rule.quorum.fraction * contest.minutes.registered),
        )
        yield "Quorum atteint", "oui" if outcome.quorum else "non"
    yield "Listes présentées", len(one.lists)
    yield "Sièges à pourvoir (P)", one.question.seats
    yield "Quotient électoral (G = D / P)", _decimal(Fraction(outcome.votes_cast, one.question.seats))
    yield "Sièges restés vacants", outcome.vacant
    yield ()
    yield (
        "Candidat", "Liste", "Organisation syndicale d'affiliation", "Bulletins valables de la liste",
        "Voix du candidat", "Total des voix (T)", "Nombre de candidats (N)", "Moyenne des voix (V = T / N)",
        "Sièges au quotient (K = V / G)", *(f"Moyenne pour le siège {step.seat}" for step in outcome.steps),
        "Élu", "Élus de la liste",
    )  # fmt: skip
    for index in range(len(one.lists)):
        yield from _list(one, index)


def _list(one: QuestionReading, index: int) -> Iterator[_Row]:
    """Yield a line for each candidate; the figures of the list stand on its first."""
    party, won = one.lists[index]
    votes = [won.votes - struck for struck in one.struck(index)]
    claims = [{claim.list: claim for claim in step.claims}.get(party.id) for step in one.outcome.steps]
    averages = [_decimal(Fraction(claim.numerator, claim.denominator)) if claim else "" for claim in claims]
    before = (party.name, _unions(party), won.votes)
    after = (sum(votes), len(votes), _decimal(Fraction(sum(votes), len(votes))), won.by_quotient, *averages)
    for place, candidate in enumerate(party.candidates):
        elected = "élu(e)" if place in one.elected_places(index) else ""
        if place:
            yield candidate.name, *[""] * len(before), votes[place], *[""] * len(after), elected, ""
        else:
            yield candidate.name, *before, votes[place], *after, elected, won.seats


def _unions(party: Option) -> str:
    parts = sum(one.parts for one in party.unions)
    return (
        ", ".join(f"{one.name} ({_decimal(Fraction(100 * one.parts, parts))} %)" for one in party.unions)
        or party.affiliation
    )
