# SPDX-License-Identifier: GPL-3.0-or-later
"""The register: who may vote in which contest, and who has voted. It holds no ballot data.

During a cast, the voter's mark carries a ticket so that an interrupted cast can be finished or undone. The same cast
erases it. It is an HMAC under the slot key, which is kept outside both stores and replaced after every publication.

Spec: BOX-3, BOX-6
"""

# ruff: noqa: D102 - the methods are documented in interfaces.py

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import lru_cache
from itertools import groupby, islice
from operator import itemgetter
from typing import Any, BinaryIO, Final

import sqlalchemy as sa

from evote._core.manifest.counting_plan import Unit
from evote._core.record.ballot import Slot
from evote._core.record.roll import RegisteredVoter
from evote._core.record.roll_hashing import RollRow
from evote._internal.progress import reporting_pass, with_progress
from evote.board.turnout import MarkCount
from evote.errors import StateError
from evote.office.box.stores.database import CODE_POINTS, Database
from evote.office.box.stores.interfaces import Attendance, Attendee, Entitlement, InFlight
from evote.office.box.stores.postgresql import qualified_name
from evote.office.box.stores.row_dump import read_rows
from evote.phrases import Phrase

_HOUR: Final = 3600
_RANGE_ROWS: Final = 8192  # rows that can be counted in a few milliseconds
_TABLES: Final = sa.MetaData()
_VOTERS: Final = sa.Table(
    "voters",
    _TABLES,
    sa.Column("voter", CODE_POINTS, primary_key=True),
    sa.Column("name", CODE_POINTS, nullable=False),
    sqlite_with_rowid=False,
)
_RIGHTS: Final = sa.Table(
    "entitlements",
    _TABLES,
    sa.Column("contest", CODE_POINTS, primary_key=True),
    sa.Column("voter", CODE_POINTS, primary_key=True),
    sa.Column("section", CODE_POINTS, nullable=False),
    sa.Column("unit", CODE_POINTS, nullable=False),
    sa.Column("weight", sa.BigInteger, nullable=False),
    sa.Column("state", sa.SmallInteger, nullable=False),
    sa.Column("connected_at", sa.BigInteger, nullable=False),
    sa.Column("voted_at", sa.BigInteger, nullable=False),
    sa.Column("ticket", sa.LargeBinary, nullable=False),
    # Null without voting codes. In the mark's own row, so that one statement sets or removes both (ELG-8).
    sa.Column("voter_key", sa.Text),
    sa.Column("letter", sa.Text),
    sa.Column("signature", sa.LargeBinary),
    sqlite_with_rowid=False,
)
sa.Index("entitlements_of_voter", _RIGHTS.c.voter, _RIGHTS.c.contest)
_IS_IN_FLIGHT = sa.func.length(_RIGHTS.c.ticket) > 0
sa.Index(
    "entitlements_in_flight",
    _RIGHTS.c.contest,
    _RIGHTS.c.voter,
    sqlite_where=_IS_IN_FLIGHT,
    postgresql_where=_IS_IN_FLIGHT,
)
_SALTS: Final = sa.Table(
    "salts",
    _TABLES,
    sa.Column("name", CODE_POINTS, primary_key=True),
    sa.Column("salt", sa.LargeBinary, nullable=False),
    sqlite_with_rowid=False,
)
_VOTERS_PER_INSERT: Final = 2000  # a statement's parameters take far more memory than the roll
_IDS_PER_QUERY: Final = 900  # an old SQLite takes 999 parameters
_READING: Final = Phrase("Reading the roll")
_ROLL_SALT: Final = "roll"
_SALT_OF_ROLL: Final = sa.select(_SALTS.c.salt).where(_SALTS.c.name == _ROLL_SALT)
_RIGHTS_OF: Final = (
    sa.select(_RIGHTS).where(_RIGHTS.c.voter == sa.bindparam("voter")).order_by(_RIGHTS.c.contest)
)
_VOTED: Final = _RIGHTS.c.state == Attendance.VOTED.value
_ANY_TOUCHED: Final = sa.select(_RIGHTS.c.voter).where(_RIGHTS.c.state != Attendance.NONE.value).limit(1)
_NAMED_RIGHTS: Final = _VOTERS.join(_RIGHTS, _VOTERS.c.voter == _RIGHTS.c.voter)
_WHOLE_ROLL: Final = (
    sa.select(_RIGHTS.c.voter, _VOTERS.c.name)
    .add_columns(*_RIGHTS.c["contest", "section", "unit", "weight", "voter_key", "letter"])
    .select_from(_NAMED_RIGHTS)
    .order_by(_RIGHTS.c.voter, _RIGHTS.c.contest)
)
_ROLL_ROWS: Final = (
    sa.select(*_RIGHTS.c["contest", "section", "weight", "voter", "voter_key", "letter"])
    .add_columns(sa.case((_VOTED, _RIGHTS.c.voted_at), else_=0), sa.case((_VOTED, _RIGHTS.c.signature)))
    .select_from(_NAMED_RIGHTS)
    .order_by(_RIGHTS.c.contest, _RIGHTS.c.voter)
)
# The constants are part of the statement, since binding them for each row slows a large import.
_NEW_RIGHT: Final = sa.insert(_RIGHTS).values(
    state=sa.literal_column(str(Attendance.NONE.value)),
    connected_at=sa.literal_column("0"),
    voted_at=sa.literal_column("0"),
)
_COUNT: Final = sa.select(sa.func.count()).select_from(_RIGHTS).where(_VOTED)
_CONFIRMED: Final = sa.select(_COUNT.scalar_subquery() - _COUNT.where(_IS_IN_FLIGHT).scalar_subquery())
# Built once, since building costs more than running. `_change` names the columns to set.
_UPDATE_ONE: Final = sa.update(_RIGHTS).where(
    _RIGHTS.c.contest == sa.bindparam("of_contest"), _RIGHTS.c.voter == sa.bindparam("of_voter")
)
_IF_NEW: Final = _UPDATE_ONE.where(_RIGHTS.c.state == Attendance.NONE.value)
_IF_NOT_VOTED: Final = _UPDATE_ONE.where(~_VOTED)
_IF_TICKET: Final = _UPDATE_ONE.where(_RIGHTS.c.ticket == sa.bindparam("held"))


def _slot(row: sa.Row[Any]) -> Slot:
    return Slot(
        row.contest, row.section, row.unit, row.weight, key=row.voter_key or "", letter=row.letter or ""
    )


def _entitlement(row: sa.Row[Any]) -> Entitlement:
    return Entitlement(
        _slot(row), Attendance(row.state), bool(row.ticket), row.voted_at, bytes(row.signature or b"")
    )


class SqlRegister(Database):
    """A voter register (`RegisterStore`) in SQLite or PostgreSQL.

    Spec: BOX-3, BOX-6
    """

    _kind = "register"
    _tables = _TABLES
    _counted = _CONFIRMED

    def _migrate(self, connection: sa.Connection) -> None:
        """Add the columns of voting codes to the register of an earlier release, which can still read it."""
        columns = sa.inspect(connection).get_columns(_RIGHTS.name, self.schema or None)
        present, table = {column["name"] for column in columns}, qualified_name(connection, _RIGHTS)
        for column in _RIGHTS.columns:
            if column.nullable and column.name not in present:
                kind = column.type.compile(connection.dialect)
                connection.exec_driver_sql(f"ALTER TABLE {table} ADD COLUMN {column.name} {kind}")

    # The roll

    def import_roll(self, voters: Iterable[RegisteredVoter], salt: bytes) -> None:
        everybody = sorted(voters, key=lambda voter: voter.id)  # first: `voters` may be read from this store
        with self.transaction() as connection:
            if connection.execute(_ANY_TOUCHED).first():
                raise StateError("Voters have connected; the roll can no longer change.", check="BOX-3")
            for table in _TABLES.sorted_tables:
                connection.execute(sa.delete(table))
            counted = with_progress(Phrase("Storing the voters"), everybody, len(everybody))
            while batch := list(islice(counted, _VOTERS_PER_INSERT)):
                connection.execute(
                    sa.insert(_VOTERS), [{"voter": voter.id, "name": voter.name} for voter in batch]
                )
                rights = [_new_entitlement_row(voter, slot) for voter in batch for slot in voter.slots]
                connection.execute(_NEW_RIGHT, rights)
            connection.execute(sa.insert(_SALTS).values(name=_ROLL_SALT, salt=salt))

    def roll_salt(self) -> bytes:
        row = self.first_row(_SALT_OF_ROLL)
        return bytes(row.salt) if row else b""

    def voters(self) -> Iterator[RegisteredVoter]:
        yield from self._read_voters(_WHOLE_ROLL)

    def voters_among(self, ids: Iterable[str]) -> Iterator[RegisteredVoter]:
        wanted = iter(sorted(set(ids)))
        while batch := list(islice(wanted, _IDS_PER_QUERY)):
            yield from self._read_voters(_WHOLE_ROLL.where(_RIGHTS.c.voter.in_(batch)))

    def _read_voters(self, statement: sa.Select[Any]) -> list[RegisteredVoter]:
        # Most voters have the same few, and sharing them saves both time and memory.
        @lru_cache(1 << 14)
        def slot(
            contest: str, section: str, unit: str, weight: int, key: str | None, letter: str | None
        ) -> Slot:
            return Slot(contest, section, unit, weight, key=key or "", letter=letter or "")

        @lru_cache(1 << 14)
        def slots(*rights: tuple[Any, ...]) -> tuple[Slot, ...]:
            return tuple(slot(*right) for right in rights)

        right_of = itemgetter(slice(2, None))
        # Holding all rows at once would take much memory, and keep the garbage collector busy.
        with self._converting_errors(), self._readers.connect() as connection:
            by_voter = groupby(connection.execute(statement).yield_per(100), itemgetter(0, 1))
            return [
                RegisteredVoter(voter, name, slots(*map(right_of, rows)))
                for (voter, name), rows in with_progress(_READING, by_voter)
            ]

    def roll_rows(self) -> list[RollRow]:
        """Return what `voters` and `attendance` would, without names or objects. Other registers need not have it."""
        rows: list[Any] = []
        with (
            self._converting_errors(),
            self._readers.connect() as connection,
            reporting_pass(_READING) as report,
        ):
            for batch in connection.execute(_ROLL_ROWS).partitions(100):
                rows += map(tuple, batch)
                report(len(rows))
        return rows

    def assign_units(self, units: Sequence[Unit]) -> None:
        with self.transaction() as connection:
            for unit in units:
                of_unit = sa.and_(_RIGHTS.c.contest == unit.contest, _RIGHTS.c.section.in_(unit.sections))
                connection.execute(sa.update(_RIGHTS).where(of_unit).values(unit=unit.id))

    def set_letters(self, letters: Mapping[str, str]) -> None:
        with self.transaction() as connection:
            for voter, letter in letters.items():
                connection.execute(
                    sa.update(_RIGHTS).where(_RIGHTS.c.voter == voter, ~_VOTED).values(letter=letter)
                )

    # One voter

    def rights(self, voter: str) -> dict[str, Entitlement]:
        return {row.contest: _entitlement(row) for row in self.rows(_RIGHTS_OF, voter=voter)}

    def _change(self, voter: str, contest: str, update: sa.Update, **values: object) -> bool:
        """Update a voter's row if the statement's condition holds; tell whether it did."""
        with self.transaction() as connection:
            done = connection.execute(update, {"of_voter": voter, "of_contest": contest, **values})
            return done.rowcount == 1

    def connect(self, voter: str, contest: str, minute: int) -> None:
        self._change(voter, contest, _IF_NEW, state=Attendance.IN_PROGRESS.value, connected_at=minute)

    def reserve(self, voter: str, contest: str, ticket: bytes, minute: int) -> bool:
        return self._change(
            voter, contest, _IF_NOT_VOTED, state=Attendance.VOTED.value, voted_at=minute, ticket=ticket
        )

    def reserve_signed(self, voter: str, contest: str, ticket: bytes, minute: int, signature: bytes) -> bool:
        state = Attendance.VOTED.value
        return self._change(
            voter, contest, _IF_NOT_VOTED, state=state, voted_at=minute, ticket=ticket, signature=signature
        )

    def replace_signature(self, voter: str, contest: str, signature: bytes) -> None:
        """Replace the signature of an existing mark. Like backups, this is not asked of other registers."""
        self._change(voter, contest, _UPDATE_ONE.where(_VOTED), signature=signature)

    def confirm(self, voter: str, contest: str, ticket: bytes) -> None:
        self._change(voter, contest, _IF_TICKET, held=ticket, ticket=b"", connected_at=0)

    def release(self, voter: str, contest: str, ticket: bytes) -> None:
        state = Attendance.IN_PROGRESS.value
        self._change(
            voter, contest, _IF_TICKET, held=ticket, state=state, voted_at=0, ticket=b"", signature=None
        )

    def in_flight(self) -> list[InFlight]:
        statement = sa.select(_RIGHTS.c.voter, _RIGHTS.c.contest, _RIGHTS.c.ticket).where(_IS_IN_FLIGHT)
        return [InFlight(row.voter, row.contest, bytes(row.ticket)) for row in self.rows(statement)]

    # Counts and lists

    def marks(self) -> list[MarkCount]:
        hour = (_RIGHTS.c.voted_at // _HOUR * _HOUR).label("hour")
        columns = (_RIGHTS.c.contest, _RIGHTS.c.unit, hour)
        counted = sa.select(
            *columns, sa.func.count().label("voters"), sa.func.sum(_RIGHTS.c.weight).label("weight")
        )
        voters, weight = Counter[tuple[str, str, int]](), Counter[tuple[str, str, int]]()
        for key_range in self._key_ranges():
            for row in self.rows(counted.where(_VOTED, key_range).group_by(*columns)):
                key = row.contest, row.unit, int(row.hour)
                voters[key] += int(row.voters)
                weight[key] += int(row.weight)
        return [MarkCount(*key, voters[key], weight[key]) for key in sorted(voters)]

    def _key_ranges(self) -> Iterator[sa.ColumnElement[bool]]:
        """Yield SQL conditions that split the register's table into short ranges: reading SQLite blocks writers."""
        key = _RIGHTS.primary_key.columns
        following = sa.select(*key).order_by(*key).offset(_RANGE_ROWS).limit(1)
        rest: sa.ColumnElement[bool] = sa.true()
        while self.engine.name == "sqlite" and (end := self.first_row(following.where(rest))):
            yield sa.and_(rest, sa.tuple_(*key) < tuple(end))
            rest = sa.tuple_(*key) >= tuple(end)
        yield rest

    def confirmed(self) -> int:
        counted = _COUNT.where(~_IS_IN_FLIGHT)  # marks set during the count may or may not be included
        return sum(self.rows(counted.where(key_range))[0][0] for key_range in self._key_ranges())

    def attendance(self, contest: str) -> list[Attendee]:
        joined = sa.select(_VOTERS, _RIGHTS.c.voted_at, _RIGHTS.c.signature).select_from(_NAMED_RIGHTS)
        statement = joined.where(_RIGHTS.c.contest == contest, _VOTED).order_by(_VOTERS.c.voter)
        return [
            Attendee(row.voter, row.name, row.voted_at, bytes(row.signature or b""))
            for row in self.rows(statement)
        ]

    def connected(self) -> int:
        in_progress = _RIGHTS.c.state == Attendance.IN_PROGRESS.value
        return int(self.rows(sa.select(sa.func.count()).select_from(_RIGHTS).where(in_progress))[0][0])

    def untouched(self) -> bool:
        return self.first_row(_ANY_TOUCHED) is None

    def rebuild(self) -> None:
        self.write(sa.update(_RIGHTS).values(connected_at=0))
        self._rewrite()


def dumped_signatures(file: BinaryIO) -> Iterator[tuple[str, str, bytes]]:
    """Yield the voter, contest and signature of each signed mark in a backup's table `entitlements`."""
    for row in read_rows(_RIGHTS, file):
        if isinstance(signature := row.get("signature"), bytes):
            yield row.get("voter", ""), row.get("contest", ""), signature


def _new_entitlement_row(voter: RegisteredVoter, slot: Slot) -> dict[str, object]:
    """Return the values of `_NEW_RIGHT` for a voter's right to vote in a contest."""
    return {
        "contest": slot.contest,
        "voter": voter.id,
        "section": slot.section,
        "unit": slot.unit,
        "weight": slot.weight,
        "ticket": b"",
        "voter_key": slot.key or None,
        "letter": slot.letter or None,
    }
