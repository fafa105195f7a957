# SPDX-License-Identifier: GPL-3.0-or-later
"""The election itself, from its secret to its verified record."""

from __future__ import annotations

import itertools
import socket
import subprocess
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path

import httpx
import psutil
from benchmarks.board_day import ROOT
from benchmarks.board_day.workers import Workers

from evote import Board, Choice, Reference, SqlBoard, TrusteeDevice, encrypt_ballot, keys, tally, verify
from evote._core.crypto.merkle import leaf_hash
from evote._core.record.ballot import Ballot
from evote._core.record.log_entry import Entry, Kind
from evote.ballot import base_table
from evote.board.api import context_of
from evote.board.log import published_ballots
from evote.board.state import State
from evote.manifest import Contest, toy_draft
from evote.storage import copy_files
from evote.testing import play_trustees
from evote.web._board.box import BoardBox

DAY = 86_400
BATCH_AHEAD, CLOSING_AHEAD = DAY + 60, 2 * DAY + 60
UNFINISHED = 300
PATIENCE_SECONDS = 3  # after which a voter's ballot goes to the next worker, as behind a balancer
LONGEST_SECONDS = 3600


class Day:
    """A vote that is open, in two dicts until `copy_to` puts it into a database."""

    def __init__(self, folder: Path, electors: int) -> None:
        draft = toy_draft(Contest.of_lists("Council", {"Blue": ["Ann"], "Green": ["Bob"]}, seats=1))
        opens = int(time.time())
        closes = opens + 2 * DAY
        draft = draft.replace(
            timetable=draft.timetable.replace(opens=opens, closes=closes, grace_ends=closes),
            publication=draft.publication.replace(times=(opens + DAY,)),
        )
        self.folder, self.file = folder, folder / "secret"
        self._deal, self._voters = keys.deal_keys(draft), [str(number) for number in range(electors)]
        proposed = keys.propose_seal(draft, self._deal.record, keys.run_drill(self._deal), self._voters)
        self.file.write_bytes(proposed.to_secret_bytes())
        self._secret = keys.SealedElection.from_secret_bytes(self.file.read_bytes())
        self._tables = {"public": {}, "private": {}}
        self.board = Board(self._secret, **self._tables)
        play_trustees(self.board, self._deal, opens)
        self._election = self.board.election
        self._powers = base_table(self._election.key)
        self.references: list[Reference] = []

    def _next_ballot(self) -> tuple[str, bytes]:
        slot = self._secret.slot(voter := self._voters.pop(), "council")
        return voter, encrypt_ballot(
            self._election, slot, Choice.list("blue"), powers=self._powers
        ).to_bytes()

    def load(self, ballots: int) -> None:
        self.references += [
            self.board.cast(*self._next_ballot(), time.time()).reference for _ in range(ballots)
        ]

    def copy_to(self, url: str) -> None:
        self.board = SqlBoard.create(self._secret, url, **self._tables)

    def _visit_until(self, workers: Workers, is_done: Callable[[State], object]) -> None:
        started = time.monotonic()
        while not is_done(context_of(self.board).tables.state()):
            if time.monotonic() - started > LONGEST_SECONDS:
                sys.exit("The workers did not take their step.")
            workers.visit()
            time.sleep(1)

    def publish(self, workers: Workers) -> float:
        """Return the workers' processor time for the first batch."""
        before = workers.processor_seconds()
        self._visit_until(workers, lambda state: state.published)
        return workers.processor_seconds() - before

    def memory(self, workers: Workers) -> tuple[int, int]:
        """Return a worker's bytes before and under unfinished requests, as long as it takes or as any ballot can be."""
        process = psutil.Process(workers.processes[0].pid)
        before = most = process.memory_info().rss
        for length in (BoardBox(self.board).largest_ballot, Ballot.max_bytes):
            head = f"POST /v1/ballot HTTP/1.1\r\nHost: vote.test\r\nContent-Length: {length}\r\n\r\n".encode()
            with ExitStack() as stack:
                for _ in range(UNFINISHED):
                    connection = stack.enter_context(
                        socket.create_connection(("127.0.0.1", workers.ports[0]))
                    )
                    with suppress(ConnectionError):
                        connection.sendall(head + bytes(length - 1))
                    most = max(most, process.memory_info().rss)
                workers.visit()
                most = max(most, process.memory_info().rss)
        return before, most

    def vote(self, workers: Workers, ballots: int) -> float:
        """Send ballots to the workers, each until it has its receipt; return the longest wait."""

        def send(number: int, voter: str, ballot: bytes) -> float:
            started = time.monotonic()
            headers = {"Member": voter, "Content-Type": "application/json"}
            for port in itertools.islice(itertools.cycle(workers.ports), number % len(workers.ports), 400):
                with suppress(httpx.TransportError):
                    url = f"http://127.0.0.1:{port}/v1/ballot"
                    answer = workers.client.post(
                        url, content=ballot, headers=headers, timeout=PATIENCE_SECONDS
                    )
                    if not answer.is_server_error:
                        self.references.append(Reference.parse(answer.raise_for_status().json()["reference"]))
                        return time.monotonic() - started
            sys.exit("A ballot got no receipt.")

        prepared = [(number, *self._next_ballot()) for number in range(ballots)]
        with ThreadPoolExecutor(8) as pool:
            return max(pool.map(lambda one: send(*one), prepared))

    def close(self, workers: Workers) -> None:
        """Let the workers take every step to the end, and a quorum answer."""
        trustees = [TrusteeDevice(self._deal.shares[name]) for name in ("chair", "clerk")]
        for stage in ("close", "decrypt", "minutes"):
            self._visit_until(workers, lambda state, stage=stage: state.stage == stage)
            files = dict(self.board.public.items())
            for trustee in trustees:
                self.board.receive(trustee.answer(trustee.review(files, time.time() + CLOSING_AHEAD)))
        self._visit_until(workers, lambda state: state.stage == "ended")

    def verify(self) -> None:
        """Exit unless both verifiers accept the record, and it counts each receipt once."""
        copy_files(self.board.record, record := self.folder / "record")
        verify.verify_record(record, election=self._election.id)
        subprocess.run(
            [sys.executable, ROOT / "tools/verify_record.py", record], check=True, capture_output=True
        )
        board = context_of(self.board)
        logged = [
            leaf_hash(Entry.of(Kind.BALLOT, one).to_bytes())
            for one in published_ballots(board, board.tables.state())
        ]
        counted = tally.read_result(self.board.record).votes["council"]["blue"]
        if sorted(logged) != sorted(one.leaf_hash for one in self.references) or counted != len(logged):
            sys.exit("The record does not count each receipt once.")
