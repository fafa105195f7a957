# SPDX-License-Identifier: GPL-3.0-or-later
"""The organiser's commands on a vote in a database."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import json
import secrets
from datetime import UTC, datetime

import pytest

from evote import KeyPolicy
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import CLOSES, GRACE_ENDS, OPENS
from support.hosted_commands import SITE, URL, refused, site  # noqa: F401 - a fixture

from .conftest import DAY, succeed

LATER = datetime.fromtimestamp(CLOSES + 3600, UTC).isoformat()
SERVER_HELD = KeyPolicy.server_held("The club")


def status(place: object = URL) -> dict:
    return json.loads(succeed("status", place, "--json"))


def opened(site, policy: KeyPolicy | None = None):
    succeed("host", site.folder(policy), URL)
    site.open()
    assert status()["stage"] == "voting"
    return site


def test_vote_goes_from_a_tie_to_a_closed_file(site, tmp_path) -> None:
    opened(site).cast("together", "renewal")
    assert site.vote.election_id in succeed("status", URL)
    export = ("attendance", "export", URL, "--out", tmp_path / "list.csv", "--reason", "A check.")
    assert "[ATT-11]" in refused(*export)
    assert "[RMT-18]" in refused("tally", "finish", URL)
    assert "[ARC-6]" in refused("purge", URL, "--delete", "--yes")

    site.move_to(GRACE_ENDS + 60)
    site.play()
    assert f"evote draw by-hand {URL} --contest council" in succeed("status", URL)
    lots = ("--contest", "council", "--witness", "Ann", "--order")
    assert "[LOT-1]" in refused("draw", URL, *lots, "renewal")
    assert "only for votes in a folder" in refused("draw", URL, *lots, "renewal", "--same-order")
    succeed("draw", "by-hand", site.path, *lots, "renewal,together")

    site.play(until=lambda status: status.can_end)
    assert (status()["awaited"], status()["signatures until"]) == (["chloe"], GRACE_ENDS + 60 + DAY)
    assert f"evote tally finish {URL}" in succeed("status", URL)
    assert "the log has ended" in succeed("tally", "finish", URL)
    succeed(*export)
    assert "Voter 8" in (tmp_path / "list.csv").read_text()

    site.play()
    assert f"evote purge {URL} --delete" in succeed("purge", URL)
    assert not status()["file closed"]
    assert "are erased" in succeed("purge", site.path, "--delete", "--yes")
    assert status()["file closed"]
    assert "are erased" in succeed("status", URL)
    assert "not after today" in refused("purge", URL, "--backups-erased-before", "2999-01-01")
    assert "Noted" in succeed("purge", URL, "--backups-erased-before", "2001-01-01")


def test_extension_and_cancellation_await_the_trustees(site) -> None:
    opened(site)
    extension = ("--closes", LATER, "--reason", "A power cut.")
    assert "--grace-ends is only" in refused("amend", URL, *extension, "--grace-ends", LATER)
    assert "once a quorum of trustees has signed" in succeed("amend", URL, *extension)
    assert (status()["act"], status()["closes"]) == ("amend-1", CLOSES)
    assert "waiting is amend-1" in refused("withdraw", URL, "amend-2")
    assert "only an amendment" in refused("withdraw", URL, "close")
    succeed("withdraw", URL, "amend-1")
    assert not status()["act"]

    succeed("amend", "hours", site.path, *extension)
    site.play()
    assert status()["closes"] == CLOSES + 3600
    assert "Chloé Durand" in succeed("cancel", URL, "--reason", "A list is missing.")
    site.play()
    assert status()["stage"] == "cancelled"


def test_server_held_key_signs_at_once(site) -> None:
    opened(site, SERVER_HELD)
    assert "quorum" not in succeed("amend", URL, "--closes", LATER, "--reason", "A power cut.")
    assert status()["closes"] == CLOSES + 3600


def test_vote_without_trustees_is_abandoned(site) -> None:
    opened(site).move_to(GRACE_ENDS + 60)
    succeed("abandon", URL, "--reason", "The codes are lost.")
    assert "The codes are lost." in succeed("status", URL)


@pytest.mark.usefixtures("as_if_real")
def test_gap_is_shown_with_the_command_that_answers_it(site) -> None:
    succeed("host", site.folder(SERVER_HELD), URL)
    site.move_to(OPENS - 60)
    site.open()
    site.move_to(OPENS + 3600)
    refusal = refused("amend", URL, "--closes", LATER, "--reason", "An outage.")
    (gap,) = (alert.gap for alert in site.vote.status().alerts)
    remedy = f"evote amend continue {URL} --gap {gap} --reason"
    assert (remedy in refusal, remedy in succeed("status", URL)) == (True, True)
    assert "--not-restored" in refused("amend", "continue", URL, "--reason", "An outage.")
    succeed("amend", "continue", URL, "--gap", gap, "--reason", "An outage.", "--not-restored")
    assert not status()["alerts"]


@pytest.mark.usefixtures("as_if_real")
def test_vote_is_taken_over_from_another_url(site) -> None:
    succeed("host", site.folder(SERVER_HELD), URL)
    site.move_to(OPENS - 60)
    site.open()
    moved = "https://new.example.org/votes/agm"
    assert f"evote amend continue {moved} --moved-from" in succeed("status", moved)
    assert "Alert" not in succeed("amend", "continue", moved, "--moved-from", SITE, "--reason", "A new name.")
    assert [alert.kind for alert in site.vote.status().alerts] == ["copy"]


@pytest.mark.usefixtures("as_if_real")
def test_held_vote_is_not_called_open_after_its_closing(site) -> None:
    succeed("host", site.folder(SERVER_HELD), URL)
    site.move_to(OPENS - 60)
    site.open()
    site.move_to(GRACE_ENDS + 3600)
    said = succeed("status", URL)
    assert ("no trace of the vote" in said, "is open" in said, "The vote closes" in said) == (
        True,
        False,
        False,
    )


def test_missing_link_is_shown_with_the_command_that_makes_one(at, site) -> None:
    succeed("host", at("ready"), URL)
    site.vote.revoke_token("roux")
    said = succeed("status", URL)
    assert f"evote host {URL} --link roux" in said
    assert "issue_token" not in said


@pytest.mark.parametrize("command", ["publish", "close", "tally", "draw finish", "seal"])
def test_what_a_database_cannot_do_is_refused(command: str) -> None:
    assert "is only for a vote in a folder" in refused(*command.split(), URL)


@pytest.mark.parametrize(
    ("url", "environment", "said"),
    [
        (f"{SITE}/amg", {}, "no vote called amg. Its votes are: agm"),
        (f"{SITE}/AGM", {}, "cannot be a vote's name"),
        ("https://example.org/", {}, "ends in its name"),
        (f"{URL}/trustee/#hunter2", {}, "ends in its name"),
        ("postgresql://me:hunter2@db.invalid/votes", {}, "belongs in EVOTE_DATABASE"),
        (URL, {"EVOTE_DATABASE": ""}, "Set EVOTE_DATABASE"),
        (URL, {"EVOTE_DATABASE": "me:hunter2@db.invalid"}, "Set EVOTE_DATABASE"),
        (URL, {"EVOTE_DATABASE": "oracle://me:hunter2@db.invalid/votes"}, "address"),
        (URL, {"EVOTE_DATABASE": "sqlite:///missing.db"}, "has no votes"),
        (URL, {"EVOTE_KEY": ""}, "Set EVOTE_KEY"),
        (URL, {"EVOTE_KEY": "hunter2"}, "64 random hexadecimal digits"),
        (URL, {"EVOTE_KEY": secrets.token_hex(32)}, "No key of this site opens the vote"),
    ],
    ids=range(12),
)
def test_mistake_gets_a_sentence_without_a_secret(at, site, monkeypatch, url, environment, said) -> None:
    succeed("host", at("ready"), URL)
    monkeypatch.chdir(site.file.parent)
    for name, value in environment.items():
        monkeypatch.setenv(name, value)
    printed = refused("status", url)
    assert said in printed
    assert "hunter2" not in printed
