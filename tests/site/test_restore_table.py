# SPDX-License-Identifier: GPL-3.0-or-later
"""Each row of the restore table through `evote-site restore`, and a restore on PostgreSQL (BAK-16, BAK-17)."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine

from evote import verify_record
from evote.errors import StateError
from evote.frontend.files import attach_spare, load_snapshot, snapshot_election, write_durably
from evote.manifest import KeyPolicy
from support.hosted import HostedElection, hosted_draft
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.postgres import PASSWORDS, Cluster
from support.site_commands import environment, evote_site
from support.waiting import DEADLINE
from voting_site.restore_notices import restore_state

# ruff: noqa: F811 - that fixture

pytestmark = pytest.mark.e2e
KEY = "5" * 64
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

    def restore(self, outcome: str, *more: object) -> HostedElection:
        """Lose the old folder, restore, and check what is said of the election."""
        shutil.rmtree(self.old, ignore_errors=True)
        assert f"desk/election: {outcome}" in self.run("restore", self.file, self.new, *more)
        return HostedElection(self.new / "desk", self.hosted.clock.now)


def verify_no_cast(hosted: HostedElection) -> None:
    with pytest.raises(StateError):
        hosted.cast(["together"], first=6)


def test_ended_election_continues_without_a_spare(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("ended")).back_up()
    shutil.rmtree(machine.spare)
    verify_record(machine.restore("ended").office.record)


def test_draft_gets_new_service_keys_and_is_submitted_again(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("seal")).back_up()
    key, restored = machine.hosted.read("private/log.key"), machine.restore("a draft")
    assert restored.stage == "ready"
    assert restored.run_until("voting").read("private/log.key") != key


def test_election_whose_log_went_on_is_read_only(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.run_until("decryption")
    verify_no_cast(machine.restore("read-only"))


@pytest.mark.parametrize("outcome", ["halted", "read-only"])
def test_server_held_key_comes_only_from_the_spare(outcome, tmp_path) -> None:
    hosted = HostedElection.create(tmp_path / "made", hosted_draft(KeyPolicy.server_held("The server")))
    machine = Machine(tmp_path, hosted.run_until("voting")).back_up()
    if outcome == "read-only":
        shutil.rmtree(machine.spare)
        assert "create it empty" in machine.run("restore", machine.file, machine.new, status=1)
        machine.spare.mkdir()
    assert (machine.restore(outcome).folder / "private/exchange/server-key/code").exists() == (
        outcome == "halted"
    )


@pytest.mark.parametrize("stage", ["closing", "decryption"])
def test_closed_vote_is_counted_without_a_spare_only_on_the_operators_word(
    stage, hosted_at, tmp_path
) -> None:
    (hosted := hosted_at(stage)).exchange.advance()
    machine = Machine(tmp_path, hosted).back_up()
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    command, signed = ("restore", machine.file, machine.new), machine.hosted.read("record/checkpoint")
    assert " ".join(ASSUMED) in machine.run(*command, "--dry-run")
    assert f"log has {int(signed.splitlines()[1])} entries" in machine.run(*command, status=1)
    assert "no election another" in machine.run(*command, "--assume-latest", "another", status=1)
    assert (machine.new / "desk/election/record/checkpoint").read_bytes() == signed
    verify_record(machine.restore("closed, with every ballot", *ASSUMED).run_until("ended").office.record)


def test_closed_vote_is_not_forked_while_its_spare_is_unmounted(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("decryption")).back_up()
    machine.hosted.run_until("ended")
    away = machine.spare.rename(tmp_path / "away")
    assert f"{machine.spare} is missing" in machine.run(
        "restore", machine.file, machine.new, *ASSUMED, status=1
    )
    away.rename(machine.spare)
    restored = machine.restore("read-only")
    assert restore_state(restored.folder, restored.office.election) == ""  # no ballot was lost
    assert "--until closed" in str(restored.office.agenda().command)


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
    assert said in machine.run("restore", machine.file, machine.new, "--spare", outdated, "--dry-run")


@pytest.mark.parametrize("stage", ["scheduled", "voting"])
def test_file_continues_a_vote_only_once_even_without_a_spare(stage, hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at(stage)).back_up()
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    machine.run("restore", machine.file, machine.new, "--spare", machine.old)
    again = ("restore", machine.file, tmp_path / "again")
    for more in (("--spare", machine.old), ()):
        assert "has a longer log" in machine.run(*again, *more, status=1)
    (written,) = tmp_path.glob("restored-*")
    written.write_bytes(written.read_bytes()[:-100])
    assert "If it is damaged" in machine.run(*again, status=1)


def test_dry_run_ignores_a_backup_that_the_running_site_has_just_deleted(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    (tmp_path / "listed.evote-backup").symlink_to(tmp_path / "deleted")
    assert "would refuse" not in machine.run("restore", machine.file, machine.old, "--dry-run")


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


@pytest.mark.parametrize("stage", ["voting", "decryption"])
def test_without_a_spare_a_newer_backup_keeps_the_log_from_forking(stage, hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at(stage)).back_up()
    machine.hosted.run_until("ended")
    machine.run("backup", machine.old, newer := tmp_path / "later.evote-backup")
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    assert f"{newer} is newer" in machine.run("restore", machine.file, machine.new, "--dry-run")
    assert f"{newer} is newer" in machine.run("restore", machine.file, machine.new, status=1)


def test_open_vote_without_a_spare_can_only_be_cancelled(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    shutil.rmtree(machine.spare)
    machine.spare.mkdir()
    verify_no_cast(machine.restore("can only be cancelled"))


def test_restore_waits_for_a_spare_that_is_not_mounted(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    away = machine.spare.rename(tmp_path / "away")
    assert f"{machine.spare} is missing" in machine.run("restore", machine.file, machine.new, status=1)
    away.rename(machine.spare)
    machine.restore("halted")


def test_older_backup_of_the_same_log_is_refused_so_that_no_ballot_is_lost(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.cast(["renewal"])
    machine.run("backup", machine.old, newer := tmp_path / "later.evote-backup")
    assert f"{newer} is newer" in machine.run("restore", machine.file, tmp_path / "first", status=1)
    machine.file = newer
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
        machine.run("restore", machine.file, machine.new, status=1)
    verify_no_cast(restored := machine.restore("halted"))
    assert next(machine.spare.rglob("slot.key")).read_bytes() == restored.read("private/slot.key") != key
    assert "read-only" in machine.run("restore", machine.file, tmp_path / "other", "--dry-run")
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
    assert "desk/election: halted" in machine.run(*command, status=1)
    (machine.new / "desk/broken").rename(tmp_path / "broken")
    said = machine.run(*command, "--spare", machine.old)
    assert f"{(broken / 'private/spare').read_text()} holds keys" in said
    assert f"erase {machine.old}" in said


def test_outdated_backup_is_refused_while_a_newer_one_lies_beside_it(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting")).back_up()
    machine.hosted.run_until("decryption")
    machine.run("backup", machine.old, newer := tmp_path / "later.evote-backup")
    assert f"{newer} is newer" in machine.run("restore", machine.file, machine.new, status=1)
    newer.unlink()
    machine.restore("read-only")


def test_backup_warns_without_a_spare_and_refuses_root_in_the_site_of_another(hosted_at, tmp_path) -> None:
    machine = Machine(tmp_path, hosted_at("voting"))
    settings = machine.old / "settings.toml"
    settings.write_text(settings.read_text().replace("SPARE", "# SPARE"))
    assert "SPARE is not set" in machine.run("backup", machine.old, machine.file)
    os.chown(settings, os.geteuid() or 12345, -1)
    with patch("os.geteuid", return_value=0):
        assert "not as root" in machine.run("backup-key", machine.old, status=1)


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
    run("make-officer", machine.old, "anne", "--role", "bureau")
    users = postgres.sql("SELECT * FROM auth_user", database=accounts)
    machine.hosted.cast()
    run("backup", machine.old, machine.file)
    machine.hosted.cast(["renewal"], first=4)
    if not survives:
        for database in (register, box, accounts):
            for (table,) in postgres.sql(
                "SELECT relid::regclass::text FROM pg_stat_user_tables", database=database
            ):
                postgres.sql(f"DROP TABLE {table} CASCADE", database=database)
        assert "dry run passed" in machine.run("restore", machine.file, machine.old, "--dry-run")
    shutil.rmtree(machine.old)

    said = run("restore", machine.file, machine.new)
    assert "halted" in said
    assert said.count("survived") == 2 * survives
    assert postgres.sql("SELECT count(*) FROM sealed", database=box) == [(3 + survives,)]
    assert postgres.sql("SELECT * FROM auth_user", database=accounts) == users
    assert postgres.sql("SELECT nextval('auth_user_id_seq')", database=accounts) == [(2,)]
