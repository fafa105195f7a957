# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote-site backup`, `backup-key` and `restore`: BAK-13, BAK-14, BAK-15, BAK-17, BAK-18, BAK-19, BAK-29, BAK-30."""

from __future__ import annotations

import errno
import io
import json
import shutil
import sqlite3
import tomllib
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine

from evote import BallotBox
from evote.frontend.files import write_durably
from evote.office.election_snapshot import load_snapshot
from evote.web._hosting.backup.encrypted_frames import TRANSFER_MAGIC
from evote.web._hosting.backup.file import SITE_FORMAT, BackupWriter, read_backup
from support import honest_server
from support.django_in_process import configured
from support.folders import copy_folder
from support.site_commands import evote_site
from support.site_stages import NOW, stage
from voting_site.backup.key import backup_key, dry_run_passed, format_key
from voting_site.backup.unpacking import change_settings
from voting_site.configuration import FOLDER

KEY = bytes(range(32))
TYPED = format_key(KEY)
DISK_FULL = OSError(errno.ENOSPC, "No space left on device")


@pytest.fixture
def site(tmp_path_factory: pytest.TempPathFactory, tmp_path: Path) -> Iterator[Path]:
    """A site with an open vote at its root, whose folder and database lie outside the site's."""
    old = copy_folder(stage(tmp_path_factory, "voted"), tmp_path / "old")
    settings = (
        f'# Ours\nHOST = "vote.example.org"\nDESK = "elections"\nSEND_TEXT = "none"\n'
        f'ELECTIONS = [\n  "{old}/election",\n]\nSITE_DATABASE = "../site.db"'
    )
    for name, text in {"settings.toml": settings, "secret": "s" * 64, "backup.key": TYPED}.items():
        write_durably(old / "site" / name, text.encode())
    with time_machine.travel(NOW, tick=False), patch("os.sync"):
        yield old / "site"


def restore(folder: Path, *more: object, typed: str | bytes = TYPED, status: int = 0) -> str:
    return evote_site("restore", folder / "file", folder / "new", *more, typed=typed, status=status)


def packed(files: dict[str, bytes]) -> bytes:
    writer = BackupWriter(file := io.BytesIO(), KEY)
    for name, data in files.items():
        writer.write(name, data)
    writer.finish()
    return file.getvalue()


def contents(file: Path) -> dict[str, bytes]:
    files = {}
    for name, chunk in read_backup(io.BytesIO(file.read_bytes()), KEY):
        files[name] = files.get(name, b"") + chunk
    return files


def sql(database: Path, query: str) -> list[tuple]:
    with closing(sqlite3.connect(database)) as connection:
        return connection.execute(query).fetchall()


def test_site_is_not_decrypted_again_to_try_each_of_its_votes(site, tmp_path) -> None:
    evote_site("backup", site, tmp_path / "older.evote-backup")
    evote_site("backup", site, tmp_path / "file")
    with (
        patch("voting_site.backup.other_files.read_backup", wraps=read_backup) as read_again,
        patch("evote.web._hosting.backup.rehearsal.load_snapshot", wraps=load_snapshot) as tried,
    ):
        assert "halted. Ballots kept: 2" in restore(tmp_path, "--spare", site, "--accept-loss")
    assert (tried.call_count, read_again.call_count) == (1, 0)


def test_interrupted_restore_of_open_vote_is_no_site_until_repeated(site, tmp_path) -> None:
    assert "Ballots: 2" in evote_site("backup", site, tmp_path / "file")
    new = tmp_path / "new"
    with BallotBox.open(site.parent / "election") as box:
        box.cast("1002", honest_server.encrypt(box, "1002", "csn", "blank").to_bytes())
    with patch("voting_site.backup.restoring.load_snapshot", side_effect=DISK_FULL):
        assert "No space left" in restore(tmp_path, "--spare", site, status=1)
    assert "repeat evote-site restore" in evote_site("serve", new, status=1)
    (tmp_path / "other").write_bytes(packed({}))
    assert "another backup" in evote_site("restore", tmp_path / "other", new, typed=TYPED, status=1)

    refusal = restore(tmp_path, status=1)  # the old folder is found without --spare
    assert "would lose: 1." in refusal
    assert "--accept-loss" in refusal
    said = restore(tmp_path, "--spare", site, "--accept-loss", typed=f" {TYPED.upper()}\r\n".encode("utf-16"))
    assert "halted" in said.lower()
    assert f"evote-site serve {new}" in said
    assert tomllib.loads((new / "settings.toml").read_text())["ELECTIONS"] == ["external/election"]
    for table in ("auth_user", "accounts_account", "auth_user_user_permissions", "auth_permission"):
        query = f"SELECT * FROM {table}"
        assert sql(new / "site.db", query) == sql(site.parent / "site.db", query) != []
    assert {(new / name).stat().st_mode & 0o77 for name in ("secret", "external/election/private")} == {0}
    assert "external/election/private/snapshot/ballots" in contents(*tmp_path.glob("restored-*"))
    assert "serve it instead" in restore(tmp_path, status=1)  # it is a site now


def test_dry_run_changes_nothing_but_the_record_that_it_passed(site, tmp_path) -> None:
    def files() -> dict[Path, bytes]:
        return {path: path.read_bytes() for path in tmp_path.rglob("*") if path.is_file()}

    (site / "backup.key").unlink()
    assert "backup-key" in evote_site("backup", site, tmp_path / "file")
    key, before = evote_site("backup-key", site), files()
    assert "cannot continue: external/election" in evote_site(
        "restore", tmp_path / "file", site, "--dry-run", typed=key, status=1
    )
    assert not dry_run_passed(site)
    said = evote_site("restore", tmp_path / "file", site, "--dry-run", "--spare", site, typed=key)
    assert "halted" in said.lower()
    assert {path.name for path, _ in files().items() ^ before.items()} == {"backup.tested"}
    assert dry_run_passed(site)
    (site / "backup.key").unlink()
    backup_key(site)
    assert not dry_run_passed(site)


def test_backup_leaves_out_keys_sign_ins_and_queue_and_reschedules_mailings(site, tmp_path) -> None:
    key = (site.parent / "election/private/slot.key").read_bytes()
    write_durably(site / "downloads/vote", TRANSFER_MAGIC + key)
    for name in ("rehearsals/1/any", "arriving/any"):
        write_durably(site / "elections/.desk" / name, key)
    (site / "loop").symlink_to(site.parent)
    (site / "alias").symlink_to(site.parent / "election")
    with configured({FOLDER: str(site)}):
        from voting_site.accounts.models import Account, SignInCode
        from voting_site.backup.writing import back_up
        from voting_site.outbox.models import Mailing, Message

        first, second = Account.objects.all()[:2]
        SignInCode.objects.create(account=first)
        for kind in ("reminder", "results", "invitation"):
            mailing = Mailing.objects.update_or_create(kind=kind, defaults={"stage": "started"})[0]
            Message.objects.create(
                mailing=mailing, priority=4, account=first if kind == "invitation" else None
            )
        Message.objects.create(mailing=mailing, priority=4, account=second, state="sent")
        assert back_up(site / "file").elections == back_up(site / "file").elections == 1
    files = contents(site / "file")
    assert "file" not in files
    assert not any(key in data for data in files.values())
    rows = {
        line["model"]: [dict(zip(line["fields"], row, strict=True)) for row in line["rows"]]
        for line in map(json.loads, files[".restoring/rows.jsonl"].splitlines())
    }
    assert "accounts.SignInCode" not in rows
    assert [row["account_id"] for row in rows["outbox.Message"]] == [second.pk]
    stages = {row["kind"]: row["stage"] for row in rows["outbox.Mailing"]}
    assert stages == {"reminder": "stopped", "results": "scheduled", "invitation": "scheduled"}


def test_failed_or_incomplete_backup_replaces_nothing(site, tmp_path) -> None:
    (file := tmp_path / "file").write_bytes(earlier := packed({}))
    assert "is not a backup" in evote_site("backup", site, site / "secret", status=1)
    with patch.object(BackupWriter, "finish", side_effect=DISK_FULL):
        assert "No space left on device), so no backup" in evote_site("backup", site, file, status=1)
    (site.parent / "election/private/box.db").unlink()
    assert "election is not in the backup" in evote_site("backup", site, file, status=1)
    assert file.read_bytes() == earlier
    assert {path.name for path in tmp_path.iterdir()} == {"old", "file", "file-incomplete"}


WHOLE = packed({"a": b"1", "b": b"2"})
BAD_INPUT = {
    "empty": (b"", TYPED, "incomplete or damaged"),
    "no-end": (WHOLE[:-32], TYPED, "incomplete or damaged"),
    "cut": (WHOLE[:-40], TYPED, "incomplete or damaged"),
    "header": (WHOLE[:30] + bytes(8) + WHOLE[38:], TYPED, "incomplete or damaged"),
    "no-index": (WHOLE, TYPED, "incomplete or damaged"),
    "transfer": (TRANSFER_MAGIC, TYPED, "is not a backup"),
    "later": (SITE_FORMAT + b"2\n", TYPED, "later release"),
    "wrong-key": (WHOLE, "0" * 64, "does not open"),
    "no-key": (WHOLE, "", "not a backup key"),
    "parent": (packed({"a": b"", "../escaped": b""}), TYPED, "outside the site"),
    "empty-part": (packed({"a//b": b""}), TYPED, "outside the site"),
    "below-a-file": (packed({"a": b"", "a/b": b""}), TYPED, "nothing was restored"),
}


@pytest.mark.parametrize("case", BAD_INPUT)
def test_bad_file_or_key_gets_one_sentence_and_leaves_nothing(case: str, tmp_path: Path) -> None:
    data, typed, sentence = BAD_INPUT[case]
    (tmp_path / "file").write_bytes(data)
    (said,) = restore(tmp_path, typed=typed, status=1).splitlines()
    assert sentence in said
    assert {path.name for path in tmp_path.rglob("*")} <= {"file", "new"}


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_changing_settings_keeps_the_other_lines(encoding: str, tmp_path: Path) -> None:
    (file := tmp_path / "settings.toml").write_bytes(
        '# Hôpital\r\n"ELECTIONS" = [\r\n"/a"]\r\nPORT = 1'.encode(encoding)
    )
    change_settings(tmp_path, {"ELECTIONS": ["b"], "DESK": "c"})
    assert file.read_text() == '# Hôpital\nELECTIONS = ["b"]\nPORT = 1\nDESK = "c"\n'


@pytest.mark.e2e
@pytest.mark.merge
def test_backup_of_earlier_release_is_migrated_and_of_later_release_refused(site, tmp_path) -> None:
    with configured({FOLDER: str(site)}):
        from django.db import connection
        from django.db.migrations.executor import MigrationExecutor

        from voting_site.backup import site_rows, writing

        earlier = [*(dict(site_rows.last_migrations()) | {"outbox": "0001_initial"}).items()]
        (executor := MigrationExecutor(connection)).migrate(earlier)
        models = executor.loader.project_state(earlier).apps
        models.get_model("outbox.Mailing").objects.update_or_create(
            kind="invitation", defaults={"subject": "Ours"}
        )
        for name, migrations in {"file": earlier, "later": [("outbox", "9999_later")]}.items():
            with patch.multiple(site_rows, apps=models, last_migrations=migrations.copy):
                writing.back_up(tmp_path / name)
    restore(tmp_path, "--spare", site)
    assert sql(tmp_path / "new/site.db", "SELECT subject, includes_givers IS NULL FROM outbox_mailing") == [
        ("Ours", 0)
    ]
    shutil.rmtree(tmp_path / "new")
    assert "later release" in evote_site(
        "restore", tmp_path / "later", tmp_path / "new", typed=TYPED, status=1
    )
