# SPDX-License-Identifier: GPL-3.0-or-later
"""Draft templates for ballots of questions, with made-up names. Check their rules against the body's own.

Spec: QST
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Final

from evote.encoding.text import plain_words
from evote.manifest.contests import QuestionContest
from evote.manifest.lists import Option
from evote.manifest.model import Draft
from evote.manifest.questions import (
    HALF,
    AnswerRule,
    CountsRule,
    MostVotesRule,
    Question,
    SeatsRule,
    Threshold,
)
from evote.manifest.templates import made_up, small_policy, template_draft
from evote.params import DEFAULT_PARAMETERS

_GRADES: Final = ("Très bien", "Bien", "Assez bien", "Passable", "Insuffisant")


def _named(*names: str) -> list[Option]:
    return [Option.make(id="-".join(plain_words(name)), name=name) for name in names]


def _people(number: int, together: int = 1) -> list[Option]:
    """Make up candidates who stand alone, or in pairs."""
    groups = (made_up(1 + place * together, together) for place in range(number))
    return [
        Option.make(
            id="-".join(plain_words(group[0].name.split()[-1])),
            name=" et ".join(one.name for one in group),
            candidates=group,
        )
        for group in groups
    ]


def _motion(question_id: str, title: str, **rule: Threshold) -> Question:
    return Question.make(
        id=question_id, title=title, options=_named("Oui", "Non"), result=AnswerRule.make(**rule)
    )


def _contest(contest_id: str, title: str, college: str, *questions: Question) -> QuestionContest:
    return QuestionContest.make(
        id=contest_id, title=title, college=college, questions=questions, accept_small=True
    )


def _election(opens: int, event: str, contests: Sequence[QuestionContest], title: str = "") -> Draft:
    origin = f"vote.example.org/{contests[0].id}"
    return template_draft(
        title or event,
        DEFAULT_PARAMETERS,
        opens,
        8,
        tuple(contests),
        small_policy(),
        origin=origin,
        event=event,
    )


def works_council(opens: int, lists: int = 3, seats: int = 4) -> Draft:
    """Return a first round for full members and substitutes: lists with strike-outs, and a quorum of one half."""
    rule = SeatsRule.make(
        seats=seats,
        method="highest-average",
        tie_rule=("most-votes", "oldest-candidate"),
        incomplete="second",
        quorum=HALF,
        struck="behind",
    )
    contests = []
    for number, (contest_id, title) in enumerate(
        (("titulaires", "Membres titulaires"), ("suppleants", "Membres suppléants"))
    ):
        options = [
            one.replace(candidates=made_up(1 + (number * lists + place) * seats, seats))
            for place, one in enumerate(_named(*(f"Syndicat {chr(ord('A') + at)}" for at in range(lists))))
        ]
        question = Question.make(id="listes", title=title, options=options, strike=True, result=rule)
        contests.append(
            _contest(contest_id, title, "Collège unique", question).replace(
                body="Comité social et économique", substitutes_of="titulaires" if number else None
            )
        )
    return _election(opens, "Élection du comité social et économique", contests, "CSE")


def board(opens: int) -> Draft:
    """Return a first round in which voters tick up to three of seven names, who need an absolute majority."""
    title, rule = (
        "Conseil d’administration",
        MostVotesRule.make(seats=3, majority=HALF, tie_rule=["oldest-candidate"]),
    )
    question = Question.make(id="membres", title=title, options=_people(7), most=3, result=rule)
    return _election(
        opens, "Élection du conseil d’administration", [_contest("conseil", title, "Membres", question)]
    )


def order(opens: int) -> Draft:
    """Return an election to a professional order's council: up to four of seven pairs, by most votes."""
    title, rule = "Conseil départemental", MostVotesRule.make(seats=4, tie_rule=["oldest-candidate"])
    question = Question.make(id="binomes", title=title, options=_people(7, together=2), most=4, result=rule)
    contest = _contest("ordre", title, "Inscrits au tableau", question)
    return _election(opens, "Élection du conseil départemental de l’ordre", [contest])


def referendum(opens: int) -> Draft:
    """Return three questions to answer with yes, no or blank."""
    contest = _contest(
        "referendum",
        "Référendum",
        "Ensemble du personnel",
        _motion("horaires", "Approuvez-vous l’accord sur les horaires de travail\u202f?"),
        _motion("teletravail", "Approuvez-vous l’accord sur le télétravail\u202f?"),
        _motion("mutuelle", "Approuvez-vous le changement de mutuelle\u202f?", quorum=HALF),
    )
    return _election(opens, "Consultation du personnel", [contest])


def association(opens: int) -> Draft:
    """Return a general meeting: two motions, a committee elected by approval, and grades for three projects."""
    projects = (
        ("courts", "Rénover les courts"),
        ("vestiaires", "Agrandir les vestiaires"),
        ("ecole", "Ouvrir une école de tennis"),
    )
    committee = MostVotesRule.make(seats=3, tie_rule=["oldest-candidate"])
    contest = _contest(
        "assemblee",
        "Assemblée générale",
        "Adhérents",
        _motion("comptes", "Approuvez-vous les comptes de l’exercice\u202f?"),
        _motion(
            "statuts",
            "Approuvez-vous les nouveaux statuts\u202f?",
            majority=Threshold(numerator=2, denominator=3),
            quorum=HALF,
        ),
        Question.make(id="comite", title="Comité directeur", options=_people(5), most=5, result=committee),
        *(
            Question.make(
                id=project, title=title, options=_named(*_GRADES), result=CountsRule.make(grades=True)
            )
            for project, title in projects
        ),
    )
    return _election(opens, "Assemblée générale du club de tennis", [contest])


KINDS: Final[dict[str, Callable[[int], Draft]]] = {
    "works-council": works_council,
    "board": board,
    "referendum": referendum,
    "order": order,
    "association": association,
}
"""The templates by name; each takes the opening time in POSIX seconds."""
