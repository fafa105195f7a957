# SPDX-License-Identifier: GPL-3.0-or-later
"""The published JSON Schemas are those of the sources, and hold for a real record."""

from __future__ import annotations

import json
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from jsonschema import Draft202012Validator, ValidationError
from scripts.make.schemas import main as make_schemas

from evote._core.record.amendments import HoursChange
from records.honest import questions
from records.selftest_archive import unpacked
from support.simulator import CLOSES, World, small_world

ROOT = Path(__file__).parents[4]
SCHEMAS = {path.stem: json.loads(path.read_bytes()) for path in (ROOT / "spec" / "schemas").glob("*.json")}
VECTORS = ROOT / "tests" / "vectors"


def validate(document: Any) -> str:
    """Validate a document against the schema of its type, and return that."""
    name = document["type"].removeprefix("evote/")
    version = document.get("outcome", document).get("version")  # minutes of either kind can have version 4
    name += "-2" if version == 2 and f"{name}-2" in SCHEMAS else ""
    Draft202012Validator(SCHEMAS[name]).validate(document)
    return name


def documents(value: Any) -> Iterator[Any]:
    """Yield every document in JSON values."""
    if isinstance(value, dict):
        if str(value.get("type")).startswith("evote/"):
            yield value
        for one in value.values():
            yield from documents(one)
    elif isinstance(value, list):
        for one in value:
            yield from documents(one)


@pytest.fixture(scope="module")
def world(tmp_path_factory) -> World:
    """A whole election with an amendment and an operation."""
    votes = {"one-all": ["a", "b", "blank"], "two-x": ["a", "c"], "two-y": ["b"]}
    held = small_world(
        tmp_path_factory.mktemp("schemas") / "w", votes=votes, signers=("garnier", "moreau", "roux")
    )
    held.amend(held.act(HoursChange.make(closes=CLOSES + 60, grace_ends=CLOSES + 1200)))
    held.note()
    held.close(time=CLOSES + 60, hours=held.election.timetable)
    held.tally()
    return held


def test_published_json_schemas_are_up_to_date() -> None:
    assert make_schemas("--check") == 0


@pytest.mark.parametrize("name", sorted(SCHEMAS))
def test_json_schemas_are_valid_with_title_and_description(name: str) -> None:
    schema = SCHEMAS[name]
    Draft202012Validator.check_schema(schema)
    assert schema["title"]
    assert schema["description"]


def test_every_record_file_matches_its_json_schema(world) -> None:
    files = sorted(world.record.path.rglob("*.json"))
    found = {validate(json.loads(path.read_bytes())) for path in files}
    found |= {validate(json.loads(ballot)) for ballot in world.ballots}
    assert found == {
        "seal", "manifest", "keys", "drill", "open", "amend", "event", "close", "ballot", "sum", "share", "result",
        "seats", "minutes", "minutes-act", "end",
    }  # fmt: skip


def test_record_files_of_question_contests_match_json_schemas(tmp_path) -> None:
    held = questions(tmp_path / "w")
    held.finish()
    files = [*held.ballots, *(path.read_bytes() for path in held.record.path.rglob("*.json"))]
    assert {validate(json.loads(data)) for data in files} >= {"ballot", "drawing", "seats-2", "minutes-2"}


def test_record_with_paper_votes_matches_json_schemas() -> None:
    files = (unpacked()[0] / "paper-corrected").glob("[mp]*/*.json")
    assert {validate(json.loads(path.read_bytes())) for path in files} == {"paper", "minutes", "minutes-2"}


def test_accepted_vector_documents_match_json_schemas() -> None:
    cases = [case for path in VECTORS.glob("*.json") for case in json.loads(path.read_bytes())["accepted"]]
    found = {validate(document) for document in documents(cases)}
    assert found >= {
        "drawing",
        "share-check",
        "share-destruction",
        "key-share",
        "attendance-proof",
        "drill-shares",
    }


@pytest.mark.parametrize(
    "change",
    [
        {"remark": ""},
        {"weight": 0},
        {"weight": "1"},
        {"weight": True},
        {"election": "AAAA"},
        {"unit": "Ü"},
        {"version": 2},
    ],
)
def test_ballot_json_schema_rejects_malformed_ballots(world, change: dict[str, object]) -> None:
    ballot = json.loads(world.ballots[0])
    with pytest.raises(ValidationError):
        validate({**ballot, **change})
    for name in ballot.keys() - {"type"}:
        with pytest.raises(ValidationError):
            validate({key: value for key, value in ballot.items() if key != name})


def test_draft_example_in_specification_matches_json_schema() -> None:
    page = (ROOT / "spec" / "manifest.md").read_text(encoding="utf-8")
    assert validate(json.loads(page.partition("```json\n")[2].partition("```")[0])) == "draft"
