# SPDX-License-Identifier: GPL-3.0-or-later
"""A vote in a database that is restored, erased or replaced under a process (BBD-17, BBD-20 to BBD-23, GAP-1)."""

# ruff: noqa: F811 - an imported fixture is named as an argument
from __future__ import annotations

import gc
import weakref
from pathlib import Path
from unittest.mock import patch

import pytest

from evote.board.api import context_of
from evote.errors import CouldNotCheck, EvoteError, VerificationError
from evote.keys.dealer import deal_keys
from evote.manifest import Timetable
from evote.office.remote.refusal import ExchangeRefusal
from evote.storage.sql_board.leases import Leases
from evote.storage.sql_board.named_votes import VoteRows
from evote.storage.sql_board.row_folder import RowFolders
from evote.testing.simulated_trustees import SimulatedTrustees
from evote.web._board.results import render_results
from evote.web.elections.database import closed_file
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.preparation import NewBoard
from evote.web.elections.database.trustees import VoteExchange
from support.embedded import MEMBERS
from support.embedded_database import NEW_KEY, OLD_KEY, SERVER_HELD, DatabaseHost, dump, load
from support.gaps import as_if_real  # noqa: F401 - a fixture
from support.hosted import GRACE_ENDS, OPENS, hosted_draft
from support.sql_boards import address_on

AWAY = CouldNotCheck("The database has failed: no answer.", check="BBD-11")


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.e2e)])
def host(request, tmp_path: Path) -> DatabaseHost:
    if request.param == "sqlite":
        return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")
    return DatabaseHost(address_on(request.getfixturevalue("postgres"), "postgresql"))


def alerts(host: DatabaseHost) -> list[str]:
    return [alert.kind for alert in host.votes["agm"].status().alerts]


def before(owner: object, name: str, action):
    """Have another process come in between, before the first call of a function."""
    original, pending = getattr(owner, name), [action]

    def call(*arguments, **options):
        if pending:
            pending.pop()()
        return original(*arguments, **options)

    return patch.object(owner, name, call)


# A restore


def test_worker_follows_a_second_handover_that_it_has_not_seen(host) -> None:
    host.create()
    prepared = dump(host.address)
    host.at(OPENS)
    load(host.address, prepared)
    (other := host.another()).votes.tick()
    assert host.votes["agm"].election_id == other.votes["agm"].election_id
    host.cast("1", "together")


def test_ballot_that_is_lost_with_its_board_is_a_gap(host, as_if_real) -> None:
    host.clock.now = OPENS - 60
    host.create()
    prepared = dump(host.address)
    host.at(OPENS)
    host.cast("1", "together")
    load(host.address, prepared)
    host.votes.tick()
    assert (alerts(host), host.kinds("voters")) == (["gap"], ["loss"] * len(MEMBERS))


def test_scheduler_that_has_counted_does_not_count_a_quickly_restored_box(host, as_if_real) -> None:
    closes = OPENS + 600
    host.open(
        draft=hosted_draft(
            SERVER_HELD, timetable=Timetable.make(opens=OPENS, closes=closes, grace_ends=closes)
        )
    )
    host.another().cast("1", "together")
    host.at(closes - 60)
    backup = dump(host.address)
    host.another().cast("2", "together")
    host.at(closes + 121)
    assert host.votes.results("agm")["council"].questions[0].outcome.votes == (2, 0)

    load(host.address, backup)
    host.clock.now = closes + 300
    host.votes.tick()
    assert (host.votes["agm"].status().stage, alerts(host)) == ("voting", ["cancel-only"])
    with pytest.raises(EvoteError, match="only be cancelled"):
        host.another().votes["agm"].continue_vote(reason="A restore.", restored=True)
    host.votes["agm"].cancel_vote(reason="A restore.")
    assert (host.votes["agm"].status().stage, alerts(host)) == ("cancelled", [])


def test_results_are_not_stored_in_a_database_that_was_put_back_meanwhile(host) -> None:
    host.open()
    backup = dump(host.address)

    def render(public):
        files = render_results(public)
        load(host.address, backup)
        return files

    with patch("evote.web.elections.database.sealed.render_results", render):
        host.count()
    assert "results" not in {row["part"] for row in dump(host.address)}


# Erasing and replacing


def test_file_that_two_close_at_once_is_closed_for_both(host) -> None:
    vote = host.open()
    host.count()
    with before(closed_file, "closure_delays", lambda: host.another().votes["agm"].close_file(by="Bo")):
        assert vote.close_file(by="Ada") == []


def test_step_on_a_replaced_vote_is_no_failure_of_the_new_one(host) -> None:
    host.open()
    other = host.another()
    with before(
        context_of(host.stage().board).tables, "retrying", lambda: (other.votes.delete("agm"), other.create())
    ):
        host.votes.tick()
    assert host.kinds("organiser") == []


def test_request_of_a_deleted_vote_does_not_reach_the_next_of_its_name(host) -> None:
    token = host.create(draft=hosted_draft()).issue_token("alice")
    exchange = VoteExchange(host.votes._votes, "agm")
    seat = exchange.seat(exchange.identify(token))
    assert seat.invitation()
    host.votes.delete("agm")
    host.create(draft=hosted_draft())
    with pytest.raises(ExchangeRefusal) as refusal:
        seat.invitation()
    assert refusal.value.kind == "unknown"


def test_key_of_a_deleted_vote_gets_no_second_board_under_its_name(host, tmp_path) -> None:
    draft, trustees = hosted_draft(), SimulatedTrustees(tmp_path / "trustees")
    with patch("evote.testing.simulated_trustees.deal_keys", return_value=deal_keys(draft)):
        host.create(draft=draft)
        host.play(trustees)
        host.votes.delete("agm")
        vote = host.create(draft=draft)
        host.play(trustees)
    assert not isinstance(host.stage(), OnBoard)
    assert "RMT-22" in vote.status().alerts[0].detail()
    vote.open_key_meeting()
    host.play(trustees)
    assert (vote.status().stage, vote.status().alerts) == ("scheduled", ())


def test_idle_scheduler_drops_the_secret_of_a_vote_that_another_has_erased(host) -> None:
    host.open()
    host.cast("1", "together")
    host.count()
    held = [weakref.ref(one) for one in (host.stage().rows, context_of(host.stage().board))]
    (other := host.another()).votes["agm"].close_file(by="Ada")
    other.votes.tick()
    host.votes._votes._next_review = 0
    host.votes.tick()
    gc.collect()
    assert [one() for one in held] == [None, None]


def test_trustees_accounts_are_erased_once_they_are_told(host, tmp_path) -> None:
    vote, trustees = host.create(draft=hosted_draft()), SimulatedTrustees(tmp_path / "trustees")
    host.play(trustees)
    host.at(OPENS)
    host.count()
    host.play(trustees)
    vote.close_file(by="Ada")
    host.votes.tick()
    assert host.kinds("trustees").count("destroy") == 3
    assert "share-holders" not in {row["name"] for row in dump(host.address)}


def test_vote_of_a_lagging_worker_gets_the_newest_key_although_the_first_try_fails(host) -> None:
    host.create("first")
    (updated := host.another(key=f"{NEW_KEY},{OLD_KEY}")).votes.tick()
    host.create()
    with patch.object(VoteRows, "_add_newest_key", side_effect=AWAY):
        updated.votes.tick()
    updated.votes.tick()
    assert host.another(key=NEW_KEY).votes["agm"].status().stage == "scheduled"


def test_new_board_does_not_show_its_secret() -> None:
    assert "s3cret" not in repr(NewBoard(None, b"s3cret", {}, {"server-share": b"s3cret"}, None))


# Failures


def test_file_that_cannot_be_fetched_is_no_verdict(host) -> None:
    host.create()
    rows = host.stage().rows

    def judge(folder) -> None:
        try:
            with patch.object(rows, "read", side_effect=AWAY):
                folder.read("manifest.json")
        except EvoteError:
            raise VerificationError("The file is invalid.", check="EXC-2") from None

    with pytest.raises(CouldNotCheck):
        RowFolders(rows).run(judge)


def test_cancelled_ballots_are_deleted_although_the_first_try_fails(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    with patch("evote.board.steps.finish_ending", side_effect=AWAY):
        vote.cancel_vote(reason="The roll is wrong.")
        host.votes.tick()
    host.votes.tick()
    assert not [row for row in dump(host.address) if row["name"].startswith("waiting/")]


# Notifications


def test_scheduler_that_forgets_an_old_message_keeps_what_another_has_just_told(host, tmp_path) -> None:
    vote, trustees = host.create(draft=hosted_draft()), SimulatedTrustees(tmp_path / "trustees")
    host.play(trustees)
    host.clock.now = OPENS
    vote.advance()
    host.clock.now = GRACE_ENDS + 1
    other = host.another()
    host.told.clear()
    with before(OnBoard, "problems", other.votes.tick):
        host.votes.tick()
    other.votes.tick()
    assert sorted(host.kinds("trustees") + other.kinds("trustees")) == ["sign"] * 3


def test_messages_of_a_vote_that_has_just_been_deleted_are_not_sent(host) -> None:
    host.open().cancel_vote(reason="The roll is wrong.")
    with before(Leases, "holding", lambda: host.another().votes.delete("agm")):
        host.votes.tick()
    assert host.told == []
