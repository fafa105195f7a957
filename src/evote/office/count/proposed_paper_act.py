# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether a proposed paper act can still come into force, and whether it already counts.

Spec: PAP-3, RES-5
"""

from __future__ import annotations

from dataclasses import replace

from evote._core.protocol.paper_count import verify_paper_act
from evote._core.protocol.sum_verification import VerifiedClosing, mark_verified
from evote._core.record.paper import PaperAct
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.remote.stored_state import read_state
from evote.storage.election.acts_awaiting_signatures import ActsFolder, paper_number
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location


def is_obsolete(folder: ActsFolder, name: str) -> bool:
    """Tell whether a proposed paper act can never come into force: it is withdrawn, late, or for another closing."""
    if folder.is_in_force(name):
        return False
    closing = folder.closing()
    if closing is None or folder.read(name, PaperAct).closing != closing.signed_bytes():
        return True
    return folder.is_withdrawn(name) or are_minutes_final(folder)


def are_minutes_final(folder: ActsFolder) -> bool:
    """Tell whether the minutes can no longer be proposed afresh."""
    is_hosted = ElectionFolder(folder.directory).is_hosted
    return Remarks(folder.directory).are_final() or (
        is_hosted and read_state(folder.directory).remarks_closed
    )


def with_unlogged_paper(directory: Location, closing: VerifiedClosing) -> VerifiedClosing:
    """Add the next paper act to a closing that was just verified, if a quorum has signed it but no log has it.

    The count must not depend on the log's key (RES-5).
    """
    folder, election, number = ActsFolder(directory), closing.election, len(closing.paper) + 1
    name = folder.paper_proposal() if election.manifest.paper else ""
    if paper_number(name) != number or is_obsolete(folder, name):
        return closing
    received = folder.signatures_received(name, election.keys)
    if received.need and (closing.closing.signatures or received.act.signatures):
        return closing
    act = folder.read(name, PaperAct).replace(signatures=received.act.signatures)
    verify_paper_act(election, closing.closing, act, number)
    return mark_verified(replace(closing, paper=(*closing.paper, act)))
