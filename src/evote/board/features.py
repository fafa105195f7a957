# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections that a board can hold.

Spec: BBD-7
"""

from __future__ import annotations

from evote.errors import ParameterError
from evote.manifest.model import Election
from evote.phrases import Joined, Phrase


def verify_board_can_hold(election: Election) -> None:
    """Raise `ParameterError` if an election uses what a board lacks."""
    features = (
        (election.paper, Phrase("paper votes")),
        (election.witnesses, Phrase("witnesses of the log")),
        (election.issuer, Phrase("voting codes")),
        (election.proxy_limit, Phrase("proxies")),
        (election.policy.is_server_held, Phrase("a server-held key")),
        (election.early_closing, Phrase("an early closing")),
    )
    if used := [name for is_used, name in features if is_used]:
        raise ParameterError(
            "Board holds no election with {features}; use Elections or Office.",
            features=Joined(", ", tuple(used)),
            check="BBD-7",
        )
