# SPDX-License-Identifier: GPL-3.0-or-later
"""A real vote of `Elections` needs HTTPS, except on localhost (REF-8)."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import pytest

from evote import StateError
from evote.web import Elections
from support.embedded_database import OLD_KEY
from support.hosted import START
from support.real_hosts import SINGERS, choir_draft

PLAIN = "http://choir.example.net/v"
Site = Callable[[str], Elections]


@pytest.fixture(params=["folder", "database"])
def site_at(request, tmp_path: Path) -> Site:
    place = tmp_path / "votes" if request.param == "folder" else f"sqlite:///{tmp_path}/votes.db"
    return lambda url: Elections(
        place, url=url, sign_in="/in", key=OLD_KEY, backups=False, clock=lambda: START
    )


def test_real_vote_over_plain_http_is_refused(site_at: Site) -> None:
    votes = site_at(PLAIN)
    with pytest.raises(StateError) as refusal:
        votes.create("tour", choir_draft(), voters=SINGERS)
    assert (refusal.value.check, refusal.value.argument, list(votes)) == ("REF-8", "url", [])


@pytest.mark.parametrize("host", ["localhost", "127.0.0.1"])
def test_trials_need_no_https(site_at: Site, host: str) -> None:
    site_at(PLAIN).create("trial", choir_draft().replace(mode="TEST"), voters=SINGERS)
    site_at(f"http://{host}:8000/v").create("tour", choir_draft(), voters=SINGERS)
    assert list(site_at(PLAIN)) == ["tour", "trial"]


def test_vote_that_exists_goes_on_over_plain_http(site_at: Site) -> None:
    site_at("https://choir.example.net/v").create("tour", choir_draft(), voters=SINGERS)
    votes = site_at(PLAIN)
    votes.tick()
    assert "failure" not in [alert.kind for alert in votes["tour"].status().alerts]


def test_change_makes_no_trial_real_over_plain_http(tmp_path: Path) -> None:
    votes = Elections(tmp_path, url=PLAIN, sign_in="/in", key=OLD_KEY, backups=False, clock=lambda: START)
    vote = votes.create("tour", choir_draft().replace(mode="TEST"), voters=SINGERS)
    with pytest.raises(StateError) as refusal:
        vote.change(draft=choir_draft(), reason="It is real now.")
    assert (refusal.value.check, vote.office.draft.mode) == ("REF-8", "TEST")
