# SPDX-License-Identifier: GPL-3.0-or-later
"""The test vectors of `tests/vectors`, for whoever writes a second implementation. The same bytes every time.

    python tests/vectors/make.py            write them all anew
    python tests/vectors/make.py --check    write nothing; exit with 1 if a file would change

Needs the extra `dev`. The keys' prime factors stand in `cases/seeded_random.py`: they are public.
"""

from __future__ import annotations

import sys
from pathlib import Path
from unittest.mock import patch

ROOT = Path(__file__).parents[2]
FOLDER = ROOT / "tests" / "vectors"


def main(*arguments: str) -> int:
    """Write or compare the files; return the exit status."""
    sys.path[:0] = [str(ROOT / "tests")]
    from vectors.cases import (
        acts,
        audit,
        ballots,
        circle,
        confirmations,
        counts,
        credentials,
        elections,
        encoding,
        format_version_3,
        format_version_4,
        format_version_5,
        format_version_6,
        format_version_7,
        format_version_8,
        keys,
        log,
        paper,
        questions,
        rankings,
        remote_trustees,
        seats,
        seeded_random,
        tally,
        trustee_duties,
        trustee_endings,
        trustee_memory,
        trustee_paper,
    )

    seeded_random.take_over()
    files = {}
    modules = (keys, encoding, acts, ballots, log, tally, seats, questions, circle, format_version_3)
    trustees = (trustee_endings, trustee_duties, trustee_paper)
    for module in (*modules, remote_trustees, audit, credentials, *trustees, confirmations):
        for one in module.files():
            files[one.name] = one
    rankings.extend(files)
    format_version_4.extend(files)
    paper.extend(files)
    # A count by other software than the sealed one is logged with its digest, which every commit changes.
    with patch("evote.office.box.other_software.loaded_software", lambda: [elections.TOY.manifest.software]):
        for module in (counts, trustee_memory):  # last, since their batches draw from the source
            files |= {one.name: one for one in module.files()}
    format_version_5.extend(files)
    format_version_6.extend(files)
    format_version_7.extend(files)
    format_version_8.extend(files)
    made = {FOLDER / f"{name}.json": one.to_text().encode() for name, one in files.items()}
    before = {path: path.read_bytes() for path in FOLDER.glob("*.json")}
    if "--check" not in arguments:
        for path in before.keys() - made.keys():
            path.unlink()
        for path, data in made.items():
            path.write_bytes(data)
        return 0
    changed = sorted(path.name for path in before.keys() | made.keys() if before.get(path) != made.get(path))
    for name in changed:
        print(f"{name} would change; run: python tests/vectors/make.py")
    return 1 if changed else 0


if __name__ == "__main__":
    raise SystemExit(main(*sys.argv[1:]))
