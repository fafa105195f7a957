# SPDX-License-Identifier: GPL-3.0-or-later
"""The service's check of a reference: in the log, and then among the ballots that await publication.

Spec: REF-4
"""

from __future__ import annotations

from dataclasses import replace

from evote._core.record.ballot import Ballot
from evote._core.record.ballot_reference import read_reference
from evote.errors import StateError, StorageError
from evote.office.box.shared_box_resources import BoxContext
from evote.storage.election.ballot_lookup import check_reference_in, section_names
from evote.storage.election.reference_verdict import ReferenceVerdict
from evote.storage.election.verified_log_cache import LogCache


def check_reference(context: BoxContext, text: str, known: LogCache) -> ReferenceVerdict:
    """Check an untrusted reference; see `BallotBox.check_reference`."""

    def look_in_log() -> ReferenceVerdict:
        return check_reference_in(context.record, context.election, text, context.clock(), known)

    verdict = context.record.while_still(look_in_log)
    if not _may_be_waiting(verdict):
        return verdict
    try:
        waiting = context.ballots.waiting(read_reference(context.election, text).leaf_hash)
    except (StateError, StorageError):  # the verdict on the log stands
        return verdict
    if isinstance(waiting, bytes):
        section = section_names(context.election, Ballot.from_bytes(waiting))
        return replace(verdict, waiting="found", section=section)
    # A publication may have run meanwhile. It logs a ballot before it removes the sealed copy.
    verdict = context.record.while_still(look_in_log)
    return replace(verdict, waiting=waiting) if _may_be_waiting(verdict) else verdict


def _may_be_waiting(verdict: ReferenceVerdict) -> bool:
    """Tell whether to look in the box. Without a valid signature, nobody may ask what it holds."""
    return verdict.signature and not verdict.cancelled and verdict.presence in ("pending", "unknown")
