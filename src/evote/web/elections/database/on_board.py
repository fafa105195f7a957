# SPDX-License-Identifier: GPL-3.0-or-later
"""The second stage of a vote in a database: a board runs it, from the proposal of its seal until its file is closed.

Spec: BBD-20
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterable, Iterator
from functools import cached_property, partial
from hashlib import sha256
from threading import Lock
from typing import TYPE_CHECKING

from evote import software
from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.gaps import PASS_SECONDS, applies_to
from evote._internal.clock import system_clock
from evote.board.api import context_of
from evote.board.endings import declared_abandonment
from evote.board.failures import DAMAGE_RULES
from evote.board.gaps import last_look
from evote.board.links import linked_ids
from evote.board.notes import read_notes
from evote.board.running import Caller
from evote.board.state import State
from evote.board.steps import Pass, run_pass
from evote.board.tables import RECORD, STATE, ReadOnlyView, read_state
from evote.keys.sealed_election import SealedElection
from evote.office.archive.hold import REQUEST_ROW
from evote.office.remote.refusal import ExchangeRefusal
from evote.office.remote.saved_problems import Problem
from evote.office.remote.snapshot import STATION, RemoteDuty
from evote.office.remote.status import STEP_FAILED, ExchangeStatus
from evote.office.trustee.server_answer import answer_as_server
from evote.storage.sql_board.api import SqlBoard, open_board
from evote.storage.sql_board.named_votes import VoteRows
from evote.web._board.exchange import BoardExchange
from evote.web._board.organiser import BoardOrganiser
from evote.web._board.status import STORED_KINDS, status_times, stored_alerts
from evote.web._board.witnesses import BoardWitnesses
from evote.web._hosting.announcements import Announcement
from evote.web._hosting.deliveries import StoredDeliveries
from evote.web._hosting.heartbeat import SILENT_SECONDS
from evote.web._hosting.job_runner import HUNG
from evote.web._hosting.notifications import (
    CLOSING_LAPSE,
    RESULT,
    Message,
    duty_text,
    gap_message,
    tie_message,
)
from evote.web._hosting.page_memo import one_page
from evote.web._hosting.screens.endings import early_closing
from evote.web.elections.announce_job import announcement_messages, proxy_messages
from evote.web.elections.database.board_election import BoardElection
from evote.web.elections.database.new_links import new_link_messages
from evote.web.elections.database.sealed import SealedStage
from evote.web.elections.database.stage import (
    ACCOUNTS,
    DRAFT,
    NAMES,
    SECRET,
    Organiser,
    T,
    try_briefly,
    unexplained,
)
from evote.web.elections.health import alert_problems, status_problems
from evote.web.elections.link_requests import missing_links
from evote.web.elections.votes import not_sealed_error
from evote.web.served_interfaces import ServedExchange

if TYPE_CHECKING:
    from evote.web.elections.database.votes import DatabaseVotes


class OnBoard(SealedStage):
    """A vote that has its board."""

    def __init__(self, votes: DatabaseVotes, rows: VoteRows) -> None:
        super().__init__(votes, rows)
        self._opening = Lock()
        self._board: SqlBoard | None = None
        self._served: BoardElection | None = None

    @property
    def board(self) -> SqlBoard:
        """The board. Only one thread opens it, since a large roll takes seconds and much memory."""
        with self._opening:
            if self._board is None:
                secret = SealedElection.from_secret_bytes(self.rows.read(SECRET))
                self._board = open_board(secret, self.rows.database, self.rows.origin, self.votes.given_clock)
                board = context_of(self._board)
                board.memory, board.on_news = self.votes.memories.of(self.rows), self.rows.wake
                board.tables.url, board.serves_url = self.votes.settings.url, self.votes.serves_url
                board.server_trustee, board.wrapping_keys = answer_as_server, self.rows.site_keys
                board.installation = software
            return self._board

    @cached_property
    def organiser(self) -> BoardOrganiser:
        """What takes the organiser's decisions."""
        return BoardOrganiser(self.board, self.votes.settings.zone.key)

    @cached_property
    def _exchange(self) -> BoardExchange:
        return BoardExchange(self.board, self.votes.settings.zone.key, self.read_names)

    @cached_property
    def witnesses(self) -> BoardWitnesses:
        """What asks the witnesses of the log."""
        report = partial(self.votes.report, self.name, "witnesses")
        return BoardWitnesses(context_of(self.board), f"{self.votes.settings.url}/{self.name}", report)

    @property
    def plan(self) -> Manifest:
        """The manifest."""
        return context_of(self.board).secret.election.manifest

    def served(self) -> BoardElection | None:
        """Return the vote as it is sealed now. A database that was put back may have another seal, or none."""
        election = context_of(self.board).tables.state().election
        if not election:
            return None
        if self._served is None or self._served.id != election:
            self._served = BoardElection(self)
        return self._served

    def sealed(self) -> BoardElection:
        """Return the same, or raise `TooEarly`."""
        if not (served := self.served()):
            raise not_sealed_error(self.name)
        return served

    def verify_not_a_copy(self) -> None:
        """Raise `StateError` if the vote belongs to a site at another url."""
        tables = context_of(self.board).tables
        tables.verify_url(tables.state())

    def organise(self, step: Callable[[Organiser], T]) -> T:
        """Run a step on the board."""
        return step(self.organiser)

    def exchange(self, step: Callable[[ServedExchange], T]) -> T:
        """Run a step on the board."""
        self.verify_not_a_copy()
        try:
            return step(self._exchange)
        except ExchangeRefusal:
            self.rows.current_entry()  # a link is unknown, too, if the file has just been closed
            raise

    def _missing_links(self, status: ExchangeStatus) -> Iterable[Problem]:
        """None is missing if the committee's laptop posts for any trustee."""
        missing = [*missing_links(status, self.accounts)]
        return () if missing and STATION in linked_ids(context_of(self.board)) else missing

    def check(self) -> list[Problem]:
        """Return what the rows show, and what the scheduler has found with the secret."""
        private = self.rows.private
        for row in (SECRET, DRAFT, ACCOUNTS, NAMES):  # every worker that starts needs them
            self.rows.read(row)
        state = read_state(private[STATE], private)
        is_given_up = not state.is_decrypted and declared_abandonment(
            ReadOnlyView(self.rows.public, RECORD), state
        )
        alerts = [] if is_given_up else [*stored_alerts(state, private, self.votes.settings.url)]
        if state.stage == "vote":
            with self.rows.locked(is_bookkeeping=True):  # as every cast must
                pass
        saved = self.votes.scheduler.problems.by_job(self.name).values()
        problems = [*alert_problems(self.name, alerts), *unexplained(saved, [alert.kind for alert in alerts])]
        if not problems and self._is_passed_over(state):
            problems.append(Problem("failure", STEP_FAILED, cause=HUNG))
        return problems

    def _is_passed_over(self, state: State) -> bool:
        """Tell whether a scheduler runs, but has made no pass over this real vote for as long as a silent one."""
        scheduler, last = self.votes.scheduler, last_look(self.rows.private)
        if self.rows.entry.mode != "REAL" or not state.is_opened or state.is_over or last is None:
            return False
        return self.votes.settings.clock() - last >= SILENT_SECONDS and not scheduler.heartbeat.problems()

    def problems_for_check(self, status: ExchangeStatus) -> Iterable[Problem]:
        """Return the alerts that need the secret."""
        problems = (*status_problems(self.name, status), *self._missing_links(status))
        return [problem for problem in problems if problem.kind not in STORED_KINDS]

    def messages(self, status: ExchangeStatus, _deliveries: StoredDeliveries) -> Iterator[Message]:
        """Yield what the organiser and the trustees must have been told."""
        yield from new_link_messages(self.rows, status, self.votes.settings.clock())
        if not status.abandoned:  # or the organiser has given up on what was wrong
            yield from self._alerts(status)
            yield from self._duties(status)
        if self.rows.current_entry().asks_destruction:
            yield from self.destruction_requests(status)
        if self.is_published:
            yield RESULT

    def announcements(self, deliveries: StoredDeliveries) -> list[Message]:
        """Return the news of an end without a result, or else of a loss, an early closing and proxies."""
        board = context_of(self.board)
        state = board.tables.state()
        news = []
        if state.stage == "cancelled" or self.organiser.abandonment():
            news.append(Announcement("cancelled" if state.stage == "cancelled" else "abandoned"))
        else:
            if loss := self.organiser.last_loss():
                news.append(Announcement("loss", loss))
            if (
                state.amendments
                and not state.is_cancel_only
                and (act := early_closing(board.election_at(state)))
            ):
                news.append(Announcement("early-closing", act.digest().hex()))
        if not ((news or state.proxies) and (served := self.served())):
            return []
        messages = announcement_messages(
            self.votes.settings, self.name, served, news, deliveries, lambda: tuple(sorted(self.names))
        )
        with one_page():
            return messages + (
                proxy_messages(self.votes.settings, served, deliveries) if state.proxies else []
            )

    def _alerts(self, status: ExchangeStatus) -> Iterator[Message]:
        state = context_of(self.board).tables.state()
        for gap in state.open_gaps:
            yield gap_message(gap, self.votes.settings.clock())
        for alert in status.alerts:
            is_explained = state.is_interrupted and alert.check in DAMAGE_RULES  # by the problem `damaged`
            if alert.kind != "gap" and not is_explained:
                yield Message(f"{alert.kind} {alert.check}", alert.kind, alert.text, cause=alert.detail())
        if status.closing_lapsed:
            yield CLOSING_LAPSE
        if status.ties:  # one drawing may lead to another tie
            subjects = repr([(tie.contest, tie.items) for tie in self.organiser.open_ties()]).encode()
            yield tie_message(f"tie {sha256(subjects).hexdigest()[:16]}")

    def _duties(self, status: ExchangeStatus) -> Iterator[Message]:
        occasion = self.organiser.occasion()
        for person in status.participants:
            for duty in status.duties[person.id]:
                if duty.step != "destroy":  # a share is needed while appeals are open
                    key = f"duty {person.id} {duty.step} {occasion if duty.act else ''}"
                    yield Message(key, duty.step, duty_text(duty), "trustees", (person.id,))

    def destruction_requests(self, status: ExchangeStatus) -> Iterator[Message]:
        """Yield a message for each trustee who has not stated that their share is destroyed."""
        for person in status.participants:
            has_share = status.abandoned or status.duties[person.id]
            if person.role == "trustee" and has_share:
                yield destruction_request(self.rows, person.id, self.accounts.host_id_of(person.id))

    @property
    def is_finished(self) -> bool:
        """Whether the results are published, or the vote is cancelled, and the step after that is taken."""
        board = context_of(self.board)
        is_over = self.has_all_results or board.tables.state().stage == "cancelled"
        return is_over and bool(read_notes(board).ended_at) and not board.tables.state().is_held

    def advance(self, caller: Caller) -> bool:
        """Take the board's steps, and after the last one publish the results."""
        is_done = True
        if caller == "request":
            self._exchange.advance()
        elif (is_done := try_briefly(self._run_pass)) and self.rows.entry.mode == "REAL":
            self.leases.note_scheduler()
        return self._publish_results(caller) and is_done

    def next_time(self, now: float) -> float:
        """Return the next of the board's times."""
        times = (*status_times(context_of(self.board)), self.witnesses.next_time)
        later = (time for time in times if time > now)
        return min(*later, super().next_time(now), math.inf)

    def next_pass(self, now: float) -> float:
        """A real vote needs its passes from its opening time. They also keep the web workers from its long steps."""
        board = context_of(self.board)
        is_running = now >= self.plan.timetable.opens and not board.tables.state().is_over
        return now + PASS_SECONDS if applies_to(self.plan) and is_running else math.inf

    def _run_pass(self) -> bool:
        now = int(system_clock())  # which the board replaces with its own time
        return (
            self.witnesses.around(partial(run_pass, context_of(self.board), Pass(now, "program"))) != "busy"
        )


def destruction_request(rows: VoteRows, trustee: str, account: str) -> Message:
    """Return the message that a closed file sends to a trustee."""
    text = duty_text(RemoteDuty("destroy"))
    key = f"closed {trustee} {rows.private.get(REQUEST_ROW, b'').decode()}".strip()
    return Message(key, "destroy", text, "trustees", (trustee,), is_event=True, accounts=(account,))
