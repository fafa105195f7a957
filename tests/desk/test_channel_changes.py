# SPDX-License-Identifier: GPL-3.0-or-later
"""A change of mail server or provider during a vote takes a password, and is published (BOX-23)."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path
from unittest.mock import patch

import pytest
from django.test import override_settings

from desk.test_hosted_election import SUBMIT, prepare_meeting
from evote.errors import StateError
from evote.storage.election.operations_journal import read_chain
from support.desk_data import text_of_pdf
from support.hosted_desk import CLOSES, DAY, OPENS, Site, hosting

PASSWORD, SAVE = "chosen at the first sign-in", "Save without a test"


@pytest.fixture
def site(tmp_path: Path) -> Iterator[Site]:
    """A site whose settings are saved on its page."""
    (file := tmp_path / "site.json").write_text("{}")
    with hosting(tmp_path) as running, override_settings(SITE_SETTINGS_FILE=file, PAGES=tmp_path):
        page = running.desk.visit("/office/settings/")
        assert "Your password" not in page.text, "nothing is sealed"
        page.fill(mail_host="smtp.example.org", alerts_to="it@example.org").press(SAVE)
        with patch("voting_site.elections.channel_changes.site_folder", return_value=tmp_path):
            yield running


def seal(site: Site) -> Path:
    prepare_meeting(site.desk).press(SUBMIT)
    site.tick()
    return site.desk.office.folder


def alerts(election: Path) -> list[tuple[str, str]]:
    events = (event for event, _ in read_chain(election / "record/events"))
    return [(event.actor, event.detail) for event in events if event.operation == "alert"]


def mail_host() -> str:
    from voting_site import site_settings

    return site_settings.current().mail.host


def test_new_mail_server_takes_the_password_and_enters_log_and_minutes(site: Site, caplog) -> None:
    from voting_site.elections.channel_changes import log_changed_settings

    election, overview = seal(site), site.desk.path
    desk = site.return_at(OPENS).visit("/office/settings/")
    desk.fill(organiser="Club", mail_password="renewed").press(SAVE)
    assert (desk.path, alerts(election)) == ("/office/desk/", [])

    desk.visit("/office/settings/")
    assert "Type your password" in desk.fill(mail_host="mine.example.org").press(SAVE).text
    assert "not your password" in desk.fill(own_password="a guess").press(SAVE).text
    with patch(
        "evote.storage.election.operations_journal.Journal.record",
        side_effect=StateError("Full.", check="EVT-2"),
    ):
        assert "could not be entered" in desk.fill(own_password=PASSWORD).press(SAVE).text
    assert "could not be logged: Full." in caplog.text
    caplog.clear()
    assert (mail_host(), alerts(election)) == ("smtp.example.org", [])

    desk.fill(own_password=PASSWORD).press(SAVE)
    assert mail_host() == "mine.example.org"
    desk.visit("/office/settings/").fill(mail_sender="me@example.org", own_password=PASSWORD).press(SAVE)
    log_changed_settings()  # a restart does not log them again
    assert alerts(election) == 2 * [("organiser", "mail-server-changed")]

    site.return_at(CLOSES + DAY).visit(overview)
    minutes = " ".join(text_of_pdf(site.look().download("Download the minutes")).split())
    assert minutes.count("address was changed. Whoever controls that service") == 2
    assert "The voting service raised" not in minutes


def test_provider_that_the_operator_changed_is_logged_once_at_the_next_start(site: Site) -> None:
    from voting_site.elections.channel_changes import log_changed_settings

    election = seal(site)
    log_changed_settings()
    assert alerts(election) == []
    with override_settings(TEXT_KEY="another account", OPENID="https://id.example.org"):
        log_changed_settings()
        log_changed_settings()
    assert alerts(election) == [
        ("operator", "text-provider-changed"),
        ("operator", "identity-provider-changed"),
    ]
