# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a guided session (key ceremony, count) in a background thread that waits for answers from web requests.

Nothing of it is stored. After an interruption, the session finds its place again from the election's folder.
"""

from __future__ import annotations

import logging
import secrets
import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any, Final, Literal

from django.utils import translation
from django.utils.translation import gettext_lazy as _

from evote._core.manifest.model import Election
from evote.errors import EvoteError
from evote.languages import Language, describe_error, using_zone
from evote.office.wizard.runner import QuitSession
from evote.verify.log_audit import Progress
from voting_site.desk.election_folders import DeskElection
from voting_site.desk.ids_to_titles_in_messages import with_names

Shape = Literal["text", "list", "digest", "command", "failure", "right", "wrong"]
Answer = Mapping[str, Any]
_PROMPT_WAIT_SECONDS: Final = 0.7
"""How long a request waits for the next prompt before it shows a progress page."""


@dataclass(frozen=True)
class OutputLine:
    """One item of output of a guided session, such as the key ceremony; it is translated when it is shown."""

    shape: Shape
    content: Any


@dataclass(frozen=True)
class Prompt:
    """A question to the user that a guided session, such as the key ceremony, is waiting to have answered.

    Attributes:
        kind: The name of the template that shows it.
        serial: Sent back with the answer, so that a second click or another tab cannot answer a later prompt.
    """

    kind: str
    text: object = ""
    details: Mapping[str, Any] = field(default_factory=dict, repr=False)
    serial: str = field(default_factory=lambda: secrets.token_hex(8))


@dataclass
class WorkProgress:
    """The title and progress of a long operation; `total` is 0 if it is unknown."""

    title: object
    done: int = 0
    total: int = 0


class WizardThread:
    """A guided session (key ceremony or count) that runs in a thread, and the state it shares with web requests.

    Attributes:
        does: The description of the current step.
        who: The person who is called to the keyboard, if any.
        lines: The output since the last answer.
        earlier: The earlier output of the current step.
        warning: A warning that every page of the session repeats.
        onward: The election and page to redirect to once the session has ended.
    """

    def __init__(
        self, desk_election: DeskElection, language: Language, title: object, election: Election
    ) -> None:
        self.election = election  # as it was at the start: its USB drive may be unplugged meanwhile
        self.desk_election, self.language, self.title = desk_election, language, title
        self.does: object = ""
        self.steps: list[object] = []
        self.warning = ""
        self.who: object = ""
        self.lines: list[OutputLine] = []
        self.earlier: list[OutputLine] = []
        self.question: Prompt | None = None
        self.work: WorkProgress | None = None
        self.onward = desk_election, "election"
        self.ended = False
        self._answer: Answer | None = None
        self._leaving = False
        self._changed = threading.Condition()

    @property
    def step_states(self) -> list[tuple[str, object]]:
        """Pairs of CSS class ("done", "now" or "") and title for each step of the guided session (wizard)."""
        now = self.steps.index(self.title)
        return [
            ("done" if index < now else "now" * (index == now), line) for index, line in enumerate(self.steps)
        ]

    def start(self, session: Callable[[], object]) -> None:
        """Start a guided session (wizard) in a background thread, and wait briefly for its first prompt."""
        threading.Thread(target=self._run, args=(session,), daemon=True).start()
        self.wait_for_prompt()

    def _run(self, session: Callable[[], object]) -> None:
        try:
            with translation.override(self.language), using_zone(self.desk_election.notes.zone):
                self._attempt(session)
            if self.lines and not self._leaving:
                self.who = ""
                self.ask("continue")
        except QuitSession:
            pass
        finally:
            with self._changed:
                self.ended, self.question = True, None
                self._changed.notify_all()

    def _attempt(self, session: Callable[[], object]) -> None:
        try:
            session()
        except QuitSession as left:
            self.lines = [] if left.work_is_saved else [OutputLine("text", left.message)]
            self._leaving = not self.lines
        except (EvoteError, OSError) as error:
            self.say("failure", describe_error(error))
        except Exception as error:  # noqa: BLE001 - its text or traceback could hold a code
            logging.getLogger("voting_site").error("A session stopped: %s", type(error).__name__)  # noqa: TRY400
            self.say(
                "failure", _("The program stopped unexpectedly. What was done so far is saved: start again.")
            )

    def say(self, shape: Shape, content: object) -> None:
        """Append an item to the guided session's output, with the ids of contests and lists replaced by titles."""
        self.lines.append(
            OutputLine(shape, content if shape == "command" else with_names(content, self.election))
        )

    def ask(self, kind: str, text: object = "", **details: Any) -> Answer:
        """Show the user a prompt, block until they submit its form, and return the answer.

        Raise QuitSession if the user pauses the guided session instead.
        """
        with self._changed:
            self.question = Prompt(kind, text, details)
            self._changed.notify_all()
            self._changed.wait_for(lambda: self._answer is not None or self._leaving)
            answer, self._answer, self.question = self._answer, None, None
        if answer is None:
            raise QuitSession
        self.earlier += self.lines
        self.lines = []
        return answer

    def rest(self, seconds: float) -> None:
        """Sleep for some seconds; raise QuitSession if the user pauses the guided session meanwhile."""
        with self._changed:
            if self._changed.wait_for(lambda: self._leaving, seconds):
                raise QuitSession

    @contextmanager
    def working(self, title: object) -> Iterator[Progress]:
        """Show a progress page during the `with` block, and yield the callback that updates it."""
        outer, work = self.work, WorkProgress(title)

        def report(_what: str, done: int, total: int) -> None:
            work.done, work.total = done, total

        self.work = work
        try:
            yield report
        finally:
            self.work = outer

    def answer(self, serial: str, answer: Answer) -> None:
        """Pass the user's answer to the waiting guided session, unless `serial` is not that of its current prompt."""
        with self._changed:
            if self.question is None or self.question.serial != serial:
                return
            self._answer, self.question = answer, None
            self._changed.notify_all()
        self.wait_for_prompt()

    def leave(self) -> None:
        """Ask the guided session (wizard) to stop at its current or next prompt."""
        with self._changed:
            self._leaving, self.question = True, None
            self._changed.notify_all()
        self.wait_for_prompt()

    def wait_for_prompt(self) -> None:
        """Wait briefly until the guided session (wizard) shows its next prompt or ends."""
        with self._changed:
            self._changed.wait_for(lambda: self.question or self.ended, _PROMPT_WAIT_SECONDS)


wizards: dict[DeskElection, WizardThread] = {}
"""The latest guided session of each election."""


def running_wizard(desk_election: DeskElection) -> WizardThread | None:
    """Return the guided session (such as key ceremony or count) that is running for an election, or None."""
    found = wizards.get(desk_election)
    return None if found is None or found.ended else found
