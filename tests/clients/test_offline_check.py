# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustee's page verifies a downloaded record, apart from what it says it leaves out (RMT-26)."""

from __future__ import annotations

import hashlib
import shutil
import tarfile
from collections.abc import Sequence
from pathlib import Path

import pytest

from evote._core.record.signed_acts import MinutesAct
from evote.cli.verify.selftest_specimens import Specimen
from records.selftest_archive import unpacked
from support.offline_check import answers_to

OTHER_RULE = {"SEA-9": {"RES-4", "PAP-6"}, "ENC-5": {"MIN-1"}}
"""The page finds wrong votes among the seats before it would derive them, and compares minutes without parsing them."""
SAMPLE = ("plain", "other-winner", "cancelled-closed", "forged-destruction", "another-election", "link")


@pytest.fixture(scope="module")
def selftest() -> tuple[Path, list[Specimen]]:
    folder, specimens = unpacked()
    return folder, list(specimens.values())


def judge(folder: Path, specimens: Sequence[Specimen], out: Path) -> list[Specimen]:
    """Give the page each record as a tar file, and check its answer. Return the forged ones that it accepts."""
    for one in specimens:
        with tarfile.open(out / one.name, "w") as archive:
            archive.add(folder / one.name, "record")
    answers = answers_to(*({"path": out / one.name, "election": one.election} for one in specimens))
    accepted = []
    for one, found in zip(specimens, answers, strict=True):
        record = folder / one.name
        if one.right and one.until == "end":
            assert found["answer"] == ("cancelled" if one.name.startswith("cancelled") else "adopted"), one
            assert found["id"] == hashlib.sha256((record / "seal.json").read_bytes()).hexdigest()
            if found["answer"] == "adopted":
                act = MinutesAct.from_bytes((record / "minutes.json").read_bytes())
                assert found["digest"] == act.signed_bytes().hex()
        elif one.right or one.checks == ["END-1"]:
            assert found["answer"] == "unfinished", one
        elif found["answer"] == "wrong":
            others = (OTHER_RULE.get(check, ()) for check in one.checks)
            assert found["check"] in set(one.checks).union(*others), one
        else:
            assert found["answer"] == "adopted", one
            accepted.append(one)
    return accepted


@pytest.mark.smoke
def test_sample_of_the_selftest_is_judged_rightly(selftest, tmp_path: Path) -> None:
    folder, specimens = selftest
    sample = [one for one in specimens if one.name in SAMPLE]
    assert len(sample) == len(SAMPLE)
    assert judge(folder, sample, tmp_path) == []


@pytest.mark.e2e
def test_witnesses_and_the_final_list_of_files_are_checked(selftest, tmp_path: Path) -> None:
    folder, _ = selftest
    renamed = shutil.copytree(folder / "plain", tmp_path / "renamed")
    (renamed / "end.json").write_bytes(
        (renamed / "end.json").read_bytes().replace(b"README.txt", b"README.txu")
    )
    cosigned = shutil.copytree(folder / "plain", tmp_path / "cosigned")
    with (cosigned / "checkpoints" / "close").open("a", encoding="utf-8") as checkpoint:
        checkpoint.write(f"— other.example {'A' * 24}\n")  # only `end.json` shows that the file has changed
    answers = answers_to(folder / "missing-cosignature", renamed, cosigned)
    assert [one.get("check") for one in answers] == ["ACT-6", "REC-3", "END-2"]


@pytest.mark.exhaustive
def test_selftest_is_judged_rightly(selftest, tmp_path: Path) -> None:
    folder, specimens = selftest
    assert judge(folder, [one for one in specimens if one.name != "real"], tmp_path) == []


@pytest.mark.exhaustive
def test_record_with_a_real_key_is_accepted(selftest, tmp_path: Path) -> None:
    folder, specimens = selftest
    assert judge(folder, [one for one in specimens if one.name == "real"], tmp_path) == []


@pytest.mark.exhaustive
@pytest.mark.parametrize(
    "name", ["plain", "circle", "tied", "paper-corrected", "cancelled", "cancelled-closed"]
)
def test_no_file_can_be_changed_removed_or_added(selftest, tmp_path: Path, name: str) -> None:
    record, copies = selftest[0] / name, []
    files = [path.relative_to(record) for path in sorted(record.rglob("*")) if path.is_file()]
    of_each_folder = {file.parts[0]: file for file in files}.values()
    later = (
        "sums/one-all.json",
        "lots/one.json",
        "end.json",
        "events/99.json",
        "amendments/9.json",
        "tile/0/001",
    )
    changes = [
        (file, content) for file in of_each_folder for content in (None, (record / file).read_bytes() + b" ")
    ]
    for file, content in (*changes, *((Path(one), b"{}") for one in later)):
        copies.append(copy := shutil.copytree(record, tmp_path / f"{len(copies)}-{file.name}"))
        (copy / file).parent.mkdir(exist_ok=True)
        if content is None:
            (copy / file).unlink()
        else:
            (copy / file).write_bytes(content)
    answers = {copy.name: one["answer"] for copy, one in zip(copies, answers_to(*copies), strict=True)}
    assert answers == dict.fromkeys(answers, "wrong")
