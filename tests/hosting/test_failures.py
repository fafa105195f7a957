# SPDX-License-Identifier: GPL-3.0-or-later
"""Whatever fails, the organiser is told once, other votes go on, and the vote ends after the repair."""

from __future__ import annotations

import re
import shutil
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from unittest.mock import Mock

import pytest

from evote.board.alerts import dropped_alert
from evote.errors import CouldNotCheck
from evote.office.box.store_consistency import BallotScan
from evote.storage.election.spare_folder import claim_spares, configured_spare
from evote.web._board import results as board_results
from evote.web._hosting import job_runner, result_publishing
from evote.web.elections.database import integrity_job
from hosting import faults
from hosting.drivers.host import CLEO, DAN, MINUTE, OTHER_VOTE, PUBLISHES, Host, Refused
from hosting.ending import continue_halted_votes, count, finish
from hosting.matrix import address_setups, folder_setups, setups
from support.folders import copy_folder
from support.hosted_desk import DAY, HOUR, OPENS
from support.pgbouncer import pgbouncer
from support.postgres import Cluster, Servers
from support.waiting import DEADLINE, wait_until


def assert_told_once(host: Host, words: str, *, within: int = 2 * MINUTE, votes: int = 1) -> None:
    """Expect a message in time, and no other in the next hours. A failure of several `votes` may be told for each."""
    host.wait(within)
    told = host.messages()
    assert 1 <= len(told) <= votes, "\n---\n".join(told)
    assert all(re.search(words, text) for text in told), told
    host.wait(3 * HOUR, ticks=2)
    assert not (later := host.messages()[len(told) :]), "\n---\n".join(later)


def assert_other_vote_goes_on(host: Host) -> None:
    """It takes a ballot, and the scheduler puts an amendment into force."""
    host.vote(CLEO, OTHER_VOTE)
    closes = host.election(OTHER_VOTE).timetable.closes + HOUR
    host.organiser(OTHER_VOTE).extend_vote(closes, reason="A power cut.")
    host.tick()
    assert host.election(OTHER_VOTE).timetable.closes == closes


def restore_over_damage(host: Host) -> None:
    host.restore_over_damage()
    continue_halted_votes(host)


@setups("embedded-sqlite-server")
def test_box_that_has_lost_a_ballot(busy_host: Host) -> None:
    busy_host.wait(HOUR + MINUTE)
    faults.lose_ballot(busy_host)
    assert_told_once(busy_host, "[Rr]estore")
    assert_interrupted(busy_host)
    assert_other_vote_goes_on(busy_host)
    restore_over_damage(busy_host)
    finish(busy_host)


def assert_interrupted(host: Host) -> None:
    browser = host.visit(CLEO)
    assert "Voting is interrupted" in browser.http.get(host.page("").url, follow_redirects=True).text
    with pytest.raises(Refused):
        host.cast(browser)


@setups("embedded-sqlite-server", "address-sqlite-server")
def test_confirmed_damage_stops_the_casts_until_it_is_repaired(host: Host) -> None:
    with faults.swapped_ballots(host):
        host.wait(HOUR + MINUTE)
        assert_interrupted(host)
    host.wait(MINUTE)
    host.vote(CLEO)
    assert not host.exchange().status().alerts
    finish(host)


@setups("embedded-sqlite-server")
def test_damage_that_the_closing_meets_is_told_with_its_remedy(host: Host) -> None:
    host.wait_until(PUBLISHES)
    host.vote(CLEO)
    faults.alter_ballots(host)
    hours = host.election().timetable
    host.set_time(hours.closes if host.has_folders else hours.grace_ends)
    assert_told_once(host, "[Rr]estore")


@setups("embedded-sqlite-server")
def test_false_finding_of_damage_refuses_nobody(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    if host.has_folders:
        monkeypatch.setattr(BallotScan, "read_published", lambda _scan: 1)
    else:
        monkeypatch.setattr(integrity_job, "check_integrity", lambda _board, _now: [dropped_alert(2, 1)])
    host.wait(HOUR + MINUTE)
    assert "lost or altered" in host.messages()[0]
    host.vote(CLEO)


@folder_setups("embedded-sqlite-server")
def test_spare_that_a_restore_has_claimed(host: Host) -> None:
    claim_spares(host.root / "elsewhere", configured_spare(host.folder() / "private"))
    assert_told_once(host, "restored on another machine")
    assert_interrupted(host)


@setups("site-sqlite-server")
def test_damaged_state(busy_host: Host) -> None:
    with faults.replaced(busy_host.stores.state_file(), b"{"):
        assert_told_once(busy_host, "keeps trying")
        assert_other_vote_goes_on(busy_host)
    busy_host.vote(CLEO)
    finish(busy_host)


@setups("embedded-sqlite-server", only="sqlite-server|(embedded|site)-postgresql-trustees")
def test_full_disk(disk: Path, start: Callable[..., Host]) -> None:
    faults.resize(disk, 4 << 30)
    for name in ("spare", "backups"):  # they have their own disks
        (disk.parent / name).mkdir()
        (disk / name).symlink_to(disk.parent / name)
    host = start("open", disk)
    with faults.filled(disk):
        assert_told_once(host, "disk")
    host.vote(CLEO)
    finish(host)


def failing_votes(host: Host) -> int:
    """Return how many votes of a busy host need the PostgreSQL server."""
    return 1 if host.has_folders else 2


@setups(only="postgresql-trustees")
def test_stopped_database(busy_host: Host, cluster: Cluster) -> None:
    with faults.stopped(cluster):
        assert_told_once(busy_host, r"database|votes\.check", votes=failing_votes(busy_host))
        if busy_host.has_folders:
            assert_other_vote_goes_on(busy_host)
        else:
            assert "database" in busy_host.check()[0]
    busy_host.vote(CLEO)
    finish(busy_host)


@setups("embedded-postgresql-trustees", only="postgresql-trustees")
def test_hung_database(busy_host: Host, cluster: Cluster, monkeypatch: pytest.MonkeyPatch) -> None:
    """The jobs have threads, as on a server. Their deadlines pass at each look, unless they have ended."""
    host, threads, looks = busy_host, [], 0
    has_deadlines = host.has_folders  # at an address, a job first gives the database up by itself
    monkeypatch.setattr(job_runner, "monotonic", lambda: looks * DAY)

    def look() -> list[str]:
        nonlocal looks
        looks += has_deadlines
        threads.extend(host.scheduler.start_due())
        for (folder, job), thread in list(host.scheduler._threads.items()):
            if host.has_folders and (folder != host.folder() or job == "notify"):
                thread.join(DEADLINE)
                assert not thread.is_alive(), f"The job {job} of {folder.name} hangs too."
        return host.messages()

    def join_all() -> None:
        for thread in threads:
            thread.join(DEADLINE)

    if not host.has_folders:  # the scheduler itself asks the database, and waits for these deadlines
        monkeypatch.setattr("evote.storage.sql_board.address.SILENT_SECONDS", 2)
        with host.stopped():
            host.stores.point_to(f"{host.stores.address}&connect_timeout=2")
    host.wait(MINUTE)
    with faults.frozen(cluster):
        host.set_time(host.now + 2 * MINUTE)
        wait_until(lambda: len(look()) >= failing_votes(host), "a message")
        if host.has_folders:
            host.vote(CLEO, OTHER_VOTE)
        else:
            join_all()
        has_deadlines = True
        assert [len(look()) for _ in range(3)] == [failing_votes(host)] * 3, host.messages()
    join_all()
    host.vote(CLEO)
    finish(host)


@folder_setups()
def test_missing_spare(busy_host: Host) -> None:
    with faults.unmounted(busy_host.spare):
        assert_told_once(busy_host, "recovery folder", votes=2)
        assert_other_vote_goes_on(busy_host)
        busy_host.vote(CLEO)
    finish(busy_host)


def assert_only_other_result_is_published(host: Host) -> None:
    assert ['/record.tar"' in host.page("results/", vote).text for vote in host.observed.votes] == [
        False,
        True,
    ]
    assert host.exchange().status().alerts


@setups("embedded-sqlite-server")
def test_unwritable_results(busy_host: Host) -> None:
    with busy_host.stores.unwritable_results():
        count(busy_host)
        assert_told_once(busy_host, "keeps trying")
        assert_only_other_result_is_published(busy_host)
    finish(busy_host)


@setups("embedded-sqlite-server", "address-sqlite-server")
def test_typesetter_that_dies(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(
        "evote.office.documents.render.render_pdf", Mock(side_effect=CouldNotCheck("It was killed."))
    )
    finish(host)
    for module in (result_publishing, board_results):  # no attempt verifies the record again
        monkeypatch.setattr(module, "lay_out_documents", None)
    assert_told_once(host, "PDF")
    assert '.pdf"' not in host.page("results/").text
    host.close_file_without_archive()  # an archive needs the typesetter too
    monkeypatch.setattr("evote.office.documents.render.render_pdf", lambda _layout: b"%PDF")
    host.wait(11 * MINUTE)
    assert '.pdf"' in host.page("results/").text
    assert not host.exchange().status().alerts


@setups("site-sqlite-server")
def test_record_that_does_not_verify(busy_host: Host) -> None:
    with busy_host.results_held_back():  # the damage comes between the count and its publication
        count(busy_host)
    result = busy_host.stores.seats_file()
    with faults.replaced(result, result.read_bytes().replace(b"[1,1", b"[2,0")):
        assert_told_once(busy_host, "verif")
        assert "Approved?" not in busy_host.page("results/").text
        assert_only_other_result_is_published(busy_host)
    if not busy_host.has_folders:  # nothing shows that a row has changed
        busy_host.wait(10 * MINUTE)
    finish(busy_host)


@folder_setups("embedded-sqlite-server")
def test_disk_that_is_rolled_back(busy_host: Host, cluster: Cluster | None) -> None:
    """The log is the same in the snapshot, so only the spare's count of ballots can reveal it."""
    host = busy_host
    with host.stopped():
        snapshot = copy_folder(host.home, host.root / "snapshot")
        host.stores.dump(cluster, host.root)
    host.vote(CLEO)
    host.wait(2 * MINUTE)  # too short for a backup
    host.vote(DAN)
    with host.stopped():
        shutil.rmtree(host.home)
        snapshot.rename(host.home)
        host.stores.load(cluster, host.root)
    assert_told_once(host, "[Rr]estore")
    assert_other_vote_goes_on(host)
    restore_over_damage(host)
    finish(host, lost=[CLEO, DAN])


@contextmanager
def behind_pooler(host: Host, cluster: Cluster, servers: Servers) -> Iterator[None]:
    stores = host.stores
    direct = list(stores.urls.values())
    with pgbouncer(servers, cluster, map(stores.conninfo, stores.urls), pool_mode="transaction") as port:
        with host.stopped():
            stores.point_to(*(url.replace(f":{cluster.port}", f":{port}") for url in direct))
        yield
        with host.stopped():
            stores.point_to(*direct)


@folder_setups("embedded-postgresql-trustees", only="postgresql")
def test_pooler_in_transaction_mode_keeps_the_vote_sealed(
    start: Callable[..., Host], cluster: Cluster, servers: Servers
) -> None:
    host = start("sealed")
    with behind_pooler(host, cluster, servers):
        host.set_time(OPENS)
        assert_told_once(host, "pool")
        assert not (host.folder() / "record/open.json").exists()
        assert any("pool" in f"{alert.text} {alert.detail()}" for alert in host.exchange().status().alerts)
    host.set_time(host.now + MINUTE)
    host.open()
    finish(host)


@address_setups(only="postgresql")
def test_pooler_in_transaction_mode_serves_an_address(
    start: Callable[..., Host], cluster: Cluster, servers: Servers
) -> None:
    host = start("sealed")
    with behind_pooler(host, cluster, servers):
        host.open()
        finish(host)
    assert host.messages() == []
