# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import hashlib
import json
import shutil
from collections.abc import Callable
from pathlib import Path

import pytest

from evote._core.crypto.signed_notes import NoteKey
from evote.box import Phase
from evote.errors import EncodingError, EvoteError, ParameterError, StateError, VerificationError
from evote.manifest import Draft, Manifest, Profession
from evote.office.box.service_keys import create_service_keys, load_service_keys
from evote.office.box.stores.interfaces import PublishedBallot
from evote.office.setup import election_folder_creation, sealing
from evote.office.setup.sealing import seal_election
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from evote.storage.election.unsealed_key_record_reader import ceremony_folder
from evote.storage.files import remove_file, write_durably
from evote.verify import audit_record
from support.small_election import OPENS, ROLL, World, make_draft


def _seal_refused(world: World, error: type[EvoteError], check: str, reason: str = "") -> None:
    with pytest.raises(error) as caught:
        seal_election(world.directory, reason=reason)
    assert caught.value.check == check


def test_draft_round_trips_as_json_with_readable_dates(tmp_path: Path) -> None:
    write_draft(tmp_path, make_draft())
    fields = json.loads((tmp_path / "manifest.json").read_text())
    assert fields["timetable"]["opens"].startswith("2027-01-15T")
    assert read_draft(tmp_path) == make_draft()


def test_draft_with_unknown_json_key_is_rejected(tmp_path: Path) -> None:
    write_draft(tmp_path, make_draft())
    fields = json.loads((tmp_path / "manifest.json").read_text())
    (tmp_path / "manifest.json").write_text(json.dumps({**fields, "colour": "blue"}))
    with pytest.raises(EncodingError) as caught:
        read_draft(tmp_path)
    assert caught.value.check == "ENC-5"


@pytest.mark.e2e
def test_draft_too_large_to_seal_is_rejected_on_write_and_read(tmp_path: Path) -> None:
    draft = make_draft()
    one = draft.contests[0].lists[0]
    full = one.replace(candidates=tuple(one.candidates[0].replace(name=f"{i:090}") for i in range(1000)))
    large = draft.replace(contests=(draft.contests[0].replace(lists=(full,) * 50), *draft.contests[1:]))
    assert Manifest.max_bytes < len(large.to_bytes()) < Draft.max_bytes
    for call in (
        lambda: write_draft(tmp_path, large),
        lambda: election_folder_creation.create_election_folder(tmp_path, large),
    ):
        with pytest.raises(EncodingError) as caught:
            call()
        assert caught.value.check == "ENC-6"
    (tmp_path / "manifest.json").write_bytes(large.to_bytes())
    with pytest.raises(EncodingError) as caught:
        read_draft(tmp_path)
    assert caught.value.check == "ENC-6"


def test_election_folder_is_created_with_service_keys_only_once(tmp_path: Path) -> None:
    election_folder_creation.create_election_folder(tmp_path, make_draft())
    keys = load_service_keys(tmp_path / "private", "vote.example/box")
    assert [key.name for key in (keys.log, keys.reference, keys.register)] == [
        "vote.example/box",
        "vote.example/box/reference",
        "vote.example/box/register",
    ]
    assert (tmp_path / "private" / "log.key").stat().st_mode & 0o777 == 0o600
    with pytest.raises(StateError) as caught:
        election_folder_creation.create_election_folder(tmp_path, make_draft())
    assert caught.value.check == "BOX-12"


def test_service_keys_are_renamed_when_log_origin_changes(tmp_path: Path) -> None:
    before = create_service_keys(tmp_path, "vote.example/a")
    after = create_service_keys(tmp_path, "vote.example/b")
    assert after.log.note_key == NoteKey("vote.example/b", before.log.key.public)
    with pytest.raises(StateError) as caught:
        load_service_keys(tmp_path, "vote.example/a")
    assert caught.value.check == "BOX-5"


def test_roll_import_into_non_election_folder_raises_state_error(tmp_path: Path) -> None:
    with pytest.raises(StateError) as caught:
        election_folder_creation.import_roll(tmp_path, ROLL.encode())
    assert caught.value.check == "BOX-12"


def test_sealing_creates_verifiable_record_and_is_idempotent(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    election = seal_election(world.directory)
    assert [entry.voters for entry in election.manifest.roll] == [3, 2, 2]
    assert audit_record(world.record, until="sealed").verified
    before = world.files()
    assert seal_election(world.directory).id == election.id
    assert world.files() == before
    assert world.enter().phase == Phase.SEALED


@pytest.mark.parametrize("missing", ["keys.json", "drill.json"])
def test_sealing_without_key_ceremony_or_key_drill_is_rejected(
    world_of: Callable[[Path], World], drafted: Path, missing: str
) -> None:
    world = world_of(drafted)
    remove_file(ceremony_folder(world.directory) / missing)
    _seal_refused(world, StateError, "ACT-1")


@pytest.mark.on_disk
def test_sealing_without_roll_is_rejected(world_of: Callable[[Path], World], drafted: Path) -> None:
    world = world_of(drafted)
    (world.directory / "private" / "register.db").unlink()
    _seal_refused(world, StateError, "BOX-1")


def test_sealing_rejects_keys_that_do_not_match_key_policy(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    policy = make_draft().policy
    group = policy.groups[0]
    other = group.replace(members=(group.members[0].replace(name="Zoé Autre"), *group.members[1:]))
    write_draft(
        world.directory, make_draft().replace(policy=policy.replace(groups=(other, *policy.groups[1:])))
    )
    _seal_refused(world, VerificationError, "KEY-8")


def test_sealing_rejects_toy_keys_in_real_election(world_of: Callable[[Path], World], drafted: Path) -> None:
    world = world_of(drafted)
    write_draft(world.directory, make_draft().replace(mode="REAL"))
    _seal_refused(world, ParameterError, "MAN-11")


def test_sealing_with_non_empty_ballot_box_is_rejected(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world = world_of(drafted)
    world.context().ballots.store.add([PublishedBallot(b"d" * 32, b"s" * 32, 1, b"ballot")])
    _seal_refused(world, StateError, "ACT-1")


def test_sealing_checks_list_statement_digests_and_publishes_files(
    world_of: Callable[[Path], World], drafted: Path
) -> None:
    world, draft = world_of(drafted), make_draft()
    contest = draft.contests[0]
    text = b"%PDF profession"
    profession = Profession.make(file="a.pdf", digest=hashlib.sha256(text).digest())
    lists = (contest.lists[0].replace(professions=(profession,)), *contest.lists[1:])
    write_draft(world.directory, draft.replace(contests=(contest.replace(lists=lists), *draft.contests[1:])))
    write_durably(world.directory / "professions" / "a.pdf", text + b"!")
    _seal_refused(world, StateError, "REC-4")
    write_durably(world.directory / "professions" / "a.pdf", text)
    seal_election(world.directory)
    assert world.files()["professions/a.pdf"] == text
    assert audit_record(world.record, until="sealed").verified


def test_resealing_requires_reason_and_starts_new_log(
    world_of: Callable[[Path], World], sealed: Path
) -> None:
    world = world_of(sealed)
    old = world.enter().public
    election_folder_creation.import_roll(world.directory, ROLL.replace("Eve", "Eva").encode())
    _seal_refused(world, StateError, "ACT-1")
    new = seal_election(world.directory, reason="A name was misspelt.")
    assert (new.seal.supersedes, new.seal.reason) == ((old.id,), "A name was misspelt.")
    assert not {new.seal.log_key, new.seal.reference_key} & {old.seal.log_key, old.seal.reference_key}
    assert audit_record(world.record, until="sealed").verified
    assert audit_record(world.directory / f"record-{old.id.hex()[:8]}", until="sealed").verified
    assert seal_election(world.directory).id == new.id
    box = world.enter()
    box.open_vote()
    _seal_refused(world, StateError, "ACT-1", reason="Too late.")
    with pytest.raises(StateError) as caught:
        election_folder_creation.import_roll(world.directory, ROLL.encode())
    assert caught.value.check == "ACT-1"


@pytest.mark.parametrize("steps", range(5))
@pytest.mark.on_disk
def test_resealing_resumes_after_crash(world_of: Callable[[Path], World], sealed: Path, steps: int) -> None:
    world = world_of(sealed)
    private = world.directory / "private"
    old = world.enter().public
    election_folder_creation.import_roll(world.directory, ROLL.encode())
    marker = sealing.Resealing.make(election=old.id, reason="Again.")
    (private / "resealing.json").write_bytes(marker.to_bytes())
    if steps == 1:
        world.record.rename(world.directory / f"record-{old.id.hex()[:8]}")
    if steps > 1:
        sealing.set_aside_record(world.directory, old.id)
    if steps == 3:
        create_service_keys(private, "vote.example/box")
        (world.record / "professions").mkdir(parents=True)
        (world.record / "professions" / "old.pdf").write_bytes(b"left behind")
    if steps == 4:
        seal_election(world.directory)
        (private / "resealing.json").write_bytes(marker.to_bytes())
    new = seal_election(world.directory)
    assert new.seal.supersedes == (old.id,)
    assert not (private / "resealing.json").exists()
    assert audit_record(world.record, until="sealed").verified
    assert seal_election(world.directory).id == new.id


@pytest.mark.on_disk
def test_interrupted_first_sealing_succeeds_on_retry(world_of: Callable[[Path], World], sealed: Path) -> None:
    world = world_of(sealed)
    (world.directory / "private" / "log.json").unlink()
    shutil.rmtree(world.record / "tile")
    shutil.rmtree(world.record / "ballots")
    (world.record / "checkpoint").unlink()
    seal_election(world.directory)
    assert audit_record(world.record, until="sealed").verified


def test_counting_plan_can_change_after_roll_import(world_of: Callable[[Path], World], drafted: Path) -> None:
    world, draft = world_of(drafted), make_draft()
    one = draft.counting.units[0].replace(id="council", sections=("north", "south"))
    write_draft(
        world.directory, draft.replace(counting=draft.counting.replace(units=(one, draft.counting.units[2])))
    )
    election = seal_election(world.directory)
    assert [(entry.unit, entry.voters) for entry in election.manifest.roll] == [("council", 5), ("board", 2)]
    box = world.enter()
    world.clock.now = OPENS
    box.open_vote()
    assert box.slot("cyd", "council").unit == "council"
