# SPDX-License-Identifier: GPL-3.0-or-later
"""The ballot box of a vote whose secret was erased. Only its public rows are left to answer from.

Spec: ARC-6, WEB
"""

from __future__ import annotations

from collections.abc import Mapping
from functools import cached_property
from typing import BinaryIO

from evote._core.record import paths
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import HOUR, Closing, ContestTurnout
from evote._internal.clock import Clock, system_clock
from evote.office.box.election_phase import Phase
from evote.office.box.stores.purged_store import refuse_as_purged
from evote.storage.election.ballot_lookup import FoundBallot, check_reference_in, find_code_in
from evote.storage.election.reference_verdict import ReferenceVerdict
from evote.storage.election.verified_log_cache import LogCache
from evote.web._board.box import largest_ballot
from evote.web._board.results import record_of
from evote.web.record_files import open_record_file


class RecordBox:
    """The `ServedBox` of a board that has ended or was cancelled, given its public table."""

    is_interrupted = False

    def __init__(self, public: Mapping[str, bytes], clock: Clock = system_clock) -> None:
        self._record = record_of(public)
        self._clock = clock
        self._known_log = LogCache()

    @property
    def largest_ballot(self) -> int:
        """As for a `BoardBox`, so that a late ballot is told why it is refused."""
        return largest_ballot(self.public) if self._record.has(paths.SEAL) else 0

    @cached_property
    def public(self) -> PublicElection:
        """The election, with its amendments. It raises `StateError` if the vote ended before its seal (ACT-1)."""
        return self._record.election()

    @cached_property
    def phase(self) -> Phase:
        """The phase in which the vote has ended."""
        is_counted = self._record.has(paths.END) and not self._record.is_cancelled()
        return Phase.TALLIED if is_counted else Phase.CANCELLED

    def check_reference(self, text: str) -> ReferenceVerdict:
        """Verify a reference, and look for its ballot in the log."""
        return check_reference_in(self._record, self.public, text, int(self._clock()), self._known_log)

    def find(self, code: str) -> tuple[FoundBallot, ...]:
        """Return the published ballots that have a tracking code."""
        return find_code_in(self._record, self.public, code, self._known_log)

    def open_record_file(self, name: str) -> BinaryIO:
        """Open a file of the record."""
        return open_record_file(self._record, name)

    def turnout(self) -> dict[str, int]:
        """Return how many have voted in each contest, as the closing says."""
        return {one.contest: sum(cell.voters for cell in one.cells) for one in self._turnout}

    def turnout_by_hour(self) -> dict[str, dict[int, int]]:
        """Return the same for the hours that the closing has not merged with others, and that have enough voters."""
        minimum = self.public.manifest.counting.minimum
        return {
            one.contest: {
                cell.start: cell.voters
                for cell in one.cells
                if cell.end - cell.start == HOUR and cell.voters >= minimum
            }
            for one in self._turnout
        }

    @cached_property
    def _turnout(self) -> tuple[ContestTurnout, ...]:
        if not self._record.has(paths.CLOSE):  # only the marks could have told
            refuse_as_purged()
        return self._record.read(paths.CLOSE, Closing).turnout

    status = without_candidates = slot = cast = receipt = attendance_note = refuse_as_purged
