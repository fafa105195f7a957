# SPDX-License-Identifier: GPL-3.0-or-later
"""The records as they are delivered: each is judged rightly, first of all by the check that is there for it."""

from __future__ import annotations

import pytest

from evote.cli.verifying.specimens import SENTENCES
from evote.verify import audit_record
from records.packed import unpacked


@pytest.mark.parametrize("name", SENTENCES)
def test_a_delivered_record_is_judged_rightly(name: str) -> None:
    folder, told = unpacked()
    one = told[name]
    report = audit_record(folder / name, until=one.until, election=bytes.fromhex(one.election))
    assert report.verified is one.right, report.failures
    if not one.right:
        assert report.failures[0].check in one.checks, report.failures
