# SPDX-License-Identifier: GPL-3.0-or-later
"""Says what keeps a table of voters from being imported, for a page that shows mistakes beside one field."""

from __future__ import annotations

from typing import Final, NamedTuple

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from evote.errors import ParameterError
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.roll import voter_import, voter_upload
from voting_site.desk.roll.voter_row_checks import RowError, check_rows
from voting_site.desk.roll.voter_table import VoterTable, full_name
from voting_site.form_validation import FormError

_MAX_SHOWN: Final = 10


class Obstacles(NamedTuple):
    """What keeps a table from being imported. At most one of the three is set.

    Attributes:
        errors: The invalid lines, which the organiser corrects in the box or the file.
        needs_page: Whether there is a question that only the page of electors asks: on columns, doubtful lines,
            colleges, weights, dates, rules or who is who. That page also names the lines that were left out.
        leaving: The present electors whom the table lacks; `import_table` needs `agreed` to remove them.
    """

    errors: list[FormError]
    needs_page: bool
    leaving: list[str]


def obstacles(desk_election: DeskElection, table: VoterTable, field_id: str) -> Obstacles:
    """Return what keeps a table that was just read from being imported, with errors for the field `field_id`."""
    question = Obstacles([], needs_page=True, leaving=[])
    try:
        prepared, errors = check_rows(table, desk_election.election)
    except ParameterError:
        return question
    if table.asks_weights or prepared.date_doubts or any(error.unknown is not None for error in errors):
        return question
    if errors:
        return Obstacles(line_errors(table, errors, field_id), needs_page=False, leaving=[])
    preview = voter_upload.preview(desk_election)
    if not prepared.roll.entries or (preview and preview.report.left_out):
        return question
    unclear, leaving = voter_import.unclear_and_leaving(desk_election, table, prepared)
    return question if unclear else Obstacles([], needs_page=False, leaving=leaving)


def line_errors(table: VoterTable, errors: list[RowError], field_id: str) -> list[FormError]:
    """Word the first invalid rows, each with its line and its text, and count the others."""
    found = []
    for error in errors[:_MAX_SHOWN]:
        text = error.row.get(error.column) or full_name(error.row)
        values = {
            "line": table.line_shown(error.line),
            "text": "".join(filter(str.isprintable, text[:80])),
            "mistake": error.text,
        }
        found.append(FormError(_("Line %(line)s, “%(text)s”: %(mistake)s") % values, field_id, error.line))
    if more := len(errors[_MAX_SHOWN:]):
        words = ngettext("There is %(count)s more mistake.", "There are %(count)s more mistakes.", more)
        found.append(FormError(words % {"count": more}, field_id, "more"))
    return found
