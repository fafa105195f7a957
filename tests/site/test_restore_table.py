# SPDX-License-Identifier: GPL-3.0-or-later
"""Each row of the restore table through `evote-site restore`, and its dry run; a restore on PostgreSQL (BAK-16, BAK-17)."""

from __future__ import annotations

import errno
import os
import re
import secrets
import shutil
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine

from evote import verify_record
from evote.errors import StateError
from evote.frontend.files import load_snapshot, snapshot_election, write_durably
from evote.manifest import KeyPolicy
from evote.office.remote.host_key import HostKey
from evote.office.remote.share_code import ShareCode
from evote.office.remote.stored_state import server_key_folder
from evote.office.restore_sources import count_old_ballots
from evote.office.spare import attach_spare
from evote.storage import read_files
from evote.storage.election.file_repair import EVIDENCE
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.spare_folder import is_restored_elsewhere
from evote.web._hosting.backup.file import BackupWriter
from evote.web._hosting.backup.state import ScheduleState
from evote.web._hosting.integrity.examination import examine
from evote.web._hosting.screens.restore_notices import restore_state
from support.backed_up_site import backup_scheduler
from support.django_in_process import configured
from support.hosted import GRACE_ENDS, HostedElection, hosted_draft
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.postgres import PASSWORDS, Cluster
from support.second_verifier import second_report
from support.site_commands import environment, evote_site
from support.waiting import DEADLINE
from voting_site.configuration import FOLDER
from voting_site.serving_lock import marked_as_running

# ruff: noqa: F811 - that fixture

pytestmark = pytest.mark.e2e
KEY = "5" * 64
STOPPED = ("read-only", "can only be cancelled", "a draft, with new service keys, but")
ASSUMED = ("--assume-latest", "desk/election")


@pytest.fixture(autouse=True)
def _without_sync() -> Iterator[None]:
    with patch("os.sync"):
        yield


class Machine:
    """A site in `old` with one hosted election and a spare folder, which is restored into `new`."""

    def __init__(self, root: Path, hosted: HostedElection, more: str = "") -> None:
        self.old, self.new, self.spare, self.file = (root / name for name in ("old", "new", "spare", "file"))
        self.spare.mkdir()
        settings = 'HOST = "vote.example.org"\nDESK = "desk"\nSEND_TEXT = "none"\nSITE_DATABASE = "site.db"\n'
        settings += f'SPARE = "../spare"\n{more}'
        for name, text in {"settings.toml": settings, "secret": "s" * 64, "backup.key": KEY}.items():
            write_durably(self.old / name, text.encode())
        self.hosted = hosted.copy_to(self.old / "desk")
        attach_spare(self.hosted.folder, self.spare)

    def run(self, *words: object, status: int = 0) -> str:
        with time_machine.travel(self.hosted.clock.now, tick=False):
            return evote_site(*words, typed=KEY, status=status)

    def back_up(self) -> Machine:
        self.run("backup", self.old, self.file)
        return self

    def restore(self, outcome: str, *more: object, predicted: bool = True) -> HostedElection:
        """Lose the old folder and restore. The dry run must say the same of the election, and exit alike."""
        shutil.rmtree(self.old, ignore_errors=True)
        status = int(outcome in STOPPED)
        for dry_run in (["--dry-run"], [])[not predicted :]:
            said = self.run("restore", self.file, self.new, *more, *dry_run, status=status)
            assert f"desk/election: {outcome}" in said
        assert "The site is restored." in said
        assert ("Keep the old site's disk" in said, "Once this one works, erase" in said) == (
            status,
            not status,
        )
        return HostedElection(self.new / "desk", self.hosted.clock.now)

    def refuses(self, reason: str, *more: object, into: Path | None = None) -> None:
        """Check that the dry run and the restore both refuse, for this reason."""
        for dry_run in (["--dry-run"], []):
            said = self.run("restore", self.file, into or self.new, *more, *dry_run, status=1)
            assert reason in said.partition("Error: ")[2]


def verify_no_cast(hosted: HostedElection) -> None:
    with pytest.raises(StateError):
        hosted.cast(["together"], first=6)


@pytest.mark.exhaustive
def test_ended_election_continues_without_a_spare(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("ended")).back_up()
    shutil.rmtree(machine.spare)
    verify_record(machine.restore("ended").office.record)


def test_election_that_was_handed_over_is_unchanged(hosted_at, tmp_path) -> None:
    (machine := Machine(tmp_path, hosted_at("voting"))).hosted.office.hand_over()
    verify_no_cast(machine.back_up().restore("handed over"))


def test_draft_that_was_sealed_after_the_backup_fails_the_restore(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("seal")).back_up()
    machine.hosted.run_until("voting")
    key = machine.hosted.read("private/log.key")
    restored = machine.restore("a draft, with new service keys, but")
    assert restored.stage == "ready"
    assert restored.read("private/log.key") != key


@pytest.mark.exhaustive
def test_draft_gets_new_service_keys_and_is_submitted_again(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("seal")).back_up()
    key, restored = machine.hosted.read("private/log.key"), machine.restore("a draft")
    assert restored.stage == "ready"
    assert restored.run_until("voting").read("private/log.key") != key


def test_election_whose_log_went_on_is_read_only(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.run_until("decryption")
    verify_no_cast(machine.restore("read-only"))


@pytest.mark.sample("halted")
@pytest.mark.parametrize("outcome", ["halted", "read-only"])
def test_server_held_key_comes_only_from_the_spare(outcome, tmp_path) -> None:
    hosted = HostedElection.create(tmp_path / "made", hosted_draft(KeyPolicy.server_held("The server")))
    machine = Machine(tmp_path, hosted.run_until("voting")).back_up()
    if outcome == "read-only":
        shutil.rmtree(machine.spare)
        machine.refuses("create it empty")
        machine.spare.mkdir()
    code = ShareCode(server_key_folder(machine.restore(outcome).folder))
    assert bool(code.find(HostKey.of())) == bool(code.names()) == (outcome == "halted")
    assert code.in_clear() is None


def test_restore_without_the_old_host_key_is_refused_and_can_be_repeated(monkeypatch, tmp_path) -> None:
    hosted = HostedElection.create(tmp_path / "made", hosted_draft(KeyPolicy.server_held("The server")))
    machine = Machine(tmp_path, hosted.run_until("voting")).back_up()
    shutil.rmtree(machine.old)
    before = read_files(machine.spare)
    for key in ("", secrets.token_hex(32)):
        with monkeypatch.context() as shell:
            shell.setenv("EVOTE_KEY", key)
            machine.refuses("EVOTE_KEY")
    assert read_files(machine.spare) == before
    code = ShareCode(server_key_folder(machine.restore("halted", predicted=False).folder))
    assert code.key_ids(HostKey.of())
    assert code.in_clear() is None


@pytest.mark.sample("closing")
@pytest.mark.parametrize("stage", ["closing", "decryption"])
def test_closed_vote_is_counted_without_a_spare_only_on_the_operators_word(
    stage, hosted_at, tmp_path
) -> None:
    (hosted := hosted_at(stage)).exchange.advance()
    machine = Machine(tmp_path, hosted).back_up()
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    command, signed = ("restore", machine.file, machine.new), machine.hosted.read("record/checkpoint")
    machine.refuses(" ".join(ASSUMED))
    assert f"log has {int(signed.splitlines()[1])} entries" in machine.run(*command, status=1)
    assert "no election another" in machine.run(*command, "--assume-latest", "another", status=1)
    assert (machine.new / "desk/election/record/checkpoint").read_bytes() == signed
    verify_record(machine.restore("closed, with every ballot", *ASSUMED).run_until("ended").office.record)


def test_closed_vote_is_not_forked_while_its_spare_is_unmounted(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("decryption")).back_up()
    machine.hosted.run_until("ended")
    away = machine.spare.rename(tmp_path / "away")
    shutil.rmtree(machine.old)
    machine.refuses(f"{machine.spare} is missing", *ASSUMED)
    away.rename(machine.spare)
    shutil.rmtree(next(machine.spare.glob("*/appends")))  # as an earlier release left it
    restored = machine.restore("read-only")
    assert restore_state(restored.folder, restored.office.election) == ""  # no ballot was lost
    assert "--until closed" in str(restored.office.agenda().command)


@pytest.mark.sample("decryption---assume-latest")
@pytest.mark.parametrize(
    ("stage", "said"), [("voting", "only be cancelled"), ("decryption", "--assume-latest")]
)
def test_outdated_copy_of_the_old_folder_is_no_spare(stage, said, hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("scheduled"))
    outdated = shutil.copytree(machine.old, tmp_path / "outdated")
    machine.hosted.run_until(stage)
    machine.back_up()
    for lost in (machine.spare, machine.old):
        shutil.rmtree(lost)
    assert said in machine.run(
        "restore", machine.file, machine.new, "--spare", outdated, "--dry-run", status=1
    )


@pytest.mark.sample("voting")
@pytest.mark.parametrize("stage", ["scheduled", "voting"])
def test_file_continues_a_vote_only_once_even_without_a_spare(stage, hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at(stage)).back_up()
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    machine.run("restore", machine.file, machine.new, "--spare", machine.old)
    again = ("restore", machine.file, tmp_path / "again")
    for more in (("--spare", machine.old), ()):
        machine.refuses("has a longer log", *more, into=tmp_path / "again")
    (written,) = tmp_path.glob("restored-*")
    written.write_bytes(written.read_bytes()[:-100])
    assert "If it is damaged" in machine.run(*again, status=1)


def test_dry_run_ignores_a_backup_that_the_running_site_has_just_deleted(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    (tmp_path / "listed.evote-backup").symlink_to(tmp_path / "deleted")
    assert "would refuse" not in machine.run("restore", machine.file, machine.old, "--dry-run")


@pytest.mark.exhaustive
def test_later_backup_serves_after_a_read_only_restore(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.run_until("decryption")
    machine.run("backup", machine.old, later := tmp_path / "later")
    machine.restore("read-only")
    assert "The count goes on" in machine.run("restore", later, tmp_path / "again")


def test_count_is_not_continued_twice_when_the_spare_turns_up(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("decryption")).back_up()
    found = machine.spare.rename(tmp_path / "found")
    machine.spare.mkdir()
    machine.restore("closed", *ASSUMED)
    again = ("restore", machine.file, tmp_path / "again", "--spare", found)
    assert "has a longer log" in machine.run(*again, status=1)
    shutil.rmtree(tmp_path / "again/desk/election")
    assert "left out" in machine.run(*again)


@pytest.mark.sample("voting")
@pytest.mark.parametrize("stage", ["voting", "decryption"])
def test_without_a_spare_a_newer_backup_keeps_the_log_from_forking(stage, hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at(stage)).back_up()
    machine.hosted.run_until("ended")
    machine.run("backup", machine.old, newer := tmp_path / "later.evote-backup")
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    shutil.rmtree(machine.old)
    machine.refuses(f"{newer} is newer")


def test_open_vote_without_a_spare_can_only_be_cancelled(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    verify_no_cast(machine.restore("can only be cancelled"))


@pytest.mark.exhaustive
def test_restore_waits_for_a_spare_that_is_not_mounted(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    away = machine.spare.rename(tmp_path / "away")
    machine.refuses(f"{machine.spare} is missing")
    away.rename(machine.spare)
    machine.restore("halted")


def test_older_backup_of_the_same_log_is_refused_so_that_no_ballot_is_lost(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.cast(["renewal"])
    machine.run("backup", machine.old, newer := tmp_path / "later.evote-backup")
    shutil.rmtree(machine.old)
    machine.refuses(f"{newer} is newer", into=tmp_path / "first")
    machine.file = newer
    machine.restore("halted. Ballots kept: 1")


@pytest.mark.sample("damaged")
@pytest.mark.parametrize("named", ["sound", "damaged"])
def test_sound_backup_is_preferred_to_a_newer_damaged_one(named, hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting"))
    machine.hosted.cast(["renewal"])
    machine.run("backup", machine.old, sound := tmp_path / "sound.evote-backup")
    os.utime(sound, (1, 1))
    with closing(sqlite3.connect(machine.hosted.folder / "private/box.db")) as box, box:
        box.execute("UPDATE sealed SET sealed = zeroblob(length(sealed))")
    machine.run("backup", machine.old, tmp_path / "damaged.evote-backup")
    machine.file = tmp_path / f"{named}.evote-backup"
    machine.restore("halted. Ballots kept: 1")


def test_spare_that_turns_up_later_serves_with_the_original_backup(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    found = machine.spare.rename(tmp_path / "found")
    machine.spare.mkdir()
    machine.restore("can only be cancelled")
    shutil.rmtree(machine.new)
    machine.restore("halted", "--spare", found)


def test_election_not_open_yet_continues_with_a_spare_that_has_moved(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("scheduled")).back_up()
    moved = machine.spare.rename(tmp_path / "moved")
    restored = machine.restore("not open yet", "--spare", moved).run_until("voting")
    assert str(moved) in (machine.new / "settings.toml").read_text()
    assert [file.read_bytes() for file in moved.rglob("slot.key")] == [restored.read("private/slot.key")]
    verify_record(restored.run_until("ended").office.record)


def test_open_vote_is_halted_even_if_interrupted_and_only_the_new_backup_serves_again(
    hosted_at, tmp_path
) -> None:
    machine = Machine(tmp_path, hosted_at("voting"))
    machine.hosted.cast()
    machine.back_up().hosted.cast(["renewal"], first=4)
    key = machine.hosted.read("private/slot.key")
    with patch("voting_site.command.backup_commands.record_dry_run", side_effect=KeyboardInterrupt):
        machine.run("restore", machine.file, machine.new, "--accept-loss", status=1)
    verify_no_cast(restored := machine.restore("halted", predicted=False))
    assert next(machine.spare.rglob("slot.key")).read_bytes() == restored.read("private/slot.key") != key
    assert "read-only" in machine.run("restore", machine.file, tmp_path / "other", "--dry-run", status=1)
    shutil.rmtree(machine.new)
    (machine.file,) = tmp_path.glob("restored-*")
    verify_no_cast(machine.restore("halted"))


def test_mistyped_spare_gets_no_keys_and_a_broken_election_can_be_left_out(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting"))
    broken = hosted_at("voting").folder.rename(machine.old / "desk/broken")
    next(broken.glob("record/tile/entries/*/*")).write_bytes(b"damaged")
    command = ("restore", machine.back_up().file, machine.new)
    (wrong := tmp_path / "wrong").mkdir()
    assert "Correct --spare" in machine.run(*command, "--spare", wrong, status=1)
    assert not [*wrong.iterdir()]
    assert "desk/broken: " in machine.run(*command, "--dry-run", status=1)
    assert "desk/broken: " in machine.run(*command, status=1)
    (machine.new / "desk/broken").rename(tmp_path / "broken")
    said = machine.run(*command, "--spare", machine.old)
    assert f"{(broken / 'private/spare').read_text()} holds keys" in said
    assert "Keep the old site's disk" in said


@pytest.mark.exhaustive
def test_outdated_backup_is_refused_while_a_newer_one_lies_beside_it(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.run_until("decryption")
    machine.run("backup", machine.old, newer := tmp_path / "later.evote-backup")
    machine.refuses(f"{newer} is newer", "--accept-loss")
    newer.unlink()
    machine.restore("read-only")


@pytest.mark.sample("whole")
@pytest.mark.parametrize("box", ["whole", "damaged", "lost"])
def test_ballots_of_an_old_folder_that_has_moved_are_dropped_only_on_request(
    box, hosted_at, tmp_path
) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.cast()
    moved = machine.old.rename(tmp_path / "an old disk #1")
    if box == "damaged":
        (moved / "desk/election/private/box.db").write_bytes(b"damaged" * 100)
    if box == "lost":
        (moved / "desk/election/private/box.db").unlink()
    else:
        before = read_files(moved)
        machine.refuses("would lose: 3.", "--spare", moved)
        assert read_files(moved) == before
    machine.restore("halted. Ballots kept: 0", "--spare", moved, *["--accept-loss"] * (box != "lost"))


def test_old_folder_in_place_shows_a_closing_that_the_spare_missed(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting"))
    machine.hosted.cast()
    machine.back_up()
    away = machine.spare.rename(tmp_path / "away")
    machine.hosted.clock.now = GRACE_ENDS
    machine.hosted.exchange.advance()
    away.rename(machine.spare)
    machine.refuses("desk/election cannot continue from this backup, but the old site has it")
    assert "read-only" in machine.run("restore", machine.file, machine.new, "--accept-loss", status=1)


def test_damaged_old_folder_in_place_does_not_stop_the_restore(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    (machine.hosted.folder / "private/log.json").write_bytes(b"damaged")
    assert "halted" in machine.run("restore", machine.file, machine.new)


def test_vote_created_after_the_backup_is_given_up_only_on_request(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("ended")).back_up()
    hosted_at("voting").folder.rename(machine.old / "desk/later")
    assert "passed" in machine.run("restore", machine.file, machine.old, "--dry-run")
    machine.refuses("desk/later cannot continue")
    for more in (["--dry-run"], []):
        said = machine.run("restore", machine.file, machine.new, "--accept-loss", *more, status=1)
        assert "cannot continue: desk/later." in said
    assert "Keep the old site's disk" in said


def test_surviving_folder_is_served_on_another_machine_with_every_ballot(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.cast()
    machine.refuses("would lose: 3.")
    subprocess.run(["cp", "-a", machine.old.rename(tmp_path / "old-disk"), machine.old], check=True)
    machine.hosted.cast(["together"], first=4)
    verify_record(machine.hosted.run_until("ended", votes=()).office.record)
    assert "Ballots: 4" in machine.run("backup", machine.old, machine.file)


def test_old_folder_that_turns_up_after_a_failed_restore_keeps_every_ballot(hosted_at, tmp_path) -> None:
    (backups := tmp_path / "backups").mkdir()
    machine = Machine(tmp_path, hosted_at("voting"), 'BACKUP_TO = "../backups"')
    machine.hosted.cast(["together"])
    machine.back_up().hosted.cast(["together", "renewal"], first=2)
    next(machine.spare.rglob("slot.key")).unlink()
    found = machine.old.rename(tmp_path / "found")
    machine.restore("can only be cancelled")
    for successors in (machine.file, machine.file.with_name("newest"), backups / "newest.evote-backup"):
        assert "restored elsewhere" in machine.run("backup", found, successors, status=1)
    (tmp_path / "rescue").mkdir()
    machine.file = tmp_path / "rescue" / "last.evote-backup"
    machine.new = tmp_path / "again"
    assert "Ballots: 3" in machine.run(
        "backup", found, machine.file, status=1
    )  # the spare is no longer its own
    machine.restore("halted. Ballots kept: 3", "--spare", found)


@pytest.mark.exhaustive
def test_vote_goes_on_after_three_hours_without_room_for_a_backup(hosted_at, tmp_path) -> None:
    (backups := tmp_path / "backups").mkdir()
    machine = Machine(tmp_path, hosted_at("voting"), 'BACKUP_TO = "../backups"')
    old, full = machine.hosted, OSError(errno.ENOSPC, "No space left on device")
    old.cast(["together", "renewal"])
    with time_machine.travel(old.clock.now, tick=False) as clock, configured({FOLDER: str(machine.old)}):
        schedule = backup_scheduler()
        schedule.tick()
        old.cast(["renewal"], first=3)
        write_durably(old.folder / "private" / EVIDENCE / "file", b"Every check raises an alert for it.")
        with patch.object(BackupWriter, "finish", side_effect=full):
            for _ in range(3):
                clock.shift(3600)
                old.at(old.clock.now + 3600)
                assert [found["kind"] for found in examine(str(old.folder), "service")] == ["record-wrong"]
                schedule.tick()
    state = ScheduleState.read(machine.old)
    assert (state.failures, "No space left" in state.failure) == (3, True)
    served = ElectionFolder(old.folder).record.log(old.office.election).checkpoint
    (machine.file,) = backups.iterdir()

    new = machine.restore("halted. Ballots kept: 2")
    new.exchange.continue_vote()
    new.play("alice", "bruno", "chloe")
    new.cast(["renewal", "together", "together"], first=3)
    record = new.run_until("ended", votes=()).office.record
    verify_record(record)
    assert second_report(record).findings == []
    log = ElectionFolder(new.folder).record.log(new.office.election)
    log.verify_extends(served)
    assert sum(item.entry.kind == "ballot" for item in log.items()) == 5
    assert sum(b'"alert"' in event for event in read_files(record / "events").values()) == 3


def test_backup_warns_without_a_spare_and_refuses_root_in_the_site_of_another(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting"))
    settings = machine.old / "settings.toml"
    settings.write_text(settings.read_text().replace("SPARE", "# SPARE"))
    assert "SPARE is not set" in machine.run("backup", machine.old, machine.file)
    os.chown(settings, os.geteuid() or 12345, -1)
    with patch("os.geteuid", return_value=0):
        assert "not as root" in machine.run("backup-key", machine.old, status=1)


@pytest.mark.exhaustive
@pytest.mark.parametrize("survives", [False, True])
def test_postgresql_is_filled_if_empty_and_kept_if_it_survived(
    survives, hosted_at, postgres: Cluster, tmp_path
) -> None:
    def run(*words: object) -> str:
        done = subprocess.run(
            [sys.executable, "-m", "voting_site", *map(str, words)],
            env=environment(PGSERVICEFILE=str(tmp_path / "services")),
            input=KEY, capture_output=True, text=True, check=False, timeout=DEADLINE,
        )  # fmt: skip
        assert done.returncode == 0, done.stderr
        return done.stdout

    def keep(name: str, chunk: bytes) -> None:
        if name.startswith("private/snapshot/"):
            file = hosted.folder / name
            write_durably(file, file.read_bytes() + chunk if file.exists() else chunk)

    hosted, urls = hosted_at("voting"), postgres.fresh_urls()
    snapshot_election(hosted.folder, keep)
    load_snapshot(hosted.folder, register=urls[0], box=urls[1])
    register, box, accounts = (re.search(r"@/(\w+)", url)[1] for url in (*urls, postgres.fresh_urls()[0]))
    (tmp_path / "services").write_text(
        f"[accounts]\nhost={postgres.address}\nport={postgres.port}\ndbname={accounts}\nuser=evote_register\n"
        f"password={PASSWORDS['evote_register']}\n"
    )
    machine = Machine(tmp_path, hosted, 'SITE_POSTGRESQL = "accounts"')
    run("make-officer", machine.old, "anne", "--role", "bureau", "--all-votes")
    users = postgres.sql("SELECT * FROM auth_user", database=accounts)
    machine.hosted.cast()
    run("backup", machine.old, machine.file)
    machine.hosted.cast(["renewal"], first=4)
    counted = [
        count_old_ballots(hosted.folder, [machine.hosted.folder], on_server=on) for on in (True, False)
    ]
    assert counted == [4, 0]
    if not survives:
        for database in (register, box, accounts):
            for (table,) in postgres.sql(
                "SELECT relid::regclass::text FROM pg_stat_user_tables", database=database
            ):
                postgres.sql(f"DROP TABLE {table} CASCADE", database=database)
        assert count_old_ballots(hosted.folder, [machine.hosted.folder]) == 0
        assert "dry run passed" in machine.run("restore", machine.file, machine.old, "--dry-run")
    shutil.rmtree(machine.old)

    said = run("restore", machine.file, machine.new)
    assert "halted" in said
    assert said.count("survived") == 2 * survives
    assert postgres.store_sql("SELECT count(*) FROM sealed", database=box) == [(3 + survives,)]
    assert postgres.sql("SELECT * FROM auth_user", database=accounts) == users
    assert postgres.sql("SELECT nextval('auth_user_id_seq')", database=accounts) == [(2,)]


def test_election_that_a_restore_left_behind_is_backed_up_and_restored_alone(hosted_at, tmp_path) -> None:
    (backups := tmp_path / "backups").mkdir()
    machine = Machine(tmp_path, hosted_at("voting"), 'BACKUP_TO = "../backups"').back_up()
    away = machine.old.rename(tmp_path / "away")
    machine.restore("halted")
    away.rename(machine.old)
    other = hosted_at("voting").copy_to(tmp_path / "other").folder
    shutil.copytree(other, machine.old / "desk/other")
    environ = {FOLDER: str(machine.old), "DJANGO_SETTINGS_MODULE": "voting_site.settings"}
    with configured(environ), time_machine.travel(machine.hosted.clock.now, tick=False):
        backup_scheduler().tick()
    state = ScheduleState.read(machine.old)
    (file,) = state.files
    assert (state.failure, file.is_complete, file.path.parent.parent) == ("", True, backups)
    said = machine.run("restore", file.path, third := tmp_path / "third")
    assert "desk/other: halted" in said
    assert "desk/election: left out, since it was restored elsewhere" in said
    assert not (third / "desk/election").exists()
    assert str(file.path.parent) in (third / "settings.toml").read_text()
    assert not is_restored_elsewhere(machine.new / "desk/election/private")


def pass_over(machine: Machine) -> None:
    """Serve the old site for one pass of its scheduler, although its desk did not make the election."""
    environ = {FOLDER: str(machine.old), "DJANGO_SETTINGS_MODULE": "voting_site.settings"}
    with configured(environ), time_machine.travel(machine.hosted.clock.now, tick=False):
        from voting_site.desk.hosted.scheduler import Scheduler

        scheduler = Scheduler()
        scheduler.jobs = {"last-pass": scheduler.jobs["last-pass"]}
        with marked_as_running(machine.old), patch.object(scheduler.host, "has", return_value=True):
            scheduler.tick()


@pytest.mark.parametrize("sees", ["nothing", "a copy"])
def test_vote_that_is_alive_on_another_machine_is_not_restored(sees, hosted_at, tmp_path) -> None:
    pass_over(machine := Machine(tmp_path, hosted_at("voting")).back_up())
    live = machine.old.rename(tmp_path / "out-of-sight")
    if sees == "a copy":
        shutil.copytree(live, machine.old)
    command = ("restore", machine.file, machine.new, "--accept-loss")
    machine.hosted.clock.now += 119
    assert "dry run passed" in machine.run(*command, "--dry-run")
    assert "less than two minutes ago" in machine.run(*command, status=1)
    assert not is_restored_elsewhere(live / "desk/election/private")
    machine.hosted.clock.now += 1
    assert "halted" in machine.run(*command)


@pytest.mark.parametrize("is_moved", [False, True])
def test_restore_does_not_wait_for_a_site_that_is_seen_to_have_stopped(is_moved, hosted_at, tmp_path) -> None:
    pass_over(machine := Machine(tmp_path, hosted_at("voting")).back_up())
    old = machine.old.rename(tmp_path / "moved") if is_moved else machine.old
    command = ("restore", machine.file, machine.new, *(("--spare", old) if is_moved else ()))
    with marked_as_running(old):
        assert "running" in machine.run(*command, status=1)
    assert "halted" in machine.run(*command)
