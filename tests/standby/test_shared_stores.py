# SPDX-License-Identifier: GPL-3.0-or-later
"""Elections in a shared folder keep their register and box in fenced schemas (SRV-14, SRV-17 to SRV-19)."""

import json
import shutil
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, closing
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote import (
    AlreadyVoted,
    BallotBox,
    Choice,
    CouldNotCheck,
    Office,
    ParameterError,
    Trustee,
    encrypt_ballot,
    verify_record,
)
from evote.cli import main
from evote.frontend.files import drop_shared_stores, load_snapshot, snapshot_election
from evote.manifest import Contest, toy_draft
from evote.office import prepare_duty
from evote.office.archive.purge import delete_due, delete_voter_data
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.election_schemas import schema_lock
from evote.office.box.stores.shared_locations import has_own_databases, shared_schema
from evote.office.box.stores.shared_pools import pool_for_folder
from evote.office.setup.election_folder_creation import count_roll
from evote.standby import Mirror, NotActive, SharedFolder, Term
from evote.storage import MemoryStorage
from evote.storage.election.file_closure_markers import record_provisional_result
from evote.storage.files import move
from evote.storage.mirror.lookup_cache import forget_lookups
from support.guide_blocks import SOURCES, blocks
from support.shared_folders import fresh_databases, sql, take_over
from support.waiting import wait_until

pytestmark = pytest.mark.e2e
CODES = {name: f"the long activation code of the {name}" for name in ("chair", "clerk", "observer")}


@pytest.fixture(autouse=True)
def _close_mirrors() -> Iterator[None]:
    yield
    forget_lookups()


@pytest.fixture
def first(postgres, tmp_path) -> SharedFolder:
    folder = SharedFolder.create(tmp_path / "first", fresh_databases(postgres))
    with closing(Mirror(folder.root)) as mirror:
        mirror.upload()
    take_over(folder)
    return folder


def new_election(path: Path, voters: int = 3) -> Office:
    office = Office.create(
        path, toy_draft(Contest.of_lists("Council", {"A": ["One"], "B": ["Two"]}, seats=1))
    )
    office.import_roll({"voter_id": f"v{number}", "name": f"Voter {number}"} for number in range(voters))
    return office


def open_vote(path: Path) -> dict:
    office = new_election(path)
    shares = office.deal_keys(CODES, MemoryStorage())
    office.drill([Trustee.open(path, shares[name], code) for name, code in CODES.items()])
    office.seal()
    office.open_vote()
    with BallotBox.open(path) as box:
        box.cast("v0", ballot(box, "v0"))
    return shares


def ballot(box: BallotBox, voter: str) -> bytes:
    return encrypt_ballot(box.public, box.slot(voter, "council"), Choice.list("a")).to_bytes()


def schemas(folder: SharedFolder) -> set[str]:
    query = "SELECT nspname FROM pg_namespace WHERE nspname LIKE 'election%'"
    register, box = ({name for (name,) in sql(folder, database, query)} for database in ("register", "box"))
    assert register == box
    return box


def restore(source: Path, target: Path) -> int:
    staged = target.with_name(".staged.tmp")

    def write(name: str, data: bytes) -> None:
        if not name.endswith("/"):
            (staged / name).parent.mkdir(parents=True, exist_ok=True)
            with (staged / name).open("ab") as file:
                file.write(data)

    snapshot_election(source, write)
    move(staged, target)
    return load_snapshot(target)


@pytest.mark.smoke
def test_integrators_guide_moves_an_election_to_the_standby(postgres, tmp_path, monkeypatch) -> None:
    monkeypatch.chdir(tmp_path)
    names = {"databases": fresh_databases(postgres)}
    exec("\n".join(blocks(SOURCES / "standby.py")), names)
    office = names["office"]
    assert count_roll(office.folder) == 3
    assert not list(tmp_path.rglob("*.db"))
    assert json.loads((office.folder / "private/stores.json").read_bytes())["version"] == 2
    assert not has_own_databases(office.folder / "private")
    with pytest.raises(NotActive):
        BallotBox.open("first/council")
    with pytest.raises(ParameterError, match="shared databases"):
        office.use_stores("", "")
    with pytest.raises(ParameterError, match="shared databases"):
        BallotBox.open(office.folder, box="sqlite:///box.db")
    with pytest.raises(CouldNotCheck, match="out of a shared folder"):
        BallotBox.open(shutil.copytree(office.folder, "copy"))
    for _ in range(2):
        drop_shared_stores(office.folder)
    assert not schemas(names["second"])


@pytest.mark.smoke
def test_elections_share_their_pools_but_not_their_locks(tmp_path) -> None:
    """SRV-18"""
    folder = SharedFolder.create(tmp_path, "evote")
    folder.write_term(Term(1, "0" * 32))
    one, other = (pool_for_folder(folder, "register") for _ in range(2))
    assert one.engine is other.engine is not one.lock_engine is other.lock_engine
    assert schema_lock("one") != schema_lock("other")


@pytest.mark.smoke
@pytest.mark.parametrize("command", ["status", "verify", "seal", "stores"])
def test_command_on_the_standby_gives_no_verdict(command, tmp_path) -> None:
    (tmp_path / "vote" / "private").mkdir(parents=True)
    SharedFolder.create(tmp_path, "evote")
    result = CliRunner().invoke(main, [command, str(tmp_path / "vote")], catch_exceptions=False)
    assert result.exit_code == 3
    assert "Try again on the active server" in " ".join(result.output.split())


@pytest.mark.parametrize("purge", [delete_voter_data, delete_due])
def test_vote_goes_on_after_a_takeover_and_its_purge_drops_only_its_schemas(first, tmp_path, purge) -> None:
    second = SharedFolder.create(tmp_path / "second", first.databases(), first.site_key())
    with closing(Mirror(second.root)) as mirror:
        mirror.replace_delivery_key()
        shares = open_vote(first.root / "vote")
        other = new_election(first.root / "other")
        with BallotBox.open(first.root / "vote") as old:
            late, again = ballot(old, "v1"), ballot(old, "v2")
            old.cast("v2", ballot(old, "v2"))
            take_over(second)
            with pytest.raises(NotActive):
                old.cast("v1", late)
        assert CliRunner().invoke(main, ["status", str(first.root / "vote")]).exit_code == 3
        mirror.catch_up()
    office = Office(second.root / "vote")
    with BallotBox.open(office.folder) as box:
        box.cast("v1", late)
        with pytest.raises(AlreadyVoted):
            box.cast("v2", again)
    office.close_vote()
    office.start_count()
    for name in ("chair", "clerk"):
        trustee = Trustee.open(office.folder, shares[name], CODES[name])
        trustee.perform(prepare_duty(office.folder, "decrypt", trustee.file))
    assert office.count().seats["council"].questions[0].lists[0].votes == 3
    verify_record(office.record)

    record_provisional_result(office.folder, time.time())
    purge(office.folder, by="operator", now=time.time() + 1000 * 86_400)
    assert schemas(second) == {shared_schema(other.folder / "private")}


def test_open_election_stays_shut_out_when_its_process_takes_over_again(first) -> None:
    folder = new_election(first.root / "vote").folder
    with BoxContext.open(folder) as old:
        take_over(first)
        assert count_roll(folder) == 3
        with pytest.raises(NotActive):
            list(old.register.voters())


def test_snapshot_moves_a_vote_into_a_shared_folder_and_back(first, tmp_path) -> None:
    open_vote(tmp_path / "alone")
    assert restore(tmp_path / "alone", first.root / "vote") == load_snapshot(first.root / "vote") == 1
    assert restore(tmp_path / "alone", first.root / "twin") == 1
    assert len(schemas(first)) == 2
    assert not list(first.root.rglob("*.db"))
    assert restore(first.root / "vote", tmp_path / "back") == 1
    assert (tmp_path / "back/private/box.db").exists()
    with pytest.raises(CouldNotCheck, match="Move it with a backup"):
        BallotBox.open(shutil.copytree(tmp_path / "alone", first.root / "copied"))


@pytest.mark.exhaustive
def test_forty_elections_share_twelve_connections_but_no_rows_or_locks(first) -> None:
    def connections() -> int:
        query = "SELECT count(*) - 1 FROM pg_stat_activity WHERE usename = current_user"
        return sum(sql(first, database, query)[0][0] for database in ("register", "box"))

    def voters(context: BoxContext) -> int:
        with pytest.raises(KeyError), context.register.transaction():
            raise KeyError  # a rollback must not bring back another election's schema
        with context.exclusive_lock():
            return len(list(context.register.voters()))

    sizes = list(range(1, 41))
    with ExitStack() as stack, ThreadPoolExecutor(len(sizes)) as threads:
        opened = [
            stack.enter_context(BoxContext.open(new_election(first.root / f"v{size}", size).folder))
            for size in sizes
        ]
        assert list(threads.map(voters, opened * 3)) == sizes * 3
        with ExitStack() as locks:
            for context in opened[:4]:
                locks.enter_context(context.exclusive_lock())
            assert connections() <= 12
    wait_until(lambda: not connections(), "the connections to close")
