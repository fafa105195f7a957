# SPDX-License-Identifier: GPL-3.0-or-later
"""Which backups stay. A damaged box is copied like any other, so the newest files may all be useless.

BAK-33: The schedule keeps at most four of its files. They include the newest, and the newest complete one after which
an integrity check has found each open vote undamaged.

Spec: BAK-33
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from pathlib import Path

from evote.web._hosting.backup.state import KeptFile


def files_to_keep(earlier: Sequence[KeptFile], new: KeptFile) -> list[KeptFile]:
    """Return the new file, and at most three of the earlier ones, which are given oldest first."""
    complete = [file for file in earlier if file.is_complete]
    sound = [file for file in complete if _was_checked(file, new.checks)][-1:]
    unchecked = complete[complete.index(sound[0]) + 1 :] if sound else complete
    # After an act or a publication, the checked file cannot continue the vote. The first one since is then the least
    # likely to be damaged. It also waits until all the votes of a site, each at its own time, have been checked.
    first = [file for file in unchecked if file.period == new.period][:1]
    return [*sound, *first, *complete[-1:], new]


def _was_checked(file: KeptFile, checks: Mapping[Path, float]) -> bool:
    """Tell whether each of a file's votes that is still open was found undamaged after it was written."""
    # The times alone cannot order a check and a backup of the same second.
    return all(
        checks[folder] != before and checks[folder] >= file.finished
        for folder, before in file.checks.items()
        if folder in checks
    )
