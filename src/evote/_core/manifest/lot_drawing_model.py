# SPDX-License-Identifier: GPL-3.0-or-later
"""Drawings of lots, to order a contest's lists or break a tie.

Either several people commit to secrets and then reveal them, or the bureau draws by hand before named witnesses.

Spec: LOT
"""

from __future__ import annotations

import unicodedata
from collections.abc import Sequence
from itertools import pairwise
from typing import Annotated, Final, Literal

from evote._core.crypto.fiat_shamir_transcript import framed_digest, u32
from evote._core.crypto.seeded_shuffle import derived_order
from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Bytes, Digest, DottedName, Field, Identifier, Remark, Text
from evote._core.params import MAX_OPTIONS
from evote.errors import ParameterError, VerificationError, proposing
from evote.phrases import Phrase

MAX_ATTEMPTS: Final = 20
MAX_PARTICIPANTS: Final = 50
SALT_BYTES: Final = 32
Purpose = Literal["lists", "tie"]
ORIGIN_PATTERN = r"^[a-z0-9][a-z0-9./-]{0,199}$"
Origin = Annotated[str, Field(pattern=ORIGIN_PATTERN)]
DrawnItems = Annotated[tuple[Identifier, ...], Field(min_length=2, max_length=MAX_OPTIONS - 1)]


def tidy_name(name: str) -> str:
    """Normalise the white space and Unicode form of a name or phrase that is entered in a drawing of lots."""
    return unicodedata.normalize("NFC", " ".join(name.split()))


class DrawingSecret(Part):
    """A participant's secret contribution to a drawing of lots: a random salt and an optional phrase."""

    salt: Annotated[Digest, Field(repr=False)]
    phrase: Annotated[Remark, Field(repr=False)]


class Participant(Part):
    """A participant in a commit-reveal drawing of lots; `revealed` is empty if they never revealed their secret."""

    name: Text
    commitment: Digest
    revealed: Annotated[tuple[DrawingSecret, ...], Field(max_length=1)]


class Attempt(Part):
    """One attempt at a commit-reveal drawing of lots: all participants and their commitments, ascending by name.

    The commitments were fixed before any secret was revealed.
    """

    participants: Annotated[tuple[Participant, ...], Field(min_length=2, max_length=MAX_PARTICIPANTS)]


class DrawingSubject(Part):
    """What a drawing of lots puts in order: `items`, the ids of candidate lists or other options, ascending.

    `election` is empty when the order of the lists is drawn, because no election id exists yet. `contest` is the name
    of a question.
    """

    purpose: Purpose
    origin: Origin
    election: Annotated[Bytes, Field(max_length=32)]
    contest: DottedName
    items: DrawnItems

    @property
    def drawing_version(self) -> int:
        """The format version of a drawing of lots on this subject: 2 for a `QuestionContest`, otherwise 1."""
        return 2 if "." in self.contest else 1

    def context(self, attempt: int) -> bytes:
        """Return the digest that ties commitments in a drawing of lots to its subject and attempt number (from 1).

        Spec: LOT-2
        """
        texts = (self.purpose, self.origin, self.contest, *self.items)
        return framed_digest(
            "evote/v1/drawing", (self.election, u32(attempt), *(text.encode() for text in texts))
        )

    def commitment(self, attempt: int, name: str, secret: DrawingSecret) -> bytes:
        """Return a participant's 32-byte hash commitment to their secret in a drawing of lots.

        Args:
            attempt: Number of the attempt, from 1.
            name: The participant's name.
            secret: Secret until it is revealed.

        Spec: LOT-2
        """
        parts = (self.context(attempt), name.encode(), secret.salt, secret.phrase.encode())
        return framed_digest("evote/v1/drawing-commitment", parts)

    def commitments_digest(self, attempt: int, participants: Sequence[Participant]) -> bytes:
        """Return the digest of all participants and commitments in a drawing of lots, read aloud before any reveal.

        Spec: LOT-2
        """
        parts = [part for person in participants for part in (person.name.encode(), person.commitment)]
        return framed_digest("evote/v1/drawing-commitments", (self.context(attempt), *parts))

    def drawn_order(self, attempt: int, participants: Sequence[Participant]) -> tuple[str, ...]:
        """Return the order in which a drawing of lots puts its items, derived from all participants' secrets.

        Args:
            attempt: Number of the attempt, from 1.
            participants: Everybody, each with their secret revealed, ascending by name.

        Spec: LOT-4
        """
        parts = [
            part
            for participant in participants
            for secret in participant.revealed
            for part in (participant.name.encode(), secret.salt, secret.phrase.encode())
        ]
        seed = framed_digest("evote/v1/drawing-seed", (self.context(attempt), *parts))
        return tuple(self.items[place] for place in derived_order(seed, len(self.items)))


class Drawing(Document):
    """A drawing of lots and the evidence of how it was made.

    Attributes:
        attempts: Commit-reveal rounds, void if a secret was not revealed. For «commit-reveal» the last one counts.
        witnesses: For «by-hand», the people who drew and watched.

    Spec: LOT
    """

    type: Literal["evote/drawing"] = "evote/drawing"
    version: Literal[1, 2] = 1
    subject: DrawingSubject
    method: Literal["commit-reveal", "by-hand"]
    attempts: Annotated[tuple[Attempt, ...], Field(max_length=MAX_ATTEMPTS)]
    witnesses: Annotated[tuple[Text, ...], Field(max_length=MAX_PARTICIPANTS)]
    remark: Remark
    order: DrawnItems

    def fits_version(self) -> bool:
        """Tell whether the format version of this drawing of lots allows the kind of contest that it is for."""
        return self.version >= self.subject.drawing_version

    def announced_digests(self) -> tuple[bytes, ...]:
        """Return the 32-byte digest read aloud in each attempt at this drawing of lots, to compare with paper notes.

        Spec: LOT-8
        """
        return tuple(
            self.subject.commitments_digest(number, attempt.participants)
            for number, attempt in enumerate(self.attempts, 1)
        )


def announcements_digest(digests: Sequence[bytes]) -> bytes:
    """Return the one 32-byte digest that is read aloud for the commitments of one or more drawings of lots.

    The drawings' announcements are given in contest order.

    Spec: LOT-7, LOT-8
    """
    return digests[0] if len(digests) == 1 else framed_digest("evote/v1/drawing-announcements", digests)


def drawn_by_hand(
    subject: DrawingSubject,
    order: Sequence[str],
    witnesses: Sequence[str],
    remark: str,
    void: tuple[Attempt, ...] = (),
) -> Drawing:
    """Record a drawing of lots that the committee made by hand.

    Args:
        subject: What was drawn.
        order: The ids in the order drawn.
        witnesses: Who drew, and who saw it; at least one.
        remark: How it was done, or "".
        void: Earlier commit-reveal attempts in which a secret was not revealed.

    Raises:
        InvalidProposal: The order does not name every list once (LOT-1), or there is no witness (LOT-5).

    Spec: LOT-5
    """
    if isinstance(witnesses, str):  # each letter would be published as a witness
        raise ParameterError("Give the witnesses as a list of names.", argument="witnesses", check="LOT-5")
    names = tuple(order)
    with proposing():
        if sorted(names) != list(subject.items):
            raise _refuse("LOT-1", subject, Phrase("its order does not name every list exactly once"))
        drawing = Drawing.make(
            version=subject.drawing_version,
            subject=subject,
            method="by-hand",
            attempts=void,
            witnesses=tuple(witnesses),
            remark=remark,
            order=names,
        )
        verify_drawing(drawing, subject)
    return drawing


def verify_drawing(drawing: Drawing, subject: DrawingSubject) -> None:
    """Check that a drawing of lots really produced the order that it states.

    Args:
        drawing: Untrusted.
        subject: The subject that the caller expects.

    Raises:
        VerificationError: It has a different subject (LOT-1), or was not made as it claims (LOT-2 to LOT-5).

    Spec: LOT-1 to LOT-5
    """
    same_subject = (drawing.subject, drawing.version) == (subject, subject.drawing_version)
    if not _ascends(subject.items) or not same_subject:
        raise _refuse(
            "LOT-1", subject, Phrase("it belongs to another contest, other lists or another election")
        )
    if sorted(drawing.order) != list(subject.items):
        raise _refuse("LOT-1", subject, Phrase("its order does not name every list exactly once"))
    by_hand = drawing.method == "by-hand"
    if by_hand != bool(drawing.witnesses) or len(set(drawing.witnesses)) < len(drawing.witnesses):
        raise _refuse("LOT-5", subject, Phrase("only drawings by hand have witnesses, each listed once"))
    if not by_hand and not drawing.attempts:
        raise _refuse("LOT-5", subject, Phrase("a drawing by secrets needs an attempt"))
    void = len(drawing.attempts) if by_hand else len(drawing.attempts) - 1
    for number, attempt in enumerate(drawing.attempts, 1):
        _verify_attempt(subject, number, attempt, void=number <= void)
    if not by_hand:
        last = drawing.attempts[-1].participants
        if subject.drawn_order(len(drawing.attempts), last) != drawing.order:
            raise _refuse("LOT-4", subject, Phrase("its order does not follow from the secrets"))


def _verify_attempt(subject: DrawingSubject, number: int, attempt: Attempt, *, void: bool) -> None:
    """Check one attempt at a commit-reveal drawing of lots.

    Participants must be in ascending order, each revealed secret must match its commitment, and `void` must be true
    exactly if a secret was not revealed.
    """
    if not _ascends([participant.name for participant in attempt.participants]):
        raise _refuse(
            "LOT-2", subject, Phrase("its participants are not listed once each, in ascending order")
        )
    for participant in attempt.participants:
        for secret in participant.revealed:
            if subject.commitment(number, participant.name, secret) != participant.commitment:
                raise _refuse("LOT-3", subject, Phrase("a revealed secret does not match its commitment"))
    if void == all(participant.revealed for participant in attempt.participants):
        reason = Phrase("it is valid only if all have revealed their secret, and void otherwise")
        raise _refuse("LOT-3", subject, reason)


def _ascends(names: Sequence[str]) -> bool:
    """Tell whether names are in strictly ascending order, and so distinct."""
    return all(earlier < later for earlier, later in pairwise(names))


def _refuse(check: str, subject: DrawingSubject, reason: Phrase) -> VerificationError:
    """Return the `VerificationError` for a drawing of lots that breaks the specification's rule `check`."""
    return VerificationError(
        "The drawing of lots for {contest} is refused: {reason}.",
        contest=subject.contest,
        reason=reason,
        check=check,
        subject=subject.contest,
    )
