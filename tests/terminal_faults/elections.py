# SPDX-License-Identifier: GPL-3.0-or-later
"""Three whole elections through the guided sessions, on the worst evening of the year: `./scripts/rehearse.sh`."""

from __future__ import annotations

import html
import json
import os
import signal
import subprocess
import sys
import tempfile
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from openpyxl import Workbook

from evote import BallotBox, Choice, RecordFolder, encrypt_ballot, verify_record
from evote._core.manifest.templates import small_list_election
from evote._core.protocol.ballot_box_fingerprint import box_fingerprint
from evote._core.record.signed_acts import Closing, MinutesAct, Opening
from evote.manifest import Timetable
from evote.office.setup.election_folder_creation import create_election_folder
from evote.storage.election.unsealed_key_record_reader import read_keys
from support.real_mode_drafts import renamed
from terminal_faults.bureau import ADD, CORRECT, HERE, READ_OUT, SIGNS, STICK, Bureau
from terminal_faults.shell_terminal import flat

ROOT, FOLDER, DAY = Path(__file__).parents[2], "mon élection", 86400
BY_HAND = "Lots were drawn by hand, from a hat: enter what was drawn"
SIGNED = "Signed by {who}."
USUAL = [
    "To each trustee's USB stick or folder in turn (recommended)",
    "{who} takes their share",
    SIGNS,
    HERE,
    "Nobody else signs",
    "Trustees work at this machine: a common machine, which the minutes will record",
    "Everyone has committed: read the commitments aloud",
    "Somebody commits to secret words",
    "Each participant types secret words, in turn",
    "{name} reveals",
    "They are complete and correct",
    "Deal a new key",
    "Try again",
]
PASTED = "La liste B conteste\xa0:\n\n1.\tl’heure d’ouverture\n2.\t<b>l’affichage</b> & le reste"
PARAGRAPH = " ".join(f"Complaint {number}." for number in range(400))  # longer than a terminal's line


@dataclass(frozen=True)
class Story:
    language: str
    real: bool = False
    one_folder: bool = False
    own_machines: bool = False
    hat: bool = False
    replaced: bool = True


STORIES = (
    Story("fr", hat=True),
    Story("en", one_folder=True, own_machines=True),
    Story("fr", real=True, hat=True, replaced=False),
)


def hold(story: Story, folder: Path, tried: set, is_sampled: Callable[[], bool] = lambda: True) -> Bureau:
    bureau = Bureau(folder, story.language, _prepare(story, folder), tried, is_sampled)
    bureau.ways = [
        *["All into one folder, to be handed out afterwards"] * story.one_folder,
        *[BY_HAND] * story.hat,
        *USUAL,
    ]
    try:
        _ceremony(story, bureau)
        _vote(bureau)
        _count(story, bureau)
    finally:
        for window in bureau.windows:
            window.close()
    _judge(story, bureau)
    return bureau


@contextmanager
def _choosing(bureau: Bureau, *ways: str) -> Iterator[None]:
    usual, bureau.ways = bureau.ways, [*ways, *bureau.ways]
    yield
    bureau.ways = usual


def _prepare(story: Story, folder: Path) -> dict[str, str]:
    opens = int(time.time()) - 60
    draft = renamed(small_list_election(opens))
    draft = draft.replace(
        mode="REAL" if story.real else "TEST",
        parameters="evote-3072" if story.real else "toy-512",
        timetable=Timetable.make(opens=opens, closes=opens + DAY, grace_ends=opens + DAY),
        publication=draft.publication.replace(times=()),
        contests=(draft.contests[0].replace(seats=1, tie_rule=("lot",), drawing=()),),
    )
    create_election_folder(folder / FOLDER, draft)
    book = Workbook()
    for row in [
        ["Liste électorale"],
        [],
        ["Nom", "Matricule", "Scrutin"],
        *([f"Voter {one}", one, "Comité"] for one in range(12)),
    ]:
        book.active.append(row)
    book.save(folder / "liste électorale.xlsx")
    (folder / "objection.txt").write_bytes("Déposée par écrit.\r\n".encode("cp1252"))
    return {member.id: member.name for _, member in draft.policy.members}


def _ceremony(story: Story, bureau: Bureau) -> None:
    bureau.drawn = ["liste-b", "liste-a"]
    first = bureau.sit("ceremony", FOLDER).until("Where do the share files go?")
    second = bureau.sit("ceremony", FOLDER).until(
        "A key is being dealt for this election in another window; continue there."
    )
    first.until("{who} has contributed to the drill.")
    keys = read_keys(bureau.folder / FOLDER)
    second.until("Open the vote now?")
    assert read_keys(bureau.folder / FOLDER) == keys
    first.window.close()
    second.window.close()
    if story.replaced:  # the evening before the opening
        manifest = bureau.folder / FOLDER / "manifest.json"
        manifest.write_text(
            manifest.read_text().replace(bureau.names["moreau"], "Samir Roux").replace('"moreau"', '"roux"')
        )
        bureau.names["roux"] = "Samir Roux"
    bureau.sit("ceremony", FOLDER).until()


def _vote(bureau: Bureau) -> None:
    with BallotBox.open(bureau.folder / FOLDER) as box:
        for voter in range(10):
            choice = Choice.list(("liste-a", "liste-b")[voter % 2])
            box.cast(
                str(voter), encrypt_ballot(box.public, box.slot(str(voter), "comite"), choice).to_bytes()
            )


def _count(story: Story, bureau: Bureau) -> None:
    bureau.ahead = DAY * story.real
    bureau.absent = {"lefevre", "roux" if story.replaced else "moreau"}  # the secretary and a substitute act
    bureau.drawn = ["liste-a", "liste-b"]  # misread, and confirmed by all
    bureau.to_say = [PASTED, PARAGRAPH]
    office = bureau.sit("tally", FOLDER).until("The trustees decrypt the counts")
    if story.own_machines:
        with _choosing(bureau, STICK, "Write the files for the trustees to a stick"):
            office.until("Then bring the stick back here.")
        for holder in ("garnier", "noel", "petit"):
            bureau.sit("tally", "sticks/travelling stick", holder=holder).until()
        with _choosing(bureau, STICK, "Collect what they posted"):
            office.until("How are lots drawn?")
    office.until(READ_OUT).until(SIGNED)
    if story.hat:
        bureau.drawn.reverse()
        with _choosing(bureau, CORRECT):
            office.until("Corrected to {now}; entered before: {order} ({reason}).")
        office.until(SIGNED)
    with _choosing(bureau, ADD, "Add them from a text file"):  # a member objects, in another window
        other = bureau.sit("tally", FOLDER).until("Déposée par écrit.")
    bureau.said.append("Déposée par écrit.")
    other.until(READ_OUT).window.close()
    office.until(
        "This act was changed in another window after it was read out. Nobody signs what they have not heard."
    )
    office.until("Done: the count is finished, and its record is VERIFIED.")
    office.window.close()
    later = bureau.sit("tally", FOLDER).until("The share of {name} has been overwritten and removed.")
    with _choosing(bureau, "Keep the remaining shares for now"):
        later.until()


def _judge(story: Story, bureau: Bureau) -> None:
    folder = bureau.folder / FOLDER
    record = RecordFolder(folder / "record")
    screens = "".join(window.text for window in bureau.windows)
    assert "Traceback" not in screens, screens[screens.index("Traceback") :][:3000]
    assert not [word for word in ("cuivré", "tambour", "printemps") if word in screens.lower()]
    election = record.election()
    closing = record.read("close.json", Closing)
    act = record.read("minutes.json", MinutesAct)
    for signed, shown in (
        (election.seal, election.manifest.title),
        (record.read("open.json", Opening), election.id.hex(" ", 2)),
        (closing, bytes.fromhex(box_fingerprint(election.id, closing.ballots)).hex(" ", 2)),
        (act, act.signed_bytes().hex(" ", 2)),
    ):
        assert signed.signers
        assert set(signed.signers) <= {who for who, heard in bureau.heard if flat(shown) in heard}
    assert not list(bureau.folder.glob("all shares/*"))
    own = os.environ | {"EVOTE_STATE_HOME": str(bureau.folder / "state" / "office")}
    for command in (
        ("-m", "evote", "minutes", folder, "--html", "--out", bureau.folder / "minutes"),
        (ROOT / "tools" / "verify_record.py", record.path),
    ):
        subprocess.run([sys.executable, *command], check=True, stdout=subprocess.DEVNULL, env=own)
    verify_record(record.path)
    printed = flat(html.unescape("".join(page.read_text() for page in bureau.folder.glob("minutes/*.html"))))
    assert not [one for one in bureau.said if flat(one) not in flat(act.remarks) or flat(one) not in printed]
    if story.hat:
        assert "A slip of the finger" in printed
        outcome = json.loads((record.path / "minutes" / "comite.json").read_text())["outcome"]
        assert {one["list"]: one["seats"] for one in outcome["lists"]} == {"liste-a": 0, "liste-b": 1}


if __name__ == "__main__":
    for key in (
        signal.SIGINT,
        signal.SIGQUIT,
        signal.SIGHUP,
    ):  # a job in the background passes on that it ignores them
        signal.signal(key, signal.default_int_handler)
    tried = set()
    for number in map(int, sys.argv[1:] or "123"):
        with tempfile.TemporaryDirectory() as place:
            bureau = hold(STORIES[number - 1], Path(place), tried)
        print(
            f"{STORIES[number - 1]}: {bureau.questions} questions; all that was said is in the minutes; both verifiers accept.",
            flush=True,
        )
    for mishap, times in Counter(mishap for *_, mishap in tried).most_common():
        print(f"{times:5} × {mishap}")
