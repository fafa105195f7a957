# SPDX-License-Identifier: GPL-3.0-or-later
"""The step-by-step loop and error recovery shared by guided sessions."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final, NoReturn

from evote.errors import EvoteError
from evote.manifest.model import Election
from evote.notices import gathered, leave_alone
from evote.office.agenda import Agenda
from evote.office.office import Office
from evote.phrases import Phrase
from evote.wizard.bureau_summary import everybody
from evote.wizard.prompts import (
    choose,
    say_failure,
    tell,
    tell_in_terminal,
)
from evote.wizard.ui import Back, front

KEPT: Final = Phrase("Nothing is lost: your progress is saved.")
LATER: Final = Phrase("Later: quit now, keeping everything done so far")


class Leave(KeyboardInterrupt):
    """The user quits the session; `left` tells them what happens to their work.

    It is an interrupt because a signal can raise it anywhere.
    """

    def __init__(self, left: Phrase = KEPT) -> None:
        super().__init__(left)
        self.left = left


@dataclass(frozen=True, slots=True)
class GuidedStep:
    """One step of a session.

    Attributes:
        does: A description in two or three sentences.
        perform: Runs all or part of the step; called repeatedly until `done`.
        help: Advice to show on failure.
    """

    title: Phrase
    does: Phrase
    done: bool
    perform: Callable[[], object]
    help: Phrase
    missing: Phrase | str = ""


SessionPlan = tuple[Election, Sequence[GuidedStep]]


def run_session(office: Office, plan: Callable[[Agenda], SessionPlan]) -> None:
    """Run the unfinished steps in order, replanning from the office's agenda after each; the user may `Leave`."""
    shown = ""
    while True:
        election, steps = _read(lambda: plan(office.agenda()))
        step = next((one for one in steps if not one.done), None)
        if step is None:
            return
        if shown != str(step.title):
            shown = str(step.title)
            front().begin(step.title, step.does, election.mode, [one.title for one in steps])
            tell_in_terminal("Present: {who}", who=everybody(election.policy))
        if step.missing:
            tell("Still missing: {what}", what=step.missing)
        attempt(step.perform, help_text=step.help)


def _read(plan: Callable[[], SessionPlan]) -> SessionPlan:
    """Return the plan, offering to retry if the folder cannot be read."""
    found: list[SessionPlan] = []
    attempt(
        lambda: found.append(plan()),
        help_text=Phrase("The folder cannot be read as it is: fix the problem reported, then try again."),
    )
    return found[-1]


def leave(*_: object) -> NoReturn:
    """Leave the session: from a menu, or on a signal."""
    raise Leave


def attempt(
    action: Callable[[], object],
    *,
    help_text: Phrase,
    other: Phrase | None = None,
    instead: Phrase | None = None,
    later: Phrase = LATER,
) -> bool:
    """Run an action; on failure, explain why and offer to retry.

    Args:
        other: Menu label for giving up on this action, such as moving on to another trustee.
        instead: Shown on failure: who can replace this trustee.
        later: Menu label for quitting, which raises `Leave`.

    Returns:
        True on success, or False if the user gave up on the action.
    """
    while True:
        try:
            with _telling_notices():
                action()
        except Back:
            if other is not None:
                return False
        except (EvoteError, OSError) as error:  # reported, with an offer to retry
            say_failure(error)
            if instead is not None:
                tell(instead)
        else:
            return True
        if _ask_what_now(help_text, other, later):
            return False


@contextmanager
def _telling_notices() -> Iterator[None]:
    """Print a step's notices as soon as it ends, while the bureau can still act on them."""
    with gathered(alone=True) as noticed:
        try:
            yield
        finally:
            for sentence in noticed.sentences.values():
                tell("Note: {note}", note=sentence)
    leave_alone(noticed.left_alone)


def _ask_what_now(help_text: Phrase, another: Phrase | None, later: Phrase) -> bool:
    """Ask what to do after a failure; return whether the user chose `another`."""
    try_again, help_me = Phrase("Try again"), Phrase("Help")
    ways = [try_again, *((another,) if another else ()), later, help_me]
    while (chosen := ways[choose("What now?", ways)]) is help_me:
        tell(help_text)
    if chosen is later:
        raise Leave
    return another is not None and chosen is another
