# SPDX-License-Identifier: GPL-3.0-or-later
"""What `evote-site check` says of the desk's votes, and what the review says of backups."""
# ruff: noqa: F811

from __future__ import annotations

import time
from pathlib import Path
from unittest.mock import patch

import pytest
from django.test import override_settings

from desk.test_hosted_election import sealed, site  # noqa: F401
from evote.web._hosting.backup.state import ScheduleState
from support.hosted_desk import CLOSES, HOUR, OPENS, Site
from voting_site.configuration import FOLDER


def test_review_of_a_real_election_warns_of_missing_or_failing_backups(site: Site, tmp_path: Path) -> None:
    def warning() -> str:
        notices = (notice.text for notice in desk.step("review/").page.select(".notice.wait"))
        return "".join(text for text in notices if "backups" in text)

    desk = site.desk.begin("association", "Club", trial=True)
    assert not warning()
    desk.step("name/").save({"trial": False})
    assert warning().startswith("Nothing backs up this election")
    with (
        override_settings(BACKUP_TO=tmp_path, SPARE=tmp_path),
        patch.dict("os.environ", {FOLDER: str(tmp_path)}),
    ):
        ScheduleState(completed=int(time.time()), failure="The disk is full.").save(tmp_path)
        assert "backups are failing" in warning()
        ScheduleState(completed=int(time.time())).save(tmp_path)
        assert not warning()


def test_check_asks_no_bureau_of_a_server_held_vote_and_skips_it_once_ended(
    sealed: Site, capsys: pytest.CaptureFixture[str]
) -> None:
    from voting_site.command.production_readiness_check import report

    report()
    said = capsys.readouterr().out
    assert ("is a test election" in said, "bureau" in said) == (True, False)
    for moment in (OPENS, CLOSES + HOUR):
        sealed.move_to(moment)
    report()
    assert "/e/" not in capsys.readouterr().out
