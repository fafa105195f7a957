# SPDX-License-Identifier: GPL-3.0-or-later
"""Storing a roll with the public keys of its voting codes.

Spec: ELG-4
"""

from __future__ import annotations

from typing import NamedTuple

from evote._core.encoding.base64url import decode_base64url
from evote._core.manifest.draft import Draft
from evote._core.manifest.validation import issuer_key, verify_election
from evote._core.record.issuer_note import stored_note
from evote._core.record.roll import Roll, verify_roll_keys
from evote.board.issuer_notes import IssuerNotes
from evote.errors import ParameterError, StateError, verify_type
from evote.notices import notice
from evote.office.box.proxies import read_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.office.setup.issuer_notes import (
    notes_of,
    received_notes,
    save_received,
    update_proxies,
)
from evote.storage.credentials.files import VoterKeys, voter_with_unusable_key
from evote.storage.election.manifest_draft_file import read_draft, write_draft
from evote.storage.election.record_folder import ElectionFolder
from evote.storage.file_location_type import Location


class VotingCodes(NamedTuple):
    """All that an election has from its issuer. It keeps the notes when the keys are taken off."""

    keys: VoterKeys | None = None
    notes: IssuerNotes = IssuerNotes()


def read_codes(directory: Location) -> VotingCodes:
    """Return those of a folder's draft."""
    if not (issuer := read_draft(directory).issuer):
        return VotingCodes()
    with BoxContext.open(directory) as context:
        notes = notes_of(context.private, issuer, context.register.voters())
        return VotingCodes(stored_keys(context, issuer), notes)


def copy_codes(codes: VotingCodes, directory: Location) -> None:
    """Give them to a copy of that election, with a roll, that nobody else uses. Its submission checks them."""
    keys, notes = codes
    if notes.issuer:
        save_received(ElectionFolder(directory).private, notes)
    if keys is None:
        return
    with BoxContext.open(directory) as context:
        letters = {voter: notes.in_force(voter) for voter in notes.accepted}
        roll = Roll(tuple(context.register.voters())).with_keys(keys.keys, letters)
        context.register.import_roll(roll.entries, context.register.roll_salt())
        write_draft(directory, read_draft(directory).with_issuer(keys.issuer))
        update_proxies(context, {voter.id: voter for voter in roll.entries})


def stored_keys(context: BoxContext, issuer: str | None) -> VoterKeys | None:
    """Return the keys in the register; None without an issuer."""
    if not issuer:
        return None
    texts = {voter.id: voter.slots[0].key for voter in context.register.voters()}
    return VoterKeys(issuer, {voter: decode_base64url(key) for voter, key in texts.items() if key})


def carry_keys(codes: VotingCodes, second: Location) -> VoterKeys | None:
    """Copy the notes that a first round received to its second, and return the keys to import there."""
    if codes.keys:
        save_received(ElectionFolder(second).private, codes.notes)
    return codes.keys


def verify_new_keys(context: BoxContext, roll: Roll, keys: VoterKeys) -> None:
    """Check that every voter has a usable key, and that the election can take them."""
    verify_type("keys", keys, VoterKeys)
    draft = read_draft(context.directory)
    verify_election(changed := draft.with_issuer(keys.issuer))
    verify_roll_keys(
        changed, Roll(tuple(voter for voter in roll.entries if voter.id not in keys.keys)).with_keys({})
    )
    if voter := voter_with_unusable_key(keys.keys.items()):
        raise ParameterError(
            "The key of {voter} is weak, or is also another voter's.", voter=voter, check="ELG-5"
        )
    if not draft.origin.startswith(made_for := issuer_key(keys.issuer).name.removesuffix("/issuer")):
        notice(
            "These keys were made for {other}, not for {origin}. Never reuse another election's letters.",
            other=made_for,
            origin=draft.origin,
        )
    if not draft.issuer and read_proxies(context.private):
        raise StateError(
            "First revoke the proxies: with voting codes, the issuer signs each one.", check="ELG-12"
        )


def store_roll(context: BoxContext, roll: Roll, salt: bytes, keys: VoterKeys | None) -> None:
    """Replace the register's roll and the draft's issuer. The caller holds all locks.

    The replacement letters that were received apply again, and those of an earlier round take the place of `keys`.
    Otherwise a lost letter would be valid again.
    """
    draft, issuer, notes = read_draft(context.directory), keys.issuer if keys else None, {}
    newest = dict(keys.keys) if keys else {}
    for received, signed in received_notes(context.private, issuer).items() if issuer else ():
        if received.holder:
            continue
        if received.origin == draft.origin:
            notes[received.voter] = signed.decode()
        else:
            newest[received.voter] = received.key
    if draft.issuer and issuer != draft.issuer:
        # First, so that a crash cannot leave one issuer's keys under another's name.
        write_draft(context.directory, draft.with_issuer(None))
    elif draft.issuer:
        for voter in context.register.voters():  # with the proxies in force
            if (note := stored_note(voter.slots[0].letter)) and note.origin == draft.origin:
                notes[voter.id] = voter.slots[0].letter
    roll = roll.with_keys(newest, notes)
    context.register.import_roll(roll.entries, salt)
    if issuer != draft.issuer:
        write_draft(context.directory, draft.with_issuer(issuer))
    if issuer:
        update_proxies(context, {voter.id: voter for voter in roll.entries})


def verify_keys_sealable(draft: Draft, roll: Roll) -> None:
    """Check that the register's keys and notes fit the draft, which may have been edited since their import."""
    verify_roll_keys(draft, roll)
    for voter in roll.entries:
        if (note := stored_note(voter.slots[0].letter)) and note.origin != draft.origin:
            raise StateError(
                "The issuer's notes name the origin {origin}. Restore it, or import keys.csv again.",
                origin=note.origin,
                check="ELG-9",
            )
