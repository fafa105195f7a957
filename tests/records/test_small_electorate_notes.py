# SPDX-License-Identifier: GPL-3.0-or-later
"""WGT: both verifiers note a low minimum, few voters, and weights that are not sealed; and nothing where all is well."""

from __future__ import annotations

from collections import Counter

import pytest

from evote.verify import audit_record
from records.honest import sealed
from support.second_verifier import Judge
from support.simulator import contest

WORDS = {
    "minimum": ("ballots may be opened", "ballots may be opened"),
    "few": ("Anyone can see whether they voted", "all see whether they voted"),
    "unsealed": ("Some or all voters have a weight above 1", "nothing says how many have which weight"),
}
"""Of the library, and of the second verifier."""


@pytest.mark.parametrize(
    ("roll", "minimum", "expected"),
    [
        pytest.param(Counter({1: 5, 2: 5}), 5, [], id="enough"),
        pytest.param(Counter({1: 5}), 4, ["minimum"], id="low minimum"),
        pytest.param(Counter({1: 4}), 5, ["few"], id="few voters"),
        pytest.param(Counter({1: 5, 2: 4}), 5, ["few"], id="few of a weight"),
        pytest.param((5, 5), 5, [], id="version 1, all weigh 1"),
        pytest.param((4, 4), 4, ["minimum", "few"], id="version 1, few"),
        pytest.param((8, 71), 5, ["unsealed"], id="version 1, several weights"),
        pytest.param((5, 10), 5, ["unsealed"], id="version 1, perhaps all weigh 2"),
    ],
)
def test_both_verifiers_give_same_secrecy_warnings_for_small_electorates_and_weights(
    tmp_path, roll, minimum: int, expected: list[str]
) -> None:
    world = sealed(tmp_path, {"one-all": roll}, (contest("one"),), minimum=minimum)
    report = audit_record(tmp_path / "record", until="sealed")
    assert report.verified
    second = Judge(manifest=world.election.manifest.to_bytes())
    second.take_up("manifest")
    second.manifest_rules()
    for which, notes in enumerate((report.notes, second.notes)):
        assert [name for name, words in WORDS.items() if words[which] in " ".join(notes)] == expected
