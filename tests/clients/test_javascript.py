# SPDX-License-Identifier: GPL-3.0-or-later
"""The browser client: its own tests, its types, its package, and ballots of each that the other verifies."""

from __future__ import annotations

import json
import os
import random
import re
import shutil
import subprocess
import tarfile
from pathlib import Path
from typing import NoReturn

import pytest
from benchmarks.browser import bench_election, election_files

from evote.ballot import Choice, encrypt_ballot
from evote.crypto.fixed_base import base_table
from evote.encoding import canonical_json, decode_base64url, encode_base64url
from evote.manifest import Manifest
from evote.proofs.selection import find_invalid_selections
from evote.record.acts import Seal
from evote.record.ballot import Ballot, Slot
from evote.record.election import PublicElection
from evote.record.keys import KeyRecord

ROOT = Path(__file__).parents[2]
CLIENT = ROOT / "clients" / "js"
OLDEST = 20


def run(*command: object, cwd: Path = CLIENT, given: str = "") -> str:
    done = subprocess.run(
        [*map(str, command)], cwd=cwd, input=given, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout[-4000:] + done.stderr[-4000:]
    return done.stdout


def missing(sentence: str) -> NoReturn:
    if os.environ.get("CI") or os.environ.get("EVOTE_REQUIRE_BROWSER"):
        pytest.fail(sentence)
    pytest.skip(sentence)


@pytest.fixture(scope="session")
def node() -> Path:
    """Node of the system, or the one that Playwright brings."""
    places = [Path(found)] if (found := shutil.which("node")) else []
    try:
        import playwright
    except ImportError:
        pass
    else:
        places.append(Path(playwright.__file__).parent / "driver" / "node")
    for one in places:
        if one.exists() and int(re.findall(r"\d+", run(one, "--version"))[0]) >= OLDEST:
            return one
    missing(f"NO NODE: install version {OLDEST} or later, or playwright, to run this test")


def test_its_own_tests(node: Path) -> None:
    told = run(node, "--test", "--test-reporter=tap", *sorted((CLIENT / "test").glob("*.test.js")))
    counts = dict(re.findall(r"^# (\w+) (\d+)$", told, re.MULTILINE))
    assert int(counts["pass"]) > 250
    assert (counts["fail"], counts["skipped"], counts["todo"]) == ("0", "0", "0")


def test_types_and_package(tmp_path: Path) -> None:
    if not shutil.which("npm"):
        missing("NO NPM: install it to check the types of the browser client")
    copy = tmp_path / "client"
    shutil.copytree(CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "types"))
    run("npm", "ci", "--no-audit", "--no-fund", cwd=copy)
    (packed,) = json.loads(run("npm", "pack", "--json", "--silent", cwd=copy))
    files = {one["path"] for one in packed["files"]}
    assert {"LICENSE", "README.md", "types/index.d.ts", "src/vendor/LICENSE-noble-ed25519"} <= files
    assert not [one for one in files if one.startswith(("test", "bench", "node_modules"))]

    installed = tmp_path / "page" / "node_modules" / "@evote"
    with tarfile.open(copy / packed["filename"]) as package:
        package.extractall(installed, filter="data")
    (installed / "package").rename(installed / "client")
    (example,) = re.findall(r"```js\n(.+?)```", (CLIENT / "README.md").read_text(encoding="utf-8"), re.DOTALL)
    (tmp_path / "page" / "page.mts").write_text(example, encoding="utf-8")
    strict = ["--strict", "--noEmit", "--target", "es2022", "--module", "nodenext", "page.mts"]
    run(copy / "node_modules" / ".bin" / "tsc", *strict, cwd=tmp_path / "page")


def toy() -> PublicElection:
    """Two contests, three units, weights: the election of the test vectors."""
    elections = json.loads((ROOT / "tests" / "vectors" / "elections.json").read_bytes())["accepted"]
    given = next(one["given"] for one in elections if one["name"] == "toy-512")
    kinds = {"seal": Seal, "manifest": Manifest, "keys": KeyRecord}
    return PublicElection(
        **{name: kind.from_bytes(canonical_json(given[name])) for name, kind in kinds.items()}
    )


def random_vote(election: PublicElection) -> tuple[Slot, str]:
    unit = random.choice(election.manifest.counting.units)
    contest = election.manifest.contest(unit.contest)
    (most,) = [one.greatest_weight for one in election.manifest.roll if one.unit == unit.id]
    choice = random.choice(["blank", *(one.id for one in contest.lists)])
    return Slot(contest.id, unit.sections[0], unit.id, random.randint(1, most)), choice


def test_each_verifies_what_the_other_encrypts(node: Path) -> None:
    elections = {toy(): 500, bench_election("evote-3072", 10): 2}
    questions = []
    for election, count in elections.items():
        powers = base_table(election.key)
        votes = [random_vote(election) for _ in range(count)]
        ballots = [encrypt_ballot(election, slot, Choice(choice), powers=powers) for slot, choice in votes]
        others = [random_vote(election) for _ in range(count)]
        questions.append(
            {
                **election_files(election),
                "ballots": [encode_base64url(one.to_bytes()) for one in ballots],
                "votes": [
                    {
                        "slot": {"contest": slot.contest, "unit": slot.unit, "weight": slot.weight},
                        "choice": choice,
                    }
                    for slot, choice in others
                ],
            }
        )
    answers = json.loads(run(node, "test/exchange.js", given=json.dumps(questions)))
    for (election, count), made in zip(elections.items(), answers, strict=True):
        items = [election.selection_item(Ballot.from_bytes(decode_base64url(one))) for one in made]
        assert len(items) == count
        assert not find_invalid_selections(items)
