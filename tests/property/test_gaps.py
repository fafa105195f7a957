# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1 to GAP-3: a seeded state machine of restores, leaps, outages and extensions, for a folder and a board."""

from __future__ import annotations

from contextlib import suppress
from hashlib import sha256
from random import Random

import pytest

from evote import EvoteError, NotOpen, StateError, verify_record
from support.gaps import HOUR, LOSS, MINUTE, VOTERS, YEAR, BoardVote, FolderVote, as_if_real, remarks_of, run  # noqa: F401

pytestmark = [pytest.mark.usefixtures("as_if_real"), pytest.mark.on_disk]


class Machine:
    """Drives a vote, and knows what has really happened to it.

    Attributes:
        now: The true time.
        kept: The receipts whose ballots the data holds, by voter.
        lost: Those of ballots that a restore has dropped.
        doubt: "outage" or "restore", while one of over 15 minutes awaits an answer.
        was_counted: Whether a restore has undone a result.
    """

    def __init__(self, vote, random: Random) -> None:
        self.vote, self.random, self.now = vote, random, vote.opens
        self.kept, self.lost, self.doubt, self.saved = {}, [], "", None
        self.was_counted = False
        self.state = vote.tick(self.now)

    def tick(self) -> None:
        self.state = self.vote.tick(self.now)
        assert (self.state == "gap") == bool(self.doubt)
        if self.doubt:
            assert not [name for name in self.vote.record() if name.startswith(("close", "results"))]
        assert all(self.vote.look_up(one, self.now) != "missing" for one in self.kept.values())

    @property
    def refuses_second_count(self) -> bool:
        """Two results would reveal the votes in which they differ. A folder's server remembers that elsewhere (RMT-11)."""
        return self.was_counted and self.state == "closing"

    def wait(self) -> None:
        self.now += self.random.randrange(1, 15) * MINUTE

    def cast(self) -> None:
        for voter in self.random.sample(VOTERS, 2):
            if voter not in self.kept:
                with suppress(NotOpen):
                    self.kept[voter] = self.vote.cast(voter, self.now)

    def outage(self) -> None:
        self.now += self.random.choice([17 * MINUTE, 80 * MINUTE, 4 * HOUR])
        self.doubt = self.doubt or "outage"

    def leap(self) -> None:
        """One wrong reading, after which the clock is right again."""
        self.vote.tick(self.now + self.random.choice([HOUR, 4 * HOUR, YEAR, -HOUR, -YEAR]))

    def lag(self) -> None:
        """The clock is behind for a while, and is then corrected."""
        run(self.vote, self.now - 2 * HOUR, self.now - 100 * MINUTE)
        self.now += 20 * MINUTE
        self.doubt = self.doubt or "outage"

    def save(self) -> None:
        self.vote.save()
        self.saved = self.now, dict(self.kept), self.doubt

    def restore(self) -> None:
        if self.saved and self.now > self.saved[0] + 16 * MINUTE:
            self.was_counted |= self.state == "ended"
            self.vote.restore()
            self.lost += [one for voter, one in self.kept.items() if self.saved[1].get(voter) != one]
            self.kept, self.doubt = dict(self.saved[1]), "restore"

    def extend(self) -> None:
        closes = self.vote.closes
        if self.doubt or self.now >= closes:
            with pytest.raises(StateError):
                self.vote.extend(closes + HOUR, self.now)
        else:
            self.vote.extend(closes + HOUR, self.now)
            assert self.vote.closes == closes + HOUR

    def answer(self) -> None:
        if self.doubt:
            self.vote.answer(self.now, restored=self.doubt == "restore")
            self.doubt = ""


STEPS = ["wait"] * 5 + ["cast"] * 4 + ["answer", "save", "restore", "extend"] * 2 + ["outage", "leap", "lag"]


@pytest.mark.parametrize(
    "seed", [*range(2), *(pytest.param(n, marks=pytest.mark.exhaustive) for n in range(2, 30))]
)
@pytest.mark.parametrize("kind", [FolderVote, BoardVote])
def test_no_result_hides_a_loss_and_every_vote_can_end(kind, seed, tmp_path) -> None:
    machine = Machine(vote := kind(tmp_path), random := Random(seed))
    for step in ["cast", "save", *random.choices(STEPS, k=30)]:
        if machine.state != "ended" or step == "restore":  # even the result may be rolled back
            getattr(machine, step)()
            machine.tick()
        if machine.refuses_second_count:
            break
    machine.answer()
    machine.state = run(vote, machine.now, max(machine.now, vote.closes + 10 * MINUTE))
    if machine.refuses_second_count:
        assert not [name for name in vote.record() if name.startswith("results")]
        assert [alert.check for alert in vote.vote.status().alerts] == ["RMT-11"]
    else:
        assert machine.state == "ended"
        verify_record(vote.record())
        assert all(vote.look_up(one, machine.now) == "found" for one in machine.kept.values())
        assert LOSS in remarks_of(vote) or not machine.lost
    vote.stop()


class MachineWithBackups(Machine):
    """A folder with backups and a recovery folder, whose machine may be lost. Its restore halts the vote."""

    halts = 0

    def halt(self) -> None:
        if self.now + 5 * MINUTE >= self.vote.closes:
            return
        self.now += self.random.choice([3, 20]) * MINUTE
        assert self.vote.restore_backup(self.now) == "halted"
        self.vote.tick(self.now)
        with pytest.raises(EvoteError):
            self.vote.cast(VOTERS[-1], self.now)
        self.vote.vote.continue_vote()  # its amendment stands for the answer to any gap
        self.kept = {
            voter: one for voter, one in self.kept.items() if self.vote.vote.state_of(voter) == "voted"
        }
        self.doubt, self.halts = "", self.halts + 1


@pytest.mark.parametrize("seed", [0, *(pytest.param(n, marks=pytest.mark.exhaustive) for n in range(1, 12))])
def test_each_halt_is_in_the_record_and_the_vote_ends(seed, tmp_path) -> None:
    disks = {"spare": tmp_path / "spare", "backup_to": tmp_path / "backups"}
    for disk in disks.values():
        disk.mkdir()
    vote = FolderVote(tmp_path, **disks, backup_key=sha256(b"a backup key").hexdigest())
    machine = MachineWithBackups(vote, random := Random(seed))
    steps = ["wait", "cast", "cast", "answer", "extend", "outage", "leap", "halt"]
    for step in ["cast", "wait", "halt", *random.choices(steps, k=12)]:
        if machine.state != "ended":
            getattr(machine, step)()
            machine.tick()
    machine.answer()
    assert run(vote, machine.now, max(machine.now, vote.closes + 10 * MINUTE)) == "ended"
    verify_record(vote.record())
    assert all(vote.look_up(one, machine.now) == "found" for one in machine.kept.values())
    amendments = vote.vote.office.election.amendments
    assert sum(one.change.what != "hours" for one in amendments) == machine.halts > 0
    vote.stop()
