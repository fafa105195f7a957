# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of a contest (procès-verbal) as data: every figure that the bureau signs.

Spec: MIN-1
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from evote._core.encoding.canonical_document_base import Document, Part
from evote._core.encoding.fields import Count, Digest, Field, Identifier, Remark, Text, Time, Title
from evote._core.manifest.contests import AnyContest, Contest
from evote._core.manifest.model import Mode
from evote._core.manifest.sealed_manifest import Software
from evote._core.manifest.trustee_threshold_policy import Role
from evote._core.params import MAX_AMENDMENTS
from evote._core.record.amendments import What
from evote._core.record.paper import PaperMinutes
from evote._core.record.signed_acts import MAX_CELLS, TurnoutCell
from evote._core.record.tally import Machine, QuestionsRecord, SeatsRecord


class Ratio(Part):
    """An exact, unreduced fraction; undefined if the denominator is 0."""

    numerator: Count
    denominator: Count


class ListShare(Part):
    """A candidate list's share of the valid votes, as the minutes report it."""

    list: Identifier
    name: Title
    share: Ratio


class KeyHolder(Part):
    """A trustee whose key share was used in the tally, and whether on their own machine or a shared one."""

    trustee: Identifier
    name: Text
    role: Role
    machine: Machine


class IncidentEntry(Part):
    """An amendment or re-sealing of the election before voting closed, as listed in the minutes.

    `number` and `time` are 0 for a re-sealing.

    The details are in `amendments/<number>.json` or the seal.
    """

    what: What | Literal["resealed"]
    number: Count
    time: Time
    reason: Remark


class _Minutes(Document):
    """The fields common to the official minutes (report of results) of list contests and question contests."""

    max_bytes: ClassVar[int] = 32 << 20
    optional: ClassVar[frozenset[str]] = frozenset({"paper"})

    type: Literal["evote/minutes"] = "evote/minutes"
    election: Digest
    mode: Mode
    event: Title
    body: Title
    college: Title
    contest: Identifier
    title: Title
    opened: Time
    closed: Time
    closing_size: Count
    closing_root: Digest
    manifest: Digest
    keys: Digest
    software: Software
    registered: Count
    voters: Count
    weight: Count
    participation: Ratio
    turnout: Annotated[tuple[TurnoutCell, ...], Field(min_length=1, max_length=MAX_CELLS)]
    incidents: Annotated[tuple[IncidentEntry, ...], Field(max_length=MAX_AMENDMENTS + 1)]
    key_holders: tuple[KeyHolder, ...]
    paper: PaperMinutes | None = None

    def fits_version(self) -> bool:
        """Tell whether the minutes have version 4 if, and only if, they include paper votes."""
        return (self.version == 4) == (self.paper is not None)


class Minutes(_Minutes):
    """`minutes/<contest>.json`: the official report of a list contest's results, derived from the public record.

    `outcome` is the whole of `seats/<contest>.json`.
    """

    version: Literal[1, 4] = 1
    quotient: Ratio
    shares: tuple[ListShare, ...]
    outcome: SeatsRecord


class QuestionMinutes(_Minutes):
    """`minutes/<contest>.json`: the official report of the results of a contest that asks questions."""

    version: Literal[2, 4] = 2
    outcome: QuestionsRecord


AnyMinutes = Minutes | QuestionMinutes
"""The minutes of a contest of lists, or of a contest of questions."""


def minutes_kind(contest: AnyContest) -> type[AnyMinutes]:
    """Return the document class of a contest's official minutes, `minutes/<contest>.json`."""
    return Minutes if isinstance(contest, Contest) else QuestionMinutes
