# SPDX-License-Identifier: GPL-3.0-or-later
"""The elections that a board can hold.

Spec: BBD-7
"""

from __future__ import annotations

from collections.abc import Container

from evote._core.manifest.model import Election
from evote.board.tables import STATE
from evote.errors import ParameterError
from evote.phrases import Joined, Phrase


def verify_board_can_hold(election: Election) -> None:
    """Raise `ParameterError` if an election uses what a board lacks."""
    features = ((election.paper, Phrase("paper votes")),)
    used = tuple(name for is_used, name in features if is_used)
    if used:
        raise ParameterError(
            "A vote in a database cannot have {features}. Remove them, or keep this vote in a folder.",
            features=Joined(", ", used),
            check="BBD-7",
        )


def verify_needs_no_host(election: Election, private: Container[str]) -> None:
    """Refuse to begin a `Board` or an `SqlBoard` with what only the members and jobs of `Elections` can serve."""
    features = (
        (election.policy.is_server_held, Phrase("a server-held key")),
        (election.paper, Phrase("paper votes")),
        (election.witnesses, Phrase("witnesses of the log")),
        (election.issuer, Phrase("voting codes")),
        (election.proxy_limit, Phrase("proxies")),
        (election.early_closing, Phrase("an early closing")),
    )
    used = [name for is_used, name in features if is_used]
    if used and STATE not in private:
        raise needs_host_error(*used)


def needs_host_error(*features: Phrase) -> ParameterError:
    """Return that refusal."""
    return ParameterError(
        "Board and SqlBoard cannot have {features}. Use Elections.",
        features=Joined(", ", features),
        check="BBD-7",
    )
