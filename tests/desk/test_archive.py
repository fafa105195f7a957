# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser makes and downloads the archive on the desk, and cannot close the file before."""
# ruff: noqa: F811

from __future__ import annotations

import io
import tracemalloc
from collections.abc import Iterator
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
from django.utils import timezone
from tests.cli.conftest import succeed

from desk import general_meeting
from desk.test_close_file import CLOSE, ERASED, holding
from evote.errors import StorageError
from evote.office.election_snapshot import snapshot_files
from support.desk_archive import verify_archive
from support.desk_client import Desk, laptop
from support.folders import copy_folder
from support.hosted_desk import hosting
from support.hosted_stages import HostedAt, hosted_at  # noqa: F401 - a fixture

KEEPERS = {"keeper-1": "Ada", "keeper-2": "Bea"}


@pytest.fixture
def desk(hosted_at: HostedAt, tmp_path: Path) -> Iterator[Desk]:
    """The archive's page, for an election that trustees have counted."""
    hosted = hosted_at("ended")
    folder = copy_folder(hosted.folder, tmp_path / "elections" / "club")
    with hosting(tmp_path, hosted.clock.now) as running:
        from voting_site.desk.election_folders import DeskElection
        from voting_site.votes import put_online

        DeskElection(folder).update_notes(key_holder="trustees")
        put_online("club", folder)
        running.tick()
        yield running.desk.go("elections/club/archive/")


def link_of(desk: Desk) -> str:
    return desk.page.select_one("a[href$='.tar']")["href"]


def try_to_close(desk: Desk, **more: str) -> Desk:
    return desk.post("close/", action="close", confirm="on", **more)


def test_codes_are_shown_once_and_only_with_their_own_archive(desk: Desk, tmp_path: Path) -> None:
    assert "Enter this person’s name" in desk.press("Make the archive").alert
    assert (
        "appears twice" in desk.fill({"keeper-1": "Ada", "keeper-2": "ada"}).press("Make the archive").alert
    )
    unseen = link_of(desk.fill(KEEPERS).press("Make the archive"))
    assert "no-store" in desk.response.headers["Cache-Control"]

    assert "Download the archive" not in desk.step("archive/").text  # the answer with the codes may be lost
    assert "First download the archive" in try_to_close(desk, without_archive="on").alert
    archive, codes = desk.fetch_archive()
    assert "no longer here" in desk.visit(unseen).alert

    assert desk.step("archive/").download("Download the archive") == archive
    assert not any(code in desk.response.text for code in codes)
    assert holding(tmp_path, codes) == set()
    backed_up: dict[str, bytes] = {}
    snapshot_files(desk.office.folder, "", backed_up.__setitem__, lambda _path: False)
    assert [name for name in backed_up if name.endswith(".tar")] == ["published/record.tar"]

    link, fingerprint = link_of(desk), desk.page.find(id="fingerprint").text
    assert ERASED in desk.step("close/").close_file().text
    assert "no longer here" in desk.visit(link).alert
    verify_archive(archive, codes, tmp_path)
    said = succeed("archive", "verify", tmp_path / "archive.tar")
    assert "".join(fingerprint.split()).lower() in "".join(str(said).split()).lower()


def test_download_takes_little_memory_and_counts_only_when_whole(desk: Desk) -> None:
    from voting_site.desk import archive
    from voting_site.desk.election_folders import DeskElection

    desk.fill(KEEPERS).press("Make the archive")
    election = DeskElection(desk.office.folder)
    made, size = archive.last_archive(election), 64 << 20
    next(archive.read_blocks(election, made, io.BytesIO(bytes(1 << 20))))
    assert archive.is_archive_awaited(election)

    with archive.archive_path(election, made).open("r+b") as file:
        file.truncate(size)
        tracemalloc.start()
        sent = sum(map(len, archive.read_blocks(election, made, file)))
        _now, peak = tracemalloc.get_traced_memory()
        tracemalloc.stop()
    assert sent == size
    assert peak < size / 16
    assert not archive.is_archive_awaited(election)


def test_session_outlasts_a_slow_archive(desk: Desk) -> None:
    from django.contrib.sessions.models import Session

    def outlast_the_idle_timeout(*_arguments: object) -> tuple[dict[str, bytes], bool]:
        Session.objects.filter(expire_date__lt=timezone.now() + timedelta(minutes=20)).delete()
        return {}, True

    with patch("evote.office.documents.render.render_documents", outlast_the_idle_timeout):
        assert "Write down the archive codes" in desk.fill(KEEPERS).press("Make the archive").text


def test_session_outlasts_a_slow_attendance_list(desk: Desk) -> None:
    from django.contrib.sessions.models import Session

    def outlast_the_idle_timeout(*_arguments: object, **_options: object) -> bytes:
        Session.objects.filter(expire_date__lt=timezone.now() + timedelta(minutes=20)).delete()
        return b"%PDF"

    with patch("evote.Office.attendance_list", outlast_the_idle_timeout):
        desk.step().press("Download the attendance list, to print and sign")
    assert desk.response.content == b"%PDF"
    assert desk.go("elections/club/").path.endswith("/club/")
    assert not Session.objects.filter(expire_date__gt=timezone.now() + timedelta(minutes=20)).exists()


def test_failed_form_leaves_the_usual_idle_timeout(desk: Desk, caplog) -> None:
    from django.contrib.sessions.models import Session

    desk.step()
    with (
        patch("evote.Office.attendance_list", side_effect=RuntimeError),
        pytest.raises(AssertionError, match="The site could not answer"),  # the client refuses status 500
    ):
        desk.press("Download the attendance list, to print and sign")
    caplog.clear()
    assert Session.objects.filter(expire_date__gt=timezone.now()).exists()
    assert not Session.objects.filter(expire_date__gt=timezone.now() + timedelta(minutes=20)).exists()


def test_archive_can_be_given_up_only_after_it_has_failed(desk: Desk) -> None:
    with patch("evote.office.archive.writer.export_attendance", side_effect=StorageError("No register.")):
        assert "No register" in desk.fill(KEEPERS).press("Make the archive").alert
    assert "First download the archive" in desk.step("close/").fill(confirm=True).press(CLOSE).alert
    assert ERASED in desk.fill(confirm=True, without_archive=True).press(CLOSE).text


def test_cancelled_vote_is_not_archived_during_the_time_for_appeals(
    hosted_at: HostedAt, tmp_path: Path
) -> None:
    hosted = hosted_at("voting")
    hosted.exchange.cancel_vote(reason="Wrong lists")
    hosted.play(*hosted.exchange.status().awaited)
    copy_folder(hosted.folder, tmp_path / "elections" / "club")
    with hosting(tmp_path, hosted.clock.now) as running:
        with patch("evote.office.archive.purge.closure_delays", return_value=(hosted.clock.now + 1, 0)):
            desk = running.desk.go("elections/club/")
            assert "Get the archive" not in desk.text
            assert desk.post("archive/", **KEEPERS).path.endswith("/club/")
        assert "Get the archive" in desk.step().text


def test_laptop_makes_the_archive_too(stage, tmp_path: Path) -> None:
    with laptop(stage("counted")) as at:
        assert "evote archive" not in at.go(general_meeting.PAGE).text
        assert verify_archive(*at.fetch_archive(), tmp_path)
    succeed("verify", tmp_path / "archive.tar")
