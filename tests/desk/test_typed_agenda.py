# SPDX-License-Identifier: GPL-3.0-or-later
"""An agenda that is typed on the simple page or in the editor gives the ballot that was meant."""

from __future__ import annotations

import pytest

from desk.test_hosted_election import site  # noqa: F401 - a fixture
from desk.test_simple_vote import MEETING, REVIEW, begin
from evote.manifest import Draft, QuestionContest
from support.desk_client import Laptop
from support.hosted_desk import Site
from voting_site.desk.prepare.typed_agenda import MAX_QUESTIONS, read_motions
from voting_site.form_validation import FormError

# ruff: noqa: F811 - the fixture

LONG = "To approve by a 2/3 majority the accounts" + " and the report" * 20
MOTIONS = f"Agenda\n1. {LONG}\nfor 2026\n2. Shirts\n   a) Blue\n   b) Green"
OFFICES = "Chair:\nAda Roy <ada@example.org>\nBo Duc\n\nCommittee (2 seats):\n- Ada Roy\n- Cy Lys\n- Di Val\n2 Femmes"
MEANT = [
    (f"{LONG} for 2026", 0, ["Yes", "No", "Abstention"]),
    ("Shirts", 0, ["Blue", "Green", "Abstention"]),
    ("Chair", 1, ["Ada Roy", "Bo Duc"]),
    ("Committee", 2, ["Ada Roy", "Cy Lys", "Di Val"]),
]


def ballot(draft: Draft) -> list[tuple]:
    return [(one.title, one.seats, [each.name for each in one.options]) for one in draft.questions.values()]


def test_simple_page_takes_several_offices_and_shows_them_again(site: Site) -> None:
    desk = begin(site, MEETING | {"motions": MOTIONS, "candidates": OFFICES, "seats": ""}).press(REVIEW)
    assert ballot(draft := desk.office.draft) == MEANT
    assert "Committee (2 seats):" in desk.follow("Change").field("candidates").text
    assert (desk.press(REVIEW).alert, desk.office.draft) == ("", draft)
    assert "“2 Femmes” was left off the ballot" in desk.text
    assert "may need a special majority" in desk.text
    desk.follow("Change").fill(motions="", candidates="Chair:\nAda Roy\nBo Duc").press(REVIEW)
    assert ballot(desk.office.draft) == [MEANT[2]]
    desk.follow("Change").fill(candidates="Secretary:\nEve Han\nFay Ito").press(REVIEW)
    assert "2 Femmes" not in desk.text  # nothing is left of the text that raised the doubt


def test_editor_reads_the_same_text_and_a_file_of_it(at: Laptop) -> None:
    at.begin("association").save({"b0-motions": MOTIONS, "b0-abstention": True, "b0-1-lines": OFFICES})
    assert ballot(at.office.draft) == MEANT
    assert "“2 Femmes” was left off the ballot" in at.step("review/").text
    at.step("ballots/").read(OFFICES.replace("Bo Duc", "Bo Duc\nEve Ray").encode()).save()
    assert ballot(at.office.draft)[2:] == [("Chair", 1, ["Ada Roy", "Bo Duc", "Eve Ray"]), MEANT[3]]


@pytest.mark.usefixtures("english")
def test_limit_is_that_of_the_manifest_less_the_other_questions() -> None:
    assert QuestionContest.model_json_schema()["properties"]["questions"]["maxItems"] == MAX_QUESTIONS
    text = "\n".join(f"Motion {number}" for number in range(50))
    assert len(read_motions(text, "box")) == 50
    with pytest.raises(FormError, match="50 motions, and this ballot holds at most 49"):
        read_motions(text, "box", others=1)
