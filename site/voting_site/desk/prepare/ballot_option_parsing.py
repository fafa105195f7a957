# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses and validates the lists, candidates or answers of one question in the ballot form."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import repeat
from pathlib import Path
from typing import Final

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote._core.encoding.text_decoding import plain_words
from evote._core.manifest.ballot_options import MAX_UNION_PARTS, Partner
from evote.manifest import Candidate, CandidateList, Option, Question
from evote.office.readers.candidates.targets import option_kind
from evote.storage.tables.birth_date_parsing import contains_date
from evote.storage.tables.cell_text_cleaning import whole_number
from voting_site.desk.election_folders import claim_unique_name
from voting_site.desk.prepare.ballot_form import (
    PROPOSALS,
    OptionForm,
    QuestionForm,
    candidates_in,
    final_abstention,
    from_question,
)
from voting_site.desk.prepare.birth_dates_to_age_ranks import CandidateAge, age_ranks, is_age
from voting_site.desk.prepare.draft_pdf_attachments import attachment_entry
from voting_site.desk_names import slug
from voting_site.form_validation import FormError, clean_line, collect_errors, parse_text, parse_title

_BLANK: Final = frozenset({"blank", "blank vote", "blanc", "vote blanc", "bulletin blanc"})
_MAX_UNIONS: Final = 20


@dataclass(frozen=True)
class SpecialNames:
    """Candidate names that validation treats specially.

    Attributes:
        invented: Sample names from templates, which no real candidate may have.
        maintained: Names from a first round, whose lists may stay even with more names than remaining seats.
        born: The dates of birth that were typed earlier, by name.
    """

    invented: Collection[str] = ()
    maintained: Collection[str] = ()
    born: Mapping[str, str] = field(default_factory=dict)


@dataclass(frozen=True)
class ParsedOption:
    """A candidate list, candidate or answer parsed from the ballot-editing form.

    `field_id` is the form field that its errors point to. `list_fields` holds the values that only lists have.
    """

    name: str
    people: list[tuple[str, str]]
    entry: OptionForm
    field_id: str
    list_fields: dict[str, object] = field(default_factory=dict)


def _validated_options(question_form: QuestionForm, old: Question, names: SpecialNames) -> list[ParsedOption]:
    """Validate a question's lists, answers or candidates; the last two are one to a line."""
    entries = [entry for entry in question_form.parts if entry.name.strip() or entry.people.strip()]
    lines = list(filter(str.strip, question_form.lines.splitlines()))
    if question_form.nobody:
        if lines or (question_form.kind == "lists" and entries):
            raise FormError(_("Remove the candidates, or untick this box."), f"{question_form.key}-nobody")
        return []
    if question_form.kind == "lists":
        named = [(name, f"{entry.key}-name") for entry in entries if (name := clean_line(entry.name))]
        *typed, _none = collect_errors(
            *(partial(_parse_list, question_form, entry, names) for entry in entries),
            partial(verify_distinct, named),
        )
    else:
        none = question_form.none_of_the_above
        typed = collect_errors(
            *(partial(_parse_line, question_form, old, line, names, none) for line in lines)
        )
    first = f"{question_form.key}-0-name" if question_form.kind == "lists" else f"{question_form.key}-lines"
    if not question_form.is_preferential and len(typed) < (1 if question_form.has_people else 2):
        raise FormError(
            _("Enter the candidates.") if question_form.has_people else _("Enter at least two answers."),
            first,
        )
    if question_form.abstention:
        was = final_abstention(old)
        entry = OptionForm(was=was.id if was else "")
        typed.append(ParsedOption(was.name if was else _("Abstention"), [], entry, first))
    verify_distinct([(parsed.name, parsed.field_id) for parsed in typed])
    return typed


def verify_distinct(named: Sequence[tuple[str, str]]) -> None:
    """Raise a FormError for each name that repeats an earlier one, given pairs of name and field id."""
    keys = [name.casefold() for name, _place in named]
    again = [pair for index, pair in enumerate(named) if keys[index] in keys[:index]]
    if again:
        words = _("%(name)s appears twice. Remove one, or add something that tells them apart.")
        raise FormError.combine([FormError(words % {"name": name}, place, name) for name, place in again])


def _parse_line(
    question_form: QuestionForm, old: Question, line: str, names: SpecialNames, none: str
) -> ParsedOption:
    field_id = f"{question_form.key}-lines"
    # Among people, an option that is nobody stays so.
    may_be_text = not question_form.uses_ages and option_kind(old) != PROPOSALS
    texts = [option.name for option in old.contenders if may_be_text and not option.candidates]
    if none and question_form.name_in(line) == none:
        line, texts = none, [none]
    is_person = question_form.has_people and clean_line(line) not in texts
    people = candidates_in(line) if is_person else [(clean_line(line), "")]
    typed = tuple(name for name, _age in people)
    known = {
        tuple(candidate.name for candidate in option.candidates) or (option.name,): option
        for option in old.options
    }
    was = known.get(typed)
    name = parse_title(
        was.name if was else (" " + _("and") + " ").join(typed), field_id, missing=_("A line has no name.")
    )
    if not question_form.has_people and " ".join(plain_words(name)) in _BLANK:
        words = _(
            "The blank vote is added for you, and counted apart. Remove “%(name)s”, or word it differently."
        )
        raise FormError(words % {"name": name}, field_id)
    if not is_person or name in texts:
        people = []
    entry = OptionForm()
    if was:
        entry = next((entry for entry in question_form.parts if entry.was == was.id), OptionForm(was=was.id))
    _verify_people(question_form, people, field_id, names)
    return ParsedOption(name, people, entry, field_id)


def _parse_list(question_form: QuestionForm, entry: OptionForm, names: SpecialNames) -> ParsedOption:
    key = entry.key
    name, people, affiliation, unions = collect_errors(
        partial(parse_title, entry.name, f"{key}-name", missing=_("Give this list a name.")),
        partial(people_of_list, question_form, entry, names),
        partial(parse_title, clean_line(entry.affiliation) or "?", f"{key}-affiliation", missing=""),
        partial(_parse_unions, entry),
    )
    more = {"affiliation": affiliation if clean_line(entry.affiliation) else name, "unions": unions}
    return ParsedOption(name, people, entry, f"{key}-people", more)


def people_of_list(
    question_form: QuestionForm, entry: OptionForm, names: SpecialNames
) -> list[tuple[str, str]]:
    """Parse and validate the candidates typed for one list; return pairs of name and age (birth date or age rank)."""
    people, field_id = question_form.people_in(entry.people), f"{entry.key}-people"
    if not people:
        raise FormError(_("Enter the candidates of this list."), field_id)
    collect_errors(
        partial(_verify_length, question_form, entry, people, names),
        partial(_verify_people, question_form, people, field_id, names),
    )
    return people


def _verify_length(
    question_form: QuestionForm, entry: OptionForm, people: list[tuple[str, str]], names: SpecialNames
) -> None:
    seats = whole_number(question_form.seats.strip())
    is_maintained = all(name in names.maintained for name, _age in people)
    if question_form.struck and seats and len(people) > seats and not is_maintained:
        words = ngettext(
            "“%(list)s” has %(names)s names for %(seats)s seat. A list cannot have more names than seats.",
            "“%(list)s” has %(names)s names for %(seats)s seats. A list cannot have more names than seats.",
            seats,
        )
        values = {"list": clean_line(entry.name), "names": len(people), "seats": seats}
        raise FormError(words % values, f"{entry.key}-people", "length")


def _verify_people(
    question_form: QuestionForm, people: list[tuple[str, str]], field_id: str, names: SpecialNames
) -> None:
    collect_errors(*(partial(_verify_person, question_form, *person, field_id, names) for person in people))


def _verify_person(
    question_form: QuestionForm, name: str, age: str, field_id: str, names: SpecialNames
) -> None:
    """Validate a candidate's typed name and age; raise a FormError if either is invalid.

    Errors that tend to affect a whole list share a `subject`, so that they are shown only once.
    """
    parse_title(name, field_id, missing=_("A line has no name."))
    if contains_date(name):
        subject = "semicolon"
        words = _("“%(name)s” contains a date. End the line with a semicolon and the date.")
    elif name in names.invented:
        subject = "invented"
        words = _("%(name)s is a made-up name from an example. Enter the real candidates.")
    elif is_age(age) or (not age and not question_form.uses_ages):
        return
    elif age:
        subject = name
        words = _("%(name)s: “%(age)s” is not a possible date of birth. Write it like 31/05/1964.")
    else:
        subject = "age"
        words = _("Add the date of birth, as in “%(name)s ; 31/05/1964”, or settle ties by lot.")
    raise FormError(words % {"name": name, "age": age}, field_id, subject)


def _parse_unions(entry: OptionForm) -> list[Partner]:
    field_id, found = f"{entry.key}-unions", list[Partner]()
    for line in filter(str.strip, entry.unions.splitlines()):
        name, _semicolon, share = line.replace("\t", ";").rpartition(";")
        parts = whole_number(share.replace("%", "").strip()) or 0
        if not (clean_line(name) and 1 <= parts <= MAX_UNION_PARTS) or len(found) == _MAX_UNIONS:
            raise FormError(_("Write each union and its share on a line, as in “Alpha ; 70”."), field_id)
        found.append(Partner.make(name=parse_text(name, field_id, missing=""), parts=parts))
    if len(found) == 1 or len({union.name for union in found}) < len(found):
        raise FormError(_("A joint list has two unions or more, each named once."), field_id)
    return found


def make_options(
    folder: Path, old: Question, question_form: QuestionForm, names: SpecialNames
) -> list[Option]:
    """Build a question's options (lists, candidates or answers) from the editing form; existing ones keep their ids."""
    typed, ranked = collect_errors(
        partial(_validated_options, question_form, old, names),
        partial(_ranks, old, question_form, names.born),
    )
    known, ranks = {option.id: option for option in old.options}, iter(ranked)
    taken = {"blank", *(parsed.entry.was for parsed in typed)}
    options = []
    for parsed in typed:
        was = known.get(parsed.entry.was) or Option.make(
            id=claim_unique_name(slug(parsed.name) or "option", taken), name=parsed.name
        )
        file = attachment_entry(folder, parsed.entry.statement, was.professions)
        categories = {
            name: line.category for name, line in question_form.details_in(parsed.entry.people).items()
        }
        changed = {
            "name": parsed.name,
            "candidates": [
                Candidate.make(name=name, age_rank=next(ranks), category=categories.get(name) or None)
                for name, _age in parsed.people
            ],
            "professions": [file] if file else [],
        }
        kind = CandidateList if isinstance(was, CandidateList) and parsed.people else Option
        options.append(kind.make(**dict(was) | changed | parsed.list_fields))
    return options


def _ranks(old: Question, question_form: QuestionForm, born: Mapping[str, str]) -> Iterable[int | None]:
    """Return each candidate's rank by age (1 for the oldest), in the order in which the form lists the candidates.

    If ties are not broken by age, edited candidates have none.
    """

    def people_on(page: QuestionForm) -> object:
        lists = [page.people_in(entry.people) for entry in page.parts]
        return page.lines, lists, page.tie, page.has_people, page.none_of_the_above

    if people_on(question_form) == people_on(from_question(old)):
        return [candidate.age_rank for option in old.options for candidate in option.candidates]
    if not question_form.uses_ages or not question_form.has_people:
        return repeat(None)
    lists = {f"{entry.key}-people": entry.people for entry in question_form.parts}
    fields = lists if question_form.kind == "lists" else {f"{question_form.key}-lines": question_form.lines}
    none = question_form.none_of_the_above
    return age_ranks(
        old,
        [
            CandidateAge(field_id, *candidate)
            for field_id, text in fields.items()
            for candidate in question_form.people_in(text)
            if candidate[0] != none
        ],
        born,
    )
