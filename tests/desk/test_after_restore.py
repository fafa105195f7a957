# SPDX-License-Identifier: GPL-3.0-or-later
"""What the organiser and the committee see and do after a restore (BAK-20, BAK-21, BAK-24)."""

from __future__ import annotations

import shutil
import time
from collections.abc import Callable
from pathlib import Path
from types import SimpleNamespace

import pytest
from django.apps import apps

from desk.test_endings import scheduled  # noqa: F401
from desk.test_hosted_election import SUBMIT, next_step, prepare_meeting, sealed, site  # noqa: F401
from evote.office.restore import restore_election
from evote.office.spare import attach_spare
from support.hosted_desk import CLOSES, HOUR, OPENS, Site
from unit.office.test_restore import back_up

# ruff: noqa: F811


def backed_up(folder: Path, root: Path) -> Callable[[], str]:
    """Back an election up; return the function that loses its folder and restores it."""
    (root / "spare").mkdir()
    attach_spare(folder, root / "spare")
    now = int(time.time())
    copy = back_up(SimpleNamespace(folder=folder, clock=SimpleNamespace(now=now)), root / "backup").folder

    def restore() -> str:
        outcome = restore_election(copy, [], backup_time=now)
        folder.rename(root / "lost")
        copy.rename(folder)
        return outcome

    return restore


def test_server_held_vote_stays_halted_until_the_organiser_continues(sealed: Site, tmp_path: Path) -> None:
    desk = sealed.return_at(OPENS)
    assert backed_up(desk.office.folder, tmp_path)() == "halted"
    assert "Ballots kept: 0. Officers must repeat" in sealed.look().alert
    assert "Vote halted" in desk.text
    assert "only a letter" not in desk.text
    account = apps.get_model("accounts.Account").objects.first()
    account.phone = account.user.email = ""
    account.save()
    account.user.save()
    assert "closes by itself" in next_step(desk.press("Continue the vote"))
    assert "Officers must repeat" in desk.text
    assert "Voters whom only a letter reaches: 1." in desk.text
    assert "no longer possible" in desk.post("do/continue/").alert


@pytest.mark.e2e
def test_without_the_spare_trustees_can_only_cancel(scheduled, tmp_path: Path) -> None:
    site, bureau = scheduled
    site.return_at(OPENS).press("Propose the closing")
    restore = backed_up(bureau.folder, tmp_path)
    shutil.rmtree(tmp_path / "spare")
    assert restore() == "cancel-only"
    assert not bureau.exchange.status().awaited
    desk = site.look()  # the server withdraws the early closing
    assert "Extend the vote" not in desk.text
    desk.fill({"cancel-reason": "Disk lost"}).press("Propose the cancellation")
    bureau.sign_all()
    assert "Vote cancelled" in site.look().text
    assert not desk.alert


@pytest.mark.e2e
def test_read_only_vote_can_only_be_held_again_and_have_its_file_closed(sealed: Site, tmp_path: Path) -> None:
    restore = backed_up(sealed.return_at(OPENS).office.folder, tmp_path)
    shutil.rmtree(tmp_path / "spare")
    assert restore() == "read-only"
    (sealed.desk.office.folder / "private/exchange/unfinished-step").touch()  # copied in the middle of a step
    desk = sealed.look()
    assert "Cancel this vote" not in desk.text
    assert "keeps trying" not in desk.text
    assert "Close the file" in desk.text
    assert desk.follow("Hold it again").path.endswith("/copy/")
    sealed.return_at(CLOSES + 100 * 24 * HOUR).follow("Close the file")
    assert "was erased" in desk.fill(confirm=True).press("Close the file for good").text
    assert "personal data have been erased" in sealed.look().text
    assert "later backup" not in desk.text


def test_closing_a_read_only_file_warns_that_the_attendance_list_cannot_be_saved(
    sealed: Site, tmp_path: Path
) -> None:
    restore = backed_up(sealed.return_at(OPENS).office.folder, tmp_path)
    shutil.rmtree(tmp_path / "spare")
    assert restore() == "read-only"
    text = sealed.return_at(CLOSES + 100 * 24 * HOUR).follow("Close the file").text
    assert "Download the attendance list" not in text
    assert "neither an archive nor the attendance list" in text


@pytest.mark.e2e
def test_restored_draft_is_submitted_again(site: Site, tmp_path: Path) -> None:
    assert backed_up(prepare_meeting(site.desk).press(SUBMIT).office.folder, tmp_path)() == "draft"
    assert "as a draft" in site.look().alert
    site.desk.follow("Review and submit").press(SUBMIT)
    assert "opens by itself" in next_step(site.look())
    assert "backup" not in site.desk.alert
