# SPDX-License-Identifier: GPL-3.0-or-later
"""The report of a record's verification: its steps, findings and notes.

Spec: REC-6
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic
from typing import Final, Literal, LiteralString

from evote._core.record.amendments import CANCELLED
from evote.errors import REFUSALS, EvoteError, TooEarly, VerificationError
from evote.phrases import Phrase, printable
from evote.verify.paper_text import EXCEPT_PAPER

Stage = Literal["nothing", "sealed", "open", "closed", "end"]
_MAX_FINDINGS_SHOWN: Final = 10
NOT_CHECKED: Final = Phrase("not checked")
ABANDONED: Final = Phrase("Unfinished: the organiser has declared this vote abandoned.")
STAGES: tuple[Stage, ...] = ("nothing", "sealed", "open", "closed", "end")
_NOT_YET: Final[dict[Stage, Phrase]] = {
    "nothing": Phrase("Nothing was verified."),
    "sealed": Phrase("According to the record, the election is not sealed yet."),
    "open": Phrase("According to the record, the vote is not open yet."),
    "closed": Phrase("According to the record, the vote is not closed yet."),
    "end": Phrase("According to the record, the count is not finished yet."),
}


def no_progress(what: str, done: int, total: int) -> None:
    """Ignore a progress report; this is the default progress callback."""


@dataclass(frozen=True, slots=True)
class Finding:
    """A check that an election's record failed: the specification rule, the item concerned and an explanation.

    Attributes:
        check: Identifier of the rule that is broken.
        subject: File, entry, contest or person.
        detail: One sentence, in English.
        phrase: The same sentence, as a translatable text.
    """

    check: str
    subject: str
    detail: str
    phrase: Phrase = field(default_factory=lambda: Phrase(""), compare=False, repr=False)


@dataclass(slots=True)
class Step:
    """One step of a record's verification, with its findings; true only if it is checked, and has none.

    Attributes:
        number: Its position in the report, from 1.
        title: What the step establishes, in English; the message catalogues translate it.
        checks: Identifiers of the rules it checks.
        count: The number of items checked.
        seconds: How long it took.
        failures: The checks that failed.
        is_checked: False if an earlier step has failed to establish something that this one needs.
    """

    number: int
    title: str
    checks: str
    count: int = 0
    seconds: float = 0.0
    failures: list[Finding] = field(default_factory=list)
    is_checked: bool = True

    def __bool__(self) -> bool:
        return self.is_checked and not self.failures

    @contextmanager
    def finding(self, subject: str, check: str = "") -> Iterator[None]:
        """Record a verification error raised in the block as a failed check, and carry on.

        `CouldNotCheck` still propagates.

        Args:
            subject: The subject to use if the error names none.
            check: The rule to use if the error names none.
        """
        self.count += 1
        try:
            yield
        except REFUSALS as error:
            self.fail(error, subject, check)

    def fail(self, error: EvoteError, subject: str = "", check: str = "") -> None:
        """Add an error to this verification step's failed checks; `subject` and `check` apply if it names none."""
        rule = error.check or check or "REC-2"
        about = printable(error.subject or subject)
        finding = Finding(rule, about, printable(str(error)), error.phrase)
        if finding not in self.failures[-1:]:  # two checks in a row may read the same damaged file
            self.failures.append(finding)

    @property
    def shortened(self) -> Iterator[Finding]:
        """The failed checks for display: the first ten for each specification rule, and how many more there are."""
        broken: Counter[str] = Counter()
        for finding in self.failures:
            broken[finding.check] += 1
            if broken[finding.check] <= _MAX_FINDINGS_SHOWN:
                yield finding
        for rule, number in broken.items():
            if number > _MAX_FINDINGS_SHOWN:
                rest = Phrase("and {number} more", number=number - _MAX_FINDINGS_SHOWN)
                yield Finding(rule, "", str(rest), rest)


@dataclass(slots=True)
class Report:
    """The result of verifying an election's public record; true only if it is `verified`.

    Printed, it begins with its verdict.

    Attributes:
        until: The stage up to which the record was to be verified.
        stage: The stage that the record has reached.
        election: Election id in hexadecimal, or "".
        steps: The steps performed, in the order of the specification.
        remarks: Things the reader should know that are not failures.
        left_alone: Leftovers in the folder, which the verdict does not cover (ANS-3).
        cancelled: The committee's reason if it has cancelled the vote, else "". Such a record is verified up to "end",
            but has no result.
        abandoned: The organiser's reason if they have declared the vote abandoned and it is still unfinished, else "".
        paper_ballots: How many paper ballots the committee has declared; None without a paper count. No record can
            prove them, so show `paper` with any verdict.
        paper: Sentences on what is proved and what rests on signatures, with the committee's notes and corrections.
        minutes: The digest that trustees signed for the adopted minutes, in hexadecimal, to compare with the one that
            they announce; "" unless the record is verified to its end, with a result.
        is_server_held: Whether the server alone held the key, so that no trustee announces anything.
    """

    until: Stage
    stage: Stage = "nothing"
    election: str = ""
    steps: list[Step] = field(default_factory=list)
    remarks: list[Phrase] = field(default_factory=list)
    left_alone: list[str] = field(default_factory=list)
    cancelled: str = ""
    abandoned: str = ""
    paper_ballots: int | None = None
    paper: list[Phrase] = field(default_factory=list)
    minutes: str = ""
    is_server_held: bool = False

    def __bool__(self) -> bool:
        return self.verified

    def __str__(self) -> str:
        lines = [self._headline()]
        if self.verified:
            lines += map(str, self.paper)
        if self.cancelled:
            lines.append(str(CANCELLED))
        if self.minutes:
            lines.append(str(describe_minutes_digest(self)))
        for shown in (finding for step in self.steps for finding in step.shortened):
            where = "" if shown.subject in shown.detail else f"{shown.subject}: "
            lines.append(f"FAILED {shown.check}  {where}{shown.detail}")
        return "\n".join([*lines, *(f"Note: {note}" for note in self.notes)])

    def _headline(self) -> str:
        if not self.verified:
            return "NOT VERIFIED"
        headline = "VERIFIED"
        if self.until != "end":
            headline += f" up to the stage '{self.until}'"
        if self.paper:
            headline += ", except for the paper ballots"
        return headline

    def note(self, sentence: LiteralString | Phrase, **values: object) -> None:
        """Add a remark to the report: something that the reader should know and that is not a failure.

        Args:
            sentence: A template, or a phrase.
            values: The values for a template.
        """
        self.remarks.append(Phrase(sentence, **values) if isinstance(sentence, str) else sentence)

    @property
    def verdict(self) -> list[Phrase]:
        """The sentences with which a front end closes the report: any reservations, then the verdict itself."""
        if not self.verified:
            return [Phrase("NOT VERIFIED")]
        if self.paper:
            return [*self.paper, EXCEPT_PAPER]
        if self.cancelled:
            return [CANCELLED, Phrase("VERIFIED")]
        return [Phrase("VERIFIED")]

    @property
    def notes(self) -> list[str]:
        """The verification report's remarks that are not failures, in English."""
        return [str(remark) for remark in self.remarks]

    @contextmanager
    def step(self, title: LiteralString, checks: str) -> Iterator[Step]:
        """Add a step to the verification report, and time the block that performs it."""
        last = self.steps[-1].number if self.steps else 0  # `report_empty_files` may have dropped some
        step = Step(last + 1, title, checks)
        self.steps.append(step)
        start = monotonic()
        try:
            yield step
        finally:
            step.seconds = monotonic() - start

    @property
    def failures(self) -> list[Finding]:
        """The failed checks of all verification steps, in order."""
        return [finding for step in self.steps for finding in step.failures]

    @property
    def verified(self) -> bool:
        """Whether the election's record reached the stage asked for and passed every check.

        An empty report is not verified.
        """
        # REC-6: a report with no steps does not count as verified.
        if not self.steps:
            return False
        # REC-6: every step was checked, and has no finding.
        if not all(self.steps):
            return False
        # REC-6: the record has reached the requested stage.
        return STAGES.index(self.stage) >= STAGES.index(self.until)


def raise_first_finding(report: Report) -> None:
    """Raise VerificationError for a verification report's first failed check, if it has any.

    Raises TooEarly instead if the record has not reached the requested stage (END-1).
    """
    for step in report.steps:
        if step.failures and step.checks != "END-1":  # the advice of that step only suits `evote verify`
            first = step.failures[0]
            raise VerificationError(
                "{place}: {detail}",
                place=first.subject,
                detail=first.phrase,
                check=first.check,
                subject=first.subject,
            )
    if report.verified:
        return
    if report.cancelled:
        raise TooEarly(CANCELLED, check="END-1")
    if report.abandoned:
        raise TooEarly(ABANDONED, check="END-1")
    raise TooEarly(_NOT_YET[report.until], check="END-1")


def describe_minutes_digest(report: Report) -> Phrase:
    """Return the line that gives the digest of the minutes, and says who can confirm it."""
    if report.is_server_held:
        return Phrase(
            "Fingerprint of the minutes, which no trustee confirms, as the server alone held the key: {digest}",
            digest=report.minutes,
        )
    return Phrase(
        "Fingerprint of the minutes, to compare with the trustees' announcements: {digest}",
        digest=report.minutes,
    )
