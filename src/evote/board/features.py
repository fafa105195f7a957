# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections that a board can hold.

Spec: BBD-7
"""

from __future__ import annotations

from collections.abc import Container
from typing import Final

from evote._core.manifest.model import Election
from evote.board.tables import STATE
from evote.errors import ParameterError
from evote.phrases import Joined, Phrase

NO_SERVER_KEY: Final = Phrase(
    "Board and SqlBoard cannot have a server-held key. Name trustees, or use Elections."
)


def verify_board_can_hold(election: Election) -> None:
    """Raise `ParameterError` if an election uses what a board lacks."""
    features = (
        (election.paper, Phrase("paper votes")),
        (election.witnesses, Phrase("witnesses of the log")),
        (election.issuer, Phrase("voting codes")),
        (election.proxy_limit, Phrase("proxies")),
    )
    used = tuple(name for is_used, name in features if is_used)
    if used:
        raise ParameterError(
            "A vote in a database cannot have {features}. Remove them, or keep this vote in a folder.",
            features=Joined(", ", used),
            check="BBD-7",
        )


def verify_key_has_holder(election: Election, private: Container[str]) -> None:
    """Refuse to begin a board with a server-held key: only `Elections` can put its share into the private table."""
    if election.policy.is_server_held and STATE not in private:
        raise ParameterError(NO_SERVER_KEY, check="BBD-7")
