# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballot options: candidate lists, candidates, and the other answers that a question offers.

Spec: MAN-1, QST
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Final

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Digest, Field, Identifier, Text, Title

PLACEHOLDER_OPTION_ID: Final = "to-be-filled-in"
"""The id of the option that stands in for candidates who are not known yet."""
Positive = Annotated[Count, Field(ge=1)]
MAX_UNION_PARTS = 1_000_000
"""The largest number of parts that one union can have in a joint list."""
FileName = Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9._-]{0,99}$")]


class Candidate(Part):
    """A candidate in an election; `age_rank`, which breaks ties, is 1 for the contest's oldest candidate.

    In a draft it is None unless an age was given, and a tie rule by age cannot then be sealed (MAN-30).
    `category` is their category of staff, if seats are reserved for it.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"age_rank", "category"})

    name: Title
    age_rank: Positive | None = None
    category: Text | None = None

    @property
    def age_order(self) -> int:
        """`age_rank` as a key to sort by: 0 if there is none, which cannot be so in a manifest."""
        return self.age_rank or 0


class Profession(Part):
    """A campaign statement (profession de foi) or other attachment: its file under `professions/` and its SHA-256."""

    file: FileName
    digest: Digest


class Partner(Part):
    """A trade union on a joint candidate list, credited with a share of the list's votes in proportion to `parts`."""

    name: Text
    parts: Annotated[Count, Field(ge=1, le=MAX_UNION_PARTS)]


class Option(Part):
    """An option on a ballot: a candidate list, a person, a pair of people, an answer or a grade."""

    id: Identifier
    name: Title
    affiliation: Title
    unions: Annotated[tuple[Partner, ...], Field(max_length=20)]
    candidates: Annotated[tuple[Candidate, ...], Field(max_length=1000)]
    professions: Annotated[tuple[Profession, ...], Field(max_length=1)]

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults for a ballot option's omitted fields: it stands for one trade union, named like it."""
        return {"affiliation": fields.get("name"), "unions": (), "candidates": (), "professions": ()}


class CandidateList(Option):
    """A candidate list, with its candidates in order.

    `unions` is the published split of a joint list, and otherwise empty.
    """

    candidates: Annotated[tuple[Candidate, ...], Field(min_length=1, max_length=1000)]
