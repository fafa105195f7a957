# SPDX-License-Identifier: GPL-3.0-or-later
"""Every honest record verifies, and every forged record fails first on its intended check.

The tests that make all records anew are in the tier `e2e`; `test_packed` judges the delivered ones in the default tier.
"""

from __future__ import annotations

import dataclasses
import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from evote._core.record import paths
from evote.cli import main
from evote.cli.verify.selftest_evidence import EVIDENCE_SENTENCES
from evote.cli.verify.selftest_sentences import SENTENCES
from evote.cli.verify.selftest_specimens import Specimen as Packed
from evote.verify import audit_record
from evote.verify.report import Report
from records.honest import RIGHT, only_sealed
from records.hostile import LIES, Specimen, elected, prime_beside, write_records
from records.selftest_archive import unpacked
from records.weights import three_weights
from support.forgery import blum_prime
from support.shared import built_once

ROWS = Path(__file__).parents[1] / "adversarial" / "README.md"


@pytest.fixture(scope="module")
def made(tmp_path_factory) -> tuple[Path, dict[str, Specimen]]:
    """All records, made anew."""

    def build(folder: Path) -> None:
        told = write_records(folder / "out", folder / "work")
        (folder / "told.json").write_text(json.dumps([dataclasses.asdict(one) for one in told]))

    folder = built_once(tmp_path_factory, "hostile-records", build)
    told = json.loads((folder / "told.json").read_bytes())
    return folder / "out", {one["name"]: Specimen(**one) for one in told}


@pytest.fixture
def packed() -> tuple[Path, dict[str, Packed]]:
    return unpacked()


def audit(folder: Path, one: Specimen) -> Report:
    return audit_record(folder / one.name, until=one.until, election=bytes.fromhex(one.election))


@pytest.mark.e2e
@pytest.mark.parametrize("name", RIGHT)
def test_freshly_generated_honest_record_verifies(made, name: str) -> None:
    folder, told = made
    report = audit(folder, told[name])
    assert report.verified, report.failures


@pytest.mark.e2e
@pytest.mark.parametrize("lie", LIES, ids=lambda lie: lie.name)
def test_forged_record_is_rejected_first_by_its_intended_check(made, lie) -> None:
    folder, told = made
    report = audit(folder, told[lie.name])
    assert not report.verified
    assert report.failures[0].check in lie.checks.split(), report.failures


def test_elections_used_to_build_forged_records_verify_before_forgery(tmp_path) -> None:
    """So a lie is the only thing that is wrong. Elections of RIGHT are verified above; here are the others."""
    crooked = {lie.start for lie in LIES} - set(RIGHT.values())
    assert {one.__name__ for one in crooked} == {
        "may_close_early",  # `shortened` before its amendment
        "before_paper",  # `paper` before its act; `test_paper_records` finishes the next three honestly
        "real_with_paper",
        "without_paper",
        "without_post",
        "paper_and_ranking",  # these two break PAP-1 alone
        "paper_and_weights",
        "only_sealed",
        "three_weights",
        "with_a_lone_voter",  # these two break WGT alone: `test_company` has them with `accept_small`
        "with_a_rare_weight",
        "with_a_circle_for_a_dealer",  # `plain` with another seal
        "with_an_unsigned_circle",  # these two are `circle` with another file
        "with_a_trustee_called_absent",
        "with_a_key_for_real",
        "with_a_small_factor",
        "with_an_invented_drill",  # `plain` with another drill
        "with_no_blum_prime",
        "without_an_issuer",  # these two are `letters` with another manifest or seal
        "with_the_service_as_issuer",
        "with_weightless_absentees",  # its votes are the lie
    }
    assert audit_record(only_sealed(tmp_path / "sealed").record.path, until="sealed").verified
    weighed = three_weights(tmp_path / "weighed")
    weighed.finish()
    assert weighed.audit().verified
    p = blum_prime(256)
    world = elected(tmp_path / "keyed", p, prime_beside(p, 3))
    world.finish()
    assert world.audit().verified


@pytest.mark.e2e
def test_edge_case_selftest_records_contain_the_cases_they_are_named_for(made) -> None:
    folder, told = made

    def read(name: str, file: str) -> dict:
        return json.loads((folder / name / file).read_bytes())

    assert read("merged", "sums/one-x.json")["units"] == ["one-x", "one-y"]
    assert read("merged", "seats/two.json")["withheld"]
    assert read("weighted", "seats/one.json")["votes_cast"] > 7
    assert read("real", "manifest.json")["mode"] == "REAL"
    assert [one["trustee"] for one in read("real", "close.json")["signatures"]] == ["garnier", "noel"]
    assert [one["seats"] for one in read("remainders", "seats/one.json")["lists"]] == [
        1,
        2,
        2,
    ]  # of 6, 2, 1 votes
    assert read("tied", "seats/one.json")["steps"][0]["decided_by"] == "lot"
    assert (folder / "witnessed" / paths.CLOSING_CHECKPOINT).read_text().count("witness.example") == 2
    assert int((folder / "long" / "checkpoint").read_text().split("\n")[1]) > 256
    substitutes = [
        one["elected"] for one in read("paired", "seats/substitutes.json")["questions"][0]["lists"]
    ]
    assert substitutes == [["Name 1.2"], ["Name 2.2"]]
    assert [one["winners"] for one in read("abstention", "seats/one.json")["questions"]] == [["o1"], []]
    assert told["under-way"].until == "open"


def test_selftest_records_have_descriptions_and_documented_attacks() -> None:
    assert list(SENTENCES) == [*RIGHT, *(lie.name for lie in LIES)]
    rows = [line.removeprefix("| ") for line in ROWS.read_text().splitlines() if line.startswith("| ")]
    for lie in LIES:
        assert any(row.startswith(lie.attack) for row in rows), lie.attack


@pytest.mark.e2e
def test_selftest_archive_matches_freshly_generated_records(made, packed) -> None:
    """If not, run scripts/make/hostile_records.py. Keys and ballots are others each time; what is said of them is not."""

    def without_ids(told) -> list[dict]:
        fields = [json.loads(json.dumps(dataclasses.asdict(one))) for one in told.values()]
        return [
            {
                name: bool(value) if name == "election" else value
                for name, value in one.items()
                if name != "links"
            }
            for one in fields
        ]

    assert without_ids(packed[1]) == without_ids(made[1])
    for name in made[1]:
        files = [
            sorted(
                path.relative_to(folder / name).as_posix()
                for path in (folder / name).rglob("*")
                if not path.is_dir()
            )
            for folder in (made[0], packed[0])
        ]
        assert files[0] == files[1], name


def run(*arguments: object) -> Result:
    return CliRunner().invoke(main, ["--lang", "en", *map(str, arguments)], catch_exceptions=False)


@pytest.mark.parametrize("name", ["real", "stuffed", "link", "endless-minutes"])
def test_verify_command_gives_expected_verdict_on_selftest_records(packed, name: str) -> None:
    folder, told = packed
    answer = run("verify", folder / name, "--json")
    assert answer.exit_code == (0 if told[name].right else 1), answer.stderr
    assert "Traceback" not in answer.stderr
    if not told[name].right:
        assert json.loads(answer.stdout)["failures"][0]["check"] in told[name].checks


@pytest.mark.exhaustive
def test_selftest_command_passes_with_builtin_verifier() -> None:
    answer = run("selftest")
    assert answer.exit_code == 0, answer.stdout
    *lines, last = answer.stdout.splitlines()
    assert len(lines) == len(SENTENCES) + len(EVIDENCE_SENTENCES)
    assert all(line.startswith("ok ") for line in lines)
    assert last == f"PASSED: all {len(lines)} records were judged correctly."


@pytest.mark.e2e
@pytest.mark.sample(f"0-{len(LIES)}")
@pytest.mark.parametrize(("status", "wrong"), [(0, len(LIES)), (1, len(RIGHT)), (2, len(LIES) + len(RIGHT))])
def test_selftest_fails_external_verifier_with_constant_exit_status(
    tmp_path, status: int, wrong: int
) -> None:
    verifier = tmp_path / "verifier"
    verifier.write_text(f"#!/bin/sh\necho 'no such option' >&2\nexit {status}\n")
    verifier.chmod(0o700)
    answer = run("selftest", "--verifier", verifier)
    assert answer.exit_code == 1
    *lines, last = answer.stdout.splitlines()
    assert sum(line.startswith("WRONG") for line in lines) == wrong
    assert ("No verdict: no such option" in lines[0]) == (status == 2)
    assert last.startswith(f"FAILED: {wrong} of {len(SENTENCES)} records")


@pytest.mark.e2e
def test_selftest_passes_each_records_arguments_to_external_verifier_and_saves_records(tmp_path) -> None:
    verifier, asked = tmp_path / "verifier", tmp_path / "asked"
    verifier.write_text(f'#!/bin/sh\necho "$@" >> {asked}\n')
    verifier.chmod(0o700)
    answer = run("selftest", "--json", "--out", tmp_path / "kept", "--verifier", verifier)
    told = json.loads(answer.stdout)
    assert not told["passed"]
    assert len(told["records"]) == len(SENTENCES)
    lines = dict(zip(SENTENCES, asked.read_text().splitlines(), strict=True))
    kept = tmp_path / "kept"
    assert lines["stuffed"] == f"{kept / 'stuffed'}"
    assert lines["prime-power"] == f"--until sealed {kept / 'prime-power'}"
    assert lines["another-election"].startswith("--election ")
    assert (kept / "index.json").is_file()
    again = run("selftest", "--out", kept)
    assert (again.exit_code, again.stderr) == (1, f"evote: {kept} already exists; choose a new folder.\n")


@pytest.mark.e2e
def test_selftest_reports_missing_external_verifier() -> None:
    answer = run("selftest", "--verifier", "/nowhere/verifier --strict")
    assert answer.exit_code == 1
    assert answer.stderr.startswith("evote: /nowhere/verifier cannot be run: ")
