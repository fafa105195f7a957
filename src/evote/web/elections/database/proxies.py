# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxies of a vote in a database. They are a file of its preparation, until its board takes them over.

Spec: BBD-27, PRX-2, PRX-3
"""

from __future__ import annotations

from collections.abc import Callable, Collection

from evote._core.record.operations_audit_log import SERVICE
from evote.board import attendance
from evote.board.api import context_of
from evote.board.gaps import verify_not_held
from evote.board.proxies import (
    Proxies,
    Proxy,
    ProxyChecker,
    after_revocation,
    change_detail,
    holders_in_force,
    parties_to,
    refused_proxy_error,
    verify_can_give,
)
from evote.board.state import State
from evote.board.stored_proxies import change_proxies, current_proxies, proxies_at, store_proxies
from evote.office.box.proxies import read_proxies, save_proxies
from evote.office.readers.doubts import collect_doubts
from evote.office.readers.table_input import Table
from evote.office.setup.proxy_import import add_table, proxy_reader, report_import
from evote.storage.election.operations_journal import Journal
from evote.storage.file_location_type import Location
from evote.storage.sql_board.named_votes import Superseded
from evote.web._board.request_scheduler import board_time
from evote.web.elections.database.closed_file import file_closed_error
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import Preparation, PreparedVote
from evote.web.elections.database.stage import Stage
from evote.web.elections.database.stored_roll import voters_of
from evote.web.elections.proxies import verify_giver, verify_on_roll


def proxies_in(stage: Stage) -> Proxies:
    """Return a vote's proxies; none once its file is closed."""
    if isinstance(stage, OnBoard):
        return current_proxies(context_of(stage.board))
    if isinstance(stage, Preparation):
        return stage.prepare(lambda vote: read_proxies(vote.office.folder / "private"))
    return {}


def add_proxy(stage: Stage, giver: str, holder: str) -> Proxy:
    """Register one proxy, by exact ids."""

    def add(checker: ProxyChecker) -> None:
        verify_on_roll(stage.names, giver=giver, holder=holder)
        if fault := checker.give(giver, holder):
            raise refused_proxy_error(fault)

    return _register(stage, add, (giver, holder))[giver]


def import_proxies(stage: Stage, table: Table, *, keep_others: bool | None) -> Proxies:
    """Register those of a table, as `Office.import_proxies` does, and return all proxies."""
    before, reader = proxies_in(stage), proxy_reader(table)
    with collect_doubts():  # which keeps their names out of the log
        after = _register(stage, lambda checker: add_table(checker, reader, keep_others=keep_others), None)
    report_import(before, after)
    return after


def _register(stage: Stage, add: Callable[[ProxyChecker], object], named: Collection[str] | None) -> Proxies:
    """Give `add` a checker that has the vote's proxies, and store what it has accepted.

    If the electors are `named` beforehand, it knows only them and the parties to those proxies.
    """
    after: Proxies = {}

    def change(stored: Proxies, *, is_opened: bool = False) -> Proxies:
        nonlocal after
        verify_can_give(stage.plan, is_opened=is_opened)
        voters = voters_of(stage, None if named is None else {*named, *parties_to(stored)})
        checker = ProxyChecker(voters, stage.plan.proxy_limit or 0)
        checker.add_stored(stored.values())
        add(checker)
        after = checker.accepted
        return after

    def on_board(state: State, stored: Proxies) -> Proxies:
        stage.rows.current_entry()  # a change of names alone leaves the board's secret
        if not state.is_opened:
            verify_not_held(state)  # it may have opened since the data that is here
        return change(stored, is_opened=state.is_opened)

    if isinstance(stage, OnBoard):
        board = context_of(stage.board)
        change_proxies(board, board_time(board), on_board, is_logged=True)
    else:
        _change_prepared(stage, change)
    return after


def revoke_proxy(stage: Stage, giver: str) -> None:
    """Revoke a proxy for the organiser."""

    def revoke(stored: Proxies) -> Proxies:
        verify_giver(stage.names, holders_in_force(stored), giver)
        return after_revocation(stored, giver, has_note=bool(stage.plan.issuer))

    if isinstance(stage, OnBoard):
        board = context_of(stage.board)
        verify_giver(stage.names, holders_in_force(current_proxies(board)), giver)
        attendance.revoke_proxy(board, giver, board_time(board), by_organiser=True)
    else:
        _change_prepared(stage, revoke)


def _change_prepared(stage: Stage, change: Callable[[Proxies], Proxies]) -> None:
    if not isinstance(stage, Preparation):
        raise file_closed_error(stage.name)

    def rewrite(vote: PreparedVote) -> None:
        folder = vote.office.folder
        before = read_proxies(folder / "private")
        replace_in_folder(folder, before, change(before), logged_at=vote.office.clock())

    stage.prepare(rewrite)


# A change of the vote. Its copy has had the proxies `before`, so it starts again if they have changed since.


def replace_on_board(stage: OnBoard, before: Proxies, after: Proxies) -> None:
    """Give a board the proxies of the changed copy. The caller holds the lock."""
    board = context_of(stage.board)
    state = board.tables.state()
    if proxies_at(board, state) != before:
        raise Superseded
    store_proxies(board, state, after, is_logged=True)


def replace_in_folder(folder: Location, before: Proxies, after: Proxies, *, logged_at: float) -> None:
    """Give them to a preparation."""
    if read_proxies(folder / "private") != before:
        raise Superseded
    if after != before:
        detail = change_detail(after.values())
        Journal(folder / "private").record("proxies-changed", actor=SERVICE, now=logged_at, detail=detail)
        save_proxies(folder / "private", after.values())
