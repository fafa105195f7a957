# SPDX-License-Identifier: GPL-3.0-or-later
"""`Seat`: what one remote participant may read from and post to a hosted election.

Spec: RMT-17, RMT-19
"""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass, field
from typing import Any, BinaryIO, Final

from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.key_share import KeyShareFile, ShareCheck
from evote._core.record.tally import DecryptionShare
from evote.languages import Language
from evote.office.archive.hold import KEEP_SHARES, read_hold
from evote.office.box.election_phase import Phase
from evote.office.lifecycle import ElectionStage
from evote.office.organiser_api import Office
from evote.office.remote import (
    attendance,
    gaps,
    key_meeting,
    minutes_document,
    remarks,
    shared_files,
    stored_shares,
)
from evote.office.remote.refusal import (
    ExchangeRefusal,
    absent,
    forbidden,
    judging,
    verify_check_not_ahead,
    verify_size,
)
from evote.office.remote.relay import OPENINGS, FileRelay
from evote.office.remote.seat_state import describe_seat, describe_vote, with_revision
from evote.office.remote.snapshot import Participant, Snapshot
from evote.office.remote.status import read_status
from evote.office.remote.stored_state import lock_path, read_state, set_state, state_lock
from evote.office.remote.used_keys import UsedKeys
from evote.office.trustee_file_checks import InboxValidator
from evote.storage.election.acts_awaiting_signatures import act_of_signature
from evote.storage.election.file_closure_markers import FILE_CLOSED, is_destruction_requested
from evote.storage.election.trustee_inbox import DESTROYED, inbox_folder, post
from evote.storage.file_location_type import Location
from evote.storage.files import hold_lock, holds, is_file, read_bounded, storing

_ATTEMPT: Final = re.compile(r"[0-9a-f]{16}")


def advance_lock(directory: Location) -> AbstractContextManager[None]:
    """Lock out `Exchange.advance`, in every process, waiting for a step that is under way."""
    return hold_lock(lock_path(directory, "advance"))


def close_remarks(read_snapshot: Callable[[], Snapshot]) -> None:
    """Let the log end. This needs a quorum's signatures on the minutes, so that nobody silences the others alone."""
    if _may_close_remarks(snapshot := read_snapshot()):
        with advance_lock(snapshot.directory):  # remarks that arrive meanwhile void those signatures
            if _may_close_remarks(read_snapshot()):
                set_state(snapshot.directory, remarks_closed=True)


def _verify_not_cancelled(snapshot: Snapshot) -> None:
    if snapshot.phase == Phase.CANCELLED:  # the stage would read every posted share
        raise ExchangeRefusal(CANCELLED, kind="conflict", check="CAN-4")


def _may_close_remarks(snapshot: Snapshot) -> bool:
    """Return False if the remarks are closed already; refuse if it is too early."""
    _verify_not_cancelled(snapshot)
    if not snapshot.stage.has_reached(ElectionStage.MINUTES):
        raise ExchangeRefusal("The minutes are not proposed yet.", kind="conflict", check="RMT-18")
    if snapshot.stage is ElectionStage.ENDED or snapshot.state.remarks_closed:
        return False
    if not snapshot.can_end:
        raise ExchangeRefusal(
            "The log cannot end yet: a quorum has not signed the minutes as they now stand.",
            kind="conflict",
            check="RMT-18",
        )
    return True


@dataclass(frozen=True, slots=True)
class Seat:
    """One participant's access to a hosted election, with a method for each route of the trustees' web API.

    Get it from `Exchange.seat`. Every argument is untrusted: a method raises `ExchangeRefusal` for a bad request, and
    may be repeated. Call `Exchange.advance` after a post.

    Attributes:
        participant: Whose seat this is.
    """

    participant: Participant
    _office: Office[Location] = field(repr=False)
    _used_keys: UsedKeys = field(repr=False)
    _zone: str = field(repr=False)

    @property
    def _directory(self) -> Location:
        return self._office.folder

    def _snapshot(self) -> Snapshot:
        return Snapshot(self._directory, self._office.clock())

    def _require_role(self, *roles: str) -> None:
        if self.participant.role not in roles:
            raise forbidden()

    def state(self, language: Language = "en") -> dict[str, Any]:
        """Return the election's stage and this participant's duties, as the JSON object of the route `state`."""
        # First, so that a change during this call shows as a new revision at the next one.
        stamp = shared_files.files_stamp(self._directory)
        snapshot, you = self._snapshot(), self.participant
        status = read_status(snapshot)
        has_minutes = snapshot.stage.has_reached(ElectionStage.MINUTES)  # which repeat the answers to gaps
        notes = [] if has_minutes else gaps.answer_lines(snapshot, language)
        is_running = status.stage in ("scheduled", "voting")
        state = describe_seat(status, you, snapshot.plan.policy, language, notes) | {
            "zone": self._zone,
            "share_stored": you.role == "trustee" and self._stored_share(snapshot, "") is not None,
            "destruction_requested": is_destruction_requested(self._directory),
            "legal_hold": bool(read_hold(self._directory)),
            "vote": describe_vote(snapshot.election, snapshot.now) if is_running else None,
        }
        return with_revision(state, stamp, snapshot.now)

    # Files

    def files(self) -> dict[str, tuple[int, str]]:
        """Return the size and tag of every file of an export (EXC-4), by name. A tag changes with the contents."""
        self._require_role("trustee", "station")
        return shared_files.list_files(self._directory)

    def read_file(self, name: str) -> bytes:
        """Return the contents of one of `files`."""
        with self.open_file(name) as file, storing(name):
            return file.read()

    def open_file(self, name: str) -> BinaryIO:
        """Open one of `files`, to send it in pieces: a bundle of ballots can have 256 MiB."""
        self._require_role("trustee", "station")
        return shared_files.open_file(self._directory, name)

    def export_attendance(self) -> bytes:
        """Return the committee's secret list (ATT-7) of an election with voting codes, for ELG-5 or ELG-11.

        It is given between the sealing and the opening, and after the closing. Each is logged once.
        With paper voting, it is given for the sheets once the closing is proposed, which makes that final (PAP-2).
        """
        self._require_role("trustee", "station")
        return attendance.export_list(self._snapshot, self.participant.id)

    def post_file(self, name: str, data: bytes, *, trustee: str = "") -> None:
        """Verify a trustee's file (EXC-1, EXC-2), and put it into the inbox unless one as good is there (EXC-3).

        `trustee` is the participant by default; only the station may name another.
        """
        trustee = trustee or self.participant.id
        self._require_role(*(("trustee",) if trustee == self.participant.id else ("station",)))
        snapshot = self._snapshot()
        if trustee not in snapshot.trustees:
            raise absent()
        if snapshot.meeting or snapshot.keys is None:
            raise ExchangeRefusal("The key is not made yet.", kind="conflict", check="KEY-8")
        validator = InboxValidator.of(self._directory, only=name)
        if (kind := validator.document_type(name)) is None:
            raise ExchangeRefusal("Trustees post no file of this name.", kind="absent", check="EXC-2")
        verify_size(data, kind.max_bytes)
        if (act := act_of_signature(name)) and (not snapshot.acts.has(act) or snapshot.acts.is_in_force(act)):
            return  # the others' signatures were enough
        if holds(inbox_folder(self._directory, trustee) / name, data):
            return
        if kind is DecryptionShare:
            _verify_not_cancelled(snapshot)
            if is_destruction_requested(self._directory):  # the vote would be neither abandoned nor counted
                raise ExchangeRefusal(FILE_CLOSED, kind="conflict", check="ARC-6")
        if kind is DecryptionShare and not (snapshot.state.sums_published or snapshot.record.has(paths.END)):
            # Without the sums its proof could not be verified, and a bad share would be counted towards the quorum.
            raise ExchangeRefusal("The count has not started yet.", kind="conflict", check="SUM-3")
        if name == DESTROYED and not (snapshot.is_opened or is_destruction_requested(self._directory)):
            # Until then the key can be replaced, and the statement would erase or shut out the new share.
            raise ExchangeRefusal("The count has not started yet.", kind="conflict", check="KEY-12")
        if name == DESTROYED and read_hold(self._directory):  # the statement would erase the stored share
            raise ExchangeRefusal(KEEP_SHARES, kind="conflict", check="ARC-5")
        if act:  # read first, so that damage on the server is not blamed on the signature
            snapshot.acts.election_of(act)
        with judging():
            new = validator.verify_file(trustee, name, data)
        if isinstance(new, ShareCheck):
            verify_check_not_ahead(new, snapshot.now)
        old = validator.read_valid(self._directory, trustee, name)
        if old is None or validator.should_replace(new, old, validator.read_contributions(self._directory)):
            post(self._directory, trustee, name, new)
        if name == DESTROYED:
            with state_lock(self._directory):
                stored_shares.erase_shares(self._directory, trustee)

    def post_key(self, files: Mapping[str, bytes]) -> None:
        """Bring the station's key (EXC-5): `keys.json` and the files of its circle, by name. It closes the meeting."""
        self._require_role("station")
        if not key_meeting.read_laptop_key(self._snapshot(), files):  # before the lock too, as for remarks
            return
        with advance_lock(self._directory):
            key_meeting.keep_laptop_key(self._office, self._snapshot(), files, self._used_keys)

    # The encrypted share file

    def read_share(self, keys: str = "") -> bytes:
        """Return this trustee's stored share file, for the election's key or the one with this hexadecimal digest."""
        self._require_role("trustee")
        if (path := self._stored_share(self._snapshot(), keys)) is None:
            raise stored_shares.none_stored()
        return read_bounded(path, KeyShareFile.max_bytes)

    def _stored_share(self, snapshot: Snapshot, keys: str) -> Location | None:
        stored = stored_shares.stored_keys(self._directory, self.participant.id)
        if not keys and snapshot.keys:
            keys = snapshot.keys.digest().hex()
        elif not keys and len(stored) == 1:  # the first key is being made
            keys = stored[0]
        return (
            stored_shares.share_path(self._directory, self.participant.id, keys) if keys in stored else None
        )

    def store_share(self, data: bytes) -> None:
        """Store this trustee's encrypted share file (KEY-9). Once its key is the election's, it cannot be replaced."""
        self._require_role("trustee")
        file = stored_shares.parse_own_share(data, self.participant.id)
        trustee, keys = file.header.trustee, file.header.keys.hex()
        with state_lock(self._directory):
            snapshot, path = self._snapshot(), stored_shares.share_path(self._directory, trustee, keys)
            if holds(path, data):
                return
            if not snapshot.state.stores_shares or snapshot.has_destroyed(trustee):
                raise stored_shares.not_kept()
            sealed = snapshot.election.keys if snapshot.record.has(paths.SEAL) else None
            kept = {record.digest().hex() for record in (snapshot.dealt_keys, sealed) if record}
            is_proven = snapshot.meeting == "online" and snapshot.relay.has_signed_for_key(
                snapshot.seats.index(trustee) + 1
            )
            # Otherwise a stolen token, or a late request from an earlier attempt, could destroy the share.
            if is_proven or (keys in kept and is_file(path)):
                raise stored_shares.another_stored()
            if keys not in kept and snapshot.meeting != "online":
                raise stored_shares.of_another_key()
            stored_shares.store_share(self._directory, file)
            stored_shares.erase_shares(self._directory, trustee, keep={*kept, keys})

    # The minutes

    def read_minutes(self, language: Language = "en", *, draft: bool = False) -> bytes:
        """Return the final minutes, or the draft that awaits signatures, as PDF; as HTML if typst is not installed."""
        self._require_role("trustee", "station")
        return minutes_document.read_minutes(self._snapshot(), language, self._zone, draft=draft)

    def post_remarks(self, text: str) -> None:
        """Replace this participant's remarks for the minutes, which are then proposed again and must be signed again.

        A trustee's are published under their name; the station's are the committee's.
        """
        self._require_role("trustee", "station")
        _verify_not_cancelled(self._snapshot())
        # Judged before the lock too, so that a stream of refused requests cannot keep `advance` from running.
        if not remarks.changed_remarks(self._snapshot(), self.participant.id, text):
            return
        with advance_lock(self._directory):
            if entries := remarks.changed_remarks(self._snapshot(), self.participant.id, text):
                set_state(self._directory, remarks=entries)
            if remarks.are_minutes_outdated(snapshot := self._snapshot()):
                remarks.propose_minutes_again(self._office, snapshot)

    def end_log(self) -> None:
        """As the chair or the station, close the remarks and let the log end, once a quorum has signed the minutes."""
        if not self.participant.chair:
            self._require_role("station")
        close_remarks(self._snapshot)

    # The relay of distributed key generation

    def invitation(self) -> bytes:
        """Return the invitation to the last attempt at key generation."""
        if not (attempt := read_state(self._directory).attempt):
            raise absent()
        return FileRelay(self._directory, attempt).invitation.to_bytes()

    def restart_attempt(self) -> None:
        """As the chair, replace the attempt at key generation with a new one."""
        if not self.participant.chair:
            raise forbidden()
        key_meeting.restart_attempt(self._snapshot())

    def _relay(self, attempt: str) -> FileRelay:
        if not _ATTEMPT.fullmatch(attempt):
            raise absent()
        if attempt != read_state(self._directory).attempt:
            raise ExchangeRefusal("Another attempt has begun; join that one.", kind="replaced", check="RMT-4")
        return FileRelay(self._directory, attempt)

    def senders(self, attempt: str, round_name: str) -> tuple[list[int], bool]:
        """Return the indices of those who have posted in a round, and whether it is complete or somebody has refused.

        A round is named by its number (0 for the openings), or `commit` or `reveal`.
        """
        relay = self._relay(attempt)
        return relay.senders(round_name), relay.is_complete(round_name) or bool(relay.senders(OPENINGS))

    def read_message(self, attempt: str, round_name: str, sender: int) -> bytes:
        """Return a participant's message for a round of key generation."""
        return self._relay(attempt).read(round_name, sender)

    def post_message(self, attempt: str, round_name: str, sender: int, message: bytes) -> None:
        """Post this participant's message for a round of key generation; `sender` must be their own index."""
        with state_lock(self._directory):
            relay, snapshot = self._relay(attempt), self._snapshot()
            if dict(enumerate(snapshot.seats, 1)).get(sender) != self.participant.id:
                raise forbidden()
            relay.post(round_name, sender, message, is_open=snapshot.meeting == "online")
