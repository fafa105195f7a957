# SPDX-License-Identifier: GPL-3.0-or-later
"""The verdict on a ballot reference, and the sentences that tell it to the voter.

BAK-28: If a receipt's key was replaced as `lost` and its ballot is not found, the verdict of REF-4 stands, followed
by the advice to sign in and vote again.

Spec: REF-4, REF-7, CKP-1
"""

from __future__ import annotations

from dataclasses import asdict, dataclass
from typing import ClassVar, Final, Literal

from evote._core.record.amendments import CANCELLED
from evote.phrases import Phrase
from evote.storage.election.closed_box import (
    ClosingSigner,
    describe_found,
)

Presence = Literal["found", "pending", "missing", "unknown"]
Waiting = Literal["found", "absent", "unknown"]

_PRESENCE: Final = {
    "pending": Phrase("The ballot was accepted and is not due to be published yet."),
    "missing": Phrase(
        "The ballot is NOT in the published log though it is overdue, or the box is closed. Keep this reference and "
        "get the latest record. If it is still missing, report it: the reference is evidence."
    ),
    "unknown": Phrase("Nothing can be said about a ballot without a valid signature."),
}
_OVERDUE: Final = Phrase(
    "Cannot tell whether the ballot is late: by this machine's clock it is overdue, but nothing in this log "
    "is dated that late. Check your clock and get the latest record; if this persists, report it."
)
_ABSENT: Final = Phrase(
    "The server accepted this ballot, but now says that it is NOT in the box. "
    "Keep this reference, and tell the election committee."
)
_VOTE_AGAIN: Final = Phrase(
    "If voting is still open, sign in. If you are not shown as having voted, vote again."
)
_STOLEN: Final = Phrase(
    "The ballot was not found, and this reference is no evidence that it was accepted: its key was stolen, and the "
    "election committee has withdrawn it. If you kept the ballot, request its receipt again while the vote is open."
)


@dataclass(frozen=True, slots=True)
class ReferenceVerdict:
    """Two separate verdicts on a ballot reference: whether its signature is valid, and whether its ballot is published.

    It is true only if the signature is valid and the ballot is found, or is pending and neither overdue nor absent
    from the box. That does not depend on `confirmed` or `closing_unread`: read those too.

    Attributes:
        signature: Whether this election's reference key signed the reference.
        presence: "unknown" if the signature is invalid, or if a stolen key signed and the ballot is not found.
        event: The election's event. This and the following fields are "" or -1 when unknown.
        college: College of the contest.
        contest: Title of the contest.
        section: Names of the sections that the ballot's unit counts, once it is published.
        code: The tracking code.
        publish_by: POSIX seconds by which the ballot is in the log.
        index: Index in the log, once it is published.
        withdrawn: Whether the key that signed was withdrawn since, as lost or stolen.
        overdue: Pending, and late only by the local clock, so no verdict is possible (ANS-1).
        confirmed: Found, and in the box that the closing fixes and any witnesses have cosigned.
        closing_signer: Who signed the closing, or is to sign it: "trustees", "server" if it holds the key, or "nobody"
            for a test's unsigned closing.
        waiting: Whether the server has the ballot among those that await publication: "found", "absent" or "unknown".
            Only `BallotBox.check_reference` looks there.
        closing_unread: Found in a log that is closed, but the record lacks `close.json`; or in one that is counted, but
            lacks its witnesses' cosignatures. Whether it is in the closed box could not be checked: warn the voter.
        cancelled: Whether the committee has cancelled the vote. If it never closed, an unpublished ballot is "unknown".

    Spec: REF-4, REF-7, CKP-1
    """

    _has_witnesses: ClassVar[bool] = False
    _invalid: ClassVar[Phrase] = Phrase(
        "The signature is INVALID: this election did not issue this reference, or it was mistyped."
    )

    signature: bool
    presence: Presence
    event: str = ""
    college: str = ""
    contest: str = ""
    section: str = ""
    code: str = ""
    publish_by: int = -1
    index: int = -1
    withdrawn: bool = False
    overdue: bool = False
    confirmed: bool = False
    closing_signer: ClosingSigner = "trustees"
    waiting: Waiting = "unknown"
    closing_unread: bool = False
    cancelled: bool = False

    def __bool__(self) -> bool:
        is_doubtful = self.overdue or self.waiting == "absent"
        return self.signature and self.presence in ("found", "pending") and not is_doubtful

    @property
    def signature_phrase(self) -> Phrase:
        """The verdict on the ballot reference's signature, as a translatable text."""
        if self.withdrawn:
            return Phrase("The signature is valid, but this election has since withdrawn the key.")
        if self.signature:
            return Phrase("The signature is valid: this election accepted the ballot, unaltered.")
        return self._invalid

    @property
    def signature_sentence(self) -> str:
        """The verdict on the ballot reference's signature, in English."""
        return str(self.signature_phrase)

    @property
    def presence_sentence(self) -> str:
        """The verdict on whether the ballot is in the log, in English."""
        return str(self.presence_phrase)

    @property
    def presence_phrase(self) -> Phrase:
        """The verdict on whether the ballot is in the log, as a translatable text."""
        if not self.cancelled:
            # Under a stolen key it would be "unknown", so this one was lost, as after a restore (BAK-28).
            if self.withdrawn and self.presence in ("pending", "missing") and self.waiting != "found":
                return Phrase("{first} {second}", first=self._presence_phrase(), second=_VOTE_AGAIN)
            return self._presence_phrase()
        if self.presence == "missing" or self.confirmed:
            return Phrase("{first} {second}", first=CANCELLED, second=self._presence_phrase())
        return CANCELLED

    def _presence_phrase(self) -> Phrase:
        if self.presence == "found" or (self.waiting == "found" and not self.overdue):
            return describe_found(
                self.closing_signer,
                confirmed=self.confirmed,
                unread=self.closing_unread,
                has_witnesses=self._has_witnesses,
            )
        if self.signature and self.presence == "unknown":
            return _STOLEN
        if self.waiting == "absent":
            return _ABSENT
        return _OVERDUE if self.overdue else _PRESENCE[self.presence]

    def to_dict(self) -> dict[str, object]:
        """Return the verdict on a ballot reference as a dictionary that can be written as JSON."""
        return asdict(self)


class UnwitnessedVerdict(ReferenceVerdict):
    """The verdict on a ballot that is not confirmed, in an election that has witnesses."""

    __slots__ = ()
    _has_witnesses: ClassVar[bool] = True


class IncompleteVerdict(ReferenceVerdict):
    """The verdict on a pasted text that is too short to be a ballot reference."""

    __slots__ = ()
    _invalid: ClassVar[Phrase] = Phrase(
        "The signature cannot be checked: the reference is incomplete; paste all of it."
    )


class ForeignVerdict(ReferenceVerdict):
    """The verdict on a ballot reference that names another election."""

    __slots__ = ()
    _invalid: ClassVar[Phrase] = Phrase(
        "The signature is INVALID here: the reference belongs to a different election, or it was mistyped; "
        "compare this record's election id with the one you were given."
    )
