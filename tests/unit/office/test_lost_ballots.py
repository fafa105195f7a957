# SPDX-License-Identifier: GPL-3.0-or-later
"""The least number of lost ballots, through repeated restores (BAK-41)."""

from __future__ import annotations

from pathlib import Path

from evote.office.restore_sources import count_lost_ballots
from evote.storage.election.lost_ballots import note_lost_ballots
from evote.storage.election.spare_folder import SPARE_MARK


def test_figure_is_neither_forgotten_nor_counted_twice(tmp_path: Path) -> None:
    spare = tmp_path / "spare"
    spare.mkdir()
    (spare / SPARE_MARK).touch()
    counter = spare / "ballot-count"

    def restore(kept: int) -> int:
        lost = count_lost_ballots(tmp_path / "from-a-backup", [spare], kept)
        note_lost_ballots(spare, lost=lost, kept=kept)
        return lost

    assert restore(kept=4) == 0
    counter.write_bytes(b"10 ")
    assert restore(kept=4) == 6
    assert restore(kept=4) == 6  # before the restored folder has written the counter
    counter.write_bytes(b"4 " + b"a" * 32)
    assert restore(kept=4) == 6
    assert restore(kept=8) == 2  # a later backup has turned up
    counter.write_bytes(b"11 " + b"b" * 32)
    assert restore(kept=8) == 5
    counter.write_bytes(b"damaged")
    assert restore(kept=8) == 5
