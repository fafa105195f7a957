# SPDX-License-Identifier: GPL-3.0-or-later
"""What a verification found.

Spec: REC-6
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from time import monotonic
from typing import Final, Literal, LiteralString

from evote.disk import printable
from evote.errors import REFUSALS, EvoteError, VerificationError
from evote.phrases import Phrase

Stage = Literal["nothing", "sealed", "open", "closed", "end"]
_MOST_FINDINGS: Final = 10
STAGES: tuple[Stage, ...] = ("nothing", "sealed", "open", "closed", "end")


def silent(what: str, done: int, total: int) -> None:
    """Report no progress."""


@dataclass(frozen=True, slots=True)
class Finding:
    """One thing that is wrong.

    Attributes:
        check: Identifier of the rule that is broken.
        subject: File, entry, contest or person.
        detail: One sentence, in English.
        phrase: The same sentence, for readers of any language.
    """

    check: str
    subject: str
    detail: str
    phrase: Phrase = field(default_factory=lambda: Phrase(""), compare=False, repr=False)


@dataclass(slots=True)
class Step:
    """One step of a verification.

    Attributes:
        number: Its place, from 1.
        title: What it establishes, in English; a text of the catalogues.
        checks: Identifiers of the rules it checks.
        count: How many things were looked at.
        seconds: How long it took.
        failures: What is wrong.
    """

    number: int
    title: str
    checks: str
    count: int = 0
    seconds: float = 0.0
    failures: list[Finding] = field(default_factory=list)

    @contextmanager
    def finding(self, subject: str, check: str = "") -> Iterator[None]:
        """Turn a refusal, never the third answer, into a finding of this step and go on after the block.

        Args:
            subject: What is looked at, where the error does not say.
            check: The rule, where the error does not say.
        """
        self.count += 1
        try:
            yield
        except REFUSALS as error:
            self.fail(error, subject, check)

    def fail(self, error: EvoteError, subject: str = "", check: str = "") -> None:
        """Record an error as a finding."""
        rule, place = error.check or check or "REC-2", printable(error.subject or subject)
        self.failures.append(Finding(rule, place, printable(str(error)), error.phrase))

    @property
    def shortened(self) -> Iterator[Finding]:
        """What is wrong for people: the first ten findings of each rule, and how many more there are."""
        broken = Counter[str]()
        for finding in self.failures:
            broken[finding.check] += 1
            if broken[finding.check] <= _MOST_FINDINGS:
                yield finding
        for rule, number in broken.items():
            if number > _MOST_FINDINGS:
                rest = Phrase("and {number} more", number=number - _MOST_FINDINGS)
                yield Finding(rule, "", str(rest), rest)


@dataclass(slots=True)
class Report:
    """A verification of a record.

    Attributes:
        until: Up to which stage the record was to be verified.
        stage: What the record has reached.
        election: Election id in hexadecimal, or "".
        steps: What was done, in the order of the specification.
        remarks: What a reader should know though nothing is wrong.
        left_alone: Leftovers in the folder, which the verdict does not cover (ANS-3).
    """

    until: Stage
    stage: Stage = "nothing"
    election: str = ""
    steps: list[Step] = field(default_factory=list)
    remarks: list[Phrase] = field(default_factory=list)
    left_alone: list[str] = field(default_factory=list)

    def note(self, sentence: LiteralString | Phrase, **values: object) -> None:
        """Add what a reader should know.

        Args:
            sentence: A template, or a phrase.
            values: What fills a template.
        """
        self.remarks.append(Phrase(sentence, **values) if isinstance(sentence, str) else sentence)

    @property
    def notes(self) -> list[str]:
        """The remarks in English."""
        return [str(remark) for remark in self.remarks]

    @contextmanager
    def step(self, title: LiteralString, checks: str) -> Iterator[Step]:
        """Do one step and take its time."""
        step = Step(len(self.steps) + 1, title, checks)
        self.steps.append(step)
        start = monotonic()
        try:
            yield step
        finally:
            step.seconds = monotonic() - start

    @property
    def failures(self) -> list[Finding]:
        """Everything that is wrong, in order."""
        return [finding for step in self.steps for finding in step.failures]

    @property
    def verified(self) -> bool:
        """Whether the record reached the stage asked for and nothing is wrong; an empty report is not verified."""
        return bool(self.steps) and not self.failures and STAGES.index(self.stage) >= STAGES.index(self.until)


def raise_first(report: Report) -> None:
    """Raise what a report found first; return silently if the record is verified.

    Raises:
        VerificationError: The first finding, or the record has not reached the stage (END-1).
    """
    if report.failures and report.steps[-1].checks != "END-1":  # whose advice is for `evote verify` alone
        first = report.failures[0]
        raise VerificationError(
            "{place}: {detail}",
            place=first.subject,
            detail=first.phrase,
            check=first.check,
            subject=first.subject,
        )
    if not report.verified:
        raise VerificationError(
            "The record has reached «{stage}» and not «{until}».",
            stage=report.stage,
            until=report.until,
            check="END-1",
        )
