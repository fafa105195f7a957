# SPDX-License-Identifier: GPL-3.0-or-later
"""Accepting the issuer's notes: replacement letters and proxies.

The register has the note in force at each place, and the proxies are derived from it. A private file keeps every
note received, because a proxy's note hides the giver's own newest key, which a second round needs.

Spec: ELG-9, ELG-12
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from evote._core.manifest.validation import issuer_key
from evote._core.record.issuer_note import IssuerNote, number_of
from evote._core.record.roll import RegisteredVoter
from evote.board.issuer_notes import (
    AcceptedNotes,
    IssuerNotes,
    issuer_of,
    proxies_under_notes,
    proxy_check,
    receive_notes,
    received_detail,
    too_late_error,
)
from evote.office.box import locks
from evote.office.box.election_phase import Phase
from evote.office.box.proxies import read_proxies, write_proxies
from evote.office.box.shared_box_resources import BoxContext
from evote.office.box.stores.interfaces import Attendance
from evote.storage.credentials.files import MAX_FILE_BYTES, read_notes, write_notes
from evote.storage.election.handed_over_marker import verify_not_handed_over
from evote.storage.election.manifest_draft_file import read_draft
from evote.storage.file_location_type import Location
from evote.storage.files import is_file, read_bounded, write_durably


def notes_file(private: Location, issuer: str) -> Location:
    """Return where an issuer's notes are kept. Each has its own file, which outlasts a change of issuer."""
    return private / f"notes-{issuer_key(issuer).public.hex()[:16]}.csv"


def received_notes(private: Location, issuer: str) -> dict[IssuerNote, bytes]:
    """Return all the issuer's notes that the election has received, accepted or not."""
    path = notes_file(private, issuer)
    return read_notes(read_bounded(path, MAX_FILE_BYTES), issuer) if is_file(path) else {}


def save_received(private: Location, notes: IssuerNotes) -> None:
    """Replace them."""
    write_durably(notes_file(private, notes.issuer), write_notes(notes.parsed()), mode=0o600)


def notes_of(private: Location, issuer: str, voters: Iterable[RegisteredVoter]) -> IssuerNotes:
    """Return them together with each voter's newest in the register."""
    letters = {voter.id: [slot.letter for slot in voter.slots if slot.letter] for voter in voters}
    newest = {voter: [max(own, key=number_of)] for voter, own in letters.items() if own}
    return IssuerNotes(issuer, [one.decode() for one in received_notes(private, issuer).values()], newest)


def accept_notes(context: BoxContext, data: bytes, actor: str) -> AcceptedNotes:
    """Put the new notes of a `notes.csv` into force; see `Office.accept_notes`."""
    with locks.sequencer_lock(context.private):  # the roll and the notes stay as they are, but casts go on
        verify_not_handed_over(context.private)
        is_open = context.phase in (Phase.OPEN, Phase.GRACE)
        if not is_open and context.phase not in (Phase.DRAFT, Phase.SEALED):
            raise too_late_error()
        election = context.manifest if is_open else read_draft(context.directory)
        issuer = issuer_of(election)
        given = read_notes(data, issuer)
        voters = {voter.id: voter for voter in context.register.voters()}
        before = notes_of(context.private, issuer, voters.values())
        add_proxy = proxy_check(voters, election)

        def marks(voter: str) -> list[bool]:
            return [right.state == Attendance.VOTED for right in context.rights(voter).values()]

        with context.exclusive_lock():  # each cast is clearly before or after
            notes, result = receive_notes(election.origin, before, given, marks, add_proxy, is_open=is_open)
            if detail := received_detail(result):
                context.record_operation("notes-received", actor=actor, detail=detail)
            save_received(context.private, notes)
            letters = {note.voter: notes.in_force(note.voter) for note in result.accepted}
            context.register.set_letters(letters)
            for voter in letters:
                slots = tuple(right.slot for right in context.rights(voter).values())
                voters[voter] = RegisteredVoter(voter, voters[voter].name, slots)
            update_proxies(context, voters)  # always: an earlier call may have been interrupted here
    return result


def update_proxies(context: BoxContext, voters: Mapping[str, RegisteredVoter]) -> None:
    """Store the proxies that follow from the register's notes. The caller holds the exclusive lock."""
    stored = read_proxies(context.private)
    proxies = proxies_under_notes(voters, stored)
    if proxies != stored:
        write_proxies(context, list(proxies.values()), None)
