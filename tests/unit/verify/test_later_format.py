# SPDX-License-Identifier: GPL-3.0-or-later
"""A manifest of a later format version gets no verdict from either verifier, and the advice to upgrade (ANS-1)."""

from __future__ import annotations

import json
import shutil
from pathlib import Path
from typing import get_args

import pytest
from click.testing import CliRunner

from evote import PublicElection, audit_record
from evote.cli import main
from evote.encoding.canonical_document_base import canonical_json
from evote.errors import CouldNotCheck
from evote.manifest import Manifest
from support.second_verifier import SECOND, second_report

NEXT = max(get_args(Manifest.model_fields["version"].annotation)) + 1


@pytest.fixture
def record(tmp_path):
    return shutil.copytree(Path(__file__).parents[3] / "examples/record-circle", tmp_path / "record")


def change(file, **fields):
    file.write_bytes(canonical_json(json.loads(file.read_bytes()) | fields))


@pytest.mark.parametrize(
    ("manifest", "seal"),
    [({}, {}), ({"added": [{"version": 1}] * 30_000}, {}), ({}, {"version": NEXT, "added": 1})],
    ids=["only the version", "a large new field", "a later seal too"],
)
def test_later_manifest_could_not_be_checked(record, manifest, seal):
    change(record / "manifest.json", version=NEXT, **manifest)
    change(record / "seal.json", **seal)
    advice = f"format version {NEXT}.*upgrade"
    with pytest.raises(CouldNotCheck, match=advice):
        audit_record(record)
    with pytest.raises(CouldNotCheck, match=advice):
        PublicElection.from_bytes(
            *((record / f"{name}.json").read_bytes() for name in ("seal", "manifest", "keys"))
        )
    command = CliRunner().invoke(main, ["verify", str(record), "--json", "--workers", "1"])
    assert (command.exit_code, json.loads(command.stdout)["verified"]) == (3, None)
    second = SECOND.Verifier(SECOND.Record(str(record)), "end", b"")
    assert (second.verify(), second.findings) == (False, [])
    assert f"format version {NEXT}: upgrade" in second.unchecked


@pytest.mark.parametrize(
    ("name", "fields"),
    [
        *(("manifest", {"version": version}) for version in (0, -NEXT, str(NEXT), NEXT + 0.5, 10**20)),
        ("manifest", {"type": "evote/draft", "version": NEXT}),
        ("manifest", {"added": f'"type":"evote/manifest","version":{NEXT},'}),
        ("seal", {"version": NEXT}),
    ],
    ids=str,
)
def test_other_malformed_versions_are_still_wrong(record, name, fields):
    change(record / f"{name}.json", **fields)
    assert audit_record(record).failures[0].check == "ENC-5"
    assert second_report(record).findings[0][0] == "ENC-5"
