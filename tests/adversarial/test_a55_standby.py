# SPDX-License-Identifier: GPL-3.0-or-later
"""A55 and A56 with a standby server.

After the count the attacker gets both disks, and so the site key and the delivery keys; the files of etcd and of
both database nodes, with the vote's whole write-ahead log; and every backup that either server made, with their key.
The active server dies in mid-vote with the primary database, and both come back as standbys.
"""

from __future__ import annotations

import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from copy import deepcopy
from hashlib import sha256
from pathlib import Path
from threading import Event, Thread

import pytest

from adversarial import linking_attack
from evote._core.crypto.hybrid_encryption import EncryptionKey
from evote._core.protocol.slot_key import SealedBallot, SlotKey
from evote.office.box.stores.shared_locations import shared_schema
from evote.standby import SharedFolder
from evote.storage.mirror.disk import Disk
from evote.web._hosting.backup.state import ScheduleState
from standby.conftest import sandbox  # noqa: F401 - a fixture
from support.byte_search import MIN_CASTS, ByteSearch
from support.shared_folders import sql
from support.standby.balancer import Balancer
from support.standby.checks import violations
from support.standby.databases import NODES, Databases
from support.standby.mirror_history import MirrorHistory
from support.standby.sandbox import Sandbox
from support.standby.site import Site
from support.standby.two_disks import wait_for_equal_disks
from support.standby.vote import Vote
from voting_site.backup.key import backup_key

# ruff: noqa: F811
pytestmark = pytest.mark.exhaustive


def delivery_keys(site: Site) -> list[EncryptionKey]:
    return [key for name in site.servers for key in Disk(site.folder(name)).delivery_keys()]


def back_up(site: Site, file: Path) -> None:
    command = (sys.executable, "-m", "voting_site", "backup", site.folder(site.active()), file)
    subprocess.run(command, env=site.environment(site.active()), check=True)


@contextmanager
def keeping_backups(scheduled: Path, kept: Path) -> Iterator[None]:
    """Link each scheduled backup into `kept`, before the site deletes it."""
    stop = Event()

    def keep() -> None:
        while not stop.wait(0.2):
            for file in scheduled.glob("[!.]*.evote-backup"):
                with suppress(FileExistsError, FileNotFoundError):
                    (kept / file.name).hardlink_to(file)

    Thread(target=keep, daemon=True).start()
    try:
        yield
    finally:
        stop.set()


def add_history(search: ByteSearch, history: MirrorHistory, keys: list[EncryptionKey]) -> set[str]:
    """Add every version of every file that the keys open; return the names of the secrets among them."""
    opened = set()
    for row, plain, contents in history.versions(keys):
        search.add(f"the row of {row.name}", plain)
        search.add(row.name, contents or b"")
        opened |= {row.name} if row.is_secret and contents else set()
    return opened


def test_databases_disks_and_backups_hold_no_slot_key_and_no_link(sandbox: Sandbox) -> None:
    databases, search, truth = Databases(sandbox, quick=True), ByteSearch(), linking_attack.Vote()
    (scheduled := sandbox.folder / "scheduled").mkdir()
    (kept := sandbox.folder / "kept").mkdir()
    sandbox.enter_context(keeping_backups(scheduled, kept))
    ((first_segment,),) = databases.sql("SELECT pg_walfile_name(pg_current_wal_insert_lsn())")
    site = Site(sandbox, Balancer(sandbox), databases, BACKUP_TO=str(scheduled))
    site.serve_pair()
    history = MirrorHistory(shared := SharedFolder(site.folder("a")))
    stolen = delivery_keys(site)
    vote = Vote(site, MIN_CASTS, publish_every=0, first_number=774_100_930)
    schema = shared_schema(vote.folder / "private")
    for place in range(MIN_CASTS):
        voter = vote.voters[7 * place % MIN_CASTS]
        voter.cast(ballot := voter.prepare())
        search.note_cast([voter.number], ballot.to_bytes(), str(vote.seen.receipts[-1].receipt.reference))
        truth.add((voter.number, ""), ballot.to_bytes())
        stolen += delivery_keys(site)
        if place in (7, 8):
            back_up(site, kept / f"{place}.evote-backup")
        if place == 7:
            site.servers["a"].kill()
            search.add("the first log of a", site.servers["a"].log.read_bytes())
            databases.rejoin(databases.fail_over())
            assert site.active() == "b"
            site.serve("a")
    wait_for_equal_disks(site)
    search.note_slot_keys(site.folder("a").parent)
    backups_of_a = ScheduleState.read(site.folder("a")).files
    assert backups_of_a
    (slot_key,) = search.slot_keys
    (stopped_standby := deepcopy(search)).add_folder(site.folder("a"))
    query = f"SELECT key, square, slot, sealed FROM {schema}.sealed ORDER BY xmin::text::bigint"
    sealed = [SealedBallot(*row) for row in sql(shared, "box", query)]

    record = vote.count()
    at_the_count = {key.public for key in delivery_keys(site)}
    assert violations(record, vote.seen) == {}
    back_up(site, kept / "counted.evote-backup")
    sandbox.wait_until(lambda: not any(file.path.exists() for file in backups_of_a))  # SRV-35
    sandbox.wait_until(lambda: at_the_count.isdisjoint(key.public for key in delivery_keys(site)))  # a minute
    wait_for_equal_disks(site)
    for name in ("a", "b"):
        site.servers[name].kill()
        search.add(f"the log of {name}", site.servers[name].log.read_bytes())
    for file in sorted(kept.iterdir(), key=lambda file: file.stat().st_mtime):
        search.add_backup(file, backup_key(site.folder("a")))

    early_thief = deepcopy(search)
    search.add_folder(site.folder("a").parent)  # both disks, with their temporary and state folders
    databases.flush()
    for node in NODES:
        search.add_folder(data := sandbox.folder / f"postgresql-{node}")
        search.add(f"the log of database {node}", databases.nodes[node].log.read_bytes())
        assert (data / "pg_wal" / first_segment).exists()
        # The log does reach back to the casts, and the tables do have the ballots; a page may cut a value.
        for files, values in (
            ("pg_wal/0*", [row.key for row in sealed]),
            ("base/*/*", truth.digests.values()),
        ):
            held = b"".join(file.read_bytes() for file in data.glob(files))
            assert sum(value in held for value in values) > MIN_CASTS / 2
    for member, program in databases.etcd.items():
        search.add(f"the log of etcd {member}", program.log.read_bytes())
        search.add_folder(sandbox.folder / f"etcd-{member}")
    assert add_history(search, history, delivery_keys(site)) == set()
    assert search.findings() == []
    for order in ("ctid", "xmin::text::bigint, ctid"):
        rows = sql(shared, "box", f"SELECT digest FROM {schema}.ballots ORDER BY {order}")
        assert truth.by_order(truth.digests, [digest for (digest,) in rows]) <= linking_attack.chance(1)

    # The controls are the documented limits: a disk, or only a delivery key, from the time of the vote.
    assert any("server-key/" in name for name in add_history(early_thief, history, stolen))
    stopped_standby.add_folder(record)
    for control in (early_thief, stopped_standby):
        assert {finding.rpartition(": ")[2] for finding in control.findings()} == {"a slot key"}
    assert [sha256(SlotKey(slot_key).open(row)[1]).digest() for row in sealed] == [*truth.digests.values()]
