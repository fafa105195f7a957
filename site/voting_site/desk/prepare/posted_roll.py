# SPDX-License-Identifier: GPL-3.0-or-later
"""The roll to print and post. It has names only: voters' numbers help them to sign in."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.views.decorators.http import require_GET

from evote.office.documents.posted_roll import posted_names
from evote.storage.tables.people.names import name_parts
from evote.web._hosting.screens.time_formatting import day
from voting_site.desk.rendering import election_view, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.status import ElectionStatus


@require_GET
@election_view
def posted_roll(request: HttpRequest, status: ElectionStatus) -> HttpResponse:
    """Show each college's electors in alphabetical order."""
    desk_election = status.desk_election
    if desk_election.is_copy or desk_election.is_purged or status.notes.away or "electors" in status.to_do:
        return redirect(desk_election.url)
    table = voter_import.imported_table(desk_election)
    rows = table.rows.values() if table else ()
    last_names = {row["voter_id"]: name_parts(row.get("first_name", ""), row["name"])[1] for row in rows}
    colleges = posted_names(status.election, desk_election.office.voters(), last_names).items()
    return render_page(
        request, "posted-roll", status=status, colleges=colleges, today=day(timezone.localtime())
    )
