# SPDX-License-Identifier: GPL-3.0-or-later
"""Calling trustees to the machine in a guided session, and asking for their share files and activation codes."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
from pathlib import Path

from evote._core.record.keys import KeyRecord, TrusteeRecord
from evote.errors import EvoteError, ParameterError, StateError
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import read_share_files
from evote.office.ceremony.share_locations import read_share_locations, remember_share_locations
from evote.office.documents.bureau_members_text import describe_member
from evote.office.organiser_api import Office
from evote.office.trustee.api import Trustee
from evote.office.trustee.task import Task
from evote.office.wizard.duty_dialogue import DutyDialogue
from evote.office.wizard.open_shares import close_shares, take_share, with_open_share
from evote.office.wizard.prompts import confirm, show_failure, tell, tell_in_terminal, working
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase, printable
from evote.storage.files import is_folder


def open_with_code(
    directory: Path,
    path: Path,
    keys: KeyRecord,
    trustee: TrusteeRecord,
    verify_file: Callable[[], None] = lambda: None,
) -> Trustee:
    """Ask for a trustee's activation code until it decrypts their key share file, and return the `Trustee`.

    `verify_file` runs once a code is typed, before it is used.

    Raises:
        GoBack: The trustee entered nothing.
        ParameterError: The file belongs to another key (KEY-8).
        FaultyTrustee: The share does not match its commitment (KEY-5).
    """
    while code := current_ui().ask_hidden(Phrase("Activation code for {name} (hidden):", name=trustee.name)):
        verify_file()
        try:
            with working("Opening the share: this takes a few seconds."):
                return Trustee.open(directory, path, code, keys=keys)
        except StateError as error:
            show_failure(error)
            tell_in_terminal("Type the code again. To go back, just press Enter.")
    raise GoBack


class ConcurrentChange(Exception):
    """Another window changed the election key, or the act to be signed, while this guided session was working on it."""


@dataclass(slots=True)
class SharePrompt:
    """Calls trustees, asks for their key share files and activation codes, and remembers where the files were.

    Attributes:
        directory: The election folder.
        folder: The folder of the share file that was used last.
        files: Each trustee's share file in this session, by trustee id.
        dialogue: Asks for what signing and decrypting need besides.
        warned: Whether the bureau has accepted the risk of opening shares of a dealerless key on one machine.
        remembers: Whether the files' locations are kept in the election folder. Only then is anybody called.
        accepts_machine: Tells, before each code, whether the committee lets trustees type theirs on this machine.
    """

    directory: Path
    folder: Path | None = None
    files: dict[str, Path] = field(default_factory=dict)
    warned: bool = False
    dialogue: DutyDialogue = field(default_factory=DutyDialogue)
    remembers: bool = False
    accepts_machine: Callable[[], bool] = lambda: True
    _called: Path | None = None  # the file of the trustee who is being called
    _prefers_menu: bool = False
    _passed_over: set[str] = field(default_factory=set)
    _common_folders: set[Path] = field(default_factory=set)

    @classmethod
    def at(cls, office: Office) -> SharePrompt:
        """Return the prompt of the office's own machine."""
        return cls(office.folder, dialogue=DutyDialogue.at(office), remembers=True)

    def remember(self, keys: KeyRecord, files: Mapping[str, Path]) -> None:
        """Remember where these trustees' share files are, for later sessions too."""
        self.files.update(files)
        if self.remembers:
            lasting = {who: path for who, path in files.items() if not current_ui().is_temporary_copy(path)}
            remember_share_locations(self.directory, keys, lasting)

    def _locations(self, keys: KeyRecord) -> dict[str, Path]:
        found = read_share_locations(self.directory, keys) if self.remembers else {}
        return {trustee: _shortened(path) for trustee, path in found.items()}

    def can_call(self, keys: KeyRecord, due: Iterable[TrusteeRecord]) -> list[TrusteeRecord]:
        """Return those of the trustees whose share file this machine knows; substitutes come only from a menu."""
        if keys.is_distributed and not self.warned:  # such shares belong on their trustees' own machines
            return []
        known = self._locations(keys)
        return [trustee for trustee in due if trustee.id in known and trustee.role != "substitute"]

    def call_everybody_again(self) -> None:
        """Resume the calls after a menu, and include the trustees who did not come."""
        self._prefers_menu = False
        self._passed_over.clear()

    def call_next(
        self,
        keys: KeyRecord,
        due: Iterable[TrusteeRecord],
        announcement: Phrase,
        turn: Callable[[TrusteeRecord], bool],
    ) -> bool:
        """Call the first trustee who is due, and run their `turn`; return False if a menu must be shown instead.

        `turn` tells whether it succeeded. A trustee who does not come is not called again until they have come from a
        menu, and nobody is called until somebody has: the bureau may be working with files on a stick.
        """
        waiting = [trustee for trustee in self.can_call(keys, due) if trustee.id not in self._passed_over]
        if self._prefers_menu or not waiting:
            return False
        known = self._locations(keys)
        plugged_in = [trustee for trustee in waiting if _is_plugged_in(known[trustee.id], keys, trustee)]
        trustee = (plugged_in or waiting)[0]
        current_ui().set_current_person(describe_member(trustee))
        tell(announcement.filled(who=describe_member(trustee)))
        self._called = known[trustee.id]
        try:
            if not turn(trustee):
                self._prefers_menu = True
                self._passed_over.add(trustee.id)
        finally:
            self._called = None
        return True

    def ask_share_file(self, keys: KeyRecord, trustee: TrusteeRecord) -> Path:
        """Ask a trustee for their key share file; if they give a folder, find their file for this key in it."""

        def find(folder: Path) -> Path | None:
            for path, file in read_share_files(folder):
                if (file.header.trustee, file.header.keys) == (trustee.id, keys.digest()):
                    return path
            return None

        known = self.files.get(trustee.id) or self._locations(keys).get(trustee.id)
        known = known or (find(self.folder) if self.folder else None)
        path = current_ui().ask_share_file(Phrase("Share file of {name}:", name=trustee.name), known, find)
        if not is_folder(path):
            file = read_share_file(path)
            void = file.header.trustee == trustee.id and file.header.keys != keys.digest()
            # A new key's share is saved next to the old one.
            return (find(path.parent) if void else None) or path
        # Another trustee's file is returned too, so that the owner of a mixed-up USB drive can be named.
        others = [share_path for share_path, _ in read_share_files(path)]
        return find(path) or (others[0] if len(others) == 1 else path / f"{trustee.id}.share")

    def open_share(
        self, keys: KeyRecord, trustee: TrusteeRecord, verify: Callable[[], None] = lambda: None
    ) -> Trustee:
        """Ask a trustee for their activation code, and their file unless they were called; return the `Trustee`.

        The share's owner (KEY-8) and its public commitment (KEY-5) are checked.

        `verify` runs before and after they type, and raises if another window has changed their task. `GoBack` is
        raised if the trustee gives up.
        """
        expected, self._called = self._called, None  # a second attempt asks for the file
        verify()
        if keys.is_distributed and not self.warned:
            self.warned = confirm(
                "This key was made without a dealer. A machine on which a quorum opens their shares could keep it, "
                "and read every ballot. Open shares here all the same?"
            )
            if not self.warned:
                raise GoBack
        if not self.warned and not self.accepts_machine():  # the question above is the graver one
            raise GoBack
        current_ui().set_current_person(describe_member(trustee))
        if expected is not None and current_ui().is_terminal:
            # The stick need not be plugged in until the code is typed. A page looks for the stick by itself.
            path = expected
            self._warn_of_common_folder(keys, path)
            _call_for_stick(path, keys, trustee)
            tell("Press Enter for the menu.")
        else:
            path = self.ask_share_file(keys, trustee)
            _verify_owner(path, trustee)
            if expected is not None:
                self._warn_of_common_folder(keys, path)
                tell("For another trustee or the other choices, go back.")
        unlocked = open_with_code(self.directory, path, keys, trustee, partial(_verify_owner, path, trustee))
        verify()
        if expected is not None:  # the stick may have come after the question
            self._warn_of_common_folder(keys, path)
        self.folder = path.parent
        self.remember(keys, {trustee.id: path})
        self._prefers_menu = False
        self._passed_over.discard(trustee.id)
        tell("The share of {who} is valid.", who=describe_member(trustee))
        return unlocked

    def use_open_share(
        self, task: Task, due: Collection[TrusteeRecord], question: Phrase, work: Callable[[Trustee], object]
    ) -> bool:
        """Ask a trustee whose share is still open whether it may do `work`; return False if none is open for the task.

        The task's lines must have been shown. If the trustee says no, every open share is closed.
        """
        waiting = [trustee for trustee in with_open_share(task) if trustee in due]
        if not waiting:
            return False
        trustee = waiting[0]
        keys = task.election.keys
        path = self.files[trustee.id]
        current_ui().set_current_person(describe_member(trustee))
        if current_ui().is_terminal:
            _call_for_stick(path, keys, trustee)
        if not confirm(question.filled(name=trustee.name)):
            close_shares()
            tell("All shares are closed. Each trustee will type their code again.")
            return True
        # The record of what a share has decrypted lies beside its file (SHR-5), so the stick must be here.
        if not _is_plugged_in(path, keys, trustee):
            path = self.ask_share_file(keys, trustee)
            _verify_owner(path, trustee)
        if not _is_plugged_in(path, keys, trustee):
            raise StateError("{path} is a share of another key.", path=printable(path), check="KEY-8")
        opened = take_share(trustee, task)
        if opened is None:
            tell("The share was closed meanwhile, so its code is needed again.")
        else:
            work(replace(opened, file=path))
        return True

    def _warn_of_common_folder(self, keys: KeyRecord, path: Path) -> None:
        """Warn, once in a session, if a share file that nobody had to name lies beside other trustees'."""
        names: set[str] = set()
        with suppress(EvoteError):  # opening the file will say what is wrong with its folder
            files = read_share_files(path.parent)
            names = {file.header.name for _, file in files if file.header.keys == keys.digest()}
        if len(names) > 1 and path.parent not in self._common_folders:
            self._common_folders.add(path.parent)
            tell(
                "Warning: {folder} holds the shares of {names}. Whoever has this folder lacks only their codes. Each "
                "trustee should keep their share on their own USB stick.",
                folder=printable(path.parent),
                names=", ".join(sorted(names)),
            )


def _is_plugged_in(path: Path, keys: KeyRecord, trustee: TrusteeRecord) -> bool:
    """Tell whether this trustee's share file for the key can be read at a path."""
    try:
        header = read_share_file(path).header
    except (EvoteError, OSError):  # opening the share will say why
        return False
    return (header.trustee, header.keys) == (trustee.id, keys.digest())


def _call_for_stick(path: Path, keys: KeyRecord, trustee: TrusteeRecord) -> None:
    if not _is_plugged_in(path, keys, trustee):
        tell("Plug in your USB stick, for {path}.", path=printable(path))


def _verify_owner(path: Path, trustee: TrusteeRecord) -> None:
    """Raise an `EvoteError` unless the path is this trustee's share file."""
    header = read_share_file(path).header
    if header.trustee != trustee.id:
        raise ParameterError(
            "{path} is the share file of {name}, not of {wanted}.",
            path=printable(path),
            name=header.name,
            wanted=trustee.name,
            check="KEY-8",
            subject=trustee.id,
        )


def _shortened(path: Path) -> Path:
    """Return a path below the working folder as the user would type it."""
    with suppress(OSError, ValueError):  # it is elsewhere, or the working folder is gone
        return path.relative_to(Path.cwd())
    return path
