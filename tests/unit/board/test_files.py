# SPDX-License-Identifier: GPL-3.0-or-later
"""Durable writes and bounded reads."""

from __future__ import annotations

import os
import stat
from pathlib import Path

import pytest

from evote.errors import StorageError
from evote.phrases import printable
from evote.storage import files
from evote.storage.files import walk_files


def test_durable_write_replaces_file_and_leaves_no_temporary_file(tmp_path: Path) -> None:
    path = tmp_path / "a" / "b" / "file"
    files.write_durably(path, b"one")
    files.write_durably(path, b"two", mode=0o600)
    assert path.read_bytes() == b"two"
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert [entry.name for entry in walk_files(tmp_path, leftovers=True)] == ["file"]


def test_failed_durable_write_keeps_old_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path = tmp_path / "file"
    files.write_durably(path, b"one")

    def fail(_descriptor: int) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(os, "fsync", fail)
    with pytest.raises(StorageError):
        files.write_durably(path, b"two")
    assert path.read_bytes() == b"one"
    assert list(tmp_path.iterdir()) == [path]


def test_temporary_file_cleanup_keeps_other_hidden_files(tmp_path: Path) -> None:
    (tmp_path / "deep").mkdir()
    (tmp_path / "deep" / ".file.0123456789abcdef.tmp").write_bytes(b"half")
    (tmp_path / ".keep").write_bytes(b"")
    files.remove_temporary_files(tmp_path)
    files.remove_temporary_files(tmp_path / "absent")
    assert [entry.name for entry in walk_files(tmp_path, leftovers=True)] == [".keep"]


def test_bounded_read_rejects_oversized_missing_or_special_file(tmp_path: Path) -> None:
    path = tmp_path / "file"
    path.write_bytes(b"12345")
    assert files.read_bounded(path, 5) == b"12345"
    os.mkfifo(tmp_path / "pipe")
    cases = [(path, 4), (tmp_path / "absent", 5), (tmp_path, 5), (tmp_path / "pipe", 5), (Path("a\0b"), 5)]
    for bad, limit in cases:
        with pytest.raises(StorageError):
            files.read_bounded(bad, limit)


def test_durable_write_to_invalid_path_raises_storage_error(tmp_path: Path) -> None:
    (tmp_path / "file").write_bytes(b"")
    (tmp_path / "folder").mkdir()
    for path in (tmp_path / "file" / "x", tmp_path / "folder", tmp_path / ("n" * 300), tmp_path / "a\0b"):
        with pytest.raises(StorageError):
            files.write_durably(path, b"")


def test_printable_file_name_escapes_control_and_non_utf8_bytes() -> None:
    assert printable(os.fsdecode(b"a\xff\x1b[31mb")) == "a\\xff\\x1b[31mb"
