# SPDX-License-Identifier: GPL-3.0-or-later
"""The page of ballots and candidates."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterator
from functools import partial
from typing import Any

from django.http import HttpRequest
from django.utils.translation import gettext as _

from evote.documents.fonts import missing_fonts
from evote.manifest import Candidate, Draft, Option, verify_election
from evote.manifest.candidate_checks import PLACEHOLDER, is_invented, person
from evote.manifest.contests import AnyContest
from evote.office.setup.candidate_lists import MAX_PROFESSION_BYTES
from evote.office.setup.list_import import MAX_LISTS_BYTES
from voting_site.desk import ballot_form, thresholds, voter_import
from voting_site.desk.attachments import is_kept, keep_statement
from voting_site.desk.ballot_draft import with_ballots
from voting_site.desk.candidates_table import fill_from_table, model_names
from voting_site.desk.election_templates import EXAMPLES, titles_of
from voting_site.desk.elections import Dossier
from voting_site.desk.form_errors import Wrong, bytes_of, every
from voting_site.desk.optimistic_locking import digest_of, verify_current
from voting_site.desk.option_parsing import Names, people_of_list
from voting_site.desk.setup_steps import step
from voting_site.desk.status import Standing


def _is_example(standing: Standing) -> bool:
    return "ballots" in standing.notes.to_do and standing.notes.example in EXAMPLES


def saved_page(standing: Standing) -> list[ballot_form.Ballot]:
    """Return the page before anything is typed."""
    draft = standing.dossier.office.draft
    if _is_example(standing):
        return ballot_form.from_example(draft, EXAMPLES[standing.notes.example])
    return ballot_form.from_draft(draft)


@step
def ballots_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """What is voted on."""
    dossier, draft, form = standing.dossier, standing.dossier.office.draft, request.POST
    ballots = ballot_form.numbered(ballot_form.from_form(form) if form else saved_page(standing))
    people = [each for one in draft.options for each in one.candidates]
    invented = set() if _is_example(standing) else {one.name for one in people if is_invented(one)}
    names = Names(
        invented | model_names() if draft.mode == "REAL" else (),
        {one.name for one in people} if dossier.is_second_round else (),
    )
    try:
        every(*(partial(_attach, request, dossier, one) for one in ballot_form.with_files(ballots)))
        if "table" in request.FILES or form.get("do") == "read":
            table = bytes_of(request.FILES.get("table"), MAX_LISTS_BYTES, "table")
            shown["filled"] = filled = fill_from_table(ballots, table, invented)
            shown["fonts"] = missing_fonts(filled.names)
            _verify_read(ballot_form.numbered(ballots), names)
        elif form.get("do"):
            shown["focus"] = ballot_form.rearrange(ballots, form["do"])
        elif form:
            *_files, changed = every(
                *(partial(_verify_file, dossier, one) for one in ballot_form.with_files(ballots)),
                partial(with_ballots, dossier.folder, draft, ballots, names),
            )
            if changed != draft:
                verify_current(request, dossier, "ballots")
            leaving = [] if _is_example(standing) else _leaving(draft, changed)
            if leaving and form.get("agreed") != digest_of(leaving):
                shown |= {"leaving": leaving, "agreed": digest_of(leaving), "focus": "leaving"}
                return False
            _save(dossier, draft, changed)
            return True
        return False
    finally:
        shown |= _context(standing, draft, ballot_form.numbered(ballots))


def _context(standing: Standing, draft: Draft, ballots: list[ballot_form.Ballot]) -> dict[str, Any]:
    questions = [asked for one in ballots for asked in one.parts]
    files = {one.statement for one in ballot_form.with_files(ballots) if one.statement}
    alone = (
        one
        for each in draft.questions.values()
        if ballot_form.kind_of(each) == "names"
        for one in each.options
    )
    return {
        "ballots": ballots,
        "has_people": any(one.has_people for one in questions),
        "has_motions": not all(one.has_people for one in questions),
        "of_lists": {one.id for one in draft.contests if one.ballot == "list"},
        "pairs": standing.notes.example == "order" or any(len(one.candidates) > 1 for one in alone),
        "lost": {one for one in files if not is_kept(standing.dossier.folder, one)},
        "fractions": thresholds.USUAL,
        "bases": thresholds.BASES,
        "second_round": standing.dossier.is_second_round,
    }


def _attach(request: HttpRequest, dossier: Dossier, part: ballot_form.Asked | ballot_form.Entry) -> None:
    """Keep a file at once: a browser empties the fields for files."""
    if file := request.FILES.get(place := f"{part.key}-file"):
        part.statement = keep_statement(dossier.folder, bytes_of(file, MAX_PROFESSION_BYTES, place), place)


def _verify_file(dossier: Dossier, part: ballot_form.Asked | ballot_form.Entry) -> None:
    if part.statement and not is_kept(dossier.folder, part.statement):
        raise Wrong(_("This file is not here. Add it again, or remove it."), f"{part.key}-file")


def _verify_read(ballots: list[ballot_form.Ballot], names: Names) -> None:
    """Mark at once the lists that could not be saved as they were read."""
    lists = [
        (asked, one) for ballot in ballots for asked in ballot.parts for one in asked.parts if one.people
    ]
    every(*(partial(people_of_list, asked, one, names) for asked, one in lists))


def _standing_in(contest: AnyContest) -> Iterator[tuple[Candidate | Option, str]]:
    """Yield every candidate, and their list if they have one. Someone who stands alone may be a bare option."""
    for question in (one for one in contest.questions if one.seats):
        for option in (one for one in question.options if one.id != PLACEHOLDER):
            party = option.name if ballot_form.kind_of(question) == "lists" else ""
            yield from ((one, party) for one in option.candidates or (option,))


def _leaving(old: Draft, new: Draft) -> list[tuple[str, list[str]]]:
    """Return each ballot's title with the real people who would no longer be on it."""
    staying = Counter(
        (one.id, person(each.name)) for one in new.contests for each, _list in _standing_in(one)
    )
    found: dict[str, list[str]] = {}
    titles = titles_of(old)
    for contest in old.contests:
        for one, party in _standing_in(contest):
            staying[key := (contest.id, person(one.name))] -= 1
            if staying[key] < 0 and not (isinstance(one, Candidate) and is_invented(one)):
                found.setdefault(titles[contest.id], []).append(
                    f"{one.name} ({party})" if party else one.name
                )
    return list(found.items())


def _save(dossier: Dossier, old: Draft, new: Draft) -> None:
    """The roll names contests, so it is read again when they change."""
    others = [(one.id, one.title, one.college) for one in old.contests] != [
        (one.id, one.title, one.college) for one in new.contests
    ]
    table = others and (voter_import.waiting(dossier) or voter_import.imported(dossier))
    verify_election(new)
    if table:
        dossier.mark("electors", done=False)
    dossier.office.revise(new)
    if table:
        voter_import.take(dossier, table)
