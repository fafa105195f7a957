# SPDX-License-Identifier: GPL-3.0-or-later
"""The example records verify and have the features that the specification lists."""

from __future__ import annotations

from pathlib import Path

import pytest

from evote._core.manifest.hospital_election_drafts import HOSPITAL_RULES
from evote._core.record.exposed_key import exposed_key_notice
from evote.storage.election.record_folder import RecordFolder
from evote.verify import audit_record
from support.folders import copy_folder
from support.second_verifier import SECOND
from support.simulator import load_json, save_json

RECORD = Path(__file__).parents[2] / "examples" / "record-eventful"
CIRCLE = RECORD.with_name("record-circle")
JOINT = RECORD.with_name("record-joint")
PLAIN = RECORD.with_name("record")


@pytest.mark.e2e
@pytest.mark.parametrize("record", [RECORD, CIRCLE], ids=["eventful", "circle"])
def test_both_verifiers_accept_example_records_with_amendments_and_with_dkg(record: Path) -> None:
    report = audit_record(record)
    assert report.verified, report.failures
    assert SECOND.Verifier(SECOND.Record(str(record)), "end", b"").verify()


@pytest.mark.parametrize("record", [PLAIN, RECORD, CIRCLE, JOINT], ids=lambda record: record.name)
def test_example_record_has_signed_acts_and_no_exposed_key(record: Path) -> None:
    election = RecordFolder(record).election()
    assert exposed_key_notice(election.keys, election.manifest, "finished") is None
    for act in ("seal", "open", "close", "minutes"):
        assert load_json(record / f"{act}.json")["signatures"]


def test_plain_example_record_has_a_real_key_and_the_doctors_rules() -> None:
    manifest = RecordFolder(PLAIN).election().manifest
    assert manifest.parameters == "evote-3072"
    for contest in manifest.contests:
        rules = HOSPITAL_RULES[contest.body].rules
        assert (contest.seats, contest.substitutes_per_seat, contest.tie_rule) == rules


def test_joint_example_record_has_a_real_key_that_six_trustees_vouch_for() -> None:
    election = RecordFolder(JOINT).election()
    assert (election.manifest.parameters, election.keys.ceremony) == ("evote-3072", "distributed")
    assert len(load_json(JOINT / "circle.json")["participants"]) == 6


@pytest.mark.e2e
def test_joint_example_record_verifies() -> None:
    report = audit_record(JOINT)
    assert report.verified, report.failures


def test_dkg_example_record_has_trustees_observer_and_absentees() -> None:
    circle = load_json(CIRCLE / "circle.json")
    assert load_json(CIRCLE / "seal.json")["version"] == 3
    assert [bool(one["trustee"]) for one in circle["participants"]] == [True, True, False]
    assert len(circle["absent"]) == 2


def test_example_record_includes_every_amendment_kind_drawings_and_bureau_signatures() -> None:
    amendments = [load_json(path) for path in RECORD.glob("amendments/*.json")]
    kinds = {one["change"]["what"] for one in amendments}
    assert kinds == {"reference-key", "hours", "software", "suspend", "resume"}
    assert sorted(len(load_json(path)["units"]) for path in RECORD.glob("sums/*.json")) == [1, 2]
    assert load_json(RECORD / "manifest.json")["contests"][0]["drawing"][0]["method"] == "by-hand"
    assert load_json(RECORD / "lots" / "council.json")["method"] == "commit-reveal"
    assert load_json(RECORD / "seats" / "council.json")["steps"][-1]["decided_by"] == "lot"
    acts = [load_json(RECORD / f"{name}.json") for name in ("seal", "open", "close", "minutes")]
    assert all(act["signatures"] for act in acts + amendments)


@pytest.mark.parametrize(
    ("name", "field", "value", "rule"),
    [
        pytest.param("seal.json", "reason", "x" * 2**20, "REC-2", id="too long"),
        pytest.param("seal.json", "keys", "A" * 42 + "B", "ENC-5", id="unused bits"),
        pytest.param("results/council-south.json", "value", "A" * 86, "OPN-4", id="no votes"),
    ],
)
def test_both_verifiers_report_specified_rule_for_tampered_example_record(
    tmp_path, name, field, value, rule
) -> None:
    record = copy_folder(RECORD, tmp_path / "record")
    save_json(record / name, {**load_json(record / name), field: value})
    assert rule in {finding.check for finding in audit_record(record).failures}
    second = SECOND.Verifier(SECOND.Record(str(record)), "end", b"")
    assert not second.verify()
    assert rule in str(second.findings)
