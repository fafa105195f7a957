# SPDX-License-Identifier: GPL-3.0-or-later
"""What a trustee reads before signing the seal (RMT-9)."""

from __future__ import annotations

import re

from evote.office.trustee.proposal import Proposal
from support.exposed_election import RARE_WEIGHTS, exposed_election
from support.hosted import HostedElection

SEPARATE = "Two separate groups of trustees could each decrypt"


def test_seal_shows_the_key_policy_without_a_needless_warning() -> None:
    text = Proposal.read(HostedElection.create().run_until("seal").folder, "seal").summary()
    assert re.search(r"2 of 3 shares in .Bureau., held by Alice Martin.*Bruno Petit.*Chloé Durand", text)
    assert SEPARATE not in text
    assert "weight" not in text


def test_seal_warns_of_disjoint_quorums_and_of_every_rare_weight() -> None:
    text = Proposal.read(exposed_election().folder, "seal").summary()
    assert SEPARATE in text
    assert re.findall(r"weight (\d+) \(", text) == list(map(str, RARE_WEIGHTS))
