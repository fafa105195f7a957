# SPDX-License-Identifier: GPL-3.0-or-later
"""What a guided session needs from the terminal or page that shows it."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from pathlib import Path
from typing import TYPE_CHECKING, Final, Literal, Protocol

from evote.languages import Language
from evote.phrases import Phrase

if TYPE_CHECKING:  # every command loads this module
    from evote.manifest import Mode
    from evote.verify.log_audit import Progress
    from evote.verify.report import Report

PathPurpose = Literal["roll", "exchange", "share"]
"""What a path is for: the roll's table, a stick that carries public files, or the folder for one holder's share."""
ShareFinder = Callable[[Path], Path | None]
"""Returns the share file that is wanted, if a folder holds it."""


class GoBack(Exception):
    """The user cancels a question and returns to the previous menu."""


class RemarksDraft(Protocol):
    """The bureau's observations for the minutes, kept in the election folder while they are typed."""

    def load_draft(self) -> str:
        """Return the text so far, including that of an interrupted session."""

    def save_draft(self, text: str) -> None:
        """Replace the text so far."""


class WizardUI(ABC):
    """Shows what a session says, and asks its questions. Any question may raise `Leave`."""

    is_terminal: bool

    @property
    @abstractmethod
    def language(self) -> Language:
        """The language of texts that the session publishes."""

    @abstractmethod
    def begin_step(self, title: Phrase, description: Phrase, mode: Mode, steps: Sequence[Phrase]) -> None:
        """Begin a step; `steps` has the titles of all, or none if there is only this one."""

    @abstractmethod
    def set_current_person(self, who: Phrase) -> None:
        """Note that the next questions are for one person."""

    @abstractmethod
    def show_text(self, text: Phrase) -> None:
        """Show a paragraph."""

    @abstractmethod
    def show_list(self, items: Sequence[Phrase | str]) -> None:
        """Show a list."""

    @abstractmethod
    def show_digest(self, digest: bytes) -> None:
        """Show a fingerprint to read aloud."""

    @abstractmethod
    def show_command(self, command: Phrase) -> None:
        """Show a command to type."""

    @abstractmethod
    def show_failure(self, sentence: Phrase) -> None:
        """Say that something did not work."""

    @abstractmethod
    def show_check(self, item: object, found: object, *, right: bool) -> None:
        """Show an item of a checklist, with what was found or what is wrong."""

    @abstractmethod
    def show_report(self, report: Report) -> None:
        """Show what a verification found."""

    @abstractmethod
    def waiting(self, title: Phrase) -> AbstractContextManager[None]:
        """Show that work of unknown length is going on."""

    @abstractmethod
    def progress(self, title: Phrase) -> AbstractContextManager[Progress]:
        """Show how far work has come, as the yielded function reports it."""

    @abstractmethod
    def pause(self, seconds: float) -> None:
        """Do nothing for a moment, during which the user may leave."""

    @abstractmethod
    def confirm(self, question: Phrase) -> bool:
        """Ask for yes or no, with no default."""

    @abstractmethod
    def choose(self, question: Phrase, entries: Sequence[Phrase]) -> int:
        """Offer a menu, and return the index of the choice."""

    @abstractmethod
    def ask(self, question: Phrase) -> str:
        """Ask for a line of text."""

    @abstractmethod
    def ask_hidden(self, question: Phrase) -> str:
        """Ask for a secret, which may be empty."""

    @abstractmethod
    def ask_new_secret(self, question: Phrase) -> str:
        """Ask for a secret twice."""

    @abstractmethod
    def ask_new_code(self, name: str, verify: Callable[[str], None]) -> str:
        """Let a holder choose a code that `verify` accepts, or take a random one (KEY-13)."""

    @abstractmethod
    def ask_remarks(self, remarks: RemarksDraft) -> str:
        """Let the bureau write its observations, saving them as it types."""

    @abstractmethod
    def ask_path(self, question: Phrase, purpose: PathPurpose) -> Path:
        """Ask for a file or folder; raise `GoBack` if the user cancels."""

    @abstractmethod
    def ask_share_file(self, question: Phrase, known: Path | None, find: ShareFinder) -> Path:
        """Ask for a share file or its folder; raise `GoBack` if the user cancels."""

    @abstractmethod
    def wait_for_usb_drive(self, who: Phrase) -> None:
        """Let somebody plug in their stick."""

    @abstractmethod
    def deliver_share(self, who: Phrase, share: Path) -> None:
        """Say where a holder's share was written, or let them take it from there."""

    @abstractmethod
    def is_temporary_copy(self, share: Path) -> bool:
        """Tell whether `ask_share` returned a copy, so that erasing it leaves the holder's file."""


_current: Final = ContextVar[WizardUI]("front")


def current_ui() -> WizardUI:
    """Return the front of this thread."""
    return _current.get()


@contextmanager
def using_ui(chosen: WizardUI) -> Iterator[None]:
    """Speak through a front in this block."""
    token = _current.set(chosen)
    try:
        yield
    finally:
        _current.reset(token)
