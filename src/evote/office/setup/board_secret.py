# SPDX-License-Identifier: GPL-3.0-or-later
"""Handing an election that was prepared in a folder over to a `Board`.

Spec: BBD-8, ACT-1
"""

from __future__ import annotations

from evote._core.manifest.sealed_manifest import Software
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE
from evote._core.record import paths
from evote._internal.clock import Clock
from evote.keys.draft_sealing import propose_with_software
from evote.keys.sealed_election import SealedElection
from evote.office.box.shared_box_resources import BoxContext
from evote.office.setup.hosting import verify_unsealed
from evote.office.setup.sealing import verify_folder_setup
from evote.office.setup.validation import StoredRoll
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.file_location_type import Location


def propose_secret(
    directory: Location, clock: Clock, software: Software = UNSPECIFIED_SOFTWARE
) -> SealedElection:
    """Make the checks of the sealing, and return a new secret for the folder's draft, roll and key."""
    with BoxContext.open(directory, clock=clock) as context:
        verify_unsealed(directory)
        draft = read_draft(directory)
        setup = verify_folder_setup(context)
        roll = StoredRoll(context, draft).roll
    files = {one.file: setup.professions[paths.profession_path(one.file)] for one in draft.attachments}
    return propose_with_software(draft, setup.keys, setup.drill, roll, setup.circle, files, software)
