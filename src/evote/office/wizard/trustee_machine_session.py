# SPDX-License-Identifier: GPL-3.0-or-later
"""A trustee's session on their own machine, covering all their current tasks.

Everything is verified and shown before the code is asked for.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from pathlib import Path

from evote._core.record import paths
from evote._core.record.key_share import KeyShareFile
from evote._core.record.keys import KeyRecord
from evote.errors import EvoteError, StateError
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import read_share_files
from evote.office.count.decryption_shares import posted_trustees
from evote.office.documents.bureau_members_text import describe_member
from evote.office.documents.signed_act_text import describe_box
from evote.office.election_facts import ElectionFacts
from evote.office.lifecycle import ElectionStage, stage_of
from evote.office.trustee.api import Trustee, key_record_for_share
from evote.office.trustee.pending import Duty, pending_duties
from evote.office.trustee.task import Task, facts_of
from evote.office.wizard.announcement import show_announcement
from evote.office.wizard.dkg_menus import fetch_share_guided, trustee_dkg_menu
from evote.office.wizard.dkg_steps import show_dkg_participants, show_key_fingerprint
from evote.office.wizard.duty_dialogue import DutyDialogue, agrees_to_cancel
from evote.office.wizard.paper_vote import PAPER_DESCRIPTION, checking_entries, offer_during_paper_vote
from evote.office.wizard.prompts import (
    MenuEntry,
    confirm,
    offer,
    show_failure,
    show_lines,
    tell,
    tell_each,
    waiting,
)
from evote.office.wizard.runner import QuitSession, run_with_retry
from evote.office.wizard.share_operations import (
    destroy_share,
    sign_act,
    take_part_in_drill,
    verify_duty,
    warn_before_destroying,
)
from evote.office.wizard.share_prompt import open_with_code
from evote.office.wizard.signing import HELP_SHARES
from evote.office.wizard.ui import WizardUI, current_ui, using_ui
from evote.phrases import Phrase, printable
from evote.storage.election.acts_awaiting_signatures import SEAL, ActsFolder
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.received_copy import is_copy_from_server
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import (
    SENT_FILE,
    ceremony_folder,
    is_key_dealt,
    read_keys,
)
from evote.storage.files import is_file, is_folder

ShareAction = Callable[[Trustee], None]


def run_trustee_session(directory: Path, ui: WizardUI) -> None:
    """Guide one trustee, on their own machine, through whichever of their tasks are due.

    These are the test decryption, signing the committee's acts, decrypting the totals, and destroying their key share.

    Everything is verified and shown before the activation code is asked for.

    Args:
        directory: The copy of the election that `Office.export` wrote. The trustee's files are added to it, for
            `Office.collect`.
        ui: Shows the tasks and asks the questions.

    Raises:
        QuitSession: The trustee declined or stopped early.
        StateError: The folder holds no election (BOX-12).
    """
    with using_ui(ui):
        _run_session(directory)


def _run_session(directory: Path) -> None:
    """Ask a trustee for their key share file, and perform the tasks that are due for them.

    A menu is offered instead while there is no key yet, or the key was generated jointly and no seal is proposed yet.
    """
    record = ElectionFolder(directory).record
    sealed = record.has(paths.SEAL)
    mode = record.election().manifest.mode if sealed else read_draft(directory).mode
    description = Phrase(
        "On this machine you carry out your own tasks, alone with your share and your code. Everything "
        "is verified before the code is asked for."
    )
    current_ui().begin_step(Phrase("A trustee's session"), description, mode, ())
    if record.has(paths.END):  # first: it needs no share, and the share may be destroyed
        try:
            show_announcement(directory)
        except EvoteError as error:  # shown with its own verdict; the share may still have to be destroyed
            show_failure(error)
    known: Path | None = None

    def serve() -> None:
        nonlocal known
        path = _ask_share_file(directory, known)
        file = read_share_file(path)
        known = path
        _perform_duties(directory, path, file)

    def choose_a_task() -> None:
        entries: list[MenuEntry] = []
        if is_key_dealt(directory):
            entries.append((Phrase("Open my share, and do what is due"), serve))
        if is_file(ceremony_folder(directory) / SENT_FILE):
            fetch = partial(fetch_share_guided, directory)
            entries.append((Phrase("I was absent from the key generation: fetch my share"), fetch))
        if not entries:
            tell("This copy has no key yet. If the key has already been made, ask the office for a new copy.")
        offer("What do you want to do?", [*entries, *trustee_dkg_menu(directory, read_draft(directory))])

    by_a_dealer = is_key_dealt(directory) and not read_keys(directory).is_distributed
    run_with_retry(
        serve if sealed or by_a_dealer or ActsFolder(directory).has(SEAL) else choose_a_task,
        help_text=HELP_SHARES,
    )
    tell("You have finished. Take the committee's files back to it, and keep your share with you.")


def _perform_duties(directory: Path, path: Path, file: KeyShareFile) -> None:
    keys = key_record_for_share(directory, file)
    _, trustee = keys.trustee(file.header.trustee)
    duties = list(pending_duties(directory, keys, trustee.id))
    facts = ElectionFacts(directory, 0, keys=keys)
    if facts.is_cancellation_proposed and any(duty.act == facts.next_amendment for duty in duties):
        task = verify_duty(directory, facts.next_amendment, path)  # alone, since it excludes the other duties
        show_lines(task.lines)
        if agrees_to_cancel():
            sign_act(DutyDialogue().settle(task), open_with_code(directory, path, keys, trustee))
            return
        duties = [duty for duty in duties if duty.act != facts.next_amendment]
    if not duties and stage_of(facts) is ElectionStage.PAPER and (entries := checking_entries(directory)):
        tell(PAPER_DESCRIPTION)
        offer_during_paper_vote(entries)
        return
    if not duties:
        tell("Nothing for {who} to do now.", who=describe_member(trustee))
        return
    tell("Tasks for {who}:", who=describe_member(trustee))
    tell_each(duty.text for duty in duties)
    work = [_prepare_duty(directory, path, keys, duty) for duty in duties]
    if not confirm("Do you agree?"):
        raise QuitSession
    unlocked = open_with_code(directory, path, keys, trustee)
    for action in work:
        action(unlocked)


def _ask_share_file(directory: Path, known: Path | None) -> Path:
    """Ask a trustee for their key share file, or for a folder that holds exactly one share of this election."""
    path = current_ui().ask_share_file(Phrase("Your share file:"), known, lambda _: None)
    right = []
    for share_path, file in read_share_files(path) if is_folder(path) else ():
        try:
            key_record_for_share(directory, file)
        except StateError as error:
            if error.check != "KEY-8":  # the fault is the copy's, not the share's
                raise
        else:
            right.append(share_path)
    if is_folder(path) and not right:
        raise StateError(
            "{folder} holds no share of this election. Plug in your own stick, not the committee's.",
            folder=printable(path),
            check="KEY-8",
        )
    if len(right) > 1:
        raise StateError(
            "{folder} holds {number} share files of this election; is it your own stick? If not, specify "
            "the file itself.",
            folder=printable(path),
            number=len(right),
            check="KEY-8",
        )
    return right[0] if right else path


def _prepare_duty(directory: Path, share_file: Path, keys: KeyRecord, duty: Duty) -> ShareAction:
    """Verify and show a task that is due for a trustee; return the action to run once their key share is decrypted."""
    if duty.step == "drill":
        show_dkg_participants(directory, keys)
        show_key_fingerprint(keys)
        return take_part_in_drill
    if duty.step == "destroy":
        return _destroy
    task = verify_duty(directory, duty.act or duty.step, share_file)
    show_lines(task.lines)
    if task.closing and not is_copy_from_server(directory):
        show_lines(describe_box(task.closing))
        tell("It must be the one that the committee has read aloud.")
    task = DutyDialogue().settle(task)
    if task.closing and facts_of(task).trustee in posted_trustees(directory, task.closing):
        tell("Your part was already posted; it will be redone.")
    return partial(_decrypt if task.closing else sign_act, task)


def _decrypt(task: Task, unlocked: Trustee) -> None:
    with waiting("Decrypting"):
        counts = Phrase("{number} count", "{number} counts", len(unlocked.perform(task)))
    tell("{who} has decrypted their part of {counts}.", who=describe_member(unlocked.person), counts=counts)


def _destroy(unlocked: Trustee) -> None:
    warn_before_destroying(ElectionFolder(unlocked.folder).election())
    if confirm("Destroy your share for good?"):
        destroy_share(unlocked, by_hand=current_ui().is_temporary_copy(unlocked.file))
