# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of the site's database as lines of JSON, each with a model, its fields and some of its rows.

BAK-13: The site's database is copied at one instant, without sessions, sign-in codes, rate limits, organisers'
emailed links and queued messages. After a restore, an invitation goes on, a reminder is stopped, and an announcement
starts again.

Spec: BAK-13, BAK-16, BAK-18
"""

from __future__ import annotations

import base64
import json
from collections.abc import Generator, Iterator
from datetime import datetime
from itertools import islice
from pathlib import Path
from typing import Any, Final

from django.apps import apps
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.core.exceptions import FieldDoesNotExist, ValidationError
from django.core.management.color import no_style
from django.db import connection, transaction
from django.db.migrations.executor import MigrationExecutor
from django.db.migrations.loader import MigrationLoader
from django.db.models import Q

from evote.storage.files import open_plain
from evote.web._hosting.backup.file import DAMAGED, LATER_RELEASE, BackupError
from voting_site.accounts.models import RateLimitCounter, SignInCode
from voting_site.models import OrganiserLink
from voting_site.outbox.models import PENDING, Mailing, Message, Priority

# ruff: noqa: SLF001 - `_meta` is Django's documented interface

_LEFT_OUT: Final = (Session, SignInCode, RateLimitCounter, OrganiserLink)
_MADE_BY_MIGRATING: Final = ("django_content_type", "auth_permission")
_BATCH: Final = 500


def last_migrations() -> list[tuple[str, str]]:
    """Return the last migration of each application of this release."""
    return list(MigrationLoader(None).graph.leaf_nodes())


def dump_rows() -> Generator[bytes, None, None]:
    """Yield the rows of one instant, in key order, without holding up any writer."""
    with connection.cursor() as cursor:
        # Not `atomic`, which would take SQLite's write lock.
        cursor.execute("BEGIN" if connection.vendor == "sqlite" else "BEGIN ISOLATION LEVEL REPEATABLE READ")
        try:
            for model in apps.get_models(include_auto_created=True):
                if model not in _LEFT_OUT:
                    fields = [field.attname for field in model._meta.concrete_fields]
                    rows = _rows_of(model, fields)
                    while batch := list(islice(rows, _BATCH)):
                        line = {"model": model._meta.label, "fields": fields, "rows": batch}
                        yield json.dumps(line, default=_as_text).encode() + b"\n"
        finally:
            cursor.execute("ROLLBACK")


def _as_text(value: Any) -> str:
    if isinstance(value, bytes | memoryview):
        return base64.b64encode(value).decode()
    return value.isoformat() if isinstance(value, datetime) else str(value)


def _rows_of(model: Any, fields: list[str]) -> Iterator[list[Any]]:
    rows = model._base_manager.order_by("pk")
    if model is Message:  # outcomes stay, or everybody would be invited again
        rows = rows.filter(Q(account__isnull=False) | Q(priority=Priority.BUREAU)).exclude(state__in=PENDING)
    batch = list(rows.values(*fields)[:_BATCH])
    while batch:
        for row in batch:
            changes = _without_queue(row) if model is Mailing else {"content": ""} if model is Message else {}
            yield list((row | changes).values())
        batch = list(rows.filter(pk__gt=batch[-1][model._meta.pk.attname]).values(*fields)[:_BATCH])


def _without_queue(mailing: dict[str, Any]) -> dict[str, Any]:
    """Return what changes in a mailing whose queued messages are left out, so that it does not pass for sent."""
    queued = Message.objects.filter(mailing_id=mailing["id"], state__in=PENDING)
    if mailing["stage"] == Mailing.Stage.STOPPED or not queued.exists():
        return {}
    if mailing["kind"] == Mailing.Kind.REMINDER:  # it would be outdated
        return {"stage": Mailing.Stage.STOPPED}
    # Invitations know whom they have reached. An announcement does not, and had better come twice than never.
    return {"stage": Mailing.Stage.SCHEDULED, "cursor": "", "addressed": 0, "unconfirmed": 0, "sent": 0}


def load_rows(file: Path, migrations: list[tuple[str, str]]) -> bool:
    """Fill an empty database as the backup's release had it; migrate it afterwards.

    Return False, and change nothing, if the site's database has survived.
    """
    executor = MigrationExecutor(connection)
    if not set(migrations) <= set(executor.loader.graph.nodes):
        raise BackupError(LATER_RELEASE)
    try:
        if _is_in_use():
            _verify_same_site(file)
            return False
        executor.migrate(migrations)
        _insert(file, executor.loader.project_state(migrations).apps)
    except (ValueError, LookupError, TypeError, RecursionError, FieldDoesNotExist, ValidationError):
        raise BackupError(DAMAGED) from None
    return True


def _lines(file: Path) -> Iterator[dict[str, Any]]:
    with open_plain(file) as lines:
        yield from map(json.loads, lines)


def _is_in_use() -> bool:
    with connection.cursor() as cursor:
        for table in {*connection.introspection.django_table_names(only_existing=True)} - {
            *_MADE_BY_MIGRATING
        }:
            cursor.execute(f"SELECT 1 FROM {connection.ops.quote_name(table)} LIMIT 1")  # noqa: S608 - our own names
            if cursor.fetchone():
                return True
    return False


def _verify_same_site(file: Path) -> None:
    """Refuse a database that has none of the backup's users, who are known by the microsecond of their creation."""
    users = (line for line in _lines(file) if line["model"] == User._meta.label)
    created = {row[line["fields"].index("date_joined")] for line in users for row in line["rows"]}
    if created and created.isdisjoint(map(_as_text, User.objects.values_list("date_joined", flat=True))):
        raise BackupError(
            "The database of SITE_POSTGRESQL holds another site, and was left alone: name an empty one."
        )


@transaction.atomic
def _insert(file: Path, models: Any) -> None:
    """Insert with plain SQL, since saving a model would date its row anew."""
    quote = connection.ops.quote_name
    with connection.cursor() as cursor:
        for table in _MADE_BY_MIGRATING:  # officers' rights refer to the backup's numbers
            cursor.execute(f"DELETE FROM {table}")  # noqa: S608 - our own names
        for line in _lines(file):
            meta = models.get_model(line["model"])._meta
            fields = [meta.get_field(name) for name in line["fields"]]
            columns, places = (
                ", ".join(quote(field.column) for field in fields),
                ", ".join(["%s"] * len(fields)),
            )
            cursor.executemany(
                f"INSERT INTO {quote(meta.db_table)} ({columns}) VALUES ({places})",  # noqa: S608 - likewise
                [
                    [
                        field.get_db_prep_save(field.to_python(value), cursor.db)
                        for field, value in zip(fields, row, strict=True)
                    ]
                    for row in line["rows"]
                ],
            )
        every_model = models.get_models(include_auto_created=True)
        for statement in connection.ops.sequence_reset_sql(no_style(), every_model):
            cursor.execute(statement)
