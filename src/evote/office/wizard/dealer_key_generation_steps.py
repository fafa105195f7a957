# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided deal: choosing codes, generating the key, and writing each share to its trustee's medium."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import ExitStack, closing, suppress
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from typing import Final

from evote._core.manifest.draft import Draft
from evote._core.manifest.trustee_threshold_policy import Member
from evote._core.record.key_share import KeyShareFile
from evote._core.record.keys import KeyRecord
from evote.errors import EvoteError
from evote.office.ceremony.dealer_key_generation import verify_trustee_code
from evote.office.ceremony.interrupted_deal import was_deal_interrupted
from evote.office.ceremony.replaced_keys import label_share
from evote.office.ceremony.share_files import destroy_share_file, read_share_file
from evote.office.ceremony.share_handover import (
    hand_over,
    read_share_files,
    record_common_folder,
    unclaimed_share_files,
    write_share,
)
from evote.office.documents.bureau_members_text import describe_member
from evote.office.organiser_api import Office
from evote.office.wizard.dkg_menus import host_dkg
from evote.office.wizard.dkg_steps import CANCEL_DEAL, HELP_WRITING, DkgInterrupted, show_key_fingerprint
from evote.office.wizard.prompts import ask_folder, choose, confirm, tell, tell_in_terminal, waiting
from evote.office.wizard.runner import LATER, QuitSession, run_with_retry
from evote.office.wizard.share_prompt import SharePrompt
from evote.office.wizard.ui import GoBack, current_ui
from evote.phrases import Phrase, printable
from evote.storage.election.unsealed_key_record_reader import is_key_dealt, read_keys
from evote.storage.files import make_folder

HANDOVER_DESCRIPTION: Final = Phrase(
    "The share files are all in one folder, where one person could copy or lose them all. Each "
    "is copied to its trustee's USB stick, then overwritten in that folder."
)
_NO_KEY: Final = Phrase("There is no key yet: every trustee will choose a code again.")
_OLD_KEY: Final = Phrase(
    "No new key was created: the previous key remains valid, with its share files and codes."
)


def deal_guided(
    directory: Path, draft: Draft, visitors: SharePrompt, actor: str, before: KeyRecord | None
) -> None:
    """Guide the bureau through generating the election key and giving each trustee a share of it.

    `draft` is the checked draft manifest. The paths of the share files are recorded in `visitors`.

    Only `before`, the key that the bureau agreed to give up, may be replaced.

    Raises:
        StateError: The vote was opened (KEY-8).
        QuitSession: The bureau quit; the message says which key, if any, remains valid.
    """
    deal = _GuidedDeal(directory, draft, visitors, actor, before)
    try:
        with suppress(_NoDealerNeeded), closing(deal):
            Office(directory, actor).deal_keys(deal.ask_codes, deal.write_share, again=True)
    except (KeyboardInterrupt, EOFError) as left:
        if isinstance(left, DkgInterrupted) or current_keys(directory) != before:
            raise
        raise QuitSession(_OLD_KEY if before else _NO_KEY) from None
    visitors.remember(read_keys(directory), deal.written())
    if not deal.dealt_elsewhere:
        show_key_fingerprint(read_keys(directory))


def current_keys(directory: Path) -> KeyRecord | None:
    """Return the election's public key record, or None if no key has been generated yet."""
    return read_keys(directory) if is_key_dealt(directory) else None


class _NoDealerNeeded(Exception):
    """Cancels key generation on this machine: the trustees generated the key jointly, or another window already has."""


@dataclass
class _GuidedDeal:
    """The dialogues with the bureau while the election key is generated and split among the trustees.

    `Office.deal_keys` calls them while it holds the dealing lock.
    """

    directory: Path
    draft: Draft
    visitors: SharePrompt
    actor: str
    before: KeyRecord | None
    dealt_elsewhere: bool = False
    _common_folder: Path | None = None
    _files: dict[str, KeyShareFile] = field(default_factory=dict)
    _spinner: ExitStack = field(default_factory=ExitStack)

    def ask_codes(self) -> dict[str, str]:
        """Ask how to generate the election key and where its shares go, then ask for each trustee's activation code."""
        if current_keys(self.directory) != self.before:
            tell("A key has been dealt in another window; the session continues with that one.")
            self.dealt_elsewhere = True
            raise _NoDealerNeeded
        if was_deal_interrupted(self.directory):  # the office's notices are shown only after the step
            tell(
                "The last ceremony was interrupted: every trustee chooses a code again, and gets a new share."
            )
        separate = Phrase("To each trustee's USB stick or folder in turn (recommended)")
        together = Phrase("All into one folder, to be handed out afterwards")
        in_a_circle = Phrase(
            "Do without a dealer: the trustees make the key together, each on their own machine"
        )
        tell(
            "As the dealer, this machine has the whole key for a moment, and you trust it to forget. With no dealer, "
            "you trust that fewer than half of the participants cheat."
        )
        chosen = choose("Where do the share files go?", (separate, together, in_a_circle))
        if chosen == 2:
            host_dkg(self.directory, self.draft, self.actor)
            raise _NoDealerNeeded
        if chosen == 1:
            self._common_folder = ask_folder("Folder for all share files:", "exchange")
            make_folder(self._common_folder)  # before anybody types a code
            record_common_folder(self.directory, self._common_folder)
        codes = _ask_codes(self.draft)
        tell_in_terminal("This can take a minute or two.")
        self._spinner.enter_context(waiting("Creating the key"))
        return codes

    def write_share(self, file: KeyShareFile) -> Path:
        """Write one trustee's key share file and return its path, offering to retry on failure."""
        self._spinner.close()
        _, member = self.draft.policy.find(file.header.trustee)
        self._files[member.id] = file

        def write() -> None:
            folder = self._common_folder or _ask_folder_of(member)
            path = write_share(file, folder)
            label_share(path, file.header.keys, self.draft)
            self.visitors.folder, self.visitors.files[member.id] = folder, path
            current_ui().deliver_share(describe_member(member), path)

        run_with_retry(write, help_text=HELP_WRITING, later=CANCEL_DEAL)
        return self.visitors.files[member.id]

    def written(self) -> dict[str, Path]:
        """Return the share files that this deal wrote, by trustee id."""
        return {trustee: self.visitors.files[trustee] for trustee in self._files}

    def close(self) -> None:
        """Stop the spinner; if the new election key was not saved, delete its share files where still reachable."""
        self._spinner.close()
        saved = current_keys(self.directory) if self._files else None
        if all(saved and saved.digest() == file.header.keys for file in self._files.values()):
            return
        for trustee, file in self._files.items():
            with suppress(KeyError, EvoteError, OSError):  # not written, or its USB drive is unplugged
                if read_share_file(self.visitors.files[trustee]) == file:
                    destroy_share_file(self.visitors.files[trustee])
                    del self.visitors.files[trustee]
        tell(
            "This deal is void. Its share files are useless and are removed from any stick still plugged in."
        )


def _ask_codes(draft: Draft) -> dict[str, str]:
    tell(
        "Each trustee now chooses an activation code. The others look away: nobody else must learn it. "
        "Without it the share is worthless, so keep it in a sealed envelope."
    )
    chosen: dict[str, str] = {}
    for _, member in draft.policy.members:
        current_ui().set_current_person(describe_member(member))
        tell_in_terminal("Your turn, {who}.", who=describe_member(member))
        chosen[member.id] = current_ui().ask_new_code(
            member.name, partial(verify_trustee_code, member, others=chosen, draft=draft)
        )
    return chosen


def _ask_folder_of(member: Member) -> Path:
    """Ask where to write a trustee's key share file, with a confirmation if the folder holds somebody else's share."""
    current_ui().wait_for_usb_drive(describe_member(member))
    while True:
        folder = ask_folder("Folder on that stick:", "share")
        others = {
            file.header.name for _, file in read_share_files(folder) if file.header.trustee != member.id
        }
        if not others or confirm(
            Phrase(
                "{folder} holds the share of {others}. Write the share of {name} there anyway?",
                folder=printable(folder),
                others=", ".join(sorted(others)),
                name=member.name,
            )
        ):
            return folder


def hand_over_guided(directory: Path, draft: Draft, visitors: SharePrompt) -> bool:
    """Let one trustee take their key share file from the folder that holds them all; return False if postponed."""
    left = [
        (draft.policy.find(file.header.trustee)[1], path, file)
        for path, file in unclaimed_share_files(directory).items()
    ]
    not_now = Phrase("Not now: continue and remind me later")
    takers = [Phrase("{who} takes their share", who=describe_member(member)) for member, _, _ in left]
    ways = [*takers, not_now, LATER]
    chosen = choose("Who is next?", ways)
    if ways[chosen] is LATER:
        raise QuitSession
    if ways[chosen] is not_now:
        return False
    member, source, file = left[chosen]
    with suppress(GoBack):
        take = partial(current_ui().deliver_share, describe_member(member))
        path = hand_over(source, file, _ask_folder_of(member), take)
        visitors.remember(read_keys(directory), {member.id: path})
    if not unclaimed_share_files(directory):
        tell(
            "Every trustee has their share, and those in {folder} are overwritten. Destroy any copy of that folder.",
            folder=printable(source.parent),
        )
    return True


def remind_of_handover(left: Mapping[Path, KeyShareFile]) -> None:
    """Remind the bureau which trustees have not yet taken their key share files from the folder that holds them all."""
    if left:
        tell(
            "Still to do: the share files of {names} are all in {folder}. Each trustee takes their own; then "
            "destroy the files there.",
            names=", ".join(file.header.name for file in left.values()),
            folder=printable(next(iter(left)).parent),
        )
