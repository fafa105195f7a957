# SPDX-License-Identifier: GPL-3.0-or-later
"""A running site whose databases go back in time (SRV-37 to SRV-39)."""

import fcntl
import re
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest

from evote.standby import SharedFolder
from evote.storage.election.restore_marker import restriction
from support.postgres import Cluster
from support.second_verifier import second_report
from support.shared_folders import save_databases
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.two_disks import stay_signed_in_until, two_servers, wait_for_equal_disks
from support.standby.vote import Vote

pytestmark = pytest.mark.resilience


def wait_for_emails(site: Site, text: str, count: int = 1) -> list[str]:
    def recipients() -> list[str]:
        found = [to for to, mail in site.mails.delivered if re.search(text, " ".join(mail.split()))]
        return found if len(found) >= count else []

    return site.sandbox.wait_until(recipients)


def wait_for_restriction(vote: Vote, expected: str) -> None:
    site = vote.site
    site.sandbox.wait_until(
        lambda: all(restriction(site.folder(name) / "elections" / vote.name) == expected for name in "ab")
    )
    site.active()


@contextmanager
def jobs_paused(vote: Vote) -> Iterator[None]:
    with ExitStack() as locks:
        for path in sorted((vote.folder / "private/desk").glob("*-job.lock")):
            fcntl.flock(locks.enter_context(path.open()), fcntl.LOCK_EX)
        yield


@pytest.mark.exhaustive
def test_neither_server_counts_without_a_decision(sandbox: Sandbox, postgres: Cluster) -> None:
    site = two_servers(sandbox, postgres)
    vote = Vote(site, 3, minutes=4, publish_every=0)
    kept, lost, _ = vote.voters
    kept.cast()
    # Saving the databases interrupts them. A job that noted this would make the disk newer than the copy (SRV-39).
    with jobs_paused(vote):
        rewind = save_databases(postgres, SharedFolder(site.folder("a")))
        lost.cast()
        rewind()

    wait_for_restriction(vote, "halted")
    wait_for_emails(site, "may lack ballots")
    assert "some ballots may have been lost" in site.desk.visit(f"/e/{vote.name}/").text
    sandbox.wait_until(lambda: all(site.metrics(name).get("evote_ballot_lost") for name in "ab"))
    stay_signed_in_until(site, vote.election.timetable.grace_ends + 60)
    assert "Ballots kept: 1." in site.desk.go(f"elections/{vote.name}/").text
    assert not (vote.folder / "record/close.json").exists()

    site.desk.press("Count the ballots that were kept")
    record = vote.count()
    assert not second_report(record).findings
    assert "some ballots may have been lost" in site.desk.text  # the results page
    assert len(wait_for_emails(site, "After a technical failure|d’un incident technique", 3)) == 3


@pytest.mark.exhaustive
def test_servers_that_both_have_a_lost_publication_wait_for_the_operator(
    sandbox: Sandbox, postgres: Cluster
) -> None:
    site = two_servers(sandbox, postgres)
    vote = Vote(site, 3, minutes=4)
    rewind = save_databases(postgres, SharedFolder(site.folder("a")))
    vote.voters[0].cast()
    size = vote.voters[0].read_checkpoint()
    vote.publish()
    sandbox.wait_until(lambda: vote.voters[0].read_checkpoint() > size + 1)
    wait_for_equal_disks(site)
    rewind()
    wait_for_emails(site, "serves nothing", 2)
    sandbox.wait_until(lambda: not any(map(site.is_ready, "ab")))
    assert all(site.metrics(name)["evote_ballot_lost"] for name in "ab")

    for name in "ab":
        site.servers[name].kill()
        site.serve(name, "--force")
        site.active()
    wait_for_restriction(vote, "read-only")
    assert len(wait_for_emails(site, "cannot continue on|ne peut pas se poursuivre sur", 3)) == 3
    site.wait_for_standby()
    wait_for_equal_disks(site)
    assert not list(site.folder("b").rglob("slot.key*"))
