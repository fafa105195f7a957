# SPDX-License-Identifier: GPL-3.0-or-later
"""The form for ballots and candidates as unvalidated text, and its conversion from a draft or a POST request."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields, replace
from itertools import count
from typing import Any, Final, Literal

from django.utils.translation import gettext as _

from evote._core.manifest.ballot_options import PLACEHOLDER_OPTION_ID
from evote._core.manifest.contests import AnyContest
from evote._core.manifest.motion_answer_recognition import abstention_options
from evote._core.manifest.option_names import means_none_of_the_above
from evote._core.manifest.result_rules import AnswerRule, uses_ages
from evote._core.manifest.substitute_contest_pairing import is_titled_substitutes
from evote.manifest import (
    Candidate,
    Draft,
    JudgmentRule,
    MostVotesRule,
    Option,
    Question,
    RankingRule,
    SeatsRule,
)
from evote.office.readers.agenda.items import is_meant_as_age
from evote.office.readers.candidates.targets import option_kind
from voting_site.desk.election_templates import ElectionTemplate
from voting_site.desk.prepare import list_rule_fields, majority_quorum_fields
from voting_site.desk.prepare.candidate_lines import (
    CandidateLine,
    candidate_line,
    reserved_text,
    split_line,
)
from voting_site.desk.tie_rule_text import ties_in_words
from voting_site.form_validation import clean_line

Kind = Literal["lists", "names", "answers", "grades", "ranking", "judgment"]
OLDEST: Final = "oldest-candidate"
FULL, SUBSTITUTES = "full", "substitutes"
PEOPLE, PROPOSALS = "people", "proposals"
_FINAL_DATE: Final = re.compile(r"(.*?\S)[ ,]+([0-9]{1,4}[-/.][0-9]{1,2}[-/.][0-9]{2,4})")


@dataclass
class OptionForm:
    """The fields of one candidate list or individual candidate in the form for editing ballots.

    Attributes:
        was: The option's id in the draft; empty if it is new.
        unions: The split of a joint list's votes, one union per line.
        statement: The name of its attached PDF.
    """

    key: str = ""
    was: str = ""
    name: str = ""
    people: str = ""
    affiliation: str = ""
    unions: str = ""
    statement: str = ""


@dataclass
class QuestionForm:
    """The fields of one question in the form for editing ballots.

    `was` is its id in the election draft; `lines` holds candidates' names or answers, one per line.

    Attributes:
        tie: The last step of the tie rule; `tie_first` names the steps before it.
        other_majority: A fraction that is not on offer; it overrides `majority`. Likewise `other_quorum`.
        options: Whether a ranking or a judgment is of `PEOPLE` or `PROPOSALS`.
        grades: A judgment's grades, one per line.
        nobody: Not empty if nobody stands.
        abstention: Not empty if abstaining is offered after the answers.
        none_name: The name of the draft's "None of the above", which may be worded in any way.
        none_wins: Not empty if that line is to count like any other.
        details: The text that is voted on, a paragraph to a line; `statement` is its file.
        after: How many of the motions in the ballot's box come before this question; empty for all.
        becomes: What the organiser says became of a motion whose line has left the box.
    """

    key: str = ""
    was: str = ""
    kind: str = "answers"
    title: str = ""
    seats: str = ""
    reserved: str = ""
    reserved_to: str = OLDEST
    most: str = ""
    method: str = "highest-average"
    threshold: str = ""
    threshold_strict: str = ""
    bonus_seats: str = ""
    struck: str = ""
    tie: str = "lot"
    tie_first: str = ""
    majority: str = "0/1"
    other_majority: str = ""
    of: str = "valid"
    quorum: str = "0/1"
    other_quorum: str = ""
    quorum_of: str = "votes"
    none_name: str = ""
    none_wins: str = ""
    lines: str = ""
    options: str = PEOPLE
    grades: str = ""
    nobody: str = ""
    abstention: str = ""
    details: str = ""
    statement: str = ""
    after: str = ""
    becomes: str = ""
    parts: list[OptionForm] = field(default_factory=list)

    @property
    def is_motion(self) -> bool:
        """Whether one of its answers wins."""
        return self.kind == "answers"

    @property
    def has_quorum(self) -> bool:
        """Whether it has a quorum of its own."""
        return self.quorum != "0/1" or bool(self.other_quorum.strip())

    @property
    def has_list_rules(self) -> bool:
        """Whether it has a rule that only some regimes allow."""
        return bool(
            self.threshold
            or self.bonus_seats
            or self.method == "sainte-lague"
            or self.tie == "youngest-candidate"
        )

    @property
    def uses_ages(self) -> bool:
        """Whether a tie goes by age, so that every candidate needs one."""
        return uses_ages([self.tie])

    @property
    def has_people(self) -> bool:
        """Whether the ballot question is a choice of candidates or candidate lists, as opposed to texts."""
        return self.options != PROPOSALS if self.is_preferential else self.has_seats

    @property
    def is_preferential(self) -> bool:
        """Whether it is a ranking or a majority judgment."""
        return self.kind in ("ranking", "judgment")

    @property
    def has_seats(self) -> bool:
        """Whether its options compete for seats."""
        return self.is_preferential or self.kind in ("lists", "names")

    def name_in(self, line: str) -> str:
        """Return one of `lines` without any ages."""
        return " + ".join(name for name, _age in candidates_in(line)) if self.has_people else clean_line(line)

    @property
    def none_line(self) -> str:
        """The name in `lines` that reads as "None of the above", or ""."""
        names = list(filter(None, map(self.name_in, self.lines.splitlines())))
        if not self.has_seats or len(names) < 2:
            return ""
        return self.none_name if self.none_name in names else next(filter(means_none_of_the_above, names), "")

    @property
    def none_of_the_above(self) -> str:
        """The name of the option that a winner must come ahead of, or ""."""
        return "" if self.none_wins else self.none_line

    def people_in(self, text: str) -> list[tuple[str, str]]:
        """Return the name and age of each candidate in one of the question's fields."""
        lines = (split_line(line).person if self.struck else line for line in text.splitlines())
        return [candidate for line in lines for candidate in candidates_in(line)]

    def details_in(self, text: str) -> dict[str, CandidateLine]:
        """Return the sex and category of each candidate in a field, by name; only a works council has them."""
        lines = map(split_line, text.splitlines() if self.struck else ())
        return {name: line for line in lines for name, _age in candidates_in(line.person)}

    @property
    def first_in_a_tie(self) -> str:
        """A description of the tie-breaking criteria that apply before the last one (the form field `tie`)."""
        return ties_in_words(self.tie_first.split())

    @property
    def first_tie_choices(self) -> dict[str, str]:
        """The choices for `tie_first`, each with its description; the present one is among them."""
        return {
            steps: ties_in_words(steps.split()) for steps in (*list_rule_fields.TIE_STEPS, self.tie_first)
        }


@dataclass
class BallotForm:
    """The fields of one contest in the form for editing ballots.

    `was` is its id in the election draft. Settings that the form does not show come from the contest `like`.

    `role` is `FULL` or `SUBSTITUTES` in a works council, and otherwise empty. `quorum` is that of the whole ballot.

    `motions` is the text of its box of motions, if it has one, and the fields after it are the rules that these share:
    see `motion_box`.
    """

    key: str = ""
    was: str = ""
    like: str = ""
    title: str = ""
    college: str = ""
    role: str = ""
    quorum: str = "0/1"
    other_quorum: str = ""
    quorum_of: str = "votes"
    motions: str | None = None
    lines: str = ""
    abstention: str = ""
    majority: str = "1/2"
    other_majority: str = ""
    of: str = "valid"
    parts: list[QuestionForm] = field(default_factory=list)

    @property
    def takes_quorum(self) -> bool:
        """Whether the page asks for its quorum. Lists have their own, of valid votes, or none."""
        has_one = self.quorum != "0/1" or bool(self.other_quorum)
        return has_one or all(part.kind != "lists" for part in self.parts)


def assign_keys(ballots: list[BallotForm]) -> list[BallotForm]:
    """Give every contest, question and option of the editing form the prefix of its field names, such as `b0-1-2`."""
    for b, ballot in enumerate(ballots):
        ballot.key = f"b{b}"
        for q, question_form in enumerate(ballot.parts):
            question_form.key = f"b{b}-{q}"
            for e, entry in enumerate(question_form.parts):
                entry.key = f"b{b}-{q}-{e}"
    return ballots


def questions_of(ballots: list[BallotForm]) -> list[QuestionForm]:
    """Return the questions of all ballots, in order."""
    return [question_form for ballot in ballots for question_form in ballot.parts]


def attachable_parts(ballots: list[BallotForm]) -> list[QuestionForm | OptionForm]:
    """Return all questions and options of the ballot-editing form: the items to which a PDF can be attached."""
    questions = questions_of(ballots)
    return [*questions, *(entry for question_form in questions for entry in question_form.parts)]


def question_kind(question: Question) -> Kind:
    """Return what a ballot question offers, which decides its editing fields."""
    rule = question.result
    if isinstance(question.result, RankingRule | JudgmentRule):
        return question.result.rule
    if isinstance(rule, SeatsRule | MostVotesRule):
        return "lists" if isinstance(rule, SeatsRule) else "names"
    return "answers" if isinstance(rule, AnswerRule) else "grades"


def _candidate_lines(people: tuple[Candidate, ...], sexes: Mapping[str, str], *, ages: bool) -> Iterator[str]:
    return (
        candidate_line(
            person.name, str(person.age_rank or "") * ages, sexes.get(person.name, ""), person.category or ""
        )
        for person in people
    )


def final_abstention(question: Question) -> Option | None:
    """Return a question's last answer if it is the "Abstention" that the editing form's checkbox adds, else None."""
    last = (option for option in question.options[-1:] if option.id in abstention_options(question))
    return next((option for option in last if option.name == "Abstention"), None)  # in both languages


def _option_form(option: Option, sexes: Mapping[str, str], *, is_list: bool, ages: bool) -> OptionForm:
    entry = OptionForm(
        was=option.id,
        name=option.name,
        statement="".join(profession.file for profession in option.professions),
    )
    if is_list:
        entry.people = "\n".join(_candidate_lines(option.candidates, sexes, ages=ages))
        entry.affiliation = "" if option.affiliation == option.name else option.affiliation
        entry.unions = "\n".join(f"{union.name} ; {union.parts}" for union in option.unions)
    return entry


def from_question(question: Question, sexes: Mapping[str, str] | None = None) -> QuestionForm:
    """Return the fields of the ballot-editing form filled in from one question of the election draft."""
    rule = question.result
    kind = question_kind(question)
    by_age = next((step for step in question.tie_rule if uses_ages([step])), "")
    ages = bool(by_age)
    threshold = getattr(rule, "threshold", None)
    abstention = final_abstention(question)
    options = [
        option for option in question.options if option.id != PLACEHOLDER_OPTION_ID and option != abstention
    ]
    entries = [_option_form(option, sexes or {}, is_list=kind == "lists", ages=ages) for option in options]
    lines = (
        " + ".join(_candidate_lines(option.candidates, {}, ages=ages)) or option.name for option in options
    )
    majority, other_majority = majority_quorum_fields.to_fields(getattr(rule, "majority", None))
    quorum, other_quorum = majority_quorum_fields.to_fields(getattr(rule, "quorum", None))
    is_usual = question.most == min(question.seats, len(question.options) or 1)
    none_name = "".join(option.name for option in options if option.id == question.none_of_the_above)
    none_wins = not none_name and any(means_none_of_the_above(option.name) for option in options)
    return QuestionForm(
        was=question.id,
        kind=kind,
        title=question.title,
        seats=str(question.seats or ""),
        reserved=reserved_text(question.reserved),
        most="" if kind != "names" or is_usual else str(question.most),
        method=getattr(rule, "method", QuestionForm.method),
        threshold=list_rule_fields.threshold_text(threshold),
        threshold_strict="on" if threshold and threshold.strict else "",
        bonus_seats=str(getattr(rule, "bonus_seats", None) or ""),
        struck=getattr(rule, "struck", ""),
        tie=by_age or ("run-off" if "run-off" in question.tie_rule else "lot"),
        tie_first=" ".join(step for step in question.tie_rule if step not in ("lot", "run-off", by_age)),
        majority=majority,
        other_majority=other_majority,
        of=getattr(rule, "of", QuestionForm.of),
        quorum=quorum,
        other_quorum=other_quorum,
        quorum_of="people" if question.quorum_counts_people else "votes",
        reserved_to=question.reserved_to or OLDEST,
        none_name=none_name,
        none_wins="on" if none_wins else "",
        lines="" if kind == "lists" else "\n".join(lines),
        options=option_kind(question) or PEOPLE,
        grades="\n".join(question.result.grades if isinstance(question.result, JudgmentRule) else ()),
        nobody="" if question.options else "on",
        abstention="on" if abstention else "",
        details="\n".join(question.details or ()),
        statement=question.attachment.file if question.attachment else "",
        parts=(entries or [OptionForm()] * (kind == "lists")) if question.seats else [],
    )


def from_draft(draft: Draft, sexes: Mapping[tuple[str, str], str] | None = None) -> list[BallotForm]:
    """Return the form for editing ballots, filled in from an election draft and its `CouncilDetails.sexes`."""
    ballots = []
    for contest in draft.contests:
        own = {name: sex for (contest_id, name), sex in (sexes or {}).items() if contest_id == contest.id}
        ballots.append(
            _ballot_form(draft, contest, [from_question(question, own) for question in contest.questions])
        )
    return ballots


def _ballot_form(draft: Draft, contest: AnyContest, questions: list[QuestionForm]) -> BallotForm:
    ballot = BallotForm(
        was=contest.id, like=contest.id, title=contest.title, college=contest.college, parts=questions
    )
    ballot.quorum, ballot.other_quorum = majority_quorum_fields.to_fields(contest.quorum)
    ballot.quorum_of = contest.quorum_of or "votes"
    if len(questions) == 1 and questions[0].is_preferential and questions[0].title == contest.title:
        questions[0].title = ""  # so that it follows the ballot's
    if len(questions) == 1 and questions[0].struck:
        ballot.role = SUBSTITUTES if contest.id in draft.pairs or is_titled_substitutes(contest) else FULL
    return ballot


def emptied(question_form: QuestionForm) -> QuestionForm:
    """Return a copy of a question's editing form that keeps its counting rules but has no title or candidates.

    Its answers or grades are reset to the default ones.
    """
    lines = {"answers": _("Yes\nNo"), "grades": _("Very good\nGood\nFair\nPoor")}.get(question_form.kind, "")
    lists = [OptionForm(), OptionForm()] if question_form.kind == "lists" else []
    # The law gives a works council's seat to the oldest.
    tie = question_form.tie if question_form.struck or question_form.has_list_rules else "lot"
    texts = dict.fromkeys(("title", "seats", "reserved", "most", "nobody", "details", "statement"), "")
    if question_form.bonus_seats.strip() not in ("", "0"):
        texts["bonus_seats"] = list_rule_fields.UNKNOWN_BONUS
    if question_form.is_preferential:
        texts["seats"] = "1"
    if question_form.kind == "judgment":
        texts["grades"] = _("Excellent\nVery good\nGood\nFair\nPoor")
    return replace(question_form, tie=tie, lines=lines, parts=lists, none_name="", none_wins="", **texts)


def new_question(kind: str) -> QuestionForm:
    """Return an empty question with the usual rules: a motion needs more than half, and people the most votes."""
    return emptied(QuestionForm(kind=kind, majority="1/2" if kind == "answers" else "0/1"))


def from_template(draft: Draft, template: ElectionTemplate) -> list[BallotForm]:
    """Return the ballot-editing form for a new election: the election template's rules, without its sample names."""
    ballots = []
    for contest, title in zip(draft.contests, template.contests or (draft.event,), strict=False):
        questions = [emptied(from_question(contest.questions[index])) for index in template.questions]
        # People are elected by most votes, whatever majority the library's template shows as an example.
        questions = [new_question("names") if each.kind == "names" else each for each in questions]
        ballot = _ballot_form(draft, contest, questions)
        ballots.append(replace(ballot, was="", title=str(title), college=_("All voters")))
    return ballots


def from_form(form: Mapping[str, Any]) -> list[BallotForm]:
    """Parse the form for editing ballots from submitted POST data."""

    def read(kinds: tuple[Any, ...], prefix: str) -> list[Any]:
        kind, *inner = kinds
        texts = [form_field.name for form_field in fields(kind) if form_field.name not in ("key", "parts")]
        found = []
        for key in (f"{prefix}{number}" for number in count()):
            if f"{key}-was" not in form:
                break
            values = {name: form[f"{key}-{name}"] for name in texts if f"{key}-{name}" in form}
            values = {name: text.replace("\r\n", "\n") for name, text in values.items()}
            found.append(kind(key, **values, **({"parts": read(tuple(inner), f"{key}-")} if inner else {})))
        return found

    return read((BallotForm, QuestionForm, OptionForm), "b")


def to_form(ballots: list[BallotForm]) -> dict[str, str]:
    """Return the POST data that `from_form` would parse into these ballots."""
    parts: list[Any] = [*ballots, *attachable_parts(ballots)]
    return {
        f"{part.key}-{name}": text
        for part in parts
        for name, text in vars(part).items()
        if isinstance(text, str)
    }


def ballot_like(model: BallotForm, role: str, college: str) -> BallotForm:
    """Return a new ballot with the model's rules. Its seats are empty, so that nobody saves it without giving them."""
    title = {FULL: _("Full members"), SUBSTITUTES: _("Substitutes")}.get(role, "")
    parts = list(map(emptied, model.parts))
    motions = None if model.motions is None else ""
    return replace(model, was="", title=title, college=college, role=role, motions=motions, parts=parts)


def candidates_in(line: str) -> list[tuple[str, str]]:
    """Parse a typed line of candidates into pairs of name and age (a date of birth, a rank by age, or empty).

    Cells that were pasted from a spreadsheet are joined again. A line without an age keeps its semicolons.
    """
    found = []
    for person in line.split(" + "):
        cells = [clean_line(cell) for cell in re.split("[;\t]", person) if cell.strip()]
        if len(cells) > 1 and is_meant_as_age(cells[-1]):
            found.append((" ".join(cells[:-1]), cells[-1]))
        elif cells and (dated := _FINAL_DATE.fullmatch(cells[-1])):
            found.append((" ".join([*cells[:-1], dated[1]]), dated[2]))
        elif cells:
            found.append((clean_line(person).strip("; "), ""))
    return found
