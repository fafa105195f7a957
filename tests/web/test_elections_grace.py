# SPDX-License-Identifier: GPL-3.0-or-later
"""The note of visits of `Elections`: whom it lets finish after an early closing, and when it is erased (BOX-8)."""

from __future__ import annotations

import shutil
from collections.abc import Iterator
from pathlib import Path

import pytest

from evote import KeyPolicy
from support.embedded import Host, hosting
from support.hosted import OPENS, START, hosted_draft


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    """An open vote that may close early. Member 2 holds the proxy of member 1."""
    with hosting(tmp_path / "votes") as made:
        vote = made.create(draft=hosted_draft(KeyPolicy.server_held("The club"), early_closing=True))
        vote.office.allow_proxies(1)
        vote.office.add_proxy("1", "2")
        vote.submit()
        made.at(START)
        made.at(OPENS)
        yield made


def connected(host: Host) -> str:
    box = host.votes.box("agm")
    return "".join(member for member in "1234" if box.status(member)["council"] == "in progress")


@pytest.mark.parametrize("means", ["job", "before_closing", "page"])
def test_each_means_connects_recent_visitors_only(host: Host, means: str) -> None:
    host.browser("3").get("agm/")
    host.clock.now = OPENS + 500
    host.cast("2", "together")
    host.clock.now = OPENS + 700
    assert not connected(host), "a visit alone must delay no closing"
    host.votes["agm"].close_early(reason="It is late.")
    host.clock.now += 30
    assert "too late to start" in host.browser("4").get("agm/").text
    if means == "job":
        del host.votes._votes.scheduler.jobs["advance"]
        host.votes.tick()
    elif means == "before_closing":
        host.votes["agm"].advance()
    else:
        assert "you can finish until" in host.browser("2").get("agm/").text
    assert (connected(host), host.votes["agm"].status().stage) == ("1", "voting")


@pytest.mark.parametrize("cause", ["time", "deletion", "lost folder"])
def test_note_is_overwritten_and_removed(host: Host, cause: str) -> None:
    note = host.folder / "visits/agm"
    for _ in range(3):  # the job is idle, and a visit does not wake it
        host.votes.tick()
    host.browser("3").get("agm/")
    with note.open("rb", buffering=0) as blocks:
        assert any(note.read_bytes())
        if cause == "deletion":
            host.votes.delete("agm")
        else:
            if cause == "lost folder":
                shutil.rmtree(host.folder / "elections/agm")
            host.at(OPENS + 660)
        assert (note.exists(), blocks.read()) == (False, bytes(16))


def test_note_keeps_no_order_and_nothing_that_is_not_needed(host: Host) -> None:
    host.open("plain")
    host.browser("1").get("plain/")
    host.browser("stranger").get("agm/")
    assert not (host.folder / "visits").exists()
    note, versions = host.folder / "visits/agm", set()
    for order in ("34", "43"):
        for member in order:
            host.clock.now += 1
            host.browser(member).get("agm/")
        versions.add(note.read_bytes())
        note.unlink()
    assert len(versions) == 1


def test_unusable_note_stops_neither_voters_nor_the_count(host: Host, caplog) -> None:
    (host.folder / "visits/agm").mkdir(parents=True)
    host.cast("3", "together")
    assert "Visits to the vote agm cannot be noted" in caplog.text
    (host.folder / "visits/agm").rmdir()
    (host.folder / "visits/agm").write_bytes(host.votes.box("agm").public.id[:8] + b"\xff" * 13)
    host.votes["agm"].close_early(reason="It is late.")
    host.clock.now += 30
    host.votes["agm"].advance()
    assert host.votes["agm"].status().stage == "ended"
