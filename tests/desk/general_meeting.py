# SPDX-License-Identifier: GPL-3.0-or-later
"""A general meeting on the desk's pages, with a question of each kind that can be added."""

from __future__ import annotations

import time
from datetime import UTC, datetime
from pathlib import Path

from evote import BallotBox, Choice, Office, encrypt_ballot
from evote._core.manifest.templates import small_list_election
from evote.testing.demo.scripted_bureau import hold_ceremony
from support.desk_client import NOW, Desk, Laptop
from support.desk_data import STICKS, electors_table
from support.desk_wizard import Room

TITLE, NAME = "Assemblée 2027", "assemblee-2027"
PAGE = f"elections/{NAME}/"
BALLOTS = {
    "1001": "comptes=yes comite=ada-roy statuts=no tresorier=di-val courts=good",
    "1005": "comptes=yes comite=ada-roy statuts=no tresorier=di-val courts=poor",
    "1010": "comptes=no comite=bo-duc statuts=blank tresorier=cy-lys courts=good",
}
VOTES = [(2, 1), (2, 1), (0, 2), (1, 2), (0, 2, 0, 1)]
"""For each option of each question."""


def hours_from_now() -> dict[str, str]:
    hours = {"zone": "UTC"}
    for name, seconds in (("opens", -60), ("closes", 36_000)):
        moment = datetime.fromtimestamp(time.time() + seconds, UTC)
        hours |= {f"{name}_day": f"{moment:%Y-%m-%d}", f"{name}_hour": f"{moment:%H:%M}"}
    return hours


def prepare(at: Desk) -> None:
    at.begin("association", TITLE)
    for button in ("Add an office", "Add something to grade"):
        at.press(button)
    at.fill({"b0-motions": "Comptes ?\nStatuts ?"}).press("Give a motion other rules")
    at.fill({"b0-2-title": "Comité", "b0-2-after": 1, "b0-3-title": "Trésorier", "b0-4-title": "Courts"})
    at.save(
        {"b0-2-lines": "Ada Roy\nBo Duc", "b0-2-seats": 1, "b0-3-lines": "Cy Lys\nDi Val", "b0-3-seats": 1}
    )
    at.save(hours_from_now()).read(electors_table("lists"))
    at.fill({"8-email": "e1005@example.org", "14-voter_id": "1010"}).press("Save the corrections")
    at.press("Continue").name_the_bureau().press("This is correct")


def room_of(at: Laptop, *, counting: bool = False) -> Room:
    return Room(at, at.machine / "Downloads", counting=counting)


def open_vote(at: Laptop) -> None:
    at.plug_in(*STICKS)
    room_of(at.go(PAGE)).sit("Start the session")


def cast(folder: Path, ballots: dict[str, str] = BALLOTS) -> None:
    with BallotBox.open(folder) as box:
        (contest,) = box.public.manifest.contests
        for voter, text in ballots.items():
            ballot = encrypt_ballot(box.public, box.slot(voter, contest.id), Choice.from_text(text, contest))
            box.cast(voter, ballot.to_bytes())


def count(at: Laptop) -> None:
    cast(at.go(PAGE).office.folder)
    room = room_of(at, counting=True)
    room.sit("Close and count")
    (at.machine / "heard.txt").write_text("\n".join(room.heard))


def votes_in(office: Office) -> list[tuple[int, ...]]:
    """Verify a finished record, and return its votes as `VOTES` has them."""
    assert office.verify().verified
    (outcome,) = office.count().seats.values()
    return [one.votes for one in outcome.questions]


def deal_by_command(at: Laptop) -> None:
    """Make another, small election, whose key a command has dealt: its share files are all in one folder."""
    office = at.open("dealt", small_list_election(NOW).replace(parameters="toy-512", event="dealt"))
    office.import_roll([{"voter_id": "1", "name": "A"}])
    hold_ceremony(office.folder)


STAGES = {
    "dealt": ("", deal_by_command),
    "prepared": ("", prepare),
    "open": ("prepared", open_vote),
    "counted": ("open", count),
}
"""Name -> the stage before, and what is done to it."""
