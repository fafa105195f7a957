# SPDX-License-Identifier: GPL-3.0-or-later
"""The test vectors are up to date, and the library accepts and rejects exactly the cases they list."""

from __future__ import annotations

import copy
import json
import re
import runpy
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from evote._core.crypto.merkle import root_of_entries
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.record.attendance_list import read_attendance_list
from evote._core.record.roll_hashing import commitments_of, hash_units
from evote._core.record.sealed_election_data import verify_digests
from evote.encoding import decode_base64url
from evote.errors import EvoteError
from support import second_verifier
from vectors.library_outputs import ANSWERS, ELECTIONS, PublicElection, read_election

FOLDER = Path(__file__).parent
ROOT = FOLDER.parents[1]
READING = ({"ENC-1", "ENC-5"}, {"PAR-3", "KEY-8"})
"""Of these two, the order in which a document is read decides which is named."""
FILES = {path.stem: json.loads(path.read_bytes()) for path in sorted(FOLDER.glob("*.json"))}
ROLL_SALT = bytes(range(32))
"""That of `attendance-lists.json`, which holds only the salts derived from it."""
DUTIES = ("trustee-duties", "trustee-endings", "trustee-paper", "trustee-memory")
"""Their cases need a trustee's folder and memory, so tests/unit/office/trustee runs them."""


def cases(kind: str) -> list[Any]:
    """Return every case of a kind with the name of its file."""
    return [
        pytest.param(
            name,
            case,
            id=f"{name}: {case.get('from', '')} {case.get('name', case.get('change'))}",
            marks=[pytest.mark.exhaustive]
            * (len(case.get("given", {}).get("participants", ())) > 5),  # seconds each
        )
        for name, file in FILES.items()
        if name not in DUTIES
        for case in file[kind]
    ]


def accepted(file: str, name: str) -> dict[str, Any]:
    """Return a file's accepted case of this name."""
    (case,) = [one for one in FILES[file]["accepted"] if one["name"] == name]
    return case


def changed(case: dict[str, Any], given: Any) -> Any:
    """Return what is given, with the one change of a rejected case."""
    given = copy.deepcopy(given)
    *path, last = case["at"]
    place = given
    for step in path:
        place = place[step]
    if "value" not in case:
        del place[last]
    elif isinstance(place, list) and last == len(place):
        place.append(case["value"])
    else:
        place[last] = case["value"]
    return given


@pytest.fixture(autouse=True, scope="module")
def known_elections() -> dict[str, PublicElection]:
    """Let the cases name the elections of `elections.json`."""
    ELECTIONS.update({case["name"]: read_election(case["given"]) for case in FILES["elections"]["accepted"]})
    return ELECTIONS


@pytest.mark.parametrize(("name", "case"), cases("accepted"))
def test_library_reproduces_accepted_vectors(name: str, case: dict[str, Any]) -> None:
    """Also for the rules that define a value and refuse nothing.

    ATT-1, ATT-2, BRD-1, KEY-1, KEY-2, KEY-4, RES-4, SEA-2, SEA-3, SEA-11, SEA-12, SEA-14, SEA-16, SEA-17, SHR-6, WGT-6
    and WIT-1 each have accepted cases in a file that lists them.
    """
    assert ANSWERS[name](case["given"]) == case["gives"]


@pytest.mark.parametrize(("name", "case"), cases("rejected"))
def test_library_rejects_invalid_vectors_with_expected_check_id(name: str, case: dict[str, Any]) -> None:
    origin = accepted(name, case["from"])
    given = changed(case, origin["given"])
    assert given != origin["given"]
    with pytest.raises(EvoteError) as refusal:
        ANSWERS[name](given)
    assert refusal.value.check == case["check"]


def test_hashing_a_roll_in_one_pass_gives_the_stored_roots() -> None:
    election, stored = ELECTIONS["toy-512"], accepted("attendance-lists", "toy-512")["given"]
    rows = [
        (one.contest, one.section, one.weight, one.voter, None, None, one.minute, None)
        for one in read_attendance_list(stored["list"].encode())
    ]
    units = hash_units(election.manifest, rows, ROLL_SALT, election.id)
    assert commitments_of(election.manifest, units) == election.manifest.roll
    roots = {mark["unit"]: decode_base64url(mark["root"]) for mark in stored["closing"]["marks"]}
    assert {unit: root_of_entries(found.marks()) for unit, found in units.items()} == roots


def test_hashing_a_roll_with_voting_codes_gives_the_released_hashes() -> None:
    """The salts of `credential-lists.json` come from no roll salt, so these hashes were made with release 44e14316."""
    row = ("council", "north", 2, "ada", encode_base64url(b"k" * 32), None, 60, b"s" * 64)
    found = hash_units(ELECTIONS["toy-512"].manifest, [row], ROLL_SALT, b"e" * 32)["mainland"]
    assert found.entries()[0].hex() == "946413af2724606e4fa251d1a164069bb98315e25848782afd7fa040904576dd"
    assert found.marks()[0].hex() == "f169670b35f3c03d68cf6fa27d1485fd5a1697e7334349d4587cb6c6dc88fd05"


def test_digests_of_unparsed_files_match_the_stored_election_id() -> None:
    case = accepted("elections", "toy-512")
    seal, manifest = (canonical_json(case["given"][name]) for name in ("seal", "manifest"))
    verify_digests(decode_base64url(case["gives"]["id"]), seal, manifest)


@pytest.mark.parametrize("name", second_verifier.ANSWERS)
def test_second_verifier_agrees_with_all_vectors(name: str) -> None:
    second_verifier.ELECTIONS.update({one["name"]: one["given"] for one in FILES["elections"]["accepted"]})
    for case in FILES[name]["accepted"]:
        assert second_verifier.answer(name, case["given"]) in ({}, case["gives"]), case["name"]
    given = {one["name"]: one["given"] for one in FILES[name]["accepted"]}
    for case in FILES[name]["rejected"]:
        rule = second_verifier.answer(name, changed(case, given[case["from"]]))
        assert rule == case["check"] or {rule, case["check"]} in READING, case["change"]


def test_independent_implementation_reproduces_dkg_vectors() -> None:
    main = runpy.run_path(str(ROOT / "tools" / "circle_attempt.py"))["main"]
    assert main(str(FOLDER / "circles.json")) == 0


@pytest.mark.e2e  # in a process of its own, because it replaces the sources of randomness
@pytest.mark.merge
def test_regenerating_vectors_changes_no_file() -> None:
    run = subprocess.run(
        [sys.executable, "tests/vectors/make.py", "--check"],
        cwd=ROOT,
        capture_output=True,
        text=True,
        check=False,
    )
    assert run.returncode == 0, run.stdout + run.stderr


def test_every_vector_file_has_documented_layout() -> None:
    readme = (FOLDER / "README.md").read_text(encoding="utf-8")
    pages = "\n".join(page.read_text(encoding="utf-8") for page in (ROOT / "spec").glob("*.md"))
    specified = set(re.findall(r"[A-Z]{2,3}-\d+", pages))
    listed = set(re.findall(r"^\| `([a-z0-9-]+)\.json`", readme, re.MULTILINE))
    assert FILES.keys() == {*ANSWERS, *DUTIES} == listed
    for name, file in FILES.items():
        assert list(file) == [
            "about",
            "rules",
            "accepted",
            "rejected",
            *["records", "files"] * (name in DUTIES),
        ]
        names = [case["name"] for case in file["accepted"]]
        assert len(names) == len(set(names)) > 0, name
        assert all(list(case) == ["name", "given", "gives"] for case in file["accepted"])
        fields = ["from", "change", "at", "value", "check"]
        assert all(list(case) == [field for field in fields if field in case] for case in file["rejected"])
        assert {case["check"] for case in file["rejected"]} <= set(file["rules"]), name
        assert set(file["rules"]) <= specified, name
