# SPDX-License-Identifier: GPL-3.0-or-later
"""Drafts of the French hospital doctors' election of June 2024: a template, its replay, and the demonstration."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from typing import Final, NamedTuple

from evote._core.manifest.candidate_checks import placeholder_option, with_options
from evote._core.manifest.contests import Contest
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.result_rules import TieRule
from evote._core.manifest.templates import (
    Outline,
    invent_lists,
    list_contest,
    sample_key_policy,
    template_draft,
)
from evote._core.params import DEFAULT_PARAMETERS

_LISTS_OF_2024: Final = (
    ("aph-amuf-cfdt", "APH – Amuf – Syncass-CFDT"),
    ("cmh-inph-snam", "CMH – INPH – SNAM-HP"),
    ("jeunes-medecins", "Jeunes Médecins"),
    ("snmh-fo", "SNMH-FO"),
    ("ufmict-cgt", "UFMICT-CGT"),
)
_INVENTED_LISTS: Final = (
    ("tilleul-erable", "Tilleul – Érable"),
    ("cedre-saule", "Cèdre – Saule"),
    ("olivier", "Olivier"),
    ("platane", "Platane"),
    ("acacia", "Acacia"),
    ("bouleau", "Bouleau"),
    ("charme", "Charme"),
    ("orme", "Orme"),
    ("noyer", "Noyer"),
    ("peuplier", "Peuplier"),
)
_DISCIPLINES: Final = (
    ("medecine", "Médecine"),
    ("psychiatrie", "Psychiatrie"),
    ("chirurgie", "Chirurgie et odontologie"),
    ("radiologie", "Radiologie"),
    ("biologie", "Biologie"),
    ("anesthesie", "Anesthésie-réanimation"),
    ("pharmacie", "Pharmacie"),
)
_CSPM_COLLEGES: Final = (
    "Personnels enseignants et hospitaliers",
    "Praticiens hospitaliers",
    "Praticiens contractuels",
)
_CSN_COLLEGES: Final = (("hu", "Hospitalo-universitaires"), ("ph", "Praticiens hospitaliers"))
_CSPM: Final = "Conseil supérieur des personnels médicaux (CSPM)"
_CSN: Final = "Commission statutaire nationale (CSN)"
_CD: Final = "Conseil de discipline (CD)"
HOSPITAL_BODIES: Final = (_CSPM, _CSN, _CD)
_TEACHING_STAFF: Final = (
    "1", "HU", "PU-PH", "MCU-PH", "Hospitalo-universitaires", "Personnels hospitalo-universitaires",
    "Enseignants et hospitaliers", "Enseignants et hospitaliers titulaires", "Personnels enseignants et hospitaliers",
)  # fmt: skip
HOSPITAL_TERMS: Final = {
    _CSPM: (
        "Conseil supérieur",
        "Conseil supérieur des personnels médicaux, odontologistes et pharmaceutiques",
        "Conseil supérieur des personnels médicaux des établissements publics de santé",
    ),
    _CSN: ("Commission statutaire",),
    _CD: ("Discipline",),
    "Personnels enseignants et hospitaliers": _TEACHING_STAFF,
    "Hospitalo-universitaires": _TEACHING_STAFF,
    "Praticiens hospitaliers": ("2", "PH", "PH titulaires", "Praticiens hospitaliers titulaires"),
    "Praticiens contractuels": ("3", "Contractuels", "Personnels contractuels", "Praticiens sous contrat"),
    "Médecine": ("Médecine et spécialités médicales",),
    "Chirurgie et odontologie": ("Chirurgie", "Odontologie", "Chirurgie et spécialités chirurgicales"),
    "Radiologie": ("Imagerie médicale",),
    "Biologie": ("Biologie médicale",),
    "Anesthésie-réanimation": ("Anesthésie",),
}
"""Other ways in which tables write a body, a college or a section of this election."""


class SeatRules(NamedTuple):
    """The rules of a vote for lists that differ from body to body. `substitutes` are those for each seat."""

    seats: int
    substitutes: int
    ties: tuple[TieRule, ...]

    @property
    def names(self) -> int:
        """The length of a complete list."""
        return self.seats * (1 + self.substitutes)


class KnownBody(NamedTuple):
    """A body's rules, and the article of the code de la santé publique for each that was found there."""

    rules: SeatRules
    articles: Mapping[str, str]


# A rule without an article is shown as unconfirmed. docs/hospital.md says where those come from.
HOSPITAL_RULES: Final = {
    _CSPM: KnownBody(SeatRules(5, 2, ("most-votes", "lot")), {}),
    _CSN: KnownBody(SeatRules(6, 1, ("most-votes", "lot")), {"seats": "R6156-43", "names": "R6156-48"}),
    _CD: KnownBody(
        SeatRules(6, 1, ("most-votes", "lot")),
        {"seats": "R6152-318", "substitutes": "R6152-322-8", "ties": "R6152-322-8"},
    ),
}


def known_body(body: str) -> KnownBody | None:
    """Return the rules for a contest's `body`, which may end with its section; None unless it is the doctors'."""
    return HOSPITAL_RULES.get(body.partition(" – ")[0])


def has_known_body(election: Election) -> bool:
    """Tell whether an election has a contest of one of the doctors' bodies."""
    return any(known_body(contest.body) for contest in election.contests)


def _outlines_of_2024() -> Iterator[Outline]:
    """Yield outlines of the contests of the June 2024 election, for its three bodies (CSPM, CSN and CD).

    The CSPM is elected by college, and the CSN by college and discipline.
    """
    seats = {body: known.rules.seats for body, known in HOSPITAL_RULES.items()}
    for number, college in enumerate(_CSPM_COLLEGES, 1):
        yield Outline(f"cspm-{number}", f"CSPM, collège {number}", _CSPM, college, seats[_CSPM])
    for college_id, college in _CSN_COLLEGES:
        for discipline, name in _DISCIPLINES:
            yield Outline(
                f"csn-{college_id}-{discipline}", f"CSN, {name}", f"{_CSN} – {name}", college, seats[_CSN]
            )
    for discipline, name in _DISCIPLINES:
        yield Outline(f"cd-{discipline}", f"CD, {name}", f"{_CD} – {name}", _CSN_COLLEGES[1][1], seats[_CD])


def cspm_2024(opens: int) -> Draft:
    """Return a draft election modelled on that of June 2024 to three bodies, the CSPM, the CSN and the CD.

    It has three CSPM colleges of five seats, CSN contests by discipline and college, and the CD.

    It runs from `opens` (POSIX seconds) until the eighth day, closing at 17:00 if it opens at 9:00.
    """
    return _draft_of_2024(DEFAULT_PARAMETERS, opens, 7 * 24 + 8).with_small_counts(accepted=False)


def hospital_draft(opens: int) -> Draft:
    """Return the draft of `cspm_2024` without its invented lists: no contest can be sealed until it has candidates."""
    draft = cspm_2024(opens)
    waiting = (placeholder_option("À compléter"),)
    return draft.replace(
        contests=[
            contest.with_question(with_options(contest.questions[0], waiting)) for contest in draft.contests
        ]
    )


def replay_2024(opens: int, parameters: str) -> Draft:
    """Return a draft of the June 2024 election for replaying it as a test.

    Unlike `cspm_2024`, it lasts a day and decrypts every count, however small.
    """
    return _draft_of_2024(parameters, opens, 24)


def _draft_of_2024(parameters: str, opens: int, hours: int) -> Draft:
    """Return a draft election with all the contests of the June 2024 election, and the same five lists in each."""
    contests: list[Contest] = []
    for body, (rules, _) in HOSPITAL_RULES.items():
        lists = invent_lists(_LISTS_OF_2024, rules.names)
        contests += (
            list_contest(outline, lists, ties=rules.ties, substitutes=rules.substitutes)
            for outline in _outlines_of_2024()
            if outline.body.startswith(body)
        )
    return template_draft("CSPM, CSN et CD", parameters, opens, hours, tuple(contests), sample_key_policy())


def demonstration_draft(opens: int, parameters: str, lists: int) -> Draft:
    """Return a draft of a one-hour election with five list contests; its first lists are named as in 2024.

    They are three CSPM colleges, one CSN contest and one CD contest. They elect no substitutes, and draw no lots.

    Args:
        opens: When the vote opens, POSIX seconds.
        lists: Lists in the CSPM contests, 3 to 10; the others have 3 and 5.
    """
    names = [*_LISTS_OF_2024, *((f"liste-{place}", f"Liste {place}") for place in range(6, lists + 1))]
    return _demonstration(opens, parameters, lists, names)


def invented_demonstration_draft(opens: int, parameters: str, lists: int) -> Draft:
    """Return `demonstration_draft` with invented lists, so that no real union is given made-up votes."""
    return _demonstration(opens, parameters, lists, _INVENTED_LISTS)


def demonstration_with_hospital_rules(opens: int, parameters: str, lists: int) -> Draft:
    """Return `invented_demonstration_draft` with the substitutes and the tie rules of `HOSPITAL_RULES`."""
    contests = []
    first_rank = 1
    for outline, count in _demonstration_outlines(lists):
        rules = HOSPITAL_RULES[outline.body].rules
        invented = invent_lists(_INVENTED_LISTS[:count], rules.names, first_rank)
        contests.append(list_contest(outline, invented, ties=rules.ties, substitutes=rules.substitutes))
        first_rank += count * rules.names  # so that nobody stands in two contests
    return template_draft("Démonstration", parameters, opens, 1, tuple(contests), sample_key_policy())


def _demonstration_outlines(lists: int) -> list[tuple[Outline, int]]:
    """Return the demonstration's contests, each with its number of lists."""
    plan = [(outline, lists) for outline in _outlines_of_2024() if outline.id.startswith("cspm")]
    plan.append((Outline("csn", "CSN, Médecine", _CSN, "Collège unique", 6), 3))
    plan.append((Outline("cd", "CD, Médecine", _CD, _CSN_COLLEGES[1][1], 6), 5))
    return plan


def _demonstration(opens: int, parameters: str, lists: int, names: Sequence[tuple[str, str]]) -> Draft:
    contests = tuple(
        # No contest has 100 candidates, so nobody stands in two.
        list_contest(outline, invent_lists(names[:count], outline.seats, 1 + 100 * place))
        for place, (outline, count) in enumerate(_demonstration_outlines(lists))
    )
    return template_draft("Démonstration", parameters, opens, 1, contests, sample_key_policy())
