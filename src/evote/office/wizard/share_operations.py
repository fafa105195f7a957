# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's operations on an opened share, with what is said of them; for commands and sessions."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path
from typing import Final

from evote._core.manifest.regime import regime_of
from evote._core.record.operations_audit_log import ABANDONED
from evote._core.record.sealed_election_data import PublicElection
from evote.office.documents.bureau_members_text import describe_member
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.task import Task
from evote.office.wizard.open_shares import OPEN_MINUTES, second_duty
from evote.office.wizard.prompts import (
    progress_bar,
    show_lines,
    tell,
    tell_in_terminal,
    waiting,
)
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import OPEN
from evote.storage.election.record_folder import ElectionFolder


def verify_duty(directory: Path, name: str, share_file: Path | None, workers: int | None = None) -> Task:
    """Prepare the signing of an act, or the decryption, with a progress bar."""
    title = Phrase("Verifying the record") if name == DECRYPT else Phrase("Verifying the acts to sign")
    with progress_bar(title) as progress:
        return prepare_duty(directory, name, share_file, workers=workers, progress=progress)


def read_out_act(directory: Path, name: str, workers: int | None) -> Task:
    """Verify and show an act that the bureau signs at this machine."""
    task = verify_duty(directory, name, None, workers)
    show_lines([Phrase("This is what the committee signs:"), *task.lines])
    return task


def announce_second_duty(task: Task) -> None:
    """Tell the trustees, before they type their codes, if their shares will stay open after this act."""
    duty = second_duty(task)
    if duty == OPEN:
        tell(
            "If you sign here, stay in the room: your share stays open for up to {minutes} minutes, so that you "
            "can sign the opening without typing your code again.",
            minutes=OPEN_MINUTES,
        )
    elif duty == DECRYPT:
        tell(
            "If you sign here, stay in the room: your share stays open for up to {minutes} minutes, so that you "
            "can decrypt without typing your code again.",
            minutes=OPEN_MINUTES,
        )


def decrypt_at_common_machine(task: Task, trustee: Trustee) -> None:
    """Decrypt a trustee's part of a verified box at a machine that several use, and report it."""
    with waiting("Decrypting"):
        trustee.perform(task, common_machine=True)
    tell("{who} has decrypted their part.", who=describe_member(trustee.person))


def take_part_in_drill(trustee: Trustee) -> None:
    """Do a trustee's next part in the test decryption that checks the key shares before the vote, and report it."""
    with waiting("Processing the share"):
        contributed, posted = trustee.drill()
    if contributed:
        tell("{who} has contributed to the drill.", who=describe_member(trustee.person))
    if posted:
        tell("{who} has completed the drill.", who=describe_member(trustee.person))


def sign_act(task: Task, trustee: Trustee) -> None:
    """Sign a verified act, and report it."""
    sign_acts([task], trustee)


def sign_acts(tasks: Iterable[Task], trustee: Trustee) -> None:
    """Sign several verified acts, and report it once."""
    for task in tasks:
        trustee.perform(task)
    tell("Signed by {who}.", who=describe_member(trustee.person))


def destroy_share(
    trustee: Trustee, workers: int | None = None, *, by_hand: bool = False, abandoned: bool = False
) -> None:
    """Destroy a trustee's key share, and advise them to destroy the USB drive and any copies."""
    with progress_bar("Verifying the record first") as progress:
        path = trustee.destroy(by_hand=by_hand, workers=workers, progress=progress, abandoned=abandoned)
    if by_hand:
        tell("Destroy the medium now, in front of the committee: the statement says that it is destroyed.")
    else:
        tell("The share of {name} has been overwritten and removed.", name=trustee.person.name)
    if not ElectionFolder(trustee.folder).is_office:
        tell_in_terminal(
            "The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path
        )
    tell(
        "USB sticks and solid-state disks may keep old copies of overwritten data, still protected by the activation "
        "code: destroy the stick itself, and the envelope with the code. Destroy other copies of the file too."
    )


RETENTION_ADVICE: Final = Phrase(
    "A works council's count must remain repeatable until any dispute is settled (code du travail, R2314-17). Each "
    "trustee keeps their share and activation code under seal. Ask the independent expert before destroying any."
)


def advise_keeping_shares(election: PublicElection) -> None:
    """Say, at the end of a count, what the trustees do with their shares."""
    if regime_of(election.manifest).keeps_shares:
        tell(RETENTION_ADVICE)
    else:
        tell("Each trustee keeps their share under seal until no appeal is possible.")


def warn_before_destroying(election: PublicElection, abandoned: str = "") -> None:
    """Warn against destroying key shares that must be kept: for a works council, or during appeals."""
    if abandoned:
        tell(ABANDONED.filled(reason=abandoned))
        tell("Once the shares are destroyed, these ballots can never be counted.")
    if election.cancellation:
        tell("This vote is cancelled. Keep the share until no appeal against that is possible.")
    if regime_of(election.manifest).keeps_shares:
        tell(RETENTION_ADVICE)
