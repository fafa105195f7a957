# SPDX-License-Identifier: GPL-3.0-or-later
"""The rehearsal on the server, from the press that starts it to its removal."""

from __future__ import annotations

import re
import time
from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
import time_machine
from django.core import mail

from evote._core.manifest.templates import QUESTION_TEMPLATES
from evote.errors import StorageError
from evote.manifest import KeyPolicy
from support.desk_client import NOW, Desk, server
from support.django_in_process import texts
from support.form_client import text_of
from voting_site.votes import all_votes

REHEARSAL = "elections/board/rehearsal/"


@pytest.fixture
def desk(tmp_path: Path) -> Iterator[Desk]:
    with server(tmp_path) as opened:
        draft = QUESTION_TEMPLATES["board"](NOW).replace(mode="REAL", policy=KeyPolicy.server_held("Server"))
        opened.open("board", draft)
        yield opened


def remains(desk: Desk) -> tuple[int, int, list[Path]]:
    """Return how many votes and voters there are, and the rehearsals' folders."""
    from django.contrib.auth.models import User

    folders = [path for path in desk.folder.glob(".desk/rehearsals/*") if path.is_dir()]
    return len(all_votes()), User.objects.filter(is_staff=False).count(), folders


def test_organiser_signs_in_as_a_made_up_voter_counts_reads_the_minutes_and_leaves_nothing(
    desk: Desk,
) -> None:
    draft = desk.office.draft
    address = desk.press("Start a rehearsal").page.select_one("#trial a")["href"]
    assert (
        desk.post("rehearsal/", action="start").page.select_one("#trial a")["href"] == address
    )  # a double click
    _, identifier, number = (cell.text for cell in desk.page.select(".voters tbody td")[:3])
    assert "No vote is under way" in desk.visit("/").text
    assert desk.visit(address).response.headers["X-Robots-Tag"] == "noindex, nofollow"
    assert "Rehearsal with made-up voters" in text_of(desk.page.header)
    assert "can read individual votes" in text_of(desk.page.header)

    desk.follow("Vote").fill(identifier=identifier, number=number).press("Send me a sign-in code")
    assert "nothing is sent" in desk.text
    code = re.search(r"@example.org\D*(\d{8})", desk.http.get(f"{desk.home}/{REHEARSAL}messages").text)[1]
    assert "Confirm my vote" in desk.fill(code=code).press("Sign in").text
    assert (mail.outbox, texts) == ([], [])

    assert "used to sign in" in desk.go("elections/board/").follow("Return to the rehearsal").text
    assert "The rehearsal is counted" in desk.press("Close and count").text
    assert "The rehearsal is counted" in desk.post("rehearsal/", action="count").text
    assert draft.title in desk.follow("Read the minutes").text
    assert "Start a rehearsal" in desk.go(REHEARSAL).press("Leave the rehearsal").text
    assert (desk.office.draft, desk.elections, remains(desk)) == (draft, ["board"], (0, 0, []))
    assert desk.http.get(address).status_code == 404


@pytest.mark.e2e
def test_rehearsal_is_removed_after_a_week_or_with_its_draft(desk: Desk) -> None:
    from voting_site.desk.hosted.rehearsal import LIFETIME_SECONDS, remove_old_rehearsals

    with time_machine.travel(time.time(), tick=False) as clock:
        desk.press("Start a rehearsal")
        for seconds, left in ((LIFETIME_SECONDS - 1, 1), (2, 0)):
            clock.shift(seconds)
            remove_old_rehearsals()
            assert len(remains(desk)[2]) == remains(desk)[0] == left
    desk.go("elections/board/review/").press("Start a rehearsal")
    desk.go("elections/board/delete/").press("Delete this draft")
    assert remains(desk) == (0, 0, [])


@pytest.mark.e2e
def test_rehearsal_that_fails_to_start_says_so_and_leaves_nothing(desk: Desk) -> None:
    with patch(
        "voting_site.desk.hosted.rehearsal.sync_accounts", side_effect=StorageError("The disk is full.")
    ):
        assert "The disk is full." in desk.press("Start a rehearsal").text
    assert remains(desk) == (0, 0, [])
    assert "Enter the ballots first" in desk.begin("board").post("rehearsal/", action="start").text


@pytest.mark.exhaustive
@pytest.mark.parametrize("template", QUESTION_TEMPLATES)
def test_every_template_can_be_rehearsed_on_the_server(desk: Desk, template: str) -> None:
    desk.open("other", QUESTION_TEMPLATES[template](NOW).replace(mode="REAL"))
    assert "The rehearsal is counted" in desk.press("Start a rehearsal").press("Close and count").text
