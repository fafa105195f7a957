# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's backups in a real subprocess, and its lock against a restore. `tests/hosting` follows them through a vote."""

from __future__ import annotations

import asyncio
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from evote.web._hosting.backup.state import ScheduleState
from support.backed_up_site import backup_scheduler, make_site
from support.django_in_process import configured
from voting_site.serving_lock import is_running


def test_restore_can_tell_whether_the_site_is_running(tmp_path: Path) -> None:
    async def serve() -> bool:
        from voting_site.desk.hosted.scheduler import advancing_elections

        async with advancing_elections():
            return is_running(tmp_path / "site")

    with configured(make_site(tmp_path)), ThreadPoolExecutor(1) as worker:
        assert worker.submit(asyncio.run, serve()).result()
    assert not is_running(tmp_path / "site")


@pytest.mark.e2e
def test_two_workers_make_one_backup_in_a_subprocess(tmp_path: Path) -> None:
    with configured(make_site(tmp_path)):
        for thread in [*backup_scheduler().start_due(), *backup_scheduler().start_due()]:
            thread.join()
    assert ScheduleState.read(tmp_path / "site").failure == ""
    assert len([*(tmp_path / "backups").iterdir()]) == 1
