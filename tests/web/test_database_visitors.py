# SPDX-License-Identifier: GPL-3.0-or-later
"""`check` tells of visitors who cannot get in: their ids are almost on the roll, or no request reaches the votes."""

from __future__ import annotations

from pathlib import Path
from unittest.mock import patch

import httpx
import pytest

from evote.testing import Sandbox
from evote.web.elections.database import near_misses
from evote.web.elections.database.served_url import EXPECTS_NOTE
from support.embedded import URL, page_of
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.hosted import GRACE_ENDS, OPENS, START, hosted_draft

ROLL = {"Hind-M": "Hind M", "Omar-K": "Omar K", "00123": "Bo Duc", "AB 7": "Cy Lam"}


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db", languages=["en"])


def visit(host: DatabaseHost, member: str, page: str = "") -> httpx.Response:
    return host.browser(f'"{member}"').get(f"/agm/{page}")


def said(host: DatabaseHost) -> str:
    """Return what another process reports."""
    return " ".join(host.another(languages=["en"]).votes.check())


# Near misses


@pytest.mark.parametrize(
    ("member", "kinds"),
    [
        ("hind-m", "upper and lower case"),
        ("123", "leading zeros"),
        ("AB7", "spaces"),
        ("ab07", "spaces, upper and lower case, leading zeros"),
    ],
)
def test_near_miss_is_refused_shown_its_id_and_counted_by_kind(host, member, kinds) -> None:
    vote = host.open(members=ROLL)
    answer = visit(host, member)
    assert answer.status_code == 403
    assert f"signed in with the id “{member}”" in page_of(answer).text
    assert "At least 1 visitor was" in said(host)
    assert f"only in: {kinds}." in said(host)
    assert [alert.kind for alert in vote.status().alerts] == ["near-miss"]


def test_stranger_sees_their_id_as_text_and_writes_nothing(host) -> None:
    host.open(members=ROLL)
    visit(host, "AB 7")  # a worker's first request makes a pass
    before = dump(host.address)
    assert "“<b>1230</b>”" in page_of(visit(host, "<b>1230</b>")).text
    assert visit(host, "1230").status_code == 403
    assert (dump(host.address), said(host)) == (before, "")


def test_member_counts_once_over_pages_api_and_workers_and_leaves_neither_id_nor_time(host, caplog) -> None:
    host.open(members=ROLL)
    workers = (host, host.another())
    for worker in workers:
        visit(worker, "AB 7")  # a worker's first request makes a pass
    before, told = dump(host.address), len(host.told)
    caplog.clear()
    visit(host, "hind-m", "v1/voter")
    once = dump(host.address)
    workers[1].stage().served()._near_misses._next_reading = 0  # some seconds later
    for worker in workers:
        for spelling in ("hind-m", "HIND-M", "hind-m "):
            visit(worker, spelling)
    assert dump(host.address) == once
    (row,) = [row for row in once if row not in before and row["name"] != "lock"]
    assert (row["data"], "hind" in row["name"].lower(), caplog.text) == (b"case", False, "")
    visit(host.another(), "omar-k")
    host.at(OPENS + 60)
    assert "At least 2 visitors" in said(host)
    assert len(host.told) == told


def test_writes_are_bounded_for_one_person_with_two_accounts_and_for_a_crowd(host) -> None:
    host.open(members=ROLL)
    for _ in range(3):
        visit(host, "hind-m")
        visit(host, "Hind-M")
    before = dump(host.address)
    visit(host, "hind-m")
    assert dump(host.address) == before
    with patch.object(near_misses, "_MOST_ROWS", 2):
        for member in ("omar-k", "123", "AB7"):
            visit(host, member)
    assert "At least 2 visitors" in said(host)


def test_sentence_goes_once_one_of_its_kind_gets_in_and_returns_with_the_next_refusal(host) -> None:
    host.open(members=ROLL)
    for member in ("hind-m", "omar-k", "123"):
        visit(host, member)
    worker = host.another()
    assert visit(worker, "AB 7").status_code == 200
    assert "At least 3" in said(host)
    visit(worker, "Hind-M")
    assert "only in: leading zeros." in said(host)
    visit(worker, "00123")
    assert said(host) == ""
    visit(worker, "omar-k")
    assert "At least 1" in said(host)


def test_sentence_goes_with_other_ids_on_the_roll_and_not_with_other_names(host) -> None:
    vote = host.create(members=ROLL)
    host.at(START)
    visit(host, "123")
    vote.change(voters=ROLL | {"00123": "Bo Le Duc"}, reason="A name.")
    assert "At least 1" in said(host)
    vote.change(voters={one.lstrip("0"): name for one, name in ROLL.items()}, reason="The ids.")
    assert said(host) == ""


def test_sentence_goes_when_the_voting_ends(host) -> None:
    vote = host.open(members=ROLL)
    visit(host, "123")
    host.at(GRACE_ENDS + 1)
    assert (said(host), vote.status().alerts) == ("", ())


# A url that nobody serves


def unvisited(host: DatabaseHost, draft=None, now: int = OPENS) -> None:
    host.votes.create("agm", draft or hosted_draft(SERVER_HELD), voters=ROLL)
    host.at(START)
    host.at(now)


def test_proxy_that_strips_the_prefix_is_reported_until_one_page_is_opened(host) -> None:
    host.browser().get("/agm/")  # before there is any table
    unvisited(host)
    assert "own page" in host.browser().get("https://club.example.org/agm/").text
    assert f"agm: No request has reached the votes yet. Open {URL}/agm/ once." in said(host)
    assert host.browser().get("/agm/").status_code == 303  # without signing in
    noted = dump(host.address)
    host.another().browser().get("/agm/")
    assert (dump(host.address), said(host)) == (noted, "")
    assert "No request" in str(host.another(url=f"{URL}-moved", languages=["en"]).votes.check())


def test_pages_are_needed_from_a_day_before_the_opening_until_the_closing(host) -> None:
    week = 7 * 86_400
    unvisited(host, hosted_draft(SERVER_HELD, opens=OPENS + week))
    assert said(host) == ""
    host.at(OPENS + week - 3600)
    assert "No request" in said(host)
    host.at(OPENS + week)
    host.at(GRACE_ENDS + week + 1)
    assert said(host) == ""


def test_trustees_need_the_pages_at_once(host) -> None:
    unvisited(host, hosted_draft(opens=OPENS + 7 * 86_400), START)
    assert "No request" in said(host)


def test_vote_of_an_earlier_release_is_not_reported(host) -> None:
    unvisited(host)
    load(host.address, [row for row in dump(host.address) if row["name"] != EXPECTS_NOTE])
    assert said(host) == ""


def test_sandbox_reports_nothing(host) -> None:
    with Sandbox(host.votes) as sandbox:
        host.votes.create("agm", hosted_draft(SERVER_HELD), voters=ROLL)
        sandbox.open("agm")
        assert host.votes.check() == []
