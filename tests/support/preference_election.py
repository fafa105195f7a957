# SPDX-License-Identifier: GPL-3.0-or-later
"""An election of rankings and judgments: beside another question, and alone with 17 long names."""

from __future__ import annotations

from evote._core.manifest.templates import sample_key_policy, template_draft
from evote.manifest import Draft, JudgmentRule, MostVotesRule, Option, Question, RankingRule
from support.questions import contest, judgment, named, question, ranking

GRADES = (
    "Exceptionnel", "Excellent", "Très bien", "Bien", "Assez bien", "Passable", "Médiocre", "Insuffisant",
    "Très insuffisant", 'À "rejeter" <b>',
)  # fmt: skip
NAMES = [
    *(
        f"{work} {place}"
        for place in ("de Saint-Rémy-en-Bouzemont", "du centre", "de Niederschaeffolsheim", "des Hauts-Prés")
        for work in ("Rénover la médiathèque", "Agrandir l’école", "Fleurir les rues", "Rouvrir la piscine")
    ),
    '"><img src=x> & %(chosen)s',
]
_PROJECTS = [Option.make(id=f"o{number}", name=name) for number, name in enumerate(NAMES, 1)]
CONTESTS = (
    contest(ranking(5, "order"), named("Yes", "No"), judgment(3, "merit"), id="mixed"),
    *(
        contest(Question.make(id="q", title=title, options=_PROJECTS, result=rule), id=id).replace(
            title=title, body="Commune", college="Habitants"
        )
        for id, title, rule in (
            ("ranking", "Classement des projets", RankingRule.make()),
            ("judgment", "Évaluation des projets", JudgmentRule.make(grades=GRADES)),
        )
    ),
)


def draft(opens: int, parameters: str = "toy-512", contests: int = len(CONTESTS)) -> Draft:
    """Return the draft with its first `contests`. A toy key holds a ranking of eight of the names only."""
    mixed, ranked, graded = CONTESTS
    if parameters == "toy-512":
        ranked = ranked.replace(
            questions=[ranked.questions[0].replace(options=[*_PROJECTS[:7], _PROJECTS[-1]])]
        )
    asked = (mixed, ranked, graded)[:contests]
    return template_draft("Budget participatif", parameters, opens, 1, asked, sample_key_policy())


def shuffled_draft(opens: int) -> Draft:
    """Return a draft whose one ballot has people to tick, rank and grade in a random order, and a motion.

    On the board, o2 is "None of the above".
    """
    board = question([1] * 9, "board", most=2, result=MostVotesRule.make(seats=2)).with_none_of_the_above(
        "o2"
    )
    asked = contest(board, ranking(4, "order"), named("Yes", "No"), judgment(3, "merit"), id="mixed")
    return template_draft("Club", "toy-512", opens, 1, [asked], sample_key_policy()).replace(
        shuffled_names=True
    )
