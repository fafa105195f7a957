# SPDX-License-Identifier: GPL-3.0-or-later
"""Ballot questions: which options a voter may mark, and under which rule they are counted.

Spec: QST
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Mapping, Sequence
from fractions import Fraction
from typing import TYPE_CHECKING, Annotated, Any, ClassVar, Literal, Self, TypedDict, Unpack, get_args

from evote._core.encoding.canonical_document_base import Part
from evote._core.encoding.fields import Count, Field, Identifier, Title
from evote._core.manifest.answers import Answer, lawful_grades, lawful_marks, lawful_ranks
from evote._core.manifest.ballot_options import Option, Profession
from evote._core.manifest.ids_from_names import id_of, option_ids
from evote._core.manifest.lot_drawing_model import Drawing, DrawingSubject
from evote._core.manifest.option_names import (
    FROZEN,
    PROPOSED,
    adopting_by_name,
    means_none_of_the_above,
    options_named,
)
from evote._core.manifest.preference_rules import MAX_GRADES, JudgmentRule, RankingRule
from evote._core.manifest.result_rules import (
    MAX_SEATS,
    AnswerRule,
    Base,
    CountsRule,
    MostVotesRule,
    ResultRule,
    SeatsRule,
    TieRule,
)
from evote._core.manifest.threshold import HALF, Threshold, quorum_from, threshold_from
from evote._core.params import MAX_OPTIONS
from evote.errors import ParameterError


def _options(argument: str, given: Sequence[str], *, least: int = 0) -> list[Option]:
    """Build a ballot option for each name, deriving its id from the name or else from its position."""
    from evote._core.manifest import form_values

    ids = option_ids(form_values.distinct_names(argument, given, least=least), "option")
    return [Option.make(id=option_id, name=name) for name, option_id in ids.items()]


def _options_to_order(names: Sequence[str], seats: int) -> tuple[list[Option], int]:
    """Return the options and seats of a ranking or a judgment. Without names, nobody stands (QST-9)."""
    from evote._core.manifest import form_values

    options = _options("names", names)
    if len(options) == 1:
        raise ParameterError("Give at least two options to rank or grade.", argument="names", check="RNK-1")
    return options, form_values.whole_number("seats", seats, most=len(options) or MAX_OPTIONS - 1)


_OrderingRule = MostVotesRule | RankingRule | JudgmentRule


class _QuestionFields(TypedDict, total=False):
    id: str
    title: str
    details: Sequence[str] | None
    attachment: Profession | None
    options: Sequence[Option]
    drawing: Sequence[Drawing]
    least: int
    most: int
    blank: bool
    strike: bool
    result: ResultRule


class Question(Part):
    """A ballot question, on which a voter picks from `least` to `most` options, or none if `blank` is allowed.

    `details` are the paragraphs of the text that is voted on, and `attachment` is a file that holds it. A question
    without options records that nobody stands for its seats. Under a `RankingRule` or `JudgmentRule`, voters rank or
    grade the options instead.
    """

    optional: ClassVar[frozenset[str]] = frozenset({"details", "attachment"})
    _is_made_from_forms: ClassVar[bool] = True

    id: Identifier
    title: Title
    details: Annotated[tuple[Title, ...], Field(min_length=1, max_length=100)] | None = None
    attachment: Profession | None = None
    options: Annotated[tuple[Option, ...], Field(max_length=MAX_OPTIONS - 1)]
    drawing: Annotated[tuple[Drawing, ...], Field(max_length=1)]
    least: Annotated[Count, Field(lt=MAX_OPTIONS)]
    most: Annotated[Count, Field(ge=1, lt=MAX_OPTIONS)]
    blank: bool
    strike: bool
    result: ResultRule

    if TYPE_CHECKING:

        @classmethod
        def make(cls, **fields: Unpack[_QuestionFields]) -> Self: ...  # type: ignore[override]
        def replace(self, **changes: Unpack[_QuestionFields]) -> Self: ...  # type: ignore[override]

    @classmethod
    def usual(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        """Return a question's defaults: the voter picks one option or votes blank, and cannot strike out names."""
        return {"drawing": (), "least": 1, "most": 1, "blank": fields.get("least") != 0, "strike": False}

    @classmethod
    def _converted(cls, fields: Mapping[str, Any], /) -> dict[str, Any]:
        details = fields.get("details")
        if isinstance(details, str):  # a text area: each line is a paragraph
            details = [line.replace("\t", " ").strip() for line in details.splitlines() if line.strip()]
        return {"details": details or None}

    @classmethod
    def of_motion(
        cls,
        title: str,
        answers: Sequence[str] = ("Yes", "No"),
        *,
        majority: Fraction | int = HALF.fraction,
        of: Base = "valid",
        quorum: Threshold | Fraction | int | None = 0,
        quorum_of: Literal["votes", "people"] = "votes",
        adopting: str | None = None,
        abstaining: str | None = None,
    ) -> Self:
        """Make a ballot question for a yes/no vote on a motion.

        Ids derive from title and answers; `replace` sets another `id`, or adds `details`.

        Args:
            title: The question.
            answers: Yes and no, and «Abstention» if it is offered. They are recognised in the voters' seven languages.
            majority: More than one half is needed, or at least any other fraction.
            of: Of the `valid` votes, of all `voters`, or of all who are `registered`.
            quorum: The fraction of the roll that must vote, `Threshold.more_than(…)` or `Threshold.of_number(…)`.
            quorum_of: Whether that is a fraction of its `votes` or of its `people`; they differ if votes are weighted.
            adopting: The one of `answers` that adopts the motion, in any language or wording.
            abstaining: The one of `answers` that abstains.
        """
        from evote._core.manifest import form_values

        options = _options("answers", answers, least=1)
        ids = {option.name: option.id for option in options}

        def id_of_answer(argument: str, answer: str) -> str:
            name = form_values.text(argument, answer)
            form_values.verify_choice(argument, name, list(ids), "QST-15")
            return ids[name]

        form_values.verify_choice("of", of, get_args(Base))
        if quorum_of:  # a form may leave it empty
            form_values.verify_choice("quorum_of", quorum_of, ("votes", "people"))
        rule = AnswerRule.make(
            majority=threshold_from("majority", majority),
            of=of,
            quorum=quorum_from(quorum),
            adopting=id_of_answer("adopting", adopting) if adopting else None,
            abstentions=[id_of_answer("abstaining", abstaining)] if abstaining else None,
            quorum_of="people" if quorum_of == "people" else None,
        )
        question = cls._with_title(title, options=options, result=rule)
        declared = with_declared_meaning(question)
        return question.replace(result=declared.result) if adopting or declared.adopting else question

    @classmethod
    def of_candidates(
        cls, title: str, names: Sequence[str], *, seats: int, majority: Fraction | int = 0, of: Base = "valid"
    ) -> Self:
        """Make a question that elects people: a voter picks up to `seats` names, and those with the most votes win.

        `majority` and `of` are as in `of_motion`; by default one vote is enough. Ties are broken by lot.
        Without `names`, the question records that nobody stands, so a form should require that field.
        """
        from evote._core.manifest import form_values

        seats = form_values.whole_number("seats", seats, most=MAX_SEATS)
        form_values.verify_choice("of", of, get_args(Base))
        options = [option.replace(candidates=[{"name": option.name}]) for option in _options("names", names)]
        rule = MostVotesRule.make(seats=seats, majority=threshold_from("majority", majority or 0), of=of)
        return cls._with_title(title, options=options, most=max(1, min(seats, len(options))), result=rule)

    @classmethod
    def of_grades(cls, title: str, grades: Sequence[str]) -> Self:
        """Make a question that voters answer with one of these grades, given best first; its result is the median."""
        return cls._with_title(
            title, options=_options("grades", grades, least=1), result=CountsRule.make(grades=True)
        )

    @classmethod
    def of_ranking(
        cls,
        title: str,
        names: Sequence[str],
        *,
        seats: int = 1,
        method: Literal["schulze", "borda"] = "schulze",
    ) -> Self:
        """Make a question on which voters rank these options; ties are broken by lot."""
        from evote._core.manifest import form_values

        options, seats = _options_to_order(names, seats)
        form_values.verify_choice("method", method, ("schulze", "borda"))
        return cls._with_title(title, options=options, result=RankingRule.make(seats=seats, method=method))

    @classmethod
    def of_judgment(cls, title: str, names: Sequence[str], grades: Sequence[str], *, seats: int = 1) -> Self:
        """Make a majority judgment of these options, with `grades` best first; ties are broken by lot."""
        from evote._core.manifest import form_values

        options, seats = _options_to_order(names, seats)
        grades = form_values.distinct_names("grades", grades, least=2, most=MAX_GRADES)
        return cls._with_title(title, options=options, result=JudgmentRule.make(seats=seats, grades=grades))

    @classmethod
    def _with_title(cls, title: str, **fields: Any) -> Self:
        """Build a ballot question whose id is derived from its title, and declare any "None of the above"."""
        from evote._core.manifest import form_values

        title = form_values.text("title", title)
        question = cls.make(id=id_of(title) or "question", title=title, **fields)
        names = {option.id: option.name for option in question.options}
        return question.with_none_of_the_above(find_none_of_the_above(question, names))

    def with_none_of_the_above(self, option_id: str | None) -> Self:
        """Return a copy in which this option, or none, means "None of the above" (SEA-24).

        It never wins, and only those ahead of it do. Among people, an option that loses this meaning becomes the
        youngest candidate.

        Raises:
            ParameterError: There is no such option, or the question is not decided by most votes, a ranking or a
                judgment (QST-12).
        """
        if option_id is None and self.none_of_the_above is None:
            return self
        if not isinstance(self.result, _OrderingRule):
            raise ParameterError(
                "'None of the above' needs an election by most votes, a ranking or a majority judgment.",
                check="QST-12",
            )
        if option_id not in (None, *self.ids):
            raise ParameterError(
                "There is no option {id!r}; write one of {ids}.",
                id=option_id,
                ids=", ".join(self.ids),
                check="QST-12",
            )
        ranks = [person.age_order for option in self.options for person in option.candidates]
        last = max(ranks) + 1 if ranks and all(ranks) else None

        def changed(option: Option) -> Option:
            if option.id == option_id:
                return Option.make(**dict(option) | {"candidates": ()})
            if option.id == self.none_of_the_above and ranks and not option.candidates:
                return option.replace(candidates=[{"name": option.name, "age_rank": last}])
            return option

        rule = self.result.replace(none_of_the_above=option_id)
        return self.replace(options=list(map(changed, self.options)), result=rule)

    @property
    def bonus_seats(self) -> int:
        """The seats that the leading list wins first (SEA-31); 0 if there is no bonus."""
        return (self.result.bonus_seats or 0) if isinstance(self.result, SeatsRule) else 0

    @property
    def none_of_the_above(self) -> str | None:
        """The id of the option that the result rule declares to mean "None of the above", if any."""
        return self.result.none_of_the_above if isinstance(self.result, _OrderingRule) else None

    @property
    def contenders(self) -> tuple[Option, ...]:
        """The options other than "None of the above"."""
        return tuple(option for option in self.options if option.id != self.none_of_the_above)

    @property
    def names_to_shuffle(self) -> tuple[str, ...]:
        """The ids of the options that `shuffled_names` puts in a random order: people or pairs, unless lots were drawn.

        Spec: MAN-23
        """
        has_lists = any(len(option.candidates) > 2 for option in self.options)
        if has_lists or self.drawing or not isinstance(self.result, _OrderingRule):
            return ()
        return tuple(option.id for option in self.options if option.candidates)

    @property
    def adopting(self) -> str | None:
        """The id of the option that the result rule declares to adopt the motion, if any."""
        return self.result.adopting if isinstance(self.result, AnswerRule) else None

    @property
    def quorum_counts_people(self) -> bool:
        """Whether each voter counts once towards the quorum, whatever the weight of their vote."""
        return isinstance(self.result, AnswerRule) and self.result.quorum_of == "people"

    @property
    def reserved_to(self) -> str | None:
        """Who takes a reserved seat that several lists could fill, if the result rule says so."""
        return self.result.reserved_to if isinstance(self.result, SeatsRule) else None

    @property
    def substitutes_per_seat(self) -> int | None:
        """How many substitutes a list gets from its own names for each seat, if the result rule says so."""
        return self.result.substitutes_per_seat if isinstance(self.result, SeatsRule) else None

    @property
    def ids(self) -> tuple[str, ...]:
        """The ids of the question's options, in the order in which they appear on the ballot."""
        return tuple(option.id for option in self.options)

    @property
    def one_mark(self) -> bool:
        """Whether the question is single-choice: a voter picks exactly one option, or votes blank."""
        return self.least == self.most == 1 and not self.preferential

    @property
    def ranked(self) -> bool:
        """Whether voters rank the options; false where nobody stands."""
        return isinstance(self.result, RankingRule) and bool(self.options)

    @property
    def scale(self) -> tuple[str, ...]:
        """The grades of a majority judgment, best first; empty for any other question, or where nobody stands."""
        return self.result.grades if isinstance(self.result, JudgmentRule) and self.options else ()

    @property
    def preferential(self) -> bool:
        """Whether voters rank or grade the options instead of marking them, so that the result is a table."""
        return self.ranked or bool(self.scale)

    @property
    def seats(self) -> int:
        """How many seats this question fills; 0 if it elects nobody."""
        return 0 if isinstance(self.result, AnswerRule | CountsRule) else self.result.seats

    @property
    def tie_rule(self) -> tuple[TieRule | Literal["run-off"], ...]:
        """The tie-breaking rules in order; empty if the question fills no seats."""
        return () if isinstance(self.result, AnswerRule | CountsRule) else self.result.tie_rule

    @property
    def empty_ballots_raise_majority(self) -> bool:
        """Whether ballots that pick no option count as valid votes, and so raise the majority that is needed."""
        rule = self.result
        of_valid = isinstance(rule, MostVotesRule) and rule.of == "valid" and rule.majority.numerator > 0
        return of_valid and self.least == 0

    @property
    def abstentions(self) -> tuple[str, ...]:
        """The ids of the question's options that count as abstentions, as declared by its result rule."""
        return (self.result.abstentions or ()) if isinstance(self.result, AnswerRule) else ()

    @property
    def reserved(self) -> dict[str, int]:
        """The number of seats reserved for each category of staff."""
        reserved = self.result.reserved if isinstance(self.result, SeatsRule) else None
        return {entry.category: entry.seats for entry in reserved or ()}

    @property
    def categories(self) -> set[str]:
        """The categories of staff that the question's candidates have."""
        return {person.category for option in self.options for person in option.candidates if person.category}

    @property
    def minority_wins(self) -> bool:
        """Whether an answer needs less than half of the votes, so that several may reach the threshold (SEA-16)."""
        return isinstance(self.result, AnswerRule) and self.result.majority.fraction < HALF.fraction

    @property
    def shared_affiliations(self) -> tuple[str, ...]:
        """The trade union affiliations that several candidate lists have in common, ignoring joint lists (SEA-11)."""
        lists = self.options if isinstance(self.result, SeatsRule) else ()
        times = Counter(option.affiliation for option in lists if not option.unions)
        return tuple(affiliation for affiliation, number in times.items() if number > 1)

    @property
    def needs_version_3(self) -> bool:
        """Whether the question uses a field or value that was introduced in format version 3."""
        rule = self.result
        of_voters = isinstance(rule, AnswerRule | MostVotesRule) and rule.of == "voters"
        if self.reserved or self.categories or self.preferential:
            return True
        return bool(self.details or self.attachment or not self.options or of_voters or self.abstentions)

    @property
    def needs_drawing(self) -> bool:
        """Whether a real election must draw lots for the order of this question's options on the ballot (MAN-14)."""
        return isinstance(self.result, SeatsRule) and len(self.options) > 1

    def order_drawing(self, origin: str, name: str) -> DrawingSubject:
        """Return the subject of the drawing of lots that orders this question's two or more options on the ballot.

        `name` is the question's full name.

        Spec: MAN-14
        """
        items = tuple(sorted(self.ids))
        return DrawingSubject.make(purpose="lists", origin=origin, election=b"", contest=name, items=items)

    def lawful(self, answer: Answer, name: str = "") -> Answer:
        """Validate a voter's answer to this question, and return the answer to encrypt.

        A vote for a candidate list with every name struck out becomes a blank vote, and so does a ranking in which
        all options are equal. Options without a grade get the worst.

        A refusal calls the question by `name`, or else by its id.

        Raises:
            ParameterError: The question does not allow it (QST-8); the message does not repeat it.
        """
        check = lawful_ranks if self.ranked else lawful_grades if self.scale else lawful_marks
        return check(self, answer, name or self.id)


def find_none_of_the_above(question: Question, names: Mapping[str, str]) -> str | None:
    """Return which of these options, given as id -> name, is declared or named "None of the above" in a question."""
    if not isinstance(question.result, _OrderingRule):
        return None
    if question.none_of_the_above in names:
        return question.none_of_the_above
    return next((option_id for option_id, name in names.items() if means_none_of_the_above(name)), None)


def with_declared_meaning(question: Question) -> Question:
    """Return a draft's motion with the meaning that will be sealed. Names propose what the draft does not declare.

    `adopting` is left out where the frozen names say the same, since more readers accept a lower version.

    Spec: MAN-18
    """
    if not isinstance(question.result, AnswerRule):
        return question
    options = question.options
    found = set(question.abstentions)
    if not (question.adopting and len(options) - len(found) == 2):
        found |= set(options_named(options, PROPOSED.abstaining)) - {question.adopting}
    abstaining = [option_id for option_id in question.ids if option_id in found]
    if len(abstaining) == len(options) or len(abstaining) != len(found):
        return question
    adopting = question.adopting or adopting_by_name(options, abstaining, PROPOSED)
    if adopting == adopting_by_name(options, abstaining, FROZEN):
        adopting = None
    return question.replace(result=question.result.replace(abstentions=abstaining or None, adopting=adopting))


def in_drawn_order(question: Question, drawing: Drawing) -> Question:
    """Return the question with its options in the order drawn by lot; the drawing must cover exactly these options."""
    by_id = {option.id: option for option in question.options}
    return question.replace(options=tuple(by_id[name] for name in drawing.order), drawing=(drawing,))
