# SPDX-License-Identifier: GPL-3.0-or-later
"""The manifest's data model. `Draft` is the editable form, `Manifest` the sealed one.

Only the structure is defined here; consistency is checked in `validation`.

Spec: MAN-1
"""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from datetime import datetime
from functools import cached_property
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Final, Literal, Self, TypedDict, Unpack, get_args

from evote.crypto.cosignatures import WitnessKey
from evote.encoding import Count, Digest, Document, Field, Identifier, Part, Remark, Text, Time
from evote.encoding.allowed_characters import is_visible
from evote.encoding.canonical_document_base import discriminated_by, tagged
from evote.encoding.fields import Title
from evote.errors import CouldNotCheck, EncodingError, ParameterError
from evote.manifest.ballot_encoding_plan import BallotPlan, plan_ballot
from evote.manifest.ballot_options import Option, Positive, Profession
from evote.manifest.contests import AnyContest, Contest, QuestionContest, titles_of
from evote.manifest.lot_drawing_model import Drawing, Origin
from evote.manifest.questions import Question, Threshold
from evote.manifest.regime import RegimeId, regime_of
from evote.manifest.roll_commitment import RollCommitment
from evote.manifest.substitute_contest_pairing import find_pairs
from evote.manifest.trustee_threshold_policy import KeyPolicy
from evote.params import ParameterSet, parameter_set

MAX_GRACE = 30 * 60
"""The longest grace period after the closing time, in seconds."""
MAX_WITNESSES = 50
_OPTIONS_OF_VERSION_4 = ("checking_minutes", "early_closing", "sign_in", "ballot_audit", "paper")
VOTING_OPTIONS = (*_OPTIONS_OF_VERSION_4, "shuffled_names")
_Contest = Annotated[
    Annotated[Contest, tagged("list")] | Annotated[QuestionContest, tagged("questions")],
    discriminated_by("ballot", "list", "questions"),
]

Mode = Literal["REAL", "TEST"]
"""Whether an election counts, or is a test or a rehearsal."""


class Unit(Part):
    """A counting unit: sections of a contest's voters whose ballots are added up and decrypted together.

    `merge_into` names the unit that it joins if it has too few ballots.
    """

    id: Identifier
    contest: Identifier
    sections: Annotated[tuple[Identifier, ...], Field(min_length=1)]
    merge_into: Annotated[str, Field(max_length=64)]


class CountingPlan(Part):
    """The counting units whose totals are decrypted, and the `minimum` number of ballots in a decrypted total."""

    minimum: Positive
    units: Annotated[tuple[Unit, ...], Field(min_length=1, max_length=1000)]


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
        def make(cls, **fields: Unpack[_TimetableFields]) -> Self: ...  # type: ignore[override]  # noqa: D102
        def replace(self, **changes: Unpack[_TimetableFields]) -> Self: ...  # type: ignore[override]  # noqa: D102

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


class Witness(Part):
    """An outside witness that cosigns the log's checkpoints: its public key as text, and its URL.

    The URL is "" if the witness cosigns by exchanging files.
    """

    key: Text
    url: Remark

    @property
    def witness_key(self) -> WitnessKey:
        """The public key of this log witness, parsed from its text form.

        Raises:
            EncodingError: The key is malformed (BRD-5).
        """
        return WitnessKey.from_text(self.key)


class Software(Part):
    """The software release that an election is sealed with, identified by a digest of its source files.

    The digest covers their sorted paths and SHA-256 hashes.
    """

    name: Text
    release: Text
    digest: Digest


class Election(Document):
    """An election's definition: the fields shared by the editable `Draft` and the sealed `Manifest`.

    `proxy_limit` is the most proxies that one elector may hold; without it, there are none (PRX-1).
    `issuer` is the key of whoever makes the voting codes, if `eligibility` is `letters` (ELG-4).
    The voting options (MAN-20) are None unless chosen: `checking_minutes` is the wait between closing and count;
    `early_closing` lets the committee bring the closing forward; `sign_in` of `link` lets a personal link alone sign a
    voter in; `ballot_audit` of False means that voting pages offer no ballot audit; `paper` adds a polling station or
    postal votes; `shuffled_names` shows each voter the candidates in a random order, though not the lists (MAN-23).
    `regime` names the rules under which the election is held (MAN-21), and `round` counts from 1 (MAN-22). Read them
    through `regime_of` and `round_of`, which also answer for an election that declares neither.
    """

    max_bytes: ClassVar[int] = 16 << 20
    optional: ClassVar[frozenset[str]] = frozenset(
        {"issuer", "proxy_limit", "regime", "round", *VOTING_OPTIONS}
    )

    version: Literal[1, 2, 3, 4, 5, 6] = 1
    mode: Mode
    parameters: str
    origin: Origin
    event: Title
    title: Title
    languages: Annotated[tuple[Literal["fr", "en"], ...], Field(min_length=1, max_length=2)]
    timetable: Timetable
    publication: Publication
    eligibility: Literal["register", "letters"]
    contests: Annotated[tuple[_Contest, ...], Field(min_length=1, max_length=1000)]
    policy: KeyPolicy
    counting: CountingPlan
    witnesses: Annotated[tuple[Witness, ...], Field(max_length=MAX_WITNESSES)]
    witness_quorum: Annotated[Count, Field(le=MAX_WITNESSES)]
    proxy_limit: Annotated[Count, Field(ge=1, le=100)] | None = None
    issuer: Text | None = None
    checking_minutes: Annotated[Count, Field(ge=5, le=10_080)] | None = None
    early_closing: Literal[True] | None = None
    sign_in: Literal["link"] | None = None
    ballot_audit: Literal[False] | None = None
    paper: PaperVoting | None = None
    shuffled_names: Literal[True] | None = None
    regime: RegimeId | None = None
    round: Annotated[Count, Field(ge=1, le=100)] | None = None

    @property
    def seals_weights(self) -> bool:
        """Whether sealing the election fixes how many voters have each vote weight, as it does for new elections.

        Spec: WGT
        """
        return True

    @property
    def sizes(self) -> ParameterSet:
        """The election's cryptographic parameter set (key and proof sizes), looked up from its name in `parameters`."""
        return parameter_set(self.parameters)

    @property
    def drawings(self) -> tuple[Drawing, ...]:
        """The drawings of lots that ordered the lists, for the contests that had one."""
        return tuple(drawing for question in self.questions.values() for drawing in question.drawing)

    @property
    def questions(self) -> dict[str, Question]:
        """All of the election's questions by full name; a list contest counts as one question, named by its id."""
        return {name: question for contest in self.contests for name, question in contest.by_name.items()}

    @property
    def options(self) -> tuple[Option, ...]:
        """The candidate lists and other ballot options of all the election's contests."""
        return tuple(option for question in self.questions.values() for option in question.options)

    @property
    def attachments(self) -> tuple[Profession, ...]:
        """The files whose digests are sealed with the election: campaign statements and the texts of questions."""
        texts = (question.attachment for question in self.questions.values() if question.attachment)
        return (*(file for option in self.options for file in option.professions), *texts)

    @property
    def pairs(self) -> dict[str, str]:
        """Map the id of each contest that elects substitutes to that of the contest that elects their full members.

        The pairs are declared, or inferred from the contests' titles.

        Only a declared pair changes the count (SEA-19).
        """
        return dict(self._pairs)

    @cached_property
    def _pairs(self) -> dict[str, str]:
        return find_pairs(self.contests)

    @property
    def needs_version_3(self) -> bool:
        """Whether the election uses a field or value that was introduced in format version 3."""
        if self.proxy_limit or self.issuer or self.eligibility != "register":
            return True
        if any(contest.substitutes_of for contest in self.contests):
            return True
        return any(question.needs_version_3 for question in self.questions.values())

    @property
    def needs_version_4(self) -> bool:
        """Whether the election uses a field that was introduced in format version 4."""
        return self._has_version_4_defaults or self._opts_into_version_4

    @property
    def needs_version_5(self) -> bool:
        """Whether the election uses a field that was introduced in format version 5."""
        if any(contest.quorum or contest.quorum_of for contest in self.contests):
            return True
        return bool(self.regime or self.round or self.shuffled_names)

    @property
    def needs_version_6(self) -> bool:
        """Whether the election uses a field that was introduced in format version 6."""
        if self._has_joiners:
            return True
        return self._has_version_6_quorum or any(
            question.substitutes_per_seat or question.adopting for question in self.questions.values()
        )

    @property
    def _has_version_6_quorum(self) -> bool:
        """Whether a threshold is strict or a fixed number, which no program gets without asking."""
        values = [value for question in self.questions.values() for _, value in question.result]
        values += [contest.quorum for contest in self.contests]
        return any(isinstance(value, Threshold) and not value.is_plain for value in values)

    @property
    def _has_joiners(self) -> bool:
        return not all(map(is_visible, all_titles(self)))

    @property
    def _has_version_4_defaults(self) -> bool:
        """Whether it has a field of version 4 that a program of an earlier release can get without asking."""
        return any(question.reserved_to or question.none_of_the_above for question in self.questions.values())

    @property
    def _opts_into_version_4(self) -> bool:
        """Whether it has any other field of version 4."""
        if any(getattr(self, name) is not None for name in _OPTIONS_OF_VERSION_4):
            return True
        return any(
            question.quorum_counts_people or "run-off" in question.tie_rule
            for question in self.questions.values()
        )

    @property
    def witness_keys(self) -> tuple[WitnessKey, ...]:
        """The public keys of the witnesses that cosign the election's log, in order."""
        return tuple(witness.witness_key for witness in self.witnesses)

    def permits(
        self, option: Literal["checking_minutes", "early_closing", "sign_in", "paper", "shuffled_names"]
    ) -> bool:
        """Tell whether the election could be sealed with this voting option, so that a front end may offer it.

        Spec: MAN-20
        """
        if option == "shuffled_names":
            return any(question.names_to_shuffle for question in self.questions.values())
        if option == "paper":
            return not any(question.preferential for question in self.questions.values())
        if option == "checking_minutes":
            return not self.policy.is_server_held
        if option == "early_closing":
            return regime_of(self).allows_early_closing
        return regime_of(self).allows_link_sign_in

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
        """Look up a ballot question by its full name, or by its contest's id if it is the only question there.

        Returns the question and its full name.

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
        """Return a copy of the election with the named question replaced, to change its options or their order."""
        changed = self.contest(name.partition(".")[0]).with_question(question)
        return self.replace(contests=[changed if old.id == changed.id else old for old in self.contests])

    def with_issuer(self, issuer: str | None) -> Self:
        """Return a copy of the election that uses this issuer's voting codes, or none."""
        return self.replace(issuer=issuer, eligibility="letters" if issuer else "register")

    def with_paper(self, paper: PaperVoting | None) -> Self:
        """Return a copy with paper voting and the `accept_small` that it needs (PAP-1); removing paper unsets both."""
        if not (paper or self.paper):
            return self
        contests = [contest.replace(accept_small=bool(paper)) for contest in self.contests]
        return self.replace(paper=paper, contests=contests)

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
        """Return a contest's counting units, in the order of the counting plan."""
        return tuple(unit for unit in self.counting.units if unit.contest == contest_id)

    def unit_of(self, contest_id: str, section: str) -> Unit:
        """Return the counting unit in which the ballots of a section of the electorate are counted.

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
    """Return the ids of the sections into which a contest's electorate is divided."""
    return [section.id for section in contest.sections]


class _DraftFields(TypedDict, total=False):
    mode: Mode
    parameters: str
    origin: str
    event: str
    title: str
    languages: Sequence[Literal["fr", "en"]]
    timetable: Timetable
    publication: Publication
    eligibility: Literal["register", "letters"]
    contests: Sequence[AnyContest]
    policy: KeyPolicy
    counting: CountingPlan
    witnesses: Sequence[Witness]
    witness_quorum: int
    proxy_limit: int | None
    issuer: str | None
    checking_minutes: int | None
    early_closing: bool | None
    sign_in: Literal["link"] | None
    ballot_audit: bool | None
    paper: PaperVoting | None
    shuffled_names: bool | None
    regime: RegimeId | None
    round: int | None


class Draft(Election):
    """An election's definition while it can still be edited, before it is sealed as a `Manifest`."""

    _is_made_from_forms: ClassVar[bool] = True

    type: Literal["evote/draft"] = "evote/draft"
    version: Literal[1] = 1

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_DraftFields]) -> Self: ...  # type: ignore[override]  # noqa: D102
        def replace(self, **changes: Unpack[_DraftFields]) -> Self: ...  # type: ignore[override]  # noqa: D102

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return a draft election's defaults: test mode, no witnesses, and one counting unit per contest.

        A total is decrypted only if it has at least ten ballots.
        """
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

    @classmethod
    def _converted(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        # An option that was not chosen has one encoding: it is left out.
        off_by_default = ("early_closing", "shuffled_names", "sign_in", "checking_minutes", "proxy_limit")
        unchosen = [name for name in off_by_default if not fields.get(name)]
        if fields.get("ballot_audit") is True:
            unchosen.append("ballot_audit")
        return dict.fromkeys(unchosen)


# The bytes are searched and not parsed, since JSON of an unknown shape can take fifty times its size in memory.
# No text can match: its quotation marks are escaped.
_VERSION: Final = re.compile(rb'"type": ?"evote/manifest",\s*"version": ?([1-9][0-9]{0,14})\s*[,}]')


class LaterFormat(CouldNotCheck):
    """The manifest claims a later version. Whoever knows its digest can still tell that it was replaced.

    Spec: ANS-1
    """


def _refuse_later_version(data: bytes, newest: int) -> None:
    """Raise `LaterFormat` if these untrusted bytes claim to be a manifest of a version above `newest`."""
    found = _VERSION.search(data)
    if found and int(found[1]) > newest:
        raise LaterFormat(
            "The manifest has format version {version}, and this release reads versions up to {newest}: upgrade evote.",
            version=int(found[1]),
            newest=newest,
            check="ANS-1",
            subject="manifest.json",
        ) from None


class Manifest(Election):
    """An election's sealed definition: its draft, plus commitments to the voter roll and the software's digest."""

    max_bytes: ClassVar[int] = 4 << 20
    _is_read_often: ClassVar[bool] = True
    later: ClassVar[bool] = True

    type: Literal["evote/manifest"] = "evote/manifest"
    version: Literal[1, 2, 3, 4, 5, 6] = 1
    roll: Annotated[tuple[RollCommitment, ...], Field(max_length=1000)]
    software: Software

    @classmethod
    def _from_canonical(cls, data: bytes) -> Self:
        try:
            return super()._from_canonical(data)
        except EncodingError:
            _refuse_later_version(data, max(get_args(cls.model_fields["version"].annotation)))
            raise

    def fits_version(self) -> bool:
        """Tell whether the manifest's format version allows its contents; version 1 has no questions."""
        if (self.version < 3 and self.needs_version_3) or (self.version < 4 and self.needs_version_4):
            return False
        if (self.version < 5 and self.needs_version_5) or (self.version < 6 and self.needs_version_6):
            return False
        return self.version > 1 or all(isinstance(contest, Contest) for contest in self.contests)

    @property
    def seals_weights(self) -> bool:
        """Whether the manifest fixes how many voters have each vote weight; format version 1 does not."""
        return self.version > 1

    @property
    def allows_skipped_checks(self) -> bool:
        """Whether a released function that skips a check only issues a notice, instead of refusing.

        Programs written for the releases of versions 1 to 3 rely on that. They meet version 4 only through its
        default rules, for reserved seats and for "None of the above", and version 6 only through the substitutes
        of the doctors' template or the meaning of a motion's answers.
        """
        if self._has_joiners:
            return False
        if self.version == 6:
            return self.needs_version_6 and not (
                self.needs_version_5 or self._opts_into_version_4 or self._has_version_6_quorum
            )
        if self.version == 4:
            return self._has_version_4_defaults and not self._opts_into_version_4
        return self.version <= 3

    @property
    def closing_version(self) -> int:
        """The format version of the election's closing document, `close.json`; later manifests did not raise it."""
        return min(self.version, 2)

    def weight_of(self, contest_id: str) -> int:
        """Return the total vote weight of all voters who are registered for a contest."""
        units = {unit.id for unit in self.units_of(self.contest(contest_id).id)}
        return sum(entry.weight for entry in self.roll if entry.unit in units)

    def voters_of(self, contest_id: str) -> int:
        """Return the number of voters on a contest's roll."""
        units = {unit.id for unit in self.units_of(self.contest(contest_id).id)}
        return sum(entry.voters for entry in self.roll if entry.unit in units)

    def is_weighted(self, contest_id: str) -> bool:
        """Tell whether some voter of a contest has more than one vote."""
        return self.weight_of(contest_id) != self.voters_of(contest_id)

    def digit_bits(self, contest_id: str) -> int:
        """Return the bit length of one packed vote counter in a contest: enough for all its voters' total weight."""
        return max(1, self.weight_of(contest_id).bit_length())

    def ballot_plan(self, contest_id: str) -> BallotPlan:
        """Derive a contest's ballot layout: the validity conditions that a ballot proves, and the sums to decrypt."""
        return plan_ballot(self.contest(contest_id), self.digit_bits(contest_id), self.sizes.capacity_bits)

    @cached_property
    def _sum_names(self) -> tuple[str, ...]:
        """For `PublicElection.sum_names`. Each request has a new election object, but the same manifest."""
        units = self.counting.units
        plans = {contest: self.ballot_plan(contest) for contest in {unit.contest for unit in units}}
        return tuple(name for unit in units for name in plans[unit.contest].sums_of(unit.id))


def contest_ids(election: Election) -> str:
    """List the ids of an election's contests for an error message, up to the first thirty."""
    ids = [contest.id for contest in election.contests]
    return ", ".join(ids[:30] + ["…"] * bool(ids[30:]))


def all_titles(election: Election) -> list[str]:
    """Return the titles and names of an election and of all its contests (ENC-4)."""
    return [
        election.event,
        election.title,
        *(title for contest in election.contests for title in titles_of(contest)),
    ]
