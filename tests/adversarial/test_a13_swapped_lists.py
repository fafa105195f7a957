# SPDX-License-Identifier: GPL-3.0-or-later
"""A13: the names of two lists are swapped after the vote, and everything is sealed and signed anew."""

from __future__ import annotations

import json

import pytest

from evote._core.encoding.base64url import encode_base64url
from evote._core.encoding.canonical_document_base import canonical_json
from support.simulator import World, small_world

VOTES = {"one-all": ["a", "b", "b", "blank"], "two-x": ["c"]}


def swapped(world: World):
    """Return the manifest with the first two lists of the first contest in exchanged places."""
    manifest = world.election.manifest
    first, second, *rest = manifest.contests[0].lists
    contest = manifest.contests[0].replace(lists=(second, first, *rest))
    return manifest.replace(contests=(contest, *manifest.contests[1:]))


def renamed(world: World):
    """Return the manifest with the names of the first two lists exchanged, ids as they were."""
    manifest = world.election.manifest
    first, second, *rest = manifest.contests[0].lists
    lists = (first.replace(name=second.name), second.replace(name=first.name), *rest)
    return manifest.replace(contests=(manifest.contests[0].replace(lists=lists), *manifest.contests[1:]))


def publish_again(world: World, folder, manifest, ballots: list[bytes]):
    again = World(folder, manifest)
    assert again.election.id != world.election.id
    again.open()
    again.publish(ballots)
    again.close()
    return again, again.audit(until="closed")


@pytest.mark.parametrize("change", [swapped, renamed])
def test_resealing_with_swapped_lists_invalidates_every_ballot(tmp_path, change) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    world.close()
    assert world.audit(until="closed").verified
    _, report = publish_again(world, tmp_path / "again", change(world), world.ballots)
    refused = [one for one in report.failures if one.check == "BAL-2"]
    assert len(refused) == len(world.ballots) == 5
    assert {one.check for one in report.failures} == {"BAL-2"}


@pytest.mark.parametrize("change", [swapped, renamed])
def test_ballots_relabelled_for_election_with_swapped_lists_fail_their_proofs(tmp_path, change) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    target = World(tmp_path / "id", change(world))
    text = encode_base64url(target.election.id)
    ballots = [canonical_json({**json.loads(one), "election": text}) for one in world.ballots]
    target.open()
    target.publish(ballots)
    target.close()
    report = target.audit(until="closed")
    assert sum(one.check == "SEL-3" for one in report.failures) == len(ballots)
    assert {one.check for one in report.failures} == {"SEL-3"}


def test_audit_rejects_lists_swapped_under_original_seal(tmp_path) -> None:
    world = small_world(tmp_path / "w", votes=VOTES)
    world.record.write("manifest.json", swapped(world))
    report = world.audit(until="open")
    assert [one.check for one in report.failures] == ["ACT-1"]
