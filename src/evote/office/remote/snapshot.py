# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading a hosted election's folder to find its stage, its participants, and what each of them has to do.

This is polled every second, so it verifies no proof and opens no database: a trustee's file was verified when it was
posted, and is verified again by the step that uses it.

Spec: RMT-17, RMT-18
"""

from __future__ import annotations

from dataclasses import dataclass
from functools import cached_property
from typing import Final, Literal

from evote.board.acts_awaiting_signatures import (
    CLOSE,
    MINUTES,
    OPEN,
    SEAL,
    ActsFolder,
    CollectedSignatures,
    amendment_name,
)
from evote.board.manifest_draft_file import read_draft
from evote.board.record_folder import ElectionFolder
from evote.board.trustee_inbox import CHECKED, DESTROYED, inbox_folder
from evote.board.unsealed_key_record_reader import DRILL_FILE, ceremony_folder, is_key_dealt, read_keys
from evote.box.election_phase import Phase, phase_of
from evote.manifest import Draft, Election
from evote.office.ceremony.dealer_key_generation import describe_trustee_change
from evote.office.ceremony.quorum_decryption_drill import DrillProgress, position_of, read_drill_progress
from evote.office.count.tie_break_drawing_lookup import open_ties
from evote.office.remote.relay import FileRelay
from evote.office.remote.server_key import holds_share
from evote.office.remote.stored_state import read_state
from evote.office.status_and_next_step import has_posted_shares, published_sums
from evote.protocol.sum_verification import needs_opening
from evote.record import Amendment, Opening, paths
from evote.record.key_share import ShareCheck
from evote.record.keys import Drill, KeyRecord
from evote.record.sealed_election_data import PublicElection
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document

STATION: Final = "station"
SHARE_CHECK_SECONDS: Final = (
    2 * 24 * 3600
)  # before the opening: time enough to make a new key if a code is lost
_CLOCK_SKEW_SECONDS: Final = 3600  # a trustee's own clock dates their statement
ExchangeStage = Literal[
    "preparation", "key", "drill", "ready", "seal", "opening", "scheduled", "voting", "closing", "decryption", "tie",
    "minutes", "ended",
]  # fmt: skip
_STAGE_BY_PHASE: Final[dict[Phase, ExchangeStage]] = {
    Phase.OPEN: "voting",
    Phase.CLOSING: "closing",
    Phase.TALLIED: "ended",
}


@dataclass(frozen=True, slots=True)
class Participant:
    """Somebody who may be given a link to a hosted election.

    Attributes:
        id: A trustee's id in the key policy, `observer-1` and so on, or `Exchange.STATION`.
        name: As in the key policy; empty for the station.
        role: An `observer` takes part in making the key, and gets no share; the `station` is the bureau's laptop.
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
        step: `join` the key meeting, `drill`, `sign`, `check` that the share still opens, `decrypt`, `end` the log, or
            `destroy` the share.
        act: The name of the act to sign, if any.
    """

    step: Literal["join", "drill", "sign", "decrypt", "check", "end", "destroy"]
    act: str = ""


class Snapshot:
    """A hosted election at the time `now`. Each file is read when it is first needed, and only once."""

    def __init__(self, directory: Location, now: float) -> None:
        self.directory, self.now = directory, now
        self.state = read_state(directory)
        self.acts, self.record = ActsFolder(directory), ElectionFolder(directory).record
        self.phase = phase_of(directory)
        self._signatures: dict[str, CollectedSignatures] = {}

    @cached_property
    def is_opened(self) -> bool:
        """Whether the vote was opened, or its opening was interrupted; key and draft are then final."""
        return self.record.has(paths.OPEN)

    @cached_property
    def is_sealed(self) -> bool:
        """Whether a seal is in force, and the organiser is not preparing another one."""
        is_settled = self.state.submission in ("", "sealed") and not self.state.meeting
        return self.is_opened or (is_settled and self.phase == Phase.SEALED and self.record.has(paths.SEAL))

    @property
    def is_submitted(self) -> bool:
        """Whether the organiser has submitted the draft, and its seal is not yet in force."""
        return self.state.submission in ("pending", "proposed") and not self.is_opened

    @property
    def meeting(self) -> Literal["", "online", "laptop"]:
        """The kind of key meeting that is open, if any."""
        return "" if self.is_opened else self.state.meeting

    @cached_property
    def draft(self) -> Draft:
        """The editable draft."""
        return read_draft(self.directory)

    @cached_property
    def election(self) -> PublicElection:
        """The sealed election, with its amendments."""
        return self.record.election()

    @property
    def plan(self) -> Election:
        """The sealed manifest if it is in force, else the draft."""
        return self.election.manifest if self.is_sealed else self.draft

    @property
    def is_server_held(self) -> bool:
        """Whether the server holds, or is to hold, the key."""
        return self.plan.policy.is_server_held

    @cached_property
    def dealt_keys(self) -> KeyRecord | None:
        """The key that was made last, whatever the draft now says."""
        return read_keys(self.directory) if is_key_dealt(self.directory) else None

    @cached_property
    def keys(self) -> KeyRecord | None:
        """The sealed key if the seal is in force; else the key that was made, if it can serve the draft."""
        if self.is_sealed:
            return self.election.keys
        keys = self.dealt_keys
        if keys is None or describe_trustee_change(keys, self.draft):
            return None
        return None if self.is_server_held and not holds_share(self.directory, keys) else keys

    @cached_property
    def relay(self) -> FileRelay:
        """The last attempt at distributed key generation; there must be one."""
        return FileRelay(self.directory, self.state.attempt)

    @cached_property
    def stage(self) -> ExchangeStage:
        """The stage that the election has reached."""
        if self.phase in _STAGE_BY_PHASE:
            return _STAGE_BY_PHASE[self.phase]
        if self.phase == Phase.CLOSED:
            return self._stage_of_count()
        if self.is_sealed:
            return "scheduled" if self.is_opened or self.has_quorum(OPEN) else "opening"
        if self.meeting:
            return "key"
        if self.keys is None:
            return "key" if self.is_submitted and self.is_server_held else "preparation"
        drill = ceremony_folder(self.directory) / DRILL_FILE
        if not is_file(drill) or read_document(drill, Drill).keys != self.keys.digest():
            return "drill"
        return "seal" if self.is_submitted else "ready"

    def _stage_of_count(self) -> ExchangeStage:
        if self.acts.has(MINUTES) or self.record.has(paths.MINUTES):
            return "minutes"
        if not self.state.sums_published:
            return "closing"
        return "tie" if open_ties(self.directory, self.election) else "decryption"

    # Participants

    @cached_property
    def participants(self) -> dict[str, Participant]:
        """The trustees in the policy's order, the observers, and the station, by id."""
        trustees = () if self.is_server_held else self.plan.policy.members
        people: list[tuple[str, str, Literal["trustee", "observer", "station"]]] = [
            *((member.id, member.name, "trustee") for _, member in trustees),
            *(
                (f"observer-{number}", name, "observer")
                for number, name in enumerate(self.state.observers, 1)
            ),
            (STATION, "", "station"),
        ]
        tokens = {(token.participant, token.name) for token in self.state.tokens}
        found: dict[str, Participant] = {}
        for person, name, role in people:  # a trustee whose id is "station" stays a trustee
            is_chair = role == "trustee" and not found
            found.setdefault(person, Participant(person, name, role, is_chair, (person, name) in tokens))
        return found

    @property
    def trustees(self) -> list[str]:
        """The ids of the trustees, in the policy's order; for a server-held key, that of the server."""
        return [member.id for _, member in self.plan.policy.members]

    @property
    def seats(self) -> list[str]:
        """The ids of the participants in the last attempt at key generation, in the invitation's order."""
        people = self.relay.invitation.participants
        observers = (f"observer-{number}" for number in range(1, len(people)))
        return [person.trustee or next(observers) for person in people]

    # Acts

    def is_proposed(self, name: str) -> bool:
        """Tell whether an act awaits signatures; one that was left by an earlier seal or submission does not."""
        if not self.acts.has(name):
            return False
        if name == SEAL:
            return self.state.submission == "proposed"
        return not self.is_for_another_seal(name) and not self.acts.is_in_force(name)

    def is_for_another_seal(self, name: str) -> bool:
        """Tell whether an opening or amendment in `acts/` names an election that has since been sealed again."""
        act = self.acts.read_any(name)
        return isinstance(act, Opening | Amendment) and act.election != self.election.id

    def signatures(self, name: str) -> CollectedSignatures:
        """Return a proposed act with its valid signatures."""
        if name not in self._signatures:
            self._signatures[name] = self.acts.signatures_received(name, self.keys or self.election.keys)
        return self._signatures[name]

    def has_quorum(self, name: str) -> bool:
        """Tell whether an act is proposed, and a quorum has signed it."""
        return self.is_proposed(name) and not self.signatures(name).need

    @property
    def next_amendment(self) -> str:
        """The name under which the sealed election's next amendment is proposed."""
        return amendment_name(len(self.election.amendments) + 1)

    @cached_property
    def pending_acts(self) -> list[str]:
        """The acts that trustees may sign now, in the order in which they would take effect."""
        if self.stage == "seal":
            names = [SEAL]
        else:
            names = [self.next_amendment, OPEN, CLOSE, MINUTES] if self.is_sealed else []
        return list(filter(self.is_proposed, names))

    # Duties

    @cached_property
    def drill_progress(self) -> DrillProgress:
        """What the trustees have posted for the test decryption; there must be a key."""
        return read_drill_progress(self.directory, self.keys or self.election.keys)

    @cached_property
    def decrypted(self) -> list[str]:
        """The ids of the trustees who have posted a decryption share of every sum."""
        wanted = list(filter(needs_opening, published_sums(self.record)))
        return [
            trustee
            for trustee in self.trustees
            if not wanted or has_posted_shares(self.directory, trustee, wanted)
        ]

    @property
    def can_count(self) -> bool:
        """Whether a quorum has decrypted."""
        return not self.election.keys.still_needed(self.decrypted)

    @property
    def can_end(self) -> bool:
        """Whether only the chair's word is missing for the log to end."""
        return self.stage == "minutes" and not self.state.remarks_closed and self.has_quorum(MINUTES)

    def has_destroyed(self, trustee: str) -> bool:
        """Tell whether a trustee has posted the statement that their share is destroyed."""
        return is_file(inbox_folder(self.directory, trustee) / DESTROYED)

    def duties_of(self, participant: Participant) -> list[RemoteDuty]:
        """Return what a participant is asked to do now, most urgent first."""
        if self.meeting:
            is_invited = (participant.role == "station") == (self.meeting == "laptop")
            return [RemoteDuty("join")] if is_invited else []
        duties = self.trustee_duties(participant.id) if participant.role == "trustee" else []
        if (participant.chair or participant.role == "station") and self.can_end:
            duties.append(RemoteDuty("end"))
        return duties

    def trustee_duties(self, trustee: str) -> list[RemoteDuty]:
        """Return the steps for which a trustee's share is needed now."""
        if self.has_destroyed(trustee):
            return []
        duties = [
            RemoteDuty("sign", name)
            for name in self.pending_acts
            # The minutes stay open after their quorum, so that every trustee can sign or object.
            if trustee not in self.signatures(name).act.signers
            and (self.signatures(name).need or name == MINUTES)
        ]
        if self.stage == "drill" and self._owes_drill(trustee):
            duties.append(RemoteDuty("drill"))
        elif self.stage == "scheduled" and self._owes_share_check(trustee):
            duties.append(RemoteDuty("check"))
        elif self.stage == "decryption" and not self.can_count and trustee not in self.decrypted:
            duties.append(RemoteDuty("decrypt"))
        elif self.stage == "ended":
            duties.append(RemoteDuty("destroy"))
        return duties

    def _owes_drill(self, trustee: str) -> bool:
        progress = self.drill_progress
        return position_of(progress.keys, trustee) in (
            progress.without_contribution or progress.without_shares
        )

    def _owes_share_check(self, trustee: str) -> bool:
        """Tell whether the opening is near, and a trustee has not shown since then that their share opens (KEY-10).

        Nobody is asked who used their share for the drill and the seal within that time.
        """
        since = self.election.timetable.opens - SHARE_CHECK_SECONDS
        if self.is_server_held or not self.state.sealed_at < since <= self.now:
            return False
        path = inbox_folder(self.directory, trustee) / CHECKED
        if not is_file(path):
            return True
        statement = read_document(path, ShareCheck)
        return statement.election != self.election.id or statement.time < since - _CLOCK_SKEW_SECONDS
