# SPDX-License-Identifier: GPL-3.0-or-later
"""Fills the ballot form from a spreadsheet of candidates that the library has read, and generates a blank one."""

from __future__ import annotations

from collections.abc import Collection, Iterable
from dataclasses import dataclass, field, replace
from typing import Final

from django.utils.translation import gettext as _
from django.utils.translation import override

from evote._core.encoding.csv_writing import write_table
from evote._core.encoding.text_decoding import name_key, plain_words
from evote.office.readers.candidates.table import TableList, read_candidates
from evote.office.readers.candidates.targets import CandidateTarget, seat_kind
from evote.office.setup.import_changes import report_changes
from evote.storage.tables.reading import TableReader
from voting_site.desk.prepare.ballot_form import (
    FULL,
    PROPOSALS,
    BallotForm,
    OptionForm,
    QuestionForm,
    ballot_like,
    candidates_in,
    questions_of,
)
from voting_site.desk.prepare.candidate_lines import candidate_line, reserved_text
from voting_site.desk.spreadsheet_headings import CANDIDATE_HEADINGS, FaultsWithHeadings
from voting_site.form_validation import FormError, clean_line

NOT_IN_FORM: Final = ("body", "section", "profession_de_foi")
"""The columns for which the form has no place; `contests_page` reads them."""


@dataclass
class ImportSummary:
    """What importing a spreadsheet of candidates changed in the form for editing ballots.

    Attributes:
        names: The candidates in the spreadsheet.
        present: All the candidates that the form now has.
        kept: Lists and people that the spreadsheet does not name, and that stay.
        dropped: People who were on a list that the spreadsheet replaced.
        made: The ballots that were added.
        empty: The ballots of full members or substitutes that still have nobody.
        lost_affiliations: Whether people without a list had an affiliation, for which the form has no field.
        independents: The candidates who may as well stand alone as together, and `are_together` how they were read.
    """

    names: list[str] = field(default_factory=list)
    present: list[str] = field(default_factory=list)
    kept: list[str] = field(default_factory=list)
    dropped: list[str] = field(default_factory=list)
    made: list[str] = field(default_factory=list)
    empty: list[str] = field(default_factory=list)
    lost_affiliations: bool = False
    independents: list[str] = field(default_factory=list)
    are_together: bool = True


def fill_from_table(
    ballots: list[BallotForm],
    reader: TableReader,
    invented: Collection[str] = (),
    *,
    may_add: bool = True,
    independents: str = "",
) -> ImportSummary:
    """Add a spreadsheet's candidates to the ballot-editing form, and return a summary of the changes.

    They replace the candidate lists of the same name, and the sample candidates named in `invented`. With `may_add`,
    ballots are made for new colleges and kinds of seat. `independents` is as in `Office.import_lists`.
    """
    forms = {
        replace(
            _target(ballot, question_form), staying={} if may_add else _lists_on(question_form)
        ): question_form
        for ballot in ballots
        for question_form in ballot.parts
        if question_form.has_seats
    }
    if not forms:
        raise FormError(_("No question here has candidates."))
    models = [ballot for ballot in ballots if [part.kind for part in ballot.parts] == ["lists"]]
    faults = FaultsWithHeadings("The lists were not imported: {reason}.", "", "", headings=CANDIDATE_HEADINGS)
    ignored = set(NOT_IN_FORM)
    if not may_add:
        ignored |= {"seats", "bonus_seats", "reserved"}  # in a second round, these follow from the first
    table = read_candidates(
        reader,
        list(forms),
        faults,
        ignored=ignored,
        may_add=may_add and bool(models),
        independents=independents,
    )
    faults.refuse_if_any()
    summary, before = ImportSummary(), _candidacies(ballots, invented)
    if _is_untouched(ballots, invented) and all(
        target.is_new and target.college != ballots[0].college for target in table
    ):
        ballots.clear()
    for target, contest in table.items():
        if target.is_new:
            made = _add_ballot(ballots, models[0], target)
            forms[target] = made.parts[0]
            summary.made.append(f"{made.title} ({made.college})")
        question_form = forms[target]
        question_form.seats = str(contest.seats or question_form.seats)
        if contest.bonus_seats is not None:
            question_form.bonus_seats = str(contest.bonus_seats or "")
        question_form.reserved = reserved_text(contest.reserved) or question_form.reserved
        if contest.independents:
            summary.independents += contest.independents
            summary.are_together &= contest.are_together
        if contest.lists:
            question_form.nobody = ""
            summary.names += [person.name for person in contest.candidates]
            are_proposals = any(entered.is_proposal for entered in contest.lists.values())
            (_fill_lists if target.kind else _fill_proposals if are_proposals else _fill_names)(
                question_form, contest.lists.values(), invented, summary
            )
    summary.empty = [
        f"{ballot.title} ({ballot.college})"
        for ballot in ballots
        if ballot.role and not any(part.nobody or _people_on(part) for part in ballot.parts)
    ]
    filled = [forms[target] for target, contest in table.items() if contest.lists]
    summary.kept += _candidacies(ballots, invented, without=filled)
    for form in forms.values():
        summary.present += [*_people_on(form), *(name for name, _age in form.people_in(form.lines))]
    report_changes(_("Candidacies"), before, _candidacies(ballots, invented))
    return summary


def _candidacies(
    ballots: list[BallotForm], invented: Collection[str], without: Collection[QuestionForm] = ()
) -> dict[str, object]:
    """Return what the form says of each list, person or proposal, under its name and its ballot's."""
    found: dict[str, object] = {}
    for ballot in ballots:
        for form in ballot.parts:
            if not form.has_seats or form.nobody or any(form is other for other in without):
                continue
            title = form.title if len(ballot.parts) > 1 else ballot.title
            where = ", ".join(filter(None, (title, ballot.college)))
            if form.kind == "lists":
                for entry in form.parts:
                    # Ages are left out: the form holds ranks where a file has dates.
                    if people := [
                        name for name, _age in form.people_in(entry.people) if name not in invented
                    ]:
                        found[f"{entry.name} ({where})"] = (
                            people,
                            entry.affiliation or entry.name,
                            entry.unions.split(),
                        )
            else:
                lines = form.lines.splitlines()
                names = _names(lines) if form.has_people else map(clean_line, lines)
                found |= {f"{name} ({where})": name for name in names if name and name not in invented}
    return found


def _target(ballot: BallotForm, question_form: QuestionForm) -> CandidateTarget:
    kind = (ballot.role or seat_kind(ballot.title) or FULL) if question_form.kind == "lists" else ""
    name = ballot.was and f"{ballot.was}.{question_form.was}"
    return CandidateTarget(
        name,
        (ballot.title, question_form.title or ballot.title),
        ballot.college,
        kind,
        question_form.options * question_form.is_preferential,
    )


def _lists_on(question_form: QuestionForm) -> dict[str, list[str]]:
    return {
        entry.name: [name for name, _age in question_form.people_in(entry.people)]
        for entry in question_form.parts
    }


def _people_on(question_form: QuestionForm) -> list[str]:
    return [name for entry in question_form.parts for name, _age in question_form.people_in(entry.people)]


def _is_untouched(ballots: list[BallotForm], invented: Collection[str]) -> bool:
    """Tell whether the form has only a template's single college, which a file's own colleges replace."""
    parts, colleges = questions_of(ballots), {ballot.college for ballot in ballots}
    people = {name for part in parts for name in _people_on(part)}
    if len(colleges) > 1 or any(part.kind != "lists" or part.nobody for part in parts):
        return False
    return people <= set(invented) if people else colleges <= {"", _("All voters")}


def _add_ballot(ballots: list[BallotForm], model: BallotForm, target: CandidateTarget) -> BallotForm:
    for ballot in ballots:  # the two kinds are paired by their roles
        if ballot.college == target.college and [part.kind for part in ballot.parts] == ["lists"]:
            ballot.role = _target(ballot, ballot.parts[0]).kind
    ballots.append(ballot_like(model, target.kind, target.college))
    return ballots[-1]


def _lines(question_form: QuestionForm, entered: TableList) -> list[str]:
    return [
        candidate_line(
            person.name, person.age, *((person.sex, person.category) if question_form.struck else ())
        )
        for person in entered.candidates.values()
    ]


def _names(lines: Iterable[str]) -> list[str]:
    return [name for line in lines for name, _age in candidates_in(line)]


def _fill_names(
    question_form: QuestionForm,
    groups: Collection[TableList],
    invented: Collection[str],
    summary: ImportSummary,
) -> None:
    lines = [" + ".join(_lines(question_form, entered)) for entered in groups]
    if any(entered.texts["affiliation"] or entered.unions for entered in groups):
        summary.lost_affiliations = True
    read = set(map(name_key, _names(lines)))
    kept = []
    for line in question_form.lines.splitlines():
        names = [name for name in _names([line]) if name not in invented]
        absent = [name for name in names if name_key(name) not in read]
        if names and absent == names:
            kept.append(line)
            summary.kept += names
        else:
            summary.dropped += absent
    question_form.lines = "\n".join([*kept, *lines])


def _fill_proposals(
    question_form: QuestionForm,
    proposals: Collection[TableList],
    invented: Collection[str],
    summary: ImportSummary,
) -> None:
    read = [entered.texts["name"] for entered in proposals]
    lines = question_form.lines.splitlines()
    before = _names(lines) if question_form.has_people else map(clean_line, lines)
    replaced = {"", *map(str.casefold, (*read, *invented))}
    kept = [text for text in before if text.casefold() not in replaced]
    summary.kept += kept
    question_form.lines, question_form.options = "\n".join([*kept, *read]), PROPOSALS


def _fill_lists(
    question_form: QuestionForm,
    lists: Collection[TableList],
    invented: Collection[str],
    summary: ImportSummary,
) -> None:
    read = {name_key(name) for entered in lists for name in entered.people.values()}
    given = {entered.line: entered for entered in lists}
    lines = {_list_key(entered.texts["name"] or entered.texts["list"]): entered.line for entered in lists}
    entries = []
    for entry in question_form.parts:
        people = [name for name, _age in question_form.people_in(entry.people) if name not in invented]
        if entered := given.pop(lines.get(_list_key(entry.name), 0), None):
            summary.dropped += [name for name in people if name_key(name) not in read]
            entries.append(_filled(question_form, entry, entered))
        elif people:
            summary.kept.append(entry.name)
            entries.append(entry)
    added = [_filled(question_form, OptionForm(), entered) for entered in given.values()]
    question_form.parts = entries + added


def _list_key(name: str) -> tuple[str, ...]:
    return tuple(plain_words(name)) or (name,)


def _filled(question_form: QuestionForm, entry: OptionForm, entered: TableList) -> OptionForm:
    return replace(
        entry,
        name=entered.texts["name"] or entered.texts["list"],
        people="\n".join(_lines(question_form, entered)),
        affiliation=entered.texts["affiliation"] or entry.affiliation,
        unions="\n".join(f"{union} ; {parts}" for union, parts in entered.unions) or entry.unions,
    )


def sample_name(number: int) -> tuple[str, str]:
    """Return the last and the first name of a sample candidate in a spreadsheet template."""
    return _("Example"), f"{chr(ord('A') + number)}."


def sample_names() -> set[str]:
    """Return the sample candidate names of the spreadsheet template, in both languages."""
    found = set()
    for language in ("en", "fr"):
        with override(language):
            found |= {f"{first} {last}" for last, first in map(sample_name, range(3))}
    return found


def template_csv(ballots: list[BallotForm]) -> bytes:
    """Return a CSV template of candidates for the organiser to fill in."""
    more = ("sex", "affiliation", "unions") if any(ballot.role for ballot in ballots) else ()
    columns = ("contest", "list", "candidate", "first_name", "born", *more)
    rows = [[str(CANDIDATE_HEADINGS[name]) for name in columns]]
    for ballot in ballots:
        kinds = {question_form.kind for question_form in ballot.parts}
        lists = (
            (_("List A"), _("List A"), _("List B"))
            if "lists" in kinds
            else ("", "") * any(part.has_seats for part in ballot.parts)
        )
        is_shared = sum(other.title == ballot.title for other in ballots) > 1
        title = f"{ballot.title} – {ballot.college}" if is_shared else ballot.title
        rows += [
            [title, list_name, *sample_name(index), f"31/05/{1970 + index}", *[""] * len(more)]
            for index, list_name in enumerate(lists)
        ]
    return write_table(rows, separator=";", mark=True)
