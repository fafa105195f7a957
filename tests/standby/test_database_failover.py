# SPDX-License-Identifier: GPL-3.0-or-later
"""One site over Patroni, set up from the example files; and the tools that judge it."""

import os
import signal
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import psutil
import pytest

from evote._core.record.checkpoint import Checkpoint
from support.standby.balancer import Balancer
from support.standby.checks import violations
from support.standby.databases import Databases
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.vote import Vote
from support.standby.voter import VoterError, voting
from support.waiting import wait_until

pytestmark = pytest.mark.resilience


def one_server(sandbox: Sandbox, databases: Databases | None = None) -> Site:
    site = Site(sandbox, Balancer(sandbox), databases)
    site.serve("a")
    site.set_up()
    return site


@pytest.mark.merge
def test_vote_survives_the_death_of_its_primary_database(sandbox: Sandbox) -> None:
    databases = Databases(sandbox)
    vote = Vote(one_server(sandbox, databases), 40, stores=databases)
    first, patient, *crowd = vote.voters
    second_ballot, size = first.prepare(), first.read_checkpoint()
    first.cast()
    patient.sign_in()
    vote.publish()
    sandbox.wait_until(lambda: first.read_checkpoint() > size)

    with voting(crowd):
        sandbox.wait_until(lambda: len(vote.seen.receipts) >= 8 or vote.seen.errors)
        databases.kill("a")
        patient.cast()
        sandbox.wait_until(lambda: len(vote.seen.receipts) == 40 or vote.seen.errors)
    assert databases.primary() == "b"
    assert not first.cast(second_ballot, may_be_second=True)
    databases.rejoin("a")

    assert violations(vote.count(), vote.seen) == {}
    print(f"Longest gap between receipts: {vote.seen.longest_gap:.1f} s; repeated: {vote.seen.repeats}")


@pytest.mark.exhaustive
def test_busy_primary_rejoins_after_a_failover(sandbox: Sandbox) -> None:
    databases = Databases(sandbox, quick=True)
    databases.sql("ALTER SYSTEM SET checkpoint_timeout = '1d'", "SELECT pg_reload_conf()")
    needed = "SELECT pg_current_wal_lsn() - redo_lsn < 100e6 FROM pg_control_checkpoint()"
    for number in range(12):  # 192 MB of write-ahead log, more than is kept
        databases.sql(f"CREATE TABLE filler_{number} ()", "SELECT pg_switch_wal()")
    wait_until(lambda: databases.sql(needed) == [(True,)], "a checkpoint")
    databases.rejoin(databases.fail_over())
    assert databases.wait_for_standby() == "a"


@pytest.mark.exhaustive
def test_each_broken_promise_is_noticed_in_a_vote_with_trustees(sandbox: Sandbox) -> None:
    vote = Vote(one_server(sandbox), 8, trustees=True)
    absent, *others = vote.voters
    unsent = absent.prepare()
    for voter in others:
        voter.cast()
    absent._http.cookies.clear()
    with pytest.raises(VoterError, match="lost session"):
        absent.cast(unsent)
    record, seen = vote.count(), replace(vote.seen, errors=[])
    assert violations(record, seen) == {}

    real = seen.receipts[0]
    lost = replace(real.receipt, reference=replace(real.receipt.reference, leaf_hash=unsent.leaf_hash))
    origin = vote.election.manifest.origin
    for promise, changed in (
        ("error shown", vote.seen),
        ("lost ballot", replace(seen, receipts=[replace(real, receipt=lost)])),
        ("double vote", replace(seen, sent=dict.fromkeys(seen.sent, "1"))),
        ("unknown ballot", replace(seen, sent={})),
        ("forked log", replace(seen, checkpoints={Checkpoint(origin, 2, bytes(32)).to_text() + "\n"})),
        ("forked log", replace(seen, checkpoints={Checkpoint(origin, 999, bytes(32)).to_text() + "\n"})),
    ):
        assert list(violations(record, changed)) == [promise]
    (record / "close.json").write_text("{}")
    assert list(violations(record, seen)) == ["first verifier", "second verifier"]


@pytest.mark.usefixtures("sandbox")
@pytest.mark.parametrize("ending", [signal.SIGINT, signal.SIGKILL])
def test_sandbox_leaves_no_file_and_no_detached_process(ending: int) -> None:
    script = """
import signal
from support.standby.sandbox import Sandbox
signal.signal(signal.SIGINT, signal.default_int_handler)
with Sandbox() as sandbox:
    program = sandbox.start("daemon", "sh", "-c", "setsid -f sleep 900; echo started; exec sleep 900")
    sandbox.wait_until(program.log.read_text)
    print(sandbox.folder, flush=True)
    sandbox.wait_until(bool)
"""
    with subprocess.Popen(
        [sys.executable, "-c", script],
        cwd=Path(__file__).parents[1],
        stdout=subprocess.PIPE,
        text=True,
        start_new_session=True,
    ) as owner:
        folder = Path(owner.stdout.readline().strip())
        reapers = psutil.Process(owner.pid).children()
        programs = [process for reaper in reapers for process in reaper.children()]
        os.killpg(owner.pid, ending)
    assert len(programs) == 2
    wait_until(lambda: not folder.exists())
    assert not any(process.is_running() for process in programs)


@pytest.mark.exhaustive
def test_quick_failover_and_switchover_keep_what_was_committed(sandbox: Sandbox) -> None:
    databases = Databases(sandbox, quick=True)
    databases.sql("CREATE TABLE kept AS SELECT 1", database="evote_files")
    databases.rejoin(databases.fail_over())
    assert databases.primary() == "b"
    databases.switch_over()
    assert databases.wait_for_standby() == "b"
    assert databases.sql("TABLE kept", database="evote_files") == [(1,)]
