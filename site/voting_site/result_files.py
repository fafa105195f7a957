# SPDX-License-Identifier: GPL-3.0-or-later
"""The files that everybody may download after the count."""

from __future__ import annotations

from pathlib import Path

from evote.documents.render import render_documents
from evote.office.archive.writer import pack_record
from evote.storage.files import write_durably
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress


def published(election: Path) -> Path:
    """Return where they lie."""
    return election / "published"


def is_published(election: Path) -> bool:
    """Tell whether they are all there."""
    return (published(election) / "record.tar").is_file()


def publish(election: Path, progress: Progress = no_progress) -> bool:
    """Verify the record, then write minutes, tables and an archive of it; tell whether it verified."""
    documents, verified = render_documents(election, None, progress)
    if verified:
        for name, data in documents.items():
            write_durably(published(election) / name, data)
        pack_record(election, published(election) / "record.tar")
    return verified
