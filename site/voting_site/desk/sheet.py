# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of ballots as it is filled in: plain text, which need not make a valid draft yet."""

from __future__ import annotations

import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields, replace
from itertools import count
from typing import Any, Final, Literal

from django.utils.translation import gettext as _

from evote.encoding.text import plain_words
from evote.manifest import AnswerRule, Candidate, Draft, MostVotesRule, Option, Question, SeatsRule
from evote.manifest.candidates import PLACEHOLDER
from evote.manifest.contests import AnyContest
from evote.manifest.questions import Threshold
from evote.office.list_import import COLUMNS, MAX_LISTS_BYTES
from evote.phrases import Phrase
from evote.tables import BadLine, Faults, UnknownName, read_rows, whole_number
from voting_site.desk.examples import Example
from voting_site.desk.typed import Wrong, tidy

Kind = Literal["lists", "names", "answers", "grades"]
OLDEST: Final = "oldest-candidate"


@dataclass
class Entry:
    """A list, or someone who stands alone. `was` is its id in the draft, and `statement` a file of the election."""

    key: str = ""
    was: str = ""
    name: str = ""
    people: str = ""
    statement: str = ""


@dataclass
class Asked:
    """A question. `was` is its id in the draft; `lines` holds names or answers, one to a line."""

    key: str = ""
    was: str = ""
    kind: str = "answers"
    title: str = ""
    seats: str = ""
    most: str = ""
    method: str = "highest-average"
    struck: str = ""
    tie: str = "lot"
    majority: str = "0/1"
    quorum: str = "0/1"
    lines: str = ""
    parts: list[Entry] = field(default_factory=list)


@dataclass
class Ballot:
    """A contest. `was` is its id in the draft, and `like` the id of the contest whose other settings it has."""

    key: str = ""
    was: str = ""
    like: str = ""
    title: str = ""
    college: str = ""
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


def kind_of(question: Question) -> Kind:
    """Return which fields a question has on the page."""
    rule = question.result
    if isinstance(rule, SeatsRule | MostVotesRule):
        return "lists" if isinstance(rule, SeatsRule) else "names"
    return "answers" if isinstance(rule, AnswerRule) else "grades"


def _written(people: tuple[Candidate, ...], *, ages: bool) -> Iterator[str]:
    return (f"{one.name} ; {one.age_rank}" if ages else one.name for one in people)


def _fraction(threshold: Threshold | None) -> str:
    return f"{threshold.numerator}/{threshold.denominator}" if threshold else "0/1"


def shown(question: Question) -> Asked:
    """Return a question of the draft as the page shows it."""
    rule, kind, ages = question.result, kind_of(question), OLDEST in question.tie_rule
    options = [one for one in question.options if one.id != PLACEHOLDER]

    def entry(option: Option) -> Entry:
        people = "\n".join(_written(option.candidates, ages=ages)) if kind == "lists" else ""
        statement = "".join(one.file for one in option.professions)
        return Entry(was=option.id, name=option.name, people=people, statement=statement)

    lines = (" + ".join(_written(one.candidates, ages=ages)) or one.name for one in options)
    return Asked(
        was=question.id,
        kind=kind,
        title=question.title,
        seats=str(question.seats or ""),
        most=""
        if kind != "names" or question.most == min(question.seats, len(question.options))
        else str(question.most),
        method=getattr(rule, "method", Asked.method),
        struck=getattr(rule, "struck", ""),
        tie=OLDEST if ages else "lot",
        majority=_fraction(getattr(rule, "majority", None)),
        quorum=_fraction(getattr(rule, "quorum", None)),
        lines="" if kind == "lists" else "\n".join(lines),
        parts=list(map(entry, options)) if kind in ("lists", "names") else [],
    )


def from_draft(draft: Draft) -> list[Ballot]:
    """Return the page for a draft."""
    return [_ballot(one, list(map(shown, one.questions))) for one in draft.contests]


def _ballot(contest: AnyContest, questions: list[Asked]) -> Ballot:
    return Ballot(
        was=contest.id, like=contest.id, title=contest.title, college=contest.college, parts=questions
    )


def emptied(asked: Asked) -> Asked:
    """Return a question with the same rules, and nothing to choose from yet but the usual answers."""
    lines = {"answers": _("Yes\nNo"), "grades": _("Very good\nGood\nFair\nPoor")}.get(asked.kind, "")
    lists = [Entry(), Entry()] if asked.kind == "lists" else []
    tie = asked.tie if asked.struck else "lot"  # the law gives a works council's seat to the oldest
    return replace(asked, title="", seats="", most="", tie=tie, lines=lines, parts=lists)


def from_example(draft: Draft, example: Example) -> list[Ballot]:
    """Return the page for a new election: the example's rules without its made-up names."""
    titles = example.contests or (draft.event,)
    return [
        replace(
            _ballot(one, [emptied(shown(one.questions[at])) for at in example.questions]),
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
            ballots.append(replace(ballot, was="", title="", parts=list(map(emptied, ballot.parts))))
            return numbered(ballots)[-1].key
        if deed in ("answers", "names", "grades") and key == ballot.key:
            ballot.parts.append(emptied(Asked(kind=deed, majority="1/2" if deed == "answers" else "0/1")))
            numbered(ballots)
            return ballot.parts[-1].key
        for asked in ballot.parts:
            if deed == "add" and key == asked.key:
                asked.parts.append(Entry())
                numbered(ballots)
                return asked.parts[-1].key
            for entry in asked.parts:
                if deed == "detach" and key == entry.key:
                    entry.statement = ""
                    return key
    if deed == "remove":
        groups: list[list[Any]] = [ballots, *(one.parts for one in ballots)]
        for parts in (*groups, *(asked.parts for one in ballots for asked in one.parts)):
            if len(parts) > 1:
                parts[:] = [one for one in parts if one.key != key]
        return key.rpartition("-")[0]
    return ""


def candidates_in(line: str) -> list[tuple[str, str]]:
    """Return the name and age of everybody on a line. Cells pasted from a spreadsheet may split a name."""
    found = []
    for person in line.split(" + "):
        cells = [tidy(cell) for cell in re.split("[;\t]", person) if cell.strip()]
        age = cells.pop() if len(cells) > 1 and cells[-1][0].isdigit() else ""
        found += [(" ".join(cells), age)] if cells else []
    return found


def fill_from_table(ballots: list[Ballot], table: bytes) -> int:
    """Replace the candidates of the questions that a spreadsheet names; return how many it has."""
    targets = [(one, asked) for one in ballots for asked in one.parts if asked.kind in ("lists", "names")]
    if not targets:
        raise Wrong(_("No question here has candidates."))
    optional = {"contest": len(targets) == 1, "list": any(one.kind == "names" for _one, one in targets)}
    columns = [
        replace(one, optional=True, filled=False) if optional.get(one.name) else one for one in COLUMNS
    ]
    faults = Faults("The lists were not imported: {reason}.", "", "")
    found: dict[int, dict[str, list[tuple[int, str]]]] = {}
    for line, row in read_rows(table, columns, faults, MAX_LISTS_BYTES, least=1):
        person = " ; ".join(
            filter(None, (f"{row['first_name']} {row['candidate']}".strip(), row["born"] or row["age"]))
        )
        try:
            at = _target_of(targets, row["contest"])
        except BadLine as fault:
            faults.add(line, fault)
            continue
        name = row["name"] or row["list"] or (person if targets[at][1].kind == "names" else "")
        lists = found.setdefault(at, {})
        name = next((one for one in lists if one.casefold() == name.casefold()), name)
        lists.setdefault(name, []).append((whole_number(row["position"]) or line, person))
    faults.refuse_if_any()
    for at, lists in found.items():
        _fill(
            targets[at][1], {name: [one for _place, one in sorted(people)] for name, people in lists.items()}
        )
    return sum(len(people) for lists in found.values() for people in lists.values())


def _target_of(targets: list[tuple[Ballot, Asked]], cell: str) -> int:
    """Find the one question whose titles have all the words of a cell."""
    if len(targets) == 1:
        return 0
    words = set(plain_words(cell))
    names = [" ".join((one.title, one.college, asked.title, one.was or one.like)) for one, asked in targets]
    exact = [at for at, (one, _asked) in enumerate(targets) if set(plain_words(one.title)) == words]
    found = (
        exact if len(exact) == 1 else [at for at, one in enumerate(names) if words <= set(plain_words(one))]
    )
    if len(found) != 1:
        raise UnknownName(Phrase("contest"), cell, [one.title for one, _asked in targets])
    return found[0]


def _fill(asked: Asked, lists: Mapping[str, list[str]]) -> None:
    if asked.kind == "names":
        asked.lines = "\n".join(" + ".join(people) for people in lists.values())
        return
    before = {one.name.casefold(): one for one in asked.parts}
    asked.parts = [
        replace(before.get(name.casefold(), Entry()), name=name, people="\n".join(people))
        for name, people in lists.items()
    ]
