# SPDX-License-Identifier: GPL-3.0-or-later
"""What a test can do with a host of votes. Each driver supplies the abstract methods, and the rest is shared."""

from __future__ import annotations

import pickle
from abc import ABC, abstractmethod
from collections.abc import Iterator
from contextlib import AbstractContextManager, ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import NamedTuple, Self
from unittest.mock import patch

import httpx

from evote import Choice, Office, RecordFolder, Slot, encrypt_ballot
from evote._core.record.sealed_election_data import PublicElection
from evote.office import Exchange
from evote.office.remote.snapshot import RemoteDuty
from evote.web import Vote
from evote.web._hosting.job_runner import JobRunner
from hosting.stores import Stores
from support.hosted import HostedElection
from support.hosted_desk import HOUR, OPENS, START
from support.passing_time import outlast_last_pass

MINUTE = 60
PUBLISHES = OPENS + 12 * HOUR
VOTE, OTHER_VOTE = "assembly", "canteen"
ORGANISER = "alerts"
BACKUP_KEY = "9f3c71d20be8465aa4d1c9073e6b58f2718ce04d95ab36f7c2e0814b6d59a3f1"
VOTERS = {
    (ADA := "73910451"): "Ada Quenneville",
    (BEN := "28465092"): "Ben Ostrowski",
    (CLEO := "51738263"): "Cleo Marchetti",
    (DAN := "94027584"): "Dan Lindqvist",
    (HOLDER := "36152975"): "Hal Vandermeer",
    (GIVER := "60849316"): "Gia Thibodeaux",
}
"""Names by id, both long enough for a byte search. `GIVER` has given a proxy to `HOLDER`."""


class Refused(AssertionError):
    """The host has refused a ballot or a restore."""


class Message(NamedTuple):
    """`recipient` is `ORGANISER`, or a voter's id."""

    recipient: str
    text: str


class Browser(NamedTuple):
    """A signed-in voter's browser; `api` is the path of the vote's web API."""

    vote: str
    voter: str
    http: httpx.Client
    api: str


class Receipt(NamedTuple):
    vote: str
    voter: str
    answer: str
    ballot: bytes
    reference: str


@dataclass
class Observed:
    """What people outside the server have, and keep when it is lost."""

    now: float = START
    votes: list[str] = field(default_factory=list)
    receipts: list[Receipt] = field(default_factory=list)
    messages: list[Message] = field(default_factory=list)
    stages: list[tuple[str, str]] = field(default_factory=list)
    checkpoints: set[tuple[str, str]] = field(default_factory=set)


class Host(ABC):
    """A server with three disks below `root`: `home`, `spare` and `backups`. A copy of `root` can be started again.

    Attributes:
        scheduler: That of the running server.
        has_folders: Whether each vote has a folder, and databases of its own. Otherwise a board runs it.
    """

    scheduler: JobRunner
    has_folders = True

    def __init__(self, root: Path, *, has_backups: bool = True) -> None:
        self.root, self.has_backups = root, has_backups
        self.home, self.spare, self.backups = root / "home", root / "spare", root / "backups"
        for folder in (self.home / "elections", self.spare, self.backups):
            folder.mkdir(parents=True, exist_ok=True)
        self._file, self._running = root / "observed", ExitStack()
        self.observed = pickle.loads(self._file.read_bytes()) if self._file.exists() else Observed()

    # What differs between hosts

    @abstractmethod
    def _serving(self) -> AbstractContextManager[None]:
        """Run the server, with nothing in its memory."""

    @abstractmethod
    def new_scheduler(self) -> JobRunner:
        """Return the scheduler of one more worker."""

    @abstractmethod
    def _submit(self, vote: str, *, has_trustees: bool, stores: tuple[str, str] | None) -> None:
        """Submit a motion for `VOTERS`, with their proxy, early closing, a grace period and `PUBLISHES`."""

    @abstractmethod
    def exchange(self, vote: str = VOTE) -> Exchange:
        """Return the `Exchange` through which this host takes the organiser's decisions."""

    @abstractmethod
    def visit(self, voter: str, vote: str = VOTE) -> Browser:
        """Sign in, and look at the list of ballots."""

    @abstractmethod
    def page(self, path: str, vote: str = VOTE) -> httpx.Response:
        """Fetch a public page; a relative path starts at the vote's address."""

    @abstractmethod
    def restore_at_once(self, *, accept_loss: bool = False) -> None:
        """Restore from the scheduled backups while the server is stopped, or raise `Refused`."""

    def restore(self, *, accept_loss: bool = False) -> None:
        """Do that after the wait that the guide asks for."""
        outlast_last_pass(self.root)
        self.restore_at_once(accept_loss=accept_loss)

    def restore_over_damage(self) -> None:
        """Restore a vote that is still there."""
        with self.stopped():
            self.restore(accept_loss=True)

    def continue_if_halted(self, vote: str) -> None:
        if self.exchange(vote).status().restriction == "halted":
            self.exchange(vote).continue_vote()
            self.settle(vote)

    @abstractmethod
    def restore_beside(self) -> None:
        """Restore into another folder of this machine, or raise `Refused`."""

    @abstractmethod
    def rehearse(self) -> str:
        """Return what a dry run of the restore says."""

    @abstractmethod
    def close_file(self) -> None:
        """Purge the voters' data."""

    def close_file_without_archive(self) -> None:
        """Purge the voters' data although no archive can be made, on a host that asks for one."""
        self.close_file()

    @abstractmethod
    def delete(self) -> None:
        """Delete the vote, or raise the host's refusal."""

    @abstractmethod
    def decrypt(self, backup: Path) -> Iterator[tuple[str, bytes]]:
        """Yield the name and the bytes of each file in a backup."""

    # The server and its scheduler

    def __enter__(self) -> Self:
        self._running.enter_context(self._serving())
        self.scheduler = self.new_scheduler()
        return self

    def __exit__(self, *_: object) -> None:
        self._running.close()
        self._file.write_bytes(pickle.dumps(self.observed))

    @contextmanager
    def stopped(self) -> Iterator[None]:
        self.__exit__()
        try:
            yield
        finally:
            self.__enter__()

    @property
    def now(self) -> float:
        return self.observed.now

    def set_time(self, now: float) -> None:
        self.observed.now = now

    def tick(self) -> None:
        self.scheduler.tick()
        self.note_checkpoints()

    def outlast_dead_worker(self) -> None:  # noqa: B027 - a file's lock ends with its holder
        """Wait until its locks are free."""

    def results_held_back(self) -> AbstractContextManager[object]:
        """Return a context in which votes are counted, but no results are published."""
        return patch("evote.web._hosting.jobs.advance.publish", return_value=True)

    def note_checkpoints(self) -> None:
        for vote in self.observed.votes:
            if (file := self.folder(vote) / "record/checkpoint").exists():
                self.observed.checkpoints.add((vote, file.read_text()))

    def wait(self, seconds: float, *, ticks: int = 1) -> None:
        for _ in range(ticks):
            self.set_time(self.now + seconds / ticks)
            self.tick()

    def wait_until(self, moment: float) -> None:
        self.wait(max(0, moment - self.now))

    def messages(self, recipient: str = ORGANISER) -> list[str]:
        """Return all that a voter was sent, or the problems that the organiser was told of."""
        return [one.text for one in self.observed.messages if one.recipient == recipient]

    def backup_files(self) -> list[Path]:
        return [path for path in self.backups.rglob("*") if path.is_file() and path.stat().st_size]

    # The votes

    def folder(self, vote: str = VOTE) -> Path:
        return self.home / "elections" / vote

    @property
    def stores(self) -> Stores:
        return Stores(self.folder())

    def organiser(self, vote: str = VOTE) -> Office | Vote:
        """Return what takes an extension."""
        return self.exchange(vote).office

    def record(self, vote: str = VOTE) -> RecordFolder:
        return RecordFolder(self.folder(vote) / "record")

    def election(self, vote: str = VOTE) -> PublicElection:
        return self.record(vote).election()

    def stage(self, vote: str = VOTE) -> str:
        return self.exchange(vote).status().stage

    def seal(
        self, vote: str = VOTE, *, has_trustees: bool = False, stores: tuple[str, str] | None = None
    ) -> None:
        self._submit(vote, has_trustees=has_trustees, stores=stores)
        self.observed.votes.append(vote)
        if has_trustees:
            self._make_key(vote)
        self.settle(vote)
        assert self.stage(vote) == "scheduled"

    def _make_key(self, vote: str) -> None:
        self._trustees(vote).deal_on_laptop()

    def open(self) -> None:
        """Wait for the opening, and have two ballots cast in each vote."""
        self.wait_until(OPENS)
        for vote in self.observed.votes:
            self.vote(ADA, vote)
            self.vote(BEN, vote)

    def settle(self, vote: str = VOTE) -> None:
        """Let the scheduler and any trustees take turns, until no trustee has anything to do."""
        for _ in range(12):
            self.tick()
            if not self.let_trustees_act(vote):
                return
        raise AssertionError(self.exchange(vote).status())

    def close_early(self) -> int:
        """Bring the closing forward, and return its new time."""
        self.exchange().close_early(reason="The meeting is over.")
        self.let_trustees_act()
        self.exchange().advance()  # as the request with the last signature does
        self.settle()
        return self.election().timetable.closes

    def let_trustees_act(self, vote: str = VOTE) -> bool:
        trustees, has_acted = self._trustees(vote), False
        status = trustees.exchange.status()
        for trustee in () if status.server_held else status.duties:
            for duty in trustees.seat(trustee).state()["duties"]:
                if duty["step"] in ("drill", "sign", "decrypt"):
                    trustees.do(trustee, RemoteDuty(**duty))
                    has_acted = True
        return has_acted

    def _trustees(self, vote: str) -> HostedElection:
        played = HostedElection(self.root / "committees" / vote, self.now)
        played.exchange = self.exchange(vote)
        played.office, played.folder = played.exchange.office, self.folder(vote)
        return played

    def vote(self, voter: str, vote: str = VOTE) -> None:
        self.cast(self.visit(voter, vote))

    def cast(self, browser: Browser, *, giver: str = "") -> None:
        """Cast as the ballot page's script does, and keep the receipt; or raise `Refused`."""
        election, voter = self.election(browser.vote), giver or browser.voter
        (contest,) = election.manifest.contests
        headers = {"Content-Type": "application/json"} | ({"Evote-For": giver} if giver else {})

        def post(path: str, **body: object) -> dict:
            response = browser.http.post(f"{browser.api}/{path}", headers=headers, **body)
            if not response.is_success:
                raise Refused(f"{VOTERS[voter]} cannot vote: {response.status_code} {response.text}")
            return response.json()

        answer, slot = "no" if voter in (BEN, GIVER) else "yes", post("slot", json={"contest": contest.id})
        choice = Choice.answers({contest.questions[0].id: answer})
        ballot = encrypt_ballot(election, Slot(**slot), choice).to_bytes()
        reference = post("ballot", content=ballot)["reference"]
        self.observed.receipts.append(Receipt(browser.vote, voter, answer, ballot, reference))
