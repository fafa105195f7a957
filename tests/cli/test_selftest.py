# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote selftest` on a sample of its records; tests/records/test_hostile.py has all of them."""

from __future__ import annotations

import json
import shutil
import subprocess
from dataclasses import replace
from pathlib import Path

import pytest

from evote.cli.verify import selftest
from evote.cli.verify.selftest_evidence import EVIDENCE
from evote.cli.verify.selftest_specimens import read_index
from records.selftest_archive import unpacked

from .conftest import run, succeed


@pytest.fixture
def use(monkeypatch):
    """Return a function that leaves the command some records, with changes to what it is told of them."""
    source, specimens = unpacked()

    def using(*names: str, evidence: tuple[str, ...] = (), **changes: object) -> None:
        def unpack(folder: Path) -> list:
            for name in (*names, *(f"{EVIDENCE}/{case}" for case in evidence)):
                shutil.copytree(source / name, folder / name)
            return [replace(specimens[name], **changes) for name in names]

        cases = [case for case in read_index(source / EVIDENCE) if case.name in evidence]
        monkeypatch.setattr(selftest, "read_index", lambda _: cases)
        monkeypatch.setattr(selftest, "unpack", unpack)

    return using


def test_selftest_accepts_valid_record_and_rejects_forged_one(use) -> None:
    use("merged", "prime-power")
    valid, forged, verdict = succeed("selftest").splitlines()
    assert (valid[:14], valid.endswith("Verified.")) == ("ok     merged:", True)
    assert (forged[:19], "Refused by " in forged) == ("ok     prime-power:", True)
    assert verdict == "PASSED: all 2 records were judged correctly."


def test_selftest_also_judges_attendance_lists(use) -> None:
    use(evidence=("signed-list", "exchanged-key"))
    valid, forged, _ = succeed("selftest").splitlines()
    assert (valid.endswith("Verified."), forged.endswith("Refused by ELG-5.")) == (True, True)


@pytest.mark.parametrize("told", [{"right": True}, {"checks": ["SUM-3"]}], ids=["verdict", "reason"])
def test_selftest_fails_on_unexpected_verdict_or_rule(use, told) -> None:
    use("prime-power", **told)
    result = run("selftest", "--json")
    assert (result.exit_code, json.loads(result.stdout)["passed"]) == (1, False)


@pytest.mark.parametrize(("status", "verdict"), [(0, True), (1, False), (2, None), (3, None)])
def test_selftest_judges_external_verifier_by_exit_status(use, monkeypatch, status, verdict) -> None:
    use("prime-power", until="closed", election="ab", evidence=("unsigned-mark",))
    commands = []

    def ended(command: list[str], **_: object) -> subprocess.CompletedProcess:
        commands.append(command[:-1])
        return subprocess.CompletedProcess(command, status, b"", b"")

    monkeypatch.setattr(subprocess, "run", ended)
    result = run("selftest", "--verifier", "other -q", "--json")
    assert commands == [["other", "-q", "--until", "closed", "--election", "ab"]]
    assert json.loads(result.stdout)["records"][0]["verified"] is verdict
    assert result.exit_code == (0 if verdict is False else 1)


def test_selftest_refuses_to_unpack_into_existing_folder(use, tmp_path) -> None:
    use("merged")
    assert run("selftest", "--out", tmp_path).exit_code == 1
    assert not (tmp_path / "merged").exists()
