# SPDX-License-Identifier: GPL-3.0-or-later
"""An import's open question, in the form in which 0.7.0 stored it."""

from __future__ import annotations

import json

from evote.office.setup.open_questions import candidates_by_question


def store_question(office, source: str) -> None:
    question = {
        "kind": "columns",
        "text": {
            "en": "These columns hold numbers, and were not read: [C] Stimmen (9, 1).",
            "fr": "Ces colonnes contiennent des nombres, et n'ont pas été lues : [C] Stimmen (9, 1).",
        },
        "how": {"en": "Give the option --column weight=C.", "fr": "Donnez l'option --column weight=C."},
        "columns": {"weight": [2]},
        "values": [],
        "about": sorted(candidates_by_question(office.draft)) if source == "candidates" else [],
    }
    (office.folder / "private" / f"questions-{source}.json").write_text(json.dumps([question]))
