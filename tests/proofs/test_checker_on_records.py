# SPDX-License-Identifier: GPL-3.0-or-later
"""The count checker finds the published figures of records that the library has made."""

from __future__ import annotations

import json
import random
import shutil
import time
from collections import Counter
from pathlib import Path

import pytest
from tools.verify_record import Refused

from evote import Office
from evote.box import BallotBox
from evote.cli.lifecycle import _TEMPLATES
from evote.testing.demo.scripted_bureau import hold_ceremony, hold_tally, plan_answers
from evote.testing.demo.synthetic_voters import _cast_ballots
from proofs.check_record import check_contest, main
from proofs.coq import PROOFS
from proofs.count_checker import Checker
from records.honest import RIGHT
from support.shared import built_once
from support.simulator import load_json, save_json

pytestmark = pytest.mark.proofs
EXAMPLE = PROOFS.parent / "examples" / "record"
VOTERS = 8


def record_of(template: str, factory: pytest.TempPathFactory) -> Path:
    def hold(folder: Path) -> None:
        draft = _TEMPLATES[template](int(time.time()))
        draft = draft.replace(
            parameters="toy-512", contests=[one.replace(accept_small=True) for one in draft.contests]
        )
        plan, office = plan_answers(draft, VOTERS, random.Random(template)), Office.create(folder, draft)
        hold_ceremony(folder)
        office.import_roll(plan.roll())
        office.seal()
        office.open_vote()
        with BallotBox.open(folder) as box:
            _cast_ballots(box, list(plan.choices.items()))
            box.close_vote()
        hold_tally(folder, workers=1)

    return built_once(factory, f"counted-{template}", hold) / "record"


def test_command_accepts_the_example_record(capsys: pytest.CaptureFixture[str]) -> None:
    assert main([str(EXAMPLE), "--batch"]) == 0
    said = capsys.readouterr().out
    for total in map(load_json, (EXAMPLE / "sums").iterdir()):
        assert f"{total['contest']}: the ballots ({total['ballots']}) give the published figures." in said


@pytest.mark.exhaustive
def test_a_contest_of_the_example_record_passes_ballot_by_ballot(checker: Checker) -> None:
    assert check_contest(checker, EXAMPLE, "cd")


def test_command_gives_no_verdict_on_a_folder_without_a_record(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    assert main([str(tmp_path)]) == 2
    assert capsys.readouterr().err.startswith("Not checked.")


@pytest.mark.sample("works-council", "ranking", "small")
@pytest.mark.parametrize("template", _TEMPLATES)
def test_record_of_each_template(
    checker: Checker, template: str, tmp_path_factory: pytest.TempPathFactory
) -> None:
    record = record_of(template, tmp_path_factory)
    for contest in load_json(record / "manifest.json")["contests"]:
        assert check_contest(checker, record, contest["id"]) == VOTERS
        assert check_contest(checker, record, contest["id"], batch=True) == VOTERS


@pytest.mark.parametrize(
    "name", ["merged", "weighted", "long", "questions", "paired", "abstention", "paper", "nobody"]
)
def test_records_with_what_the_templates_lack(checker: Checker, name: str, tmp_path: Path) -> None:
    (world := RIGHT[name](tmp_path)).finish()
    cast = Counter(json.loads(ballot)["contest"] for ballot in world.ballots)
    for contest in world.election.manifest.contests:
        counted = check_contest(checker, world.record.path, contest.id, batch=True)
        assert counted == (None if (name, contest.id) == ("merged", "two") else cast[contest.id])


@pytest.mark.parametrize(
    ("name", "change", "refusal"),
    [
        ("seats/comite.json", {"blank": VOTERS + 1}, "figures differ"),
        ("seats/comite.json", {"withheld": True}, "has a sum"),
        ("results/comite.json", {"counts": [0, 1, VOTERS - 1]}, "RES-2"),
        ("results/comite.json", {"nonce": "AQ"}, "checker refuses"),
        ("sums/comite.json", {"contest": "other"}, "in no sum"),
        ("seal.json", {"reason": "other"}, "another election"),
    ],
)
def test_changed_record_is_refused(
    checker: Checker, name, change, refusal, tmp_path, tmp_path_factory
) -> None:
    record = shutil.copytree(record_of("small", tmp_path_factory), tmp_path / "record")
    save_json(record / name, load_json(record / name) | change)
    with pytest.raises(Refused, match=refusal):
        check_contest(checker, record, "comite")


@pytest.fixture
def record(checker: Checker, tmp_path, tmp_path_factory, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Return a record to damage, and spare the command its build."""
    monkeypatch.setattr(Checker, "build", lambda _: checker)
    return shutil.copytree(record_of("small", tmp_path_factory), tmp_path / "record")


@pytest.mark.parametrize(
    ("pattern", "damage", "status", "said"),
    [
        ("seats/*", None, 2, "seats/comite.json is missing. Give the whole folder of a counted record."),
        ("sums/*", None, 1, "in no sum"),
        ("results/*", lambda data: data[:50], 2, "results/comite.json is not JSON."),
        ("keys.json", lambda _: b"[" * 100_000, 2, "keys.json is not JSON."),
        ("keys.json", lambda _: b"{}", 2, "malformed"),
        ("checkpoint", lambda _: b"", 2, "malformed"),
        ("ballots/*/*", lambda data: data[:-50], 1, "is no bundle"),
        ("ballots/*/*", lambda data: data.replace(b'"weight":1', b'"weight":2', 1), 1, "checker refuses"),
    ],
)
def test_command_says_what_is_damaged(record: Path, pattern, damage, status, said, capsys) -> None:
    for path in record.glob(pattern):
        if damage:
            path.write_bytes(damage(path.read_bytes()))
        else:
            path.unlink()
    assert main([str(record)]) == status
    assert said in capsys.readouterr().err


def test_command_does_not_vouch_for_withholding(record: Path, capsys: pytest.CaptureFixture[str]) -> None:
    for folder in ("sums", "results"):
        shutil.rmtree(record / folder)
    save_json(seats := record / "seats/comite.json", load_json(seats) | {"withheld": True})
    assert main([str(record)]) == 2
    assert "comite: not checked" in capsys.readouterr().out
