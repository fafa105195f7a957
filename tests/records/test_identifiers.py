# SPDX-License-Identifier: GPL-3.0-or-later
"""Specification, code, vectors, hostile records and reports name the same rules, and every rule that can fail is tested."""

from __future__ import annotations

import json
import re
from functools import cache
from pathlib import Path

import pytest

from evote._core.crypto.safe_prime_generation import safe_prime_pair
from evote._core.record.key_share import ShareCheck
from evote.errors import ParameterError, StateError, StorageError
from evote.storage.election.trustee_inbox import post
from evote.verify import VerifyOptions
from evote.verify.incremental import audit_since
from evote.verify.specification_rule_lookup import rule_text
from records.selftest_archive import unpacked

TESTS = Path(__file__).parents[1]
VECTORS = [json.loads(path.read_bytes()) for path in sorted((TESTS / "vectors").glob("*.json"))]
RULE = re.compile(r"[A-Z]{3}-\d+")


@cache
def catalogue() -> set[str]:
    """Return every identifier that the code can name."""
    sources = (TESTS.parent / "src" / "evote").rglob("*.py")
    return {name for path in sources for name in re.findall(r'"([A-Z]{3}-\d+)"', path.read_text("utf-8"))}


@cache
def hostile_checks() -> set[str]:
    return {check for one in unpacked()[1].values() for check in one.checks}


def test_vectors_and_forged_records_cite_only_known_rule_ids() -> None:
    refusing = {case["check"] for file in VECTORS for case in file["rejected"]} | hostile_checks()
    assert len(refusing) > 100
    assert refusing <= catalogue()
    for rule in {rule for file in VECTORS for rule in file["rules"]}:
        assert rule_text(rule)


def test_verification_steps_list_every_rule_that_the_second_verifier_applies() -> None:
    def cited(text: str) -> set[str]:
        spans = re.findall(r"\b([A-Z]{3})-(\d+)(?: to \1-(\d+))?", text)
        return {
            f"{kind}-{n}" for kind, first, last in spans for n in range(int(first), int(last or first) + 1)
        }

    page = (TESTS.parent / "spec/verifying.md").read_text("utf-8").partition("\n## Which rule")[0]
    applied = cited((TESTS.parent / "tools/verify_record.py").read_text("utf-8"))
    for_notes = {"LOT-8", "MAN-18", "PAP-5", "PAP-7", "QST-13", "REC-6", "SEA-20", "SEA-21", "SEA-22"}
    assert applied - cited(page) == for_notes | {
        "GPL-3",
        "PAR-2",
        "SHR-6",
    }  # the licence, and two definitions


def test_every_check_id_is_cited_by_a_test() -> None:
    tests = "\n".join(path.read_text("utf-8") for path in TESTS.rglob("test_*.py"))
    asserted = {case["check"] for file in VECTORS for case in file["rejected"]} | hostile_checks()
    asserted |= set(RULE.findall(tests))
    assert catalogue() <= asserted


def test_small_prime_missing_audit_cache_and_symlinked_inbox_errors_carry_rule_ids(tmp_path: Path) -> None:
    with pytest.raises(ParameterError) as caught:
        safe_prime_pair(63)
    assert caught.value.check == "PAR-2"
    with pytest.raises(StateError) as without:
        audit_since(tmp_path, tmp_path, means=VerifyOptions())
    assert without.value.check == "REC-8"
    statement = ShareCheck.make(election=b"e" * 32, trustee="ada", time=1, signature=b"")
    assert post(tmp_path / "here", "ada", "checked.json", statement).is_file()
    (tmp_path / "elsewhere").mkdir()
    (tmp_path / "inbox").symlink_to(tmp_path / "elsewhere")
    with pytest.raises(StorageError) as linked:
        post(tmp_path, "ada", "checked.json", statement)
    assert linked.value.check == "EXC-1"
    assert list((tmp_path / "elsewhere").iterdir()) == []
