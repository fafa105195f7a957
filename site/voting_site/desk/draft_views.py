# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages that prepare an election. What they save is its `manifest.json`."""

from __future__ import annotations

from collections.abc import Mapping
from functools import partial
from typing import Any

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.views.decorators.http import require_GET, require_POST

from evote.board.draft_file import DRAFT_FILE
from evote.board.record_folder import ElectionFolder
from evote.encoding.characters import is_visible
from evote.encoding.text import text_of as decoded
from evote.languages import in_zone
from evote.manifest import Draft, verify_election
from evote.office.setup.candidate_lists import MAX_PROFESSION_BYTES
from evote.office.setup.folder import count_roll
from evote.record.quorum import role_name
from evote.storage.files import read_bounded
from evote.wizard.bureau_summary import describe_quorum
from voting_site.desk import candidates_table, second_round, timetable, trustees_page, voter_import
from voting_site.desk.ballots_page import saved_page
from voting_site.desk.election_templates import EXAMPLES, as_real, first_draft, titles_of
from voting_site.desk.elections import STEPS, Dossier, create, dossiers
from voting_site.desk.form_errors import Wrong, bytes_of, every, text_of, tidy
from voting_site.desk.optimistic_locking import Stale, revision, verify_current
from voting_site.desk.setup_steps import TITLES, get_or_post, step, verify_no_session
from voting_site.desk.spreadsheet_headings import OF_ELECTORS
from voting_site.desk.status import Standing
from voting_site.desk.transfer_file import discard
from voting_site.desk.view_support import TROUBLES, as_wrong, download, of_election, page
from voting_site.result_files import is_published

_MENDED_AT_ONCE, _LISTED = 30, 300


@get_or_post
def new(request: HttpRequest) -> HttpResponse:
    """Begin an election from an example, or from a manifest."""
    wrong = None
    if request.method == "POST":
        try:
            return redirect(_begin(request).page(STEPS[0]))
        except TROUBLES as error:
            wrong = as_wrong(error)
    return page(request, "new", examples=EXAMPLES, typed=request.POST, wrong=wrong, titles=TITLES.values())


def _begin(request: HttpRequest) -> Dossier:
    form = request.POST
    zone = "" if settings.DESK_IS_LOCAL else settings.TIME_ZONE
    if "open" in form:
        data = bytes_of(request.FILES.get("manifest"), Draft.max_bytes, "manifest")
        draft = Draft.from_edited_text(decoded(data, DRAFT_FILE, "ENC-5").encode())
        verify_election(draft)
        return create(draft, to_do=["electors", "review"], zone=zone)
    (title, organiser), kind = every(partial(_names, form), partial(_kind, form))
    example = EXAMPLES[kind]
    draft = first_draft(example, title, real="trial" not in form).replace(title=organiser or title)
    for one in map(Standing, dossiers()):  # left behind by the browser's Back button
        if not one.trouble and one.notes.to_do == list(STEPS) and one.election.event == title:
            discard(one.dossier.folder)
    names = {"organiser": organiser, "number_name": example.number_name}
    return create(draft, example=kind, to_do=list(STEPS), zone=zone, **names)


def _organiser(form: Mapping[str, Any]) -> str:
    """Return the organisation's name, which the minutes print beside the election's."""
    typed = form.get("organiser", "") if settings.DESK_IS_LOCAL else settings.ORGANISER
    return text_of(typed, "organiser", missing="") if tidy(typed) else ""


def _names(form: Mapping[str, Any]) -> list[str]:
    """Return the election's name and the organisation's."""
    title = partial(text_of, form.get("title", ""), "title", missing=_("Give the election a name."))
    return every(title, partial(_organiser, form))


def _kind(form: Mapping[str, Any]) -> str:
    if form.get("example", "") not in EXAMPLES:
        raise Wrong(_("Choose a kind of vote."), "example")
    return str(form["example"])


@require_POST
@of_election
def begin_second_round(request: HttpRequest, standing: Standing) -> HttpResponse:
    """Make the second round of a counted election, once."""
    first = standing.dossier
    if first.is_copy or not is_published(first.folder) or not second_round.vacant_seats(first):
        return redirect(first.url)
    if made := second_round.second_round_of(first):
        return redirect(made.url)
    return redirect(second_round.create(first).page("ballots"))


@step
def hours_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """When people vote."""
    dossier, draft = standing.dossier, standing.dossier.office.draft
    typed = timetable.shown(draft)
    if "hours" in standing.notes.to_do and standing.notes.example:
        typed = {"zone": typed["zone"], "opens_hour": "09:00", "closes_hour": "17:00"}
    grace = (draft.timetable.grace_ends - draft.timetable.closes) // 60
    count = timetable.minutes_after((request.POST or typed).get("closes_hour", ""), grace)
    shown |= {"typed": request.POST or typed, "zones": timetable.zones(), "grace": grace, "count": count}
    if request.POST:
        changed = timetable.with_hours(draft, request.POST)
        if changed != draft:
            verify_current(request, dossier, "hours")
        with in_zone(request.POST["zone"]):
            dossier.office.revise(changed)
        dossier.note(zone=request.POST["zone"])
    return bool(request.POST)


@step
def electors_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """Who may vote."""
    dossier, draft = standing.dossier, standing.dossier.office.draft
    table = voter_import.waiting(dossier)
    try:
        if request.POST and not request.FILES:
            verify_current(request, dossier, "electors")
        if table and "keep" in request.POST:
            voter_import.abandon(dossier)
            table = None
        elif file := request.FILES.get("table"):
            table = voter_import.read_table(file.name or "", bytes_of(file, voter_import.MOST_BYTES, "table"))
        elif table and request.POST:
            voter_import.mend(table, request.POST)
        elif request.POST:
            if not count_roll(dossier.folder) or "read" in request.POST:
                raise Wrong(_("First choose a file."), "table")
            return True
        if table and request.POST and voter_import.take(dossier, table, agreed="agreed" in request.POST):
            table = None
        return False
    finally:
        shown["colleges"] = list(dict.fromkeys(one.college for one in draft.contests))
        shown |= _to_mend(dossier, table, draft) if table else _on_the_roll(dossier)


def _to_mend(dossier: Dossier, table: voter_import.Electors, draft: Draft) -> dict[str, Any]:
    faults = list(voter_import.faults_of(table, draft, second_round=dossier.is_second_round))
    if not faults and (leaving := voter_import.leaving(dossier, table)):
        return {"table": table, "leaving": leaving[:_LISTED], "count": len(leaving)}
    cells = [
        (
            one,
            [
                (name, title, "".join(each for each in one.row.get(name, "") if is_visible(f"a{each}a")))
                for name, title in OF_ELECTORS.items()
                if name in (*one.row, one.column)
            ],
        )
        for one in faults[:_MENDED_AT_ONCE]
    ]
    return {"table": table, "faults": cells, "count": len(faults), "right": len(table.rows) - len(faults)}


def _on_the_roll(dossier: Dossier) -> dict[str, Any]:
    table = voter_import.imported(dossier)
    return {
        "voters": count_roll(dossier.folder),
        "by_ballot": voter_import.by_ballot(table, dossier.election) if table else [],
        "table": table,
        "first": list(table.rows.values())[:_LISTED] if table else [],
        "no_account": voter_import.sign_in_warning(dossier),
        "remarks": list(voter_import.remarks_on(table)) if table else [],
    }


@step
def bureau_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """Who holds the key."""
    office = standing.dossier.office
    policy = office.draft.policy
    if request.POST:
        bureau = trustees_page.from_form(request.POST)
    else:
        bureau = (
            trustees_page.usual(standing.notes.example)
            if "bureau" in standing.notes.to_do
            else trustees_page.shown(policy)
        )
    roles = dict.fromkeys((*trustees_page.ROLES, *(one.role for _group, one in policy.members)))
    shown |= {
        "bureau": bureau,
        "roles": [(one, role_name(one)) for one in roles],
        "own_rule": not trustees_page.is_expressible(policy) and describe_quorum(policy),
    }
    if "more" in request.POST:
        bureau.people.append(("", trustees_page.usual(standing.notes.example).people[-1][1]))
        shown["focus"] = f"name-{len(bureau.people) - 1}"
    elif request.POST:
        if (changed := trustees_page.policy_of(bureau, policy)) != policy:
            verify_current(request, standing.dossier, "bureau")
        office.revise(office.draft.replace(policy=changed))
        return True
    return False


@get_or_post
@of_election
def rename(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The election's name and organiser, and whether it counts."""
    dossier, draft, form, wrong = standing.dossier, standing.dossier.office.draft, request.POST, None
    if not standing.may_change:
        return redirect(dossier.url)
    verify_no_session(dossier)
    if form:
        try:
            (title, organiser), own = _names(form), draft.title not in (draft.event, standing.notes.organiser)
            changed = draft.replace(event=title, title=draft.title if own else organiser or title)
            if ("trial" in form) != standing.is_trial:
                if "key" in standing.agenda.done:
                    raise Wrong(_("The key has been created, so this can no longer change."), "trial")
                changed = changed.replace(mode="TEST") if "trial" in form else as_real(changed)
            if (changed, organiser) != (draft, standing.notes.organiser):
                verify_current(request, dossier, "rename")
            if (draft.mode, changed.mode) == ("TEST", "REAL"):
                dossier.mark("review", done=False)  # a trial is not asked about small counts
            dossier.office.revise(changed)
            dossier.note(organiser=organiser)
            return redirect(dossier.page("review"))
        except TROUBLES as error:
            wrong = as_wrong(error)
    typed = form or {"title": draft.event, "organiser": standing.notes.organiser, "trial": standing.is_trial}
    shown = {"revision": revision(request, dossier, "rename", wrong), "stale": isinstance(wrong, Stale)}
    return page(request, "rename", standing=standing, typed=typed, wrong=wrong, **shown)


@require_GET
@of_election
def preview(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The ballots as voters will see them, by the voting site's own templates."""
    contests = standing.election.contests
    contest = next((one for one in contests if one.id == request.GET.get("ballot")), contests[0])
    return page(
        request,
        "preview",
        standing=standing,
        contest=contest,
        preview=True,
        titles=titles_of(standing.election),
    )


@require_GET
@of_election
def statement(request: HttpRequest, standing: Standing, file: str) -> HttpResponse:
    """A list's statement or a motion's text, from the preview."""
    if not any(file == each.file for each in standing.election.attachments):
        raise Http404
    path = ElectionFolder(standing.dossier.folder).professions / file
    return download(read_bounded(path, MAX_PROFESSION_BYTES), file)


@require_GET
@of_election
def model(request: HttpRequest, standing: Standing, table: str) -> HttpResponse:
    """A spreadsheet to fill in."""
    if table == "electors":
        return download(voter_import.model_table(standing.election), "electors.csv", "text/csv")
    return download(candidates_table.model_table(saved_page(standing)), "candidates.csv", "text/csv")
