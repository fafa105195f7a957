# SPDX-License-Identifier: GPL-3.0-or-later
"""Writing the log: crashes, restored backups, two sequencers (A35, A37)."""

from __future__ import annotations

import shutil
import subprocess
import sys

import pytest
from hypothesis import HealthCheck, given, settings
from hypothesis import strategies as st

from evote._core.crypto.signed_notes import NoteSigner
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.log_entry import LogPhase as Phase
from evote.errors import EncodingError, EvoteError, InvalidSignature, ParameterError, StateError, StorageError
from evote.storage.election import log_writer
from evote.storage.election.log_reader import LogReader
from evote.storage.election.log_writer import LogLine, LogWriter
from evote.storage.signing_key_files import save_key
from support.properties import examples
from support.simulator import in_memory

IN_MEMORY = pytest.mark.parametrize("place", ["memory"], indirect=True)
IN_BOTH = pytest.mark.parametrize("place", ["memory", "disk"], indirect=True)


def verified(place) -> LogReader:
    log = LogReader(place.record, place.key)
    log.verify_log()
    return log


@settings(max_examples=examples(8), suppress_health_check=[HealthCheck.function_scoped_fixture])
@given(st.lists(st.integers(1, 300), min_size=1, max_size=4))
def test_log_files_do_not_depend_on_append_batch_sizes(place, sizes: list[int]) -> None:
    """However the same entries arrive, the files are byte for byte the same."""
    place = type(place)(in_memory())
    once = type(place)(in_memory())
    total = sum(sizes)
    once.fill([*place.opening, *place.ballots(0, total)])
    with place.create() as log:
        log.append(place.opening)
        start = 0
        for size in sizes:
            log.append(place.ballots(start, start + size))
            start += size
            assert verified(place).checkpoint == log.checkpoint
    assert place.files() == once.files()


@IN_MEMORY
def test_reopened_log_writer_keeps_size_phase_and_entries(place) -> None:
    place.fill(list(place.opening))
    with place.open() as log:
        assert (log.size, log.phase) == (2, Phase.VOTING)
        log.append(place.ballots(0, 700))
    with place.open() as log:
        log.append(place.closing)
        assert list(log.entries(250, 260)) == [entry for entry, _ in place.ballots(248, 258)]
        assert list(log.entries(0, 2)) == [entry for entry, _ in place.opening]
    with place.open() as log:
        assert log.phase == Phase.ENDED
        assert log.signed_checkpoint() == place.files()["checkpoint"]
    assert verified(place).checkpoint.size == 707


@IN_MEMORY
def test_log_append_does_not_scan_directory(place, monkeypatch: pytest.MonkeyPatch) -> None:
    """Else a log of n ballots takes n^2 steps."""
    with place.create() as log:
        log.append(place.opening)
        monkeypatch.setattr(log_writer, "walk_files", None)
        for start in range(0, 900, 130):
            log.append(place.ballots(start, start + 130))
            assert verified(place).checkpoint == log.checkpoint


@IN_BOTH
def test_log_append_removes_leftovers_of_failed_append(place, monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> None:
        raise StorageError("The disk is full.")

    with place.create() as log:
        log.append(place.opening)
        with monkeypatch.context() as patch:
            patch.setattr(log, "_set_state", refuse)
            with pytest.raises(StorageError):
                log.append(place.ballots(0, 600))
        log.append(place.ballots(0, 3))
        assert verified(place).checkpoint == log.checkpoint


@IN_MEMORY
def test_log_writer_lists_all_non_ballot_entries(place) -> None:
    lines = [*place.opening, *place.ballots(0, 600), *place.closing]
    place.fill(lines)
    with place.open() as log:
        assert list(log.acts()) == [entry for entry, _ in lines if entry.kind != Kind.BALLOT]


@IN_MEMORY
def test_log_writer_rejects_entries_out_of_order(place) -> None:
    with place.create() as log:
        before = place.files()
        with pytest.raises(StateError) as caught:
            log.append(place.ballots(0, 1))
        assert caught.value.check == "BRD-9"
        assert place.files() == before
        log.append([*place.opening, *place.ballots(0, 3), *place.closing[:-1]])
        with pytest.raises(StateError) as caught:
            log.append(place.ballots(3, 4))
        assert caught.value.check == "BRD-9"
        log.append(place.closing[-1:])
        with pytest.raises(StateError) as caught:
            log.append([(Entry.of(Kind.EVENT, b""), b"")])
        assert caught.value.check == "BRD-9"


@IN_MEMORY
def test_log_writer_rejects_mismatched_empty_or_oversized_ballot(place) -> None:
    with place.create() as log:
        log.append(place.opening)
        (entry, body), *_ = place.ballots(0, 1)
        big = bytes((1 << 20) + 1)
        for line in ((entry, body + b"x"), (entry, b""), (place.closing[0][0], b"x"), (Entry.of(Kind.BALLOT, b""), b""),
                     (Entry.of(Kind.BALLOT, big), big)):  # fmt: skip
            with pytest.raises(ParameterError) as caught:
                log.append([line])
            assert caught.value.check == "BRD-12"
        log.append([(entry, body)])
    verified(place)


@IN_MEMORY
def test_log_append_at_given_index_is_idempotent(place) -> None:
    with place.create() as log:
        log.append(place.opening, at=0)
        first = log.append(place.ballots(0, 300), at=2)
        assert log.append(place.ballots(0, 300), at=2) == first
        assert log.append(place.ballots(10, 20), at=12) == first
        assert log.append(place.ballots(290, 310), at=292).size == 312
        for lines, at in ((place.ballots(1, 5), 2), (place.ballots(0, 1), 313), (place.ballots(0, 1), -1)):
            with pytest.raises(StateError) as caught:
                log.append(lines, at=at)
            assert caught.value.check == "BRD-16"
    verified(place)


class Crash(BaseException):
    """A power cut."""


@pytest.mark.parametrize("done", [False, True])
@pytest.mark.parametrize("retry", [True, False])
def test_a35_log_writer_recovers_from_crash_at_every_step(
    place, monkeypatch: pytest.MonkeyPatch, *, done: bool, retry: bool
) -> None:
    """Stop before or after each write or removal; then go on, with the same entries or with fewer."""
    place.fill(list(place.opening), place.ballots(0, 200))
    backup = place.record.parent / "backup"
    shutil.copytree(place.record, backup / "record")
    shutil.copytree(place.private, backup / "private")
    steps = 0
    while True:
        for name in ("record", "private"):
            shutil.rmtree(place.record.parent / name)
            shutil.copytree(backup / name, place.record.parent / name)
        left = [steps]

        def interrupted(action, left=left):
            def run(*arguments, **options):
                if left[0] == 0 and not done:
                    raise Crash
                action(*arguments, **options)
                if left[0] == 0:
                    raise Crash
                left[0] -= 1

            return run

        with monkeypatch.context() as patch:
            patch.setattr(log_writer, "write_durably", interrupted(log_writer.write_durably))
            patch.setattr(log_writer, "remove_file", interrupted(log_writer.remove_file))
            try:
                with place.open() as log:
                    log.append(place.ballots(200, 600), at=202)
            except Crash:
                steps += 1
            else:
                break
        published = LogReader(place.record, place.key).checkpoint
        with place.open() as log:
            assert log.size in {202, 602}
            assert verified(place).checkpoint == log.checkpoint
            if retry or log.size == 602:
                log.append(place.ballots(200, 600), at=202)
            else:
                log.append(place.ballots(5000, 5007), at=202)
        verified(place).verify_extends(published)
    assert steps >= 15


@pytest.mark.resilience
def test_killed_log_writer_releases_lock_and_leaves_usable_log(place) -> None:
    """A real process that ends without any clean-up gives its lock back and leaves a usable log."""
    place.fill(list(place.opening))
    save_key(place.private / "log.key", place.signer)
    program = (
        "import os, sys, pathlib\n"
        "from evote.storage.election import log_writer as writer\n"
        "from evote._core.record.log_entry import Entry, Kind\n"
        "from evote._core.crypto.signed_notes import NoteSigner\n"
        "private = pathlib.Path(sys.argv[2])\n"
        "from evote.storage.signing_key_files import load_key\n"
        "log = writer.LogWriter(pathlib.Path(sys.argv[1]), private, load_key(private / 'log.key', NoteSigner))\n"
        "writer.LogWriter._publish = lambda self: os._exit(9)\n"
        "log.append([(Entry.of(Kind.BALLOT, b'x'), b'x')])\n"
    )
    done = subprocess.run([sys.executable, "-c", program, str(place.record), str(place.private)], check=False)
    assert done.returncode == 9
    assert LogReader(place.record, place.key).checkpoint.size == 2
    with place.open() as log:
        assert log.size == 3
    assert verified(place).checkpoint.size == 3


@IN_MEMORY
def test_failed_log_write_raises_storage_error_and_log_stays_valid(
    place, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(*_arguments, **_options):
        raise StorageError("full")

    with place.create() as log:
        log.append(place.opening)
        with monkeypatch.context() as patch:
            patch.setattr(log_writer, "write_durably", full)
            with pytest.raises(StorageError):
                log.append(place.ballots(0, 300))
        log.append(place.ballots(7, 9))
    assert verified(place).checkpoint.size == 4


def refused(place, **options: int) -> str:
    with pytest.raises(EvoteError) as caught:
        place.open(**options)
    assert isinstance(caught.value, StateError)
    return caught.value.check


def test_a37_log_writer_detects_rollback_of_state_or_record(place) -> None:
    place.fill(list(place.opening), place.ballots(0, 10))
    old_state = (place.private / "log.json").read_bytes()
    shutil.copytree(place.record, place.record.parent / "old")
    with place.open() as log:
        log.append(place.ballots(10, 20))
    new_state = (place.private / "log.json").read_bytes()

    (place.private / "log.json").write_bytes(old_state)  # the state alone is old
    published = place.files()
    assert refused(place) == "BRD-18"
    assert place.files() == published

    (place.private / "log.json").write_bytes(new_state)  # the record alone is old
    shutil.rmtree(place.record)
    shutil.copytree(place.record.parent / "old", place.record)
    assert refused(place) == "BRD-18"

    (place.private / "log.json").write_bytes(old_state)  # both are: only a witness knows
    assert refused(place, witnessed_size=22) == "BRD-18"
    with place.open(witnessed_size=12) as log:
        assert log.size == 12


def test_log_writer_rejects_checkpoint_or_tile_of_forked_log(place, tmp_path) -> None:
    other = type(place)(tmp_path / "other")
    place.fill(list(place.opening), place.ballots(0, 10))
    other.fill(list(place.opening), place.ballots(50, 60))
    good = (place.record / "checkpoint").read_bytes()
    (place.record / "checkpoint").write_bytes((other.record / "checkpoint").read_bytes())
    assert refused(place) == "BRD-18"
    (place.record / "checkpoint").write_bytes(good)
    (place.record / "tile/0/000.p/12").write_bytes((other.record / "tile/0/000.p/12").read_bytes())
    assert refused(place) == "BRD-18"
    (place.record / "tile/0/000.p/12").write_bytes(b"")
    assert refused(place) == "BRD-18"


def test_log_writer_recreates_missing_checkpoint(place) -> None:
    place.fill(list(place.opening))
    good = place.files()
    (place.record / "checkpoint").unlink()
    (place.record / ".checkpoint.0123456789abcdef.tmp").write_bytes(b"half")
    (place.record / "tile/0/000.p/9").write_bytes(b"left over")
    with place.open():
        assert place.files() == good


def test_log_writer_rejects_damaged_state_or_wrong_key(place) -> None:
    place.fill(list(place.opening))
    state = place.private / "log.json"
    good = state.read_bytes()
    state.write_bytes(good + b" ")
    with pytest.raises(EncodingError):
        place.open()
    state.write_bytes(good.replace(b"example", b"exbmple"))
    assert refused(place) == "BRD-18"
    state.unlink()
    assert refused(place) == "BRD-18"
    with pytest.raises(StateError) as caught:
        place.create()
    assert caught.value.check == "BRD-18"
    state.write_bytes(good)
    place.signer = NoteSigner.generate(place.key.name)
    with pytest.raises(InvalidSignature):
        place.open()


@IN_BOTH
def test_log_can_be_created_again_only_while_empty(place) -> None:
    place.create().close()
    with place.create() as log:
        log.append(place.opening)
    with pytest.raises(StateError) as caught:
        place.create()
    assert caught.value.check == "BRD-18"


@IN_BOTH
def test_log_lock_allows_only_one_writer(place) -> None:
    with place.create() as log:
        for attempt in (place.open, place.create):
            with pytest.raises(StateError) as caught:
                attempt()
            assert caught.value.check == "BRD-17"
        log.append(place.opening)
    place.open().close()
    with pytest.raises(StateError) as caught:
        log.append(place.ballots(0, 1))
    assert caught.value.check == "BRD-17"


def test_log_append_fails_if_state_file_changed_concurrently(place) -> None:
    with place.create() as log:
        old = (place.private / "log.json").read_bytes()
        log.append(place.opening)
        (place.private / "log.json").write_bytes(old)
        with pytest.raises(StateError) as caught:
            log.append(place.ballots(0, 1))
        assert caught.value.check == "BRD-17"


def test_log_writer_state_is_owner_only(place) -> None:
    place.fill()
    assert (place.private.stat().st_mode & 0o777, (place.private / "log.json").stat().st_mode & 0o777) == (
        0o700,
        0o600,
    )


def test_log_writer_with_unusable_state_folder_raises_storage_error(place) -> None:
    place.private.parent.mkdir(exist_ok=True)
    place.private.write_bytes(b"")
    with pytest.raises(StorageError):
        LogWriter(place.record, place.private, place.signer)


@IN_MEMORY
def test_appended_log_entries_are_read_back(place) -> None:
    lines: list[LogLine] = [*place.opening, *place.ballots(0, 2)]
    place.fill(lines)
    assert [(item.entry, item.ballot) for item in verified(place).items()] == lines
