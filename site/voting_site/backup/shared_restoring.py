# SPDX-License-Identifier: GPL-3.0-or-later
"""What differs when a backup is restored as a shared site.

SRV-31: `restore --postgresql` makes a new site key, holds the lease, and applies the restore table (BAK-4). Only then
does it erase the subfolders of the recovery folder that it used.

Spec: SRV-31
"""

from __future__ import annotations

import json
from pathlib import Path
from typing import Final

from evote.frontend.files import write_durably
from evote.office.spare_erasure import detach_spare
from evote.storage.files import is_file, read_bounded
from evote.web._hosting.backup.file import BackupError
from voting_site.backup.index import WORK_FOLDER, IndexedElection
from voting_site.backup.other_files import OtherFiles
from voting_site.backup.restoring import Restoration
from voting_site.configuration import FILE

_RESUMED: Final = f"{WORK_FOLDER}/resumed"  # lists the elections that cannot continue
_MAX_BYTES: Final = 1 << 20


class SharedRestoration(Restoration):
    """Takes the keys from the recovery folder as any restore does, and then gives that folder up."""

    def verify_latest(self, others: OtherFiles) -> None:
        """Check as any restore does, unless this one has already given the recovery folder up."""
        if not is_file(self.site / _RESUMED):
            super().verify_latest(others)

    def resume_elections(self) -> None:
        """Apply the restore table to each election, and say what became of it."""
        # Once a subfolder is erased, the table would no longer let its vote continue.
        if not is_file(self.site / _RESUMED):
            self._restore_all(dry_run=False)
            write_durably(self.site / _RESUMED, json.dumps(self._stopped).encode())
        self._stopped = json.loads(read_bounded(self.site / _RESUMED, _MAX_BYTES) or b"[]")
        self._for_each(self._detach)
        self._advise_on_old_site(
            "Once this one has its standby, erase the old folders, databases and recovery folder, which hold secrets."
        )

    def _verify_spare_is_lost(self, election: IndexedElection) -> None:
        """Refuse to give a vote up while the old site, which may have its keys, is on this machine."""
        old = Path(self.index.site)
        if is_file(old / FILE) and not old.samefile(self.site):
            raise BackupError(
                f"{election.name} is under way, and could not continue from this backup alone. Keep the old site "
                f"until the vote has ended, or stop it and repeat this command with: --spare {old}"
            )

    def _detach(self, election: IndexedElection) -> None:
        if self._has(election):
            detach_spare(self.site / election.name)
