# SPDX-License-Identifier: GPL-3.0-or-later
"""Voting codes and proofs of attendance for a folder that `evote host` stores (BBD-28, BBD-29)."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import pytest

from evote import Office
from evote._core.record.attendance import AttendanceProof
from evote._core.record.attendance_list import read_attendance_list
from evote.storage.credentials.files import write_notes
from evote.web._board.box import BoardBox
from support.credentials import Issuer
from support.hosted import GRACE_ENDS
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture

from .conftest import succeed

pytestmark = pytest.mark.usefixtures("site")


def accept(place, data: bytes, tmp_path, run=succeed) -> str:
    (tmp_path / "notes.csv").write_bytes(data)
    return run("letters", "accept", place, tmp_path / "notes.csv")


def test_keys_and_notes_reach_the_site_and_outlast_a_second_hosting(site, tmp_path) -> None:
    office = Office(site.folder())
    issuer = Issuer(office.draft.origin, "12345678")
    office.import_keys(issuer.keys)
    accept(site.path, issuer.replace("1"), tmp_path)
    succeed("host", site.path, URL)
    accept(site.path, issuer.replace("2"), tmp_path)
    accept(URL, issuer.replace("5"), tmp_path)
    succeed("host", site.path)
    assert site.vote.accept_notes(write_notes(issuer.notes)).accepted == ()
    site.play()
    issuer.voters.append("9")
    office.import_roll([{"voter_id": one, "name": f"Voter {one}"} for one in issuer.voters], keys=issuer.keys)
    office.accept_notes(issuer.replace("9"))
    assert "Refused for 9" in accept(URL, issuer.replace("3"), tmp_path, refused)
    succeed("host", site.path, "--reason", "One more.")
    site.open()
    assert "New letters accepted: 1." in accept(site.path, issuer.replace("4"), tmp_path)

    box = BoardBox(site.votes._votes.stage("agm").board)
    for voter in "123459":
        issuer.vote(box, voter, "council")
    site.move_to(GRACE_ENDS + 60)
    site.play()
    listed = tmp_path / "list.csv"
    assert "--letters" in succeed("attendance", "export", URL, "--out", listed, "--reason", "Check.")
    assert [line.number for line in read_attendance_list(listed.read_bytes())] == [2] * 5 + [1] * 3 + [2]
    proof = succeed("attendance", "prove", site.path, "--voter", "9", "--contest", "council")
    assert AttendanceProof.from_bytes(proof.strip().encode()).letter


def test_folder_with_a_tested_key_hands_its_notes_to_the_board(at, site) -> None:
    office = Office(at("ready"))
    issuer = Issuer(office.draft.origin, [voter.id for voter in office.voters()])
    office.import_keys(issuer.keys)
    office.accept_notes(notes := issuer.replace("ada"))
    succeed("host", office.folder, URL)
    assert site.vote.status().stage == "seal"
    assert site.vote.accept_notes(notes).accepted == ()
    assert len(site.vote.accept_notes(issuer.replace("ada")).accepted) == 1
