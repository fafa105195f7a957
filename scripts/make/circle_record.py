# SPDX-License-Identifier: GPL-3.0-or-later
"""A small example record whose key a circle made, under a seal that binds `circle.json`.

    PYTHONPATH=tests python scripts/make/circle_record.py        replace examples/record-circle

The tests' simulator plays the service, with fresh service keys, so every run gives a different record.
"""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

from evote.verify import verify_record
from records.honest import circle

RECORD = Path(__file__).parents[2] / "examples" / "record-circle"


def main() -> None:
    """Replace the example with a new record, once that is verified."""
    with tempfile.TemporaryDirectory() as folder:
        world = circle(Path(folder))
        world.finish()
        verify_record(world.record.path)
        shutil.rmtree(RECORD, ignore_errors=True)
        shutil.copytree(world.record.path, RECORD)


if __name__ == "__main__":
    main()
