# SPDX-License-Identifier: GPL-3.0-or-later
"""From the address of a database to this process's connections to it. No error quotes the address, for its password.

Spec: BBD-11
"""

from __future__ import annotations

import logging
import weakref
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path
from threading import Semaphore
from typing import Final, Literal, LiteralString

import sqlalchemy as sa

from evote._internal.host_process import notice_fork, reset_after_fork
from evote.errors import EvoteError, ParameterError, WrongFile, storage_error
from evote.phrases import printable
from evote.storage.database import mariadb, postgresql, sqlite
from evote.storage.database.address import DRIVERS, has_usual_driver, parse_address
from evote.storage.database.engine import QUEUE_SECONDS, make_engine, pool_size, reconnect_after_fork
from evote.storage.election.private_folder import warn_if_remote
from evote.storage.files import is_file, is_folder
from evote.storage.folder import create_file

# Each deadline outlasts the one before: the next writer survives a frozen one, and hears why a wait has ended.
IDLE_SECONDS: Final = 10
LOCK_SECONDS: Final = 20
SILENT_SECONDS: Final = 30
Creation = bool | Literal["later"]
"""Whether a missing file of SQLite is made. With `later`, it is neither made nor missed until it is used."""


class Pool:
    """A process's connections to one address. All its boards share them, and they close with the last."""

    def __init__(self, url: sa.URL) -> None:
        size = pool_size()
        self.engine = _ENGINES[url.get_backend_name()](url, size)
        # Writers wait for one another, and must leave a connection to the readers.
        self._most_writers = 1 if url.get_backend_name() == "sqlite" else size - 1
        self.identity_query: sa.TextClause | None = None
        self._admit_writers()
        reconnect_after_fork(self.engine)
        reset_after_fork(self, Pool._admit_writers)
        sa.event.listen(self.engine, "handle_error", _log_failed_ping)
        weakref.finalize(self, _close, self.engine)

    def _admit_writers(self) -> None:
        self._writers = Semaphore(self._most_writers)

    @contextmanager
    def writing(self) -> Iterator[None]:
        """Wait until a connection can be spared for a transaction."""
        writers = self._writers
        if not writers.acquire(timeout=QUEUE_SECONDS):
            raise sa.exc.TimeoutError
        try:
            yield
        finally:
            writers.release()


_POOLS: Final[weakref.WeakValueDictionary[sa.URL, Pool]] = weakref.WeakValueDictionary()


def find_pool(address: str, *, create: Creation) -> Pool:
    """Return the pool of an address, without connecting. Only with `create` is a missing file of SQLite made."""
    try:
        url = _parse(address)
        if url.get_backend_name() == "sqlite":
            url = url.set(database=str(_find_file(url, create=create)))
        return _POOLS.get(url) or _POOLS.setdefault(url, Pool(url))
    except ImportError as error:
        raise _refusal(
            "The database's driver {driver} is not installed. For PostgreSQL, install psycopg[binary]; for MariaDB "
            "or MySQL, install pymysql.",
            driver=printable(error.name or "psycopg"),  # its error has no name if libpq is missing
        ) from None
    except EvoteError:  # some are a `ValueError`
        raise
    except (sa.exc.ArgumentError, ValueError):
        raise _not_an_address() from None


def checked_address(address: str) -> sa.URL:
    """Refuse what `find_pool` would, as far as that touches neither a file nor a server."""
    try:
        url = _parse(address)
    except (sa.exc.ArgumentError, ValueError) as error:
        raise (error if isinstance(error, EvoteError) else _not_an_address()) from None
    if url.get_backend_name() == "sqlite":
        _verify_names_file(url)
    else:
        find_pool(address, create=False)
    return url


def _parse(address: str) -> sa.URL:
    scheme, _, rest = address.strip().partition("://")
    user, _, from_password = rest.partition(":")
    # An error would show the password's rest as the host.
    if not scheme.startswith("sqlite") and "/" not in user and from_password.count("@") > 1:
        raise _refusal("In the database's address, write an @ of the password as %40.")
    url = parse_address(address.strip())
    if url is None or (
        url.get_backend_name() == "mysql" and not url.database
    ):  # only PostgreSQL has a default
        raise _not_an_address()
    if not has_usual_driver(url):
        raise _refusal(
            "The driver must be {driver}; leave {other} out of the address.",
            driver=DRIVERS[url.get_backend_name()],
            other=f"+{url.get_driver_name()}",
        )
    return url


def _verify_names_file(url: sa.URL) -> None:
    if not url.database or url.database == ":memory:" or url.query or url.host:
        raise _refusal("SQLite needs a file, and no options, as in sqlite:////srv/votes.db.")


def _find_file(url: sa.URL, *, create: Creation) -> Path:
    _verify_names_file(url)
    path = Path(url.database or "").absolute()  # the program may change its working directory
    try:
        if is_folder(path):
            raise _refusal(
                "{name} is a folder. SQLite needs a file, as in sqlite:////srv/votes.db.",
                name=printable(path),
            )
        if create is True and not is_file(path):
            create_file(path, b"", mode=0o600)
        has_file = is_file(path) or (create == "later" and is_folder(path.parent))
    except OSError as error:
        raise storage_error(error, "{name}: {reason}.", name=printable(path), check="BBD-11") from None
    if not has_file:
        raise WrongFile(
            "There is no database {name}. Correct its address; the file is made only when an election is created.",
            name=printable(path),
            check="BBD-11",
        )
    warn_if_remote(path)
    return path


def _sqlite_engine(url: sa.URL, size: int) -> sa.Engine:
    path = Path(url.database or "")
    # With `rw`, a file that is deleted later is not made anew.
    engine = make_engine(url.set(database=path.as_uri(), query={"uri": "true", "mode": "rw"}), size)
    # One download fills a connection's whole cache.
    sqlite.configure(engine, path, lock_seconds=LOCK_SECONDS, cache_kib=2048)
    return engine


def _postgresql_engine(url: sa.URL, size: int) -> sa.Engine:
    _refuse_options(postgresql.unknown_options(url.query))
    _refuse_repeated_options(url, repeatable=("host", "port"))
    if wrong := postgresql.wrong_options(url.query):
        raise _refusal("In the database's address, the option {option} has a wrong value.", option=wrong[0])
    # A mere read then leaves no transaction open, which would have no deadline and tie up a pooler's connection.
    engine = make_engine(url, size, isolation_level="AUTOCOMMIT")
    postgresql.configure(engine, silent_seconds=SILENT_SECONDS)
    return engine


def _mariadb_engine(url: sa.URL, size: int) -> sa.Engine:
    _refuse_options([name for name in url.query if name not in mariadb.OPTIONS])
    _refuse_repeated_options(url)
    try:
        arguments = mariadb.connect_arguments(url, silent_seconds=SILENT_SECONDS)
    except mariadb.BadOption as error:
        raise _refusal(
            "In the database's address, the option {option} has a wrong value, names a file that cannot be used, or "
            "contradicts another option.",
            option=str(error),
        ) from None
    # A read under the lock must see all that was committed before it.
    return make_engine(url.set(query={}), size, connect_args=arguments, isolation_level="READ COMMITTED")


_ENGINES: Final = {"sqlite": _sqlite_engine, "postgresql": _postgresql_engine, "mysql": _mariadb_engine}


def _log_failed_ping(context: sa.engine.ExceptionContext) -> None:
    # A connection that the server has closed costs no time, and is nothing to report.
    reason = str(context.original_exception)
    if context.is_pre_ping and ("no answer" in reason or "timed out" in reason):
        logging.getLogger("evote").warning("A connection to the database has gone silent; opening another.")


def _close(engine: sa.Engine) -> None:
    notice_fork()  # a child must not close its parent's connections
    engine.dispose()


def _refuse_options(names: Sequence[str]) -> None:
    if names:
        raise _refusal(
            "The option {option} is not accepted; check its spelling, or leave it out of the address.",
            option=printable(names[0]),
        )


def _refuse_repeated_options(url: sa.URL, repeatable: Sequence[str] = ()) -> None:
    for name, values in url.normalized_query.items():
        if len(values) > 1 and name not in repeatable:
            raise _refusal("The database's address has the option {option} more than once.", option=name)


def _not_an_address() -> ParameterError:
    return _refusal(
        "Give the database's address as sqlite:////srv/votes.db, postgresql://USER:PASSWORD@HOST/NAME or "
        "mariadb://USER:PASSWORD@HOST/NAME."
    )


def _refusal(sentence: LiteralString, **values: str) -> ParameterError:
    return ParameterError(sentence, argument="url", check="BBD-11", **values)
