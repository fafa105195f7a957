# SPDX-License-Identifier: GPL-3.0-or-later
"""What an option's name means: yes, no, abstention, a blank vote or "None of the above".

The names are written in lower case and without accents.

Spec: SEA-20, MAN-16, MAN-18
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.ballot_options import Option

_FOR: Final = frozenset({
    "oui", "pour", "favorable", "avis favorable", "j approuve", "approuve", "j accepte", "accepte", "j adopte",
    "adopte", "d accord", "je suis pour", "je vote pour", "yes", "for", "in favour", "in favor", "approve",
    "i approve", "accept", "i accept", "agree", "i agree", "aye",
})  # fmt: skip
_AGAINST: Final = frozenset({
    "non", "contre", "defavorable", "avis defavorable", "je rejette", "rejete", "je refuse", "refuse",
    "je desapprouve", "je n approuve pas", "je n accepte pas", "pas d accord", "je suis contre", "je vote contre",
    "no", "against", "reject", "i reject", "i refuse", "disapprove", "i disapprove", "i do not approve", "disagree",
    "i disagree", "oppose", "opposed", "nay",
})  # fmt: skip
_ABSTAINING: Final = frozenset({
    "abstention", "abstentions", "je m abstiens", "ne se prononce pas", "sans opinion", "vote blanc",
    "ne prend pas part au vote", "nppv", "abstain", "i abstain", "no opinion", "blank vote",
})  # fmt: skip


class AnswerNames(NamedTuple):
    """The names of each answer to a motion."""

    yes: frozenset[str]
    no: frozenset[str]
    abstaining: frozenset[str]


FROZEN: Final = AnswerNames(_FOR, _AGAINST, _ABSTAINING)
"""How a sealed motion without `adopting` is read. Never change these: stored records would state other results."""

PROPOSED: Final = AnswerNames(
    _FOR | {
        "ja", "dafur", "fur", "zustimmung", "ich stimme zu", "einverstanden",
        "si", "a favor", "de acuerdo", "apruebo",
        "favorevole", "a favore", "approvo", "d accordo",
        "voor", "akkoord", "eens",
        "sim", "aprovo", "concordo",
    },
    _AGAINST | {
        "nein", "dagegen", "gegen", "ablehnung", "ich lehne ab", "ich stimme nicht zu", "nicht einverstanden",
        "en contra", "en desacuerdo", "rechazo", "no apruebo",
        "contrario", "contro", "non approvo", "non d accordo",
        "nee", "neen", "tegen", "niet akkoord", "oneens",
        "nao", "contra", "rejeito", "nao aprovo", "discordo",
    },
    _ABSTAINING | {
        "bulletin blanc", "bulletin nul", "vote nul", "je vote blanc", "je ne me prononce pas", "sans avis",
        "je ne prends pas part au vote", "s abstient", "blank ballot", "abstaining", "abstains",
        "blanc ou nul", "blanc nul", "abstention vote blanc", "abstain from voting",
        "keine meinung", "leerer stimmzettel",
        "enthaltung", "enthaltungen", "stimmenthaltung", "enthalten", "ich enthalte mich",
        "abstencion", "me abstengo", "en blanco", "voto en blanco",
        "astensione", "astenuto", "mi astengo", "scheda bianca",
        "onthouding", "onthouden", "ik onthoud mij", "ik onthoud me", "geen mening", "blanco stem",
        "abstencao", "abstenho me", "em branco", "voto em branco",
    },
)  # fmt: skip
"""What is proposed for a new motion, in the voters' seven languages. The meaning is then sealed, so these may grow."""

_CHOICE: Final = (
    "(candidat(e|ure)?|nom(inee)?|choix|choice|option|propos(ition|al)|projec?t|liste?|binome|pair)s?"
)
# A negative pronoun alone, or pointing at the other options. «Aucune augmentation» is a proposal like any other, and
# «Paul Personne» a name.
_NONE_OF_THE_ABOVE: Final = re.compile(
    rf"(aucun( ?e)?|none|neither)( (de ces|de ceux|de celles|des|d entre|d eux|d elles|parmi|of|{_CHOICE})( .*)?)?"
    rf"|no (suitable |acceptable )?{_CHOICE}"
    r"|(personne|nobody|no one)( (de ces|parmi|of) .*)?|ni l une? ni l autre"
    r"|contre tous( les candidats)?|against all( candidates)?"
    r"|((ron|r o n) )?re ?open nominations?( (ron|r o n))?|r o n"
    r"|(rouvrir les|reouverture des) candidatures|nota none of the above"
    r"|keine?( ?[rs])?( (der|dieser|von|davon|(kandidat|bewerber)(in)?)( .*)?)?"
    r"|nichts davon|niemand( (davon|von|van)( .*)?)?"
    r"|ningun([oa]( a)?)?( (de (l[oa]s|est[oa]s|ell[oa]s)|candidat[oa]|opcion)( .*)?)?|nadie"
    r"|nessun([oa]( a)?)?( (dei|degli|delle|di (quest[ie]|loro|ess[ie])|candidat[oa])( .*)?)?"
    r"|nenhum( ?a)?( (d[oa]s|dest[ea]s|del[ea]s|candidat[oa]|opcao)( .*)?)?|ninguem"
    r"|geen( (van (de|deze|(het )?bovenstaanden?|allen|beiden?|hen)|(enkele )?kandidaat)( .*)?)?"
)
_ABSTAINING_OR_A_NAME: Final = frozenset({"blanc", "blank", "blanco"})
"""Alone, these may as well be a surname or a colour, so they only raise a warning."""


def options_named(options: Iterable[Option], names: frozenset[str]) -> list[str]:
    """Return the ids of the options that have one of these names. Voters read the name, so ids play no part."""
    return [option.id for option in options if " ".join(plain_words(option.name)) in names]


def adopting_by_name(options: Sequence[Option], abstaining: Sequence[str], names: AnswerNames) -> str | None:
    """Return the id of the option named yes, if one is named no and all the others are `abstaining`."""
    yes = options_named(options, names.yes)
    no = options_named(options, names.no)
    is_complete = sorted([*yes, *no, *abstaining]) == sorted(option.id for option in options)
    return yes[0] if is_complete and len(yes) == len(no) == 1 else None


def means_none_of_the_above(name: str) -> bool:
    """Tell whether an option's name rejects all the other options, like «Aucun de ces candidats»."""
    return name in ("NOTA", "RON") or bool(_NONE_OF_THE_ABOVE.fullmatch(" ".join(plain_words(name))))


def means_blank_vote(name: str) -> bool:
    """Tell whether an option's name stands for no choice at all, which rejects nobody."""
    words = " ".join(plain_words(name))
    return words in PROPOSED.abstaining or words in _ABSTAINING_OR_A_NAME


def is_an_answer(name: str) -> bool:
    """Tell whether a candidate's whole name is a yes, a no or an abstention, and so nobody's."""
    words = " ".join(plain_words(name))
    return any(words in names for names in PROPOSED)
