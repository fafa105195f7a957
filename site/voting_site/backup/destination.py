# SPDX-License-Identifier: GPL-3.0-or-later
"""Where the site's backups go, and which elections they leave out.

The successor of an election that was restored elsewhere has the same BACKUP_TO, and a restore takes the newest file
there. So the elections that remain here are backed up into a subfolder from then on.

Spec: BAK-40
"""

from __future__ import annotations

import secrets
from pathlib import Path
from typing import Annotated, Final

from django.conf import settings
from pydantic import BaseModel, Field

from evote.errors import EvoteError
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.files import read_bounded, write_durably
from voting_site.backup.replaced_site import replaced_elections, verify_site_not_replaced
from voting_site.backup.spare import election_folders

_FILE: Final = "backups.subfolder"  # no backup holds a file of such a name
_MAX_BYTES: Final = 1 << 20


class _Subfolder(BaseModel, frozen=True):
    """The subfolder of BACKUP_TO in use, and the elections that had been replaced when it was chosen."""

    name: Annotated[str, Field(pattern=r"^remaining-[0-9a-f]+$")]
    replaced: set[Path]

    @property
    def path(self) -> Path:
        return Path(settings.BACKUP_TO, self.name)


def _read_subfolder(site: Path) -> _Subfolder | None:
    try:
        return _Subfolder.model_validate_json(read_bounded(site / _FILE, _MAX_BYTES))
    except (EvoteError, ValueError):  # if one is needed, another is chosen
        return None


def is_wholly_replaced(site: Path) -> bool:
    """Tell whether a restore has left this site nothing of its own to back up."""
    replaced = replaced_elections()
    if not replaced:
        return False
    if any(folder.resolve() == site.resolve() for folder in replaced):  # the site's files are in that folder
        return True
    return not any(
        ElectionFolder(folder).is_office for folder in election_folders() if folder not in replaced
    )


def prepare_subfolder(site: Path) -> Path | None:
    """Return the subfolder for scheduled backups if they need one; raise `StateError` if the whole site is replaced."""
    if is_wholly_replaced(site):
        verify_site_not_replaced()
    replaced = set(replaced_elections())
    subfolder = _read_subfolder(site)  # it outlasts the replaced folders, as their successor does
    # A further restore was made from the subfolder, which is then that successor's.
    if replaced - (subfolder.replaced if subfolder else set()):
        subfolder = _Subfolder(name=f"remaining-{secrets.token_hex(4)}", replaced=replaced)
        write_durably(site / _FILE, subfolder.model_dump_json().encode(), mode=0o600)
        log_for_operator(
            f"An election was restored elsewhere. The others are now backed up into {subfolder.path}."
        )
    if subfolder is None:
        return None
    subfolder.path.mkdir(mode=0o700, exist_ok=True)  # without parents: a missing volume must be noticed
    return subfolder.path


def is_own_subfolder(site: Path, folder: Path) -> bool:
    """Tell whether a folder is the subfolder that this site has, and that no successor uses."""
    subfolder = _read_subfolder(site)
    if not (subfolder and settings.BACKUP_TO):
        return False
    return subfolder.path.resolve() == folder.resolve() and subfolder.replaced.issuperset(
        replaced_elections()
    )
