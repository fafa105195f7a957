# SPDX-License-Identifier: GPL-3.0-or-later
"""What sealing an election again would change, before any seal is proposed.

Spec: ACT-1
"""

from __future__ import annotations

from evote._core.record import paths
from evote._core.record.keys import KeyRecord
from evote.errors import REFUSALS
from evote.office.box.shared_box_resources import BoxContext
from evote.office.documents.seal_differences import describe_differences
from evote.office.setup.validation import StoredRoll, build_manifest, read_ceremony
from evote.phrases import Phrase
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import KEYS_FILE
from evote.storage.file_location_type import Location


def changes_since_seal(directory: Location) -> list[Phrase]:
    """Say how the set-up differs from its seal; nothing if it has none, or cannot be sealed again."""
    record = ElectionFolder(directory).record
    if not record.has(paths.SEAL) or record.has(paths.OPEN):
        return []
    try:
        with BoxContext.open(directory) as context:
            manifest = build_manifest(StoredRoll(context, read_draft(directory)), check_candidates=False)
        keys, former = read_ceremony(directory, KEYS_FILE, KeyRecord), record.election()
    except REFUSALS:
        return []  # the check list and the sealing say what is wrong
    return describe_differences(former, manifest, keys.digest())
