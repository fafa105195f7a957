# SPDX-License-Identifier: GPL-3.0-or-later
"""The guided deal: choosing codes, generating the key, and writing each share to its trustee's medium."""

from __future__ import annotations

from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from pathlib import Path
from typing import Final

from evote.board.ceremony_folder import is_key_dealt, read_keys
from evote.errors import EvoteError
from evote.manifest import Draft, Member
from evote.office.ceremony.dealing import (
    SealedDeal,
    deal_sealed,
    dealing_lock,
    save_deal,
    verify_trustee_code,
)
from evote.office.ceremony.share_files import read_share_file
from evote.office.ceremony.share_handover import (
    hand_over,
    read_share_files,
    record_common_folder,
    unclaimed_share_files,
    write_share,
)
from evote.phrases import Phrase, printable
from evote.record.keys import KeyRecord, KeyShareFile
from evote.storage.files import make_folder, remove_file
from evote.wizard.bureau_summary import named
from evote.wizard.dkg import hold_circle
from evote.wizard.dkg_steps import CircleLeft
from evote.wizard.prompts import (
    ask_folder,
    choose,
    confirm,
    read_aloud,
    tell,
    tell_in_terminal,
    waiting,
)
from evote.wizard.runner import LATER, Leave, attempt
from evote.wizard.share_prompt import Visitors
from evote.wizard.ui import Back, front

_NO_KEY: Final = Phrase("There is no key yet: every trustee will choose a code again.")
_OLD_KEY: Final = Phrase(
    "No new key was created: the previous key remains valid, with its share files and codes."
)


def deal_guided(
    directory: Path, draft: Draft, visitors: Visitors, actor: str, before: KeyRecord | None
) -> None:
    """Guide the bureau through a deal for a checked draft, and record the share files' paths in `visitors`.

    Only `before`, the key that the bureau agreed to give up, may be replaced.

    Raises:
        StateError: The vote was opened (KEY-8).
        Leave: The bureau quit; the message says which key, if any, remains valid.
    """
    try:
        with dealing_lock(directory, again=True):
            if key_here(directory) != before:
                tell("A key has been dealt in another window; the session continues with that one.")
                return
            _deal(directory, draft, visitors, actor)
    except (KeyboardInterrupt, EOFError) as left:
        if isinstance(left, CircleLeft) or key_here(directory) != before:
            raise
        raise Leave(_OLD_KEY if before else _NO_KEY) from None
    say_fingerprint(read_keys(directory))


def key_here(directory: Path) -> KeyRecord | None:
    """Return the dealt key, if any."""
    return read_keys(directory) if is_key_dealt(directory) else None


def _deal(directory: Path, draft: Draft, visitors: Visitors, actor: str) -> None:
    """Ask for the codes, generate the key, and save the deal once every share is written."""
    separate = Phrase("To each trustee's USB stick or folder in turn (recommended)")
    together = Phrase("All into one folder, to be handed out afterwards")
    common = None
    in_a_circle = Phrase("Do without a dealer: the trustees make the key together, each on their own machine")
    tell(
        "As the dealer, this machine has the whole key for a moment, and you trust it to forget. In a circle no "
        "machine ever has it, and you trust that fewer than half of the participants cheat."
    )
    chosen = choose("Where do the share files go?", (separate, together, in_a_circle))
    if chosen == 2:
        hold_circle(directory, draft, actor)
        return
    if chosen == 1:
        common = ask_folder("Folder for all share files:", "stick")
        make_folder(common)  # before anybody types a code
        record_common_folder(directory, common)
    codes = _ask_codes(draft)
    tell_in_terminal("This can take a minute or two.")
    with waiting("Creating the key"):
        dealt = deal_sealed(draft, codes)
    try:
        for _, member in draft.policy.members:
            _hand_out(dealt, member, common, visitors)
        save_deal(directory, dealt.record, actor=actor)
    finally:
        if key_here(directory) != dealt.record:
            _remove_shares(dealt, visitors)
            tell(
                "This deal is void. Its share files are useless and are removed from any stick still plugged in."
            )


def _remove_shares(void: SealedDeal, visitors: Visitors) -> None:
    """Remove a void deal's reachable share files, and nothing else."""
    for trustee, path in list(visitors.places.items()):
        with suppress(EvoteError, OSError):  # its stick may be unplugged
            if read_share_file(path) == void.files[trustee]:
                remove_file(path)
                del visitors.places[trustee]


def _ask_codes(draft: Draft) -> dict[str, str]:
    tell(
        "Each trustee now chooses an activation code. The others look away: nobody else must learn it. "
        "Without it the share is worthless, so keep it in a sealed envelope."
    )
    chosen: dict[str, str] = {}
    for _, member in draft.policy.members:
        front().call(named(member))
        tell_in_terminal("Your turn, {who}.", who=named(member))
        chosen[member.id] = front().ask_new_code(
            member.name, partial(verify_trustee_code, member, others=chosen, draft=draft)
        )
    return chosen


def _hand_out(dealt: SealedDeal, member: Member, common: Path | None, visitors: Visitors) -> None:
    """Write one trustee's share file, offering to retry on failure."""

    def write() -> None:
        folder = common or _ask_folder_of(member)
        path = write_share(dealt.files[member.id], folder)
        visitors.folder, visitors.places[member.id] = folder, path
        front().hand_over(named(member), path)

    attempt(
        write,
        help_text=Phrase("Use another stick, or choose a writable folder."),
        later=Phrase("Quit now and cancel this deal"),
    )


def _ask_folder_of(member: Member) -> Path:
    """Ask for a trustee's folder, with a confirmation if it holds somebody else's share."""
    front().wait_for_stick(named(member))
    while True:
        folder = ask_folder("Its folder:", "home of a share")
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


def hand_over_guided(directory: Path, draft: Draft, visitors: Visitors) -> bool:
    """Let one trustee take their share file from the common folder; return False if the bureau puts that off."""
    left = [
        (draft.policy.find(file.header.trustee)[1], path, file)
        for path, file in unclaimed_share_files(directory).items()
    ]
    not_now = Phrase("Not now: continue and remind me later")
    ways = [*(Phrase("{who} takes their share", who=named(one)) for one, _, _ in left), not_now, LATER]
    chosen = choose("Who is next?", ways)
    if ways[chosen] is LATER:
        raise Leave
    if ways[chosen] is not_now:
        return False
    member, source, file = left[chosen]
    with suppress(Back):
        take = partial(front().hand_over, named(member))
        visitors.places[member.id] = hand_over(source, file, _ask_folder_of(member), take)
    if not unclaimed_share_files(directory):
        tell(
            "Every trustee has their share, and those in {folder} are overwritten. Destroy any copy of that folder.",
            folder=printable(source.parent),
        )
    return True


def remind_of_handover(left: Mapping[Path, KeyShareFile]) -> None:
    """List the trustees whose share files are still in a common folder."""
    if left:
        tell(
            "Still to do: the share files of {names} are all in {folder}. Each trustee takes their own; then "
            "destroy the files there.",
            names=", ".join(file.header.name for file in left.values()),
            folder=printable(next(iter(left)).parent),
        )


def say_fingerprint(keys: KeyRecord) -> None:
    """Show the fingerprint of the public key for comparison."""
    read_aloud(
        "Fingerprint of the public key",
        keys.digest(),
        "Everybody writes it down. It must be the same on every machine on which a share is checked.",
    )
