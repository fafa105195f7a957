# SPDX-License-Identifier: GPL-3.0-or-later
"""BBD-11, BOX-2: the addresses that the board and the ballot box understand, and those that they refuse by name."""

from __future__ import annotations

from contextlib import closing
from urllib.parse import quote

import pytest
import sqlalchemy as sa

from evote import CouldNotCheck, ParameterError, SqlBoard
from evote.office.box.stores.connect import connect, read_url
from evote.office.box.stores.sql_voter_register import SqlRegister
from evote.storage.sql_board.database import Database
from services.test_sql_board import address_on, assert_plain, opened, secret  # noqa: F401 - a fixture
from support.certificates import loopback_certificate
from support.mariadb import private_mariadb
from support.ports import reserved_port
from support.postgres import url_of

# ruff: noqa: F811 - the fixture `secret`
resilience = pytest.mark.resilience


def use_for_board_and_register(address: str) -> None:
    vote = opened(address)
    vote.cast("voter-a")
    assert vote.finish()["council"]["blue"] == 1
    for _ in ("created", "opened"):
        with closing(SqlRegister(connect(read_url(address)))) as register:
            assert register.untouched()


@resilience
def test_database_in_sql_ascii_works(postgres) -> None:
    postgres.sql("CREATE DATABASE ascii OWNER evote_box ENCODING 'SQL_ASCII' TEMPLATE template0")
    use_for_board_and_register(url_of("evote_box", "ascii", postgres))


@resilience
def test_list_of_hosts_is_understood(postgres) -> None:
    address = address_on(postgres, "postgres")
    use_for_board_and_register(address.replace("@", f"@127.0.0.1:{reserved_port()},"))


@resilience
def test_folder_of_a_socket_is_understood(postgres) -> None:
    folder = quote(str(postgres.data.parent), safe="")
    database = postgres.fresh_database()["dbname"]
    use_for_board_and_register(f"postgresql://postgres@{folder}:{postgres.port}/{database}")


@pytest.mark.parametrize(
    "address",
    [
        "postgresql+psycopg://role:a/b,c%2F?d@one:5433/name?sslmode=verify-full",
        "postgresql+psycopg://role@/name?host=one:5432&host=two:5433&target_session_attrs=read-write",
        "postgresql+psycopg://role@/name?host=/run/postgresql&options=-c+search_path%3Da,b",
        "postgresql+psycopg://role@[fe80::1%eth0]/name",
    ],
)
def test_stored_address_keeps_its_meaning(address) -> None:
    assert read_url(address) == sa.make_url(address)


@pytest.mark.parametrize("rest", ["first@hunter2@host/name", "hunter2,x/name", "hunter2,%zz/name"])
def test_box_refuses_an_address_whose_password_would_pass_for_a_host(rest) -> None:
    with pytest.raises(ParameterError) as caught:
        read_url(f"postgresql://role:{rest}")
    assert_plain(caught.value, "hunter2")


@pytest.mark.parametrize(
    "address",
    [
        "postgresql://user:hunter2@/votes?host={server}&host={server}&port=1",
        "postgresql://user:hunter2@/votes?host=127.0.0.1&port=x",
        "sqlite:///{folder}/a\0b",
    ],
)
def test_odd_address_gets_a_sentence(address, secret, tmp_path) -> None:
    with pytest.raises(ParameterError) as caught:
        SqlBoard.create(secret, address.format(server=f"127.0.0.1:{reserved_port()}", folder=tmp_path))
    assert_plain(caught.value, "hunter2")


def test_folder_is_refused_as_a_file_of_sqlite(secret, tmp_path) -> None:
    with pytest.raises(ParameterError, match="is a folder"):
        SqlBoard.create(secret, f"sqlite:///{tmp_path}")


@resilience
def test_missing_schema_is_a_wrong_address(postgres, secret) -> None:
    address = sa.make_url(address_on(postgres, "postgres")).update_query_dict(
        {"options": "-c search_path=none"}
    )
    with pytest.raises(ParameterError, match="no schema"):
        SqlBoard.create(secret, address.render_as_string(hide_password=False))


@pytest.mark.parametrize(
    ("scheme", "options", "named"),
    [
        ("postgresql", "sslmod=require", "sslmod"),
        ("postgresql", "prepare_threshold=0", "prepare_threshold"),
        ("postgresql", "sslmode=hunter2", "sslmode"),
        ("postgresql", "connect_timeout=hunter2", "connect_timeout"),
        ("postgresql", "application_name=a&application_name=b", "application_name"),
        ("postgresql+psycopg2", "", "+psycopg2"),
        ("mysql+mysqldb", "", "+mysqldb"),
        ("mariadb", "autocommit=true", "autocommit"),
        ("mariadb", "ssl=hunter2", "ssl"),
        ("mariadb", "charset=latin1", "charset"),
        ("mariadb", "ssl_disabled=hunter2", "ssl_disabled"),
        ("mariadb", "ssl_disabled=true&ssl_disabled=false", "ssl_disabled"),
        ("mariadb", "ssl_disabled=true&ssl_verify_cert=true", "ssl_disabled"),
        ("mariadb", "ssl_verify_cert=false&ssl_verify_identity=true", "ssl_verify_cert"),
        ("mariadb", "ssl_ca={folder}/missing", "ssl_ca"),
        ("mariadb", "ssl_key={folder}/missing", "ssl_cert"),
    ],
)
def test_refused_option_or_driver_is_named(scheme, options, named, secret, tmp_path) -> None:
    address = f"{scheme}://user:hunter2@127.0.0.1:{reserved_port()}/votes?{options.format(folder=tmp_path)}"
    with pytest.raises(ParameterError) as caught:
        SqlBoard.create(secret, address)
    assert named in str(caught.value).replace(";", " ").split()
    assert_plain(caught.value, "hunter2")


@resilience
def test_options_of_tls_do_what_they_say(tmp_path) -> None:
    own = loopback_certificate(tmp_path)
    (tmp_path / "other").mkdir()
    other = loopback_certificate(tmp_path / "other")
    with private_mariadb(f"--ssl-cert={own}", f"--ssl-key={own}") as server:
        address = address_on(server, "mariadb")

        def is_encrypted(options: str, host: str = "127.0.0.1") -> bool:
            database = Database(f"{address.replace('127.0.0.1', host)}?{options}", create=False)
            return bool(database.read(sa.text("SHOW STATUS LIKE 'Ssl_cipher'"), {})[0][1])

        assert is_encrypted(f"ssl_ca={own}&ssl_verify_cert=true")
        assert is_encrypted(f"ssl_ca={own}&ssl_disabled=false")
        assert is_encrypted(f"ssl_ca={own}&ssl_verify_identity=false", "localhost")
        assert is_encrypted("ssl_verify_cert=false")
        assert not is_encrypted("ssl_disabled=true")
        for options, host in (
            (f"ssl_ca={other}&ssl_verify_cert=true", "127.0.0.1"),
            ("ssl_verify_cert=true", "127.0.0.1"),
            (f"ssl_ca={own}", "localhost"),
        ):
            with pytest.raises(CouldNotCheck, match="CERTIFICATE_VERIFY_FAILED"):
                is_encrypted(options, host)


@resilience
def test_mariadb_is_used_as_mysql_with_a_password_in_any_script(mariadb) -> None:
    mariadb.sql("GRANT SELECT ON mysql.* TO 'greek'@'127.0.0.1' IDENTIFIED BY 'ψήφος'")
    database = Database(f"mariadb://greek:ψήφος@127.0.0.1:{mariadb.port}/mysql?charset=utf8mb4", create=False)
    with database.begin() as connection:
        assert connection.dialect.name == "mysql"  # the dialect `mariadb` refuses a server of MySQL
