# SPDX-License-Identifier: GPL-3.0-or-later
"""A manifest of a later format version gets no verdict from either verifier, and the advice to upgrade (ANS-1)."""

from __future__ import annotations

import json
import shutil
from hashlib import sha256
from pathlib import Path
from typing import get_args

import pytest
from click.testing import CliRunner

from evote import BallotBox, PublicElection, audit_record
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote.cli import main
from evote.errors import CouldNotCheck, VerificationError
from evote.manifest import Manifest
from evote.office.box.integrity_problem_types import AlertKind
from support.exposed_keys import unpack_exposed_keys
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


def test_known_election_id_shows_that_a_later_manifest_replaces_the_sealed_one(record):
    def second(election):
        verifier = SECOND.Verifier(SECOND.Record(str(record)), "end", election)
        assert not verifier.verify()
        return [finding[0] for finding in verifier.findings]

    files = seal, manifest, _ = [record / f"{name}.json" for name in ("seal", "manifest", "keys")]
    announced = sha256(seal.read_bytes()).digest()
    change(manifest, version=NEXT)
    for fields in (
        {},
        {"manifest": encode_base64url(sha256(manifest.read_bytes()).digest())},
        {"version": NEXT},
    ):
        change(seal, **fields)
        assert [finding.check for finding in audit_record(record, election=announced).failures] == ["ACT-1"]
        assert second(announced) == ["ACT-1"]
        with pytest.raises(VerificationError):
            PublicElection.from_bytes(*map(Path.read_bytes, files), election=announced)
        if fields:  # under its own id, this may be an honest election of a later release
            own = sha256(seal.read_bytes()).digest()
            with pytest.raises(CouldNotCheck):
                audit_record(record, election=own)
            assert second(own) == []


def test_changed_version_hides_no_alert_from_the_office(tmp_path):
    folder = unpack_exposed_keys(tmp_path) / "open"
    with BallotBox.open(folder) as box:
        assert AlertKind.RECORD_WRONG not in {alert.kind for alert in box.check_integrity().alerts}
        change(folder / "record/manifest.json", version=NEXT)
        assert AlertKind.RECORD_WRONG in {alert.kind for alert in box.check_integrity().alerts}
    assert CliRunner().invoke(main, ["integrity", str(folder)]).exit_code == 1
