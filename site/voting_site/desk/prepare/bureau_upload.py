# SPDX-License-Identifier: GPL-3.0-or-later
"""An uploaded table of the committee, which fills the form of the trustees. Nothing is stored until that is saved."""

from __future__ import annotations

import base64
from pathlib import Path
from typing import Any, Final

from django.core import signing
from django.http import HttpRequest
from django.utils.translation import gettext as _

from evote._core.manifest._committee_order import officers_first
from evote.errors import ParameterError
from evote.notices import collect_notices, notice
from evote.office.readers.bureau_table import MAX_BUREAU_BYTES, BureauLine, bureau_faults, read_bureau_lines
from evote.office.readers.doubts import collect_doubts
from evote.office.setup.doubts import save_doubts
from evote.storage.tables.reading import TableReader
from voting_site.desk.column_menus import TablePreview
from voting_site.desk.prepare.key_policy_form import BureauForm
from voting_site.desk.spreadsheet_headings import VOTER_HEADINGS
from voting_site.form_validation import FormError, as_sentence, read_upload, translated

_MAX_CARRIED_BYTES: Final = 400_000  # a server takes forms of 1 MiB


def is_asked(request: HttpRequest) -> bool:
    """Tell whether the form was sent to read a table, and not to be saved."""
    return "table" in request.FILES or "read" in request.POST


def page_context(request: HttpRequest) -> dict[str, Any]:
    """Return what a form that is shown again carries on from the table that filled it."""
    return {"table_doubts": request.POST.get("table_doubts", "")}


def read(request: HttpRequest, context: dict[str, Any], *, addresses: bool) -> list[BureauLine]:
    """Return the table's people, or none if the page must first ask how to read it; raise for its bad lines."""
    reader, faults = _reader(request, context), bureau_faults()
    try:
        with collect_notices(alone=True) as noticed, collect_doubts() as doubts:
            lines = read_bureau_lines(reader, faults, addresses=addresses)
    except ParameterError as error:
        if _ask_if_unclear(reader, context):
            return []
        causes = [as_sentence(cause) for cause in faults.describe()] or [translated(error)]
        raise FormError.combine([FormError(cause, "table", cause) for cause in causes]) from None
    if _ask_if_unclear(reader, context):
        return []
    if not lines:
        raise FormError(_("This table names nobody."), "table")
    notice("{remark}", remark=_("The table has filled in the trustees below. Check them, and save."))
    for remark in noticed.sentences.values():
        notice("{remark}", remark=remark)
    lines = officers_first(lines, lambda line: line.role)  # as they will be saved
    people = [(line.name, line.role) for line in lines]
    context["table_doubts"] = _sign("table_doubts", {"people": people, "doubts": doubts})
    return lines


def save(request: HttpRequest, folder: Path, bureau: BureauForm, *, is_changed: bool) -> None:
    """Keep a table's doubts for the review, as long as the committee is the one that it gave."""
    table = _signed(request, "table_doubts")
    if table.get("people") == [[name, role] for name, role in bureau.people if name.strip()]:
        save_doubts(folder, "committee", table["doubts"])
    elif is_changed:
        save_doubts(folder, "committee", [])


def _reader(request: HttpRequest, context: dict[str, Any]) -> TableReader:
    """Return the file that was just chosen, or the earlier one with the answers to its questions."""
    earlier = _signed(request, "upload")
    if "table" in request.FILES or not earlier:
        return TableReader(read_upload(request.FILES.get("table"), MAX_BUREAU_BYTES, "table"))
    try:
        options = TablePreview(**earlier["preview"]).options_from(request.POST)
    except FormError:
        context |= _questions(earlier)
        raise
    return TableReader(base64.b64decode(earlier["data"]), **options)


def _ask_if_unclear(reader: TableReader, context: dict[str, Any]) -> bool:
    preview = TablePreview.of(reader)
    if not (preview.headings and (preview.spellings or preview.are_columns_unclear)):
        return False
    if len(reader.data) > _MAX_CARRIED_BYTES:
        words = _("Save the committee alone as “CSV UTF-8”, with the columns Last name, First name and Role.")
        raise FormError(words, "table")
    context |= _questions({"data": base64.b64encode(reader.data).decode(), "preview": vars(preview)})
    return True


def _questions(state: dict[str, Any]) -> dict[str, Any]:
    shown = TablePreview(**state["preview"]).context({**VOTER_HEADINGS, "role": _("Role")})
    return shown | {"upload": _sign("upload", state), "focus": "table-questions"}


def _sign(field: str, state: dict[str, Any]) -> str:
    return signing.dumps(state, salt=f"{__name__}.{field}", compress=True)


def _signed(request: HttpRequest, field: str) -> dict[str, Any]:
    try:
        return dict(signing.loads(request.POST.get(field, ""), salt=f"{__name__}.{field}"))
    except signing.BadSignature:  # no table was read
        return {}
