# SPDX-License-Identifier: GPL-3.0-or-later
"""The search for attacks: breadth first, through every state that a dishonest server can reach.

Five reductions make it quick, and lose no attack. With `reduced=False` they are left out, and a test compares.

1. The trustees are interchangeable: states that differ only in their order are visited once.
2. The server withdraws nothing. No rule excuses a withdrawn act, so an attack still works with the withdrawals deleted
   from all its logs: what extended a log still does, equal boxes stay equal, and every signature still fits.
3. A trustee changes device only for a request that the old one would refuse. If the old one accepts, the server does
   better to wait: it gets the same signature, and the memory of that too will be lost.
4. No trustee is handed the receipt of a ballot that is in the box, which would change nothing.
5. The server asks for no signature that will never get its second. Such a step only adds to what the trustees remember
   and tell each other, so a shortest attack has none. The search leaves a state once rule 1 shows that it has one.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Hashable, Iterator
from dataclasses import dataclass
from functools import cache

from .election import Scenario, State, Step, after, all_requests, channel_of, is_in_bounds, next_time, start
from .logs import UNLOGGED, Act, Features, Log, Time, act_of, extends, following
from .properties import Outcome, broken
from .trustee import Channel, Duty, Memory, Request, Trustee, perform, refusals

Trace = tuple[Step | Time, ...]


@dataclass(frozen=True)
class Findings:
    """The outcome of one search. Unless it `is_complete`, a property without a trace may be broken all the same."""

    traces: dict[str, Trace]  # a shortest one for each broken property
    states: int
    is_complete: bool


def find_attacks(
    scenario: Scenario, *, limit: int | None = None, goal: str = "", reduced: bool = True
) -> Findings:
    """Search a scenario. Stop early after `limit` states, or once the property `goal` is broken."""
    search = _Search(scenario, reduced)
    first = start(scenario)
    queue: deque[tuple[State, Trace]] = deque([(first, ())])
    visited = {search.key(first)}
    traces: dict[str, Trace] = {}
    while queue:
        state, trace = queue.popleft()
        for name in broken(Outcome(scenario.features, state.time, state.adopted)):
            traces.setdefault(name, trace)
        if goal in traces or (limit is not None and len(visited) > limit):
            return Findings(traces, len(visited), is_complete=False)
        for step, reached in search.moves(state):
            if not search.has_wasted_signature(reached) and (key := search.key(reached)) not in visited:
                visited.add(key)
                queue.append((reached, (*trace, step)))
    return Findings(traces, len(visited), is_complete=True)


class _Search:
    """The moves of one scenario. Many states put a trustee in the same position, so their answers are cached."""

    def __init__(self, scenario: Scenario, reduced: bool) -> None:
        self._scenario, self._reduced = scenario, reduced
        self._numbers: dict[Trustee, int] = {}
        self._answers: dict[tuple[Time, Trustee, Channel], dict[Request, Trustee | None]] = {}

    def key(self, state: State) -> Hashable:
        """Return the same value for states that need only one visit."""
        numbers = [self._numbers.setdefault(trustee, len(self._numbers)) for trustee in state.trustees]
        if self._reduced:
            numbers.sort()  # reduction 1
        return (state.time, state.adopted, state.may_forget, *numbers)

    def has_wasted_signature(self, state: State) -> bool:
        """Reduction 5: tell whether one trustee has signed an act that all others have seen too much to sign."""
        if not self._reduced or state.may_forget or "forward-only" in self._scenario.without:
            return False
        features = self._scenario.features
        for who, signer in enumerate(state.trustees):
            others = state.trustees[:who] + state.trustees[who + 1 :]
            for act in signer.signed:
                if not any(_may_follow(features, other.memory.log, act) for other in others):
                    return True
        return False

    def moves(self, state: State) -> Iterator[tuple[Step | Time, State]]:
        """Yield all that can happen next, with the state that it leads to."""
        features = self._scenario.features
        if (time := next_time(features, state.time)) is not None:
            yield time, state._replace(time=time)

        requests = all_requests(features, state.adopted, withdrawals=not self._reduced)  # reduction 2
        if self._reduced:  # reduction 4
            requests = tuple(one for one in requests if not (one.receipt and "more" in one.log))
        for who, trustee in enumerate(state.trustees):
            channel = channel_of(state, who)
            accepted = self._accepted(state.time, trustee, channel, requests)
            for request, changed in accepted.items():
                step = Step(who, request)
                yield step, after(state, step, changed)
            if not state.may_forget:
                continue
            forgetful = trustee._replace(memory=Memory())
            for request, changed in self._accepted(state.time, forgetful, channel, requests).items():
                if not (self._reduced and request in accepted):  # reduction 3
                    step = Step(who, request, on_new_device=True)
                    yield step, after(state, step, changed)

    def _accepted(
        self, time: Time, trustee: Trustee, channel: Channel, requests: tuple[Request, ...]
    ) -> dict[Request, Trustee]:
        """Return the requests that a trustee accepts, each with the trustee afterwards."""
        answers = self._answers.setdefault((time, trustee, channel), {})
        for request in requests:
            if request not in answers:
                answers[request] = self._answer(time, trustee, channel, request)
        return {request: changed for request in requests if (changed := answers[request])}

    def _answer(self, time: Time, trustee: Trustee, channel: Channel, request: Request) -> Trustee | None:
        if not is_in_bounds(time, request) or act_of(request.log, request.name) in trustee.signed:
            return None
        duty = Duty(self._scenario.features, self._scenario.tool, time, trustee, channel, request)
        return None if any(refusals(duty, self._scenario.without)) else perform(duty)


@cache
def _may_follow(features: Features, log: Log, act: Act) -> bool:
    """Tell whether an act could be asked for on this log or a longer one, whatever is signed meanwhile."""
    if act.name == "cancel":  # rule 1 has exceptions for cancelling and for decrypting
        return True
    if act.name in ("result", "ignored-receipt"):
        return extends(log, act.binds) or extends(act.binds, log)
    names = following(features, log)
    if act.name in names and act_of(log, act.name) == act:
        return True
    return any(_may_follow(features, (*log, name), act) for name in names if name not in UNLOGGED)
