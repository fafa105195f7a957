# SPDX-License-Identifier: GPL-3.0-or-later
"""Dealing, file exchange and every step of a trustee, with the election and the share files in memory."""

from __future__ import annotations

import pytest

from evote import (
    BallotBox,
    Choice,
    Office,
    ParameterError,
    StateError,
    Trustee,
    encrypt_ballot,
    verify_record,
)
from evote.manifest import KeyPolicy
from evote.office.ceremony import dealer_key_generation
from evote.office.ceremony.share_files import read_share_file, recode_share_file
from evote.office.ceremony.share_handover import hand_over, unclaimed_share_files, write_share
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.storage.file_location_type import is_within
from evote.storage.files import write_durably
from support.duties import perform_duty
from support.simulator import OPENS, PROFESSION, contest, dealt, draft

POLICY = KeyPolicy.of({"ada": "Ada", "bea": "Bea"}, threshold=2)
CODES = {"ada": "hidden words number one", "bea": "hidden words number two"}


@pytest.fixture
def office(monkeypatch) -> Office:
    monkeypatch.setattr(dealer_key_generation, "deal_keys", lambda _: dealt("toy-512", POLICY, "TEST")[0])
    plan = draft((contest("one").replace(accept_small=True),), policy=POLICY)
    return Office.create(MemoryStorage(), plan, workers=2, clock=lambda: OPENS)


@pytest.mark.e2e
def test_trustees_complete_election_in_memory_without_touching_state_folder(office, tmp_path) -> None:
    drive, copy = MemoryStorage(), MemoryStorage()
    files = office.deal_keys(CODES, drive)
    trustees = [Trustee.open(office.folder, files[name], code) for name, code in CODES.items()]
    office.drill(trustees)
    office.import_roll([{"voter_id": str(number), "name": "Voter"} for number in range(3)])
    write_durably(office.folder / "professions" / "a.txt", PROFESSION)
    office.seal()
    office.open_vote()
    with BallotBox.open(office.folder, clock=office.clock) as box:
        for voter in "012":
            box.cast(voter, encrypt_ballot(box.public, box.slot(voter, "one"), Choice("a")).to_bytes())
    office.close_vote()
    office.start_count()
    office.export(copy)
    for name, code in CODES.items():
        assert len(perform_duty(Trustee.open(copy, files[name], code), "decrypt", workers=2)) == 1
    assert len([name for name in read_files(drive) if name.endswith(".served")]) == 2
    assert len(office.collect(copy).brought) == 2
    assert office.count().results["one-all"].counts[1] == 3
    verify_record(office.record)
    for trustee in trustees:
        assert trustee.destroy().name == "destroyed.json"
    # The shares are gone. What each tool saw of the public record stays, as it would in the state folder.
    assert {name.rsplit(".", 1)[1] for name in read_files(drive)} == {"seen", "openings", "box", "compared"}
    assert list(tmp_path.iterdir()) == []  # it holds the state folder


def test_key_generation_hands_each_share_file_to_callback_before_saving_public_key(office) -> None:
    drives = {name: StoragePath(MemoryStorage()) for name in CODES}

    def write(file):
        assert not is_key_dealt(office.folder)
        return write_share(file, drives[file.header.trustee])

    files = office.deal_keys(CODES, write)
    assert files == {name: drive / f"{name}.share" for name, drive in drives.items()}
    assert read_share_file(files["bea"]).header.keys == read_keys(office.folder).digest()


def test_key_generation_saves_no_key_if_share_file_cannot_be_stored(office) -> None:
    def unplugged(_):
        raise OSError

    with pytest.raises(OSError):
        office.deal_keys(CODES, unplugged)
    assert not is_key_dealt(office.folder)


def test_key_generation_removes_share_files_if_key_was_not_saved(office, monkeypatch) -> None:
    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    drive = MemoryStorage()
    monkeypatch.setattr(dealer_key_generation, "record_key_operation", interrupted)
    with pytest.raises(KeyboardInterrupt):
        office.deal_keys(CODES, drive)
    assert read_files(drive) == {}


def test_in_memory_key_share_file_can_be_moved_and_given_new_activation_code(office) -> None:
    common, own = StoragePath(MemoryStorage()), StoragePath(MemoryStorage())
    source = office.deal_keys(CODES, common)["ada"]
    file = read_share_file(source)
    assert unclaimed_share_files(office.folder) == {}  # only folders on a disk are remembered
    with pytest.raises(ParameterError):
        hand_over(source, file, common / "ada")
    path = hand_over(source, file, own)
    recode_share_file(path, file, CODES["ada"], "other hidden words")
    assert (list(read_files(common)), list(read_files(own))) == (["bea.share"], ["ada.share"])
    assert Trustee.open(office.folder, path, "other hidden words").person.name == "Ada"


def test_export_into_office_folder_in_memory_raises_state_error(office) -> None:
    with pytest.raises(StateError) as refused:
        office.export(office.folder / "copy")
    assert refused.value.check == "EXC-4"


def test_path_containment_check_follows_symlinks_and_distinguishes_storages(tmp_path) -> None:
    (tmp_path / "home").mkdir()
    (tmp_path / "link").symlink_to(tmp_path / "home")
    assert is_within(tmp_path / "link" / "new" / "deeper", tmp_path / "home")
    assert not is_within(tmp_path / "homely", tmp_path / "home")
    assert not is_within(StoragePath(MemoryStorage()), StoragePath(MemoryStorage()))
    assert not is_within(tmp_path, StoragePath(MemoryStorage()))
