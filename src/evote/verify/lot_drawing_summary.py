# SPDX-License-Identifier: GPL-3.0-or-later
"""Plain-language descriptions of recorded drawings of lots, for signers and verifiers.

Spec: LOT-8
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject, announcements_digest
from evote._core.manifest.model import Election
from evote.phrases import Phrase

SAME_ORDER: Final = "Même ordre que / same order as: "
"""Begins the remark of a drawing whose order is copied from another contest's, whose name follows (LOT-9)."""


def is_copied_drawing(drawing: Drawing) -> bool:
    """Tell whether a drawing of lots claims to reuse the order of candidate lists drawn for another contest."""
    by_hand = (drawing.method, drawing.subject.purpose) == ("by-hand", "lists")
    return by_hand and drawing.remark.startswith(SAME_ORDER)


def drawing_title(election: Election, subject: DrawingSubject) -> str:
    """Return the title of the question that lots are drawn for, with its college if the title is ambiguous."""
    name, question = election.question(subject.contest)
    contest = election.contest(name.partition(".")[0])
    title = contest.title if len(contest.questions) == 1 else question.title
    is_shared = any(other.title == title and other.id != contest.id for other in election.contests)
    return f"{title} ({contest.college})" if is_shared else title


def list_names(election: Election, subject: DrawingSubject) -> dict[str, str]:
    """Map the id of each candidate list or option that a drawing of lots concerns to its name."""
    return {option.id: option.name for option in election.question(subject.contest)[1].options}


def describe_drawings(drawings: Sequence[Drawing], election: Election | None = None) -> Iterator[Phrase]:
    """Yield sentences on each drawing of lots, with the digests that were read aloud, to compare with written notes.

    The drawings must share one purpose and be in contest order. With `election`, names replace ids.

    Spec: LOT-8, LOT-9
    """
    for drawing in drawings:
        yield from _describe_drawing(drawing, drawings, election)
    digests = [drawn.announced_digests()[-1] for drawn in drawings if drawn.method == "commit-reveal"]
    if len(digests) > 1:
        yield Phrase(
            "If these lots were announced all at once, this was read aloud: {digest}",
            digest=_grouped_hex(announcements_digest(digests)),
        )


def _describe_announcement(digest: bytes, drawings: Sequence[Drawing]) -> Phrase:
    """Give what was read aloud for one drawing. A record does not say whether several were announced together."""
    if sum(drawing.method == "commit-reveal" for drawing in drawings) > 1:
        return Phrase("If it was announced alone, this was read aloud: {digest}", digest=_grouped_hex(digest))
    return Phrase("Read aloud earlier: {digest}", digest=_grouped_hex(digest))


def _title(drawing: Drawing, election: Election | None) -> str:
    return drawing_title(election, drawing.subject) if election else drawing.subject.contest


def _source_of(copy: Drawing, drawings: Sequence[Drawing]) -> Drawing | None:
    """Return the commit-reveal drawing of lots whose order `copy` claims to reuse; None if absent or orders differ."""
    for drawing in drawings:
        named = drawing.method == "commit-reveal" and copy.remark == SAME_ORDER + drawing.subject.contest
        if named and tuple(item for item in drawing.order if item in copy.order) == copy.order:
            return drawing
    return None


def _describe_drawing(
    drawing: Drawing, drawings: Sequence[Drawing], election: Election | None
) -> Iterator[Phrase]:
    names_by_id = list_names(election, drawing.subject) if election else {}
    contest = _title(drawing, election)
    order = ", ".join(names_by_id.get(option, option) for option in drawing.order)
    what = (
        Phrase("the order of the lists of {contest}", contest=contest)
        if drawing.subject.purpose == "lists"
        else Phrase("the tie in {contest}", contest=contest)
    )
    for attempt, digest in zip(drawing.attempts, drawing.announced_digests(), strict=True):
        names = ", ".join(person.name for person in attempt.participants)
        if unrevealed := ", ".join(person.name for person in attempt.participants if not person.revealed):
            yield Phrase(
                "A drawing for {what} from the secrets of {names} is void, as {silent} did not reveal. {heard}",
                what=what,
                names=names,
                silent=unrevealed,
                heard=_describe_announcement(digest, drawings),
            )
        else:
            yield Phrase(
                "Lots for {what} were drawn from the secrets of {names}: {order}. {heard}",
                what=what,
                names=names,
                order=order,
                heard=_describe_announcement(digest, drawings),
            )
    if is_copied_drawing(drawing) and (source := _source_of(drawing, drawings)):
        yield Phrase(
            "The lists of {contest} are in the order drawn for {source}: {order}.",
            contest=contest,
            source=_title(source, election),
            order=order,
        )
    elif is_copied_drawing(drawing):
        yield Phrase(
            "The lists of {contest} are said to be in the order drawn for another contest, but no drawing here gives "
            "that order: {order}. Named as witnesses: {names}.",
            contest=contest,
            order=order,
            names=", ".join(drawing.witnesses),
        )
    elif drawing.method == "by-hand":
        yield Phrase(
            "Lots for {what} were drawn by hand: {order}. Drawn and witnessed by: {names}.",
            what=what,
            order=order,
            names=", ".join(drawing.witnesses),
        )
        if drawing.remark:
            yield Phrase("The committee adds: {remark}", remark=drawing.remark)


def _grouped_hex(digest: bytes) -> str:
    """Format a digest in groups of four hexadecimal digits, for reading aloud."""
    return digest.hex(" ", 2)
