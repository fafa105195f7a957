# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest's data model. `Draft` is the editable form, `Manifest` the sealed one.

Only the structure is defined here; consistency is checked in `rules`.

Spec: MAN-1
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from itertools import count
from typing import Annotated, Any, ClassVar, Literal, Self

from evote.crypto.cosignatures import WitnessKey
from evote.encoding import Count, Digest, Document, Field, Identifier, Part, Remark, Text, Time
from evote.encoding.text import plain_words
from evote.errors import ParameterError
from evote.manifest.commitment import RollCommitment
from evote.manifest.drawing import Drawing, DrawingSubject, Origin
from evote.manifest.policy import KeyPolicy
from evote.params import MAX_OPTIONS, ParameterSet, parameter_set

Method = Literal["highest-average", "largest-remainder"]
TieRule = Literal["most-votes", "most-candidates", "oldest-candidate", "lot"]
Positive = Annotated[Count, Field(ge=1)]
MAX_WITNESSES = 50
MAX_PARTS = 1_000_000
FileName = Annotated[str, Field(pattern=r"^[a-z0-9][a-z0-9._-]{0,99}$")]

Mode = Literal["REAL", "TEST"]
"""Whether an election counts, or is a test or a rehearsal."""


class Candidate(Part):
    """One candidate; `age_rank` 1 is the oldest of the contest (for ties)."""

    name: Text
    age_rank: Positive


class Profession(Part):
    """A profession de foi: file under `professions/` and its SHA-256."""

    file: FileName
    digest: Digest


class Partner(Part):
    """A union on a joint list, credited with a share of the list's votes in proportion to `parts`."""

    name: Text
    parts: Annotated[Count, Field(ge=1, le=MAX_PARTS)]


class CandidateList(Part):
    """A list and its candidates in order. `unions` is the published split of a joint list, and otherwise empty."""

    id: Identifier
    name: Text
    affiliation: Text
    unions: Annotated[tuple[Partner, ...], Field(max_length=20)]
    candidates: Annotated[tuple[Candidate, ...], Field(min_length=1, max_length=1000)]
    professions: Annotated[tuple[Profession, ...], Field(max_length=1)]

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to a single union named after the list."""
        return {"affiliation": fields.get("name"), "unions": (), "professions": ()}


class Section(Part):
    """A part of a contest's electorate."""

    id: Identifier
    name: Text


def _id_from(name: str) -> str:
    return "-".join(filter(str.isascii, plain_words(name)))[:64].rstrip("-")


class Contest(Part):
    """A contest, in which each voter chooses a list or blank (option 0). Lists are in the order of `drawing`."""

    id: Identifier
    title: Text
    body: Text
    college: Text
    ballot: Literal["list"]
    lists: Annotated[tuple[CandidateList, ...], Field(min_length=1, max_length=MAX_OPTIONS - 1)]
    drawing: Annotated[tuple[Drawing, ...], Field(max_length=1)]
    seats: Annotated[Count, Field(ge=1, le=1000)]
    method: Method
    tie_rule: Annotated[tuple[TieRule, ...], Field(min_length=1, max_length=4)]
    incomplete: Literal["vacant", "second"]
    sections: Annotated[tuple[Section, ...], Field(min_length=1, max_length=1000)]
    accept_small: bool

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to a single section. The rules for allocating seats have no defaults."""
        named = dict.fromkeys(("body", "college"), fields.get("title"))
        sections = [{"id": "all", "name": fields.get("title")}]
        return named | {"ballot": "list", "drawing": (), "sections": sections, "accept_small": False}

    @classmethod
    def of_lists(cls, title: str, lists: Mapping[str, Sequence[str]], *, seats: int) -> Self:
        """Make a contest from the names of lists and candidates; «List A» gets the id `list-a`.

        Seats go by the highest average, ties by votes and then by lot; seats that a list cannot fill stay vacant.
        No ages are known, so the age ranks only number the candidates.
        """
        if any(isinstance(people, str) for people in lists.values()):
            raise ParameterError("Give the candidates of each list as a list of names.")
        ranks = count(1)
        made = [
            CandidateList.make(
                id=_id_from(name) or f"list-{number}",
                name=name,
                candidates=[{"name": one, "age_rank": next(ranks)} for one in people],
            )
            for number, (name, people) in enumerate(lists.items(), 1)
        ]
        rules = {"method": "highest-average", "tie_rule": ("most-votes", "lot"), "incomplete": "vacant"}
        return cls.make(id=_id_from(title) or "contest", title=title, lists=made, seats=seats, **rules)

    @property
    def options(self) -> int:
        """Number of options: blank and the lists."""
        return len(self.lists) + 1

    def list_drawing(self, origin: str) -> DrawingSubject:
        """Return the subject of the drawing that orders the lists; the contest must have at least two.

        Args:
            origin: The election's origin.

        Spec: MAN-14
        """
        items = tuple(sorted(one.id for one in self.lists))
        return DrawingSubject.make(purpose="lists", origin=origin, election=b"", contest=self.id, items=items)

    def option(self, choice: str) -> int:
        """Return the number of a choice: 0 for "blank", else the list's place from 1.

        Raises:
            ParameterError: No list has this id (MAN-1).
        """
        ids = ["blank", *(one.id for one in self.lists)]
        if choice not in ids:
            raise ParameterError(
                "{choice!r} is not a choice in {contest}; choose one of {ids}.",
                choice=choice,
                contest=self.id,
                ids=", ".join(ids),
                check="MAN-1",
            )
        return ids.index(choice)


class Unit(Part):
    """A counting unit: sections of one contest whose ballots are summed; merged below the minimum."""

    id: Identifier
    contest: Identifier
    sections: Annotated[tuple[Identifier, ...], Field(min_length=1)]
    merge_into: Annotated[str, Field(max_length=64)]


class CountingPlan(Part):
    """The units whose sums are opened, and the `minimum` number of ballots in an opened sum."""

    minimum: Positive
    units: Annotated[tuple[Unit, ...], Field(min_length=1, max_length=1000)]


class Timetable(Part):
    """Voting times in POSIX seconds; voters who were connected at `closes` may finish until `grace_ends`."""

    opens: Time
    closes: Time
    grace_ends: Time

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to no grace period."""
        return {"grace_ends": fields.get("closes")}


class Publication(Part):
    """When ballots enter the log, who may read it before closing, and the delay allowed, in seconds."""

    times: Annotated[tuple[Time, ...], Field(max_length=1000)]
    audience: Literal["bureau", "public"]
    delay: Annotated[Count, Field(le=86400)]


class Witness(Part):
    """A witness that cosigns the log: its key as text, and its URL, or "" if it cosigns by file."""

    key: Text
    url: Remark

    @property
    def witness_key(self) -> WitnessKey:
        """The parsed key.

        Raises:
            EncodingError: The key is malformed (BRD-5).
        """
        return WitnessKey.from_text(self.key)


class Software(Part):
    """The software that was sealed: digest over the sorted paths and SHA-256 of its sources."""

    name: Text
    release: Text
    digest: Digest


class Election(Document):
    """The fields shared by `Draft` and `Manifest`."""

    max_bytes: ClassVar[int] = 16 << 20

    mode: Mode
    parameters: str
    origin: Origin
    event: Text
    title: Text
    languages: Annotated[tuple[Literal["fr", "en"], ...], Field(min_length=1, max_length=2)]
    timetable: Timetable
    publication: Publication
    eligibility: Literal["register"]
    contests: Annotated[tuple[Contest, ...], Field(min_length=1, max_length=1000)]
    policy: KeyPolicy
    counting: CountingPlan
    witnesses: Annotated[tuple[Witness, ...], Field(max_length=MAX_WITNESSES)]
    witness_quorum: Annotated[Count, Field(le=MAX_WITNESSES)]

    @property
    def seals_weights(self) -> bool:
        """Whether the seal fixes the number of voters of each weight, as every new seal does.

        Spec: WGT
        """
        return True

    @property
    def sizes(self) -> ParameterSet:
        """The parameter set."""
        return parameter_set(self.parameters)

    @property
    def drawings(self) -> tuple[Drawing, ...]:
        """The drawings of lots that ordered the lists, for the contests that had one."""
        return tuple(drawing for contest in self.contests for drawing in contest.drawing)

    @property
    def witness_keys(self) -> tuple[WitnessKey, ...]:
        """The witnesses' keys, in order."""
        return tuple(witness.witness_key for witness in self.witnesses)

    def contest(self, contest_id: str) -> Contest:
        """Return a contest by id.

        Raises:
            ParameterError: Unknown contest (MAN-1).
        """
        for contest in self.contests:
            if contest.id == contest_id:
                return contest
        raise ParameterError(
            "There is no contest {contest!r} in this election.", contest=contest_id, check="MAN-1"
        )

    def unit(self, unit_id: str) -> Unit:
        """Return a counting unit by id.

        Raises:
            ParameterError: Unknown unit (MAN-1).
        """
        for unit in self.counting.units:
            if unit.id == unit_id:
                return unit
        raise ParameterError(
            "There is no counting unit {unit!r} in this election.", unit=unit_id, check="MAN-1"
        )

    def units_of(self, contest_id: str) -> tuple[Unit, ...]:
        """Return a contest's units in the plan's order."""
        return tuple(unit for unit in self.counting.units if unit.contest == contest_id)

    def unit_of(self, contest_id: str, section: str) -> Unit:
        """Return the unit that counts a section.

        Raises:
            ParameterError: Unknown section (MAN-4).
        """
        for unit in self.units_of(contest_id):
            if section in unit.sections:
                return unit
        raise ParameterError(
            "{contest} has no section {section!r}.", contest=contest_id, section=section, check="MAN-4"
        )


class Draft(Election):
    """The editable manifest, before sealing."""

    type: Literal["evote/draft"] = "evote/draft"
    version: Literal[1] = 1

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to a test election without witnesses, with one unit per contest and a minimum of ten ballots."""
        given = fields.get("contests")
        contests = [one for one in given if isinstance(one, Contest)] if isinstance(given, Sequence) else []
        units = [
            {
                "id": one.id,
                "contest": one.id,
                "sections": [part.id for part in one.sections],
                "merge_into": "",
            }
            for one in contests
        ]
        return {
            "mode": "TEST",
            "parameters": "evote-3072",
            "event": fields.get("title"),
            "languages": ("fr", "en"),
            "eligibility": "register",
            "publication": {"times": (), "audience": "bureau", "delay": 600},
            "counting": {"minimum": 10, "units": units},
            "witnesses": (),
            "witness_quorum": 0,
        }


class Manifest(Election):
    """The sealed manifest: the draft with the roll's commitments and the software's digest."""

    max_bytes: ClassVar[int] = 4 << 20
    later: ClassVar[bool] = True

    type: Literal["evote/manifest"] = "evote/manifest"
    version: Literal[1, 2] = 1
    roll: Annotated[tuple[RollCommitment, ...], Field(max_length=1000)]
    software: Software

    @property
    def seals_weights(self) -> bool:
        """Whether the manifest fixes the number of voters of each weight; version 1 does not."""
        return self.version > 1

    def weight_of(self, contest_id: str) -> int:
        """Return the total weight of a contest's roll."""
        units = {unit.id for unit in self.units_of(contest_id)}
        return sum(entry.weight for entry in self.roll if entry.unit in units)

    def voters_of(self, contest_id: str) -> int:
        """Return the number of voters on a contest's roll."""
        units = {unit.id for unit in self.units_of(contest_id)}
        return sum(entry.voters for entry in self.roll if entry.unit in units)

    def digit_bits(self, contest_id: str) -> int:
        """Return b, the length of one counter of a contest: it holds the total weight of the roll."""
        return max(1, self.weight_of(contest_id).bit_length())
