# SPDX-License-Identifier: GPL-3.0-or-later
"""Guided sessions: a terminal leads from step to step, so that nobody can get lost."""

from __future__ import annotations

import signal
import sys
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from typing import ClassVar, Final, NoReturn

import click

from evote.cli.terminal.console import Refusal, say, spoken_text
from evote.cli.terminal.dialogue import Back, choose, heading, say_failure, show_command, tell
from evote.cli.terminal.keyboard import handling, keyboard
from evote.cli.terminal.options import Commands
from evote.errors import EvoteError
from evote.manifest import Mode
from evote.notices import gathered, leave_alone
from evote.phrases import Phrase

_KEPT: Final = Phrase("Nothing is lost: what was done is kept.")
LATER: Final = Phrase("Later: everything that was done is kept, leave now")


class SessionCommands(Commands):
    """A group in which a first word that is no command is the folder of a guided session."""

    SESSION: ClassVar[str] = "guided"

    def collect_usage_pieces(self, ctx: click.Context) -> list[str]:
        """Say in the usage line that a folder can stand there."""
        options, *others = super().collect_usage_pieces(ctx)
        return [options, "DIR |", *others]

    def resolve_command(
        self, ctx: click.Context, args: list[str]
    ) -> tuple[str | None, click.Command | None, list[str]]:
        """Find the command that is asked for; the guided session for a folder."""
        is_folder = bool(args) and not args[0].startswith("-") and args[0] not in self.commands
        return super().resolve_command(ctx, [self.SESSION, *args] if is_folder else args)


class Leave(KeyboardInterrupt):
    """Whoever sits here leaves the session; an interrupt, since a signal raises it anywhere.

    Args:
        left: What becomes of what was done.
    """

    def __init__(self, left: Phrase = _KEPT) -> None:
        super().__init__(left)
        self.left = left


@dataclass(frozen=True, slots=True)
class GuidedStep:
    """One step of a session.

    Attributes:
        title: What is done, as a heading.
        does: The same in two or three sentences.
        present: Who must be present.
        done: Whether the folder holds the outcome already.
        perform: Does it, or a part of it; called again as long as `done` is false.
        help: What to try when it fails.
        missing: What is still missing, or "".
    """

    title: Phrase
    does: Phrase
    present: Phrase
    done: bool
    perform: Callable[[], None]
    help: Phrase
    missing: Phrase | str = ""


def run_session(command: Phrase, mode: Mode, plan: Callable[[], Sequence[GuidedStep]]) -> None:
    """Lead through all steps that are not done, one after the other.

    Args:
        command: What to type to go on after an interruption.
        mode: Of the election; shown with every step.
        plan: Reads the folder and returns the steps; asked again after each.

    Raises:
        Refusal: Standard input is no terminal.
        SystemExit: Status 1, whoever sits here left before the end.
    """
    with leaving_cleanly(command):
        shown = ""
        while (following := _following(steps := _read(plan))) is not None:
            number, step = following
            title = spoken_text(step.title)
            if shown != title:
                _open_step(number, len(steps), step, mode)
            elif step.missing:
                tell("Still missing: {what}", what=step.missing)
            shown = title
            attempt(step.perform, help_text=step.help)


def _read(plan: Callable[[], Sequence[GuidedStep]]) -> Sequence[GuidedStep]:
    """Return the steps; where the folder cannot be read, say why and ask what to do."""
    found: list[Sequence[GuidedStep]] = []
    attempt(
        lambda: found.append(plan()),
        help_text=Phrase("The folder cannot be read as it is: mend what is named, then try again."),
    )
    return found[-1]


def _following(steps: Sequence[GuidedStep]) -> tuple[int, GuidedStep] | None:
    return next(((number, step) for number, step in enumerate(steps, 1) if not step.done), None)


def _open_step(number: int, total: int, step: GuidedStep, mode: Mode) -> None:
    heading(Phrase("Step {step} of {total} — {title}", step=number, total=total, title=step.title), mode)
    tell(step.does)
    tell("Present: {who}", who=step.present)
    if step.missing:
        tell("Still missing: {what}", what=step.missing)


@contextmanager
def leaving_cleanly(command: Phrase) -> Iterator[None]:
    """Make every way out of a session a clean one: Ctrl-C, end of input, a terminal that is closed.

    Args:
        command: What to type to go on.

    Raises:
        SystemExit: Status 1, for whoever leaves.
    """
    with keyboard(), handling(signal.SIGHUP, leave), handling(signal.SIGTERM, leave):
        try:
            yield
        except (KeyboardInterrupt, EOFError) as left:
            with suppress(OSError):  # the terminal may be gone
                say()
                tell("{left} To go on, type:", left=left.left if isinstance(left, Leave) else _KEPT)
                show_command(command)
            raise SystemExit(1) from None


def leave(*_: object) -> NoReturn:
    """Leave the session: from a menu, or on a signal."""
    raise Leave


def require_terminal(*commands: Phrase) -> None:
    """Refuse to ask where nobody can answer.

    Args:
        commands: What does the same unattended.

    Raises:
        Refusal: Standard input is no terminal.
    """
    if not sys.stdin.isatty():
        lines = " " + "; ".join(spoken_text(one) for one in commands)
        raise Refusal(
            spoken_text("A guided session needs a terminal. Unattended, use:{commands}", commands=lines)
        )


def attempt(
    action: Callable[[], object],
    *,
    help_text: Phrase,
    other: Phrase | None = None,
    instead: Phrase | None = None,
    later: Phrase = LATER,
) -> bool:
    """Do something; when it fails, say why in one sentence and ask what to do.

    Args:
        action: What is done.
        help_text: What to try when it fails.
        other: Name of the way out to another trustee, if there is one.
        instead: Who can act in the place of the trustee with whom it failed.
        later: Name of the way out of the session.

    Returns:
        Whether it was done; False if another trustee is wanted.

    Raises:
        Leave: Whoever sits here wants to go on later.
    """
    while True:
        try:
            with _telling_notices():
                action()
        except Back:
            if other is not None:
                return False
        except (EvoteError, OSError) as error:  # said, and tried again
            say_failure(error)
            if instead is not None:
                tell(instead)
        else:
            return True
        if _ask_what_now(help_text, other, later):
            return False


@contextmanager
def _telling_notices() -> Iterator[None]:
    """Say what a step has noticed when it ends, while the bureau can still act on it."""
    with gathered(alone=True) as noticed:
        try:
            yield
        finally:
            for sentence in noticed.sentences.values():
                tell("Note: {note}", note=sentence)
    leave_alone(noticed.left_alone)


def _ask_what_now(help_text: Phrase, another: Phrase | None, later: Phrase) -> bool:
    """Ask what to do after a failure; return whether another trustee is wanted."""
    try_again, help_me = Phrase("Try again"), Phrase("Help")
    ways = [try_again, *((another,) if another else ()), later, help_me]
    while (chosen := ways[choose("What now?", ways)]) is help_me:
        tell(help_text)
    if chosen is later:
        raise Leave
    return another is not None and chosen is another
