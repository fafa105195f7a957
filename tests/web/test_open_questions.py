# SPDX-License-Identifier: GPL-3.0-or-later
"""BOX-24: neither form of `Elections` makes or changes a vote on an import that has a question."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote import ParameterError
from evote.storage.tables.reading import TableReader
from evote.web import Elections
from support.embedded import URL
from support.embedded_database import SERVER_HELD, DatabaseHost
from support.hosted import START, hosted_draft

TABLE = b"voter_id,name,Stimmen\n1,Ada Roy,9\n2,Bo Duc,9\n3,Cy Lys,1\n4,Di Fay,1\n"
ROWS = [{"voter_id": voter, "vote_weight": votes} for voter, votes in enumerate((9, 9, 1, 1), 1)]
NAMES = {"1": "Ada Roy", "2": "Bo Duc", "3": "Cy Lys", "4": "Di Fay"}


@pytest.fixture(params=["folder", "database"])
def votes(request: pytest.FixtureRequest, tmp_path: Path) -> Elections:
    if request.param == "database":
        return DatabaseHost(f"sqlite:///{tmp_path}/votes.db").votes
    return Elections(tmp_path / "votes", url=URL, sign_in="/login", clock=lambda: START)


def test_voters_with_an_unread_key_of_numbers_are_refused(votes: Elections) -> None:
    with pytest.raises(ParameterError, match=r"vote_weight.*documented name") as caught:
        votes.create("agm", hosted_draft(SERVER_HELD), voters=ROWS)
    assert (caught.value.check, caught.value.argument, list(votes)) == ("BOX-24", "voters", [])


def test_table_that_prepare_imports_needs_its_answer(votes: Elections) -> None:
    def create(table: bytes | TableReader) -> None:
        draft = hosted_draft(SERVER_HELD)
        votes.create("agm", draft, voters=NAMES, prepare=lambda vote: vote.office.import_roll(table))

    with pytest.raises(ParameterError) as caught:
        create(TABLE)
    assert (caught.value.check, list(votes)) == ("BOX-24", [])
    create(TableReader(TABLE, ignore_other_columns=True))
    assert list(votes) == ["agm"]
