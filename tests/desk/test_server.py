# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk on the voting server: who may reach it, and the pages of a draft that it shares with the laptop."""

from __future__ import annotations

import json
from datetime import timedelta
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine
from django.core.handlers.wsgi import LimitedStream
from django.utils import timezone

from evote._core.manifest.templates import small_list_election
from evote.standby import SharedFolder
from support.desk_client import NOW, server
from support.desk_data import PDF


def test_server_desk_requires_signed_in_organiser(tmp_path: Path) -> None:
    with server(tmp_path, "bureau") as other:
        assert other.go().response.status_code == other.go("new/").response.status_code == 403
    with server(tmp_path) as office:
        office.begin("board")
        assert office.http.post(f"{office.home}/elections/essai/delete/").status_code == 403
        office.press("Sign out")
        for path in ("", "new/", "files/desk.js", "elections/essai/", "elections/essai/identifiers.csv"):
            assert office.go(path).path == "/office/sign-in/"
        assert office.elections == ["essai"]


def test_shared_site_neither_offers_nor_accepts_an_election_as_a_file(tmp_path: Path) -> None:
    with server(tmp_path) as desk:
        desk.follow("Receive an election")
        with patch("voting_site.desk.encrypted_election_transfer.SharedFolder") as shared:
            shared.find.return_value = SharedFolder(tmp_path)
            assert "cannot receive an election as a file" in desk.receive(b"any", "any").alert
            assert "Receive an election" not in desk.go().text


def test_server_draft_can_be_renamed_previewed_downloaded_and_deleted(tmp_path: Path) -> None:
    with server(tmp_path) as office:
        made = office.open("small", small_list_election(NOW))
        assert office.step("name/").save({"title": "Autre"}).office.draft.event == "Autre"
        office.step("ballots/").save(
            {"b0-0-0-file": ("a.pdf", PDF + bytes(2 << 20))}
        )  # above the site's limit
        assert "Liste B" in office.step("preview/").text
        assert office.step(
            f"preview/{made.draft.options[0].professions[0].file}"
        ).response.content.startswith(PDF)
        assert json.loads(office.step("files/manifest.json").response.content)["event"] == "Autre"
        assert office.post("second-round/").elections == ["small"]
        assert "Email" in office.step("model/electors.csv").response.text
        assert not office.step("delete/").press("Delete this test election").elections
        assert office.go("files/desk.css").response.headers["Content-Type"] == "text/css"


@pytest.mark.e2e
def test_upload_may_outlast_the_session_which_then_expires_as_usual(tmp_path: Path, monkeypatch) -> None:
    with server(tmp_path) as office, time_machine.travel(started := timezone.now(), tick=False) as clock:
        from voting_site.sign_in.sessions import SessionStore

        def read_slowly(stream: LimitedStream, size: int = -1, read=LimitedStream.read) -> bytes:
            clock.shift(timedelta(minutes=4))
            SessionStore.clear_expired()
            return read(stream, size)

        made = office.open("small", small_list_election(NOW))
        office.step("ballots/")
        with monkeypatch.context() as patch:
            patch.setattr(LimitedStream, "read", read_slowly)
            office.save({"b0-0-0-file": ("a.pdf", PDF + bytes(1 << 20))})
        assert timezone.now() - started > timedelta(hours=1)
        assert office.response.status_code == 200
        assert office.path.startswith(office.home)
        assert made.draft.options[0].professions
        clock.shift(timedelta(minutes=12))
        assert office.go().path == "/office/sign-in/"
