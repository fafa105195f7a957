# SPDX-License-Identifier: GPL-3.0-or-later
"""The two kinds of contest: `Contest` (vote for one list) and `QuestionContest`. Both expose `questions`.

Spec: MAN-1, QST
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fractions import Fraction
from functools import cached_property
from itertools import count
from typing import (
    TYPE_CHECKING,
    Annotated,
    Any,
    ClassVar,
    Final,
    Literal,
    LiteralString,
    Self,
    TypedDict,
    Unpack,
)

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Field, Identifier, Title
from evote._core.manifest.ballot_options import CandidateList, Option
from evote._core.manifest.ids_from_names import id_of, option_ids
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.preference_rules import JudgmentRule
from evote._core.manifest.questions import Question
from evote._core.manifest.result_rules import (
    MAX_SEATS,
    Method,
    Seats,
    SeatsRule,
    SubstitutesPerSeat,
    TieRule,
    converted_threshold,
)
from evote._core.manifest.threshold import Threshold, quorum_from
from evote._core.params import MAX_OPTIONS
from evote.errors import ParameterError
from evote.notices import notice
from evote.phrases import Phrase

_MAX_QUESTIONS: Final = 50
LONGEST_NAME: Final = 95
"""The maximum length of `<contest>.<question>`: with ".json", it must fit a tar header's 100 bytes."""


def refuse_contest(check: str, name: str, sentence: LiteralString, /, **values: object) -> ParameterError:
    """Return the error for a contest or question that breaks the specification's rule `check`.

    `name` fills in the message's `{contest}`.
    """
    return ParameterError(sentence, check=check, subject=name, contest=name, **values)


def title_with_college(title: str, college: str, separator: str = ", ") -> str:
    """Return a contest's title followed by its college, unless the title is that college or ends with it."""
    if title == college or title.endswith((f", {college}", f" – {college}")):
        return title
    return f"{title}{separator}{college}"


class Section(Part):
    """A section of a contest's electorate: the smallest group of voters that is assigned to a counting unit."""

    id: Identifier
    name: Title


def _shared_defaults(fields: Mapping[str, Any]) -> dict[str, Any]:
    """Return the field defaults that list contests and question contests share: body, college and sections.

    By default there is a single section, named after the title.
    """
    named = dict.fromkeys(("body", "college"), fields.get("title"))
    return named | {"sections": [{"id": "all", "name": fields.get("title")}], "accept_small": False}


class _SharedFields(TypedDict, total=False):
    id: str
    title: str
    body: str
    college: str
    sections: Sequence[Section]
    accept_small: bool | None
    substitutes_of: str | None
    passes_on: Literal[True] | None


class _ContestFields(_SharedFields, total=False):
    ballot: Literal["list"]
    lists: Sequence[CandidateList]
    drawing: Sequence[Drawing]
    seats: int
    method: Method
    tie_rule: Sequence[TieRule]
    incomplete: Literal["vacant", "second"]
    substitutes_per_seat: int | None
    threshold: Threshold | Fraction | float | str | None
    bonus_seats: int | None


class Contest(Part):
    """A list contest, in which each voter chooses one candidate list or votes blank (option 0).

    Lists are in the order of `drawing`.

    `substitutes_of` says that it elects substitutes, and names the contest of the same college's full members.
    The sealing alone decides `passes_on`, by which a seat that they leave goes to another list (SEA-29).
    With `substitutes_per_seat` there is no such second contest: the next names of each list are its substitutes.

    A list below the `threshold`, a share of the valid votes such as `Fraction(5, 100)`, wins nothing (SEA-30).
    The list with the most votes wins `bonus_seats` before the other seats are shared (SEA-31).
    """

    optional: ClassVar[frozenset[str]] = frozenset(
        {"accept_small", "substitutes_of", "passes_on", "substitutes_per_seat", "threshold", "bonus_seats"}
    )
    _is_made_from_forms: ClassVar[bool] = True

    id: Identifier
    title: Title
    body: Title
    college: Title
    ballot: Literal["list"]
    lists: Annotated[tuple[CandidateList, ...], Field(min_length=1, max_length=MAX_OPTIONS - 1)]
    drawing: Annotated[tuple[Drawing, ...], Field(max_length=1)]
    seats: Seats
    method: Method
    tie_rule: Annotated[tuple[TieRule, ...], Field(min_length=1, max_length=4)]
    incomplete: Literal["vacant", "second"]
    sections: Annotated[tuple[Section, ...], Field(min_length=1, max_length=1000)]
    accept_small: bool | None = None
    substitutes_of: Identifier | None = None
    passes_on: Literal[True] | None = None
    substitutes_per_seat: SubstitutesPerSeat | None = None
    threshold: Threshold | None = None
    bonus_seats: Seats | None = None

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_ContestFields]) -> Self: ...  # type: ignore[override]
        def replace(self, **changes: Unpack[_ContestFields]) -> Self: ...  # type: ignore[override]

    @classmethod
    def _converted(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        return converted_threshold(fields)

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults for a list contest's omitted fields, including a single section of voters.

        The rules for allocating seats have no defaults.
        """
        return _shared_defaults(fields) | {"ballot": "list", "drawing": ()}

    @classmethod
    def of_lists(cls, title: str, lists: Mapping[str, Sequence[str]], *, seats: int) -> Self:
        """Make a contest from the names of lists and candidates; «List A» gets the id `list-a`.

        Seats go by the highest average, ties by votes and then by lot; seats that a list cannot fill stay vacant.
        `replace` sets other rules. For a list that needs more than 5%, and not just 5%, the threshold is
        `evote.manifest.Threshold.more_than(Fraction(5, 100))`.

        The candidates have no `age_rank`, without which a tie rule by age cannot be sealed. It counts from 1 for the
        oldest, and is given with the lists:

            from fractions import Fraction

            from evote import Contest
            from evote.manifest import CandidateList

            contest = Contest.of_lists("Council", {"Blue": ["Ada"], "Green": ["Di"]}, seats=3)
            contest = contest.replace(threshold=Fraction(5, 100), bonus_seats=1)
            blue = CandidateList.make(id="blue", name="Blue", candidates=[{"name": "Ada", "age_rank": 2}])
            green = CandidateList.make(id="green", name="Green", candidates=[{"name": "Di", "age_rank": 1}])
            contest = contest.replace(lists=[blue, green], tie_rule=["most-votes", "youngest-candidate"])
        """
        from evote._core.manifest import form_values

        title = form_values.text("title", title)
        seats = form_values.whole_number("seats", seats, most=MAX_SEATS)
        if not hasattr(lists, "values") or any(isinstance(people, str) for people in lists.values()):
            raise ParameterError("Give the candidates of each list as a list of names.", argument="lists")
        candidates = [form_values.names("lists", people, least=1, most=1000) for people in lists.values()]
        lists = dict(zip(form_values.distinct_names("lists", lists, least=1), candidates, strict=True))
        ids = option_ids(lists, "list")
        made = [
            CandidateList.make(
                id=ids[name],
                name=name,
                candidates=[{"name": person} for person in people],
            )
            for name, people in lists.items()
        ]
        rules: Any = {"method": "highest-average", "tie_rule": ("most-votes", "lot"), "incomplete": "vacant"}
        return cls.make(id=id_of(title) or "contest", title=title, lists=made, seats=seats, **rules)

    @property
    def has_candidates(self) -> bool:
        """Whether any candidate stands: always true for a list contest; only a question contest can have none."""
        return True

    @property
    def quorum(self) -> None:
        """None: only a question contest can have a quorum."""
        return None

    @property
    def quorum_of(self) -> None:
        """None, as there is no quorum."""
        return None

    @property
    def options(self) -> int:
        """The number of choices on this contest's ballot: the candidate lists, plus one for the blank vote."""
        return len(self.lists) + 1

    @property
    def questions(self) -> tuple[Question, ...]:
        """The contest expressed as a single `Question`, so that callers can treat both kinds of contest alike."""
        return self._questions

    @cached_property
    def _questions(
        self,
    ) -> tuple[Question, ...]:  # under a public name, `dict(self)` would list it as a field
        rules = {name: value for name, value in self if name in SeatsRule.model_fields and value is not None}
        result = SeatsRule(**SeatsRule.usual({}), **rules)
        fields: dict[str, Any] = {"options": self.lists, "drawing": self.drawing}
        return (Question(id=self.id, title=self.title, result=result, **Question.usual({}) | fields),)

    @property
    def by_name(self) -> dict[str, Question]:
        """The contest's single question, keyed by the contest's id."""
        return {self.id: self.questions[0]}

    def with_question(self, question: Question) -> Self:
        """Return a copy of this list contest that takes its candidate lists and their drawn order from a `Question`."""
        lists = [CandidateList.make(**dict(option)) for option in question.options]
        return self.replace(lists=lists, drawing=question.drawing)

    def list_drawing(self, origin: str) -> DrawingSubject:
        """Return the subject of the drawing of lots that orders the candidate lists; there must be at least two.

        Args:
            origin: The election's origin.

        Spec: MAN-14
        """
        return self.questions[0].order_drawing(origin, self.id)

    def option(self, choice: str) -> int:
        """Return a choice's number on the ballot: 0 for "blank", otherwise the candidate list's position from 1.

        Raises:
            ParameterError: No list has this id (MAN-1).
        """
        ids = ["blank", *(option.id for option in self.lists)]
        if choice not in ids:
            raise ParameterError(
                "{choice!r} is not a choice in {contest}; choose one of {ids}.",
                choice=choice,
                contest=self.id,
                ids=", ".join(ids),
                check="MAN-1",
            )
        return ids.index(choice)


def _note_new_id(title: str, old_id: str, new_id: str) -> None:
    """The caller's own object keeps the old id, with which a ballot would be cast for the other title."""
    notice(
        "“{title}” now has the id {new_id}, because {old_id} is taken. Use the new id.",
        title=title,
        old_id=old_id,
        new_id=new_id,
    )


def _with_unique_ids(questions: Sequence[Question]) -> list[Question]:
    """Number the derived ids that collide. A repeated title, or an id that the caller chose, is left for QST-1."""
    taken = {question.id for question in questions}
    found: list[Question] = []
    for question in questions:
        new_id = question.id
        is_derived = new_id == (id_of(question.title) or "question")
        is_repeated = any(other.title == question.title for other in found)
        if is_derived and not is_repeated and any(other.id == new_id for other in found):
            numbered = (f"{question.id[:60].rstrip('-')}-{number}" for number in count(2))
            new_id = next(each for each in numbered if each not in taken)
            taken.add(new_id)
            _note_new_id(question.title, question.id, new_id)
        found.append(question.replace(id=new_id))
    return found


class _QuestionContestFields(_SharedFields, total=False):
    ballot: Literal["questions"]
    questions: Sequence[Question]
    quorum: Threshold | Fraction | int | None
    quorum_of: Literal["votes", "people"] | None


class QuestionContest(Part):
    """A contest whose ballot asks one or more questions.

    `substitutes_of` says that it elects substitutes, and names the contest of the same college's full members.
    The sealing alone decides `passes_on`, by which a seat that they leave goes to another list (SEA-29).

    `quorum` is the fraction of the roll that must vote, even blank, for any question to be decided. It counts votes,
    with their weights, unless `quorum_of` is `people` (SEA-26). Set it with `replace(quorum=Fraction(1, 2))`.
    """

    optional: ClassVar[frozenset[str]] = frozenset(
        {"accept_small", "substitutes_of", "passes_on", "quorum", "quorum_of"}
    )
    _is_made_from_forms: ClassVar[bool] = True

    id: Identifier
    title: Title
    body: Title
    college: Title
    ballot: Literal["questions"]
    questions: Annotated[tuple[Question, ...], Field(min_length=1, max_length=_MAX_QUESTIONS)]
    sections: Annotated[tuple[Section, ...], Field(min_length=1, max_length=1000)]
    accept_small: bool | None = None
    substitutes_of: Identifier | None = None
    passes_on: Literal[True] | None = None
    quorum: Threshold | None = None
    quorum_of: Literal["people"] | None = None

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_QuestionContestFields]) -> Self: ...  # type: ignore[override]
        def replace(self, **changes: Unpack[_QuestionContestFields]) -> Self: ...  # type: ignore[override]

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return the defaults for a question contest's omitted fields, including a single section of voters."""
        return _shared_defaults(fields) | {"ballot": "questions"}

    @classmethod
    def _converted(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        converted: dict[str, Any] = {"quorum_of": None} if fields.get("quorum_of") in ("votes", "") else {}
        if isinstance(fields.get("quorum"), Threshold | dict | None):
            return converted
        quorum = quorum_from(fields["quorum"])
        return {"quorum": None, "quorum_of": None} if quorum.is_zero else converted | {"quorum": quorum}

    @classmethod
    def of_questions(cls, title: str, questions: Sequence[Question]) -> Self:
        """Make a contest that asks these questions; «General meeting» gets the id `general-meeting`.

        The id is cut where it would be too long together with a question's (QST-1).
        Where different titles gave questions one id, the later ones are numbered: read the ids from `questions`.
        """
        from evote._core.manifest import form_values

        title = form_values.text("title", title)
        if isinstance(questions, list | tuple) and not 1 <= len(questions) <= _MAX_QUESTIONS:
            raise form_values.invalid(
                "questions", Phrase("Ask from 1 to {most} questions.", most=_MAX_QUESTIONS)
            )
        made = cls.make(id=id_of(title) or "contest", title=title, questions=questions)
        made = made.replace(questions=_with_unique_ids(made.questions))
        return made.replace(id=_derived_id(made))

    @property
    def has_candidates(self) -> bool:
        """Whether the contest has anything to vote on; false if no candidate stands.

        The contest then takes no ballot, and its seats stay vacant (QST-9).
        """
        return all(question.options for question in self.questions)

    @property
    def by_name(self) -> dict[str, Question]:
        """The contest's questions, keyed by their full names, `<contest>.<question>`."""
        return {f"{self.id}.{question.id}": question for question in self.questions}

    def with_question(self, question: Question) -> Self:
        """Return a copy of the contest in which this question replaces the one with the same id."""
        options = [Option.make(**dict(option)) for option in question.options]
        changed = question.replace(options=options)
        return self.replace(questions=[changed if old.id == question.id else old for old in self.questions])


AnyContest = Contest | QuestionContest


def _derived_id(contest: AnyContest, suffix: str = "") -> str:
    room = min(64, *(LONGEST_NAME - len(name) + len(contest.id) for name in contest.by_name))  # ENC-5, QST-1
    return (id_of(contest.title) or "contest")[: room - len(suffix)].rstrip("-") + suffix


def with_unique_contest_ids(contests: Sequence[AnyContest]) -> list[AnyContest]:
    """Number the derived ids that collide. A repeated title, or an id that the caller chose, is left to be refused."""
    taken = {contest.id for contest in contests}
    titles: dict[str, set[str]] = {}
    found = list(contests)
    for place, contest in enumerate(contests):
        earlier = titles.setdefault(contest.id, set())
        if earlier and contest.title not in earlier and contest.id == _derived_id(contest):
            numbered = (_derived_id(contest, f"-{number}") for number in count(2))
            taken.add(new_id := next(each for each in numbered if each not in taken))
            found[place] = contest.replace(id=new_id)
            _note_new_id(contest.title, contest.id, new_id)
        earlier.add(contest.title)
    return found


def titles_of(contest: AnyContest) -> list[str]:
    """Return a contest's titles and the texts of its ballot, which may hold joiners (ENC-4)."""
    found = [contest.title, contest.body, contest.college, *(section.name for section in contest.sections)]
    for question in contest.questions:
        found += [question.title, *(question.details or ())]
        if isinstance(question.result, JudgmentRule):
            found += question.result.grades
        for option in question.options:
            found += [option.name, option.affiliation, *(candidate.name for candidate in option.candidates)]
    return found
