# SPDX-License-Identifier: GPL-3.0-or-later
"""The minutes of a contest (procès-verbal) as data: every figure that the bureau signs.

Spec: MIN-1
"""

from __future__ import annotations

from typing import Annotated, ClassVar, Literal

from evote.encoding import Count, Digest, Document, Field, Identifier, Part, Remark, Text, Time
from evote.manifest import Contest, Mode, Software
from evote.manifest.contests import AnyContest
from evote.manifest.key_policy import Role
from evote.params import MAX_AMENDMENTS
from evote.record.amendments import What
from evote.record.signed_acts import MAX_CELLS, TurnoutCell
from evote.record.tally import Machine, QuestionsRecord, SeatsRecord


class Ratio(Part):
    """An exact, unreduced fraction; undefined if the denominator is 0."""

    numerator: Count
    denominator: Count


class ListShare(Part):
    """A list's share of the valid votes."""

    list: Identifier
    name: Text
    share: Ratio


class KeyHolder(Part):
    """A trustee whose key share was used in the tally, and whether on their own machine or a shared one."""

    trustee: Identifier
    name: Text
    role: Role
    machine: Machine


class IncidentEntry(Part):
    """An incident before the closing; `number` and `time` are 0 for a re-sealing.

    The details are in `amendments/<number>.json` or the seal.
    """

    what: What | Literal["resealed"]
    number: Count
    time: Time
    reason: Remark


class _Minutes(Document):
    """The fields that the minutes of all kinds of contest have in common."""

    max_bytes: ClassVar[int] = 32 << 20

    type: Literal["evote/minutes"] = "evote/minutes"
    election: Digest
    mode: Mode
    event: Text
    body: Text
    college: Text
    contest: Identifier
    title: Text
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


class Minutes(_Minutes):
    """`minutes/<contest>.json`: derived from the record, with the whole of `seats/<contest>.json` as `outcome`."""

    version: Literal[1] = 1
    quotient: Ratio
    shares: tuple[ListShare, ...]
    outcome: SeatsRecord


class QuestionMinutes(_Minutes):
    """`minutes/<contest>.json` for a contest of questions."""

    version: Literal[2] = 2
    outcome: QuestionsRecord


AnyMinutes = Minutes | QuestionMinutes
"""The minutes of a contest of lists, or of a contest of questions."""


def minutes_kind(contest: AnyContest) -> type[AnyMinutes]:
    """Return the type of a contest's `minutes/<contest>.json`."""
    return Minutes if isinstance(contest, Contest) else QuestionMinutes
