# SPDX-License-Identifier: GPL-3.0-or-later
"""The active machine is paused during a vote and comes back, as a virtual machine can; see tests/README.md."""

import signal
import time
from collections.abc import Sequence

import pytest

from support.standby.balancer import Balancer
from support.standby.checks import violations
from support.standby.databases import Databases
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.vote import Vote
from support.standby.voter import Voter, voting

AT_ONCE = 8
VOTERS_PER_FREEZE = 2 + 4 * AT_ONCE


def wait_for_receipts(vote: Vote, voters: Sequence[Voter], count: int) -> None:
    numbers = {voter.number for voter in voters}

    def have_come() -> bool:
        assert not vote.seen.errors
        note_checkpoints(vote)
        return sum(one.voter in numbers for one in vote.seen.receipts) >= count

    vote.site.sandbox.wait_until(have_come)


def note_checkpoints(vote: Vote) -> None:
    """Count the checkpoint on either disk as served, whether or not anybody has asked for it."""
    for name in vote.site.servers:
        file = vote.site.folder(name) / "elections" / vote.name / "record" / "checkpoint"
        vote.seen.checkpoints.add(file.read_text(encoding="utf-8"))


def cast_and_publish(vote: Vote, voter: Voter) -> None:
    ballot, size = voter.prepare(), voter.read_checkpoint()
    voter.cast(ballot)
    vote.publish()
    vote.site.sandbox.wait_until(lambda: voter.read_checkpoint() > size)


def freeze_and_thaw(vote: Vote, databases: Databases, voters: Sequence[Voter]) -> str:
    """Let the voters cast before, during and after one freeze. Return what was measured."""
    site, receipts = vote.site, vote.seen.receipts
    old, leader, new = site.active(), databases.primary(), site.wait_for_standby()
    machine = (site.servers[old], databases.nodes[leader], databases.etcd[leader])
    late, published, *crowd = voters
    around_freeze, around_thaw = crowd[::2], crowd[1::2]
    ballot, second_ballot = late.prepare(), late.prepare()

    with voting(around_freeze, at_once=AT_ONCE):
        wait_for_receipts(vote, around_freeze, AT_ONCE // 2)
        vote.publish()
        for program in machine:
            program.freeze()
        frozen, before = time.monotonic(), len(receipts)
        late.cast(ballot)  # the load balancer still sends it to the frozen server
        waited = time.monotonic() - frozen
        wait_for_receipts(vote, around_freeze, len(around_freeze))
    assert site.is_ready(new)
    assert databases.primary() != leader
    cast_and_publish(vote, published)  # a checkpoint that the frozen machine knows nothing of

    with voting(around_thaw, at_once=AT_ONCE):
        wait_for_receipts(vote, around_thaw, 1)
        thawed, during = time.monotonic(), len(receipts) - before
        for program in machine:
            program.signal(signal.SIGCONT)
        wait_for_receipts(vote, around_thaw, len(around_thaw))

    assert databases.wait_for_standby() == leader
    assert site.wait_for_standby() == old
    rejoined = time.monotonic()
    note_checkpoints(vote)
    assert not late.cast(second_ballot, may_be_second=True)
    assert site.metrics(new)["evote_ballot_lost"] == 0
    return (
        f"Froze {old} for {thawed - frozen:.1f} s. A ballot sent at once had its receipt after {waited:.1f} s. "
        f"Receipts: {during} while frozen, {len(receipts) - before - during} afterwards. "
        f"Standing by again {rejoined - thawed:.1f} s after the thaw."
    )


@pytest.mark.exhaustive
@pytest.mark.parametrize("freezes", [1, 10])
def test_vote_survives_a_freeze_of_site_database_leader_and_etcd(sandbox: Sandbox, freezes: int) -> None:
    databases = Databases(sandbox)
    site = Site(sandbox, Balancer(sandbox), databases, WORKERS="2")
    site.serve_pair()
    vote = Vote(site, freezes * VOTERS_PER_FREEZE, minutes=20 + 15 * freezes)
    for number in range(freezes):
        print(freeze_and_thaw(vote, databases, vote.voters[number::freezes]), flush=True)
    assert databases.etcd_health().count("is healthy") == 3

    assert violations(vote.count(), vote.seen) == {}
    assert len(vote.seen.receipts) == len(vote.voters)
    print(
        f"The log has all {len(vote.voters)} ballots, and extends all {len(vote.seen.checkpoints)} checkpoints."
    )
