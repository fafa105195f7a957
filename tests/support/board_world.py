# SPDX-License-Identifier: GPL-3.0-or-later
"""A seeded world around the real board: three processes, a database that is restored, copied and replaced, a clock
that leaps, and an organiser who answers truthfully, but only about the causes of the gap that they were told of.

The faults that the rule cannot see, which `docs/limitations.md` lists, do not happen here.
"""

from __future__ import annotations

import json
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import cache
from itertools import count
from random import Random

from evote import Choice, EvoteError, KeyPolicy, TrusteeDevice, encrypt_ballot
from evote._core.protocol.gaps import Identity
from evote.board.api import context_of
from evote.board.steps import Pass, run_pass
from evote.office.remote.host_key import HostKey
from evote.office.trustee.server_answer import answer_as_server
from evote.web._board.handover import first_rows
from evote.web._board.organiser import BoardOrganiser
from support.board_election import OPENS, BoardElection, board_on, make_draft
from support.hosted import HostedElection
from support.hosted_board import prepared

TICK, LENGTH, SILENCE, WAIT = 30, 2400, 900, 120
VOTERS = [str(number) for number in range(1, 41)]
FAULTS = (
    "deploy",
    "restart",
    "failover",
    "restore",
    "restore",
    "short restore",
    "leap",
    "copy",
    "extend",
    "move",
)
_IDS = count(1)


@dataclass(frozen=True)
class Election:
    """An open vote with three batches. `shares` is empty if the server holds the key."""

    secret: object
    public: dict
    private: dict
    shares: list
    ballots: dict


@cache
def election(*, is_server_held: bool, may_close_early: bool) -> Election:
    draft = make_draft(times=(OPENS + 800, OPENS + 1600), languages=["en"])
    draft = draft.replace(timetable=draft.timetable.replace(closes=OPENS + LENGTH, grace_ends=OPENS + LENGTH))
    draft = draft.replace(early_closing=may_close_early or None)
    if is_server_held:
        hosted = HostedElection.create(
            draft=draft.replace(policy=KeyPolicy.server_held("The club")), now=OPENS - 60, voters=len(VOTERS)
        )
        secret = prepared(hosted).office.propose_secret()
        public, private = first_rows(hosted.exchange, secret, HostKey.of())
        board, shares = board_on(secret, public=public, private=private), []
        context_of(board).server_trustee = answer_as_server
        assert board.advance(OPENS) == "voters"
    else:
        vote = BoardElection.opened(draft, VOTERS)
        secret, board, (public, private) = vote.secret, vote.board, vote.store.values()
        shares = [vote.shares[name] for name in ("chair", "clerk")]
    ballots = {
        voter: encrypt_ballot(board.election, board.slot(voter, "council"), Choice.list("blue")).to_bytes()
        for voter in VOTERS
    }
    return Election(secret, public, private, shares, ballots)


@dataclass
class Database:
    """Two tables, and what PostgreSQL would say of them. `writer` is set if the note's row was restored."""

    public: dict
    private: dict
    timeline: int = 0
    writer: int = 0
    is_postgresql: bool = True
    is_synchronous: bool = False

    def copy(self) -> Database:
        return replace(self, public=dict(self.public), private=dict(self.private))

    def become(self, other: Database) -> None:
        for own, rows in ((self.public, other.public), (self.private, other.private)):
            own.clear()
            own.update(rows)
        self.timeline, self.writer = other.timeline, other.writer

    def identity(self, row: str) -> Identity:
        if not self.is_postgresql:
            return Identity()
        writer, self.writer = self.writer or json.loads(self.private[row])["transaction"], 0
        return Identity(str(self.timeline), str(writer), str(next(_IDS)), self.is_synchronous)

    @property
    def marks(self) -> frozenset[str]:
        return frozenset(name for name in self.private if name.startswith("voted/"))


class Process:
    """A worker or a scheduler, with its own memory."""

    def __init__(self, world: World, database: Database, url: str) -> None:
        self.board = board_on(world.election.secret, public=database.public, private=database.private)
        self.context = context = context_of(self.board)
        context.server_trustee, context.serves_url = answer_as_server, True
        context.tables.url, context.tables.identity = url, database.identity
        context.running.time = lambda _given: world.now
        context.running.freezing_delay = lambda _caller: TICK
        self.organiser = BoardOrganiser(self.board, "")


@dataclass
class World:
    """One vote's life. `broken` gets the names of the invariants that have not held.

    Attributes:
        time: The true seconds since the opening; the clock shows `now`.
        receipts: Each mark that got a receipt, with the true time.
        causes: By gap: whether data was put back just before it, and the true time.
    """

    seed: int
    is_server_held: bool = True
    is_postgresql: bool = True
    may_close_early: bool = False
    time: int = 0
    leap: int = 0
    url: str = "https://vote.example.org"
    down_until: int = 0
    idle_until: int = 0
    away_until: int = 0
    corrected_at: int = 0
    cancelled_at: int = -1
    was_restored: bool = False
    receipts: list = field(default_factory=list)
    history: list = field(default_factory=list)
    counts: set = field(default_factory=set)
    causes: dict = field(default_factory=dict)
    answer_at: dict = field(default_factory=dict)
    broken: set = field(default_factory=set)

    def __post_init__(self) -> None:
        self.random, self.election = (
            Random(self.seed),
            election(is_server_held=self.is_server_held, may_close_early=self.may_close_early),
        )
        tables = dict(self.election.public), dict(self.election.private)
        self.database = Database(*tables, is_postgresql=self.is_postgresql, is_synchronous=self.seed % 2 == 0)
        self.trustees = [TrusteeDevice(share) for share in self.election.shares]
        self.processes = [self.new_process() for _ in range(3)]
        self.last = self.state
        self.advance(self.processes[0])  # every backup then knows its database, as a real one does

    @property
    def now(self) -> int:
        return OPENS + self.time + self.leap

    @property
    def state(self):
        return self.processes[0].context.tables.state()

    @property
    def closes(self) -> int:
        return self.processes[0].board.election.timetable.closes - OPENS

    def new_process(self) -> Process:
        return Process(self, self.database, self.url)

    # What happens to it

    def stop(self, seconds: int, *, ends: float) -> None:
        self.down_until = max(self.down_until, self.time + seconds)
        self.processes = [
            self.new_process() if self.random.random() < ends else one for one in self.processes
        ]

    def put_back(self, age: int, how: str) -> None:
        older = (saved for time, saved in reversed(self.history) if time <= self.time - age)
        self.database.become(next(older, self.history[0][1]))
        if how == "rows":
            self.database.writer = next(_IDS)
        elif how == "promotion":
            self.database.timeline = next(_IDS)
        self.was_restored, self.last = True, self.state
        self.idle_until = self.time + 1200 * (self.seed % 4 > 1)

    def meet(self, fault: str) -> None:
        random, is_up = self.random, self.time >= self.down_until
        if self.leap and ("restore" in fault or fault == "failover"):
            return
        if fault == "deploy":
            self.stop(random.choice((30, 120, 600, 1200)), ends=1)
        elif fault == "restart":
            self.processes[random.randrange(3)] = self.new_process()
        elif fault == "failover" and self.is_postgresql:
            was_restored, is_safe = self.was_restored, self.database.is_synchronous
            self.put_back(0 if is_safe else random.choice((30, 60, 120)), "promotion")
            self.was_restored = was_restored or not is_safe
            self.stop(random.choice((0, 30, 60)), ends=random.choice((0, 1)))
        elif fault == "restore":
            self.restore(
                random.choice(("rows", "promotion", "snapshot")), random.choice((60, 300, 1200, 2000))
            )
        elif fault == "short restore" and is_up:  # which every process survives
            self.put_back(random.choice((30, 60, 120, 300)), "snapshot")
            self.look_at_once()
        elif fault == "unread restore":  # which the organiser answers only after the closing
            self.put_back(300, "rows")
            self.away_until = LENGTH + 600
        elif fault == "late restore":  # of a counted vote, with new processes
            self.put_back(self.time - self.closes + random.choice((120, 300)), "snapshot")
            self.stop(0, ends=1)
        elif fault == "leap" and is_up and not self.leap:
            self.leap = random.choice((3600, 8 * 86_400))
            self.corrected_at = self.time + random.choice((60, 1800, 10**9))
        elif fault == "copy":
            self.count_copy()
        elif is_up and not self.leap:
            self.decide(fault)

    def restore(self, how: str, age: int) -> None:
        is_seen = self.is_postgresql and (
            how == "rows" or (how == "promotion" and not self.database.is_synchronous)
        )
        if not is_seen:  # only the clock shows it
            age += SILENCE + 2 * TICK
            if self.time < age:
                return
        self.put_back(age, how)
        self.stop(self.random.choice((0, 60, 300)), ends=self.random.choice((0, 0.5, 1)))

    def look_at_once(self) -> None:
        """Another process votes first, which raises every counter again. Then the informed ones look."""
        self.cast(self.new_process())
        self.idle_until = self.time + 1200 * (self.seed % 4 > 1)
        self.advance(self.processes[0])

    def decide(self, decision: str) -> None:
        with suppress(EvoteError):  # the vote is held, or it is too late
            if decision == "extend":
                self.processes[0].organiser.extend_vote(OPENS + self.closes + 300, reason="More time.")
            elif decision == "close early":
                self.processes[0].organiser.close_early(reason="Everybody has voted.")
            elif decision == "cancel" and self.time < self.closes:
                self.processes[0].organiser.cancel_vote(reason="A mistake.")
            elif decision == "move":
                self.url = f"https://vote{next(_IDS)}.example.org"
                self.stop(0, ends=1)
        self.observe()

    def count_copy(self) -> None:
        """Run a copy under another url, with the same key. Nobody answers its gaps."""
        if self.is_server_held and self.state.url:
            copy = self.database.copy()
            process = Process(self, copy, "https://staging.example.org")
            for now in range(self.now, OPENS + self.closes + 300, 60):
                with suppress(EvoteError):
                    process.context.running.time = lambda _given, now=now: now
                    process.board.advance(now)
            if process.context.tables.state().is_counted:
                self.note_count(copy)

    # What people do

    def cast(self, process: Process) -> None:
        """A voter whose ballot was lost does not vote again within the minute, which would hide the loss."""
        before = self.database.marks
        voter = VOTERS[len(self.receipts) % len(VOTERS)]
        with suppress(EvoteError):  # they have voted, or cannot now
            process.board.cast(voter, self.election.ballots[voter], self.now)
        self.receipts += [(mark, self.time) for mark in self.database.marks - before]
        self.observe()

    def advance(self, process: Process) -> None:
        with suppress(EvoteError):  # the url is another, or a trustee refuses
            while run_pass(process.context, Pass(self.now, "program")) == "trustees" and self.trustees:
                self.observe()
                for trustee in self.trustees:
                    task = trustee.review(process.board.public, self.now)
                    process.board.receive(
                        trustee.answer(task.with_fingerprints([]) if task.fingerprint else task)
                    )
        self.observe()

    def organise(self) -> None:
        state, organiser = self.state, self.processes[self.random.randrange(3)].organiser
        with suppress(EvoteError):  # the answer's own look has found more
            if state.is_foreign_to(self.url):
                organiser.continue_vote(moved_from=state.url, reason="A new name.")
            elif state.is_cancel_only or self.is_refused_by_trustees:
                self.give_up(organiser)
            for gap in state.open_gaps:
                due = self.answer_at.setdefault(gap.id, self.time + self.random.choice((60, 300, 900)))
                if self.time >= max(due, self.away_until):
                    self.leap = 0  # they mend the clock first
                    restored = gap.kind == "loss" or self.causes[gap.id][0]
                    organiser.continue_vote(gap=gap.id, reason="It was looked into.", restored=restored)
        self.observe()

    @property
    def is_refused_by_trustees(self) -> bool:
        """Their tools remember a box, a log or a cancellation that a restore has undone."""
        return (
            bool(self.trustees)
            and self.state.stage in ("close", "decrypt", "minutes")
            and not self.state.is_held
        )

    def give_up(self, organiser: BoardOrganiser) -> None:
        if self.is_server_held:
            organiser.cancel_vote(reason="It may have been counted.")
        elif self.time > self.closes + 600 and not self.leap:
            organiser.abandon_vote(reason="The trustees refuse.")

    # What must hold

    def observe(self) -> None:
        before, state = self.last, self.state
        self.last = state
        for gap in state.gaps:
            replaced = [one.id for one in before.open_gaps if one.kind == gap.kind]
            is_restored = self.was_restored or any(self.causes[one][0] for one in replaced)
            self.causes.setdefault(gap.id, (is_restored, self.time))
        if state.stage == "cancelled" != before.stage and self.time < self.closes:
            self.cancelled_at = self.time
        if before.frozen < OPENS + self.closes <= state.frozen and self.time < self.closes - SILENCE:
            self.broken.add("closed early")
        if state.is_decrypted and not before.is_decrypted and self.database.marks not in self.counts:
            self.note_count(self.database)
            stated = [self.causes[gap.id][1] for gap in state.gaps if gap.restored]
            told = max(stated, default=-1)
            if any(mark not in self.database.marks and time > told for mark, time in self.receipts):
                self.broken.add("silent loss")
            if self.cancelled_at > told:
                self.broken.add("silently uncancelled")
        if state.stage == "ended" != before.stage:
            remarks = json.loads(self.database.public["record/minutes.json"])["remarks"]
            if any(gap.restored for gap in state.gaps) and "may have been lost" not in remarks:
                self.broken.add("silent minutes")

    def note_count(self, database: Database) -> None:
        self.counts.add(database.marks)
        if len(self.counts) > 1:
            self.broken.add("two counts")

    def run(self, plan: dict[int, list[str]]) -> World:
        """Live through faults, which are given by their times."""
        for self.time in range(0, LENGTH + 9000, TICK):
            if not self.leap:  # a backup from under a wrong clock would mislead the rule
                self.history.append((self.time, self.database.copy()))
            for fault in plan.get(self.time, ()):
                self.meet(fault)
            if self.time >= self.corrected_at:
                self.leap = 0
            if self.time < self.down_until:
                continue
            workers = self.processes[: 2 if self.time >= self.idle_until else 1]
            if self.time < self.closes and self.random.random() < 0.3:
                self.cast(self.random.choice(workers))
            for process in (self.processes[2], workers[self.time // TICK % len(workers)]):
                self.advance(process)
            self.organise()
            if not self.state.is_foreign_to(self.url):
                self.was_restored = False
            is_over = self.state.is_over and not self.state.is_held
            if (is_over or self.processes[0].organiser.abandonment()) and self.time > max(
                plan, default=0
            ) + 60:
                return self
        self.broken.add("never ends")
        return self


def plan_of(seed: int, faults=(*FAULTS, *FAULTS, "cancel"), most: int = 5) -> dict[int, list[str]]:
    """Return up to `most` faults, of which some come around the closing."""
    random, plan = Random(-seed), {}
    for _ in range(random.randint(1, most)):
        is_late = most > 1 and random.random() < 0.3
        time = random.randrange(LENGTH - 600, LENGTH + 600) if is_late else random.randrange(330, LENGTH)
        plan.setdefault(time // TICK * TICK, []).append(random.choice(faults))
    return plan
