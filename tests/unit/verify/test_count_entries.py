# SPDX-License-Identifier: GPL-3.0-or-later
"""REC-3 for a count that has not ended, which trustees check before they sign the minutes."""

from pathlib import Path

from evote import RecordFolder
from evote.verify import Report
from evote.verify.file_inventory import audit_count_entries

RECORD = Path(__file__).parents[3] / "examples" / "record"


def test_log_without_entries_gives_findings_on_the_files_of_the_count_alone() -> None:
    report = Report("closed")
    audit_count_entries(report, RecordFolder(RECORD), [])
    found = {(finding.check, finding.subject.partition("/")[0]) for finding in report.failures}
    assert found == {("REC-3", name) for name in ("sums", "shares", "results", "end.json")}
