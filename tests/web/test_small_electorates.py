# SPDX-License-Identifier: GPL-3.0-or-later
"""A real vote that could have no result is refused, and rare weights need their own consent (SUM-2, WGT-9)."""

from __future__ import annotations

from collections.abc import Iterator
from pathlib import Path

import pytest

from evote import ParameterError
from evote._core.protocol.manifest_and_seal_building import UNSPECIFIED_SOFTWARE, verify_sealable_with
from evote._core.record.roll import Roll
from evote.web import Vote
from support.embedded import Host, hosting
from support.real_hosts import choir_draft, known_primes  # noqa: F401 - a fixture

EIGHT = {str(number): "" for number in range(8)}


@pytest.fixture
def host(tmp_path: Path) -> Iterator[Host]:
    with hosting(tmp_path / "votes", backups=False) as host:
        yield host


def weighted(first: int) -> list[dict[str, object]]:
    return [{"voter_id": number, "name": "", "weight": 2 if number else first} for number in range(20)]


def test_roll_below_the_minimum_must_choose(host: Host) -> None:
    with pytest.raises(ParameterError, match=r"minimum=5.*accept_small") as refusal:
        host.votes.create("tour", choir_draft(), voters=EIGHT)
    assert refusal.value.check == "SUM-2"
    office = host.create("draft", choir_draft(), EIGHT).office
    assert [finding.kind for finding in office.review() if finding.blocks] == ["small-roll"]
    assert not any(finding.blocks for finding in office.review(office.draft.replace(mode="TEST")))
    assert (
        host.votes.create(
            "five", choir_draft(minimum=5).replace(origin="a.example/five"), voters=EIGHT
        ).draft.counting.minimum
        == 5
    )
    host.votes.create("small", choir_draft(accept_small=True).replace(origin="a.example/small"), voters=EIGHT)


def test_core_refuses_that_roll_too() -> None:
    with pytest.raises(ParameterError, match="never have a result"):
        verify_sealable_with(choir_draft(), Roll.of(choir_draft(), list(EIGHT)), UNSPECIFIED_SOFTWARE)


@pytest.mark.parametrize("minimum", [4, 0, "5", 5.0, True, 10**30])
def test_minimum_is_a_number_from_five(minimum: object) -> None:
    with pytest.raises(ParameterError) as refusal:
        choir_draft(minimum=minimum)
    assert refusal.value.argument == "minimum"


def test_rare_weight_needs_its_own_consent_which_holds_for_no_other(host: Host) -> None:
    draft = choir_draft(accept_small=True)
    with pytest.raises(ParameterError, match="accept_rare_weights") as refusal:
        host.votes.create("tour", draft, voters=weighted(3))
    assert (refusal.value.check, refusal.value.argument) == ("WGT-9", "voters")
    vote = host.votes.create("tour", draft, voters=weighted(3), prepare=Vote.accept_rare_weights)
    vote.change(draft=draft.replace(title="Another"), reason="A typo.")
    with pytest.raises(ParameterError, match="accept_rare_weights"):
        vote.change(voters=weighted(5), reason="More shares.")
    vote.change(voters=weighted(5), reason="More shares.", prepare=Vote.accept_rare_weights)
    assert not any(finding.blocks for finding in vote.office.review())


@pytest.mark.usefixtures("known_primes")
def test_weights_that_an_earlier_release_sealed_need_no_consent(host: Host) -> None:
    draft = choir_draft(accept_small=True)
    vote = host.votes.create("tour", draft, voters=weighted(3), prepare=Vote.accept_rare_weights)
    host.votes.tick()
    (vote.office.folder / "private/accepted-weights.json").unlink()
    assert vote.office.check_list()
    vote.change(draft=draft.replace(title="Another"), reason="A typo.")
