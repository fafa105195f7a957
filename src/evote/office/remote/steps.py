# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that the server takes by itself in a hosted election, and when each is due.

Whether a step is due is read from the folder each time, and every step can be repeated. So a step that a crash
interrupts is simply due again. A step, duty or alert that waits for a time must add it to `Steps.idle_until`.

The closing is proposed at `closes` if no voter is still connected, and otherwise when the last has finished, or at
`grace_ends`. A key meeting can be opened again until the vote opens; its key replaces the former, and a submitted draft
is then sealed again. An amendment that comes too late (AMD-1, AMD-4) is withdrawn.

Spec: RMT-15, RMT-16, RMT-18, RMT-21
"""

from __future__ import annotations

import logging
import math
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from functools import cached_property, partial, reduce
from typing import Final

from evote._core.manifest.trustee_threshold_policy import SERVER
from evote._core.record import paths
from evote._core.record.amendments import Amendment
from evote._core.record.signed_acts import Opening
from evote.errors import StateError
from evote.office.amendments import is_too_late
from evote.office.box.election_phase import Phase, voters_finishing
from evote.office.box.proxy_connections import connected_voters
from evote.office.box.service import BallotBox
from evote.office.count.count_stage_publishing import UnwritableLog
from evote.office.count.paper_acts import apply_paper
from evote.office.count.proposed_paper_act import is_obsolete
from evote.office.lifecycle import SHARE_CHECK_SECONDS, ElectionStage
from evote.office.organiser_api import Office
from evote.office.remote import gaps, key_meeting, remarks, server_key, submission
from evote.office.remote.host_key import HostKey
from evote.office.remote.lapsed_amendments import drop_lapsed_amendment, end_of_lapse_alert
from evote.office.remote.relay import relay_folder
from evote.office.remote.snapshot import RemoteDuty, Snapshot
from evote.office.remote.status import read_status
from evote.office.remote.stored_shares import erase_shares, stored_keys
from evote.office.remote.stored_state import set_state, state_lock
from evote.office.remote.used_keys import UsedKeys
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.server_answer import WAIVED_NEEDS
from evote.office.trustee.task import meet_need
from evote.software import clear_software_cache, software
from evote.storage.election.acts_awaiting_signatures import CLOSE, MINUTES, OPEN, SEAL, amendment_name
from evote.storage.election.file_closure_markers import is_destruction_requested
from evote.storage.election.manifest_draft_file import is_frozen, set_frozen
from evote.storage.election.restore_marker import restriction
from evote.storage.election.witness.client import cosign_published
from evote.storage.election.witness.quorum import verify_cosigned
from evote.storage.file_location_type import Location
from evote.storage.files import remove_tree

Step = tuple[str, Callable[[], object]]
BeforeClosing = Callable[[BallotBox], object]
_COMPARISON_SECONDS: Final = 3600
_RECOMPARISON_SECONDS: Final = 60  # while something differs, so that the alert ends soon after the repair
_SOFTWARE_COMPARED: Final = set[tuple[str, bytes]]()
"""The folder and id of each election whose software this process has compared with its own."""
log = logging.getLogger("evote.office")


@dataclass(frozen=True)
class Steps:
    """Finds and takes the automatic steps of one hosted election. To take one, hold the lock of `advance`."""

    office: Office[Location]
    snapshot: Snapshot
    used_keys: UsedKeys
    before_closing: BeforeClosing | None = None
    may_open: Callable[[], bool] | None = None
    host_key: HostKey = field(default_factory=HostKey)

    def due(self) -> Iterator[Step]:
        """Yield the name and function of each step that is due, most urgent first."""
        snapshot = self.snapshot
        if restriction(snapshot.directory) == "read-only":
            return
        if snapshot.stage is ElectionStage.ENDED:
            if snapshot.acts.has(MINUTES):  # interrupted after the log's last entry
                yield "end", self._count
        elif snapshot.stage is ElectionStage.CANCELLED:
            yield from self._after_cancelling()
        elif not is_destruction_requested(snapshot.directory):
            yield from self._freezing()
            yield from self._after_sealing() if snapshot.is_sealed else self._before_sealing()
            if snapshot.is_server_held and snapshot.keys:
                duties = snapshot.trustee_duties(SERVER)
                for duty in duties[:1] if snapshot.is_cancellation_proposed else duties:  # it comes first
                    yield f"server-{duty.step}", partial(self._act_as_trustee, duty)
        for trustee in snapshot.trustees if snapshot.is_opened else ():
            if snapshot.has_destroyed(trustee) and stored_keys(snapshot.directory, trustee):
                yield "erase-share", partial(erase_shares, snapshot.directory, trustee)

    def idle_until(self) -> float:
        """Return when the clock alone may next bring a step, a duty or an alert; the present if at any moment."""
        snapshot, now = self.snapshot, self.snapshot.now
        # In the grace period `due` would ask the register, which may hang.
        is_closing = snapshot.stage is ElectionStage.GRACE and not self._is_held_up
        if snapshot.state.failures or is_closing or any(self.due()):
            return now
        moments = [snapshot.plan.timetable.opens, end_of_lapse_alert(snapshot), gaps.next_pass(snapshot)]
        if snapshot.is_sealed:
            hours = snapshot.election.timetable
            # The grace period follows the connected voters, and each kind of amendment lapses by its own rule.
            if hours.closes <= now <= hours.grace_ends or snapshot.is_proposed(snapshot.next_amendment):
                return now
            moments += [hours.opens - SHARE_CHECK_SECONDS, hours.opens, hours.closes]
            moments += [self._next_comparison, read_status(snapshot).checking_until]
            if paper := snapshot.election.in_force.paper:
                moments += [paper.opens, paper.ends]
            if snapshot.is_proposed(OPEN):
                moments.append(snapshot.acts.read(OPEN, Opening).time)
        return min((moment for moment in moments if moment > now), default=math.inf)

    def _after_cancelling(self) -> Iterator[Step]:
        snapshot = self.snapshot
        if snapshot.acts.has(amendment_name(len(snapshot.election.amendments))):  # interrupted
            yield "amend", self._amend
        elif not snapshot.state.key_registered:
            yield "retire-key", self._finish_opening
        elif snapshot.is_server_held and server_key.has_secrets(snapshot.directory):
            yield "destroy-key", partial(server_key.destroy_server_key, self.office, self.host_key)

    def _freezing(self) -> Iterator[Step]:
        """Yield the steps that freeze an election sealed by other means, and finish `submit` or `unfreeze`."""
        snapshot, directory = self.snapshot, self.snapshot.directory
        if snapshot.is_sealed and not snapshot.state.submission:
            yield "adopt", partial(set_state, directory, submission="sealed", sealed_at=int(snapshot.now))
        wanted = snapshot.state.submission in ("pending", "proposed", "sealed")
        if wanted != is_frozen(directory):
            yield "freeze" if wanted else "unfreeze", partial(set_frozen, directory, frozen=wanted)

    def _before_sealing(self) -> Iterator[Step]:
        snapshot, office = self.snapshot, self.office
        if snapshot.meeting:
            # A draft that was given a server-held key has no use for its meeting.
            if key_meeting.has_new_key(snapshot) or snapshot.is_server_held:
                yield "close-meeting", partial(key_meeting.close_meeting, snapshot)
            elif snapshot.meeting == "online" and snapshot.relay.is_finished():
                yield "keep-key", partial(key_meeting.keep_generated_key, office, snapshot)
        elif snapshot.stage is ElectionStage.KEY:
            yield "deal-key", partial(server_key.deal_server_key, office, snapshot.draft, self.host_key)
        elif snapshot.stage is ElectionStage.DRILL and not snapshot.drill_progress.without_shares:
            yield "finish-drill", office.drill
        elif snapshot.stage is ElectionStage.SEAL:
            seal = partial(submission.seal_submitted, office, snapshot, self.used_keys)
            if not snapshot.is_proposed(SEAL):
                yield "propose-seal", seal
            elif snapshot.has_quorum(SEAL):
                yield "seal", seal

    def _after_sealing(self) -> Iterator[Step]:
        snapshot, state = self.snapshot, self.snapshot.state
        yield from self._amending()
        if snapshot.is_cancellation_proposed and (
            snapshot.is_server_held or snapshot.has_quorum(snapshot.next_amendment)
        ):
            return  # the other steps may need a database that is lost
        if restriction(snapshot.directory):
            return
        if snapshot.phase == Phase.SEALED:
            yield from self._opening()
        elif snapshot.acts.has(OPEN) or not state.key_registered:
            yield "finish-opening", self._finish_opening
        if snapshot.paper_proposal and is_obsolete(snapshot.acts, snapshot.paper_proposal):
            yield "withdraw-paper", partial(self.office.withdraw, snapshot.paper_proposal)
        if snapshot.phase in (Phase.OPEN, Phase.GRACE, Phase.CLOSING) and not self._is_held_up:
            yield from self._closing()
        elif snapshot.phase == Phase.CLOSED:
            yield from self._counting()
        if not state.compared_at <= snapshot.now < self._next_comparison or self._is_software_new():
            yield "compare", self._compare

    @cached_property
    def _is_held_up(self) -> bool:
        return gaps.is_held_up(self.snapshot)

    def _is_software_new(self) -> bool:
        """Tell whether this process has started with other software than the last comparison found."""
        snapshot = self.snapshot
        if self._election_key in _SOFTWARE_COMPARED:
            return False
        if (software() != snapshot.election.software) != (snapshot.state.difference == "software"):
            return True
        _SOFTWARE_COMPARED.add(self._election_key)
        return False

    @property
    def _election_key(self) -> tuple[str, bytes]:
        return str(self.snapshot.directory), self.snapshot.election.id

    @property
    def _next_comparison(self) -> int:
        state = self.snapshot.state
        return state.compared_at + (_RECOMPARISON_SECONDS if state.difference else _COMPARISON_SECONDS)

    def _compare(self) -> None:
        clear_software_cache()
        difference = submission.find_difference(self.snapshot)
        set_state(self.office.folder, difference=difference, compared_at=int(self.snapshot.now))
        _SOFTWARE_COMPARED.add(self._election_key)

    # Amendments, and proposals that can no longer take effect

    def _amending(self) -> Iterator[Step]:
        snapshot, acts = self.snapshot, self.snapshot.acts
        applied, name = len(snapshot.election.amendments), snapshot.next_amendment
        if applied and acts.has(amendment_name(applied)):  # interrupted after it was written to the record
            yield "amend", self._amend
        for pending in acts.proposed():
            if pending != SEAL and (snapshot.is_for_another_seal(pending) or acts.is_withdrawn(pending)):
                yield "discard-act", partial(acts.clear, pending)
        if snapshot.is_proposed(name):
            if is_too_late(acts, snapshot.election, acts.read(name, Amendment), snapshot.now):
                if not self._is_held_up:  # the clock may be wrong
                    yield "withdraw-amendment", partial(drop_lapsed_amendment, self.office, snapshot)
            elif snapshot.has_quorum(name):
                yield "amend", self._amend

    def _amend(self) -> None:
        if self.snapshot.state.difference:  # the amendment may accept the software
            set_state(self.office.folder, compared_at=0)
        with self._unless_lapsed():
            self.office.amend()

    @contextmanager
    def _unless_lapsed(self) -> Iterator[None]:
        """End a step quietly if its amendment lapses or is withdrawn meanwhile. That is no failure."""
        if not self.snapshot.is_sealed:
            yield
            return
        acts, name = self.snapshot.acts, self.snapshot.next_amendment
        was_proposed = acts.has(name)
        try:
            yield
        except StateError as error:
            if error.check == "ACT-8" and was_proposed and not acts.has(name):
                return
            if error.check != "AMD-1" or not acts.has(name):
                raise
            if not is_too_late(acts, self.snapshot.election, acts.read(name, Amendment), self.office.clock()):
                raise

    # Opening and closing. The times are checked here, because in mode TEST the box itself would act at once.

    def _opening(self) -> Iterator[Step]:
        snapshot = self.snapshot
        if snapshot.is_opened:  # interrupted before it was logged
            yield "open", self.office.open_vote
        elif not snapshot.is_proposed(OPEN):
            yield "propose-opening", self._propose_opening
        elif snapshot.has_quorum(OPEN) and not snapshot.state.hold:
            signed_for = snapshot.acts.read(OPEN, Opening).time
            is_due = snapshot.now >= max(snapshot.election.timetable.opens, signed_for)
            if is_due and (self.may_open is None or self.may_open()):
                yield "open", self._open

    def _propose_opening(self) -> None:
        # Dated at the sealed hour, or else a rehearsal's minutes would say that it opened early.
        moment = max(self.snapshot.now, self.snapshot.election.timetable.opens)
        with BallotBox.open(self.office.folder, clock=lambda: moment) as box:
            box.propose_opening()

    def _open(self) -> None:
        with self.used_keys.claiming(self.snapshot.election):
            self.office.open_vote()

    def _finish_opening(self) -> None:
        """List the key as used, and delete what only a change of key could have needed."""
        snapshot, directory = self.snapshot, self.snapshot.directory
        self.used_keys.add(snapshot.election)
        snapshot.acts.clear(OPEN)
        set_state(directory, meeting="", attempt="")
        with state_lock(directory):
            remove_tree(relay_folder(directory))
            for trustee in snapshot.trustees:
                erase_shares(directory, trustee, keep={snapshot.election.keys.digest().hex()})
        if not snapshot.is_server_held:
            server_key.erase_server_key(directory)
        set_state(directory, key_registered=True)

    def _closing(self) -> Iterator[Step]:
        snapshot, hours = self.snapshot, self.snapshot.election.timetable
        if snapshot.has_quorum(CLOSE):
            yield "close", self.office.close_vote
        elif snapshot.stage is ElectionStage.GRACE and not voters_finishing(
            hours, snapshot.now, partial(connected_voters, self.office.folder)
        ):
            yield "propose-closing", self._propose_closing

    def _propose_closing(self) -> None:
        office, hours = self.office, self.snapshot.election.timetable
        with BallotBox.open(office.folder, clock=office.clock) as box:
            if self.before_closing and office.clock() < hours.grace_ends:
                self.before_closing(box)
                if voters_finishing(hours, office.clock(), partial(connected_voters, office.folder)):
                    return
            box.propose_closing()

    # The count

    def _counting(self) -> Iterator[Step]:
        snapshot = self.snapshot
        if snapshot.acts.has(CLOSE) or snapshot.stage is ElectionStage.CLOSING_UNFINISHED:  # interrupted
            yield "close", self.office.close_vote
        elif paper := snapshot.paper_proposal:
            if snapshot.acts.is_in_force(paper) or snapshot.has_quorum(paper):
                yield "paper", self._apply_paper
        elif snapshot.stage is ElectionStage.PAPER:
            if not snapshot.closing_witnesses.complete:  # a checking period waits for them
                yield "ask-witnesses", self._ask_witnesses
        elif snapshot.stage is ElectionStage.MINUTES:
            yield from self._ending()
        elif not snapshot.stage.has_reached(ElectionStage.DECRYPTION):
            yield "start-count", self._start_count
        elif snapshot.stage is ElectionStage.COUNT:
            yield "count", self._count

    def _apply_paper(self) -> None:
        try:
            apply_paper(self.office.folder, actor=self.office.actor, now=self.snapshot.now, signed=True)
        except UnwritableLog as unwritable:
            raise unwritable.reason from None

    def _ask_witnesses(self) -> None:
        record, election = self.snapshot.record, self.snapshot.election
        cosign_published(record, election, self.snapshot.folder.private)
        verify_cosigned(record, election.manifest)

    def _start_count(self) -> None:
        if self.snapshot.stage is ElectionStage.WITNESSES:
            self.office.close_vote()  # asks the witnesses again
        self.office.start_count()
        set_state(self.office.folder, sums_published=True)

    def _count(self) -> None:
        """Publish the results and propose the minutes, or end the log if they are signed; a tie stops it."""
        try:
            outcome = self.office.count(remarks=remarks.wanted_remarks(self.snapshot))
        except StateError as error:
            if error.check != "SEA-6":
                raise
            # The error advises a command, whereas a hosted vote's lots are recorded through its host.
            log.warning("The count of %s waits for lots: see open_ties and draw_by_hand.", self.office.folder)
        else:
            if outcome.unlogged:
                raise outcome.unlogged

    def _ending(self) -> Iterator[Step]:
        snapshot, office = self.snapshot, self.office
        if snapshot.record.has(paths.MINUTES):  # interrupted before the log's last entry
            yield "end", self._count
        elif remarks.are_minutes_outdated(snapshot):
            yield "propose-minutes", partial(remarks.propose_minutes_again, office, snapshot)
        elif not snapshot.state.remarks_closed:
            if set(snapshot.signatures(MINUTES).act.signers) == set(snapshot.trustees):
                yield "close-remarks", partial(set_state, office.folder, remarks_closed=True)
        elif snapshot.has_quorum(MINUTES):
            if snapshot.is_server_held and server_key.has_secrets(office.folder):
                yield "destroy-key", partial(server_key.destroy_server_key, office, self.host_key)
            else:
                yield "end", self._count

    # A server-held key

    def _act_as_trustee(self, duty: RemoteDuty) -> None:
        """Do the duty of a server-held key's only trustee, with every check but those that it waives."""
        office = self.office
        trustee = server_key.server_trustee(
            office, self.snapshot.keys or self.snapshot.election.keys, self.host_key
        )
        if duty.step == "drill":
            trustee.drill()
            return
        name = duty.act or duty.step
        with self._unless_lapsed():
            task = prepare_duty(office.folder, name, trustee.file, workers=office.workers, clock=office.clock)
            trustee.perform(reduce(meet_need, WAIVED_NEEDS, task), common_machine=True)
