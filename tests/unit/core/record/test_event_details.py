# SPDX-License-Identifier: GPL-3.0-or-later
"""Event details written by the software are translated; other text is shown verbatim."""

from __future__ import annotations

import pytest

from evote._core.record.operations_audit_log import translate_event_detail
from evote.languages import translate
from evote.office.box.integrity_problem_types import AlertKind
from evote.phrases import Phrase

DETAILS = {
    "1 voters, 1 ballots to cast.": "1 électeur, 1 bulletin à déposer.",
    "8 ballots, before the sealed time (mode TEST).": "8 bulletins, avant l’heure scellée (mode TEST).",
    "1 ballots, due 2024-06-18T15:00:00Z.": "1 bulletin, à publier le 1718722800.",
    "Key 0123456789abcdef.": "Clé 0123456789abcdef.",
    "Act seal, 0123456789abcdef.": "Acte de scellement, 0123456789abcdef.",
    "Act open, 0123456789abcdef.": "Acte d’ouverture, 0123456789abcdef.",
    "Act close, 0123456789abcdef.": "Acte de clôture, 0123456789abcdef.",
    "Act minutes, 0123456789abcdef.": "Procès-verbal, 0123456789abcdef.",
    "Act amend-2, 0123456789abcdef.": "Acte modificatif 2, 0123456789abcdef.",
    "Act paper-1, 0123456789abcdef.": "Dépouillement papier 1, 0123456789abcdef.",
    "Amendment 2: reference key lost. Act 0123456789abcdef.": (
        "Acte modificatif 2\u00a0: la clé des références de bulletins a été perdue. Acte 0123456789abcdef."
    ),
    "Amendment 3: suspend one, two. Act 0123456789abcdef.": (
        "Acte modificatif 3\u00a0: suspension\u00a0: one, two. Acte 0123456789abcdef."
    ),
    "moreau": "moreau",
}


@pytest.mark.parametrize("detail", DETAILS)
def test_event_details_are_translated_to_french(detail: str) -> None:
    """EVT-2"""
    assert translate("fr", Phrase("{detail}", detail=translate_event_detail(detail, str))) == DETAILS[detail]
    if detail.startswith("Act "):
        assert str(translate_event_detail(detail, str)) == detail


@pytest.mark.parametrize("kind", AlertKind)
def test_every_alert_kind_has_translatable_message(kind: AlertKind) -> None:
    assert isinstance(translate_event_detail(kind.value, str), Phrase)


def test_event_detail_with_invalid_date_is_shown_verbatim() -> None:
    detail = "3 ballots, due 2024-13-01T00:00:00Z."
    assert translate_event_detail(detail, str) == detail
