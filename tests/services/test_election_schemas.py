# SPDX-License-Identifier: GPL-3.0-or-later
"""Many elections in the same two PostgreSQL databases: a schema for each, and connections that they share (BOX-2)."""

from __future__ import annotations

import json
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path

import pytest
from sqlalchemy import create_engine, make_url, text

from evote import BallotBox, KeyPolicy, Office
from evote.errors import CouldNotCheck, StorageError
from evote.notices import collect_notices
from evote.office.archive.purge import delete_due, delete_voter_data
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.schema_removal import drop_shared_stores
from evote.office.box.stores.shared_locations import has_own_databases
from support.concurrent_voting import CONTEST, close, encrypted, entered, name, polling_place, verify_kept
from support.embedded import hosting
from support.folders import copy_folder
from support.honest_server import Clock, set_up, two_contests
from support.hosted import hosted_draft
from support.postgres import Cluster
from support.simulator import CLOSES, OPENS
from support.waiting import wait_until

pytestmark = pytest.mark.e2e
YEARS_LATER = CLOSES + 3 * 366 * 86_400


def database_of(url: str) -> str:
    return make_url(url).database


def in_schema(url: str, schema: str) -> str:
    return f"{url}&options=-csearch_path%3D{schema}"


def schemas(server: Cluster, urls: tuple[str, str]) -> list[int]:
    """Return how many schemas hold tables, in the register's database and in the box's."""
    query = "SELECT count(DISTINCT schemaname) FROM pg_stat_user_tables"
    return [server.sql(query, database=database_of(url))[0][0] for url in urls]


def connections(server: Cluster, urls: tuple[str, str]) -> int:
    query = "SELECT count(*) FROM pg_stat_activity WHERE datname IN (%s, %s) AND usename ~ '^evote'"
    return server.sql(query, [database_of(url) for url in urls])[0][0]


def cast(box: BallotBox, folder: Path, voters: range) -> list[str]:
    ballots = encrypted(folder, len(voters))
    return [
        str(box.cast(name(voter), ballot).reference) for voter, ballot in zip(voters, ballots, strict=True)
    ]


def test_simultaneous_votes_share_connections_but_no_ballots(postgres, tmp_path, monkeypatch) -> None:
    """More votes than connections, each of which takes its lock, casts and publishes at the same time."""
    monkeypatch.setenv("EVOTE_CONNECTIONS", "2")
    urls = postgres.fresh_urls()
    folders = {size: polling_place(tmp_path / f"vote-{size}", size, urls) for size in range(2, 7)}
    assert schemas(postgres, urls) == [5, 5]

    def vote(size: int) -> list[str]:
        receipts = cast(boxes[size], folders[size], range(size))
        boxes[size].publish(forced=True)
        return receipts

    with ExitStack() as stack, ThreadPoolExecutor(len(folders)) as threads:
        boxes = {size: stack.enter_context(entered(folder)) for size, folder in folders.items()}
        receipts = dict(zip(folders, threads.map(vote, folders), strict=True))
        assert [box.turnout() for box in boxes.values()] == [{CONTEST: size} for size in folders]
        wait_until(lambda: connections(postgres, urls) <= 2 * 2, "the set-up's connections to end")
        boxes[2].close()
        assert boxes[3].turnout() == {CONTEST: 3}
    wait_until(lambda: connections(postgres, urls) == 0, "the last box to close the connections")
    for size, folder in folders.items():
        close(folder)
        verify_kept(folder, receipts[size], until="closed")


def test_shared_connection_keeps_nothing_of_the_election_that_used_it(postgres, tmp_path) -> None:
    urls = postgres.fresh_urls()
    Office.create(tmp_path / "first", two_contests()).use_stores(*urls)  # it takes the default schema
    folders = [polling_place(tmp_path / f"vote-{size}", size, urls) for size in (1, 2)]
    with BoxContext.open(folders[0]) as one, BoxContext.open(folders[1]) as other:

        def roll_back(connection) -> None:
            connection.execute(one.register.tables[0].delete())
            raise KeyError

        def fail(connection) -> None:
            connection.execute(text("SELECT 1 / 0"))

        def disconnect(connection) -> None:
            connection.execute(text("SELECT pg_terminate_backend(pg_backend_pid())"))

        def leave_search_path(connection) -> None:
            """As a pooler in transaction mode could."""
            connection.execute(text(f"SET search_path = {one.register.schema}"))
            connection.commit()
            raise KeyError

        for mishap in (roll_back, fail, disconnect, leave_search_path):
            with pytest.raises((KeyError, CouldNotCheck)), one.register.transaction() as connection:
                mishap(connection)
            for _ in range(7):  # the driver prepares a statement at its sixth use
                assert [len(list(context.register.voters())) for context in (other, one)] == [2, 1]
        other.register.connect(name(0), CONTEST, OPENS)
        other.register.rebuild()
        assert (one.register.connected(), other.register.connected()) == (0, 1)
        with one.register.alone(), other.register.alone():
            assert one.register.untouched()


def test_deleting_or_purging_a_vote_leaves_the_others_whole(postgres, tmp_path) -> None:
    urls = postgres.fresh_urls()
    kept, deleted, purged, expired = (polling_place(tmp_path / vote, 2, urls) for vote in "abcd")
    assert not has_own_databases(deleted / "private")
    with entered(kept) as box, entered(deleted) as stale:
        receipts = cast(box, kept, range(1))
        for _ in range(2):
            drop_shared_stores(deleted)
        assert schemas(postgres, urls) == [3, 3]
        with pytest.raises(StorageError):
            stale.turnout()
        with pytest.raises(StorageError, match="restore it"):
            entered(deleted)

        Office(purged, clock=Clock(OPENS + 60)).cancel_vote(reason="A list was left out.")
        Office(purged, clock=Clock(OPENS + 60)).amend()
        delete_voter_data(purged, by="Ada", now=YEARS_LATER)
        close(expired)
        delete_due(expired, by="Ada", now=YEARS_LATER)
        assert schemas(postgres, urls) == [1, 1]
        receipts += cast(box, kept, range(1, 2))
    verify_kept(kept, receipts)

    postgres.sql(f"DROP DATABASE {database_of(urls[1])} WITH (FORCE)")
    with pytest.raises(CouldNotCheck, match="does not exist"):
        drop_shared_stores(deleted)
    assert delete_due(purged, by="Ada", now=YEARS_LATER).done  # it needs the databases no more


def test_first_election_stays_in_the_default_schema(postgres, tmp_path) -> None:
    urls = postgres.fresh_urls()
    old = polling_place(tmp_path / "old", 2, urls)
    assert json.loads((old / "private/stores.json").read_bytes())["version"] == 1  # as the releases wrote it
    assert postgres.sql("SELECT count(*) FROM voters", database=database_of(urls[0])) == [(2,)]
    new = polling_place(tmp_path / "new", 3, urls)
    assert schemas(postgres, urls) == [2, 2]
    with entered(old) as old_box, entered(new) as new_box:
        receipts = cast(old_box, old, range(1))
        cast(new_box, new, range(3))
    assert postgres.sql("SELECT count(*) FROM public.sealed", database=database_of(urls[1])) == [(1,)]
    assert has_own_databases(old / "private")
    drop_shared_stores(tmp_path)
    assert schemas(postgres, urls) == [1, 1]
    with pytest.raises(StorageError, match="restore it"):
        entered(new)
    verify_kept(old, receipts)


def test_deleting_a_copy_drops_nothing_of_the_vote_itself(postgres, tmp_path) -> None:
    urls = postgres.fresh_urls()
    with hosting(tmp_path / "votes") as host, hosting(tmp_path / "elsewhere") as other:
        office = host.votes.create("agm", hosted_draft(KeyPolicy.server_held("The club"))).office
        office.use_stores(*urls)
        office.import_roll([{"voter_id": "1"}, {"voter_id": "2"}])
        for copy in (host.folder / "elections/copy", other.folder / "elections/copy"):
            copy_folder(office.folder, copy)
        host.votes.delete("copy")
        host.votes["agm"].submit()
        host.at(host.clock.now)
        host.at(office.draft.timetable.opens)
        host.cast("1", "together")
        with collect_notices() as notices:
            other.votes.delete("copy")
        assert "ballots of another copy" in " ".join(notices.sentences)
        host.cast("2", "together")
        host.votes.delete("agm")
    assert schemas(postgres, urls) == [0, 0]


def test_role_that_cannot_create_schemas_holds_one_election(postgres, tmp_path) -> None:
    urls = postgres.fresh_urls()
    postgres.sql(f"REVOKE CREATE ON DATABASE {database_of(urls[1])} FROM evote_box")
    first = polling_place(tmp_path / "first", 1, urls)
    assert has_own_databases(first / "private")
    second = Office.create(tmp_path / "second", two_contests())
    with pytest.raises(StorageError, match="grant it CREATE"):
        second.use_stores(*urls)
    postgres.sql(f"GRANT CREATE ON DATABASE {database_of(urls[1])} TO evote_box")
    second.use_stores(*urls)
    assert schemas(postgres, urls) == [2, 2]
    with entered(first) as box:
        assert cast(box, first, range(1))


def test_engines_find_the_schemas_and_swapped_urls_are_refused(postgres, tmp_path) -> None:
    urls = postgres.fresh_urls()
    folder = polling_place(tmp_path / "e", 1, urls)
    register, box = map(create_engine, urls)
    with BallotBox.open(folder, register=register, box=box, clock=Clock(OPENS + 60)) as opened:
        receipts = cast(opened, folder, range(1))
    verify_kept(folder, receipts)
    draft = Office.create(tmp_path / "draft", two_contests())
    draft.use_stores(*urls)
    with pytest.raises(StorageError, match="not the store expected"):
        draft.use_stores(*reversed(urls))


def test_check_list_says_whether_register_and_box_share_a_database(postgres, tmp_path) -> None:
    def separation(folder: Path):
        (item,) = (
            item for item in Office(folder).check_list() if str(item.name) == "Register and box separate"
        )
        return item

    register, box = urls = postgres.fresh_urls()
    apart = separation(set_up(tmp_path / "apart", stores=urls))
    assert (str(apart.found), apart.doubts) == ("two databases", ())

    database = database_of(register)
    postgres.sql(f"GRANT CONNECT ON DATABASE {database} TO evote_box")
    for role in ("evote_register", "evote_box"):
        postgres.sql(f"CREATE SCHEMA of_{role} AUTHORIZATION {role}", database=database)
    together = (
        in_schema(register, "of_evote_register"),
        in_schema(box.replace(database_of(box), database), "of_evote_box"),
    )
    with collect_notices() as notices:
        folder = set_up(tmp_path / "together", stores=together)
    item = separation(folder)
    assert item.right
    assert str(item.found) == "one database, with two schemas and two roles"
    (doubt,) = item.doubts
    assert "a single dump" in str(doubt)
    assert f"{doubt}." in notices.sentences
    postgres.sql(f"GRANT CREATE ON DATABASE {database} TO evote_box")
    folder = polling_place(tmp_path / "voting", 1, together)
    with entered(folder) as opened:
        assert cast(opened, folder, range(1))
