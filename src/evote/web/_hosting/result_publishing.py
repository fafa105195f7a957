# SPDX-License-Identifier: GPL-3.0-or-later
"""The result files that everybody may download after the count: minutes, tables and the record's archive."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any

from evote.board import ElectionFolder
from evote.board.file_closure_markers import provisional_result_time, record_provisional_result
from evote.board.file_repair import damaged_file_error
from evote.documents import read_contest_result, render_documents
from evote.errors import VerificationError
from evote.office.organiser_api import Office
from evote.storage.files import is_file, read_bounded, write_durably
from evote.verify import Progress, no_progress


def results_folder(election: Path) -> Path:
    """Return the folder that holds an election's result files."""
    return election / "published"


def is_published(election: Path) -> bool:
    """Tell whether all of an election's result files exist, by looking for the archive that is written last."""
    return is_file(results_folder(election) / "record.tar")


def read_published_results(election: Path) -> dict[str, Any]:
    """Return an election's published `results.json`."""
    data = read_bounded(path := results_folder(election) / "results.json", 256 << 20)
    try:
        results = json.loads(data)
    except ValueError:
        raise damaged_file_error(path) from None
    if not isinstance(results, dict):
        raise damaged_file_error(path)
    return results


def show_provisional_result(election: Path) -> None:
    """Let the site show a counted election's result while its minutes lack signatures."""
    record_provisional_result(election, time.time())


def shows_provisional_result(election: Path) -> bool:
    """Tell whether `show_provisional_result` was called, unless a corrected paper count awaits its new result."""
    if not provisional_result_time(election):
        return False
    record = ElectionFolder(election).record
    if record.paper_acts():
        public = record.election()
        try:
            for contest in public.manifest.contests:
                read_contest_result(record, public, contest)
        except VerificationError:
            return False
    return True


def publish(election: Path, progress: Progress = no_progress) -> bool:
    """Verify an election's public record and, if it is valid, write the minutes, result tables and archive.

    Return whether it was valid.
    """
    documents, verified = render_documents(election, None, progress)
    if verified:
        for name, data in documents.items():
            write_durably(results_folder(election) / name, data)
        Office(election).pack_record(results_folder(election) / "record.tar")
    return verified
