# SPDX-License-Identifier: GPL-3.0-or-later
"""Asking trustees for their share files and codes, and their operations on a share; for commands and sessions."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from dataclasses import dataclass, field
from pathlib import Path
from typing import Final

from evote.documents.bureau_members_text import describe_member
from evote.errors import ParameterError, StateError
from evote.manifest.regime import regime_of
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import read_share_files
from evote.office.trustee.api import Trustee
from evote.office.trustee.duties import DECRYPT
from evote.office.trustee.preparation import prepare_duty
from evote.office.trustee.task import Task
from evote.phrases import Phrase, printable
from evote.record.keys import KeyRecord, TrusteeRecord
from evote.record.operations_audit_log import ABANDONED
from evote.record.sealed_election_data import PublicElection
from evote.storage.files import is_folder
from evote.wizard.duty_dialogue import DutyDialogue
from evote.wizard.prompts import (
    confirm,
    progress_bar,
    show_failure,
    show_lines,
    tell,
    tell_in_terminal,
    waiting,
    working,
)
from evote.wizard.ui import GoBack, current_ui


def verify_duty(directory: Path, name: str, share_file: Path | None, workers: int | None = None) -> Task:
    """Prepare the signing of an act, or the decryption, with a progress bar."""
    title = Phrase("Verifying the record") if name == DECRYPT else Phrase("Verifying the acts to sign")
    with progress_bar(title) as progress:
        return prepare_duty(directory, name, share_file, workers=workers, progress=progress)


def read_out_act(directory: Path, name: str, workers: int | None) -> Task:
    """Verify and show an act that the bureau signs at this machine."""
    task = verify_duty(directory, name, None, workers)
    show_lines([Phrase("This is what the bureau signs:"), *task.lines])
    return task


def take_part_in_drill(trustee: Trustee) -> None:
    """Do a trustee's next part in the test decryption that checks the key shares before the vote, and report it."""
    with waiting("Processing the share"):
        contributed, posted = trustee.drill()
    if contributed:
        tell("{who} has contributed to the drill.", who=describe_member(trustee.person))
    if posted:
        tell("{who} has posted the drill shares.", who=describe_member(trustee.person))


def sign_act(task: Task, trustee: Trustee) -> None:
    """Sign a verified act, and report it."""
    sign_acts([task], trustee)


def sign_acts(tasks: Iterable[Task], trustee: Trustee) -> None:
    """Sign several verified acts, and report it once."""
    for task in tasks:
        trustee.perform(task)
    tell("Signed by {who}.", who=describe_member(trustee.person))


def destroy_share(
    trustee: Trustee, workers: int | None = None, *, by_hand: bool = False, abandoned: bool = False
) -> None:
    """Destroy a trustee's key share, and advise them to destroy the USB drive and any copies."""
    with progress_bar("Verifying the record first") as progress:
        path = trustee.destroy(by_hand=by_hand, workers=workers, progress=progress, abandoned=abandoned)
    if by_hand:
        tell("Destroy the medium now, in front of the bureau: the statement says that it is destroyed.")
    else:
        tell("The share of {name} has been overwritten and removed.", name=trustee.person.name)
    tell_in_terminal(
        "The statement is in {path}; evote collect brings it over from a trustee's machine.", path=path
    )
    tell(
        "USB sticks and solid-state disks may keep old copies of overwritten data, still protected by the activation "
        "code: destroy the stick itself, and the envelope with the code. Destroy other copies of the file too."
    )


RETENTION_ADVICE: Final = Phrase(
    "A works council's count must remain repeatable until any dispute is settled (code du travail, R2314-17). Each "
    "trustee keeps their share and activation code under seal. Ask the independent expert before destroying any."
)


def warn_before_destroying(election: PublicElection, abandoned: str = "") -> None:
    """Warn against destroying key shares that must be kept: for a works council, or during appeals."""
    if abandoned:
        tell(ABANDONED.filled(reason=abandoned))
        tell("Once the shares are destroyed, these ballots can never be counted.")
    if election.cancellation:
        tell("This vote is cancelled. Keep the share until no appeal against that is possible.")
    if regime_of(election.manifest).keeps_shares:
        tell(RETENTION_ADVICE)


def open_with_code(directory: Path, path: Path, keys: KeyRecord, trustee: TrusteeRecord) -> Trustee:
    """Ask for a trustee's activation code until it decrypts their key share file, and return the `Trustee`.

    Raises:
        GoBack: The trustee entered nothing.
        ParameterError: The file belongs to another key (KEY-8).
        FaultyTrustee: The share does not match its commitment (KEY-5).
    """
    while code := current_ui().ask_hidden(Phrase("Activation code for {name} (hidden):", name=trustee.name)):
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
    """Asks trustees for their key share files and activation codes, and remembers where the files were.

    Attributes:
        directory: The election folder.
        folder: The folder of the share file that was used last.
        files: Each trustee's share file, by trustee id.
        dialogue: Asks for what signing and decrypting need besides.
        warned: Whether the bureau has accepted the risk of opening shares of a dealerless key on one machine.
    """

    directory: Path
    folder: Path | None = None
    files: dict[str, Path] = field(default_factory=dict)
    warned: bool = False
    dialogue: DutyDialogue = field(default_factory=DutyDialogue)

    def ask_share_file(self, keys: KeyRecord, trustee: TrusteeRecord) -> Path:
        """Ask a trustee for their key share file; if they give a folder, find their file for this key in it."""

        def find(folder: Path) -> Path | None:
            for path, file in read_share_files(folder):
                if (file.header.trustee, file.header.keys) == (trustee.id, keys.digest()):
                    return path
            return None

        known = self.files.get(trustee.id) or (find(self.folder) if self.folder else None)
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
        """Ask a trustee for their key share file and activation code, decrypt the share, and return the `Trustee`.

        The share's owner (KEY-8) and its public commitment (KEY-5) are checked.

        `verify` runs before and after they type, and raises if another window has changed their task. `GoBack` is
        raised if the trustee gives up.
        """
        verify()
        if keys.is_distributed and not self.warned:
            self.warned = confirm(
                "No machine has had this key. One on which a quorum opens their shares could keep it, and read every "
                "ballot. Open shares here all the same?"
            )
            if not self.warned:
                raise GoBack
        current_ui().set_current_person(describe_member(trustee))
        path = self.ask_share_file(keys, trustee)
        file = read_share_file(path)
        if file.header.trustee != trustee.id:
            raise ParameterError(
                "{path} is the share file of {name}, not of {wanted}.",
                path=printable(path),
                name=file.header.name,
                wanted=trustee.name,
                check="KEY-8",
                subject=trustee.id,
            )
        unlocked = open_with_code(self.directory, path, keys, trustee)
        verify()
        self.folder, self.files[trustee.id] = path.parent, path
        tell("The share of {who} is valid.", who=describe_member(trustee))
        return unlocked
