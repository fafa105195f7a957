# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of ballots as it is filled in: plain text, which need not make a valid draft yet."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields, replace
from itertools import count
from typing import Any, Final, Literal

from django.utils.translation import gettext as _

from evote.manifest import AnswerRule, Candidate, Draft, MostVotesRule, Option, Question, SeatsRule
from evote.manifest.candidate_checks import PLACEHOLDER
from evote.manifest.contests import AnyContest
from evote.manifest.motions import abstentions
from evote.manifest.substitute_pairs import is_named_substitutes
from voting_site.desk import thresholds
from voting_site.desk.election_templates import Example
from voting_site.desk.form_errors import tidy
from voting_site.desk.tie_rule_text import ties_in_words

Kind = Literal["lists", "names", "answers", "grades"]
OLDEST: Final = "oldest-candidate"
FULL, SUBSTITUTES = "full", "substitutes"
_FINAL_DATE: Final = re.compile(r"(.*?\S)[ ,]+([0-9]{1,4}[-/.][0-9]{1,2}[-/.][0-9]{2,4})")


@dataclass
class Entry:
    """A list, or someone who stands alone. `was` is its id in the draft, and `statement` a file of the election.

    `unions` is the split of a joint list, one union to a line.
    """

    key: str = ""
    was: str = ""
    name: str = ""
    people: str = ""
    affiliation: str = ""
    unions: str = ""
    statement: str = ""


@dataclass
class Asked:
    """A question. `was` is its id in the draft; `lines` holds names or answers, one to a line.

    Attributes:
        tie: The last step of the tie rule; `tie_first` names the steps before it, which the page only shows.
        other_majority: A fraction that is not on offer; it overrides `majority`. Likewise `other_quorum`.
        nobody: Not empty if nobody stands.
        abstention: Not empty if abstaining is offered after the answers.
        details: The text that is voted on, a paragraph to a line; `statement` is its file.
    """

    key: str = ""
    was: str = ""
    kind: str = "answers"
    title: str = ""
    seats: str = ""
    most: str = ""
    method: str = "highest-average"
    struck: str = ""
    tie: str = "lot"
    tie_first: str = ""
    majority: str = "0/1"
    other_majority: str = ""
    of: str = "valid"
    quorum: str = "0/1"
    other_quorum: str = ""
    lines: str = ""
    nobody: str = ""
    abstention: str = ""
    details: str = ""
    statement: str = ""
    parts: list[Entry] = field(default_factory=list)

    @property
    def has_people(self) -> bool:
        """Whether it elects people."""
        return self.kind in ("lists", "names")

    @property
    def first_in_a_tie(self) -> str:
        """What settles a tie before `tie` does, in words."""
        return ties_in_words(self.tie_first.split())


@dataclass
class Ballot:
    """A contest. `was` is its id in the draft, and `like` the id of the contest whose other settings it has.

    `role` is `FULL` or `SUBSTITUTES` in a works council, and otherwise empty.
    """

    key: str = ""
    was: str = ""
    like: str = ""
    title: str = ""
    college: str = ""
    role: str = ""
    parts: list[Asked] = field(default_factory=list)


def numbered(ballots: list[Ballot]) -> list[Ballot]:
    """Give every part the key with which the names of its fields begin."""
    for b, ballot in enumerate(ballots):
        ballot.key = f"b{b}"
        for q, asked in enumerate(ballot.parts):
            asked.key = f"b{b}-{q}"
            for e, entry in enumerate(asked.parts):
                entry.key = f"b{b}-{q}-{e}"
    return ballots


def with_files(ballots: list[Ballot]) -> list[Asked | Entry]:
    """Return the parts to which a file can be attached."""
    questions = [asked for one in ballots for asked in one.parts]
    return [*questions, *(entry for asked in questions for entry in asked.parts)]


def kind_of(question: Question) -> Kind:
    """Return which fields a question has on the page."""
    rule = question.result
    if isinstance(rule, SeatsRule | MostVotesRule):
        return "lists" if isinstance(rule, SeatsRule) else "names"
    return "answers" if isinstance(rule, AnswerRule) else "grades"


def _written(people: tuple[Candidate, ...], *, ages: bool) -> Iterator[str]:
    return (f"{one.name} ; {one.age_rank}" if ages else one.name for one in people)


def final_abstention(question: Question) -> Option | None:
    """Return a question's last answer if it is the one that the page's box adds; other abstentions stay lines."""
    last = (one for one in question.options[-1:] if one.id in abstentions(question))
    return next((one for one in last if one.name == "Abstention"), None)  # in both languages


def _entry(option: Option, *, is_list: bool, ages: bool) -> Entry:
    entry = Entry(was=option.id, name=option.name, statement="".join(one.file for one in option.professions))
    if is_list:
        entry.people = "\n".join(_written(option.candidates, ages=ages))
        entry.affiliation = "" if option.affiliation == option.name else option.affiliation
        entry.unions = "\n".join(f"{one.name} ; {one.parts}" for one in option.unions)
    return entry


def shown(question: Question) -> Asked:
    """Return a question of the draft as the page shows it."""
    rule, kind, ages = question.result, kind_of(question), OLDEST in question.tie_rule
    abstention = final_abstention(question)
    options = [one for one in question.options if one.id != PLACEHOLDER and one != abstention]
    entries = [_entry(one, is_list=kind == "lists", ages=ages) for one in options]
    lines = (" + ".join(_written(one.candidates, ages=ages)) or one.name for one in options)
    majority, other_majority = thresholds.shown(getattr(rule, "majority", None))
    quorum, other_quorum = thresholds.shown(getattr(rule, "quorum", None))
    is_usual = question.most == min(question.seats, len(question.options) or 1)
    return Asked(
        was=question.id,
        kind=kind,
        title=question.title,
        seats=str(question.seats or ""),
        most="" if kind != "names" or is_usual else str(question.most),
        method=getattr(rule, "method", Asked.method),
        struck=getattr(rule, "struck", ""),
        tie=OLDEST if ages else "lot",
        tie_first=" ".join(one for one in question.tie_rule if one not in ("lot", OLDEST)),
        majority=majority,
        other_majority=other_majority,
        of=getattr(rule, "of", Asked.of),
        quorum=quorum,
        other_quorum=other_quorum,
        lines="" if kind == "lists" else "\n".join(lines),
        nobody="" if question.options else "on",
        abstention="on" if abstention else "",
        details="\n".join(question.details or ()),
        statement=question.attachment.file if question.attachment else "",
        parts={"lists": entries or [Entry()], "names": entries}.get(kind, []),
    )


def from_draft(draft: Draft) -> list[Ballot]:
    """Return the page for a draft."""
    return [_ballot(draft, one, list(map(shown, one.questions))) for one in draft.contests]


def _ballot(draft: Draft, contest: AnyContest, questions: list[Asked]) -> Ballot:
    ballot = Ballot(
        was=contest.id, like=contest.id, title=contest.title, college=contest.college, parts=questions
    )
    if len(questions) == 1 and questions[0].struck:
        ballot.role = SUBSTITUTES if contest.id in draft.pairs or is_named_substitutes(contest) else FULL
    return ballot


def emptied(asked: Asked) -> Asked:
    """Return a question with the same rules, and nothing to choose from yet but the usual answers."""
    lines = {"answers": _("Yes\nNo"), "grades": _("Very good\nGood\nFair\nPoor")}.get(asked.kind, "")
    lists = [Entry(), Entry()] if asked.kind == "lists" else []
    tie = asked.tie if asked.struck else "lot"  # the law gives a works council's seat to the oldest
    texts = dict.fromkeys(("title", "seats", "most", "nobody", "details", "statement"), "")
    return replace(asked, tie=tie, lines=lines, parts=lists, **texts)


def from_example(draft: Draft, example: Example) -> list[Ballot]:
    """Return the page for a new election: the example's rules without its made-up names."""
    titles = example.contests or (draft.event,)
    return [
        replace(
            _ballot(draft, one, [emptied(shown(one.questions[at])) for at in example.questions]),
            was="",
            title=str(title),
            college=_("All voters"),
        )
        for one, title in zip(draft.contests, titles, strict=False)
    ]


def from_form(form: Mapping[str, Any]) -> list[Ballot]:
    """Read the page back."""

    def read(kinds: tuple[Any, ...], prefix: str) -> list[Any]:
        kind, *inner = kinds
        texts = [one.name for one in fields(kind) if one.name not in ("key", "parts")]
        found = []
        for key in (f"{prefix}{number}" for number in count()):
            if f"{key}-was" not in form:
                break
            given = {name: form[f"{key}-{name}"] for name in texts if f"{key}-{name}" in form}
            given = {name: text.replace("\r\n", "\n") for name, text in given.items()}
            found.append(kind(key, **given, **({"parts": read(tuple(inner), f"{key}-")} if inner else {})))
        return found

    return read((Ballot, Asked, Entry), "b")


def rearrange(ballots: list[Ballot], order: str) -> str:
    """Do what a button says, such as «add b0-1» or «remove b0-1-2»; return the key of the part to look at."""
    deed, _space, key = order.partition(" ")
    for ballot in ballots:
        if deed == "copy" and key == ballot.key:
            copies = _copies(ballot)
            numbered([*ballots, *copies])
            ballots += copies
            return copies[0].key
        if deed in ("answers", "names", "grades") and key == ballot.key:
            ballot.parts.append(emptied(Asked(kind=deed, majority="1/2" if deed == "answers" else "0/1")))
            numbered(ballots)
            return ballot.parts[-1].key
        for asked in ballot.parts:
            if deed == "add" and key == asked.key:
                asked.parts.append(Entry())
                numbered(ballots)
                return asked.parts[-1].key
    for part in with_files(ballots):
        if deed == "detach" and key == part.key:
            part.statement = ""
            return key
    if deed == "remove":
        groups: list[list[Any]] = [ballots, *(one.parts for one in ballots)]
        for parts in (*groups, *(asked.parts for one in ballots for asked in one.parts)):
            if len(parts) > 1:
                parts[:] = [one for one in parts if one.key != key]
        return key.rpartition("-")[0]
    return ""


def _copies(ballot: Ballot) -> list[Ballot]:
    """Return an empty ballot with the same rules; for a works council, the two of another college."""
    kinds = ((FULL, _("Full members")), (SUBSTITUTES, _("Substitutes"))) if ballot.role else (("", ""),)
    college = "" if ballot.role else ballot.college
    return [
        replace(
            ballot, was="", title=title, college=college, role=role, parts=list(map(emptied, ballot.parts))
        )
        for role, title in kinds
    ]


def candidates_in(line: str) -> list[tuple[str, str]]:
    """Return the name and age of everybody on a line. Cells pasted from a spreadsheet may split a name."""
    found = []
    for person in line.split(" + "):
        cells = [tidy(cell) for cell in re.split("[;\t]", person) if cell.strip()]
        age = cells.pop() if len(cells) > 1 and cells[-1][0].isdigit() else ""
        if cells and not age and (dated := _FINAL_DATE.fullmatch(cells[-1])):
            cells[-1], age = dated.groups()
        found += [(" ".join(cells), age)] if cells else []
    return found
