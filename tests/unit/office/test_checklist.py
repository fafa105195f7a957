# SPDX-License-Identifier: GPL-3.0-or-later
"""The checklist before sealing, and creating a real election from a rehearsal."""

from __future__ import annotations

import json
import shutil
from collections.abc import Callable
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import Office
from evote._core.manifest.templates import small_list_election
from evote._core.record.key_verification import verify_key_record
from evote._core.record.roll import Roll
from evote.errors import StateError, VerificationError
from evote.manifest import Contest
from evote.office import Exchange
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.office.review.checklist import check_set_up
from evote.office.setup import election_folder_creation as setup
from evote.office.setup.election_folder_creation import create_from_rehearsal
from evote.office.setup.sealing import seal_election
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from evote.storage.election.unsealed_key_record_reader import read_keys
from evote.storage.files import exists, write_durably
from support.honest_server import copy_into_memory, set_up
from support.shortcuts import bypassed
from support.small_election import OPENS, World, make_draft


def wrong(directory: Path | StoragePath) -> dict[str, str]:
    """Return the items that are wrong, with the rule that each breaks."""
    return {
        str(item.name): item.failure.check for item in check_set_up(directory) if item.failure is not None
    }


def test_checklist_passes_valid_setup_and_modifies_no_file(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    before = read_files(world.directory)
    items = check_set_up(world.directory)
    assert [str(item.name) for item in items] == [
        "Lists and candidates", "Order of the lists", "Electoral roll", "Timetable", "Key", "Drill", "Counting plan", "Software",
        "Box and attendance list", "Register and box separate",
    ]  # fmt: skip
    assert all(item.right and item.found for item in items)
    assert read_files(world.directory) == before
    seal_election(world.directory)


@pytest.mark.parametrize(("times", "voters", "warnings"), [(0, 3, 0), (1, 59, 1), (1, 60, 0), (2, 60, 1)])
def test_checklist_warns_below_thirty_voters_per_publication(times: int, voters: int, warnings: int) -> None:
    draft = small_list_election(OPENS)
    publication = draft.publication.replace(times=[OPENS + 1 + number for number in range(times)])
    office = Office.create(MemoryStorage(), draft.replace(publication=publication))
    office.import_roll({"voter_id": number, "name": f"Voter {number}"} for number in range(voters))
    (timetable,) = (item for item in office.check_list() if str(item.name) == "Timetable")
    assert timetable.right
    assert ["only at the closing" in str(doubt) for doubt in timetable.doubts] == [True] * warnings


def test_checklist_names_contests_to_be_decrypted_despite_too_few_voters(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    """BOX-17"""
    world, draft = world_of(drafted), make_draft()
    council, board = draft.contests

    def plan(*contests: Contest) -> str:
        counting = draft.counting.replace(minimum=10)
        write_draft(world.directory, draft.replace(contests=contests, counting=counting))
        return next(
            str(item.found) for item in check_set_up(world.directory) if str(item.name) == "Counting plan"
        )

    said = plan(council.replace(accept_small=False), board)
    assert "fewer than 10 ballots will be opened anyway" in said
    assert f"anyway: {board.title}, 2 on the roll" in said
    assert council.title not in said
    alike = plan(council.replace(title=board.title, college="Other"), board)
    assert f"anyway: {board.title}, Other, " in alike
    never = plan(council.replace(accept_small=False), board.replace(accept_small=False))
    assert never.startswith("3 units, results of at least 10 ballots.")


def test_checklist_warns_of_withheld_or_revealing_results_with_few_voters() -> None:
    """WGT: there is no result, or one that tells how they voted. Units that are merged can have other weights."""
    voters = [f"{one},V,two:{'xy'[one % 2]}:{1 + one % 2}" for one in range(60)]
    folder = set_up(
        StoragePath(MemoryStorage()), roll="\n".join(("voter_id,name,contests", *voters, "ada,Ada,one"))
    )
    draft = read_draft(folder)
    said = []
    for accepted in (False, True):
        contests = tuple(one.replace(accept_small=accepted) for one in draft.contests)
        write_draft(folder, draft.replace(contests=contests, counting=draft.counting.replace(minimum=10)))
        said += [str(one.found) for one in check_set_up(folder) if str(one.name) == "Counting plan"]
    assert said[0].endswith(
        "POSSIBLY NO RESULT if fewer than 10 of these vote: one (1 voter), two, weight 1 (30 voters), "
        "two, weight 2 (30 voters)"
    )
    assert said[1].endswith("FEW VOTERS, so the result may reveal how they voted: one-all (1 voter)")


@pytest.mark.on_disk
def test_checklist_reports_all_failures_at_once(world_of: Callable[[Path], World], drafted: Path) -> None:
    world = world_of(drafted)
    (world.directory / "private" / "register.db").unlink()
    (world.directory / "ceremony" / "drill.json").unlink()
    assert wrong(world.directory) == {"Electoral roll": "BOX-1", "Drill": "ACT-1"}


def test_checklist_reports_invalid_manifest_as_single_failure(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    fields = json.loads(read_files(world.directory)["manifest.json"])
    fields["counting"]["units"] = fields["counting"]["units"][1:]
    write_durably(world.directory / "manifest.json", json.dumps(fields).encode())
    assert set(wrong(world.directory)) == {"Manifest"}


def test_rehearsal_key_is_rejected_in_real_election(drafted: Path) -> None:
    keys, draft = read_keys(drafted), read_draft(drafted)
    verify_key_record(keys, draft)
    with pytest.raises(VerificationError) as refused:
        verify_key_record(keys, draft.replace(mode="REAL"))
    assert refused.value.check == "KEY-14"


def test_real_election_from_rehearsal_copies_manifest_but_no_keys_or_roll(drafted: Path) -> None:
    rehearsal, real = copy_into_memory(drafted), StoragePath(MemoryStorage())
    draft = create_from_rehearsal(real, rehearsal)
    tried = read_draft(rehearsal)
    strict = tuple(one.replace(accept_small=False) for one in tried.contests)
    assert strict != tried.contests
    assert read_draft(real) == draft == tried.replace(mode="REAL", parameters="evote-3072", contests=strict)
    assert not exists(real / "ceremony")
    assert setup.count_roll(real) == 0
    for name in ("log.key", "reference.key", "register.key"):
        assert read_files(real / "private")[name] != read_files(rehearsal / "private")[name]


def test_create_from_rehearsal_rejects_real_election_as_source(tmp_path: Path, drafted: Path) -> None:
    real = tmp_path / "real"
    shutil.copytree(drafted, real)
    write_draft(real, make_draft().replace(mode="REAL", parameters="evote-3072"))
    with pytest.raises(StateError) as refused:
        create_from_rehearsal(tmp_path / "other", real)
    assert refused.value.check == "BOX-19"
    assert not (tmp_path / "other").exists()


@pytest.mark.parametrize("step", [check_set_up, lambda directory: Exchange(directory).submit()])
def test_checklist_and_submission_read_and_hash_the_roll_once(
    drafted: Path, world_of: Callable[[Path], World], step: Callable[[Path], object]
) -> None:
    directory = world_of(drafted).directory
    with (
        patch.object(SqlRegister, "voters", autospec=True, side_effect=SqlRegister.voters) as read,
        patch.object(Roll, "commitments", autospec=True, side_effect=Roll.commitments) as hashed,
    ):
        step(directory)
    assert (read.call_count, hashed.call_count) == (1, 1)


def test_set_up_files_are_parsed_again_only_when_they_change(
    drafted: Path, world_of: Callable[[Path], World]
) -> None:
    office = Office(world_of(drafted).directory)
    with bypassed():
        assert office.draft is office.draft
        office.revise(office.draft.replace(title="Another title"))
        assert office.draft.title == "Another title"
        office.seal()
        assert office.election.manifest is office.election.manifest
        manifest = office.folder / "record" / "manifest.json"
        write_durably(manifest, office.election.manifest.replace(title="A third").to_bytes())
        with pytest.raises(VerificationError, match="another manifest"):
            _ = office.election
