# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee states that their share opens, or that it is destroyed.

Spec: KEY-10, KEY-12
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import Literal

from evote.board.acts_folder import MINUTES, ActsFolder
from evote.board.record_folder import ElectionFolder
from evote.errors import REFUSALS, StateError
from evote.record import layout
from evote.record.acts import MinutesAct
from evote.record.election import PublicElection
from evote.record.key_share import KeyShare, verify_own_share
from evote.record.signatures import verify_trustee_signature
from evote.record.statements import ShareCheck, ShareDestruction, sign_statement
from evote.verify.audit import audit_record
from evote.verify.log import Progress
from evote.verify.state import Means


def state_share_opens(election: PublicElection, share: KeyShare, now: float) -> ShareCheck:
    """Return a trustee's statement that their share opens.

    Args:
        election: Sealed.
        share: Opened and checked just before; its signing key signs.

    Raises:
        StateError: The share belongs to another election (KEY-8).

    Spec: KEY-10
    """
    verify_own_share(election.keys, share)
    bare = ShareCheck.make(election=election.id, trustee=share.trustee.id, time=int(now), signature=b"")
    return sign_statement(bare, share.signing_key)


def verify_not_needed(
    directory: Path,
    election: PublicElection,
    share: KeyShare,
    progress: Progress,
    means: Means | None = None,
) -> None:
    """Check that a share is not needed any more: its trustee or a lawful quorum has adopted the minutes, or the record
    is ended and verified.

    Args:
        directory: The trustee's copy of the election folder; untrusted.
        election: As read from it.
        share: Opened; the trustee's.
        progress: Called as ballots are processed.

    Raises:
        StateError: It may still be needed (KEY-12), or belongs to another election (KEY-8).

    Spec: KEY-12
    """
    verify_own_share(election.keys, share)
    record = ElectionFolder(directory).record
    if _has_adopted_minutes(ActsFolder(directory), election, share):
        return
    if record.has(layout.END) and audit_record(record.path, progress=progress, means=means).verified:
        return
    raise StateError(
        "This share is still needed: the count is not finished, or the record here is not verified. Destroy "
        "it when you have signed the minutes, or when the record is complete.",
        check="KEY-12",
        subject=share.trustee.id,
    )


def _has_adopted_minutes(folder: ActsFolder, election: PublicElection, share: KeyShare) -> bool:
    """Tell whether the trustee, or a lawful quorum, has signed an act that adopts the minutes of this election.

    Only the signatures are checked, since the signers have verified the figures.
    """
    for act in _minutes_acts(folder):
        if act.election != election.id:
            continue
        signed = set(_signers(folder, election, act))
        if share.trustee.id in signed or not election.keys.still_needed(signed):
            return True
    return False


def _signers(folder: ActsFolder, election: PublicElection, act: MinutesAct) -> Iterator[str]:
    """Yield the trustees whose valid signature is on the act or in the inbox."""
    message = act.signed_bytes()
    for one in act.signatures:
        with suppress(*REFUSALS):
            verify_trustee_signature(election.keys, message, one)
            yield one.trustee
    for trustee in election.keys.trustees:
        with suppress(*REFUSALS):
            if (posted := folder.posted(MINUTES, trustee.id)) is not None:
                yield posted.verify(election.keys, act).trustee


def _minutes_acts(folder: ActsFolder) -> Iterator[MinutesAct]:
    """Yield the act that adopts the minutes as it is in the record, and as it waits."""
    with suppress(*REFUSALS):
        if folder.record.has(layout.MINUTES):
            yield folder.record.read(layout.MINUTES, MinutesAct)
    with suppress(*REFUSALS):
        if folder.has(MINUTES):
            yield folder.read(MINUTES, MinutesAct)


def state_destruction(
    election: PublicElection, share: KeyShare, now: float, method: Literal["overwritten", "by-hand"]
) -> ShareDestruction:
    """Return a trustee's statement that their share is destroyed; signed before it is.

    Args:
        election: Whose count is over, as `verify_not_needed` has checked.
        share: Its signing key signs for the last time.
        method: How.

    Spec: KEY-12
    """
    bare = ShareDestruction.make(
        election=election.id, trustee=share.trustee.id, time=int(now), method=method, signature=b""
    )
    return sign_statement(bare, share.signing_key)
