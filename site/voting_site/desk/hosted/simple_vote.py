# SPDX-License-Identifier: GPL-3.0-or-later
"""A simple vote: an ordinary draft of a general meeting, of which one page can show and change everything."""

from __future__ import annotations

import time
from collections.abc import Mapping
from operator import attrgetter
from typing import Any, Final

from evote.languages import display_zone
from evote.manifest import Draft
from evote.storage.election.manifest_draft_file import read_stored_draft
from voting_site.desk.election_folders import TRUSTEES, DeskElection
from voting_site.desk.prepare import timetable_form
from voting_site.desk.prepare.optimistic_locking import digest_of
from voting_site.form_validation import FormError

TEMPLATE: Final = "association"


def is_simple(desk_election: DeskElection) -> bool:
    """Tell whether the draft is as the simple page saved it.

    Any other change may be one that the page cannot show, and would overwrite.
    """
    saved = desk_election.notes.simple_revision
    return bool(saved) and saved == _revision(desk_election)


def mark_simple(desk_election: DeskElection) -> None:
    """Note that the simple page can show the draft as it is now."""
    desk_election.update_notes(simple_revision=_revision(desk_election))


def _revision(desk_election: DeskElection) -> str:
    custody = attrgetter("key_holder", "stores_shares", "own_copy")(desk_election.notes)
    election = desk_election.election
    stored = read_stored_draft(desk_election.folder) if isinstance(election, Draft) else election
    return digest_of((stored.to_bytes(), custody))


def open_from_now(desk_election: DeskElection) -> None:
    """Make the present minute the opening time: the draft may have waited for days, and the minutes state that time."""
    draft = desk_election.office.draft
    desk_election.office.revise(draft.replace(timetable=draft.timetable.replace(opens=_this_minute())))
    mark_simple(desk_election)


def _this_minute() -> int:
    return int(time.time()) // 60 * 60


def hours_fields(draft: Draft) -> dict[str, str]:
    """Return the values of the page's two fields for a day and a time."""
    fields = timetable_form.to_fields(draft)
    return {name: f"{fields[f'{name}_day']}T{fields[f'{name}_hour']}" for name in ("opens", "closes")}


def with_hours(draft: Draft, form: Mapping[str, Any]) -> Draft:
    """Return the draft with the page's closing time. Only trustees, who must meet first, need an opening time."""
    names = ["closes"]
    if form.get("key_holder") == TRUSTEES and (form.get("opens") or "more" not in form):
        names.append("opens")
    draft = draft.replace(timetable=draft.timetable.replace(opens=_this_minute()))
    fields = timetable_form.fields_of("opens", draft.timetable.opens) | {"zone": display_zone().key}
    for name in names:
        fields[f"{name}_day"], _separator, fields[f"{name}_hour"] = form.get(name, "").partition("T")
    try:
        return timetable_form.with_hours(draft, fields)
    except FormError as form_error:
        for error in form_error.all:
            error.field_id = error.field_id.partition("_")[0]
        raise
