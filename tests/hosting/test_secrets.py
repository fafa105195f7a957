# SPDX-License-Identifier: GPL-3.0-or-later
"""Byte searches of the decrypted backups, the spare and whatever remembers a visit."""

from __future__ import annotations

import fcntl
import os
from collections import defaultdict
from collections.abc import Iterable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from pathlib import Path
from threading import Event

import pytest

from adversarial.disk_search import spellings, unpacked
from evote.office.remote.host_key import HostKey
from evote.office.remote.share_code import ShareCode, is_code
from evote.web._hosting.backup.file import BackupWriter
from evote.web._hosting.result_publishing import is_published
from hosting.drivers.address import SITE_KEY
from hosting.drivers.host import BACKUP_KEY, CLEO, DAN, GIVER, HOLDER, MINUTE, PUBLISHES, VOTERS, Host
from hosting.ending import count, finish
from hosting.matrix import ALL, address_setups, folder_setups
from support.embedded_database import dump
from support.hosted_desk import HOUR
from support.hosted_leftovers import Cast
from support.postgres import Cluster, files_under
from support.waiting import DEADLINE

PEOPLE = [*VOTERS, *VOTERS.values()]


def holding(files: dict[str, bytes], facts: Iterable[str | bytes]) -> set[str]:
    """Return the names of the files that hold one of the facts, however it is written or packed."""
    wanted = set().union(*map(spellings, facts))
    return {
        name
        for name, data in files.items()
        if any(one in part for part in (name.encode(), *unpacked(data)) for one in wanted)
    }


def decrypted_backups(host: Host) -> dict[str, bytes]:
    files = defaultdict(bytes)
    for backup in host.backup_files():
        for name, chunk in host.decrypt(backup):
            files[f"{backup.name}/{name}"] += chunk
    assert files
    return files


def secret_keys(folder: Path) -> Iterator[str | bytes]:
    """Yield the slot key without its version byte, and the code and the encrypted share of a server-held key."""
    yield (folder / "private/slot.key").read_bytes()[1:]
    for file in folder.glob("private/exchange/server-key/*"):
        yield ShareCode(file.parent).read(HostKey.of(None)) if is_code(file.name) else file.read_bytes()


def ballot_traces(host: Host) -> list[str | bytes]:
    return [
        trace for one in host.observed.receipts for trace in Cast((), one.ballot, (one.reference,)).traces
    ]


@folder_setups("sqlite-server", only=ALL)
def test_nothing_that_is_kept_links_a_voter_to_a_ballot(host: Host) -> None:
    keys = set(secret_keys(host.folder()))

    def search() -> None:
        backups, spare, ballots = decrypted_backups(host), files_under(host.spare), ballot_traces(host)
        assert holding(backups, PEOPLE), "The search finds nothing."
        assert not holding(files_under(host.backups), PEOPLE)
        assert not holding(backups, keys)
        assert not holding(spare, [*PEOPLE, *ballots, BACKUP_KEY, bytes.fromhex(BACKUP_KEY)])
        assert not holding(backups, PEOPLE) & holding(backups, ballots)
        assert bool(holding(backups, ballots)) == (host.now >= PUBLISHES)
        with host.stopped():  # closing a file of an open SQLite database would release its locks
            home = files_under(host.home)
        assert not holding(home, PEOPLE) & holding(home, ballots)
        assert all(name.startswith("elections/") for name in holding(home, [*ballots, *keys]))

    code = ShareCode(host.folder() / "private/exchange/server-key").read(
        HostKey.of(None)
    )  # it is encrypted there
    assert {key for key in keys if not holding(files_under(host.spare), [key])} == {code}
    host.wait(HOUR)
    host.vote(CLEO)
    host.wait(11 * MINUTE)
    host.vote(DAN)
    search()
    host.wait_until(PUBLISHES)
    assert not holding(files_under(host.spare), keys - set(secret_keys(host.folder())))
    keys |= set(secret_keys(host.folder()))
    host.cast(host.visit(HOLDER), giver=GIVER)
    search()
    finish(host)
    search()
    assert not holding(files_under(host.spare), keys)


@folder_setups("sqlite-server")
def test_visit_is_not_noted_in_the_vote_and_no_cast_causes_a_backup(host: Host) -> None:
    def kept() -> object:
        with host.stores.transaction("register") as register:
            rows = sorted(register.execute("SELECT * FROM entitlements").fetchall())
        return rows, set(host.folder().rglob("*"))

    def on_other_disks() -> tuple[dict[str, bytes], dict[str, bytes]]:
        """The time of the scheduler's last pass moves on whether or not anybody votes."""
        spare = {
            name: data for name, data in files_under(host.spare).items() if not name.endswith("last-pass")
        }
        return spare, files_under(host.backups)

    before, elsewhere = kept(), on_other_disks()
    browser = host.visit(CLEO)
    assert kept() == before
    host.cast(browser)
    assert on_other_disks() == elsewhere
    host.wait(MINUTE)
    (counter,) = host.spare.glob("*/ballot-count")
    elsewhere[0][str(counter.relative_to(host.spare))] = b"%d " % len(host.observed.receipts)
    assert on_other_disks() == elsewhere
    os.utime(counter, (0, 0))
    host.wait(MINUTE)
    assert counter.stat().st_mtime, "The file's time is that of the last cast (BAK-35)."
    finish(host)


@folder_setups("sqlite-server")
def test_purge_during_a_backup_leaves_no_voter_in_any(host: Host, monkeypatch: pytest.MonkeyPatch) -> None:
    """The backup has read the voters, and goes on once the purge has ended or waits for a lock."""
    purges: list[Future] = []
    has_got_as_far_as_it_can, flock, finish_file = Event(), fcntl.flock, BackupWriter.finish

    def watched_flock(descriptor: int, operation: int) -> None:
        try:
            flock(descriptor, operation | fcntl.LOCK_NB)
        except BlockingIOError:
            has_got_as_far_as_it_can.set()
            flock(descriptor, operation)

    def purge_and_finish(writer: BackupWriter) -> None:
        if is_published(host.folder()) and not purges:
            monkeypatch.setattr(fcntl, "flock", watched_flock)
            purges.append(organiser.submit(host.close_file))
            purges[0].add_done_callback(lambda _: has_got_as_far_as_it_can.set())
            has_got_as_far_as_it_can.wait(DEADLINE)
        finish_file(writer)

    host.wait(HOUR + MINUTE)  # so that a checked backup is kept as well
    host.vote(CLEO)
    assert holding(decrypted_backups(host), PEOPLE)
    monkeypatch.setattr(BackupWriter, "finish", purge_and_finish)
    with ThreadPoolExecutor(1) as organiser:
        count(host)
        purges[0].result(DEADLINE)
    host.wait(MINUTE)
    assert not holding(decrypted_backups(host), PEOPLE)
    assert not files_under(host.spare)
    finish(host)


@address_setups(only=ALL)
def test_database_has_no_voter_and_no_waiting_ballot_in_clear(host: Host, cluster: Cluster | None) -> None:
    """Its files are searched too, since they keep what was deleted. A log archive keeps even the keys (BBD-25)."""

    def rows() -> dict[str, bytes]:
        return {
            f"{row['table']} {row['name']} {row['piece']}": row["data"] for row in dump(host.stores.address)
        }

    def files() -> dict[str, bytes]:
        if not cluster:
            with host.stopped():
                return files_under(host.home)
        cluster.sql("CHECKPOINT")
        named = host.stores.sql(
            "SELECT pg_relation_filepath(oid) FROM pg_class WHERE relkind IN ('r', 't', 'i') AND oid > 16383"
        )
        return {name: (cluster.data / name).read_bytes() for (name,) in named}

    def erasable_keys() -> set[bytes]:
        return {data for name, data in rows().items() if name.startswith("evote_keys key/")}

    def search() -> None:
        found, kept, ballots = rows(), files(), ballot_traces(host)
        assert not holding(found | kept, [*PEOPLE, SITE_KEY, bytes.fromhex(SITE_KEY)])
        assert bool(holding(found | kept, ballots)) == (host.now >= PUBLISHES)
        assert all(holding(kept, [key]) for key in erasable_keys()), "The search finds nothing."
        assert not holding(kept, keys - erasable_keys())
        keys.update(erasable_keys())

    keys: set[bytes] = set()
    host.vote(CLEO)
    search()
    host.wait_until(PUBLISHES)
    host.wait(MINUTE)
    host.cast(host.visit(HOLDER), giver=GIVER)
    search()
    assert keys - erasable_keys()
    finish(host)
    host.wait(MINUTE)
    search()
    assert not [name for name in rows() if " connected/" in name]
    host.close_file()
    search()
    assert not erasable_keys()
