# SPDX-License-Identifier: GPL-3.0-or-later
"""The JavaScript client: its tests, types and package, and cross-verification of ballots with Python."""

from __future__ import annotations

import json
import random
import re
import shutil
from collections import Counter
from collections.abc import Iterable
from pathlib import Path

import pytest
from benchmarks.browser import bench_election, election_files

from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from evote._core.proofs.ballot_validity import find_invalid_selections
from evote._core.record.ballot import Ballot, Slot
from evote._core.record.keys import KeyRecord
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signed_acts import Seal
from evote.ballot import Choice, encrypt_ballot
from evote.encoding import decode_base64url
from evote.manifest import Manifest
from support.node import CLIENT, FRUGAL, ROOT, npm, run

IN_DEFAULT_TIER = ("vectors", "audit", "credentials", "rankings", "order", "headers")
"""These files run there whole. `client` also runs there, but without its long logs."""


def run_tests(files: Iterable[Path], *options: str) -> Counter[str]:
    """Return how many tests passed, failed, were skipped or are still to do."""
    told = run("node", *options, "--test", "--test-reporter=tap", *sorted(files))
    counts = re.findall(r"^# (pass|fail|skipped|todo) (\d+)$", told, re.MULTILINE)
    return +Counter({outcome: int(count) for outcome, count in counts})


@pytest.mark.smoke
def test_js_client_passes_vector_and_client_unit_tests(monkeypatch) -> None:
    monkeypatch.setenv("EVOTE_SKIP_LONG_LOGS", "1")
    files = [CLIENT / "test" / f"{name}.test.js" for name in (*IN_DEFAULT_TIER, "client")]
    counts = run_tests(files, *FRUGAL)
    assert counts.pop("pass") > 250
    assert counts == Counter(skipped=3)


@pytest.mark.e2e
def test_js_client_passes_the_rest_of_its_node_suite() -> None:
    files = CLIENT.glob("test/*.test.js")
    counts = run_tests(one for one in files if one.name.removesuffix(".test.js") not in IN_DEFAULT_TIER)
    assert counts.pop("pass") > 150
    assert not counts


@pytest.mark.e2e
@pytest.mark.merge
def test_js_type_declarations_are_current_and_npm_package_is_complete(tmp_path: Path) -> None:
    """The declarations are committed so that installing needs no build; `npm run types` rewrites them."""
    copy = tmp_path / "client"
    shutil.copytree(CLIENT, copy, ignore=shutil.ignore_patterns("node_modules", "types"))
    npm("ci", cwd=copy)
    npm("run", "types", cwd=copy)
    fresh, committed = ({one.name: one.read_bytes() for one in top.glob("types/*")} for top in (copy, CLIENT))
    assert fresh == committed, "Run `npm run types` in clients/js."
    shutil.copy(Path(__file__).parent / "types.ts", copy)
    run("tsc", "--strict", "--noEmit", "--module", "nodenext", "--target", "es2022", "types.ts", cwd=copy)
    (packed,) = json.loads(npm("pack", "--json", "--dry-run", cwd=copy))
    files = {one["path"] for one in packed["files"]}
    assert {"LICENSE", "README.md", "types/index.d.ts", "src/vendor/LICENSE-noble-ed25519"} <= files
    assert not [one for one in files if one.startswith(("test", "bench", "node_modules"))]
    links = re.findall(r"\]\((?!https:)([^)#]+)", (CLIENT / "README.md").read_text(encoding="utf-8"))
    assert {*links} <= files


def test_root_package_json_matches_js_client_package_json() -> None:
    outer = json.loads((ROOT / "package.json").read_text().replace("clients/js/", ""))
    inner = json.loads((CLIENT / "package.json").read_text())
    assert {*outer.pop("files")} >= {*inner["files"]}
    assert {name for name in outer if outer[name] != inner.get(name)} == {"//", "private"}


def test_npm_lock_files_contain_no_registry_urls() -> None:
    for folder in (CLIENT, Path(__file__).parent / "bundlers", Path(__file__).parent / "lint"):
        assert '"resolved"' not in (folder / "package-lock.json").read_text()


def toy() -> PublicElection:
    """Two contests, three units, weights: the election of the test vectors."""
    elections = json.loads((ROOT / "tests" / "vectors" / "elections.json").read_bytes())["accepted"]
    given = next(one["given"] for one in elections if one["name"] == "toy-512")
    kinds = {"seal": Seal, "manifest": Manifest, "keys": KeyRecord}
    return PublicElection(
        **{name: kind.from_bytes(canonical_json(given[name])) for name, kind in kinds.items()}
    )


def random_vote(election: PublicElection, source: random.Random) -> tuple[Slot, str]:
    unit = source.choice(election.manifest.counting.units)
    contest = election.manifest.contest(unit.contest)
    (most,) = [one.greatest_weight for one in election.manifest.roll if one.unit == unit.id]
    choice = source.choice(["blank", *(one.id for one in contest.lists)])
    return Slot(contest.id, unit.sections[0], unit.id, source.randint(1, most)), choice


@pytest.mark.parametrize(("small", "real"), [(40, 1), pytest.param(500, 2, marks=pytest.mark.exhaustive)])
@pytest.mark.e2e
def test_python_and_js_verify_each_others_list_ballots(small: int, real: int) -> None:
    elections = {toy(): small, bench_election("evote-3072", 10): real}
    questions, source = [], random.Random(0)
    for election, count in elections.items():
        powers = base_table(election.key)
        votes = [random_vote(election, source) for _ in range(count)]
        ballots = [encrypt_ballot(election, slot, Choice(choice), powers=powers) for slot, choice in votes]
        others = [random_vote(election, source) for _ in range(count)]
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
    answers = json.loads(run("node", "test/exchange.js", given=json.dumps(questions)))
    for (election, count), made in zip(elections.items(), answers, strict=True):
        items = [election.selection_item(Ballot.from_bytes(decode_base64url(one))) for one in made]
        assert len(items) == count
        assert not find_invalid_selections(items)
