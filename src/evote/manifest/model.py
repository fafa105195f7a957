# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest's data model. `Draft` is the editable form, `Manifest` the sealed one.

Only the structure is defined here; consistency is checked in `validation`.

Spec: MAN-1
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Annotated, Any, ClassVar, Literal, Self

from evote.crypto.cosignatures import WitnessKey
from evote.encoding import Count, Digest, Document, Field, Identifier, Part, Remark, Text, Time
from evote.encoding.document import discriminated_by, tagged
from evote.errors import ParameterError
from evote.manifest.ballot_encoding_plan import BallotPlan, plan_ballot
from evote.manifest.candidate_lists import Option, Positive, Profession
from evote.manifest.contests import AnyContest, Contest, QuestionContest
from evote.manifest.key_policy import KeyPolicy
from evote.manifest.lots import Drawing, Origin
from evote.manifest.questions import Question
from evote.manifest.roll_commitment import RollCommitment
from evote.manifest.substitute_pairs import find_pairs
from evote.params import ParameterSet, parameter_set

MAX_GRACE = 30 * 60
"""The longest grace period after the closing time, in seconds."""
MAX_WITNESSES = 50
_Contest = Annotated[
    Annotated[Contest, tagged("list")] | Annotated[QuestionContest, tagged("questions")],
    discriminated_by("ballot", "list", "questions"),
]

Mode = Literal["REAL", "TEST"]
"""Whether an election counts, or is a test or a rehearsal."""


class Unit(Part):
    """A counting unit: sections of one contest whose ballots are summed, and where to merge it if it has too few."""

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

    version: Literal[1, 2, 3] = 1
    mode: Mode
    parameters: str
    origin: Origin
    event: Text
    title: Text
    languages: Annotated[tuple[Literal["fr", "en"], ...], Field(min_length=1, max_length=2)]
    timetable: Timetable
    publication: Publication
    eligibility: Literal["register"]
    contests: Annotated[tuple[_Contest, ...], Field(min_length=1, max_length=1000)]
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
        """The cryptographic parameter set that `parameters` names."""
        return parameter_set(self.parameters)

    @property
    def drawings(self) -> tuple[Drawing, ...]:
        """The drawings of lots that ordered the lists, for the contests that had one."""
        return tuple(drawing for question in self.questions.values() for drawing in question.drawing)

    @property
    def questions(self) -> dict[str, Question]:
        """All questions by their full names; a contest of lists is one, under its id."""
        return {name: question for contest in self.contests for name, question in contest.by_name.items()}

    @property
    def options(self) -> tuple[Option, ...]:
        """The lists and other options of all contests."""
        return tuple(option for question in self.questions.values() for option in question.options)

    @property
    def attachments(self) -> tuple[Profession, ...]:
        """The files that are sealed by their digests: professions de foi, and the texts of questions."""
        texts = (question.attachment for question in self.questions.values() if question.attachment)
        return (*(file for option in self.options for file in option.professions), *texts)

    @property
    def pairs(self) -> dict[str, str]:
        """Map the id of each contest of substitutes to that of its full members, as declared or inferred from titles.

        Only a declared pair changes the count (SEA-19).
        """
        return find_pairs(self.contests)

    @property
    def needs_version_3(self) -> bool:
        """Whether the election uses a field or value that was introduced in format version 3."""
        paired = any(contest.substitutes_of for contest in self.contests)
        return paired or any(question.needs_version_3 for question in self.questions.values())

    @property
    def witness_keys(self) -> tuple[WitnessKey, ...]:
        """The witnesses' keys, in order."""
        return tuple(witness.witness_key for witness in self.witnesses)

    def contest(self, contest_id: str) -> AnyContest:
        """Return a contest by id.

        Raises:
            ParameterError: Unknown contest (MAN-1).
        """
        for contest in self.contests:
            if contest.id == contest_id:
                return contest
        raise ParameterError(
            "There is no contest {contest!r} in this election; it has {ids}.",
            contest=contest_id,
            ids=contest_ids(self),
            check="MAN-1",
        )

    def question(self, name: str) -> tuple[str, Question]:
        """Return a question and its full name, given that name or the id of a contest that has no other question.

        Raises:
            ParameterError: Unknown or ambiguous name (MAN-1).
        """
        found = self.contest(name.partition(".")[0]).by_name
        if name in found:
            return name, found[name]
        if len(found) == 1 and "." not in name:
            return found.popitem()
        raise ParameterError(
            "{name!r} names no single question; write one of {names}.",
            name=name,
            names=", ".join(found),
            check="MAN-1",
        )

    def with_question(self, name: str, question: Question) -> Self:
        """Return a copy in which a question has other options or another drawing."""
        changed = self.contest(name.partition(".")[0]).with_question(question)
        return self.replace(contests=[changed if old.id == changed.id else old for old in self.contests])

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


def _section_ids(contest: AnyContest) -> list[str]:
    """Return the ids of a contest's sections."""
    return [section.id for section in contest.sections]


class Draft(Election):
    """The editable manifest, before sealing."""

    type: Literal["evote/draft"] = "evote/draft"
    version: Literal[1] = 1

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Default to a test election without witnesses, with one unit per contest and a minimum of ten ballots."""
        given = fields.get("contests")
        units = [
            {"id": contest.id, "contest": contest.id, "sections": _section_ids(contest), "merge_into": ""}
            for contest in (given if isinstance(given, Sequence) else ())
            if isinstance(contest, AnyContest)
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
    version: Literal[1, 2, 3] = 1
    roll: Annotated[tuple[RollCommitment, ...], Field(max_length=1000)]
    software: Software

    def fits_version(self) -> bool:
        """Tell whether the manifest's format version allows its contents; version 1 has no questions."""
        if self.version < 3 and self.needs_version_3:
            return False
        return self.version > 1 or all(isinstance(contest, Contest) for contest in self.contests)

    @property
    def seals_weights(self) -> bool:
        """Whether the manifest fixes the number of voters of each weight; version 1 does not."""
        return self.version > 1

    @property
    def closing_version(self) -> int:
        """The format version of the election's `close.json`, which version 3 did not change."""
        return min(self.version, 2)

    def weight_of(self, contest_id: str) -> int:
        """Return the total weight of a contest's roll."""
        units = {unit.id for unit in self.units_of(self.contest(contest_id).id)}
        return sum(entry.weight for entry in self.roll if entry.unit in units)

    def voters_of(self, contest_id: str) -> int:
        """Return the number of voters on a contest's roll."""
        units = {unit.id for unit in self.units_of(self.contest(contest_id).id)}
        return sum(entry.voters for entry in self.roll if entry.unit in units)

    def digit_bits(self, contest_id: str) -> int:
        """Return b, the length of one counter of a contest: it holds the total weight of the roll."""
        return max(1, self.weight_of(contest_id).bit_length())

    def ballot_plan(self, contest_id: str) -> BallotPlan:
        """Derive a contest's ballot layout: the clauses that a ballot proves, and the sums that are decrypted."""
        return plan_ballot(self.contest(contest_id), self.digit_bits(contest_id), self.sizes.capacity_bits)


def contest_ids(election: Election) -> str:
    """List the ids of the contests for a message, or the first thirty of them."""
    ids = [contest.id for contest in election.contests]
    return ", ".join(ids[:30] + ["…"] * bool(ids[30:]))
