# SPDX-License-Identifier: GPL-3.0-or-later
"""A copy of the folder opens no ballot without the host's key (RMT-28)."""

from __future__ import annotations

import shutil
from hashlib import sha256
from pathlib import Path

import pytest

from evote import KeyPolicy, ParameterError, StateError
from evote.errors import CouldNotCheck
from evote.office import Exchange
from evote.office.remote.host_key import HostKey
from evote.office.remote.share_code import ShareCode
from evote.office.remote.stored_state import server_key_folder
from evote.office.spare import attach_spare
from evote.storage import read_files
from evote.testing import Sandbox
from evote.web import Elections
from support.embedded import hosting
from support.hosted import GRACE_ENDS, OPENS, START, TRUSTEES
from support.real_hosts import SINGERS, choir_draft, known_primes  # noqa: F401 - a fixture

OLD, NEW, BACKUP_KEY = (sha256(word).hexdigest() for word in (b"old", b"new", b"backup"))


@pytest.fixture(autouse=True)
def no_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("EVOTE_KEY")


def opened(folder: Path, **options: object) -> None:
    with hosting(folder, **options) as host:
        host.open()
        host.cast("1", "together")


def local(folder: Path, **options: object) -> Elections:
    return Elections(folder, url="http://localhost:8000/v", sign_in="/in", clock=lambda: START, **options)


def test_copy_is_counted_only_with_the_key_and_a_wrong_one_raises_an_alert_at_once(tmp_path: Path) -> None:
    opened(tmp_path / "votes", key=OLD)
    assert not any(
        OLD.encode() in data or bytes.fromhex(OLD) in data for data in read_files(tmp_path).values()
    )
    for key in (None, NEW):
        shutil.copytree(tmp_path / "votes", copy := tmp_path / f"copy-{key is None}")
        with hosting(copy, key=key, languages=["en"]) as thief:
            assert any("agm: The server cannot open" in line for line in thief.votes.check())
            thief.at(OPENS + 60)
            assert [alert.check for alert in thief.votes["agm"].status().alerts] == ["RMT-28"]
            thief.cast("2", "together")
            thief.count()
            assert thief.votes["agm"].status().stage == "closing"
    with hosting(copy, key=OLD) as host:
        host.at(GRACE_ENDS + 60)
        assert (host.votes["agm"].status().stage, host.votes["agm"].status().alerts) == ("ended", ())
    assert not list(copy.rglob("code*"))


@pytest.mark.parametrize("call", ["tick", "check"])
def test_key_is_replaced_during_a_vote(tmp_path: Path, call: str, caplog: pytest.LogCaptureFixture) -> None:
    opened(tmp_path / "votes", key=OLD)
    with hosting(tmp_path / "votes", key=f"{NEW}, {OLD}") as host:
        host.clock.now = OPENS + 60
        getattr(host.votes, call)()
        assert "no longer needed" not in caplog.text
        assert len(list(tmp_path.rglob("code.*"))) == 2
        host.votes.tick()
        assert "no longer needed" in caplog.text
    with hosting(tmp_path / "votes", key=NEW) as host:
        host.count()
        assert host.votes["agm"].status().stage == "ended"


def test_new_key_does_not_reuse_a_code_that_was_stored_in_clear(tmp_path: Path, request) -> None:
    trial = local(tmp_path)
    trial.create("tour", choir_draft().replace(mode="TEST", parameters="toy-512"), voters=SINGERS)
    trial.tick()
    (known,) = (file.read_bytes() for file in tmp_path.rglob("code"))
    request.getfixturevalue("known_primes")
    votes = local(tmp_path, key=NEW)
    votes["tour"].change(draft=choir_draft(), reason="The trial is over.")
    votes.tick()
    stored = ShareCode(server_key_folder(votes["tour"].office.folder))
    assert stored.in_clear() is None
    assert stored.read(votes._votes.settings.key) != known


@pytest.fixture
def disks(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> dict[str, object]:
    """Open a vote with backups under `OLD`, and return the options that name its disks."""
    monkeypatch.setattr("os.sync", lambda: None)
    options = {"backup_to": tmp_path / "backups", "spare": tmp_path / "spare", "backup_key": BACKUP_KEY}
    for name in ("backups", "spare"):
        (tmp_path / name).mkdir()
    opened(tmp_path / "votes", key=OLD, **options)
    return options


def restore_and_count(root: Path, key: str | None, disks: dict[str, object]) -> None:
    shutil.rmtree(root / "votes", ignore_errors=True)
    with hosting(root / "new", key=key, **disks) as host:
        host.clock.now = OPENS + 900
        assert host.votes.restore("agm") == "halted"
        host.votes["agm"].continue_vote()
        host.count()
        assert host.votes["agm"].status().stage == "ended"


def store_as_release_0_7(root: Path) -> Path:
    """Put the code in clear into the recovery folder, and return its file."""
    (private,) = (root / "votes").rglob("server-key")
    (spare,) = (root / "spare").rglob("server-key")
    for file in spare.glob("code*"):
        file.unlink()
    (spare / "code").write_bytes(ShareCode(private).read(HostKey.of(OLD)))
    return spare / "code"


def test_recovery_folder_lacks_the_code_in_clear(tmp_path: Path, disks) -> None:
    code = ShareCode(next((tmp_path / "votes").rglob("server-key"))).read(HostKey.of(OLD))
    assert not any(code in data for data in read_files(tmp_path).values())


@pytest.mark.parametrize("key", [None, NEW], ids=["missing", "wrong"])
def test_restore_without_the_key_is_refused_and_changes_nothing(tmp_path: Path, disks, key) -> None:
    shutil.rmtree(tmp_path / "votes")
    before = [read_files(tmp_path / name) for name in ("spare", "backups")]
    with hosting(tmp_path / "new", key=key, **disks) as host:
        host.clock.now = OPENS + 900
        for options in ({}, {"dry_run": True}, {"accept_loss": True}):
            with pytest.raises(CouldNotCheck) as refusal:
                host.votes.restore("agm", **options)
            assert (refusal.value.check, list(host.votes)) == ("RMT-28", [])
    assert [read_files(tmp_path / name) for name in ("spare", "backups")] == before
    restore_and_count(tmp_path, OLD, disks)


def test_older_key_is_freed_once_the_recovery_folder_has_the_new_one(tmp_path: Path, disks, caplog) -> None:
    (tmp_path / "spare").rename(tmp_path / "away")
    with hosting(tmp_path / "votes", key=f"{NEW},{OLD}", **disks) as host:
        host.at(OPENS + 60)
        host.votes.tick()
        assert "no longer needed" not in caplog.text
        (tmp_path / "away").rename(tmp_path / "spare")
        host.at(OPENS + 700)
        host.votes.tick()
        assert "no longer needed" in caplog.text
    restore_and_count(tmp_path, NEW, disks)


def test_clear_copy_of_an_earlier_release_is_replaced_only_under_the_right_key(tmp_path: Path, disks) -> None:
    clear = store_as_release_0_7(tmp_path)
    for key in (NEW, None, OLD):
        assert clear.exists()
        with hosting(tmp_path / "votes", key=key, **disks) as host:
            host.at(OPENS + 60)
    assert not clear.exists()
    restore_and_count(tmp_path, OLD, disks)


def test_clear_copy_of_an_earlier_release_is_bound_to_no_key_by_a_restore(tmp_path: Path, disks) -> None:
    store_as_release_0_7(tmp_path)
    shutil.rmtree(tmp_path / "votes")
    with hosting(tmp_path / "new", key=NEW, **disks) as host:
        host.clock.now = OPENS + 900
        assert host.votes.restore("agm") == "halted"
    with hosting(tmp_path / "new", key=OLD, **disks) as host:
        host.clock.now = OPENS + 900
        host.votes["agm"].continue_vote()
        host.count()
        assert host.votes["agm"].status().stage == "ended"


@pytest.mark.parametrize("in_clear", [False, True])
def test_damaged_code_does_not_replace_the_recovery_folders_copy(tmp_path: Path, disks, in_clear) -> None:
    file = next((tmp_path / "votes").rglob("code.*"))
    (file.rename(file.with_name("code")) if in_clear else file).write_bytes(b"damaged")
    with hosting(tmp_path / "votes", key=OLD, **disks) as host:
        host.at(OPENS + 60)
        attach_spare(host.votes["agm"].office.folder, tmp_path / "spare", HostKey.of(OLD))
    restore_and_count(tmp_path, OLD, disks)


def test_real_vote_without_a_key_needs_trustees(tmp_path: Path) -> None:
    with hosting(tmp_path / "votes", backups=False) as host:
        with pytest.raises(StateError, match="openssl rand -hex 32") as refusal:
            host.votes.create("tour", choir_draft(), voters=SINGERS)
        assert (refusal.value.check, list(host.votes)) == ("RMT-28", [])
        vote = host.votes.create("tour", choir_draft(KeyPolicy.of(TRUSTEES, threshold=2)), voters=SINGERS)
        with pytest.raises(StateError, match="EVOTE_KEY"):
            vote.change(draft=choir_draft(), reason="They resigned.", accept_server_key=True)
        assert vote.status().frozen
        other = choir_draft().replace(origin="choir.example.net/bare")
        bare = Exchange(host.create("bare", other, SINGERS).office.folder, clock=host.clock)
        with pytest.raises(StateError, match="EVOTE_KEY"):
            bare.submit()


def test_scheduler_without_the_key_deals_no_real_key(tmp_path: Path) -> None:
    with (
        hosting(tmp_path / "votes", key=OLD, backups=False) as worker,
        hosting(tmp_path / "votes") as scheduler,
    ):
        vote = worker.votes.create("tour", choir_draft(), voters=SINGERS)
        scheduler.votes.tick()
        assert [alert.check for alert in vote.status().alerts] == ["RMT-28"]
        assert not list(tmp_path.rglob("code*"))


@pytest.mark.usefixtures("known_primes")
def test_code_in_clear_stays_and_is_named_except_on_localhost(tmp_path: Path) -> None:
    trial = local(tmp_path / "votes")
    trial.create("tour", choir_draft(), voters=SINGERS)
    trial.tick()
    assert not any("EVOTE_KEY" in line for line in trial.check())
    for key in (None, NEW):
        with hosting(tmp_path / "votes", key=key, languages=["en"]) as host:
            host.votes["tour"].change(voters=SINGERS, reason="Nothing has changed.")
            host.votes.tick()
            assert (host.votes["tour"].status().stage, host.votes["tour"].status().alerts) == (
                "scheduled",
                (),
            )
            assert any(
                line.startswith("tour: ") and "without EVOTE_KEY" in line for line in host.votes.check()
            )


def test_sandbox_needs_no_key(tmp_path: Path) -> None:
    with hosting(tmp_path / "votes") as host, Sandbox(host.votes, quick_keys=False):
        assert host.votes.create("tour", choir_draft(), voters=SINGERS).status().frozen


@pytest.mark.parametrize("key", ["", "a password", "ab" * 32, f"{OLD},", f"{OLD},{NEW[1:]}", OLD.encode()])
def test_weak_or_malformed_key_is_refused_and_not_quoted(tmp_path: Path, key: object) -> None:
    with pytest.raises(ParameterError) as refusal:
        local(tmp_path, key=key)
    assert (refusal.value.argument, OLD in str(refusal.value)) == ("key", False)


def test_variable_is_the_default_and_is_never_shown(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_KEY", OLD)
    opened(tmp_path / "votes")
    assert [file.name[:5] for file in tmp_path.rglob("code*")] == ["code."]
    shown = repr(local(tmp_path)._votes.settings)
    assert OLD not in shown
    assert repr(bytes.fromhex(OLD)) not in shown


def test_scheduler_that_has_missed_a_step_of_a_keys_replacement_frees_no_key(tmp_path: Path, caplog) -> None:
    opened(tmp_path / "votes", key=OLD)
    for key in (f"{OLD},{NEW}", f"{NEW},{OLD}"):
        assert "no longer needed" not in caplog.text
        with hosting(tmp_path / "votes", key=key) as host:
            host.at(OPENS + 60)
            host.votes.tick()
    assert "no longer needed" in caplog.text
