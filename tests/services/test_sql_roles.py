# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11: in PostgreSQL, only the role that owns evote's table reaches its rows, and another is told why it does not."""

from __future__ import annotations

import os

import psycopg
import pytest
import sqlalchemy as sa

from evote import CouldNotCheck, ParameterError, SqlBoard
from evote.board.api import context_of
from evote.storage.sql_board.database import Database
from evote.web import Elections
from services.test_sql_board import address_on, opened
from support.ports import reserved_port

pytestmark = pytest.mark.smoke


def as_role(address: str, role: str) -> str:
    return sa.make_url(address).set(username=role, password="own").render_as_string(hide_password=False)


def test_role_with_a_default_grant_can_neither_read_nor_delete_a_board(postgres) -> None:
    """Supabase grants every new table to the role of anonymous visitors."""
    address = address_on(postgres, "postgresql")
    postgres.sql("CREATE ROLE anon LOGIN PASSWORD 'own'")
    postgres.sql('CREATE ROLE "5% :odd"')
    grant = 'ALTER DEFAULT PRIVILEGES FOR ROLE evote_box IN SCHEMA public GRANT ALL ON TABLES TO anon, PUBLIC, "5% :odd"'
    postgres.sql(grant, database=sa.make_url(address).database)
    vote = opened(address)
    vote.cast("voter-a")
    visitor = as_role(address, "anon")
    with psycopg.connect(visitor, autocommit=True) as connection:
        with pytest.raises(psycopg.errors.InsufficientPrivilege):
            connection.execute("TRUNCATE evote_board")
        postgres.sql("GRANT SELECT, DELETE ON evote_board TO anon", database=sa.make_url(address).database)
        assert connection.execute("SELECT * FROM evote_board").fetchall() == []
        assert connection.execute("DELETE FROM evote_board").rowcount == 0
    assert vote.board.has_voted("voter-a", "council")

    # To a site under that role, the votes must not seem to be gone.
    with pytest.raises(ParameterError, match="row security"):
        SqlBoard(context_of(vote.board).secret, visitor)
    votes = Elections(visitor, key=os.environ["EVOTE_KEY"], url="http://localhost/votes", sign_in="/login")
    assert "row security" in " ".join(votes.check())
    for table in ("evote_board", "evote_keys"):
        postgres.sql(
            f"CREATE POLICY site ON {table} TO anon USING (true)", database=sa.make_url(address).database
        )
    assert SqlBoard(context_of(vote.board).secret, visitor).has_voted("voter-a", "council")


def test_new_role_in_the_owners_role_goes_on_with_a_board(postgres) -> None:
    address = address_on(postgres, "postgresql")
    vote = opened(address)
    vote.cast("voter-a")
    postgres.sql("CREATE ROLE successor LOGIN PASSWORD 'own' IN ROLE evote_box")
    board = SqlBoard(context_of(vote.board).secret, as_role(address, "successor"))
    assert board.has_voted("voter-a", "council")


def test_refusal_by_the_primary_is_not_hidden_by_a_host_that_is_down(postgres) -> None:
    url = sa.make_url(address_on(postgres, "postgresql"))
    hosts = [f"127.0.0.1:{port}" for port in (reserved_port(), url.port)]
    wrong = url._replace(host=None, port=None).set(password="wrong", query={"host": hosts})
    with pytest.raises(CouldNotCheck, match="password authentication failed"):
        Database(wrong.render_as_string(hide_password=False), create=False).now()
