# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote options`, and how the options are stored (MAN-20)."""

from __future__ import annotations

import pytest

from evote._core.manifest.templates import QUESTION_TEMPLATES, small_policy
from evote.errors import EncodingError
from evote.office.review.checklist import check_set_up
from support.questions import contest, named

from .test_counting_rules import said
from .test_ranking_setup import election


def test_options_are_set_kept_and_unset(tmp_path):
    office = election(tmp_path, contest(named("Yes", "No")))
    office.revise(office.draft.replace(policy=small_policy()))
    before = office.draft
    assert "24 hours" in said("options", office.folder, "--checking-minutes", 1440, "--early-closing")
    shown = said("options", office.folder, "--sign-in", "link", "--no-ballot-audit")
    assert all(
        words in shown for words in ("24 hours", "closed early", "whoever gets the link", "not offered")
    )
    assert str(check_set_up(office.folder)[-1].found) == shown
    assert "5" in said("options", office.folder, "--checking-minutes", 4)
    assert office.draft.checking_minutes == 1440
    unset = ("--checking-minutes", 0, "--no-early-closing", "--sign-in", "usual", "--ballot-audit")
    assert said("options", office.folder, *unset) == "No voting option is set."
    assert office.draft == before


@pytest.mark.parametrize(
    ("option", "word", "number"), [("early_closing", "true", 1), ("ballot_audit", "false", 0)]
)
def test_a_number_is_not_read_as_a_boolean(option, word, number):
    draft = QUESTION_TEMPLATES["board"](0).replace(**{option: bool(number)})
    with pytest.raises(EncodingError):
        draft.from_bytes(
            draft.to_bytes().replace(f'{option}":{word}'.encode(), f'{option}":{number}'.encode())
        )
