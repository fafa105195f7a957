# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of a folder's integrity check.

Spec: BOX-13
"""

from __future__ import annotations

from dataclasses import dataclass

from evote.board.alerts import LOSS_KINDS, Alert, AlertKind, make_alert
from evote.office.box.stores.throttled_problem_logging import log_for_operator
from evote.phrases import Phrase

__all__ = ["LOSS_KINDS", "Alert", "AlertKind", "IntegrityReport", "UncheckedPart", "log_alert", "make_alert"]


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
