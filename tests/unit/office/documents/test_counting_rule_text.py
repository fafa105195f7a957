# SPDX-License-Identifier: GPL-3.0-or-later
"""Two seals whose rules can give different results read differently (ACT-8)."""

from __future__ import annotations

from dataclasses import replace

from evote.manifest import Contest
from evote.office.documents.signed_act_text import describe_act
from evote.office.trustee.proposal import Proposal
from evote.storage.election.record_folder import ElectionFolder
from support.hosted import HostedElection
from support.questions import contest, named


def test_seal_text_changes_with_every_counting_rule() -> None:
    folder = HostedElection.create().run_until("seal").folder
    seal = Proposal.read(folder, "seal")
    sealed = seal.election.manifest
    own_id = sealed.contests[0].id
    lists = Contest.of_lists("Council", {"A": ["Ann"], "B": ["Ben"]}, seats=1).replace(id=own_id)
    first, second = lists.lists
    other = lists.replace(id="other", title="Full members")
    manager = first.candidates[0].replace(category="manager")
    unions = [{"name": "X", "parts": 1}, {"name": "Y", "parts": 2}]
    variants = [
        lists,
        lists.replace(method="largest-remainder"),
        lists.replace(incomplete="second"),
        lists.replace(substitutes_of=other.id),
        lists.replace(body="Another body"),
        lists.replace(lists=[first.replace(affiliation="X"), second]),
        lists.replace(lists=[first.replace(unions=unions), second]),
        lists.replace(lists=[first.replace(candidates=[manager]), second]),
        *(contest(named("Red", "Blue", "Grey", abstentions=[one]), id=own_id) for one in ("o2", "o3")),
    ]
    manifests = [sealed.model_copy(update={"contests": (variant, other)}) for variant in variants]
    for weight in (1000, 1001):
        roll = tuple(unit.replace(weight=weight) for unit in sealed.roll)
        manifests.append(sealed.model_copy(update={"roll": roll}))

    record = ElectionFolder(folder).record
    texts = set()
    for manifest in manifests:
        act = seal.election.seal.replace(manifest=manifest.digest())
        lines = describe_act(act, replace(seal.election, seal=act, manifest=manifest), record)
        texts.add(tuple(str(line) for line in lines if not isinstance(line, bytes)))  # digests always differ
    assert len(texts) == len(manifests)
