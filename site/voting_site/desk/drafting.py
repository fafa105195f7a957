# SPDX-License-Identifier: GPL-3.0-or-later
"""The pages that prepare an election. What they save is its `manifest.json`."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from functools import wraps
from typing import Any, Final

from django.conf import settings
from django.http import Http404, HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy
from django.views.decorators.http import require_GET, require_http_methods

from evote.board.record_folder import ElectionFolder
from evote.disk import is_file
from evote.documents.acts import describe_doubts
from evote.encoding.text import text_of as decoded
from evote.files import read_bounded
from evote.languages import in_zone
from evote.manifest import Draft, verify_election
from evote.manifest.candidates import namesakes
from evote.manifest.draft import DRAFT_FILE
from evote.notices import gathered
from evote.office.list_import import MAX_LISTS_BYTES
from evote.office.lists import MAX_PROFESSION_BYTES
from evote.office.setup import count_roll
from evote.record.quorum import role_name
from evote.sessions.people import quorum_in_words
from evote.tables import write_table
from voting_site.desk import electors, holders, sheet, timetable
from voting_site.desk.ballots import keep_statement, with_ballots
from voting_site.desk.conversation import running
from voting_site.desk.examples import EXAMPLES, as_real, first_draft
from voting_site.desk.pages import TROUBLES, View, as_wrong, download, of_election, page
from voting_site.desk.parcel import discard
from voting_site.desk.shelf import STEPS, Dossier, create, dossiers
from voting_site.desk.standing import Standing
from voting_site.desk.typed import Wrong, bytes_of, text_of, tidy

_TITLES: Final = {
    "ballots": gettext_lazy("Ballots and candidates"),
    "hours": gettext_lazy("Hours"),
    "electors": gettext_lazy("Electors"),
    "bureau": gettext_lazy("Election bureau"),
    "review": gettext_lazy("Review"),
}
_COLUMNS: Final = {
    "voter_id": gettext_lazy("Number"),
    "name": gettext_lazy("Last name"),
    "first_name": gettext_lazy("First name"),
    "email": gettext_lazy("Email"),
    "phone": gettext_lazy("Phone"),
    "contests": gettext_lazy("College"),
    "section": gettext_lazy("Section"),
    "weight": gettext_lazy("Weight"),
}
_MENDED_AT_ONCE, _LISTED = 30, 300
get_or_post = require_http_methods(["GET", "POST"])


@get_or_post
def new(request: HttpRequest) -> HttpResponse:
    """Begin an election from an example, or from a manifest."""
    wrong = None
    if request.method == "POST":
        try:
            return redirect(_begin(request).page(STEPS[0]))
        except TROUBLES as error:
            wrong = as_wrong(error)
    return page(request, "new", examples=EXAMPLES, typed=request.POST, wrong=wrong, titles=_TITLES.values())


def _begin(request: HttpRequest) -> Dossier:
    form = request.POST
    zone = "" if settings.DESK_IS_LOCAL else settings.TIME_ZONE
    if "open" in form:
        data = bytes_of(request.FILES.get("manifest"), Draft.max_bytes, "manifest")
        draft = Draft.from_edited_text(decoded(data, DRAFT_FILE, "ENC-5").encode())
        verify_election(draft)
        return create(draft, to_do=["electors", "review"], zone=zone)
    title = text_of(form.get("title", ""), "title", missing=_("Give the election a name."))
    if (kind := form.get("example", "")) not in EXAMPLES:
        raise Wrong(_("Choose a kind of vote."), "example")
    organiser, example = _organiser(form), EXAMPLES[kind]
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


def _verify_no_session(dossier: Dossier) -> None:
    if running(dossier):
        raise Wrong(_("A session is under way. Pause it before you change the election."))


def step(view: Callable[[HttpRequest, Standing, dict[str, Any]], bool]) -> View:
    """Make a page of the preparation from a function that fills in what it shows, and tells whether it has saved."""
    name = view.__name__.removesuffix("_page")

    @get_or_post
    @of_election
    @wraps(view)
    def answer(request: HttpRequest, standing: Standing) -> HttpResponse:
        dossier, shown = standing.dossier, dict[str, Any]()
        if not standing.may_change:
            return redirect(dossier.url)
        _verify_no_session(dossier)
        with gathered() as noticed:
            try:
                if view(request, standing, shown):
                    dossier.mark(name, done=True)
                    left = dossier.notes.to_do
                    return redirect(
                        dossier.url if name == "review" else dossier.page(left[0] if left else "review")
                    )
            except TROUBLES as error:
                shown["wrong"] = as_wrong(error)
        left = dossier.notes.to_do
        steps = [(one, title, one not in left) for one, title in _TITLES.items()]
        frame = {
            "steps": steps,
            "step": name,
            "number": STEPS.index(name) + 2,
            "notices": noticed.sentences.values(),
        }
        return page(request, name, standing=standing, **frame, **shown)

    return answer


@step
def ballots_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """What is voted on."""
    dossier, draft, form = standing.dossier, standing.dossier.office.draft, request.POST
    is_new = "ballots" in standing.notes.to_do and standing.notes.example in EXAMPLES
    if form:
        ballots = sheet.from_form(form)
    else:
        ballots = (
            sheet.from_example(draft, EXAMPLES[standing.notes.example]) if is_new else sheet.from_draft(draft)
        )
    questions = [asked for one in sheet.numbered(ballots) for asked in one.parts]
    shown |= {
        "ballots": ballots,
        "has_people": any(one.kind in ("lists", "names") for one in questions),
        "of_lists": {one.id for one in draft.contests if one.ballot == "list"},
        "pairs": standing.notes.example == "order",
    }
    _attach_statements(request, dossier, [one for asked in questions for one in asked.parts])
    professions = ElectionFolder(dossier.folder).professions
    entries = [one for asked in questions for one in asked.parts if one.statement]
    shown["lost"] = {
        one.statement for one in entries if not is_file(professions / one.statement.rpartition("/")[2])
    }
    if "table" in request.FILES or form.get("do") == "read":
        try:
            shown["read"] = sheet.fill_from_table(
                ballots, bytes_of(request.FILES.get("table"), MAX_LISTS_BYTES, "table")
            )
        finally:
            sheet.numbered(ballots)
    elif form.get("do"):
        shown["focus"] = sheet.rearrange(ballots, form["do"])
        sheet.numbered(ballots)
    elif form:
        for one in (one for one in entries if one.statement in shown["lost"]):
            raise Wrong(
                _("This statement’s file is not here. Add it again, or remove it."), f"{one.key}-file"
            )
        _save_ballots(dossier, draft, with_ballots(dossier.folder, draft, ballots))
        return True
    return False


def _attach_statements(request: HttpRequest, dossier: Dossier, entries: list[sheet.Entry]) -> None:
    """Keep every good file before refusing a bad one: a browser empties the fields for files."""
    refused = []
    for entry in entries:
        if file := request.FILES.get(place := f"{entry.key}-file"):
            try:
                data = bytes_of(file, MAX_PROFESSION_BYTES, place)
                entry.statement = keep_statement(dossier.folder, data, place)
            except Wrong as wrong:
                refused.append(wrong)
    if refused:
        raise refused[0]


def _save_ballots(dossier: Dossier, old: Draft, new: Draft) -> None:
    """The roll names contests, so it is read again when they change."""
    others = [(one.id, one.title, one.college) for one in old.contests] != [
        (one.id, one.title, one.college) for one in new.contests
    ]
    table = others and (electors.waiting(dossier) or electors.imported(dossier))
    verify_election(new)
    if table:
        dossier.mark("electors", done=False)
    dossier.office.revise(new)
    if table:
        electors.take(dossier, table)


@step
def hours_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """When people vote."""
    dossier, draft = standing.dossier, standing.dossier.office.draft
    typed = timetable.shown(draft)
    if "hours" in standing.notes.to_do:
        typed = {"zone": typed["zone"], "opens_hour": "09:00", "closes_hour": "17:00"}
    grace = (draft.timetable.grace_ends - draft.timetable.closes) // 60
    shown |= {"typed": request.POST or typed, "zones": timetable.zones(), "grace": grace}
    if request.POST:
        changed = timetable.with_hours(draft, request.POST)
        with in_zone(request.POST["zone"]):
            dossier.office.revise(changed)
        dossier.note(zone=request.POST["zone"])
    return bool(request.POST)


@step
def electors_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """Who may vote."""
    dossier, draft = standing.dossier, standing.dossier.office.draft
    table = electors.waiting(dossier)
    try:
        if file := request.FILES.get("table"):
            table = electors.read_table(file.name or "", bytes_of(file, electors.MOST_BYTES, "table"))
        elif table and request.POST:
            electors.mend(table, request.POST)
        elif request.POST:
            if not count_roll(dossier.folder) or "read" in request.POST:
                raise Wrong(_("First choose a file."), "table")
            return True
        if table and request.POST and electors.take(dossier, table):
            table = None
        return False
    finally:
        shown["colleges"] = list(dict.fromkeys(one.college for one in draft.contests))
        shown |= _to_mend(table, draft) if table else _on_the_roll(dossier)


def _to_mend(table: electors.Electors, draft: Draft) -> dict[str, Any]:
    faults = list(electors.faults_of(table, draft))
    cells = [
        (
            one,
            [
                (name, title, one.row.get(name, ""))
                for name, title in _COLUMNS.items()
                if name in (*one.row, one.column)
            ],
        )
        for one in faults[:_MENDED_AT_ONCE]
    ]
    return {"table": table, "faults": cells, "count": len(faults), "right": len(table.rows) - len(faults)}


def _on_the_roll(dossier: Dossier) -> dict[str, Any]:
    table = electors.imported(dossier)
    return {
        "voters": count_roll(dossier.folder),
        "by_ballot": electors.by_ballot(table, dossier.election) if table else [],
        "table": table,
        "first": list(table.rows.values())[:_LISTED] if table else [],
        "remarks": list(electors.remarks_on(table)) if table else [],
    }


@step
def bureau_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """Who holds the key."""
    office = standing.dossier.office
    policy = office.draft.policy
    if request.POST:
        bureau = holders.from_form(request.POST)
    else:
        bureau = (
            holders.usual(standing.notes.example)
            if "bureau" in standing.notes.to_do
            else holders.shown(policy)
        )
    roles = dict.fromkeys((*holders.ROLES, *(one.role for _group, one in policy.members)))
    shown |= {
        "bureau": bureau,
        "roles": [(one, role_name(one)) for one in roles],
        "own_rule": not holders.is_expressible(policy) and quorum_in_words(policy),
    }
    if "more" in request.POST:
        bureau.people.append(("", holders.usual(standing.notes.example).people[-1][1]))
        shown["focus"] = f"name-{len(bureau.people) - 1}"
    elif request.POST:
        office.revise(office.draft.replace(policy=holders.policy_of(bureau, policy)))
        return True
    return False


@step
def review_page(request: HttpRequest, standing: Standing, shown: dict[str, Any]) -> bool:
    """Everything at once, before the bureau meets."""
    dossier, draft = standing.dossier, standing.dossier.office.draft
    left = [one for one in standing.notes.to_do if one != "review"]
    shown |= {
        "left": left,
        "voters": count_roll(dossier.folder),
        "people": [(one.name, role_name(one.role)) for _group, one in draft.policy.members],
        "quorum": quorum_in_words(draft.policy),
        "opens_small": any(one.accept_small for one in draft.contests),
        "doubts": [] if "ballots" in left else list(describe_doubts(list(namesakes(draft.questions)))),
    }
    if request.POST and left:
        raise Wrong(_("Some steps are not finished yet."))
    return bool(request.POST)


@get_or_post
@of_election
def rename(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The election's name and organiser, and whether it counts."""
    dossier, draft, form, wrong = standing.dossier, standing.dossier.office.draft, request.POST, None
    if not standing.may_change:
        return redirect(dossier.url)
    _verify_no_session(dossier)
    if form:
        try:
            title = text_of(form.get("title", ""), "title", missing=_("Give the election a name."))
            organiser, own = _organiser(form), draft.title not in (draft.event, standing.notes.organiser)
            changed = draft.replace(event=title, title=draft.title if own else organiser or title)
            if ("trial" in form) != standing.is_trial:
                if "key" in standing.agenda.done:
                    raise Wrong(_("The key has been created, so this can no longer change."), "trial")
                changed = changed.replace(mode="TEST") if "trial" in form else as_real(changed)
            dossier.office.revise(changed)
            dossier.note(organiser=organiser)
            return redirect(dossier.page("review"))
        except TROUBLES as error:
            wrong = as_wrong(error)
    typed = form or {"title": draft.event, "organiser": standing.notes.organiser, "trial": standing.is_trial}
    return page(request, "rename", standing=standing, typed=typed, wrong=wrong)


@require_GET
@of_election
def preview(request: HttpRequest, standing: Standing) -> HttpResponse:
    """The ballots as voters will see them, by the voting site's own templates."""
    contests = standing.election.contests
    contest = next((one for one in contests if one.id == request.GET.get("ballot")), contests[0])
    return page(request, "preview", standing=standing, contest=contest, preview=True)


@require_GET
@of_election
def statement(request: HttpRequest, standing: Standing, file: str) -> HttpResponse:
    """A list's statement, from the preview."""
    if not any(file == each.file for one in standing.election.options for each in one.professions):
        raise Http404
    path = ElectionFolder(standing.dossier.folder).professions / file
    return download(read_bounded(path, MAX_PROFESSION_BYTES), file)


@require_GET
@of_election
def model(request: HttpRequest, standing: Standing, table: str) -> HttpResponse:
    """A spreadsheet to fill in."""
    if table == "electors":
        return download(electors.model_table(standing.election), "electors.csv", "text/csv")
    example = EXAMPLES.get(standing.notes.example) if "ballots" in standing.notes.to_do else None
    draft = standing.dossier.office.draft
    rows = [[_("Contest"), _("List"), _("Last name"), _("First name"), _("Date of birth")]]
    for ballot in sheet.from_example(draft, example) if example else sheet.from_draft(draft):
        kinds = {one.kind for one in ballot.parts}
        lists = (_("List A"), _("List A"), _("List B")) if "lists" in kinds else ("", "") * ("names" in kinds)
        rows += [
            [ballot.title, one, _("Example"), f"{chr(65 + at)}.", f"31/05/{1970 + at}"]
            for at, one in enumerate(lists)
        ]
    return download(write_table(rows, separator=";", mark=True), "candidates.csv", "text/csv")
