# SPDX-License-Identifier: GPL-3.0-or-later
"""The built-in register and box pass the conformance suites on PostgreSQL."""

from __future__ import annotations

from collections.abc import Iterator

import pytest
from sqlalchemy.engine import make_url

from evote import Office
from evote.errors import NotOpen, ParameterError, StateError, StorageError
from evote.office.box.stores.connect import connect, read_url
from evote.office.box.stores.sql_box import SqlBox
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.office.setup import election_folder_creation as setup
from support.box_store_conformance import BoxStoreSuite
from support.concurrent_voting import close, encrypted, entered, name, polling_place, verify_kept
from support.honest_server import two_contests
from support.hosted import CODE
from support.register_store_conformance import RegisterStoreSuite


@pytest.mark.e2e
class TestRegisterOnPostgresql(RegisterStoreSuite):
    @pytest.fixture
    def register(self, postgres) -> Iterator[SqlRegister]:
        found = SqlRegister(connect(read_url(postgres.fresh_urls()[0])))
        yield found
        found.close()


@pytest.mark.e2e
class TestBoxOnPostgresql(BoxStoreSuite):
    @pytest.fixture
    def box(self, postgres) -> Iterator[SqlBox]:
        found = SqlBox(connect(read_url(postgres.fresh_urls()[1])))
        yield found
        found.close()


@pytest.mark.smoke
def test_election_runs_on_postgresql(postgres, tmp_path) -> None:
    folder = polling_place(tmp_path / "e", 2, postgres.fresh_urls())
    with entered(folder) as box:
        receipts = [str(box.cast(name(n), ballot).reference) for n, ballot in enumerate(encrypted(folder, 2))]
    close(folder)
    verify_kept(folder, receipts, until="closed")
    assert not (folder / "private" / "box.db").exists()


@pytest.mark.e2e
@pytest.mark.parametrize("is_lost", [False, True])
def test_vote_on_postgresql_is_cancelled_even_without_it(servers, tmp_path, is_lost: bool) -> None:
    server = servers.new("one")
    folder = polling_place(tmp_path / "e", 2, server.fresh_urls())
    office, (first, late) = Office(folder), encrypted(folder, 2)
    with entered(folder) as box:
        receipt = box.cast(name(0), first)
        if is_lost:
            server.kill()
        office.cancel_vote(reason="A list was left out.")
        office.amend()
        with pytest.raises(NotOpen):
            box.cast(name(1), late)
    assert office.verify().cancelled
    if is_lost:
        server.start()
    with entered(folder) as box:
        assert box.check_reference(receipt.reference).cancelled
        assert (box.publish(), box.check_integrity().alerts) == (0, ())
    assert office.archive(tmp_path / "archive", {"Ada": CODE, "Bea": CODE[::-1]})


@pytest.mark.e2e
def test_same_database_for_register_and_box_is_rejected(postgres, tmp_path) -> None:
    register, _ = postgres.fresh_urls()
    with pytest.raises(ParameterError) as caught:
        polling_place(tmp_path / "e", 2, (register, register))
    assert caught.value.check == "BOX-2"


@pytest.mark.e2e
def test_opening_register_database_as_box_raises_storage_error(postgres) -> None:
    register, _ = postgres.fresh_urls()
    SqlRegister(connect(read_url(register))).close()
    with pytest.raises(StorageError) as caught:
        SqlBox(connect(read_url(register)))
    assert caught.value.check == "BOX-2"


@pytest.mark.e2e
def test_box_forces_synchronous_commit_despite_role_default(postgres) -> None:
    """Whatever the role's default is."""
    _, box = postgres.fresh_urls()
    postgres.sql("ALTER ROLE evote_box SET synchronous_commit = 'off'")
    try:
        engine = connect(read_url(box))
        store = SqlBox(engine)
        with engine.connect() as connection:
            assert connection.exec_driver_sql("SHOW synchronous_commit").scalar() == "on"
        store.close()
    finally:
        postgres.sql("ALTER ROLE evote_box RESET synchronous_commit")


@pytest.mark.e2e
def test_same_postgresql_role_for_register_and_box_is_rejected(postgres, tmp_path) -> None:
    register, box = postgres.fresh_urls()
    setup.create_election_folder(tmp_path, two_contests())
    setup.configure_stores(tmp_path, register, box, "")
    postgres.sql(f"GRANT CONNECT, CREATE ON DATABASE {make_url(box).database} TO evote_register")
    postgres.sql("GRANT ALL ON SCHEMA public TO evote_register", database=make_url(box).database)
    postgres.sql(
        "GRANT ALL ON ALL TABLES IN SCHEMA public TO evote_register", database=make_url(box).database
    )
    one = make_url(register)
    shared = make_url(box).set(username=one.username, password=one.password)
    with pytest.raises(StateError) as caught:
        setup.configure_stores(tmp_path, register, shared.render_as_string(hide_password=False), "")
    assert caught.value.check == "BOX-2"


@pytest.mark.e2e
def test_postgresql_login_failure_raises_storage_error_with_cause(postgres) -> None:
    register, _ = postgres.fresh_urls()
    wrong = make_url(register).set(password="wrong")
    for url, word in ((wrong, "password"), (make_url(register).set(database="nowhere"), "nowhere")):
        with pytest.raises(StorageError) as caught:
            SqlRegister(connect(read_url(url.render_as_string(hide_password=False))))
        assert caught.value.check == "BOX-2"
        assert word in str(caught.value)
