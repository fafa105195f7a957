# SPDX-License-Identifier: GPL-3.0-or-later
"""The page on which the organiser adds an elector to a submitted election, until it opens."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from typing import Any, Final, NamedTuple

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from evote._core.encoding.text_decoding import plain_words
from evote.office.setup.works_council import WorksCouncil
from evote.storage.tables.cell_text_cleaning import clean_cell
from evote.storage.tables.postal_columns import POSTAL_NAMES
from evote.storage.tables.row_errors import BadLine
from voting_site.bilingual_settings import in_language
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.hosted import late_doubles
from voting_site.desk.hosted.late_roll_change import RollChange, locked
from voting_site.desk.prepare import issuer_files
from voting_site.desk.prepare.optimistic_locking import StaleFormError, digest_of
from voting_site.desk.rendering import DISPLAYED_ERRORS, election_view, render_page
from voting_site.desk.roll.voter_table import NAME_COLUMNS, Row, full_name, tidy_cell
from voting_site.desk.roll.voter_table_warnings import phone_warnings
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, as_sentence, clean_line, parse_text
from voting_site.serving.downloads import download

_PERSONAL: Final = ("voter_id", "name", "first_name", "email", "phone")
_MAX_SUGGESTIONS: Final = 50
_REASON: Final = "addition-reason"


class Field(NamedTuple):
    """A field of the form: a menu if it has `choices`, otherwise a text with the values that other electors have."""

    name: str
    label: object
    choices: dict[str, str]
    suggestions: list[str]


@election_view
def add_elector(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show the additions that await the seal, and add or withdraw one."""
    desk_election, form_error = status.desk_election, None
    change, unclear = RollChange(desk_election), None
    if request.method == "POST":
        try:
            with locked(desk_election):
                if desk_election.is_sealed:
                    desk_election.exchange.advance()  # what the trustees have signed takes effect first
                who, is_other = request.POST.get("who", ""), late_doubles.FIELD in request.POST
                change = RollChange(desk_election, who, is_other_person=is_other)
                if "for-issuer" in request.POST:
                    table = change.table_for_issuer(_parse_row(change, request.POST))
                    return download(table, "voters.csv", "text/csv")
                request.session["site_notice"] = _handle(change, request)
            return redirect(desk_election.url if status.progress.server_held else request.path)
        except DISPLAYED_ERRORS as error:
            unclear = change.unclear
            change, form_error = RollChange(desk_election), as_form_error(error)
    additions, fields = change.additions, _fields(change)
    return render_page(
        request,
        "add-elector",
        status=status,
        form_error=form_error,
        typed={
            _REASON: additions.reason or _("Registered after the roll was drawn up."),
            **request.POST.dict(),
        },
        fields=[field for field in fields if field.name not in POSTAL_NAMES],
        has_address=any(request.POST.get(name) for name in POSTAL_NAMES),
        postal_fields=[field for field in fields if field.name in POSTAL_NAMES],
        commands=issuer_files.commands(desk_election),
        unclear=unclear,
        is_numbered=change.table.numbered,
        added=[
            (digest_of(row), row["voter_id"], additions.descriptions[line])
            for line, row in additions.rows.items()
        ],
        is_unfinished=additions.rows and not additions.is_applied,
    )


def _handle(change: RollChange, request: HttpRequest) -> str:
    """Do what the form asks, and return what to tell the organiser."""
    form, election = request.POST, change.desk_election.election
    if "withdraw" in form:
        change.withdraw(form.get("withdraw", ""))
        return _("The addition is withdrawn.")
    keys = (
        issuer_files.read_keys(request.FILES.get("keys"), change.desk_election) if election.issuer else None
    )
    row, before = _parse_row(change, form), _unbalanced_lists(change.desk_election)
    reason = _parse_reason(form, [row, *change.additions.rows.values()]) if change.additions.seal else ""
    is_new = change.add(row, reason, keys, accepts_rare_weight="rare-weight" in form)
    words = (
        _("%(name)s is added, and will be an elector once the election is sealed.")
        if is_new
        else _("%(name)s has already been added.")
    )
    # One more elector can change how many women and men a list must have.
    return " ".join(
        [
            words % {"name": full_name(row)},
            *phone_warnings([row]),
            *sorted(_unbalanced_lists(change.desk_election) - before),
        ]
    )


def _unbalanced_lists(desk_election: DeskElection) -> set[str]:
    return {
        as_sentence(balance.describe())
        for balance in WorksCouncil(desk_election.folder).balance()
        if not balance
    }


def _fields(change: RollChange) -> list[Field]:
    """Return a field for each column that this roll has or its rules test, and for every way to reach the elector."""
    table, election = change.table, change.desk_election.election
    rules, rows = table.eligibility_rules, table.rows.values()
    tested, free = rules.headings if rules else {}, {*_PERSONAL, *POSTAL_NAMES}
    columns = free.union(tested, *rows) - ({"voter_id"} if table.numbered else set())
    menus = {
        "college": {contest.college: contest.college for contest in election.contests},
        "sex": {"F": _("Woman"), "M": _("Man")},
    }
    labels = table.labels | ({"voter_id": in_language(table.number_name)} if table.number_name else {})
    for name in rules.date_columns if rules and table.month_first else ():
        labels[name] = _("%s (month/day/year)") % labels[name]
    fields = []
    for name in (name for name in labels if name in columns):
        values = set() if name in free else {row.get(name, "") for row in rows} - {""}
        choices = {} if name in tested else menus.get(name, {})
        if choices and name == "college":  # some electors belong to several
            choices |= {value: value for value in sorted(values) if ";" in value}
        fields.append(
            Field(name, labels[name], choices, sorted(values) if len(values) <= _MAX_SUGGESTIONS else [])
        )
    return fields


def _parse_row(change: RollChange, form: Mapping[str, Any]) -> Row:
    row = {}
    for name in (field.name for field in _fields(change)):
        if name not in form:  # the spreadsheet was replaced by one with other columns
            raise StaleFormError("electors")
        typed = tidy_cell(form[name], name) if name in NAME_COLUMNS else form[name]
        try:
            cell = clean_cell(clean_line(typed) and parse_text(typed, name, missing=""))
        except BadLine as fault:
            raise FormError(as_sentence(fault.phrase), name) from None
        # An empty cell is not the same as no such column, which is what the other rows have.
        if cell or name in _PERSONAL or all(name in other for other in change.table.rows.values()):
            row[name] = cell
    return row


def _parse_reason(form: Mapping[str, Any], rows: Iterable[Row]) -> str:
    reason = parse_text(form.get(_REASON, ""), _REASON, missing=_("Give a reason. It will be published."))
    words = f" {' '.join(plain_words(reason))} "
    details = (" ".join(plain_words(row.get(name, ""))) for row in rows for name in _PERSONAL)
    if any(len(detail) > 2 and f" {detail} " in words for detail in details):  # shorter ones are common words
        raise FormError(
            _("The reason is published. Leave out the elector’s name, number and addresses."), _REASON
        )
    return reason
