# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote trustee` and `evote sync`, and `evote ceremony join` with a link.

Spec: RMT-20
"""

from __future__ import annotations

import os
import shlex
from collections.abc import Iterator
from pathlib import Path
from subprocess import list2cmdline

import click

from evote.cli.remote.trustee_link import connecting, is_link, verify_not_a_link
from evote.cli.terminal import options
from evote.cli.terminal.console import progress_bar, say, say_each
from evote.cli.terminal.i18n import Misuse, Refusal, usage_error
from evote.cli.terminal.prompts import show_command
from evote.cli.terminal.raw_keyboard_input import is_interactive
from evote.cli.terminal.secret_input import ask_code, read_text
from evote.cli.wizard import require_terminal, resumable_session
from evote.office.ceremony.dealer_key_generation import verify_trustee_code
from evote.office.remote_client.remote_election import RemoteElection
from evote.office.remote_client.server_state import RemoteState, is_over
from evote.office.wizard.remote.session import run_remote_session
from evote.office.wizard.remote.stage_text import (
    describe_alerts,
    describe_awaited,
    describe_refused,
    describe_stage,
)
from evote.office.wizard.remote.trustee_files import TrusteeFiles
from evote.office.wizard.remote.trustee_session import RemoteTrusteeSession
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.acts_awaiting_signatures import OPEN
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder


def _command_line(*words: object) -> Phrase:
    """Return an `evote` command as it is typed in this system's shell."""
    arguments = ["evote", *map(printable, words)]
    return Phrase("{text}", text=list2cmdline(arguments) if os.name == "nt" else shlex.join(arguments))


@click.command()
@click.argument("link", required=False)
@click.option("--folder", type=options.OUT_FOLDER,
              help="Keep your share file and the copy of the election here, and not in your state folder.")  # fmt: skip
@click.option(
    "--share", "share_file", type=options.FILE_PATH, help="Your share file, if you keep it elsewhere."
)
@click.option("--again", is_flag=True, help="As the chair, with a link: replace the attempt by a new one.")
@options.workers_option
def trustee(
    link: str | None, folder: Path | None, share_file: Path | None, workers: int | None, *, again: bool
) -> None:
    """Guide a trustee through all that is due: making the key, signing, decrypting, remarks and the minutes.

    Run it whenever the organiser calls on you. It asks for your link, unless EVOTE_LINK has it. Other users of this
    machine can see a LINK that is given as an argument. With the link of the committee's laptop, it guides the whole
    committee at this machine.

    Example: evote trustee
    """
    verify_not_a_link(folder, share_file)
    require_terminal(Phrase("evote sync {directory}", directory="COPY"))
    kept = [*(("--folder", folder) if folder else ()), *(("--share", share_file) if share_file else ())]
    with resumable_session(_command_line("trustee", *kept)), connecting(link) as (election, state):
        files = TrusteeFiles.of(election, state, folder and folder / "copy", folder)
        if state.you.role == "station":
            run_remote_session(election, files.copy, current_ui())
            return
        say("{name}, in '{event}'.", name=state.you.name, event=state.event)
        session = RemoteTrusteeSession(election, state, files, share_file, workers)
        session.run(again=again)
        if session.state.stage == "ended":
            say("Anybody can verify the record, and print the minutes from it:")
            show_command(_command_line("verify", files.copy / "record"))
            show_command(_command_line("minutes", files.copy / "record", "--out", "minutes"))
        elif state.you.role == "trustee" and not is_over(session.state):
            say("Nothing else is due now. When you are called on again, type:")
            show_command(_command_line("trustee", *kept))


def join_by_link(
    link: str | None, copy: Path | None, shares: Path | None, code_file: Path | None, *, who: str, again: bool
) -> None:
    """Take part in the key meeting on a server, and in the drill."""
    if not is_interactive():
        raise Refusal("With a link, a terminal is needed: a person must compare the number.")
    resume = _command_line(
        "ceremony", "join", *([copy] if copy else []), "--relay", "-", *(("--out", shares) if shares else ())
    )
    with resumable_session(resume), connecting(link) as (election, state):
        if state.you.role == "station":
            raise Refusal(
                "This is the link of the committee's laptop, not a trustee's own. Type: evote trustee"
            )
        if state.meeting != "online":
            raise Refusal("No key meeting is open. To do what is due, type: evote trustee")
        if state.you.role == "observer" and (shares or code_file):
            raise Refusal(
                "The server says that this link is an observer's, who gets no share. If you are a trustee, tell the "
                "others. An observer leaves out --out and --code-file."
            )
        files, code = TrusteeFiles.of(election, state, copy, shares), ""
        if state.you.role == "trustee":
            election.sync(files.copy)  # a folder that cannot be used must fail before anybody waits
            if code_file:
                draft, code = read_draft(files.copy), ask_code(state.you.name, code_file)
                verify_trustee_code(draft.policy.find(state.you.id)[1], code, {}, draft)
        session = RemoteTrusteeSession(election, state, files)
        session.join(code, who=who, again=again)
        _say_what_is_due(election, session.state, files)


@click.command()
@click.argument("link", metavar="[LINK]")
@click.argument("copy", metavar="COPY", required=False, type=options.FOLDER_PATH)
@click.option("--remarks", default=None, metavar="TEXT", help="Replace your remarks for the minutes.")
@click.option("--remarks-file", type=options.FILE_PATH, help="Read them from a file.")
@click.option(
    "--end-log", is_flag=True, help="As the chair: end the log once a quorum has signed the minutes."
)
def sync(
    link: str, copy: Path | None, remarks: str | None, remarks_file: Path | None, *, end_log: bool
) -> None:
    """Send what you have posted in COPY to the election's server, update COPY, and say what is due next.

    COPY is a new folder at first, and then the DIR of every trustee command. Without LINK, it is taken from EVOTE_LINK
    or asked for; with -, it is asked for or read from standard input. Exit status 1 if the server refuses a file.

    Example: evote sync copy
    """
    if copy is None and is_link(link):
        raise Misuse("Give the folder for the copy too: evote sync LINK COPY")
    if remarks is not None and remarks_file is not None:
        raise usage_error("Use --remarks or --remarks-file, not both.")
    verify_not_a_link(folder := copy or Path(link), remarks_file)
    remarks = read_text(remarks_file).rstrip("\n") if remarks_file else remarks
    with connecting(link if copy else None) as (election, _):
        if remarks is not None:
            election.send_remarks(remarks)
            say("Your remarks are in the minutes, which everybody must sign again.")
        if end_log:
            election.end_log()
            say("The remarks are closed, and the server now ends the log.")
        with progress_bar("Exchanging files with the server") as progress:
            synced = election.sync(folder, progress)
        for name in synced.sent:
            say("Sent: {name}", name=name)
        say_each(describe_refused(synced))
        say(
            "{folder} is up to date; {number} file was downloaded.",
            "{folder} is up to date; {number} files were downloaded.",
            synced.received,
            folder=printable(folder),
        )
        _say_what_is_due(election, synced.state, TrusteeFiles.of(election, synced.state, folder))
    if synced.refused:
        raise SystemExit(1)


def _say_what_is_due(election: RemoteElection, state: RemoteState, files: TrusteeFiles) -> None:
    say_each(describe_stage(state, files.copy))
    say_each(describe_alerts(state))
    if state.stage in ("minutes", "ended"):
        say(
            "To read the draft minutes: {command}"
            if state.stage == "minutes"
            else "To print the final minutes: {command}",
            command=_command_line("minutes", files.copy, "--out", "minutes"),
        )
    if state.stage == "ended":
        say(
            "To announce the end to the electors: {command}",
            command=_command_line("tally", "announce", files.copy),
        )
    if ("destroy", "") in state.duties and not state.destruction_requested:
        say("Keep your share and your activation code until the organiser closes the file.")
    if commands := list(_due_commands(election, state, files)):
        say("Due now:")
        for command in commands:
            show_command(command)
    elif state.awaited:
        say("{awaited}.", awaited=describe_awaited(state))


def _due_commands(election: RemoteElection, state: RemoteState, files: TrusteeFiles) -> Iterator[Phrase]:
    copy = files.copy
    keys = files.keys() if state.duties and state.you.role == "trustee" and not state.meeting else None
    share = ("--share", (keys and files.find_share(election, state, keys)) or "FILE")
    join = (copy,) if state.meeting == "laptop" else ("join", copy, "--relay", "-")
    for step, act in state.duties:
        if step == "destroy" and (state.legal_hold or not state.destruction_requested):
            continue
        has_check = (step == "decrypt" or act == OPEN) and ElectionFolder(copy).is_sealed
        letters = (
            ("--letters", "FOLDER") if has_check and ElectionFolder(copy).election().manifest.issuer else ()
        )
        yield _command_line(
            *{
                "join": ("ceremony", *join),
                "drill": ("ceremony", "check", copy, *share),
                "sign": ("sign", copy, *share, "--act", act),
                "check": ("share", "check", copy, *share),
                "print": ("paper", copy, "--print", "sheets.html"),
                "decrypt": ("tally", "decrypt", copy, *share),
                "end": ("sync", copy, "--end-log"),
                "destroy": ("share", "destroy", copy, *share, *["--abandoned"] * bool(state.abandoned)),
            }[step],
            *letters,
        )
