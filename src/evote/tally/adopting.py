# SPDX-License-Identifier: GPL-3.0-or-later
"""The bureau adopts the minutes: an act that names them, with what the bureau has to say, and its signatures.

Spec: MIN-2, ACT-8
"""

from __future__ import annotations

from pathlib import Path

from evote.board.acts_folder import MINUTES, ActsFolder
from evote.errors import StateError
from evote.record import layout
from evote.record.acts import MinutesAct
from evote.tally.remarks import Remarks
from evote.verify.audit import VerifiedClosing
from evote.verify.published import expected_minutes, verify_minutes_act


def adopt_minutes(
    directory: Path, closing: VerifiedClosing, now: float, *, signed: bool = False, remarks: str | None = None
) -> MinutesAct:
    """Return the act that adopts the minutes as published, once the bureau has signed it.

    Args:
        directory: The election folder; its record holds the minutes of all contests.
        signed: Whether signatures are asked for in mode TEST too.
        remarks: What the bureau has to say; None for what the act says that waits or was taken back.

    Returns:
        The act, with a lawful quorum of signatures, or in mode TEST with none.

    Raises:
        StateError: Signatures are missing, `subject` is «minutes»; or somebody has signed other minutes or remarks
            (ACT-8).

    Spec: MIN-2, ACT-8
    """
    folder, election = ActsFolder(directory), closing.election
    if folder.record.has(layout.MINUTES):  # interrupted before the end
        act = folder.record.read(layout.MINUTES, MinutesAct)
        verify_minutes_act(folder.record, election, closing.closing, act)
        return act
    waiting = folder.read(MINUTES, MinutesAct) if folder.has(MINUTES) else None
    remarks = Remarks(directory).proposed() if remarks is None else remarks
    act = MinutesAct.make(
        election=election.id,
        time=max(int(now), closing.closing.time),
        minutes=expected_minutes(folder.record, election),
        remarks=remarks,
        signatures=(),
    )
    act = folder.renew(MINUTES, lambda time: act.replace(time=time), act.time)
    if election.manifest.mode != "REAL" and not signed and waiting is None:
        return act
    if waiting is None:
        folder.propose(MINUTES, act)
    elif waiting.replace(time=act.time, signatures=()) != act:
        if folder.is_signed(MINUTES, election.keys):
            raise StateError(
                "Somebody has signed the minutes with different observations or figures. To change them, "
                "withdraw them first: evote withdraw {directory} minutes",
                directory=directory,
                check="ACT-8",
            )
        folder.propose(MINUTES, act)
    folder.require(MINUTES, election.keys)
    return folder.read(MINUTES, MinutesAct)
