# SPDX-License-Identifier: GPL-3.0-or-later
"""From the page of ballots to the draft. What the page does not show stays as the manifest has it."""

from __future__ import annotations

import hashlib
import re
from collections.abc import Sequence
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from django.utils.translation import gettext as _

from evote.board.record_folder import ElectionFolder
from evote.disk import is_file
from evote.errors import ParameterError
from evote.files import read_bounded, write_durably
from evote.manifest import (
    AnswerRule,
    Candidate,
    CandidateList,
    Contest,
    CountsRule,
    Draft,
    MostVotesRule,
    Option,
    Profession,
    Question,
)
from evote.manifest.contests import AnyContest
from evote.manifest.questions import Threshold
from evote.office.ages import Ages
from evote.office.lists import MAX_PROFESSION_BYTES, in_drawn_order
from evote.tables import whole_number
from evote.tables.dates import holds_a_date
from voting_site.desk.sheet import OLDEST, Asked, Ballot, Entry, candidates_in, kind_of, shown
from voting_site.desk.shelf import slug, unique
from voting_site.desk.typed import EveryFault, Wrong, number_of, said, text_of, tidy


def keep_statement(folder: Path, data: bytes, place: str) -> str:
    """Put a list's statement into the election's folder, and return its name there."""
    if b"%PDF-" not in data[:1024]:
        raise Wrong(_("This file is not a PDF. Export the statement as a PDF, then add it again."), place)
    name = f"{hashlib.sha256(data).hexdigest()[:16]}.pdf"
    write_durably(ElectionFolder(folder).professions / name, data)
    return name


def with_ballots(folder: Path, draft: Draft, ballots: Sequence[Ballot]) -> Draft:
    """Return the draft with the contests of a page; raise `Wrong` for the first field that cannot stay."""
    known = {one.id: one for one in draft.contests}
    taken = {one.was for one in ballots} | {one.id for one in draft.counting.units if one.id != one.contest}
    contests, units = [], list[object]()
    for ballot in ballots:
        if ballot.like not in known or not ballot.parts:
            raise Wrong(_("The draft was changed elsewhere. Open this page again."))
        contest = _contest(folder, known[ballot.like], ballot)
        if ballot.was == contest.id:
            units += draft.units_of(contest.id)
        else:
            name = unique(slug(contest.title).removeprefix("sign-") or "ballot", taken)
            contest = _renamed(contest, name)
            units += Draft.usual({"contests": [contest]})["counting"]["units"]
        contests.append(contest)
    return draft.replace(contests=contests, counting=draft.counting.replace(units=units))


def _renamed(contest: AnyContest, name: str) -> AnyContest:
    """Make a contest of its own from another's settings."""
    for question in contest.questions:
        contest = contest.with_question(question.replace(drawing=()))
    return contest.replace(id=name, sections=[{"id": "all", "name": contest.college}])


def _contest(folder: Path, old: AnyContest, ballot: Ballot) -> AnyContest:
    title = text_of(ballot.title, f"{ballot.key}-title", missing=_("Give this ballot a title."))
    college = text_of(ballot.college, f"{ballot.key}-college", missing=_("Say who votes on this ballot."))
    named = {"title": title, "college": college, "body": title if old.body == old.title else old.body}
    before = {one.id: one for one in old.questions}
    taken = {one.was for one in ballot.parts if ballot.was}
    questions = []
    for asked in ballot.parts:
        was = before.get(asked.was) or _first_of(asked)
        alone = len(ballot.parts) == 1 and asked.kind in ("lists", "names")
        has_own_title = ballot.was and was.title != old.title and asked.title.strip()
        typed = title if alone and not has_own_title else asked.title
        missing = _("Say what is elected.") if asked.kind in ("lists", "names") else _("Write the question.")
        heading = text_of(typed, f"{asked.key}-title", missing=missing)
        name = was.id if ballot.was and asked.was else unique(slug(heading, 30) or "question", taken)
        questions.append(_question(folder, was, asked).replace(id=name, title=heading))
    if isinstance(old, Contest):
        rules = {name: getattr(questions[0].result, name) for name in ("seats", "method", "tie_rule")}
        return old.with_question(questions[0]).replace(**named, **rules)
    return old.replace(**named, questions=questions)


def _first_of(asked: Asked) -> Question:
    """Return the rules of a question that was added on the page."""
    rule = {"names": MostVotesRule.make(seats=1), "grades": CountsRule.make(grades=True)}.get(asked.kind)
    options = [Option.make(id="new", name="?")]
    return Question.make(id="new", title="?", options=options, result=rule or AnswerRule.make())


def _question(folder: Path, old: Question, asked: Asked) -> Question:
    if asked.kind != kind_of(old):
        raise Wrong(_("The draft was changed elsewhere. Open this page again."))
    before, rule = shown(old), old.result
    changes: dict[str, object] = {}
    if old.seats:
        changes["seats"] = number_of(asked.seats, f"{asked.key}-seats", 1000, _("Seats to fill"))
        if asked.tie != before.tie:
            changes["tie_rule"] = (*(one for one in old.tie_rule if one not in ("lot", OLDEST)), asked.tie)
    changes |= {name: getattr(asked, name) for name in ("method", "struck") if hasattr(rule, name)}
    changes |= {
        name: _threshold(getattr(asked, name)) for name in ("majority", "quorum") if hasattr(rule, name)
    }
    question = old.replace(result=rule.replace(**changes))
    question = question.replace(options=_options(folder, question, asked, before), drawing=())
    if asked.kind == "names":
        most = number_of(asked.most, f"{asked.key}-most", len(question.options)) if asked.most.strip() else 0
        most = most or min(question.seats, len(question.options))
        question = question.replace(most=most, least=min(old.least, most))
    for drawing in old.drawing:
        if sorted(question.ids) == list(drawing.subject.items):
            return in_drawn_order(question, drawing)
    return question


def _threshold(typed: str) -> Threshold:
    found = re.fullmatch(r"([0-9]{1,4})/([0-9]{1,4})", typed)
    return Threshold.make(numerator=int(found[1]) if found else 0, denominator=int(found[2]) if found else 1)


@dataclass(frozen=True)
class _Typed:
    """An option as it was typed, and the field to correct."""

    name: str
    people: list[tuple[str, str]]
    entry: Entry
    place: str


def _typed(asked: Asked, old: Question) -> list[_Typed]:
    if asked.kind == "lists":
        return [_list(one) for one in asked.parts if one.name.strip() or one.people.strip()]
    place, lines = f"{asked.key}-lines", list(filter(str.strip, asked.lines.splitlines()))
    known = {tuple(each.name for each in one.candidates) or (one.name,): one for one in old.options}
    entries, found = {one.was: one for one in asked.parts}, []
    for line in lines:
        people = candidates_in(line) if asked.kind == "names" else [(tidy(line), "")]
        names = tuple(name for name, _age in people)
        was = known.get(names)
        name = was.name if was else f" {_('and')} ".join(names)
        without = asked.kind != "names" or (was and not was.candidates and asked.tie != OLDEST)
        entry = entries.get(was.id, Entry(was=was.id)) if was else Entry()
        found.append(
            _Typed(
                text_of(name, place, missing=_("A line has no name.")),
                [] if without else people,
                entry,
                place,
            )
        )
    return found


def _list(entry: Entry) -> _Typed:
    name = text_of(entry.name, f"{entry.key}-name", missing=_("Give this list a name."))
    people = [one for line in entry.people.splitlines() for one in candidates_in(line)]
    if not people:
        raise Wrong(_("Enter the candidates of this list."), f"{entry.key}-people")
    return _Typed(name, people, entry, f"{entry.key}-people")


def _options(folder: Path, question: Question, asked: Asked, before: Asked) -> list[Option]:
    typed = _typed(asked, question)
    first = f"{asked.key}-0-name" if asked.kind == "lists" else f"{asked.key}-lines"
    if len(typed) < (1 if question.seats else 2):
        raise Wrong(_("Enter the candidates.") if question.seats else _("Enter at least two answers."), first)
    seen: set[str] = set()
    for one in typed:
        if one.name.casefold() in seen:
            raise Wrong(_("%(name)s appears twice.") % {"name": one.name}, one.place)
        seen.add(one.name.casefold())
    old = {one.id: one for one in question.options}
    unchanged = (asked.lines, [one.people for one in asked.parts]) == (
        before.lines,
        [one.people for one in before.parts],
    )
    kept = [each.age_rank for one in question.options for each in one.candidates]
    ranks = iter(kept if unchanged and asked.tie == before.tie else _ranks(question, typed))
    taken = {"blank", *(one.entry.was for one in typed)}
    options = []
    for one in typed:
        people = [
            Candidate.make(name=_person(name, one.place), age_rank=next(ranks)) for name, _age in one.people
        ]
        was = old.get(one.entry.was)
        if was is None:
            was = Option.make(id=unique(slug(one.name) or "option", taken), name=one.name)
        affiliation = one.name if was.affiliation == was.name else was.affiliation
        changed = {"name": one.name, "affiliation": affiliation, "candidates": people}
        kind = CandidateList if isinstance(was, CandidateList) else Option
        options.append(
            kind.make(**dict(was) | changed | {"professions": _statements(folder, one.entry, was)})
        )
    return options


def _person(name: str, place: str) -> str:
    if holds_a_date(name):
        raise Wrong(
            _("“%(name)s” contains a date. Put a semicolon between the name and the date.") % {"name": name},
            place,
        )
    return text_of(name, place, missing=_("A line has no name."))


def _ranks(question: Question, typed: Sequence[_Typed]) -> list[int]:
    """Rank all candidates by age. Dates of birth go no further."""
    people = dict(enumerate(((one.place, *person) for one in typed for person in one.people), 1))
    if OLDEST not in question.tie_rule or not people:
        return list(people)
    for place, name, age in people.values():
        if not age:
            words = _("Add the date of birth, as in “%(name)s ; 31/05/1964”, or settle ties by lot.")
            raise Wrong(words % {"name": name}, place)
    ranks = {line: whole_number(one[2]) or 0 for line, one in people.items()}
    if set(ranks.values()) <= {one.age_rank for each in question.options for one in each.candidates} and len(
        set(ranks.values())
    ) == len(ranks):
        order = {
            rank: place for place, rank in enumerate(sorted(ranks.values()), 1)
        }  # somebody may have withdrawn
        return [order[one] for one in ranks.values()]
    if any(ranks.values()) and not all(ranks.values()):
        words = _(
            "Earlier dates of birth were not kept. Enter everybody’s again, or read the spreadsheet again."
        )
        raise Wrong(words, next(people[line][0] for line in ranks if not ranks[line]))
    faults = EveryFault("{reason}", "", "")
    with suppress(ParameterError):  # the first is named below
        ranks = Ages({line: one[2] for line, one in people.items()}, faults).ranks(
            question.title, question, list(people)
        )
        return [ranks[line] for line in people]
    line = min(faults.lines)
    raise Wrong(
        _("%(name)s: %(fault)s.") % {"name": people[line][1], "fault": said(faults.lines[line].phrase)},
        people[line][0],
    )


def _statements(folder: Path, entry: Entry, old: Option) -> tuple[Profession, ...]:
    if not entry.statement or entry.statement in (one.file for one in old.professions):
        return old.professions if entry.statement else ()
    path = ElectionFolder(folder).professions / Path(entry.statement).name
    if not is_file(path):
        return ()
    digest = hashlib.sha256(read_bounded(path, MAX_PROFESSION_BYTES)).digest()
    return (Profession.make(file=path.name, digest=digest),)
