# SPDX-License-Identifier: GPL-3.0-or-later
"""Real backups and the spare folder, from a draft on the desk to its closed file."""

from __future__ import annotations

import os
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest

from desk.test_close_file import CLOSE, ROLL, VOTERS
from desk.test_hosted_election import SUBMIT, TWO_LISTS
from evote.web._hosting.backup.file import read_backup
from evote.web._hosting.backup.state import ScheduleState
from support.backed_up_site import backup_clock, make_site
from support.django_in_process import configured
from support.hosted_desk import CLOSES, HOUR, HOURS, OPENS, Site, hosting
from voting_site.backup.key import backup_key


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    with patch.dict(os.environ, make_site(tmp_path, HOST="")), hosting(tmp_path / "site") as running:
        del running.scheduler.jobs["backup"]  # the test runs it, without subprocesses
        running.desk.begin("lists", "Conseil").save(TWO_LISTS).save(HOURS).read(ROLL.encode())
        running.desk.save({"key_holder": "server"}).press(SUBMIT)
        running.tick()
        yield running


@pytest.mark.e2e
def test_no_cast_causes_a_backup_and_closing_the_file_removes_voters_from_them(
    site: Site, tmp_path: Path
) -> None:
    schedule, voter = backup_clock(), VOTERS[0][0]

    def kept() -> dict[Path, bool]:
        """Return whether each backup names a voter."""
        schedule.tick()
        assert ScheduleState.read(tmp_path / "site").failure == ""
        found = {}
        for path in (tmp_path / "backups").iterdir():
            with path.open("rb") as file:
                chunks = [chunk for _, chunk in read_backup(file, backup_key(tmp_path / "site"))]
            found[path] = voter.encode() in b"".join(chunks)
        return found

    kept()  # attaching the spare to an open vote would rewrite its slot key, and so cause a second backup
    site.return_at(OPENS)
    opened = kept()
    assert {"slot.key", "code"} <= {path.name for path in (tmp_path / "spare").rglob("*")}
    site.cast({voter: "avenir"})
    site.tick()
    assert kept() == opened
    site.return_at(CLOSES + HOUR)
    assert [*kept().values()] == [True]  # one, since the server has destroyed its share
    site.look().follow("Close the file").fill(confirm=True).press(CLOSE)
    assert [*kept().values()] == [False]
    assert not [*(tmp_path / "spare").iterdir()]


@pytest.mark.e2e
def test_two_workers_make_one_backup_in_a_subprocess(tmp_path: Path) -> None:
    with configured(make_site(tmp_path)):
        for thread in [*backup_clock().start_due(), *backup_clock().start_due()]:
            thread.join()
    assert ScheduleState.read(tmp_path / "site").failure == ""
    assert len([*(tmp_path / "backups").iterdir()]) == 1
