# SPDX-License-Identifier: GPL-3.0-or-later
"""Ready-made drafts with fictitious candidates: list elections and questions.

Before sealing, check the seats and the rules for majorities, ties and incomplete lists against the body's regulations.

Spec: MAN, QST
"""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Final, NamedTuple

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.ballot_options import Candidate, CandidateList, Option, Partner
from evote._core.manifest.civil_service_policy import policy_of_groups
from evote._core.manifest.contests import (
    AnyContest,
    Contest,
    QuestionContest,
    Section,
    with_unique_contest_ids,
)
from evote._core.manifest.draft import Draft
from evote._core.manifest.preference_rules import JudgmentRule, RankingRule
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import AnswerRule, CountsRule, MostVotesRule, SeatsRule, TieRule
from evote._core.manifest.threshold import HALF, Threshold
from evote._core.manifest.timetable import Publication, Timetable
from evote._core.manifest.trustee_threshold_policy import Group, KeyPolicy, Member
from evote._core.params import DEFAULT_PARAMETERS
from evote.errors import verify_type

_DAY: Final = 86400
_TOY_OPENS, _TOY_CLOSES = 1_704_067_200, 4_102_444_800  # 2024 to 2100, since the core reads no clock
_HOUR: Final = 3600
_FIRST_NAMES: Final = (
    "Alice", "Bruno", "Camille", "David", "Élise", "Farid", "Gaëlle", "Hugo", "Inès", "Jules", "Karim", "Léa",
    "Marc", "Nadia", "Olivier", "Pauline", "Quentin", "Rachel", "Sami", "Thérèse", "Ugo", "Valérie", "Yann",
)  # fmt: skip
_LAST_NAMES: Final = (
    "Aubry", "Benoît", "Caron", "Dumas", "Étienne", "Faure", "Gaillard", "Hubert", "Imbert", "Jacquet", "Klein",
    "Lemoine", "Marchand", "Noël", "Olivier", "Perrin", "Quentin", "Renard", "Simon", "Tessier", "Vidal", "Weber",
    "Arnaud", "Blanc", "Chevalier", "Denis", "Fournier", "Girard", "Henry", "Lambert", "Masson", "Nicolas", "Robin",
)  # fmt: skip


class Outline(NamedTuple):
    """The identifying fields and number of seats from which an election template builds a list contest."""

    id: str
    title: str
    body: str
    college: str
    seats: int


def invent_candidates(first_rank: int, count: int) -> tuple[Candidate, ...]:
    """Return `count` fictitious candidates with consecutive age ranks; each name derives from the rank."""
    ranks = range(first_rank, first_rank + count)
    return tuple(
        Candidate.make(
            name=f"{_FIRST_NAMES[rank * 7 % len(_FIRST_NAMES)]} {_LAST_NAMES[rank * 5 % len(_LAST_NAMES)]}",
            age_rank=rank,
        )
        for rank in ranks
    )


def invent_lists(
    names: Iterable[tuple[str, str]], size: int, first_rank: int = 1
) -> tuple[CandidateList, ...]:
    """Build a candidate list of `size` fictitious candidates for each (id, name)."""
    return tuple(
        CandidateList.make(
            id=list_id,
            name=name,
            unions=_equal_parts(name),
            candidates=invent_candidates(first_rank + place * size, size),
        )
        for place, (list_id, name) in enumerate(names)
    )


def _equal_parts(name: str) -> tuple[Partner, ...]:
    """Split a joint list's votes equally among the trade unions in its name, the default if no split is published."""
    unions = name.split(" – ")
    return tuple(Partner.make(name=union, parts=1) for union in unions) if len(unions) > 1 else ()


def list_contest(
    outline: Outline,
    lists: tuple[CandidateList, ...],
    *,
    ties: tuple[TieRule, ...] = ("most-votes", "most-candidates", "oldest-candidate"),
    substitutes: int | None = None,
) -> Contest:
    """Build a list contest with a single section, whose seats go by the highest average."""
    return Contest.make(
        **outline._asdict(),
        lists=lists,
        method="highest-average",
        tie_rule=ties,
        substitutes_per_seat=substitutes,
        incomplete="vacant",
        sections=(Section.make(id="france", name="France entière"),),
        accept_small=None,
    )


_OFFICERS: Final = (
    Member.make(index=1, id="lefevre", name="Anne Lefèvre", role="president"),
    Member.make(index=2, id="garnier", name="Paul Garnier", role="secretary"),
)


def sample_key_policy() -> KeyPolicy:
    """Return a sample key policy: decrypting needs the president or the secretary, and two of four delegates."""
    delegates = (
        Member.make(index=1, id="moreau", name="Philippe Moreau", role="delegate"),
        Member.make(index=2, id="petit", name="Claire Petit", role="delegate"),
        Member.make(index=3, id="roux", name="Samir Roux", role="delegate"),
        Member.make(index=4, id="fontaine", name="Lucie Fontaine", role="delegate"),
    )
    return policy_of_groups(_OFFICERS, delegates)


def small_policy() -> KeyPolicy:
    """Return a sample key policy: three of four trustees can decrypt, and one delegate has a substitute."""
    members = (
        *_OFFICERS,
        Member.make(index=3, id="moreau", name="Philippe Moreau", role="delegate"),
        Member.make(index=3, id="noel", name="Jeanne Noël", role="substitute"),
        Member.make(index=4, id="petit", name="Claire Petit", role="delegate"),
    )
    return KeyPolicy.make(
        groups=(Group.make(id="bureau", name="Bureau de vote", threshold=3, members=members),),
        shape_rules=("president-holds", "secretary-holds", "one-in-a-quorum", "no-technician"),
        accept_disjoint_quorums=False,
    )


def invented_trustees(policy: KeyPolicy) -> list[str]:
    """Return the names in a key policy that come from one of the two sample policies."""
    samples = {
        member.name for sample in (sample_key_policy(), small_policy()) for _, member in sample.members
    }
    return [member.name for _, member in policy.members if member.name in samples]


def daily_publication_times(opens: int, closes: int) -> tuple[int, ...]:
    """Return the times at which ballots are published each day, two hours before the hour at which voting opened.

    For example, 7:00 for a vote that opens at 9:00. No template uses them: a ballot hides only among those that are
    published with it, so each contest should expect 30 voters a day.
    """
    return tuple(time - 2 * _HOUR for time in range(opens + _DAY, closes, _DAY))


def template_draft(
    title: str,
    parameters: str,
    opens: int,
    hours: int,
    contests: tuple[AnyContest, ...],
    policy: KeyPolicy,
    *,
    origin: str = "vote.example.org/cspm-2024",
    event: str = "Élections des praticiens hospitaliers, juin 2024",
) -> Draft:
    """Return a draft of a test election that lasts some hours from `opens`, with a grace period of twenty minutes.

    Its ballots are published at the closing.
    """
    closes = opens + hours * _HOUR
    return Draft.make(
        mode="TEST",
        parameters=parameters,
        origin=origin,
        event=event,
        title=title,
        timetable=Timetable.make(opens=opens, closes=closes, grace_ends=closes + _HOUR // 3),
        publication=Publication.make(times=(), audience="bureau", delay=_HOUR),
        contests=contests,
        policy=policy,
    )


def small_list_election(opens: int) -> Draft:
    """Return an eight-hour election of one contest and two lists, short enough to edit by hand.

    As long as it is a test, three voters give a result. `opens` is in POSIX seconds.
    """
    outline = Outline("comite", "Comité", "Comité", "Collège unique", 3)
    lists = invent_lists((("liste-a", "Liste A"), ("liste-b", "Liste B")), outline.seats)
    contest = list_contest(outline, lists)
    return _one_day_draft(opens, "Élection du comité", contest, title="Comité")


def toy_draft(*contests: AnyContest) -> Draft:
    """Return a test election for experiments, with an insecure 512-bit key that is made at once.

    Any two of the trustees `chair`, `clerk` and `observer` can decrypt. While the mode is TEST, a count is opened
    however few its ballots, even with a key of real size: for real votes, use `real_draft`.
    """
    for contest in contests:
        verify_type("contests", contest, Contest, QuestionContest)
    return Draft.make(
        title="Toy election",
        origin="vote.example.org/toy",
        parameters="toy-512",
        timetable=Timetable.make(opens=_TOY_OPENS, closes=_TOY_CLOSES),
        contests=with_unique_contest_ids(contests),
        policy=KeyPolicy.of({name: name.title() for name in ("chair", "clerk", "observer")}, threshold=2),
    ).with_small_counts(accepted=True)


_GRADES: Final = ("Très bien", "Bien", "Assez bien", "Passable", "Insuffisant")


def _options(*names: str) -> list[Option]:
    """Build a ballot option without candidates for each name, deriving its id from the name."""
    return [Option.make(id="-".join(plain_words(name)), name=name) for name in names]


def _candidate_options(number: int, together: int = 1) -> list[Option]:
    """Build `number` ballot options, each made of `together` fictitious candidates who stand jointly."""
    groups = (invent_candidates(1 + place * together, together) for place in range(number))
    return [
        Option.make(
            id="-".join(plain_words(group[0].name.split()[-1])),
            name=" et ".join(candidate.name for candidate in group),
            candidates=group,
        )
        for group in groups
    ]


def _motion(question_id: str, title: str, **rule: Threshold) -> Question:
    """Build a yes/no question; `rule` may set its majority and quorum."""
    yes_no = _options("Oui", "Non")
    return Question.make(id=question_id, title=title, options=yes_no, result=AnswerRule.make(**rule))


def _question_contest(contest_id: str, title: str, college: str, *questions: Question) -> QuestionContest:
    """Build a contest of questions that leaves `accept_small` to the draft's mode."""
    return QuestionContest.make(
        id=contest_id, title=title, college=college, questions=questions, accept_small=None
    )


def _one_day_draft(opens: int, event: str, *contests: AnyContest, title: str = "") -> Draft:
    """Return a draft of an eight-hour test election with four sample trustees (`small_policy`).

    Its origin, the name of its log, is derived from its first contest.
    """
    names = {"origin": f"vote.example.org/{contests[0].id}", "event": event}
    return template_draft(title or event, DEFAULT_PARAMETERS, opens, 8, contests, small_policy(), **names)


def works_council(opens: int, lists: int = 3, seats: int = 4) -> Draft:
    """Return a draft of a works council election's first round, with strike-outs and a quorum.

    It elects full members and substitutes.
    """
    rule = SeatsRule.make(
        seats=seats,
        method="highest-average",
        tie_rule=("most-votes", "oldest-candidate"),
        incomplete="second",
        quorum=HALF,
        struck="behind",
    )
    unions = _options(*(f"Syndicat {chr(ord('A') + place)}" for place in range(lists)))
    titles = {"titulaires": "Membres titulaires", "suppleants": "Membres suppléants"}
    body = "Comité social et économique"
    contests = []
    for number, (contest_id, title) in enumerate(titles.items()):
        options = [
            union.replace(candidates=invent_candidates(1 + (number * lists + place) * seats, seats))
            for place, union in enumerate(unions)
        ]
        question = Question.make(id="listes", title=title, options=options, strike=True, result=rule)
        contest = _question_contest(contest_id, title, "Collège unique", question)
        contests.append(contest.replace(body=body, substitutes_of="titulaires" if number else None))
    return _one_day_draft(opens, "Élection du comité social et économique", *contests, title="CSE")


def board(opens: int) -> Draft:
    """Return a draft of a board election's first round: up to three of seven names, by absolute majority."""
    title = "Conseil d’administration"
    rule = MostVotesRule.make(seats=3, majority=HALF, tie_rule=["oldest-candidate"])
    question = Question.make(id="membres", title=title, options=_candidate_options(7), most=3, result=rule)
    contest = _question_contest("conseil", title, "Membres", question)
    return _one_day_draft(opens, "Élection du conseil d’administration", contest)


def order(opens: int) -> Draft:
    """Return a draft election to a professional order's council: up to four of seven pairs, by most votes."""
    title = "Conseil départemental"
    rule = MostVotesRule.make(seats=4, tie_rule=["oldest-candidate"])
    pairs = _candidate_options(7, together=2)
    question = Question.make(id="binomes", title=title, options=pairs, most=4, result=rule)
    contest = _question_contest("ordre", title, "Inscrits au tableau", question)
    return _one_day_draft(opens, "Élection du conseil départemental de l’ordre", contest)


def referendum(opens: int) -> Draft:
    """Return a referendum draft with three yes/no questions."""
    contest = _question_contest(
        "referendum",
        "Référendum",
        "Ensemble du personnel",
        _motion("horaires", "Approuvez-vous l’accord sur les horaires de travail\u202f?"),
        _motion("teletravail", "Approuvez-vous l’accord sur le télétravail\u202f?"),
        _motion("mutuelle", "Approuvez-vous le changement de mutuelle\u202f?", quorum=HALF),
    )
    return _one_day_draft(opens, "Consultation du personnel", contest)


def association(opens: int) -> Draft:
    """Return a draft election for an association's general meeting.

    It has two motions, a committee elected by approval voting, and grades for three projects.
    """
    projects = {
        "courts": "Rénover les courts",
        "vestiaires": "Agrandir les vestiaires",
        "ecole": "Ouvrir une école de tennis",
    }
    grades = _options(*_GRADES)
    median = CountsRule.make(grades=True)
    people = _candidate_options(5)
    two_thirds = Threshold(numerator=2, denominator=3)
    committee = MostVotesRule.make(seats=3, tie_rule=["oldest-candidate"])
    contest = _question_contest(
        "assemblee",
        "Assemblée générale",
        "Adhérents",
        _motion("comptes", "Approuvez-vous les comptes de l’exercice\u202f?"),
        _motion("statuts", "Approuvez-vous les nouveaux statuts\u202f?", majority=two_thirds, quorum=HALF),
        Question.make(id="comite", title="Comité directeur", options=people, most=5, result=committee),
        *(Question.make(id=key, title=projects[key], options=grades, result=median) for key in projects),
    )
    return _one_day_draft(opens, "Assemblée générale du club de tennis", contest)


def ranking(opens: int) -> Draft:
    """Return a draft in which voters rank four candidates for one seat, counted by Schulze's method."""
    title = "Présidence"
    question = Question.make(
        id="candidats", title=title, options=_candidate_options(4), result=RankingRule.make()
    )
    return _one_day_draft(
        opens, "Élection à la présidence", _question_contest("presidence", title, "Membres", question)
    )


def judgment(opens: int) -> Draft:
    """Return a draft in which a jury grades four candidates for a prize, counted by majority judgment."""
    title = "Prix du jury"
    rule = JudgmentRule.make(grades=_GRADES)
    question = Question.make(id="candidats", title=title, options=_candidate_options(4), result=rule)
    return _one_day_draft(
        opens, "Attribution du prix du jury", _question_contest("prix", title, "Jury", question)
    )


QUESTION_TEMPLATES: Final[dict[str, Callable[[int], Draft]]] = {
    "works-council": works_council,
    "board": board,
    "referendum": referendum,
    "order": order,
    "association": association,
    "ranking": ranking,
    "judgment": judgment,
}
"""The templates by name; each takes the opening time in POSIX seconds."""
