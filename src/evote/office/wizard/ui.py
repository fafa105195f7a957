# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface that a terminal or web page implements in order to show guided sessions."""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager
from contextvars import ContextVar
from pathlib import Path
from typing import TYPE_CHECKING, Final, Literal, Protocol

from evote.keys.activation_codes import as_new_code, readings_of
from evote.languages import Language
from evote.phrases import Phrase

if TYPE_CHECKING:  # every command loads this module
    from evote._core.manifest.model import Mode
    from evote.verify.log_audit import Progress
    from evote.verify.report import Report

PathPurpose = Literal["roll", "exchange", "share", "paper"]
"""What a path is for: the roll's file, a folder on a USB drive, one for a trustee's share, or a paper count's table."""
ShareFinder = Callable[[Path], Path | None]
"""Searches a folder for the share file that is needed, and returns it or None."""


class GoBack(Exception):
    """Raised by a `WizardUI` when the user cancels a question; the session returns to the previous menu."""


class RemarksDraft(Protocol):
    """The committee's observations for the minutes, kept in the election folder while they are typed."""

    def load_draft(self) -> str:
        """Return the committee's observations typed so far, including those of an interrupted session."""

    def save_draft(self, text: str) -> None:
        """Save this text as the committee's draft observations for the minutes, replacing the previous draft."""


class WizardUI(ABC):
    """The user interface of a guided session. Subclass it, implement every abstract method, and set `is_terminal`.

    Methods that ask block until the user answers; any method may raise `QuitSession`. Translate each `Phrase` with
    `evote.languages`, and escape it: it may hold names that people typed.

    Attributes:
        is_terminal: Whether the user can type commands; if not, the session leaves out advice about them.
    """

    is_terminal: bool

    @property
    @abstractmethod
    def language(self) -> Language:
        """The language in which the session writes texts that go into the public record."""

    @abstractmethod
    def begin_step(self, title: Phrase, description: Phrase, mode: Mode, steps: Sequence[Phrase]) -> None:
        """Show the heading of a new step of the guided session.

        `steps` has the titles of all steps, or is empty if there is just one.
        """

    @abstractmethod
    def set_current_person(self, who: Phrase) -> None:
        """Announce that the following questions are for one trustee, given as name and role."""

    @abstractmethod
    def show_text(self, text: Phrase) -> None:
        """Show a paragraph of text."""

    @abstractmethod
    def show_list(self, items: Sequence[Phrase | str]) -> None:
        """Show a list of items, which may be empty."""

    @abstractmethod
    def show_digest(self, digest: bytes, /) -> None:
        """Show a fingerprint to read aloud."""

    @abstractmethod
    def show_command(self, command: Phrase) -> None:
        """Show a shell command that the user should type."""

    @abstractmethod
    def show_failure(self, sentence: Phrase) -> None:
        """Show an error message."""

    @abstractmethod
    def show_check(self, item: object, found: object, *, right: bool) -> None:
        """Show the outcome of one check before sealing: its name, and what was found if `right`, or else what is wrong.

        `item` and `found` are phrases, errors or plain text.
        """

    @abstractmethod
    def show_report(self, report: Report) -> None:
        """Show the steps, failures and verdict of a record's verification."""

    @abstractmethod
    def waiting(self, title: Phrase) -> AbstractContextManager[None]:
        """Return a context manager that shows a busy indicator during its block."""

    @abstractmethod
    def progress(self, title: Phrase) -> AbstractContextManager[Progress]:
        """Return a context manager that shows a progress bar, and yields its callback (what, done, total)."""

    @abstractmethod
    def pause(self, seconds: float) -> None:
        """Sleep between two polls for key generation messages; raise `QuitSession` if the user has left."""

    @abstractmethod
    def confirm(self, question: Phrase) -> bool:
        """Ask for yes or no, with no default."""

    @abstractmethod
    def choose(self, question: Phrase, entries: Sequence[Phrase]) -> int:
        """Show a menu, and return the zero-based index of the entry chosen."""

    @abstractmethod
    def ask(self, question: Phrase) -> str:
        """Ask for a line of text."""

    def ask_receipts(self, question: Phrase) -> str:
        """Ask for voters' receipts, pasted as they came; "" if there are none.

        By default this is `ask`. Override it if that cannot take a text of several lines.
        """
        return self.ask(question)

    @abstractmethod
    def ask_hidden(self, question: Phrase) -> str:
        """Ask for a secret without showing it. An empty activation code means that the user goes back."""

    @abstractmethod
    def ask_new_secret(self, question: Phrase) -> str:
        """Ask for a new secret without showing it, and again until both entries match."""

    @abstractmethod
    def ask_new_code(self, name: str, verify: Callable[[str], None]) -> str:
        """Ask the trustee `name` for a new activation code, hidden and twice (KEY-13).

        `verify` raises an `EvoteError` for a weak code: show it and ask again.
        You may offer `evote.keys.random_code()`.
        """

    def _as_new_code(self, typed: str) -> str:
        """Return a new code as it is stored, so that a random one opens the share however it is typed."""
        return as_new_code(typed)

    def _is_same_code(self, code: str, again: str) -> bool:
        """Tell whether a second entry confirms a new code, as it does if it would open the share."""
        return code in readings_of(again)

    def show_new_code(self, name: str, code: str) -> None:
        """Show the trustee `name` their random activation code until they have written it down.

        By default it is shown like any other text. Override this to hide it afterwards, and to keep it out of logs.
        """
        self.show_text(Phrase("Code for {name}:", name=name))
        self.show_list([code])
        self.choose(Phrase("What now?"), [Phrase("I have written it down")])

    @abstractmethod
    def ask_remarks(self, remarks: RemarksDraft) -> str:
        """Let the committee edit its observations for the minutes, saving the draft text as it is typed.

        Return the final text, as `publishable_remarks` returns it.
        """

    @abstractmethod
    def ask_path(self, question: Phrase, purpose: PathPurpose) -> Path:
        """Ask for the path of a file or folder on this machine; raise `GoBack` if the user cancels."""

    @abstractmethod
    def ask_share_file(self, question: Phrase, known: Path | None, find: ShareFinder) -> Path:
        """Ask for a trustee's key share file or its folder; raise `GoBack` if the user cancels.

        `known` is the file to suggest, if any. `find` searches a folder, such as a USB drive, for the right file.
        """

    @abstractmethod
    def wait_for_usb_drive(self, who: Phrase) -> None:
        """Ask a trustee to plug in their USB drive; the question for its folder follows."""

    @abstractmethod
    def deliver_share(self, who: Phrase, share: Path) -> None:
        """Tell a trustee where their key share file was written, or let them download it from there."""

    @abstractmethod
    def is_temporary_copy(self, share: Path) -> bool:
        """Tell whether a key share file is only an uploaded copy, whose original the trustee must destroy."""


_current: Final = ContextVar[WizardUI]("front")


def current_ui() -> WizardUI:
    """Return the guided sessions' user interface that `using_ui` set for this thread."""
    return _current.get()


@contextmanager
def using_ui(chosen: WizardUI) -> Iterator[None]:
    """Send this thread's messages and questions to a user interface for the duration of the block."""
    token = _current.set(chosen)
    try:
        yield
    finally:
        _current.reset(token)
