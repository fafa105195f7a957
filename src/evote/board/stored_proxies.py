# SPDX-License-Identifier: GPL-3.0-or-later
"""The proxies of a board: one encrypted row, whose digest is in the state.

So a cast learns from the state, which it reads anyway, whether its process's copy is current. A row for each giver
would show the database which marks were made by proxy.

Spec: BBD-27
"""

from __future__ import annotations

from collections.abc import Callable
from hashlib import sha256
from typing import Final

from evote._core.crypto.key_wrapping import WrappingKey
from evote.board.context import Context
from evote.board.gaps import look, note_row, remember
from evote.board.operations import step_event_rows
from evote.board.proxies import Proxies, ProxyList, change_detail
from evote.board.state import State
from evote.board.tables import NO_ROWS, damaged_row

_ROW: Final = "proxies"
_PURPOSE: Final = b"evote/proxies"


def proxies_at(board: Context, state: State) -> Proxies:
    """Return the proxies of a state. Without the lock, call it within `reading` or `retrying`."""
    if state.proxies is None:
        return {}
    digest, proxies = board.proxies_copy
    if digest != state.proxies:
        stored = board.tables.private.get(_ROW, b"")
        data = WrappingKey(board.slot_key.key).decrypt(stored, _PURPOSE)
        if data is None or sha256(stored).digest() != state.proxies:
            raise damaged_row(_ROW)
        proxies = ProxyList.from_bytes(data).by_giver()
        board.proxies_copy = (state.proxies, proxies)
    return proxies


def current_proxies(board: Context) -> Proxies:
    """Return the present ones. A vote that allows none reads nothing."""
    if not board.secret.election.manifest.proxy_limit:
        return {}
    return board.tables.reading(lambda state: proxies_at(board, state))


def store_proxies(board: Context, state: State, proxies: Proxies, *, is_logged: bool = False) -> State:
    """Take the step that replaces them, unless they are the same. The caller holds the lock."""
    if proxies == proxies_at(board, state):
        return state
    data = ProxyList.make(proxies=tuple(proxies.values())).to_bytes()
    stored = WrappingKey(board.slot_key.key).encrypt(data, _PURPOSE)
    digest = sha256(stored).digest()
    board.proxies_copy = (digest, proxies)
    event = (
        step_event_rows(board, "proxies-changed", change_detail(proxies.values())) if is_logged else NO_ROWS
    )
    return board.tables.take_step(state, {_ROW: stored, **event}, proxies=digest)


def change_proxies(
    board: Context, now: int, change: Callable[[State, Proxies], Proxies], *, is_logged: bool
) -> None:
    """Change them between two casts. The process remembers that step, so a restore that undoes it is a loss (GAP-1)."""
    current_proxies(board)  # a long list is parsed without the lock
    with board.tables.locked() as state:
        looked = look(board, state, now)
        board.tables.write(private=note_row(looked.note))
        after = change(looked.state, proxies_at(board, state))
        changed = store_proxies(board, looked.state, after, is_logged=is_logged)
    remember(board, looked._replace(state=changed))
