# SPDX-License-Identifier: GPL-3.0-or-later
"""A guided session as pages: it runs in a thread of its own, and waits there for each answer.

Nothing of it is stored. After any interruption the session reads from the election's folder where it was.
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

from evote.errors import EvoteError
from evote.languages import Language, in_zone
from evote.manifest import Election
from evote.verify.log_audit import Progress
from evote.wizard.prompts import describe_error
from evote.wizard.runner import QuitSession
from voting_site.desk.display_names import with_names
from voting_site.desk.elections import Dossier

Shape = Literal["text", "list", "digest", "command", "failure", "right", "wrong"]
Answer = Mapping[str, Any]
_PATIENCE: Final = 0.7  # seconds to wait for the next question before showing progress


@dataclass(frozen=True)
class Line:
    """Something that the session said; it is translated when it is shown."""

    shape: Shape
    content: Any


@dataclass(frozen=True)
class Question:
    """What the session waits for.

    Attributes:
        kind: Names its template.
        serial: Sent back with the answer, so that a second click or another tab answers nothing else.
    """

    kind: str
    text: object = ""
    details: Mapping[str, Any] = field(default_factory=dict, repr=False)
    serial: str = field(default_factory=lambda: secrets.token_hex(8))


@dataclass
class Work:
    """What takes time, and how far it has come if that is known."""

    title: object
    done: int = 0
    total: int = 0


class Conversation:
    """What a page shows of a running session. Requests read it, and hand in answers.

    Attributes:
        lines: What was said since the last answer.
        earlier: What was said before, in this step.
        warning: What every page of the session repeats.
        onward: The election and page to go to once it has ended.
    """

    def __init__(self, dossier: Dossier, language: Language, title: object, election: Election) -> None:
        self.election = election  # as it was at the start: its stick may be unplugged meanwhile
        self.dossier, self.language, self.title = dossier, language, title
        self.does: object = ""
        self.steps: list[object] = []
        self.warning = ""
        self.who: object = ""
        self.lines: list[Line] = []
        self.earlier: list[Line] = []
        self.question: Question | None = None
        self.work: Work | None = None
        self.onward = dossier, "election"
        self.ended = False
        self._answer: Answer | None = None
        self._leaving = False
        self._changed = threading.Condition()

    @property
    def way(self) -> list[tuple[str, object]]:
        """The session's steps, each marked `done`, `now` or not at all."""
        now = self.steps.index(self.title)
        return [("done" if at < now else "now" * (at == now), one) for at, one in enumerate(self.steps)]

    def start(self, session: Callable[[], object]) -> None:
        """Run a session until it ends, or until somebody leaves it."""
        threading.Thread(target=self._run, args=(session,), daemon=True).start()
        self.settle()

    def _run(self, session: Callable[[], object]) -> None:
        try:
            with translation.override(self.language), in_zone(self.dossier.notes.zone):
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
            self.lines = [] if left.work_is_saved else [Line("text", left.message)]
            self._leaving = not self.lines
        except (EvoteError, OSError) as error:
            self.say("failure", describe_error(error))
        except Exception as error:  # noqa: BLE001 - its text or traceback could hold a code
            logging.getLogger("voting_site").error("A session stopped: %s", type(error).__name__)  # noqa: TRY400
            self.say(
                "failure", _("The program stopped unexpectedly. What was done so far is saved: start again.")
            )

    def say(self, shape: Shape, content: object) -> None:
        """Add a line."""
        self.lines.append(Line(shape, content if shape == "command" else with_names(content, self.election)))

    def ask(self, kind: str, text: object = "", **details: Any) -> Answer:
        """Wait for the form of a page; raise `Leave` if the session is paused instead."""
        with self._changed:
            self.question = Question(kind, text, details)
            self._changed.notify_all()
            self._changed.wait_for(lambda: self._answer is not None or self._leaving)
            answer, self._answer, self.question = self._answer, None, None
        if answer is None:
            raise QuitSession
        self.earlier += self.lines
        self.lines = []
        return answer

    def rest(self, seconds: float) -> None:
        """Wait for something else than an answer; raise `Leave` if the session is paused meanwhile."""
        with self._changed:
            if self._changed.wait_for(lambda: self._leaving, seconds):
                raise QuitSession

    @contextmanager
    def working(self, title: object) -> Iterator[Progress]:
        """Show that work is going on, and yield a function that says how far it has come."""
        outer, work = self.work, Work(title)

        def report(_what: str, done: int, total: int) -> None:
            work.done, work.total = done, total

        self.work = work
        try:
            yield report
        finally:
            self.work = outer

    def answer(self, serial: str, answer: Answer) -> None:
        """Answer the question with this serial, if it is still open."""
        with self._changed:
            if self.question is None or self.question.serial != serial:
                return
            self._answer, self.question = answer, None
            self._changed.notify_all()
        self.settle()

    def leave(self) -> None:
        """End the session at its next question."""
        with self._changed:
            self._leaving, self.question = True, None
            self._changed.notify_all()
        self.settle()

    def settle(self) -> None:
        """Wait a moment for the next question, or the end."""
        with self._changed:
            self._changed.wait_for(lambda: self.question or self.ended, _PATIENCE)


conversations: dict[Dossier, Conversation] = {}
"""The latest of each election."""


def running(dossier: Dossier) -> Conversation | None:
    """Return an election's session, unless it has ended."""
    found = conversations.get(dossier)
    return None if found is None or found.ended else found
