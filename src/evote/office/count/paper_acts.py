# SPDX-License-Identifier: GPL-3.0-or-later
"""Proposing the paper count or a correction, and putting it into force. Every step is safe to repeat.

Spec: PAP-3, ACT-8, ACT-11, RES-5
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from contextlib import nullcontext
from dataclasses import dataclass

from evote._core.manifest.sealed_manifest import Manifest
from evote._core.protocol.paper_count import NO_PAPER, verify_paper_act
from evote._core.record import paths
from evote._core.record.amendments import CANCELLED
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.paper import PaperAct, PaperContest
from evote._core.record.signed_acts import Closing
from evote.errors import StateError, proposing
from evote.languages import hour_in_words
from evote.notices import notice
from evote.office.box import locks
from evote.office.count.count_stage_publishing import recovered_log
from evote.office.count.proposed_paper_act import are_minutes_final, is_obsolete
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.endings import is_cancellation_signed
from evote.office.lots.in_progress_drawing_files import forget_called_ties
from evote.office.trustee.unrecorded_acts import note_signers
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder, paper_name, paper_number
from evote.storage.election.file_closure_markers import FILE_CLOSED, is_destruction_requested
from evote.storage.election.operations_journal import Journal, publish_events
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.restore_marker import RESTRICTIONS, restriction
from evote.storage.file_location_type import Location
from evote.storage.files import remove_tree
from evote.verify.paper_text import describe_small_paper_changes


@dataclass(frozen=True, slots=True)
class PaperStatus:
    """Where the paper count stands.

    Attributes:
        closing: The closing, in force or proposed; None before that.
        acts: The paper acts in force. The last one counts.
        proposed: The act that is not yet in force, if any.
        refusal: Why figures cannot be entered now; None if they can.
    """

    closing: Closing | None
    acts: tuple[PaperAct, ...]
    proposed: PaperAct | None
    refusal: Phrase | None

    @property
    def latest(self) -> PaperAct | None:
        """The figures that were entered last, if any."""
        return self.proposed or next(reversed(self.acts), None)


def read_paper_status(directory: Location, now: float) -> PaperStatus:
    """Return where the paper count of a sealed election stands."""
    folder = ActsFolder(directory)
    name = folder.paper_proposal()
    proposed = folder.read(name, PaperAct) if name and not folder.is_in_force(name) else None
    return PaperStatus(folder.closing(), folder.record.paper_acts(), proposed, _refusal(folder, now))


def secrecy_warnings(
    manifest: Manifest, status: PaperStatus, contests: Iterable[PaperContest]
) -> tuple[Phrase, ...]:
    """Return a warning for each contest whose new figures, beside earlier ones, can reveal votes (PAP-5)."""
    # A replaced proposal counts too: trustees have read it, and the log gets its digest, which can be guessed.
    earlier = (*status.acts, status.proposed) if status.proposed else status.acts
    return tuple(describe_small_paper_changes(manifest, contests, earlier))


def _refusal(folder: ActsFolder, now: float) -> Phrase | None:
    election, name = folder.record.election(), folder.paper_proposal()
    if (hours := election.in_force.paper) is None:
        return NO_PAPER
    if election.cancellation:
        return CANCELLED
    if is_cancellation_signed(folder, election):
        return Phrase("Enough trustees have signed the cancellation, so no paper count is entered.")
    if is_destruction_requested(folder.directory):
        return FILE_CLOSED
    if restricted := restriction(folder.directory):
        return RESTRICTIONS[restricted]
    if folder.closing() is None:
        return Phrase("The paper count comes after the closing of the electronic vote.")
    if election.manifest.mode == "REAL" and now < hours.ends:
        return Phrase(
            "Paper voting ends {time}; its count can be sent from then on.", time=hour_in_words(hours.ends)
        )
    if are_minutes_final(folder):
        return Phrase("The minutes are final, so the paper count can no longer be corrected.")
    if folder.record.has(paths.paper_path(paths.MAX_PAPER_ACTS)):
        return Phrase("No further correction is possible. State the error in the remarks of the minutes.")
    if (
        name
        and not is_obsolete(folder, name)
        and (folder.is_in_force(name) or not folder.signatures_received(name, election.keys).need)
    ):
        return Phrase("The paper count is signed. It can be corrected once the count has published it.")
    return None


def propose_paper(
    directory: Location,
    contests: Sequence[PaperContest],
    *,
    hours: tuple[int | None, int | None],
    reason: str,
    actor: str,
    now: float,
) -> PaperAct:
    """Propose the next paper act; see `Office.enter_paper`."""
    folder, office = ActsFolder(directory), ElectionFolder(directory)
    with locks.sequencer_lock(office.private) if office.is_office else nullcontext():
        election, status = office.election(), read_paper_status(directory, now)
        planned, latest, number = election.in_force.paper, status.latest, len(status.acts) + 1
        if status.refusal or status.closing is None or planned is None:
            raise StateError(status.refusal or NO_PAPER, check="PAP-3")
        known = (latest.opened, latest.closed) if latest else (planned.opens, planned.ends)
        opened, closed = (old if new is None else new for old, new in zip(known, hours, strict=True))
        if "station" not in planned.channels and hours[0] is None:  # postal voting only has an end
            opened = closed
        act = PaperAct.make(
            election=election.id,
            number=number,
            time=max(int(now), status.closing.time),
            reason=reason.strip(),
            closing=status.closing.signed_bytes(),
            opened=opened,
            closed=closed,
            contests=contests,
            signatures=(),
        )
        if any(
            (last.opened, last.closed, last.contests) == (opened, closed, act.contests)
            for last in status.acts[-1:]
        ):
            raise StateError(
                "These figures are already in force; there is nothing to correct.", check="PAP-3"
            )
        with proposing():
            verify_paper_act(election, status.closing, act, number, signed=False)
        for warning in secrecy_warnings(election.manifest, status, act.contests):
            notice("{text}", text=warning)
        name = paper_name(number)
        if status.proposed:
            if status.proposed.replace(time=act.time, signatures=()) == act and not folder.is_withdrawn(name):
                return status.proposed
            _withdraw(folder, name, actor, now)  # even if unsigned: a signature may be on its way
        proposal = folder.first_not_withdrawn(name, lambda time: act.replace(time=time), act.time)
        folder.propose(name, proposal)
        return proposal


def _withdraw(folder: ActsFolder, name: str, actor: str, now: float) -> None:
    if (office := ElectionFolder(folder.directory)).is_office:
        detail = withdrawal(name, folder.read_any(name))
        Journal(office.private).record("act-withdrawn", actor=actor, now=now, detail=detail, once=True)
        note_signers(folder, name)
    folder.clear(name)


def apply_paper(directory: Location, *, actor: str, now: float, signed: bool) -> None:
    """Put any proposed paper act into force, if the closing is; or withdraw it if it is obsolete.

    Raises:
        StateError: Signatures are missing (ACT-8).
        UnwritableLog: See `with_unlogged_paper`.
    """
    folder, office = ActsFolder(directory), ElectionFolder(directory)
    if not folder.paper_proposal() or not folder.record.has(paths.CLOSE):
        return
    with recovered_log(office) as log:
        if not (name := folder.paper_proposal()):
            return
        if is_obsolete(folder, name):
            _withdraw(folder, name, actor, now)
            return
        record, path = folder.record, paths.paper_path(paper_number(name))
        if not folder.is_in_force(name):
            election, closing = record.election(), record.read(paths.CLOSE, Closing)
            if folder.needs_signatures(
                name, election.manifest.mode, requested=signed or bool(closing.signatures)
            ):
                folder.require(name, election.keys)
            act = folder.read(name, PaperAct)
            verify_paper_act(election, closing, act, len(record.paper_acts()) + 1)
            _discard_outcome(folder, actor, now)
            publish_events(record, Journal(office.private), log)
            record.write(path, act)
        if (entry := Entry.of(Kind.PAPER, record.bytes_of(path))) not in log.acts():
            log.append([(entry, b"")])
        folder.clear(name)


def _discard_outcome(folder: ActsFolder, actor: str, now: float) -> None:
    """Remove what was derived from the former figures. A drawing stays in `draws/`, in case the same tie returns."""
    if folder.has(MINUTES):
        Remarks(folder.directory).save_for_next_proposal()
        _withdraw(folder, MINUTES, actor, now)
    for derived in ("minutes", "seats", "lots"):
        remove_tree(folder.record.path / derived)
    forget_called_ties(folder.directory)
