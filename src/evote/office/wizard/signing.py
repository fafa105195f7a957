# SPDX-License-Identifier: GPL-3.0-or-later
"""Reading out and signing pending acts in a guided session."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import partial
from pathlib import Path
from typing import cast

from evote._core.record.keys import TrusteeRecord
from evote._core.record.quorum_text import advances_quorum
from evote.errors import StateError
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.documents.bureau_members_text import describe_member
from evote.office.trustee.api import Trustee
from evote.office.trustee.proposal import Proposal
from evote.office.trustee.task import Task
from evote.office.wizard.file_transfer import USB_DRIVE_LABEL, exchange_files
from evote.office.wizard.open_shares import close_shares, keep_open
from evote.office.wizard.prompts import MenuEntry, choose_entry, tell
from evote.office.wizard.runner import QUIT_ENTRY, run_with_retry
from evote.office.wizard.share_operations import announce_second_duty, read_out_act, sign_acts
from evote.office.wizard.share_prompt import ConcurrentChange, SharePrompt
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import MINUTES, ActsFolder

HELP_SHARES = Phrase(
    "Is the USB stick plugged in, and is it this trustee's own? Type the code exactly as it was chosen: check Caps "
    "Lock and the keyboard layout. If a share or code is lost, another trustee or the substitute can step in."
)
OTHER_TRUSTEE = Phrase("Another trustee first")
AT_THIS_MACHINE = Phrase("{who}, at this machine")
SIGN_OPENING = Phrase("{name}, your share is still open. Do you sign the opening?")
DECRYPT_BOX = Phrase("{name}, your share is still open. Do you wish to decrypt this ballot box now?")
_SIGNS_HERE = Phrase("{who} signs, at this machine")
_SIGNS_NEXT = Phrase("Next to sign: {who}.")


def trustee_menu(
    line: Phrase, people: Iterable[TrusteeRecord], visit: Callable[[TrusteeRecord], object], help_text: Phrase
) -> list[MenuEntry]:
    """Return one menu entry per trustee, which calls `visit` for them; after a failure, another may go first."""
    turn = turn_with_retry(visit, help_text)
    return [(line.filled(who=describe_member(trustee)), partial(turn, trustee)) for trustee in people]


def turn_with_retry(
    visit: Callable[[TrusteeRecord], object], help_text: Phrase
) -> Callable[[TrusteeRecord], bool]:
    """Return a function that calls `visit` for a trustee, offers to retry, and tells whether it succeeded."""
    return lambda trustee: run_with_retry(partial(visit, trustee), help_text=help_text, other=OTHER_TRUSTEE)


def usb_drive_entry(directory: Path, command: Phrase, help_text: Phrase = HELP_SHARES) -> MenuEntry:
    """Return the menu entry for exchanging files by USB drive with trustees who run `command` on their own machines."""
    return USB_DRIVE_LABEL, partial(
        run_with_retry, partial(exchange_files, directory, command), help_text=help_text, other=OTHER_TRUSTEE
    )


def with_signatures(
    share_prompt: SharePrompt, act: Callable[[], None], changes: Sequence[MenuEntry] = ()
) -> None:
    """Run an operation that the bureau must sign, such as sealing; if signatures are missing, collect them and retry.

    The operation is left undone if the proposal changes before a quorum has signed it.
    """
    while True:
        try:
            return act()
        except StateError as error:
            name = error.subject
            if error.check != "ACT-8" or name not in ActsFolder(share_prompt.directory).proposed():
                raise
        if not collect_signatures(name, share_prompt, changes):
            return None


def collect_signatures(
    name: str,
    share_prompt: SharePrompt,
    changes: Sequence[MenuEntry] = (),
    *,
    before: Sequence[str] = (),
    others: Callable[[], Sequence[TrusteeRecord]] = tuple,
) -> bool:
    """Show a proposed act of the bureau, such as the minutes, and collect signatures until a quorum has signed.

    Trustees sign that exact act, on this machine or by USB drive. The acts named in `before` are read out first, and
    signed with the same opening of each share. After the quorum, the trustees that `others` returns may sign too.

    Return False if it was changed, through the `changes` menu entries or elsewhere, and must be read out again.
    """
    directory = share_prompt.directory
    tasks = [share_prompt.dialogue.settle(read_out_act(directory, act, 1)) for act in (*before, name)]
    try:
        return _signature_round(ActsFolder(directory), tasks, share_prompt, changes, others)
    except ConcurrentChange:
        close_shares()
        tell(
            "This act was changed in another window after it was read out. Nobody signs what they have not heard."
        )
        return False


def sign_and_keep_open(tasks: Sequence[Task], trustee: Trustee) -> None:
    """Sign verified acts at a machine that several use, and keep the share open if a second duty follows at once."""
    sign_acts(tasks, trustee)
    keep_open(trustee, tasks[-1])


def is_still_pending(folder: ActsFolder[Path], task: Task) -> bool:
    """Tell whether a task's act still awaits signatures, exactly as it was read out."""
    return task.proposal is not None and folder.is_still_pending(task.proposal.name, task.proposal.act)


def _signature_round(
    folder: ActsFolder[Path],
    tasks: Sequence[Task],
    share_prompt: SharePrompt,
    changes: Sequence[MenuEntry],
    others: Callable[[], Sequence[TrusteeRecord]],
) -> bool:
    """Collect signatures on proposed acts until the last has a quorum; raise `ConcurrentChange` on a change."""
    proposal = cast("Proposal", tasks[-1].proposal)
    keys, usb_drive = proposal.election.keys, usb_drive_entry(folder.directory, Phrase("evote tally FOLDER"))

    def verify_unchanged() -> None:
        objected = proposal.name == MINUTES and (
            Remarks(folder.directory).has_draft() or folder.paper_proposal()
        )
        if objected or not all(is_still_pending(folder, task) for task in tasks):
            raise ConcurrentChange

    def still_to_sign() -> list[TrusteeRecord]:
        verify_unchanged()
        collected = folder.signatures_received(proposal.name, keys)
        if not collected.need:
            return []
        for sentence in collected.refused:
            tell("Refused: {sentence}", sentence=sentence)
        tell("Signatures still needed: {need}.", need=collected.need)
        return [trustee for trustee in keys.trustees if advances_quorum(keys, trustee, collected.act.signers)]

    def sign(trustee: TrusteeRecord) -> None:
        sign_and_keep_open(tasks, share_prompt.open_share(keys, trustee, verify_unchanged))

    def sign_again(opened: Trustee) -> None:
        verify_unchanged()
        sign_acts(tasks, opened)

    turn = turn_with_retry(sign, HELP_SHARES)
    announce_second_duty(tasks[-1])
    while left := still_to_sign():
        if share_prompt.use_open_share(tasks[-1], left, SIGN_OPENING, sign_again):
            continue
        if share_prompt.call_next(keys, left, _SIGNS_NEXT, turn):
            continue
        signs = trustee_menu(_SIGNS_HERE, left, sign, HELP_SHARES)
        entry = choose_entry("Who is next?", [*signs, usb_drive, *changes, QUIT_ENTRY])
        if entry not in signs:
            close_shares()
        entry[1]()
        if entry in changes:
            return False
    if others():
        tell(
            "A quorum has signed. The other trustees may sign too; the minutes name those who have not signed "
            "electronically."
        )
        if current_ui().is_terminal:
            tell('To stop there, press Enter and choose "Nobody else signs".')
    nobody_else: MenuEntry = (Phrase("Nobody else signs"), lambda: None)
    while left := list(others()):
        verify_unchanged()
        if share_prompt.call_next(keys, left, _SIGNS_NEXT, turn):
            continue
        signs = trustee_menu(_SIGNS_HERE, left, sign, HELP_SHARES)
        entry = choose_entry("Who is next?", [*signs, usb_drive, nobody_else, QUIT_ENTRY])
        if entry is nobody_else:
            break
        entry[1]()
    return True
