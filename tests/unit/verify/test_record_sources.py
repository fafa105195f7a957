# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifying a record that is given as a storage or as an untrusted mapping of names to bytes."""

from __future__ import annotations

from concurrent.futures import Executor
from pathlib import Path
from types import MappingProxyType
from unittest.mock import Mock

import pytest

from evote import RecordFolder
from evote.errors import NoRecord, ParameterError, VerificationError
from evote.storage import MemoryStorage, StoragePath, copy_files, read_files
from evote.storage.election.ballot_lookup import _ballot_at
from evote.storage.election.log_reader import LogReader
from evote.storage.file_location_type import RecordSource
from evote.storage.folder import FolderStorage
from evote.verify import (
    Engine,
    VerificationCache,
    VerifyOptions,
    audit_record,
    check_reference,
    log_audit,
    verify_closing,
    verify_record,
)
from evote.verify.file_inventory import has_count_files
from evote.verify.incremental import audit_since
from support.ambiguous_tars import header
from support.no_io import without_io
from support.simulator import World, in_memory, small_world


@pytest.fixture(scope="module")
def closed() -> tuple[World, dict[str, bytes]]:
    """A closed election, and a copy of its record from before the closing."""
    world = small_world(in_memory(), votes={"one-all": ["a", "b"]})
    older = read_files(world.record.path)
    world.close()
    return world, older


@pytest.fixture
def files(closed) -> dict[str, bytes]:
    return read_files(closed[0].record.path)


def test_every_kind_of_record_source_verifies(closed, files, tmp_path) -> None:
    world, older = closed
    copy_files(files, tmp_path)
    sources: list[RecordSource] = [
        str(tmp_path),
        FolderStorage(tmp_path),
        MemoryStorage(files),
        world.record.path,
        MappingProxyType(files),
    ]
    for source in sources:
        verify_record(source, until="closed")
        assert RecordFolder(source).election().id == world.election.id
        assert LogReader(source, world.log_signer.note_key).checkpoint == world.reader().checkpoint
    assert isinstance(RecordFolder(str(tmp_path)).path, Path)
    assert isinstance(RecordFolder(files).path, StoragePath)
    assert audit_since(files, older, means=VerifyOptions(), until="closed").verified


def test_verifying_in_memory_record_uses_no_workers_no_cache_and_no_temporary_file(
    closed, files, monkeypatch
) -> None:
    monkeypatch.setattr(log_audit, "_SQUARES_IN_MEMORY", 1)  # a record on disk would spill its digests
    executor, cache = Mock(Executor), Mock(VerificationCache)
    options = VerifyOptions(Engine(executor, 2), cache, trusting=True)
    with without_io():
        assert verify_closing(files, means=options).sums["one-all"].ballots == 2
        assert audit_since(files, closed[1], means=options, until="closed").verified
    assert executor.mock_calls == cache.mock_calls == []


@pytest.mark.parametrize(
    "name",
    [
        "", ".", "..", "../x", "a/../seal.json", "/x", "a//b", "./seal.json", "a/", "a/.", "a\0b", "..\\x", "C:x",
        "seal.json/x", "tile", pytest.param("x" * 256, id="long"), pytest.param("a/" * 100_000 + "a", id="deep"),
        5, b"seal.json", None,
    ],
)  # fmt: skip
def test_auditing_record_dict_with_invalid_file_name_raises_parameter_error(files, name) -> None:
    for mapping in ({**files, name: b"x"}, {name: b"x", **files}):
        with pytest.raises(ParameterError):
            audit_record(mapping)


@pytest.mark.parametrize("contents", ["text", 5, None, [1], {"nested": b""}])
def test_auditing_record_dict_with_non_bytes_contents_raises_parameter_error(files, contents) -> None:
    with pytest.raises(ParameterError):
        audit_record({**files, "seal.json": contents})


@pytest.mark.parametrize("source", [None, 5, b"record", [("seal.json", b"")]])
def test_record_source_of_wrong_type_raises_parameter_error(source) -> None:
    with pytest.raises(ParameterError):
        verify_record(source)


def test_auditing_empty_record_dict_raises_no_record_error() -> None:
    with pytest.raises(NoRecord):
        audit_record({})


@pytest.mark.parametrize(
    "changes",
    [
        {"...": b"", "a\nb": b"", "\udcff": b"x", "x" * 200: b"", "a/" * 31 + "a": b""},
        {".DS_Store": b"", "tile/Thumbs.db": b""},
        {"open.json": b""},
        {"open.json": None, "open.json/x": b"x"},
        {"checkpoint": None, "checkpoint/x": b"x"},
        {"events": b"x"},
        {"private/log.key": b"", "tile/0/000.p/1": b"x"},  # must not pass for the office's own record
    ],
    ids=lambda changes: ascii(next(iter(changes))),
)
def test_auditing_record_dict_with_unexpected_files_gives_same_findings_as_folder(
    files, tmp_path, changes
) -> None:
    files = {name: data for name, data in (files | changes).items() if data is not None}
    for name, data in files.items():
        (path := tmp_path / "copy" / name).parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(data)
    on_disk, from_mapping = (audit_record(record, until="closed") for record in (tmp_path / "copy", files))
    assert [(finding.check, finding.subject) for finding in from_mapping.failures] == [
        (finding.check, finding.subject.replace(str(tmp_path / "copy"), "<memory>"))
        for finding in on_disk.failures
    ]
    assert from_mapping.verified is on_disk.verified is (".DS_Store" in changes)
    assert len(from_mapping.left_alone) == len(on_disk.left_alone)


@pytest.mark.parametrize("name", ["seal.json", "keys.json", "checkpoint"])
def test_any_main_file_makes_a_folder_a_damaged_record_rather_than_none(name: str) -> None:
    assert audit_record({name: b"{}"}).failures


def test_reading_a_file_of_a_missing_folder_raises_no_record_error(tmp_path) -> None:
    with pytest.raises(NoRecord):
        RecordFolder(tmp_path / "missing").bytes_of("seal.json")


def test_tar_file_with_a_member_outside_the_record_has_a_finding(tmp_path) -> None:
    path = tmp_path / "record.tar"
    path.write_bytes(header("record/seal.json", b"0") + header("signal.py", b"0") + bytes(1024))
    assert [finding.check for finding in audit_record(path).failures] == ["RCV-2"]


def test_reference_is_checked_only_in_a_record_of_the_announced_election(files) -> None:
    with pytest.raises(VerificationError, match="not from the expected election"):
        check_reference(files, "", 0, election=bytes(32))
    with pytest.raises(NoRecord):
        check_reference({"notes.txt": b""}, "", 0, election=bytes(32))


def test_ballot_is_not_described_if_its_tile_has_changed_since_the_search(closed) -> None:
    world, _ = closed
    with pytest.raises(VerificationError, match="do not match the entries"):
        _ballot_at(world.reader(), world.election, 2, bytes(32))


def test_files_of_the_count_are_noticed_wherever_they_are(files) -> None:
    assert not has_count_files(RecordFolder(files))
    for name in ("sums/one.json", "minutes.json"):
        assert has_count_files(RecordFolder(files | {name: b"{}"}))
