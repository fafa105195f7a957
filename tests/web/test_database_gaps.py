# SPDX-License-Identifier: GPL-3.0-or-later
"""GAP-1 to GAP-3 under `Elections`: what an operator, the organiser and the voters meet after a restore or a copy."""

from __future__ import annotations

import json
import re
from pathlib import Path

import pytest

from evote import Choice, NotOpen, ParameterError, StateError, encrypt_ballot
from evote.board.api import context_of
from evote.board.casting import cast_ballot
from evote.errors import TooEarly
from evote.manifest import Timetable
from evote.testing.simulated_trustees import SimulatedTrustees
from support.embedded import MEMBERS, URL
from support.embedded_database import SERVER_HELD, DatabaseHost, dump, load
from support.gaps import HOUR, LOSS, MINUTE, as_if_real  # noqa: F401 - a fixture
from support.hosted import OPENS, hosted_draft
from support.sql_boards import address_on

pytestmark = pytest.mark.usefixtures("as_if_real")
CLOSES = OPENS + 8 * HOUR
HOURS = Timetable.make(opens=OPENS, closes=CLOSES, grace_ends=CLOSES)
STAGING = "http://localhost:9000/staging"


@pytest.fixture(
    params=["sqlite", *(pytest.param(one, marks=pytest.mark.e2e) for one in ("postgres", "mariadb"))]
)
def host(request, tmp_path: Path) -> DatabaseHost:
    """A scheduler whose vote has one ballot, which a worker took that has ended since."""
    address = f"sqlite:///{tmp_path}/votes.db"
    if request.param != "sqlite":
        scheme = {"postgres": "postgresql", "mariadb": "mariadb"}[request.param]
        address = address_on(request.getfixturevalue(request.param), scheme)
    host = DatabaseHost(address, languages=["en"])
    host.open(draft=hosted_draft(SERVER_HELD, timetable=HOURS, languages=["en"]))
    host.another().cast("1", "together")
    return host


def alerts(host: DatabaseHost) -> list[str]:
    return [alert.kind for alert in host.votes["agm"].status().alerts]


def run_until(host: DatabaseHost, end: int, step: int = MINUTE) -> None:
    while host.clock.now < end:
        host.clock.now = min(end, host.clock.now + step)
        host.votes.tick()


def answer_all(host: DatabaseHost, *, restored: bool) -> None:
    for alert in host.votes["agm"].status().alerts:
        host.votes["agm"].continue_vote(gap=alert.gap, reason="A restore.", restored=restored)


def remarks(host: DatabaseHost) -> str:
    return json.loads(host.browser().get("/agm/v1/record/minutes.json").content)["remarks"]


def test_restore_behind_an_unanswered_gap_is_told_and_answered_by_itself(host) -> None:
    vote = host.votes["agm"]
    host.clock.now += 20 * MINUTE
    host.votes.tick()
    (deploy,) = vote.status().alerts
    backup = dump(host.address)
    host.another().cast("2", "renewal")
    run_until(host, host.clock.now + HOUR, 10 * MINUTE)
    load(host.address, backup)
    host.votes.tick()
    assert (host.kinds("organiser"), host.kinds("voters")) == (["gap", "gap"], ["loss"] * len(MEMBERS))
    assert sorted(re.findall(r'gap="(\w+)"', str(host.another().votes.check()))) == sorted(
        alert.gap for alert in vote.status().alerts
    )
    with pytest.raises(ParameterError) as refusal:
        vote.continue_vote(reason="A deploy.", restored=False)
    vote.continue_vote(gap=deploy.gap, reason="A deploy.", restored=False)
    assert (refusal.value.argument, alerts(host)) == ("gap", ["gap"])
    vote.continue_vote(reason="A restore.", restored=True)
    host.at(CLOSES + 3 * MINUTE)
    assert ["A deploy." in remarks(host), f"{LOSS}: A restore." in remarks(host)] == [True, True]
    assert host.votes.check() == []


def test_leap_behind_an_unanswered_gap_needs_an_answer_of_its_own(host) -> None:
    host.clock.now += 20 * MINUTE
    host.votes.tick()
    host.clock.now += 8 * 24 * HOUR
    with pytest.raises(ParameterError):
        host.votes["agm"].continue_vote(reason="A deploy.", restored=False)
    assert (host.votes["agm"].status().stage, alerts(host)) == ("voting", ["gap"])


@pytest.mark.parametrize("minutes", [1, 4], ids=["before the count", "after it"])
def test_worker_that_survives_a_restore_across_the_closing_says_so(host, minutes) -> None:
    host.at(CLOSES - 6 * MINUTE)
    backup, worker = dump(host.address), host.another()
    worker.clock.now = CLOSES - 2 * MINUTE
    worker.cast("2", "renewal")
    load(host.address, backup)
    run_until(host, CLOSES + minutes * MINUTE)
    worker.clock.now = host.clock.now
    worker.votes["agm"].advance()
    host.votes.tick()
    assert any("has lost data" in sentence for sentence in host.another().votes.check())
    assert host.kinds("voters") == ["loss"] * len(MEMBERS)
    is_counted = host.votes["agm"].status().stage == "ended"
    answer_all(host, restored=True)
    run_until(host, CLOSES + 6 * MINUTE)
    assert (LOSS in remarks(host), host.votes.check()) == (not is_counted, [])
    assert not is_counted or minutes == 4


def test_cancelled_vote_that_is_restored_is_never_counted(host) -> None:
    backup = dump(host.address)
    host.votes["agm"].cancel_vote(reason="A candidate is missing.")
    host.votes.tick()
    load(host.address, backup)
    host.votes.tick()
    assert "cancel_vote" in host.another().votes.check()[0]
    assert "Voting cannot continue" in host.browser("2").get("/agm/").text
    with pytest.raises(AssertionError, match="only be cancelled"):
        host.another().cast("2", "renewal")
    host.at(CLOSES + HOUR)
    assert (host.votes["agm"].status().restriction, alerts(host)) == ("cancel-only", ["cancel-only"])


@pytest.mark.parametrize("minutes", [5, 60])
def test_counted_vote_that_is_restored_under_new_processes_gives_no_second_result(host, minutes) -> None:
    host.at(CLOSES - 4 * MINUTE)
    backup = dump(host.address)
    host.cast("2", "together")
    run_until(host, CLOSES + 2 * MINUTE)
    with pytest.raises(TooEarly):
        host.votes.results("agm")
    run_until(host, CLOSES + 3 * MINUTE)
    assert host.votes.results("agm")

    load(host.address, backup)
    (new := host.another()).clock.now = CLOSES + minutes * MINUTE
    new.votes.tick()
    assert "can then only be cancelled" in new.votes.check()[0]
    answer_all(new, restored=True)
    new.votes.tick()
    assert (new.votes["agm"].status().stage, alerts(new)) == ("voting", ["cancel-only"])


def test_box_that_a_restore_has_replaced_is_not_counted_after_the_restored_one(host) -> None:
    host.at(CLOSES - MINUTE)
    older = dump(host.address)
    host.cast("2", "together")
    run_until(host, CLOSES + MINUTE)
    replaced = dump(host.address)  # complete, and waiting to be counted

    for backup, seconds in ((older, 70), (replaced, 20 * MINUTE)):
        load(host.address, backup)
        (new := host.another()).clock.now = CLOSES + seconds
        new.votes.tick()
        answer_all(new, restored=True)
        run_until(new, new.clock.now + 3 * MINUTE, step=30)
        if backup is older:
            assert new.votes.results("agm")
    assert alerts(new) == ["cancel-only"]


def test_copy_under_another_url_neither_serves_nor_advances_nor_writes_to_anybody(host, tmp_path) -> None:
    copy = DatabaseHost(
        load(f"sqlite:///{tmp_path}/copy.db", dump(host.address)), url=STAGING, languages=["en"]
    )
    copy.clock.now = OPENS
    run_until(copy, CLOSES + 10 * MINUTE, HOUR)
    (sentence,) = copy.votes.check()
    assert (URL in sentence, STAGING in sentence) == (True, True)
    assert [(one.audience, one.kind) for one in copy.told] == [("organiser", "copy")]
    assert {copy.browser("2").get(f"/agm/{page}").status_code for page in ("", "v1/election")} == {503}
    with pytest.raises(StateError):
        copy.votes["agm"].cancel_vote(reason="Staging.")
    assert copy.votes["agm"].status().stage == "voting"


def test_vote_moves_to_another_url_on_the_organisers_word(host) -> None:
    moved = host.another(url=STAGING, languages=["en"])
    with pytest.raises(ParameterError) as refusal:
        moved.votes["agm"].continue_vote(moved_from="http://localhost/other", reason="A new name.")
    moved.votes["agm"].continue_vote(moved_from=URL, reason="A new name.")
    assert (refusal.value.argument, alerts(moved), alerts(host)) == ("moved_from", [], ["copy"])
    moved.cast("2", "together")
    moved.at(CLOSES + 3 * MINUTE)
    assert f"moved from {URL} to {STAGING}. The organiser states that the former site has stopped" in remarks(
        moved
    )
    assert moved.kinds("voters") == []


def test_loss_while_the_minutes_are_signed_holds_them_and_enters_them(tmp_path) -> None:
    host, trustees = DatabaseHost(f"sqlite:///{tmp_path}/votes.db"), SimulatedTrustees(tmp_path / "trustees")
    vote = host.create(draft=hosted_draft(timetable=HOURS, languages=["en"]))
    host.play(trustees)
    host.at(OPENS)
    host.cast("1", "together")
    backup, worker = dump(host.address), host.another()
    worker.cast("2", "renewal")
    load(host.address, backup)
    host.at(CLOSES + MINUTE)
    while vote.status().stage != "minutes":
        trustees.act_on_board(host.stage().board, vote.status(), host.clock.now)
        host.votes.tick()
    worker.clock.now = host.clock.now
    worker.votes["agm"].advance()
    host.play(trustees)
    assert (vote.status().stage, vote.status().awaited) == ("minutes", ())
    vote.continue_vote(reason="A restore.", restored=True)
    host.play(trustees)
    assert LOSS in remarks(host)


def test_damaged_note_is_a_gap_that_can_be_answered(host) -> None:
    host.at(OPENS + HOUR)
    load(host.address, [row | {"data": b"?"} if row["name"] == "note" else row for row in dump(host.address)])
    host.votes.tick()
    answer_all(host, restored=False)
    host.at(CLOSES + 3 * MINUTE)
    assert "no trace of the vote" in remarks(host)


def test_process_keeps_its_memory_while_a_restore_empties_the_table(host) -> None:
    backup = dump(host.address)
    host.cast("2", "renewal")
    load(host.address, [row for row in backup if row["part"] == "keys"])
    assert host.browser("3").get("/agm/").status_code == 404
    load(host.address, backup)
    host.votes.tick()
    assert "has lost data" in host.votes.check()[0]


def test_restore_of_an_extension_after_the_former_end_gives_no_second_result(host) -> None:
    host.votes["agm"].extend_vote(CLOSES + 24 * HOUR, reason="More time.")
    host.at(CLOSES - HOUR)
    (new := host.another()).clock.now = CLOSES + HOUR  # older data may have been counted in between
    new.votes.tick()
    answer_all(new, restored=True)
    assert alerts(new) == ["cancel-only"]


def test_better_restore_lifts_cancel_only_although_the_scheduler_lives_on(host) -> None:
    too_old = dump(host.address)
    host.another().cast("2", "together")
    host.at(CLOSES + MINUTE)
    complete = dump(host.address)
    load(host.address, too_old)
    host.clock.now += 10 * MINUTE
    host.votes.tick()
    assert alerts(host) == ["cancel-only"]
    load(host.address, complete)
    host.votes.tick()
    answer_all(host, restored=False)
    host.votes.tick()
    assert host.votes.results("agm")["council"].questions[0].outcome.votes == (2, 0)


def test_cast_that_finds_an_undone_cancellation_stores_that(host) -> None:
    backup, board = dump(host.address), host.stage().board
    ballot = encrypt_ballot(board.election, board.slot("2", "council"), Choice.list("together")).to_bytes()
    host.votes["agm"].cancel_vote(reason="A candidate is missing.")
    load(host.address, backup)
    with pytest.raises(NotOpen):
        board.cast("2", ballot, OPENS)
    assert (alerts(host.another()), board.has_voted("2", "council")) == (["cancel-only"], False)


def test_held_vote_takes_no_ballot_after_the_note_that_vouches_for_all(host) -> None:
    board = host.stage().board
    ballot = encrypt_ballot(board.election, board.slot("2", "council"), Choice.list("together")).to_bytes()
    host.clock.now = CLOSES + 30
    host.votes.tick()
    with pytest.raises(NotOpen):
        cast_ballot(context_of(board), "2", ballot, CLOSES - 1)


def test_damaged_mark_is_one_loss_that_can_be_answered(host) -> None:
    host.votes.tick()
    rows = dump(host.address)
    load(host.address, [row | {"data": b"1"} if row["name"].startswith("voted/") else row for row in rows])
    for _ in range(2):
        host.votes.tick()
    answer_all(host, restored=True)
    host.votes.tick()
    assert (alerts(host), host.kinds("voters")) == ([], ["loss"] * len(MEMBERS))
