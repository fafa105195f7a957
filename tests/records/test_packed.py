# SPDX-License-Identifier: GPL-3.0-or-later
"""The records as they are delivered: each is judged rightly, first of all by the check that is there for it."""

from __future__ import annotations

import json
import tarfile
from functools import cache
from pathlib import Path
from tempfile import TemporaryDirectory

import pytest

from evote.cli.verifying.selftest import ARCHIVE, INDEX, Specimen, unpack
from evote.verify import audit_record

with tarfile.open(ARCHIVE) as archive:
    NAMES = [one["name"] for one in json.load(archive.extractfile(INDEX))]


@cache
def unpacked() -> tuple[TemporaryDirectory[str], dict[str, Specimen]]:
    """All records, unpacked once."""
    folder = TemporaryDirectory(prefix="evote-packed-")
    return folder, {one.name: one for one in unpack(Path(folder.name))}


@pytest.mark.parametrize("name", NAMES)
def test_a_delivered_record_is_judged_rightly(name: str) -> None:
    folder, told = unpacked()
    one = told[name]
    report = audit_record(Path(folder.name, name), until=one.until, election=bytes.fromhex(one.election))
    assert report.verified is one.right, report.failures
    if not one.right:
        assert report.failures[0].check in one.checks, report.failures
