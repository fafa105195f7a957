# SPDX-License-Identifier: GPL-3.0-or-later
"""The printable sheets from which the Cerfa forms are filled in: one for each college and kind of seat in a round.

The forms exist in French only, and so do the sheets.

Spec: DOC-10
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from fractions import Fraction
from typing import Final

from evote._core.manifest.contests import AnyContest
from evote._core.manifest.regime import council_contests, council_place
from evote._core.manifest.result_rules import SeatsRule
from evote._core.manifest.substitute_contest_pairing import is_titled_substitutes
from evote._core.record.quorum_text import role_name
from evote.errors import StateError
from evote.office.documents.building_blocks import (
    BlankLines,
    Block,
    Cell,
    Chapter,
    Column,
    DateTime,
    Paragraph,
    Printout,
    Section,
    Signatures,
    Strong,
    Table,
    ZoneName,
)
from evote.office.documents.minutes import cautions
from evote.office.documents.paper_minutes import paper_notices
from evote.office.documents.question_text import candidate_label, describe_reservations
from evote.office.documents.record_reader import ContestResult, QuestionResult, RecordContents
from evote.office.documents.too_few_candidates_text import describe_short_lists
from evote.office.documents.works_council_details import (
    COLLEGE_FIELDS,
    EMPLOYER_FIELDS,
    CouncilDetails,
)
from evote.office.documents.works_council_form_figures import affiliation_cell, average_cell, form_decimal
from evote.office.documents.works_council_results_text import (
    audience_title,
    describe_audience,
    describe_mandates,
)
from evote.phrases import Phrase

_BLANK: Final = "…………"
_SEXES: Final = {"F": "F", "M": "H"}
_STEPS_A_TABLE: Final = 4


def _french(text: str) -> Phrase:
    return Phrase("{text}", text=text)


def _facts(title: str, rows: Iterable[tuple[Cell, Cell]]) -> Section:
    columns = (Column("Rubrique", width=1), Column("À reporter", width=1))
    return Section(title, [Table(_french(title), columns, list(rows))])


def _table(
    caption: str, texts: Sequence[str], figures: Iterable[str], rows: Sequence[Sequence[Cell]]
) -> Table:
    columns = (
        *(Column(title, width=2) for title in texts),
        *(Column(title, number=True, width=1) for title in figures),
    )
    return Table(_french(caption), columns, rows)


@dataclass(frozen=True, slots=True)
class CouncilSheets:
    """The sheets of one round. `electors` has the numbers of women and men by contest id, where they are known."""

    reading: RecordContents
    details: CouncilDetails
    electors: Mapping[str, tuple[int, int]]
    is_second_round: bool

    def printout(self) -> Printout:
        """Return the document, or raise `StateError` if this is no works council election (DOC-9)."""
        manifest = self.reading.election.manifest
        contests = [self.reading.contest(contest.id) for contest in council_contests(manifest)]
        if not contests:
            raise StateError(
                "This election has no opened vote for lists with strike-outs, which the form is for.",
                check="DOC-9",
            )
        return Printout(
            title=_french(f"Fiches de report sur les Cerfa, {self._round}"),
            election=self.reading.election,
            cautions=tuple(cautions(self.reading)),
            lead=tuple(self._first_page(contests)),
            chapters=tuple(map(self._sheet, contests)),
        )

    @property
    def _round(self) -> str:
        return "second tour" if self.is_second_round else "premier tour"

    def _form_of(self, contest: AnyContest) -> tuple[str, str]:
        if contest.substitutes_of or is_titled_substitutes(contest):
            return "Membres suppléants", "15823"
        return "Membres titulaires", "15822"

    def _first_page(self, contests: Sequence[ContestResult]) -> Iterator[Block]:
        yield Paragraph(
            "Ces fiches servent à remplir les procès-verbaux officiels, qu’elles ne remplacent pas. Les résultats sont "
            "ceux du dépouillement. Les renseignements sur l’établissement et le sexe des personnes sont déclarés par "
            "l’organisateur. Les rubriques en pointillé sont à compléter, s’il y a lieu."
        )
        yield from paper_notices(self.reading, contests)
        rows: list[Sequence[Cell]] = []
        for counted in contests:
            result = _list_result(counted)
            seats, vacant = result.question.seats, result.outcome.vacant
            rows.append((counted.contest.college, *self._form_of(counted.contest), seats, seats - vacant))
        yield _table(
            "Une fiche par collège et par scrutin", ("Collège", "Scrutin"), ("Cerfa", "Sièges", "Élus"), rows
        )
        if not any(counted.contest.has_candidates for counted in contests):
            yield Paragraph(
                "Aucune candidature n’a été présentée à ce tour. En cas de carence aux deux tours dans tous les "
                "collèges, l’employeur établit le procès-verbal de carence (Cerfa 15248)."
            )
        if audience := list(describe_audience(self.reading.election.manifest, self.reading.outcomes)):
            yield Paragraph(audience_title(), "strong")
            yield from map(Paragraph, audience)

    def _sheet(self, counted: ContestResult) -> Chapter:
        contest, (kind, number) = counted.contest, self._form_of(counted.contest)
        sections = [
            _facts("Établissement et collège", self._identification(contest)),
            _facts(f"Résultats du {self._round}", self._totals(counted)),
        ]
        if contest.has_candidates and not counted.is_withheld:
            sections.append(
                Section("Listes et candidats", tuple(self._lists(contest, _list_result(counted))))
            )
        sections.append(Section("Bureau de vote", tuple(self._bureau())))
        return Chapter(
            _french(f"Cerfa {number}, {self._round}"), f"{kind} – {contest.college}", (), (), sections
        )

    def _identification(self, contest: AnyContest) -> Iterator[tuple[Cell, Cell]]:
        values = dict(self.details.employer)
        if not self.is_second_round:  # a college that has filled its seats does not vote again
            colleges = {each.college for each in council_contests(self.reading.election.manifest)}
            values.setdefault("colleges", str(len(colleges)))
        yield from ((field.label, values.get(name, _BLANK)) for name, field in EMPLOYER_FIELDS.items())
        yield "Dénomination du collège", contest.college
        yield (
            COLLEGE_FIELDS["composition"].label,
            self.details.colleges.get((contest.college, "composition"), _BLANK),
        )

    def _totals(self, counted: ContestResult) -> Iterator[tuple[Cell, Cell]]:
        result, registered = _list_result(counted), counted.minutes.registered
        question, outcome, sexes = result.question, result.outcome, self.electors.get(counted.contest.id)
        yield "Ouverture du scrutin", DateTime(self.reading.opened)
        yield "Clôture du scrutin", DateTime(self.reading.all_closed)
        yield "Fuseau horaire", ZoneName()
        yield "Électeurs inscrits (A)", registered
        yield "dont femmes", sexes[0] if sexes else _BLANK
        yield "dont hommes", sexes[1] if sexes else _BLANK
        yield "Carence de candidatures", "non" if question.options else "oui"
        yield "Listes présentées", len(question.options)
        yield "Sièges à pourvoir (P)", question.seats
        if not question.options:
            return
        yield "Votants (B)", counted.minutes.voters
        if counted.is_withheld:
            yield "Urne non dépouillée", "trop peu de bulletins"
            return
        yield "Bulletins blancs ou nuls (C)", outcome.blank
        yield "Suffrages valablement exprimés (D = B − C)", outcome.votes_cast
        if isinstance(rule := question.result, SeatsRule) and rule.quorum.numerator:
            yield f"Quorum (A × {rule.quorum.fraction})", form_decimal(rule.quorum.fraction * registered)
            yield "Quorum atteint", Strong("oui" if outcome.quorum else "non")
        if outcome.quorum:
            yield "Quotient électoral (G = D / P)", form_decimal(Fraction(outcome.votes_cast, question.seats))

    def _lists(self, contest: AnyContest, result: QuestionResult) -> Iterator[Block]:
        people, lists, elected = list[Sequence[Cell]](), list[Sequence[Cell]](), list[str]()
        for index, (party, won) in enumerate(result.lists):
            votes = [won.votes - struck for struck in result.struck(index)]
            places = result.elected_places(index)
            mean = form_decimal(Fraction(sum(votes), len(votes)))
            affiliation = affiliation_cell(party).replace("%), ", "%)\n") or "–"
            lists.append((party.name, affiliation, won.votes, sum(votes), len(votes), mean))
            for place, person in enumerate(party.candidates):
                sex = _SEXES.get(self.details.sexes.get((contest.id, person.name), ""), _BLANK)
                mark: Cell = Strong("oui") if place in places else "non"
                people.append((candidate_label(person), party.name, sex, votes[place], mark))
                elected += [sex] * (place in places)
        figures = ("Bulletins valables", "Total des voix (T)", "Candidats (N)", "Moyenne (V\u00a0=\u00a0T/N)")
        yield _table(
            "Suffrages de chaque liste",
            ("Liste", "Affiliation, ou répartition des suffrages"),
            figures,
            lists,
        )
        yield _table("Voix de chaque candidat", ("Candidat", "Liste"), ("Sexe", "Voix", "Élu"), people)
        yield from _allocation(result)
        women, men = (_BLANK if _BLANK in elected else elected.count(sex) for sex in _SEXES.values())
        total = [(len(elected), women, men, result.outcome.vacant)]
        yield _table("Bilan du tour", (), ("Élus", "Femmes", "Hommes", "Sièges vacants"), total)
        yield from map(Paragraph, describe_reservations(result.question))
        yield from map(
            Paragraph, describe_mandates(self.reading.election.manifest, self.reading.outcomes, contest.id)
        )

    def _bureau(self) -> Iterator[Block]:
        yield Paragraph("Noms, organisation syndicale le cas échéant, et signatures.", "note")
        members = (member for _, member in self.reading.election.manifest.policy.members)
        places = tuple((member.name, role_name(member.role), "") for member in members)
        yield BlankLines(3) if self.reading.is_server_held else Signatures(places)


def _list_result(counted: ContestResult) -> QuestionResult:
    return counted.questions[council_place(counted.contest)]


def _allocation(result: QuestionResult) -> Iterator[Block]:
    if not result.outcome.quorum:
        yield Paragraph(Phrase("The quorum is not reached: no seats are allocated."))
        return
    seats = [
        (party.name, won.by_quotient, won.won - won.by_quotient, won.seats) for party, won in result.lists
    ]
    yield _table(
        "Attribution des sièges",
        ("Liste",),
        ("Au quotient\n(K\u00a0=\u00a0V/G)", "À la plus forte moyenne", "Élus"),
        seats,
    )
    for start in range(0, len(result.outcome.steps), _STEPS_A_TABLE):
        steps, rows = result.outcome.steps[start : start + _STEPS_A_TABLE], list[Sequence[Cell]]()
        for index, party in enumerate(result.question.options):
            cells = ((average_cell(result, index, step), step.winner == party.id) for step in steps)
            rows.append((party.name, *(Strong(cell) if wins else cell for cell, wins in cells)))
        yield _table(
            "Moyennes pour les sièges restants", ("Liste",), (f"Siège {step.seat}" for step in steps), rows
        )
    yield from map(Paragraph, describe_short_lists(result))
