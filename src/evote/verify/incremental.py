# SPDX-License-Identifier: GPL-3.0-or-later
"""Incremental verification of a record against an older copy.

Spec: REC-8
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import replace

from evote._core.record.checkpoint import Checkpoint
from evote.errors import REFUSALS, CouldNotCheck, StateError
from evote.storage.election.packed_record import open_if_packed
from evote.storage.election.record_folder import RecordFolder
from evote.storage.file_location_type import RecordSource
from evote.storage.tar_storage import is_on_disk
from evote.verify.audit import audit_record
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions
from evote.verify.report import Report, Stage, no_progress


def audit_since(
    path: RecordSource,
    older: RecordSource,
    *,
    means: VerifyOptions,
    until: Stage = "end",
    election: bytes | str = b"",
    progress: Progress = no_progress,
) -> Report:
    """Verify what was added to a record since an older copy, and that nothing else changed.

    Only parts of the older copy that this user has verified with this software are trusted; the rest is verified now.

    Args:
        path: The newer record, as in `audit_record`; untrusted.
        older: The older copy, likewise; untrusted.
        means: Must include a cache, unless the newer record is outside the file system; that one is verified whole.
        until: As in `audit_record`, for the newer record.
        election: Likewise.
        progress: Called as ballots are verified.

    Returns:
        The report on the newer record. A log that did not grow from the older one is a finding (BRD-15).

    Raises:
        StateError: `means` has no cache.
        CouldNotCheck: The older copy cannot be read, or extends the newer one.

    Spec: REC-8, BRD-15
    """
    try:
        path = open_if_packed(path)
    except REFUSALS:  # the audit reports it
        return audit_record(path, until=until, election=election)
    if means.certificates is None and is_on_disk(path):
        raise StateError("Certificates are needed to know what was verified before.", check="REC-8")
    means = replace(means, trusting=True, earlier=_older_checkpoint(older, RecordFolder(path)))
    return audit_record(path, until=until, election=election, progress=progress, means=means)


def _older_checkpoint(older: RecordSource, newer: RecordFolder) -> Checkpoint:
    """Return the log checkpoint of an older copy of the record; raise CouldNotCheck if that copy is faulty.

    Its faults are never blamed on the newer copy.
    """
    head = None
    with suppress(*REFUSALS):  # the audit reports it
        head = newer.log(newer.election()).checkpoint
    try:
        copy = RecordFolder(open_if_packed(older))
        log = copy.log(copy.election())
        is_stale = (
            head is not None and head.size < log.checkpoint.size and log.root_at(head.size) == head.root
        )
    except REFUSALS as error:
        raise CouldNotCheck(
            "The older copy cannot be compared: {earlier}", earlier=error, check="REC-8"
        ) from None
    if is_stale:
        raise CouldNotCheck(
            "The copy given as older extends the other one: swap them, or get the latest record.",
            check="REC-8",
        )
    return log.checkpoint
