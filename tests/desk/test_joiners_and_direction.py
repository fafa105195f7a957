# SPDX-License-Identifier: GPL-3.0-or-later
"""ENC-4: the desk keeps the joiners of titles and candidates, and drops those of electors."""

from __future__ import annotations

from desk.test_hosted_election import site  # noqa: F401 - a fixture
from desk.test_simple_vote import MEETING, REVIEW, begin
from support.hosted_desk import Site
from voting_site.form_validation import parse_name

# ruff: noqa: F811 - the fixture

NAME, MOTION = "سارا نیک\u200cنام", "آیین\u200cنامه Riverside?"


def test_simple_vote_takes_joiners_and_isolates_right_to_left_text(site: Site) -> None:
    table = ("members.csv", f"Name,Email\n{NAME},a@example.org\n\u2068Ada Roy\u2069,b@example.org\n".encode())
    typed = {
        "title": "هم\u200cبستگی",
        "motions": MOTION,
        "candidates": f"{NAME}\n王伟",
        "voters": "",
        "table": table,
    }
    desk = begin(site, MEETING | typed).press(REVIEW)
    assert desk.path.endswith("/review/"), desk.page.select(".error")
    assert [voter.name for voter in desk.office.voters()] == ["سارا نیکنام", "Ada Roy"]
    assert f"\u2068{NAME}\u2069" in desk.text
    assert desk.text.count(f"\u2068{MOTION}\u2069") == desk.text.count("Riverside") > 0
    assert desk.follow("Change").field("title")["value"] == typed["title"]


def test_typed_name_of_a_trustee_loses_its_joiners() -> None:
    assert parse_name(NAME, "name", missing="") == "سارا نیکنام"
