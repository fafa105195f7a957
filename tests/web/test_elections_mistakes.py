# SPDX-License-Identifier: GPL-3.0-or-later
"""A wrong argument or a missing disk of `Elections` gets one sentence, whose advice does no harm."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from hashlib import sha256
from pathlib import Path
from unittest.mock import patch

import pytest

from evote.errors import CouldNotCheck, ParameterError, StateError, StorageError
from support.embedded import Host, hosting
from support.hosted import OPENS

KEY = sha256(b"for tests").hexdigest()


@pytest.fixture
def options(tmp_path: Path) -> dict:
    folders = {name: tmp_path / name for name in ("backup_to", "spare")}
    for folder in folders.values():
        folder.mkdir()
    return {"backup_key": KEY, "languages": ["en"], **folders}


@pytest.fixture
def host(tmp_path: Path, options: dict) -> Iterator[Host]:
    with hosting(tmp_path / "votes", **options) as running:
        running.open()
        yield running


@pytest.mark.parametrize("setting", ["backup_to", "spare"])
def test_missing_folder_gets_one_sentence(host: Host, tmp_path: Path, setting: str) -> None:
    (tmp_path / setting).rename(tmp_path / "away")
    host.at(OPENS + 600)
    (sentence,) = host.votes.check()
    assert str(tmp_path / setting) in sentence
    with pytest.raises(CouldNotCheck, match="mount the"):
        host.votes.restore("agm", dry_run=True)
    (tmp_path / "away").rename(tmp_path / setting)
    host.at(OPENS + 1200)
    assert not host.votes.check()


def test_new_vote_raises_no_alarm_before_its_first_backup(host: Host) -> None:
    host.create("other")
    assert not host.votes.check()


def test_outage_gets_one_sentence(host: Host) -> None:
    store = type(host.votes.box("agm")._context.ballots.store)
    with patch.object(store, "state", side_effect=StorageError("It is away.")):
        host.at(OPENS + 600)
        (sentence,) = host.votes.check()
    assert "cannot be read" in sentence


def test_wrong_key_is_found_before_a_loss_and_not_taken_for_damage(host: Host, options: dict) -> None:
    with hosting(host.folder, **options | {"backup_key": KEY[::-1]}) as other:
        other.clock.now = OPENS
        (sentence,) = other.votes.check()
        assert "does not open" in sentence
        with pytest.raises(StateError, match="Try again with the key"):
            other.votes.restore("agm", dry_run=True)


def test_lost_vote_is_to_be_restored_before_its_keys_are_erased(host: Host) -> None:
    shutil.rmtree(host.folder / "elections/agm")
    backup, keys, missing = host.votes.check()
    assert missing.startswith("agm: ")
    assert "restore that vote" in backup
    assert "Keep it if you will restore" in keys


def test_unreachable_databases_are_found_before_the_first_vote(tmp_path: Path, options: dict) -> None:
    urls = [f"postgresql://{role}:hunter2@/{role}?host={tmp_path}" for role in ("register", "box")]
    with hosting(tmp_path / "votes", databases=urls, **options) as host:
        host.votes.tick()
        (sentence,) = host.votes.check()
    assert "cannot be reached" in sentence
    assert "hunter2" not in sentence


async def send(*_values: object) -> None:
    pass


@pytest.mark.parametrize("notify", [send, "club.send"])
def test_notify_must_be_an_ordinary_function(tmp_path: Path, notify: object) -> None:
    with pytest.raises(ParameterError, match="ordinary function"):
        Host(tmp_path, notify=notify)


def test_coroutine_does_not_count_as_delivered(host: Host, options: dict, caplog) -> None:
    shutil.rmtree(options["backup_to"])
    with hosting(
        host.folder, notify=lambda one: send(one.text), on_change=lambda *told: send(told), **options
    ) as scheduler:
        scheduler.at(OPENS + 600)
    assert "delivery" in [alert.kind for alert in host.votes["agm"].status().alerts]
    assert "on_change must be an ordinary function" in caplog.text
