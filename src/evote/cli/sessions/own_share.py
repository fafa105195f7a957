# SPDX-License-Identifier: GPL-3.0-or-later
"""What a holder does with their opened share after the sealing: state that it opens, or destroy it."""

from __future__ import annotations

import time
from pathlib import Path
from typing import Literal

from evote.board.inbox import CHECKED, DESTROYED, post
from evote.cli.terminal.console import moment, progress_bar, say
from evote.cli.terminal.dialogue import tell
from evote.keys.share_medium import begin_destruction, finish_destruction
from evote.keys.statements import state_destruction, state_share_opens, verify_not_needed
from evote.record.election import PublicElection
from evote.record.key_share import KeyShare
from evote.record.quorum import role_name
from evote.verify.local import local_engine, trusting_means


def check_sealed_share(directory: Path, election: PublicElection, opened: KeyShare, out: Path | None) -> None:
    """Post a trustee's statement that the share, just opened, is the sealed one, and say so."""
    statement = state_share_opens(election, opened, time.time())
    path = post(out or directory, opened.trustee.id, CHECKED, statement)
    say(
        "The share of {name} ({role}) opens and is the sealed one: {time}.",
        name=opened.trustee.name,
        role=role_name(opened.trustee.role),
        time=moment(statement.time),
    )
    say("The statement is in {path}; from a machine of your own, evote collect brings it.", path=path)


def destroy_opened_share(
    directory: Path,
    election: PublicElection,
    opened: KeyShare,
    share_file: Path,
    *,
    out: Path | None = None,
    workers: int | None = None,
    by_hand: bool = False,
) -> None:
    """Destroy a share that was just opened, once nothing needs it any more, and post its holder's statement.

    Raises:
        StateError: The share may still be needed (KEY-12).
        VerificationError: The record is wrong.
        StorageError: The medium cannot be overwritten (KEY-12).

    Spec: KEY-12
    """
    with local_engine(workers) as engine, progress_bar("Verifying the record first") as progress:
        verify_not_needed(directory, election, opened, progress, trusting_means(engine))
    how: Literal["overwritten", "by-hand"] = "by-hand" if by_hand else "overwritten"
    statement = state_destruction(election, opened, time.time(), how)
    if by_hand:
        path = post(out or directory, opened.trustee.id, DESTROYED, statement)
        tell("Destroy the medium now, before the bureau: the statement says that it is destroyed.")
    else:
        begin_destruction(share_file, statement, out or directory)
        path = finish_destruction(share_file, out or directory)
        tell("The share of {name} is overwritten and removed.", name=opened.trustee.name)
    tell("The statement is in {path}; from a machine of your own, evote collect brings it.", path=path)
    tell(
        "USB sticks and solid-state disks may keep old copies of what is overwritten, which the activation code still "
        "seals: destroy the stick itself, and its envelope with the code. Destroy other copies of the file too."
    )
