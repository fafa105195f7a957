# SPDX-License-Identifier: GPL-3.0-or-later
"""MAN-21: the notices of French law follow an election's regime, unless the site declares otherwise."""

from __future__ import annotations

from pathlib import Path
from types import SimpleNamespace
from unittest.mock import patch

import pytest
from django.test import override_settings

from evote._core.manifest.templates import QUESTION_TEMPLATES

pytestmark = pytest.mark.usefixtures("django_alone")
REGIMES = [
    ("referendum", "own-rules", False),
    ("referendum", None, False),
    ("referendum", "fr-civil-service", True),
    ("works-council", "fr-works-council", True),
    ("works-council", None, True),  # as earlier releases sealed it
]


@pytest.mark.parametrize(("template", "regime", "is_french"), REGIMES)
def test_only_french_law_asks_for_a_publication_director(
    template: str, regime: str | None, is_french: bool, tmp_path: Path
) -> None:
    from voting_site.office.legal_facts_form import review_context

    (tmp_path / "site.json").write_text("{}")
    with override_settings(SITE_SETTINGS_FILE=tmp_path / "site.json"):
        asked = review_context(QUESTION_TEMPLATES[template](0).replace(regime=regime), {})["legal_fields"]
    assert {field.name for field in asked} == {"publisher", "host", *(["director"] if is_french else [])}


@pytest.mark.parametrize(("template", "regime", "is_french"), REGIMES)
def test_only_french_law_or_a_setting_states_compliance(
    template: str, regime: str | None, is_french: bool, tmp_path: Path
) -> None:
    from voting_site.pages.custom_pages import page_text
    from voting_site.presentation import accessibility_status
    from voting_site.votes import Vote, using_vote

    def statements() -> list[bool]:
        html = page_text("accessibility", "en").html
        return [words in html for words in ("Not compliant", "Complaints", "Défenseur des droits")]

    served = SimpleNamespace(manifest=QUESTION_TEMPLATES[template](0).replace(regime=regime))
    vote = Vote("one", (tmp_path,))
    with (
        patch.object(accessibility_status, "served_elections", return_value=(served,)),
        patch.object(accessibility_status, "all_votes", return_value=[vote]),
    ):
        for shown in (vote, Vote()):  # the latter has the site's own pages
            with using_vote(shown):
                assert statements() == [is_french] * 3
        with override_settings(ACCESSIBILITY="none"):
            assert statements() == [True] * 3
