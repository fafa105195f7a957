# SPDX-License-Identifier: GPL-3.0-or-later
"""Sample works council and general meeting results for documents. All people and lists are made up."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache
from itertools import count, pairwise
from typing import NamedTuple

from evote._core.manifest.ballot_encoding_plan import QuestionCount
from evote._core.manifest.ballot_options import Partner
from evote._core.manifest.counting_plan import CountingPlan
from evote._core.manifest.lot_drawing_model import drawn_by_hand
from evote._core.manifest.result_rules import AnswerRule
from evote._core.manifest.roll_commitment import RollCommitment
from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote._core.manifest.threshold import HALF
from evote._core.protocol.minutes_derivation import MinutesContext, derive_minutes
from evote._core.protocol.outcome_derivation import _ties_of, derive_outcome
from evote._core.protocol.paper_count import add_paper
from evote._core.protocol.sum_verification import ClosingPoint, ContestCount
from evote._core.record.paper import PaperAct
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import ContestTurnout, TurnoutCell, UnitMarks
from evote.manifest import (
    Candidate,
    JudgmentRule,
    Manifest,
    MostVotesRule,
    Option,
    Question,
    QuestionContest,
    RankingRule,
    Threshold,
    Unit,
)
from evote.office.documents.record_reader import ContestResult, RecordContents
from support import sample_results

TWO_THIRDS = Threshold(numerator=2, denominator=3)
_gazette = cache(sample_results.reading)


class Held(NamedTuple):
    """A contest and its figures; without `counts`, nothing is opened."""

    contest: QuestionContest
    registered: int
    counts: Sequence[QuestionCount] = ()


def votes(*numbers: int, blank: int = 0, valid: int | None = None) -> QuestionCount:
    return QuestionCount(blank, sum(numbers) if valid is None else valid, numbers)


def no_votes(question: Question, blank: int = 0) -> QuestionCount:
    size = len(question.options)
    table = ((0,) * (len(question.scale) or size),) * size if question.preferential else ()
    return QuestionCount(blank, 0, (0,) * size, table=table)


def option(name: str, *people: str, **fields: object) -> Option:
    candidates = [Candidate.make(name=one, age_rank=rank) for rank, one in enumerate(people, 1)]
    return Option.make(id=_id(name), name=name, candidates=candidates, **fields)


def _id(name: str) -> str:
    return "".join(one for one in name.lower() if one.isascii() and one.isalnum())[:40]


def motion(title: str, *answers: str, **rule: object) -> Question:
    options = [option(one) for one in answers or ("Oui", "Non")]
    return Question.make(id=_id(title), title=title, options=options, result=AnswerRule.make(**rule))


def meeting(registered: int, *asked: tuple[Question, QuestionCount]) -> Held:
    questions, counts = zip(*asked, strict=True)
    contest = QuestionContest.make(
        id="ag", title="Assemblée générale", college="Adhérents", questions=questions
    )
    return Held(contest, registered, counts)


def college(
    kind: str, name: str, registered: int, lists: Mapping[Option, int], seats: int = 2, blank: int = 0
) -> Held:
    """Return the first round for «titulaires» or «suppléants» of a college; `lists` has each list's ballots."""
    title = f"Membres {kind}"
    rule = QUESTION_TEMPLATES["works-council"](0, seats=seats).contests[0].questions[0].result
    ranks = count(1)
    options = [
        one.replace(candidates=[each.replace(age_rank=next(ranks)) for each in one.candidates])
        for one in lists
    ]
    question = Question.make(id="listes", title=title, options=options, strike=True, result=rule)
    contest = QuestionContest.make(
        id=_id(kind + name),
        title=title,
        body="Comité social et économique",
        college=name,
        questions=[question],
    )
    struck = tuple((0,) * len(one.candidates) for one in lists)
    counted = replace(votes(*lists.values(), blank=blank), struck=struck)
    return Held(contest, registered, [counted] if lists else [])


def read(
    *held: Held, version: int = 2, title: str = "Élection", acts: Sequence[PaperAct] = (), **fields: object
) -> RecordContents:
    """Return the reading of an election that is counted as sealed, by the rules of a format version.

    `acts` are its paper counts, and `fields` go into its manifest.
    """
    base, counts = _gazette(), {one.contest.id: one.counts for one in held}
    units = [Unit.make(id=one, contest=one, sections=("all",), merge_into="") for one in counts]
    roll = [
        RollCommitment.of(one.contest.id, Counter({1: one.registered}), b"r" * 32, sealed=True)
        for one in held
    ]
    changes = {"version": version, "event": title, "title": title, "contests": [one.contest for one in held]}
    changes |= {"roll": roll, "counting": CountingPlan.make(minimum=3, units=units)}
    manifest = Manifest.make(**dict(base.election.manifest) | changes | fields)
    seal = base.election.seal.replace(manifest=manifest.digest(), supersedes=(), reason="")
    election = PublicElection(seal, manifest, base.election.keys)
    voters = {name: found[0].blank + found[0].valid if found else 0 for name, found in counts.items()}
    closing = base.closing.replace(
        marks=[
            UnitMarks.make(unit=name, voters=one, weight=one, root=b"m" * 32) for name, one in voters.items()
        ],
        turnout=[
            ContestTurnout.make(
                contest=name,
                cells=[TurnoutCell.make(start=sample_results.OPENS, end=sample_results.LATER, voters=one)],
            )
            for name, one in voters.items()
        ],
    )
    course = MinutesContext(
        base.opening, closing, ClosingPoint(9, b"c" * 32, 0), base.contests[0].minutes.key_holders
    )
    outcomes, contests = {}, []
    for contest, registered, found in held:
        nothing = map(no_votes, contest.questions)
        counted = ContestCount(
            contest, tuple(found or nothing), registered, withheld=not found, ballots=voters[contest.id]
        )
        if acts:
            (counted,) = add_paper([counted], acts[-1])
            course = replace(course, paper=acts, counts=[counted])
        drawings = {
            name: drawn_by_hand(subject, subject.items[::-1], ["Irène Peyronnet"], "Dans un chapeau.")
            for name, subject in _ties_of(election, counted, *[outcomes] * (version > 2)).items()
        }
        outcomes[contest.id] = derive_outcome(election, counted, drawings, *[outcomes] * (version > 2))
        minutes = derive_minutes(election, contest, course, outcomes[contest.id])
        contests.append(ContestResult(contest, minutes, drawings, registered))
    return replace(
        base, election=election, closing=closing, contests=tuple(contests), events=base.events[1:3]
    )


def first_college() -> tuple[Held, Held]:
    """Return a college's two contests, with a joint list; Agnès Curien and Gaël Müller stand in both."""
    split = [Partner.make(name="Alpha", parts=70), Partner.make(name="Bêta", parts=30)]
    joint = {"unions": split, "affiliation": "Confédération Gamma"}
    full = {
        option("Alpha – Bêta", "Agnès Curien", "Benoît Le Guen", "Chloé Bézier", **joint): 55,
        option("Delta", "Gaël Müller", "Irène Peyronnet"): 36,
        option("Epsilon", "Jérôme N’Diaye"): 9,
    }
    substitutes = {
        option("Alpha – Bêta", "Agnès Curien", "Étienne Noël", "Héloïse Ümit", **joint): 58,
        option("Delta", "Gaël Müller"): 40,
    }
    name = "Ouvriers et employés"
    return college("titulaires", name, 140, full, 3, 4), college("suppléants", name, 140, substitutes, 3, 6)


def works_council() -> RecordContents:
    """Return two colleges: double candidates and a joint list; a missed quorum, and a contest without candidates."""
    full, substitutes = first_college()
    paired = substitutes._replace(contest=substitutes.contest.replace(substitutes_of=full.contest.id))
    managers = {option("Delta", "Françoise d’Alembert"): 9, option("Epsilon", "Dorothée Œuvrard"): 2}
    others = college("titulaires", "Cadres", 30, managers, 1, 1), college("suppléants", "Cadres", 30, {}, 1)
    return read(full, paired, *others, version=3, title="Élection du comité social et économique")


def pairs() -> tuple[Question, QuestionCount]:
    """Return a vote for two of three pairs."""
    names = list(zip(sample_results.FIRST, sample_results.LAST, strict=False))
    people = [" ".join(one) for one in names[:6]]
    options = [option(" et ".join(two), *two) for two in zip(people[::2], people[1::2], strict=True)]
    rule = MostVotesRule.make(seats=2)
    question = Question.make(id="binomes", title="Conseil", options=options, most=2, result=rule)
    return question, votes(8, 3, 6, blank=1, valid=10)


def general_meeting() -> RecordContents:
    """Return motions on each base, one with its text, and a vote for pairs; 11 of 12 have voted."""
    three = {"majority": TWO_THIRDS, "abstentions": ["abstention"]}
    answers = ("Pour", "Contre", "Abstention")
    statutes = motion(
        "Approuvez-vous les nouveaux statuts\u202f?", *answers, of="registered", **three
    ).replace(
        details=[
            "L’article 4 est remplacé par le texte joint.",
            "Le siège est transféré au stade municipal.",
        ],
        attachment={"file": "statuts.pdf", "digest": b"statuts." * 4},
    )
    held = meeting(
        12,
        (motion("Approuvez-vous les comptes\u202f?", *answers, quorum=HALF, **three), votes(7, 3, 1)),
        (statutes, votes(7, 3, 1)),
        (
            motion(
                "Faut-il vendre le terrain\u202f?",
                of="voters",
                majority=Threshold(numerator=4, denominator=5),
            ),
            votes(8, 1, blank=2),
        ),
        (
            motion("Faut-il dissoudre la section\u202f?", quorum=Threshold(numerator=1, denominator=1)),
            votes(6, 5),
        ),
        pairs(),
    )
    return read(held, version=3, title="Assemblée générale du club de tennis")


PEOPLE = ("Ada", "Ben", "Cy", "Dan")


def tabled(
    rule: RankingRule | JudgmentRule,
    table: str | Sequence[Sequence[int]],
    names: Sequence[str] = PEOPLE,
    title: str = "Présidence",
    *,
    people: bool = True,
) -> tuple[Question, QuestionCount]:
    """Return a ranking or judgment with a table such as "0 2 / 1 0", and three blank votes."""
    written = [row.split() for row in table.split("/")] if isinstance(table, str) else table
    rows = tuple(tuple(map(int, row)) for row in written)
    options = [
        Option.make(id=f"o{age}", name=name, candidates=[Candidate.make(name=name, age_rank=age)] * people)
        for age, name in enumerate(names[: len(rows)], 1)
    ]
    question = Question.make(id=_id(title), title=title, options=options, result=rule)
    both_ways = (won + rows[j][i] for i, row in enumerate(rows) for j, won in enumerate(row))
    valid = sum(rows[0]) if question.scale else max(both_ways)
    return question, QuestionCount(3, valid, tuple(map(sum, rows)), table=rows)


def one_contest_each(*asked: tuple[Question, QuestionCount]) -> RecordContents:
    held = (
        Held(
            QuestionContest.make(
                id=question.id, title=question.title, college="Membres", questions=[question]
            ),
            counted.valid + 20,
            [counted],
        )
        for question, counted in asked
    )
    return read(*held, version=3)


def preferences() -> RecordContents:
    """Return a cycle, a Borda count of proposals, and a judgment with equal majority grades."""
    people = ("Agnès Curien", "Benoît Le Guen", "Chloé Bézier", "Gaël Müller")
    grades = JudgmentRule.make(grades=["Très bien", "Bien", "Assez bien", "Passable", "Insuffisant"])
    towns = ("Lyon", "Nantes <centre>", "Lille")
    return one_contest_each(
        tabled(RankingRule.make(), "0 52 28 61 / 38 0 48 70 / 62 42 0 55 / 25 18 31 0", people),
        tabled(
            RankingRule.make(method="borda"), "0 30 30 / 20 0 50 / 20 0 0", towns, "Congrès", people=False
        ),
        tabled(grades, "9 14 8 6 3 / 14 11 9 0 6 / 3 5 12 11 9 / 1 9 17 8 5", people, "Prix du jury"),
    )


def largest_preferences() -> RecordContents:
    """Return a ranking and a judgment of 17 proposals with long names, ten grades and 20,000 votes."""
    source = random.Random(1)
    names = [f"Réaménagement de la place et des abords de la médiathèque, variante {n}" for n in range(1, 18)]
    wins = [[source.randrange(4000, 10000) * (i != j) for j in range(17)] for i in range(17)]
    cuts = [[0, *sorted(source.sample(range(20000), 9)), 20000] for _ in names]
    profiles = [[end - start for start, end in pairwise(row)] for row in cuts]
    grades = [
        "Tout à fait exceptionnel",
        "Excellent",
        "Très bien",
        "Bien",
        "Assez bien",
        "Passable",
        "Médiocre",
    ]
    rule = JudgmentRule.make(grades=[*grades, "Insuffisant", "Très insuffisant", "À rejeter"], seats=3)
    return one_contest_each(
        tabled(RankingRule.make(seats=3), wins, names, "Travaux", people=False),
        tabled(rule, profiles, names, "Budget participatif", people=False),
    )
