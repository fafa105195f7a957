# SPDX-License-Identifier: GPL-3.0-or-later
"""Finding which key of an election's folder, and which state, the notice for an exposed key concerns.

Spec: KEY-15
"""

from __future__ import annotations

from evote._core.record.exposed_key import KeyState, exposed_group, exposed_key_notice
from evote.errors import REFUSALS
from evote.office.archive.hold import read_hold
from evote.office.box.election_phase import Phase
from evote.office.election_facts import ElectionFacts
from evote.office.endings import read_abandonment
from evote.phrases import Phrase


def read_key_notice(facts: ElectionFacts) -> Phrase | None:
    """Return the notice if the key that the election uses, or is about to seal, is exposed."""
    try:
        keys = facts.election.keys if facts.is_sealed else facts.dealt_keys
    except REFUSALS:  # an unreadable key serves no vote, and the step that needs it says why
        return None
    if keys is None or exposed_group(keys) is None:
        return None
    return exposed_key_notice(keys, facts.plan, _key_state(facts), must_keep=bool(read_hold(facts.directory)))


def _key_state(facts: ElectionFacts) -> KeyState:
    if facts.phase in (Phase.TALLIED, Phase.CANCELLED) or read_abandonment(facts.directory):
        return "finished"
    if facts.is_opened:
        return "in-use"
    return "sealed" if facts.folder.is_sealed else "dealt"
