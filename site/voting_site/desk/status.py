# SPDX-License-Identifier: GPL-3.0-or-later
"""An election's stage and next step, as the desk shows them: the library's stage, plus which desk must act."""

from __future__ import annotations

import time
from dataclasses import dataclass
from functools import cached_property
from itertools import chain, repeat

from django.conf import settings
from django.utils.timezone import override
from django.utils.translation import gettext as _

from evote.errors import EvoteError
from evote.frontend.text import describe_error, display_zone, using_zone, zone_in_words
from evote.frontend.wizards import voters_finishing
from evote.manifest import Election, Timetable
from evote.office import Agenda, ElectionStage, ExchangeStatus
from voting_site.desk.election_folders import STEPS, DeskElection, DeskNotes
from voting_site.desk.hosted.next_step import next_on_server
from voting_site.desk.laptop.next_step import next_on_laptop
from voting_site.desk.next_step import NextStep
from voting_site.desk.stage import DeskStage
from voting_site.form_validation import translated
from voting_site.suspended_contests import is_wholly_suspended
from voting_site.time_formatting import day, day_and_time, from_timestamp, time_of_day
from voting_site.votes import Vote, vote_of


@dataclass(frozen=True)
class ElectionStatus:
    """The view model of an election in the admin app (the desk): its stage, permitted actions and next step."""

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
    def load_error(self) -> str:
        """The reason why the election's folder cannot be read, or an empty string."""
        try:
            if not (settings.DESK_IS_LOCAL or self.desk_election.is_copy):
                return "" if self.election and self.notes and self.progress else "?"
            return "" if self.election and self.notes and (self.desk_election.is_copy or self.agenda) else "?"
        except (EvoteError, OSError) as error:
            return translated(describe_error(error))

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
        return None if settings.DESK_IS_LOCAL else vote_of(self.desk_election.folder)

    @property
    def has_key(self) -> bool:
        """Whether a key was made for the election's present trustees."""
        return "key" in self.agenda.done if settings.DESK_IS_LOCAL else self.progress.has_key

    @property
    def to_do(self) -> list[str]:
        """The unfinished setup steps. On a server, a draft from elsewhere must still say who holds its key."""
        must_choose = not (settings.DESK_IS_LOCAL or self.notes.key_holder or self.desk_election.is_sealed)
        return [step for step in STEPS if step in self.notes.to_do or (must_choose and step == "bureau")]

    @property
    def may_change(self) -> bool:
        """Whether the election's draft may still be edited in this installation of the admin app."""
        if (
            self.desk_election.is_copy
            or self.desk_election.was_opened
            or self.notes.away
            or self.notes.rehearsal
        ):
            return False
        return settings.DESK_IS_LOCAL or not self.progress.frozen

    @property
    def lacks_keys(self) -> bool:
        """Whether a draft with voting codes is filled in, but has electors for whom the issuer has made none."""
        if not (self.may_change and self.election.issuer) or set(self.to_do) - {"review"}:
            return False
        return bool(self.desk_election.office.voters_without_key())

    @property
    def may_undo_transfer(self) -> bool:
        """Whether handing the election over to another machine may be undone, so that work continues on this one.

        On a laptop, never once real votes may exist elsewhere, as they would go uncounted. A server has all of them.
        """
        votes_elsewhere = settings.DESK_IS_LOCAL and not self.is_test and self.desk_election.was_opened
        return self.notes.away and not votes_elsewhere

    @property
    def may_be_deleted(self) -> bool:
        """Whether the election may be deleted: a draft whose key has not been created, or a server's test election."""
        return self.is_deletable_test or (
            self.may_change
            and not self.stage.is_sealed
            and not (self.has_key or self.desk_election.is_sealed)
            and self.desk_election.folder != settings.DESK
        )

    @property
    def is_deletable_test(self) -> bool:
        """Whether this is a test election that the server's desk runs, and so may delete at any stage."""
        desk_election, vote = self.desk_election, self.vote
        if settings.DESK_IS_LOCAL or not self.is_test or desk_election.is_copy or self.notes.away:
            return False
        # The root's accounts are also those of the setting ELECTIONS.
        is_shared = bool(vote and not vote.name and settings.ELECTIONS)
        if is_shared or desk_election.folder in (settings.DESK, *settings.ELECTIONS):
            return False
        # Before the opening, `is_test` reads the draft, which may differ from what was sealed.
        return not desk_election.is_sealed or desk_election.office.election.manifest.mode == "TEST"

    @property
    def needs_rehearsal(self) -> bool:
        """Whether the election is ready for the key ceremony but has never been rehearsed."""
        if not (settings.DESK_IS_LOCAL and self.may_change and self.stage is DeskStage.SEALING):
            return False
        return not (self.has_key or self.desk_election.rehearsal.exists)

    @cached_property
    def election_stage(self) -> ElectionStage:
        """The election's stage, as the library has it."""
        return self.desk_election.office.stage()

    @cached_property
    def stage(self) -> DeskStage:
        """The election's place in the progress bar, from preparation to the finished count."""
        is_on_server = not (settings.DESK_IS_LOCAL or self.desk_election.is_copy)
        if self.may_change if is_on_server else self.notes.to_do and not self.desk_election.was_opened:
            return DeskStage.PREPARATION
        stage = DeskStage.VOTING if self.is_in_grace else DeskStage.of(self.election_stage)
        # A laptop's draft can be edited after the sealing, whereas a server freezes it.
        is_outdated = stage is DeskStage.OPENING and not is_on_server and "seal" not in self.agenda.done
        return DeskStage.SEALING if is_outdated else stage

    @property
    def stages(self) -> list[tuple[str, str]]:
        """Pairs of CSS class ("done", "now" or "") and name for all stages of the election, for its progress bar."""
        marks = chain(["done"] * list(DeskStage).index(self.stage), ["now"], repeat(""))
        return [(mark, stage.label) for stage, mark in zip(DeskStage, marks, strict=False)]

    @property
    def state(self) -> str:
        """A short label for the election's current stage."""
        if self.is_suspended:
            return _("Vote suspended")
        return {
            DeskStage.PREPARATION: _("In preparation"),
            DeskStage.SEALING: _("Ready for the bureau") if settings.DESK_IS_LOCAL else _("Submitted"),
            DeskStage.OPENING: _("Sealed"),
            DeskStage.VOTING: _("Last votes") if self.is_in_grace else _("Vote open"),
            DeskStage.COUNT: _("Voting over"),
            DeskStage.MINUTES: _("Count finished"),
        }[self.stage]

    @property
    def is_suspended(self) -> bool:
        """Whether the vote would be open, but all its contests are suspended."""
        return self.stage.is_voting and is_wholly_suspended(self.desk_election.office.election)

    @property
    def may_be_handed_over(self) -> bool:
        """Whether the laptop offers to hand the election over; not during the count, which it should finish."""
        is_here = not (self.notes.away or self.notes.rehearsal)
        return is_here and self.stage not in (DeskStage.PREPARATION, DeskStage.COUNT)

    @cached_property
    def _timetable(self) -> Timetable:
        return (
            self.desk_election.office.election if self.desk_election.was_opened else self.election
        ).timetable

    @cached_property
    def is_in_grace(self) -> bool:
        """Whether the closing time has passed, and voters are still finishing their ballots (ACT-3)."""
        if self.election_stage is not ElectionStage.GRACE:
            return False
        return voters_finishing(self._timetable, time.time(), self.desk_election.office.connected_voters) > 0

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
            count = time_of_day(from_timestamp(hours.grace_ends + 59))  # never a minute that is too early
            return found | {"count": count, "zone": translated(zone_in_words(display_zone()))}

    @property
    def may_be_sealed_here(self) -> bool:
        """Whether the laptop may hold the whole ceremony: for a trial, or if an earlier release sealed it here.

        A new real election is sealed on the server, so that the laptop never has the service's keys.
        """
        return self.is_test or self.desk_election.is_sealed

    @cached_property
    def next(self) -> NextStep:
        """What the organiser or the bureau must do next in this election, with the button for it."""
        return next_on_laptop(self) if settings.DESK_IS_LOCAL else next_on_server(self)
