# SPDX-License-Identifier: GPL-3.0-or-later
"""Sentences on the stage of an election that lives on a server, on whom it waits for, and on what they sign."""

from __future__ import annotations

from collections.abc import Container, Iterator
from itertools import zip_longest
from pathlib import Path
from typing import Final

from evote._core.record.amendments import CANCELLED
from evote._core.record.operations_audit_log import ABANDONED
from evote.languages import hour_in_words
from evote.office.archive.hold import KEEP_SHARES
from evote.office.documents.signed_act_text import election_id_heading
from evote.office.remote_client.remote_election import Synced
from evote.office.remote_client.server_state import RemoteState
from evote.office.trustee.task import Task
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import amendment_number
from evote.storage.election.file_closure_markers import FILE_CLOSED
from evote.storage.election.record_folder import ElectionFolder

_PAPER_AWAITED: Final = Phrase(
    "Come back with the count sheets once the organiser has entered the paper count."
)
STAGE_TEXTS: Final = {
    "preparation": Phrase("The organiser has not opened the key meeting yet."),
    "key": Phrase("The key meeting is open."),
    "drill": Phrase("The key is being tested."),
    "ready": Phrase("The key is made. The organiser will ask you to sign the seal."),
    "seal": Phrase("The seal awaits signatures."),
    "opening": Phrase("The opening awaits signatures."),
    "closing": Phrase("The closing awaits signatures."),
    "paper": Phrase("The paper count awaits signatures."),
    "decryption": Phrase("The count awaits the trustees' decryption."),
    "tie": Phrase("There is a tie. The organiser must have lots drawn."),
    "minutes": Phrase("The minutes await remarks and signatures."),
    "ended": Phrase("The minutes are signed, and the log has ended."),
}


def describe_stage(state: RemoteState, copy: Path) -> Iterator[Phrase]:
    """Yield what the server says about the election; times come from the sealed election in an up-to-date copy."""
    if state.abandoned and state.destruction_requested:
        yield FILE_CLOSED
    elif state.paper == "awaited":
        yield _PAPER_AWAITED
    elif state.you.role == "station" and state.stage in ("preparation", "key") and state.meeting != "laptop":
        yield _describe_key_elsewhere(state)
    elif state.stage in STAGE_TEXTS:
        yield STAGE_TEXTS[state.stage]
        if state.stage in ("seal", "closing", "decryption") and not (state.awaited or state.alerts):
            yield Phrase("For now, the server waits for no trustee. Look again in a moment.")
    elif state.stage == "cancelled":
        yield from _describe_cancellation(copy)
    elif ElectionFolder(copy).is_sealed:
        election = ElectionFolder(copy).election()
        hours = election.timetable
        closes, ends = hour_in_words(hours.closes), hour_in_words(hours.grace_ends)
        if state.stage == "scheduled":
            yield Phrase("The vote opens {time}.", time=hour_in_words(hours.opens))
        if state.time < hours.closes:
            if election.in_force.suspended:
                yield Phrase("Voting is suspended in at least one contest.")
            yield Phrase("The vote closes {time}.", time=closes)
        else:
            yield Phrase(
                "The vote is over; only voters who were connected before the closing time may finish."
            )
        yield Phrase("Come back for the count, which can begin by {time}.", time=ends)
    if any(amendment_number(act) for _step, act in state.duties):
        yield Phrase("An amendment, such as an extension, awaits your signature.")
    if state.abandoned:
        yield ABANDONED.filled(reason=state.abandoned)
    if state.hold:
        yield Phrase("The organiser is holding back the opening.")
    if state.legal_hold:
        yield KEEP_SHARES


def describe_alerts(state: RemoteState, known: Container[str] = ()) -> Iterator[Phrase]:
    """Yield the server's alerts, except those that have been shown."""
    for alert in state.alerts:
        if alert not in known:
            yield Phrase("The server warns: {alert}", alert=alert)


def _describe_key_elsewhere(state: RemoteState) -> Phrase:
    """Tell the committee why its laptop has no key to make."""
    if state.meeting == "online":
        return Phrase("The trustees make the key together, on a call. Each uses their own link.")
    return Phrase("Nothing to do yet: the organiser has not asked for the key to be created on this machine.")


def _describe_cancellation(copy: Path) -> Iterator[Phrase]:
    """Yield the bureau's signed cancellation from a copy, and do not take the server's word for one."""
    folder = ElectionFolder(copy)
    if folder.is_sealed and (act := folder.election().cancellation):
        yield from (CANCELLED, Phrase("Reason: {reason}", reason=act.reason))
    else:
        yield Phrase("The server says that the vote is cancelled, but this copy has no signed cancellation.")


def describe_awaited(state: RemoteState) -> Phrase:
    """Name the other people for whom the election waits."""
    names = ", ".join(
        state.trustees.get(person, person) for person in state.awaited if person != state.you.id
    )
    return Phrase("Waiting for {names}", names=names) if names else Phrase("Waiting for the server")


def describe_refused(synced: Synced) -> Iterator[Phrase]:
    """Yield a sentence for each file that the server has not accepted."""
    for name, error in synced.refused:
        yield Phrase("Not sent: {name}. {error}", name=name, error=error)


def describe_task(task: Task) -> Iterator[Phrase | bytes]:
    """Yield a task's lines without the digests of key, act and box, or the lines that ask to compare them aloud.

    Over a server nobody needs to: the share file fixes the key, and signatures of different acts make no quorum.
    The box is compared in writing instead (RMT-11). The election id stays, under a heading that asks nothing.
    """
    digests = []
    if task.proposal:
        digests = [
            task.proposal.act.signed_bytes(),
            task.election.keys.digest(),
            bytes.fromhex(task.fingerprint),
        ]
    for line, following in zip_longest(task.lines, task.lines[1:]):
        if following == task.election.id:
            yield election_id_heading(task.election)
        elif line not in digests and following not in digests:
            yield line
