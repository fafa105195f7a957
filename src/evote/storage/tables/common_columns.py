# SPDX-License-Identifier: GPL-3.0-or-later
"""The columns that describe a person, under the headings that personnel and membership software give them."""

from __future__ import annotations

from typing import Final, Literal

from evote.storage.tables.cell_text_cleaning import clean_name
from evote.storage.tables.header import Column, heading_words

_PERSON: Final = (
    "(adherent|membre|salarie|agent|collaborateur|employe|electeur|licencie|candidat|praticien|etudiant)"
    "( ?e)?"
)
_OF: Final = "( (de l|du|de|d))?"
_NUMBER: Final = f"(n|no|num|numero){_OF}"
_USE: Final = "( (pro|perso|professionnel(le)?|personnel(le)?|principale?|de contact|[12]))?"
_MAIL: Final = (
    "((work|personal|adresse) )?(e ?mail|mail|mel|courriel|adresse (electronique|de messagerie))( address)?"
)
OTHER_LAST_NAMES: Final = (
    "nachname|familienname|achternaam|(primer )?apellido( 1)?|apellidos|cognome|apelido|sobrenome"
)
"""The headings of last names in the voters' further languages."""
_BIRTH_NAME: Final = "nom (de famille|de naissance|patronymique)"
_WOMAN: Final = frozenset(
    {
        "f",
        "2",
        "femme",
        "feminin",
        "mme",
        "madame",
        "mlle",
        "mademoiselle",
        "w",
        "woman",
        "female",
        "ms",
        "mrs",
        "miss",
    }
)
_MAN: Final = frozenset({"h", "m", "1", "homme", "masculin", "monsieur", "man", "male", "mr"})

VOTER_ID: Final = Column(
    "voter_id",
    (
        "voter",
        "id",
        "n° électeur",
        "numéro d'électeur",
        "n° adhérent",
        "numéro d'adhérent",
        "identifiant",
        "matricule",
    ),
    similar=(
        (
            f"({_NUMBER} )?(matricule( rh| paie|{_OF} {_PERSON})?|rpps)"
            f"|({_NUMBER}|code|id|identifiant) (licence|{_PERSON})"
            "|(staff|employee|member|membership|licence|voter|student) (number|no|id)|identifiant pp"
        ),
        "licence|membre",
        "number|numero",
    ),
    # A lone «N°» mostly numbers the rows, and voters do not know it.
    possible=r"matr|licen[cs]e|identif|(?<!postal )(?<!post )(?<!zip )\b(n|no|num|numero|code|id|ref)\b"
    "(?!.*(postal|tel|portable|rue|secu))",
    holds="id",
)
"""The column of a voter's staff, membership or professional number."""
LAST_NAME: Final = Column(
    "name",
    ("last name", "full name", "nom complet", "nom et prénom", "nom"),
    similar=(
        "nom (d ?usage|usuel|d exercice)",
        f"(noms?( (et )?prenoms?( s)?)?|prenom (et )?nom)({_OF} {_PERSON})?|surname|(family|employee|member) ?name",
        _BIRTH_NAME,
        f"{OTHER_LAST_NAMES}|naam|nome( completo)?|nombre (completo|y apellidos)",
        "l ?name",
    ),
    fallback=_BIRTH_NAME,  # payroll software leaves the «nom d'usage» empty where it is the same
    substitutes=(f"{_MAIL}s?{_USE}({_OF} {_PERSON})?", r".*\b(tel|telephone|portable|mobile|phone)\b.*"),
    holds="name",
    tidy=clean_name,
)
"""The column of last names, or of whole names."""
FIRST_NAME: Final = Column(
    "first_name",
    ("prénom", "prénoms"),
    optional=True,
    similar=(
        (
            f"prenoms?( s)? (usuel|d usage|d exercice)|prenom{_OF} {_PERSON}"
            "|(given|first|christian) ?names?( s)?|f ?name|forenames?"
        ),
        "vorname|roepnaam",
        "voornaam",
    ),
    possible="^prenom",
    holds="first_name",
    tidy=clean_name,
)
"""An optional column for first names."""
EMAIL: Final = Column(
    "email",
    ("mail", "courriel"),
    optional=True,
    similar=(f"{_MAIL}{_USE}({_OF} {_PERSON})?", f"{_MAIL} payeur"),
    possible="mail|courriel",
    holds="email",
)
"""An optional column for email addresses."""
PHONE: Final = Column(
    "phone",
    (
        "mobile",
        "téléphone portable",
        "téléphone mobile",
        "tél. portable",
        "tél. mobile",
        "téléphone",
        "tél",
        "portable",
    ),
    optional=True,
    similar=(
        f"({_NUMBER} )?(tel |telephone )?(portable|mobile|gsm){_USE}|(mobile|cell) (phone|number)",
        f"({_NUMBER} )?(tel|telephone)|phone number",  # a «téléphone professionnel» may be a switchboard
    ),
    holds="phone",
)
"""An optional column for mobile numbers."""
SEX: Final = Column(
    "sex",
    ("gender", "genre", "H/F", "F/H", "sexe"),
    optional=True,
    tidy=str.strip,
    similar=("(code )?sexe( [hfm] [hfm])?", "civilite"),
)
"""An optional column for `read_sex`."""


def read_sex(cell: str) -> Literal["F", "M", ""]:
    """Read a sex from a letter, a word, a form of address or its code in French registers; "" if it tells none."""
    words = heading_words(cell)
    return "F" if words in _WOMAN else "M" if words in _MAN else ""
