# SPDX-License-Identifier: GPL-3.0-or-later
"""The committee's amendments and its paper count, by the commands, for a hosted vote."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

from datetime import UTC, datetime

from evote import Office
from support.embedded_database import SERVER_HELD
from support.hosted import CLOSES, GRACE_ENDS, OPENS
from support.hosted_commands import URL, refused, site  # noqa: F401 - a fixture
from support.paper import PAPER

from .conftest import succeed


def hosted(site, policy, **fields):
    office = Office(folder := site.folder(policy))
    contests = [contest.replace(accept_small=True) for contest in office.draft.contests]
    office.revise(office.draft.replace(contests=contests, **fields))
    succeed("host", folder, URL)
    site.open()
    return folder


def test_vote_is_suspended_resumed_and_closed_early(site) -> None:
    folder = hosted(site, None, early_closing=True)
    assert "once a quorum" in succeed("suspend", URL, "--reason", "A name is wrong.")
    site.play()
    assert f"evote resume {URL}" in succeed("status", URL)
    succeed("resume", folder, "--reason", "It is mended.")
    site.play()
    succeed("amend", "reference-key", URL, "--cause", "lost", "--reason", "A disk failed.")
    site.play()
    assert "names no software" in refused("amend", "software", URL, "--reason", "An upgrade.")

    succeed("amend", "close-early", URL, "--reason", "Everybody is here.")
    site.move_to(OPENS + 300)
    site.votes.tick()
    assert "did not take effect in time" in succeed("status", URL)
    succeed("amend", "close-early", URL, "--reason", "Everybody is here.")
    site.play()
    assert site.vote.closes.timestamp() == OPENS + 600


def test_paper_count_is_printed_entered_and_postponed(site, tmp_path) -> None:
    folder, sheets, table = (
        hosted(site, SERVER_HELD, paper=PAPER),
        tmp_path / "s.html",
        tmp_path / "count.csv",
    )
    ends = PAPER.ends + 3600
    later = [f"{datetime.fromtimestamp(time, UTC):%Y-%m-%d %H:%M}+00:00" for time in (CLOSES + 60, ends)]
    assert "is in force" in succeed(
        "amend", URL, "--closes", later[0], "--paper-ends", later[1], "--reason", "Snow."
    )
    site.cast("together", "together")
    site.move_to(GRACE_ENDS + 120)
    site.play()
    assert f"evote paper {URL} --print" in (said := succeed("status", URL))
    assert "awaits signatures" not in said
    succeed("paper", folder, "--print", sheets)
    assert "Voter 8" in sheets.read_text()

    site.move_to(ends)
    succeed("paper", URL, "--sheet", table)
    table.write_text(table.read_text("utf-8-sig").replace(',"",', ',"0",', 8))
    succeed("paper", URL, "--enter", table)
    site.play()
    assert "These figures are in force" in succeed("paper", URL)
    assert [event.actor for event in site.vote.events() if event.operation == "attendance-exported"] == [
        "office"
    ]


def test_mistyped_url_replaces_no_link_and_an_open_vote_is_not_offered_for_deletion(site) -> None:
    hosted(site, None)
    token = site.vote.issue_token("alice")
    assert f"URL is {URL}." in refused("host", URL.replace("/votes/", "/wrong/"), "--link", "alice")
    assert site.vote.identify(token) == "alice"
    assert "only once its vote has ended" in refused("purge", URL, "--delete")
