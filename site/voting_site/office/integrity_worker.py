# SPDX-License-Identifier: GPL-3.0-or-later
"""One integrity check, in a process of its own so that it slows no voter's page. Prints what it found as JSON."""

from __future__ import annotations

import json
import sys

from evote import BallotBox
from evote.box.alerts import Alert
from evote.errors import REFUSALS, EvoteError
from evote.languages import say_in
from evote.notices import gathered
from evote.phrases import Phrase

UNCHECKED = "unchecked"
"""The kind of finding that says nothing about the election: the check could not be made."""
REFUSED = "refused"
"""The kind of a refusal to open the election at all."""
NOTICE = "notice"
"""The kind of a repair that was made on the way, or of a part that could not be checked."""
Finding = dict[str, str]


def finding(kind: str, text: Phrase | Exception, subject: str = "") -> Finding:
    """Return a finding, worded in both languages."""
    about = f" ({subject})" if subject else ""
    return {"kind": kind, "fr": say_in("fr", text) + about, "en": say_in("en", text) + about}


def finding_of(alert: Alert) -> Finding:
    """Return an alert as a finding."""
    return finding(alert.kind.value, alert.phrase, alert.subject)


def examine(folder: str, actor: str) -> list[Finding]:
    """Check an election; return what is wrong, and what was repaired or left unchecked."""
    with gathered() as noticed:
        found = _alerts(folder, actor)
    return found + [finding(NOTICE, sentence) for sentence in noticed.sentences.values()]


def _alerts(folder: str, actor: str) -> list[Finding]:
    try:
        with BallotBox.open(folder) as box:
            return [finding_of(alert) for alert in box.check_integrity(actor=actor).alerts]
    except REFUSALS as error:
        return [finding(REFUSED, error)]
    except (EvoteError, OSError) as error:
        return [finding(UNCHECKED, error)]


if __name__ == "__main__":
    json.dump(examine(*sys.argv[1:]), sys.stdout)
