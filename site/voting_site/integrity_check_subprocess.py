# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs one integrity check in a subprocess, so that it slows no page, and prints the findings as JSON."""

from __future__ import annotations

import json
import sys

from evote import BallotBox
from evote.box import Alert
from evote.errors import REFUSALS, EvoteError
from evote.frontend.text import Phrase, collect_notices, translate

UNCHECKED = "unchecked"
"""The kind of finding that says nothing about the election: the check could not be made."""
REFUSED = "refused"
"""The kind of finding for an election whose files or settings could not be accepted at all."""
NOTICE = "notice"
"""The kind of finding for a repair made during the check, or for a part that could not be checked."""
Finding = dict[str, str]


def make_finding(kind: str, text: Phrase | Exception, subject: str = "") -> Finding:
    """Return one finding of an integrity check as a dict: its kind, and its text in French and in English."""
    about = f" ({subject})" if subject else ""
    return {"kind": kind, "fr": translate("fr", text) + about, "en": translate("en", text) + about}


def finding_from_alert(alert: Alert) -> Finding:
    """Convert an alert raised by the ballot box into an integrity report's finding: its kind and translated texts."""
    return make_finding(alert.kind.value, alert.phrase, alert.subject)


def examine(folder: str, actor: str) -> list[Finding]:
    """Check an election's integrity; return findings for what is wrong, was repaired or was left unchecked."""
    with collect_notices() as noticed:
        found = _alerts(folder, actor)
    return found + [make_finding(NOTICE, sentence) for sentence in noticed.sentences.values()]


def _alerts(folder: str, actor: str) -> list[Finding]:
    try:
        with BallotBox.open(folder) as box:
            return [finding_from_alert(alert) for alert in box.check_integrity(actor=actor).alerts]
    except REFUSALS as error:
        not_the_writer = error.check == "BRD-17"  # which says nothing about the election
        return [make_finding(UNCHECKED if not_the_writer else REFUSED, error)]
    except (EvoteError, OSError) as error:
        return [make_finding(UNCHECKED, error)]


if __name__ == "__main__":
    json.dump(examine(*sys.argv[1:]), sys.stdout)
