# SPDX-License-Identifier: GPL-3.0-or-later
"""When an election is open, online and on paper, and when its ballots are published.

Spec: MAN-1
"""

from __future__ import annotations

from collections.abc import Mapping
from datetime import datetime
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal, Self, TypedDict, Unpack

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Field, Time

MAX_GRACE = 30 * 60
"""The longest grace period after the closing time, in seconds."""


class _TimetableFields(TypedDict, total=False):
    opens: int | datetime
    closes: int | datetime
    grace_ends: int | datetime


class Timetable(Part):
    """Voting times in POSIX seconds; voters who were connected at `closes` may finish until `grace_ends`."""

    _is_made_from_forms: ClassVar[bool] = True

    opens: Time
    closes: Time
    grace_ends: Time

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_TimetableFields]) -> Self: ...  # type: ignore[override]
        def replace(self, **changes: Unpack[_TimetableFields]) -> Self: ...  # type: ignore[override]

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the timetable's default: no grace period after voting closes."""
        return {"grace_ends": fields.get("closes")}


class PaperVoting(Part):
    """Voting on paper, after the electronic vote (PAP-1).

    Attributes:
        channels: `station`, `post`, or both in this order.
        opens: When the polling station opens, in POSIX seconds; without one, the same as `ends`.
        ends: The end of all paper voting.
    """

    channels: Annotated[tuple[Literal["station", "post"], ...], Field(min_length=1, max_length=2)]
    opens: Time
    ends: Time

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the default of `opens`, which only a station needs."""
        return {} if "station" in fields.get("channels", ()) else {"opens": fields.get("ends")}


class Publication(Part):
    """The rules for publishing ballots: when they enter the log, and who may read it before voting closes.

    The delay that is allowed is in seconds.
    """

    times: Annotated[tuple[Time, ...], Field(max_length=1000)]
    audience: Literal["bureau", "public"]
    delay: Annotated[Count, Field(le=86400)]
