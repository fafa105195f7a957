# SPDX-License-Identifier: GPL-3.0-or-later
"""The first rows of a board that takes over an election which was prepared in a folder.

Spec: BBD-16, BBD-17
"""

from __future__ import annotations

from collections.abc import Sequence

from evote._core.crypto.key_wrapping import WrappingKey
from evote._core.protocol.gaps import Note
from evote._core.record import paths
from evote._core.record.key_share import KeyShareFile
from evote.board.api import identity_of, verify_secret
from evote.board.context import Context
from evote.board.erasable_keys import encrypted_rows
from evote.board.gaps import note_row
from evote.board.links import token_row
from evote.board.notes import notes_row
from evote.board.sealing import propose_seal
from evote.board.server_key import is_server_held, server_share_rows
from evote.board.stored_proxies import store_proxies
from evote.board.stored_shares import share_row
from evote.board.tables import LOCK, Rows, Tables
from evote.board.transactions import InMemory
from evote.keys.sealed_election import SealedElection, slot_key_of
from evote.office.box.proxies import read_proxies
from evote.office.remote.exchange import Exchange
from evote.office.remote.host_key import HostKey
from evote.office.remote.remarks import organiser_lines
from evote.office.remote.server_key import open_server_share
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.stored_shares import share_path
from evote.storage.election.operations_journal import Journal
from evote.storage.election.time_note import read_note
from evote.storage.files import is_file, read_bounded


def first_rows(
    exchange: Exchange, secret: SealedElection, host_key: HostKey, site_keys: Sequence[WrappingKey] = ()
) -> tuple[dict[str, bytes], dict[str, bytes]]:
    """Return the public and the private rows of a new board, with its seal proposed. The folder is only read.

    Every link goes on working as in the folder: the station posts for any trustee, and an observer reads the state.

    Raises:
        CouldNotCheck: The server holds the key, and `host_key` does not open its share (RMT-28).
    """
    verify_secret(secret)
    public: dict[str, bytes] = {}
    private: dict[str, bytes] = {}
    tables = Tables(public, private, InMemory(), identity_of(secret))
    board = Context(secret, slot_key_of(secret), tables)
    board.wrapping_keys = site_keys or board.wrapping_keys
    snapshot = Snapshot(exchange.office.folder, exchange.office.clock())
    rows = {**_tokens(snapshot), **_stored_shares(board, snapshot), **_choices(board, snapshot)}
    rows.update(
        (paths.event_path(one.number), data) for one, data in Journal(snapshot.folder.private).chain()
    )
    note = read_note(snapshot.directory)  # a database may have been put back to the preparation
    rows.update(note_row(Note.make(time=note.time if note else int(snapshot.now))))
    if is_server_held(board):
        share = open_server_share(snapshot.directory, secret.election.keys, host_key)
        rows.update(server_share_rows(board, share))
    state = store_proxies(board, tables.state(), read_proxies(snapshot.directory / "private"))
    propose_seal(board, tables.take_step(state, gaps=note.gaps if note else ()))
    tables.write(private={**rows, LOCK: None})
    return public, private


def _tokens(snapshot: Snapshot) -> Rows:
    """A token is void if the draft has given its id to somebody else."""
    valid = {person.id for person in snapshot.participants.values() if person.has_token}
    return {
        token_row(one.participant): one.digest for one in snapshot.state.tokens if one.participant in valid
    }


def _stored_shares(board: Context, snapshot: Snapshot) -> Rows:
    keys = board.secret.election.keys
    rows: dict[str, bytes | None] = {}
    for trustee in keys.trustees:
        if is_file(path := share_path(snapshot.directory, trustee.id, keys.digest().hex())):
            rows |= encrypted_rows(board, share_row(trustee.id), read_bounded(path, KeyShareFile.max_bytes))
    return rows


def _choices(board: Context, snapshot: Snapshot) -> Rows:
    state = snapshot.state
    has_chosen = state.has_met or state.attempt or state.own_copy
    return notes_row(
        board,
        submitted_at=state.submitted_at or int(snapshot.now),
        observers=state.observers,
        stores_shares=state.stores_shares,
        own_copy=bool(state.own_copy) if has_chosen else None,
        hold=state.hold,
        remarks="\n".join(organiser_lines(snapshot)),
    )
