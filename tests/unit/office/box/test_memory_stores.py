# SPDX-License-Identifier: GPL-3.0-or-later
"""The register and the box of an election that is not in a folder (STO-3, BOX-2)."""

from __future__ import annotations

import gc
import pickle
import shutil
import sqlite3
import weakref
from collections.abc import Iterator
from concurrent.futures import Executor, Future
from pathlib import Path
from unittest.mock import Mock

import pytest
from sqlalchemy import NullPool, create_engine

from evote.box import BallotBox
from evote.errors import ParameterError, StorageError
from evote.office.box.stores.connect import memory_database
from evote.office.box.stores.sql_box import SqlBox
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.storage import MemoryStorage, StoragePath, read_files
from evote.storage.folder import FolderStorage
from support import honest_server
from support.box_store_conformance import BoxStoreSuite
from support.register_store_conformance import RegisterStoreSuite
from support.small_election import OPENS, Clock, World, encrypt


class OtherStorage(FolderStorage):
    """To the library, a subclass is neither a folder nor memory."""


class TestRegisterInMemory(RegisterStoreSuite):
    @pytest.fixture
    def register(self) -> Iterator[SqlRegister]:
        storage = MemoryStorage()  # kept alive during the test
        yield memory_database(storage, SqlRegister, "", create=True)  # noqa: PT022


class TestBoxInMemory(BoxStoreSuite):
    @pytest.fixture
    def box(self) -> Iterator[SqlBox]:
        storage = MemoryStorage()
        yield memory_database(storage, SqlBox, "", create=True)  # noqa: PT022


@pytest.mark.e2e
def test_ballots_in_memory_survive_reopening_and_are_freed_with_storage(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(sqlite3, "connect", connect := Mock(wraps=sqlite3.connect))
    folder = honest_server.open_office(StoragePath(MemoryStorage()))
    with honest_server.enter(folder) as box:
        ballot = honest_server.encrypt(box, "ada", "one", "blank").to_bytes()
        receipt = box.cast("ada", ballot)
    with honest_server.enter(folder) as box:
        assert (box.receipt(ballot), box.status("ada")["one"]) == (receipt, "voted")
    honest_server.close_office(folder)
    assert [call.args for call in connect.call_args_list] == [(":memory:",)] * 2
    storage = weakref.ref(folder.storage)
    del folder, box
    gc.collect()
    assert storage() is None


def test_in_memory_database_keeps_its_data_after_interrupted_transaction(world: World) -> None:
    register = world.context().register
    with register.transaction() as connection:
        connection.exec_driver_sql("DELETE FROM entitlements")
        connection.invalidate()  # as SQLAlchemy does after Ctrl-C in a statement
        connection.rollback()
    assert set(register.rights("bea")) == {"council", "board"}


def test_opening_ballot_box_from_file_copy_without_databases_raises_storage_error(world: World) -> None:
    with pytest.raises(StorageError) as caught:
        BallotBox.open(MemoryStorage(read_files(world.directory)))
    assert caught.value.check == "BOX-2"


def test_ballot_box_on_custom_storage_requires_both_database_urls(opened: Path, tmp_path: Path) -> None:
    storage = OtherStorage(shutil.copytree(opened, tmp_path / "election"))
    urls = {name: f"sqlite:///{storage.root}/private/{name}.db" for name in ("register", "box")}
    for given in ({}, {"box": urls["box"]}, {"register": urls["register"]}):
        with pytest.raises(ParameterError, match="give a database URL for each"):
            BallotBox.open(storage, **given)
    with BallotBox.open(storage, **urls, clock=Clock(OPENS + 60)) as box:
        assert box.cast("bea", encrypt(box, "bea", "council").to_bytes())


def test_store_that_is_neither_url_nor_engine_is_refused(opened: Path) -> None:
    with pytest.raises(ParameterError, match="Pass `box` as str"):
        BallotBox.open(opened, box=object())


@pytest.mark.parametrize("url", ["sqlite://", "sqlite:///:memory:", "sqlite:///file:x?mode=memory&uri=true"])
def test_in_memory_sqlite_database_is_rejected_for_election_stored_on_disk(opened: Path, url: str) -> None:
    for given in (url, create_engine(url, poolclass=NullPool)):
        with pytest.raises(ParameterError) as caught:
            BallotBox.open(opened, box=given)
        assert caught.value.check == "BOX-2"


def test_proof_worker_verifies_ballot_of_election_stored_in_memory(world: World) -> None:
    class Pickling(Executor):
        def submit(self, call: object) -> Future:
            (future := Future()).set_result(pickle.loads(pickle.dumps(call))())
            return future

    with BallotBox.open(world.directory, proofs=Pickling(), clock=world.clock) as box:
        assert box.cast("bea", encrypt(box, "bea", "council").to_bytes())
