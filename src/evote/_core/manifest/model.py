# SPDX-License-Identifier: GPL-3.0-or-later
"""`Election`: the data model that the editable `Draft` and the sealed `Manifest` share.

Only the structure is defined here; consistency is checked in `validation`.

Spec: MAN-1
"""

from __future__ import annotations

from collections.abc import Iterable
from functools import cached_property
from typing import Annotated, ClassVar, Literal, Self

from evote._core.crypto.cosignatures import WitnessKey
from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.canonical_document_base import Document, Part, discriminated_by, tagged
from evote._core.encoding.fields import Count, Field, Remark, Text, Title
from evote._core.manifest.ballot_options import Option, Profession
from evote._core.manifest.contests import AnyContest, Contest, QuestionContest, titles_of
from evote._core.manifest.counting_plan import CountingPlan, Unit
from evote._core.manifest.lot_drawing_model import Drawing, Origin
from evote._core.manifest.questions import Question
from evote._core.manifest.regime import RegimeId, regime_of
from evote._core.manifest.result_rules import version_8_rules
from evote._core.manifest.substitute_contest_pairing import find_pairs
from evote._core.manifest.threshold import Threshold
from evote._core.manifest.timetable import PaperVoting, Publication, Timetable
from evote._core.manifest.trustee_threshold_policy import KeyPolicy
from evote._core.params import MAX_CONTESTS, ParameterSet, parameter_set
from evote.errors import ParameterError

MAX_WITNESSES = 50
OPTIONS_OF_VERSION_4 = ("checking_minutes", "early_closing", "sign_in", "ballot_audit", "paper")
VOTING_OPTIONS = (*OPTIONS_OF_VERSION_4, "shuffled_names")
_Contest = Annotated[
    Annotated[Contest, tagged("list")] | Annotated[QuestionContest, tagged("questions")],
    discriminated_by("ballot", "list", "questions"),
]

Mode = Literal["REAL", "TEST"]
"""Whether an election counts, or is a test or a rehearsal."""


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

    version: Literal[1, 2, 3, 4, 5, 6, 7, 8] = 1
    mode: Mode
    parameters: str
    origin: Origin
    event: Title
    title: Title
    languages: Annotated[tuple[Literal["fr", "en"], ...], Field(min_length=1, max_length=2)]
    timetable: Timetable
    publication: Publication
    eligibility: Literal["register", "letters"]
    contests: Annotated[tuple[_Contest, ...], Field(min_length=1, max_length=MAX_CONTESTS)]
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
        if any(getattr(self, name) is not None for name in OPTIONS_OF_VERSION_4):
            return True
        return any(
            question.reserved_to
            or question.none_of_the_above
            or question.quorum_counts_people
            or "run-off" in question.tie_rule
            for question in self.questions.values()
        )

    @property
    def needs_version_5(self) -> bool:
        """Whether the election uses a field that was introduced in format version 5."""
        if any(contest.quorum or contest.quorum_of for contest in self.contests):
            return True
        return bool(self.regime or self.round or self.shuffled_names)

    @property
    def needs_version_6(self) -> bool:
        """Whether the election uses a field that was introduced in format version 6."""
        if not all(map(is_visible, all_titles(self))):  # a title with a joiner
            return True
        if any(question.substitutes_per_seat or question.adopting for question in self.questions.values()):
            return True
        values = [value for question in self.questions.values() for _, value in question.result]
        values += [contest.quorum for contest in self.contests]
        return any(isinstance(value, Threshold) and not value.is_plain for value in values)

    @property
    def needs_version_7(self) -> bool:
        """Whether the election uses a field that was introduced in format version 7."""
        return any(contest.passes_on for contest in self.contests)

    @property
    def needs_version_8(self) -> bool:
        """Whether the election uses a field or value that was introduced in format version 8."""
        return any(version_8_rules(question.result) for question in self.questions.values())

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

    def accepts_small(self, contest: AnyContest) -> bool:
        """Tell whether a contest is counted however few people vote. If a draft does not say, only a test is.

        Spec: SUM-2
        """
        return _accepts_small(contest, self.mode)

    def contest(self, contest_id: str) -> AnyContest:
        """Return a contest by id.

        Raises:
            ParameterError: Unknown contest (MAN-1).
        """
        if isinstance(contest_id, str) and contest_id in self._contests_by_id:
            return self._contests_by_id[contest_id]
        raise ParameterError(
            "There is no contest {contest!r} in this election; it has {ids}.",
            contest=contest_id,
            ids=contest_ids(self),
            check="MAN-1",
        )

    # Every ballot is looked up in these. If a draft repeats an id, the first counts.

    @cached_property
    def _contests_by_id(self) -> dict[str, AnyContest]:
        return {contest.id: contest for contest in reversed(self.contests)}

    @cached_property
    def _units_by_id(self) -> dict[str, Unit]:
        return {unit.id: unit for unit in reversed(self.counting.units)}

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

    def with_small_counts(self, *, accepted: bool) -> Self:
        """Return a copy in which every contest is counted however few people vote, or none is.

        A test's yes is left to its mode, so that a real election does not inherit it.
        """
        answer = None if accepted and self.mode == "TEST" else accepted
        return self.replace(contests=[contest.replace(accept_small=answer) for contest in self.contests])

    def unit(self, unit_id: str) -> Unit:
        """Return a counting unit by id.

        Raises:
            ParameterError: Unknown unit (MAN-1).
        """
        if isinstance(unit_id, str) and unit_id in self._units_by_id:
            return self._units_by_id[unit_id]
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


def _accepts_small(contest: AnyContest, mode: Mode | None) -> bool:
    return mode == "TEST" if contest.accept_small is None else contest.accept_small


def with_accept_small_stated(contests: Iterable[AnyContest], mode: Mode | None) -> list[AnyContest]:
    """Write the `accept_small` that a draft left to its mode. A manifest always has it, so no verifier infers it."""
    return [
        contest.replace(accept_small=_accepts_small(contest, mode))
        if contest.accept_small is None
        else contest
        for contest in contests
    ]


def section_ids(contest: AnyContest) -> list[str]:
    """Return the ids of the sections into which a contest's electorate is divided."""
    return [section.id for section in contest.sections]


def contest_ids(election: Election) -> str:
    """List the ids of an election's contests for an error message, up to the first thirty."""
    ids = [contest.id for contest in election.contests]
    if len(ids) > 30:
        ids = [*ids[:30], "…"]
    return ", ".join(ids)


def all_titles(election: Election) -> list[str]:
    """Return the titles and names of an election and of all its contests (ENC-4)."""
    return [
        election.event,
        election.title,
        *(title for contest in election.contests for title in titles_of(contest)),
    ]
