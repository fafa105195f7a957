# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11: in PostgreSQL, only the role that owns evote's table reaches its rows."""

from __future__ import annotations

import os

import psycopg
import pytest
import sqlalchemy as sa

from evote import ParameterError, SqlBoard
from evote.board.api import context_of
from evote.web import Elections
from services.test_sql_board import address_on, opened

pytestmark = pytest.mark.smoke


def as_role(address: str, role: str) -> str:
    return sa.make_url(address).set(username=role, password="own").render_as_string(hide_password=False)


def test_role_with_a_default_grant_can_neither_read_nor_delete_a_board(postgres) -> None:
    """Supabase grants every new table to the role of anonymous visitors."""
    address = address_on(postgres, "postgresql")
    postgres.sql("CREATE ROLE anon LOGIN PASSWORD 'own'")
    grant = "ALTER DEFAULT PRIVILEGES FOR ROLE evote_box IN SCHEMA public GRANT ALL ON TABLES TO anon"
    postgres.sql(grant, database=sa.make_url(address).database)
    vote = opened(address)
    vote.cast("voter-a")
    visitor = as_role(address, "anon")
    with psycopg.connect(visitor, autocommit=True) as connection:
        assert connection.execute("SELECT * FROM evote_board").fetchall() == []
        assert connection.execute("DELETE FROM evote_board").rowcount == 0
    assert vote.board.has_voted("voter-a", "council")

    # To a site under that role, the votes must not seem to be gone.
    with pytest.raises(ParameterError, match="row security"):
        SqlBoard(context_of(vote.board).secret, visitor)
    votes = Elections(visitor, key=os.environ["EVOTE_KEY"], url="http://localhost/votes", sign_in="/login")
    assert "row security" in " ".join(votes.check())
    postgres.sql(
        "CREATE POLICY site ON evote_board TO anon USING (true)", database=sa.make_url(address).database
    )
    assert SqlBoard(context_of(vote.board).secret, visitor).has_voted("voter-a", "council")


def test_new_role_in_the_owners_role_goes_on_with_a_board(postgres) -> None:
    address = address_on(postgres, "postgresql")
    vote = opened(address)
    vote.cast("voter-a")
    postgres.sql("CREATE ROLE successor LOGIN PASSWORD 'own' IN ROLE evote_box")
    board = SqlBoard(context_of(vote.board).secret, as_role(address, "successor"))
    assert board.has_voted("voter-a", "council")
