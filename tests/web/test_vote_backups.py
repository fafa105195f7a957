# SPDX-License-Identifier: GPL-3.0-or-later
"""The backups of `Elections`: their arguments, their files, which of them stay, and their erasure."""

from __future__ import annotations

import io
import re
import shutil
import sqlite3
import sys
from collections.abc import Iterator
from contextlib import closing
from hashlib import sha256
from pathlib import Path
from unittest.mock import patch

import pytest

from evote import BallotBox
from evote.errors import CouldNotCheck, ParameterError, StateError
from evote.office.remote.file_closure import FileClosure
from evote.storage.election.spare_folder import claim_spares, spare_ballot_count
from evote.storage.files import read_files, try_lock
from evote.web._hosting.backup import local_buffer
from evote.web._hosting.backup.file import VOTE_FORMAT, BackupError, BackupWriter, read_backup
from evote.web._hosting.backup.local_buffer import buffered_in
from evote.web._hosting.backup.retention import files_to_keep
from evote.web._hosting.backup.schedule import BackupSchedule
from evote.web._hosting.backup.state import KeptFile
from evote.web._hosting.backup.vote_file import list_backups, unpack_vote_backup
from evote.web._hosting.child_process import run_module
from evote.web._hosting.integrity.state import check_lock_path
from evote.web._hosting.jobs.backup import BackupJob
from evote.web._hosting.jobs.job import BusyError
from evote.web.elections.backups import VoteBackups, back_up_now, backup_warnings
from support.embedded import Host, hosting
from support.hosted import OPENS

KEY = sha256(b"for tests").digest()


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    folders = {name: tmp_path / name for name in ("backup_to", "spare")}
    for folder in folders.values():
        folder.mkdir()
    with hosting(tmp_path / "votes", backup_key=KEY.hex(), **folders) as running:
        running.open()
        yield running


def files(host: Host) -> list[Path]:
    return list_backups(host.folder.parent / "backup_to", "agm")


def warnings(host: Host) -> str:
    return " ".join(map(str, backup_warnings(host.votes._votes.settings)))


def names_a_voter(file: Path) -> bool:
    with file.open("rb") as opened:
        return any(b"Bo Duc" in chunk for _name, chunk in read_backup(opened, KEY, VOTE_FORMAT))


@pytest.mark.parametrize(
    "key",
    [
        None,
        "",
        "hunter2",
        KEY,
        KEY.hex()[2:],
        "ab" * 32,
        KEY.hex()[:32] * 2,
        bytes(range(32)).hex(),
        b"The quick brown fox jumps over a".hex(),
    ],
    ids=range(9),
)
def test_weak_key_is_refused_with_the_command_that_makes_one(tmp_path: Path, key: object) -> None:
    with pytest.raises(ParameterError, match=r"openssl rand -hex 32$"):
        Host(tmp_path / "votes", backup_to=tmp_path / "backups", backup_key=key)


@pytest.mark.parametrize(
    ("backup_to", "spare"),
    [("b", "b/s"), ("s/b", "s"), ("b", "link/s"), ("votes", None), ("votes/elections/b", "s"), ("", "s")],
)
def test_folders_must_be_apart(tmp_path: Path, monkeypatch, backup_to: str, spare: str | None) -> None:
    monkeypatch.chdir(tmp_path)
    Path("link").symlink_to("votes")
    with pytest.raises(ParameterError, match="folder"):
        Host(Path("votes"), backup_to=backup_to, backup_key=KEY.hex(), spare=spare)


def test_file_is_written_by_the_scheduler_and_holds_the_vote_without_its_keys(
    host: Host, tmp_path: Path
) -> None:
    """BAK-31, BAK-32"""
    before = files(host)
    host.cast("1", "together")
    host.at(OPENS + 599)
    assert files(host) == before
    host.at(OPENS + 600)
    index = unpack_vote_backup(newest := files(host)[0], KEY, tmp_path / "out")
    assert (index.name, index.time, index.ballots) == ("agm", OPENS + 600, 1)
    names = " ".join(read_files(tmp_path / "out"))
    assert [part for part in ("used-keys/", "slot.key", "server-key", "backups.json") if part in names] == [
        "used-keys/"
    ]
    assert b"Bo Duc" not in newest.read_bytes()
    assert newest.stat().st_mode & 0o077 == 0
    assert not warnings(host)
    with pytest.raises(BackupError, match="does not open"):
        unpack_vote_backup(newest, bytes(32), tmp_path / "other")
    host.votes["agm"].office.folder.rename(tmp_path / "lost")
    assert "restore that vote" in warnings(host)
    assert "holds keys" in warnings(host)


def kept_after(story: str) -> list[int]:
    """Play backups (.), incomplete ones (x), acts (!) and sound checks of two votes, and number the kept backups."""
    kept, checks, period, number, now = [], {Path("a"): 0, Path("b"): 0}, 0, 0, 1
    for event in story:
        if event in "ab":
            checks[Path(event)] = now = now + 1  # the backups that follow have the same second
        elif event == "!":
            period += 1
        else:
            number += 1
            new = KeptFile(
                path=str(number), is_complete=event == ".", finished=now, checks=checks, period=str(period)
            )
            kept = [file for file in (*kept, new) if file in files_to_keep(kept, new)]
    return [int(file.path.name) for file in kept]


@pytest.mark.parametrize(
    ("story", "kept"),
    [
        ("......", [1, 5, 6]),
        ("...ab.", [3, 4]),
        ("...ab......", [3, 4, 8, 9]),
        ("...ab..!....", [3, 6, 8, 9]),
        (".ab...a...b...", [2, 6, 9, 10]),
        ("..abxxx", [2, 5]),
    ],
)
def test_checked_backup_and_the_first_after_an_act_stay(story: str, kept: list[int]) -> None:
    """BAK-33"""
    assert kept_after(story) == kept


def test_purge_during_a_backup_replaces_every_file(host: Host) -> None:
    """BAK-34"""
    host.count()
    vote, finish = host.votes["agm"], BackupWriter.finish
    file = files(host)[0]
    shutil.copy(file, file.with_name(f"000000{file.name[6:]}"))  # unlisted, as from before a restore
    assert all(map(names_a_voter, files(host)))

    def purge_and_finish(writer: BackupWriter) -> None:
        FileClosure.read(vote).close(by="The secretary")
        finish(writer)

    with patch.object(BackupWriter, "finish", purge_and_finish):
        host.at(FileClosure.read(vote).purgeable_at + 86_400)
    host.votes.tick()
    assert [*map(names_a_voter, files(host))] == [False]


def test_erasure_keeps_the_earlier_files_of_an_open_vote_whose_damage_no_check_has_seen(host: Host) -> None:
    """BAK-34. On a site, the erasure is that of another vote."""

    def cast_meanwhile(_context: object) -> list[bytes]:
        host.cast("2", "together")
        return []

    def back_up_after(erasure: str) -> str:
        with patch.object(VoteBackups, "_erased_shares", return_value=[erasure]):
            return " ".join(map(str, back_up_now(host.votes._votes.settings, "agm")))

    host.cast("1", "together")
    with patch("evote.office.box.copied_stores._logged_digests", cast_meanwhile):
        assert not back_up_after("one")
    (good,) = files(host)
    with closing(sqlite3.connect(host.votes["agm"].office.folder / "private/box.db")) as box, box:
        box.execute("UPDATE sealed SET sealed = zeroblob(length(sealed))")
    for _ in range(2):
        assert "was altered" in back_up_after("another")
    assert good in files(host)


def test_delete_waits_for_the_disk_and_spares_a_namesakes_backups(host: Host, tmp_path: Path) -> None:
    subfolder = files(host)[0].parent
    (other := subfolder / f"1-2027-01-01T000000Z-{'0' * 16}.evote-backup").touch()
    subfolder.rename(tmp_path / "unmounted")
    host.at(OPENS + 600)
    assert "mount the disk" in warnings(host)
    assert "backup" in [alert.kind for alert in host.votes["agm"].status().alerts]
    with pytest.raises(CouldNotCheck, match="mount the disk"):
        host.votes.delete("agm")
    (tmp_path / "unmounted").rename(subfolder)
    host.votes.delete("agm")
    assert [*subfolder.iterdir(), *(tmp_path / "spare").iterdir()] == [other]


def test_spare_stops_a_rolled_back_disk_until_a_restore(host: Host, tmp_path: Path) -> None:
    """BAK-35"""
    folder = host.votes["agm"].office.folder
    host.cast("1", "together")
    shutil.copytree(folder, tmp_path / "snapshot")
    host.cast("2", "together")
    host.at(OPENS + 600)
    good = files(host)[0]
    host.votes._votes.sealed_votes.close("agm")
    shutil.rmtree(folder)
    (tmp_path / "snapshot").rename(folder)
    with pytest.raises(StateError, match="held 2 ballots, but now holds 1"):
        BallotBox.open(folder, clock=host.clock).close()
    for _ in range(3):
        back_up_now(host.votes._votes.settings, "agm")
    assert good in files(host)
    assert "holds a damaged vote" in warnings(host)
    assert spare_ballot_count(folder / "private") == 2
    claim_spares(folder / "private", *(tmp_path / "spare").iterdir())
    assert spare_ballot_count(folder / "private") == 0


def test_backup_excludes_checks_and_ends_once_the_vote_is_restored_elsewhere(
    host: Host, tmp_path: Path
) -> None:
    (lock := check_lock_path(host.votes["agm"].office.folder)).touch()

    def finish(_writer: BackupWriter) -> None:
        with try_lock(lock) as is_free:
            assert not is_free

    with patch.object(BackupWriter, "finish", finish):
        assert not back_up_now(host.votes._votes.settings, "agm")
    before = files(host)
    claim_spares(tmp_path / "elsewhere", *(tmp_path / "spare").iterdir())
    assert "restored elsewhere" in str(back_up_now(host.votes._votes.settings, "agm"))
    assert files(host) == before


@pytest.mark.parametrize(
    "program", [pytest.param(sys.executable, id="python", marks=pytest.mark.e2e), "missing/uwsgi"]
)
def test_subprocess_writes_a_backup(host: Host, tmp_path: Path, monkeypatch, program: str) -> None:
    (tmp_path / "evote.py").write_text("raise SystemExit('imported from the working directory')")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(sys, "executable", program)
    before = files(host)
    schedule = BackupSchedule(VoteBackups.of(host.votes._votes.settings, host.votes["agm"].office.folder))
    schedule.back_up(in_subprocess=True)
    assert not schedule.state.failure
    assert files(host)[0] not in before
    assert names_a_voter(files(host)[0])


@pytest.mark.smoke
def test_failed_child_is_logged_with_its_trace_but_without_the_errors_text(caplog) -> None:
    assert run_module("timeit", "raise KeyError('Ada Roy')", seconds=600) == b""
    assert re.search(r"exit status 1; File .*; KeyError", caplog.text)
    assert "Ada Roy" not in caplog.text


def test_backup_goes_to_its_disk_last_unless_local_space_runs_short(tmp_path: Path) -> None:
    target = io.BytesIO()
    with (
        patch.object(local_buffer, "is_low", side_effect=[False, True]),
        buffered_in(tmp_path, target) as buffer,
    ):
        buffer.write(b"a")
        assert (target.getvalue(), list(tmp_path.iterdir())) == (b"", [])
        buffer.write(b"b")
        buffer.write(b"c")
        assert target.getvalue() == b"abc"
    assert target.getvalue() == b"abc"


def test_ended_votes_leave_a_place_for_the_backup_of_an_open_one(monkeypatch) -> None:
    monkeypatch.setattr("evote.web._hosting.jobs.backup.has_ended", lambda folder: folder.name != "open")
    job = BackupJob(None)
    with job._turn(Path("ended")):
        with pytest.raises(BusyError), job._turn(Path("also-ended")):
            pass
        with job._turn(Path("open")):
            pass


def test_member_of_a_vote_that_was_restored_elsewhere_cannot_vote(host: Host, tmp_path: Path) -> None:
    (member, *_) = host.votes["agm"].yet_to_vote()
    claim_spares(tmp_path / "elsewhere", *(tmp_path / "spare").iterdir())
    host.votes._votes.scheduler.adopt(host.votes["agm"].office.folder)  # every job is due
    host.votes.tick()
    assert host.votes["agm"].state_of(member) == "not-open"
    assert "restored on another machine" in " ".join(map(str, host.votes.check()))
