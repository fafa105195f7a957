# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau's count of paper ballots: the signed act, and what the minutes repeat of it.

Spec: PAP
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Final, Literal

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Digest, Field, Identifier, Remark, Time
from evote._core.params import MAX_OPTIONS
from evote._core.record.paths import MAX_PAPER_ACTS
from evote._core.record.signatures import SignedAct

MAX_FIGURE: Final = 10**9
_Figure = Annotated[Count, Field(le=MAX_FIGURE)]
_StrikeOuts = Annotated[tuple[_Figure, ...], Field(max_length=1000)]
_Number = Annotated[Count, Field(ge=1, le=MAX_PAPER_ACTS)]


class PaperQuestion(Part):
    """One question's figures: `votes` for each option, in the ballot's order.

    If names can be struck out, `struck` has a row for each list, with a figure for each name.
    """

    blank: _Figure
    void: _Figure
    votes: Annotated[tuple[_Figure, ...], Field(max_length=MAX_OPTIONS - 1)]
    struck: Annotated[tuple[_StrikeOuts, ...], Field(max_length=MAX_OPTIONS - 1)]

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults: no blank or void ballot, and no strike-outs."""
        return {"blank": 0, "void": 0, "struck": ()}


_Questions = Annotated[tuple[PaperQuestion, ...], Field(min_length=1, max_length=50)]


class PaperContest(Part):
    """One contest's count sheet.

    Attributes:
        station: The electors who signed at a polling station.
        post: Those whose postal envelope was accepted.
        represented: Only where proxies are allowed: how many of all these voted by proxy.
        set_aside: The postal envelopes that were left unopened.
        envelopes: What the ballot box held, loose ballots included.
        note: Explains a difference (PAP-4). It is published, so it must name no elector.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"represented"})

    contest: Identifier
    station: _Figure
    post: _Figure
    set_aside: _Figure
    envelopes: _Figure
    note: Remark
    questions: _Questions
    represented: _Figure | None = None

    @classmethod
    def usual(cls, _fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults: 0 for each figure, and no note."""
        return {"station": 0, "post": 0, "set_aside": 0, "envelopes": 0, "note": ""}


class PaperAct(SignedAct):
    """`paper/<n>.json`: the paper count that the committee signs. Each act corrects the one before, for a `reason`.

    `closing` is the digest that trustees sign for the closing; `opened` and `closed` are the paper vote's actual hours.
    """

    max_bytes: ClassVar[int] = 16 << 20

    type: Literal["evote/paper"] = "evote/paper"
    version: Literal[4] = 4
    election: Digest
    number: _Number
    time: Time
    reason: Remark
    closing: Digest
    opened: Time
    closed: Time
    contests: Annotated[tuple[PaperContest, ...], Field(max_length=1000)]


class PaperEntry(Part):
    """What one paper act says of one contest."""

    number: _Number
    time: Time
    reason: Remark
    opened: Time
    closed: Time
    count: PaperContest


class PaperMinutes(Part):
    """The channels in a contest's minutes: the number of electronic `ballots`, their figures, and every paper act."""

    ballots: Count
    electronic: _Questions
    acts: Annotated[tuple[PaperEntry, ...], Field(min_length=1, max_length=MAX_PAPER_ACTS)]

    @property
    def last(self) -> PaperEntry:
        """The act that counts."""
        return self.acts[-1]
