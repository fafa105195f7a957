# SPDX-License-Identifier: GPL-3.0-or-later
"""The server is killed, and its disk and databases are lost, in each state of the spare and the backups (BAK-9)."""

from __future__ import annotations

import logging
import os
import pickle
import shutil
import signal
import sys
import traceback
from collections.abc import Callable
from itertools import count
from pathlib import Path

import pytest

from evote.storage.election.restore_marker import read_restored
from hosting import faults
from hosting.drivers.host import CLEO, DAN, MINUTE, PUBLISHES, Host
from hosting.ending import continue_halted_votes, finish
from hosting.matrix import ALL, folder_setups
from support.hosted_desk import CLOSES, OPENS

pytestmark = pytest.mark.filterwarnings("ignore:.*use of fork:DeprecationWarning")


def opening(host: Host, arm: Callable[[], None]) -> None:
    arm()
    host.wait_until(OPENS)
    assert host.stage() == "voting", host.exchange().status()


def extension(host: Host, arm: Callable[[], None]) -> None:
    host.vote(CLEO)
    arm()
    host.exchange().office.extend_vote(CLOSES + 60 * MINUTE, reason="A power cut.")
    host.settle()


def publication(host: Host, arm: Callable[[], None]) -> None:
    host.vote(CLEO)
    host.set_time(PUBLISHES + 1)
    host.vote(DAN)  # this ballot goes on waiting
    arm()
    host.tick()


def closing(host: Host, arm: Callable[[], None]) -> None:
    host.wait_until(PUBLISHES)
    host.vote(CLEO)
    arm()
    host.set_time(CLOSES + 15 * MINUTE)  # in the grace period, so that only the closing publishes
    host.exchange().advance()  # as a page of the desk does
    host.tick()
    host.let_trustees_act()
    host.exchange().advance()  # as a trustee's request does
    host.settle()
    assert host.stage() == "ended", host.exchange().status()


def run_until_killed(host: Host, steps: Callable, place: int, only: str) -> bool:
    """Serve in a child, which is killed just before its n-th change of such a file. Tell whether it got that far."""
    changes = count(1)

    def watch(event: str, arguments: tuple) -> None:
        if event not in ("os.rename", "os.remove"):
            return
        path = Path(arguments[event == "os.rename"]).resolve()
        is_kept = path.is_relative_to(host.spare) or path.is_relative_to(host.backups)
        is_change = Path(arguments[0]).exists() and path.name != "ballot-count"  # which a restore ignores
        if is_kept and is_change and path.match(only) and next(changes) == place:
            host._file.write_bytes(pickle.dumps(host.observed))
            os.kill(os.getpid(), signal.SIGKILL)

    if not (child := os.fork()):
        try:
            logging.getLogger().addHandler(logging.StreamHandler())
            with host:
                steps(host, lambda: sys.addaudithook(watch))
        except BaseException:  # noqa: BLE001 - the child must not return into pytest
            traceback.print_exc()
            os._exit(1)
        os._exit(0)
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    assert status in (0, -signal.SIGKILL)
    host.observed = pickle.loads(host._file.read_bytes())
    return bool(status)


def logged_closing(host: Host) -> bytes:
    record = host.folder() / "record"
    return (record / "close.json").read_bytes() if (record / "checkpoints/close").exists() else b""


@pytest.fixture
def lose(start: Callable[..., Host], tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Callable[..., bool]:
    """Give a function that loses a machine, restores its vote, ends it, and tells whether it was killed in a step."""
    trials = count()

    def lose_at(steps: Callable, place: int, only: str = "*") -> bool:
        root = tmp_path / str(next(trials))
        monkeypatch.setenv("EVOTE_STATE_HOME", str(root / "trustees-memory"))
        host = start("sealed" if steps is opening else "open", root)
        with host.stopped():
            was_killed = run_until_killed(host, steps, place, only)
            host.note_checkpoints()
            closed_as = logged_closing(host)
            faults.lose_machine(host)
            host.observed.now += MINUTE
            host.restore()
        restored = read_restored(host.folder())
        print(steps.__name__, place, only, restored.outcome if restored else "ended")
        lost = [receipt.voter for receipt in host.observed.receipts[restored.ballots :]] if restored else []
        if restored and restored.outcome == "halted":
            host.settle()  # an amendment that was waiting comes first
        continue_halted_votes(host)
        if steps is opening:
            host.open()
        finish(host, lost=lost)
        assert closed_as in (b"", logged_closing(host))
        assert [
            path for path in root.rglob("*") if "slot.key" in path.name or path.name == "server-key"
        ] == []
        host.__exit__()
        for folder in (host.home, host.spare, host.backups):
            shutil.rmtree(folder)
        return was_killed

    return lose_at


@folder_setups("embedded-sqlite-server", only=ALL)
def test_vote_survives_the_loss_of_its_machine_in_five_states(lose) -> None:
    assert lose(opening, 1, "*.evote-backup")
    assert lose(publication, 2, "slot.key.next")  # the key of the last backup has been replaced
    assert lose(closing, 1, "slot.key.next")  # the last ballots are logged
    assert lose(closing, 5, "log-head.json")  # the closing is logged
    assert lose(closing, 8, "log-head.json")  # the shares are


@folder_setups("site-postgresql-trustees", only="site-postgresql-trustees")
def test_closing_that_trustees_signed_survives_the_loss_of_the_site(lose) -> None:
    assert lose(closing, 5, "log-head.json")


@folder_setups(only="embedded-sqlite-server|site-postgresql-trustees")
@pytest.mark.parametrize("steps", [opening, extension, publication, closing])
def test_vote_survives_the_loss_of_its_machine_in_every_state(lose, steps: Callable) -> None:
    place = 1
    while lose(steps, place):
        place += 1
    assert place > 5
