# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating, joining, checking and restoring a shared site: SRV-30, SRV-31, SRV-32, SRV-33, SRV-34, SRV-35, SRV-36."""

from __future__ import annotations

import fcntl
import io
import json
import os
import re
import shutil
import subprocess
import sys
import tomllib
from collections.abc import Callable
from contextlib import closing
from pathlib import Path
from unittest.mock import patch

import psycopg
import pytest
import time_machine

from evote import verify_record
from evote.errors import CouldNotCheck
from evote.frontend.files import write_durably
from evote.office.restore_sources import count_old_ballots
from evote.office.spare import attach_spare
from evote.standby import Mirror, SharedFolder
from evote.storage.election.restore_marker import restriction
from evote.web._hosting.backup.file import read_backup
from support.hosted import HostedElection
from support.hosted_stages import hosted_at  # noqa: F401 - a fixture
from support.pgbouncer import pgbouncer
from support.postgres import Cluster
from support.shared_folders import fresh_databases, sql, take_over
from support.site_commands import environment, evote_site
from support.waiting import DEADLINE
from voting_site.backup.folders import backup_folders
from voting_site.backup.unpacking import change_settings
from voting_site.command.sharing import readiness
from voting_site.command.sharing.creation import create_shared_site
from voting_site.command.sharing.joining import join_site
from voting_site.command.site_folder_creation import SetupOptions
from voting_site.configuration import FOLDER, Configuration, SettingError
from voting_site.settings_file import parse_settings

# ruff: noqa: F811 - that fixture

KEY = "5" * 64
OPTIONS = SetupOptions.for_address("")
WITHOUT_LEGAL_FACTS = """
import django
def set_up(*given, real=django.setup, **named):
    real(*given, **named)
    from voting_site.pages import legal_facts
    legal_facts.REQUIRED_FACTS = ()
django.setup = set_up
"""
"""Asks for no facts of the legal pages, which only the settings page of a running site can store."""
INTERRUPT = "from voting_site.command import backup_commands as c; c.record_dry_run = lambda *_: exit(9)"
DOWN = CouldNotCheck("The database is down.")


def write_site(site: Path, more: str = "") -> Path:
    settings = (
        f'HOST = "vote.example.org"\nDESK = "desk"\nSEND_TEXT = "none"\nSITE_DATABASE = "site.db"\n{more}'
    )
    for name, text in {"settings.toml": settings, "secret": "s" * 64, "backup.key": KEY}.items():
        write_durably(site / name, text.encode())
    return site


@pytest.fixture
def offline(tmp_path: Path) -> Path:
    """A shared site whose databases are never contacted."""
    site = write_site(tmp_path / "a", 'PORT = 8100\nHEALTH_PORT = 8101\nADDRESS = "127.0.0.2"\n')
    return SharedFolder.create(site, "absent").root


@pytest.fixture
def services(postgres: Cluster, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[[str], str]:
    """Makes four empty databases, and their services."""

    def make(prefix: str) -> str:
        with (tmp_path / "services").open("a") as file:
            for name, conninfo in fresh_databases(postgres).items():
                print(f"[{prefix}_{name}]", *conninfo.split(), sep="\n", file=file)
        return prefix

    monkeypatch.setenv("PGSERVICEFILE", str(tmp_path / "services"))
    return make


def test_interrupted_join_is_repeated_and_carries_keys_but_no_address(offline, tmp_path) -> None:
    file, second = tmp_path / "join", tmp_path / "b"
    assert "--join join" in evote_site("share", offline, file)
    assert file.stat().st_mode & 0o777 == 0o600
    file.write_bytes(f"{file.read_text()}\r\n".encode("utf-16"))
    with (
        patch.object(Mirror, "catch_up", side_effect=[DOWN, 1]),
        patch("voting_site.command.sharing.joining.verify_requirements"),
    ):
        assert "is down" in evote_site("serve", second, "--join", file, status=1)
        assert "not finished joining" in evote_site("serve", second, status=1)
        join_site(second, file)
        join_site(second, file)
        file.unlink()
        join_site(second, file)
    settings = tomllib.loads((second / "settings.toml").read_text())
    assert {settings[name] for name in ("PORT", "HEALTH_PORT", "ADDRESS")} == {""}
    for name in ("secret", "backup.key"):
        assert (second / name).read_bytes() == (offline / name).read_bytes()
        assert not (second / name).stat().st_mode & 0o77
    assert SharedFolder(second).site_key() == SharedFolder(offline).site_key()
    assert SharedFolder(second).server_id() != SharedFolder(offline).server_id()


def test_wrong_join_file_is_refused_before_anything_is_written(offline, tmp_path) -> None:
    evote_site("share", offline, file := tmp_path / "join")
    command, good = ("serve", tmp_path / "b", "--join", file), json.loads(file.read_text())
    file.chmod(0o644)
    assert "chmod 600" in evote_site(*command, status=1)
    file.chmod(0o600)
    for change in (
        {"version": 2},
        {"more": 1},
        {"site_key": "00"},
        {"databases": {}},
        {"files": {}},
        {"files": good["files"] | {"../x.py": ""}},
    ):
        file.write_text(json.dumps(good | change))
        assert "not a join file" in (said := evote_site(*command, status=1))
        assert good["site_key"] not in said
    assert not (tmp_path / "b").exists()


def test_join_file_carries_the_openid_certificate_and_no_other_key(offline, tmp_path) -> None:
    for name in ("openid.pem", "openid-key.pem", "proxy-key.pem"):
        (offline / name).touch()
    evote_site("share", offline, file := tmp_path / "join")
    carried = {name for name in json.loads(file.read_text())["files"] if name.endswith(".pem")}
    assert carried == {"openid.pem", "openid-key.pem"}


@pytest.mark.parametrize(
    "named",
    [
        {"OPENID_CERTIFICATE": "both.pem"},
        {"OPENID_CERTIFICATE": "tls/client.crt", "OPENID_KEY": "../client.key"},
        {"OPENID_CERTIFICATE": "openid-key.pem", "OPENID_KEY": "openid.pem"},
    ],
)
def test_join_file_carries_the_openid_certificate_under_any_name(named, offline, tmp_path) -> None:
    change_settings(offline, named)
    for setting, name in named.items():
        (offline / name).parent.mkdir(exist_ok=True)
        (offline / name).write_text(setting)
    evote_site("share", offline, file := tmp_path / "join")
    files = {
        name: bytes.fromhex(data).decode() for name, data in json.loads(file.read_text())["files"].items()
    }
    values = parse_settings(files["settings.toml"])
    assert [files[values[setting]] for setting in named] == list(named)


def test_commands_overwrite_nothing_and_keep_sites_apart(offline, tmp_path) -> None:
    evote_site("share", offline, file := tmp_path / "join")
    plain, other = write_site(tmp_path / "plain"), SharedFolder.create(tmp_path / "other", "absent").root
    for expected, *command in (
        ("not a shared site", "share", plain, file),
        ("not a shared site", "forget-server", plain, "b"),
        ("outside", "share", offline, offline / "join"),
        ("name a new file", "share", offline, plain / "secret"),
        ("not empty", "serve", plain, "--join", file),
        ("another site", "serve", other, "--join", file),
        ("does not exist", "serve", tmp_path / "b", "--join", tmp_path / "none"),
        ("lies inside", "restore", file, offline / "new"),
        ("evote-site restore", "serve", plain, "--postgresql", "absent"),
        ("other databases", "serve", offline, "--postgresql", "more"),
        ("four services", "serve", tmp_path / "b", "--postgresql", "postgresql:///evote"),
    ):
        assert expected in evote_site(*command, status=1)
    assert "only one" in evote_site("serve", plain, "--join", file, "--postgresql", "absent", status=2)


def test_restore_takes_no_keys_from_a_running_server(offline, tmp_path) -> None:
    (file := tmp_path / "file").write_text("Not a backup.")
    command = ("restore", file, tmp_path / "new", "--spare", offline)
    with (SharedFolder(offline).server / "supervisor.lock").open("a") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        assert "still running" in evote_site(*command, status=1)
        assert "still running" not in evote_site(*command, "--dry-run", status=1)
    assert "still running" not in evote_site(*command, status=1)
    assert not (tmp_path / "new").exists()


def test_shared_site_refuses_a_spare_and_folders_outside(offline, tmp_path, monkeypatch) -> None:
    monkeypatch.setenv(FOLDER, str(offline))
    (offline / "link").symlink_to(tmp_path)
    assert backup_folders(Configuration(), [offline / "desk", None]) == (None, None)
    for outside in (tmp_path / "election", offline / "link"):
        with pytest.raises(SettingError, match="would not reach the other server"):
            backup_folders(Configuration(), [outside])
    change_settings(offline, {"SPARE": "../spare"})
    with pytest.raises(SettingError, match="SPARE must be empty"):
        backup_folders(Configuration(), [])


def run(*words: object, status: int = 0, now: int = 0, first: str = "") -> str:
    """Run a command in a process of its own, since this one's Django is on SQLite."""
    clock = f"import time; time.time = lambda: {now}" if now else ""
    first += "\nimport os; os.sync = lambda: None"
    done = subprocess.run(
        [sys.executable, "-c", f"{clock}\n{first}\nfrom voting_site.command import main; main()", *map(str, words)],
        env=environment(), input=KEY, capture_output=True, text=True, check=False, timeout=DEADLINE,
    )  # fmt: skip
    assert done.returncode == status, done.stdout + done.stderr
    assert "Traceback" not in done.stderr, done.stderr
    return done.stdout + done.stderr


def add_standby(first: Path, second: Path) -> Path:
    """Join, and do what the two supervisors would."""
    evote_site("share", first, file := second.with_suffix(".join"))
    join_site(second, file)
    take_over(SharedFolder(first))
    with closing(Mirror(first)) as active, closing(Mirror(second)) as standby:
        standby.replace_delivery_key()
        standby.report("b")
        active.redeliver()
        standby.catch_up()
        standby.report("b", can_take_over=True)
        active.report("a")
    return second


@pytest.mark.e2e
def test_new_site_is_refused_a_database_that_is_in_use_or_set_up_wrongly(
    services, postgres, tmp_path
) -> None:
    for service, statement, refusal in (
        ("used", "CREATE TABLE kept ()", "is not empty"),
        (
            "wrong",
            f"REVOKE ALL ON FUNCTION {postgres.signatures('pg_logical_emit_message')} FROM PUBLIC",
            "the role may not",
        ),
    ):
        with psycopg.connect(service=f"{services(service)}_box") as connection:
            postgres.sql(statement, database=connection.info.dbname)
        assert refusal in evote_site("serve", tmp_path / "a", "--postgresql", service, status=1)
        assert not (tmp_path / "a").exists()


@pytest.mark.e2e
def test_open_vote_moves_to_a_shared_site_only_with_its_keys_and_even_if_interrupted(
    services, hosted_at, tmp_path
) -> None:
    old = write_site(tmp_path / "old", 'SPARE = "../spare"')
    hosted = hosted_at("voting").copy_to(old / "desk")
    (spare := tmp_path / "spare").mkdir()
    attach_spare(hosted.folder, spare)
    hosted.cast()
    now = hosted.clock.now
    with time_machine.travel(now, tick=False):
        evote_site("backup", old, tmp_path / "file")
    upgrade = ("restore", tmp_path / "file", tmp_path / "a", "--postgresql", services("evote"))

    unmounted = spare.rename(tmp_path / "unmounted")
    assert f"--spare {old}" in run(*upgrade, now=now, status=1)
    unmounted.rename(spare)
    assert "halted. Ballots kept: 3" in run(*upgrade, now=now, first=INTERRUPT, status=9)
    assert "evote-site share" in run(*upgrade, now=now)
    assert restriction(tmp_path / "a/desk/election") == "halted"
    assert not list(spare.iterdir())


@pytest.mark.exhaustive
def test_new_site_takes_only_empty_databases_and_is_checked_on_both_servers(services, tmp_path) -> None:
    first, service = tmp_path / "a", services("evote")
    assert "none_site" in evote_site("serve", first, "--postgresql", "none", status=1)
    with patch("evote.standby.Lease.create_tables", side_effect=DOWN):
        assert "is down" in evote_site("serve", first, "--postgresql", service, status=1)
    create_shared_site(first, OPTIONS, service)
    assert "not empty" in evote_site("serve", tmp_path / "c", "--postgresql", service, status=1)
    assert not (tmp_path / "c").exists()
    said = run("check", first, status=1)
    assert "No server is active" in said
    assert "No standby is running" in said

    second = add_standby(first, tmp_path / "b")
    assert sorted(os.listdir(second / "pages")) == sorted(os.listdir(first / "pages"))  # noqa: PTH208
    assert str(second) in (second / "evote-site.service").read_text()
    change_settings(second, {"LEASE_SECONDS": "60"})  # no supervisor repeats its report
    assert "Nothing is missing on this standby" in run("check", second)
    assert "standby" in run("backup", second, tmp_path / "file", status=1)
    for name in ("site.json", "Caddyfile", "messages.py"):
        (first / name).write_text("{ }")
    assert "may undo them: site.json." in (said := run("check", first, status=1))
    assert "SPARE" not in said
    assert "no synchronous standby" in said
    with patch.object(readiness, "_SILENT_SECONDS", DEADLINE):  # however long the commands above took
        assert "there is none" in evote_site("forget-server", first, "b", status=1)
    with patch.object(readiness, "_SILENT_SECONDS", 0):
        evote_site("forget-server", first, "b")
    assert "No standby is running" in " ".join(readiness.server_problems(SharedFolder(first)))


@pytest.mark.exhaustive
def test_faults_of_postgresql_stop_creation_and_joining_and_fail_the_check_of_a_pair(
    servers, tmp_path, monkeypatch
) -> None:
    cluster = servers.new("own")
    databases, first, second = fresh_databases(cluster), tmp_path / "a", tmp_path / "b"
    monkeypatch.setenv("PGSERVICEFILE", str(tmp_path / "services"))

    def connect_to(port: int) -> None:
        lines = (f"[evote_{name}] {conninfo} " for name, conninfo in databases.items())
        text = "".join(lines).replace(f"port={cluster.port}", f"port={port}")
        (tmp_path / "services").write_text(text.replace(" ", "\n"))

    def set_fsync(value: str) -> None:
        cluster.stop()
        cluster.configure({"fsync": value})
        cluster.start()

    with pgbouncer(servers, cluster, databases.values(), pool_mode="transaction") as pooler:
        connect_to(pooler)
        set_fsync("off")
        said = evote_site("serve", first, "--postgresql", "evote", status=1)
        assert ("fsync is off" in said, "pool_mode" in said, first.exists()) == (True, True, False)

        connect_to(cluster.port)
        set_fsync("on")
        create_shared_site(first, SetupOptions.for_address("vote.example.org"), "evote")
        named = {"ORGANISER": "Club", "SUPPORT_PHONE": "01 23 45 67 89", "ALERTS_TO": "it@example.org"}
        change_settings(first, named | {"LEASE_SECONDS": "60", "PAGES": "pages"})
        evote_site("share", first, tmp_path / "join")
        connect_to(pooler)
        assert "pool_mode" in evote_site("serve", second, "--join", tmp_path / "join", status=1)
        assert not second.exists()

        connect_to(cluster.port)
        add_standby(first, second)
        assert run("check", first, first=WITHOUT_LEGAL_FACTS).startswith("Nothing is missing.")
        connect_to(pooler)
        box = re.search(r"dbname=(\w+)", databases["box"])[1]
        cluster.sql(
            f"REVOKE ALL ON FUNCTION {cluster.signatures('pg_logical_emit_message')} FROM PUBLIC",
            database=box,
        )
        cluster.sql(f"ALTER ROLE {box} SET log_statement = 'all'")
        set_fsync("off")
        for server in (first, second):
            said = run("check", server, status=1)
            for fault in (
                "fsync is off",
                "pool_mode",
                "(box): log_statement is all",
                "(box): the role may not",
            ):
                assert fault in said


@pytest.mark.exhaustive
def test_open_vote_moves_to_two_servers_then_to_new_databases_or_one_machine(
    services, hosted_at, tmp_path
) -> None:
    old, first, file = write_site(tmp_path / "old", 'SPARE = "../spare"'), tmp_path / "a", tmp_path / "file"
    hosted = hosted_at("voting").copy_to(old / "desk")
    (spare := tmp_path / "spare").mkdir()
    attach_spare(hosted.folder, spare)
    hosted.cast()
    now = hosted.clock.now
    run("backup", old, file, now=now)
    upgrade = ("restore", file, first, "--postgresql", services("evote"))
    spare.rename(tmp_path / "unmounted")
    assert f"--spare {old}" in run(*upgrade, "--dry-run", now=now, status=1)
    assert f"--spare {old}" in run(*upgrade, now=now, status=1)
    assert "other databases" in evote_site(*upgrade[:3], typed=KEY, status=1)
    assert "unfinished" in evote_site("share", first, tmp_path / "join", status=1)
    (tmp_path / "unmounted").rename(spare)
    assert "halted. Ballots kept: 3" in run(*upgrade, now=now, first=INTERRUPT, status=9)
    assert "evote-site share" in run(*upgrade, now=now)
    assert not [*spare.iterdir(), *first.rglob("*.db")]
    assert "not empty" in evote_site("restore", file, tmp_path / "c", *upgrade[3:], status=1)

    second = add_standby(first, tmp_path / "b")
    assert restriction(second / "desk/election") == "halted"
    with closing(Mirror(first)) as mirror:
        assert mirror.differences() == []
    names = [name.decode() for (name,) in sql(SharedFolder(first), "files", "SELECT name FROM files")]
    assert "desk/election/private/slot.key" in names
    assert not [name for name in names if "snapshot" in name or "restoring" in name]
    scheduled = subprocess.check_output(
        [sys.executable, "-m", "voting_site.backup.scheduled_process", file],
        env=environment(EVOTE_SITE=str(first), DJANGO_SETTINGS_MODULE="voting_site.settings"),
    )
    assert json.loads(scheduled) == {
        "is_written": True,
        "is_complete": True,
        "problems": [],
        "spare_problems": [],
    }
    for name, chunk in read_backup(io.BytesIO(file.read_bytes()), bytes.fromhex(KEY)):
        assert ".server" not in name
        assert SharedFolder(first).site_key().hex().encode() not in chunk
    shutil.rmtree(first)
    assert "halted" in run("restore", file, second, "--dry-run", now=now)
    assert count_old_ballots(hosted.folder, [second / "desk/election"]) == 3

    for name, more in {"single": (), "again": ("--postgresql", services("again"))}.items():
        for earlier in tmp_path.glob("restored-*"):  # these are alternatives: a file serves only once
            earlier.unlink()
        said = run("restore", file, tmp_path / name, "--spare", second, *more, now=now)
        assert "halted. Ballots kept: 3" in said
        assert (tmp_path / name / "desk/election/private/box.db").exists() == (not more)
    # A standby that stopped before the backup cannot show that nothing was signed after it.
    latest = max(tmp_path.glob("restored-*"))
    shutil.copy(tmp_path / "again/desk/election/private/slot.key", second / "desk/election/private")
    shutil.rmtree(tmp_path / "again")
    assert "only be cancelled" in run("restore", latest, second, "--dry-run", now=now, status=1)


@pytest.mark.exhaustive
def test_draft_is_held_and_counted_after_an_upgrade(services, hosted_at, tmp_path) -> None:
    old, first = write_site(tmp_path / "old"), tmp_path / "a"
    now = hosted_at("seal").copy_to(old / "desk").clock.now
    hosted_at("ended").folder.rename(old / "desk/past")
    evote_site("make-officer", old, "anne", "--role", "bureau", "--all-votes")
    evote_site("backup", old, tmp_path / "file")
    said = run("restore", tmp_path / "file", first, "--postgresql", services("evote"), now=now)
    assert "desk/past: ended" in said
    assert sql(SharedFolder(first), "site", "SELECT username FROM auth_user") == [("anne",)]
    take_over(SharedFolder(first))
    verify_record(HostedElection(first / "desk", now).run_until("ended").office.record)


@pytest.mark.exhaustive
def test_interrupted_restore_of_a_closed_vote_is_repeated(services, hosted_at, tmp_path) -> None:
    old, first, file = write_site(tmp_path / "old", 'SPARE = "../spare"'), tmp_path / "a", tmp_path / "file"
    now = hosted_at("decryption").copy_to(old / "desk").clock.now
    (tmp_path / "spare").mkdir()
    run("backup", old, file, now=now)
    for target in ((first, "--postgresql", services("evote")), (tmp_path / "single", "--spare", first)):
        assert "The count goes on" in run("restore", file, *target, now=now, first=INTERRUPT, status=9)
        assert "is restored" in run("restore", file, *target, now=now)
        file = max(tmp_path.glob("restored-*"))
