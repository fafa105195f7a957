# SPDX-License-Identifier: GPL-3.0-or-later
"""The ceremony in an election folder: dealing the key and holding the drill.

Spec: KEY, DRL
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from typing import Final

from evote.board.ceremony_folder import (
    CIRCLE_FILES,
    DRILL_FILE,
    KEYS_FILE,
    SUPERSEDED,
    ceremony_folder,
    is_key_dealt,
    read_keys,
)
from evote.board.operations_journal import SERVICE, Journal
from evote.board.record_folder import ElectionFolder
from evote.board.trustee_inbox import DRILL_CONTRIBUTION, DRILL_SHARES, INBOX, inbox_folder, post
from evote.clock import Clock, system_clock
from evote.crypto.password_encryption import STANDARD_COST, TOY_COST, SealingCost
from evote.errors import (
    EncodingError,
    ParameterError,
    StateError,
    VerificationError,
)
from evote.keys.activation_codes import random_code, verify_new_code
from evote.keys.dealer import Deal, deal_keys
from evote.keys.drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.keys.share_encryption import seal_key_share
from evote.manifest import Draft, Member
from evote.office.ceremony.drill_progress import DrillProgress, is_right, read_drill_progress
from evote.office.ceremony.trustee_check import verify_same_holders
from evote.protocol.drill import remember_valid, verify_drill
from evote.protocol.keys import verify_circle, verify_key_record
from evote.record import layout
from evote.record.events import Operation
from evote.record.key_share import KeyShare
from evote.record.keys import CircleRecord, Drill, KeyRecord, KeyShareFile
from evote.record.quorum import names_at
from evote.storage.files import (
    exists,
    is_file,
    is_folder,
    make_folder,
    read_bounded,
    read_document,
    remove_file,
    remove_tree,
    try_lock,
    write_durably,
)
from evote.storage.location import Location

_MAX_SUPERSEDED: Final = 1 << 20


def read_verified_keys(directory: Location, draft: Draft) -> KeyRecord:
    """Read the dealt key record (KEY-8) and verify it against the draft (KEY, MOD), with its circle (DKG-9)."""
    keys = read_keys(directory)
    verify_same_holders(directory, keys, draft)
    verify_key_record(keys, draft)
    read_circle(directory, keys)
    return keys


def read_circle(directory: Location, keys: KeyRecord) -> CircleRecord | None:
    """Read and verify who vouches for a key; a dealer's has nobody.

    Spec: DKG-9
    """
    if not keys.is_distributed:
        return None
    if not is_file(path := ceremony_folder(directory) / layout.CIRCLE):
        raise StateError(
            "The key was made by a circle, but ceremony/circle.json is missing: the attempt may have been refused, and "
            "its secrets published. Do not use this key without that file.",
            check="DKG-9",
        )
    verify_circle(keys, circle := read_document(path, CircleRecord))
    return circle


def verify_code_of(
    member: Member,
    code: str,
    others: Mapping[str, str],
    draft: Draft | None = None,
    *,
    rehearsed: bool = False,
) -> None:
    """Raise `ParameterError` if a trustee's new secret code is weak or already taken.

    Args:
        others: The codes chosen so far, by trustee id; secret.
        draft: Its title and the bureau's names do not count towards a code's strength.
        rehearsed: Whether a script supplies the code in TEST mode.

    Spec: KEY-9, KEY-13
    """
    around = () if draft is None else (draft.event, draft.title, *_names_of(draft))
    verify_new_code(code, (member.id, member.name, member.role), around=around, rehearsed=rehearsed)
    if any(code == other for trustee, other in others.items() if trustee != member.id):
        raise ParameterError(
            "Another trustee has this code; each needs their own.", check="KEY-9", subject=member.id
        )


def _names_of(draft: Draft) -> Iterator[str]:
    for _, member in draft.policy.members:
        yield from (member.id, member.name)


def verify_dealable(directory: Location, *, again: bool) -> None:
    """Raise `StateError` if the vote was opened, or if a key exists and `again` is not set.

    Spec: KEY-8
    """
    if exists(ElectionFolder(directory).record.path / layout.OPEN):
        raise StateError("The vote was opened with this key; a new one could never count it.", check="KEY-8")
    if exists(ceremony_folder(directory) / KEYS_FILE) and not again:
        raise StateError("The key is already dealt; to deal a new one, add --again.", check="KEY-8")


@contextmanager
def dealing(directory: Location, *, again: bool) -> Iterator[None]:
    """Lock the folder for a deal; raise `StateError` if one is under way or none is allowed (KEY-8)."""
    verify_dealable(directory, again=again)  # before anything is written
    make_folder(ceremony_folder(directory))
    with try_lock(ceremony_folder(directory) / "deal.lock") as alone:
        if not alone:
            raise StateError(
                "A key is being dealt for this election in another window; continue there.", check="KEY-8"
            )
        verify_dealable(directory, again=again)
        yield


@dataclass(frozen=True, slots=True)
class SealedDeal:
    """A public key record and its share files by trustee id, each sealed under its trustee's code."""

    record: KeyRecord
    files: dict[str, KeyShareFile]


def deal_sealed(
    draft: Draft, codes: Mapping[str, str], progress: Callable[[], None] | None = None
) -> SealedDeal:
    """Generate and split the key for a checked draft, and seal each share under its trustee's code.

    `codes` holds every member's secret activation code, by trustee id. See `deal_keys` for `progress` and errors.

    Spec: KEY-1 to KEY-6, KEY-9
    """
    return _sealed(deal_keys(draft, progress), codes, TOY_COST if draft.sizes.toy else STANDARD_COST)


def deal_with_random_codes(draft: Draft) -> tuple[SealedDeal, dict[str, str]]:
    """Deal a key for a bureau that the program plays, and return it with the secret codes by trustee id.

    In mode TEST a guess at a code has the lowest cost. Nobody chooses these codes, and the key cannot serve a real
    election (KEY-14).

    Spec: KEY-9
    """
    codes = {member.id: random_code() for _, member in draft.policy.members}
    if draft.mode != "TEST":
        return deal_sealed(draft, codes), codes
    return _sealed(deal_keys(draft), codes, TOY_COST), codes


def _sealed(dealt: Deal, codes: Mapping[str, str], cost: SealingCost) -> SealedDeal:
    files = {
        trustee: seal_key_share(dealt.record, trustee, secret, codes[trustee], cost)
        for trustee, secret in dealt.secrets.items()
    }
    return SealedDeal(dealt.record, files)


def keep_deal(
    directory: Location,
    record: KeyRecord,
    *,
    actor: str = SERVICE,
    beside: Mapping[str, bytes] | None = None,
    clock: Clock = system_clock,
) -> None:
    """Replace the previous deal once every trustee has their new share. Safe to repeat after a failed write.

    `beside` holds the files of the circle that made the key, if one did, by name.

    Raises:
        StateError: The log of operations is damaged or full (EVT-1, EVT-2).

    Spec: KEY-P7, EVT-2
    """
    _note(directory, "key-dealt", record, actor, clock())
    folder = ceremony_folder(directory)
    if is_key_dealt(directory) and (before := read_keys(directory)) != record:
        known = {*superseded_keys(directory), before.digest().hex()} - {record.digest().hex()}
        write_durably(folder / SUPERSEDED, "\n".join(sorted(known)).encode())
    for name, data in (beside or {}).items():
        write_durably(folder / name, data)
    write_durably(folder / KEYS_FILE, record.to_bytes())
    for name in set(CIRCLE_FILES) - set(beside or ()):
        remove_file(folder / name)
    remove_file(folder / DRILL_FILE)
    remove_tree(directory / INBOX)  # its files belong to the earlier key


def superseded_keys(directory: Location) -> frozenset[str]:
    """Return the hexadecimal digests of this folder's replaced keys."""
    path = ceremony_folder(directory) / SUPERSEDED
    return frozenset(read_bounded(path, _MAX_SUPERSEDED).decode().split()) if is_file(path) else frozenset()


def take_part_in_drill(
    directory: Location,
    keys: KeyRecord,
    share: KeyShare,
    progress: DrillProgress,
    out: Location | None = None,
) -> tuple[bool, bool]:
    """Post a trustee's drill contribution, then their shares once everyone has contributed.

    Args:
        keys: Already verified.
        share: Opened and checked; secret.
        progress: Freshly read for this key.
        out: Where to post if `directory` is a read-only copy.

    Returns:
        Whether this call posted the contribution, and whether it posted the shares.

    Spec: DRL-P1, DRL-P2, DKG-9
    """
    read_circle(directory, keys)  # a caller may have opened the share with a key record of its own
    place = (share.position.group, share.position.member)
    contributed = place not in progress.contributions
    if contributed:
        post(out or directory, share.trustee.id, DRILL_CONTRIBUTION, contribute_to_drill(keys, share))
        progress = read_drill_progress(directory, keys, out)
    mine = progress.shares.get(place)
    due = not progress.without_contribution and (mine is None or not is_right(keys, mine))
    if due:
        shares = make_drill_shares(keys, share, progress.ordered)
        post(out or directory, share.trustee.id, DRILL_SHARES, shares)
    return contributed, due


def hold_drill(
    directory: Location, keys: KeyRecord, *, actor: str = SERVICE, clock: Clock = system_clock
) -> Drill:
    """Open the drill's values with every required quorum of a verified key, and save the transcript.

    Raises:
        StateError: A position has not posted (DRL-1, DRL-3), or the log of operations is damaged or full (EVT-1).
        FaultyTrustee: A share's proof fails (DEC); `subject` is its position, "group.member".
        ProtocolError: Every share is valid but decryption fails (DRL-4, DRL-5).

    Spec: DRL-P3, EVT-2
    """
    progress = read_drill_progress(directory, keys)
    if progress.without_contribution:
        raise StateError(
            "The drill lacks the contribution of {names}; each must run: evote ceremony check",
            names=names_at(keys, progress.without_contribution),
            check="DRL-1",
        )
    if progress.without_shares:
        raise StateError(
            "The drill lacks the shares of {names}; each must run: evote ceremony check",
            names=names_at(keys, progress.without_shares),
            check="DRL-3",
        )
    transcript = finish_drill(keys, progress.ordered, list(progress.shares.values()))
    remember_valid(transcript)  # `progress` has every position, in order, and `finish_drill` checked the rest
    _note(directory, "drill-passed", keys, actor, clock())
    write_durably(ceremony_folder(directory) / DRILL_FILE, transcript.to_bytes())
    return transcript


def _note(directory: Location, operation: Operation, keys: KeyRecord, actor: str, now: float) -> None:
    """Record a key operation once in the office's journal; do nothing in a copy of the folder.

    Spec: EVT-2
    """
    private = ElectionFolder(directory).private
    if is_folder(private):
        detail = f"Key {keys.digest().hex()[:16]}."
        Journal(private).record(operation, actor=actor, now=now, detail=detail, once=True)


def forget_drill_shares(directory: Location, keys: KeyRecord, position: str) -> None:
    """Remove the drill shares of a position ("group.member") so that its trustee posts them again.

    Spec: DRL-P2
    """
    for trustee in keys.trustees:
        place, _ = keys.trustee(trustee.id)
        if f"{place.group}.{place.member}" == position:
            remove_file(inbox_folder(directory, trustee.id) / DRILL_SHARES)


def is_drilled(directory: Location, keys: KeyRecord) -> bool:
    """Tell whether the folder holds a valid drill transcript for this key."""
    path = ceremony_folder(directory) / DRILL_FILE
    if not is_file(path):
        return False
    try:
        drill = read_document(path, Drill)
        verify_drill(keys, drill, trusting=True)
    except (EncodingError, VerificationError):
        return False
    return True
