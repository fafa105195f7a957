# SPDX-License-Identifier: GPL-3.0-or-later
"""The site's keys for the votes in a database: replacing them, losing them, and what an erasure leaves (BBD-21)."""

from __future__ import annotations

from datetime import UTC, datetime
from pathlib import Path

import pytest

from evote import ParameterError, StateError
from evote.errors import CouldNotCheck
from evote.storage.sql_board.named_votes import Superseded
from evote.web._board.exchange import BoardExchange
from support.embedded import URL
from support.embedded_database import NEW_KEY, OLD_KEY, SERVER_HELD, DatabaseHost, dump, load
from support.hosted import CLOSES, GRACE_ENDS, OPENS, START, hosted_draft
from support.sql_boards import address_on

DAY = 86_400
BOTH = f"{NEW_KEY},{OLD_KEY}"
ELECTORS = {str(number): f"Member {number}" for number in range(1, 13)}


@pytest.fixture
def host(tmp_path: Path) -> DatabaseHost:
    return DatabaseHost(f"sqlite:///{tmp_path}/votes.db")


@pytest.fixture(scope="module")
def open_real_vote(tmp_path_factory) -> list[dict]:
    host = DatabaseHost(f"sqlite:///{tmp_path_factory.mktemp('real')}/votes.db")
    draft = hosted_draft(SERVER_HELD, mode="REAL", parameters="evote-3072")
    host.open(draft=draft.replace(counting=draft.counting.replace(minimum=10)), members=ELECTORS)
    host.cast("1", "together")
    return dump(host.address)


def restored(address: str, rows: list[dict], now: float, **options) -> DatabaseHost:
    host = DatabaseHost(load(address, rows), **options)
    host.clock.now = now
    return host


def opens(host: DatabaseHost) -> bool:
    try:
        return bool(host.stage().rows.key)
    except (CouldNotCheck, StateError):
        return False


def test_key_is_replaced_while_votes_run_and_lagging_workers_go_on(host, caplog) -> None:
    host.open()
    host.create("prepared", hosted_draft())
    host.another(key=f"{OLD_KEY},{NEW_KEY}").votes.tick()
    assert "no longer needed" not in caplog.text
    updated = host.another(key=BOTH)
    updated.votes.tick()
    assert "The others are no longer needed" in caplog.text
    host.cast("1", "together")  # which makes its batch's key under the old key alone
    updated.votes.tick()
    final = host.another(key=NEW_KEY)
    final.cast("2", "renewal")
    assert final.votes["prepared"].status().stage == "key"


@pytest.mark.parametrize(
    "touch", [lambda host: host.votes.check(), lambda host: host.browser("1").get("/agm/")]
)
def test_check_and_a_page_store_the_vote_under_the_newest_key(host, touch) -> None:
    host.open()
    touch(host.another(key=BOTH))
    assert opens(host.another(key=NEW_KEY))


def test_vote_that_no_key_opens_answers_503_and_is_named(host, caplog) -> None:
    host.open()
    host.create("prepared", hosted_draft())
    wrong = host.another(key=NEW_KEY)
    with pytest.raises(StateError, match="scheduler does not have"):
        wrong.create("other")
    wrong.votes.tick()
    wrong.create("other")
    wrong.votes.tick()
    for path in ("/agm/", "/agm/v1/election", "/agm/trustee/v1/state", "/prepared/"):
        assert wrong.browser("1", authorization="Bearer x").get(path).status_code == 503
    assert [one.partition(" of")[0] for one in wrong.votes.check()] == ["agm: No key", "prepared: No key"]
    assert {one.vote for one in wrong.told if one.kind == "failure"} == {"agm", "prepared"}
    assert wrong.votes["other"].status().stage == "voting"
    assert (wrong.votes["agm"].title, wrong.votes["agm"].state_of("1")) == ("agm", "unknown")
    assert NEW_KEY not in caplog.text


def test_row_cannot_be_moved_to_another_name_or_vote(host) -> None:
    host.open()
    host.open("other")
    rows = dump(host.address)
    data = {(row["origin"], row["name"]): row["data"] for row in rows}
    for source in (("vote other", "names"), ("vote agm", "accounts")):
        moved = [
            row | {"data": data[source]} if (row["origin"], row["name"]) == ("vote agm", "names") else row
            for row in rows
        ]
        load(host.address, moved)
        assert host.another().browser("1").get("/agm/").status_code == 503


def test_real_vote_without_its_key_is_deleted_only_after_the_time_for_appeals(host, open_real_vote) -> None:
    host = restored(host.address, open_real_vote, CLOSES + 14 * DAY, key=NEW_KEY)
    with pytest.raises(StateError) as refusal:
        host.votes.delete("agm")
    assert refusal.value.check == "BBD-21"
    host.clock.now = CLOSES + 15 * DAY
    with pytest.raises(StateError) as refusal:
        host.another().votes.delete("agm")
    assert refusal.value.check == "ARC-6"
    host.votes.delete("agm")
    assert not list(host.votes)


@pytest.mark.parametrize("kind", ["sqlite", pytest.param("postgres", marks=pytest.mark.exhaustive)])
def test_erasure_ends_when_the_key_is_replaced(kind, request, tmp_path, open_real_vote) -> None:
    def fresh(name: str) -> str:
        return (
            f"sqlite:///{tmp_path}/{name}.db"
            if kind == "sqlite"
            else address_on(request.getfixturevalue(kind), "postgresql")
        )

    host = restored(fresh("live"), open_real_vote, START)
    vote, worker = host.votes["agm"], host.another()
    with pytest.raises(StateError, match="only once its vote has ended"):
        vote.close_file(by="Ada")
    host.count()
    with pytest.raises(StateError, match="Nothing is due before"):
        vote.close_file(by="Ada")
    host.clock.now = worker.clock.now = later = GRACE_ENDS + 16 * DAY
    host.create("other", hosted_draft(SERVER_HELD, opens=later))
    held = worker.stage()
    assert opens(worker)

    (leftover,) = vote.close_file(by="Ada")
    assert "note_backups_erased" in leftover
    assert vote.close_file(by="Ada") == [leftover]
    left = {(row["part"], row["name"]) for row in dump(host.address) if row["origin"] == "vote agm"}
    assert {name.partition("/")[0] for part, name in left if part in ("vote", "private")} == {
        "events",
        "lock",
        "notified",
        "reported",
        "share-holders",
    }
    assert not opens(host.another())
    assert worker.stage() is not held
    assert worker.browser("1").get("/agm/").headers["location"].endswith("/results/")
    with pytest.raises(Superseded):  # a worker that still has the vote key cannot store it again
        held.rows._add_newest_key(held.rows.key)

    host.another(key=BOTH).votes.tick()
    final = host.another(key=NEW_KEY)
    assert opens(restored(fresh("backup"), open_real_vote, later))
    assert not opens(restored(fresh("backup"), open_real_vote, later, key=NEW_KEY))
    final.cast("1", "together", "other")
    final.create("third", hosted_draft(opens=later))
    assert final.votes["agm"].close_file(by="Ada") == []


def test_check_recalls_the_backups_after_90_days_until_they_are_noted_as_erased(host, open_real_vote) -> None:
    host = restored(host.address, open_real_vote, START)
    host.count()
    host.clock.now = erased = GRACE_ENDS + 16 * DAY
    (leftover,) = host.votes["agm"].close_file(by="Ada")
    host.votes.delete("agm")
    host.at(erased + 89 * DAY)
    assert host.votes.check() == []
    host.at(erased + 90 * DAY)
    assert host.votes.check() == [leftover]
    (replaced := host.another(key=NEW_KEY)).votes.tick()
    assert replaced.votes.check() == []
    for wrong in ("soon", datetime.fromtimestamp(erased + 99 * DAY, UTC).date()):
        with pytest.raises(ParameterError):
            host.votes.note_backups_erased(before=wrong)
    host.votes.note_backups_erased(before=datetime.fromtimestamp(erased, UTC).date())
    assert host.votes.check() == [leftover]
    host.votes.note_backups_erased(before=leftover.partition("before='")[2][:10])
    assert host.votes.check() == []


def test_closed_test_vote_leaves_nothing_and_tells_a_link_what_to_do(host) -> None:
    vote = host.open()
    host.cast("1", "together")
    host.count()
    assert vote.close_file(by="Ada") == []
    assert "erased" not in {row["part"] for row in dump(host.address)}
    answer = host.browser(authorization="Bearer any").get("/agm/trustee/v1/state")
    assert "Destroy your share and your code" in answer.json()["message"]
    assert (vote.status().stage, vote.title, vote.state_of("1")) == ("ended", "Council election", "unknown")
    assert host.votes.results("agm")["council"].questions[0].outcome.votes == (1, 0)


def test_request_that_the_closing_of_the_file_overtakes_gets_the_closed_files_answer(
    host, monkeypatch
) -> None:
    vote = host.open()
    host.cast("1", "together")
    host.count()
    identify = BoardExchange.identify

    def overtaken(exchange: BoardExchange, token: str) -> str:
        vote.close_file(by="Ada")
        return identify(exchange, token)

    monkeypatch.setattr(BoardExchange, "identify", overtaken)
    answer = host.browser(authorization="Bearer any").get("/agm/trustee/v1/state")
    assert "Destroy your share and your code" in answer.json()["message"]


@pytest.mark.parametrize("row", ["secret", "state", "documents", "notes", "record/seal.json", "agm"])
@pytest.mark.parametrize("way", ["close_file", "delete"])
def test_real_vote_with_a_damaged_row_is_erased_after_the_time_for_appeals(
    host, open_real_vote, row, way
) -> None:
    rows = [one | {"data": one["data"][:-1] + b"?"} if one["name"] == row else one for one in open_real_vote]
    host = restored(host.address, rows, CLOSES + 14 * DAY)

    def erase() -> object:
        return (
            host.votes.delete("agm")
            if way == "delete" or row == "agm"
            else host.votes["agm"].close_file(by="Ada")
        )

    with pytest.raises(StateError):
        erase()
    host.clock.now += 2 * DAY
    erase()
    assert not {one["name"] for one in dump(host.address)} & {"secret", "names", "server-share"}
    assert [one["part"] for one in dump(host.address)].count("erased") == 1


@pytest.mark.parametrize("header", ["host", "x-forwarded-host", "origin"])
def test_real_vote_on_localhost_is_not_served_under_a_public_name(host, open_real_vote, header) -> None:
    local = {"url": "http://localhost:8000/votes", "languages": ["en"]}
    host = restored(host.address, open_real_vote, OPENS, **local)
    host.votes["agm"].continue_vote(moved_from=URL, reason="A trial.")
    host.votes.tick()
    public = {header: "https://club.example.org" if header == "origin" else "club.example.org"}
    assert {host.browser(**public).get(f"/agm/{page}").status_code for page in ("proof/", "v1/election")} == {
        503
    }
    assert host.browser().get("/agm/proof/").status_code == 200
    assert "Set the url to the public address" in host.another(**local).votes.check()[0]
    host.another(**local).browser().get("/agm/proof/")
    assert host.votes.check() == []
    host.browser(**public).get("/agm/proof/")
    assert host.votes.check()


def test_real_vote_that_vanishes_with_its_ballots_is_named_until_it_is_given_up(host, open_real_vote) -> None:
    host = restored(host.address, open_real_vote, OPENS, languages=["en"])
    host.votes.tick()
    load(host.address, [row for row in dump(host.address) if row["part"] in ("keys", "clock")])
    host.votes._votes._next_review = 0
    host.votes.tick()
    (sentence,) = host.another(languages=["en"]).votes.check()
    assert sentence.startswith("The vote agm had ballots, and is no longer in the database.")
    host.votes.delete("agm")
    assert host.votes.check() == []


def test_real_vote_over_which_a_running_scheduler_makes_no_pass_is_named(host, open_real_vote) -> None:
    host = restored(host.address, open_real_vote, OPENS + 300, languages=["en"])
    host.votes._votes.scheduler.heartbeat.beat()
    assert "restart the scheduler" in host.votes.check()[0]


def test_real_vote_that_is_closed_and_deleted_has_not_vanished(host, open_real_vote) -> None:
    host = restored(host.address, open_real_vote, OPENS)
    host.votes["agm"].cancel_vote(reason="A mistake.")
    for step in (
        lambda: host.votes["agm"].close_file(by="Ada"),
        lambda: host.votes.note_backups_erased(
            before=datetime.fromtimestamp(host.clock.now - DAY, UTC).date()
        ),
        lambda: host.votes.delete("agm"),
    ):
        host.clock.now += 16 * DAY
        step()
        host.votes._votes._next_review = 0
        host.votes.tick()
    assert host.votes.check() == []
