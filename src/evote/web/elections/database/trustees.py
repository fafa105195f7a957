# SPDX-License-Identifier: GPL-3.0-or-later
"""The trustees' web API of a vote in a database. The board can take over between two calls of one request."""

from __future__ import annotations

from collections.abc import Callable
from typing import TYPE_CHECKING, Any, NamedTuple, cast

from evote.office.remote.refusal import unknown_link
from evote.web.elections.database.preparation import Preparation
from evote.web.elections.database.stage import Stage, T
from evote.web.served_interfaces import ServedSeat

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


class VoteExchange:
    """The `ServedExchange` of a name. Each call looks up the vote's stage anew."""

    def __init__(self, votes: DatabaseVotes, name: str) -> None:
        self._votes = votes
        self._name = name

    def call(self, participant: _Participant, step: Callable[[ServedSeat], T]) -> T:
        """Run a step on a participant's seat at the present stage, unless another vote has taken the name."""

        def run(stage: Stage) -> T:
            if stage.rows.entry.id != participant.vote:
                raise unknown_link()
            return stage.exchange(lambda exchange: step(exchange.seat(participant.id)))

        return self._votes.act(self._name, run)

    def uses_own_copy(self) -> bool:
        """Tell whether the link shows only how to save and check the page."""
        return self._votes.vote(self._name).uses_own_copy()

    def identify(self, token: str) -> str:
        """Return, for `seat`, the ids of this vote and of the participant who has this untrusted token."""

        def run(stage: Stage) -> str:
            return f"{stage.rows.entry.id.hex()} {stage.exchange(lambda exchange: exchange.identify(token))}"

        return self._votes.act(self._name, run)

    def seat(self, identified: str) -> ServedSeat:
        """Return the access of a participant whom `identify` has named."""
        vote, _, participant = identified.partition(" ")
        return cast("ServedSeat", _Seat(self, _Participant(participant, bytes.fromhex(vote))))

    def advance(self) -> None:
        """Take the steps that a post has made due."""
        self._votes.act(self._name, lambda stage: stage.advance_soon(again=True))

    def note_poll(self) -> None:
        """Take the preparation's steps that no post has started, as a board does when it is asked for its state."""
        stage: Stage | None = self._votes.stage(self._name)
        if isinstance(stage, Preparation):
            stage.advance_soon()


class _Participant(NamedTuple):
    id: str
    vote: bytes


class _Seat:
    """Passes each method of `ServedSeat` on."""

    def __init__(self, exchange: VoteExchange, participant: _Participant) -> None:
        self._exchange = exchange
        self.participant = participant

    def __getattr__(self, method: str) -> Callable[..., Any]:
        def call(*arguments: object, **options: object) -> Any:
            if method == "state":
                self._exchange.note_poll()
            return self._exchange.call(
                self.participant, lambda seat: getattr(seat, method)(*arguments, **options)
            )

        return call
