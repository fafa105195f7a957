# SPDX-License-Identifier: GPL-3.0-or-later
"""The guides give the advice that keeps an election from being annulled, with its source and its limit."""

from __future__ import annotations

from pathlib import Path

import pytest

DOCS = Path(__file__).parents[2] / "docs"
PAPER_RULINGS = ("elections_profe_10.html", "14-29.796")


@pytest.mark.parametrize(
    ("page", "texts"),
    [
        (
            "how-to/paper.md",
            ("outer envelope is unsigned", "Annex the blank and void", "No lawyer", *PAPER_RULINGS),
        ),
        (
            "fr/vote-papier.md",
            ("n’est pas signée", "Annexez au procès-verbal", "Aucun juriste", *PAPER_RULINGS),
        ),
        ("how-to/works-council.md", ("the agreement must give one vote", "No lawyer", "08-60.004")),
        ("fr/cse.md", ("le protocole doit prévoir une seule voix", "Aucun juriste", "08-60.004")),
    ],
)
def test_guide_gives_the_advice_and_cites_the_ruling(page: str, texts: tuple[str, ...]) -> None:
    guide = (DOCS / page).read_text()
    assert [text for text in texts if text not in guide] == []
