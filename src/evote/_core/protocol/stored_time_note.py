# SPDX-License-Identifier: GPL-3.0-or-later
"""The time note that release 0.7.0 stored, in a folder or on a board, and the gaps that it stands for."""

from __future__ import annotations

from typing import Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Text, Time
from evote._core.protocol.gap_answers import Gap, Gaps


class _Answer(Part):
    since: Time
    until: Time
    reason: Text
    restored: bool


class StoredTimeNote(Document):
    """`time` stood still during a gap, which was `noticed` at another. `lost` is the start of a loss."""

    type: Literal["evote/time-note"] = "evote/time-note"
    version: Literal[1] = 1
    time: Time
    noticed: Time | None = None
    lost: Time | None = None
    answers: tuple[_Answer, ...] = ()

    @property
    def last_look(self) -> int:
        """The latest time that the note accounts for."""
        return self.noticed or self.time

    def gaps(self) -> Gaps:
        """Return its gaps. Their ids are the names under which they were told, so that nobody is told again."""
        gaps = []
        losses = 0
        for answer in self.answers:
            losses += answer.restored
            kind = "silence" if answer.since < answer.until else "spare"
            gaps.append(Gap.make(id=f"{losses}-{answer.since}", kind=kind, **dict(answer)))
        if self.lost is not None:
            until = max(self.last_look, self.lost + 1)
            gaps.append(Gap.make(id=f"{losses + 1}-{self.lost}", kind="loss", since=self.lost, until=until))
        elif self.noticed is not None:
            gaps.append(Gap.make(id=str(self.time), kind="silence", since=self.time, until=self.noticed))
        return tuple(gaps)
