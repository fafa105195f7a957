# SPDX-License-Identifier: GPL-3.0-or-later
"""The self-test's forged lists and audits, and what the verifiers say of an election with credentials."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from click.testing import CliRunner

from evote._core.record.attendance import AttendanceLine
from evote._core.record.attendance_list import write_attendance_list
from evote.cli import main
from evote.cli.verify.selftest import Judgement, run_evidence_check
from evote.cli.verify.selftest_evidence import EVIDENCE, EVIDENCE_SENTENCES
from evote.cli.verify.selftest_specimens import read_index
from evote.storage.credentials.files import VoterKeys
from evote.verify import audit_record
from records.evidence import CASES, FORGED_KEY, FORGED_MARK, write_evidence
from records.honest import ISSUER, letters
from records.selftest_archive import unpacked
from support.second_verifier import LIST_CHECK, SECOND, second_report
from support.signed_roll import key_of, list_csv

LISTS = [name for name, (attack, *_) in CASES.items() if attack in (FORGED_KEY, FORGED_MARK)]


def packed(name: str = "") -> Path:
    return unpacked()[0] / EVIDENCE / name


def arguments(case: Path) -> list[str]:
    return [str(case / "record"), str(case / "list.csv"), str(case)]


def run(*words: object) -> tuple[int, str]:
    result = CliRunner().invoke(main, ["--lang", "en", *map(str, words)], catch_exceptions=False)
    return result.exit_code, " ".join(result.output.split())


def assert_judged_as_indexed(folder: Path) -> None:
    cases = read_index(folder)
    assert [case.name for case in cases] == list(CASES) == list(EVIDENCE_SENTENCES)
    for case in cases:
        assert run_evidence_check(folder, case) == Judgement(case.right, tuple(case.checks)), case.name


def test_packaged_lists_and_audits_are_judged_by_their_intended_checks() -> None:
    assert_judged_as_indexed(packed())
    rows = (Path(__file__).parents[1] / "adversarial" / "README.md").read_text(encoding="utf-8")
    assert all(f"\n| {attack}" in rows for attack, *_ in CASES.values())


@pytest.mark.e2e
def test_freshly_generated_lists_and_audits_match_the_packaged_ones(tmp_path) -> None:
    write_evidence(tmp_path / "out", tmp_path / "work")
    assert read_index(tmp_path / "out") == read_index(packed())
    assert_judged_as_indexed(tmp_path / "out")


@pytest.mark.parametrize(
    "name", [LISTS[0], *(pytest.param(name, marks=pytest.mark.e2e) for name in LISTS[1:])]
)
def test_forged_list_is_refused_by_both_programs_though_its_record_verifies(name: str) -> None:
    record, listed, issuer = arguments(packed(name))
    check = CASES[name][1]
    assert audit_record(record).verified
    status, said = run("attendance", "check-list", listed, "--record", record, "--letters", issuer)
    assert (status, check in said) == (1, True)
    with pytest.raises(SECOND.Refused, match=f"^{check} "):
        LIST_CHECK.verify(record, listed, issuer)


@pytest.mark.parametrize("given", ["", " ", "abc"])
@pytest.mark.parametrize(("tool", "count"), [(SECOND, 1), (LIST_CHECK, 3)], ids=["record", "list"])
def test_second_programs_refuse_an_empty_or_short_election_id(
    tool, count, given, monkeypatch, capsys
) -> None:
    paths = map(str, arguments(packed("signed-list"))[:count])
    monkeypatch.setattr(sys, "argv", ["tool", *paths, "--election", given])
    with pytest.raises(SystemExit, match="2"):
        tool.main()
    assert "64 hexadecimal digits" in capsys.readouterr().err


@pytest.mark.e2e
@pytest.mark.parametrize(
    ("name", "options", "status", "said"),
    [
        ("signed-list", [], 0, "5 signed marks, 1 by replacement letters, 1 by proxies"),
        ("signed-list", ["--election", "00" * 32], 1, "NOT VERIFIED: ACT-1"),
        ("unsigned-mark", [], 1, "NOT VERIFIED: ELG-11 eve"),
        ("missing", [], 3, "COULD NOT BE CHECKED"),
    ],
)
def test_second_list_check_gives_three_answers_without_any_package(name, options, status, said) -> None:
    command = [sys.executable, "-SEB", LIST_CHECK.__file__, *arguments(packed(name)), *options]
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    assert (done.returncode, said in done.stdout) == (status, True), done


@pytest.mark.e2e
def test_second_list_check_gives_no_verdict_on_marks_if_the_closing_is_withheld(tmp_path) -> None:
    world = letters(tmp_path)
    shutil.copytree(
        packed("signed-list"), tmp_path, ignore=shutil.ignore_patterns("record"), dirs_exist_ok=True
    )
    (tmp_path / "list.csv").write_text(list_csv(world.lines))
    with pytest.raises(OSError, match="no closing"):
        LIST_CHECK.verify(*arguments(tmp_path))


def test_second_list_check_reads_ids_that_were_escaped_for_spreadsheets() -> None:
    voters = ("0012", "=1+1", "+33", "-a", "@b", "'t Hart", "a,b", 'a"b', "1001.0", "n/a", "Zoé 7")
    keys = VoterKeys(ISSUER.note_key.to_text(), {voter: key_of(voter).public for voter in voters})
    assert LIST_CHECK.read_keys(keys.to_csv(), keys.issuer) == keys.keys


@pytest.mark.e2e
@pytest.mark.parametrize("name", ["letters", "no-issuer", "service-as-issuer"])
def test_second_verifier_checks_the_sealed_issuer(name: str) -> None:
    folder, specimens = unpacked()
    assert [check for check, *_ in second_report(folder / name).findings] == list(specimens[name].checks)


@pytest.mark.parametrize("name", ["nobody", "letters"])
def test_verify_command_says_what_a_record_does_not_show(name: str) -> None:
    status, said = run("verify", unpacked()[0] / name, "--workers", 1)
    assert (status, "does not show who cast its ballots" in said) == (0, True)
    assert ("signatures are not in the record" in said) == (name == "letters")


def test_inspect_shows_the_sealed_issuer() -> None:
    status, said = run("inspect", unpacked()[0] / "letters" / "manifest.json")
    assert (status, "eligibility: letters" in said) == (0, True)
    assert f"issuer:{ISSUER.note_key.to_text()}" in said.replace(" ", "")


def test_second_program_undoes_the_apostrophes_of_the_list_and_the_keys() -> None:
    """ATT-7, ELG-3"""
    ids, key = ["=1+1", "'@ada", "'t Hart"], b"\xf8" * 32  # in base64url, it begins with a hyphen
    listed = write_attendance_list(AttendanceLine(id_, id_, "one", "all", 1, 0, key, key) for id_ in ids)
    assert [line.voter_id for line in LIST_CHECK.read_list(listed)] == ids
    keys = dict.fromkeys(ids, key)
    assert LIST_CHECK.read_keys(VoterKeys("issuer", keys).to_csv(), "issuer") == keys
