# SPDX-License-Identifier: GPL-3.0-or-later
"""A signed note that a voter can show to prove that they voted; it reveals nothing about the ballot.

Spec: ATT-12
"""

from __future__ import annotations

from contextlib import suppress
from typing import Annotated, Final, Self

from evote.crypto.signed_notes import NoteKey, NoteSigner, open_note, sign_note
from evote.encoding import Field, Identifier, Part, Text, Time, encode_base64url
from evote.errors import VerificationError
from evote.record.attendance import MAX_VOTER
from evote.record.election import PublicElection

FIRST_LINE: Final = "evote/attendance/v1"
"""The first line of every attendance note, by which one can be found in pasted text."""


class AttendanceNote(Part):
    """A statement that a voter has voted; `minute` is in POSIX seconds, to the minute.

    Spec: ATT-12
    """

    contest: Identifier
    voter: Annotated[Text, Field(max_length=MAX_VOTER)]
    minute: Annotated[Time, Field(ge=1)]

    def to_text(self, election: PublicElection) -> str:
        """Return the lines that are signed."""
        origin, identity = election.manifest.origin, encode_base64url(election.id)
        return "".join(
            f"{line}\n" for line in (FIRST_LINE, origin, identity, self.contest, self.voter, self.minute)
        )

    def sign(self, election: PublicElection, signer: NoteSigner) -> bytes:
        """Return the note signed with the register's secret key."""
        return sign_note(self.to_text(election), [signer])

    @classmethod
    def from_note(cls, data: bytes, election: PublicElection) -> Self:
        """Verify and parse an untrusted note.

        Raises:
            EncodingError: Not a note (BRD-4).
            InvalidSignature: Not signed by the register of this election (BRD-6).
            VerificationError: Signed, but not an attendance note for this election (ATT-12).
        """
        text = open_note(data, [NoteKey.from_text(election.seal.register_key)])
        *_, contest, voter, minute = ("", "", *text.removesuffix("\n").split("\n"))
        with suppress(ValueError):  # unknown contest or invalid value
            known = election.manifest.contest(contest).id
            note = cls.make(contest=known, voter=voter, minute=int(minute))
            if note.to_text(election) == text:
                return note
        raise VerificationError("This is not an attendance note for this election.", check="ATT-12")
