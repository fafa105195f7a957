# SPDX-License-Identifier: GPL-3.0-or-later
"""Malformed trustee posts raise `EvoteError`; the tally is possible as long as a quorum remains."""

from __future__ import annotations

import json

import pytest
from hypothesis import given
from hypothesis import strategies as st

from evote._core.record.key_share import ShareCheck, ShareDestruction
from evote._core.record.keys import DrillContribution
from evote.errors import EvoteError
from evote.office.trustee_file_checks import InboxValidator
from evote.storage.election.trustee_inbox import CHECKED, DESTROYED, DRILL_CONTRIBUTION, DRILL_SHARES
from evote.verify.claims.remaining_key_shares_check import share_availability
from support.honest_server import open_office
from support.simulator import dealt

KEYS = dealt()[0].record
TRUSTEES = [one.id for one in KEYS.trustees]
NAMES = (
    CHECKED,
    DESTROYED,
    DRILL_CONTRIBUTION,
    DRILL_SHARES,
    "one-all.json",
    "sign-close.json",
    "other.json",
)
RIGHT = {
    CHECKED: ShareCheck.make(election=bytes(32), trustee="moreau", time=1, signature=bytes(64)),
    DESTROYED: ShareDestruction.make(
        election=bytes(32), trustee="moreau", time=1, signature=bytes(64), method="by-hand"
    ),
    DRILL_CONTRIBUTION: DrillContribution.make(keys=bytes(32), group=1, member=1, value=bytes(32)),
}
VALUES = (
    st.none() | st.booleans() | st.integers() | st.text(max_size=30) | st.lists(st.integers(), max_size=3)
)


@pytest.fixture(scope="module")
def measure(tmp_path_factory) -> InboxValidator:
    return InboxValidator.of(open_office(tmp_path_factory.mktemp("posts") / "office"))


@given(st.sampled_from(NAMES), st.binary(max_size=400))
def test_arbitrary_bytes_posted_by_trustee_raise_evote_error(measure, name: str, data: bytes) -> None:
    with pytest.raises(EvoteError):
        measure.verify_file("moreau", name, data)


@given(st.sampled_from(sorted(RIGHT)), st.data())
def test_mutated_document_posted_by_trustee_raises_evote_error(
    measure, name: str, data: st.DataObject
) -> None:
    """One field of a well-formed document becomes something else; none of these is signed, so none is right."""
    fields = json.loads(RIGHT[name].to_bytes())
    field = data.draw(st.sampled_from(sorted(fields)))
    fields[field] = data.draw(VALUES)
    with pytest.raises(EvoteError):
        measure.verify_file(
            "moreau", name, json.dumps(fields, sort_keys=True, separators=(",", ":")).encode()
        )


@given(st.sets(st.sampled_from(TRUSTEES)), st.sets(st.sampled_from(TRUSTEES)))
def test_tally_is_reported_possible_exactly_when_quorum_of_key_shares_remains(
    destroyed: set[str], checked: set[str]
) -> None:
    """Against a count by hand: places, not people, in every group."""

    def lawful(people: set[str]) -> bool:
        places = {(KEYS.trustee(one)[0].group, KEYS.trustee(one)[0].member) for one in people}
        return all(
            sum(place[0] == g for place in places) >= group.threshold
            for g, group in enumerate(KEYS.groups, 1)
        )

    found = share_availability(KEYS, dict.fromkeys(checked, 1), destroyed)
    assert found.possible == lawful(set(TRUSTEES) - destroyed)
    assert found.shown == lawful(checked - destroyed)
