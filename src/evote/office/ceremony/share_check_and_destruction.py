# SPDX-License-Identifier: GPL-3.0-or-later
"""Trustees' signed statements that their key share still opens, or that it has been destroyed.

Spec: KEY-10, KEY-12
"""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from typing import Literal

from evote._core.record import paths
from evote._core.record.key_share import (
    KeyShare,
    ShareCheck,
    ShareDestruction,
    sign_statement,
    verify_own_share,
    verify_statement,
)
from evote._core.record.sealed_election_data import PublicElection
from evote._core.record.signatures import verify_trustee_signature
from evote._core.record.signed_acts import MinutesAct
from evote.errors import REFUSALS, StateError
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import DESTROYED, inbox_folder
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_document
from evote.verify.audit import audit_record
from evote.verify.log_audit import Progress
from evote.verify.options_and_state import VerifyOptions


def sign_share_check(election: PublicElection, share: KeyShare, now: float) -> ShareCheck:
    """Sign a trustee's statement that their key share, just decrypted and checked, still works.

    The share must belong to this election (KEY-8).

    Spec: KEY-10
    """
    verify_own_share(election.keys, share)
    unsigned = ShareCheck.make(election=election.id, trustee=share.trustee.id, time=int(now), signature=b"")
    return sign_statement(unsigned, share.signing_key)


def verify_share_not_needed(
    directory: Location,
    election: PublicElection,
    share: KeyShare,
    progress: Progress,
    means: VerifyOptions | None = None,
    *,
    abandoned: bool = False,
) -> None:
    """Raise `StateError` if a key share to be destroyed may still be needed, or belongs to another election (KEY-8).

    It is needed until its trustee or a lawful quorum has signed the minutes, or the record has ended, or is
    cancelled, and verifies. `directory` is the trustee's untrusted copy. A declaration of abandonment is only the
    server's word, so it counts only with `abandoned`.

    Spec: KEY-12
    """
    verify_own_share(election.keys, share)
    record = ElectionFolder(directory).record
    if _has_adopted_minutes(ActsFolder(directory), election, share):
        return
    is_final = record.has(paths.END) or election.cancellation
    if is_final and audit_record(record.path, progress=progress, means=means).verified:
        return
    if abandoned:
        report = audit_record(record.path, until="sealed", progress=progress, means=means)
        if report.verified and report.abandoned:
            return
    if election.manifest.paper:
        raise StateError(
            "This share is still needed: the paper count can be corrected until enough trustees have signed the "
            "minutes. Destroy it then, with an up-to-date copy of the election.",
            check="KEY-12",
            subject=share.trustee.id,
        )
    raise StateError(
        "This share is still needed: the count is not finished, or the record here is not verified. Destroy "
        "it when you have signed the minutes, or when the record is complete.",
        check="KEY-12",
        subject=share.trustee.id,
    )


def _has_adopted_minutes(folder: ActsFolder, election: PublicElection, share: KeyShare) -> bool:
    """Tell whether the trustee, or a lawful quorum, has signed an act that adopts the minutes of this election.

    Only the signatures are checked, since the signers have verified the figures. With paper it takes the quorum:
    until then a correction can call for new signatures (PAP-3).
    """
    acts = (act for act in _minutes_acts(folder) if act.election == election.id)
    signers = (set(_signers(folder, election, act)) for act in acts)
    is_own_enough = election.manifest.paper is None
    return any(
        (is_own_enough and share.trustee.id in signed) or not election.keys.still_needed(signed)
        for signed in signers
    )


def _signers(folder: ActsFolder, election: PublicElection, act: MinutesAct) -> Iterator[str]:
    """Yield the ids of the trustees who validly signed the minutes, whether in the act itself or in their inbox."""
    message = act.signed_bytes()
    for signature in act.signatures:
        with suppress(*REFUSALS):
            verify_trustee_signature(election.keys, message, signature)
            yield signature.trustee
    for trustee in election.keys.trustees:
        with suppress(*REFUSALS):
            if (posted := folder.posted(MINUTES, trustee.id)) is not None:
                yield posted.verify(election.keys, act).trustee


def _minutes_acts(folder: ActsFolder) -> Iterator[MinutesAct]:
    """Yield the bureau's acts that adopt the minutes: the published one, then the proposed one, where readable."""
    with suppress(*REFUSALS):
        if folder.record.has(paths.MINUTES):
            yield folder.record.read(paths.MINUTES, MinutesAct)
    with suppress(*REFUSALS):
        if folder.has(MINUTES):
            yield folder.read(MINUTES, MinutesAct)


def sign_destruction_statement(
    election: PublicElection, share: KeyShare, now: float, method: Literal["overwritten", "by-hand"]
) -> ShareDestruction:
    """Sign a trustee's statement that their key share is destroyed.

    Call it after `verify_share_not_needed` and before the share is destroyed.

    Spec: KEY-12
    """
    unsigned = ShareDestruction.make(
        election=election.id, trustee=share.trustee.id, time=int(now), method=method, signature=b""
    )
    return sign_statement(unsigned, share.signing_key)


def read_destructions(
    directory: Location, election: PublicElection
) -> tuple[list[ShareDestruction], list[Phrase]]:
    """Return the trustees' valid statements that their key shares are destroyed, and a message per invalid one.

    They are read from the untrusted inbox.

    Spec: KEY-12
    """
    valid: list[ShareDestruction] = []
    refused: list[Phrase] = []
    for trustee in election.keys.trustees:
        path = inbox_folder(directory, trustee.id) / DESTROYED
        if not is_file(path):
            continue
        try:
            statement = read_document(path, ShareDestruction)
            verify_statement(election.keys, election.id, statement, check="KEY-12")
            if statement.trustee != trustee.id:
                raise StateError("it is filed under another name", check="KEY-12")
            valid.append(statement)
        except REFUSALS as error:
            refused.append(
                Phrase("{name}, {file}: {error} (KEY-12)", name=trustee.name, file=DESTROYED, error=error)
            )
    return valid, refused
