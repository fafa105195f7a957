# SPDX-License-Identifier: GPL-3.0-or-later
"""The step-by-step loop and error recovery shared by guided sessions."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final, NoReturn, TypeVar

from evote._core.manifest.model import Election
from evote.errors import EvoteError
from evote.notices import collect_notices, leave_alone
from evote.office.documents.bureau_members_text import describe_bureau
from evote.office.organiser_api import Office
from evote.office.status_and_next_step import Agenda
from evote.office.wizard.open_shares import close_shares
from evote.office.wizard.prompts import MenuEntry, choose, show_failure, tell, tell_in_terminal
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase

Result = TypeVar("Result")
PROGRESS_SAVED: Final = Phrase("Nothing is lost: your progress is saved.")
LATER: Final = Phrase("Later: quit now, keeping everything done so far")
_HELP_FOLDER: Final = Phrase("The folder cannot be read as it is: fix the problem reported, then try again.")


class QuitSession(KeyboardInterrupt):
    """The user quits a guided session. Any method of `WizardUI` may raise it.

    It derives from `KeyboardInterrupt` because a signal handler can raise it anywhere.

    Attributes:
        message: Tells the user what becomes of their work.
        work_is_saved: False if quitting cancelled something, such as a half-finished deal; `message` then says what.
    """

    def __init__(self, message: Phrase = PROGRESS_SAVED) -> None:
        super().__init__(message)
        self.message = message
        self.work_is_saved = message is PROGRESS_SAVED


@dataclass(frozen=True, slots=True)
class GuidedStep:
    """One step of a guided session.

    Attributes:
        description: Two or three sentences, shown when the step begins.
        perform: Runs all or part of the step; called repeatedly until `done`.
        help: Advice to show on failure.
        missing: Who or what the step still waits for.
    """

    title: Phrase
    description: Phrase
    done: bool
    perform: Callable[[], object]
    help: Phrase
    missing: Phrase | str = ""


SessionPlan = tuple[Election, Sequence[GuidedStep]]


def run_session(office: Office, plan: Callable[[Agenda], SessionPlan]) -> None:
    """Run a guided session's unfinished steps in order, recomputing the steps after each; may raise `QuitSession`."""
    shown = ""
    while True:
        election, steps = result_with_retry(lambda: plan(office.agenda()), _HELP_FOLDER)
        step = next((step for step in steps if not step.done), None)
        if step is None:
            return
        if shown != str(step.title):
            titles = [str(each.title) for each in steps]
            if shown in titles:  # otherwise the numbers of the steps would seem to jump
                for skipped in steps[titles.index(shown) + 1 : titles.index(str(step.title))]:
                    tell_in_terminal("Already done: {step}", step=skipped.title)
            is_first, shown = not shown, str(step.title)
            current_ui().begin_step(
                step.title, step.description, election.mode, [step.title for step in steps]
            )
            if is_first:
                tell_in_terminal("Trustees: {who}", who=describe_bureau(election.policy))
        if step.missing:
            tell("Still missing: {what}", what=step.missing)
        run_with_retry(step.perform, help_text=step.help)


def quit_session(*_: object) -> NoReturn:
    """Raise `QuitSession`; serves as a menu action and as a signal handler."""
    raise QuitSession


QUIT_ENTRY: Final[MenuEntry] = (LATER, quit_session)
"""The menu entry that quits the session."""


def choose_or_quit(entries: Sequence[Phrase], later: Phrase = LATER) -> Phrase:
    """Ask what to do now, and return the chosen entry; raise `QuitSession` if that is `later`."""
    if (chosen := entries[choose("What now?", entries)]) is later:
        raise QuitSession
    return chosen


def run_with_retry(
    action: Callable[[], object],
    *,
    help_text: Phrase,
    other: Phrase | None = None,
    instead: Phrase | None = None,
    later: Phrase = LATER,
) -> bool:
    """Run an action; if it fails, show the error and offer to retry, get help or quit.

    Args:
        other: Menu label for giving up on this action, such as moving on to another trustee.
        instead: Shown on failure: who can replace this trustee.
        later: Menu label for quitting, which raises `QuitSession`.

    Returns:
        True on success, or False if the user gave up on the action.
    """
    while True:
        try:
            with _showing_notices():
                action()
        except GoBack:
            if other is not None:
                return False
        except (EvoteError, OSError) as error:  # reported, with an offer to retry
            show_failure(error)
            if instead is not None:
                tell(instead)
        else:
            return True
        close_shares()
        if _ask_after_failure(help_text, other, later):
            return False


def result_with_retry(action: Callable[[], Result], help_text: Phrase, later: Phrase = LATER) -> Result:
    """Like `run_with_retry`, for an action that cannot be skipped; return its result."""
    found: list[Result] = []
    run_with_retry(lambda: found.append(action()), help_text=help_text, later=later)
    return found[-1]


@contextmanager
def _showing_notices() -> Iterator[None]:
    """Collect the notices issued during a guided step, and show them as soon as it ends, while they can be acted on."""
    with collect_notices(alone=True) as noticed:
        try:
            yield
        finally:
            for sentence in noticed.sentences.values():
                tell("Note: {note}", note=sentence)
    leave_alone(noticed.left_alone)


def _ask_after_failure(help_text: Phrase, another: Phrase | None, later: Phrase) -> bool:
    """After a failed step, offer to retry, get help or quit; return True if the user picks the entry `another`."""
    try_again, help_me = Phrase("Try again"), Phrase("Help")
    entries = [try_again, *((another,) if another else ()), later, help_me]
    while (chosen := choose_or_quit(entries, later)) is help_me:
        tell(help_text)
    return chosen is another
