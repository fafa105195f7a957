# SPDX-License-Identifier: GPL-3.0-or-later
"""Commands of signed acts: a trustee signs, the office takes a proposal back."""

from __future__ import annotations

import os
import time
from pathlib import Path

import click

from evote.board.acts_folder import SEAL, ActsFolder
from evote.board.record_folder import ElectionFolder
from evote.cli.terminal.console import progress_bar, say, verify_is_no_record
from evote.cli.terminal.describing import describe_act
from evote.cli.terminal.options import (
    actor_option,
    code_file_option,
    folder_argument,
    share_option,
    workers_option,
)
from evote.cli.terminal.reading import ask_code
from evote.errors import CouldNotCheck, StateError
from evote.files import make_folder
from evote.keys.acts import sign_act, verify_waiting
from evote.keys.share_file import open_key_share, read_share_file
from evote.office.proposals import office_command, withdraw_act
from evote.phrases import Phrase
from evote.record.key_share import KeyShare
from evote.record.quorum import describe_need, role_name
from evote.tally.remarks import Remarks
from evote.verify import Means
from evote.verify.local import local_engine, trusting_means


@click.command(short_help="Sign the acts of the bureau that wait, as a trustee.")
@folder_argument
@share_option
@code_file_option
@click.option(
    "--act",
    "only",
    default="",
    metavar="NAME",
    help="Sign this act only: seal, open, amend-1, close, minutes.",
)
@click.option(
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write the signature below this folder, where DIR cannot be written.",
)
@workers_option
def sign(
    directory: Path,
    share_file: Path,
    code_file: Path | None,
    only: str,
    out: Path | None,
    workers: int | None,
) -> None:
    """Verify and show the acts that wait for signatures, and sign them.

    On a machine of your own, with a copy of the election folder; the signatures go back to the bureau as files.

    Example: evote sign election --share moreau.share
    """
    verify_is_no_record(directory)
    folder, file = ActsFolder(directory), read_share_file(share_file)
    names = (only,) if only else folder.proposed()
    if not names:
        raise StateError("No act waits for signatures here.", check="ACT-8")
    target = ActsFolder(out or directory)
    _verify_writable(target.signature_path(names[0], file.header.trustee).parent)
    share: KeyShare | None = None
    with local_engine(workers) as engine:
        for name in names:
            share = _sign(folder, name, target, (share, share_file, code_file), trusting_means(engine))


def _sign(
    folder: ActsFolder,
    name: str,
    target: ActsFolder,
    holder: tuple[KeyShare | None, Path, Path | None],
    means: Means,
) -> KeyShare:
    """Verify, show and sign one act; the code is asked for once, after what is signed was shown."""
    Remarks(folder.directory).verify_none_waits()
    with progress_bar("Verifying what is signed") as progress:
        act, election = verify_waiting(folder, name, time.time(), means=means, progress=progress)
    say("What follows was verified with the record that is here.")
    describe_act(act, election, folder.record)
    share, share_file, code_file = holder
    if share is None:
        file = read_share_file(share_file)
        share = open_key_share(election.keys, file, ask_code(file.header.name, code_file))
    Remarks(folder.directory).verify_none_waits()
    folder.verify_still_waits(name, act)
    path, trustee = target.post_signature(name, sign_act(election.keys, act, share)), share.trustee
    say("Signed by {name} ({role}): {path}", name=trustee.name, role=role_name(trustee.role), path=path)
    others = folder.look(name, election.keys).act.signers
    need = describe_need(election.keys, {*others, trustee.id})
    if not ElectionFolder(target.directory).is_office:  # a copy, on the trustee's own machine
        say("Give {inbox} to the bureau.", inbox=target.directory / "inbox")
    if need:
        say("Still needed: {need}.", need=need)
    else:
        say("A quorum has signed. Next, at the bureau: evote {command} DIR", command=office_command(name))
    return share


def _verify_writable(folder: Path) -> None:
    """Refuse before a code is typed if the signature could not be written."""
    reason: object = Phrase("read-only")
    try:
        make_folder(folder)
        if os.access(folder, os.W_OK):
            return
    except OSError as error:  # raised below
        reason = error.strerror
    raise CouldNotCheck(
        "The signature would be written to {folder}, which cannot be written ({reason}); name another folder: "
        "--out FOLDER",
        folder=folder,
        reason=reason,
        check="ACT-8",
    )


@click.command(short_help="Take back an act that waits for signatures.")
@folder_argument
@click.argument("name", metavar="ACT")
@click.option("--reason", default="", help="Why; published in the log of operations.")
@actor_option
def withdraw(directory: Path, name: str, reason: str, actor: str) -> None:
    """Take back an act that waits for signatures, with the signatures that it has.

    ACT is seal, open, amend-1, close or minutes; evote status names those that wait. An act that a lawful quorum has
    signed is not taken back. After a closing is taken back, the vote goes on.

    Example: evote withdraw election close --reason "The clock of the server was wrong"
    """
    withdraw_act(directory, name, actor=actor, reason=reason)
    if name == SEAL:
        say("The seal is taken back. Signatures of it count again only if the very same seal is proposed.")
    else:
        say("The act {name} is taken back. Signatures of it count no more.", name=name)
