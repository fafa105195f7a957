# SPDX-License-Identifier: GPL-3.0-or-later
"""SHR-5: the files that record which closing root a key share has decrypted for."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote.errors import StateError, StorageError
from evote.office.trustee.share_usage import FileShareUsageLog, ShareUsage, state_folder
from evote.storage import MemoryStorage, StoragePath, read_files

KEYS, ELECTION, ROOT = b"k" * 32, b"e" * 32, b"r" * 32


def test_share_usage_log_allows_decrypting_same_closed_log_again(tmp_path) -> None:
    for _ in range(3):
        FileShareUsageLog((tmp_path / "a", tmp_path / "b")).bind(KEYS, ELECTION, ROOT)
    assert ShareUsage.from_bytes((tmp_path / "a").read_bytes()) == ShareUsage.from_bytes(
        (tmp_path / "b").read_bytes()
    )


@pytest.mark.parametrize(
    "other", [(b"x" * 32, ELECTION, ROOT), (KEYS, b"x" * 32, ROOT), (KEYS, ELECTION, b"x" * 32)]
)
@pytest.mark.parametrize("kept", ["a", "b"])
def test_share_usage_log_rejects_different_keys_election_or_closing_root(tmp_path, other, kept) -> None:
    FileShareUsageLog((tmp_path / kept,)).bind(KEYS, ELECTION, ROOT)
    before = (tmp_path / kept).read_bytes()
    with pytest.raises(StateError) as caught:
        FileShareUsageLog((tmp_path / "a", tmp_path / "b")).bind(*other)
    assert caught.value.check == "SHR-5"
    assert [path.name for path in tmp_path.iterdir() if path.suffix != ".lock"] == [kept]
    assert (tmp_path / kept).read_bytes() == before


def test_share_usage_log_needs_only_one_writable_location(tmp_path) -> None:
    (tmp_path / "file").write_bytes(b"")
    FileShareUsageLog((tmp_path / "file" / "a", tmp_path / "deep" / "b")).bind(KEYS, ELECTION, ROOT)
    assert (tmp_path / "deep" / "b").exists()


def test_share_usage_log_without_writable_location_raises_storage_error(tmp_path) -> None:
    (tmp_path / "file").write_bytes(b"")
    with pytest.raises(StorageError) as caught:
        FileShareUsageLog((tmp_path / "file" / "a",)).bind(KEYS, ELECTION, ROOT)
    assert caught.value.check == "SHR-5"
    with pytest.raises(StorageError):
        FileShareUsageLog(()).bind(KEYS, ELECTION, ROOT)


def test_damaged_share_usage_log_raises_state_error_and_is_not_overwritten(tmp_path) -> None:
    (tmp_path / "a").write_bytes(b"{}")
    with pytest.raises(StateError) as caught:
        FileShareUsageLog((tmp_path / "a",)).bind(KEYS, ELECTION, ROOT)
    assert caught.value.check == "SHR-5"
    assert str(tmp_path / "a") in str(caught.value)
    assert (tmp_path / "a").read_bytes() == b"{}"
    (tmp_path / "a").unlink()
    FileShareUsageLog((tmp_path / "a",)).bind(KEYS, ELECTION, ROOT)


@pytest.mark.parametrize("damaged", ["a", "b"])
def test_damaged_share_usage_log_is_repaired_from_second_copy(tmp_path, damaged) -> None:
    places = (tmp_path / "a", tmp_path / "b")
    FileShareUsageLog(places).bind(KEYS, ELECTION, ROOT)
    (tmp_path / damaged).write_bytes(b"")
    with pytest.raises(StateError) as caught:
        FileShareUsageLog(places).bind(KEYS, ELECTION, b"x" * 32)
    assert caught.value.check == "SHR-5"
    FileShareUsageLog(places).bind(KEYS, ELECTION, ROOT)
    assert (tmp_path / "a").read_bytes() == (tmp_path / "b").read_bytes()


def test_state_folder_prefers_evote_state_home_then_xdg_then_home(monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_STATE_HOME", "/own")
    monkeypatch.setenv("XDG_STATE_HOME", "/xdg")
    assert state_folder() == Path("/own")
    monkeypatch.delenv("EVOTE_STATE_HOME")
    assert state_folder() == Path("/xdg/evote")
    monkeypatch.delenv("XDG_STATE_HOME")
    assert state_folder() == Path.home() / ".local" / "state" / "evote"


def test_share_usage_log_is_separate_for_each_key_and_trustee(tmp_path, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_STATE_HOME", str(tmp_path / "state"))
    for number, (trustee, keys) in enumerate([("moreau", KEYS), ("roux", KEYS), ("moreau", b"x" * 32)]):
        memory = FileShareUsageLog.of_share_file(tmp_path / "usb" / f"{number}.share", trustee, keys)
        memory.bind(keys, bytes([number]) * 32, ROOT)
    assert len(list((tmp_path / "state" / "served").glob("*.json"))) == 3
    assert len(list((tmp_path / "usb").glob("*.served"))) == 3


def test_usage_log_of_in_memory_key_share_is_stored_beside_it_and_not_on_disk(tmp_path) -> None:
    drive = StoragePath(MemoryStorage())
    FileShareUsageLog.of_share_file(drive / "roux.share", "roux", KEYS).bind(KEYS, ELECTION, ROOT)
    with pytest.raises(StateError) as caught:
        FileShareUsageLog.of_share_file(drive / "roux.share", "roux", KEYS).bind(KEYS, ELECTION, b"x" * 32)
    assert caught.value.check == "SHR-5"
    assert list(read_files(drive)) == [f"roux.share.{KEYS.hex()[:16]}.served"]
    assert list(tmp_path.iterdir()) == []  # it holds the state folder


def test_share_usage_log_accepts_only_one_of_concurrent_conflicting_decryptions(tmp_path) -> None:
    """Comparing and writing happen under one lock: of many simultaneous closing roots exactly one is served."""
    from concurrent.futures import ThreadPoolExecutor

    for attempt in range(5):
        memory = FileShareUsageLog((tmp_path / f"{attempt}.a", tmp_path / f"{attempt}.b"))

        def bind(number: int, memory=memory) -> bool:
            try:
                memory.bind(b"k" * 32, b"e" * 32, bytes([number]) * 32)
            except StateError:
                return False
            return True

        with ThreadPoolExecutor(8) as pool:
            assert sum(pool.map(bind, range(8))) == 1
