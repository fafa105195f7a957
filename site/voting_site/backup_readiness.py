# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the scheduled backups work, for `evote-site check` and for the desk's review. It changes nothing."""

from __future__ import annotations

import os
import time
from collections.abc import Iterator

from django.conf import settings

from evote.frontend.commands import translated
from evote.standby import SharedFolder
from voting_site.backup.changes import read_changes
from voting_site.backup.schedule import IDLE_SECONDS, VOTING_SECONDS
from voting_site.backup_state import ScheduleState
from voting_site.configuration import site_folder


def schedule_problems() -> Iterator[str]:
    """Yield why an open vote could not be restored from a scheduled backup, if the site is meant to have any."""
    if not ((settings.SPARE or settings.BACKUP_TO) and (site := site_folder())):
        return
    if not (settings.SPARE or SharedFolder.find(site)):
        yield translated("SPARE is empty, so a backup cannot restore an open vote.")
    state = ScheduleState.read(site)
    interval = VOTING_SECONDS if read_changes(site).is_voting else IDLE_SECONDS
    if not settings.BACKUP_TO:
        yield translated("BACKUP_TO is empty, so the site makes no backup when a vote's log changes.")
    elif not os.access(f"{settings.BACKUP_TO}/.", os.W_OK):
        yield translated(
            "BACKUP_TO: {folder} is not a folder that this user can write to.", folder=settings.BACKUP_TO
        )
    elif state.failure:
        yield translated("The last scheduled backup reported: {failure}", failure=state.failure)
    elif time.time() - (state.completed or 0) > interval + VOTING_SECONDS:
        yield translated("There is no recent scheduled backup. Start or restart the site.")
