# SPDX-License-Identifier: GPL-3.0-or-later
"""The paper count as the organiser has typed it: drafts, valid or not, on top of the figures that were last sent."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from functools import cached_property
from typing import Final

from django.utils.translation import gettext as _

from evote._core.protocol.paper_count import PaperProblem, PaperStatus
from evote._core.record.signed_acts import Closing
from evote.frontend.files import make_folder, remove_file
from evote.manifest import Manifest, PaperVoting
from evote.office.documents.paper_form import count_as_text, read_count
from evote.record import PaperContest
from evote.storage.files import hold_lock
from evote.web._hosting.contest_titles import titles_of
from voting_site.desk.election_folders import DeskElection, read_json, write_json
from voting_site.desk.prepare.optimistic_locking import digest_of
from voting_site.desk.prepare.timetable_form import fields_of
from voting_site.desk.status import ElectionStatus
from voting_site.form_validation import FormError

REVIEW: Final = ""
"""Names the last page, which has the hours and the reason. The other pages are named by their contest's id."""
_FILE: Final = "paper-count.json"


@dataclass(frozen=True)
class PaperEntry:
    """An election's paper count on the desk, as one request sees it."""

    desk_election: DeskElection
    manifest: Manifest
    voting: PaperVoting
    closing: Closing
    state: PaperStatus

    @classmethod
    def of(cls, status: ElectionStatus) -> PaperEntry | None:
        """Return the entry, or None without paper voting or before the closing is proposed."""
        if not status.holds_paper_count:
            return None
        office = status.desk_election.office
        election, state = office.election, office.paper_status()
        if not (election.in_force.paper and state.closing):
            return None
        return cls(status.desk_election, election.manifest, election.in_force.paper, state.closing, state)

    @cached_property
    def contests(self) -> dict[str, str]:
        """The title of each contest that has a count sheet, by id."""
        titles = titles_of(self.manifest)
        return {
            contest.id: titles[contest.id] for contest in self.manifest.contests if contest.has_candidates
        }

    @property
    def hours(self) -> dict[str, int]:
        """The paper vote's hours as they were last sent, or else as planned."""
        if act := self.state.latest:
            return {"opened": act.opened, "closed": act.closed}
        return {"opened": self.voting.opens, "closed": self.voting.ends}

    @cached_property
    def sent(self) -> dict[str, dict[str, str]]:
        """The fields of each page as they were last sent."""
        latest, proposed = self.state.latest, self.state.proposed
        review = {"reason": proposed.reason if proposed else ""}
        for name, seconds in self.hours.items():
            review |= fields_of(name, seconds)
        counts = latest.contests if latest else ()
        return {REVIEW: review} | {count.contest: count_as_text(self.manifest, count) for count in counts}

    @cached_property
    def drafts(self) -> dict[str, dict[str, str]]:
        """The fields of the pages that were changed since."""
        return dict(read_json(self.desk_election.desk_path(_FILE)) or {})

    @property
    def has_unsent_changes(self) -> bool:
        """Whether figures were sent, and the pages now show others."""
        return bool(self.state.latest) and any(self.typed(page) != self.sent[page] for page in self.contests)

    @cached_property
    def act_revision(self) -> str:
        """Identifies the figures that were last sent, and whether they are in force."""
        latest = self.state.latest
        return digest_of((len(self.state.acts), latest and latest.signed_bytes()))

    def typed(self, page: str) -> dict[str, str]:
        """Return the fields that a page shows."""
        return self.drafts.get(page) or self.sent.get(page, {})

    def revision(self, page: str) -> str:
        """Return a digest of all that a page shows, for optimistic locking."""
        if page != REVIEW:
            return digest_of(self.typed(page))
        return digest_of([self.act_revision, *map(self.typed, (REVIEW, *self.contests))])

    def read(
        self, contest: str, typed: dict[str, str] | None = None
    ) -> tuple[PaperContest | None, list[PaperProblem]]:
        """Return a contest's count, by default as saved; or None and what is wrong with it."""
        return read_count(self.manifest, self.closing, contest, typed or self.typed(contest))

    def finished_counts(self) -> tuple[PaperContest, ...]:
        """Return the counts of the contests whose saved figures are consistent."""
        return tuple(count for contest in self.contests if (count := self.read(contest)[0]))

    def first_unfinished(self) -> str:
        """Return the first page that needs the organiser."""
        return next((contest for contest in self.contests if not self.read(contest)[0]), REVIEW)

    def url_of(self, page: str) -> str:
        """Return the address of a page."""
        return self.desk_election.page(*(("paper-review",) if page == REVIEW else ("paper-contest", page)))

    def save(self, pages: dict[str, dict[str, str]]) -> None:
        """Store the fields of some pages as drafts."""
        self.drafts.update(pages)
        write_json(self.desk_election.desk_path(_FILE), self.drafts)

    def discard_drafts(self) -> None:
        """Go back to the figures that were last sent."""
        remove_file(self.desk_election.desk_path(_FILE))


@contextmanager
def locked_entry(status: ElectionStatus) -> Iterator[PaperEntry]:
    """Yield the entry while no other request can change it; raise FormError if there is none."""
    if status.holds_paper_count:
        make_folder(status.desk_election.desk_path(""), mode=0o700)  # an election made by commands has none
        with hold_lock(status.desk_election.desk_path("paper-count.lock")):
            if entry := PaperEntry.of(status):
                yield entry
                return
    raise FormError(_("There is no paper count to enter here at present."))
