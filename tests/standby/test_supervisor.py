# SPDX-License-Identifier: GPL-3.0-or-later
"""The supervisor's decisions, on a fake clock; and its hold on the workers."""

import sys
from concurrent.futures import Future
from contextlib import suppress
from unittest.mock import Mock

import psutil
import pytest

from evote.errors import CouldNotCheck
from support.waiting import wait_until
from voting_site.standby.supervisor import Role, Server, Supervisor
from voting_site.standby.worker_group import WorkerGroup

AWAY = CouldNotCheck("{text}", text="Away.")


class Machine:
    """A supervisor whose server succeeds in everything, until a test says otherwise."""

    def __init__(self) -> None:
        self.now, self.server = 0.0, Mock(Server)
        self.server.fault.return_value = ""
        self.server.is_migrating.return_value = False
        self.supervisor = Supervisor(self.server, 10, lambda: self.now)

    def after(self, seconds: float) -> Role:
        end = self.now + seconds
        while self.now < end:
            self.supervisor.step()
            self.now += max(self.supervisor.pause, 0.25)
        return self.supervisor.role


@pytest.fixture
def machine() -> Machine:
    return Machine()


@pytest.fixture
def active(machine: Machine) -> Machine:
    assert machine.after(1) is Role.ACTIVE
    return machine


def test_standby_waits_until_it_is_prepared_and_the_lease_is_free(machine: Machine) -> None:
    """SRV-20"""
    machine.server.is_prepared.return_value = False
    machine.after(5)
    machine.server.acquire.assert_not_called()
    machine.server.is_prepared.return_value = True
    machine.server.acquire.side_effect = [False, AWAY, True]
    assert machine.after(2) is Role.STANDBY
    assert not machine.supervisor.holds_lease()
    assert machine.after(1) is Role.ACTIVE


def test_workers_start_after_the_fence_and_the_lease_is_renewed_meanwhile(machine: Machine) -> None:
    """SRV-21"""
    machine.server.fence.return_value = fencing = Future()
    assert machine.after(21) is Role.FENCING
    assert machine.server.renew.call_count == 10
    machine.server.start_workers.assert_not_called()
    fencing.set_result(None)
    assert machine.after(1) is Role.ACTIVE
    machine.server.start_workers.assert_called_once()


@pytest.mark.parametrize("step", ["fence.return_value.result", "start_workers"])
def test_failed_takeover_is_given_up_at_once(machine: Machine, step: str) -> None:
    machine.server.configure_mock(**{f"{step}.side_effect": AWAY})
    assert machine.after(1) is Role.STANDBY
    machine.server.resign.assert_called_once()


@pytest.mark.parametrize("step", ["fence.return_value.done", "is_serving"])
def test_takeover_is_given_up_after_a_minute(machine: Machine, step: str) -> None:
    machine.server.configure_mock(**{f"{step}.return_value": False})
    assert machine.after(59) is not Role.STANDBY
    assert machine.after(2) is Role.STANDBY


@pytest.mark.parametrize("end", [{"is_migrating.return_value": False}, {"fault.return_value": "Database."}])
def test_takeover_waits_for_a_migration_until_it_ends_or_a_fault_lasts(machine: Machine, end: dict) -> None:
    """SRV-23"""
    machine.server.is_serving.return_value, machine.server.is_migrating.return_value = False, True
    machine.after(120)
    machine.server.configure_mock(**end)
    assert machine.after(59) is Role.STARTING
    machine.server.resign.assert_not_called()
    assert machine.after(2) is Role.STANDBY


def test_server_that_lost_the_lease_resigns_and_waits_three_leases(active: Machine) -> None:
    """SRV-23"""
    active.server.renew.side_effect = [False, *[True] * 5]
    assert active.after(2) is Role.STANDBY
    active.server.resign.assert_called_once()
    assert active.after(28) is Role.STANDBY
    assert active.after(3) is Role.ACTIVE


@pytest.mark.parametrize("failure", [{"fault.return_value": "Disk."}, {"is_serving.return_value": False}])
def test_failing_server_resigns_only_for_a_standby(active: Machine, failure: dict) -> None:
    active.server.configure_mock(**failure)
    assert active.after(9) is Role.ACTIVE
    active.server.has_standby.return_value = False
    assert active.after(60) is Role.ACTIVE
    active.server.has_standby.return_value = True
    assert active.after(1) is Role.STANDBY


def test_last_server_tries_again_after_half_a_lease(machine: Machine) -> None:
    machine.server.has_standby.return_value, machine.server.start_workers.side_effect = False, [AWAY, None]
    assert machine.after(4) is Role.STANDBY
    assert machine.after(3) is Role.ACTIVE


def test_database_failover_makes_a_server_unready_but_keeps_its_workers(active: Machine) -> None:
    active.server.renew.side_effect, active.server.fault.return_value = AWAY, "Database."
    active.after(30)
    assert not active.supervisor.holds_lease()
    active.server.renew.side_effect = None
    active.after(5)  # the databases have not been asked again yet
    assert active.supervisor.holds_lease()
    active.server.resign.assert_not_called()


def test_renewal_whose_answer_was_delayed_does_not_make_a_server_ready(active: Machine) -> None:
    def renew() -> bool:
        active.now += 11
        return True

    active.server.renew.side_effect = renew
    active.after(2)
    assert not active.supervisor.holds_lease()


@pytest.mark.smoke
def test_workers_wait_for_the_term_and_die_with_the_supervisor() -> None:
    """SRV-22"""
    script = """
import subprocess
from voting_site.standby import worker
worker.die_with_supervisor()
worker.wait_for_term()
subprocess.run(["sleep", "900"])
"""
    group = WorkerGroup([sys.executable, "-c", script])
    try:
        leader = psutil.Process(group._leader.pid)
        wait_until(group.is_loaded)
        assert not leader.children()
        group.start()
        (child,) = wait_until(leader.children)
        group._channel.close()  # as the supervisor's death does
        wait_until(group.has_ended)
        with suppress(psutil.NoSuchProcess):
            wait_until(lambda: child.status() == psutil.STATUS_ZOMBIE)
    finally:
        group.kill()
