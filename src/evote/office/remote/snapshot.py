# SPDX-License-Identifier: GPL-3.0-or-later
"""A hosted election's participants, and what each of them has to do; the stage and duties are those of `lifecycle`.

Spec: RMT-17, RMT-18
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import cached_property
from typing import Final, Literal

from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote.office.election_facts import ElectionFacts
from evote.office.lifecycle import ElectionStage, awaits_sheets, stage_of, trustee_duties
from evote.office.remote.relay import FileRelay
from evote.storage.election.acts_awaiting_signatures import MINUTES
from evote.storage.file_location_type import Location

STATION: Final = "station"


@dataclass(frozen=True, slots=True)
class Participant:
    """Somebody who may be given a link to a hosted election.

    Attributes:
        id: A trustee's id in the key policy, `observer-1` and so on, or `Exchange.STATION`.
        name: As in the key policy; empty for the station.
        role: An `observer` takes part in making the key, and gets no share; the `station` is the committee's laptop.
        chair: Whether this is the policy's first trustee, who restarts the key generation and ends the log.
        has_token: Whether they have a valid token.
    """

    id: str
    name: str
    role: Literal["trustee", "observer", "station"]
    chair: bool
    has_token: bool


@dataclass(frozen=True, slots=True)
class RemoteDuty:
    """Something that a participant in a hosted election is asked to do now.

    Attributes:
        step: `join` the key meeting, `drill`, `sign`, `check` that the share still opens, `decrypt`, `end` the log,
            `destroy` the share, or `print` the sheets of a paper vote.
        act: The name of the act to sign, if any.
    """

    step: Literal["join", "drill", "sign", "decrypt", "check", "end", "destroy", "print"]
    act: str = ""


def list_participants(
    policy: KeyPolicy, observers: Sequence[str], has_token: Callable[[str, str], bool]
) -> dict[str, Participant]:
    """Return the trustees in the policy's order, the observers, and the station. `has_token` takes an id and a name."""
    trustees = () if policy.is_server_held else policy.members
    people: list[tuple[str, str, Literal["trustee", "observer", "station"]]] = [
        *((member.id, member.name, "trustee") for _, member in trustees),
        *((f"observer-{number}", name, "observer") for number, name in enumerate(observers, 1)),
        (STATION, "", "station"),
    ]
    found: dict[str, Participant] = {}
    for person, name, role in people:  # a trustee whose id is "station" stays a trustee
        is_chair = role == "trustee" and not found
        found.setdefault(person, Participant(person, name, role, is_chair, has_token(person, name)))
    return found


class Snapshot(ElectionFacts):
    """The facts of an election that an `Exchange` runs, with its stage and its participants."""

    def __init__(self, directory: Location, now: float) -> None:
        super().__init__(directory, now, hosted=True)
        _ = self.state, self.phase  # as they are now: a step may change them before it asks

    @cached_property
    def stage(self) -> ElectionStage:
        """The stage that the election has reached."""
        return stage_of(self)

    @cached_property
    def relay(self) -> FileRelay:
        """The last attempt at distributed key generation; there must be one."""
        return FileRelay(self.directory, self.state.attempt)

    @cached_property
    def participants(self) -> dict[str, Participant]:
        """The trustees in the policy's order, the observers, and the station, by id."""
        tokens = {(token.participant, token.name) for token in self.state.tokens}
        return list_participants(
            self.plan.policy, self.state.observers, lambda person, name: (person, name) in tokens
        )

    @property
    def seats(self) -> list[str]:
        """The ids of the participants in the last attempt at key generation, in the invitation's order."""
        people = self.relay.invitation.participants
        observers = (f"observer-{number}" for number in range(1, len(people)))
        return [person.trustee or next(observers) for person in people]

    @property
    def can_end(self) -> bool:
        """Whether only the chair's word is missing for the log to end."""
        is_open = self.stage is ElectionStage.MINUTES and not self.state.remarks_closed
        if not is_open or self.restriction or self.paper_proposal:
            return False
        return (self.is_server_held and self.has_paper_votes) or self.has_quorum(MINUTES)

    def duties_of(self, participant: Participant) -> list[RemoteDuty]:
        """Return what a participant is asked to do now, most urgent first."""
        if self.meeting:
            is_invited = (participant.role == "station") == (self.meeting == "laptop")
            return [RemoteDuty("join")] if is_invited else []
        duties = self.trustee_duties(participant.id) if participant.role == "trustee" else []
        if participant.role != "observer" and awaits_sheets(self):
            duties.insert(0, RemoteDuty("print"))
        if (participant.chair or participant.role == "station") and self.can_end:
            duties.append(RemoteDuty("end"))
        return duties

    def trustee_duties(self, trustee: str) -> list[RemoteDuty]:
        """Return the steps for which a trustee's share is needed now."""
        return [RemoteDuty(step, act) for step, act in trustee_duties(self, trustee)]
