# SPDX-License-Identifier: GPL-3.0-or-later
"""Transferring an election between desks in a password-protected transfer file."""

from __future__ import annotations

from pathlib import Path

import pytest

from desk import general_meeting
from evote._core.manifest.templates import small_list_election
from support.desk_client import NOW, Laptop, laptop
from support.rolls import voter_ids
from voting_site.desk.election_folders import DeskElection

HAND_OVER = "Hand over to the voting site"


def test_transfer_file_is_accepted_only_intact_once_and_without_key_shares(stage, tmp_path: Path) -> None:
    with laptop(first := stage("dealt")) as at:
        (office := at.follow("dealt").office).seal()
        parcel, password = at.step().hand_over(HAND_OVER)
    flipped = parcel[:-50] + bytes([parcel[-50] ^ 1]) + parcel[-49:]
    with laptop(tmp_path / "two") as other:
        assert "First choose a file." in other.go("receive/").press("Receive the election").alert
        for file, typed, words in (
            (b"PK", password, "not handed over by a desk"),
            (parcel, "", "Enter the transport password"),
            (parcel, password[:-1], "Enter the transport password"),
            (parcel[:-32], password, "incomplete or damaged"),
            (flipped, password, "incomplete or damaged"),
            (parcel.replace(b'"journey": 1', b'"journey": 2'), password, "incomplete or damaged"),
        ):
            assert words in other.receive(file, typed).alert
            assert not other.elections
        assert other.receive(parcel, password.lower()).office.election == office.election
        assert voter_ids(other.office.folder) == ["1"]
        assert not [one for one in other.office.folder.rglob("*") if one.suffix in (".share", ".tsv")]
        assert {one.stat().st_mode & 0o077 for one in (other.office.folder / "private").rglob("*")} == {0}
        assert "already has this election" in other.go("receive/").receive(parcel, password).alert
    with laptop(first) as at:
        assert "already has this election" in at.go("receive/").receive(parcel, password).alert
        assert not at.go("elections/dealt/receive/").page.select("[name=password]")  # this desk knows it
        assert "already has this election" in at.receive(parcel).alert
        assert "Once the voting site has" in at.go("elections/dealt/ballots/").text
        assert "Once the voting site has" in at.post("do/ceremony/").text
        assert "Open the vote" in at.follow("The site never received it").press("Take it back").text


@pytest.mark.e2e
def test_transfer_of_open_real_election_to_server_cannot_be_undone(stage, monkeypatch) -> None:
    with laptop(stage("open")) as at:
        from voting_site.desk.status import ElectionStatus

        parcel, _ = at.go(general_meeting.PAGE).hand_over(HAND_OVER)
        assert b"example.org" not in parcel
        assert "The site never received it" in at.text
        monkeypatch.setattr(ElectionStatus, "is_test", False)  # a real election would need a key of full size
        assert "Once the voting site has" in at.post("take-back/").text
        assert "The site never received it" not in at.text


@pytest.mark.parametrize("name", ["../outside", "/outside", "shares/lefevre.share", ".hidden"])
def test_transfer_file_with_forbidden_path_is_rejected(tmp_path: Path, name: str) -> None:
    with laptop(tmp_path / "one") as at, pytest.MonkeyPatch.context() as patch:
        name = name if name[0] != "/" else f"{tmp_path}{name}"
        patch.setattr(
            "voting_site.desk.encrypted_election_transfer._chunks", lambda _: [f"{name}\0data".encode(), b""]
        )
        at.open("small", small_list_election(NOW).replace(parameters="toy-512"))
        at.post("do/hand-over/")
        parcel, password = at.download("Download the file"), at.page.find(id="password").text
    with laptop(tmp_path / "two") as other:
        assert "incomplete or damaged" in other.go("receive/").receive(parcel, password).alert
        assert not other.elections
    assert not list(tmp_path.rglob(Path(name).name))


def test_transfer_to_server_can_be_undone_only_once_and_after_confirmation(at: Laptop) -> None:
    dossier = DeskElection(at.open("small", small_list_election(NOW)).folder)
    at.post("do/hand-over/").step("take-back/")
    assert (dossier.notes.away, dossier.notes.journey) == (True, 1)
    at.press("Take it back").post("take-back/")
    assert (dossier.notes.away, dossier.notes.journey) == (False, 0)
    assert at.step("send/").response.status_code == 404
