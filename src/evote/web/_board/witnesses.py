# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking the witnesses of a board's log, and storing their cosignatures. No lock or lease is held while they answer.

Spec: BBD-31, WIT-7, WIT-8
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Sequence
from functools import partial
from typing import Final

from evote._core.record import paths
from evote._core.record.checkpoint import Checkpoint
from evote._core.record.log_tiles import CHECKPOINT
from evote.board.context import Context
from evote.board.endings import read_abandonment
from evote.board.log import head_of
from evote.board.state import State
from evote.board.steps import Outcome
from evote.board.tables import RECORD
from evote.board.witnesses import note_other_history
from evote.errors import REFUSALS
from evote.office.remote.saved_problems import Problem
from evote.phrases import Joined, Phrase
from evote.storage.election.record_folder import log_key
from evote.storage.election.witness import client, quorum
from evote.web._board.request_scheduler import board_time
from evote.web._board.results import record_of

_MISSING: Final = Problem(
    "witnesses-missing",
    Phrase(
        "Too few witnesses have cosigned the log. This stops no voting, but nothing is counted until their quorum has "
        "cosigned the closing. They are asked again every minute."
    ),
    "ACT-6",
)


def store_cosignatures(board: Context, lines: Sequence[str]) -> tuple[str, ...]:
    """Add untrusted lines to the checkpoints that they sign, and return the names of those that have changed."""
    tables = board.tables

    def step(state: State) -> tuple[str, ...]:
        notes = quorum.cosigned_notes(record_of(tables.public), board.secret.election.manifest, lines)
        if paths.CLOSING_CHECKPOINT in notes:
            tables.documents(state)  # its new digest must not cover up damage (ANS-4)
        if notes:
            tables.commit(state, {RECORD + path: note for path, note in notes.items()})
        return tuple(notes)

    return tables.retrying(step) if lines else ()


class BoardWitnesses:
    """The witnesses of a board, as one process asks them. For a vote that has none, it reads no row.

    Attributes:
        next_time: When they are asked again about a checkpoint that lacks their quorum.
    """

    def __init__(self, board: Context, url: str, report: Callable[[Iterable[Problem]], None]) -> None:
        self._board, self._url, self._report = board, url, report
        self._head: Checkpoint | None = None
        self._gaps: set[str] = set()
        self.next_time = math.inf

    def around(self, run_pass: Callable[[], Outcome]) -> Outcome:
        """Run a pass. They are asked before it, since the log may have been restored, and about what it has logged."""
        if not self._board.secret.election.manifest.witnesses:
            return run_pass()
        self._ask_if_due()
        outcome = run_pass()
        if self._ask_if_due() and outcome == "witnesses":
            outcome = run_pass()
            self._ask_if_due()
        return outcome

    def import_file(self, data: bytes) -> tuple[str, ...]:
        """Add the cosignatures in a witness's untrusted file, and return the names of the checkpoints changed."""
        board = self._board
        record, manifest = record_of(board.tables.public), board.election.manifest
        changed = quorum.import_file(record, manifest, partial(store_cosignatures, board), data)
        if quorum.count_cosignatures(record, manifest, quorum.checkpoint_files(record)[0]):
            self._report(())
        return changed

    def _ask_if_due(self) -> bool:
        board = self._board
        state, now = board.tables.state(), board_time(board)
        # Until the opening, the vote can be sealed again with another log. A copy's log may fork from the vote's own.
        if not state.is_opened or board.tables.is_copy(state):
            return False

        # After a restore, this process is new, or has met a gap.
        head, gaps = head_of(board, state), {gap.id for gap in state.gaps if not gap.witnesses}
        may_be_restored = self._head is None or not gaps <= self._gaps
        is_time = math.isfinite(self.next_time) and not 0 < self.next_time - now <= client.RETRY_SECONDS
        # A stored cosignature would have the process that is publishing a batch read it all again.
        if not (may_be_restored or ((head != self._head or is_time) and not state.after)):
            return False

        try:
            causes = self._ask(state, now)
        except REFUSALS as error:  # a damaged row must not keep the pass from cancelling the vote
            causes = [error.phrase]
        self._head, self._gaps = head, gaps
        self.next_time = now + client.RETRY_SECONDS if causes and not state.is_over else math.inf
        is_awaited = causes and not (state.is_over or read_abandonment(board, state))
        self._report([_MISSING._replace(cause=Joined(" ", causes))] if is_awaited else [])
        return True

    def _ask(self, state: State, now: int) -> list[Phrase]:
        """Ask them all, and say why their quorum is lacking, if it is."""
        board = self._board
        record, election = record_of(board.tables.public), board.election_at(state)
        notes = quorum.read_checkpoints(record)
        board.tables.confirm()  # a witness never forgets a checkpoint, so no failover may
        store = partial(store_cosignatures, board)
        result = client.collect_cosignatures(record, election, notes, store, everybody=not state.is_over)
        head = Checkpoint.from_note(notes[CHECKPOINT], log_key(election))
        if result.others:
            note_other_history(board, head, result.others, now)

        # A witness without an address is only expected to cosign the closing.
        is_closing = result.cosigned.path == paths.CLOSING_CHECKPOINT
        if result or not (is_closing or result.failures):
            return []
        causes = [Phrase("{found}.", found=result.cosigned.phrase), *result.failures]
        if is_closing:
            causes.append(
                Phrase("To add a witness's file, run: evote board cosign {url} FILE", url=self._url)
            )
        return causes
