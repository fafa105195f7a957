# SPDX-License-Identifier: GPL-3.0-or-later
"""Saves the form of a simple vote, each part as its own setup step would."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Final

from django.http import HttpRequest, HttpResponse, QueryDict
from django.shortcuts import redirect
from django.utils.translation import gettext as _

from evote.notices import collect_notices
from evote.office.readers.doubts import collect_doubts
from evote.office.setup.ballot_doubts import update_ballot_doubts
from evote.storage.files import hold_lock
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import STEPS, DeskElection
from voting_site.desk.hosted import contact_form, key_holder_form, simple_ballot, simple_vote
from voting_site.desk.hosted.key_holder_page import save_key_holder
from voting_site.desk.prepare import voter_options
from voting_site.desk.prepare.ballot_saving import save_ballots
from voting_site.desk.prepare.draft_views import parse_names
from voting_site.desk.prepare.electors_page import passes_without_check
from voting_site.desk.rendering import DISPLAYED_ERRORS
from voting_site.desk.roll import pasted_voters, voter_import, voter_upload
from voting_site.desk.roll.import_obstacles import obstacles
from voting_site.desk.roll.voter_table import MAX_TABLE_BYTES, VoterTable
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError, as_form_error, collect_errors, read_upload, translated

MORE_OPTIONS: Final = "more"
_KEY_FIELDS: Final = ("key_holder", "name-", "role-", "email-", "rule", "stores_shares", "own_copy")
_VOTERS: Final = pasted_voters.FIELD


def has_any(request: HttpRequest, *names: str) -> bool:
    """Tell whether something was typed in any of these fields."""
    return any(request.POST.get(name, "").strip() for name in names)


@dataclass(frozen=True)
class SimpleVoteForm:
    """A submitted page. "More options" leaves an unfinished ballot or committee to its own step."""

    request: HttpRequest
    desk_election: DeskElection

    @property
    def form(self) -> QueryDict:
        """The submitted values."""
        return self.request.POST

    @property
    def is_leaving(self) -> bool:
        """Whether "More options" was pressed."""
        return MORE_OPTIONS in self.form

    @property
    def status(self) -> ElectionStatus:
        """The status after the parts that were saved so far."""
        return backend().status(self.desk_election)

    def save(self) -> HttpResponse:
        """Save every part that has no mistake, then lead on; or raise one FormError with all the mistakes."""
        desk_election = self.desk_election
        parts: dict[str, Callable[[], None]] = {
            "title": self._save_name,
            "motions": self._save_ballot,
            _VOTERS: self._save_voters,
            "closes": self._save_hours,
            "support_email": self._save_contact,
            "key_holder": self._save_key,
            "small": self._verify_answered,
        }
        with hold_lock(desk_election.desk_path("electors.lock")):
            try:
                collect_errors(*(partial(_beside, field_id, save) for field_id, save in parts.items()))
            finally:
                simple_vote.mark_simple(desk_election)
        if self.is_leaving:
            desk_election.update_notes(simple_revision="", form_id="")
            return redirect(desk_election.page(STEPS[0]))
        desk_election.mark_step("review", done=False)
        return redirect(desk_election.page(self.status.to_do[0]))

    def _save_name(self) -> None:
        (title, organiser), office = parse_names(self.form), self.desk_election.office
        office.revise(office.draft.replace(event=title, title=organiser or title))

    def _save_ballot(self) -> None:
        desk_election, draft = self.desk_election, self.desk_election.office.draft
        is_saved = "ballots" not in self.status.to_do
        try:
            with collect_notices(), collect_doubts() as doubts:  # the review shows them
                changed = simple_ballot.with_ballot(desk_election.folder, draft, self.form, is_saved=is_saved)
        except FormError:
            if not self.is_leaving:
                raise
            if simple_ballot.is_begun(self.form):
                desk_election.leave_unfinished("ballots", simple_ballot.full_page_fields(draft, self.form))
            return
        awaits_check = "electors" in self.status.to_do
        with collect_notices():  # it may import the same electors again, which stores their doubts
            save_ballots(desk_election, draft, changed)
        update_ballot_doubts(desk_election.folder, draft, changed, doubts)
        if awaits_check:  # importing the table again does not answer what the page of electors has to ask
            desk_election.mark_step("electors", done=False)
        desk_election.mark_step("ballots", done=True)

    def _save_hours(self) -> None:
        office = self.desk_election.office
        if self.is_leaving and not has_any(self.request, "opens", "closes"):
            return
        office.revise(simple_vote.with_hours(office.draft, self.form))
        self.desk_election.mark_step("hours", done=True)

    def _save_voters(self) -> None:
        desk_election, text = self.desk_election, self.form.get(_VOTERS, "")
        shown = voter_import.as_pasted(desk_election)
        is_edited = bool(text.strip()) and text.split() != (shown or "").split()
        if file := self.request.FILES.get("table"):
            if is_edited:
                raise FormError(_("Paste the electors or choose a spreadsheet, but not both."), "table")
            data = read_upload(file, MAX_TABLE_BYTES, "table")
            with collect_notices():  # the table keeps its doubts for the review
                table = voter_upload.read(desk_election, file.name or "", data)
            self._import(table, agreed=False)
        elif is_edited or (text.strip() and voter_import.pending_table(desk_election)):
            with collect_notices():
                table = voter_upload.read_pasted(desk_election, text)
            self._import(table, agreed=shown is not None)  # whoever is missing was deleted from the box
            if not self.is_leaving and (errors := obstacles(desk_election, table, _VOTERS).errors):
                raise FormError.combine(errors)
        elif shown == "" and not self.is_leaving:
            raise FormError(_("Paste the electors’ addresses, or choose a spreadsheet."), _VOTERS)

    def _import(self, table: VoterTable, *, agreed: bool) -> None:
        """Import a table. If it raises any question, the step stays open, and the page of electors asks it."""
        is_first = voter_import.imported_table(self.desk_election) is None
        with collect_notices() as noticed:
            is_imported = voter_import.import_table(self.desk_election, table, agreed=agreed)
        if is_imported:
            if noticed.sentences and not is_first:
                backend().announce(self.request, " ".join(map(translated, noticed.sentences.values())))
            if passes_without_check(self.request, self.desk_election):
                voter_upload.discard(self.desk_election)
            else:
                self.desk_election.mark_step("electors", done=False)

    def _save_contact(self) -> None:
        if not self.is_leaving or has_any(self.request, "support_email"):
            contact_form.save(self.status, self.form)

    def _save_key(self) -> None:
        desk_election, status, typed = self.desk_election, self.status, key_holder_form.from_form(self.form)
        try:
            parsed = key_holder_form.parse(typed, status)
        except FormError:
            if not self.is_leaving:
                raise
            draft = voter_options.with_options(status, desk_election.office.draft, self.form)
            voter_options.save(desk_election, draft, self.form)
            if typed.key_holder:
                fields = {name: self.form.get(name, "") for name in self.form if name.startswith(_KEY_FIELDS)}
                desk_election.leave_unfinished("bureau", fields)
            return
        save_key_holder(self.request, status, typed, parsed)
        desk_election.mark_step("bureau", done=True)

    def _verify_answered(self) -> None:
        if not self.is_leaving:
            voter_options.verify_answered(self.status, self.form)


def _beside(field_id: str, save: Callable[[], None]) -> None:
    """Save one part, and have an error that names no field shown beside the part's first."""
    try:
        save()
    except DISPLAYED_ERRORS as error:
        form_error = as_form_error(error)
        if not isinstance(error, OSError):  # the machine's failure is no mistake in a field
            form_error.field_id = form_error.field_id or field_id
        raise form_error from None
