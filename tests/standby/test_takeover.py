# SPDX-License-Identifier: GPL-3.0-or-later
"""Two servers, behind the load balancer, with the usual lease."""

import json
import signal
import subprocess
import sys

import pytest
from click.testing import CliRunner

from support.standby import demo
from support.standby.balancer import Balancer
from support.standby.checks import violations
from support.standby.databases import Databases
from support.standby.sandbox import Sandbox, require
from support.standby.site import Site
from support.standby.vote import Vote
from support.waiting import wait_until

pytestmark = pytest.mark.resilience


@pytest.mark.merge
def test_vote_survives_the_death_of_the_active_server_and_a_handover(sandbox: Sandbox) -> None:
    site = Site(sandbox, Balancer(sandbox), Databases(sandbox), WORKERS="2")
    site.serve_pair()
    vote = Vote(site, 8)
    first, second, third, fourth, *others = vote.voters
    again, ballots = first.prepare(), {voter: voter.prepare() for voter in (second, third, fourth)}

    def refusal(command: str, server: str) -> str:
        arguments = [sys.executable, "-m", "voting_site", command, site.folder(server)]
        done = subprocess.run(
            arguments, env=site.environment(server), capture_output=True, text=True, check=False
        )
        assert (done.returncode, done.stderr.count("\n")) == (1, 1), done.stderr
        return done.stderr

    def wait_for_emails(text: str, count: int) -> None:
        sandbox.wait_until(
            lambda: sum(text in " ".join(mail.split()) for _, mail in site.mails.delivered) >= count
        )

    assert "Try again on the active server." in refusal("remind", "b")
    assert "is being served already" in refusal("serve", "a")
    assert not site.is_ready("b")
    assert site.metrics("a")['evote_database_synchronous{database="box"}'] == 1

    first.cast()
    site.servers["a"].kill()
    second.cast(ballots[second])  # with the session that `a` began
    assert not first.cast(again, may_be_second=True)
    assert site.active() == "b"
    wait_for_emails("A server has taken over", 1)

    site.serve("a")
    assert site.wait_for_standby() == "a"
    third.cast(ballots[third])
    site.servers["b"].processes()[0].send_signal(signal.SIGTERM)
    wait_until(lambda: not site.is_ready("b") and not site.servers["b"].is_running)
    site.servers["b"].kill()
    fourth.cast(ballots[fourth])
    wait_for_emails("A server has taken over", 2)
    for voter in others:
        voter.cast()

    record = vote.count()
    assert violations(record, vote.seen) == {}
    events = [json.loads(file.read_bytes()) for file in (record / "events").iterdir()]
    checks = sorted(event["detail"][:10] for event in events if event["operation"] == "integrity-checked")
    assert [detail for detail in checks if detail] == ["Takeover 2", "Takeover 3"]
    sandbox.wait_until(lambda: site.metrics("a").get("evote_erased_key_on_absent_server"))
    assert site.metrics("a").items() >= {("evote_standby_missing", 1), ("evote_ballot_lost", 0)}
    times = [receipt.time for receipt in vote.seen.receipts]
    print(f"Gap after a death: {times[1] - times[0]:.1f} s; in a handover: {times[3] - times[2]:.1f} s")


@pytest.mark.exhaustive
def test_demonstration_survives_the_loss_of_a_server_and_then_of_one_with_the_database() -> None:
    for program in ("etcd", "patroni", "haproxy"):
        require(program)
    result = CliRunner().invoke(demo.main, catch_exceptions=False)
    assert result.exit_code == 0, result.output
    assert result.output.count("their second ballot is refused") == 2
    assert "Both verifiers accept it. It has all 96 ballots" in result.output
