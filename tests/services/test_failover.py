# SPDX-License-Identifier: GPL-3.0-or-later
"""The database server dies or falls silent under load; its synchronous standby takes over, nothing acknowledged is lost."""

from __future__ import annotations

import time
from contextlib import ExitStack

import pytest
from sqlalchemy.engine import make_url

from evote.errors import StorageError
from support.concurrent_voting import (
    CONTEST,
    Caster,
    accepted,
    close,
    encrypted,
    entered,
    logged_ballots,
    name,
    polling_place,
    split,
    verify_kept,
    verify_record,
)
from support.postgres import url_of
from support.waiting import wait_until

PROCESSES, VOTERS = 4, 160
KILLED_AFTER = VOTERS // 4
BEFORE_THE_KILL = VOTERS // 2  # are sent; the others afterwards, however late the kill comes


@pytest.mark.exhaustive
def test_failover_after_primary_kill_loses_no_acknowledged_ballot(tmp_path, servers) -> None:
    primary = servers.new("primary")
    databases = [make_url(url) for url in primary.fresh_urls()]
    standby = servers.standby_of(primary)
    urls = tuple(url_of(url.username, url.database, primary, standby) for url in databases)
    folder = polling_place(tmp_path / "e", VOTERS + 1, urls)
    ballots = encrypted(folder, VOTERS + 1)
    tasks = [(name(number), ballots[number]) for number in range(VOTERS)]
    with ExitStack() as stack:
        casters = [stack.enter_context(Caster(folder, retrying=True)) for _ in range(PROCESSES)]
        for caster in casters:
            caster.wait_until_ready()
        for caster, own in zip(casters, split(tasks[:BEFORE_THE_KILL], PROCESSES), strict=True):
            caster.cast(own)
        wait_until(lambda: sum(len(one.answers) for one in casters) >= KILLED_AFTER, "the first receipts")
        primary.kill()
        acknowledged = {task: answer for one in casters for task, answer in list(one.answers.items())}
        for caster, own in zip(casters, split(tasks[BEFORE_THE_KILL:], PROCESSES), strict=True):
            caster.cast(own)
        with pytest.raises(StorageError):
            entered(folder)
        standby.promote()
        answers = {task: answer for one in casters for task, answer in one.finish().items()}
    assert KILLED_AFTER <= len(acknowledged) < VOTERS  # it was under load
    references = accepted(answers)
    assert sorted(references) == [voter for voter, _ in tasks]  # everybody got through in the end
    assert {task: answers[task] for task in acknowledged} == acknowledged
    with entered(folder) as box:
        assert box.turnout() == {CONTEST: VOTERS}
        late = str(box.cast(name(VOTERS), ballots[VOTERS]).reference)
    verify_kept(folder, [*references.values(), late])
    close(folder)
    verify_record(folder, "closed")
    assert len(logged_ballots(folder)) == VOTERS + 1


@pytest.mark.parametrize(
    ("at_work", "seconds"),
    [(True, 120), (True, 30), (False, 30)],  # the first on a machine that has much else to do
)
@pytest.mark.timing
def test_voting_resumes_promptly_after_failover_from_unresponsive_primary(
    tmp_path, servers, machine, at_work, seconds, record_property
) -> None:
    """Nothing is closed: whoever waits for an answer would wait for a quarter of an hour."""
    primary = servers.new("primary", machine=machine)
    databases = [make_url(url) for url in primary.fresh_urls()]
    standby = servers.standby_of(primary)
    urls = tuple(url_of(url.username, url.database, primary, standby) for url in databases)
    folder = polling_place(tmp_path / "e", VOTERS, urls)
    ballots = encrypted(folder, VOTERS)
    tasks = [(name(number), ballots[number]) for number in range(VOTERS)]
    with Caster(folder, retrying=True) as caster:
        caster.wait_until_ready()
        if at_work:
            caster.cast(tasks)
            wait_until(lambda: len(caster.answers) >= KILLED_AFTER, "the first receipts")
            acknowledged = caster.answers
        else:
            with entered(folder) as box:
                acknowledged = {task: str(box.cast(*task).reference) for task in tasks[:KILLED_AFTER]}
        machine.cut()
        acknowledged = dict(acknowledged)
        standby.promote()
        promoted, before = time.monotonic(), len(caster.answers)
        if not at_work:  # on connections that were used when the caster began, and have rested since
            caster.cast(tasks[KILLED_AFTER:])
        wait_until(lambda: len(caster.answers) > before, "the next receipt")
        waited = time.monotonic() - promoted
        answers = acknowledged | caster.finish()
    record_property("seconds_after_promotion", round(waited, 1))
    assert waited < seconds
    assert {task: answers[task] for task in acknowledged} == acknowledged
    verify_kept(folder, accepted(answers).values())
    with entered(folder) as box:
        assert box.turnout() == {CONTEST: VOTERS}
