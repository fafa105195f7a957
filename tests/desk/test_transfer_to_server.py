# SPDX-License-Identifier: GPL-3.0-or-later
"""What a server does with transfer files: it takes a draft once, makes none, and never loses its log or a ballot."""

from __future__ import annotations

import json
import shutil
import tarfile
from pathlib import Path

import pytest

from desk import general_meeting
from evote import Office
from evote._core.manifest.templates import small_list_election
from evote.errors import StateError
from evote.storage import read_files
from support.desk_client import NOW, Desk, laptop, server
from support.folders import DATA_ONLY
from voting_site.desk import encrypted_election_transfer
from voting_site.desk.election_folders import DeskElection

HAND_OVER = "Hand over to the voting site"
RELEASED = Path(__file__).parents[1] / "released/2c6b6981/stored.tar.xz"


def mark_away(folder: Path, journey: int) -> DeskElection:
    """Leave a folder as the hand-over of release 2c6b6981 did."""
    (desk_election := DeskElection(folder)).update_notes(journey=journey, away=True)
    return desk_election


def parcel_of(folder: Path, journey: int) -> bytes:
    return b"".join(encrypted_election_transfer.pack(mark_away(folder, journey)))


def served_copy(office: Desk, machine: Path) -> Path:
    """Give the server the laptop's election, as after a first journey."""
    folder = shutil.copytree(machine / "Elections" / general_meeting.NAME, office.folder / "first")
    DeskElection(folder).update_notes(journey=1)
    return folder


def taken_by_bureau(folder: Path, target: Path) -> Path:
    DeskElection(shutil.copytree(folder, target)).update_notes(away=False)
    return target


@pytest.mark.e2e
def test_real_draft_is_sent_once_without_service_keys_and_is_not_sealed_on_laptop(tmp_path: Path) -> None:
    with laptop(tmp_path / "laptop") as at:
        made = at.open("real", small_list_election(NOW).replace(mode="REAL"))
        assert at.post("do/ceremony/").path.endswith("/elections/real/")
        parcel, password = at.hand_over(HAND_OVER)
        assert "Join an election on a voting site" in at.text
    keys = {path.read_bytes() for path in made.folder.glob("private/*.key")}
    with server(tmp_path / "site") as office:
        arrived = DeskElection(office.go("receive/").receive(parcel, password).office.folder)
        assert (arrived.office.draft, arrived.notes.key_holder) == (made.draft, "laptop")
        assert len(keys | {path.read_bytes() for path in arrived.folder.glob("private/*.key")}) == 6
        assert arrived.secret("identifiers") != DeskElection(made.folder).secret("identifiers")
        assert "already has this election" in office.go("receive/").receive(parcel, password).alert


def test_server_makes_no_transfer_file_and_can_take_back_a_released_hand_over(stage, tmp_path: Path) -> None:
    machine = stage("open")
    with server(tmp_path / "site") as office:
        folder = served_copy(office, machine)
        office.go("elections/first/").post("do/hand-over/")
        assert not DeskElection(folder).notes.away
        away = mark_away(folder, 2)
        office.go("elections/first/")
        assert encrypted_election_transfer.password_of(away) in office.text
        with pytest.raises(StateError, match="handed over"):
            general_meeting.cast(folder)
        office.step("take-back/").press("Take it back")
        assert (away.notes.away, away.notes.key_holder) == (False, "laptop")
        general_meeting.cast(folder)


def test_server_receives_election_back_only_with_its_whole_log_and_every_ballot(
    stage, tmp_path: Path
) -> None:
    machine = stage("open")
    with server(tmp_path / "site") as office:
        folder = served_copy(office, machine)
        without_ballots = taken_by_bureau(folder, tmp_path / "opening")
        general_meeting.cast(folder)
        Office(without_ballots).close_vote()
        mark_away(folder, 2)
        office.go("elections/first/receive/")
        assert (
            "It lacks ballots that were cast here: 3." in office.receive(parcel_of(without_ballots, 3)).alert
        )

        DeskElection(folder).update_notes(away=False)
        Office(folder).close_vote()
        whole = taken_by_bureau(folder, tmp_path / "closed")
        before = read_files(mark_away(folder, 2).folder / "record")
        assert "does not continue the one that is here" in office.receive(parcel_of(without_ballots, 9)).alert
        assert "already has this election" in office.receive(parcel_of(whole, 2)).alert
        DeskElection(without_ballots).update_notes(id=32 * "a")
        password = encrypted_election_transfer.password_of(DeskElection(without_ballots))
        assert (
            "already has this" in office.go("receive/").receive(parcel_of(without_ballots, 1), password).alert
        )
        assert (office.elections, read_files(folder / "record")) == (["first"], before)
        assert not (office.folder / ".desk/arriving").exists()

        arrived = office.go("receive/").receive(parcel_of(whole, 3)).office
        assert office.go().elections == [arrived.folder.name]
        events = [json.loads(path.read_bytes()) for path in arrived.record.glob("events/*.json")]
        assert [event for event in events if "received from another machine" in event["reason"]]
        assert arrived.verify(until="closed").verified


@pytest.mark.e2e
@pytest.mark.merge
def test_folder_with_ballots_is_kept_although_released_desk_took_a_renumbered_file(
    stage, tmp_path: Path
) -> None:
    machine = stage("open")
    with server(tmp_path / "site") as office:
        folder = served_copy(office, machine)
        DeskElection(taken_by_bureau(folder, office.folder / "renumbered")).update_notes(journey=9)
        general_meeting.cast(folder)
        mark_away(folder, 2)
        assert office.go().elections == ["first", "renumbered"]
        assert office.go("elections/first/").post("take-back/").path.endswith("/first/")
        assert DeskElection(folder).notes.away


@pytest.mark.e2e
def test_resealed_election_returns_with_its_password_and_voter_ids(stage, tmp_path: Path) -> None:
    machine = stage("dealt")
    with server(tmp_path / "site") as office:
        here = DeskElection(shutil.copytree(machine / "Elections/dealt", office.folder / "dealt"))
        here.update_notes(id=32 * "b")
        Office(here.folder).seal()
        identifiers = here.secret("identifiers")
        there = Office(taken_by_bureau(here.folder, tmp_path / "bureau"))
        mark_away(here.folder, 2)
        there.revise(there.draft.replace(title="Another title"))
        there.seal(reason="A new title.")
        arrived = office.go("elections/dealt/receive/").receive(parcel_of(there.folder, 3)).office
        assert arrived.election.id == there.election.id
        assert DeskElection(arrived.folder).secret("identifiers") == identifiers


@pytest.mark.e2e
@pytest.mark.merge
def test_file_of_released_desk_is_received_whole_and_its_sender_stays_frozen(tmp_path: Path) -> None:
    with tarfile.open(RELEASED) as stored:
        wanted = [one for one in stored if "handed-over" in one.name or one.name.endswith("known.json")]
        stored.extractall(tmp_path, wanted, **DATA_ONLY)
    known, sender = (
        json.loads((tmp_path / "known.json").read_text())["handed-over"],
        tmp_path / "desk/handed-over",
    )
    with pytest.raises(StateError, match="handed over"):
        Office(sender).open_vote()
    with server(tmp_path / "site") as office:
        office.go("receive/").receive((tmp_path / "handed-over.evote").read_bytes(), known["password"])
        arrived = office.office
        assert (arrived.election.id.hex(), arrived.voters()) == (known["id"], Office(sender).voters())
        assert DeskElection(arrived.folder).notes.key_holder == "laptop"
        for name in (
            "private/log.key",
            "private/register.key",
            "private/reference.key",
            "ceremony/drill.json",
        ):
            assert (arrived.folder / name).read_bytes() == (sender / name).read_bytes()
        assert arrived.verify(until="sealed").verified
