# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-3: batches, the order in which their rows are touched, and what the closing deletes."""

from __future__ import annotations

import json
from contextlib import nullcontext, suppress

import pytest

from evote import AlreadyVoted, Board, InvalidBallot
from evote.board import publishing
from support.board_election import CLOSES, OPENS, BoardElection, make_draft
from support.forgery import refused

HOUR = OPENS + 3600


def filled(number: int, **changes) -> BoardElection:
    voters = [f"voter-{one}" for one in range(number)]
    vote = BoardElection.opened(make_draft(**changes), voters)
    for voter in voters:
        vote.cast(voter)
    return vote


def test_rows_are_read_and_deleted_only_all_together_in_the_order_of_their_names(monkeypatch) -> None:
    vote, calls = filled(12), []

    class Watched(dict):
        def __getitem__(self, name):
            calls.append(("read", name))
            return super().__getitem__(name)

        def __delitem__(self, name):
            calls.append(("delete", name))
            super().__delitem__(name)

    def touched(how: str, prefix: str) -> list[str]:
        return [name for call, name in calls if call == how and name.startswith(prefix)]

    waiting, seen, marks = map(vote.rows, ("waiting/", "seen/", "voted/"))
    monkeypatch.setattr(publishing, "_PASS_BYTES", 5 * len(vote.encrypt("voter-0")))
    vote.use(vote.store | {"private": Watched(vote.store["private"]), "transaction": nullcontext})
    assert vote.finish()["council"]["blue"] == 12
    assert touched("read", "waiting/") == 3 * waiting
    assert (touched("delete", "waiting/"), touched("delete", "seen/")) == (waiting, seen)
    last = json.loads(vote.store["private"]["note"])["mark"]  # every pass looks for it (GAP-1)
    assert [name for name in touched("read", "voted/") if name != last] == [
        one for one in marks if one != last
    ]
    assert calls.index(("delete", waiting[0])) > max(
        at for at, call in enumerate(calls) if call == ("read", waiting[-1])
    )


@pytest.mark.parametrize("sender", ["voter-0", "voter-3"], ids=["has voted", "has not"])
@pytest.mark.parametrize("is_rolled_back", [False, True])
def test_published_ballot_that_is_sent_again_leads_to_no_query_that_depends_on_it(
    sender, is_rolled_back
) -> None:
    vote, asked = BoardElection.opened(make_draft(times=[HOUR]), [f"voter-{one}" for one in range(4)]), []
    ballots = [vote.encrypt("voter-0") for _ in range(3)]
    for number, ballot in enumerate(ballots):
        vote.board.cast(f"voter-{number}", ballot, OPENS)

    class Failing(dict):
        def __delitem__(self, name):
            pass

        def __setitem__(self, name, data):
            raise ConnectionError  # but the database has seen the ballots

    class Watched(dict):
        def __getitem__(self, name):
            asked[-1].append(name)
            return super().__getitem__(name)

    with suppress(ConnectionError):
        public = Failing(vote.store["public"]) if is_rolled_back else vote.store["public"]
        vote.other_board(public=public, transaction=nullcontext).advance(HOUR)
    asked.append([])
    board = vote.other_board(private=Watched(vote.store["private"]), transaction=nullcontext)
    assert board.election
    for ballot in ballots:
        asked.append([])
        with nullcontext() if sender == "voter-0" else refused(InvalidBallot, "BAL-4"):
            board.cast(sender, ballot, HOUR)
    assert asked[1] == asked[2] == asked[3]


def test_ballot_that_is_sent_after_the_closing_leads_to_no_query_for_its_deleted_row() -> None:
    vote, asked = BoardElection.opened(), set()
    vote.cast("voter-a")
    vote.board.cast("voter-b", ballot := vote.encrypt("voter-b"), OPENS)
    seen = vote.rows("seen/")

    class Watched(dict):
        def __getitem__(self, name):
            asked.add(name)
            return super().__getitem__(name)

    vote.use(vote.store | {"private": Watched(vote.store["private"]), "transaction": nullcontext})
    for awaited in ("trustees", "trustees", "ended"):  # after the closing, the decryption and the minutes
        assert vote.ask_once(CLOSES) == awaited
        asked.clear()
        with refused(AlreadyVoted, "BOX-7"):
            vote.board.cast("voter-a", ballot, CLOSES)
        assert asked.isdisjoint(seen)


def test_publication_that_is_interrupted_between_bundles_gives_the_same_log() -> None:
    vote = filled(260)
    twin = Board(vote.secret, **vote.backup())

    def transaction():
        if "ballots/000" in vote.board.record:
            raise ConnectionError
        return nullcontext()

    with pytest.raises(ConnectionError):
        vote.other_board(transaction=transaction).advance(CLOSES)
    assert vote.board.advance(CLOSES) == twin.advance(CLOSES) == "trustees"
    assert dict(vote.board.public) == dict(twin.public)
    assert vote.finish()["council"]["blue"] == 260


def test_published_row_that_is_put_back_is_not_logged_twice() -> None:
    vote = filled(2, times=[HOUR])
    rows = {name: vote.store["private"][name] for name in vote.rows("waiting/")}
    vote.board.advance(HOUR)
    vote.store["private"].update(rows)
    assert vote.finish()["council"]["blue"] == 2


def test_closing_deletes_the_rows_that_detect_copies() -> None:
    vote = BoardElection.opened()
    receipt = vote.board.cast("voter-a", ballot := vote.encrypt("voter-a"), OPENS)
    vote.board.advance(CLOSES)
    assert vote.board.cast("voter-a", ballot, CLOSES) == receipt
    vote.ask_once(CLOSES)
    assert {name.partition("/")[0] for name in vote.store["private"]} == {
        "lock",
        "state",
        "step",
        "note",
        "documents",
        "tree",
        "voted",
    }
    with refused(AlreadyVoted, "BOX-7"):
        vote.board.cast("voter-a", ballot, CLOSES)


def test_public_table_names_no_voter() -> None:
    vote = filled(3)
    vote.finish()
    public = repr(vote.store["public"])
    assert not any(word in public for slot in vote.secret.slots.values() for word in (slot.voter, slot.salt))
