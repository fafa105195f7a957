# SPDX-License-Identifier: GPL-3.0-or-later
"""A55 on a `Board`: what its database, with every query, shows of whose each published ballot is."""

from __future__ import annotations

from hashlib import sha256

import pytest
import sqlalchemy as sa

from adversarial.linking_attack import chance, found_in, needles
from evote import SqlBoard
from evote._core.protocol.ballot_verification import square_digest
from evote._core.record.ballot import Ballot
from evote.board.batch_keys import batch_keys
from evote.board.log import published_ballots
from evote.keys.sealed_election import slot_key_of
from evote.storage.sql_board.database import Database as BoardDatabase
from support.board_election import CLOSES, OPENS, BoardElection
from support.sql_boards import address_on

VOTERS = [f"voter-{number}" for number in range(30)]


class Database:
    """The database of an `SqlBoard`, with the values of every statement that it gets."""

    def __init__(self, url: str) -> None:
        self.url, self.values = url, []

    def note(self, _connection, _cursor, _statement, values, *_) -> None:
        for value in values.values() if isinstance(values, dict) else values:
            if isinstance(value, tuple | dict):  # one of several rows
                self.note(None, None, None, value)
            elif isinstance(value, list):  # the names that one statement deletes
                self.values += value
            elif not isinstance(value, int):
                plain = getattr(value, "obj", value)  # psycopg wraps bytes
                self.values.append(plain if isinstance(plain, str) else bytes(plain))

    def in_order_of_writing(self, prefix: str) -> list[tuple[str, bytes]]:
        order = "rowid" if self.url.startswith("sqlite") else "xmin::text::bigint"
        query = sa.text(f"SELECT name, data FROM evote_board WHERE part = 'private' ORDER BY {order}")
        rows = BoardDatabase(self.url, create=False).read(query, {})
        return [(name, bytes(data)) for name, data in rows if name.startswith(prefix)]


@pytest.fixture(params=["SQLite", pytest.param("PostgreSQL", marks=pytest.mark.e2e)])
def database(request, tmp_path):
    if request.param == "SQLite":
        database = Database(f"sqlite:///{tmp_path}/votes.db")
    else:
        database = Database(address_on(request.getfixturevalue("postgres"), "postgresql"))
    sa.event.listen(sa.Engine, "before_cursor_execute", database.note)
    yield database
    sa.event.remove(sa.Engine, "before_cursor_execute", database.note)


def test_only_the_secret_with_a_copy_from_during_the_vote_links_voters_to_ballots(database) -> None:
    vote = BoardElection(voters=VOTERS)
    vote.board = SqlBoard.create(vote.secret, database.url)
    vote.ask_trustees(OPENS)
    ballots = {
        voter: vote.encrypt(voter, "blue" if number % 3 else "green") for number, voter in enumerate(VOTERS)
    }
    for voter, ballot in ballots.items():
        vote.board.cast(voter, ballot, OPENS)

    # The attacker knows from the site's sign-ins who voted when, and so whose each sealed row is.
    waiting, seen = database.in_order_of_writing("waiting/"), database.in_order_of_writing("seen/")
    owner = {name: voter for rows in (waiting, seen) for (name, _), voter in zip(rows, VOTERS, strict=True)}
    assert len({len(data) for _, data in waiting}) == 1
    so_far = b"".join(value if isinstance(value, bytes) else value.encode() for value in database.values)
    election = vote.board.election
    for ballot in ballots.values():
        square = square_digest(election, Ballot.from_bytes(ballot).numbers(election.key)[0])
        assert found_in(so_far, needles(ballot, square)) == []
    assert not any(voter.encode() in so_far for voter in VOTERS)

    (batch_key,) = batch_keys(vote.board._context).values()
    database.values.clear()
    vote.finish(CLOSES)
    touched = [owner[value] for value in database.values if value in owner]
    assert set(touched) == set(VOTERS)
    touched = [voter for at, voter in enumerate(touched) if touched[at - 1 : at] != [voter]]
    guesses = [VOTERS, *(touched[start:] for start in range(0, len(touched), len(VOTERS)))]
    log = list(published_ballots(vote.board._context, vote.board._context.tables.state()))
    for order in guesses:
        assert sum(ballots[voter] == ballot for voter, ballot in zip(order, log, strict=False)) <= chance(1)

    # The secret names no row. The control: the batch's key, which is gone now, named each ballot's.
    lasting = {slot_key_of(vote.secret).name(sha256(ballot).digest()).hex() for ballot in log}
    assert lasting.isdisjoint(name.rpartition("/")[2] for name, _ in waiting)
    assert not vote.board._context.tables.keys
    names = {batch_key.name(sha256(ballot).digest()).hex(): ballot for ballot in log}
    assert {owner[name]: names[name.rpartition("/")[2]] for name, _ in waiting} == ballots
    left = repr(database.in_order_of_writing(""))
    assert not any(name in left for name in (*names, *owner))
