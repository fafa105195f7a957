# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote verify --explain` and `evote inspect` show the equations and files of a record."""

from __future__ import annotations

import json
import shutil
from itertools import pairwise
from pathlib import Path

import pytest

from evote._core.proofs import ballot_validity
from evote._core.record import paths
from evote._core.record.tally import Sum
from support.simulator import LAWFUL, World, small_world

from .conftest import run, succeed


@pytest.fixture(scope="module")
def world(tmp_path_factory: pytest.TempPathFactory) -> World:
    folder = tmp_path_factory.mktemp("explain") / "w"
    made = small_world(folder, votes={"one-all": ["a", "blank"], "two-x": ["c"]}, signers=LAWFUL)
    made.close()
    made.tally()
    return made


def explained(rule: str, record: Path, status: int = 0) -> dict[str, str]:
    done = run("verify", record, "--explain", rule, "--json")
    assert done.exit_code == status, done.output
    return {one["name"]: one["value"] for one in json.loads(done.stdout)["values"]}


@pytest.mark.parametrize(
    ("rule", "equations"), [("SEL-4", 4), ("DEC-3", 1), ("DEC-4", 1), ("OPN-2", 2), ("SUM-3", 2)]
)
def test_verify_explain_shows_both_sides_of_each_equation(world, rule, equations) -> None:
    values = list(explained(rule, world.record.path).values())
    assert sum(len(one) > 100 and one == other for one, other in pairwise(values)) >= equations


def test_verify_explain_uses_failing_ballot_as_example(tmp_path) -> None:
    world = small_world(tmp_path / "w", votes={"one-all": ["a"]})
    honest = ballot_validity.selection_challenge
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(ballot_validity, "selection_challenge", lambda *moves: honest(*moves) + 1)
        world.publish([world.encrypt("one-all", "b")])
    values = explained("SEL-3", world.record.path, status=1)
    assert values["ballot"].startswith("entry 3 ")
    assert values["Σ e_i mod 2^256"] != values["H(evote/v1/selection, …)"]


def test_verify_explain_without_record_prints_rule() -> None:
    assert "(H^(z_i))²" in succeed("verify", "--explain", "SEL-4")
    assert run("verify").exit_code == 2
    assert (
        run("verify", "--explain", "SEL-4", "--election", "00" * 32).exit_code == 2
    )  # it would not be compared
    assert run("verify", "--explain", "SEL-99").exit_code == 2


@pytest.mark.e2e
def test_inspect_recognises_every_record_file(world) -> None:
    for path in filter(Path.is_file, world.record.path.rglob("*")):
        said = succeed("inspect", path)
        assert said.startswith("SHA-256: ")
        assert "another kind" not in said


def test_inspect_shows_out_of_range_timestamp_as_number(tmp_path) -> None:
    path = tmp_path / "open.json"
    for time, said in ((1_718_089_200, "2024"), (10**30, str(10**30))):
        path.write_text(json.dumps({"type": "evote/open", "time": time}), encoding="utf-8")
        assert said in succeed("inspect", path)


def test_inspect_of_damaged_file_gives_one_line_error(world, tmp_path) -> None:
    for path in filter(Path.is_file, world.record.path.rglob("*")):
        copy = tmp_path / path.relative_to(world.record.path)
        copy.parent.mkdir(parents=True, exist_ok=True)
        copy.write_bytes(b"\xff" + path.read_bytes()[:-7])
        done = run("inspect", copy)
        assert isinstance(done.exception, SystemExit | None), path
        if path.suffix == ".json" or path.name == "checkpoint":
            assert done.exit_code == 1
            assert len(done.stderr.splitlines()) == 1


def test_verify_explain_separates_requested_rule_from_other_failures(world, tmp_path) -> None:
    record = shutil.copytree(world.record.path, tmp_path / "record")
    said = succeed("verify", record, "--explain", "sel-4")
    assert "No violation of SEL-4 was found." in said
    assert "fails other checks" not in said
    (record / "drill.json").write_bytes(b"{}")
    failed = json.loads(run("verify", record, "--json").stdout)["failures"][0]["check"]
    own, other = (run("verify", record, "--explain", rule) for rule in (failed.partition("-")[0], "LOT-3"))
    assert (own.exit_code, other.exit_code) == (1, 1)
    assert (f"FAILED {failed}" in own.stdout, "No violation" in own.stdout) == (True, False)
    assert failed in other.stdout.partition("The record fails other checks:")[2]


@pytest.mark.parametrize(
    ("damaged", "until", "others"), [("keys.json", "end", ["ACT-1"]), ("", "sealed", []), ("", "end", [])]
)
def test_verify_explain_clears_a_rule_only_in_a_wholly_verified_record(
    world, tmp_path, damaged, until, others
) -> None:
    record = shutil.copytree(world.record.path, tmp_path / "record")
    if damaged:
        (record / damaged).write_bytes((record / damaged).read_bytes().replace(b"Roux", b"Doux"))
    is_checked = not damaged and until == "end"
    arguments = ("verify", record, "--explain", "SUM-3", "--until", until)
    done = run(*arguments)
    assert done.exit_code == bool(damaged)
    assert ("No violation" in done.stdout) == is_checked
    assert ("may not have been checked" in done.stdout) != is_checked
    data = json.loads(run(*arguments, "--json").stdout)
    assert (data["checked"], data["failures"], data["other_failures"]) == (is_checked, [], others)


def test_verify_explain_never_shows_different_values_alike(world, tmp_path) -> None:
    record = shutil.copytree(world.record.path, tmp_path / "record")
    total = world.record.read(paths.sum_path("one-all"), Sum)
    altered = bytearray(total.ciphertext)
    altered[len(altered) // 2] ^= 1
    (record / paths.sum_path("one-all")).write_bytes(total.replace(ciphertext=bytes(altered)).to_bytes())
    said = "".join(run("verify", record, "--explain", "SUM-3").stdout.split())
    assert total.ciphertext.hex() in said
    assert altered.hex() in said
    assert "bits)" in said  # the sums that agree stay short
