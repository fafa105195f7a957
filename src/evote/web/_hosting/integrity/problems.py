# SPDX-License-Identifier: GPL-3.0-or-later
"""The problems that follow from a vote's last integrity check, and from its ballot box's own alerts."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from functools import partial
from typing import Final

from evote._core.record.operations_audit_log import translate_event_detail
from evote.office.box.integrity_problem_types import AlertKind
from evote.phrases import Joined, Phrase
from evote.web._hosting.integrity.findings import NOTICE, REFUSED, UNCHECKED, Finding, is_loss
from evote.web._hosting.integrity.state import read_check_state
from evote.web._hosting.probes import DAMAGED, UNAVAILABLE, damage
from evote.web._hosting.problems import Problem, Translated
from evote.web._hosting.served_election import ServedElection

_WATCHED: Final = (AlertKind.LATE_PUBLICATION, AlertKind.SPARE_AWAY, AlertKind.SOFTWARE_CHANGED)
"""The probe and the `Exchange` report these, and notice sooner when they end."""
_OWN_KINDS: Final = {
    UNCHECKED: Phrase("the check could not be completed, which says nothing about the election"),
    NOTICE: Phrase("a file was repaired, or part of the check could not be made"),
    REFUSED: Phrase("the election's files or settings were refused"),
}
NOT_CHECKED: Final = Problem(
    "unchecked", Phrase("The integrity check could not be made. The server keeps trying.")
)
FINDING_KINDS: Final = frozenset({*AlertKind, *_OWN_KINDS} - {*_WATCHED})
"""The kinds of problem that only a check or the box reports."""


def describe_kind(kind: str) -> Phrase | str:
    """Name a kind of finding, without its details."""
    return _OWN_KINDS.get(kind) or translate_event_detail(kind, str)


def _damaged(cause: Phrase) -> Problem:
    return Problem("damaged", DAMAGED, "BOX-4", cause)


def check_problems(served: ServedElection) -> Iterator[Problem]:
    """Yield the problems that a folder's last check has found."""
    return finding_problems(read_check_state(served.folder).findings, partial(damage, served))


def finding_problems(
    all_findings: Iterable[Finding], damaged: Callable[[Phrase], Problem] = _damaged
) -> Iterator[Problem]:
    """Yield one problem for each kind of finding, or a single one if ballots were lost or altered."""
    findings = [found for found in all_findings if found["kind"] not in _WATCHED]
    if any(map(is_loss, findings)):
        yield damaged(Joined(" ", (Translated(found["en"], found["fr"]) for found in findings)))
        return
    for kind in dict.fromkeys(found["kind"] for found in findings):
        cause = Joined(
            " ", (Translated(found["en"], found["fr"]) for found in findings if found["kind"] == kind)
        )
        text = Phrase("The last integrity check reports: {finding}.", finding=describe_kind(kind))
        yield UNAVAILABLE._replace(cause=cause) if kind == REFUSED else Problem(kind, text, cause=cause)


def box_problems(served: ServedElection) -> Iterator[Problem]:
    """Yield the alerts that the ballot box has raised in any process since the last check."""
    for kind in read_check_state(served.folder).alerts:
        if (
            kind != AlertKind.BALLOT_LOST
        ):  # the probe counts too, and advises no restore once the data is back
            yield box_problem(kind)


def box_problem(kind: str) -> Problem:
    """Return the problem for an alert that a cast has raised."""
    return Problem(kind, Phrase("The ballot box reports: {finding}.", finding=describe_kind(kind)))
