# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the scheduled backups work. Asking changes nothing."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

from evote.phrases import Phrase
from evote.web._hosting.backup.changes import stamp
from evote.web._hosting.backup.folders import SettingNames, why_unwritable
from evote.web._hosting.backup.schedule import IDLE_SECONDS, VOTING_SECONDS
from evote.web._hosting.backup.unit import BackupUnit


def setting_problems(names: SettingNames, backup_to: Path | None, *, has_spare: bool) -> Iterator[Phrase]:
    """Yield why no open vote could be restored with these settings."""
    if not has_spare:
        yield Phrase("{setting} is empty, so a backup cannot restore an open vote.", setting=names.spare)
    if backup_to:
        yield from why_unwritable(names.backup_to, backup_to)
    else:
        yield Phrase(
            "{setting} is empty, so the site makes no backup when a vote's log changes.",
            setting=names.backup_to,
        )


def unit_problems(unit: BackupUnit, now: float) -> Iterator[Phrase]:
    """Yield a sentence if the last backup has failed, or is damaged, overdue or gone."""
    state, interval = unit.read_state(), VOTING_SECONDS if unit.changes().voting else IDLE_SECONDS
    newest = [file.path for file in state.files if file.is_complete][-1:]
    if state.failure:
        yield Phrase("The last scheduled backup reported: {failure}", failure=state.failure)
    elif state.attempted > (state.completed or 0):
        yield Phrase("The last backup holds a damaged vote, so the earlier ones are kept.")
    elif now - (state.completed or 0) > interval + VOTING_SECONDS:
        yield Phrase("There is no recent scheduled backup. Start or restart the site.")
    elif newest and not stamp(newest[0].parent, newest[0].name):
        yield Phrase("The last backup, {file}, is missing.", file=newest[0])
