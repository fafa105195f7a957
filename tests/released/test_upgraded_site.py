# SPDX-License-Identifier: GPL-3.0-or-later
"""The site that 520d7772 stored, after an upgrade: nobody is signed out, and no draft changes.

`520d7772/make_site.py` shows what was typed. The tests know the sessions only by the browsers' cookies.
"""

from __future__ import annotations

import json
import time
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine

from evote import Choice, Office, Slot, encrypt_ballot
from evote.manifest import Draft
from evote.office import Exchange
from released.test_released import SIXTH, unpack
from released.visiting import evote
from support.desk_client import Desk
from support.django_in_process import HOST, configured, site_application
from support.form_client import Tab
from support.site_commands import MAILS_STAY_HERE, evote_site


class UpgradedSite:
    """The running site, and the tabs that its organiser and the voter Blanc left open."""

    def __init__(self, known: dict) -> None:
        application = site_application()
        self.desk, self.voter = Desk(application, f"https://{HOST}", "/office/desk"), Tab(application)
        self.api = f"/e/club/vote/{known['election'][:12]}/v1"
        for tab, owner in ((self.desk, "organiser"), (self.voter, "voter")):
            for cookie in known["cookies"][owner]:
                tab.http.cookies.set(**cookie)


@pytest.fixture
def site(tmp_path: Path) -> Iterator[UpgradedSite]:
    """Migrate as docs/upgrade.md says, and start the site two minutes after its last request."""
    known = json.loads((unpack(SIXTH / "site.tar.xz", tmp_path) / "known.json").read_text())
    with time_machine.travel(known["now"] + 120, tick=False), patch("os.sync"):
        assert "Before a real election" in evote_site(
            "check", tmp_path / "site", status=1
        )  # it has no backups
        with configured({"EVOTE_SITE": str(tmp_path / "site")} | MAILS_STAY_HERE):
            yield UpgradedSite(known)


def test_upgrade_signs_nobody_out_and_the_vote_is_counted(site: UpgradedSite) -> None:
    stranger = Tab(site.desk.application)
    assert stranger.visit("/office/desk/").path == "/office/sign-in/"
    assert stranger.http.get(f"{site.api}/voter").status_code == 401

    desk, voter = site.desk.go(), site.voter.visit("/e/club/scrutins/")
    assert desk.path == "/office/desk/"
    assert all(title in desk.text for title in ("Club", "Sections", "Simple", "Unfinished"))
    assert "Blanc" in voter.text
    folder = desk.go("elections/club/").office.folder
    if evote("integrity", folder, status=None):
        evote("amend", "software", folder, "--reason", "A newer release")
        Exchange(folder).advance()
        evote("integrity", folder)

    election = Office.open(folder).election
    answer = voter.http.post(f"{site.api}/slot", json={"contest": "club"}).raise_for_status().json()
    slot = Slot.from_answer(answer, contest="club", voter="1002")
    ballot = encrypt_ballot(election, slot, Choice.answers({"comptes": "no", "comite": ["ada-roy"]}))
    voter.http.post(
        f"{site.api}/ballot", content=ballot.to_bytes(), headers={"Content-Type": "application/json"}
    ).raise_for_status()
    assert voter.http.get(f"{site.api}/voter").json()["contests"] == {"club": "voted"}

    Exchange(folder, clock=lambda: election.timetable.grace_ends + 60).advance()
    (contest,) = json.loads(evote("results", folder / "record"))["contests"]
    assert [{one["name"]: one["votes"] for one in asked["lists"]} for asked in contest["questions"]] == [
        {"Yes": 1, "No": 1},
        {"Ada Roy": 2, "Bo Duc": 0},
    ]


def test_draft_with_sections_keeps_its_contests_and_their_electors(site: UpgradedSite) -> None:
    def contests(office: Office) -> list[tuple]:
        return [
            (
                contest.title,
                contest.college,
                [(one.name, [person.name for person in one.candidates]) for one in contest.lists],
                [one.name for one in office.voters() if contest.id in {slot.contest for slot in one.slots}],
            )
            for contest in office.draft.contests
        ]

    stored = [
        ("CAP, Technique", "Catégorie A", [("Alpha", ["Cy Fay"])], ["Eve Han"]),
        ("CAP, Administrative", "Catégorie A", [("Beta", ["Di Gil"])], ["Fay Ito"]),
        ("CAP, Catégorie B", "Catégorie B", [("Alpha", ["Ada Roy"])], ["Gus Joy"]),
    ]
    desk = site.desk.go("elections/sections/review/")
    assert all(title in desk.text for title, *_ in stored)
    assert contests(desk.office) == stored
    desk.step("ballots/").follow("Check or correct – CAP, Technique").press("Save this ballot")
    assert (desk.alert, contests(desk.office)) == ("", stored)  # saving imports the roll again
    for section in ("Technique", "Administrative"):
        desk.step("ballots/").follow(f"Check or correct – CAP, {section}")
        desk.fill({"b0-title": f"Filière {section}"}).press("Save this ballot")
    assert [electors for *_, electors in contests(desk.office)] == [electors for *_, electors in stored]


def questions(draft: Draft) -> list[tuple]:
    return [(one.title, one.seats, [each.name for each in one.options]) for one in draft.questions.values()]


def test_draft_of_a_simple_vote_keeps_its_content(site: UpgradedSite) -> None:
    stored = [
        ("Approve the accounts", 0, ["Yes", "No", "Abstention"]),
        ("Colour of the shirts", 0, ["Blue", "Green", "Abstention"]),
        ("Raise the fee to 20 euros", 0, ["Yes", "No", "Abstention"]),
        ("Chair", 1, ["Ada Roy", "Bo Duc"]),
        ("Committee", 2, ["Cy Lys", "Di Val", "Eve Ray"]),
    ]
    desk = site.desk.go("elections/simple/review/")
    assert all(words in desk.text for title, _, names in stored for words in (title, *names))
    assert "2 Femmes" in desk.text  # the stored doubt about a line that was left out
    assert questions(draft := desk.office.draft) == stored
    assert (draft.contests[0].quorum.denominator, len(desk.office.voters())) == (4, 6)
    desk.step("simple/").press("Review the vote")  # it opens at once, so only that time changes
    assert desk.path == "/office/desk/elections/simple/review/"
    assert desk.office.draft == draft.replace(timetable=draft.timetable.replace(opens=int(time.time())))
    assert len(desk.office.voters()) == 6


def test_text_that_was_typed_and_not_yet_saved_is_shown_whole(site: UpgradedSite) -> None:
    desk = site.desk.go("elections/unfinished/ballots/")
    boxes = [box.text.split() for box in desk.page.select("textarea")]
    assert ["Approve", "the", "accounts"] in boxes
    assert ["Ada", "Roy", "Bo", "Duc", "Chair:", "Cy", "Lys", "Di", "Val"] in boxes
    assert "“Chair:”, ends in a colon" in desk.save().alert
