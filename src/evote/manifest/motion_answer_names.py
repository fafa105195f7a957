# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that mean yes, no and abstention, in lower case and without accents.

Spec: SEA-20, MAN-18
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from evote.encoding.text_decoding import plain_words
from evote.manifest.ballot_options import Option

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
        "enthaltung", "enthaltungen", "stimmenthaltung", "enthalten", "ich enthalte mich",
        "abstencion", "me abstengo", "en blanco", "voto en blanco",
        "astensione", "astenuto", "mi astengo", "scheda bianca",
        "onthouding", "onthouden", "ik onthoud mij", "ik onthoud me", "geen mening", "blanco stem",
        "abstencao", "abstenho me", "em branco", "voto em branco",
    },
)  # fmt: skip
"""What is proposed for a new motion, in the voters' seven languages. The meaning is then sealed, so these may grow."""


def options_named(options: Iterable[Option], names: frozenset[str]) -> list[str]:
    """Return the ids of the options that have one of these names. Voters read the name, so ids play no part."""
    return [option.id for option in options if " ".join(plain_words(option.name)) in names]


def adopting_by_name(options: Sequence[Option], abstaining: Sequence[str], names: AnswerNames) -> str | None:
    """Return the id of the option named yes, if one is named no and all the others are `abstaining`."""
    yes, no = options_named(options, names.yes), options_named(options, names.no)
    is_complete = sorted([*yes, *no, *abstaining]) == sorted(option.id for option in options)
    return yes[0] if is_complete and len(yes) == len(no) == 1 else None
