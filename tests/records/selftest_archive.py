# SPDX-License-Identifier: GPL-3.0-or-later
"""The records of `evote selftest`, as they are delivered."""

from __future__ import annotations

import atexit
import shutil
from collections.abc import Container
from functools import cache
from pathlib import Path
from tempfile import mkdtemp

from evote.cli.verify.selftest_evidence import EVIDENCE, EVIDENCE_SENTENCES
from evote.cli.verify.selftest_sentences import SENTENCES
from evote.cli.verify.selftest_specimens import INDEX, Specimen, unpack


@cache
def unpacked() -> tuple[Path, dict[str, Specimen]]:
    """Return their folder, which no test may change, and what is said of each. No fixture: mutants share it by forking."""
    folder = Path(mkdtemp(prefix="evote-packed-"))
    atexit.register(shutil.rmtree, folder)
    return folder, {one.name: one for one in unpack(folder)}


def unpack_but(folder: Path, names: Container[str]) -> dict[str, Specimen]:
    """Unpack the records without their index, except for these and for those that no longer have a sentence."""
    kept = {one.name: one for one in unpack(folder)}
    (folder / INDEX).unlink()
    for name in [one for one in kept if one in names or one not in SENTENCES]:
        shutil.rmtree(folder / kept.pop(name).name)
    for case in (folder / EVIDENCE).glob("*/"):
        if case.name in names or case.name not in EVIDENCE_SENTENCES:
            shutil.rmtree(case)
    return kept
