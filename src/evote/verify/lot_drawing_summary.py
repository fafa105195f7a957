# SPDX-License-Identifier: GPL-3.0-or-later
"""Plain-language descriptions of recorded drawings of lots, for signers and verifiers.

Spec: LOT-8
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from typing import Final

from evote.manifest import Drawing, DrawingSubject, Election
from evote.manifest.lots import announcements_digest
from evote.phrases import Phrase

SAME_ORDER: Final = "Même ordre que / same order as: "
"""Begins the remark of a drawing whose order is copied from another contest's, whose name follows (LOT-9)."""


def is_copied_drawing(drawing: Drawing) -> bool:
    """Tell whether a drawing says that its order is that of a commit-reveal drawing for another contest."""
    by_hand = (drawing.method, drawing.subject.purpose) == ("by-hand", "lists")
    return by_hand and drawing.remark.startswith(SAME_ORDER)


def drawing_title(election: Election, subject: DrawingSubject) -> str:
    """Return what people call the question of a drawing; with its college, if another has that title."""
    name, question = election.question(subject.contest)
    contest = election.contest(name.partition(".")[0])
    title = contest.title if len(contest.questions) == 1 else question.title
    is_shared = any(one.title == title and one.id != contest.id for one in election.contests)
    return f"{title} ({contest.college})" if is_shared else title


def list_names(election: Election, subject: DrawingSubject) -> dict[str, str]:
    """Return the names of the options in a drawing's question, by id."""
    return {one.id: one.name for one in election.question(subject.contest)[1].options}


def describe_drawings(drawings: Sequence[Drawing], election: Election | None = None) -> Iterator[Phrase]:
    """Describe each drawing, with the digests that were read aloud, for comparison with paper notes.

    The drawings must share one purpose and be in contest order. With `election`, names replace ids.

    Spec: LOT-8, LOT-9
    """
    for drawing in drawings:
        yield from _tell(drawing, drawings, election)
    digests = [one.announced_digests()[-1] for one in drawings if one.method == "commit-reveal"]
    if len(digests) > 1:
        yield Phrase(
            "If these lots were announced all at once, this was read aloud: {digest}",
            digest=_spoken(announcements_digest(digests)),
        )


def _title(drawing: Drawing, election: Election | None) -> str:
    return drawing_title(election, drawing.subject) if election else drawing.subject.contest


def _source_of(copy: Drawing, drawings: Sequence[Drawing]) -> Drawing | None:
    """Return the commit-reveal drawing that a copy names, if it has the copy's lists in the copy's order."""
    for one in drawings:
        named = one.method == "commit-reveal" and copy.remark == SAME_ORDER + one.subject.contest
        if named and tuple(item for item in one.order if item in copy.order) == copy.order:
            return one
    return None


def _tell(drawing: Drawing, drawings: Sequence[Drawing], election: Election | None) -> Iterator[Phrase]:
    names_by_id = list_names(election, drawing.subject) if election else {}
    contest, order = _title(drawing, election), ", ".join(names_by_id.get(one, one) for one in drawing.order)
    what = (
        Phrase("the order of the lists of {contest}", contest=contest)
        if drawing.subject.purpose == "lists"
        else Phrase("the tie in {contest}", contest=contest)
    )
    for attempt, digest in zip(drawing.attempts, drawing.announced_digests(), strict=True):
        names = ", ".join(one.name for one in attempt.participants)
        if silent := ", ".join(one.name for one in attempt.participants if not one.revealed):
            yield Phrase(
                "A drawing for {what} from the secrets of {names} is void, as {silent} did not reveal. Read "
                "aloud earlier: {digest}",
                what=what,
                names=names,
                silent=silent,
                digest=_spoken(digest),
            )
        else:
            yield Phrase(
                "Lots for {what} were drawn from the secrets of {names}: {order}. Read aloud earlier: {digest}",
                what=what,
                names=names,
                order=order,
                digest=_spoken(digest),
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
            yield Phrase("The bureau adds: {remark}", remark=drawing.remark)


def _spoken(digest: bytes) -> str:
    return digest.hex(" ", 2)
