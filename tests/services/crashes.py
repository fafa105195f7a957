# SPDX-License-Identifier: GPL-3.0-or-later
"""Kill the service at every durable step: `python crashes.py WHERE FOLDER [EVERY [FIRST [ONLY]]]`.

A child process kills itself at the n-th step, for n = FIRST, FIRST + EVERY, … until a step is never reached. Steps are:
before and after every commit of a database (and, with PostgreSQL, when the commit was sent and not answered), before
and after every file that is created, synced, renamed or removed; with ONLY, those of this name. After each kill another process takes over, and
everything that was acknowledged must be there once. Prints a line for every kill.

`crashes` with `simulate_death_in` does the same within one process.
"""

from __future__ import annotations

import os
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import suppress
from itertools import chain, count
from pathlib import Path

import pytest

from evote import RecordFolder
from evote.box import BallotBox
from evote.errors import AlreadyVoted, InvalidBallot
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from support.concurrent_voting import CONTEST, close, encrypted, entered, name, verify_kept
from support.credentials import Issuer
from support.dying import Died, Dying, SimulatedDying
from support.simulator import CLOSES, OPENS

AT_ONCE = 4  # ballots encrypted
BALLOTS_CLOSED = 5
Act = Callable[[BallotBox], object]


def die_in(
    act: Act, folder: Path, place: int, *, only: str = "", opening: bool = False, now: float = OPENS + 60
) -> str:
    """Do something in a child that dies at its `place`-th step; return at which one, "" if it did not die.

    Args:
        act: What to do with the box.
        folder: The election.
        place: Counted from the act on.
        only: Count only steps of this name.
        opening: Count from the opening of the box on.
        now: The hour.
    """
    reader, writer = os.pipe()
    child = os.fork()
    if child == 0:
        try:
            dying = Dying(place, writer, only)
            if opening:
                dying.watch()
            with entered(folder, now) as box:
                if not opening:
                    dying.watch()
                act(box)
        except BaseException as error:  # noqa: BLE001 - the parent reads of it
            os.write(writer, f"failed: {error!r}".encode())
            os._exit(1)
        os._exit(0)
    os.close(writer)
    status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    said = os.read(reader, 10_000).decode()
    os.close(reader)
    if status not in (0, -signal.SIGKILL):
        raise SystemExit(f"{place}: {said}")
    return said


def simulate_death_in(
    act: Act, folder: Path, place: int, *, only: str = "", opening: bool = False, now: float = OPENS + 60
) -> str:
    """As `die_in`, in this process."""
    dying = SimulatedDying(place, only)
    with suppress(Died), pytest.MonkeyPatch.context() as patch:
        if opening:
            dying.watch(patch.setattr)
        with entered(folder, now) as box:
            if not opening:
                dying.watch(patch.setattr)
            act(box)
    return dying.died_at


class Election:
    """An election under crashes, with voters and ballots to come."""

    def __init__(self, folder: Path, only: str, die_in: Callable[..., str]) -> None:
        self.folder = folder
        self._die_in = die_in
        self._issuer = RecordFolder(folder / "record").election().manifest.issuer and Issuer("any", [])
        self.signatures: dict[str, bytes] = {}
        self._ballots = chain.from_iterable(encrypted(folder, AT_ONCE) for _ in count())
        self._voters = (name(number) for number in count())
        self.only = only
        self.references: dict[str, str] = {}
        self._slot_keys: set[bytes] = set()

    def next_vote(self) -> tuple[str, bytes]:
        """Return somebody who has not voted, with a ballot."""
        voter = next(self._voters)
        if self._issuer:
            with entered(self.folder) as box:
                self.signatures[voter] = self._issuer.credential(voter).sign_mark(
                    box.public, box.slot(voter, CONTEST)
                )
        return voter, next(self._ballots)

    def casting(self, voter: str, ballot: bytes) -> Act:
        return lambda box: box.cast(voter, ballot, signature=self.signatures.get(voter, b""))

    def die_in(self, *arguments: object, **options: object) -> str:
        died = self._die_in(*arguments, **options)
        self._verify_signatures()  # as the kill left them, before any recovery
        return died

    def _verify_signatures(self) -> None:
        if self._issuer:
            with BoxContext.open(self.folder) as context:
                for voter, signature in self.signatures.items():
                    right = context.entitlement(voter, CONTEST)
                    assert right.signature == (signature if right.state == Attendance.VOTED else b""), voter

    def cast(self, *votes: tuple[str, bytes]) -> None:
        """Cast ballots, or cast them again; they are taken, and no other ones are."""
        self._note_key()
        with entered(self.folder) as box:
            self._verify_signatures()  # after the recovery
            for voter, ballot in votes:
                first, again = (str(self.casting(voter, ballot)(box).reference) for _ in range(2))
                self.references[voter] = first
                assert first == again, "the same ballot had two receipts"
                with pytest.raises(AlreadyVoted):
                    box.cast(voter, next(self._ballots))

    def _note_key(self) -> None:
        self._slot_keys |= {path.read_bytes() for path in (self.folder / "private").glob("*slot.key*")}

    def verify(self, *, until: str = "open") -> None:
        """Check that all is there once, and that no slot key of the past is left in any file."""
        self._note_key()
        verify_kept(self.folder, self.references.values(), until=until)
        self._verify_signatures()
        current = self.folder / "private" / "slot.key"
        written = {key for key in self._slot_keys if any(key)}  # an erased file holds zeros
        past = written - {current.read_bytes() if current.exists() else b""}
        for path in (self.folder / "private").rglob("*"):
            if path.is_file() and any(key in path.read_bytes() for key in past):
                raise AssertionError(f"{path} holds a slot key of the past")


def in_casts(election: Election, place: int) -> str:
    """Die while casting; the voter comes back with the same ballot."""
    voter, ballot = election.next_vote()
    died = election.die_in(election.casting(voter, ballot), election.folder, place, only=election.only)
    if place % 2:  # publication may come before the voter does
        verify_kept(election.folder, election.references.values())
    election.cast((voter, ballot))
    election.verify()
    return died


def in_copies(election: Election, place: int) -> str:
    """Die while casting a copy of somebody else's ballot; whoever did it gets no mark by it, and can vote."""
    victim, ballot = election.next_vote()
    election.cast((victim, ballot))
    thief, own = election.next_vote()

    def cast_copy(box: BallotBox) -> None:
        with suppress(InvalidBallot):
            election.casting(thief, ballot)(box)

    died = election.die_in(cast_copy, election.folder, place, only=election.only)
    if place % 2:  # somebody else settles it
        verify_kept(election.folder, election.references.values())
    election.cast((thief, own))
    election.verify()
    return died


def in_publications(election: Election, place: int) -> str:
    """Die while publishing."""
    election.cast(election.next_vote(), election.next_vote())
    died = election.die_in(lambda box: box.publish(forced=True), election.folder, place, only=election.only)
    election.verify()
    return died


def after_casts(election: Election, place: int) -> str:
    """Die while opening the box, after a cast that died with its ballot stored and its ticket there."""
    voter, ballot = election.next_vote()
    election.die_in(election.casting(voter, ballot), election.folder, 2, only="after commit")
    died = election.die_in(lambda _: None, election.folder, place, opening=True)
    election.cast((voter, ballot))
    election.verify()
    return died


def after_publications(election: Election, place: int) -> str:
    """Die while opening the box, after a publication that died before it had erased the slot key of the past."""
    election.cast(election.next_vote(), election.next_vote())
    election.die_in(lambda box: box.publish(forced=True), election.folder, 1, only="before create slot.key")
    died = election.die_in(lambda _: None, election.folder, place, opening=True)
    election.verify()
    return died


def in_closings(election: Election, place: int) -> str:
    """Die while closing, again and again, always one step later in what is left to do."""
    if place == 1:
        election.cast(*(election.next_vote() for _ in range(BALLOTS_CLOSED)))
    died = election.die_in(lambda box: box.close_vote(), election.folder, place, now=CLOSES + 1)
    if not died:
        close(election.folder)
        election.verify(until="closed")
    return died


def before_closings(election: Election, place: int) -> str:
    """Die while publishing; nobody publishes again, and the vote is closed."""
    if place > 1:
        return ""
    election.cast(election.next_vote(), election.next_vote())
    died = election.die_in(lambda box: box.publish(forced=True), election.folder, place, only=election.only)
    close(election.folder)
    election.verify(until="closed")
    return died


CRASHES = {
    "cast": in_casts,
    "copy": in_copies,
    "publish": in_publications,
    "after-cast": after_casts,
    "after-publish": after_publications,
    "close": in_closings,
    "before-close": before_closings,
}


def crashes(
    where: str,
    folder: Path,
    every: int = 1,
    first: int = 1,
    only: str = "",
    *,
    die: Callable[..., str] = die_in,
) -> Iterator[str]:
    """Crash and recover until a step is not reached any more; yield the steps that were."""
    election = Election(folder, only, die)
    for place in count(first, every):
        if not (died := CRASHES[where](election, place)):
            return
        yield died


def main(where: str, folder: Path, every: str = "1", first: str = "1", only: str = "") -> None:
    for died in crashes(where, folder, int(every), int(first), only):
        print(died, flush=True)


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]), *sys.argv[3:])
