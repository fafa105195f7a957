# SPDX-License-Identifier: GPL-3.0-or-later
"""Where a vote stands, what is due and what is allowed: for the organiser's pages, and for `evote status`.

It decides only what is offered. Each decision checks its own rules again, under the vote's lock.

Spec: BBD-36
"""

from __future__ import annotations

import hmac
from collections.abc import Iterator
from functools import cached_property
from typing import Final, Literal, NamedTuple

from evote._core.protocol.gap_answers import Gap
from evote._core.record import paths
from evote._core.record.amendments import CANCELLED, Amendment
from evote._core.record.operations_audit_log import ABANDONED
from evote.board.tables import RECORD
from evote.languages import hour_in_words
from evote.office.archive.hold import hold_in
from evote.office.remote.saved_problems import Problem
from evote.office.remote.snapshot import Participant
from evote.office.remote.status import Alert
from evote.office.wizard.remote.stage_text import STAGE_TEXTS
from evote.phrases import Joined, Phrase
from evote.web._hosting.contest_titles import titles_of
from evote.web._hosting.contest_turnout import ContestTurnout, contest_turnout
from evote.web.elections.database import new_links
from evote.web.elections.database.closed_file import ClosedFile, closure_times
from evote.web.elections.database.mailings import Mailing, mailings_of
from evote.web.elections.database.on_board import OnBoard
from evote.web.elections.database.stage import Stage
from evote.web.elections.lots import Tie, describe_tie

_BEFORE_THE_SEAL: Final = ("preparation", "key", "drill", "ready", "seal")
BEFORE_THE_OPENING: Final = (*_BEFORE_THE_SEAL, "opening", "scheduled")
_AFTER_THE_CLOSING: Final = ("decryption", "tie", "minutes", "ended", "cancelled")
_HOLDING_ALERTS: Final = ("gap", "cancel-only", "copy")


class Action(NamedTuple):
    """A decision, and the id of the trustee, gap, tie or act that it concerns."""

    name: str
    subject: str = ""


class Overview:
    """One vote at one moment. Nothing in it takes longer for a longer roll.

    Attributes:
        served: None before the seal, when `election_id` is "".
        decision: The amendment that awaits signatures.
    """

    def __init__(self, stage: Stage) -> None:
        self._stage, self._now = stage, stage.votes.settings.clock()
        self._board = stage if isinstance(stage, OnBoard) else None
        self.status = status = stage.status()
        self.served = None if status.stage in _BEFORE_THE_SEAL else stage.served()
        public = self.served.public if self.served else None
        self.plan = stage.plan
        self.hours = (public or self.plan).timetable
        self.election_id = public.id.hex() if public else ""
        is_open = status.stage == "voting" and self._now < self.hours.closes
        self.suspended = public.in_force.suspended if public and is_open else frozenset()
        self.decision: Amendment | None = self._board.organiser.pending_decision() if self._board else None
        self.legal_hold = hold_in(stage.rows.private)
        self.is_file_closed = isinstance(stage, ClosedFile)
        self.is_over = status.stage in ("ended", "cancelled") or bool(status.abandoned)
        self.is_held = any(alert.kind in _HOLDING_ALERTS for alert in status.alerts)
        subjects = self._board.organiser.open_ties() if self._board else ()
        self.ties: dict[str, Tie] = {one.contest: describe_tie(self.plan, one) for one in subjects}

    @cached_property
    def turnout(self) -> list[ContestTurnout]:
        """By contest, from the opening on. Until the closing it is for the committee alone (WEB-5)."""
        has_none = self.status.stage in (*BEFORE_THE_OPENING, "cancelled") or self.status.abandoned
        if has_none or not self.served:
            return []
        return contest_turnout(self.served.manifest, self.served.box.turnout())

    @property
    def awaited(self) -> list[Participant]:
        """The people for whom the vote waits."""
        status = self.status
        return [one for one in status.participants if one.id in status.awaited and not status.abandoned]

    @property
    def turn(self) -> Literal["operator", "organiser", "trustees", "voters", "site", ""]:
        """Who must act for the vote to go on; "" if it is over, or only waits for its hour."""
        status = self.status
        if self.is_over:
            return ""
        if holding := [alert for alert in status.alerts if alert.kind in _HOLDING_ALERTS]:
            return "operator" if any(map(self.is_for_operator, holding)) else "organiser"
        if status.hold or status.paper == "awaited":
            return "operator"
        if self.ties or self._is_missed:
            return "organiser"
        if self.awaited:
            return "trustees"
        if status.stage == "voting" and self._now < self.hours.grace_ends:
            return "operator" if self.suspended else "voters"
        return "" if status.alerts or status.stage == "scheduled" else "site"

    @property
    def _is_missed(self) -> bool:
        return self.status.stage in BEFORE_THE_OPENING and self._now >= self.hours.closes

    @cached_property
    def last_signatures_end(self) -> int | None:
        """Until when minutes that a quorum has signed wait for the other trustees, if they do."""
        return self._board.organiser.last_signatures_end() if self._board else None

    @property
    def gaps(self) -> dict[str, Gap]:
        """The unanswered gaps, by id."""
        return {gap.id: gap for gap in self._board.organiser.open_gaps()} if self._board else {}

    @property
    def scheduler_problems(self) -> list[Problem]:
        """That no scheduler runs, if this vote needs one. It is no alert, since those come from a scheduler."""
        if self._stage.rows.current_entry().is_settled:
            return []
        scheduler = self._stage.votes.scheduler
        scheduler.set_clock()
        return scheduler.heartbeat.problems()

    @property
    def has_closing(self) -> bool:
        """Whether there is a closing, without which the attendance list cannot be checked and printed."""
        return RECORD + paths.CLOSE in self._stage.rows.public

    @property
    def form_token(self) -> str:
        """What shows that a post comes from an organiser's page of this very vote."""
        return hmac.digest(self._stage.rows.entry.id, b"evote/organiser-form", "sha256").hex()

    @cached_property
    def _closable_at(self) -> int:
        """When closing the file next does something: it asks for the shares' destruction, and later erases."""
        if not (self._board and self.is_over):
            return 0
        closable, purgeable = closure_times(self._board)
        return purgeable if self._stage.rows.current_entry().asks_destruction else closable

    # In words

    def sentences(self) -> Iterator[Phrase]:
        """Yield where the vote stands. The first sentence can stand alone."""
        status, hours = self.status, self.hours
        yield from self._stage_sentences()
        if not self.is_over:
            if status.stage in BEFORE_THE_OPENING:
                yield Phrase("The vote opens {time}.", time=hour_in_words(hours.opens))
            if status.stage in BEFORE_THE_OPENING or (status.stage == "voting" and self._now < hours.closes):
                yield Phrase("The vote closes {time}.", time=hour_in_words(hours.closes))
        if self.decision and self.decision.change.what == "hours":
            time = hour_in_words(self.decision.change.closes)
            yield Phrase("The new closing time, {time}, holds only once a quorum has signed it.", time=time)
        elif self.decision and self.decision.change.what == "cancel":
            yield Phrase("The cancellation holds only once a quorum has signed it.")
        if status.closing_lapsed:
            yield Phrase("The early closing did not take effect in time. The vote is still open.")
        if status.hold:
            yield Phrase("The organiser is holding back the opening.")
        if status.can_end and (end := self.last_signatures_end):
            yield Phrase(
                "A quorum has signed. The others can still sign or object until {time}.",
                time=hour_in_words(end),
            )
        if self.is_file_closed:
            yield Phrase("The roll and who has voted are erased from the database.")
        if self.legal_hold:
            yield Phrase("Everything is on hold: {reason}", reason=self.legal_hold)
        elif self._now < self._closable_at:
            yield Phrase("The file must be kept until {time}.", time=hour_in_words(self._closable_at))

    def _stage_sentences(self) -> Iterator[Phrase]:
        status = self.status
        if status.abandoned:
            yield ABANDONED.filled(reason=status.abandoned)
        elif self._is_missed:
            yield Phrase("The closing time has passed before the vote could open. Give it new hours.")
        elif status.stage == "voting":
            yield from self._voting_sentences()
        elif status.stage == "cancelled":
            yield CANCELLED
        elif status.paper == "awaited":
            yield Phrase("No paper count has been entered.")
        elif status.stage in ("preparation", "ready") or (
            status.server_held and status.stage in _BEFORE_THE_SEAL
        ):
            yield Phrase("The vote is being prepared.")
        elif status.stage in STAGE_TEXTS:
            yield STAGE_TEXTS[status.stage]

    def _voting_sentences(self) -> Iterator[Phrase]:
        if self._now >= self.hours.grace_ends:  # a held vote keeps its stage
            yield Phrase("The vote is over.")
        elif self._now >= self.hours.closes:
            yield Phrase(
                "The vote is over; only voters who were connected before the closing time may finish."
            )
            time = hour_in_words(self.hours.grace_ends)
            yield Phrase("Come back for the count, which can begin by {time}.", time=time)
        elif self.suspended:
            titles = [title for contest, title in titles_of(self.plan).items() if contest in self.suspended]
            yield Phrase("Voting is suspended in: {contests}.", contests=Joined(", ", titles))
        else:
            yield Phrase("The vote is open.")

    # What is due

    def due(self) -> Iterator[Action]:
        """Yield the next decisions, apart from those that answer an alert."""
        status = self.status
        if self.suspended:
            yield Action("resume")
        if status.paper == "awaited":
            yield Action("paper")
        for tie in self.ties:
            yield Action("lots", tie)
        if status.can_end:
            yield Action("end-log")
        if self.is_over and not self.is_file_closed:
            yield Action("archive")
        if self.legal_hold:
            yield Action("release")
        elif self.is_over and not self.is_file_closed:
            yield Action("close-file")

    def remedies(self, alert: Alert) -> Iterator[Action]:
        """Yield the decisions that answer an alert."""
        status = self.status
        if alert.kind == "gap":
            yield Action("gap", alert.gap)
        if alert.kind == "cancel-only" or (alert.kind == "gap" and status.can_cancel):
            yield Action("cancel")
        elif alert.kind == "copy":
            yield Action("move")
        elif alert.kind == "no-link":
            yield from (Action("link", one.id) for one in self.awaited if not one.has_token)
        elif alert.kind == "software":
            yield Action("software")
        elif alert.kind == "lapsed" and status.stage == "voting":
            yield Action("extend")

    def is_for_operator(self, alert: Alert) -> bool:
        """Tell whether staff can do nothing about an alert. Only the operator may read a cause."""
        if alert.kind == "gap":
            return Action("gap", alert.gap) not in self.allowed
        if alert.kind == "no-link":
            return not self._stage.votes.settings.notify
        return alert.kind in ("copy", "software") or bool(alert.detail())

    # What is allowed

    @cached_property
    def link_requests(self) -> dict[str, int]:
        """When a new link was last asked for, by the trustee's id."""
        return new_links.last_requests(self._stage.rows)

    @cached_property
    def unsent_links(self) -> set[str]:
        """The trustees whose new link `notify` has not taken yet."""
        return new_links.unsent_links(self._stage.rows)

    @cached_property
    def mailings(self) -> dict[str, Mailing]:
        """The messages to the voters that the organiser can ask for."""
        return mailings_of(self._stage)

    @cached_property
    def allowed(self) -> list[Action]:
        """What staff may decide now. Anything else needs the site's key, and so is the operator's."""
        if self.is_file_closed or any(alert.kind == "copy" for alert in self.status.alerts):
            return []
        mailings = (Action(name) for name, mailing in self.mailings.items() if mailing.can_send)
        return [*self._decisions(), *mailings, *self._new_links(), *self._afterwards()]

    def _decisions(self) -> Iterator[Action]:
        status = self.status
        if not (self._board and self.served):
            return
        for gap in self.gaps.values():
            # A wrong answer would let the server count a second box. A witness's longer log may end in a count.
            if not (status.server_held and (gap.is_final or gap.kind == "witness")):
                yield Action("gap", gap.id)
        if self.decision:
            yield Action("withdraw", status.act)
            return
        if not (self.is_held or self.is_over):
            yield from (Action("lots", tie) for tie in self.ties)
            if status.stage in ("opening", "scheduled", "voting") and self._now < self.hours.closes:
                yield Action("extend")
            if status.can_close_early:
                yield Action("close-early")
        if status.can_cancel:
            yield Action("cancel")

    def _new_links(self) -> Iterator[Action]:
        if self._stage.votes.settings.notify and self.status.stage != "preparation":
            for one in self.status.participants:
                if one.role == "trustee" and new_links.may_request(self.link_requests.get(one.id), self._now):
                    yield Action("link", one.id)

    def _afterwards(self) -> Iterator[Action]:
        status = self.status
        if status.stage in _AFTER_THE_CLOSING or status.abandoned:  # ATT-11
            yield Action("attendance")
        if self._stage.is_published or status.stage == "cancelled" or status.abandoned:
            yield Action("archive")
            if not self.legal_hold and self._now >= self._closable_at:
                yield Action("close-file")
