# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote simulate`, and the README's rehearsal."""

from __future__ import annotations

import re
import shlex
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import BallotBox, Office
from evote.storage.election.hosting_note import HostingNote, write_hosting_note
from evote.storage.election.manifest_draft_file import write_draft
from support import bureau_at_terminal
from support.bureau_at_terminal import KEEP_SHARES, BureauAtTerminal
from support.guide_blocks import DOCS, block

from .conftest import contents, present_draft, run, succeed


def marks(folder: Path) -> int:
    with BallotBox.open(folder) as box:
        return sum(list(box.status(voter.id).values()).count("voted") for voter in Office(folder).voters())


@pytest.fixture
def draft(tmp_path: Path) -> Path:
    """A test election of ten electors, without a key."""
    succeed("new", folder := tmp_path / "e", "--template", "small")
    office = Office(folder)
    office.revise(office.draft.replace(parameters="toy-512"))
    office.import_roll({"voter_id": number, "name": f"Voter {number}"} for number in range(10))
    return folder


def test_draft_gets_a_key_and_ballots_and_a_second_run_adds_the_other_electors(draft) -> None:
    said = succeed("simulate", draft)
    assert "8 electors have cast 8 made-up ballots." in said
    assert len(re.findall(r": plum-walnut-\d\n", said)) == 5
    assert marks(draft) == 8
    assert "2 electors have cast" in succeed("simulate", draft, "--voters", 50)
    assert marks(draft) == 10


def test_interrupted_run_is_finished_by_the_next(draft) -> None:
    with patch.object(Office, "open_vote", side_effect=KeyboardInterrupt):
        assert run("simulate", draft).exit_code
    assert "plum-walnut-1" in succeed("simulate", draft, "--voters", 1)
    assert marks(draft) == 1


def test_elector_whom_an_interruption_left_connected_votes_in_the_next_run(draft) -> None:
    with patch.object(BallotBox, "cast", side_effect=KeyboardInterrupt):
        assert run("simulate", draft).exit_code
    succeed("simulate", draft, "--voters", 10)
    assert marks(draft) == 10


def test_holder_of_a_proxy_casts_the_givers_ballot(draft) -> None:
    Office(draft).allow_proxies(1)
    Office(draft).add_proxy("1", "2")
    succeed("simulate", draft, "--voters", 10)
    assert marks(draft) == 10


def test_folder_without_a_roll_gets_no_key(tmp_path) -> None:
    succeed("new", folder := tmp_path / "e", "--template", "small")
    Office(folder).revise(Office(folder).draft.replace(parameters="toy-512"))
    assert "There is no roll yet" in run("simulate", folder).output
    assert "key" not in Office(folder).agenda().done


def test_folder_that_is_meant_for_a_database_gets_no_key(draft) -> None:
    """`evote host` would take that key, and the trustees would make none."""
    write_hosting_note(draft, HostingNote.make(url="http://localhost:8000/votes/e"))
    assert "--no-host" in run("simulate", draft).output
    assert "key" not in Office(draft).agenda().done


def test_vote_that_people_opened_gets_only_ballots(at) -> None:
    said = succeed("simulate", folder := at("voted"), "--voters", 1)
    assert "1 elector has cast" in said
    assert "activation codes" not in said
    assert marks(folder) > 3


@pytest.mark.parametrize("stage", ["ready", "sealed"])
def test_key_ceremony_that_people_began_is_left_to_them(at, stage) -> None:
    before = contents(folder := at(stage))
    result = run("simulate", folder)
    assert result.exit_code == 1
    assert f"evote ceremony {folder}" in result.output
    assert contents(folder) == before


def test_real_draft_gets_no_key(draft) -> None:
    write_draft(draft, Office(draft).draft.replace(mode="REAL", parameters="evote-3072"))
    before = contents(draft)
    assert "This is a real election" in run("simulate", draft).output
    assert contents(draft) == before


@pytest.mark.usefixtures("toy_key_in_real_mode")
def test_real_vote_gets_no_ballot_although_its_draft_says_test(at) -> None:
    write_draft(folder := at("real"), present_draft())
    assert "This is a real election" in run("simulate", folder).output
    assert marks(folder) == 0


@pytest.mark.e2e
@pytest.mark.merge
def test_readmes_rehearsal_ends_verified(terminal, tmp_path, monkeypatch) -> None:
    printed = block(DOCS.parent / "README.md", "evote simulate", "console")
    enter, *commands = printed.replace("\\\n", "").replace("~", str(tmp_path)).splitlines()
    here = DOCS.parent / enter.rpartition("cd ")[2]
    setup, simulate, tally = (shlex.split(command)[1:] for command in commands)

    person = terminal(here, *setup)
    person.answer("(yes/no)", "no")
    person.answer("(yes/no)", "no")
    assert person.end() == 0
    codes = dict(re.findall(r"(?m)^    (.+): (\S+)$", succeed(*simulate)))

    monkeypatch.setattr(bureau_at_terminal, "code_of", codes.get)
    committee = BureauAtTerminal(tmp_path / "sticks", list(codes))
    committee.sit(person := terminal(here, *tally), KEEP_SHARES)
    assert "\nVERIFIED\n" in person.text
    assert "VERIFIED" in person.text.rpartition("Done: ")[2]  # the report may have scrolled away
    assert 'press Enter and choose "Nobody else signs"' in " ".join(person.text.split())
    assert "Lots decide between" in person.text
    assert "Read aloud earlier" not in " ".join(person.text.split())  # its ties were announced together
    assert committee.prompts.total() < 30  # one person must get through it in a few minutes
