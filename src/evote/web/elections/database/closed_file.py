# SPDX-License-Identifier: GPL-3.0-or-later
"""The last stage of a vote in a database: its key and private rows are erased, and its record and results stay.

Spec: ARC-5, ARC-6, BBD-21, BBD-35
"""

from __future__ import annotations

import json
import secrets
from collections.abc import Callable, Iterator, Mapping
from contextlib import suppress
from functools import cached_property
from typing import Final, NoReturn

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.record import paths
from evote.board.api import context_of
from evote.board.running import Caller
from evote.board.tables import LOCK, RECORD
from evote.errors import REFUSALS, EvoteError, StateError
from evote.languages import translate
from evote.office.archive.hold import (
    HOLD_ROW,
    KEEP_SHARES,
    REQUEST_ROW,
    hold_in,
    verify_hold_reason,
    verify_no_hold_in,
)
from evote.office.archive.purge import closure_delays, two_years_after, verify_time_has_come
from evote.office.endings import end_of_voting
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.status import ExchangeStatus
from evote.phrases import Phrase
from evote.storage.sql_board.key_table import purge_keys, unpurged_keys
from evote.storage.sql_board.named_votes import Superseded, VoteEntry, VoteRows
from evote.web._board.record_box import RecordBox
from evote.web._board.results import folder_of
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.notifications import RESULT, Message
from evote.web._hosting.screens.restore_notices import RestoreState
from evote.web.elections.database.damage import closing_time, end_of_appeals, is_damaged, readable_election
from evote.web.elections.database.erasures import describe_erasure, note_erasure
from evote.web.elections.database.job_rows import NOTIFIED, REPORTED
from evote.web.elections.database.on_board import OnBoard, destruction_request
from evote.web.elections.database.sealed import DatabaseElection, SealedStage
from evote.web.elections.database.stage import Organiser, Stage, T
from evote.web.elections.file_closing import kept_until, not_ended_error
from evote.web.elections.votes import not_sealed_error
from evote.web.served_interfaces import ServedExchange

_SHARE_HOLDERS: Final = "share-holders"
_DAMAGED: Final = Phrase("Its database was damaged.")


def close_file(stage: Stage) -> list[Phrase]:
    """Ask the trustees to destroy their shares, erase the vote's key if that is due, and say what is left."""
    verify_no_hold_in(stage.rows.private)
    if isinstance(stage, ClosedFile):
        return _leftovers(stage)
    if not isinstance(stage, OnBoard):
        raise not_ended_error()
    try:
        kept = _close_ended(stage)
    except EvoteError:
        if not is_damaged(stage):
            raise
        kept = _close_damaged(stage)
    if kept:
        return [kept]
    left = _leftovers(stage)
    if left and stage.rows.entry.source:
        left.insert(
            0, Phrase("The folder from which this vote was hosted still has its roll. Delete that folder.")
        )
    return left


def closure_times(stage: OnBoard) -> tuple[int, int]:
    """Return from when the file of an ended vote can be closed, and from when that erases the voters' data."""
    ended = stage.organiser.ended_at()
    return closure_delays(stage.plan, ended, lambda: _retention_end(stage, ended))


def set_legal_hold(stage: Stage, reason: str) -> None:
    """Keep everything, and withdraw the request to the trustees; "" lifts the hold. A damaged vote can have one too."""
    verify_hold_reason(reason)
    rows = stage.rows
    if reason and not _is_voting_over(stage):
        raise StateError("A legal hold is possible once the vote is closed or cancelled.", check="BBD-35")
    with rows.locked() as entry:
        if not reason:
            del rows.private[HOLD_ROW]
            return
        rows.private[HOLD_ROW] = reason.encode()
        if entry.stage != "closed":
            del rows.private[REQUEST_ROW]
            rows.write_entry(entry.replace(asks_destruction=False))


def _is_voting_over(stage: Stage) -> bool:
    """Until then the roll may be replaced, and a cancellation erases the waiting ballots, whatever a hold promises."""
    if not isinstance(stage, OnBoard):
        return isinstance(stage, ClosedFile)
    election = readable_election(stage.rows)
    return bool(election and election.cancellation) or stage.votes.settings.clock() >= closing_time(
        stage.rows
    )


def _leftovers(stage: Stage) -> list[Phrase]:
    database = stage.rows.database
    purge_keys(database)
    left = describe_erasure(stage.votes, stage.rows)
    return [*left, *unpurged_keys(database, at_once=True)] if left else []


def _close_ended(stage: OnBoard) -> Phrase | None:
    """Erase the vote, or say until when it is kept."""
    tables = context_of(stage.board).tables
    if not (ended := stage.organiser.ended_at()):
        raise not_ended_error()
    state = tables.state()
    if kept := _keep_for_now(stage, stage.plan, ended):
        return kept
    status = stage.own_status()
    holders = {one.recipients[0]: one.accounts[0] for one in stage.destruction_requests(status)}
    with stage.rows.locked() as entry:
        if tables.state() != state:  # such as the late count of an abandoned vote
            raise Superseded
        _erase(stage, entry, holders, status.abandoned)
    return None


def _close_damaged(stage: OnBoard) -> Phrase | None:
    """Do the same without the board. The vote counts as ended at its closing time."""
    rows, settings = stage.rows, stage.votes.settings
    verify_time_has_come(end_of_appeals(rows), settings.clock())
    election = readable_election(rows)
    if election and (kept := _keep_for_now(stage, election.manifest, closing_time(rows))):
        return kept
    is_over = RECORD + paths.END in rows.public or bool(election and election.cancellation)
    with rows.locked() as entry:
        _erase(stage, entry, {}, "" if is_over else translate(settings.language, _DAMAGED))
    return None


def _keep_for_now(stage: OnBoard, plan: Manifest, ended: int) -> Phrase | None:
    """Raise if the file cannot be closed yet. While only the shares may go, ask for that, and say so."""
    settings = stage.votes.settings
    now = settings.clock()
    closable_at, purgeable_at = closure_delays(plan, ended, lambda: _retention_end(stage, ended))
    verify_time_has_come(closable_at, now)
    if now >= purgeable_at:
        return None
    with stage.rows.locked() as entry:
        verify_no_hold_in(stage.rows.private)
        if not entry.asks_destruction:  # a request that follows a hold is a new message
            stage.rows.private[REQUEST_ROW] = secrets.token_hex(8).encode()
        stage.rows.write_entry(entry.replace(asks_destruction=True, is_settled=False))
    return kept_until(purgeable_at, settings.zone)


def _retention_end(stage: OnBoard, ended: int) -> int:
    with suppress(*REFUSALS):  # there is no closing or cancellation that can be read
        ended = end_of_voting(folder_of(stage.rows.public))
    return two_years_after(ended)


def _erase(stage: OnBoard, entry: VoteEntry, holders: Mapping[str, str], abandoned: str) -> None:
    """The caller holds the lock."""
    rows = stage.rows
    verify_no_hold_in(rows.private)
    note_erasure(rows, stage.votes.settings.clock())
    rows.plain.delete_all(set(rows.plain.names("")) - {NOTIFIED, REPORTED})
    journal = rows.private.names(f"{paths.EVENTS}/")  # it names no voter, and the record lacks its end
    rows.private.delete_all(set(rows.private.names("")) - {LOCK, REQUEST_ROW, *journal})
    rows.erase_keys()
    rows.plain[_SHARE_HOLDERS] = json.dumps(holders).encode()
    rows.write_entry(entry.replace(stage="closed", abandoned=abandoned, is_settled=False))


class ClosedFile(SealedStage):
    """A vote whose file is closed. It needs no key."""

    @cached_property
    def _served(self) -> _RecordElection:
        return _RecordElection(self, RecordBox(self.rows.public, self.votes.settings.clock))

    def served(self) -> DatabaseElection:
        """Return the vote as its record shows it."""
        return self._served

    @property
    def plan(self) -> Manifest:
        """The sealed manifest."""
        return self._served.manifest

    def organise(self, _step: Callable[[Organiser], T]) -> NoReturn:
        """Refuse."""
        raise file_closed_error(self.name)

    def exchange(self, step: Callable[[ServedExchange], T]) -> T:
        """Tell a trustee what is left to do."""
        return step(_ClosedExchange(self.rows))

    def own_status(self) -> ExchangeStatus:
        """Return how the vote has ended. Nobody is awaited."""
        manifest, abandoned = self.plan, self.rows.entry.abandoned
        return ExchangeStatus(
            stage="cancelled" if self._served.ending else "ended",
            event=manifest.event,
            mode=manifest.mode,
            participants=(),
            duties={},
            awaited=(),
            act="",
            signers=(),
            decrypted=(),
            hold=False,
            frozen=True,
            server_held=manifest.policy.is_server_held,
            has_key=True,
            meeting="",
            attempt="",
            stores_shares=False,
            remarks={},
            remarks_closed=True,
            can_end=False,
            alerts=(),
            abandoned=abandoned,
        )

    def messages(self, _status: ExchangeStatus, _deliveries: StoredDeliveries) -> Iterator[Message]:
        """Yield the requests to destroy the shares."""
        if self.is_published:
            yield RESULT
        if not hold_in(self.rows.private):
            for trustee, account in json.loads(self.rows.plain.get(_SHARE_HOLDERS, b"{}")).items():
                yield destruction_request(self.rows, trustee, account)

    @property
    def is_finished(self) -> bool:
        """Whether the results are published, or there are none; and no request waits for a hold to be lifted."""
        return (self.has_all_results or bool(self._served.ending)) and not hold_in(self.rows.private)

    def settle(self, entry: VoteEntry) -> None:
        """Also erase the trustees' accounts, which were kept in clear for their last message."""
        del self.rows.plain[_SHARE_HOLDERS]
        super().settle(entry)

    def advance(self, caller: Caller) -> bool:
        """Publish the results, if the file was closed before that."""
        return self._publish_results(caller)


def sealed_board(stage: Stage) -> OnBoard:
    """Return the stage of a vote that is sealed, and whose file is not closed; otherwise raise."""
    if isinstance(stage, ClosedFile):
        raise file_closed_error(stage.name)
    if not (isinstance(stage, OnBoard) and stage.served()):
        raise not_sealed_error(stage.name)
    return stage


def file_closed_error(name: str) -> StateError:
    """Return the refusal of what needs a vote's private rows."""
    return StateError("The file of the vote {name} is closed.", name=name, check="ARC-6")


class _ClosedExchange:
    """The tokens are erased, so every link gets the same answer."""

    def __init__(self, rows: VoteRows) -> None:
        self._rows = rows

    def uses_own_copy(self) -> bool:
        return self._rows.entry.mode == "REAL"

    def identify(self, _token: str) -> NoReturn:
        if hold_in(self._rows.private):
            raise ExchangeRefusal(KEEP_SHARES, kind="conflict", check="ARC-5")
        raise ExchangeRefusal(
            "The file of this vote is closed, and nothing more is asked of you. Destroy your share and your code.",
            kind="conflict",
            check="ARC-6",
        )

    seat = identify

    def advance(self) -> None:
        pass


class _RecordElection(DatabaseElection):
    is_purged = True
    is_opening_held = is_held_up = False
    restore_state: RestoreState = ""
    names: Mapping[str, str] = {}

    @cached_property
    def _secret(self) -> bytes:
        return secrets.token_bytes(32)  # no form is offered any more, so no token need be valid

    def _abandonment(self) -> str:
        return self._stage.rows.entry.abandoned
