# SPDX-License-Identifier: GPL-3.0-or-later
"""Plain-language descriptions of recorded drawings of lots, for signers and verifiers.

Spec: LOT-8
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

from evote.manifest import Drawing
from evote.manifest.drawing import announcements_digest
from evote.phrases import Phrase


def tell_drawings(drawings: Sequence[Drawing]) -> Iterator[Phrase]:
    """Describe each drawing, with the digests that were read aloud, for comparison with paper notes.

    The drawings must share one purpose and be in contest order.

    Spec: LOT-8
    """
    for drawing in drawings:
        yield from _tell(drawing)
    digests = [one.announced_digests()[-1] for one in drawings if one.method == "commit-reveal"]
    if len(digests) > 1:
        yield Phrase(
            "If these lots were announced all at once, this was read aloud: {digest}",
            digest=_spoken(announcements_digest(digests)),
        )


def _tell(drawing: Drawing) -> Iterator[Phrase]:
    contest, order = drawing.subject.contest, ", ".join(drawing.order)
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
    if drawing.method == "by-hand":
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
