# SPDX-License-Identifier: GPL-3.0-or-later
"""What an integrity check or a ballot box has found, in a form that can be stored and passed between processes."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Final

from evote.languages import translate
from evote.office.box.integrity_problem_types import LOSS_KINDS, Alert, AlertKind, UncheckedPart
from evote.phrases import Phrase

UNCHECKED: Final = "unchecked"
"""The kind of finding that says nothing about the election: the check could not be made."""
REFUSED: Final = "refused"
"""The kind of finding for an election whose files or settings could not be accepted at all."""
NOTICE: Final = "notice"
"""The kind of finding for a repair made during the check, or for a part that could not be checked."""
LOSS_RULES: Final = ("BOX-4", "BRD-18")
"""The rules under which a box refuses to open because ballots or log entries are missing."""
_DOUBTS: Final = (
    UNCHECKED,
    REFUSED,
    AlertKind.CASTS_UNSETTLED,
    AlertKind.RECORD_WRONG,
    AlertKind.SERVICE_KEY_MISSING,
)
_EARLIER_PARTIAL: Final = "Could not be checked or finished: "
"""How releases up to 0.4.0 began a notice on a part that was not checked. They stored no `partial`."""

Finding = dict[str, str]
"""A `kind`, and a text in `fr` and `en`. One of the kind `refused` also has the rule, as `check`.

A `notice` has `partial`, which is "" unless a part of the check could not be made.
"""


def make_finding(kind: str, text: Phrase | Exception, subject: str = "") -> Finding:
    """Return a finding with its text in French and in English."""
    about = f" ({subject})" if subject else ""
    return {"kind": kind, "fr": translate("fr", text) + about, "en": translate("en", text) + about}


def finding_from_notice(text: Phrase) -> Finding:
    """Convert a notice that a check has issued."""
    return make_finding(NOTICE, text) | {"partial": "yes" if isinstance(text, UncheckedPart) else ""}


def finding_from_alert(alert: Alert) -> Finding:
    """Convert an alert of the ballot box."""
    return make_finding(alert.kind.value, alert.phrase, alert.subject)


def is_loss(finding: Finding) -> bool:
    """Tell whether ballots, marks or log entries were lost or altered."""
    return finding["kind"] in LOSS_KINDS or finding.get("check") in LOSS_RULES


def show_no_damage(findings: Iterable[Finding]) -> bool:
    """Tell whether a check was complete, and found nothing that would spoil a backup."""
    return not any(is_loss(found) or found["kind"] in _DOUBTS or _is_partial(found) for found in findings)


def _is_partial(finding: Finding) -> bool:
    return bool(finding["partial"]) if "partial" in finding else finding["en"].startswith(_EARLIER_PARTIAL)
