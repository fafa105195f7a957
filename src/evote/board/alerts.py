# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems an integrity check can report, as types that a program can act on.

Spec: BOX-13
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final, LiteralString

from evote.phrases import Phrase, utc


class AlertKind(StrEnum):
    """The kind of a problem found in the voting service; the value is what appears in the log of operations.

    Spec: BOX-13
    """

    BALLOTS_AND_MARKS_DIFFER = "ballots-and-marks-differ"
    BALLOT_LOST = "ballot-lost"
    BALLOT_ALTERED = "ballot-altered"
    COPY_REFUSED = "copy-refused"
    LATE_PUBLICATION = "late-publication"
    SOFTWARE_CHANGED = "software-changed"
    WITNESSES_MISSING = "witnesses-missing"
    CASTS_UNSETTLED = "casts-unsettled"
    OTHER_HISTORY = "other-history"
    RECORD_WRONG = "record-wrong"
    SPARE_AWAY = "spare-away"
    CLOCK_WENT_BACK = "clock-went-back"
    SERVICE_KEY_MISSING = "service-key-missing"
    CHECK_NOT_NOTED = "check-not-noted"
    STORES_SHARE_A_ROLE = "stores-share-a-role"
    SECRETS_EXPOSED = "secrets-exposed"


LOSS_KINDS: Final = (AlertKind.BALLOT_LOST, AlertKind.BALLOT_ALTERED, AlertKind.BALLOTS_AND_MARKS_DIFFER)


@dataclass(frozen=True, slots=True)
class Alert:
    """A problem with the voting service.

    Attributes:
        kind: The only part that may enter the log of operations (EVT-2).
        subject: The unit, file, store or witness concerned; never a voter.
        phrase: One sentence, for the committee only; it may give a unit's counts but never names a voter.

    Spec: BOX-13
    """

    kind: AlertKind
    subject: str
    phrase: Phrase

    @property
    def detail(self) -> str:
        """The alert's message in English."""
        return str(self.phrase)


def make_alert(kind: AlertKind, subject: str, sentence: LiteralString, /, **values: object) -> Alert:
    """Return an alert whose message is the template `sentence` filled with `values`."""
    return Alert(kind, subject, Phrase(sentence, **values))


def counts_alert(unit: str, marks: int, marks_weight: int, ballots: int, weight: int) -> Alert:
    """Return the alert that a unit's marks and ballots differ."""
    return make_alert(
        AlertKind.BALLOTS_AND_MARKS_DIFFER,
        unit,
        "Marks: {marks}, of weight {marks_weight}. Ballots: {ballots}, of weight {weight}.",
        marks=marks,
        marks_weight=marks_weight,
        ballots=ballots,
        weight=weight,
    )


def dropped_alert(most: int, now: int) -> Alert:
    """Return the alert that the box has fewer ballots than it had."""
    return make_alert(
        AlertKind.BALLOT_LOST,
        "box",
        "The number of ballots has dropped from {most} to {now}.",
        most=most,
        now=now,
    )


def overdue_alert(slot: int) -> Alert:
    """Return the alert that a time of publication was missed."""
    return make_alert(AlertKind.LATE_PUBLICATION, utc(slot), "This publication is overdue: publish now.")


SOFTWARE_CHANGED: Final = make_alert(
    AlertKind.SOFTWARE_CHANGED,
    "software",
    "The software here is neither the sealed version nor one approved by the committee.",
)
CLOCK_WENT_BACK: Final = make_alert(
    AlertKind.CLOCK_WENT_BACK, "clock", "A future publication is marked as done: the clock was wrong."
)
