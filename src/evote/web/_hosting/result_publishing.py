# SPDX-License-Identifier: GPL-3.0-or-later
"""The result files that everybody may download after the count: minutes, tables and the record's archive."""

from __future__ import annotations

import json
import time
from pathlib import Path
from typing import Any, BinaryIO, Final

from evote.errors import CouldNotCheck, VerificationError
from evote.office.documents.record_reader import read_contest_result
from evote.office.documents.render import lay_out_documents, notice_missing_pdf, typeset
from evote.office.organiser_api import Office
from evote.phrases import Phrase
from evote.storage.election.file_closure_markers import provisional_result_time, record_provisional_result
from evote.storage.election.file_repair import damaged_file_error
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, paths_in, read_bounded, remove_file, write_durably
from evote.verify.log_audit import Progress
from evote.verify.report import no_progress

_LAYOUTS: Final = "private/layouts"
"""The minutes that await the typesetter, so that another attempt need not verify the record again."""
_MAX_BYTES: Final = 256 << 20


def results_folder(election: Path) -> Path:
    """Return the folder that holds an election's result files."""
    return election / "published"


def is_published(election: Path) -> bool:
    """Tell whether all of an election's result files exist, by looking for the archive that is written last."""
    return is_file(results_folder(election) / "record.tar")


def read_results(file: BinaryIO, path: Location) -> dict[str, Any]:
    """Parse a published `results.json`."""
    try:
        results = json.loads(file.read(_MAX_BYTES))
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

    Return whether it was valid. If the typesetter dies, a notice says that the PDF is missing.
    """
    documents, layouts, verified = lay_out_documents(election, None, progress)
    if not verified:
        return False
    for name, data in documents.items():
        write_durably(results_folder(election) / name, data)
    for name, layout in layouts.items():
        write_durably(election / _LAYOUTS / f"{name}.json", json.dumps(layout).encode(), mode=0o600)
    if failure := typeset_missing_minutes(election):
        notice_missing_pdf(failure)
    Office(election).pack_record(results_folder(election) / "record.tar")
    return True


def typeset_missing_minutes(election: Path) -> Phrase | None:
    """Write each PDF that `publish` has laid out, and return why that failed, if it did."""
    for path in paths_in(election / _LAYOUTS, "minutes-*.json", leftovers=True):
        try:
            files = typeset(json.loads(read_bounded(path, _MAX_BYTES)), path.stem)
        except CouldNotCheck as error:
            return error.phrase
        for name, data in files.items():
            write_durably(results_folder(election) / name, data)
        remove_file(path)
    return None
