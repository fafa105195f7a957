# SPDX-License-Identifier: GPL-3.0-or-later
"""A toy election on a `Board`, with its trustees and voters."""

from __future__ import annotations

from collections.abc import Callable
from hashlib import sha256

from evote import Board, Choice, Draft, Receipt, TrusteeDevice, encrypt_ballot, keys, tally, verify
from evote._core.manifest.ballot_options import Profession
from evote.board.api import context_of, verify_secret
from evote.board.transactions import InMemory
from evote.manifest import Contest, toy_draft
from support import simulator

OPENS, CLOSES = 1_704_067_200, 1_704_153_600
COUNCIL = Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1)
VOTERS = ("voter-a", "voter-b", "voter-c")


def make_draft(*contests, times=(), **changes) -> Draft:
    draft = toy_draft(*contests or [COUNCIL])
    return draft.replace(
        timetable=draft.timetable.replace(opens=OPENS, closes=CLOSES, grace_ends=CLOSES),
        publication=draft.publication.replace(times=tuple(times)),
        **changes,
    )


def with_manifesto(data: bytes, **changes) -> Draft:
    """Return a draft whose first list has the attachment `blue.txt`."""
    blue = COUNCIL.lists[0].replace(
        professions=(Profession.make(file="blue.txt", digest=sha256(data).digest()),)
    )
    return make_draft(COUNCIL.replace(lists=(blue, COUNCIL.lists[1])), **changes)


def propose(draft: Draft, voters=VOTERS, attachments=None) -> keys.SealedElection:
    deal, _, drill = simulator.dealt(draft.parameters, draft.policy, draft.mode)
    return keys.propose_seal(draft, deal.record, drill, voters, attachments=attachments)


def board_on(secret, *, public: dict, private: dict, transaction: Callable | None = None) -> Board:
    """Return a board of any mode in any kind of dict, with transactions that a test can watch or break."""
    verify_secret(secret)
    transactions = InMemory()
    if transaction:
        transactions.begin = transaction
    board = Board.__new__(Board)
    board._attach(secret, public, private, transactions)
    return board


class BoardElection:
    """An election that has not been proposed yet. `store` holds the arguments of its `board`."""

    def __init__(
        self,
        draft: Draft | None = None,
        voters=VOTERS,
        store=None,
        quorum=("chair", "clerk"),
        attachments=None,
    ) -> None:
        draft = draft or make_draft()
        self.secret = propose(draft, voters, attachments)
        self.shares = simulator.dealt(draft.parameters, draft.policy, draft.mode)[1]
        self.trustees = [TrusteeDevice(self.shares[name]) for name in quorum]
        self.use(store or {"public": {}, "private": {}})

    @classmethod
    def opened(cls, *arguments, **named) -> BoardElection:
        vote = cls(*arguments, **named)
        assert vote.ask_trustees(vote.secret.election.timetable.opens) == "voters"
        return vote

    @classmethod
    def in_real_mode(cls) -> BoardElection:
        """Return one whose manifest only says REAL. It is not valid, and serves for what comes before any check."""
        vote = cls()
        election = vote.secret.election
        object.__setattr__(election, "manifest", election.manifest.model_copy(update={"mode": "REAL"}))
        vote.use(vote.store)
        return vote

    def use(self, store: dict) -> None:
        self.store, self.board = store, board_on(self.secret, **store)

    def other_board(self, **changes) -> Board:
        return board_on(self.secret, **self.store | changes)

    def backup(self) -> dict[str, dict[str, bytes]]:
        """Return a copy of both tables, without the lock, which every call changes."""
        return {
            table: {name: data for name, data in self.store[table].items() if name != "lock"}
            for table in ("public", "private")
        }

    def rows_but_note(self) -> dict[str, dict[str, bytes]]:
        """Return that copy without the note, which every cast and pass rewrites."""
        tables = self.backup()
        del tables["private"]["note"]
        return tables

    def rows(self, prefix: str) -> list[str]:
        return sorted(name for name in self.store["private"] if name.startswith(prefix))

    def answers(self, now: int, meet: Callable = lambda task: task) -> list[dict[str, bytes]]:
        tasks = [meet(trustee.review(self.board.public, now)) for trustee in self.trustees]
        return [
            trustee.answer(task.with_fingerprints([]) if task.fingerprint else task)
            for trustee, task in zip(self.trustees, tasks, strict=True)
        ]

    def ask_once(self, now: int, meet: Callable = lambda task: task) -> str:
        """Have the quorum answer what is due, and return what the election then awaits."""
        assert self.board.advance(now) == "trustees"
        for answer in self.answers(now, meet):
            self.board.receive(answer)
        return self.board.advance(now)

    def ask_trustees(self, now: int) -> str:
        awaited = self.board.advance(now)
        while awaited == "trustees":
            if context_of(self.board).tables.state().quorum_at:  # the minutes wait for a trustee with a link
                self.board.end_log()
                return "ended"
            awaited = self.ask_once(now)
        return awaited

    def encrypt(self, voter: str, choice: str = "blue", contest: str = "council") -> bytes:
        return encrypt_ballot(
            self.board.election, self.board.slot(voter, contest), Choice.list(choice)
        ).to_bytes()

    def cast(self, voter: str, choice: str = "blue", contest: str = "council", now: int = OPENS) -> Receipt:
        return self.board.cast(voter, self.encrypt(voter, choice, contest), now)

    def look_up(self, receipt: Receipt, now: int = CLOSES):
        return verify.check_reference(
            self.board.record, receipt.reference, now, election=self.board.election.id
        )

    def finish(self, now: int = CLOSES) -> dict[str, dict[str, int]]:
        """End the election, verify its record, and return the votes."""
        assert self.ask_trustees(now) == "ended"
        record = dict(self.board.record.items())
        verify.verify_record(record, election=self.board.election.id)
        return tally.read_result(record).votes
