# SPDX-License-Identifier: GPL-3.0-or-later
"""What `Elections` has its host tell voters."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import KeyPolicy
from evote.office import Exchange
from evote.web import Notification
from support.embedded import MEMBERS, URL, Host, hosting
from support.hosted import OPENS, START, hosted_draft


def submit(host: Host) -> Exchange:
    vote = host.create(draft=hosted_draft(KeyPolicy.server_held("The club"), early_closing=True))
    vote.office.allow_proxies(1)
    vote.office.add_proxy("1", "2")
    vote.submit()
    return vote


def told_at(folder: Path, now: float, *, failing: str = "") -> list[Notification]:
    """Start another scheduler, and return what it tells voters."""
    told = []

    def notify(notification: Notification) -> None:
        told.append(notification)
        if failing in notification.recipients:
            raise ConnectionError

    with hosting(folder, notify=notify) as host:
        host.at(now)
    return [one for one in told if one.audience == "voters"]


def summary(told: list[Notification]) -> list[str]:
    return [" ".join([one.kind, *one.recipients]) for one in told]


def test_each_change_is_told_once_to_those_concerned(tmp_path: Path) -> None:
    with hosting(tmp_path) as host:
        vote = submit(host)
        giver, holder = told_at(tmp_path, START, failing="1")
        assert "Bo Duc holds your proxy" in giver.text
        assert "Ada Roy has given you a proxy" in holder.text
        assert told_at(tmp_path, START) == [giver]
        vote.office.revoke_proxy("1")
        assert summary(told_at(tmp_path, START)) == ["proxy-revoked 1", "proxy-revoked 2"]
        vote.office.add_proxy("1", "2")
        again = told_at(tmp_path, OPENS)
        assert summary(again) == ["proxy-recorded 1", "proxy-recorded 2"]
        assert again[0].id != giver.id

        host.clock.now = OPENS
        host.cast("4", "together")
        vote.close_early(OPENS + 900, reason="100% {present}")
        closing, *_ = each = told_at(tmp_path, OPENS)
        assert summary(each) == [f"early-closing {member}" for member in MEMBERS]
        assert all(part in closing.text for part in ("100% {present}", "Voting closes on", f"{URL}/agm/"))
        vote.cancel_vote(reason="A list was missing.")
        assert summary(told_at(tmp_path, OPENS)) == [f"cancelled {member}" for member in MEMBERS]
        assert told_at(tmp_path, OPENS) == []
        assert str(OPENS) not in (vote.office.folder / "private/announced.json").read_text()


def test_party_who_may_have_had_a_notice_hears_that_its_change_is_undone(tmp_path: Path) -> None:
    """A callback that raises after sending leaves the same state as a kill before the delivery is noted."""
    with hosting(tmp_path) as host:
        vote = submit(host)
        assert summary(told_at(tmp_path, START, failing="1")) == ["proxy-recorded 1", "proxy-recorded 2"]
        vote.office.revoke_proxy("1")
        assert summary(told_at(tmp_path, START, failing="1")) == ["proxy-revoked 1", "proxy-revoked 2"]
        vote.office.add_proxy("1", "2")
        assert summary(told_at(tmp_path, START)) == ["proxy-recorded 1", "proxy-recorded 2"]
        assert told_at(tmp_path, START) == []


@pytest.mark.parametrize("is_upgrade", [False, True])
def test_new_callback_hears_nothing_old(tmp_path: Path, is_upgrade: bool) -> None:
    with hosting(tmp_path) as host:
        vote = submit(host)
        host.at(START)
        host.at(OPENS)
        vote.close_early(OPENS + 900, reason="It is late.")
        host.at(OPENS)
        if is_upgrade:
            (vote.office.folder / "private/announced.json").unlink()
        assert told_at(tmp_path, OPENS) == []
        host.votes.box("agm").revoke_proxy("1")
        assert summary(told_at(tmp_path, OPENS)) == ["proxy-revoked 1", "proxy-revoked 2"]
