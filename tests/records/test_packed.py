# SPDX-License-Identifier: GPL-3.0-or-later
"""The records as they are delivered: each is judged rightly, first of all by the check that is there for it."""

from __future__ import annotations

import pytest

from evote.cli.verifying.specimens import SENTENCES
from evote.verify import audit_record
from evote.verify.keys import verify_circle
from records.packed import unpacked


@pytest.mark.parametrize("name", SENTENCES)
def test_a_delivered_record_is_judged_rightly(name: str) -> None:
    folder, told = unpacked()
    one = told[name]
    report = audit_record(folder / name, until=one.until, election=bytes.fromhex(one.election))
    assert report.verified is one.right, report.failures
    if not one.right:
        assert report.failures[0].check in one.checks, report.failures


def test_a_verifier_that_skips_the_circles_checks_fails_the_selftest(monkeypatch) -> None:
    folder, told = unpacked()

    def accepted() -> set[str]:
        forged = [name for name, one in told.items() if "circle" in name and not one.right]
        return {name for name in forged if audit_record(folder / name, until="sealed").verified}

    assert any("DKG-9" in one.checks for one in told.values())
    with monkeypatch.context() as skipping:
        skipping.setattr("evote.verify.circle.verify_circle", lambda *_: None)
        assert accepted() == {"circle-false-name", "circle-unsigned", "circle-false-absence"}
    monkeypatch.setattr(
        "evote.verify.circle.verify_sealed_circle",
        lambda election, file: file and verify_circle(election.keys, file),
    )
    assert accepted() == {"circle-rewritten", "circle-of-a-dealer"}
