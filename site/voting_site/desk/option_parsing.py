# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading the lists, candidates or answers of one question from the page of ballots."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import count
from pathlib import Path
from typing import Final

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote.encoding.text import plain_words
from evote.manifest import Candidate, CandidateList, Option, Partner, Question
from evote.manifest.lists import MAX_PARTS
from evote.tables import whole_number
from evote.tables.dates import contains_date
from voting_site.desk.age_ranking import Aged, age_ranks, is_age
from voting_site.desk.attachments import sealed_file
from voting_site.desk.ballot_form import OLDEST, Asked, Entry, candidates_in, final_abstention, shown
from voting_site.desk.elections import slug, unique
from voting_site.desk.form_errors import Wrong, every, text_of, tidy

_BLANK: Final = frozenset({"blank", "blank vote", "blanc", "vote blanc", "bulletin blanc"})
_MOST_UNIONS: Final = 20


@dataclass(frozen=True)
class Names:
    """Names that are treated apart.

    Attributes:
        invented: No candidate may have one.
        maintained: They come from a first round, whose lists stay even if they have more names than seats are left.
    """

    invented: Collection[str] = ()
    maintained: Collection[str] = ()


@dataclass(frozen=True)
class Typed:
    """An option as it was typed, and the field to correct. `of_a_list` holds what only a list has."""

    name: str
    people: list[tuple[str, str]]
    entry: Entry
    place: str
    of_a_list: dict[str, object] = field(default_factory=dict)


def _read_options(asked: Asked, old: Question, names: Names) -> list[Typed]:
    """Return the options of a question; raise `Wrong` for all fields that cannot stay."""
    entries = [one for one in asked.parts if one.name.strip() or one.people.strip()]
    lines = list(filter(str.strip, asked.lines.splitlines()))
    if asked.nobody:
        if lines or (asked.kind == "lists" and entries):
            raise Wrong(_("Remove the candidates, or untick this box."), f"{asked.key}-nobody")
        return []
    if asked.kind == "lists":
        named = [(tidy(one.name), f"{one.key}-name") for one in entries if tidy(one.name)]
        *typed, _none = every(
            *(partial(_list, asked, one, names) for one in entries), partial(_verify_distinct, named)
        )
    else:
        typed = every(*(partial(_line, asked, old, one, names) for one in lines))
    first = f"{asked.key}-0-name" if asked.kind == "lists" else f"{asked.key}-lines"
    if len(typed) < (1 if asked.has_people else 2):
        raise Wrong(
            _("Enter the candidates.") if asked.has_people else _("Enter at least two answers."), first
        )
    if asked.abstention:
        was = final_abstention(old)
        entry = next((Entry(was=one.id) for one in [was] if one), Entry())
        typed.append(Typed(was.name if was else _("Abstention"), [], entry, first))
    _verify_distinct([(one.name, one.place) for one in typed])
    return typed


def _verify_distinct(named: Sequence[tuple[str, str]]) -> None:
    """Raise `Wrong` for each name that was there before, at its place."""
    keys = [name.casefold() for name, _place in named]
    again = [one for at, one in enumerate(named) if keys[at] in keys[:at]]
    if again:
        raise Wrong.of(
            [Wrong(_("%(name)s appears twice.") % {"name": name}, place, name) for name, place in again]
        )


def _line(asked: Asked, old: Question, line: str, names: Names) -> Typed:
    place = f"{asked.key}-lines"
    people = candidates_in(line) if asked.kind == "names" else [(tidy(line), "")]
    typed = tuple(name for name, _age in people)
    known = {tuple(each.name for each in one.candidates) or (one.name,): one for one in old.options}
    was = known.get(typed)
    name = text_of(was.name if was else f" {_('and')} ".join(typed), place, missing=_("A line has no name."))
    if asked.kind != "names" and " ".join(plain_words(name)) in _BLANK:
        words = _(
            "The blank vote is added for you, and counted apart. Remove “%(name)s”, or word it differently."
        )
        raise Wrong(words % {"name": name}, place)
    if asked.kind != "names" or (was and not was.candidates and asked.tie != OLDEST):
        people = []
    entry = next((one for one in asked.parts if one.was == was.id), Entry(was=was.id)) if was else Entry()
    return Typed(name, _people(asked, people, place, names), entry, place)


def _list(asked: Asked, entry: Entry, names: Names) -> Typed:
    key = entry.key
    name, people, affiliation, unions = every(
        partial(text_of, entry.name, f"{key}-name", missing=_("Give this list a name.")),
        partial(people_of_list, asked, entry, names),
        partial(text_of, tidy(entry.affiliation) or "?", f"{key}-affiliation", missing=""),
        partial(_unions, entry),
    )
    more = {"affiliation": affiliation if tidy(entry.affiliation) else name, "unions": unions}
    return Typed(name, people, entry, f"{key}-people", more)


def people_of_list(asked: Asked, entry: Entry, names: Names) -> list[tuple[str, str]]:
    """Return a list's names and ages."""
    people, place = _people_in(entry.people), f"{entry.key}-people"
    if not people:
        raise Wrong(_("Enter the candidates of this list."), place)
    every(partial(_verify_length, asked, entry, people, names), partial(_people, asked, people, place, names))
    return people


def _people_in(text: str) -> list[tuple[str, str]]:
    return [one for line in text.splitlines() for one in candidates_in(line)]


def _verify_length(asked: Asked, entry: Entry, people: list[tuple[str, str]], names: Names) -> None:
    seats = whole_number(asked.seats.strip())
    is_maintained = all(name in names.maintained for name, _age in people)
    if asked.struck and seats and len(people) > seats and not is_maintained:
        words = ngettext(
            "“%(list)s” has %(names)s names for %(seats)s seat. A list cannot have more names than seats.",
            "“%(list)s” has %(names)s names for %(seats)s seats. A list cannot have more names than seats.",
            seats,
        )
        values = {"list": tidy(entry.name), "names": len(people), "seats": seats}
        raise Wrong(words % values, f"{entry.key}-people", "length")


def _people(asked: Asked, people: list[tuple[str, str]], place: str, names: Names) -> list[tuple[str, str]]:
    every(*(partial(_verify_person, asked, name, age, place, names) for name, age in people))
    return people


def _verify_person(asked: Asked, name: str, age: str, place: str, names: Names) -> None:
    """A fault that a whole list tends to have is named once; a mistyped date, every time."""
    text_of(name, place, missing=_("A line has no name."))
    if contains_date(name):
        subject, words = (
            "semicolon",
            _("“%(name)s” contains a date. Put a semicolon between the name and the date."),
        )
    elif name in names.invented:
        subject, words = (
            "invented",
            _("%(name)s is a made-up name from an example. Enter the real candidates."),
        )
    elif asked.tie != OLDEST or is_age(age):
        return
    elif age:
        subject, words = (
            name,
            _("%(name)s: “%(age)s” is not a possible date of birth. Write it like 31/05/1964."),
        )
    else:
        subject, words = (
            "age",
            _("Add the date of birth, as in “%(name)s ; 31/05/1964”, or settle ties by lot."),
        )
    raise Wrong(words % {"name": name, "age": age}, place, subject)


def _unions(entry: Entry) -> list[Partner]:
    place, found = f"{entry.key}-unions", list[Partner]()
    for line in filter(str.strip, entry.unions.splitlines()):
        name, _semicolon, share = line.replace("\t", ";").rpartition(";")
        parts = whole_number(share.replace("%", "").strip()) or 0
        if not (tidy(name) and 1 <= parts <= MAX_PARTS) or len(found) == _MOST_UNIONS:
            raise Wrong(_("Write each union and its share on a line, as in “Alpha ; 70”."), place)
        found.append(Partner.make(name=text_of(name, place, missing=""), parts=parts))
    if len(found) == 1 or len({one.name for one in found}) < len(found):
        raise Wrong(_("A joint list has two unions or more, each named once."), place)
    return found


def make_options(folder: Path, old: Question, asked: Asked, names: Names) -> list[Option]:
    """Return the options for the draft; those that were there keep their ids."""
    typed, ranked = every(partial(_read_options, asked, old, names), partial(_ranks, old, asked))
    known, ranks = {one.id: one for one in old.options}, iter(ranked)
    taken = {"blank", *(one.entry.was for one in typed)}
    options = []
    for one in typed:
        was = known.get(one.entry.was) or Option.make(
            id=unique(slug(one.name) or "option", taken), name=one.name
        )
        file = sealed_file(folder, one.entry.statement, was.professions)
        changed = {
            "name": one.name,
            "candidates": [Candidate.make(name=name, age_rank=next(ranks)) for name, _age in one.people],
            "professions": [file] if file else [],
        }
        kind = CandidateList if isinstance(was, CandidateList) else Option
        options.append(kind.make(**dict(was) | changed | one.of_a_list))
    return options


def _ranks(old: Question, asked: Asked) -> Iterable[int]:
    """Return the age ranks of a question's candidates, in the order of the page."""

    def people_on(page: Asked) -> object:
        return page.lines, [one.people for one in page.parts], page.tie

    if people_on(asked) == people_on(shown(old)):
        return [each.age_rank for one in old.options for each in one.candidates]
    if asked.tie != OLDEST or not asked.has_people:
        return count(1)
    lists = {f"{one.key}-people": one.people for one in asked.parts}
    fields = lists if asked.kind == "lists" else {f"{asked.key}-lines": asked.lines}
    return age_ranks(old, [Aged(place, *one) for place, text in fields.items() for one in _people_in(text)])
