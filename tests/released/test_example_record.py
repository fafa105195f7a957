# SPDX-License-Identifier: GPL-3.0-or-later
"""The example record of releases up to 0.4.0 still verifies, with notes on its exposed key and its unsigned acts."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote.verify import audit_record
from support.second_verifier import second_report

RECORD = Path(__file__).with_name("example-record")
ELECTION = "a7c0dce2ae3128cd6addea63a1ebb745cc92234dbfc2c6361d0f491a7423c389"
EXPOSED = "This key was dealt by an earlier release."


@pytest.mark.e2e
@pytest.mark.merge
def test_earlier_example_record_verifies_with_notes_on_its_weaknesses() -> None:
    report = audit_record(RECORD, election=ELECTION)
    assert report.verified, report.failures
    notes = " ".join(report.notes)
    assert EXPOSED in notes
    assert "not signed by the committee" in notes


@pytest.mark.exhaustive
def test_second_verifier_accepts_the_earlier_example_record() -> None:
    report = second_report(RECORD, "end")
    assert not report.findings
    assert EXPOSED in " ".join(report.notes)
