# SPDX-License-Identifier: GPL-3.0-or-later
"""The relay of distributed key generation, kept in files so that all of a server's processes share it.

Participants verify everything themselves. The relay checks order and signatures so that a faulty client is told at
once, and so that what it stores stays bounded.

Spec: RMT-3, RMT-17, DKG-1
"""

from __future__ import annotations

import re
from functools import cached_property
from typing import Final

from evote._core.crypto.signing import SIGNATURE_BYTES
from evote.keys.dkg.messages import (
    OPENING_ROUND,
    Transcript,
    encode_body,
    is_signed,
    max_message_bytes,
    max_rounds,
    next_chain,
    signed_digest_of,
)
from evote.keys.dkg.participant import DkgResult, TranscriptVerifier
from evote.keys.dkg.protocol import JOINED
from evote.keys.dkg.session_parameters import Invitation
from evote.keys.dkg.short_authentication_string import COMPARISON_ROUNDS
from evote.office.ceremony.dkg_transport import attempt_name
from evote.office.remote.refusal import ExchangeRefusal, absent, judging, verify_size
from evote.office.remote.stored_state import exchange_folder, make_private_folder
from evote.storage.file_location_type import Location
from evote.storage.files import (
    entries_of,
    holds,
    is_file,
    read_bounded,
    read_document,
    remove_tree,
    write_durably,
)

OPENINGS: Final = str(OPENING_ROUND)

_COMPARISON_BYTES: Final = 32
_ROUND: Final = re.compile(r"0|[1-9][0-9]{0,5}|commit|reveal")
_MESSAGE: Final = re.compile(rf"({_ROUND.pattern})-([1-9])\.message")
_INVITATION: Final = "invitation.json"


def relay_folder(directory: Location) -> Location:
    """Return the folder that holds a hosted election's attempts at key generation, one subfolder each."""
    return exchange_folder(directory) / "circle"


def remove_other_attempts(directory: Location, kept: str) -> None:
    """Delete the messages of every attempt at key generation but the one named `kept`."""
    for entry in entries_of(relay_folder(directory)):
        if entry.name != kept:
            remove_tree(entry.path)


class FileRelay:
    """The messages of one attempt at distributed key generation, as they were when first listed.

    A round is named by its number in decimal, or `commit` or `reveal`.
    """

    def __init__(self, directory: Location, attempt: str) -> None:
        self._folder = relay_folder(directory) / attempt

    @classmethod
    def create(cls, directory: Location, invitation: Invitation) -> str:
        """Store the invitation to a new attempt, and return the attempt's name."""
        name = attempt_name(invitation)
        make_private_folder(relay_folder(directory))
        write_durably(relay_folder(directory) / name / _INVITATION, invitation.to_bytes())
        return name

    @cached_property
    def invitation(self) -> Invitation:
        """The attempt's session parameters."""
        return read_document(self._folder / _INVITATION, Invitation)

    @cached_property
    def _senders(self) -> dict[str, list[int]]:
        """The indices of the participants who have posted, in ascending order, by round."""
        rounds: dict[str, list[int]] = {}
        for entry in entries_of(self._folder, leftovers=True):
            if found := _MESSAGE.fullmatch(entry.name):
                rounds.setdefault(found[1], []).append(int(found[2]))
        return rounds

    @property
    def _indices(self) -> range:
        return range(1, len(self.invitation.participants) + 1)

    def senders(self, round_name: str) -> list[int]:
        """Return the indices of the participants who have posted in a round."""
        if not _ROUND.fullmatch(round_name):
            raise absent()
        return self._senders.get(round_name, [])

    def is_complete(self, round_name: str) -> bool:
        """Tell whether every participant has posted in a round."""
        return len(self.senders(round_name)) == len(self._indices)

    @cached_property
    def current_round(self) -> str:
        """The first round in which somebody has yet to post."""
        rounds = ("1", *COMPARISON_ROUNDS, *map(str, range(2, len(self._senders) + 3)))
        return next(name for name in rounds if not self.is_complete(name))

    def awaited(self) -> list[int]:
        """Return the indices of the participants who have yet to post in the current round."""
        return [index for index in self._indices if index not in self.senders(self.current_round)]

    def read(self, round_name: str, sender: int) -> bytes:
        """Return a participant's message for a round."""
        if sender not in self.senders(round_name):
            raise absent()
        return read_bounded(self._path(round_name, sender), max_message_bytes(self.invitation))

    def _path(self, round_name: str, sender: int) -> Location:
        return self._folder / f"{round_name}-{sender}.message"

    def _read_round(self, number: int) -> list[bytes]:
        return [self.read(str(number), sender) for sender in self._indices]

    def post(self, round_name: str, sender: int, message: bytes, *, is_open: bool) -> None:
        """Store a participant's message; repeating it is harmless. The caller holds the state's lock.

        `is_open` says whether the attempt still takes new messages.
        """
        verify_size(message, max_message_bytes(self.invitation))
        if sender in self.senders(round_name):
            if holds(self._path(round_name, sender), message):
                return
            raise ExchangeRefusal(
                "This seat has already sent another message. An attempt cannot be resumed: the chair must start again.",
                kind="conflict",
                check="RMT-4",
            )
        if not is_open or not self._is_due(round_name):
            raise ExchangeRefusal("The key generation is not at this step.", kind="conflict", check="RMT-3")
        if not self._is_well_formed(round_name, sender, message):
            raise ExchangeRefusal("The message is malformed, or not signed for this step.", check="DKG-1")
        write_durably(self._path(round_name, sender), message)

    def _is_due(self, round_name: str) -> bool:
        """Tell whether a round takes messages: the current one does, and openings do once round 1 is complete."""
        if round_name == OPENINGS:
            return self.is_complete("1")
        return round_name == self.current_round and (
            round_name in COMPARISON_ROUNDS or int(round_name) <= max_rounds(self.invitation)
        )

    def _is_well_formed(self, round_name: str, sender: int, message: bytes) -> bool:
        """Tell whether a message is signed for its attempt, round and sender; those of RMT-3 only have a length."""
        if round_name in COMPARISON_ROUNDS:
            return len(message) == _COMPARISON_BYTES
        transcript, number = Transcript(self.invitation), int(round_name)
        if number == 1:
            return transcript.is_from(sender, message)
        first_round = self._read_round(1)
        with judging():  # round 1 can be signed and yet malformed
            transcript.add(first_round)
        if number == OPENING_ROUND:
            return transcript.is_opening(sender, message)
        key = transcript.signing_keys[sender - 1]
        return is_signed(key, self._chain_before(number), number, sender, signed_digest_of(message))

    def _chain_before(self, number: int) -> bytes:
        """Return the chain hash under which a round is signed. It is saved, so that each round is hashed once."""
        if number == 1:
            return self.invitation.digest()
        path = self._folder / f"{number}.chain"
        if not is_file(path):
            digests = [signed_digest_of(message).digest for message in self._read_round(number - 1)]
            write_durably(path, next_chain(self._chain_before(number - 1), digests))
        return read_bounded(path, 32)

    def is_finished(self) -> bool:
        """Tell whether the last complete round is the one in which the participants sign for the key (DKG-P11)."""
        if self.current_round in ("1", *COMPARISON_ROUNDS):
            return False
        return self._is_signature_for_key(str(int(self.current_round) - 1), 1)

    def has_signed_for_key(self, sender: int) -> bool:
        """Tell whether a participant has signed for the key, which they do after reopening their stored share."""
        last = self.current_round
        return self.is_finished() or (
            sender in self.senders(last) and self._is_signature_for_key(last, sender)
        )

    def _is_signature_for_key(self, round_name: str, sender: int) -> bool:
        return self.read(round_name, sender).startswith(encode_body(JOINED, []), SIGNATURE_BYTES)

    def verify_result(self) -> DkgResult:
        """Verify every round of a finished attempt, and return its key; raise `ProtocolError` if a check fails."""
        verifier = TranscriptVerifier(self.invitation)
        for number in range(1, int(self.current_round)):
            verifier.receive(self._read_round(number))
        if verifier.result is None:
            raise ExchangeRefusal("The key generation is not at this step.", kind="conflict", check="RMT-3")
        return verifier.result
