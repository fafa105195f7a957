# SPDX-License-Identifier: GPL-3.0-or-later
"""Every parser of untrusted bytes accepts its input or raises an `EvoteError`.

Always on its seeds and some random changes of them; in the tier `exhaustive` for a minute each, guided by coverage.
"""

from __future__ import annotations

import subprocess
import sys
from math import ceil
from pathlib import Path
from random import Random

import pytest
from scripts.make.schemas import DOCUMENTS

from fuzz.mutators import change
from fuzz.targets import TARGETS, Target, kinds, refused, shape

WHOLE_RUNS = ("records", "circle_messages")
"""Each of their seeds repeats the same honest audit or key generation."""


@pytest.mark.parametrize("name", TARGETS)
@pytest.mark.parametrize("share", [0.15, pytest.param(1, marks=pytest.mark.exhaustive)])
def test_parsers_accept_seeds_and_do_not_crash_on_mutated_input(name: str, share: float) -> None:
    target, source = TARGETS[name], Random(name)
    seeds = list(target.seeds())
    assert seeds
    for seed in seeds[-2:] if share < 1 and name in WHOLE_RUNS else seeds:
        assert not refused(target, seed), seed[:100]
    for _ in range(ceil(share * target.changes)):
        data = change(source.choice(seeds), seeds, source)
        try:
            refused(target, data)
        except Exception as error:
            raise AssertionError(data) from error


def test_fuzz_harness_propagates_non_library_exceptions() -> None:
    with pytest.raises(ZeroDivisionError):
        refused(Target(lambda data: 1 // len(data) and None, list, 0), b"")


def test_fuzz_harness_does_not_take_the_name_of_a_type_for_a_document() -> None:
    document = {"type": "evote/share-check", "trustee": "t1"}
    assert shape(document) == shape(document | {"trustee": 1})
    assert shape(document) != shape("evote/share-check")


def test_every_published_document_type_has_fuzz_seed() -> None:
    seeds = b"".join(TARGETS["documents"].seeds())
    missing = {name for name in kinds() if f'"type":"{name}"'.encode() not in seeds}
    assert {kind.model_fields["type"].default for kind in DOCUMENTS} <= kinds().keys() - missing


@pytest.mark.exhaustive
@pytest.mark.parametrize("name", TARGETS)
def test_one_minute_of_coverage_guided_fuzzing_finds_no_crash(name: str, tmp_path: Path) -> None:
    command = [sys.executable, Path(__file__).with_name("run.py"), name, "60"]
    run = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert run.returncode == 0, run.stderr[-2000:] + run.stdout  # atheris prints the traceback there
    assert "stat::number_of_executed_units" in run.stderr
