# SPDX-License-Identifier: GPL-3.0-or-later
"""The uploaded file of electors and the eligibility rules, kept so that the file can be read again another way.

An export has columns that the election does not need, so it is deleted once the organiser goes on.
"""

from __future__ import annotations

from dataclasses import replace
from typing import Any, Final

from django.utils.translation import gettext as _

from evote.errors import ParameterError
from evote.frontend.files import make_folder, remove_file, write_durably
from evote.office import EligibilityRules
from evote.office.readers.doubts import collect_doubts
from evote.office.readers.roll.reading import MAX_ROLL_BYTES
from evote.storage.files import is_file, read_bounded
from evote.storage.tables.line_report import LineReason
from evote.storage.tables.reading import TableReader
from voting_site.desk.column_menus import TablePreview
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.election_templates import TEMPLATES
from voting_site.desk.roll import pasted_voters
from voting_site.desk.roll.voter_spreadsheet_parsing import read_table
from voting_site.desk.roll.voter_table import VoterTable
from voting_site.form_validation import FormError, as_form_error, verify_no_codes

_FILE: Final = "electors-upload"
_PREVIEW: Final = "electors-preview.json"
_PROGRESS: Final = "electors-progress.json"
_RULES: Final = "electors-rules.json"


def read(desk_election: DeskElection, name: str, data: bytes, **options: Any) -> VoterTable:
    """Read a file with the present rules, and keep it. `options` are those of `TableReader`."""
    make_folder(desk_election.desk_path(""), mode=0o700)
    progress_file = desk_election.desk_path(_PROGRESS)
    reader = TableReader(
        data, progress=lambda _what, done, total: write_json(progress_file, done / total), **options
    )
    try:
        with collect_doubts() as doubts:
            table = read_table(
                name,
                reader,
                desk_election.election,
                rules(desk_election),
                for_doctors=is_for_doctors(desk_election),
            )
        table.doubts = doubts
    finally:
        remove_file(progress_file)
    discard(desk_election)  # so that no crash leaves a preview beside another file
    write_durably(desk_election.desk_path(_FILE), data, mode=0o600)
    write_json(desk_election.desk_path(_PREVIEW), {"file": name, "preview": vars(TablePreview.of(reader))})
    return table


def read_pasted(desk_election: DeskElection, text: str, field_id: str = pasted_voters.FIELD) -> VoterTable:
    """Read the box of voters like a file, and keep its text.

    Raises a `FormError` for the field `field_id` if the text is too long or names nobody.
    """
    try:
        if len(text.replace("\r\n", "\n")) > pasted_voters.MAX_CHARACTERS:
            raise FormError(pasted_voters.too_long())
        if not text.strip():
            raise FormError(_("Paste the voters’ email addresses, or choose a file."))
        verify_no_codes(data := pasted_voters.as_file(text))
        table = _read_for_correction(desk_election, data)
    except (FormError, ParameterError) as error:
        raise FormError(str(as_form_error(error)), field_id) from None
    return replace(table, pasted=text)


def _read_for_correction(desk_election: DeskElection, data: bytes) -> VoterTable:
    """Keep mistyped and repeated addresses as invalid rows: in the box, they are corrected rather than left out."""
    table, shown = read(desk_election, "", data), preview(desk_election)
    doubts = shown.report.doubts if shown else []
    if doubts and all(noted.reason in (LineReason.NO_ADDRESS, LineReason.SAME_ADDRESS) for noted in doubts):
        table = replace(read(desk_election, "", data, keep_lines=[noted.line for noted in doubts]), kept=[])
        discard(desk_election)
    return table


def is_for_doctors(desk_election: DeskElection) -> bool:
    """Tell whether the election, or the one that it copies, came from the template for doctors."""
    template = TEMPLATES.get(desk_election.notes.example)
    return bool(template and template.for_doctors)


def read_again(desk_election: DeskElection, options: dict[str, Any]) -> VoterTable:
    """Read the file that was kept; it must have a `preview`."""
    name = read_json(desk_election.desk_path(_PREVIEW))["file"]
    data = read_bounded(desk_election.desk_path(_FILE), MAX_ROLL_BYTES)
    table = read(desk_election, name, data, **options)
    return table if name else replace(table, pasted=data.decode("utf-8-sig", errors="replace"))


def preview(desk_election: DeskElection) -> TablePreview | None:
    """Return how the file was understood; None if it is no longer kept."""
    stored = read_json(desk_election.desk_path(_PREVIEW))
    return TablePreview(**stored["preview"]) if stored else None


def progress(desk_election: DeskElection) -> float:
    """Return the share of its lines that a reading under way has done, or 0."""
    return float(read_json(desk_election.desk_path(_PROGRESS)) or 0)


def discard(desk_election: DeskElection) -> None:
    """Delete the file and its preview."""
    for name in (_PREVIEW, _FILE):
        remove_file(desk_election.desk_path(name))


def rules(desk_election: DeskElection) -> str:
    """Return the rules for the next reading as CSV, or "": those given on the desk, or else the folder's own."""
    if (given := read_json(desk_election.desk_path(_RULES))) is not None:
        return str(given)
    own = desk_election.folder / "eligibility.csv"
    return EligibilityRules.read(own).to_csv().decode() if is_file(own) else ""


def set_rules(desk_election: DeskElection, data: bytes | None) -> None:
    """Check and keep a table of rules; None removes the rules."""
    if new := None if data is None else EligibilityRules.read(data):
        new.verify_contests(desk_election.election)
    write_json(desk_election.desk_path(_RULES), new.to_csv().decode() if new else "")


def copy_rules(source: DeskElection, copy: DeskElection) -> None:
    """Give the copy of an election the same rules."""
    write_json(copy.desk_path(_RULES), rules(source))
