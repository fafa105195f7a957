# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of a count sheet, shared by the printed sheet, the form and the spreadsheet, and what is typed into them.

Spec: PAP-4
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from typing import Final, Literal

from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.text_decoding import strip_invisible_marks
from evote._core.manifest.model import Election
from evote._core.manifest.questions import Question
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.paper_count import PaperProblem, paper_problems
from evote._core.record.paper import PaperContest, PaperQuestion
from evote._core.record.signed_acts import Closing
from evote.phrases import Phrase
from evote.storage.tables.cell_text_cleaning import whole_number

_MAX_FIGURE: Final = 10**9
_MAX_NOTE: Final = 1000


@dataclass(frozen=True, slots=True)
class CountRow:
    """One entry of a count sheet.

    Attributes:
        key: As in `PaperProblem.field`, such as `envelopes` or `q0.votes.1`.
        label: What is counted.
        kind: `struck` for a name on the list above it, and `note` for text.
        required: Whether it must be filled in; another figure is 0 if left empty.
    """

    key: str
    label: Phrase
    kind: Literal["figure", "struck", "note"] = "figure"
    required: bool = True


@dataclass(frozen=True, slots=True)
class CountGroup:
    """The rows under one heading of a count sheet. The `key` is `attendance`, `q0`, `q1` and so on, or `remarks`."""

    key: str
    title: Phrase
    rows: tuple[CountRow, ...]


def count_sheet(election: Election, contest_id: str) -> tuple[CountGroup, ...]:
    """Return the rows of a contest's paper count, without those for figures that can only be 0."""
    questions = (
        CountGroup(
            f"q{index}", Phrase("{text}", text=question.title), tuple(_question_rows(f"q{index}", question))
        )
        for index, question in enumerate(election.contest(contest_id).questions)
    )
    label = Phrase("Note on any difference (it is published: name no elector)")
    return (
        CountGroup("attendance", Phrase("Attendance and envelopes"), tuple(_attendance_rows(election))),
        *questions,
        CountGroup("remarks", Phrase("Remarks"), (CountRow("note", label, "note", required=False),)),
    )


def _attendance_rows(election: Election) -> Iterator[CountRow]:
    channels = election.paper.channels if election.paper else ()
    if "station" in channels:
        yield CountRow("station", Phrase("Signatures at the polling station"))
    if "post" in channels:
        yield CountRow("post", Phrase("Postal votes marked on the attendance list"))
    if election.proxy_limit:
        yield CountRow("represented", Phrase("Of all these, votes by proxy"), required=False)
    if "post" in channels:
        yield CountRow("set_aside", Phrase("Postal envelopes set aside unopened"), required=False)
    yield CountRow("envelopes", Phrase("Envelopes and loose ballots in the ballot box"))


def _question_rows(key: str, question: Question) -> Iterator[CountRow]:
    if question.least:
        yield CountRow(f"{key}.blank", Phrase("Blank ballots"))
    yield CountRow(f"{key}.void", Phrase("Void ballots"))
    for index, option in enumerate(question.options):
        yield CountRow(f"{key}.votes.{index}", Phrase("{text}", text=option.name))
        if question.strike and len(option.candidates) > 1:  # with its only name struck out, a ballot is blank
            for place, person in enumerate(option.candidates):
                label = Phrase("Struck out: {name}", name=person.name)
                yield CountRow(f"{key}.struck.{index}.{place}", label, "struck", required=False)


def read_count(
    manifest: Manifest, closing: Closing, contest_id: str, typed: Mapping[str, str]
) -> tuple[PaperContest | None, list[PaperProblem]]:
    """Turn untrusted text, by `CountRow.key`, into a contest's paper count; or return None and the problems.

    The figures are compared with each other only once all can be read. Without envelopes, empty figures are 0.
    """
    rows = [row for group in count_sheet(manifest, contest_id) for row in group.rows]
    texts = {row.key: " ".join(strip_invisible_marks(typed.get(row.key, "")).split()) for row in rows}
    is_empty = whole_number(texts["envelopes"]) == 0
    problems = [
        PaperProblem(row.key, sentence)
        for row in rows
        if (texts[row.key] or (row.required and not is_empty))
        and (sentence := _unreadable(row, texts[row.key]))
    ]
    if problems:
        return None, problems
    count = _count(manifest, contest_id, texts)
    problems = paper_problems(manifest, closing, count)
    return None if problems else count, problems


def _unreadable(row: CountRow, text: str) -> Phrase | None:
    if row.kind == "note":
        if len(text) > _MAX_NOTE:
            return Phrase(
                "Shorten this to {most} characters; it has {length}.", most=_MAX_NOTE, length=len(text)
            )
        return None if is_visible(text) else Phrase("This text holds an invisible character. Type it again.")
    if not text:
        return Phrase("Enter a number, or 0 if there are none.")
    if (number := whole_number(text)) is None:
        return Phrase("Enter a whole number in digits, without a sign or punctuation.")
    return Phrase("This number is too large.") if number > _MAX_FIGURE else None


def _count(election: Election, contest_id: str, texts: Mapping[str, str]) -> PaperContest:
    def figure(key: str) -> int:
        return whole_number(texts.get(key, "")) or 0

    def counted(key: str, question: Question) -> PaperQuestion:
        return PaperQuestion.make(
            blank=figure(f"{key}.blank"),
            void=figure(f"{key}.void"),
            votes=[figure(f"{key}.votes.{index}") for index in range(len(question.options))],
            struck=[
                [figure(f"{key}.struck.{index}.{place}") for place in range(len(option.candidates))]
                for index, option in enumerate(question.options if question.strike else ())
            ],
        )

    questions = election.contest(contest_id).questions
    return PaperContest.make(
        contest=contest_id,
        station=figure("station"),
        post=figure("post"),
        represented=figure("represented") if election.proxy_limit else None,
        set_aside=figure("set_aside"),
        envelopes=figure("envelopes"),
        note=texts["note"],
        questions=[counted(f"q{index}", question) for index, question in enumerate(questions)],
    )


def count_as_text(election: Election, count: PaperContest) -> dict[str, str]:
    """Return a contest's paper count as `read_count` takes it, to fill in a form."""
    values: dict[str, object] = dict(count)
    for number, question in enumerate(count.questions):
        values |= {f"q{number}.blank": question.blank, f"q{number}.void": question.void}
        values |= {f"q{number}.votes.{index}": votes for index, votes in enumerate(question.votes)}
        for index, names in enumerate(question.struck):
            values |= {f"q{number}.struck.{index}.{place}": times for place, times in enumerate(names)}
    return {
        row.key: str(values[row.key]) for group in count_sheet(election, count.contest) for row in group.rows
    }
