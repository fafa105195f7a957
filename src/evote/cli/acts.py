# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands for signing and withdrawing acts."""

from __future__ import annotations

import os
from pathlib import Path

import click

from evote._core.record.amendments import Amendment
from evote._core.record.quorum_text import describe_need, role_name
from evote.cli.duty_options import CredentialOptions, SigningOptions, credential_options, signing_options
from evote.cli.hosted import decisions
from evote.cli.hosted.address import Place, VoteUrl, locate, place_argument
from evote.cli.key_share import unlock_share
from evote.cli.terminal import options
from evote.cli.terminal.console import say, spinner, verify_not_a_record
from evote.errors import CouldNotCheck, StateError
from evote.office.act_withdrawal import office_command
from evote.office.ceremony.share_files import read_share_file
from evote.office.count.remarks_for_minutes import Remarks
from evote.office.organiser_api import Office
from evote.office.remote_client.local_copy import is_trustees_own_copy
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT
from evote.office.trustee.proposal import signable_acts
from evote.office.trustee.task import Task, verify_settled
from evote.office.wizard.duty_dialogue import verify_statements_made
from evote.office.wizard.prompts import show_lines
from evote.office.wizard.remote.stage_text import describe_task
from evote.office.wizard.share_operations import verify_duty
from evote.phrases import Phrase
from evote.storage.election.acts_awaiting_signatures import OPEN, SEAL, ActsFolder, amendment_number
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import local_path
from evote.storage.files import make_folder


@click.command()
@options.share_arguments
@click.option(
    "--act",
    "only",
    default="",
    metavar="NAME",
    help="Sign this act only: seal, open, amend-1, close, paper-1, minutes.",
)
@click.option(
    "--out", type=options.OUT_FOLDER, help="Write the signature to this folder if DIR is read-only."
)
@signing_options
@credential_options
@options.workers_option
def sign(
    directory: Path,
    share_file: Path,
    code_file: Path | None,
    only: str,
    out: Path | None,
    workers: int | None,
    signing: SigningOptions,
    credentials: CredentialOptions,
) -> None:
    """Verify and show the acts awaiting signatures, and sign them.

    Run it on your own machine, with a copy of the election folder; the signatures go back to the committee as files.

    Example: evote sign election --share moreau.share
    """
    verify_not_a_record(directory)
    folder, file = ActsFolder(directory), read_share_file(share_file)
    names = (only,) if only else _pending(folder)
    if not names:
        raise StateError("No act is waiting for signatures here.", check="ACT-8")
    target = ActsFolder(out or directory)
    _verify_writable(local_path(target.signature_path(names[0], file.header.trustee).parent))
    unlocked = None
    for name in names:
        Remarks(directory).verify_no_draft()
        if name == DECRYPT:  # a duty, but no act
            folder.read_any(name)
        task = _show(directory, name, share_file, workers)
        verify_statements_made(task, out)
        if name == OPEN:
            task = credentials.settle(task, directory)
        task = signing.settle(task)
        verify_settled(task)
        unlocked = unlocked or unlock_share(directory, share_file, code_file, task.election.keys, out)
        _sign(unlocked, task, name)


def _pending(folder: ActsFolder[Path]) -> tuple[str, ...]:
    """Return the acts to sign: a cancellation alone, if there is one."""
    names = signable_acts(folder)
    amendments = filter(amendment_number, names)
    return tuple(name for name in amendments if folder.read(name, Amendment).change.what == "cancel") or names


def _show(directory: Path, name: str, share_file: Path, workers: int | None) -> Task:
    """Verify and show a pending act; on a copy from a server, without the digests that are read aloud in a room."""
    task = verify_duty(directory, name, share_file, workers)
    lines = describe_task(task) if is_trustees_own_copy(directory) else task.lines
    show_lines([Phrase("The following was verified against this copy of the record."), *lines])
    return task


def _sign(unlocked: Trustee, task: Task, name: str) -> None:
    """Sign a proposed act of the bureau with a trustee's key share, and print whose signatures are still needed."""
    with spinner("Checking again and signing"):
        (path,) = unlocked.perform(task)
    trustee, keys = unlocked.person, task.election.keys
    say("Signed by {name} ({role}): {path}", name=trustee.name, role=role_name(trustee.role), path=path)
    if is_trustees_own_copy(unlocked.folder):
        say("Next, send it to the server: evote sync {directory}", directory=unlocked.folder)
        return
    need = describe_need(
        keys, {*ActsFolder(unlocked.folder).signatures_received(name, keys).act.signers, trustee.id}
    )
    if not ElectionFolder(unlocked.out or unlocked.folder).is_office:
        say("Give {inbox} to the committee.", inbox=path.parents[1])
    if need:
        say("Still needed: {need}.", need=need)
    else:
        say(
            "A quorum has signed. Next, on the committee's machine: evote {command} DIR",
            command=office_command(name),
        )


def _verify_writable(folder: Path) -> None:
    """Raise `CouldNotCheck` if the folder for a trustee's signature is not writable.

    This is checked before anybody types an activation code.
    """
    reason: object = Phrase("read-only")
    try:
        make_folder(folder)
        if os.access(folder, os.W_OK):
            return
    except OSError as error:  # raised below
        reason = error.strerror
    raise CouldNotCheck(
        "The signature cannot be written to {folder} ({reason}); choose another folder: --out FOLDER",
        folder=folder,
        reason=reason,
        check="ACT-8",
    )


@click.command()
@place_argument
@click.argument("name", metavar="ACT")
@click.option("--reason", default="", help="Reason; published in the log of operations.")
@options.actor_option
def withdraw(directory: Place, name: str, reason: str, actor: str) -> None:
    """Withdraw an act awaiting signatures, along with any it already has.

    ACT is seal, open, amend-1, close, paper-1 or minutes; evote status lists the pending ones. An act that a lawful
    quorum has signed cannot be withdrawn. After a closing is withdrawn, the vote continues.

    Of a vote in a database, only an amendment or a cancellation can be withdrawn.

    Example: evote withdraw election close --reason "The server clock was wrong"
    """
    directory = locate(directory)
    if isinstance(directory, VoteUrl):
        decisions.refuse_options({"--reason": reason})
        decisions.withdraw(directory, name)
    else:
        Office(directory, actor).withdraw(name, reason=reason)
    if name == SEAL:
        say("The seal is withdrawn. Its signatures count again only if the very same seal is proposed.")
    else:
        say("The act {name} is withdrawn. Its signatures no longer count.", name=name)
