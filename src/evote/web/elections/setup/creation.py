# SPDX-License-Identifier: GPL-3.0-or-later
"""Creating a vote atomically: it is built in a staging folder, and one rename makes it exist."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path

from evote._core.manifest.draft import Draft
from evote.office.box.stores.database_locations import has_database_owner, prefer_own_schemas
from evote.office.organiser_api import Office
from evote.office.remote.stored_state import mark_hosted
from evote.storage.files import exists, make_folder, move, remove_tree, storing
from evote.web._hosting.vote_scheduler import VoteScheduler
from evote.web.elections.databases import use_databases
from evote.web.elections.settings import Settings
from evote.web.elections.setup.arguments import verify_name
from evote.web.elections.setup.staging import staging_folder
from evote.web.elections.trustee_accounts import note_policy
from evote.web.elections.votes import name_taken_error


@contextmanager
def creating(
    settings: Settings,
    scheduler: VoteScheduler,
    name: str,
    draft: Draft,
    attachments: Mapping[str, bytes] | None = None,
) -> Iterator[Path]:
    """Yield the folder of a new vote without a roll. It is served only if the block ends normally."""
    verify_name(name)
    target = settings.folder_of(name)
    with staging_folder(settings, name) as folder:
        # A vote that has lost its draft still has ballots.
        if settings.has(name) or has_database_owner(target / "private") or exists(target / "record"):
            raise name_taken_error(name)
        office = Office.create(folder, draft, attachments=attachments, clock=settings.clock)
        prefer_own_schemas(folder / "private")
        if settings.databases:
            use_databases(office, settings.databases)
        mark_hosted(folder)
        note_policy(folder, draft.policy)
        yield folder
        remove_tree(target)  # earlier releases built the vote there, and may have been killed
        with storing(target):
            make_folder(target.parent)
            move(folder, target)
        scheduler.adopt(target)
