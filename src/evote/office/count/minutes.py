# SPDX-License-Identifier: GPL-3.0-or-later
"""The act by which the bureau adopts the minutes and adds its remarks.

Spec: MIN-2, ACT-8
"""

from __future__ import annotations

from evote.board.pending_acts import MINUTES, ActsFolder
from evote.errors import StateError
from evote.office.count.remarks import Remarks
from evote.protocol.sums import VerifiedClosing
from evote.record import paths
from evote.record.acts import MinutesAct
from evote.storage.location import Location
from evote.verify.tally_files import expected_minutes, verify_minutes_act


def adopt_minutes(
    directory: Location,
    closing: VerifiedClosing,
    now: float,
    *,
    signed: bool = False,
    remarks: str | None = None,
) -> MinutesAct:
    """Return the act adopting the published minutes, once a lawful quorum has signed it.

    Args:
        signed: Require signatures in TEST mode too.
        remarks: None keeps those of the pending or withdrawn act.

    Raises:
        StateError: Signatures are missing (`subject` is "minutes"), or different minutes or remarks were signed.

    Spec: MIN-2, ACT-8
    """
    acts, election = ActsFolder(directory), closing.election
    if acts.record.has(paths.MINUTES):  # interrupted before the end
        act = acts.record.read(paths.MINUTES, MinutesAct)
        verify_minutes_act(acts.record, election, closing.closing, act)
        return act
    pending = acts.read(MINUTES, MinutesAct) if acts.has(MINUTES) else None
    remarks = Remarks(directory).proposed() if remarks is None else remarks
    act = MinutesAct.make(
        election=election.id,
        time=max(int(now), closing.closing.time),
        minutes=expected_minutes(acts.record, election),
        remarks=remarks,
        signatures=(),
    )
    act = acts.first_not_withdrawn(MINUTES, lambda time: act.replace(time=time), act.time)
    if election.manifest.mode != "REAL" and not signed and pending is None:
        return act
    if pending is None:
        acts.propose(MINUTES, act)
    elif pending.replace(time=act.time, signatures=()) != act:
        if acts.is_signed(MINUTES, election.keys):
            raise StateError(
                "Somebody has signed the minutes with different observations or figures. To change them, "
                "withdraw them first: evote withdraw {directory} minutes",
                directory=directory,
                check="ACT-8",
            )
        acts.propose(MINUTES, act)
    acts.require(MINUTES, election.keys)
    return acts.read(MINUTES, MinutesAct)
