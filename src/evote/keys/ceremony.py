# SPDX-License-Identifier: GPL-3.0-or-later
"""The ceremony in an election folder: the key that was dealt, and what the trustees have posted in the drill.

Spec: KEY, DRL
"""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from typing import Final

from evote.board.inbox import DRILL_CONTRIBUTION, DRILL_SHARES, INBOX, inbox_folder, post
from evote.board.journal import SERVICE, Journal
from evote.board.record_folder import ElectionFolder
from evote.crypto.sealing import STANDARD_COST, TOY_COST
from evote.disk import exists, is_file, is_folder
from evote.errors import (
    EncodingError,
    ParameterError,
    StateError,
    VerificationError,
)
from evote.files import (
    make_folder,
    read_bounded,
    read_document,
    remove_file,
    remove_tree,
    try_lock,
    write_durably,
)
from evote.keys.codes import verify_new_code
from evote.keys.dealer import deal_keys
from evote.keys.drill import contribute_to_drill, finish_drill, make_drill_shares
from evote.keys.drill_progress import DrillProgress, is_right, read_drill_progress
from evote.keys.holders import verify_same_holders
from evote.keys.share_file import seal_key_share
from evote.manifest import Draft, Member
from evote.record import layout
from evote.record.events import Operation
from evote.record.key_share import KeyShare
from evote.record.keys import Drill, KeyRecord, KeyShareFile
from evote.record.quorum import names_at
from evote.verify.drill import verify_drill
from evote.verify.keys import verify_key_record

KEYS_FILE: Final = "keys.json"
DRILL_FILE: Final = "drill.json"
SUPERSEDED: Final = "superseded"
CEREMONY_FILES: Final = (KEYS_FILE, DRILL_FILE, SUPERSEDED)
"""The files of `ceremony/`. Anything else found there, such as a share file, is never copied."""
_MAX_SUPERSEDED: Final = 1 << 20


def ceremony_folder(directory: Path | str) -> Path:
    """Return where the ceremony leaves `keys.json` and `drill.json` until they are sealed."""
    return Path(directory, "ceremony")


def read_keys(directory: Path) -> KeyRecord:
    """Read the key record of an election that is not sealed yet.

    Raises:
        StateError: No key was dealt (KEY-8).
        EncodingError: The file is damaged.
    """
    path = ceremony_folder(directory) / KEYS_FILE
    if not is_file(path):
        raise StateError(
            "No key has been dealt yet; run: evote ceremony {folder}", folder=directory, check="KEY-8"
        )
    return read_document(path, KeyRecord)


def is_key_dealt(directory: Path) -> bool:
    """Tell whether the folder holds a key record."""
    return is_file(ceremony_folder(directory) / KEYS_FILE)


def is_dealt_anew(directory: Path, sealed: KeyRecord) -> bool:
    """Tell whether the folder holds another key record than the sealed one."""
    return is_key_dealt(directory) and read_keys(directory) != sealed


def read_verified_keys(directory: Path, draft: Draft) -> KeyRecord:
    """Read the key record and check that it is certified and of this draft's policy.

    Raises:
        StateError: No key was dealt (KEY-8).
        VerificationError: It is not fit for this draft (KEY, MOD).
    """
    keys = read_keys(directory)
    verify_same_holders(directory, keys, draft)
    verify_key_record(keys, draft)
    return keys


def verify_code_of(
    member: Member,
    code: str,
    others: Mapping[str, str],
    draft: Draft | None = None,
    *,
    rehearsed: bool = False,
) -> None:
    """Check the activation code that a holder has chosen.

    Args:
        code: Secret.
        others: Trustee id -> code of those who have chosen before; secret.
        draft: The election; no name of its bureau and title is a part of a good code.
        rehearsed: Whether a script gives the code in mode TEST (KEY-13).

    Raises:
        ParameterError: It is weak (KEY-13), or somebody else's (KEY-9).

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


def verify_dealable(directory: Path, *, again: bool) -> None:
    """Check that a key may be dealt now.

    Args:
        again: Whether a key that was dealt before is given up.

    Raises:
        StateError: The vote was opened, or there is a key (KEY-8).

    Spec: KEY-8
    """
    if exists(ElectionFolder(directory).record.path / layout.OPEN):
        raise StateError("The vote was opened with this key; a new one could never count it.", check="KEY-8")
    if exists(ceremony_folder(directory) / KEYS_FILE) and not again:
        raise StateError("The key is already dealt; to deal a new one, add --again.", check="KEY-8")


@contextmanager
def dealing(directory: Path, *, again: bool) -> Iterator[None]:
    """Lock the folder so that only one key is dealt at a time.

    Raises:
        StateError: Somebody else is at it, or no key may be dealt now (KEY-8).
    """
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
    """A deal whose shares are sealed, each under its holder's code.

    Attributes:
        record: The public key record.
        files: Trustee id -> share file.
    """

    record: KeyRecord
    files: dict[str, KeyShareFile]


def deal_sealed(
    draft: Draft, codes: Mapping[str, str], progress: Callable[[], None] | None = None
) -> SealedDeal:
    """Make the election key, split it, and seal every share under its holder's code.

    Args:
        draft: Checked; gives parameter set and policy.
        codes: Trustee id -> activation code, one for every member; secret.
        progress: Called now and then while primes are searched.

    Raises:
        StateError: The fresh key failed its self-test; deal again (KEY-6).

    Spec: KEY-1 to KEY-6, KEY-9
    """
    dealt = deal_keys(draft, progress)
    cost = TOY_COST if draft.sizes.toy else STANDARD_COST
    files = {
        trustee: seal_key_share(dealt.record, trustee, secret, codes[trustee], cost)
        for trustee, secret in dealt.secrets.items()
    }
    return SealedDeal(dealt.record, files)


def keep_deal(
    directory: Path,
    record: KeyRecord,
    *,
    actor: str = SERVICE,
) -> None:
    """Replace the previous deal, once every holder has their share of the new one.

    Args:
        record: The new key record.

    Raises:
        StateError: The log of operations is damaged or full (EVT-1, EVT-2).
        StorageError: It cannot be written; run it again.

    Spec: KEY-P7, EVT-2
    """
    _note(directory, "key-dealt", record, actor)
    folder = ceremony_folder(directory)
    if is_key_dealt(directory) and (before := read_keys(directory)) != record:
        known = {*superseded_keys(directory), before.digest().hex()} - {record.digest().hex()}
        write_durably(folder / SUPERSEDED, "\n".join(sorted(known)).encode())
    write_durably(folder / KEYS_FILE, record.to_bytes())
    remove_file(folder / DRILL_FILE)
    remove_tree(directory / INBOX)  # what is posted there is of the earlier key


def superseded_keys(directory: Path) -> frozenset[str]:
    """Return the digests, in hexadecimal, of keys that were here and that another one has replaced."""
    path = ceremony_folder(directory) / SUPERSEDED
    return frozenset(read_bounded(path, _MAX_SUPERSEDED).decode().split()) if is_file(path) else frozenset()


def take_part_in_drill(
    directory: Path,
    keys: KeyRecord,
    share: KeyShare,
    progress: DrillProgress,
    out: Path | None = None,
) -> tuple[bool, bool]:
    """Do a trustee's next step in the drill: the contribution, then the shares once everyone has contributed.

    Args:
        directory: The election folder, or the trustee's copy of it.
        keys: The key record, verified.
        share: Opened and checked; secret.
        progress: Of this key, read just before.
        out: Where to post instead, if the copy is read-only.

    Returns:
        Whether a contribution, and whether shares were posted now.

    Spec: DRL-P1, DRL-P2
    """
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


def hold_drill(directory: Path, keys: KeyRecord, *, actor: str = SERVICE) -> Drill:
    """Open the drill's values with every required quorum, and keep the transcript.

    Args:
        keys: The key record, verified.

    Raises:
        StateError: A position has not posted (DRL-1, DRL-3); the log of operations is damaged or full (EVT-1,
            EVT-2).
        FaultyTrustee: A share does not prove (DEC); `subject` is its position «group.member».
        ProtocolError: Every share proves and the key opens nothing (DRL-4, DRL-5).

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
    _note(directory, "drill-passed", keys, actor)
    write_durably(ceremony_folder(directory) / DRILL_FILE, transcript.to_bytes())
    return transcript


def _note(directory: Path, operation: Operation, keys: KeyRecord, actor: str) -> None:
    """Note what was done with a key, once, where the office's journal is; a copy on another machine has none.

    Spec: EVT-2
    """
    private = ElectionFolder(directory).private
    if is_folder(private):
        detail = f"Key {keys.digest().hex()[:16]}."
        Journal(private).record(operation, actor=actor, now=time.time(), detail=detail, once=True)


def forget_drill_shares(directory: Path, keys: KeyRecord, position: str) -> None:
    """Take away the drill shares of a position, so that its holder makes them again.

    Args:
        position: «group.member», as a faulty share is named.

    Spec: DRL-P2
    """
    for trustee in keys.trustees:
        place, _ = keys.trustee(trustee.id)
        if f"{place.group}.{place.member}" == position:
            remove_file(inbox_folder(directory, trustee.id) / DRILL_SHARES)


def is_drilled(directory: Path, keys: KeyRecord) -> bool:
    """Tell whether the folder holds the transcript of a drill of this key that verifies."""
    path = ceremony_folder(directory) / DRILL_FILE
    if not is_file(path):
        return False
    try:
        drill = read_document(path, Drill)
        verify_drill(keys, drill)
    except (EncodingError, VerificationError):
        return False
    return True
