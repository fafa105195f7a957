# SPDX-License-Identifier: GPL-3.0-or-later
"""Checking a board's rows against its secret: while it runs, and before its tables are copied into a database.

Spec: BOX-13, BBD-33, BAK-39, BBD-11, BBD-1
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from contextlib import suppress
from hashlib import sha256
from typing import Final, NamedTuple

from evote._core.manifest.roll_commitment import total_weight
from evote._core.protocol.record_building.acts import MAX_CLOCK_SKEW
from evote._core.protocol.record_building.log import last_slot
from evote._core.record.ballot import Ballot
from evote._core.record.log_tiles import CHECKPOINT, Tile, TileEdge, split_hashes, tile_path, tile_widths
from evote._core.record.operations_audit_log import SERVICE
from evote.board.alerts import (
    CLOCK_WENT_BACK,
    LOSS_KINDS,
    SOFTWARE_CHANGED,
    Alert,
    AlertKind,
    counts_alert,
    dropped_alert,
    overdue_alert,
)
from evote.board.attendance import read_marks
from evote.board.casting import WAITING, mark_name
from evote.board.context import Context
from evote.board.copies import WITH_COPIES, count_findable, count_published
from evote.board.failures import DAMAGE_RULES, read_failure
from evote.board.gaps import ballots_cast, note_pass
from evote.board.log import head_of
from evote.board.mark_signatures import verified_signatures
from evote.board.operations import event_rows, unlogged_events
from evote.board.publishing import ballots_in_box, waiting_rows
from evote.board.reference_key import reference_signer
from evote.board.sealed_software import is_other_software
from evote.board.sealing import verify_can_propose
from evote.board.state import State
from evote.board.stored_proxies import proxies_at
from evote.board.tables import LOCK, RECORD, STATE, VOTED, Tables, damaged_row, different_ages
from evote.board.transactions import InMemory
from evote.errors import (
    REFUSALS,
    CouldNotCheck,
    EvoteError,
    ParameterError,
    StateError,
    VerificationError,
    verify_type,
)
from evote.keys.sealed_election import SealedElection, roll_of, slot_key_of

_KINDS: Final = {
    "BOX-4": AlertKind.BALLOT_ALTERED,
    "BBD-21": AlertKind.SERVICE_KEY_MISSING,
    "BBD-25": AlertKind.SERVICE_KEY_MISSING,
}
_COUNT_ATTEMPTS: Final = 3
_PROBE: Final = "probe/"  # release 0.6.0 tested a caller's transaction with such rows


def checked_rows(
    secret: SealedElection, identity: bytes, public: Mapping[str, bytes], private: Mapping[str, bytes]
) -> tuple[dict[str, bytes], dict[str, bytes]]:
    """Return the public and the private rows, without the lock; refuse them unless a board could go on with them."""
    public_rows = _read("public", public)
    private_rows = _read("private", private)
    tables = Tables(dict(public_rows), dict(private_rows), InMemory(), identity)
    if STATE not in tables.private:  # a wrong name of a table must not start the vote again
        raise ParameterError(
            "The private table holds no board. Give the tables that the election has used.",
            argument="private",
            check="BBD-1",
        )
    try:
        verify_whole(Context(secret, slot_key_of(secret), tables))
    finally:  # rows that were read during a write look damaged too
        if (public_rows, private_rows) != (_read("public", public), _read("private", private)):
            raise StateError(
                "These tables have changed while they were read. Stop every worker and job, and copy them again.",
                check="BRD-17",
            )
    return public_rows, private_rows


def _read(argument: str, table: Mapping[str, bytes]) -> dict[str, bytes]:
    verify_type(argument, table, Mapping)
    return {name: bytes(data) for name, data in table.items() if name != LOCK and not name.startswith(_PROBE)}


def verify_whole(board: Context) -> None:
    """Raise unless a board could go on with its rows. Nobody may be casting meanwhile."""
    # The two tables have the same checkpoint, which taking the lock checks (BRD-18).
    with board.tables.locked() as state:
        pass

    # A new board's secret has its attachments (BBD-1).
    if state.stage == "new":
        verify_can_propose(board.secret)

    _verify_documents(board, state)

    # A cancellation deletes the waiting ballots, and leaves the marks (BBD-16).
    if state.stage == "cancelled":
        return

    # There are as many ballots as marks.
    marks = len(board.tables.private.names(VOTED))
    if sum(1 for _ in ballots_in_box(board, state, dict(waiting_rows(board)))) != marks:
        raise different_ages()

    # Until the closing, a copy of each would be found (BAL-4).
    if state.stage in WITH_COPIES and count_findable(board) != marks:
        raise different_ages()


def _verify_documents(board: Context, state: State) -> None:
    # Each file of the record is as the board wrote it (ANS-4).
    for name, digest in board.tables.digests(state).items():
        if sha256(board.tables.file(name)).digest() != digest:
            raise damaged_row(RECORD + name)

    # So are the seal and the acts that await signatures: reading one compares it with the state.
    if state.election:
        board.election_at(state)
    if state.pending:
        board.pending(state)
    board.pending_amendment(state)
    board.pending_paper(state)
    proxies_at(board, state)


def check_integrity(board: Context, now: int) -> list[Alert]:
    """Check a board between its seal and its closing, while casts go on. Record that, and return the alerts.

    Raises:
        CouldNotCheck: The database has failed, or the board keeps changing. That says nothing about the vote.
    """
    note_pass(board, now)  # so that a leap of the clock is a gap before it can date an event

    def check(state: State) -> list[Alert]:
        alerts = [alert for part in (_check_box, _check_record) for alert in _findings(part, board, state)]
        if alerts and board.tables.state() != state:
            raise CouldNotCheck("Another process keeps changing this board; try again.", check="BRD-17")
        return [*dict.fromkeys(alerts), *_check_machine(board, state, now)]

    alerts = board.tables.reading(check)
    try:
        _record_check(board, now, alerts)
    except EvoteError as error:
        if not (alerts or isinstance(error, StateError)):  # a full database alone says nothing about the vote
            raise
        alerts.append(Alert(AlertKind.CHECK_NOT_NOTED, "events", error.phrase))
    return alerts


def _record_check(board: Context, now: int, alerts: list[Alert]) -> None:
    with board.tables.locked() as state:
        if state.is_held or state.is_over:  # during a gap the clock may be wrong (GAP-2)
            return
        rows = event_rows(board, "integrity-checked", now, actor=SERVICE)
        for kind in dict.fromkeys(alert.kind for alert in alerts):
            rows = event_rows(board, "alert", now, actor=SERVICE, detail=kind.value, beside=rows)
        board.tables.take_step(state, rows)


def may_be_damaged(board: Context) -> bool:
    """Tell whether an open box seems to lack a ballot, or the last pass has failed on one. No ballot is read."""
    if (failure := read_failure(board.tables.private)) and failure[0] in DAMAGE_RULES:
        return True
    try:
        # In this order, a cast or a publication in between can only hide a loss until the next time.
        return ballots_cast(board) > sum(1 for _ in waiting_rows(board)) + count_published(board)
    except REFUSALS:
        return True


def update_cast_stop(board: Context) -> bool:
    """Read the box, stop or allow the casts, and tell whether ballots are lost or altered.

    A check's finding alone must not stop them, since a false one would cost voters their time to vote.
    """

    def update(state: State) -> bool:
        kinds = {alert.kind for alert in _findings(_check_box, board, state)}
        if AlertKind.SERVICE_KEY_MISSING in kinds:  # nothing could be read, and no cast succeeds anyway
            return False
        is_damaged = not kinds.isdisjoint(LOSS_KINDS)
        if is_damaged != bool(state.casts_stopped):
            board.tables.commit(state, casts_stopped=is_damaged or None)
        return is_damaged

    return board.tables.retrying(update)


def _findings(
    part: Callable[[Context, State], Iterable[Alert] | None], board: Context, state: State
) -> Iterator[Alert]:
    """Yield the alerts of one part, and the refusal that has stopped it."""
    try:
        yield from part(board, state) or ()
    except REFUSALS as error:
        kind = _KINDS.get(error.check, AlertKind.RECORD_WRONG)
        if error.subject.startswith(WAITING):
            kind = AlertKind.BALLOT_LOST
        elif error.subject.startswith(f"{RECORD}ballots/"):
            kind = AlertKind.BALLOT_ALTERED
        yield Alert(kind, "box" if kind in LOSS_KINDS else error.subject, error.phrase)


class _Box(NamedTuple):
    """The names of the marks and of the waiting ballots, and the number of casts, all as of one moment."""

    cast: int
    marks: set[str]
    waiting: dict[str, int]

    @classmethod
    def read(cls, board: Context) -> _Box:
        """Casts wait only if some have come during each attempt."""

        def attempt() -> _Box:
            return cls(ballots_cast(board), set(board.tables.private.names(VOTED)), dict(waiting_rows(board)))

        for _ in range(_COUNT_ATTEMPTS):
            if (box := attempt()).cast == ballots_cast(board):
                return box
        with board.tables.locked():
            return attempt()


def _check_box(board: Context, state: State) -> Iterator[Alert]:
    """Read every ballot, and compare each unit's with its marks."""
    if state.stage not in WITH_COPIES and state.is_opened:  # it has just been closed or cancelled
        return
    box = _Box.read(board)
    ballots: defaultdict[str, Counter[int]] = defaultdict(Counter)
    for ballot in map(Ballot.from_bytes, ballots_in_box(board, state, box.waiting)):
        ballots[ballot.unit][ballot.weight] += 1
    if (total := sum(weights.total() for weights in ballots.values())) < box.cast:
        yield dropped_alert(box.cast, total)

    marks: defaultdict[str, Counter[int]] = defaultdict(Counter)
    for (voter, contest), place in roll_of(board.secret).places.items() if box.marks else ():
        if mark_name(board, voter, contest) in box.marks:
            marks[place.unit][place.weight] += 1
    for unit in sorted({*marks, *ballots}):
        if (marked := marks[unit]) != (cast := ballots[unit]):
            yield counts_alert(unit, marked.total(), total_weight(marked), cast.total(), total_weight(cast))


def _check_record(board: Context, state: State) -> None:
    """Raise unless the record is as the board wrote it. No proof is verified again, since no ballot has changed."""
    tables = board.tables
    _verify_documents(board, state)
    unlogged_events(board, state)
    reference_signer(board, board.election_at(state))
    if board.secret.election.manifest.issuer:
        verified_signatures(board, read_marks(board))

    # The tiles above the leaves, which `published_ballots` does not read.
    edge, tiles = TileEdge(), list[Tile]()
    for number, width in tile_widths(head_of(board, state).size):
        for leaf in split_hashes(tables.file(tile_path(0, number, width))):
            tiles += (tile for tile in edge.add(leaf) if tile.level)
    for tile in (*tiles, *edge.partial_tiles()):
        if tables.file(tile.path) != tile.data:
            raise damaged_row(RECORD + tile.path)

    # No file has been added (REC-3).
    known = {CHECKPOINT, *tables.digests(state)}
    for name in tables.record.names(""):
        if name not in known and not name.startswith(("tile/", "ballots/")):
            raise VerificationError(
                "No single entry of the log names this file.", check="REC-3", subject=name
            )


def _check_machine(board: Context, state: State, now: int) -> Iterator[Alert]:
    """Yield alerts for other software, a clock that went back, and a publication that is overdue."""
    if is_other_software(board, state, afresh=True):
        yield SOFTWARE_CHANGED
    if state.stage != "vote":
        return
    with suppress(*REFUSALS):  # a damaged seal is reported above
        election = board.election_at(state)
        # After an early closing, the last freeze takes later batches too.
        if min(state.frozen, election.timetable.grace_ends) > board.running.time(now) + MAX_CLOCK_SKEW:
            yield CLOCK_WENT_BACK
        slot = last_slot(election, now - election.manifest.publication.delay)
        if slot > state.published and not state.is_held:
            yield overdue_alert(slot)
