# SPDX-License-Identifier: GPL-3.0-or-later
"""A works council of two colleges on the desk's pages."""

from __future__ import annotations

from desk import general_meeting
from evote import BallotBox, Choice, encrypt_ballot
from support.desk_client import Desk, Laptop

TITLE, PAGE = "CSE 2027", "elections/cse-2027/"
BALLOTS = {
    "b0-college": "Employés",
    "b0-0-seats": 1,
    "b0-0-0-name": "Avenir",
    "b0-0-0-people": "Ada Roy ; 1/1/1960",
    "b1-college": "Employés",
    "b1-0-seats": 1,
    "b1-0-0-name": "Avenir",
    "b1-0-0-people": "Bo Duc ; 1/1/1961",
    "b2-college": "Cadres",
    "b2-0-seats": 1,
    "b2-0-0-name": "Ensemble",
    "b2-0-0-people": "Cy Lys ; 1/1/1962",
    "b3-college": "Cadres",
    "b3-0-seats": 1,
    "b2-title": "Full members",
    "b3-title": "Substitutes",
}
LAST_LIST = {"b3-0-0-name": "Ensemble", "b3-0-0-people": "Eva Nez ; 1/1/1963"}
ELECTORS = "Matricule;Nom;Mail;Collège\n1;A;a@example.org;Employés\n2;B;b@example.org;Cadres\n3;C;c@example.org;Cadres\n"


def prepare(at: Desk, last: dict[str, object] = LAST_LIST) -> None:
    at.begin("works-council", TITLE, organiser="Ateliers")
    while not at.page.find(id="b3"):
        at.press("Add another")
    at.save(BALLOTS | last)
    at.save(general_meeting.hours_from_now()).read(ELECTORS.encode()).press("Continue")
    at.name_the_bureau({"name-1": "Samir Roux", "name-3": "", "name-4": "", "ballot_audit": True}).press(
        "This is correct"
    )


def hold(at: Laptop) -> None:
    """Hold the first round: the employees elect their two, and no manager votes."""
    prepare(at)
    at.plug_in("ANNE", "SAMIR")
    room = general_meeting.room_of(at)
    room.sit("Start the session")
    with BallotBox.open(at.office.folder) as box:
        for contest in box.public.manifest.contests[:2]:
            choice = Choice.from_text(f"{contest.questions[0].id}=avenir", contest)
            box.cast("1", encrypt_ballot(box.public, box.slot("1", contest.id), choice).to_bytes())
    room.counting = True
    room.sit("Close and count")
    (at.machine / "heard.txt").write_text("\n".join(room.heard))
