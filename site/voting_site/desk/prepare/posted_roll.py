# SPDX-License-Identifier: GPL-3.0-or-later
"""The roll to print and post. It has names only: voters' numbers help them to sign in."""

from __future__ import annotations

from django.http import HttpRequest, HttpResponse
from django.shortcuts import redirect
from django.utils import timezone
from django.views.decorators.http import require_GET

from evote.frontend.tables import name_parts
from evote.frontend.text import plain_words
from evote.web._hosting.screens.time_formatting import day
from voting_site.accounts.contact_validation import masked_email
from voting_site.desk.rendering import election_view, render_page
from voting_site.desk.roll import voter_import
from voting_site.desk.roll.voter_table import Row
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
    names = {row["voter_id"]: _last_name_first(row) for row in rows}
    college_of = {contest.id: contest.college for contest in status.election.contests}
    electors: dict[str, list[str]] = {college: [] for college in college_of.values()}
    for voter in desk_election.office.voters():
        for college in {college_of[slot.contest] for slot in voter.slots if slot.contest in college_of}:
            electors[college].append(_for_posting(names.get(voter.id, voter.name)))
    colleges = [(college, sorted(people, key=plain_words)) for college, people in electors.items()]
    return render_page(
        request, "posted-roll", status=status, colleges=colleges, today=day(timezone.localtime())
    )


def _last_name_first(row: Row) -> str:
    first_name, last_name = name_parts(row.get("first_name", ""), row["name"])
    return f"{last_name} {first_name}".strip()


def _for_posting(name: str) -> str:
    """Mask the address under which a voter without a name is shown: anybody can read a posted roll."""
    return masked_email(name) if "@" in name and " " not in name else name
