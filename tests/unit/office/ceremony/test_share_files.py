# SPDX-License-Identifier: GPL-3.0-or-later
"""KEY-11, KEY-12: changing a share file's activation code and destroying the file, both crash-safe."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.crypto.password_encryption import TOY_COST
from evote._core.record.key_share import KeyShareFile
from evote.errors import ParameterError, StateError, StorageError
from evote.keys.share_encryption import open_key_share, seal_key_share
from evote.office.ceremony import share_files
from evote.office.ceremony.share_files import (
    destroy_share_file,
    is_half_destroyed,
    recode_share_file,
    verify_can_destroy,
)
from evote.storage import folder as folder_storage
from support.simulator import dealt

OLD, NEW = "the old code", "the new code"
KEYS = dealt()[0].record


@pytest.fixture
def path(tmp_path) -> Path:
    """A share file alone in a folder."""
    file = seal_key_share(KEYS, "moreau", dealt()[0].secrets["moreau"], OLD, TOY_COST)
    (tmp_path / "stick").mkdir()
    (tmp_path / "stick" / "moreau.share").write_bytes(file.to_bytes())
    return tmp_path / "stick" / "moreau.share"


def read(path: Path) -> KeyShareFile:
    return KeyShareFile.from_bytes(path.read_bytes())


def names(path: Path) -> list[str]:
    return sorted(one.name for one in path.parent.iterdir())


def test_changing_activation_code_keeps_key_share_and_invalidates_old_one(path) -> None:
    before = read(path)
    recode_share_file(path, before, OLD, NEW)
    after = read(path)
    assert names(path) == ["moreau.share"]
    assert path.stat().st_mode & 0o777 == 0o600
    assert after.header == before.header
    assert after.sealed.salt != before.sealed.salt
    assert open_key_share(KEYS, after, NEW).secret == open_key_share(KEYS, before, OLD).secret
    with pytest.raises(StateError) as refused:
        open_key_share(KEYS, after, OLD)
    assert refused.value.check == "KEY-9"


@pytest.mark.parametrize(
    ("old", "new", "kind"), [("wrong code", NEW, StateError), (OLD, "short", ParameterError)]
)
def test_rejected_activation_code_change_leaves_share_file_unchanged(path, old, new, kind) -> None:
    before = path.read_bytes()
    with pytest.raises(kind) as refused:
        recode_share_file(path, read(path), old, new)
    assert refused.value.check == "KEY-9"
    assert path.read_bytes() == before
    assert names(path) == ["moreau.share"]


def test_activation_code_change_keeps_old_file_if_read_back_differs(path, monkeypatch) -> None:
    """A medium that writes something else than it is told: the old file stays."""
    before = path.read_bytes()
    create = share_files.create_file
    monkeypatch.setattr(share_files, "create_file", lambda to, data, *, mode: create(to, before, mode=mode))
    with pytest.raises(StateError):
        recode_share_file(path, read(path), OLD, NEW)
    assert path.read_bytes() == before
    assert names(path) == ["moreau.share"]


def test_activation_code_change_on_full_disk_keeps_old_file(path, monkeypatch) -> None:
    before = path.read_bytes()

    def full(*_: object, **__: object) -> None:
        raise OSError(28, "No space left on device")

    monkeypatch.setattr(share_files, "create_file", full)
    with pytest.raises(StorageError) as refused:
        recode_share_file(path, read(path), OLD, NEW)
    assert refused.value.check == "KEY-11"
    assert path.read_bytes() == before


def test_key_share_destruction_removes_only_that_shares_files(path) -> None:
    beside = (
        ".moreau.share.00ff.tmp",
        "moreau.share.0123456789abcdef.served",
        "moreau.share.0123456789abcdef.served.lock",
    )
    for name in (*beside, "petit.share", "notes.txt"):
        (path.parent / name).write_bytes(b"something")
    (path.parent / "link.share").symlink_to(path.parent / "petit.share")
    assert destroy_share_file(path) == 4
    assert names(path) == ["link.share", "notes.txt", "petit.share"]
    assert destroy_share_file(path) == 0


def test_key_share_file_is_overwritten_before_removal(path, monkeypatch) -> None:
    secret, seen = path.read_bytes(), []
    remove = share_files.remove_file

    def looking(doomed: Path) -> None:
        seen.append((doomed.name, doomed.read_bytes()))
        remove(doomed)

    monkeypatch.setattr(share_files, "remove_file", looking)
    writes = []
    overwrite = share_files._overwrite
    monkeypatch.setattr(
        share_files, "_overwrite", lambda one: (writes.append(one.read_bytes()), overwrite(one))
    )
    destroy_share_file(path)
    assert writes == [secret]
    assert [data for _, data in seen] == [b""]
    assert "moreau" not in seen[0][0]


@pytest.mark.parametrize("place", range(7))
def test_interrupted_key_share_destruction_completes_on_retry(path, monkeypatch, place: int) -> None:
    """Killed at any rename, write or removal: there is a share, or what the next run removes."""
    secret, count = path.read_bytes(), iter(range(100))

    class Killed(BaseException):
        pass

    def dying(do):
        def step(*arguments):
            if next(count) == place:
                raise Killed
            return do(*arguments)

        return step

    with monkeypatch.context() as patch:
        patch.setattr(Path, "replace", dying(Path.replace))
        patch.setattr(folder_storage, "sync_folder", dying(folder_storage.sync_folder))
        patch.setattr(share_files, "_overwrite", dying(share_files._overwrite))
        patch.setattr(share_files, "remove_file", dying(share_files.remove_file))
        patch.setattr(share_files, "sync_folder", dying(share_files.sync_folder))
        with pytest.raises(Killed):
            destroy_share_file(path)
    assert path.exists() == (place == 0)
    if place == 0:
        assert path.read_bytes() == secret
    else:
        assert is_half_destroyed(path) or place >= 4
    destroy_share_file(path)
    left = [one for one in path.parent.iterdir() if one.stat().st_size]
    assert not left


def test_key_share_destruction_check_fails_on_read_only_drive(path, monkeypatch) -> None:
    verify_can_destroy(path)

    def refusing(*_: object, **__: object) -> None:
        raise OSError(30, "Read-only file system")

    monkeypatch.setattr(Path, "open", refusing)
    with pytest.raises(StorageError) as refused:
        verify_can_destroy(path)
    assert refused.value.check == "KEY-12"
