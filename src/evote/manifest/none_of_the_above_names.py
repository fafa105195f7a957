# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognising the option "None of the above" by its name, in the voters' seven languages.

Spec: MAN-16
"""

from __future__ import annotations

import re
from typing import Final

from evote.encoding.text_decoding import plain_words

_CHOICE: Final = (
    "(candidat(e|ure)?|nom(inee)?|choix|choice|option|propos(ition|al)|projec?t|liste?|binome|pair)s?"
)
# A negative pronoun alone, or pointing at the other options. «Aucune augmentation» is a proposal like any other, and
# «Paul Personne» a name.
_NAME: Final = re.compile(
    rf"(aucun( ?e)?|none|neither)( (de ces|de ceux|de celles|des|d entre|d eux|d elles|parmi|of|{_CHOICE})( .*)?)?"
    rf"|no (suitable |acceptable )?{_CHOICE}"
    r"|(personne|nobody|no one)( (de ces|parmi|of) .*)?|ni l une? ni l autre"
    r"|contre tous( les candidats)?|against all( candidates)?"
    r"|(ron )?re ?open nominations?( ron)?|(rouvrir les|reouverture des) candidatures|nota none of the above"
    r"|keine?( ?[rs])?( (der|dieser|von|davon|(kandidat|bewerber)(in)?)( .*)?)?"
    r"|nichts davon|niemand( (davon|von|van)( .*)?)?"
    r"|ningun([oa]( a)?)?( (de (l[oa]s|est[oa]s|ell[oa]s)|candidat[oa]|opcion)( .*)?)?|nadie"
    r"|nessun([oa]( a)?)?( (dei|degli|delle|di (quest[ie]|loro|ess[ie])|candidat[oa])( .*)?)?"
    r"|nenhum( ?a)?( (d[oa]s|dest[ea]s|del[ea]s|candidat[oa]|opcao)( .*)?)?|ninguem"
    r"|geen( (van (de|deze|(het )?bovenstaanden?|allen|beiden?|hen)|(enkele )?kandidaat)( .*)?)?"
)
_BLANK: Final = re.compile(
    "(vote|bulletin) (blanc|nul)|blank (vote|ballot)|abstention|abstain|ne se prononce pas"
    "|(stimm)?enthaltung|voto (en blanco|em branco)|scheda bianca|blanco stem"
    "|abstencion|astensione|abstencao|onthouding"
)


def means_none_of_the_above(name: str) -> bool:
    """Tell whether an option's name rejects all the other options, like «Aucun de ces candidats»."""
    return name in ("NOTA", "RON") or bool(_NAME.fullmatch(" ".join(plain_words(name))))


def means_blank_vote(name: str) -> bool:
    """Tell whether an option's name stands for no choice at all, which rejects nobody."""
    return bool(_BLANK.fullmatch(" ".join(plain_words(name))))
