# SPDX-License-Identifier: GPL-3.0-or-later
"""Dealing a key in an election folder: checking codes, generating share files, saving and reading the key record.

Spec: KEY
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from typing import Final

from evote._core.crypto.password_encryption import STANDARD_COST, TOY_COST
from evote._core.manifest.draft import Draft
from evote._core.manifest.model import Election
from evote._core.manifest.trustee_threshold_policy import Member
from evote._core.record import paths
from evote._core.record.key_share import KeyShareFile
from evote._core.record.key_verification import verify_circle, verify_key_policy, verify_key_record
from evote._core.record.keys import CircleRecord, KeyRecord
from evote._core.record.operations_audit_log import Operation
from evote._internal.clock import Clock, system_clock
from evote.errors import ParameterError, StateError, VerificationError
from evote.keys.activation_codes import random_code, verify_new_code
from evote.keys.dealer import deal_keys
from evote.keys.share_encryption import seal_key_share
from evote.phrases import Phrase
from evote.storage.election.operations_journal import SERVICE, Journal
from evote.storage.election.purged_election import verify_not_purged
from evote.storage.election.received_copy import verify_safe_to_use
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.election.trustee_inbox import INBOX
from evote.storage.election.unsealed_key_record_reader import (
    CIRCLE_FILES,
    DRILL_FILE,
    KEYS_FILE,
    SUPERSEDED,
    ceremony_folder,
    is_key_dealt,
    read_keys,
)
from evote.storage.file_location_type import Location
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

_MAX_SUPERSEDED: Final = 1 << 20


def read_verified_keys(directory: Location, draft: Draft) -> KeyRecord:
    """Read the election's public key record (KEY-8) and verify it against the draft manifest (KEY, MOD).

    For a key from distributed key generation, the participants' signatures are verified too (DKG-9).
    """
    keys = read_keys(directory)
    verify_same_trustees(directory, keys, draft)
    verify_key_record(keys, draft)
    read_circle(directory, keys)
    return keys


def describe_trustee_change(keys: KeyRecord, plan: Election) -> Phrase | None:
    """Return why the generated key no longer fits an election's trustees and quorum rules, or None if it does."""
    before = {(trustee.id, trustee.name, trustee.role) for trustee in keys.trustees}
    now = {(trustee.id, trustee.name, trustee.role) for _, trustee in plan.policy.members}
    if before != now:
        gone, new = (
            ", ".join(sorted(name for _, name, _ in people)) or "–" for people in (before - now, now - before)
        )
        return Phrase(
            "The trustees have changed since the key was dealt (before: {gone}; now: {new}).",
            gone=gone,
            new=new,
        )
    try:
        verify_key_policy(keys, plan)
    except VerificationError as error:
        return error.phrase
    return None


def verify_same_trustees(directory: Location, keys: KeyRecord, plan: Election) -> None:
    """Raise `VerificationError` if the trustees or quorum rules have changed since the key was generated (KEY-8).

    A key made for the other mode (TEST or REAL) is not checked here.
    """
    if keys.mode == plan.mode and (change := describe_trustee_change(keys, plan)):
        raise VerificationError(
            "{change} Restore manifest.json, or deal a new key: evote ceremony deal {directory} --out SHARES --again",
            change=change,
            directory=directory,
            check="KEY-8",
        )


def read_circle(directory: Location, keys: KeyRecord) -> CircleRecord | None:
    """Read and verify the participants' signatures on a key made by distributed key generation.

    Return None for a key that a single dealer made.

    Spec: DKG-9
    """
    if not keys.is_distributed:
        return None
    if not is_file(path := ceremony_folder(directory) / paths.CIRCLE):
        raise StateError(
            "The key was made without a dealer, but ceremony/circle.json is missing: the attempt may have been "
            "refused, and its secrets published. Do not use this key without that file.",
            check="DKG-9",
        )
    verify_circle(keys, circle := read_document(path, CircleRecord))
    return circle


def verify_trustee_code(
    member: Member,
    code: str,
    others: Mapping[str, str],
    draft: Draft | None = None,
    *,
    rehearsed: bool = False,
) -> None:
    """Raise `ParameterError` if the code chosen to protect a trustee's key share is weak or already taken.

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
    """Yield the id and the name of every trustee."""
    for _, member in draft.policy.members:
        yield from (member.id, member.name)


def verify_dealable(directory: Location, *, again: bool) -> None:
    """Raise `StateError` if no election key may be generated: the vote was opened, or one exists without `again`.

    Spec: KEY-8
    """
    verify_not_purged(directory)
    if exists(ElectionFolder(directory).record.path / paths.OPEN):
        raise StateError("The vote was opened with this key; a new one could never count it.", check="KEY-8")
    if exists(ceremony_folder(directory) / KEYS_FILE) and not again:
        raise StateError("The key is already dealt; to deal a new one, add --again.", check="KEY-8")


@contextmanager
def dealing_lock(directory: Location, *, again: bool) -> Iterator[None]:
    """Hold the lock for generating an election's key.

    Raises `StateError` if the lock is taken, or if no key may be generated (KEY-8).
    """
    verify_safe_to_use(directory)
    verify_dealable(directory, again=again)  # before anything is written
    make_folder(ceremony_folder(directory))
    with try_lock(ceremony_folder(directory) / "deal.lock") as acquired:
        if not acquired:
            raise StateError(
                "A key is being dealt for this election in another window; continue there.", check="KEY-8"
            )
        verify_dealable(directory, again=again)
        yield


class RandomCodes(dict[str, str]):
    """Random codes that protect the trustees' key shares, by trustee id, for trustees simulated by a program."""

    def __init__(self, draft: Draft) -> None:
        super().__init__((member.id, random_code()) for _, member in draft.policy.members)


def generate_share_files(draft: Draft, codes: Mapping[str, str]) -> tuple[KeyRecord, list[KeyShareFile]]:
    """Generate and split the election key; return its public record and each trustee's encrypted key share.

    Each share is encrypted under its trustee's activation code.

    Args:
        codes: Trustee id -> activation code; secret.

    Raises:
        ParameterError: A code is missing, weak or used twice (KEY-9, KEY-13).

    Spec: KEY-1 to KEY-6, KEY-9
    """
    is_test = draft.mode == "TEST"
    is_random = isinstance(codes, RandomCodes)
    members = [member for _, member in draft.policy.members]
    if not is_random:
        for member in members:
            if member.id not in codes:
                raise ParameterError(
                    "There is no code for {trustee}.", trustee=member.id, subject=member.id, check="KEY-9"
                )
            verify_trustee_code(member, codes[member.id], codes, draft, rehearsed=is_test)
    # A slow password hash protects codes that people chose; a key of mode TEST cannot serve a real election (KEY-14).
    cost = TOY_COST if draft.sizes.toy or (is_test and is_random) else STANDARD_COST
    dealt = deal_keys(draft)
    return dealt.record, [
        seal_key_share(dealt.record, member.id, dealt.secrets[member.id], codes[member.id], cost)
        for member in members
    ]


def save_deal(
    directory: Location,
    record: KeyRecord,
    *,
    actor: str = SERVICE,
    beside: Mapping[str, bytes] | None = None,
    clock: Clock = system_clock,
) -> None:
    """Save a newly generated key's public record as the election's key, once the trustees have their shares.

    Safe to repeat.
    `beside` holds the extra files of a distributed key generation, by name. The previous key's drill and inbox are
    removed.

    Raises:
        StateError: The log of operations is damaged or full (EVT-1, EVT-2).

    Spec: KEY-P7, EVT-2
    """
    record_key_operation(directory, "key-dealt", record, actor, clock())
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
    """Return the hexadecimal digests of the election keys that were generated for this folder and later replaced."""
    path = ceremony_folder(directory) / SUPERSEDED
    return frozenset(read_bounded(path, _MAX_SUPERSEDED).decode().split()) if is_file(path) else frozenset()


def record_key_operation(
    directory: Location, operation: Operation, keys: KeyRecord, actor: str, now: float
) -> None:
    """Record the generation or the test decryption of the election key in the log of operations, once.

    Nothing is recorded in a trustee's copy of the folder.

    Spec: EVT-2
    """
    private = ElectionFolder(directory).private
    if is_folder(private):
        detail = f"Key {keys.digest().hex()[:16]}."
        Journal(private).record(operation, actor=actor, now=now, detail=detail, once=True)
