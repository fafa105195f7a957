# SPDX-License-Identifier: GPL-3.0-or-later
"""The desk's page of electors: pasting or uploading them, choosing columns and rules, and correcting rows."""

from __future__ import annotations

from collections import Counter
from itertools import islice
from typing import Any, Final

from django.http import Http404, HttpRequest, HttpResponse, JsonResponse, QueryDict
from django.utils.translation import gettext as _
from django.utils.translation import ngettext
from django.views.decorators.http import require_GET

from evote import Office
from evote._core.encoding.allowed_characters import is_visible
from evote._core.encoding.csv_writing import write_table
from evote._core.manifest.model import Election
from evote._core.record.roll import Roll
from evote.errors import ParameterError
from evote.frontend.files import make_folder
from evote.office import EligibilityRules
from evote.office.readers.roll.eligibility_rules import MAX_RULES_BYTES
from evote.office.readers.roll.numbering import same_people
from evote.office.readers.roll.prepared_roll import Exclusion, PreparedRoll
from evote.storage.files import hold_lock, is_file
from evote.web._hosting.contest_titles import titles_of
from evote.web._hosting.screens.number_formatting import number
from evote.web._hosting.screens.page_locale import language
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.prepare.optimistic_locking import verify_current
from voting_site.desk.prepare.setup_step_decorator import setup_step
from voting_site.desk.rendering import election_view
from voting_site.desk.roll import changed_rights, pasted_voters, voter_import, voter_numbers, voter_upload
from voting_site.desk.roll.import_obstacles import line_errors
from voting_site.desk.roll.provider_warning import provider_warnings
from voting_site.desk.roll.voter_row_checks import RowError, check_rows
from voting_site.desk.roll.voter_table import MAX_TABLE_BYTES, VoterTable, apply_corrections, assign_colleges
from voting_site.desk.roll.voter_table_warnings import doctor_warnings, table_warnings
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, read_upload, translated
from voting_site.serving.downloads import download

_MAX_ERRORS_SHOWN, _MAX_VOTERS_SHOWN = 30, 300
_NO_ELECTOR: Final = "none"


@setup_step
def electors_page(request: HttpRequest, status: ElectionStatus, context: dict[str, Any]) -> bool:
    """Handle the page for uploading and correcting the voters' spreadsheet; return whether this setup step is done."""
    desk_election, is_done = status.desk_election, False
    is_first = not is_file(desk_election.desk_path(voter_import.IMPORTED_FILE))
    typed = request.POST.get(pasted_voters.FIELD)
    try:
        if request.POST:
            make_folder(desk_election.desk_path(""), mode=0o700)
            with hold_lock(desk_election.desk_path("electors.lock")):  # a long reading invites a second click
                is_done = _handle(request, desk_election)
        typed = None
    finally:
        context |= {} if is_done else _context(desk_election)
        if typed is not None:  # it was refused before it could be stored
            context["pasted"] = typed
    is_new = "table" in request.FILES or pasted_voters.FIELD in request.POST
    if is_done := is_done or (is_first and is_new and _announce_roll(request, context)):
        voter_upload.discard(desk_election)
    return is_done


def _handle(request: HttpRequest, desk_election: DeskElection) -> bool:
    """Do what a form asks; return whether the organiser accepts the roll and goes on."""
    form, preview = request.POST, voter_upload.preview(desk_election)
    if not request.FILES:
        verify_current(request, desk_election, "electors")
    table, agreed = voter_import.pending_table(desk_election), "agreed" in form
    if "table" in request.FILES or "read" in form:
        data = read_upload(file := request.FILES.get("table"), MAX_TABLE_BYTES, "table")
        table = voter_upload.read(desk_election, getattr(file, "name", ""), data)
    elif pasted_voters.FIELD in form:
        table = voter_upload.read_pasted(desk_election, form.get(pasted_voters.FIELD, ""))
    elif "rules" in request.FILES or "read-rules" in form or "no-rules" in form:
        rules = (
            None if "no-rules" in form else read_upload(request.FILES.get("rules"), MAX_RULES_BYTES, "rules")
        )
        voter_upload.set_rules(desk_election, rules)
        table = voter_upload.read_again(desk_election, preview.options) if preview else None
        if table is None and voter_import.rules_differ(desk_election):
            desk_election.mark_step("electors", done=False)
    elif preview and "columns" in form:
        table = voter_upload.read_again(desk_election, preview.options_from(form))
        table.asks_weights &= not form.get("answer-columns", "").startswith(
            "weight="
        )  # that was the question
    elif preview and (values := preview.ticked_values(form)):
        agreed = table is None  # the roll is this file's, so only those with a ticked value leave it
        values += preview.options.get("skip_values", ())  # those ticked earlier stay out
        table = voter_upload.read_again(desk_election, preview.options | {"skip_values": values})
    elif table and not table.asks_weights and "unweighted" in form:  # a ranking was added since
        for row in table.rows.values():
            row.pop("weight", None)
    elif preview and "unweighted" in form:
        choices = preview.options["choices"] | {"weight": ""}
        table = voter_upload.read_again(desk_election, preview.options | {"choices": choices})
    elif table and "keep" in form:
        voter_upload.discard(desk_election)
        voter_import.discard_pending(desk_election)
        if kept := voter_import.imported_table(desk_election):
            voter_upload.set_rules(desk_election, kept.rules.encode() or None)
        return False
    elif table and "labels" in form:
        _save_labels(desk_election, table, form)
    elif table and ("who" in form or "same-people" in form):
        _save_who_is_who(desk_election, table, form)
    elif table:
        table.asks_weights &= "weighted" not in form
        if "month-first" in form or "day-first" in form:
            table.month_first = "month-first" in form
        assign_colleges(table, _chosen_colleges(form, desk_election.election))
        apply_corrections(table, form)
    elif Office(desk_election.folder).voters() and not voter_import.rules_differ(desk_election):
        changed_rights.forget(desk_election)
        return True
    else:
        raise FormError(_("First choose a file."), "table")
    if table:
        voter_import.import_table(desk_election, table, agreed=agreed)
    return False


def _save_who_is_who(desk_election: DeskElection, table: VoterTable, form: QueryDict) -> None:
    prepared = check_rows(table, desk_election.election)[0]
    unclear = voter_import.unclear_and_leaving(desk_election, table, prepared)[0]
    table.who_is_who |= voter_numbers.answers_in(form, unclear)


def _save_labels(desk_election: DeskElection, table: VoterTable, form: QueryDict) -> None:
    """Write the meanings that were chosen for unknown labels into the rules of the election and of the table."""
    if not (rules := table.eligibility_rules):
        return
    chosen = {
        form.get(f"label-{index}"): form.get(f"meaning-{index}", "") for index in range(_MAX_ERRORS_SHOWN)
    }
    for label in check_rows(table, desk_election.election)[0].unknown_labels:
        for answer in label.answers:
            if chosen.get(label.key) == f"={answer}":
                rules = label.answered(rules, answer)
    voter_upload.set_rules(desk_election, rules.to_csv())
    table.rules = voter_upload.rules(desk_election)


def _colleges(election: Election) -> list[str]:
    return list(dict.fromkeys(contest.college for contest in election.contests))


def _chosen_colleges(form: QueryDict, election: Election) -> dict[str, str | None]:
    """Return the college that was chosen for each unknown value; None for those who are not electors."""
    answers: dict[str, str | None] = {
        _NO_ELECTOR: None,
        **{f"={college}": college for college in _colleges(election)},
    }
    pairs = (
        (form.get(f"value-{index}", ""), form.get(f"college-{index}", ""))
        for index in range(_MAX_ERRORS_SHOWN)
    )
    return {value: answers[answer] for value, answer in pairs if answer in answers}


def passes_without_check(request: HttpRequest, desk_election: DeskElection) -> bool:
    """Tell whether a roll that another page has imported can skip this one; if so, announce how a file was read."""
    context = _context(desk_election)
    return _announce_roll(request, context) if context.get("preview") else _has_nothing_to_check(context)


def _has_nothing_to_check(context: dict[str, Any]) -> bool:
    preview = context.get("preview")
    if not context.get("voters") or context["table"].rules or len(context["colleges"]) > 1:
        return False
    is_partly_read = preview and (preview.unread or preview.hidden_rows or preview.sheets[1:])
    return not (is_partly_read or any(map(context.get, ("remarks", "no_account", "weights"))))


def _announce_roll(request: HttpRequest, context: dict[str, Any]) -> bool:
    """On a server, report a roll with nothing to check on the next page, to spare one; return whether it does."""
    if not _has_nothing_to_check(context):
        return False
    preview, table = context.get("preview"), context["table"]
    words = ngettext(
        "%(count)s elector was read from “%(file)s”. You can check the names in the review.",
        "%(count)s electors were read from “%(file)s”. You can check the names in the review.",
        context["voters"],
    )
    read = words % {"count": number(context["voters"]), "file": table.source}
    details = [context["columns_read"], *context["lines_left_out"]] if preview else []
    return backend().announce(request, " ".join(filter(None, [read, *details])))


def _context(desk_election: DeskElection) -> dict[str, Any]:
    pending, preview = voter_import.pending_table(desk_election), voter_upload.preview(desk_election)
    table, rules = pending or voter_import.imported_table(desk_election), voter_upload.rules(desk_election)
    context = {
        "colleges": _colleges(desk_election.election),
        "table": table,
        "pasted": voter_import.box_text(desk_election, table, is_pending=pending is not None),
        "has_rules": bool(rules),
        "rule_columns": list(EligibilityRules.read(rules).headings.values()) if rules else [],
        "rules_differ": table and table.rules != rules,
        "may_keep": pending and is_file(desk_election.desk_path(voter_import.IMPORTED_FILE)),
    }
    if preview and table:
        context |= preview.context(table.labels)
    return context | (
        _pending_context(desk_election, pending) if pending else _roll_context(desk_election, table)
    )


def _pending_context(desk_election: DeskElection, table: VoterTable) -> dict[str, Any]:
    """Return the first question that keeps a table from being imported."""
    try:
        prepared, errors = check_rows(table, desk_election.election)
    except ParameterError as error:
        return {"refusal": translated(error)}
    for fault in errors:  # all rows at once, since rankings and paper take no weights
        if fault.column == "weight" and fault.unknown and fault.row.get("weight"):
            return {"weights_refused": fault.text}
    if table.asks_weights:
        return {"weights": None if errors else prepared.describe_weights()}
    if dates := prepared.describe_dates():
        return {"dates": dates}
    if prepared.unknown_labels:
        shown = prepared.unknown_labels[:_MAX_ERRORS_SHOWN]
        return {"unknown_labels": [(label, list(label.choices.items())) for label in shown]}
    unknown = [error for error in errors if error.unknown is not None]
    if values := Counter(
        error.unknown
        for error in unknown
        if error.column == "college" and error.unknown == error.row.get("college", "")
    ):
        return {"unknown_colleges": values.most_common(_MAX_ERRORS_SHOWN)}
    if errors and table.pasted and not unknown:  # these are corrected in the box
        return {"form_error": FormError.combine(line_errors(table, errors, pasted_voters.FIELD))}
    if errors:
        labels = table.labels
        return {
            "uncovered": Counter(error.text for error in unknown).most_common(_MAX_ERRORS_SHOWN),
            "lacks_section": any(
                error.column == "section" and "section" not in error.row for error in errors
            ),
            "rules_may_help": any(error.column not in ("section", "contests") for error in unknown),
            "faults": [(error, _fields(error, labels)) for error in errors[:_MAX_ERRORS_SHOWN]],
            "count": len(errors),
            "right": len(table.rows) - len(errors),
        }
    if not prepared.roll.entries:
        return {"refusal": _("Nobody in this table is an elector.")}
    unclear, leaving = voter_import.unclear_and_leaving(desk_election, table, prepared)
    if unclear:
        return {
            "unclear_people": [
                (table.line_shown(str(each.line)), each) for each in unclear[: voter_numbers.MAX_SHOWN]
            ],
            "count": len(unclear),
            "same_people": len(same_people(unclear)),
        }
    return {"leaving": leaving[:_MAX_VOTERS_SHOWN], "count": len(leaving)}


def _fields(error: RowError, labels: dict[str, object]) -> list[tuple[str, object, str]]:
    """Return the column, label and value of each field in which a row is corrected."""
    return [
        (name, label, "".join(letter for letter in error.row.get(name, "") if is_visible(f"a{letter}a")))
        for name, label in labels.items()
        if name in (*error.row, error.column) or {name, error.column} == {"email", "phone"}  # either will do
    ]


def _imported(desk_election: DeskElection, table: VoterTable | None) -> PreparedRoll:
    excluded = sorted(Exclusion(*person) for person in table.excluded) if table else ()
    return PreparedRoll(Roll(tuple(Office(desk_election.folder).voters())), tuple(excluded))


def _roll_context(desk_election: DeskElection, table: VoterTable | None) -> dict[str, Any]:
    imported = _imported(desk_election, table)
    table = table and voter_numbers.with_present_contacts(desk_election, table)
    voters = Counter(slot.contest for voter in imported.roll.entries for slot in voter.slots)
    remarks = [*table_warnings(table), *provider_warnings(table)] if table else []
    if table and voter_upload.is_for_doctors(desk_election):
        remarks = [*doctor_warnings(table), *remarks]
    remarks = [*changed_rights.describe(desk_election), *remarks]
    return {
        "voters": imported.roll.voters,
        "by_ballot": [(title, voters[name]) for name, title in titles_of(desk_election.election).items()],
        "weights": imported.describe_weights(),
        "exclusions": list(imported.describe_exclusions()),
        "excluded": imported.excluded[:_MAX_VOTERS_SHOWN],
        "first": list(islice(table.rows.values(), _MAX_VOTERS_SHOWN)) if table else [],
        "no_account": voter_import.sign_in_warning(desk_election, imported.roll.entries),
        "remarks": remarks,
    }


@require_GET
@election_view
def progress(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Tell the page which share of a large table has been read."""
    return JsonResponse(voter_upload.progress(status.desk_election), safe=False)


@require_GET
@election_view
def table_download(request: HttpRequest, status: ElectionStatus, table: str) -> HttpResponse:
    """Download the roll, those who are excluded from it, or the rules; without rules, a model of them."""
    desk_election = status.desk_election
    if table == "rules":
        data = voter_upload.rules(desk_election).encode() or _rules_model(status.election)
    elif table in ("roll", "excluded"):
        imported = _imported(desk_election, voter_import.imported_table(desk_election))
        if table == "roll":
            data = imported.to_titled_csv(status.election, language())
        else:
            data = imported.exclusions_csv(language())
    else:
        raise Http404
    return download(data, f"{table}.csv", "text/csv")


def _rules_model(election: Election) -> bytes:
    rows = [
        (_("Category"), _("Position"), _("Ballots"), _("Reason")),
        ("", _("retired; left"), _("Not an elector"), _("No longer on the staff")),
        *((college, _("active; on leave"), college, "") for college in _colleges(election)),
    ]
    return write_table(rows, separator=";", mark=True)
