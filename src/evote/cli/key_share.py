# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote share`: showing, checking, re-encrypting and destroying a trustee's key share."""

from __future__ import annotations

import time
from functools import partial
from pathlib import Path

import click

from evote._core.crypto.password_encryption import TOY_COST
from evote._core.record.keys import KeyRecord
from evote._core.record.quorum_text import describe_need, role_name
from evote.cli.terminal import options
from evote.cli.terminal.console import format_time, say, say_digest, say_json
from evote.cli.terminal.prompts import ask_new_code
from evote.cli.terminal.secret_input import ask_code, ask_without_echo
from evote.errors import EvoteError
from evote.keys.activation_codes import verify_new_code
from evote.notices import notice
from evote.office.archive.declared_shares import HOW_TO_DECLARE, describe_declared_shares
from evote.office.archive.hold import verify_no_hold
from evote.office.ceremony.share_files import (
    destroy_share_file,
    finish_destruction,
    is_half_destroyed,
    read_share_file,
    recode_share_file,
    staged_statement_path,
)
from evote.office.remote_client.local_copy import is_trustees_own_copy
from evote.office.trustee.api import Trustee
from evote.office.trustee_file_checks import read_share_availability
from evote.office.wizard.share_operations import destroy_share, warn_before_destroying
from evote.phrases import Phrase
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.unsealed_key_record_reader import is_dealt_anew
from evote.storage.files import is_file

file_argument = click.argument("file", type=options.FILE_PATH)


@click.group(cls=options.OrderedGroup)
def share() -> None:
    """A trustee's key share: show, check, recode, destroy; and the state of all shares."""


@share.command()
@file_argument
def show(file: Path) -> None:
    """Show whose share a file holds and for which key; no code is needed.

    Example: evote share show moreau.share
    """
    found = read_share_file(file)
    header = found.header
    say(
        "{name} ({role}), identifier {trustee}.",
        name=header.name,
        role=role_name(header.role),
        trustee=header.trustee,
    )
    say_digest(
        header.keys, "Share {member} of group {group}, of the key:", member=header.member, group=header.group
    )
    say(
        "Sealed under an activation code: {memory} MiB and {passes} passes per guess.",
        memory=found.sealed.memory_kib >> 10,
        passes=found.sealed.passes,
    )


@share.command()
@file_argument
@options.code_file_option
@click.option(
    "--new-code-file",
    type=options.FILE_PATH,
    help="Read the new code from a file instead of asking.",
)
def recode(file: Path, code_file: Path | None, new_code_file: Path | None) -> None:
    """Change a share file's activation code. The old file is kept until the new one has been opened.

    Example: evote share recode moreau.share
    """
    found = read_share_file(file)
    name = found.header.name
    old = ask_code(name, code_file)
    verify = partial(verify_new_code, holder=(found.header.trustee, name, found.header.role))
    if new_code_file:
        new = ask_code(name, new_code_file)
        verify(new, rehearsed=found.sealed.memory_kib == TOY_COST.memory_kib)
    else:
        new = ask_new_code(name, verify, partial(ask_without_echo, option="--new-code-file"))
    recode_share_file(file, found, old, new)
    say("{file} opens with the new code. Copies of it elsewhere still have the old one.", file=file)


@share.command()
@options.share_arguments
@options.out_option
def check(directory: Path, share_file: Path, code_file: Path | None, out: Path | None) -> None:
    """Open a share at any time after sealing, compare it with the sealed key, and state that it opens.

    Example: evote share check election --share moreau.share
    """
    check_share(
        unlock_share(directory, share_file, code_file, ElectionFolder(directory).election().keys, out)
    )


@share.command()
@options.share_arguments
@options.out_option
@click.option("--by-hand", is_flag=True, help="The medium cannot be overwritten and is destroyed by hand.")
@click.option("--abandoned", is_flag=True, help="Accept that a vote declared abandoned is never counted.")
@options.workers_option
def destroy(
    directory: Path,
    share_file: Path,
    code_file: Path | None,
    out: Path | None,
    workers: int | None,
    *,
    by_hand: bool,
    abandoned: bool,
) -> None:
    """Destroy a share after the count, and sign a statement for the minutes.

    Refused while the share may still be needed.

    Example: evote share destroy election --share moreau.share
    """
    if is_half_destroyed(share_file):
        destroy_share_file(share_file)
        if is_file(staged_statement_path(share_file)):
            # Avoid posting the only copy of the statement to a mistyped folder.
            ElectionFolder(directory).election()
            finish_destruction(share_file, out or directory)
        say("{file}: the interrupted destruction is now complete.", file=share_file)
        return
    election = ElectionFolder(directory).election()
    verify_no_hold(directory)
    warn_before_destroying(election)  # before the code is asked for, so that the trustee can still stop
    try:
        unlocked = unlock_share(directory, share_file, code_file, election.keys, out)
    except EvoteError as error:
        if error.check == "KEY-9":
            notice("{text}", text=HOW_TO_DECLARE)
        raise
    destroy_share(unlocked, workers, by_hand=by_hand, abandoned=abandoned)


@share.command()
@options.folder_argument
@options.json_option
def status(directory: Path, *, as_json: bool) -> None:
    """Show when each share was last confirmed to open, and whether the tally is still possible.

    Only statements that the trustees signed count. Exit status 1 if the tally is no longer possible.

    Example: evote share status election
    """
    options.verify_is_election(directory, sealed=True)
    election, found = read_share_availability(directory)
    keys = election.keys
    if as_json:
        state = {
            "checked": dict(found.checked),
            "destroyed": sorted(found.destroyed),
            "possible": found.possible,
            "shown": found.shown,
        }
        say_json(state)
    else:
        declared = describe_declared_shares(directory)
        for trustee in keys.trustees:
            when = Phrase("in the drill before sealing")
            if trustee.role == "substitute":
                when = Phrase("not yet since sealing")
            if trustee.id in found.checked:
                when = Phrase("{time}", time=format_time(found.checked[trustee.id]))
            when = declared.get(trustee.id, when)
            if trustee.id in found.destroyed:
                when = Phrase("destroyed")
            say("{name} ({role}): {when}", name=trustee.name, role=role_name(trustee.role), when=when)
        if is_dealt_anew(directory, keys):
            say("A new key was dealt after sealing: these shares belong to the old one. "
"Run the drill with the new key, and seal again.")  # fmt: skip
        elif not found.possible:
            given = [trustee.id for trustee in keys.trustees if trustee.id not in found.destroyed]
            say("No lawful quorum of shares is left. Missing: {need}.", need=describe_need(keys, given))
        elif found.shown:
            say("A lawful quorum of shares has been checked since sealing: the tally is possible.")
        else:
            given = [trustee_id for trustee_id in found.checked if trustee_id not in found.destroyed]
            say("The drill tested every share before sealing. Not checked since: {need}.",
                need=describe_need(keys, given))  # fmt: skip
    if not found.possible:
        raise SystemExit(1)


def unlock_share(
    directory: Path, share_file: Path, code_file: Path | None, keys: KeyRecord, out: Path | None
) -> Trustee:
    """Decrypt a trustee's key share file, and return the `Trustee` that can sign and decrypt with it.

    The activation code comes from `code_file`, or else from a hidden prompt.
    """
    code = ask_code(read_share_file(share_file).header.name, code_file)
    return Trustee.open(directory, share_file, code, keys=keys, out=out)


def check_share(unlocked: Trustee) -> None:
    """Check a trustee's key share against the sealed election key, write a signed statement of that, and say so."""
    path = unlocked.check()
    say(
        "The share of {name} ({role}) opens and is the sealed one: {time}.",
        name=unlocked.person.name,
        role=role_name(unlocked.person.role),
        time=format_time(int(time.time())),
    )
    if is_trustees_own_copy(unlocked.folder):
        say("Next, send it to the server: evote sync {directory}", directory=unlocked.folder)
    else:
        say("The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path)
