# SPDX-License-Identifier: GPL-3.0-or-later
"""Where an election stands, and the one thing to do next. The agenda decides; this adds which desk does it."""

from __future__ import annotations

import time
from dataclasses import dataclass
from functools import cached_property
from typing import Final

from django.conf import settings
from django.utils.timezone import override
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy

from evote.box import Phase
from evote.errors import EvoteError
from evote.languages import in_zone, own_zone, zone_in_words
from evote.manifest import Election, Timetable
from evote.office.agenda import Agenda
from evote.wizard.prompts import describe_error
from voting_site.desk.elections import Dossier, Notes, online
from voting_site.desk.form_errors import said
from voting_site.desk.wizard_thread import running
from voting_site.result_files import is_published
from voting_site.time_formatting import clock, day, moment, time_of_day

STAGES: Final = (
    gettext_lazy("Preparation"),
    gettext_lazy("Key and sealing"),
    gettext_lazy("Opening"),
    gettext_lazy("Voting"),
    gettext_lazy("Count"),
    gettext_lazy("Minutes"),
)


@dataclass(frozen=True)
class Next:
    """What comes next, and the button for it: a page to open, or a deed to post."""

    text: str
    button: str = ""
    page: str = ""
    deed: str = ""


@dataclass(frozen=True)
class Standing:
    """An election as the desk's pages show it."""

    dossier: Dossier

    @cached_property
    def notes(self) -> Notes:
        """The desk's notes."""
        return self.dossier.notes

    @cached_property
    def election(self) -> Election:
        """Its draft or manifest."""
        return self.dossier.election

    @cached_property
    def agenda(self) -> Agenda:
        """The library's agenda."""
        return self.dossier.office.agenda()

    @cached_property
    def trouble(self) -> str:
        """Why its folder cannot be read, if so; the other elections are listed all the same."""
        try:
            return "" if self.election and self.notes and (self.dossier.is_copy or self.agenda) else "?"
        except (EvoteError, OSError) as error:
            return said(describe_error(error))

    @property
    def is_trial(self) -> bool:
        """Whether its result does not count."""
        return self.election.mode == "TEST"

    @property
    def is_online(self) -> bool:
        """Whether this server's site shows it."""
        return online().get("folder") == self.dossier.folder.name

    @property
    def may_change(self) -> bool:
        """Whether its draft may still be edited here."""
        frozen = self.notes.away or self.notes.rehearsal or self.is_online
        return not (self.dossier.is_copy or self.dossier.was_opened or frozen)

    @property
    def may_come_back(self) -> bool:
        """Whether a hand-over may be undone. Never once real votes may be elsewhere: the bureau would count none."""
        return settings.DESK_IS_LOCAL and self.notes.away and (self.is_trial or not self.dossier.was_opened)

    @property
    def may_be_deleted(self) -> bool:
        """Whether it is only a draft, for which nobody holds a key."""
        return (
            self.may_change
            and self.stage < 2
            and "key" not in self.agenda.done
            and self.dossier.folder != settings.DESK
        )

    @property
    def is_untried(self) -> bool:
        """Whether it is ready for the bureau, and has never been rehearsed."""
        ready = self.stage == 1 and "key" not in self.agenda.done
        return settings.DESK_IS_LOCAL and self.may_change and ready and not self.dossier.rehearsal.exists

    @cached_property
    def stage(self) -> int:
        """Its place among `STAGES`."""
        if self.notes.to_do and not self.dossier.was_opened:
            return 0
        if self.agenda.phase == Phase.SEALED:
            return 1 + ("seal" in self.agenda.done)
        return {Phase.DRAFT: 1, Phase.OPEN: 3, Phase.TALLIED: 5}.get(self.agenda.phase, 4)

    @property
    def stages(self) -> list[tuple[str, object]]:
        """All stages, each marked `done`, `now` or not at all."""
        return [
            ("done" if at < self.stage else "now" * (at == self.stage), one) for at, one in enumerate(STAGES)
        ]

    @property
    def state(self) -> str:
        """Its stage in two words."""
        words = (
            _("In preparation"),
            _("Ready for the bureau"),
            _("Sealed"),
            _("Vote open"),
            _("Voting over"),
            _("Count finished"),
        )
        return _("Last votes") if self.stage == 4 and self.is_in_grace else words[self.stage]

    @cached_property
    def _timetable(self) -> Timetable:
        return (self.dossier.office.election if self.dossier.was_opened else self.election).timetable

    @cached_property
    def is_in_grace(self) -> bool:
        """Whether a real vote cannot be closed yet, because voters may still finish (ACT-3)."""
        if self.is_trial or self.agenda.phase != Phase.GRACE or time.time() >= self._timetable.grace_ends:
            return False
        return self.dossier.has_votes_in_progress

    @cached_property
    def hours(self) -> dict[str, str]:
        """Its hours in force, in its own zone."""
        hours = self._timetable
        with in_zone(self.notes.zone), override(own_zone()):
            found = {name: clock(moment(getattr(hours, name))) for name in ("opens", "closes", "grace_ends")}
            opens, closes = moment(hours.opens), moment(hours.closes)
            if day(opens) == day(closes):
                found |= {"day": day(opens), "first": time_of_day(opens), "last": time_of_day(closes)}
            count = time_of_day(moment(hours.grace_ends + 59))  # never a minute that is too early
            return found | {"count": count, "zone": said(zone_in_words(own_zone()))}

    @property
    def is_due(self) -> bool:
        """Whether the vote may be opened now."""
        return self.is_trial or time.time() >= self.election.timetable.opens

    @cached_property
    def next(self) -> Next:
        """What to do now."""
        if running(self.dossier):
            return Next(_("A session is under way."), _("Return to the session"), page="session")
        if self.dossier.is_copy:
            text = _(
                "These files come from the bureau. Have your share of the key and your activation code ready."
            )
            return Next(text, _("See what is due from me"), deed="trustee")
        if self.notes.away:
            where = (
                _("The voting site has this election.")
                if settings.DESK_IS_LOCAL
                else _("The bureau has this election.")
            )
            return Next(where, _("Receive it back"), page="receive")
        if self.stage == 0:
            return Next(
                _("Finish preparing the election."), _("Continue preparing"), page=self.notes.to_do[0]
            )
        if self.is_in_grace:
            text = _(
                "Voters who were signed in at the closing can still finish. The count can start at %(count)s."
            )
            return Next(text % self.hours)
        counted = self.stage == len(STAGES) - 1 and is_published(self.dossier.folder)
        if counted and (settings.DESK_IS_LOCAL or self.is_online):
            if self.notes.rehearsal:
                return Next(_("The rehearsal is over. Read its results and minutes, then leave it."))
            return Next(_("Print the minutes, and have the bureau sign them by hand."))
        return self._at_the_bureau() if settings.DESK_IS_LOCAL else self._on_the_server()

    def _at_the_bureau(self) -> Next:
        hand_over = _("Hand over to the voting site")
        match self.stage:
            case 1:
                text = _(
                    "Bring the bureau together to create the key and seal the election. Allow an hour, with a USB "
                    "stick and an envelope for each person."
                )
                begun = "key" in self.agenda.done
                return Next(
                    text, _("Resume the session") if begun else _("Start the session"), deed="ceremony"
                )
            case 2 if self.is_due:
                return Next(_("The bureau can now open the vote."), _("Open the vote"), deed="ceremony")
            case 2 if self.notes.journey < 2:
                text = _(
                    "Before the day, hand the election over to the voting site, and send the voters their identifiers "
                    "from there. Bring it back in time for the bureau to open the vote on %(opens)s."
                )
                return Next(text % self.hours, hand_over, deed="hand-over")
            case 2:
                return Next(
                    _("Nothing to do yet. The bureau meets again to open the vote on %(opens)s.") % self.hours
                )
            case 3 if self.notes.rehearsal:
                text = _("The rehearsal is open, and made-up voters have voted. Vote yourself, then count.")
                return Next(text, _("Close and count"), deed="count-rehearsal")
            case 3 if self.is_trial:
                return Next(
                    _("The vote is open. Once people have voted, count."), _("Close and count"), deed="tally"
                )
            case 3:
                return Next(
                    _("The vote is open. Voters reach it once the site has it."), hand_over, deed="hand-over"
                )
            case 4:
                deed = "count-rehearsal" if self.notes.rehearsal else "tally"
                return Next(
                    _("Bring the bureau together to count, with their sticks and activation codes."),
                    _("Start the count"),
                    deed=deed,
                )
        return Next(_("The count is finished."), _("Prepare the minutes"), deed="minutes")

    def _on_the_server(self) -> Next:
        hand_back = _("Hand over to the bureau")
        if self.stage == 1:
            return Next(
                _("The bureau creates the key and seals the election, on its own laptop."),
                hand_back,
                deed="hand-over",
            )
        if self.stage == 5 and not is_published(self.dossier.folder):
            return Next(_("The bureau has yet to prepare the minutes."), hand_back, deed="hand-over")
        if self.stage != 4 and not self.is_online:
            return Next(_("Voters cannot see this election yet."), _("Put it online"), deed="put-online")
        if self.stage == 2:
            return Next(
                _("The bureau opens the vote on %(opens)s, on its own laptop.") % self.hours,
                hand_back,
                deed="hand-over",
            )
        if self.stage == 3:
            text = _("Nothing to do until the vote closes on %(closes)s. The count can start at %(count)s.")
            return Next(text % self.hours)
        return Next(_("Voting is over. The bureau counts on its own laptop."), hand_back, deed="hand-over")
