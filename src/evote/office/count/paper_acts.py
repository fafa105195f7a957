# SPDX-License-Identifier: GPL-3.0-or-later
"""Proposing the paper count or a correction, and putting it into force. Every step is safe to repeat.

Spec: PAP-3, ACT-8, ACT-11, RES-5
"""

from __future__ import annotations

from collections.abc import Sequence
from contextlib import nullcontext

from evote._core.protocol.paper_count import PaperStatus, entry_refusal, next_paper_act, verify_paper_act
from evote._core.record import paths
from evote._core.record.log_entry import Entry, Kind
from evote._core.record.operations_audit_log import withdrawal
from evote._core.record.paper import PaperAct, PaperContest
from evote._core.record.signed_acts import Closing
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


def read_paper_status(directory: Location, now: float) -> PaperStatus:
    """Return where the paper count of a sealed election stands."""
    folder = ActsFolder(directory)
    election, name = folder.record.election(), folder.paper_proposal()
    closing, acts = folder.closing(), folder.record.paper_acts()
    proposed = folder.read(name, PaperAct) if name and not folder.is_in_force(name) else None
    refusal = entry_refusal(
        election,
        closing,
        len(acts),
        now,
        is_cancelling=is_cancellation_signed(folder, election),
        hindrance=_hindrance(directory),
        are_minutes_final=are_minutes_final(folder),
        is_signed=bool(name) and _is_signed(folder, name),
        in_words=hour_in_words,
    )
    return PaperStatus(closing, acts, proposed, refusal)


def _hindrance(directory: Location) -> Phrase | None:
    if is_destruction_requested(directory):
        return FILE_CLOSED
    restricted = restriction(directory)
    return RESTRICTIONS[restricted] if restricted else None


def _is_signed(folder: ActsFolder, name: str) -> bool:
    if is_obsolete(folder, name):
        return False
    return (
        folder.is_in_force(name) or not folder.signatures_received(name, folder.record.election().keys).need
    )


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
        act = next_paper_act(election, status, contests, hours=hours, reason=reason, now=now)
        # A replaced proposal counts too: trustees have read it, and the log gets its digest, which can be guessed.
        for warning in describe_small_paper_changes(election.manifest, act.contests, status.entered):
            notice("{text}", text=warning)
        name = paper_name(act.number)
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
