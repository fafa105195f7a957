# SPDX-License-Identifier: GPL-3.0-or-later
"""What a form learns of a vote that is only rehearsed. The rules are those of `create`; this only collects them."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from typing import TYPE_CHECKING, Final

from evote.errors import REFUSALS, EvoteError
from evote.languages import translate
from evote.notices import collect_notices, notice
from evote.office.remote.decisions import YEAR
from evote.office.remote.snapshot import Snapshot
from evote.office.remote.submission import report_findings, set_up_failures
from evote.office.review.checklist import check_and_review
from evote.office.review.checks import ReviewFinding
from evote.phrases import Phrase
from evote.web.elections.setup.arguments import (
    finish_setup,
    submission_error,
    verify_attachments_given,
    verify_future_closing,
)
from evote.web.elections.votes import Prepare

if TYPE_CHECKING:
    from evote.web.elections.vote import Vote

_FIELD_BY_STEP: Final = {"ballots": "contests", "hours": "draft", "electors": "voters", "bureau": "policy"}
_FIELD_BY_KIND: Final = {
    **dict.fromkeys(("past-closing", "midnight"), "closes"),
    **dict.fromkeys(("paper-ballots", "paper-weights", "no-witnesses"), "draft"),
}
_FIELD_BY_RULE: Final = {
    **dict.fromkeys(("MAN-16", "MAN-18", "MAN-30", "BOX-21", "RNK-1"), "contests"),
    **dict.fromkeys(("QST-5", "SUM-2", "WGT-1", "WGT-8"), "voters"),
    **dict.fromkeys(("DKG-1", "MAN-8", "MAN-9", "RMT-21", "KEY-8"), "policy"),
}
"""For the refusals that blame the draft as a whole."""


@dataclass(frozen=True, slots=True)
class FieldMessage:
    """An error or a warning of a `Review`.

    Attributes:
        field: What to correct. Of `create` or `change`: `name`, `voters`, `attachments`, `prepare` or `reason`. Of
            `real_draft`: `contests`, `origin`, `opens`, `closes` or `policy`; and `draft` for anything else in it. Of
            `Elections`: `key`, `url` or `backups`. Show one that your form lacks at its top.
        text: Plain sentences. They may name voters, so do not log them.
    """

    field: str
    text: str


@dataclass(frozen=True, slots=True)
class Review:
    """What `Elections.review` or `Vote.review_change` has found.

    Attributes:
        errors: Why the call would be refused; none if it would succeed now. Correcting one may bring another to light.
        warnings: Likely mistakes, which stop nothing.
    """

    errors: tuple[FieldMessage, ...]
    warnings: tuple[FieldMessage, ...]


class _Refused(Exception):
    """Ends a rehearsal whose submission could only repeat a known error."""


class Reviewer:
    """Collects the refusals and notices of steps, and goes on."""

    def __init__(self) -> None:
        self.errors: list[tuple[str, Phrase]] = []
        self._warnings: dict[str, tuple[str, Phrase]] = {}
        self._rules: set[tuple[str, str]] = set()

    @contextmanager
    def about(self, field: str) -> Iterator[None]:
        """Run a block about a field. Its refusal ends only the block."""
        with collect_notices(alone=True) as notices:
            try:
                yield
            except REFUSALS as error:
                self._add(error, field)
            except _Refused:
                pass
        for english, phrase in notices.sentences.items():
            self._warnings.setdefault(english, (field, phrase))

    def _add(self, error: EvoteError, field: str) -> None:
        if field != "prepare":  # there, the argument is that of a call which the host has made
            field = error.argument or field
        if field == "draft":
            field = "closes" if error.subject == "timetable" else _FIELD_BY_RULE.get(error.check, field)
        rule = (field, error.check or str(error))  # several steps check one rule, each in its own words
        if rule not in self._rules:
            self._rules.add(rule)
            self.errors.append((field, error.phrase))

    def inspecting(self, prepare: Prepare) -> Prepare:
        """Return a `prepare` that calls the host's, and then makes every check of the submission."""

        def inspect(vote: Vote) -> None:
            with self.about("prepare"):
                finish_setup(vote, prepare, submit=False)
            with self.about("attachments"):
                verify_attachments_given(vote.office)
            hours = vote.office.draft.timetable
            with self.about("closes"):
                verify_future_closing(vote.office)
                if hours.closes - hours.opens > YEAR:
                    notice("The vote would last more than a year. Check the year.")
            with self.about("opens"):
                if hours.opens <= vote.office.clock():
                    notice("The opening time has passed. Once the vote has opened, nothing can be corrected.")
            self._check_set_up(vote)
            if self.errors:
                raise _Refused

        return inspect

    def _check_set_up(self, vote: Vote) -> None:
        office = vote.office
        checks, findings = check_and_review(office.folder, office.clock)
        failures = list(set_up_failures(office.draft, checks))
        has_roll = all(field != "voters" for field, _ in self.errors)
        for failure in failures:
            if has_roll or failure.check != "BOX-1":
                self._add(submission_error(failure, office.draft), "draft")
        # A refusal names only the first contest at fault, and by its id. The review names them all.
        blocking = [(_field_of(one), one.text) for one in findings if one.blocks and failures]
        covered = {field for field, _ in blocking} - {"draft"}
        self.errors = [*(error for error in self.errors if error[0] not in covered), *blocking]
        for finding in findings:
            if not (finding.blocks and failures) and finding.kind != "past-closing":  # that is an error above
                with self.about(_field_of(finding)):
                    report_findings(Snapshot(office.folder, office.clock()), [finding])

    def result(self, language: str) -> Review:
        """Return what was found."""
        errors, warnings = (
            tuple(dict.fromkeys(FieldMessage(field, translate(language, text)) for field, text in found))
            for found in (self.errors, self._warnings.values())
        )
        return Review(errors, warnings)


def _field_of(finding: ReviewFinding) -> str:
    return _FIELD_BY_KIND.get(finding.kind, _FIELD_BY_STEP[finding.step])
