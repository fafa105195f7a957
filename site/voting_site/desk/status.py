# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's stage and next step, as the desk shows them: the library's stage, plus which desk must act."""

from __future__ import annotations

import time
from abc import ABC, abstractmethod
from dataclasses import dataclass
from functools import cached_property, partial
from itertools import chain, repeat

from django.conf import settings
from django.utils.timezone import override
from django.utils.translation import gettext as _

from evote._core.manifest.model import Election
from evote._core.manifest.regime import Regime, may_be_civil_service, offered_regime
from evote._core.manifest.voting_options import describe_regime, describe_round
from evote.errors import EvoteError
from evote.languages import describe_error, display_zone, using_zone, zone_in_words
from evote.manifest import Timetable
from evote.office.box.election_phase import voters_finishing
from evote.office.box.proxy_connections import connected_voters
from evote.office.lifecycle import ElectionStage
from evote.office.remote.status import ExchangeStatus
from evote.office.setup.election_folder_creation import voters_without_key
from evote.office.status_and_next_step import Agenda
from evote.web._hosting.screens.endings import Ending, ending_of
from evote.web._hosting.screens.paper_notices import PaperNotices
from evote.web._hosting.screens.suspended_contests import is_wholly_suspended
from evote.web._hosting.screens.time_formatting import day, day_and_time, from_timestamp, time_of_day
from voting_site.desk import exposed_keys
from voting_site.desk.backend import backend
from voting_site.desk.election_folders import STEPS, DeskElection, DeskNotes
from voting_site.desk.stage import DeskStage
from voting_site.elections.key_notice import key_notice_of
from voting_site.form_validation import translated
from voting_site.votes import Vote


@dataclass(frozen=True)
class NextStep:
    """What the organiser or the bureau must do next in an election: a description and, optionally, a button.

    The button either opens a `page` or posts an `action`.
    """

    text: str
    button: str = ""
    page: str = ""
    action: str = ""


def add_missing_keys() -> NextStep:
    """Return the step of a draft in which some electors lack a voting code."""
    return NextStep(_("Every elector needs a voting code first."), _("Voting codes"), page="voting-codes")


@dataclass(frozen=True)
class ElectionStatus(ABC):
    """The view model of an election in the admin app (the desk): its stage, permitted actions and next step.

    `hosted` and `laptop` each complete it; `backend().status` is the one in use.
    """

    desk_election: DeskElection

    @cached_property
    def notes(self) -> DeskNotes:
        """The admin app's metadata about the election, such as its time zone and unfinished setup steps."""
        return self.desk_election.notes

    @cached_property
    def election(self) -> Election:
        """The election's definition: its editable draft, or its frozen manifest once voting has begun."""
        return self.desk_election.election

    @cached_property
    def agenda(self) -> Agenda:
        """The election's progress: its phase, and which steps (key creation, sealing and so on) are done or pending."""
        return self.desk_election.office.agenda()

    @cached_property
    def key_notice(self) -> str:
        """The warning for a key that an earlier release dealt so that it can leak, or an empty string."""
        return key_notice_of(self.desk_election.folder)

    @cached_property
    def load_error(self) -> str:
        """The reason why the election's folder cannot be read, or an empty string."""
        try:
            is_read = self.election and self.notes and (self.desk_election.is_copy or self._read_progress())
            return "" if is_read else "?"
        except (EvoteError, OSError) as error:
            return translated(describe_error(error))

    def _read_progress(self) -> object:
        return self.agenda

    @property
    def is_test(self) -> bool:
        """Whether this is a test election (mode TEST) rather than a real one."""
        return self.election.mode == "TEST"

    @cached_property
    def progress(self) -> ExchangeStatus:
        """On a server, where the election stands: its stage, the trustees who are awaited, and any alerts."""
        return self.desk_election.exchange.status()

    @cached_property
    def vote(self) -> Vote | None:
        """The vote under which this server's site serves the election, if it does."""
        return backend().vote_of(self.desk_election.folder)

    @cached_property
    def ending(self) -> Ending | None:
        """How the vote ended, if it was cancelled or abandoned."""
        desk_election = self.desk_election
        if desk_election.is_copy or not desk_election.is_sealed:
            return None
        return ending_of(desk_election.folder, desk_election.office.election, time.time())

    @property
    def has_key(self) -> bool:
        """Whether a key was made for the election's present trustees."""
        return "key" in self.agenda.done

    @property
    def has_begun_key(self) -> bool:
        """Whether a key was made, or the trustees are making one."""
        return self.has_key

    @property
    def uses_own_copy(self) -> bool:
        """Whether the trustees use their own copy of the page (RMT-27), which only a server's desk offers."""
        return False

    @property
    def to_do(self) -> list[str]:
        """The unfinished setup steps."""
        return [step for step in STEPS if step in self.notes.to_do]

    @property
    def may_change(self) -> bool:
        """Whether the election's draft may still be edited in this installation of the admin app."""
        desk_election, notes = self.desk_election, self.notes
        return not (
            desk_election.is_copy or desk_election.was_opened or notes.away or notes.rehearsal or self.ending
        )

    @property
    def lacks_keys(self) -> bool:
        """Whether a draft with voting codes is filled in, but has electors without a usable one."""
        if not (self.may_change and self.election.issuer) or set(self.to_do) - {"review"}:
            return False
        return bool(voters_without_key(self.desk_election.folder)) or exposed_keys.are_in_use(
            self.desk_election
        )

    @property
    def may_undo_transfer(self) -> bool:
        """Whether handing the election over to another machine may be undone, so that work continues on this one."""
        return self.notes.away

    @property
    def may_be_civil_service(self) -> bool:
        """Whether it has whole lists, as the civil service has, and nothing that tells whether it is one."""
        return may_be_civil_service(self.election)

    @property
    def regime(self) -> Regime:
        """What follows from the rules under which the election is held, and so what the desk offers."""
        return offered_regime(self.election, self.notes.example)

    @property
    def declared_rules(self) -> str:
        """The election's regime and round in words, as far as it declares them."""
        return " ".join(map(translated, (*describe_regime(self.election), *describe_round(self.election))))

    @property
    def may_be_copied(self) -> bool:
        """Whether a new draft may be made from this election: it is the organiser's own, and filled in."""
        return not (self.desk_election.is_copy or self.notes.rehearsal or set(self.notes.to_do) - {"review"})

    @property
    def may_be_deleted(self) -> bool:
        """Whether the election may be deleted: it is a draft whose key has not been created."""
        return (
            self.may_change
            and not self.stage.is_sealed
            and not (self.has_key or self.desk_election.is_sealed)
            and self.desk_election.folder != settings.DESK
        )

    @property
    def holds_paper_count(self) -> bool:
        """Whether the election has paper voting, and its figures are entered on this desk."""
        desk_election = self.desk_election
        if not self.election.paper or desk_election.is_copy or self.notes.away:
            return False
        is_cancelled = (
            self.ending and self.ending.kind == "cancelled"
        )  # an abandoned vote can still be counted
        return desk_election.was_opened and not (is_cancelled or desk_election.is_file_closed)

    @property
    def prints_paper_sheets(self) -> bool:
        """Whether this desk prints the attendance list for the paper vote (PAP-2)."""
        return self.holds_paper_count and self.election_stage is ElectionStage.PAPER

    @cached_property
    def election_stage(self) -> ElectionStage:
        """The election's stage, as the library has it."""
        return self.desk_election.office.stage()

    @cached_property
    def stage(self) -> DeskStage:
        """The election's place in the progress bar, from preparation to the finished count."""
        if self.notes.to_do and not self.desk_election.was_opened:
            return DeskStage.PREPARATION
        # A draft that no server has frozen can be edited after the sealing.
        is_outdated = self._stage_reached is DeskStage.OPENING and "seal" not in self.agenda.done
        return DeskStage.SEALING if is_outdated else self._stage_reached

    @property
    def _stage_reached(self) -> DeskStage:
        return DeskStage.VOTING if self.is_in_grace else DeskStage.of(self.election_stage)

    @property
    def stages(self) -> list[tuple[str, str]]:
        """Pairs of CSS class ("done", "now" or "") and name for all stages of the election, for its progress bar."""
        if self.ending:
            done = list(DeskStage)[: 4 if self.desk_election.was_opened else 2]
            return [*(("done", stage.label) for stage in done), ("now", self.ending.label)]
        marks = chain(["done"] * list(DeskStage).index(self.stage), ["now"], repeat(""))
        return [(mark, stage.label) for stage, mark in zip(DeskStage, marks, strict=False)]

    @property
    def state(self) -> str:
        """A short label for the election's current stage."""
        if self.ending:
            return self.ending.label
        if self.is_suspended:
            return _("Vote suspended")
        if self.holds_paper_count and self.election_stage is ElectionStage.PAPER:
            return _("Paper vote")
        return {
            DeskStage.PREPARATION: _("In preparation"),
            DeskStage.SEALING: _("Ready for the committee"),
            DeskStage.OPENING: _("Sealed"),
            DeskStage.VOTING: _("Last votes") if self.is_in_grace else _("Vote open"),
            DeskStage.COUNT: _("Voting over"),
            DeskStage.MINUTES: _("Count finished"),
        }[self.stage]

    @property
    def is_suspended(self) -> bool:
        """Whether the vote would be open, but all its contests are suspended."""
        return self.stage.is_voting and is_wholly_suspended(self.desk_election.office.election)

    @cached_property
    def _timetable(self) -> Timetable:
        desk_election = self.desk_election
        return (desk_election.office.election if desk_election.was_opened else self.election).timetable

    @cached_property
    def paper_notices(self) -> PaperNotices | None:
        """What voters are told of paper voting, by the hours in force; None if there is none."""
        paper = self.election.paper
        if paper and self.desk_election.was_opened:
            paper = self.desk_election.office.election.in_force.paper
        return PaperNotices(paper) if paper else None

    @property
    def grace_minutes(self) -> int:
        """How long after the closing voters who have begun may finish."""
        return (self._timetable.grace_ends - self._timetable.closes) // 60

    @cached_property
    def is_in_grace(self) -> bool:
        """Whether the closing time has passed, and voters are still finishing their ballots (ACT-3)."""
        if self.election_stage is not ElectionStage.GRACE:
            return False
        connected = partial(connected_voters, self.desk_election.folder)
        try:
            return voters_finishing(self._timetable, time.time(), connected) > 0
        except (EvoteError, OSError):  # a vote whose register is lost must still be shown, to be cancelled
            return False

    @cached_property
    def hours(self) -> dict[str, str]:
        """The election's current timetable as formatted strings, in its own time zone."""
        hours = self._timetable
        with using_zone(self.notes.zone), override(display_zone()):
            found = {
                name: day_and_time(from_timestamp(getattr(hours, name)))
                for name in ("opens", "closes", "grace_ends")
            }
            opens, closes = from_timestamp(hours.opens), from_timestamp(hours.closes)
            if day(opens) == day(closes):
                found |= {"day": day(opens), "first": time_of_day(opens), "last": time_of_day(closes)}
            if self.paper_notices:
                found["paper"] = self.paper_notices.hours
            count = time_of_day(from_timestamp(hours.grace_ends + 59))  # never a minute that is too early
            return found | {"count": count, "zone": translated(zone_in_words(display_zone()))}

    @property
    @abstractmethod
    def next(self) -> NextStep:
        """What the organiser or the bureau must do next in this election, with the button for it."""
