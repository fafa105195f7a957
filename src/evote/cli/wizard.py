# SPDX-License-Identifier: GPL-3.0-or-later
"""`evote ceremony DIR` and `evote tally DIR`: the guided sessions on a terminal, and what to type afterwards."""

from __future__ import annotations

import signal
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

from evote._core.manifest.regime import regime_of
from evote._core.record.log_entry import LogPhase
from evote._core.record.sealed_election_data import verify_not_cancelled
from evote.cli.hosted.host import offer_hosting
from evote.cli.terminal.console import format_time, say
from evote.cli.terminal.i18n import Refusal, translated
from evote.cli.terminal.prompts import show_command, tell
from evote.cli.terminal.raw_keyboard_input import keyboard, signal_handler
from evote.errors import EvoteError, StateError
from evote.office.archive.hold import read_hold
from evote.office.box.election_phase import Phase, log_phase
from evote.office.organiser_api import Office
from evote.office.wizard.election_setup_session import run_ceremony
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.result_steps import undestroyed
from evote.office.wizard.runner import PROGRESS_SAVED, QuitSession, quit_session
from evote.office.wizard.sealing import show_election_id
from evote.office.wizard.tally import run_tally
from evote.office.wizard.trustee_machine_session import run_trustee_session
from evote.office.wizard.ui import current_ui
from evote.phrases import Phrase
from evote.storage.election.hosting_note import read_hosting_note
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.election.record_folder import ElectionFolder


def run_ceremony_wizard(directory: Path, actor: str) -> None:
    """Run the guided election set-up on a terminal: the bureau's in an election folder, a trustee's in a copy."""
    read_draft(directory)
    if not ElectionFolder(directory).is_office:
        _run_trustee_wizard(directory, Phrase("evote ceremony {directory}", directory=directory))
        return
    note = read_hosting_note(directory)
    in_folder = (
        Phrase("evote seal {directory}", directory=directory),
        Phrase("evote open {directory}", directory=directory),
    )
    require_terminal(
        Phrase("evote roll import {directory} FILE", directory=directory),
        Phrase("evote ceremony deal {directory} --out SHARES --codes FILE", directory=directory),
        Phrase("evote ceremony check {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote ceremony drill {directory}", directory=directory),
        *([Phrase("evote host {directory}", directory=directory)] if note else in_folder),
    )
    office = Office(directory, actor, signed=True)
    with resumable_session(Phrase("evote ceremony {directory}", directory=directory)):
        run_ceremony(office, current_ui())
    if note:
        offer_hosting(directory, note)
    else:
        _say_end_of_ceremony(office)


def run_tally_wizard(directory: Path, actor: str) -> None:
    """Run the guided tally on a terminal: for the bureau in an election folder, or for a trustee in a copy.

    Raises:
        StateError: The election is not sealed, or the vote was never opened (ACT-1, ACT-3).
    """
    require_terminal(
        Phrase("evote close {directory}", directory=directory),
        *_paper_commands(directory),
        Phrase("evote tally start {directory}", directory=directory),
        Phrase("evote tally decrypt {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote tally finish {directory}", directory=directory),
        Phrase("evote sign {directory} --share FILE --code-file FILE", directory=directory),
    )
    if not ElectionFolder(directory).is_office:
        _run_trustee_wizard(directory, Phrase("evote tally {directory}", directory=directory))
        return
    verify_not_cancelled(ElectionFolder(directory).election())  # also refuses an election that is not sealed
    if log_phase(ElectionFolder(directory).private) in (LogPhase.EMPTY, LogPhase.SEALED):
        raise StateError(
            "The vote has not been opened; first run: evote ceremony {directory}",
            directory=directory,
            check="ACT-3",
        )
    office = Office(directory, actor, signed=True, workers=None)
    with resumable_session(Phrase("evote tally {directory}", directory=directory)):
        run_tally(office, current_ui())
    tell("Next, print the minutes, and sign them by hand:")
    show_command("evote minutes {directory} --out minutes", directory=office.folder)
    tell("Publish the record folder so that others can verify it:")
    show_command("evote verify {record}", record=office.record)
    tell("If the vote was held on a voting site, publish the results there:")
    show_command("evote-site publish-results SITE")
    election = office.election
    if reason := read_hold(office.folder):
        tell("Nothing can be destroyed during a hold: {reason}", reason=reason)
    elif undestroyed(office.folder, election.keys) and not regime_of(election.manifest).keeps_shares:
        tell("To destroy the shares once no appeal is possible:")
        show_command("evote tally {directory}", directory=office.folder)
    tell("Create the bundle to be kept for two years:")
    show_command("evote archive {directory} --out FILE", directory=office.folder)


def _paper_commands(directory: Path) -> Iterator[Phrase]:
    """Yield the commands that a paper vote adds to the count."""
    with suppress(EvoteError, OSError):  # only a hint: the commands themselves report a bad folder
        if read_draft(directory).paper:
            yield Phrase("evote paper {directory} --print sheets.pdf", directory=directory)
            yield Phrase("evote paper {directory} --sheet count.csv", directory=directory)
            yield Phrase("evote paper {directory} --enter count.csv", directory=directory)


def _run_trustee_wizard(directory: Path, command: Phrase) -> None:
    """Guide a trustee through the tasks due in their copy of the election; `command` resumes the session."""
    require_terminal(
        Phrase("evote ceremony check {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote sign {directory} --share FILE --code-file FILE", directory=directory),
        Phrase("evote tally decrypt {directory} --share FILE --code-file FILE", directory=directory),
    )
    with resumable_session(command):
        run_trustee_session(directory, current_ui())


@contextmanager
def resumable_session(command: Phrase) -> Iterator[None]:
    """If a guided session is interrupted in this block, print the `command` that resumes it and exit with status 1.

    Ctrl-C, the end of input and a closed terminal all interrupt it.
    """
    with (
        keyboard(),
        signal_handler("SIGHUP", quit_session),
        signal_handler("SIGTERM", quit_session),
        signal_handler("SIGTSTP", _suspend),
    ):
        try:
            yield
        except (KeyboardInterrupt, EOFError) as left:
            with suppress(OSError):  # the terminal may be gone
                say()
                tell(
                    "{left} To continue, type:",
                    left=left.message if isinstance(left, QuitSession) else PROGRESS_SAVED,
                )
                show_command(command)
            raise SystemExit(1) from None


def _suspend(number: int, _frame: object) -> None:
    """Close any open key shares before Ctrl-Z stops the process."""
    close_shares()
    with signal_handler("SIGTSTP", signal.SIG_DFL):
        signal.raise_signal(number)


def require_terminal(*commands: Phrase) -> None:
    """Raise `Refusal`, suggesting the unattended `commands`, unless standard input is a terminal."""
    if not sys.stdin.isatty():
        lines = " " + "; ".join(translated(command) for command in commands)
        raise Refusal("A guided session needs a terminal. In a script, use:{commands}", commands=lines)


def _say_end_of_ceremony(office: Office) -> None:
    """Print the election's state after the guided set-up, and the next commands with their dates."""
    directory, election, phase = office.folder, office.election, office.agenda().phase
    if phase == Phase.TALLIED:
        tell("This election has been counted. Next, print the minutes and let others verify the record:")
        show_command("evote minutes {directory} --out minutes", directory=directory)
        show_command("evote verify {record}", record=office.record)
        return
    if phase in (Phase.CLOSING, Phase.CLOSED):
        tell("The vote is over. Next, the committee moves on to the count:")
        show_command("evote tally {directory}", directory=directory)
        return
    if phase == Phase.SEALED:
        tell("Done: the election is sealed.")
        show_election_id(election)
        tell("Next, on {time}, the committee opens the vote:", time=format_time(election.timetable.opens))
        show_command("evote ceremony {directory}", directory=directory)
        tell("If something must change before that, correct it and run the same command to seal again.")
        return
    tell("Done: the vote has been opened.")
    tell(
        "Next, on {time}, the committee closes the vote and counts:",
        time=format_time(election.timetable.closes),
    )
    show_command("evote tally {directory}", directory=directory)
    tell("Each trustee can show at any time that their share opens:")
    show_command("evote share check {directory} --share FILE", directory=directory)
    tell("To see the status at any time:")
    show_command("evote status {directory}", directory=directory)
