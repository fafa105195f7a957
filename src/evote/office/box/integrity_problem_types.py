# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems an integrity check can report, as types that a program can act on.

Spec: BOX-13
"""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import Final, LiteralString

from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.phrases import Phrase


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


def log_alert(alert: Alert) -> None:
    """Log only the kind of an alert; its message is restricted to the committee."""
    log_for_operator(f"Alert: {alert.kind.value}. See what evote integrity says.")


@dataclass(frozen=True, slots=True)
class IntegrityReport:
    """The result of an integrity check of the voting service; true only if the check raised no alert.

    Attributes:
        time: Its start, in POSIX seconds.
        alerts: In the order found.

    Spec: BOX-13
    """

    time: int
    alerts: tuple[Alert, ...] = ()

    def __bool__(self) -> bool:
        return self.sound

    @property
    def sound(self) -> bool:
        """Whether the integrity check raised no alert."""
        return not self.alerts


class UncheckedPart(Phrase):
    """The notice that a part of an integrity check could not be made."""
