# SPDX-License-Identifier: GPL-3.0-or-later
"""BAK-7, SRV-38: only the whole generated reason reports a restore, or a loss of data."""

from __future__ import annotations

import pytest

from evote._core.record.amendments import reports_data_loss, reports_restore

RELEASED = (
    "Sauvegarde du 2027-03-12 09:00:00 UTC restaurée. Bulletins conservés\u00a0: 12\u202f; tout autre bulletin déposé "
    "depuis est perdu. / Backup of 2027-03-12 09:00:00 UTC restored. Ballots kept: 12; any other cast since is lost."
)


def test_reason_of_an_earlier_release_reports_a_restore() -> None:
    assert reports_restore("reference-key", RELEASED)
    assert not reports_data_loss("reference-key", RELEASED)
    assert not reports_restore("hours", RELEASED)


@pytest.mark.parametrize(
    "reason",
    [
        "Disk restored. Ballots kept: all.",
        "Clé perdue / Loss of data noticed on Monday.",
        f"Not this: {RELEASED}",
        RELEASED.replace("kept: 12", "kept: 13"),
    ],
)
def test_words_that_resemble_the_generated_reason_report_nothing(reason: str) -> None:
    assert not reports_restore("reference-key", reason)
    assert not reports_data_loss("reference-key", reason)
