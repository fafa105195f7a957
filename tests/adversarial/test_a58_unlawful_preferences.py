# SPDX-License-Identifier: GPL-3.0-or-later
"""A58, RNK-3, RNK-4: every verifier refuses an unlawful ranking or judgment, and accepts a lawful one made the same way."""

from __future__ import annotations

import dataclasses
import json
from collections import Counter
from pathlib import Path

import pytest
from click.testing import CliRunner

from clients.test_trustee_verification import verdicts_of, visit
from evote._core.crypto.big_integer_arithmetic import power
from evote._core.crypto.fixed_base_exponentiation import base_table
from evote._core.proofs.ballot_validity import SelectionItem, find_invalid_selections, verify_selection
from evote._core.record.ballot import Ballot
from evote._core.record.sealed_election_data import PublicElection
from evote.cli import main
from evote.errors import InvalidBallot, InvalidProof
from records.honest import sealed
from support import second_verifier
from support.forgery import holding, refused
from support.honest_server import enter, open_office
from support.preference_forgery import BALLOTS, CONTESTS, STEPS, VOTERS
from support.simulator import draft, in_memory

LAWFUL = [name for name, (_, _, false) in BALLOTS.items() if not false]


def made(election: PublicElection, name: str) -> SelectionItem:
    contest, held, _ = BALLOTS[name]
    return holding(election, held, f"{contest}-all")


def written(item: SelectionItem) -> bytes:
    return Ballot.of(*item, 2).to_bytes()


def with_fitted_commitments(item: SelectionItem) -> SelectionItem:
    """Return the proof with commitments that satisfy every equation, and so with another hash if one was false."""
    statement, proof = item
    key, moves = statement.key, zip(statement.clauses.forms, proof.challenges, proof.responses, strict=True)
    fitted = (
        base_table(key)(z) * power(statement.encrypted(form), -e, key.square) % key.square
        for form, e, z in moves
    )
    return statement, dataclasses.replace(proof, commitments=tuple(fitted))


@pytest.fixture(scope="module")
def box():
    roll = "voter_id,name,contests\n" + "".join(f"v{n},Voter {n},ranking;judgment\n" for n in range(VOTERS))
    with enter(open_office(in_memory(), draft(CONTESTS), roll)) as opened:
        yield opened


@pytest.fixture(scope="module")
def second(box) -> second_verifier.Judge:
    return second_verifier.of_files(
        *(one.to_bytes() for one in (box.public.seal, box.public.manifest, box.public.keys))
    )


@pytest.mark.parametrize("name", LAWFUL)
def test_lawful_ballot_of_the_forger_is_accepted(box, second, name: str) -> None:
    item = made(box.public, name)
    verify_selection(*item)
    assert find_invalid_selections([item, made(box.public, "three grades")]) == {}
    assert second.refusal(written(item)) == ""
    before = sum(box.turnout().values())
    box.cast(f"v{1 + LAWFUL.index(name)}", written(item))
    assert sum(box.turnout().values()) == before + 1


@pytest.mark.parametrize("name", [name for name in BALLOTS if name not in LAWFUL])
def test_unlawful_ballot_fails_only_in_its_clauses_and_is_refused(box, second, name: str) -> None:
    contest, _, false = BALLOTS[name]
    statement, proof = best = made(box.public, name)
    _, fitted = moved = with_fitted_commitments(best)
    spans = zip(STEPS[contest], statement.clauses.spans, strict=True)
    assert (
        "".join(step for step, span in spans if proof.commitments[span] != fitted.commitments[span]) == false
    )
    honest, before = made(box.public, "three grades"), box.turnout()
    for item, check in ((best, "SEL-4"), (moved, "SEL-3")):
        with refused(InvalidProof, check):
            verify_selection(*item)
        assert {at: error.check for at, error in find_invalid_selections([honest, item]).items()} == {
            1: check
        }
        assert second.refusal(written(item)) == check
        with refused(InvalidBallot, check):
            box.cast("v0", written(item))
    assert box.turnout() == before


@pytest.mark.exhaustive
def test_record_with_unlawful_ballot_is_refused_by_command_second_verifier_and_trustee_page(
    tmp_path: Path,
) -> None:
    start = sealed(tmp_path / "start", {f"{one.id}-all": Counter({1: VOTERS}) for one in CONTESTS}, CONTESTS)
    start.open()
    start.answer({"ranking-all": ["o2>o1"], "judgment-all": ["o1:Good"]})
    visits = []
    for number, name in enumerate(BALLOTS):
        world = start.copy(tmp_path / str(number))
        world.publish([written(made(world.election, name))])
        world.close()
        record, expected = world.record.path, [] if name in LAWFUL else ["SEL-4"]
        run = CliRunner().invoke(main, ["verify", str(record), "--until", "closed", "--json"])
        assert run.exit_code == len(expected), name
        assert [one["check"] for one in json.loads(run.stdout)["failures"]][:1] == expected, name
        assert [one[0] for one in second_verifier.second_report(record, "closed").findings] == expected, name
        visits.append(visit(record, "closing"))
    assert dict(zip(BALLOTS, verdicts_of(*visits), strict=True)) == {
        name: "right" if name in LAWFUL else "Wrong SEL-4 invalid" for name in BALLOTS
    }
