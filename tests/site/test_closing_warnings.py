# SPDX-License-Identifier: GPL-3.0-or-later
"""What an organiser is told beside "Close now"."""

from __future__ import annotations

from unittest.mock import Mock

import pytest

pytestmark = pytest.mark.usefixtures("django_alone")


@pytest.mark.parametrize(
    ("voted", "needed", "accept_small", "paper", "expected"),
    [
        (0, None, False, False, []),
        (0, 3, True, False, ["The quorum is not reached"]),
        (2, 3, True, False, ["The quorum is not reached", "may show how they voted"]),
        (2, 3, True, True, ["Paper votes will count too", "may show how they voted"]),
        (3, 3, False, False, ["no result: it takes 5 ballots"]),
        (5, 5, False, False, []),
        (5, None, True, False, []),
    ],
)
def test_warnings_follow_the_quorum_and_the_minimum(voted, needed, accept_small, paper, expected) -> None:
    from evote.web._hosting.contest_turnout import ContestTurnout, closing_warnings

    election = Mock(counting=Mock(minimum=5), paper=paper)
    row = ContestTurnout(Mock(accept_small=accept_small), "Board", voted, 12, needed)
    warnings = closing_warnings(election, [row])
    assert all(words in warning for words, warning in zip(expected, warnings, strict=True))
    full = ContestTurnout(row.contest, "Motions", 12, 12, needed)
    assert closing_warnings(election, [row, full]) == [f"Board – {warning}" for warning in warnings]
